// `raft-sim` adds this file to Go's package runtime. src/virtual_time/runtime.rs adds the calls.
//
// Go's own synctest bubble gives virtual time. This file makes a run in it follow from a seed:
// the bubble's goroutines take turns, and all random numbers come from RAFT_SIM_SEED.
//
// A turn lasts until the goroutine waits for another one or for the clock. A system call, the
// garbage collector, preemption or a debugger may hold it up, but none of them ends its turn. So
// prints and the load of the machine change nothing.

package runtime

import _ "unsafe" // for go:linkname

// Each use has its own stream of random numbers, so that one cannot shift another.
const (
	raftSimOrderStream = iota
	raftSimProgramStream
	raftSimNoiseStream
	raftSimFileStream
	raftSimStreams
)

const (
	// raftSimShuffled is how far a shuffle reaches into the queue.
	raftSimShuffled = 16
	// raftSimLateMax is the most nanoseconds by which a timer fires late.
	raftSimLateMax = 500_000
)

// There is only one P, and its holder owns these fields.
var raftSim struct {
	isOn, shuffles bool
	seed           uint64
	draws          [raftSimStreams]uint64

	// hasOldTimers keeps a new timer from knowing its channel, as before Go 1.23. It then sends each
	// tick when that is due, and neither Stop nor Reset takes one back.
	hasOldTimers bool

	current guintptr // has the turn
	next    guintptr // was woken last, and comes first as in Go's own scheduler
	queue   gQueue
	queued  uint32

	// process is the bubble around the whole program, if there is one.
	process *synctestBubble
	// onClock runs after each step of that bubble's clock.
	onClock func()
}

// raftSimStart runs before the initializers of the program's packages.
func raftSimStart() {
	for _, digit := range []byte(gogetenv("RAFT_SIM_SEED")) {
		raftSim.seed = raftSim.seed*10 + uint64(digit-'0')
	}
	raftSim.seed = raftSimMix(raftSim.seed)
	raftSim.hasOldTimers = gogetenv("RAFT_SIM_OLD_TIMERS") == "true"
	GOMAXPROCS(1)
	// Time must pass while a goroutine waits for a lock whose holder sleeps.
	isIdleInSynctest[waitReasonSyncMutexLock] = true
	isIdleInSynctest[waitReasonSyncRWMutexLock] = true
	isIdleInSynctest[waitReasonSyncRWMutexRLock] = true
	isIdleInSynctest[waitReasonSyncWaitGroupWait] = true
	// Each message has goroutines of its own, and growing their stacks took a tenth of a run.
	startingStackSize, debug.adaptivestackstart = 16<<10, 0
	raftSim.isOn = true
	// Without noise, the program makes its own bubble.
	if gogetenv("RAFT_SIM_NOISE") != "" {
		unlockOSThread()
		synctestRun(raftSimMain)
	}
}

// Go keeps a goroutine out of the bubble if its function's name begins with "runtime.".
//
//go:linkname raftSimMain raftsim.main
func raftSimMain() {
	raftSim.process = getg().bubble
	doInit(firstmoduledata.inittasks)
	programMain := main_main
	programMain()
	exit(0)
}

// Turns

// raftSimEnqueue takes a goroutine that can run. It returns false for one that is Go's to schedule.
func raftSimEnqueue(gp *g, isNext bool) bool {
	if gp.bubble == nil || gp == raftSim.current.ptr() {
		return false
	}
	if isNext && !raftSim.shuffles {
		displaced := raftSim.next.ptr()
		raftSim.next.set(gp)
		gp = displaced
	}
	if gp != nil {
		raftSim.queue.pushBack(gp)
		raftSim.queued++
	}
	return true
}

// raftSimDequeue returns the goroutine whose turn begins, or nil.
func raftSimDequeue() *g {
	if raftSim.current != 0 {
		return nil
	}
	if gp := raftSim.next.ptr(); gp != nil {
		raftSim.next = 0
		return gp
	}
	if raftSim.queued == 0 {
		return nil
	}
	if raftSim.shuffles {
		for range raftSimDraw(raftSimOrderStream) % uint64(min(raftSim.queued, raftSimShuffled)) {
			raftSim.queue.pushBack(raftSim.queue.pop())
		}
	}
	raftSim.queued--
	return raftSim.queue.pop()
}

