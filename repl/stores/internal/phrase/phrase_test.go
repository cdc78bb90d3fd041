package phrase

import "testing"

func TestPhrases(t *testing.T) {
	for _, c := range [][2]string{
		{Count(1, "key"), "1 key"},
		{Count(int64(1234567), "key"), "1,234,567 keys"},
		{Who([]string{"a"}, "is", "are"), "a is"},
		{Who([]string{"a", "b", "c"}, "is", "are"), "a, b and c are"},
		{Cut("日本語", 6), "日本語"},
		{Cut("日本語", 5), "日本…"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %q, want %q", c[0], c[1])
		}
	}
}
