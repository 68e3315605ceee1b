package seams

// Reports a call of a store's worker that stays open, with the line at which it waits. This is no
// violation, because the call may still return. It explains a test that fails meanwhile.

import (
	"fmt"
	"regexp"
	"runtime"
	"sort"
	"strconv"
	"strings"
	"sync"
	"time"
)

const (
	// The watchdog must be faster than the tester, which waits two seconds for a region.
	blockedAfter = 1500 * time.Millisecond
	watchdogNap  = 250 * time.Millisecond

	stacksBytesMax = 16 << 20
)

// An openCall is the outermost call that a goroutine has made of the student's handler.
type openCall struct {
	goroutine uint64
	how       string // the word of Blockage in sim/recording/src/recording/event.rs
	handler   interface{}
	begunAt   time.Time
	isBlocked bool

	// These are set once it is reported.
	store   uint64
	regions []uint64
}

var (
	openCalls     = map[uint64]*openCall{} // by goroutine, under guard
	startWatchdog sync.Once
)

// beginCall returns what must run at the end of the call.
func beginCall(how string, handler interface{}) func() {
	call := &openCall{goroutine: currentGoroutine(), how: how, handler: handler, begunAt: time.Now()}
	guard.Lock()
	defer guard.Unlock()
	if openCalls[call.goroutine] != nil {
		return func() {}
	}
	openCalls[call.goroutine] = call
	return func() {
		guard.Lock()
		defer guard.Unlock()
		delete(openCalls, call.goroutine)
		call.write("returned", "")
	}
}

// watchCalls has no goroutine in virtual time, where one would give each seed another run.
func watchCalls() {
	if editedRuntime != nil && editedRuntime.RaftSimOnClock(reportWithoutWaiting) {
		return
	}
	go func() {
		for range time.Tick(watchdogNap) {
			guard.Lock()
			reportBlockedCalls()
			guard.Unlock()
		}
	}()
}

// reportWithoutWaiting skips an instant in which a paused goroutine holds a lock that it needs.
func reportWithoutWaiting() {
	if !tryLock(&guard) {
		return
	}
	defer guard.Unlock()
	if lock := Recorder.Locker(); tryLock(lock) {
		lock.Unlock()
		reportBlockedCalls()
	}
}

func reportBlockedCalls() {
	var blocked []*openCall
	for _, call := range openCalls {
		if !call.isBlocked && time.Since(call.begunAt) >= blockedAfter {
			call.isBlocked, blocked = true, append(blocked, call)
		}
	}
	sort.Slice(blocked, func(i, j int) bool { return blocked[i].goroutine < blocked[j].goroutine })
	for _, call := range blocked {
		call.report()
	}
}

func (c *openCall) report() {
	own, store, ok := PlaceOf(valueOf(c.handler).get("peerStorage").plain())
	if !ok {
		return
	}
	c.store, c.regions = store, []uint64{own}
	for id, r := range cluster.regions {
		if p := r.peers[store]; id != own && p != nil && !p.isDestroyed {
			c.regions = append(c.regions, id)
		}
	}
	c.write(c.how, sourceOf(placesIn(framesOf(c.goroutine), placesMax)))
}

func (c *openCall) write(how, source string) {
	for _, region := range c.regions {
		Recorder.Write(region, fmt.Sprintf(`"peer":%d,"do":"blocked","how":"%s"%s`, c.store, how, source))
	}
}

// editedRuntime is nil without virtual time.
var editedRuntime, _ = interface{}(&runtime.Func{}).(interface {
	RaftSimGoroutine() uint64
	RaftSimOnClock(func()) bool
})

// Go itself tells the id only in a stack trace.
func currentGoroutine() uint64 {
	if editedRuntime != nil {
		return editedRuntime.RaftSimGoroutine()
	}
	var head [32]byte
	return goroutineOf(string(head[:runtime.Stack(head[:], false)]))
}

// goroutineOf reads the id in a trace, which begins like "goroutine 7 [running]:".
func goroutineOf(trace string) uint64 {
	id, _ := strconv.ParseUint(strings.SplitN(strings.TrimPrefix(trace, "goroutine "), " ", 2)[0], 10, 64)
	return id
}

var traceFrame = regexp.MustCompile(`(?m)^(\S+)\(.*\)\n\t(.+):(\d+)`)

func framesOf(goroutine uint64) (frames []runtime.Frame) {
	buffer := make([]byte, stacksBytesMax)
	for _, trace := range strings.Split(string(buffer[:runtime.Stack(buffer, true)]), "\n\n") {
		if goroutineOf(trace) != goroutine {
			continue
		}
		for _, match := range traceFrame.FindAllStringSubmatch(trace, -1) {
			line, _ := strconv.Atoi(match[3]) // only digits
			frames = append(frames, runtime.Frame{Function: match[1], File: match[2], Line: line})
		}
	}
	return frames
}
