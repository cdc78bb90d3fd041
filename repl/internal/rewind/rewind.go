package rewind

import (
	"reflect"
	"slices"
	"unsafe"
)

// Tape tracks all memory reachable from a root, and holds a snapshot of its contents. The memory is
// divided into regions, each the target of one pointer or slice. A layout says where the pointers
// (links) in a type are.
type Tape struct {
	layouts   layouts
	regions   []region
	pieces    pieces
	index     index
	saved     byteStack // the saved contents of the regions
	maps      []trackedMap
	knownMaps map[unsafe.Pointer]bool // the addresses of the maps in maps

	initial   *Step // keeps alive the memory that New found
	step      *Step // the step being recorded
	scratch   []change
	freeSteps []*Step // returned by Free
}

// Step is the difference between two consecutive snapshots.
type Step struct {
	changes   []change
	newSpans  []span // newly reachable memory; Undo leaves its contents as they are
	maps      []mapChange
	newMaps   []trackedMap
	keepAlive []unsafe.Pointer // untracked memory that a restored pointer may refer to
}

// change is a modified word.
type change struct {
	region, offset uint32
	xor            uintptr // the old value XOR the new value
}

// New takes a snapshot of everything reachable from the pointer root. Each element of exclude is a
// pointer, and values of the type that it points to are neither saved nor traversed.
func New(root any, exclude ...any) *Tape {
	t := &Tape{
		layouts: layouts{map[reflect.Type]*layout{}, map[unsafe.Pointer]*link{}},
		index:   index{heads: make([]int32, initialBuckets)}, knownMaps: map[unsafe.Pointer]bool{},
	}
	for _, p := range exclude {
		// An empty layout has no bytes to save and no pointers to follow.
		t.layouts.byType[reflect.TypeOf(p).Elem()] = &layout{}
	}
	v := reflect.ValueOf(root)
	t.step = new(Step)
	t.track(v.UnsafePointer(), t.layouts.of(v.Type().Elem()), 1)
	t.trackReachable(0)
	t.initial = t.step
	return t
}

// Back restores the last snapshot.
func (t *Tape) Back() {
	t.scratch = t.pieces.appendChanges(t.scratch[:0], t.regions)
	for _, c := range t.scratch {
		t.regions[c.region].restore(uintptr(c.offset))
	}
	for i := range t.maps {
		t.maps[i].restore()
	}
}

// Step takes a new snapshot and returns its difference from the previous one.
func (t *Tape) Step() *Step {
	if last := len(t.freeSteps) - 1; last >= 0 {
		t.step, t.freeSteps = t.freeSteps[last], t.freeSteps[:last]
	} else {
		t.step = new(Step)
	}
	s, regions, maps := t.step, len(t.regions), len(t.maps)
	changes := t.pieces.appendChanges(s.changes[:0], t.regions)
	*s = Step{changes, s.newSpans[:0], s.maps[:0], s.newMaps[:0], s.keepAlive[:0]}
	for _, c := range s.changes {
		t.recordChange(c)
	}
	for i := range maps {
		t.recordMapChange(i)
	}
	t.trackReachable(regions)
	for i := regions; i < len(t.regions); i++ {
		s.newSpans = append(s.newSpans, t.regions[i].span)
	}
	return s
}

// recordChange updates the saved copy of a changed word, and tracks the memory it now points to.
func (t *Tape) recordChange(c change) {
	r, o := &t.regions[c.region], uintptr(c.offset)
	*(*uintptr)(unsafe.Add(r.saved, o)) ^= c.xor
	if lay := r.layout; len(lay.links) > 0 {
		in := r.offsetInValue(o)
		if k := lay.linkAt[in/wordSize]; k > 0 {
			t.follow(&lay.links[k-1], unsafe.Add(r.live, o-in))
		}
	}
}

// Free recycles a step that is no longer needed.
func (t *Tape) Free(s *Step) { t.freeSteps = append(t.freeSteps, s) }

// Undo reverts s, which must be the last step taken or redone. Memory must be unchanged since the
// last snapshot.
func (t *Tape) Undo(s *Step) {
	for range s.newSpans {
		t.drop()
	}
	t.pieces.truncate(len(t.regions))
	t.toggle(s)
	for i := range s.maps {
		t.maps[s.maps[i].at].set(s.maps[i].old)
	}
	for i := range s.newMaps {
		delete(t.knownMaps, s.newMaps[i].live.UnsafePointer())
	}
	t.maps = t.maps[:len(t.maps)-len(s.newMaps)]
}

// Redo reapplies s in the state to which Undo returned from it.
func (t *Tape) Redo(s *Step) {
	t.toggle(s)
	for _, p := range s.newSpans {
		t.add(p)
	}
	for _, m := range s.newMaps {
		t.maps, t.knownMaps[m.live.UnsafePointer()] = append(t.maps, m), true
	}
	for i := range s.maps {
		t.maps[s.maps[i].at].set(s.maps[i].new)
	}
}

// toggle flips the bits that s changed, which undoes or redoes its changes.
func (t *Tape) toggle(s *Step) {
	for i := range s.changes {
		c := &s.changes[i]
		r, o := &t.regions[c.region], uintptr(c.offset)
		*(*uintptr)(unsafe.Add(r.saved, o)) ^= c.xor // saved is padded to whole words
		r.restore(o)
	}
}

// add saves the contents of p as a new region.
func (t *Tape) add(p span) {
	saved := t.saved.push(p.size)
	copy(bytesAt(saved, p.size), bytesAt(p.live, p.size))
	if len(t.regions) == cap(t.regions) {
		t.regions = slices.Grow(t.regions, len(t.regions))
	}
	t.regions = append(t.regions, region{p, saved})
	t.index.push(t.regions)
	t.pieces.push(&t.regions[len(t.regions)-1], len(t.regions)-1)
}

// drop removes the last region.
func (t *Tape) drop() {
	last := len(t.regions) - 1
	t.index.pop(&t.regions[last])
	t.saved.pop(t.regions[last].size)
	t.regions = t.regions[:last]
}

// track starts tracking n values at p, unless they are tracked already.
func (t *Tape) track(p unsafe.Pointer, lay *layout, n int) {
	if size := lay.size * uintptr(n); size == 0 {
		t.step.keepAlive = append(t.step.keepAlive, p)
	} else if !t.index.contains(t.regions, uintptr(p), size) {
		t.add(span{p, lay, size})
	}
}

// trackReachable tracks all memory reachable from region i and the later ones.
func (t *Tape) trackReachable(i int) {
	for ; i < len(t.regions); i++ {
		p := t.regions[i].span
		links := p.layout.links
		for o := uintptr(0); o < p.size && len(links) > 0; o += p.layout.size {
			at := unsafe.Add(p.live, o)
			for k := range links {
				if *(*unsafe.Pointer)(unsafe.Add(at, links[k].offset)) != nil {
					t.follow(&links[k], at)
				}
			}
		}
	}
}

// follow tracks the memory that link l of the value at p refers to.
func (t *Tape) follow(l *link, p unsafe.Pointer) {
	p = unsafe.Add(p, l.offset)
	to := *(*unsafe.Pointer)(p)
	if to == nil {
		return
	}
	switch l.kind {
	case reflect.Pointer:
		t.track(to, l.elem, 1)
	case reflect.Slice:
		t.track(to, l.elem, cap(*(*[]struct{})(p)))
	case reflect.Interface:
		t.follow(t.layouts.dataLink(l, p), unsafe.Add(p, wordSize))
	case reflect.Map:
		t.trackMap(l.typ, to)
	default:
		t.step.keepAlive = append(t.step.keepAlive, to)
	}
}
