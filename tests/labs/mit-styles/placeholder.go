package raft

// Gives each heartbeat of the Raft in ../mit one entry that no log stores. STYLE chooses the entry.

import "os"

func placeholder(term int) LogEntry {
	switch os.Getenv("STYLE") {
	case "negative-term":
		return LogEntry{Term: -1, Command: "heartbeat"}
	case "no-command":
		return LogEntry{Term: term}
	case "full":
		return LogEntry{Term: term, Command: "heartbeat"}
	}
	return LogEntry{}
}

func withPlaceholder(args AppendEntriesArgs) *AppendEntriesArgs {
	if len(args.Entries) == 0 {
		args.Entries = []LogEntry{placeholder(args.Term)}
	}
	return &args
}

func (args *AppendEntriesArgs) dropPlaceholder() {
	if args.Entries[0] == placeholder(args.Term) {
		args.Entries = nil
	}
}
