//go:build go1.25

// Package life knows to which peer a goroutine belongs. The overlay adds calls of Recover, Late and
// Saving to the student's files.
package life

import (
	"context"
	"reflect"
	"runtime/pprof"
	"sync"
	"sync/atomic"
	"time"
	"unsafe"

	"raftsim/protocol"
	recorder "raftsim/recorder"
)

// A Life is the goroutines of a peer between one start and the next crash.
type Life struct {
	OnPanic    func(text, source string)
	OnLongLock func(takenBy recorder.Holder)
	// IgnoresLocks is for an observer that runs only while all other goroutines rest.
	IgnoresLocks bool

	ended  atomic.Bool
	labels context.Context
}

// byLabels finds a Life by its profiler labels, the only value that a new goroutine inherits.
var byLabels sync.Map

// Go keeps this function reachable for other packages: go.dev/issue/67401.
//
//go:linkname currentLabels runtime/pprof.runtime_getProfLabel
func currentLabels() unsafe.Pointer

// Go runs a function in a new goroutine of this life.
func (l *Life) Go(function func()) {
	if l.labels == nil {
		l.labels = pprof.WithLabels(context.Background(), pprof.Labels())
	}
	go func() {
		pprof.SetGoroutineLabels(l.labels)
		byLabels.LoadOrStore(currentLabels(), l)
		defer Recover()
		function()
	}()
}

// End stops each goroutine at its next lock, sleep or call. Kill would not do: it is empty in old
// labs, and a real crash runs no code.
func (l *Life) End() { l.ended.Store(true) }

func (l *Life) Ended() bool { return l.ended.Load() }

// Current returns the life of this goroutine, or nil for one of time.AfterFunc or of init.
// It never returns if that life has ended.
func Current() *Life {
	value, _ := byLabels.Load(currentLabels())
	l, _ := value.(*Life)
	if l != nil && l.Ended() {
		select {}
	}
	return l
}

// Recover turns a panic into the crash of one peer. It is deferred at the top of a goroutine.
func Recover() {
	value := recover()
	if value == nil {
		return
	}
	l := Current()
	if l == nil {
		panic(value)
	}
	l.OnPanic(protocol.DescribePanic(value), recorder.SourceOfPanic())
	select {}
}

// Late makes time.Sleep return a little late, as on a real clock. Otherwise
// `time.Sleep(d); time.Since(start) > d` would never be true.
func Late(sleep func(time.Duration)) func(time.Duration) {
	return func(duration time.Duration) {
		sleep(max(duration, 0) + time.Microsecond)
		Current()
	}
}

// saves has the callers of the latest save to each persister.
var saves sync.Map

// Saving runs before the student saves to a persister.
func Saving(persister any) {
	if reflect.ValueOf(persister).Kind() == reflect.Pointer {
		saves.Store(persister, recorder.Here())
	}
}

// SourceOfSave returns the source of the latest save, as the field of an event.
func SourceOfSave(persister any) string {
	value, _ := saves.Load(persister)
	callers, _ := value.(recorder.Callers)
	return callers.Source()
}
