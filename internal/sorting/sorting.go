// Package sorting sorts slices as package slices does, but shares one compiled sort among all
// callers.
//
// The compiler builds a generic sort of package slices again in every package that calls it, and
// for every element type. These functions call package sort instead, which swaps by reflection.
// That is slower and allocates, so the engine and the loops over rows use package slices.
package sorting

import (
	"cmp"
	"sort"
)

// Sort sorts s in ascending order.
func Sort[E cmp.Ordered](s []E) {
	sort.Slice(s, func(i, j int) bool { return cmp.Less(s[i], s[j]) })
}

// SortFunc sorts s by compare, which returns a negative number if a comes before b.
func SortFunc[E any](s []E, compare func(a, b E) int) {
	sort.Slice(s, func(i, j int) bool { return compare(s[i], s[j]) < 0 })
}

// SortStableFunc is like SortFunc, but keeps the order of equal elements.
func SortStableFunc[E any](s []E, compare func(a, b E) int) {
	sort.SliceStable(s, func(i, j int) bool { return compare(s[i], s[j]) < 0 })
}

// Sorted returns a sorted copy of s, or nil if s is empty.
func Sorted[E cmp.Ordered](s []E) []E {
	sorted := append([]E(nil), s...)
	Sort(sorted)
	return sorted
}

// Keys returns the keys of m in ascending order, or nil if m is empty.
func Keys[K cmp.Ordered, V any](m map[K]V) (keys []K) {
	for key := range m {
		keys = append(keys, key)
	}
	Sort(keys)
	return keys
}
