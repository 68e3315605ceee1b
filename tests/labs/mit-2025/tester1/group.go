// Package tester starts and crashes the servers of a test.
package tester

import (
	"crypto/rand"
	"os"
	"os/signal"

	"6.5840/labrpc"
)

// As in the course's tester, a package variable waits for Ctrl-C.
var _ = exitOnInterrupt()

func exitOnInterrupt() bool {
	interrupts := make(chan os.Signal, 1)
	signal.Notify(interrupts, os.Interrupt)
	go func() {
		<-interrupts
		os.Exit(1)
	}()
	return true
}

// An FstartServer returns the services of a new server.
type FstartServer func(ends []*labrpc.ClientEnd, me int, persister *Persister) []any

type ServerGrp struct {
	// Clients has the test's own end to each server.
	Clients []*labrpc.ClientEnd

	net      *labrpc.Network
	start    FstartServer
	saved    []*Persister
	endNames [][]string
	// stop ends a server and returns its disk.
	stop []func() *Persister
}

func MakeGroup(n int, start FstartServer) *ServerGrp {
	sg := &ServerGrp{net: labrpc.MakeNetwork(), start: start, endNames: make([][]string, n), stop: make([]func() *Persister, n)}
	for i := range n {
		sg.saved, sg.Clients = append(sg.saved, MakePersister()), append(sg.Clients, sg.net.LookupEnd(sg.newEnd(i)))
	}
	for i := range n {
		sg.StartServer(i)
	}
	return sg
}

func (sg *ServerGrp) newEnd(to int) string {
	name := rand.Text()
	sg.net.MakeEnd(name)
	sg.net.Connect(name, to)
	return name
}

func (sg *ServerGrp) StartServer(i int) {
	sg.endNames[i] = nil
	for to := range sg.saved {
		sg.endNames[i] = append(sg.endNames[i], sg.newEnd(to))
	}
	server := labrpc.MakeServer()
	sg.stop[i] = sg.run(i, server)
	sg.net.AddServer(i, server)
}

func (sg *ServerGrp) ShutdownServer(i int) {
	for _, name := range sg.endNames[i] {
		sg.net.Connect(name, nil)
	}
	sg.net.DeleteServer(i)
	sg.saved[i] = sg.stop[i]()
}
