package raft

import (
	"testing"
	"time"
)

func TestInitialElection3A(t *testing.T) {
	cfg := make_config(t, 3, false)
	defer cfg.cleanup()
	cfg.checkOneLeader()
}

func TestReElection3A(t *testing.T) {
	cfg := make_config(t, 3, false)
	defer cfg.cleanup()
	first := cfg.checkOneLeader()
	cfg.disconnect(first)
	cfg.checkOneLeader()
	cfg.connect(first)
	cfg.checkOneLeader()
}

func TestBasicAgree3B(t *testing.T) {
	cfg := make_config(t, 3, false)
	defer cfg.cleanup()
	for command := 101; command <= 103; command++ {
		cfg.one(command, 3)
	}
}

// A leader that was cut off returns with an entry that nobody else has.
func TestRejoin3B(t *testing.T) {
	cfg := make_config(t, 3, false)
	defer cfg.cleanup()
	cfg.one(101, 3)
	first := cfg.checkOneLeader()
	cfg.disconnect(first)
	cfg.rafts[first].Start(102)
	cfg.one(103, 2)

	second := cfg.checkOneLeader()
	cfg.disconnect(second)
	cfg.connect(first)
	cfg.one(104, 2)
	cfg.connect(second)
	cfg.one(105, 3)
}

func TestPersist13C(t *testing.T) {
	cfg := make_config(t, 3, false)
	defer cfg.cleanup()
	cfg.one(101, 3)
	for i := range cfg.rafts {
		cfg.start1(i)
		cfg.connect(i)
	}
	cfg.one(102, 3)
}

// Figure 8 of the paper with three servers: an entry on a majority is overwritten.
func TestFigure83C(t *testing.T) {
	cfg := make_config(t, 3, false)
	defer cfg.cleanup()
	cfg.one(101, 3)
	storeAloneAndCrash := func(command int) int {
		leader := cfg.checkOneLeader()
		cfg.disconnect(leader)
		cfg.rafts[leader].Start(command)
		time.Sleep(heartbeatInterval / 2)
		cfg.crash1(leader)
		return leader
	}
	first := storeAloneAndCrash(102)
	second := storeAloneAndCrash(103)

	// The first leader wins again and copies 102 to the third server.
	cfg.start1(first)
	cfg.connect(first)
	cfg.checkOneLeader()
	time.Sleep(3 * heartbeatInterval)
	cfg.crash1(first)

	// The second leader wins, because 103 has a later term than 102.
	cfg.start1(second)
	cfg.connect(second)
	cfg.one(104, 2)
}

func TestSnapshotInstall3D(t *testing.T) {
	cfg := make_config(t, 3, true)
	defer cfg.cleanup()
	behind := (cfg.checkOneLeader() + 1) % 3
	cfg.crash1(behind)
	for command := 101; command <= 101+snapshotInterval; command++ {
		cfg.one(command, 1)
	}
	for command := 201; command <= 202; command++ {
		cfg.start1(behind)
		cfg.connect(behind)
		cfg.one(command, 3)
	}
}
