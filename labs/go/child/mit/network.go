//go:build go1.25

package main

// Turns the student's calls into messages of the simulator.

import (
	"bytes"
	"cmp"
	"encoding/gob"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	"raftsim/protocol"
	recorder "raftsim/recorder"
)

// A link is the name of a ClientEnd. The overlay makes labrpc pass each Call on to it.
type link struct {
	from *peer
	to   int
}

type call struct {
	link
	name    string // such as Raft.RequestVote
	method  string
	request *message
	result  chan reflect.Value // the reply; closed if the call fails
}

func (c *call) fail() { close(c.result) }

// A message is the request or the reply of a call.
type message struct {
	id   int64
	call *call
	to   int
	body reflect.Value
	// source is the student's line that has sent it, as the field of an event.
	source string
}

func (m *message) isRequest() bool { return m == m.call.request }

func (p *peer) clientEnds(sliceType reflect.Type) reflect.Value {
	ends := reflect.Zero(sliceType)
	for to := range p.cluster.peers {
		ends = reflect.Append(ends, clientEnd(sliceType.Elem(), link{p, to}))
	}
	return ends
}

func clientEnd(pointerType reflect.Type, link any) reflect.Value {
	end := reflect.New(pointerType.Elem())
	recorder.Exported(end.Elem().FieldByName("endname")).Set(reflect.ValueOf(link))
	return end
}

// Call runs in the student's goroutine. For a crashed peer it never returns, so no retry can spin.
func (l link) Call(method string, args, reply any) bool {
	l.from.cluster.beforeEncoding(method, reflect.ValueOf(args))
	codec := &l.from.cluster.codec
	c := &call{link: l, name: method, method: method[strings.LastIndex(method, ".")+1:], result: make(chan reflect.Value, 1)}
	c.request = &message{call: c, to: l.to, body: codec.clone(reflect.ValueOf(args)), source: recorder.Here().Source()}
	l.from.send(c.request)
	body, ok := <-c.result
	if !l.from.isUp() {
		select {}
	}
	if ok {
		codec.copy(body, reflect.ValueOf(reply))
	}
	return ok
}

func (p *peer) send(m *message) {
	p.cluster.post(func() {
		switch {
		case !p.isUp():
		case m.to == p.id:
			p.finishHandling(m)
			p.receive(m)
		default:
			p.outbox = append(p.outbox, m)
		}
	})
}

func (p *peer) finishHandling(m *message) {
	p.handling = slices.DeleteFunc(p.handling, func(c *call) bool { return c == m.call })
}

// flushOutbox numbers the messages in an order that does not depend on Go's scheduler.
func (p *peer) flushOutbox(a *protocol.Answer) {
	described := make(map[*message]string, len(p.outbox))
	for _, m := range p.outbox {
		described[m] = p.describe(m)
	}
	slices.SortStableFunc(p.outbox, func(x, y *message) int {
		return cmp.Or(cmp.Compare(x.to, y.to), cmp.Compare(described[x], described[y]))
	})
	for _, m := range p.outbox {
		p.cluster.lastID++
		m.id = p.cluster.lastID
		p.cluster.inFlight[m.id] = m
		p.finishHandling(m)
		a.AddText(p.id, fmt.Sprintf(`"send","id":%d,"to":%d,%s%s`, m.id, m.to, described[m], m.source))
	}
	p.outbox = nil
}

func (p *peer) describe(m *message) string {
	request := m.call.request
	if m.isRequest() {
		return p.reader.Request(m.call.method, m.body)
	}
	return fmt.Sprintf(`%s,"answers":%d`, p.reader.Reply(m.call.method, request.body, m.body), request.id)
}

// duplicate returns a request as a call of its own, for whose reply nobody waits.
func (m *message) duplicate(codec *codec) *message {
	c, request := *m.call, *m
	c.request, c.result = &request, make(chan reflect.Value, 1)
	request.call, request.body = &c, codec.clone(m.body)
	return &request
}

func (c *cluster) arrive(id int64, lost, keep bool) error {
	m := c.inFlight[id]
	if keep && m != nil {
		m = m.duplicate(&c.codec)
	} else {
		delete(c.inFlight, id)
	}
	switch {
	case m == nil:
		return fmt.Errorf("message %d is not in flight", id)
	case lost || !c.peers[m.to].isUp():
		m.call.fail()
	default:
		c.peers[m.to].receive(m)
	}
	return nil
}

func (p *peer) receive(m *message) {
	if !m.isRequest() {
		m.call.result <- m.body
		return
	}
	p.handling = append(p.handling, m.call)
	p.reader.NoteRequest(m.call.from.id, m.call.method, m.body)
	if strings.Contains(strings.ToLower(m.call.method), "snapshot") {
		p.receivedSnapshot, p.receivedNoBytes = snapshotIn(m.body), hasNoBytes(m.body)
	}
	p.life.Go(func() {
		handler := p.serverMethod(m.call.name)
		if !handler.IsValid() {
			handler = p.method(m.call.method)
		}
		reply, source := p.handle(handler, m.call.name, m.body)
		p.send(&message{call: m.call, to: m.call.from.id, body: reply, source: source})
	})
}

// handle calls the student's handler. It returns a copy of the reply, and the line that filled it.
func (p *peer) handle(handler reflect.Value, name string, args reflect.Value) (reflect.Value, string) {
	if !handler.IsValid() || handler.Type().NumIn() != 2 {
		panic(fmt.Sprintf("cannot call %q: there is no such exported method with args and reply", name))
	}
	reply := reflect.New(handler.Type().In(1).Elem())
	source := p.reader.FollowReply(name, reply)
	handler.Call([]reflect.Value{args, reply})
	return p.cluster.codec.clone(reply), source()
}

// A codec copies values by gob, as labrpc does: private fields get lost, and zeros overwrite nothing.
// One stream serves the whole run, because gob compiles each type again for a new stream.
type codec struct {
	mu      sync.Mutex
	encoder *gob.Encoder
	decoder *gob.Decoder
}

func (c *codec) clone(value reflect.Value) reflect.Value {
	pointer := reflect.New(value.Type())
	c.copy(value, pointer)
	return pointer.Elem()
}

func (c *codec) copy(value, into reflect.Value) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.encoder == nil {
		stream := new(bytes.Buffer)
		c.encoder, c.decoder = gob.NewEncoder(stream), gob.NewDecoder(stream)
	}
	err := c.encoder.EncodeValue(value)
	if err == nil {
		err = c.decoder.DecodeValue(into)
	}
	if err != nil {
		c.encoder = nil
		panic(fmt.Sprintf("cannot send a %v: %v", value.Type(), err))
	}
}
