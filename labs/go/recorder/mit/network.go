// Leads the calls of labrpc through the recorder.

package raft

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"reflect"
	"strings"
	"sync/atomic"
	"unsafe"
)

// tapEnd leads all calls of a labrpc.ClientEnd through p.send and p.receiveReply.
func (p *recPeer) tapEnd(to int, end reflect.Value) {
	if recIsDaemon(end) {
		forward := (*func(string, string, []byte) ([]byte, bool))(unsafe.Pointer(end.FieldByName("callf").UnsafeAddr()))
		original := *forward
		*forward = func(name, method string, args []byte) ([]byte, bool) {
			id, wrapped := p.send(to, method, args)
			if wrapped == nil {
				return original(name, method, args)
			}
			reply, ok := original(name, recHandler, wrapped)
			return p.receiveReply(id, reply, ok), ok
		}
		return
	}
	network, tap := recSwapChannel(end.FieldByName("ch"))
	done := reflect.SelectCase{Dir: reflect.SelectRecv}
	if field := end.FieldByName("done"); field.IsValid() {
		done.Chan = recExport(field)
	}
	go func() {
		for {
			chosen, request, _ := reflect.Select([]reflect.SelectCase{done, {Dir: reflect.SelectRecv, Chan: tap}})
			if chosen == 0 {
				return
			}
			p.relay(to, recCopy(request), network, done)
		}
	}()
}

// relay passes a request of labrpc on to the network, and later its reply back to the caller.
func (p *recPeer) relay(to int, request, network reflect.Value, done reflect.SelectCase) {
	method, args := recExport(request.FieldByName("svcMeth")), recExport(request.FieldByName("args"))
	id, wrapped := p.send(to, method.String(), args.Bytes())
	if wrapped != nil {
		method.SetString(recHandler)
		args.SetBytes(wrapped)
		if argsType := request.FieldByName("argsType"); argsType.IsValid() {
			recExport(argsType).Set(reflect.ValueOf(reflect.TypeOf(wrapped)))
		}
	}
	caller, replies := recSwapChannel(request.FieldByName("replyCh"))
	if chosen, _, _ := reflect.Select([]reflect.SelectCase{done, {Dir: reflect.SelectSend, Chan: network, Send: request}}); chosen == 0 {
		replies.Close() // the caller gets a failure
	}
	go func() {
		reply, _ := replies.Recv()
		if reply = recCopy(reply); wrapped != nil {
			body := recExport(reply.FieldByName("reply"))
			body.SetBytes(p.receiveReply(id, body.Bytes(), reply.FieldByName("ok").Bool()))
		}
		caller.Send(reply)
	}()
}

// recSwapChannel puts a new channel into a field.
func recSwapChannel(field reflect.Value) (old, fresh reflect.Value) {
	field = recExport(field)
	old, fresh = recCopy(field), reflect.MakeChan(reflect.ChanOf(reflect.BothDir, field.Type().Elem()), 0)
	field.Set(fresh)
	return old, fresh
}

func recEncode(value interface{}) []byte {
	var buffer bytes.Buffer
	gob.NewEncoder(&buffer).Encode(value) // the caller's labrpc reports a reply that it cannot decode
	return buffer.Bytes()
}

// recDecodeArgs returns a pointer to the arguments of a handler. Like labrpc, it ignores errors.
func recDecodeArgs(handler reflect.Method, encoded []byte) reflect.Value {
	args := reflect.New(recPointee(handler.Type.In(1)))
	gob.NewDecoder(bytes.NewReader(encoded)).DecodeValue(args)
	return args
}

// send records a request and wraps it for RecordedCall. It returns nil if Raft has no such method.
func (p *recPeer) send(to int, method string, encoded []byte) (id int64, wrapped []byte) {
	handler, ok := reflect.PtrTo(recRaftType).MethodByName(strings.TrimPrefix(method, "Raft."))
	if !ok || handler.Type.NumIn() != 3 {
		return 0, nil
	}
	id = atomic.AddInt64(&recLastID, 2) // the reply has the next number
	args := recDecodeArgs(handler, encoded)
	isRecorded := false
	p.ifAlive(func() {
		p.write(recNow(), fmt.Sprintf(`"send","id":%d,"to":%d,`, id, to)+p.request(handler.Name, args)+p.lines.ofCall(method))
		if recMessageType(handler.Name, args) == "vote" {
			p.awaitVote(id, handler.Type.In(2).Elem())
		}
		isRecorded = true
	})
	if !isRecorded {
		return 0, nil
	}
	return id, recEncode(append([]byte(fmt.Sprintln(id, p.me, handler.Index)), encoded...))
}

const recHandler = "Raft.RecordedCall"

// recOnHandlerEnd lets `raft-sim record` see a handler's panic.
var recOnHandlerEnd = func() {}

// RecordedCall receives every request together with its number, and calls the student's handler.
func (rf *Raft) RecordedCall(wrapped []byte, encodedReply *[]byte) {
	var id, from, method int64
	request := bytes.NewBuffer(wrapped)
	fmt.Fscanln(request, &id, &from, &method)
	handler := reflect.TypeOf(rf).Method(int(method))
	args, reply := recDecodeArgs(handler, request.Bytes()), reflect.New(handler.Type.In(2).Elem())
	if handler.Type.In(1).Kind() != reflect.Ptr {
		args = args.Elem()
	}
	if p := recPeerOf(rf); p != nil {
		source := func() string { return "" }
		p.ifAlive(func() {
			p.handlers++
			p.noteRequest(from, handler.Name, args)
			source = p.lines.followReply(handler.Name, reply)
			p.write(recNow(), `"receive"`+recKnown("id", id))
		})
		defer p.ifAlive(func() {
			if p.handlers--; *encodedReply != nil { // a handler that panics sends nothing
				head := fmt.Sprintf(`"send","id":%d,"to":%d,"answers":%d,`, id+1, from, id)
				p.write(recNow(), head+p.reply(handler.Name, args, reply)+source())
			}
		})
	}
	defer recOnHandlerEnd()
	handler.Func.Call([]reflect.Value{reflect.ValueOf(rf), args, reply})
	*encodedReply = recEncode(reply.Interface())
}

func recPeerOf(rf *Raft) *recPeer {
	recGuard.Lock()
	p := recPeers[rf]
	recGuard.Unlock()
	if lock := recLockOf(rf); p == nil && lock != nil {
		lock.Lock() // attaches a Raft that has not used its lock yet
		defer lock.Unlock()
		return lock.peer
	}
	return p
}

// receiveReply records and unwraps a reply of RecordedCall.
func (p *recPeer) receiveReply(id int64, wrapped []byte, ok bool) (reply []byte) {
	if ok {
		gob.NewDecoder(bytes.NewReader(wrapped)).Decode(&reply)
		p.ifAlive(func() {
			p.write(recNow(), `"receive"`+recKnown("id", id+1))
			p.countVote(id, reply)
		})
		atomic.StoreInt64(&p.changedAt, recNow()) // the caller may hold the lock while it waits
	}
	return reply
}
