package seams

// Finds the student's lines on the stack.

import (
	"fmt"
	"path"
	"reflect"
	"runtime"
	"strings"
	"sync"
)

const (
	placesMax = 3
	framesMax = 24
	// raft-sim leaves out the recursion in the stack of a panic, and needs the callers behind it.
	framesOfPanicMax = 64
)

// labPrefix begins the import paths of the lab's packages.
var labPrefix = strings.TrimSuffix(reflect.TypeOf(value{}).PkgPath(), "raftsim/seams")

// The skeleton's functions through which all messages, replies, batches and panics go. Their lines say nothing.
var passages = map[string]bool{
	"Send": true, "sendRaftMessage": true, "Done": true, "Panic": true, "Panicf": true,
	"WriteToDB": true, "MustWriteToDB": true, "WriteKV": true, "WriteRaft": true,
}

type stack []uintptr

func here() stack {
	callers := make(stack, framesMax)
	return callers[:runtime.Callers(3, callers)]
}

func (s stack) frames() (all []runtime.Frame) {
	for frames, more := runtime.CallersFrames(s), len(s) > 0; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		all = append(all, frame)
	}
	return all
}

func (s stack) places() []string { return placesIn(s.frames(), placesMax) }

// placesIn returns at most so many of the lab's lines, the innermost first.
func placesIn(frames []runtime.Frame, count int) (places []string) {
	for _, frame := range frames {
		if len(places) == count {
			break
		}
		name, file := strings.TrimPrefix(frame.Function, labPrefix), path.Base(frame.File)
		if name == frame.Function || strings.HasPrefix(file, "raft_sim_") || !strings.HasSuffix(file, ".go") {
			continue
		}
		folder, name := path.Split(name)
		words := strings.Split(name, ".")
		function := words[1]
		if strings.HasPrefix(function, "(") {
			function = words[2]
		}
		if places != nil || !passages[function] {
			places = append(places, fmt.Sprintf("%s%s/%s:%d %s", folder, words[0], file, frame.Line, function))
		}
	}
	return places
}

func (s stack) source() string { return sourceOf(s.places()) }

func sourceOfPanic() string {
	callers := make(stack, framesOfPanicMax)
	return sourceOf(placesIn(callers[:runtime.Callers(1, callers)].frames(), framesOfPanicMax))
}

// sourceOf returns the field `source` of an event, or nothing.
func sourceOf(places []string) string {
	if places == nil {
		return ""
	}
	return `,"source":` + asJSON(places)
}

// The skeleton's functions that do the work of a phase. The phase has the line that calls them.
var phaseFunctions = map[string]bool{"SaveReadyState": true, "Advance": true, "PutCF": true, "DeleteCF": true, "PutMeta": true}

// A callSite is where a phase comes from.
type callSite struct {
	place     string
	isInReady bool // HandleRaftReady is among the callers
}

// callSites saves looking up the same few stacks in each Ready.
var callSites = map[[framesMax]uintptr]callSite{}

func (s stack) callSite() callSite {
	var key [framesMax]uintptr
	copy(key[:], s)
	site, isKnown := callSites[key]
	if isKnown {
		return site
	}
	for _, place := range s.places() {
		if end := strings.LastIndex(place, " "); site.place == "" && !phaseFunctions[place[end+1:]] {
			site.place = place[:end]
		}
	}
	for _, frame := range s.frames() {
		site.isInReady = site.isInReady || strings.HasSuffix(frame.Function, ".HandleRaftReady")
	}
	callSites[key] = site
	return site
}

var panickingCallers sync.Map

// isPanicking must be called by a deferred function itself.
func isPanicking() bool {
	var callers [2]uintptr
	count := runtime.Callers(3, callers[:])
	known, ok := panickingCallers.Load(callers)
	if !ok {
		known = false
		for _, caller := range callers[:count] {
			if runtime.FuncForPC(caller-1).Name() == "runtime.gopanic" {
				known = true
			}
		}
		panickingCallers.Store(callers, known)
	}
	return known.(bool)
}
