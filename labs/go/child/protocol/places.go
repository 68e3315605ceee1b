//go:build go1.21

package protocol

// Finds the student's files and lines in Go's stack traces.

import (
	"fmt"
	"path"
	"reflect"
	"regexp"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"time"
)

const (
	maxPlaces     = 4
	maxTraceBytes = 16 << 20
	samplingTime  = 700 * time.Millisecond
)

var framePattern = regexp.MustCompile(`(?m)^(.+)\(.*\n\t(.+\.go):(\d+)`)

type frame struct {
	function, file string
	line           int
}

// inLab makes a path relative to the student's module. It returns false for Go's files and ours.
func inLab(place string) (string, bool) {
	_, thisFile, _, _ := runtime.Caller(0)
	ours := path.Dir(path.Dir(thisFile))
	relative, inside := strings.CutPrefix(place, path.Dir(ours)+"/")
	return relative, inside && !strings.HasPrefix(place, ours+"/") && !strings.Contains(relative, "labrpc/") && !strings.Contains(relative, "raft_sim_")
}

// framesIn lists the student's frames in the trace of one goroutine, the innermost first.
func framesIn(trace string) (frames []frame) {
	trace, _, _ = strings.Cut(trace, "\ncreated by ")
	for _, match := range framePattern.FindAllStringSubmatch(trace, -1) {
		if file, ok := inLab(match[2]); ok {
			line, _ := strconv.Atoi(match[3]) // the pattern has only digits there
			frames = append(frames, frame{path.Base(match[1]), file, line})
		}
	}
	return frames
}

// Here returns the student's lines that have led to this call.
func Here() string {
	var places []string
	for _, f := range framesIn(string(debug.Stack())) {
		places = append(places, fmt.Sprintf("%s:%d", f.file, f.line))
	}
	return strings.Join(places[:min(len(places), maxPlaces)], ", called from ")
}

// PlaceOf returns the file and the line of one of the student's functions.
func PlaceOf(function any) string {
	entry := reflect.ValueOf(function).Pointer()
	file, line := runtime.FuncForPC(entry).FileLine(entry)
	place, _ := inLab(fmt.Sprintf("%s:%d", file, line))
	return place
}

// DescribePanic must be called by the deferred function that has recovered the value.
func DescribePanic(value any) string {
	if here := Here(); here != "" {
		return fmt.Sprintf("panic: %s (at %s)", strings.TrimSpace(fmt.Sprint(value)), here)
	}
	return fmt.Sprint("panic: ", value)
}

// describeStuck says what keeps the answer back. The stack of that goroutine follows, as in a panic.
func describeStuck() string {
	buffer := make([]byte, maxTraceBytes)
	text := "your Raft never goes idle. Look for a loop without time.Sleep."
	for _, trace := range allTraces(buffer) {
		status, _, _ := strings.Cut(trace, "\n")
		frames, virtual := framesIn(trace), strings.Contains(status, "synctest")
		switch running := strings.Contains(status, "[runn") || strings.Contains(status, "[syscall"); {
		case frames == nil || strings.Contains(status, "(durable)") || strings.Contains(status, "waits for its turn"):
		case running && virtual:
			return "a loop spins without blocking.\nIf it should terminate, its condition never becomes false: " +
				"check the indexes it compares, including after a restart or a snapshot. If it is meant to poll, " +
				"add a time.Sleep: virtual time only advances while all goroutines are blocked." + stack(framesOfLoop(trace, buffer))
		case running:
			return "a loop does not terminate." + stack(framesOfLoop(trace, buffer))
		case virtual:
			text = "virtual time cannot advance because a goroutine is blocked.\n" +
				"Create channels and timers in Make, not in package variables, and use the locks from package sync." + stack(frames)
		case strings.HasPrefix(status, "goroutine 1 "):
			text = "your Raft blocks forever." + stack(frames)
		}
	}
	return text
}

func allTraces(buffer []byte) []string {
	return strings.Split(string(buffer[:runtime.Stack(buffer, true)]), "\n\n")
}

// framesOfLoop returns the frames that a running goroutine does not leave. A single trace may end in
// any function that the loop calls, and would give one loop several names.
func framesOfLoop(trace string, buffer []byte) []frame {
	goroutine, _, _ := strings.Cut(trace, "[")
	frames := framesIn(trace)
	for start := time.Now(); time.Since(start) < samplingTime; {
		time.Sleep(time.Millisecond)
		for _, later := range allTraces(buffer) {
			if strings.HasPrefix(later, goroutine) {
				frames = commonFrames(frames, framesIn(later))
			}
		}
	}
	return frames
}

// commonFrames returns the outer calls that two stacks share, or the first stack if they share none.
func commonFrames(first, second []frame) []frame {
	i, j := len(first), len(second)
	for i > 0 && j > 0 && first[i-1].function == second[j-1].function {
		if i, j = i-1, j-1; first[i].line != second[j].line {
			first[i].line = min(first[i].line, second[j].line)
			break
		}
	}
	if i == len(first) {
		return first
	}
	return first[i:]
}

func stack(frames []frame) (text string) {
	for _, f := range frames[:min(len(frames), maxPlaces)] {
		text += fmt.Sprintf("\n%s(...)\n\t%s:%d", f.function, f.file, f.line)
	}
	return text
}
