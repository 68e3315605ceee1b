// Package message has what a client sends to a store.
package message

import (
	"time"

	"github.com/Connor1996/badger"
	"github.com/pingcap-incubator/tinykv/proto/pkg/raft_cmdpb"
)

type MsgRaftCmd struct {
	Request  *raft_cmdpb.RaftCmdRequest
	Callback *Callback
}

type Callback struct {
	Txn  *badger.Txn
	done chan *raft_cmdpb.RaftCmdResponse
}

func NewCallback() *Callback { return &Callback{done: make(chan *raft_cmdpb.RaftCmdResponse, 1)} }

func (cb *Callback) Done(resp *raft_cmdpb.RaftCmdResponse) {
	if cb != nil {
		cb.done <- resp
	}
}

func (cb *Callback) Wait(timeout time.Duration) (*raft_cmdpb.RaftCmdResponse, *badger.Txn) {
	select {
	case resp := <-cb.done:
		return resp, cb.Txn
	case <-time.After(timeout):
		return nil, nil
	}
}
