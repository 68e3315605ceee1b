//go:build go1.25

package main

import "strings"

// repeatMark makes a repeated command unique. Reports leave it out.
const repeatMark = "\x00"

type entryID struct{ index, term int64 }

// proposals has the result of Start for each command, or zeros if no leader has accepted it yet.
// These results locate a log that a snapshot has shortened.
type proposals map[string]entryID

// add returns the command as the Raft gets it.
func (p proposals) add(command string) string {
	for p.has(command) {
		command += repeatMark
	}
	p[command] = entryID{}
	return command
}

func (p proposals) has(command string) bool {
	_, found := p[command]
	return found
}

func asProposed(command string) string { return strings.TrimRight(command, repeatMark) }
