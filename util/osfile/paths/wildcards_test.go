package paths

import (
	"os"
	"slices"
	"testing"
)

func TestExpandWildcards(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{"a.kv", "b[1].kv", "._a.kv", "C.KV"} {
		if err := os.WriteFile(name, nil, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	got := ExpandWildcards([]string{"*.kv", "B[1].*", "*.csv", "SELECT * FROM t", "--", "*.kv"})
	want := []string{"C.KV", "a.kv", "b[1].kv", "b[1].kv", "*.csv", "SELECT * FROM t", "--", "*.kv"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
