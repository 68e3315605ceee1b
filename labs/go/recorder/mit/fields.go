// Finds a field by its name, and reads it.

package raft

import (
	"reflect"
	"regexp"
	"strings"
	"sync/atomic"
	"unsafe"
)

// recField is the path to a field through nested structs, or nil if there is no such field.
type recField []int

// recNames describes one field by guesses, which are tried in their order.
type recNames []recGuess

type recGuess struct {
	fits     func(reflect.Type) bool
	patterns []*regexp.Regexp
	isGiven  bool
}

// recNamed makes a guess of each text. A text has one or more patterns with spaces between them.
func recNamed(fits func(reflect.Type) bool, texts ...string) (names recNames) {
	for _, text := range texts {
		guess := recGuess{fits: fits}
		for _, pattern := range strings.Fields(text) {
			guess.patterns = append(guess.patterns, regexp.MustCompile(`^(?:`+pattern+`)$`))
		}
		names = append(names, guess)
	}
	return names
}

// given returns the guesses for the student's own names, or none. Several names stand apart by `|`.
func (names recNames) given(key string) (given recNames) {
	for _, name := range strings.FieldsFunc(recGivenNames[key], func(c rune) bool { return c == '|' }) {
		parts := strings.Split(recPlainName(strings.TrimSpace(name)), ".")
		if len(parts) > 2 {
			parts = parts[len(parts)-2:]
		}
		for _, guess := range []recGuess{names[0], names[len(names)-1]} {
			own := recNamed(guess.fits, regexp.QuoteMeta(strings.Join(parts, "")))[0]
			own.isGiven = true
			given = append(given, own)
		}
	}
	return given
}

func (names recNames) orGiven(key string) recNames {
	if given := names.given(key); given != nil {
		return given
	}
	return names
}

// afterGiven keeps the guesses, because each kind of message has its own type.
func (names recNames) afterGiven(key string) recNames { return append(names.given(key), names...) }

func recPlainName(name string) string { return strings.ToLower(strings.Replace(name, "_", "", -1)) }

// recNestingMax reaches a field such as rf.state.log.entries.
const recNestingMax = 2

// find returns the field of the first guess that has one. Within a guess the outermost field wins,
// and then the earliest pattern. So a message's term is `LeaderTerm`, and not `LastEntry.Term`.
func (names recNames) find(t reflect.Type) recField {
	return names.findIn(reflect.New(recPointee(t)))
}

func (names recNames) findIn(pointer reflect.Value) recField {
	fields := recFieldsIn(pointer)
	for _, guess := range names {
		for depth := 0; depth <= recNestingMax; depth++ {
			for _, pattern := range guess.patterns {
				for _, field := range fields {
					isNamed := pattern.MatchString(field.name) || pattern.MatchString(field.outer+field.name)
					if len(field.path) == depth+1 && (guess.isGiven || !field.isForeign) && isNamed && guess.fits(field.of) {
						return field.path
					}
				}
			}
		}
	}
	return nil
}

// recFound is a field of a struct. A nested one has two names: `snapshot.Index` is `index` and
// `snapshotindex`.
type recFound struct {
	path        recField
	outer, name string
	of          reflect.Type
	isForeign   bool
}

// recForeignField matches fields of a Raft that do not hold its present state.
var recForeignField = regexp.MustCompile(`pending|waiting|cachedsnap|args?$|msg$`)

// recNotStudents matches the types of the course and of the recorder that share the student's package.
var recNotStudents = regexp.MustCompile(`^(Persister$|rec[A-Z])`)

