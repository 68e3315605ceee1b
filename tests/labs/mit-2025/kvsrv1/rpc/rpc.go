// Package rpc has the requests and replies of a store with versions.
package rpc

type (
	Err      string
	Tversion uint64
)

const (
	OK             Err = "OK"
	ErrNoKey       Err = "ErrNoKey"
	ErrVersion     Err = "ErrVersion"
	ErrMaybe       Err = "ErrMaybe"
	ErrWrongLeader Err = "ErrWrongLeader"
)

type GetArgs struct{ Key string }

type PutArgs struct {
	Key, Value string
	Version    Tversion
}

type Reply struct {
	Value   string
	Version Tversion
	Err     Err
}
