package settings

import (
	"testing"

	"conclave/repl/lang"
)

// SET dialect resets isolation and mode, so the order of the statements matters.
func TestDiffAcrossDialects(t *testing.T) {
	var all []Settings
	for _, dialect := range []Dialect{Conclave, Postgres} {
		for _, isolation := range isolations {
			for _, mode := range []lang.Mode{lang.Optimistic, lang.Pessimistic, lang.TwoPhaseLocking} {
				s := Default()
				s.Dialect, s.Isolation, s.Mode = dialect, isolation.name, mode
				all = append(all, s)
			}
		}
	}
	describe := func(s Settings) []any { return []any{s.Dialect, s.Isolation, s.Mode} }
	for _, from := range all {
		for _, to := range all {
			got := from
			for _, st := range Diff(from, to) {
				got.Apply(st.Node.(lang.Set))
			}
			if got != to {
				t.Fatalf("from %v: got %v, want %v", describe(from), describe(got), describe(to))
			}
		}
	}
}
