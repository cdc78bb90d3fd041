package stmt

import (
	"testing"

	"conclave/repl/lang"
)

func TestPrefixEnd(t *testing.T) {
	for _, c := range [][2]string{
		{"a", "b"}, {"", ""}, {"a\xff", "b"}, {"\xff\xff", ""}, {"az", "a{"},
	} {
		if _, got := Bounds(lang.Span{IsPrefix: true, Prefix: c[0]}); got != c[1] {
			t.Errorf("after %q comes %q, want %q", c[0], got, c[1])
		}
	}
}