// recFieldsIn lists the fields of a struct, and those of the student's structs within it.
func recFieldsIn(pointer reflect.Value) (all []recFound) {
	root := pointer.Type().Elem()
	module := strings.SplitAfter(root.PkgPath(), "/")[0]
	var visit func(reflect.Value, recFound)
	visit = func(v reflect.Value, outer recFound) {
		for i := 0; v.Kind() == reflect.Struct && i < v.NumField(); i++ {
			name, inner := recPlainName(v.Type().Field(i).Name), v.Field(i)
			field := recFound{append(append(recField{}, outer.path...), i), outer.name, name, recPointee(inner.Type()), outer.isForeign}
			field.isForeign = field.isForeign || root.Name() == "Raft" && inner.Kind() != reflect.Chan && recForeignField.MatchString(name)
			all = append(all, field)
			if inner.Kind() == reflect.Interface && inner.Type().NumMethod() > 0 {
				inner = recIndirect(inner)
			} else {
				inner = recOrZero(inner)
			}
			if inner.IsValid() && len(field.path) <= recNestingMax && inner.Type() != root && !recNotStudents.MatchString(inner.Type().Name()) &&
				(inner.Type().Name() == "" || strings.HasPrefix(inner.Type().PkgPath(), module)) {
				visit(inner, field)
			}
		}
	}
	visit(pointer.Elem(), recFound{})
	return all
}

// recOrZero returns the value behind a pointer, and a zero value for nil.
func recOrZero(v reflect.Value) reflect.Value {
	if v.Kind() == reflect.Ptr && v.IsNil() {
		return reflect.New(v.Type().Elem()).Elem()
	}
	return reflect.Indirect(v)
}

// recIndirect returns the struct or value behind a pointer or an interface.
func recIndirect(v reflect.Value) reflect.Value {
	if v.Kind() == reflect.Interface && !v.IsNil() {
		v = recCopy(recExport(v).Elem())
	} else if v.Kind() == reflect.Interface {
		return reflect.Value{}
	}
	return reflect.Indirect(v)
}

func recPointee(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Ptr {
		return t.Elem()
	}
	return t
}

func recIs(kind reflect.Kind) func(reflect.Type) bool {
	return func(t reflect.Type) bool { return t.Kind() == kind }
}

func recIsLock(t reflect.Type) bool { return t.Name() == "recMutex" }

func recIsNumber(t reflect.Type) bool {
	isAtomic := t.PkgPath() == "sync/atomic" && (strings.HasPrefix(t.Name(), "Int") || strings.HasPrefix(t.Name(), "Uint"))
	return isAtomic || t.Kind() >= reflect.Int && t.Kind() <= reflect.Uint64
}

func recIsConstant(t reflect.Type) bool { return recIsNumber(t) || t.Kind() == reflect.String }

func recIsLog(t reflect.Type) bool {
	return t.Kind() == reflect.Slice && recEntryTermNames.find(t.Elem()) != nil
}

func recIsApplyChannel(t reflect.Type) bool {
	return t.Kind() == reflect.Chan && t.Elem().Name() == "ApplyMsg"
}

// in returns the field of v. The result is not valid if the field is missing or behind nil.
func (f recField) in(v reflect.Value) reflect.Value {
	if f == nil {
		return reflect.Value{}
	}
	for _, i := range f {
		if v = recIndirect(v); v.Kind() == reflect.Struct && i < v.NumField() {
			v = v.Field(i)
		} else {
			return reflect.Value{}
		}
	}
	return reflect.Indirect(v)
}

// number returns the field of v, or -1. It loads atomically, as some Rafts store without the lock.
func (f recField) number(v reflect.Value) int64 {
	if v = f.in(v); v.Kind() == reflect.Struct {
		v = v.FieldByName("v") // of atomic.Int64 and its like
	}
	switch v.Kind() {
	case reflect.Int32, reflect.Uint32:
		return int64(atomic.LoadInt32((*int32)(unsafe.Pointer(v.UnsafeAddr()))))
	case reflect.Int64, reflect.Uint64:
		return atomic.LoadInt64((*int64)(unsafe.Pointer(v.UnsafeAddr())))
	case reflect.Int, reflect.Int8, reflect.Int16:
		return v.Int()
	case reflect.Uint, reflect.Uint8, reflect.Uint16:
		return int64(v.Uint())
	}
	return -1
}

func (f recField) value(v reflect.Value) interface{} {
	if v = f.in(v); v.IsValid() {
		return recExport(v).Interface()
	}
	return nil
}

// recExport makes a private field readable and writable.
func recExport(v reflect.Value) reflect.Value {
	return reflect.NewAt(v.Type(), unsafe.Pointer(v.UnsafeAddr())).Elem()
}

func recCopy(v reflect.Value) reflect.Value {
	addressable := reflect.New(v.Type()).Elem()
	addressable.Set(v)
	return addressable
}
