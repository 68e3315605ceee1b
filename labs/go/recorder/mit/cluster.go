// The clusters of a test, and the lives of their peers.

package raft

import (
	"fmt"
	"io"
	"reflect"
	"runtime"
	"sync"
)

var (
	recLastTime, recLastID int64

	recGuard    sync.Mutex                      // for the variables below, all clusters and all peers
	recClusters = map[interface{}]*recCluster{} // by the channel of their network
	recPeers    = map[*Raft]*recPeer{}
)

type recCluster struct {
	file      io.Writer
	path      string
	peers     map[int64]*recPeer // the latest life of each
	notes     map[string]bool
	count     int64 // of its peers
	asksState bool  // true if GetState tells terms and leaders
	isDaemon  bool
	size      int    // in bytes
	layout    []byte // as a daemon has last loaded or saved it
}

// recPeer is one life of a peer, from Make to Kill.
type recPeer struct {
	changedAt        int64 // the time of the next change: after its causes, before its messages
	lockedAt         int64 // earlier than changedAt if a reply has arrived while the lock was held
	me               int64
	cluster          *recCluster
	raft             reflect.Value
	started, crashed bool
	isFirstLife      bool
	madeAt           int64
	lines            recLines

	state        recState
	stateAtCrash recState               // of the life before
	hasState     bool                   // false until the first reading
	told         *recState              // the result of GetState, if someone can ask it without a deadlock
	hasCompacted bool                   // true if the service is known to have called Snapshot
	askedInTerm  int64                  // the term of its latest request for a vote
	votes        int64                  // the grants that it has got in that term
	voteCalls    map[int64]reflect.Type // the types of the replies that it awaits in that term
	handlers     int                    // the number of running RPC handlers
	snapshot     int64
	entries      []recEntry // after the snapshot
	lastSlot     int64      // the index of the slice's last element
	lastAtCrash  int64      // the last index of the life before, and after its own crash of this one
	hasLog       bool       // false until its first `log` line
	lastApplied  int64
	offered      map[int64]bool // snapshots that CondInstallSnapshot may have refused

	// These are the facts against which the layout is tested.
	place                     recPlace
	wasBlank                  bool // all slots, at the latest reading
	placesByOffset            map[int]recPlace
	ends                      map[int]int64  // by each guess, at the latest reading
	conflict                  recEntryID     // its latest entry that a leader has contradicted
	ownSnapshots              map[int64]bool // the indexes of all that it has had
	receivedSnapshots         map[int64]bool // the indexes at which one that it has got may end
	callers                   map[int64]bool // the peers whose requests it has got
	voteField                 int64
	unplacedApplies           []interface{} // commands that are not found in the log yet
	appliedUpTo               int64         // in the log; lastApplied counts as the service does
	askedSnapshot             int64         // appliedUpTo when our own service last called Snapshot
	highestCommit, sentCommit int64
}

// recLines finds the student's lines that did something. The results are the field `source` of an
// event, or empty. It needs marks in the student's files, which only `raft-sim` can add.
type recLines interface {
	waits()
	locked()
	unlocked()
	follow()
	ofField(field *recField, wantsFirst bool) string
	ofCall(method string) string
	followReply(method string, reply reflect.Value) (sourceWhenFilled func() string)
	ofApply(isSnapshot bool, index int64) string
}

type recNoLines struct{}

func (recNoLines) waits()                         {}
func (recNoLines) locked()                        {}
func (recNoLines) unlocked()                      {}
func (recNoLines) follow()                        {}
func (recNoLines) ofField(*recField, bool) string { return "" }
func (recNoLines) ofCall(string) string           { return "" }
func (recNoLines) followReply(string, reflect.Value) func() string {
	return func() string { return "" }
}
func (recNoLines) ofApply(bool, int64) string { return "" }

var recNewLines = func(*recPeer) recLines { return recNoLines{} }

func recStacks(all bool) string {
	for size := 1 << 14; ; size *= 8 {
		buffer := make([]byte, size)
		if used := runtime.Stack(buffer, all); used < size {
			return string(buffer[:used])
		}
	}
}

// recIsDaemon returns true if the peer has a process of its own, as in the labs since 2026.
func recIsDaemon(end reflect.Value) bool {
	call := end.FieldByName("callf")
	return call.IsValid() && !call.IsNil()
}

