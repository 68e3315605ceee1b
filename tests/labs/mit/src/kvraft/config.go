package kvraft

// The tester. It has the names that students know from the course.

import (
	"fmt"
	"slices"

	"6.5840/labrpc"
	"6.5840/raft"
)

const servers = 3

type config struct {
	net       *labrpc.Network
	kvservers []*KVServer
	clerks    int
}

func make_config() *config {
	cfg := &config{net: labrpc.MakeNetwork()}
	for i := 0; i < servers; i++ {
		cfg.start(raft.MakePersister(), -1)
	}
	cfg.ConnectAll()
	return cfg
}

// start starts the next server.
func (cfg *config) start(disk *raft.Persister, maxraftstate int) {
	i := len(cfg.kvservers)
	kv := StartKVServer(cfg.ends(fmt.Sprint(i)), i, disk, maxraftstate)
	server := labrpc.MakeServer()
	server.AddService(labrpc.MakeService(kv))
	server.AddService(labrpc.MakeService(kv.rf))
	cfg.net.AddServer(i, server)
	cfg.kvservers = append(cfg.kvservers, kv)
}

func (cfg *config) cleanup() {
	for _, kv := range cfg.kvservers {
		kv.Kill()
	}
	cfg.net.Cleanup()
}

func (cfg *config) ends(from string) (ends []*labrpc.ClientEnd) {
	for to := 0; to < servers; to++ {
		name := fmt.Sprint(from, " to ", to)
		ends = append(ends, cfg.net.MakeEnd(name))
		cfg.net.Connect(name, to)
	}
	return ends
}

// makeClient returns a clerk that reaches only these servers.
func (cfg *config) makeClient(to ...int) *Clerk {
	cfg.clerks++
	name := fmt.Sprint("clerk ", cfg.clerks)
	ck := MakeClerk(cfg.ends(name))
	for _, i := range to {
		cfg.net.Enable(fmt.Sprint(name, " to ", i), true)
	}
	return ck
}

func (cfg *config) ConnectAll() {
	cfg.enable(func(int, int) bool { return true })
}

func (cfg *config) partition(p1 []int, p2 []int) {
	cfg.enable(func(from, to int) bool { return slices.Contains(p1, from) == slices.Contains(p1, to) })
}

func (cfg *config) enable(isEnabled func(from, to int) bool) {
	for from := 0; from < servers; from++ {
		for to := 0; to < servers; to++ {
			cfg.net.Enable(fmt.Sprint(from, " to ", to), isEnabled(from, to))
		}
	}
}

// leader returns a server that believes it leads.
func (cfg *config) leader() int {
	return slices.IndexFunc(cfg.kvservers, func(kv *KVServer) bool {
		_, leads := kv.rf.GetState()
		return leads
	})
}
