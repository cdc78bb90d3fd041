// Package sorting has the sorting functions of package slices, as calls of package sort.
//
// Go compiles a generic sort again in each package that calls it, and for each type of element.
// Package sort is compiled once, but it allocates and runs more slowly. So code that sorts for each
// transaction or row uses package slices, and other code uses this one.
package sorting

import (
	"cmp"
	"sort"
)

// Sort sorts s in ascending order.
func Sort[E cmp.Ordered](s []E) {
	sort.Slice(s, func(i, j int) bool { return cmp.Less(s[i], s[j]) })
}

// SortFunc sorts s like slices.SortFunc.
func SortFunc[E any](s []E, compare func(a, b E) int) {
	sort.Slice(s, func(i, j int) bool { return compare(s[i], s[j]) < 0 })
}

// SortStableFunc is like SortFunc, but keeps the order of equal elements.
func SortStableFunc[E any](s []E, compare func(a, b E) int) {
	sort.SliceStable(s, func(i, j int) bool { return compare(s[i], s[j]) < 0 })
}

// Sorted returns a sorted copy of s, which is nil if s is empty.
func Sorted[E cmp.Ordered](s []E) []E {
	sorted := append([]E(nil), s...)
	Sort(sorted)
	return sorted
}

// Keys returns the sorted keys of m, or nil if it has none.
func Keys[K cmp.Ordered, V any](m map[K]V) []K {
	if len(m) == 0 {
		return nil
	}
	keys := make([]K, 0, len(m))
	for key := range m {
		keys = append(keys, key)
	}
	Sort(keys)
	return keys
}
