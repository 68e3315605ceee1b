// Writes the lines of a recording.

package raft

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"io/ioutil"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"sync/atomic"
)

// recBytesMax ends the recording of an endless loop.
const recBytesMax = 64 << 20

// recNow returns recClock, but never the same value twice.
func recNow() int64 {
	for {
		last, now := atomic.LoadInt64(&recLastTime), recClock()
		if now <= last {
			now = last + 1
		}
		if atomic.CompareAndSwapInt64(&recLastTime, last, now) {
			return now
		}
	}
}

func recOpenFile(peers int, isDaemon bool) (io.Writer, string) {
	path, test, flags := recGivenFile, "test", os.O_CREATE|os.O_WRONLY|os.O_APPEND
	if isDaemon {
		// The tester's random name is the only thing that the processes of one test share.
		test = "test-" + os.Args[len(os.Args)-peers-1]
		recLastID = int64(os.Getpid()) * 1e7
	} else if path == "" {
		caller := regexp.MustCompile(`\.(Test\w+)\(.*\n.*\ntesting\.tRunner`)
		if found := caller.FindStringSubmatch(recStacks(true)); found != nil {
			test = found[1]
		}
		flags |= os.O_TRUNC
	}
	if path == "" {
		path = filepath.Join("recordings", test+".jsonl")
		os.Mkdir("recordings", 0777) // OpenFile reports a failure
	}
	file, err := os.OpenFile(path, flags, 0666)
	if err != nil {
		recLinesLost(path, err)
		return ioutil.Discard, path
	}
	if info, err := file.Stat(); err == nil && info.Size() == 0 {
		numbers := make([]int, peers)
		for i := range numbers {
			numbers[i] = i
		}
		fmt.Fprintf(recFile{file}, `{"recording":1,"peers":%s,"made_by":"6.5840","test":%s}`+"\n", recJSON(numbers), recJSON(test))
	}
	return recFile{file}, path
}

// write adds events of one moment.
func (p *recPeer) write(at int64, events ...string) {
	if p.crashed || len(events) == 0 || p.cluster.size > recBytesMax {
		return
	}
	if !p.started {
		p.started = true
		p.write(p.madeAt, `"start"`)
	}
	var lines bytes.Buffer
	for _, event := range events {
		fmt.Fprintf(&lines, `{"at":%d,"peer":%d,"do":%s}`+"\n", at, p.me, event)
	}
	p.cluster.file.Write(lines.Bytes())
	if p.cluster.size += lines.Len(); p.cluster.size > recBytesMax {
		p.cluster.note(recNoteLinesLost, "the recording is full. The rest of the test is missing.")
	}
}

// The kinds of notes. All but a remark keep a recording from passing.
const (
	recNoteRemark      = "remark"
	recNoteUnread      = "unread"
	recNoteLogsUnread  = "logs_unread"  // from now on
	recNoteLogsMisread = "logs_misread" // also until now
	recNoteLinesLost   = "lines_lost"
)

// recNotesOfNamed has the kinds of notes that tell `raft-sim` which fields are no guesses.
var recNotesOfNamed = map[string]string{"log": "log_named", "snapshot.index": "snapshot_index_named", "commit": "commit_named"}

func (c *recCluster) note(kind, text string) {
	if !c.notes[text] {
		c.notes[text] = true
		fmt.Fprintf(c.file, `{"at":%d,"do":"note","kind":"%s","text":%s}`+"\n", recNow(), kind, recJSON("Recorder: "+text))
	}
}

func recJSON(value interface{}) []byte {
	text, _ := json.Marshal(value) // only texts and numbers
	return text
}

// recKnown returns a field of an event, or nothing if the value is unknown.
func recKnown(name string, value int64) string {
	if value < 0 {
		return ""
	}
	return `,"` + name + `":` + strconv.FormatInt(value, 10)
}
