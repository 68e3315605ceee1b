package seams

// A peer's region agrees with its store's storeMeta, with its Raft, and with the other peers.

import (
	"fmt"
	"reflect"
	"sort"
	"sync"
)

type epoch struct{ version, confVer uint64 }

type keyRange struct{ start, end string }

func (r keyRange) contains(key string) bool { return key >= r.start && (r.end == "" || key < r.end) }

func (r keyRange) String() string { return fmt.Sprintf("keys %q to %q", r.start, r.end) }

// A regionState is a copy of a metapb.Region.
type regionState struct {
	isKnown bool
	epoch   epoch
	keys    keyRange
	members []uint64
}

func regionStateOf(region value) regionState {
	state := regionState{
		isKnown: region.exists(),
		epoch:   epoch{region.get("RegionEpoch", "Version").number(), region.get("RegionEpoch", "ConfVer").number()},
		keys:    keyRange{region.get("StartKey").text(), region.get("EndKey").text()},
	}
	for _, member := range region.get("Peers").list() {
		state.members = append(state.members, member.get("Id").number())
	}
	state.members = sortedWithout(0, state.members)
	return state
}

// isEmpty is true for a peer that waits for its first snapshot.
func (s regionState) isEmpty() bool { return s.isKnown && len(s.members) == 0 }

func (s regionState) String() string {
	if !s.isKnown {
		return "no region"
	}
	return fmt.Sprintf("version %d, conf_ver %d, %v, peer ids %v", s.epoch.version, s.epoch.confVer, s.keys, s.members)
}

func sortedWithout(left uint64, ids []uint64) (sorted []uint64) {
	for _, id := range ids {
		if id != left {
			sorted = append(sorted, id)
		}
	}
	sort.Slice(sorted, func(i, j int) bool { return sorted[i] < sorted[j] })
	return sorted
}

// storeMeta is what a store's struct of that name says about one region.
type storeMeta struct {
	hasRegions, hasRanges bool
	region                regionState
	ranges                []keyRange
}

// tryLock waits only before Go 1.18. After a missing Unlock, the student's next Lock should be the
// line that blocks.
func tryLock(lock sync.Locker) bool {
	if newer, ok := lock.(interface{ TryLock() bool }); ok {
		return newer.TryLock()
	}
	lock.Lock()
	return true
}

func readStoreMeta(meta value, id uint64) (read storeMeta) {
	lock, ok := meta.plain().(sync.Locker)
	if !ok || !tryLock(lock) {
		return read // another goroutine may be writing
	}
	defer lock.Unlock()
	if regions := meta.get("regions"); regions.Kind() == reflect.Map && regions.Type().Key() == reflect.TypeOf(id) {
		read.hasRegions, read.region = true, regionStateOf(value{regions.MapIndex(reflect.ValueOf(id))})
	}
	tree := meta.get("regionRanges")
	if !tree.exists() || !tree.MethodByName("Ascend").IsValid() {
		return read
	}
	ascend := tree.MethodByName("Ascend")
	ascend.Call([]reflect.Value{reflect.MakeFunc(ascend.Type().In(0), func(items []reflect.Value) []reflect.Value {
		if region := (value{items[0]}).get("region"); region.get("Id").number() == id {
			read.ranges = append(read.ranges, regionStateOf(region).keys)
		}
		return []reflect.Value{reflect.ValueOf(true)}
	})})
	read.hasRanges = true
	return read
}

type sighting struct {
	store uint64
	state string
}

func (p *peer) compareRegion(raft RaftState, meta storeMeta) (doubts []doubt) {
	own := p.state
	if !own.isKnown || own.isEmpty() {
		return nil
	}
	p.checkEpoch()
	if meta.hasRegions {
		judge(storeMetaDiffers)
		if meta.region.epoch != own.epoch {
			doubts = append(doubts, doubt{storeMetaDiffers, fmt.Sprintf("the peer has %v, but storeMeta.regions has %v", own, meta.region)})
		}
	}
	// Only the keys of these items are ever used.
	if meta.hasRanges && (len(meta.ranges) != 1 || meta.ranges[0] != own.keys) {
		doubts = append(doubts, doubt{storeMetaDiffers, fmt.Sprintf("the peer has %v, but storeMeta.regionRanges has %v for its region", own.keys, meta.ranges)})
	}
	// Before the first change of members, Prs need not name them: see members.go.
	if members := Recorder.Members(p.raft); members != nil && own.epoch.confVer > 1 {
		judge(membersDiffer)
		if !haveSameOthers(raft.ID, members, own.members) {
			doubts = append(doubts, doubt{membersDiffer, fmt.Sprintf("the region has peer ids %v, but Prs has %v", own.members, sortedWithout(0, members))})
		}
	}
	return doubts
}

func (p *peer) checkEpoch() {
	r, now := p.region, sighting{p.store, p.state.String()}
	if p.state.epoch.version >= r.newest.epoch.version {
		r.newest = p.state
	}
	first, isKnown := r.epochs[p.state.epoch]
	if !isKnown {
		r.epochs[p.state.epoch] = now
		return
	}
	judge(epochReused)
	if first.state != now.state {
		p.report(epochReused, "Store %d had %s. Now %v has %s.", first.store, first.state, p, now.state)
	}
}
