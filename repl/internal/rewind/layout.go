package rewind

import (
	"reflect"
	"unsafe"

	"conclave/engine"
)

const wordSize = unsafe.Sizeof(uintptr(0))

// layout describes where the pointers in a type are, and what they point to.
type layout struct {
	size      uintptr
	links     []link
	linkAt    []uint32 // per word: the link to follow when it changes, from 1; 0 for none
	isPointer []bool   // per word
}

// link is a field of a value that refers to other memory.
type link struct {
	offset uintptr
	kind   reflect.Kind
	typ    reflect.Type
	elem   *layout // for a pointer or a slice
}

// layouts caches the layouts of the types seen so far.
type layouts struct {
	byType  map[reflect.Type]*layout
	dynamic map[unsafe.Pointer]*link // the results of dataLink, by an interface's type word
}

func (ls *layouts) of(t reflect.Type) *layout {
	if known := ls.byType[t]; known != nil {
		return known
	}
	words := (t.Size() + wordSize - 1) / wordSize
	lay := &layout{size: t.Size(), linkAt: make([]uint32, words), isPointer: make([]bool, words)}
	ls.byType[t] = lay // before its fields, because types can be recursive
	ls.add(lay, t, 0)
	return lay
}

// add adds the links of a field of type t at the given offset.
func (ls *layouts) add(lay *layout, t reflect.Type, offset uintptr) {
	l := link{offset: offset, kind: t.Kind(), typ: t}
	first := offset / wordSize
	switch t.Kind() {
	case reflect.Struct:
		owner, pointee := engine.Pointee()
		for i := range t.NumField() {
			field := t.Field(i)
			if field.Type.Kind() == reflect.UnsafePointer && t == reflect.TypeOf(owner).Elem() {
				field.Type = reflect.TypeOf(pointee)
			}
			ls.add(lay, field.Type, offset+field.Offset)
		}
		return
	case reflect.Array:
		for i := range t.Len() {
			ls.add(lay, t.Elem(), offset+uintptr(i)*t.Elem().Size())
		}
		return
	case reflect.Pointer:
		l.elem = ls.of(t.Elem())
	case reflect.Slice:
		l.elem = ls.of(t.Elem())
		// A slice's third word is its capacity, and a larger one exposes more memory.
		lay.linkAt[first+2] = uint32(len(lay.links) + 1)
	case reflect.Interface:
		// An interface is two pointers: its type and its data.
		lay.linkAt[first+1], lay.isPointer[first+1] = uint32(len(lay.links)+1), true
	case reflect.String, reflect.Map, reflect.Func, reflect.Chan, reflect.UnsafePointer: // no elem
	default:
		return
	}
	lay.links = append(lay.links, l)
	lay.linkAt[first], lay.isPointer[first] = uint32(len(lay.links)), true
}

// dataLink returns the link that describes the data word of the non-nil interface value at p. l is
// the link of the interface itself.
func (ls *layouts) dataLink(l *link, p unsafe.Pointer) *link {
	typeWord := *(*unsafe.Pointer)(p)
	data := ls.dynamic[typeWord]
	if data == nil {
		t := reflect.NewAt(l.typ, p).Elem().Elem().Type()
		switch lay := ls.of(t); {
		case !storedDirectly(t):
			data = &link{kind: reflect.Pointer, elem: lay}
		case len(lay.links) > 0:
			data = &lay.links[0]
		default: // New was told to exclude the type
			data = &link{kind: reflect.UnsafePointer}
		}
		ls.dynamic[typeWord] = data
	}
	return data
}

// storedDirectly reports whether an interface stores a value of type t in its data word, instead of
// a pointer to the value. The compiler's rule differs between Go versions, so this function probes
// it: for the zero value the data word is nil only if it is the value itself.
func storedDirectly(t reflect.Type) bool {
	if t.Size() != wordSize {
		return false
	}
	zero := reflect.Zero(t).Interface()
	return (*[2]unsafe.Pointer)(unsafe.Pointer(&zero))[1] == nil
}