// raftSimFollow sees each change of the status of a goroutine in the bubble.
func raftSimFollow(gp *g, from, to uint32) {
	if from == _Grunnable && to == _Grunning {
		raftSim.current.set(gp)
	} else if gp == raftSim.current.ptr() && (to == _Gdead || to == _Gwaiting && raftSimEndsTurn(gp.waitreason)) {
		raftSim.current = 0
	}
}

func raftSimEndsTurn(reason waitReason) bool {
	switch reason {
	case waitReasonChanReceive, waitReasonChanSend, waitReasonSelect, waitReasonIOWait:
		return true // a channel or a file from outside the bubble
	}
	return reason.isIdleInSynctest()
}

// raftSimPrintTurn adds to the head of a stack, so that a watchdog finds the goroutine that loops.
func raftSimPrintTurn(gp *g) {
	if readgstatus(gp)&^_Gscan == _Grunnable && gp != raftSim.current.ptr() {
		print(", waits for its turn")
	}
}

// RaftSimYield takes the place of Gosched, which would keep the turn.
func RaftSimYield() { timeSleep(1000) }

// RaftSimGoroutine returns the id of the current goroutine. It is a method, so that the recorder can
// ask for it and still compile with Go's own runtime.
func (*Func) RaftSimGoroutine() uint64 { return getg().goid }

// Random numbers

// raftSimMix is the output function of SplitMix64.
//
//go:nosplit
func raftSimMix(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

func raftSimDraw(stream int) uint64 {
	raftSim.draws[stream]++
	return raftSimMix(raftSim.seed + (raftSim.draws[stream]*raftSimStreams+uint64(stream))*0x9e3779b97f4a7c15)
}

// raftSimOfInstant orders maps. It is no stream, because a print may make a map or walk through one.
//
//go:nosplit
func raftSimOfInstant() uint64 {
	instant := uint64(1)
	if bubble := getg().bubble; bubble != nil {
		instant = uint64(bubble.now)
	}
	return raftSimMix(raftSim.seed + instant)
}

// raftSimOrder orders the cases of a select, and timers of the same instant.
func raftSimOrder() uint32 {
	if getg().bubble == nil {
		return cheaprand()
	}
	return uint32(raftSimDraw(raftSimOrderStream))
}

func raftSimOrderBelow(n uint32) uint32 { return raftSimOrder() % n }

//go:linkname raftSimProgramRand
func raftSimProgramRand() uint64 { return raftSimDraw(raftSimProgramStream) }

//go:linkname raftSimFileRand
func raftSimFileRand() uint64 { return raftSimDraw(raftSimFileStream) }

// The clock

// raftSimLate makes a duration a little longer, as a real clock does. Otherwise
// `time.Sleep(d); time.Since(start) > d` would never be true, and all peers would tick at once.
func raftSimLate(duration int64) int64 {
	if raftSim.process == nil || getg().bubble == nil || duration > maxWhen/2 {
		return duration
	}
	duration = max(duration, 0)
	return duration + 1 + int64(raftSimDraw(raftSimOrderStream)%uint64(min(duration/8+1000, raftSimLateMax)))
}

func raftSimLateMoment(when int64) int64 {
	if bubble := getg().bubble; bubble != nil {
		return bubble.now + raftSimLate(when-bubble.now)
	}
	return when
}

// RaftSimOnClock lets a function watch a run without changing it, as a goroutine or a timer would.
// It runs before any goroutine gets its turn in a new instant, and must not wait for one.
// The result is false in real time.
func (*Func) RaftSimOnClock(function func()) bool {
	raftSim.onClock = function
	return raftSim.process != nil
}

func raftSimClockMoved() {
	if raftSim.onClock != nil && getg().bubble == raftSim.process {
		raftSim.onClock()
	}
}

// For package noise

//go:linkname raftSimNoiseRand
func raftSimNoiseRand() uint64 { return raftSimDraw(raftSimNoiseStream) }

//go:linkname raftSimShuffle
func raftSimShuffle() { raftSim.shuffles = true }

// raftSimNow returns the virtual time, also to a goroutine outside the bubble.
//
//go:linkname raftSimNow
func raftSimNow() int64 { return raftSim.process.now }

// raftSimGoOutside starts a goroutine that lives in real time.
//
//go:linkname raftSimGoOutside
func raftSimGoOutside(function func()) {
	gp := getg()
	bubble := gp.bubble
	gp.bubble = nil
	go function()
	gp.bubble = bubble
}