// recNewPeer returns nil for a Raft without a network, as a student's unit test may build.
func recNewPeer(ends reflect.Value, me int64) *recPeer {
	if !ends.IsValid() || ends.Len() == 0 || ends.Index(0).IsNil() {
		return nil
	}
	recGuard.Lock()
	defer recGuard.Unlock()
	first := ends.Index(0).Elem()
	var network interface{}
	isDaemon := recIsDaemon(first)
	if isDaemon && recTimeIsVirtual {
		network, isDaemon = "of all daemons", false
	} else if channel := first.FieldByName("ch"); channel.IsValid() {
		network = recExport(channel).Interface()
	}
	if recClusters[network] == nil {
		file, path := recOpenFile(ends.Len(), isDaemon)
		recClusters[network] = recNewCluster(file, ends.Len())
		recClusters[network].path, recClusters[network].isDaemon = path, isDaemon
	}
	p := recClusters[network].addPeer(me)
	if network == nil && !p.cluster.isDaemon {
		p.cluster.note(recNoteRemark, "messages are not recorded because labrpc.ClientEnd is missing the skeleton's ch field.")
		return p
	}
	for to := 0; to < ends.Len(); to++ {
		if end := ends.Index(to); !end.IsNil() {
			p.tapEnd(to, end.Elem())
		}
	}
	return p
}

func recNewCluster(file io.Writer, peers int) *recCluster {
	return &recCluster{file: file, peers: map[int64]*recPeer{}, notes: map[string]bool{}, count: int64(peers)}
}

func (c *recCluster) addPeer(me int64) *recPeer {
	p := &recPeer{me: me, cluster: c, changedAt: recNow(), offered: map[int64]bool{}}
	p.madeAt, p.isFirstLife, p.lines = p.changedAt, c.peers[me] == nil, recNewLines(p)
	if c.isDaemon {
		c.loadLayout()
		p.isFirstLife = recLayout.StartedPeers>>me&1 == 0
		recLayout.StartedPeers |= 1 << me
		c.saveLayout()
	}
	p.placesByOffset, p.ends, p.callers = map[int]recPlace{}, map[int]int64{}, map[int64]bool{}
	p.ownSnapshots, p.receivedSnapshots = map[int64]bool{}, map[int64]bool{}
	if old := c.peers[me]; old != nil {
		old.crash(p.changedAt - 1)
		p.stateAtCrash, p.lastAtCrash = old.state, old.lastAtCrash
	}
	c.peers[me] = p
	return p
}

func (p *recPeer) watch(rf *Raft) {
	recGuard.Lock()
	defer recGuard.Unlock()
	recPeers[rf] = p
	p.read(reflect.ValueOf(rf))
}

// read makes the peer read this Raft, and notes the fields that it cannot find.
func (p *recPeer) read(raft reflect.Value) {
	p.raft = raft
	recFindState.Do(func() { recRaft.findState(raft) })
	for _, part := range []struct {
		field              recField
		key, like, without string
	}{
		{recRaft.term, "term", "currentTerm", "terms"},
		{recRaft.vote, "vote", "votedFor", "votes"},
		{recRaft.role, "role", "role", "roles"},
		{recRaft.commit, "commit", "commitIndex", "commit indexes"},
		{recRaft.log, "log", "log, whose entries have a Term", "logs"},
		{recRaft.snapshotIndex, "snapshot.index", "", ""},
		{recRaft.snapshotTerm, "snapshot.term", "", ""},
	} {
		if name := recGivenNames[part.key]; part.field == nil && name != "" {
			p.cluster.note(recNoteUnread, fmt.Sprintf("the named field is missing: Raft has no field `%s` with a suitable type for `%s`.", name, part.key))
		} else if kind := recNotesOfNamed[part.key]; kind != "" && name != "" {
			p.cluster.note(kind, fmt.Sprintf("using `%s = %s`.", part.key, name))
		} else if part.field == nil && part.like != "" && !(p.cluster.asksState && (part.key == "term" || part.key == "role")) {
			lines := "`" + part.key + " = NAME`"
			if part.key == "log" {
				lines += " and `entry.term = NAME`"
			}
			p.cluster.note(recNoteRemark, fmt.Sprintf("%s are not recorded because Raft has no field that looks like %s. %s %s.", part.without, part.like, recHowToName, lines))
		}
	}
}

func (p *recPeer) crash(at int64) {
	p.write(at, `"crash"`)
	if !p.crashed {
		p.lastAtCrash = p.last()
	}
	p.crashed, p.entries = true, nil
}

// ifAlive runs record under recGuard. It first notices killed peers, since Kill only sets a field.
func (p *recPeer) ifAlive(record func()) {
	recGuard.Lock()
	defer recGuard.Unlock()
	for _, peer := range p.cluster.peers {
		if !peer.crashed && recRaft.dead.number(peer.raft) > 0 {
			peer.crash(recNow())
		}
	}
	if p.cluster.isDaemon {
		p.cluster.loadLayout()
		defer p.cluster.saveLayout()
	}
	if !p.crashed {
		record()
	}
}
