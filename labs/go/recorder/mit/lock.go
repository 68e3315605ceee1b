// The lock of the Raft, which tells the recorder when to read.

package raft

import (
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"unsafe"
)

// recMutex records the Raft around it before each Unlock, when the state is consistent.
type recMutex struct {
	sync.RWMutex
	peer *recPeer
	// isHeld is 1 while the lock of a peer is held. Without the lock, only that allows a read of peer.
	isHeld int32
}

func (m *recMutex) noteWait() {
	if atomic.LoadInt32(&m.isHeld) == 1 {
		m.peer.lines.waits()
	}
}

func (m *recMutex) RLock() {
	m.noteWait()
	m.RWMutex.RLock()
}

func (m *recMutex) Lock() {
	m.noteWait()
	m.RWMutex.Lock()
	if m.peer == nil && recGivenFile == "" {
		m.attach()
	}
	if m.peer != nil {
		m.peer.lockedAt = recNow()
		atomic.StoreInt64(&m.peer.changedAt, m.peer.lockedAt)
		m.peer.lines.locked()
		atomic.StoreInt32(&m.isHeld, 1)
	}
}

func (m *recMutex) Unlock() {
	if m.peer != nil {
		m.peer.look()
		m.peer.lines.unlocked()
		atomic.StoreInt32(&m.isHeld, 0)
	}
	m.RWMutex.Unlock()
}

// attach starts to record the Raft that has m as a field, unless Make is still filling it.
func (m *recMutex) attach() {
	if len(recRaft.lock) != 1 || strings.Contains(recStacks(false), ".Make(") {
		return
	}
	offset := recRaftType.Field(recRaft.lock[0]).Offset
	rf := (*Raft)(unsafe.Pointer(uintptr(unsafe.Pointer(m)) - offset))
	raft := reflect.ValueOf(rf)
	if m.peer = recNewPeer(recRaft.peers.in(raft), recRaft.me.number(raft)); m.peer != nil {
		m.peer.watch(rf)
		m.peer.tapApplyChannel(recRaft.applyChannel.in(raft))
		m.peer.look()
	}
}

func recLockOf(rf *Raft) *recMutex {
	if field := recRaft.lock.in(reflect.ValueOf(rf)); field.IsValid() {
		return recExport(field).Addr().Interface().(*recMutex)
	}
	return nil
}
