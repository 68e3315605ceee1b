// Package labrpc is a network inside one process. It has the names of the course's package,
// also the private ones, because recorders rely on them.
package labrpc

import (
	"bytes"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"6.5840/labgob"
)

// latency is the time that a request travels.
const latency = time.Millisecond

// longDelay is the time after which a call to an unreachable server fails, with LongDelays.
const longDelay = 7 * time.Second

type reqMsg struct {
	endname  interface{}
	svcMeth  string
	argsType reflect.Type
	args     []byte
	replyCh  chan replyMsg
}

type replyMsg struct {
	ok    bool
	reply []byte
}

// A ClientEnd is the caller's end of a link to one server.
type ClientEnd struct {
	endname interface{}
	ch      chan reqMsg
	done    chan struct{}
}

// Call runs a method such as "Raft.RequestVote". It returns false if the request or the reply is lost.
func (e *ClientEnd) Call(svcMeth string, args interface{}, reply interface{}) bool {
	req := reqMsg{e.endname, svcMeth, reflect.TypeOf(args), encode(args), make(chan replyMsg)}
	select {
	case <-e.done:
		return false
	case e.ch <- req:
	}
	answer := <-req.replyCh
	if answer.ok {
		decode(answer.reply, reply)
	}
	return answer.ok
}

// A Network carries the calls of all enabled ends.
type Network struct {
	mu          sync.Mutex
	enabled     map[interface{}]bool        // by the end's name
	connections map[interface{}]interface{} // from the end's name to the server's
	servers     map[interface{}]*Server
	endCh       chan reqMsg
	done        chan struct{}
	// The lab must build with Go 1.17, which has no atomic.Int32.
	count      int32
	bytes      int64
	longDelays atomic.Value
}

func MakeNetwork() *Network {
	rn := &Network{
		enabled:     map[interface{}]bool{},
		connections: map[interface{}]interface{}{},
		servers:     map[interface{}]*Server{},
		endCh:       make(chan reqMsg),
		done:        make(chan struct{}),
	}
	go rn.run()
	return rn
}

func (rn *Network) Cleanup() { close(rn.done) }

func (rn *Network) GetTotalCount() int { return int(atomic.LoadInt32(&rn.count)) }

func (rn *Network) GetTotalBytes() int64 { return atomic.LoadInt64(&rn.bytes) }

func (rn *Network) LongDelays(yes bool) { rn.longDelays.Store(yes) }

func (rn *Network) MakeEnd(endname interface{}) *ClientEnd {
	return &ClientEnd{endname: endname, ch: rn.endCh, done: rn.done}
}

func (rn *Network) Connect(endname interface{}, servername interface{}) {
	rn.locked(func() { rn.connections[endname] = servername })
}

func (rn *Network) Enable(endname interface{}, enabled bool) {
	rn.locked(func() { rn.enabled[endname] = enabled })
}

func (rn *Network) AddServer(servername interface{}, rs *Server) {
	rn.locked(func() { rn.servers[servername] = rs })
}

func (rn *Network) DeleteServer(servername interface{}) {
	rn.locked(func() { delete(rn.servers, servername) })
}

func (rn *Network) locked(change func()) {
	rn.mu.Lock()
	defer rn.mu.Unlock()
	change()
}

func (rn *Network) run() {
	for {
		select {
		case <-rn.done:
			return
		case req := <-rn.endCh:
			go rn.processReq(req)
		}
	}
}

// reachable returns the server behind an end, or nil.
func (rn *Network) reachable(endname interface{}) (server *Server) {
	rn.locked(func() {
		if rn.enabled[endname] {
			server = rn.servers[rn.connections[endname]]
		}
	})
	return server
}

func (rn *Network) processReq(req reqMsg) {
	var answer replyMsg
	server := rn.reachable(req.endname)
	atomic.AddInt32(&rn.count, 1)
	atomic.AddInt64(&rn.bytes, int64(len(req.args)))
	time.Sleep(latency)
	if server == nil && rn.longDelays.Load() == true {
		time.Sleep(longDelay)
	}
	if server != nil && server == rn.reachable(req.endname) {
		answer = server.dispatch(req)
		// A server that has crashed meanwhile has not saved what it confirms.
		answer.ok = server == rn.reachable(req.endname)
	}
	req.replyCh <- answer
}

// A Server has services by their names.
type Server struct{ services map[string]*Service }

func MakeServer() *Server { return &Server{map[string]*Service{}} }

func (rs *Server) AddService(svc *Service) { rs.services[svc.name] = svc }

func (rs *Server) dispatch(req reqMsg) replyMsg {
	name, method, _ := strings.Cut(req.svcMeth, ".")
	return rs.services[name].dispatch(method, req)
}

// A Service offers the methods of an object.
type Service struct {
	name string
	rcvr reflect.Value
}

func MakeService(rcvr interface{}) *Service {
	return &Service{reflect.TypeOf(rcvr).Elem().Name(), reflect.ValueOf(rcvr)}
}

func (svc *Service) dispatch(methname string, req reqMsg) replyMsg {
	method := svc.rcvr.MethodByName(methname)
	args, reply := reflect.New(req.argsType), reflect.New(method.Type().In(1).Elem())
	decode(req.args, args.Interface())
	method.Call([]reflect.Value{args.Elem(), reply})
	return replyMsg{true, encode(reply.Interface())}
}

func encode(value interface{}) []byte {
	var buffer bytes.Buffer
	if err := labgob.NewEncoder(&buffer).Encode(value); err != nil {
		panic(err)
	}
	return buffer.Bytes()
}

func decode(data []byte, into interface{}) {
	if err := labgob.NewDecoder(bytes.NewReader(data)).Decode(into); err != nil {
		panic(err)
	}
}
