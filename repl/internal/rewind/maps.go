package rewind

import (
	"reflect"
	"unsafe"
)

// A Tape saves and restores memory byte by byte, but the inside of a Go map belongs to the runtime.
// Maps are therefore saved as lists of entries, and restored through package reflect.

// trackedMap is a map with its entries at the last snapshot.
type trackedMap struct {
	live  reflect.Value
	saved []entry
}

type entry struct{ key, value reflect.Value }

// mapChange holds the entries of the map Tape.maps[at] before and after a Step.
type mapChange struct {
	at       int
	old, new []entry
}

func (t *Tape) trackMap(typ reflect.Type, p unsafe.Pointer) {
	if t.knownMaps[p] {
		return
	}
	t.knownMaps[p] = true
	m := trackedMap{live: reflect.NewAt(typ, unsafe.Pointer(&p)).Elem()}
	at := len(t.maps)
	t.maps = append(t.maps, m)
	m.saved = t.entries(&m) // may append to t.maps
	t.maps[at] = m
	t.step.newMaps = append(t.step.newMaps, t.maps[at])
}

// entries returns the entries of m, and tracks the memory reachable from them.
func (t *Tape) entries(m *trackedMap) (list []entry) {
	for i := m.live.MapRange(); i.Next(); {
		e := entry{i.Key(), i.Value()}
		for _, v := range []reflect.Value{e.key, e.value} {
			lay := t.layouts.of(v.Type())
			if len(lay.links) == 0 {
				continue
			}
			// A map's entries have no address, so follow the pointers of a copy.
			box := reflect.New(v.Type())
			box.Elem().Set(v)
			for k := range lay.links {
				t.follow(&lay.links[k], box.UnsafePointer())
			}
		}
		list = append(list, e)
	}
	return list
}

func (m *trackedMap) unchanged() bool {
	if m.live.Len() != len(m.saved) {
		return false
	}
	for _, e := range m.saved {
		if now := m.live.MapIndex(e.key); !now.IsValid() || !sameBits(now, e.value) {
			return false
		}
	}
	return true
}

func (m *trackedMap) restore() {
	if !m.unchanged() {
		m.set(m.saved)
	}
}

func (m *trackedMap) set(to []entry) {
	m.live.Clear()
	for _, e := range to {
		m.live.SetMapIndex(e.key, e.value)
	}
	m.saved = to
}

func (t *Tape) recordMapChange(i int) {
	if m := &t.maps[i]; !m.unchanged() {
		old, now := m.saved, t.entries(m)
		t.maps[i].saved = now
		t.step.maps = append(t.step.maps, mapChange{i, old, now})
	}
}

// sameBits reports whether a and b are identical. Unlike ==, it accepts slices and functions.
func sameBits(a, b reflect.Value) bool {
	if k := a.Kind(); k <= reflect.Uintptr || k == reflect.Pointer || k == reflect.String {
		return a.Equal(b)
	}
	bits := func(v reflect.Value) string {
		box := reflect.New(v.Type())
		box.Elem().Set(v)
		return unsafe.String((*byte)(box.UnsafePointer()), v.Type().Size())
	}
	return bits(a) == bits(b)
}
