package builtin

import (
	"math"
	"math/big"
	"math/rand/v2"
	"slices"
	"testing"

	"conclave/sql/types"
)

// Sums, minima and maxima of integers near every bound of 64 bits agree with math/big. A sum that must
// be a bigint fails if it does not fit.
func TestAggregatesOfLargeIntegers(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	bounds := []int64{0, math.MaxInt64, math.MinInt64, math.MaxInt64 / 2, math.MinInt64 / 2, 1 << 61, -1 << 61}
	for range 3000 {
		var sum, least, most Accumulator
		var list []int64
		want := new(big.Int)
		for range 1 + random.IntN(5) {
			n := bounds[random.IntN(len(bounds))] + random.Int64N(5) - 2
			list, want = append(list, n), want.Add(want, big.NewInt(n))
			for name, a := range map[string]*Accumulator{"sum": &sum, "min": &least, "max": &most} {
				if err := a.Add(nil, name, types.Numeric, []value{types.OfInt(n)}); err != nil {
					t.Fatal(name, list, err)
				}
			}
		}
		if got, err := sum.Result(nil, "sum", types.Of(types.Numeric)); err != nil || got.Text(nil) != want.String() {
			t.Fatalf("the sum of %d is %v, %v; want %v", list, got, err, want)
		}
		got, err := sum.Result(nil, "sum", types.Of(types.Int))
		if (err == nil) != want.IsInt64() || err == nil && got.N != want.Int64() {
			t.Fatalf("the sum of %d as a bigint is %v, %v; want %v", list, got, err, want)
		}
		low, _ := least.Result(nil, "min", types.Of(types.Int))
		high, _ := most.Result(nil, "max", types.Of(types.Int))
		if low.N != slices.Min(list) || high.N != slices.Max(list) {
			t.Fatalf("%d has the minimum %v and the maximum %v", list, low, high)
		}
	}
}
