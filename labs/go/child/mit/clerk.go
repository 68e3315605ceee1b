//go:build go1.25

package main

// Runs the student's clerks, and turns their calls into those of the simulator.

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"raftsim/life"
	"raftsim/protocol"
	"raftsim/rand"
	recorder "raftsim/recorder"
)

// patience is the least time after which a clerk may give up. Some have a deadline of their own, so
// that the course's tests end.
const patience = 5 * time.Second

const gaveUp = "Recorder: your clerk gave up on a request after several seconds without a reply. Such requests are not checked."

type clerk struct {
	cluster *cluster
	life    life.Life
	own     reflect.Value // the student's Clerk, made for the first request

	request   int64
	began     time.Time
	isRefused bool // the latest call has failed, or its server has not done the request
}

// A clerkLink is the name of a clerk's ClientEnd.
type clerkLink struct {
	clerk *clerk
	to    int
}

type clerkCall struct {
	clerkLink
	method      string
	args, reply reflect.Value
	done        chan bool
}

func (c *cluster) request(q protocol.Question) {
	k := c.clerks[q.Client]
	if k == nil {
		k = &clerk{cluster: c}
		k.life.OnLongLock = func(recorder.Holder) {}
		k.life.OnPanic = func(text, _ string) { c.post(func() { k.stop(q.Client, text) }) }
		c.clerks[q.Client] = k
	}
	k.request, k.began, k.isRefused = q.ID, time.Now(), false
	k.life.Go(func() {
		if !k.own.IsValid() {
			k.own = k.make()
		}
		answer := k.do(q)
		c.post(func() { k.finish(answer) })
	})
}

func (k *clerk) make() reflect.Value {
	count, first := len(k.cluster.peers), makeClerk.Type().In(0)
	if !hasVersions() {
		// The course's tester shuffles the servers, too. Since 2025 it does not.
		ends := reflect.Zero(first)
		for _, to := range rand.Perm(count) {
			ends = reflect.Append(ends, clientEnd(first.Elem(), clerkLink{k, to}))
		}
		return makeClerk.Call([]reflect.Value{ends})[0]
	}
	var names []string
	for to := range count {
		names = append(names, fmt.Sprint("server-0-", to))
	}
	client := reflect.New(first.Elem())
	recorder.ClerkCalls.Store(client.Interface(), func(server, method string, args, reply any) bool {
		if !slices.Contains(names, server) {
			panic(fmt.Sprintf("a clerk called unknown server %q; expected one of %v", server, names))
		}
		return clerkLink{k, slices.Index(names, server)}.Call(method, args, reply)
	})
	return makeClerk.Call([]reflect.Value{client, reflect.ValueOf(names)})[0]
}

// do calls the student's clerk, and returns the fields of the event `answer`.
func (k *clerk) do(q protocol.Question) protocol.Event {
	name := strings.ToUpper(q.Op[:1]) + q.Op[1:]
	method := k.own.MethodByName(name)
	if !method.IsValid() {
		panic("your Clerk has no method " + name)
	}
	args := []any{q.Key, q.Value, q.Version}[:method.Type().NumIn()]
	return recorder.AnswerOf(q.Op, invoke(method, args...))
}

func (k *clerk) hasGivenUp() bool { return k.isRefused && time.Since(k.began) >= patience }

func (k *clerk) finish(answer protocol.Event) {
	if k.hasGivenUp() {
		answer = protocol.Event{"outcome": "maybe"}
		k.cluster.addClientEvent("note", protocol.Event{"text": gaveUp})
	}
	answer["id"] = k.request
	k.cluster.addClientEvent("answer", answer)
}

// stop handles a clerk's panic. After one that ends a long wait, the client gets a new clerk.
func (k *clerk) stop(client int64, text string) {
	if !k.hasGivenUp() {
		k.cluster.clerkError = "your clerk stopped unexpectedly: " + text
		return
	}
	k.life.End()
	delete(k.cluster.clerks, client)
	k.finish(nil)
}

func (c *cluster) addClientEvent(do string, event protocol.Event) {
	event["do"] = do
	c.clientEvents = append(c.clientEvents, event)
}

// Call runs in the clerk's goroutine.
func (l clerkLink) Call(method string, args, reply any) bool {
	c := l.clerk.cluster
	call := &clerkCall{clerkLink: l, method: method, args: c.codec.clone(reflect.ValueOf(args)), done: make(chan bool, 1)}
	c.post(func() {
		c.lastID++
		c.clerkCalls[c.lastID] = call
		c.addClientEvent("call", protocol.Event{"id": c.lastID, "request": l.clerk.request, "to": l.to})
	})
	if !<-call.done {
		return false
	}
	c.codec.copy(call.reply, reflect.ValueOf(reply))
	return true
}

// handleCall does the questions `serve`, `return` and `fail`.
func (c *cluster) handleCall(q protocol.Question) error {
	call := c.clerkCalls[q.ID]
	switch {
	case call == nil:
		return fmt.Errorf("call %d is not in progress", q.ID)
	case q.Do == "serve":
		c.peers[call.to].serve(q.ID, call)
	default:
		delete(c.clerkCalls, q.ID)
		call.clerk.isRefused = q.Do == "fail" || recorder.IsRefusal(call.reply)
		call.done <- q.Do == "return"
	}
	return nil
}

func (p *peer) serve(id int64, call *clerkCall) {
	c := p.cluster
	p.life.Go(func() {
		reply, source := p.handle(p.serverMethod(call.method), call.method, call.args)
		c.post(func() {
			if p.isUp() {
				call.reply = reply
				event := protocol.Event{"id": id, "peer": p.id, "text": recorder.ReplyText(reply)}
				c.addClientEvent("result", event.WithSource(source))
			}
		})
	})
}
