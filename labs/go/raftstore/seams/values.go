package seams

// Reads the lab's values and calls its functions, without its types.

import (
	"reflect"
	"strings"
	"sync"
	"unsafe"
)

// A value is invalid if a field on the way to it is missing or nil. It then reads as zero.
type value struct{ reflect.Value }

func valueOf(x interface{}) value { return value{reflect.ValueOf(x)} }

type fieldName struct {
	owner reflect.Type
	name  string
}

var fieldIndexes = struct {
	sync.Mutex
	known map[fieldName][]int
}{known: map[fieldName][]int{}}

func indexOf(name fieldName) []int {
	fieldIndexes.Lock()
	defer fieldIndexes.Unlock()
	index, isKnown := fieldIndexes.known[name]
	if !isKnown {
		field, _ := name.owner.FieldByName(name.name)
		index, fieldIndexes.known[name] = field.Index, field.Index
	}
	return index
}

func (v value) target() value {
	for v.Kind() == reflect.Ptr || v.Kind() == reflect.Interface {
		v = value{v.Elem()}
	}
	return v
}

func (v value) exists() bool { return v.target().IsValid() }

// get follows fields, also unexported ones.
func (v value) get(names ...string) value {
	for _, name := range names {
		if v = v.target(); v.Kind() != reflect.Struct {
			return value{}
		}
		index := indexOf(fieldName{v.Type(), name})
		if index == nil {
			return value{}
		}
		for _, i := range index {
			if v = v.target(); !v.IsValid() {
				return v
			}
			v = value{v.Field(i)}
		}
		if !v.CanInterface() && v.CanAddr() {
			v = value{reflect.NewAt(v.Type(), unsafe.Pointer(v.UnsafeAddr())).Elem()}
		}
	}
	return v
}

func (v value) number() uint64 {
	if v.Kind() != reflect.Uint64 {
		return 0
	}
	return v.Uint()
}

func (v value) isTrue() bool { return v.Kind() == reflect.Bool && v.Bool() }

func (v value) text() string {
	switch {
	case v.Kind() == reflect.String:
		return v.String()
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8:
		return string(v.Bytes())
	}
	return ""
}

func (v value) list() (items []value) {
	for i := 0; v.Kind() == reflect.Slice && i < v.Len(); i++ {
		items = append(items, value{v.Index(i)})
	}
	return items
}

// plain returns the value as an argument or as the key of a map. It is nil for a nil pointer.
func (v value) plain() interface{} {
	if !v.exists() || !v.CanInterface() {
		return nil
	}
	return v.Interface()
}

var functions = map[string]reflect.Value{}

// Provide hands over one of the skeleton's functions. The lab's packages call it in their init.
func Provide(name string, function interface{}) { functions[name] = reflect.ValueOf(function) }

// call returns no results if the function is missing or takes other arguments.
func call(name string, arguments ...interface{}) []reflect.Value {
	function := functions[name]
	if !function.IsValid() || function.Type().NumIn() != len(arguments) {
		return nil
	}
	values := make([]reflect.Value, len(arguments))
	for i, argument := range arguments {
		if values[i] = reflect.ValueOf(argument); argument == nil || !values[i].Type().AssignableTo(function.Type().In(i)) {
			return nil
		}
	}
	return function.Call(values)
}

// load calls a function that returns a value and an error. The value is invalid if badger lacks the
// key. isRead is false if the function is missing or fails in another way.
func load(name string, arguments ...interface{}) (loaded value, isRead bool) {
	results := call(name, arguments...)
	if len(results) != 2 {
		return value{}, false
	}
	if err, _ := results[1].Interface().(error); err != nil {
		return value{}, strings.Contains(err.Error(), "not found")
	}
	return value{results[0]}, true
}

// loadMeta reads a message of the type of example, from the key that keyFunction makes of numbers.
func loadMeta(db, example value, keyFunction string, numbers ...interface{}) (loaded value, isRead bool) {
	key := call(keyFunction, numbers...)
	if len(key) != 1 || !example.exists() {
		return value{}, false
	}
	message := reflect.New(example.target().Type())
	results := call("GetMeta", db.plain(), key[0].Interface(), message.Interface())
	if len(results) != 1 || results[0].Interface() != nil {
		return value{}, len(results) == 1
	}
	return value{message}, true
}
