// Finds the lines of a 6.824 Raft behind its events, by the marks that `raft-sim` adds to its files.

package raft

import (
	"reflect"
	"sync"
	"sync/atomic"
	"time"
	"unsafe"
)

func init() {
	if recPackage != "" {
		recNewLines = func(p *recPeer) recLines { return &recMarkedLines{peer: p, fields: map[*recField]*recWatch{}} }
	}
}

type recMarkedLines struct {
	lockedAt     int64  // in µs; 0 while the lock is free
	holder       uint64 // the goroutine that holds the lock
	waitsForOwn  int32  // 1 if that goroutine waits for the lock
	lockedBy     recHolder
	peer         *recPeer
	fields       map[*recField]*recWatch
	applyChannel uintptr
}

func (l *recMarkedLines) waits() {
	if atomic.LoadUint64(&l.holder) == recGoroutine() {
		atomic.StoreInt32(&l.waitsForOwn, 1)
	}
}

func (l *recMarkedLines) locked() {
	l.lockedBy = recHolder{Goroutine: recGoroutine(), Callers: recHere()}
	atomic.StoreUint64(&l.holder, l.lockedBy.Goroutine)
	atomic.StoreInt32(&l.waitsForOwn, 0)
	atomic.StoreInt64(&l.lockedAt, recNow())
}

func (l *recMarkedLines) unlocked() { atomic.StoreInt64(&l.lockedAt, 0) }

// watchLock records the blocked threads whenever the lock is held for seconds.
func (l *recMarkedLines) watchLock() {
	for reported, isAlive := int64(0), true; isAlive; time.Sleep(recLongLock / 10) {
		isAlive = false
		l.peer.ifAlive(func() {
			isAlive = true
			if at := atomic.LoadInt64(&l.lockedAt); at != 0 && at != reported && recNow()-at > recLongLock.Microseconds() {
				reported = at
				holder := l.lockedBy
				holder.WaitsForOwnLock = atomic.LoadInt32(&l.waitsForOwn) == 1
				l.peer.write(recNow(), recBlocked(holder)...)
			}
		})
	}
}

func (l *recMarkedLines) follow() {
	for _, field := range [...]*recField{&recRaft.term, &recRaft.vote, &recRaft.role, &recRaft.commit, &recRaft.log, &recRaft.snapshotIndex} {
		if l.fields[field] == nil {
			l.fields[field] = &recWatch{}
		}
		var room [recNestingMax + 1]uintptr
		addresses, v := room[:0], l.peer.raft
		for _, i := range *field {
			if v = recIndirect(v); v.Kind() != reflect.Struct || i >= v.NumField() {
				break
			}
			v = v.Field(i)
			addresses = append(addresses, v.UnsafeAddr())
		}
		l.fields[field].restart(field.in(l.peer.raft), addresses...)
	}
}

func (l *recMarkedLines) ofField(field *recField, wantsFirst bool) string {
	if watch := l.fields[field]; watch != nil {
		return watch.source(wantsFirst)
	}
	return ""
}

// followReply returns the line that said yes, or else the last line that filled in the reply, or
// else the first line of the handler.
func (l *recMarkedLines) followReply(method string, reply reflect.Value) func() string {
	var all, yes recWatch
	raft := l.peer.raftType()
	var addresses []uintptr
	for i := 0; reply.Elem().Kind() == reflect.Struct && i < reply.Elem().NumField(); i++ {
		addresses = append(addresses, reply.Elem().Field(i).UnsafeAddr())
	}
	all.restart(reply, addresses...)
	flag := recFieldsOf(reply.Type()).yes.in(reply)
	if flag.IsValid() {
		yes.restart(flag, flag.UnsafeAddr())
	}
	return func() string {
		defer all.restart(reflect.Value{})
		defer yes.restart(reflect.Value{})
		if source := yes.source(false); source != "" && flag.Bool() {
			return source
		} else if source := all.source(false); source != "" {
			return source
		}
		return recHandlerSource(raft, method)
	}
}

// recHandlerSource returns the first line of the student's method as a source.
func recHandlerSource(raft reflect.Type, method string) string {
	if handler, ok := raft.MethodByName(method); ok {
		return recCallers{handler.Func.Pointer() + 1}.source() // a caller's address lies behind its line
	}
	return ""
}

type recCallSite struct {
	method  string
	callers recCallers
}

var (
	recMethodCopies sync.Map // from a recCallSite to its copy of the method's name
	recCopyOwners   sync.Map // from the address of such a copy to recCallers
)

// recCalling wraps the name of the method in each Call. The recorder sees the call in another
// goroutine. So each line gets its own copy of the name, whose address leads back to the line.
func recCalling(method string) string {
	site := recCallSite{method, recHere()}
	own, ok := recMethodCopies.Load(site)
	if !ok {
		name := string(append([]byte(method), 0))[:len(method)]
		recCopyOwners.Store(recAddressOf(name), site.callers)
		own, _ = recMethodCopies.LoadOrStore(site, name)
	}
	return own.(string)
}

func recAddressOf(text string) *byte { return *(**byte)(unsafe.Pointer(&text)) }

func (l *recMarkedLines) ofCall(method string) string {
	if callers, ok := recCopyOwners.Load(recAddressOf(method)); ok {
		return callers.(recCallers).source()
	}
	return ""
}

type recApply struct {
	channel    uintptr
	isSnapshot bool
	index      int64
}

var (
	// A Raft may send an index again before the first message is recorded, so the sends are queued.
	recApplies = map[recApply][]recCallers{} // under recMarkGuard

	recSnapshotValidNames = recNamed(recIs(reflect.Bool), `snapshotvalid`)
	recSnapshotAtNames    = recNamed(recIsNumber, `snapshotindex`)
	recCommandAtNames     = recNamed(recIsNumber, `commandindex`, `index`)
	recApplyFields        struct {
		sync.Once
		isSnapshot, snapshotAt, commandAt recField
	}
)

// recApplying wraps each message that the student sends on a channel of ApplyMsg.
func recApplying(channel, message interface{}) interface{} {
	v, fields := recCopy(reflect.ValueOf(message)), &recApplyFields
	fields.Do(func() {
		fields.isSnapshot, fields.snapshotAt = recSnapshotValidNames.find(v.Type()), recSnapshotAtNames.find(v.Type())
		fields.commandAt = recCommandAtNames.find(v.Type())
	})
	apply := recApply{reflect.ValueOf(channel).Pointer(), false, fields.commandAt.number(v)}
	if fields.isSnapshot.value(v) == true {
		apply.isSnapshot, apply.index = true, fields.snapshotAt.number(v)
	}
	recMarkGuard.Lock()
	defer recMarkGuard.Unlock()
	recApplies[apply] = append(recApplies[apply], recHere())
	return message
}

func (l *recMarkedLines) ofApply(isSnapshot bool, index int64) string {
	recMarkGuard.Lock()
	defer recMarkGuard.Unlock()
	apply := recApply{l.applyChannel, isSnapshot, index}
	sends := recApplies[apply]
	if len(sends) == 0 {
		return ""
	}
	if recApplies[apply] = sends[1:]; len(sends) == 1 {
		delete(recApplies, apply)
	}
	return sends[0].source()
}
