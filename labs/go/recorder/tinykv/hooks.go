// `raft-sim record` adds this file beside recorder.go, and calls to it in the tests' helpers.

package raft

import (
	"os"
	"reflect"
)

// recIsOff is true while `raft-sim check` only asks whether a unit test passes.
var recIsOff = os.Getenv("RAFT_SIM_UNRECORDED") != ""

// As under `raft-sim peers`, no call is then recorded.
func init() { recIsDriven = recIsOff }

// RecTester records an action of the tester: the fields of a line, as for fmt.Sprintf.
func RecTester(format string, values ...interface{}) {
	rec.Lock()
	defer rec.Unlock()
	if rec.file != nil {
		recEvent(format, values...)
	}
}

// RecPartition records that only peers of one group reach each other.
func RecPartition(groups ...[]uint64) {
	RecTester(`"do":"partition","groups":%s`, recJSON(groups))
}

// recNetwork records all Rafts of a test's network, also those that never get a message.
// It returns the numbers of the peers.
func recNetwork(network interface{}) (ids []uint64) {
	peers := reflect.ValueOf(network)
	for id := uint64(1); peers.Kind() == reflect.Map && id <= uint64(peers.Len()); id++ {
		if peer := peers.MapIndex(reflect.ValueOf(id)); peer.IsValid() {
			r, _ := peer.Interface().(*Raft)
			recCall(r, nil)()
			ids = append(ids, id)
		}
	}
	return ids
}

func recIsolate(network interface{}, isolated uint64) {
	others := []uint64{}
	for _, id := range recNetwork(network) {
		if id == isolated && rec.isolated != nil {
			rec.isolated[id] = true
		} else if !rec.isolated[id] {
			others = append(others, id)
		}
	}
	RecPartition(others)
}

func recNote(network interface{}, action string, values ...interface{}) {
	recNetwork(network)
	RecTester(`"do":"note","text":"The test `+action+`."`, values...)
}

func recRecover() {
	rec.isolated = map[uint64]bool{}
	RecTester(`"do":"heal"`)
}

// recChangeMembers is recCall for addNode and removeNode, which a test of any name may call.
func recChangeMembers(r *Raft) func() {
	recCall(r, nil)()
	rec.Lock()
	rec.hasMembers = true
	rec.Unlock()
	return recCall(r, nil)
}
