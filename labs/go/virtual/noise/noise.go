//go:build go1.25

// Package noise gives a lab in virtual time what a real machine gives it: delays, pauses and a
// limit to its speed. `raft-sim stress` adds the calls to the student's files and to the tester.
//
// Only one goroutine runs at a time, so the package needs no lock. A lock would also hide the
// student's races. That is why its functions are marked go:norace.
package noise

import (
	cryptorand "crypto/rand"
	"fmt"
	"os"
	"time"
	_ "unsafe" // for go:linkname
)

//go:linkname draw runtime.raftSimNoiseRand
func draw() uint64

//go:linkname drawForProgram runtime.raftSimProgramRand
func drawForProgram() uint64

//go:linkname shuffle runtime.raftSimShuffle
func shuffle()

//go:linkname now runtime.raftSimNow
func now() time.Duration

// settings is the struct Noise of src/virtual_time/noise.rs.
var settings struct {
	isOn, shuffles, brakes, isHeavy bool
	delay, pause                    time.Duration
	oneSiteIn, onePassIn            uint64
}

func init() {
	text := os.Getenv("RAFT_SIM_NOISE")
	if text == "" {
		return // the program only lists its tests
	}
	s := &settings
	if _, err := fmt.Sscan(text, &s.shuffles, &s.brakes, &s.isHeavy, &s.delay, &s.pause, &s.oneSiteIn, &s.onePassIn); err != nil {
		panic("RAFT_SIM_NOISE: " + err.Error())
	}
	if s.isOn = true; s.shuffles {
		shuffle()
	}
	cryptorand.Reader = seededBytes{}
	openDigest()
	goOutside(watch)
	// Some Rafts take their random numbers from the clock.
	time.Sleep(below(time.Second))
}

func below(limit time.Duration) time.Duration {
	return time.Duration(draw() % uint64(max(limit, 1)))
}

type seededBytes struct{}

func (seededBytes) Read(bytes []byte) (int, error) {
	for i := range bytes {
		bytes[i] = byte(drawForProgram())
	}
	return len(bytes), nil
}
