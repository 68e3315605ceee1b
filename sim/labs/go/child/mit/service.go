//go:build go1.25

package main

// The service above a Raft. It reads applyCh and makes snapshots, as the course's tester does.

import (
	"bytes"
	"encoding/binary"
	"reflect"

	"raftsim/protocol"
	recorder "raftsim/recorder"
)

// snapshotMark begins each snapshot, so that it is found even inside the student's own encoding.
const snapshotMark = "raft-sim snapshot"

// The fields of ApplyMsg. Until 2017 it has Index, and no CommandValid.
var (
	commandValidField  = newField(recorder.Named(isBool, `commandvalid`))
	commandIndexField  = newField(recorder.Named(isNumber, `commandindex`, `index`))
	snapshotValidField = newField(recorder.Named(isBool, `snapshotvalid`, `usesnapshot`))
	snapshotDataField  = newField(recorder.Named(isBytes, `snapshot`, `.*`))
	snapshotIndexField = newField(recorder.Named(isNumber, `snapshotindex`))
	snapshotTermField  = newField(recorder.Named(isNumber, `snapshotterm`))
)

// conditionalInstaller is a Raft of 2021 or 2022, which lets the service ask before it installs.
type conditionalInstaller interface {
	CondInstallSnapshot(term, index int, snapshot []byte) bool
}

type service struct {
	peer      *peer
	applyCh   reflect.Value
	compactCh chan protocol.Snapshot

	// The main goroutine owns these.
	installed   int64
	lastIndex   int64
	lastCommand string
}

func encodeSnapshot(snapshot protocol.Snapshot) []byte {
	data := binary.BigEndian.AppendUint64([]byte(snapshotMark), uint64(snapshot.Index))
	return binary.BigEndian.AppendUint64(data, uint64(snapshot.Term))
}

// decodeSnapshot returns index 0 if the data has no snapshot.
func decodeSnapshot(data []byte) (snapshot protocol.Snapshot) {
	if _, rest, _ := bytes.Cut(data, []byte(snapshotMark)); len(rest) >= 16 {
		snapshot.Index, snapshot.Term = int64(binary.BigEndian.Uint64(rest)), int64(binary.BigEndian.Uint64(rest[8:]))
	}
	return snapshot
}

// findSnapshot returns the newest snapshot in the fields of these structs.
func findSnapshot(holders ...reflect.Value) (newest protocol.Snapshot) {
	for _, holder := range holders {
		for _, field := range byteFields(holder) {
			if found := decodeSnapshot(field.Bytes()); found.Index > newest.Index {
				newest = found
			}
		}
	}
	return newest
}

func (p *peer) raiseSnapshot(snapshot protocol.Snapshot) {
	if snapshot.Index >= p.snapshot.Index {
		p.snapshot = snapshot
	}
}

func startService(p *peer, applyMsg reflect.Type) *service {
	applyCh := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, applyMsg), 0)
	s := &service{peer: p, applyCh: applyCh, compactCh: make(chan protocol.Snapshot)}
	s.noteSnapshot(findSnapshot(p.persister))
	p.life.Go(s.run)
	return s
}

func (s *service) run() {
	cases := []reflect.SelectCase{
		{Dir: reflect.SelectRecv, Chan: s.applyCh},
		{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(s.compactCh)},
	}
	for {
		_, value, open := reflect.Select(cases)
		if !open || !s.peer.isUp() {
			return
		}
		if snapshot, ok := value.Interface().(protocol.Snapshot); ok {
			invoke(s.peer.method("Snapshot"), snapshot.Index, encodeSnapshot(snapshot))
			s.peer.cluster.post(func() { s.peer.raiseSnapshot(snapshot) })
		} else if valid := snapshotValidField.in(value); valid.IsValid() && valid.Bool() {
			s.install(value)
		} else if valid := commandValidField.in(value); !valid.IsValid() || valid.Bool() {
			index, _ := number(commandIndexField.in(value))
			command := commandText(entryCommandField.in(value))
			s.peer.cluster.post(func() { s.noteCommand(index, command) })
		}
	}
}

func (s *service) install(message reflect.Value) {
	data := snapshotDataField.in(message)
	if !data.IsValid() || data.Len() == 0 {
		return
	}
	<-s.peer.made
	index, _ := number(snapshotIndexField.in(message))
	term, _ := number(snapshotTermField.in(message))
	if raft, asks := s.peer.raft.(conditionalInstaller); !asks || raft.CondInstallSnapshot(int(term), int(index), data.Bytes()) {
		snapshot := decodeSnapshot(data.Bytes())
		s.peer.cluster.post(func() { s.noteSnapshot(snapshot) })
	}
}

func (s *service) noteSnapshot(snapshot protocol.Snapshot) {
	s.peer.raiseSnapshot(snapshot)
	index := snapshot.Index
	if index != s.lastIndex {
		s.peer.applied = append(s.peer.applied, protocol.Event{"index": index, "snapshot": true})
	}
	s.installed, s.lastIndex, s.lastCommand = index, index, ""
}

func (s *service) noteCommand(index int64, command string) {
	// The testers accept the placeholder at index 0. That of 2021 skips commands behind a snapshot.
	if _, skips := s.peer.raft.(conditionalInstaller); index <= 0 || skips && index <= s.installed {
		return
	}
	s.lastIndex, s.lastCommand = index, command
	s.peer.applied = append(s.peer.applied, protocol.Event{"index": index, "command": asProposed(command)})
}

// compact makes a snapshot at the command that was applied last, unless the service is busy.
func (p *peer) compact() {
	s, l := p.service, p.cluster.layout
	if l == nil || s.lastIndex <= p.snapshot.Index {
		return
	}
	if l.ownIndexes {
		p.note("No snapshots are made, because Start returns other indexes than the log has.")
		return
	}
	last := p.cluster.proposals[s.lastCommand]
	if last.index != s.lastIndex {
		return
	}
	select {
	case s.compactCh <- protocol.Snapshot{Index: last.index, Term: last.term}:
		l.compacted, s.lastCommand = true, ""
	default:
	}
}
