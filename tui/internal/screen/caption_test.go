package screen

import (
	"strings"
	"testing"
)

// Prose is reflowed if it is too tall, but indented lines never are.
func TestWrapCaption(t *testing.T) {
	for _, c := range []struct {
		caption string
		h       int
		want    string
	}{
		{"one two|three", 2, "one two|three"},
		{"one two|three", 1, "one two three"},
		{"one|  WAL n1   # look|  SCAN|two|three", 2, "one|  WAL n1   # look|  SCAN|two three"},
		{"one|key   value|two|Try:|  SCAN", 1, "one|key   value|two|Try:|  SCAN"},
		{" 1| 2| 3| 4| 5| 6| 7| 8| 9| 10", 10, " 1| 2| 3| 4| 5| 6| 7| 8|… 2 more lines"},
		{"  a line that is much too wide", 1, "  a line that is mu…"},
	} {
		got := strings.Join(wrapCaption(strings.Split(c.caption, "|"), 20, c.h, 9), "|")
		if got != c.want {
			t.Errorf("wrapCaption(%q, height %d) = %q", c.caption, c.h, got)
		}
	}
	if got := wrapCaption(nil, 20, 1, 9); len(got) > 0 {
		t.Errorf("wrapCaption(nil) = %q", got)
	}
}
