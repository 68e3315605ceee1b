//go:build go1.25

package main

// Answers the questions and moves the clock. The main goroutine never calls the student's code:
// that code may wait, and time would then pass without the simulator.

import (
	"fmt"
	"sync"
	"testing/synctest"
	"time"

	"raftsim/protocol"
)

type cluster struct {
	began     time.Time
	peers     []*peer // the latest life of each; nil before the first start
	inFlight  map[int64]*message
	lastID    int64
	layout    *layout // nil until the first Make has returned
	noted     map[string]bool
	codec     codec
	proposals proposals

	mu      sync.Mutex
	updates []func()
	wake    chan struct{}
}

func newCluster() *cluster {
	return &cluster{
		began: time.Now(), inFlight: map[int64]*message{}, proposals: proposals{},
		noted: map[string]bool{}, wake: make(chan struct{}, 1),
	}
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
	a.Hello = &protocol.Hello{Protocol: protocol.Version, MadeBy: "6.5840", Calls: true, Snapshots: protocol.HasSnapshots()}
	for id := range peers {
		c.peers, a.Peers = append(c.peers, nil), append(a.Peers, id)
	}
	if !hasSkeletonParameters(makeRaft.Type()) {
		a.Error = fmt.Sprintf("Make (%s) must keep the skeleton's parameters: peers, me, persister, applyCh.",
			protocol.PlaceOf(makeRaft.Interface()))
	}
}

// advance lets the time pass until a moment, or until a peer sends or panics.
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
			if event["do"] == "send" || event["do"] == "crash" {
				a.StoppedAt = &at
			}
		}
	}
}

func (c *cluster) execute(q protocol.Question) error {
	if q.Peer < 0 || q.Peer >= len(c.peers) {
		return fmt.Errorf("there is no peer %d", q.Peer)
	}
	switch p := c.peers[q.Peer]; {
	case q.Do == "wait":
	case q.Do == "start":
		c.peers[q.Peer] = c.start(q.Peer, p)
	case q.Do == "lose" || q.Do == "deliver":
		return c.arrive(q.ID, q.Do == "lose")
	case !p.isUp():
		return fmt.Errorf("peer %d is down", q.Peer)
	case q.Do == "crash":
		p.crash()
	case q.Do == "propose":
		p.propose(q.Command)
	case q.Do == "compact":
		p.compact()
	default:
		return fmt.Errorf("the question %q is unknown", q.Do)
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
	if crashed {
		// The calls that the peer was handling have failed, and their callers go on.
		c.report(a)
	}
}
