// This file makes recorder.go a package of its own, so that the child of `raft-sim peers` finds a
// student's fields with the same names and the same search. The shared code lives in recorder.go
// because students copy that file alone. This file is never added to a student's package.

package raft

import "reflect"

// Raft takes the place of the student's type, without which recorder.go does not compile.
type Raft struct{}

// Names describes one field of a student's struct.
type Names = recNames

// Path returns the field's indexes for reflect.Value.FieldByIndex, or nil if t has no such field.
func (names recNames) Path(t reflect.Type) []int { return names.find(t) }

var (
	Named    = recNamed
	IsNumber = recIsNumber
	Pointee  = recPointee
	CallType = recCallType

	Vote   = recVoteNames
	Role   = recRoleNames
	Commit = recCommitNames
	Log    = recLogNames

	EntryTerm    = recEntryTermNames
	EntryCommand = recEntryCommandNames

	MessageTerm    = recMessageTermNames
	MessageIndex   = recMessageIndexNames
	MessageLogTerm = recMessageLogTermNames
	MessageEntries = recMessageEntriesNames
	MessageCommit  = recMessageCommitNames
	MessagePreVote = recMessagePreVoteNames
	MessageYes     = recMessageYesNames
)
