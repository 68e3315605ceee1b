package kvraft

import (
	"6.5840/kvsrv1/rpc"
	"6.5840/tester1"
)

// A Clerk sends one request at a time, to one server after the other.
type Clerk struct {
	clnt    *tester.Clnt
	servers []string
	leader  int
}

func MakeClerk(clnt *tester.Clnt, servers []string) *Clerk {
	return &Clerk{clnt: clnt, servers: servers}
}

func (ck *Clerk) Get(key string) (string, rpc.Tversion, rpc.Err) {
	reply, _ := ck.call("KVServer.Get", &rpc.GetArgs{Key: key})
	return reply.Value, reply.Version, reply.Err
}

func (ck *Clerk) Put(key string, value string, version rpc.Tversion) rpc.Err {
	reply, isRetry := ck.call("KVServer.Put", &rpc.PutArgs{Key: key, Value: value, Version: version})
	// An earlier try may have raised the version.
	if isRetry && reply.Err == rpc.ErrVersion {
		return rpc.ErrMaybe
	}
	return reply.Err
}

func (ck *Clerk) call(method string, args any) (_ rpc.Reply, isRetry bool) {
	for ; ; isRetry = true {
		var reply rpc.Reply
		if ck.clnt.Call(ck.servers[ck.leader], method, args, &reply) && reply.Err != rpc.ErrWrongLeader {
			return reply, isRetry
		}
		ck.leader = (ck.leader + 1) % len(ck.servers)
	}
}
