// Package labrpc is the network of the newer labs. A server has several services, and since 2026 an
// end or a server may hand its calls to another process.
package labrpc

import (
	"bytes"
	"reflect"
	"strings"
	"sync"

	"6.5840/labgob"
)

type reqMsg struct {
	endname interface{}
	svcMeth string
	args    []byte
	replyCh chan replyMsg
}

type replyMsg struct {
	ok    bool
	reply []byte
}

// A ClientEnd is the caller's end of a link to one server.
type ClientEnd struct {
	endname interface{}
	ch      chan reqMsg
	callf   func(end, method string, args []byte) ([]byte, bool)
}

// SetCall leads the end's calls to another process.
func (e *ClientEnd) SetCall(call func(end, method string, args []byte) ([]byte, bool)) {
	e.callf = call
}

func (e *ClientEnd) Call(svcMeth string, args interface{}, reply interface{}) bool {
	var encoded []byte
	var ok bool
	if e.callf != nil {
		encoded, ok = e.callf(e.endname.(string), svcMeth, Marshall(args))
	} else {
		encoded, ok = e.Forward(svcMeth, Marshall(args))
	}
	if ok {
		Unmarshall(encoded, reply)
	}
	return ok
}

// Forward sends arguments that are encoded already.
func (e *ClientEnd) Forward(svcMeth string, args []byte) ([]byte, bool) {
	request := reqMsg{e.endname, svcMeth, args, make(chan replyMsg)}
	e.ch <- request
	answer := <-request.replyCh
	return answer.reply, answer.ok
}

// A Network carries the calls of all ends that are connected to a server.
type Network struct {
	requests                   chan reqMsg
	ends, connections, servers sync.Map
}

func MakeNetwork() *Network {
	rn := &Network{requests: make(chan reqMsg)}
	go func() {
		for request := range rn.requests {
			go rn.processReq(request)
		}
	}()
	return rn
}

func (rn *Network) MakeEnd(endname interface{}) *ClientEnd {
	end := &ClientEnd{endname: endname, ch: rn.requests}
	rn.ends.Store(endname, end)
	return end
}

func (rn *Network) LookupEnd(endname interface{}) *ClientEnd {
	end, _ := rn.ends.Load(endname)
	return end.(*ClientEnd)
}

// Connect with a server of nil disconnects the end.
func (rn *Network) Connect(endname, servername interface{}) {
	rn.connections.Store(endname, servername)
}

func (rn *Network) AddServer(servername interface{}, rs *Server) {
	rn.servers.Store(servername, rs)
}

func (rn *Network) DeleteServer(servername interface{}) {
	rn.servers.Delete(servername)
}

func (rn *Network) reachable(endname interface{}) interface{} {
	name, _ := rn.connections.Load(endname)
	server, _ := rn.servers.Load(name)
	return server
}

func (rn *Network) processReq(req reqMsg) {
	var answer replyMsg
	if server := rn.reachable(req.endname); server != nil {
		answer.reply, answer.ok = server.(*Server).Dispatch("", req.svcMeth, "", req.args)
		answer.ok = answer.ok && server == rn.reachable(req.endname)
	}
	req.replyCh <- answer
}

type Server struct {
	services sync.Map
	remote   func(method string, args []byte) ([]byte, bool)
}

// A Service offers the methods of an object.
type Service struct{ object reflect.Value }

func MakeServer() *Server { return &Server{} }

func MakeService(object interface{}) *Service { return &Service{reflect.ValueOf(object)} }

func (rs *Server) AddService(svc *Service) {
	rs.services.Store(svc.object.Type().Elem().Name(), svc.object)
}

// SetDispatch leads the server's calls to another process.
func (rs *Server) SetDispatch(remote func(method string, args []byte) ([]byte, bool)) {
	rs.remote = remote
}

func (rs *Server) Dispatch(_, svcMeth, _ string, encoded []byte) ([]byte, bool) {
	if rs.remote != nil {
		return rs.remote(svcMeth, encoded)
	}
	service, name, _ := strings.Cut(svcMeth, ".")
	object, ok := rs.services.Load(service)
	if !ok {
		return nil, false
	}
	method := object.(reflect.Value).MethodByName(name)
	args, reply := reflect.New(method.Type().In(0)), reflect.New(method.Type().In(1).Elem())
	Unmarshall(encoded, args.Interface())
	method.Call([]reflect.Value{args.Elem(), reply})
	return Marshall(reply.Interface()), true
}

func Marshall(value interface{}) []byte {
	var buffer bytes.Buffer
	if err := labgob.NewEncoder(&buffer).Encode(value); err != nil {
		panic(err)
	}
	return buffer.Bytes()
}

func Unmarshall(data []byte, into interface{}) {
	if err := labgob.NewDecoder(bytes.NewReader(data)).Decode(into); err != nil {
		panic(err)
	}
}
