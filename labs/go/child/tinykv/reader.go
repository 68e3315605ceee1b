//go:build go1.21

package main

import (
	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
	raft "github.com/pingcap-incubator/tinykv/raft"

	"raftsim/protocol"
)

// A reader reads one life of a Raft. It is the recorder's, which the overlay adds to the student's
// package. Its texts are events from the value of `do` on.
type reader interface {
	// SourceOfPanic returns the field `source` of an event, with the student's lines on the present stack.
	SourceOfPanic() string
	// Complaints names the fields that are missing, with an error if no run is possible.
	Complaints() (notes []string, err error)
	// Changes returns the events since the last call. The disk stands in for missing fields.
	Changes(saved raft.Storage) []string
	Term() uint64
	Leads() bool
	// Receive names the message that responses answer from now on. The id 0 names none.
	Receive(m pb.Message, id int64)
	Send(m pb.Message, id int64) string
	Apply(entry pb.Entry) string
	ApplySnapshot(index uint64) string
}

func readerOf(r any, id int) reader {
	return r.(interface{ RaftSimReader(uint64) any }).RaftSimReader(uint64(id)).(reader)
}

func (p *peer) observe(saved *disk, a *protocol.Answer) {
	for _, event := range p.reader.Changes(saved) {
		a.AddText(p.id, event)
	}
}
