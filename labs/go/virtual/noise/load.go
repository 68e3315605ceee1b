//go:build go1.25

package noise

// Work takes no virtual time. Some tests load the cluster as fast as it answers, and would never
// end. So this file gives work a price, and lets the load wait for it.

import (
	"strings"
	"time"
)

const (
	// These prices give about as many entries as a test gets in real time.
	timePerByte     = 200 * time.Nanosecond
	bytesPerMessage = 1000
	debtFree        = 50 * time.Millisecond
	debtMax         = 200 * time.Millisecond

	// The network carries a burst at once, but a Raft that resends without end meets a limit.
	timePerMessage = 50 * time.Microsecond
	burst          = 100 * timePerMessage

	stepsPerMillisecond = 1000
)

var (
	busyUntil, networkBusyUntil time.Duration
	steps                       int
)

// Work runs for all bytes that are saved or sent.
//
//go:norace
func Work(bytes int) {
	busyUntil = min(max(busyUntil, now())+time.Duration(bytes)*timePerByte, now()+debtMax)
}

// Brake runs before new load enters the cluster. Raft's own timing stays as it is.
//
//go:norace
func Brake() {
	if debt := busyUntil - now() - debtFree; debt > 0 && settings.brakes {
		time.Sleep(debt / 5)
	}
}

// Call runs at the start of a call, and its result at the end.
func Call(method string) (onReturn func()) {
	if !strings.HasPrefix(method, "Raft.") {
		Brake() // for a clerk
	}
	Pause(0)
	return func() {
		time.Sleep(below(settings.delay))
		stopIfKilled()
	}
}

// Deliver runs when the network takes a request.
//
//go:norace
func Deliver(bytes int) {
	addToDigest()
	Work(bytes + bytesPerMessage)
	networkBusyUntil = max(networkBusyUntil, now()) + timePerMessage
	time.Sleep(max(networkBusyUntil-now()-burst, 0) + below(settings.delay))
}

// Connect runs for each new end of the network. Peers and clerks thus start at different times,
// from which some take their ids.
//
//go:norace
func Connect() {
	time.Sleep(time.Microsecond + below(10*time.Microsecond))
	connectedAt = now()
}

// Step runs in the search for a linearization, which only a timeout may end.
//
//go:norace
func Step() {
	if steps++; steps%stepsPerMillisecond == 0 {
		time.Sleep(time.Millisecond)
	}
}
