// Package lazymap writes to maps that stay nil until their first entry, so that a statement or a
// transaction allocates only the maps that it uses.
package lazymap

// Set sets (*m)[key] to value. It makes the map if that is nil.
func Set[K comparable, V any](m *map[K]V, key K, value V) {
	if *m == nil {
		*m = map[K]V{}
	}
	(*m)[key] = value
}
