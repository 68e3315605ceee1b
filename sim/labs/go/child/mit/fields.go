//go:build go1.25

package main

// Finds fields in the student's structs by name and type.

import (
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// maxNesting reaches a field such as rf.state.log.entries.
const maxNesting = 2

type field struct {
	fits  func(reflect.Type) bool
	names []*regexp.Regexp
	paths sync.Map // from a struct's type to the field's indexes, which are nil if it has none
}

// newField takes patterns for the name in lower case without underscores, the likeliest first.
func newField(fits func(reflect.Type) bool, names ...string) *field {
	f := &field{fits: fits}
	for _, name := range names {
		f.names = append(f.names, regexp.MustCompile("^(?:"+name+")$"))
	}
	return f
}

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
	return found
}

func (f *field) path(t reflect.Type) (path []int) {
	if known, ok := f.paths.Load(t); ok {
		return known.([]int)
	}
	for depth := 0; depth <= maxNesting && path == nil; depth++ {
		for i := 0; i < len(f.names) && path == nil; i++ {
			path = f.search(t, f.names[i], depth)
		}
	}
	f.paths.Store(t, path)
	return path
}

func (f *field) search(t reflect.Type, name *regexp.Regexp, depth int) []int {
	for i := range t.NumField() {
		member := t.Field(i)
		if depth == 0 && name.MatchString(strings.ToLower(strings.ReplaceAll(member.Name, "_", ""))) && f.fits(member.Type) {
			return []int{i}
		}
		if inner := pointee(member.Type); depth > 0 && inner.Kind() == reflect.Struct && inner.PkgPath() == t.PkgPath() {
			if path := f.search(inner, name, depth-1); path != nil {
				return slices.Insert(path, 0, i)
			}
		}
	}
	return nil
}

func pointee(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Pointer {
		return t.Elem()
	}
	return t
}

func isBool(t reflect.Type) bool      { return t.Kind() == reflect.Bool }
func isInterface(t reflect.Type) bool { return t.Kind() == reflect.Interface }
func isBytes(t reflect.Type) bool {
	return t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Uint8
}

func isNumber(t reflect.Type) bool {
	_, ok := number(reflect.Zero(pointee(t)))
	return ok
}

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
