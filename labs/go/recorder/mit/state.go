// Reads the term, the vote, the role and the commit index.

package raft

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"sync/atomic"
)

type recState struct {
	term, vote, commit int64
	role               string
}

// look records all changes since the last call. The caller holds the Raft's lock.
func (p *recPeer) look() {
	p.ifAlive(func() {
		defer func() {
			if recover() != nil {
				p.cluster.note(recNoteRemark, "the log is modified without holding Raft's lock, so changes may be recorded late.")
			}
		}()
		wasLeader := p.state.role == "leader"
		events, ofLog := p.changes(), 0
		// No reply causes a leader's entries, and its appends may have left before it unlocks.
		for wasLeader && p.state.role == "leader" && ofLog < len(events) && !strings.HasPrefix(events[ofLog], `"state"`) {
			ofLog++
		}
		p.write(p.lockedAt, events[:ofLog]...)
		p.write(atomic.LoadInt64(&p.changedAt), events[ofLog:]...)
	})
}

// changes reads the Raft, and returns the events that lead from the last reading to this one.
func (p *recPeer) changes() (events []string) {
	old, now := p.state, p.readState()
	if old.role != "" && now.role == "candidate" && now.term == old.term+1 && now.vote == p.me {
		events = append(events, `"timeout"`)
	}
	events = append(events, p.logEvents(old.role == "leader" && now.role == "leader")...)
	p.findApplied()
	p.unplacedApplies = nil
	now.commit = p.readCommit()
	p.state = now
	if source := p.sourceOfClearedVote(old, now); source != "" {
		old.vote = -1
		events = append(events, old.event()+source)
	}
	// The commit index gets an event of its own, because another line has set it.
	first := recState{now.term, now.vote, old.commit, now.role}
	if !p.hasState {
		events = append(events, now.event())
	} else if first != old {
		events = append(events, first.event()+p.lines.ofField(first.mainChange(old), false))
	}
	if p.hasState && now != first {
		events = append(events, now.event()+p.lines.ofField(&recRaft.commit, false))
	}
	p.hasState = true
	p.lines.follow()
	return events
}

// sourceOfClearedVote returns the line that has taken back a vote within its term. Before the next
// reading, another line may have changed the role or voted again.
func (p *recPeer) sourceOfClearedVote(old, now recState) string {
	if !p.hasState || now.term != old.term || old.vote < 0 || now.vote == old.vote {
		return ""
	}
	first := p.lines.ofField(&recRaft.vote, true)
	if now.vote >= 0 && first == p.lines.ofField(&recRaft.vote, false) {
		return ""
	}
	return first
}

// mainChange returns the field that says the most about a change of the state.
func (s recState) mainChange(old recState) *recField {
	switch {
	case s.role == "leader" && old.role != "leader":
		return &recRaft.role
	case s.vote >= 0 && s.role == "follower" && (s.vote != old.vote || s.term > old.term):
		return &recRaft.vote
	case s.term != old.term:
		return &recRaft.term
	case s.vote != old.vote:
		return &recRaft.vote
	}
	return &recRaft.role
}

func (p *recPeer) readTerm() int64 {
	if p.told != nil {
		return p.told.term
	}
	return recRaft.term.number(p.raft)
}

// readState leaves out the commit index, which depends on the log.
func (p *recPeer) readState() recState {
	if !recLayout.HasBegun {
		p.beginLayout()
	}
	term, vote := p.readTerm(), recRaft.vote.number(p.raft)
	// A few Rafts begin in term 1.
	isNew := !p.hasState && (term == 0 || p.isFirstLife && term == 1 && vote != p.me)
	if isNew {
		recLayout.NoVoteIsZero = vote == 0
	}
	role := p.readRole(term, isNew)
	return recState{term: term, vote: p.voteOf(vote, term, role), role: role}
}

// readRole learns the student's constants from the first election: a peer starts as a follower,
// and a candidate that has asked for votes can only get a third role in that term by winning.
func (p *recPeer) readRole(term int64, isNew bool) string {
	field := recRaft.role.in(p.raft)
	if p.told != nil && (p.told.role == "leader" || !field.IsValid()) {
		return p.told.role
	} else if !field.IsValid() {
		return ""
	}
	constant := strconv.FormatInt(recRaft.role.number(p.raft), 10)
	if !recIsNumber(field.Type()) {
		constant = strings.ToLower(fmt.Sprint(field))
	}
	hasAsked := p.state.role == "candidate" && p.state.term == term && p.askedInTerm == term
	// A goroutine may start an election before Make returns, and so before the first look.
	campaignsAtOnce := p.state.role == "" && term > 0 && !isNew && (p.isFirstLife || p.askedInTerm == term)
	// Then no follower has been seen yet, and only the votes tell winning from giving up.
	mayHaveWon := hasAsked && (p.told != nil || p.votes+1 > p.cluster.count/2)
	switch {
	case recLayout.Roles[constant] != "":
	case campaignsAtOnce && field.Kind() != reflect.Bool:
		recLayout.Roles[constant] = "candidate"
	case constant == "follower" || !mayHaveWon && !recKnowsFollower() && constant != "leader":
		recLayout.Roles[constant] = "follower"
	case p.told == nil && (hasAsked || constant == "leader" || constant == "true"):
		recLayout.Roles[constant] = "leader"
	default:
		recLayout.Roles[constant] = "candidate"
	}
	return recLayout.Roles[constant]
}

func recKnowsFollower() bool {
	for _, role := range recLayout.Roles {
		if role == "follower" {
			return true
		}
	}
	return false
}

func (s recState) event() string {
	event := `"state"` + recKnown("term", s.term)
	if s.role != "" {
		event += `,"role":"` + s.role + `"`
	}
	if recRaft.vote != nil && !recLayout.VoteIsUnknown {
		event += `,"vote":` + strconv.FormatInt(s.vote, 10)
	}
	return event + recKnown("commit", s.commit)
}
