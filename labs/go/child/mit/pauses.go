//go:build go1.25

package main

// Stops a peer's goroutines at a point at which Go's scheduler may stop them, too.

import (
	"fmt"
	"reflect"

	"raftsim/life"
)

// A pause lasts from the question `pause` to `resume`.
type pause struct {
	peer   *peer
	before string
	over   chan struct{}
}

func (c *cluster) resume() {
	if p := c.pause.Swap(nil); p != nil {
		close(p.over)
	}
}

// pauseBefore returns nil if the current goroutine may go on.
func (c *cluster) pauseBefore(step string) *pause {
	if p := c.pause.Load(); p != nil && p.before == step && life.Current() == &p.peer.life {
		return p
	}
	return nil
}

// beforeApply runs before the student sends an ApplyMsg.
func (c *cluster) beforeApply(sent any) {
	p := c.pauseBefore("snapshot")
	if p == nil {
		return
	}
	message := reflect.New(reflect.TypeOf(sent)).Elem()
	message.Set(reflect.ValueOf(sent))
	if c.applyFields.snapshotValid.Value(message) == true {
		<-p.over
	}
}

// beforeEncoding runs at the start of Call. No other goroutine can know that Call has not read its
// arguments yet, so a write to them during the pause is a data race.
func (c *cluster) beforeEncoding(method string, args reflect.Value) {
	p := c.pauseBefore("call")
	if p == nil {
		return
	}
	before := c.codec.clone(args)
	<-p.over
	if after := c.codec.clone(args); !reflect.DeepEqual(before.Interface(), after.Interface()) {
		panic(fmt.Sprintf("data race: %s of a %s request changed before Call had encoded it. "+
			"A slice of the log shares its memory, so copy it while you hold the lock",
			changedPart(reflect.Indirect(before), reflect.Indirect(after)), method))
	}
}

func changedPart(before, after reflect.Value) string {
	for i := 0; before.Kind() == reflect.Struct && i < before.NumField(); i++ {
		if field := before.Field(i); field.CanInterface() && !reflect.DeepEqual(field.Interface(), after.Field(i).Interface()) {
			return "the field " + before.Type().Field(i).Name
		}
	}
	return "the content"
}
