//go:build go1.25

package main

// Answers the questions and moves the clock. The main goroutine never calls the student's code:
// that code may wait, and time would then pass without the simulator.

import (
	"cmp"
	"fmt"
	"reflect"
	"sync"
	"sync/atomic"
	"testing/synctest"
	"time"

	raft "6.5840/raft"

	"raftsim/protocol"
	recorder "raftsim/recorder"
)

type cluster struct {
	began    time.Time
	peers    []*peer // the latest life of each; nil before the first start
	inFlight map[int64]*message
	lastID   int64
	codec    codec
	readers  *recorder.Cluster

	services      []serviceSettings
	applyFields   applyFields
	asksToInstall bool
	pause         atomic.Pointer[pause]

	// These are for a key-value lab.
	takesSnapshots bool
	clerks         map[int64]*clerk
	clerkCalls     map[int64]*clerkCall
	clientEvents   []protocol.Event // wait for the next report
	clerkError     string

	mu      sync.Mutex
	updates []func()
	wake    chan struct{}
}

func newCluster() *cluster {
	return &cluster{began: time.Now(), inFlight: map[int64]*message{}, wake: make(chan struct{}, 1)}
}

func (c *cluster) nowUs() int64 { return time.Since(c.began).Microseconds() }

// post hands an update to the main goroutine, which owns the state of the cluster and its peers.
func (c *cluster) post(update func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.updates = append(c.updates, update)
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

// settle waits until all goroutines rest and all updates are done.
func (c *cluster) settle() {
	for {
		synctest.Wait()
		updates := c.updates
		if len(updates) == 0 {
			return
		}
		c.updates = nil
		select {
		case <-c.wake:
		default:
		}
		for _, update := range updates {
			update()
		}
	}
}

func (c *cluster) handle(q protocol.Question, a *protocol.Answer) {
	if q.Do == "hello" {
		c.hello(q.Peers, a)
	} else if c.advance(q.At, a); a.StoppedAt == nil {
		if err := c.execute(q); err != nil {
			a.Error = err.Error()
		}
		c.report(a)
	}
}

func (c *cluster) hello(peers int, a *protocol.Answer) {
	a.Hello = &protocol.Hello{
		Protocol: protocol.Version, MadeBy: "6.5840", Calls: true, RepeatsRequests: true,
		Snapshots: protocol.HasSnapshots(), Service: true, Pauses: true,
	}
	for id := range peers {
		c.peers, a.Peers = append(c.peers, nil), append(a.Peers, id)
	}
	if !hasSkeletonParameters(makeRaft.Type()) {
		a.Error = fmt.Sprintf("Make (%s) must keep the skeleton's parameters: peers []*labrpc.ClientEnd, me, persister, applyCh.",
			protocol.PlaceOf(makeRaft.Interface()))
		return
	}
	c.readers, c.services = recorder.NewCluster(peers), make([]serviceSettings, peers)
	c.applyFields = findApplyFields(makeRaft.Type().In(3).Elem())
	recorder.BeforeApply = c.beforeApply
	c.asksToInstall = reflect.TypeFor[*raft.Raft]().Implements(reflect.TypeFor[conditionalInstaller]())
	if hasStore() {
		c.helloOfStore(a)
	}
}

// advance lets the time pass until a moment, or until the simulator must act on an event.
func (c *cluster) advance(untilUs int64, a *protocol.Answer) {
	for a.StoppedAt == nil && c.nowUs() < untilUs {
		select {
		case <-time.After(time.Duration(untilUs)*time.Microsecond - time.Since(c.began)):
		case <-c.wake:
		}
		// Even a timer of the question's own microsecond comes before the question.
		at, reported := min(c.nowUs(), untilUs-1), len(a.Events)
		c.report(a)
		for _, event := range a.Events[reported:] {
			event["at"] = at
			switch event["do"] {
			case "send", "crash", "call", "result", "answer":
				a.StoppedAt = &at
			}
		}
	}
}

func (c *cluster) execute(q protocol.Question) error {
	if q.Peer < 0 || q.Peer >= len(c.peers) {
		return fmt.Errorf("unknown peer %d", q.Peer)
	}
	switch p := c.peers[q.Peer]; {
	case q.Do == "wait":
	case q.Do == "start":
		c.start(q.Peer, p)
	case q.Do == "store":
		c.takesSnapshots = q.Snapshots
	case q.Do == "request":
		c.request(q)
	case q.Do == "serve" || q.Do == "return" || q.Do == "fail":
		return c.handleCall(q)
	case q.Do == "lose" || q.Do == "deliver":
		return c.arrive(q.ID, q.Do == "lose", q.Keep)
	case q.Do == "service":
		c.services[q.Peer].delayUs.Store(q.DelayUs)
		c.services[q.Peer].snapshotEvery.Store(q.SnapshotEvery)
		if p.isUp() {
			p.service.notify()
		}
	case q.Do == "resume":
		c.resume()
	case !p.isUp():
		return fmt.Errorf("peer %d is down", q.Peer)
	case q.Do == "pause":
		c.pause.Store(&pause{p, q.Before, make(chan struct{})})
	case q.Do == "crash":
		p.crash()
	case q.Do == "propose":
		p.propose(q.Command)
	case q.Do == "compact":
		p.service.wantsSnapshot.Store(true)
		p.service.notify()
	default:
		return fmt.Errorf("unknown request %q", q.Do)
	}
	return nil
}

// report adds all changes since the last report.
func (c *cluster) report(a *protocol.Answer) {
	c.settle()
	for _, p := range c.peers {
		if p.isUp() {
			p.askState()
		}
	}
	c.settle()
	crashed := false
	for _, p := range c.peers {
		if p.isUp() {
			p.report(a)
			crashed = crashed || !p.isUp()
		}
	}
	for _, note := range c.readers.TakeNotes() {
		a.AddNote(note)
	}
	a.Events, c.clientEvents = append(a.Events, c.clientEvents...), nil
	a.Error = cmp.Or(a.Error, c.clerkError)
	if crashed {
		// The calls that the peer was handling have failed, and their callers go on.
		c.report(a)
	}
}
