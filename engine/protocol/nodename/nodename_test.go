package nodename

import (
	"slices"
	"strings"
	"testing"
)

func TestNameAndNumberAreInverse(t *testing.T) {
	names := New("zurich", "", "Évry", "a", "")
	want := []string{"zurich", "n2", "Évry", "a", "n5"}
	for i, name := range want {
		if got := names.Name(i + 1); got != name || names.Number(name) != i+1 {
			t.Errorf("node %d is %q, and %q is node %d", i+1, got, name, names.Number(name))
		}
	}
	if names.Len() != 4 || names.Name(100) != "n100" {
		t.Errorf("the length is %d, and node 100 is %q", names.Len(), names.Name(100))
	}
	sorted := slices.SortedFunc(slices.Values([]string{"n10", "a", "n5", "Évry", "n2", "zurich"}), names.Compare)
	if got := strings.Join(sorted, " "); got != "zurich n2 Évry a n5 n10" {
		t.Errorf("the order is %s", got)
	}
}

func TestNumber(t *testing.T) {
	names := New("", "Paris")
	for word, want := range map[string]int{
		"PARIS": 2, "n2": 2, "n1": 1, "n77": 77,
		"": 0, "n": 0, "n0": 0, "n02": 0, "n+2": 0, "n2x": 0, "Par": 0, "r2": 0, "n99999999999999999999": 0,
	} {
		if got := names.Number(word); got != want {
			t.Errorf("%q is node %d, want %d", word, got, want)
		}
	}
	if New("", "") != "" {
		t.Error("a table without names is not the zero value")
	}
}
