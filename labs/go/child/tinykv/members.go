//go:build go1.21

package main

// Does for transfers and changes of members what a correct raftstore does.

import (
	"reflect"
	"slices"

	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"

	"raftsim/protocol"
)

// call calls a method of RawNode. A lab without project 3A need not have it, and others may have
// changed its results.
func call(method reflect.Value, argument any) {
	method.Call([]reflect.Value{reflect.ValueOf(argument)})
}

// setFirstMembers gives all other peers an empty disk.
func (c *cluster) setFirstMembers(voters []uint64) {
	c.removedAt = map[uint64]uint64{}
	for id := range c.disks {
		if c.disks[id] = (&disk{}); slices.Contains(voters, uint64(id)) {
			c.disks[id] = newDisk(voters, c.logStart)
		}
	}
}

func (p *peer) counts(id uint64) bool { return slices.Contains(p.disk.voters, id) }

// knowsRemoved returns true if this peer has applied the removal of that one.
func (p *peer) knowsRemoved(id uint64) bool {
	index, isRemoved := p.cluster.removedAt[id]
	return isRemoved && index <= p.disk.applied
}

func (p *peer) isRemoved() bool { return p.knowsRemoved(uint64(p.id)) }

// accepts refuses the messages of a removed peer, and a snapshot from before this peer was added.
func (p *peer) accepts(m pb.Message) bool {
	if s := m.Snapshot; s != nil && s.Metadata != nil && s.Metadata.ConfState != nil && p.cluster.removedAt != nil {
		if !slices.Contains(s.Metadata.ConfState.Nodes, uint64(p.id)) {
			return false
		}
	}
	return m.MsgType == pb.MessageType_MsgTransferLeader || !p.knowsRemoved(m.From)
}

func (p *peer) reportMembers(a *protocol.Answer) {
	if p.cluster.removedAt != nil && p.disk.voters != nil {
		a.Add(p.id, "members", protocol.Event{"voters": p.disk.voters})
	}
}

func (p *peer) transfer(to uint64) {
	if p.reader.Leads() && p.counts(to) {
		call(reflect.ValueOf(p.node).MethodByName("TransferLeader"), to)
	}
}

// isNew returns false for a change that is in effect already.
func (p *peer) isNew(change pb.ConfChange) bool {
	return p.counts(change.NodeId) != (change.ChangeType == pb.ConfChangeType_AddNode)
}

// proposeChange waits until the leader has applied all earlier changes and an entry of its own
// term. Only then do the old and the new majorities overlap.
func (p *peer) proposeChange(change pb.ConfChange) {
	isChange := func(entry pb.Entry) bool { return entry.EntryType == pb.EntryType_EntryConfChange }
	// A faulty Ready may leave the disk behind, and the reader may not know the field.
	term := max(p.reader.Term(), p.disk.hard.Term)
	isSettled := p.appliedTerm == term && !slices.ContainsFunc(entriesAfter(p.disk.applied, p.disk.entries), isChange)
	if p.reader.Leads() && isSettled && p.isNew(change) {
		call(reflect.ValueOf(p.node).MethodByName("ProposeConfChange"), change)
	}
}

// applyChange does nothing for other entries.
func (p *peer) applyChange(entry pb.Entry, a *protocol.Answer) {
	var change pb.ConfChange
	if entry.EntryType != pb.EntryType_EntryConfChange || change.Unmarshal(entry.Data) != nil || change.NodeId == 0 || !p.isNew(change) {
		return
	}
	voters := slices.Clone(p.disk.voters)
	if change.ChangeType == pb.ConfChangeType_AddNode {
		p.disk.voters = append(voters, change.NodeId)
	} else {
		p.disk.voters = slices.DeleteFunc(voters, func(id uint64) bool { return id == change.NodeId })
		p.cluster.removedAt[change.NodeId] = entry.Index
	}
	// The raftstore destroys a peer that applies its own removal.
	if p.reportMembers(a); !p.isRemoved() {
		call(reflect.ValueOf(p.node).MethodByName("ApplyConfChange"), change)
	}
}
