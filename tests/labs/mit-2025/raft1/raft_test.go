package raft

import (
	"testing"
	"time"

	"6.5840/tester1"
)

// one submits a command until all servers have applied it.
func one(t *testing.T, group *tester.ServerGrp, command int) {
	ask := func(method string) (yes int) {
		for _, client := range group.Clients {
			if answer := false; client.Call(method, command, &answer) && answer {
				yes++
			}
		}
		return yes
	}
	for start := time.Now(); ask("rfsrv.HasApplied") < len(group.Clients); time.Sleep(200 * time.Millisecond) {
		if time.Since(start) > 20*time.Second {
			t.Fatalf("one(%v) failed to reach agreement", command)
		}
		ask("rfsrv.Propose")
	}
}

func TestPersist13C(t *testing.T) {
	group := tester.MakeGroup(3, NewRfsrv)
	one(t, group, 101)
	for i := range group.Clients {
		group.ShutdownServer(i)
		group.StartServer(i)
	}
	one(t, group, 102)
	for i := range group.Clients {
		group.ShutdownServer(i)
	}
}
