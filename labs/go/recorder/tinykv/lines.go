// Finds the lines of a TinyKV Raft behind its events, by the marks that `raft-sim` adds to its files.

package raft

import (
	"regexp"
	"sync"
)

func init() {
	if recPackage != "" {
		recNewLines = func(r *Raft) recLines { return recLinesOf(r, recWatched) }
	}
}

var recWatched = []*recField{recTerm, recVote, recRole, recCommit, recApplied, recLog, recPending, recOutbox}

type recMarkedLines struct {
	raft    *Raft
	fields  []*recField
	watches []recWatch
}

func recLinesOf(r *Raft, fields []*recField) *recMarkedLines {
	return &recMarkedLines{r, fields, make([]recWatch, len(fields))}
}

func (l *recMarkedLines) follow() {
	for i, field := range l.fields {
		if v := field.in(l.raft); v.IsValid() {
			l.watches[i].restart(v, v.UnsafeAddr())
		}
	}
}

func (l *recMarkedLines) watch(field *recField) *recWatch {
	for i, watched := range l.fields {
		if watched == field {
			return &l.watches[i]
		}
	}
	return nil
}

func (l *recMarkedLines) of(field *recField, wantsFirst bool) string {
	if watch := l.watch(field); watch != nil {
		return watch.source(wantsFirst)
	}
	return ""
}

// ofClearedVote returns the line that has taken back a vote within its term. Before the next
// reading, another line may have changed the role or voted again.
func (l *recMarkedLines) ofClearedVote(old, now recState) string {
	if now.term != old.term || old.vote == 0 || now.vote == old.vote {
		return ""
	}
	first := l.of(recVote, true)
	if now.vote != 0 && first == l.of(recVote, false) {
		return ""
	}
	return first
}

// ofMessage finds the assignment that has appended to an outbox of this length.
func (l *recMarkedLines) ofMessage(position int) string {
	recMarkGuard.Lock()
	defer recMarkGuard.Unlock()
	source := ""
	if watch := l.watch(recOutbox); watch != nil {
		for _, mark := range watch.marks {
			if mark.before.length == position {
				source = recSourceOfSend(mark.callers)
			}
		}
	}
	return source
}

var (
	recSendHelper  = regexp.MustCompile(`(?i)^(send|(send|add|append|push)(new|raft)?(msg|message)s?)$`)
	recSendSources sync.Map
)

// recSourceOfSend leaves out a function through which all messages go, because its line says nothing.
func recSourceOfSend(callers recCallers) string {
	known, ok := recSendSources.Load(callers)
	if !ok {
		frames := callers.frames()
		if len(frames) > 1 && recSendHelper.MatchString(frames[0].function) {
			frames = frames[1:]
		}
		known = recSourceOf(frames)
		recSendSources.Store(callers, known)
	}
	return known.(string)
}
