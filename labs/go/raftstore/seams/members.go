package seams

// A Raft takes its first members from the ConfState, because the raftstore leaves Config.peers empty.
//
// A correct Raft may keep them elsewhere and fill Prs late. So a difference counts only if no peer of
// the region has had them in Prs or has sent to them, by the time that one leads or the test gives up.

import (
	"fmt"
	"reflect"
)

type firstMembers struct {
	ids      []uint64
	areKnown bool // to the Raft of some peer
	// The latest peer whose Prs differs, and how.
	peer       *peer
	difference string
}

// readFrom runs before a peer's first Ready, so the storage answers as it has answered newRaft.
func (m *firstMembers) readFrom(storage value) {
	method := storage.MethodByName("InitialState")
	if m.ids == nil && method.IsValid() && method.Type().NumIn() == 0 && method.Type().NumOut() == 3 {
		for _, id := range (value{method.Call(nil)[1]}).get("Nodes").list() {
			m.ids = append(m.ids, id.number())
		}
	}
}

// haveSameOthers leaves out the peer itself, which Prs need not have.
func haveSameOthers(own uint64, some, others []uint64) bool {
	return reflect.DeepEqual(sortedWithout(own, some), sortedWithout(own, others))
}

func (p *peer) compareFirstMembers(raft RaftState) {
	first := &p.region.firstMembers
	if first.areKnown || first.ids == nil {
		return
	}
	members := Recorder.Members(p.raft)
	if members == nil {
		return
	}
	judge(membersDiffer)
	var receivers []uint64
	for id := range p.receivers {
		receivers = append(receivers, id)
	}
	first.areKnown = haveSameOthers(raft.ID, members, first.ids) || haveSameOthers(raft.ID, receivers, first.ids)
	first.peer = p
	first.difference = fmt.Sprintf("the ConfState from InitialState has peer ids %v, but Prs has %v", sortedWithout(0, first.ids), sortedWithout(0, members))
	if raft.Role == "leader" {
		first.reportIfUnknown()
	}
}

func (m *firstMembers) reportIfUnknown() {
	if !m.areKnown && m.peer != nil {
		m.peer.report(membersDiffer, "On %v, %s.", m.peer, m.difference)
	}
}
