//go:build go1.25

package main

// One life of a peer: its start, its crash and its reports.

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"

	"raftsim/life"
	"raftsim/protocol"
	recorder "raftsim/recorder"
)

// labRaft has the methods that all years share.
type labRaft interface {
	GetState() (term int, leads bool)
}

type peer struct {
	cluster   *cluster
	id        int
	life      life.Life
	observer  life.Life
	persister reflect.Value // a pointer to the lab's Persister
	made      chan struct{} // closed when the constructor has returned
	raft      labRaft
	service   *service
	servers   []reflect.Value // the student's, in a key-value lab
	handling  []*call

	reader recorder.Reader
	asking bool // GetState has not returned yet
	term   int
	leads  bool

	// The indexes that the bytes of snapshots hold: on the disk, and in the latest request.
	savedSnapshot, receivedSnapshot int64
	receivedNoBytes                 bool

	// These wait for the next report.
	outbox   []*message
	events   []string
	panicked string // the event of the crash
}

// hasSkeletonParameters allows options at the end, because they can be left out.
func hasSkeletonParameters(make reflect.Type) bool {
	if make.NumIn() != 4 && (make.NumIn() != 5 || !make.IsVariadic()) {
		return false
	}
	return strings.HasSuffix(make.In(0).String(), "ClientEnd") && strings.HasPrefix(make.In(0).String(), "[]*") &&
		recorder.IsNumber(make.In(1)) && make.In(2).Kind() == reflect.Pointer && make.In(3).Kind() == reflect.Chan
}

func (c *cluster) start(id int, earlier *peer) {
	parameter := makeRaft.Type().In
	p := &peer{cluster: c, id: id, made: make(chan struct{}), receivedSnapshot: -1}
	p.life.OnPanic, p.life.OnLongLock = p.onPanic, p.onLongLock
	p.observer.OnPanic, p.observer.IgnoresLocks = p.onPanic, true
	p.persister = reflect.New(parameter(2).Elem())
	if c.peers[id] = p; earlier != nil {
		p.persister, p.savedSnapshot = earlier.persister, savedSnapshot(earlier.persister)
	}
	// The snapshots of a student's server do not tell their index.
	if earlier != nil && !hasStore() {
		p.events = append(p.events, fmt.Sprintf(`"apply","snapshot":true,"index":%d`, p.savedSnapshot))
	}
	p.service = newService(p, parameter(3).Elem())
	p.reader = c.readers.NewReader(id, p.service.applyCh)
	p.life.Go(p.service.run)
	me := reflect.ValueOf(id).Convert(parameter(1))
	if hasStore() {
		p.startWithServer(p.clientEnds(parameter(0)), me)
		return
	}
	args := []reflect.Value{p.clientEnds(parameter(0)), me, p.persister, p.service.applyCh}
	p.life.Go(func() {
		raft := makeRaft.Call(args)[0].Interface().(labRaft)
		p.reader.Watch(raft)
		c.post(func() {
			p.raft = raft
			close(p.made)
		})
	})
}

func (p *peer) isUp() bool { return p != nil && !p.life.Ended() }

// method waits for the constructor. Its result is not valid if the Raft has no such method.
func (p *peer) method(name string) reflect.Value {
	<-p.made
	return reflect.ValueOf(p.raft).MethodByName(name)
}

func (p *peer) crash() {
	p.life.End()
	// The old goroutines keep the old persister, so their late writes are lost.
	p.persister = copyPersister(p.persister)
	p.service.notify()
	for _, call := range p.handling {
		call.fail()
	}
}

func (p *peer) propose(command string) {
	p.life.Go(func() { invoke(p.method("Start"), command) })
}

// post adds events to the next report. Any goroutine may call it.
func (p *peer) post(events ...string) {
	p.cluster.post(func() { p.events = append(p.events, events...) })
}

func (p *peer) onPanic(text, source string) {
	quoted, _ := json.Marshal(text) // cannot fail for a string
	p.cluster.post(func() {
		if p.panicked == "" {
			p.panicked = `"crash","error":` + string(quoted) + source
		}
	})
}

func (p *peer) onLongLock(takenBy recorder.Holder) {
	p.cluster.post(func() { p.events = append(p.events, recorder.Blocked(takenBy)...) })
}

func (p *peer) askState() {
	if p.raft == nil || p.asking {
		return
	}
	p.asking = true
	p.observer.Go(func() {
		term, leads := p.raft.GetState()
		p.cluster.post(func() { p.term, p.leads, p.asking = max(term, 0), leads, false })
	})
}

func (p *peer) report(a *protocol.Answer) {
	// A panic leaves the state half changed, so the rules must not see it.
	if p.panicked != "" {
		a.AddText(p.id, p.panicked)
		p.crash()
		return
	}
	if snapshot := p.reader.SnapshotIndex(); p.raft != nil && !p.asking {
		p.addChanges(a, p.reader.Changes(p.term, p.leads))
		if index := p.reader.SnapshotIndex(); index > snapshot && p.receivedNoBytes {
			p.wrongSnapshot("message", index, 0, "")
		}
		p.receivedNoBytes = false
	}
	saved := savedSnapshot(p.persister)
	if saved < p.savedSnapshot {
		p.wrongSnapshot("disk", p.savedSnapshot, saved, life.SourceOfSave(p.persister.Interface()))
	}
	p.savedSnapshot = saved
	for _, event := range p.events {
		a.AddText(p.id, event)
	}
	p.events = nil
	p.flushOutbox(a)
}

func (p *peer) addChanges(a *protocol.Answer, events []string) {
	for _, event := range events {
		// The simulator knows its own commands.
		if hasStore() || !strings.HasPrefix(event, `"propose"`) {
			a.AddText(p.id, event)
		}
	}
}

func (p *peer) wrongSnapshot(place string, index, holds int64, source string) {
	event := fmt.Sprintf(`"snapshot_bytes","index":%d,"holds":%d,"in":%q`, index, holds, place)
	p.events = append(p.events, event+source)
}

// wrongSnapshotApplied blames the sender if the bytes were wrong already when they arrived.
func (p *peer) wrongSnapshotApplied(index, holds int64, source string) {
	if holds == p.receivedSnapshot {
		p.wrongSnapshot("message", index, holds, source)
	} else {
		p.wrongSnapshot("service", index, holds, source)
	}
}
