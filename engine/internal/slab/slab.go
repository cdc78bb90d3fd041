// Package slab is an arena allocator: it allocates structs consecutively from an array, and Reset
// frees them all at once. A transaction's small structs therefore occupy the same few cache lines
// as those of the previous transaction.
//
// The operations are functions, not methods; see "Compile time" in contributing.md.
package slab

import (
	"slices"
	"unsafe"

	"conclave/engine/internal/base"
)

// Slab allocates values of type T. The zero value is ready to use.
type Slab[T any] struct {
	all  []T
	used int
}

// maxBytes is the approximate maximum size of an array. Arrays start small, so that a rarely used
// slab costs little.
const maxBytes = 4 << 10

// New returns a pointer to a zero T.
func New[T any](s *Slab[T]) *T {
	if s.used == len(s.all) {
		grow(s)
	}
	p := &s.all[s.used]
	s.used++
	var zero T
	*p = zero
	return p
}

// Clone is like slices.Clone, but allocates from the slab if the list fits.
func Clone[T any](s *Slab[T], list []T) []T {
	if len(list) > len(s.all)-s.used {
		grow(s)
	}
	from, to := s.used, s.used+len(list)
	if from == to || to > len(s.all) {
		return slices.Clone(list)
	}
	s.used += copy(s.all[from:], list)
	return s.all[from:to:to]
}

// grow starts a new array. Pointers into the old one stay valid.
func grow[T any](s *Slab[T]) {
	var one T
	limit := max(1, maxBytes/int(unsafe.Sizeof(one)))
	s.all, s.used = make([]T, min(max(1, 2*len(s.all)), limit)), 0
}

// IsEmpty reports whether New has not been called since the last Reset.
func IsEmpty[T any](s *Slab[T]) bool { return s.used == 0 }

// Reset frees all structs, so that New reuses their memory.
func Reset[T any](s *Slab[T]) {
	if base.Poison {
		clear(s.all)
		s.all = nil
	}
	s.used = 0
}
