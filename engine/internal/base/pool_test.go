package base

import (
	"testing"

	"pgregory.net/rapid"
)

// New returns only zeroed structs that are neither in use nor freed since the last Recycle.
func TestPoolReusesOnlyRecycledStructs(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var pool Pool[int]
		var live, freed []*int
		inUse := map[*int]bool{}
		t.Repeat(map[string]func(*rapid.T){
			"new": func(t *rapid.T) {
				p := pool.New()
				if *p != 0 || inUse[p] {
					t.Fatalf("New returned a struct with value %d, in use: %v", *p, inUse[p])
				}
				*p, inUse[p] = 1, true
				live = append(live, p)
			},
			"free": func(t *rapid.T) {
				if len(live) > 0 {
					last := len(live) - 1
					pool.Free(live[last])
					live, freed = live[:last], append(freed, live[last])
				}
			},
			"recycle": func(t *rapid.T) {
				pool.Recycle()
				for _, p := range freed {
					delete(inUse, p)
				}
				freed = nil
			},
		})
	})
}
