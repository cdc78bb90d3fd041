package testsize

import "testing"

func TestPairwise(t *testing.T) {
	const n = 5
	var product [][]any
	for i := range n * n * n {
		product = append(product, []any{i % n, i / n % n, i / n / n})
	}
	choices := func(c []any) []any { return c }

	t.Setenv("CONCLAVE_FULL_TESTS", "1")
	chosen := Pairwise(product, choices)
	seen := map[[3]any]bool{}
	for _, c := range chosen {
		for omitted := range c {
			two := [3]any(c)
			two[omitted] = nil
			seen[two] = true
		}
	}
	if len(seen) != 3*n*n || len(chosen) > 2*n*n {
		t.Errorf("%d cases cover %d of %d pairs", len(chosen), len(seen), 3*n*n)
	}

	t.Setenv("CONCLAVE_FULL_TESTS", "exhaustive")
	if got := len(Pairwise(product, choices)); got != len(product) {
		t.Errorf("an exhaustive run has %d of %d cases", got, len(product))
	}
}
