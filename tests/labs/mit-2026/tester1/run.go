package tester

// Each server is a process of its own, a daemon. Its calls go through the tester's network.

import (
	"crypto/rand"
	"flag"
	"log"
	"os"
	"os/exec"
	"strconv"
	"strings"

	"6.5840/labrpc"
	"6.5840/tester1/sockrpc"
)

var _ = flag.Int("max-raft-state", -1, "the size at which a server takes a snapshot")

type Disk struct{ State, Snapshot []byte }

type Forwarded struct {
	End, Method string
	Body        []byte
	Ok          bool
}

// testerRPC is what the tester offers to one daemon.
type testerRPC struct {
	net   *labrpc.Network
	saved *Persister
	cmd   *exec.Cmd
}

func (t *testerRPC) Load(_ bool, disk *Disk) { disk.State, disk.Snapshot = t.saved.read() }

func (t *testerRPC) Forward(call Forwarded, reply *Forwarded) {
	reply.Body, reply.Ok = t.net.LookupEnd(call.End).Forward(call.Method, call.Body)
}

// daemonRPC is what a daemon offers to the tester.
type daemonRPC struct{ persister *Persister }

func (d *daemonRPC) Checkpoint(_ bool, disk *Disk) { disk.State, disk.Snapshot = d.persister.read() }

func (sg *ServerGrp) run(i int, server *labrpc.Server) (stop func() *Persister) {
	listener := sockrpc.NewRPCSrv(rand.Text())
	args := append([]string{"--max-raft-state=1", strconv.Itoa(i), listener.Name()}, sg.endNames[i]...)
	t := &testerRPC{sg.net, sg.saved[i], exec.Command("../main/raft1d", args...)}
	listener.AddService(t)
	t.cmd.Stdout, t.cmd.Stderr = os.Stdout, os.Stderr
	if err := t.cmd.Start(); err != nil {
		log.Fatal(err)
	}
	daemon := sockrpc.NewRPCClnt("tester", sg.endNames[i][i])
	server.SetDispatch(daemon.RPC)
	return func() *Persister {
		var disk Disk
		for !daemon.RPCMarshall("daemonRPC.Checkpoint", true, &disk) {
		}
		t.cmd.Process.Kill()
		t.cmd.Wait()
		listener.Close()
		os.Remove(sockrpc.SockName(daemon.Server()))
		return &Persister{raftstate: disk.State, snapshot: disk.Snapshot}
	}
}

// InitDaemon serves until the tester kills the process.
func InitDaemon(args []string, start FstartServer) error {
	flag.Parse()
	for _, arg := range os.Args[1:] {
		if strings.HasPrefix(arg, "-") {
			args = args[1:]
		}
	}
	me, err := strconv.Atoi(args[0])
	if err != nil {
		return err
	}
	tester, net := sockrpc.NewRPCClnt("daemon", args[1]), labrpc.MakeNetwork()
	var ends []*labrpc.ClientEnd
	for to, name := range args[2:] {
		ends = append(ends, net.MakeEnd(name))
		ends[to].SetCall(func(end, method string, body []byte) ([]byte, bool) {
			var reply Forwarded
			ok := tester.RPCMarshall("testerRPC.Forward", Forwarded{End: end, Method: method, Body: body}, &reply)
			return reply.Body, ok && reply.Ok
		})
	}
	var disk Disk
	tester.RPCMarshall("testerRPC.Load", true, &disk)
	persister := &Persister{raftstate: disk.State, snapshot: disk.Snapshot}
	services, listener := start(ends, me, persister), sockrpc.NewRPCSrv(args[2+me])
	for _, service := range append(services, &daemonRPC{persister}) {
		listener.AddService(service)
	}
	select {}
}
