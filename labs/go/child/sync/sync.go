//go:build go1.25

// Package sync replaces Go's own in the student's files. Virtual time stops while a goroutine waits
// for a real mutex, so a lock that is held over an RPC would never be released. These locks wait on
// channels.
package sync

import (
	"slices"
	"sync"
	"time"

	"raftsim/life"
	recorder "raftsim/recorder"
)

type (
	Cond      = sync.Cond
	Locker    = sync.Locker
	Map       = sync.Map
	Once      = sync.Once
	Pool      = sync.Pool
	WaitGroup = sync.WaitGroup
)

var NewCond, OnceFunc = sync.NewCond, sync.OnceFunc

func OnceValue[T any](f func() T) func() T               { return sync.OnceValue(f) }
func OnceValues[T, U any](f func() (T, U)) func() (T, U) { return sync.OnceValues(f) }

type Mutex struct{ lock RWMutex }

func (m *Mutex) Lock()         { m.lock.Lock() }
func (m *Mutex) Unlock()       { m.lock.Unlock() }
func (m *Mutex) TryLock() bool { return m.lock.TryLock() }

// A mode is the amount by which a holder changes RWMutex.holders.
type mode int

const (
	reading mode = 1
	writing mode = -1
)

type waiter struct {
	mode    mode
	granted chan struct{}
	holder  recorder.Holder
}

// RWMutex serves waiters in order, so a loop that sleeps with the lock starves nobody.
type RWMutex struct {
	mu      sync.Mutex
	holders mode // the number of readers, or -1 for a writer
	queue   []waiter

	takenBy    []recorder.Holder
	takenAt    time.Time
	isReported bool
}

func (m *RWMutex) Lock()           { m.acquire(writing) }
func (m *RWMutex) RLock()          { m.acquire(reading) }
func (m *RWMutex) Unlock()         { m.release(writing) }
func (m *RWMutex) RUnlock()        { m.release(reading) }
func (m *RWMutex) TryLock() bool   { return m.try(writing) }
func (m *RWMutex) TryRLock() bool  { return m.try(reading) }
func (m *RWMutex) RLocker() Locker { return readLocker{m} }

type readLocker struct{ lock *RWMutex }

func (r readLocker) Lock()   { r.lock.RLock() }
func (r readLocker) Unlock() { r.lock.RUnlock() }

func isObserver() bool {
	l := life.Current()
	return l != nil && l.IgnoresLocks
}

func (m *RWMutex) try(wanted mode) bool {
	if isObserver() {
		return true
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.queue) == 0 && m.take(wanted, recorder.Holder{Goroutine: recorder.Goroutine(), Callers: recorder.Here()})
}

func (m *RWMutex) take(wanted mode, holder recorder.Holder) bool {
	free := m.holders == 0 || m.holders > 0 && wanted == reading
	if free {
		m.holders += wanted
		m.takenBy, m.takenAt, m.isReported = append(m.takenBy, holder), time.Now(), false
	}
	return free
}

func (m *RWMutex) acquire(wanted mode) {
	if m.try(wanted) {
		return
	}
	granted := make(chan struct{})
	m.mu.Lock()
	m.queue = append(m.queue, waiter{wanted, granted, recorder.Holder{Goroutine: recorder.Goroutine(), Callers: recorder.Here()}})
	m.serveQueue()
	m.mu.Unlock()
	for isReported := false; !isReported; {
		select {
		case <-granted:
			return
		case <-time.After(recorder.LongLock):
			isReported = m.reportIfStuck()
		}
	}
	<-granted
}

// reportIfStuck tells the peer once of a holder that keeps the lock for seconds.
func (m *RWMutex) reportIfStuck() bool {
	l := life.Current()
	m.mu.Lock()
	defer m.mu.Unlock()
	if l != nil && m.holders != 0 && !m.isReported && time.Since(m.takenAt) >= recorder.LongLock {
		m.isReported = true
		holder := m.takenBy[0]
		holder.WaitsForOwnLock = slices.ContainsFunc(m.queue, func(it waiter) bool { return it.holder.Goroutine == holder.Goroutine })
		l.OnLongLock(holder)
	}
	return m.isReported
}

func (m *RWMutex) release(held mode) {
	if isObserver() {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.holders*held <= 0 {
		panic("sync: unlock of unlocked mutex")
	}
	m.holders -= held
	// Go lets one goroutine release what another has taken.
	own := recorder.Goroutine()
	at := max(slices.IndexFunc(m.takenBy, func(it recorder.Holder) bool { return it.Goroutine == own }), 0)
	m.takenBy = slices.Delete(m.takenBy, at, at+1)
	m.serveQueue()
}

func (m *RWMutex) serveQueue() {
	for len(m.queue) > 0 && m.take(m.queue[0].mode, m.queue[0].holder) {
		close(m.queue[0].granted)
		m.queue = m.queue[1:]
	}
}
