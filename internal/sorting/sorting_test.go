package sorting

import (
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
)

// Each function is compared with its counterpart in package slices, on lists with many ties.
func TestAgreesWithSlices(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	byTens := func(a, b int) int { return a/10 - b/10 }
	for size := range 100 {
		var list []int
		set := map[int]bool{}
		for range size {
			n := random.IntN(100)
			list, set[n] = append(list, n), true
		}
		check := func(name string, got, want []int) {
			if !reflect.DeepEqual(got, want) {
				t.Fatalf("%s of %v is %#v, want %#v", name, list, got, want)
			}
		}
		original := slices.Clone(list)
		check("Sorted", Sorted(list), slices.Sorted(slices.Values(original)))
		check("the argument of Sorted", list, original)
		check("Keys", Keys(set), slices.Sorted(maps.Keys(set)))

		stable := slices.Clone(list)
		SortStableFunc(stable, byTens)
		check("SortStableFunc", stable, slices.SortedStableFunc(slices.Values(list), byTens))

		descending := func(a, b int) int { return b - a }
		SortFunc(original, descending)
		check("SortFunc", original, slices.SortedFunc(slices.Values(list), descending))
	}
}
