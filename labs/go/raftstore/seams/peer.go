package seams

// Follows each peer through its calls of HandleMsg and HandleRaftReady. These run in the store's
// worker, so the checks may read the peer's fields.

import (
	"fmt"
	"time"
)

type clusterState struct {
	peers      map[interface{}]*peer // by *raft.Raft
	regions    map[uint64]*region
	operations map[interface{}]*operation // by their first request
	commands   map[interface{}]*command   // by their callback
	ofTest     map[interface{}]*command   // those without an operation, by their request
	handling   map[interface{}]*peer      // the latest in HandleRaftReady, by each database of its store
	written    map[interface{}]changedKey // by the entry of a batch
	history    history
}

var cluster = newClusterState()

func newClusterState() clusterState {
	return clusterState{
		peers:      map[interface{}]*peer{},
		regions:    map[uint64]*region{},
		operations: map[interface{}]*operation{},
		commands:   map[interface{}]*command{},
		ofTest:     map[interface{}]*command{},
		handling:   map[interface{}]*peer{},
		written:    map[interface{}]changedKey{},
		history:    history{byName: map[keyName]*key{}},
	}
}

type region struct {
	id       uint64
	peers    map[uint64]*peer // the latest on each store
	reported map[rule]bool
	newest   regionState
	epochs   map[epoch]sighting
	writes   []uint64 // the indexes of acknowledged puts and deletes, ascending
	replicas replicas

	firstMembers firstMembers
}

func regionWith(id uint64) *region {
	if cluster.regions[id] == nil {
		cluster.regions[id] = &region{id: id, peers: map[uint64]*peer{}, reported: map[rule]bool{}, epochs: map[epoch]sighting{}}
	}
	return cluster.regions[id]
}

// A peer lasts until it is destroyed or its store stops.
type peer struct {
	region                 *region
	store                  uint64
	raft                   interface{}
	storage                value
	isStopped, isDestroyed bool

	raftStates, applyStates, entries *metaReader

	ready            readyState
	entriesSavedUpTo uint64
	commands         []*command // proposed, and not judged yet
	inMemory, onDisk counters
	state            regionState
	comparedAt       time.Time
	doubts           map[string]bool
	receivers        map[uint64]bool // of its messages, by peer id

	line      *readyLine // of the running HandleRaftReady, from its first phase on
	disk      *disk      // as it was last read
	isWriting bool
	isSparse  bool // true once a line has said that later ones are missing
}

func (p *peer) String() string { return fmt.Sprintf("store %d", p.store) }

// peerOf returns nil if the handler lacks the skeleton's fields.
func peerOf(handler value) *peer {
	raft := handler.get("RaftGroup", "Raft").plain()
	if p := cluster.peers[raft]; p != nil {
		return p
	}
	storage := handler.get("peerStorage")
	regionID, store, ok := PlaceOf(storage.plain())
	if raft == nil || !ok {
		sayMissing("`RaftGroup.Raft` or `peerStorage.Engines`")
		return nil
	}
	p := &peer{region: regionWith(regionID), store: store, raft: raft, storage: storage, receivers: map[uint64]bool{}}
	p.region.firstMembers.readFrom(storage)
	p.raftStates = p.newMetaReader("Raft", storage.get("raftState"))
	p.applyStates = p.newMetaReader("Kv", storage.get("applyState"))
	p.entries = p.newMetaReader("Raft", valueOf(Recorder.NewEntry()))
	if old := p.region.peers[store]; old != nil && old.isStopped && !old.isDestroyed {
		p.onDisk = old.onDisk
	}
	cluster.peers[raft], p.region.peers[store] = p, p
	return p
}

// HandleMsg returns what runs at the end of HandleMsg.
func HandleMsg(handler interface{}) func() {
	endCall := beginCall("in_handle_msg", handler)
	return func() {
		endCall()
		if isPanicking() {
			recordPanic(valueOf(handler))
		}
	}
}

// HandleRaftReady runs at the start of that method, and its result at the end.
func HandleRaftReady(handler interface{}) func() {
	endCall := beginCall("in_handle_raft_ready", handler)
	guard.Lock()
	defer guard.Unlock()
	p := peerOf(valueOf(handler))
	if p == nil {
		return endCall
	}
	p.ready.isHandled, p.ready.persist = true, nil
	cluster.handling[p.database("Kv")], cluster.handling[p.database("Raft")] = p, p
	return func() {
		defer endCall()
		if isPanicking() {
			recordPanic(valueOf(handler))
		} else {
			p.afterReady(valueOf(handler))
		}
	}
}

func recordPanic(handler value) {
	guard.Lock()
	defer guard.Unlock()
	if p := peerOf(handler); p != nil {
		p.endLine()
		if raft, ok := Recorder.State(p.raft); ok {
			p.compareFirstMembers(raft)
		}
		// Only Go's output has the reason, and `raft-sim` fills it in.
		Recorder.Write(p.region.id, fmt.Sprintf(`"peer":%d,"do":"crash","error":"panic"%s`, p.store, sourceOfPanic()))
	}
}

func (p *peer) afterReady(handler value) {
	// Only this goroutine writes comparedAt. The lock of storeMeta must not be awaited under guard.
	isDue, meta := time.Since(p.comparedAt) >= grace, storeMeta{}
	if isDue {
		meta = readStoreMeta(handler.get("ctx", "storeMeta"), p.region.id)
	}
	guard.Lock()
	defer guard.Unlock()
	p.ready.isHandled = false
	p.endLine()
	if handler.get("stopped").isTrue() {
		p.destroy()
		return
	}
	raft, ok := Recorder.State(p.raft)
	if !ok {
		return
	}
	p.checkFalls(&p.inMemory, countersOf(p.storage.get("raftState"), p.storage.get("applyState"), p.storage.get("region")), "in memory")
	p.compareFirstMembers(raft)
	p.checkCommands(raft)
	if isDue {
		p.comparedAt, p.state = time.Now(), regionStateOf(p.storage.get("region"))
		p.confirm(append(p.compareWithDisk(raft), p.compareRegion(raft, meta)...))
	}
	p.compareReplicas(raft)
}

// A doubt is a difference that may still go away.
type doubt struct {
	rule rule
	text string
}

// confirm reports the doubts that the comparison before has had, too.
func (p *peer) confirm(doubts []doubt) {
	earlier := p.doubts
	p.doubts = map[string]bool{}
	for _, d := range doubts {
		if p.doubts[d.text] = true; earlier[d.text] {
			p.report(d.rule, "On %v, %s.", p, d.text)
		}
	}
}
