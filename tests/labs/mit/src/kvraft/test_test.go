package kvraft

import (
	"testing"
	"time"
)

func TestBasic4A(t *testing.T) {
	cfg := make_config()
	defer cfg.cleanup()
	ck := cfg.makeClient(0, 1, 2)
	ck.Put("k", "a")
	ck.Append("k", "b")
	if got := ck.Get("k"); got != "ab" {
		t.Fatalf("Get(k) is %q, want ab", got)
	}
}

func TestOnePartition4A(t *testing.T) {
	cfg := make_config()
	defer cfg.cleanup()
	cfg.makeClient(0, 1, 2).Put("k", "a")
	old := cfg.leader()
	majority := []int{(old + 1) % servers, (old + 2) % servers}
	cfg.partition([]int{old}, majority)
	cfg.makeClient(majority...).Append("k", "b")

	read, ck := make(chan string, 1), cfg.makeClient(old)
	go func() { read <- ck.Get("k") }()
	select {
	case <-read:
		t.Fatal("Get in minority completed")
	case <-time.After(patience / 2):
	}
}
