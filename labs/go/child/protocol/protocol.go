//go:build go1.21

// Package protocol is the child's side of docs/peer-protocol.md.
//
// The build line of each file selects its version of Go, whatever the student's go.mod says.
package protocol

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"time"
)

const Version = 1

// The watchdog counts naps, not time, so a suspended process does not look stuck.
const (
	watchdogNap  = 100 * time.Millisecond
	watchdogNaps = 40
)

type Question struct {
	Ask, At, ID int64
	Do, Command string
	Peer, Peers int
	Keep        bool
	Before      string

	DelayUs       int64 `json:"delay_us"`
	SnapshotEvery int64 `json:"snapshot_every"`

	To, Member uint64
	Voters     []uint64

	Snapshots      bool
	Client         int64
	Op, Key, Value string
	Version        uint64
}

type Answer struct {
	Answer int64 `json:"answer"`
	*Hello
	Events    []Event `json:"events,omitempty"`
	Saving    bool    `json:"saving,omitempty"`
	StoppedAt *int64  `json:"stopped_at,omitempty"`
	Error     string  `json:"error,omitempty"`
}

type Hello struct {
	Protocol  int    `json:"protocol"`
	Peers     []int  `json:"peers"`
	MadeBy    string `json:"made_by"`
	TickUs    int    `json:"tick_us,omitempty"`
	Calls     bool   `json:"calls"`
	Snapshots bool   `json:"snapshots"`
	Service   bool   `json:"service,omitempty"`
	Store     string `json:"store,omitempty"`

	RepeatsRequests bool `json:"repeats_requests,omitempty"`
	Pauses          bool `json:"pauses,omitempty"`

	Transfers   bool `json:"transfers,omitempty"`
	Members     bool `json:"members,omitempty"`
	LeaderOfTwo bool `json:"leader_of_two,omitempty"`

	// These are false for a lab that has not got so far, and else left out.
	Commands *bool `json:"commands,omitempty"`
	Restarts *bool `json:"restarts,omitempty"`
}

func falseOrNil(variable string) *bool {
	if os.Getenv(variable) == "false" {
		return new(bool)
	}
	return nil
}

// An Event is a line of a recording.
type Event map[string]any

// WithSource adds the field `source`, as a recorder writes it.
func (e Event) WithSource(source string) Event {
	if _, places, ok := strings.Cut(source, ":"); ok {
		e["source"] = json.RawMessage(places)
	}
	return e
}

// Add appends an event of a peer.
func (a *Answer) Add(peer int, do string, event Event) {
	event["peer"], event["do"] = peer, do
	a.Events = append(a.Events, event)
}

// AddText appends an event of a peer as a recorder writes it: from the value of `do` on.
func (a *Answer) AddText(peer int, text string) {
	a.Events = append(a.Events, a.parse(fmt.Sprintf(`{"peer":%d,"do":%s}`, peer, text)))
}

// AddNote appends a whole line of a recorder, without its time.
func (a *Answer) AddNote(line string) {
	event := a.parse(line)
	delete(event, "at")
	a.Events = append(a.Events, event)
}

func (a *Answer) parse(line string) Event {
	event := Event{}
	decoder := json.NewDecoder(strings.NewReader(line))
	decoder.UseNumber() // a float would round an index that has wrapped around
	if err := decoder.Decode(&event); err != nil {
		a.Error = fmt.Sprintf("cannot parse the recorder's output %s: %v", line, err)
	}
	return event
}

// HasSnapshots returns true if the builder has found code for snapshots in the lab.
func HasSnapshots() bool { return os.Getenv("RAFT_SIM_SNAPSHOTS") == "true" }

// A Server answers the simulator.
type Server struct {
	out     *os.File
	pending atomic.Int64 // the number of the open question, or 0
}

// NewServer takes over stdout and starts the watchdog. Call it outside of virtual time.
func NewServer() *Server {
	s := &Server{out: os.Stdout}
	os.Stdout = os.Stderr
	go s.watch()
	return s
}

// Serve answers until stdin ends. It then exits, because the student's goroutines never end.
func (s *Server) Serve(handle func(Question, *Answer)) {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var q Question
		if err := json.Unmarshal(lines.Bytes(), &q); err != nil {
			s.write(Answer{Answer: q.Ask, Error: "cannot parse the request: " + err.Error()})
			continue
		}
		answer := Answer{Answer: q.Ask}
		s.pending.Store(q.Ask)
		handle(q, &answer)
		if answer.Hello != nil {
			answer.Commands, answer.Restarts = falseOrNil("RAFT_SIM_COMMANDS"), falseOrNil("RAFT_SIM_RESTARTS")
		}
		s.pending.Store(0)
		s.write(answer)
	}
	os.Exit(0)
}

func (s *Server) write(answer Answer) {
	line, err := json.Marshal(answer)
	if err == nil {
		// A logger in a package variable still has the real stdout, and may have left a line open.
		_, err = fmt.Fprintf(s.out, "\n%s\n", line)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "cannot write the reply:", err)
		os.Exit(1)
	}
}

func (s *Server) watch() {
	var watched int64
	for naps := 0; naps < watchdogNaps; naps++ {
		time.Sleep(watchdogNap)
		if ask := s.pending.Load(); ask == 0 || ask != watched {
			watched, naps = ask, 0
		}
	}
	s.write(Answer{Answer: watched, Error: describeStuck()})
	os.Exit(1)
}
