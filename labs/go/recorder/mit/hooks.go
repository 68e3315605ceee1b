// `raft-sim record` adds this file beside recorder.go, and calls to it in Make and in the tester.

package raft

import (
	"reflect"
	"sync"
	"time"
)

var recPeersByApplyChannel sync.Map

func init() { recOnHandlerEnd = recPanics }

// recMake runs at the start of Make, and its result at the end. It gets pointers to Make's channel
// and to Make's result.
func recMake(ends interface{}, me int64, applyChannel, made interface{}) func() {
	p := recNewPeer(reflect.ValueOf(ends), me)
	if p == nil {
		return func() {}
	}
	if p.cluster.isDaemon {
		recExitWithTester()
	}
	channel := reflect.ValueOf(applyChannel).Elem()
	if recService != "" {
		// The student's server reads the channel in a way of its own, so no hook fits there.
		p.tapApplyChannel(channel)
	}
	recPeersByApplyChannel.Store(channel.Pointer(), p)
	if lines, ok := p.lines.(*recMarkedLines); ok {
		lines.applyChannel = channel.Pointer()
		go lines.watchLock()
	}
	return func() {
		if rf, ok := reflect.ValueOf(made).Elem().Interface().(*Raft); ok && rf != nil {
			p.watch(rf)
			p.attachTo(recLockOf(rf))
		}
	}
}

func (p *recPeer) attachTo(lock *recMutex) {
	if lock == nil {
		p.ifAlive(func() { p.cluster.note(recNoteRemark, "Raft has no sync.Mutex, so states and logs are not recorded.") })
		return
	}
	attached := make(chan struct{})
	go func() {
		lock.Lock()
		lock.peer = p
		lock.Unlock()
		close(attached)
	}()
	select {
	case <-attached:
	case <-time.After(50 * time.Millisecond): // the lock's holder may be waiting for the tester
	}
}

// recApplied runs in the tester. A tap would give the channel a buffer, which hides deadlocks.
func recApplied(applyChannel, message interface{}) {
	if found, ok := recPeersByApplyChannel.Load(reflect.ValueOf(applyChannel).Pointer()); ok {
		p := found.(*recPeer)
		p.ifAlive(func() { p.write(recNow(), p.applied(reflect.ValueOf(message))...) })
	}
}

// recPanics is deferred at the top of goroutines. If one panics in a process that runs a single
// peer, as in the labs since 2026, it records the crash. The tester would not notice it.
func recPanics() {
	if !recIsPanicking() {
		return
	}
	recGuard.Lock()
	defer recGuard.Unlock()
	for _, cluster := range recClusters {
		for _, p := range cluster.peers {
			if len(cluster.peers) == 1 && cluster.count > 1 {
				p.write(recNow(), `"crash","error":"panic"`+recSourceOfPanic())
			}
		}
	}
}
