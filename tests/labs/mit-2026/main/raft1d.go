// This program is one server of a test.
package main

import (
	"log"
	"os"

	"6.5840/raft1"
	"6.5840/tester1"
)

func main() { log.Fatal(tester.InitDaemon(os.Args[1:], raft.NewRfsrv)) }
