package keyspan

import "testing"

func TestDescribe(t *testing.T) {
	for _, test := range []struct{ lo, hi, want string }{
		{"room", "roon", "room*"},
		{"bank/s", "bank0", "bank/* from bank/s"},
		{"", "j", "before j"},
		{"j", "s", "from j, before s"},
		{"s", "", "from s"},
		{"", "", "all"},
		{"a", "a\x00", "a"},
	} {
		if got := Describe(test.lo, test.hi); got != test.want {
			t.Errorf("Describe(%q, %q) = %q, want %q", test.lo, test.hi, got, test.want)
		}
	}
}
