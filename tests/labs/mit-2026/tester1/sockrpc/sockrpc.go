// Package sockrpc carries calls between processes, each through a connection of its own.
package sockrpc

import (
	"encoding/gob"
	"log"
	"net"
	"os"
	"time"

	"6.5840/labrpc"
)

type message struct {
	Method string
	Body   []byte
	Ok     bool
}

// SockName is relative, because the path of a socket must be short.
func SockName(name string) string { return name + ".sock" }

type RPCSrv struct {
	name     string
	listener net.Listener
	services *labrpc.Server
}

func NewRPCSrv(name string) *RPCSrv {
	listener, err := net.Listen("unix", SockName(name))
	if err != nil {
		log.Fatal(err)
	}
	s := &RPCSrv{name, listener, labrpc.MakeServer()}
	go func() {
		for connection, err := listener.Accept(); err == nil; connection, err = listener.Accept() {
			go s.serve(connection)
		}
	}()
	return s
}

func (s *RPCSrv) serve(connection net.Conn) {
	defer connection.Close()
	var m message
	if gob.NewDecoder(connection).Decode(&m) == nil {
		m.Body, m.Ok = s.services.Dispatch(s.name, m.Method, "", m.Body)
		gob.NewEncoder(connection).Encode(m) // the caller may have been killed
	}
}

func (s *RPCSrv) Name() string { return s.name }

func (s *RPCSrv) AddService(service any) { s.services.AddService(labrpc.MakeService(service)) }

func (s *RPCSrv) Close() { s.listener.Close() }

type RPCClnt struct{ server string }

// NewRPCClnt waits until the server listens.
func NewRPCClnt(_, server string) *RPCClnt {
	for _, err := os.Stat(SockName(server)); err != nil; _, err = os.Stat(SockName(server)) {
		time.Sleep(10 * time.Millisecond)
	}
	return &RPCClnt{server}
}

func (c *RPCClnt) Server() string { return c.server }

func (c *RPCClnt) RPC(method string, args []byte) ([]byte, bool) {
	connection, err := net.Dial("unix", SockName(c.server))
	if err != nil {
		return nil, false
	}
	defer connection.Close()
	var reply message
	if gob.NewEncoder(connection).Encode(message{Method: method, Body: args}) != nil || gob.NewDecoder(connection).Decode(&reply) != nil {
		return nil, false
	}
	return reply.Body, reply.Ok
}

func (c *RPCClnt) RPCMarshall(method string, args, reply any) bool {
	encoded, ok := c.RPC(method, labrpc.Marshall(args))
	if ok {
		labrpc.Unmarshall(encoded, reply)
	}
	return ok
}
