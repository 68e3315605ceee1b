// Finds the student's lines in a deadlock.

package raft

import (
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"time"
)

const (
	// recLongLock is longer than any call of the labs' network takes on a whole link.
	recLongLock   = 3 * time.Second
	recWaitersMax = 2
)

var (
	recTraceFrame = regexp.MustCompile(`(?m)^(\S+)\(.*\)\n\t(.+):(\d+)`)
	recLockFrame  = regexp.MustCompile(`\(\*(RW|rec)?Mutex\)\.R?Lock\(`)
)

// A recHolder is a goroutine that takes a lock, and the place where it does so.
type recHolder struct {
	Goroutine uint64
	Callers   recCallers
	// WaitsForOwnLock is true if the goroutine wants the same lock again.
	WaitsForOwnLock bool
}

// recEditedRuntime is nil without virtual time. Go itself tells the id only in a stack trace, which
// takes twenty times as long as finding the callers.
var recEditedRuntime, _ = interface{}(&runtime.Func{}).(interface{ RaftSimGoroutine() uint64 })

// recGoroutine returns the id of the current goroutine.
func recGoroutine() uint64 {
	if recEditedRuntime != nil {
		return recEditedRuntime.RaftSimGoroutine()
	}
	var head [32]byte
	return recGoroutineOf(string(head[:runtime.Stack(head[:], false)]))
}

// recGoroutineOf reads the id in a trace, which begins like "goroutine 7 [running]:".
func recGoroutineOf(trace string) uint64 {
	id, _ := strconv.ParseUint(strings.SplitN(strings.TrimPrefix(trace, "goroutine "), " ", 2)[0], 10, 64)
	return id
}

// A recThread is a goroutine of the student.
type recThread struct {
	id                  uint64
	frames              []recFrame
	sends, waitsForLock bool
}

func recThreads() (threads []recThread) {
	for _, trace := range strings.Split(recStacks(true), "\n\n") {
		// `raft-sim peers` parks the goroutines of a crashed peer in package life.
		if strings.Contains(trace, "life.Current(") {
			continue
		}
		thread := recThread{sends: strings.Contains(strings.Split(trace, "\n")[0], "chan send"), waitsForLock: recLockFrame.MatchString(trace)}
		thread.id = recGoroutineOf(trace)
		for _, match := range recTraceFrame.FindAllStringSubmatch(trace, -1) {
			line, _ := strconv.Atoi(match[3]) // only digits
			if frame, ok := recStudentsFrame(match[1], match[2], line); ok {
				thread.frames = append(thread.frames, frame)
			}
		}
		if thread.frames != nil {
			threads = append(threads, thread)
		}
	}
	return threads
}

// lineIn returns the line that the thread has reached in a frame's function, or 0.
func (t recThread) lineIn(other recFrame) (line int) {
	for _, frame := range t.frames {
		if frame.function == other.function && frame.file == other.file && frame.line > line {
			line = frame.line
		}
	}
	return line
}

// isPast returns true if the thread is at a later line of the function that took the lock. That
// function's caller counts too, because Lock may have a wrapper.
func (t recThread) isPast(took []recFrame) bool {
	for i := 0; i < len(took) && i < 2; i++ {
		if t.lineIn(took[i]) > took[i].line {
			return true
		}
	}
	return false
}

func recBlockedEvent(how string, frames []recFrame) string {
	return `"blocked","how":"` + how + `"` + recSourceOf(frames)
}

// recServiceWaits returns the event for a service that has stopped reading applyCh. Of its threads
// that wait to send, the oldest is most likely the one that reads.
func recServiceWaits() string {
	var oldest recThread
	for _, thread := range recThreads() {
		isServer := thread.frames[0].isInService && !strings.HasSuffix(thread.frames[0].file, "client.go")
		if thread.sends && isServer && (oldest.frames == nil || thread.id < oldest.id) {
			oldest = thread
		}
	}
	return recBlockedEvent("service_waits", oldest.frames)
}

// recBlockedService returns the event for a lock of the service, unless its holder waits for Raft.
func recBlockedService(took []recFrame, holder recThread) []string {
	if !holder.isPast(took) {
		return []string{recBlockedEvent("service_waits", took)}
	} else if holder.frames[0].isInService {
		return []string{recBlockedEvent("service_waits", holder.frames)}
	}
	return nil
}

// recBlocked returns the events for a lock that is still held.
func recBlocked(takenBy recHolder) []string {
	event, took, threads := recBlockedEvent, takenBy.Callers.frames(), recThreads()
	var holder recThread // stays empty if the goroutine has ended
	for _, thread := range threads {
		if thread.id == takenBy.Goroutine {
			holder = thread
		}
	}
	if len(took) > 0 && took[0].isInService {
		return recBlockedService(took, holder)
	}
	events, seen := []string{event("took_lock", took)}, map[recFrame]bool{}
	// After a missing Unlock, the holder may rest in other code, which is innocent.
	if holder.waitsForLock || holder.isPast(took) || len(took) > 0 && holder.lineIn(took[0]) > 0 {
		waits := event("waits_with_lock", holder.frames)
		if takenBy.WaitsForOwnLock {
			waits += `,"own_lock":true`
		}
		events, seen[holder.frames[0]] = append(events, waits), true
	}
	// The service's call of Snapshot closes the classic circle, so it comes first.
	waiters := 0
	for _, wantsSnapshot := range []bool{true, false} {
		for _, thread := range threads {
			first := thread.frames[0]
			if thread.waitsForLock && (first.function == "Snapshot") == wantsSnapshot && !seen[first] && waiters < recWaitersMax {
				events, seen[first], waiters = append(events, event("waits_for_lock", thread.frames)), true, waiters+1
			}
		}
	}
	return events
}
