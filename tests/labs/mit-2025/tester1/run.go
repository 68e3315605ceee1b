package tester

import "6.5840/labrpc"

// run starts server i in the tester's own process.
func (sg *ServerGrp) run(i int, server *labrpc.Server) (stop func() *Persister) {
	var ends []*labrpc.ClientEnd
	for _, name := range sg.endNames[i] {
		ends = append(ends, sg.net.LookupEnd(name))
	}
	services := sg.start(ends, i, sg.saved[i])
	for _, service := range services {
		server.AddService(labrpc.MakeService(service))
	}
	return func() *Persister {
		saved := sg.saved[i].Copy()
		services[0].(interface{ Kill() }).Kill()
		return saved
	}
}
