// `raft-sim record` adds this file to the tester's package, which may run in another process than
// the peers. It later turns these lines into those of the format.

package raft

import (
	"fmt"
	"os"
	"time"
)

// recTester records an action of the tester: connect, disconnect, crash or cleanup.
func recTester(action string, peer int) {
	// The file is missing until the first peer starts.
	if file, err := os.OpenFile(os.Getenv("RAFT_RECORDING"), os.O_WRONLY|os.O_APPEND, 0); err == nil {
		defer file.Close()
		fmt.Fprintf(file, `{"at":%d,"peer":%d,"do":"%s"}`+"\n", time.Now().UnixNano()/1000, peer, action)
	}
}
