package screen

import "testing"

func TestShortenMargin(t *testing.T) {
	for _, c := range []struct {
		text  string
		width int
		want  string
	}{
		{"main T1", 7, "main T1"},
		{"main T1", 6, "T1"},
		{"… 42 more", 6, "+42"},
		{"[main T1]", 9, "[main T1]"},
		{"[main T1]", 8, "[T1]"},
		{"[↑ 3 above]", 6, "[↑]"},
		{"[diagram]", 6, ""},
	} {
		if got := shortenMargin(c.text, c.width); got != c.want {
			t.Errorf("%q in %d columns is %q, want %q", c.text, c.width, got, c.want)
		}
	}
}
