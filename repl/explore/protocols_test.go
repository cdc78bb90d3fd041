package explore

import (
	"strings"
	"testing"

	"conclave/util/testutil/testsize"
)

// The model checker finds the known weakness of each protocol, and no other.
func TestProtocolWeaknesses(t *testing.T) {
	testsize.NeedFull(t)
	for _, c := range []struct {
		protocol        string
		o               Options
		blocked, splits bool
	}{
		{"none", Options{Crashes: 1}, false, true},
		{"two-phase", Options{Crashes: 1}, true, false},
		{"basic", Options{Crashes: 1}, true, false},
		{"basic", Options{Drops: 2}, false, false},
		{"three-phase", Options{Crashes: 1}, false, false},
		{"three-phase", Options{Drops: 2}, false, true},
	} {
		script := "SET protocol " + c.protocol + "\nalice: BEGIN ON n1; PUT kim 1; PUT zoe 1; COMMIT"
		r := mustExplore(t, script, c.o)
		if r.blocked > 0 != c.blocked || strings.HasPrefix(r.Wrong, "atomicity") != c.splits ||
			r.Whole == c.splits {
			t.Errorf("%s, %+v:\n%s", c.protocol, c.o, r.Text())
		}
	}
}
