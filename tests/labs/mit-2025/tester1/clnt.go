package tester

import "6.5840/labrpc"

// A Tgid names a group of servers.
type Tgid int

// A Clnt calls servers by their names.
type Clnt struct{ ends map[string]*labrpc.ClientEnd }

func (clnt *Clnt) Call(server, method string, args interface{}, reply interface{}) bool {
	return clnt.ends[server].Call(method, args, reply)
}
