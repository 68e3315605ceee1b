package kvraft

import (
	"math/rand"

	"6.5840/labrpc"
)

// A Clerk sends one request at a time, to one server after the other.
type Clerk struct {
	servers  []*labrpc.ClientEnd
	leader   int
	id       int64
	requests int
}

func MakeClerk(servers []*labrpc.ClientEnd) *Clerk {
	return &Clerk{servers: servers, id: rand.Int63()}
}

func (ck *Clerk) Get(key string) string { return ck.do("Get", key, "") }

func (ck *Clerk) Put(key string, value string) { ck.do("Put", key, value) }

func (ck *Clerk) Append(key string, value string) { ck.do("Append", key, value) }

func (ck *Clerk) do(kind, key, value string) string {
	ck.requests++
	op := Op{kind, key, value, ck.id, ck.requests}
	for {
		var reply Reply
		ok := ck.servers[ck.leader].Call("KVServer.Do", &op, &reply)
		if ok && !reply.WrongLeader {
			return reply.Value
		}
		ck.leader = (ck.leader + 1) % len(ck.servers)
	}
}
