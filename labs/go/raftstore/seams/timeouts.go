package seams

// Notes the region for which the tester has waited in vain, with a table of its peers. That region
// gets the stall analysis.

import (
	"fmt"
	"sort"
	"strings"
)

// appliedInVainMax is the number of tries that may fail for good reasons, such as a split.
const appliedInVainMax = 2

// WaitForRegion returns what runs at the end of a function of the tester that may panic.
func WaitForRegion(what string, id uint64) func() {
	return func() {
		if isPanicking() {
			guard.Lock()
			defer guard.Unlock()
			regionWith(id).giveUp(what)
		}
	}
}

// WaitForKey is WaitForRegion for the region of a key.
func WaitForKey(what string, key []byte) func() {
	return func() {
		if isPanicking() {
			guard.Lock()
			defer guard.Unlock()
			regionOfKey(string(key)).giveUp(fmt.Sprintf("%s %q", what, key))
		}
	}
}

func regionOfKey(key string) *region {
	found := regionWith(firstRegion)
	for _, r := range cluster.regions {
		isNewer := !found.newest.keys.contains(key) || r.newest.epoch.version > found.newest.epoch.version
		if r.newest.isKnown && r.newest.keys.contains(key) && isNewer {
			found = r
		}
	}
	return found
}

func (o *operation) giveUp(key, kinds string) {
	what := fmt.Sprintf("%s for key %q", kinds, key)
	if o.region == 0 {
		regionOfKey(key).giveUp(what)
		return
	}
	response := "no response"
	if o.response.exists() {
		response = fmt.Sprintf("the error %.200q", fmt.Sprint(o.response.get("Header", "Error").plain()))
	}
	if len(o.applied) > appliedInVainMax {
		c := o.applied[len(o.applied)-1]
		c.peer.region.report(neverAnswered, c.answer, "The request %s was applied %d times, most recently as entry %d on %v, but no callback got a successful response.",
			what, len(o.applied), c.last, c.peer)
	}
	regionWith(o.region).giveUp(fmt.Sprintf("%s. The last attempt got %s from store %d", what, response, o.store))
}

func (r *region) giveUp(what string) {
	r.firstMembers.reportIfUnknown()
	var rows []string
	for _, p := range r.peers {
		rows = append(rows, fmt.Sprintf("%v: %s", p, p.describe()))
	}
	sort.Strings(rows)
	text := fmt.Sprintf("The test timed out waiting for %s.\n%s", what, strings.Join(rows, "\n"))
	Recorder.Write(r.id, note("gives_up", text))
}

func (p *peer) describe() string {
	raft, isRead := Recorder.State(p.raft)
	switch {
	case p.isDestroyed:
		return "destroyed"
	case p.isStopped:
		return "stopped"
	case !isRead:
		return "unknown"
	}
	text := fmt.Sprintf("peer id %d, %s in term %d, applied %d of %d", raft.ID, raft.Role, raft.Term, raft.Applied, raft.LastIndex)
	if p.state.isEmpty() {
		return text + ", waiting for a snapshot"
	} else if p.state.isKnown {
		return fmt.Sprintf("%s, %v", text, p.state)
	}
	return text
}
