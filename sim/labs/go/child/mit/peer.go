//go:build go1.25

package main

// One life of a peer: its start, its disk, its crash and its reports.

import (
	"bytes"
	"fmt"
	"reflect"

	"raftsim/life"
	"raftsim/protocol"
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
	made      chan struct{} // closed when Make has returned
	raft      labRaft
	service   *service
	handling  []*call

	reporter protocol.Reporter
	snapshot protocol.Snapshot
	asking   bool // GetState has not returned yet
	term     int
	leads    bool

	// These wait for the next report.
	outbox   []*message
	applied  []protocol.Event
	notes    []string
	panicked string
}

func hasSkeletonParameters(make reflect.Type) bool {
	return make.NumIn() == 4 && make.In(0).Kind() == reflect.Slice && isNumber(make.In(1)) &&
		make.In(2).Kind() == reflect.Pointer && make.In(3).Kind() == reflect.Chan
}

func (c *cluster) start(id int, earlier *peer) *peer {
	parameter := makeRaft.Type().In
	p := &peer{cluster: c, id: id, made: make(chan struct{}), reporter: protocol.Reporter{Peer: id}}
	p.life.OnPanic, p.life.OnLongWait = p.onPanic, p.onLongWait
	p.observer.OnPanic, p.observer.IgnoresLocks = p.onPanic, true
	p.persister = reflect.New(parameter(2).Elem())
	if earlier != nil {
		p.persister = earlier.persister
	}
	p.service = startService(p, parameter(3).Elem())
	me := reflect.ValueOf(id).Convert(parameter(1))
	args := []reflect.Value{p.clientEnds(parameter(0)), me, p.persister, p.service.applyCh}
	p.life.Go(func() {
		raft := makeRaft.Call(args)[0].Interface().(labRaft)
		// The Raft's goroutines have not run yet. Some start an election at once.
		layout := learnLayout(reflect.ValueOf(raft), len(c.peers))
		c.post(func() {
			if p.raft = raft; c.layout == nil {
				c.layout, p.notes = layout, append(p.notes, layout.missing...)
			}
			close(p.made)
		})
	})
	return p
}

func (p *peer) isUp() bool { return p != nil && !p.life.Ended() }

// method waits for Make. Its result is not valid if the Raft has no such method.
func (p *peer) method(name string) reflect.Value {
	<-p.made
	return reflect.ValueOf(p.raft).MethodByName(name)
}

func (p *peer) crash() {
	p.life.End()
	// The old goroutines keep the old persister, so their late writes are lost.
	// The copy goes by fields, because the methods differ from year to year.
	saved := byteFields(p.persister)
	p.persister = reflect.New(p.persister.Type().Elem())
	for i, field := range byteFields(p.persister) {
		field.SetBytes(bytes.Clone(saved[i].Bytes()))
	}
	for _, call := range p.handling {
		call.fail()
	}
}

func (p *peer) propose(command string) {
	command = p.cluster.proposals.add(command)
	p.life.Go(func() {
		// Start returns the index, the term, and true if the peer leads.
		if results := invoke(p.method("Start"), command); results[2].Bool() {
			p.cluster.post(func() { p.cluster.proposals[command] = entryID{results[0].Int(), results[1].Int()} })
		}
	})
}

func (p *peer) onPanic(text string) {
	p.cluster.post(func() {
		if p.panicked == "" {
			p.panicked = text
		}
	})
}

func (p *peer) onLongWait(place string) {
	p.cluster.post(func() { p.note("Peer %d has waited seconds for a lock at %s.", p.id, place) })
}

// note reports a sentence once in a run.
func (p *peer) note(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !p.cluster.noted[text] {
		p.cluster.noted[text] = true
		p.notes = append(p.notes, text)
	}
}

func (p *peer) askState() {
	if p.raft == nil || p.asking {
		return
	}
	p.asking = true
	p.observer.Go(func() {
		term, leads := p.raft.GetState()
		p.cluster.post(func() { p.term, p.leads, p.asking = term, leads, false })
	})
}

func (p *peer) report(a *protocol.Answer) {
	// A panic leaves the state half changed, so the rules must not see it.
	if p.panicked != "" {
		a.Add(p.id, "crash", protocol.Event{"error": p.panicked})
		p.crash()
		return
	}
	if p.raft != nil && !p.asking {
		p.cluster.layout.observe(p, a)
	}
	for _, event := range p.applied {
		a.Add(p.id, "apply", event)
	}
	p.applied = nil
	p.flushOutbox(a)
	for _, text := range p.notes {
		a.Events = append(a.Events, protocol.Event{"do": "note", "text": text})
	}
	p.notes = nil
}
