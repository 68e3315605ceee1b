// `raft-sim peers` adds this file beside recorder.go, so that its child reads a student's Raft with
// the recorder's code. The interface `reader` of the child explains the methods.

package raft

import (
	"errors"

	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
)

func init() { recIsDriven = true }

type recDriven struct {
	*recReader
	id      uint64
	sources map[recMessage]string // the latest line that has sent each message
}

// RaftSimReader returns the reader for one life of a peer.
func (r *Raft) RaftSimReader(id uint64) interface{} {
	return &recDriven{recNewReader(r), id, map[recMessage]string{}}
}

func (d *recDriven) Complaints() (notes []string, err error) {
	if recRole.path == nil {
		return nil, errors.New(recRole.complaint())
	}
	// The disk stands in for the other fields, so only a wrong name is worth a note.
	for _, field := range []*recField{recTerm, recVote, recCommit, recLog, recOutbox} {
		if field.path == nil && field.isGiven {
			notes = append(notes, field.complaint())
		}
	}
	return notes, nil
}

func (d *recDriven) Changes(saved Storage) (events []string) {
	d.read(saved)
	d.readOutbox(d.id, func(m recMessage, source string) { d.sources[m] = source })
	d.lines.follow()
	events, d.change = d.change, nil
	return events
}

func (d *recDriven) Term() uint64 { return recTerm.number(d.raft) }
func (d *recDriven) Leads() bool  { return d.state.role == "leader" }

func (d *recDriven) SourceOfPanic() string { return recSourceOfPanic() }

func (d *recDriven) Receive(m pb.Message, id int64) {
	d.request, d.requestID = d.content(&m, m.From, d.id), id
}

func (d *recDriven) Send(m pb.Message, id int64) string {
	content := d.content(&m, d.id, m.To)
	return d.sendEvent(id, content) + d.sources[content]
}

func (d *recDriven) Apply(entry pb.Entry) string       { return recApplyEvent(entry) }
func (d *recDriven) ApplySnapshot(index uint64) string { return d.applySnapshotEvent(index) }
