// `raft-sim` adds this file to the daemons of the labs since 2026.

package raft

import (
	"os"
	"runtime"
	"time"
)

// recExitWithTester makes a daemon end if its tester dies without stopping it.
func recExitWithTester() {
	tester := os.Getppid()
	go func() {
		if runtime.GOOS != "windows" {
			for os.Getppid() == tester {
				time.Sleep(100 * time.Millisecond)
			}
		} else if process, err := os.FindProcess(tester); err == nil {
			// On Windows an orphan keeps its parent's id, but it may wait for any process.
			process.Wait()
		}
		os.Exit(1)
	}()
}
