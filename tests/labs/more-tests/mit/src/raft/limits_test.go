package raft

// Tests with the course's limits on time, messages and space. Raft itself has none.

import (
	"strings"
	"testing"
	"time"
)

func TestFirstIndex3B(t *testing.T) {
	cfg := make_config(t, 3, false)
	defer cfg.cleanup()
	if index, _, ok := cfg.rafts[cfg.checkOneLeader()].Start(101); ok && index != 1 {
		t.Fatalf("got index %v but expected 1", index)
	}
}

func TestCount3B(t *testing.T) {
	cfg := make_config(t, 3, false)
	defer cfg.cleanup()
	cfg.one(101, 3)
	before := cfg.net.GetTotalCount()
	time.Sleep(time.Second)
	if count := cfg.net.GetTotalCount() - before; count > 60 {
		t.Fatalf("too many RPCs (%v) for 1 second of idleness", count)
	}
}

func TestRPCBytes3B(t *testing.T) {
	const commands, size, followers = 10, 5000, 2
	cfg := make_config(t, 3, false)
	defer cfg.cleanup()
	cfg.one(100, 3)
	leader, before := cfg.checkOneLeader(), cfg.net.GetTotalBytes()
	for i := 0; i < commands; i++ {
		cfg.rafts[leader].Start(strings.Repeat("x", size))
		time.Sleep(50 * time.Millisecond)
	}
	if got, expected := cfg.net.GetTotalBytes()-before, int64(commands*size*followers); got > 2*expected {
		t.Fatalf("too many RPC bytes; got %v, expected %v", got, expected)
	}
}

// A new leader must find the start of a long tail that contradicts its log.
func TestBackup3B(t *testing.T) {
	const tail = 250
	cfg := make_config(t, 3, false)
	defer cfg.cleanup()
	first := cfg.checkOneLeader()
	cfg.disconnect(first)
	cfg.startMany(first, tail)
	cfg.startMany(cfg.checkOneLeader(), tail)
	cfg.one(101, 2)
	cfg.disconnect(cfg.checkOneLeader())
	cfg.connect(first)
	cfg.one(102, 2)
}

func (cfg *config) startMany(server, count int) {
	for i := 0; i < count; i++ {
		cfg.rafts[server].Start(1000*(server+1) + i)
	}
}

// A call to a disconnected server takes long to fail, and must not delay later calls to it.
func TestLongDelays3C(t *testing.T) {
	cfg := make_config(t, 3, false)
	defer cfg.cleanup()
	cfg.net.LongDelays(true)
	leader := cfg.checkOneLeader()
	behind, other := (leader+1)%3, (leader+2)%3
	cfg.disconnect(behind)
	cfg.one(100, 2)
	cfg.crash1(other)
	cfg.connect(behind)
	start := time.Now()
	if cfg.one(101, 2); time.Since(start) > 5*time.Second {
		t.Fatal("one(101) failed to reach agreement")
	}
}

func TestLogSize3D(t *testing.T) {
	cfg := make_config(t, 3, true)
	defer cfg.cleanup()
	for command := 101; command <= 400; command++ {
		cfg.one(command, 3)
	}
	if cfg.saved[0].RaftStateSize() > 2000 {
		t.Fatal("Log size too large")
	}
}
