package raft

// The tester. It has the names and the error messages that students know from the course.

import (
	"fmt"
	"log"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"6.5840/labrpc"
)

const (
	snapshotInterval = 5
	patience         = 20 * time.Second
)

type config struct {
	t         *testing.T
	n         int
	net       *labrpc.Network
	snapshots bool
	rafts     []*Raft
	saved     []*Persister
	connected []bool
	endnames  [][]string
	starts    int

	mu          sync.Mutex
	logs        []map[int]interface{} // applied commands, by server and index
	lastApplied []int
}

func make_config(t *testing.T, n int, snapshots bool) *config {
	cfg := &config{
		t: t, n: n, net: labrpc.MakeNetwork(), snapshots: snapshots,
		rafts: make([]*Raft, n), connected: make([]bool, n),
		endnames: make([][]string, n), lastApplied: make([]int, n),
	}
	for range cfg.rafts {
		cfg.saved = append(cfg.saved, MakePersister())
		cfg.logs = append(cfg.logs, map[int]interface{}{})
	}
	for i := range cfg.rafts {
		cfg.start1(i)
		cfg.connect(i)
	}
	return cfg
}

func (cfg *config) cleanup() {
	for _, rf := range cfg.rafts {
		if rf != nil {
			rf.Kill()
		}
	}
	cfg.net.Cleanup()
}

// start1 starts or restarts a server, and leaves it disconnected.
func (cfg *config) start1(i int) {
	cfg.crash1(i)
	cfg.starts++
	cfg.endnames[i] = nil
	var ends []*labrpc.ClientEnd
	for to := range cfg.rafts {
		name := fmt.Sprintf("start %d to %d", cfg.starts, to)
		cfg.endnames[i] = append(cfg.endnames[i], name)
		ends = append(ends, cfg.net.MakeEnd(name))
		cfg.net.Connect(name, to)
	}
	applyCh := make(chan ApplyMsg)
	applied, _ := strconv.Atoi(string(cfg.saved[i].ReadSnapshot())) // 0 without a snapshot
	rf := Make(ends, i, cfg.saved[i], applyCh)
	cfg.rafts[i] = rf
	go cfg.applier(i, rf, applied, applyCh)
	server := labrpc.MakeServer()
	server.AddService(labrpc.MakeService(rf))
	cfg.net.AddServer(i, server)
}

func (cfg *config) crash1(i int) {
	if rf := cfg.rafts[i]; rf != nil {
		cfg.disconnect(i)
		cfg.net.DeleteServer(i)
		cfg.rafts[i], cfg.saved[i] = nil, cfg.saved[i].Copy()
		rf.Kill()
	}
}

func (cfg *config) connect(i int) {
	cfg.setConnected(i, true)
}

func (cfg *config) disconnect(i int) {
	cfg.setConnected(i, false)
}

func (cfg *config) setConnected(i int, connected bool) {
	cfg.connected[i] = connected
	for from, names := range cfg.endnames {
		for to, name := range names {
			cfg.net.Enable(name, cfg.connected[from] && cfg.connected[to])
		}
	}
}

// applier is the service of one server. Its snapshot is the last applied index.
func (cfg *config) applier(i int, rf *Raft, applied int, applyCh chan ApplyMsg) {
	for m := range applyCh {
		if m.SnapshotValid {
			applied = m.SnapshotIndex
		} else if applied++; m.CommandIndex != applied {
			log.Fatalf("apply error: server %v apply out of order %v", i, m.CommandIndex)
		}
		cfg.checkLogs(i, applied, m)
		if cfg.snapshots && applied%snapshotInterval == 0 {
			rf.Snapshot(applied, []byte(strconv.Itoa(applied)))
		}
	}
}

func (cfg *config) checkLogs(i, index int, m ApplyMsg) {
	cfg.mu.Lock()
	defer cfg.mu.Unlock()
	cfg.lastApplied[i] = index
	if !m.CommandValid {
		return
	}
	for other, commands := range cfg.logs {
		if command, ok := commands[index]; ok && command != m.Command {
			log.Fatalf("apply error: commit index=%v server=%v %v != server=%v %v", index, i, m.Command, other, command)
		}
	}
	cfg.logs[i][index] = m.Command
}

// eventually returns true as soon as the condition holds, and false after the limit.
func eventually(limit time.Duration, condition func() bool) bool {
	for start := time.Now(); time.Since(start) < limit; time.Sleep(2 * time.Millisecond) {
		if condition() {
			return true
		}
	}
	return false
}

// checkOneLeader waits for a leader of the newest term among the connected servers.
func (cfg *config) checkOneLeader() (leader int) {
	found := eventually(patience, func() (ok bool) {
		leaders, newest := map[int]int{}, 0
		for i, rf := range cfg.rafts {
			if !cfg.connected[i] {
				continue
			}
			term, leads := rf.GetState()
			newest = max(newest, term)
			if _, taken := leaders[term]; leads && taken {
				cfg.t.Fatalf("term %d has 2 (>1) leaders", term)
			} else if leads {
				leaders[term] = i
			}
		}
		leader, ok = leaders[newest]
		return ok
	})
	if !found {
		cfg.t.Fatal("expected one leader, got none")
	}
	return leader
}

// hasAgreed returns true if the command is at the index, and so many servers have applied it.
func (cfg *config) hasAgreed(index int, command interface{}, servers int) bool {
	cfg.mu.Lock()
	defer cfg.mu.Unlock()
	for _, applied := range cfg.lastApplied {
		if applied >= index {
			servers--
		}
	}
	hasCommand := func(commands map[int]interface{}) bool { return commands[index] == command }
	return servers <= 0 && slices.ContainsFunc(cfg.logs, hasCommand)
}

// one submits a command until so many servers have applied it.
func (cfg *config) one(command interface{}, servers int) {
	agreed := eventually(patience, func() bool {
		index, _, ok := cfg.rafts[cfg.checkOneLeader()].Start(command)
		return ok && eventually(2*time.Second, func() bool { return cfg.hasAgreed(index, command, servers) })
	})
	if !agreed {
		cfg.t.Fatalf("one(%v) failed to reach agreement", command)
	}
}
