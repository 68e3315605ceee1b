//go:build go1.21

package main

// The parts of the lab that the student has written. The builder sets these values.
const (
	hasRawNode         = true
	hasRaftstore       = true
	hasTransfers       = true
	hasMembers         = true
	removesLeaderOfTwo = true
)
