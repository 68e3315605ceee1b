package kvraft

// Tests with the course's limits on time and space. Raft itself has none.

import (
	"testing"
	"time"

	"6.5840/labrpc"
	"6.5840/raft"
)

const requests = 100

func TestSpeed4A(t *testing.T) {
	cfg := make_config()
	defer cfg.cleanup()
	ck := cfg.makeClient(0, 1, 2)
	ck.Get("k")
	start := time.Now()
	for i := 0; i < requests; i++ {
		ck.Put("k", "a")
	}
	if each := time.Since(start) / requests; each > 33*time.Millisecond {
		t.Fatalf("Operations completed too slowly %v/op > 33ms/op", each)
	}
}

func TestSnapshotSize4B(t *testing.T) {
	const maxraftstate = 500
	cfg, disk := &config{net: labrpc.MakeNetwork()}, raft.MakePersister()
	defer cfg.cleanup()
	cfg.start(disk, maxraftstate)
	cfg.start(raft.MakePersister(), maxraftstate)
	cfg.start(raft.MakePersister(), maxraftstate)
	cfg.ConnectAll()
	ck := cfg.makeClient(0, 1, 2)
	for i := 0; i < 3*requests; i++ {
		ck.Put("k", "a")
	}
	if size := disk.RaftStateSize(); size > 8*maxraftstate {
		t.Fatalf("logs were not trimmed (%v > 8*%v)", size, maxraftstate)
	}
}
