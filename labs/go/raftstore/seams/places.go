package seams

// Knows the store and the region of each peer. A recording shows one region, and gives a peer the
// number of its store: the tests make dozens of peers, and reuse the ids of removed ones.

import "sync"

// firstRegion is the id that the tester gives it.
const firstRegion = 1

// places has a lock of its own, because the recorder asks while it holds its lock.
var places = struct {
	sync.Mutex
	storeOfEngines map[interface{}]uint64
	storeOfPeer    map[uint64]uint64
}{storeOfEngines: map[interface{}]uint64{}, storeOfPeer: map[uint64]uint64{}}

// PlaceOf returns false if storage is not the PeerStorage of a store that the tester has started.
func PlaceOf(storage interface{}) (region, store uint64, ok bool) {
	places.Lock()
	defer places.Unlock()
	if len(places.storeOfEngines) == 0 {
		return 0, 0, false
	}
	state := valueOf(storage).get("region")
	for _, member := range state.get("Peers").list() {
		// The region of a removed peer is outdated.
		if id := member.get("Id").number(); places.storeOfPeer[id] == 0 {
			places.storeOfPeer[id] = member.get("StoreId").number()
		}
	}
	if region = state.get("Id").number(); region == 0 {
		region = firstRegion
	}
	store, ok = places.storeOfEngines[valueOf(storage).get("Engines").plain()]
	return region, store, ok
}

// StoreOf returns the number that a peer has in recordings.
func StoreOf(peer uint64) uint64 {
	places.Lock()
	defer places.Unlock()
	if store := places.storeOfPeer[peer]; store != 0 {
		return store
	}
	return peer
}

// NewPeer runs when the tester names a peer.
func NewPeer(store, peer uint64) {
	places.Lock()
	defer places.Unlock()
	places.storeOfPeer[peer] = store
}

// StartStore runs before the tester starts a store.
func StartStore(store uint64, engines interface{}) {
	StopStore(store)
	places.Lock()
	defer places.Unlock()
	places.storeOfEngines[engines] = store
}

// StopStore runs after the tester has stopped a store.
func StopStore(store uint64) {
	guard.Lock()
	defer guard.Unlock()
	for _, r := range cluster.regions {
		if p := r.peers[store]; p != nil && !p.isStopped && !p.isDestroyed {
			p.checkLogStart()
		}
	}
	Recorder.StopStore(store)
	for _, r := range cluster.regions {
		if p := r.peers[store]; p != nil {
			p.isStopped = true
		}
	}
}

// NewCluster runs before the tester starts a cluster, which need not be its first.
func NewCluster() {
	guard.Lock()
	defer guard.Unlock()
	Recorder.NewCluster()
	startWatchdog.Do(watchCalls)
	cluster = newClusterState()
	for _, text := range remarks {
		Recorder.Write(0, note("remark", "Recorder: "+text))
	}
	for _, name := range missing {
		sayMissing("`" + name + "`")
	}
}
