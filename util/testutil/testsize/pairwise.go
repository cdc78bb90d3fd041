package testsize

// pair is two choices of a case, with their positions.
type pair struct {
	i, j int
	a, b any
}

// Pairwise returns few cases in which any two choices occur together that do so in some case. If
// tests are exhaustive, it returns all cases. The choices of a case must be comparable.
func Pairwise[T any](cases []T, choices func(T) []any) (chosen []T) {
	if IsExhaustive() || len(cases) == 0 {
		return cases
	}
	covered := map[pair]bool{}
	// The choice is greedy: cases that add more pairs are taken first.
	for want := len(newPairs(choices(cases[0]), covered)); want > 0; want-- {
		for _, c := range cases {
			pairs := newPairs(choices(c), covered)
			if len(pairs) < want {
				continue
			}
			chosen = append(chosen, c)
			for _, p := range pairs {
				covered[p] = true
			}
		}
	}
	return chosen
}

func newPairs(choices []any, covered map[pair]bool) (pairs []pair) {
	for j, b := range choices {
		for i, a := range choices[:j] {
			if p := (pair{i, j, a, b}); !covered[p] {
				pairs = append(pairs, p)
			}
		}
	}
	return pairs
}
