// Records the moment at which a unit test first fails: an assertion, a panic or a timeout. `raft-sim`
// adds this file to the tests of the package, and calls to it (labs/src/record/assertions.rs).

package raft

import (
	"fmt"
	"os"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

func init() {
	recIsUnitTest = !recIsOff
	// An earlier run has ended with this message, so a second is enough to see where the test loops.
	if message := os.Getenv("RAFT_SIM_TIMED_OUT"); message != "" {
		time.AfterFunc(time.Second, func() {
			recFailure.Do(func() { recAssertion{}.write(recLatestPeer(), message) })
			print("\n", message, "\n")
			os.Exit(2)
		})
	}
}

var recFailure sync.Once

// A recTableRow is the position of a loop in a table, whose rows are given as code.
type recTableRow struct {
	index int
	rows  []string
}

// Each loop over a table declares a recRow of its own.
var recRow recTableRow

// A recAssertion stands for `t` in a call such as `t.Errorf`.
type recAssertion struct {
	t        testing.TB
	row      recTableRow
	selected []string             // the fields and methods that the test has read for it
	owners   []func() interface{} // the values that they may belong to, the nearest first
}

func recAssert(t testing.TB, row recTableRow, selected string, owners ...func() interface{}) recAssertion {
	return recAssertion{t, row, strings.Fields(selected), owners}
}

func (a recAssertion) Error(values ...interface{}) {
	a.t.Helper()
	a.t.Error(a.fail(strings.TrimSuffix(fmt.Sprintln(values...), "\n")))
}

func (a recAssertion) Errorf(format string, values ...interface{}) {
	a.t.Helper()
	a.t.Error(a.fail(fmt.Sprintf(format, values...)))
}

func (a recAssertion) Fatal(values ...interface{}) {
	a.t.Helper()
	a.Error(values...)
	a.t.FailNow()
}

func (a recAssertion) Fatalf(format string, values ...interface{}) {
	a.t.Helper()
	a.Errorf(format, values...)
	a.t.FailNow()
}

// recTestEnds is deferred in each test. `raft-sim` replaces "panic" by the message that Go prints.
func recTestEnds() {
	if recIsPanicking() {
		recAssertion{}.fail("panic")
	}
}

func (a recAssertion) fail(message string) string {
	recFailure.Do(func() {
		if p := a.peer(); p != nil {
			recCall(p.raft, nil)()
			a.write(p, message)
		}
	})
	return message
}

// peer returns the peer that the assertion reads, or else the one that the test has called last.
func (a recAssertion) peer() *recCalledPeer {
	if !recIsUnitTest || rec.hasClock {
		return nil
	}
	for _, owner := range a.owners {
		if p := recPeerFrom(owner); p != nil {
			return p
		}
	}
	return recLatestPeer()
}

func recPeerFrom(owner func() interface{}) *recCalledPeer {
	recCalls.Lock()
	defer recCalls.Unlock()
	defer func() { _ = recover() }() // the test's condition may have skipped this operand
	return recCalledPeerOf(owner())
}

func recLatestPeer() *recCalledPeer {
	recCalls.Lock()
	defer recCalls.Unlock()
	return recCalls.latest
}

// recGetters are the functions through which the course's tests read a field.
var recGetters = map[*recField][]string{
	recOutbox: {"readMessages", "Messages"},
	recLog:    {"LastIndex", "allEntries", "unstableEntries", "ltoa"},
	recCommit: {"nextEnts", "ltoa"},
}

func (a recAssertion) reads(field *recField) bool {
	for _, name := range a.selected {
		if field != nil && (name == field.name() || recContains(recGetters[field], name)) {
			return true
		}
	}
	return false
}

func (a recAssertion) write(p *recCalledPeer, message string) {
	if p == nil {
		return
	}
	var facts []recFact
	if a.row.index < len(a.row.rows) {
		facts = append(facts, recFact{kind: "row", text: fmt.Sprintf("#%d: %s", a.row.index, a.row.rows[a.row.index])})
	}
	recCalls.Lock()
	facts = append(facts, p.facts(a.reads)...)
	recCalls.Unlock()
	var texts []string
	for _, fact := range facts {
		texts = append(texts, fmt.Sprintf(`{"is":"%s","text":%s,"asserted":%t%s}`, fact.kind, recJSON(fact.text), a.reads(fact.field), fact.source))
	}
	line := `"do":"note","text":%s,"assertion":{"peer":%d,"facts":[%s]}%s`
	RecTester(line, recJSON(message), recID.number(p.raft), strings.Join(texts, ","), recSourceOfTest())
}

var recStackFrame = regexp.MustCompile(`(?m)^(\S+)\(.*\)\n\t(.+):(\d+)`)

// recSourceOfTest returns the place at which the test's goroutine is. Go lists the caller's stack first.
func recSourceOfTest() string {
	stacks := make([]byte, 1<<16)
	for _, stack := range strings.Split(string(stacks[:runtime.Stack(stacks, true)]), "\n\n") {
		var frames []recFrame
		for _, parts := range recStackFrame.FindAllStringSubmatch(stack, -1) {
			line, _ := strconv.Atoi(parts[3])
			if frame, ok := recStudentsFrame(parts[1], parts[2], line); ok {
				frames = append(frames, frame)
			}
		}
		if frames != nil {
			return recSourceOf(frames)
		}
	}
	return ""
}
