//go:build go1.25

package main

// Reads fields of the student's structs. The recorder has the table of their names, and the search.

import (
	"reflect"
	"sync"

	recorder "raftsim/recorder"
)

type field struct {
	names recorder.Names
	paths sync.Map // from a struct's type to the field's indexes, which are nil if it has none
}

func newField(names recorder.Names) *field { return &field{names: names} }

// in returns the field of a struct or of a pointer to one. The result is not valid if there is none.
func (f *field) in(value reflect.Value) reflect.Value {
	for value.Kind() == reflect.Pointer {
		value = value.Elem()
	}
	if value.Kind() != reflect.Struct {
		return reflect.Value{}
	}
	path := f.path(value.Type())
	found, err := value.FieldByIndexErr(path)
	if path == nil || err != nil {
		return reflect.Value{}
	}
	if isNumber(found.Type()) {
		return found // a nil *int is a field too: it can mean "no vote"
	}
	return reflect.Indirect(found)
}

func (f *field) path(t reflect.Type) []int {
	if known, ok := f.paths.Load(t); ok {
		return known.([]int)
	}
	path := f.names.Path(t)
	f.paths.Store(t, path)
	return path
}

func isBool(t reflect.Type) bool { return t.Kind() == reflect.Bool }

func isBytes(t reflect.Type) bool {
	return t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Uint8
}

func isNumber(t reflect.Type) bool { return recorder.IsNumber(recorder.Pointee(t)) }

// number reads any integer, also an atomic one or one behind a pointer.
func number(value reflect.Value) (int64, bool) {
	value = reflect.Indirect(value)
	switch {
	case value.CanInt():
		return value.Int(), true
	case value.CanUint():
		return int64(value.Uint()), true
	case value.Kind() == reflect.Struct && value.Type().PkgPath() == "sync/atomic":
		return number(value.FieldByName("v"))
	}
	return 0, false
}

// exported makes a private field writable.
func exported(value reflect.Value) reflect.Value {
	return reflect.NewAt(value.Type(), value.Addr().UnsafePointer()).Elem()
}

func byteFields(pointer reflect.Value) (fields []reflect.Value) {
	for i := range pointer.Elem().NumField() {
		if member := pointer.Elem().Field(i); isBytes(member.Type()) {
			fields = append(fields, exported(member))
		}
	}
	return fields
}

// invoke calls a method whose parameters may have the student's own named types.
func invoke(method reflect.Value, args ...any) []reflect.Value {
	values := make([]reflect.Value, len(args))
	for i, arg := range args {
		values[i] = reflect.ValueOf(arg).Convert(method.Type().In(i))
	}
	return method.Call(values)
}
