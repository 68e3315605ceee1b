//go:build go1.25

package main

// Reads the student's messages by the names of their fields. A field that is not found is left out.

import (
	"reflect"

	"raftsim/protocol"
	recorder "raftsim/recorder"
)

var (
	termField     = newField(recorder.MessageTerm)
	indexField    = newField(recorder.MessageIndex)
	logTermField  = newField(recorder.MessageLogTerm)
	commitOfField = newField(recorder.MessageCommit)
	entriesField  = newField(recorder.MessageEntries)
	successField  = newField(recorder.MessageYes)
	preVoteField  = newField(recorder.MessagePreVote)
)

func (c *call) kind() string {
	flag := preVoteField.in(c.request.body)
	return recorder.CallType(c.method, flag.IsValid() && flag.Bool())
}

// describe returns the line `send` of a message.
func (p *peer) describe(m *message) protocol.Event {
	event := protocol.Event{"id": m.id, "to": m.to, "type": m.call.kind()}
	put := func(key string, f *field, shift int64) {
		if value, ok := number(f.in(m.body)); ok && value+shift >= 0 {
			event[key] = value + shift
		}
	}
	put("term", termField, 0)
	if !m.isRequest() {
		describeReply(m, event)
	} else if layout := p.cluster.layout; layout != nil {
		put("index", indexField, layout.shift)
		put("log_term", logTermField, 0)
		put("commit", commitOfField, layout.shift)
		if entries := entriesField.in(m.body); entries.IsValid() {
			event["entries"] = entries.Len()
		}
	}
	return event
}

func describeReply(m *message, event protocol.Event) {
	request := m.call.request
	event["type"], event["answers"] = m.call.kind()+"_response", request.id
	if success := successField.in(m.body); success.Kind() == reflect.Bool {
		event["reject"] = !success.Bool()
	}
	// Many handlers fill in the term before they take over the caller's, or only when they refuse.
	// That is harmless, and must not look like a vote in the older term.
	asked, _ := number(termField.in(request.body))
	if term, _ := event["term"].(int64); term < asked {
		delete(event, "term")
	}
}
