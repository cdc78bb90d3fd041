package sorting

import (
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
)

func TestAgreesWithSlices(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	descending := func(a, b int) int { return b - a }
	byTens := func(a, b int) int { return a/10 - b/10 }
	for length := range 60 {
		var input []int
		set := map[int]bool{}
		for range length {
			n := random.IntN(50)
			input = append(input, n)
			set[n] = true
		}
		check := func(name string, got, want []int) {
			t.Helper()
			if !reflect.DeepEqual(got, want) {
				t.Fatalf("%s of %v is %#v, want %#v", name, input, got, want)
			}
		}
		values := slices.Values(input)
		check("Keys", Keys(set), slices.Sorted(maps.Keys(set)))

		got := slices.Clone(input)
		check("Sorted", Sorted(got), slices.Sorted(values))
		check("the argument of Sorted", got, input)

		SortStableFunc(got, byTens)
		check("SortStableFunc", got, slices.SortedStableFunc(values, byTens))
		SortFunc(got, descending)
		check("SortFunc", got, slices.SortedFunc(values, descending))
	}
}
