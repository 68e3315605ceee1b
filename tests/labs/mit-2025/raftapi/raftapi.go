// Package raftapi has what the tester knows of a Raft.
package raftapi

type Raft interface {
	Start(command interface{}) (index, term int, leads bool)
}
