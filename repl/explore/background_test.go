package explore

import (
	"strings"
	"testing"
)

func TestBackgroundWork(t *testing.T) {
	for name, c := range map[string]struct{ script, want, never string }{
		"a timer races with its client": {
			"PUT a free\nann: CPUT a free held; AFTER 30s CPUT a held free; CPUT a held ann",
			"ann CPUT a held ann ann, CONDITION_FAILED", "ann CPUT a free held"},
		"a timer fires only after its AFTER": {"ann: PUT a 1; AFTER 1s GET a; PUT a 2",
			"GET a 1, 2", "NIL"},
		"a service reacts once": {"WHEN c PREFIX in DO INCR total\nann: PUT in 1\nbob: GET total",
			"GET total 1, NIL", " 2,"},
		"a deadline races with SAGA END": {
			"CLUSTER NODES 1\nann: SAGA s TIMEOUT 30s; DO INCR a UNDO INCR a -1; SAGA END; GET a",
			"SAGA END committed, NO_TXN", "GET a -1"},
		"a saga is taken over": {"CLUSTER NODES 1\nann: SAGA s; DO INCR a\nbob: KILL ann; SAGA s",
			"cancelled", " 2,"},
	} {
		r := mustExplore(t, c.script, Options{})
		text := strings.Join(strings.Fields(r.Text()), " ")
		if !r.Whole || r.Wrong != "" || !strings.Contains(text, c.want) ||
			strings.Contains(text, c.never) {
			t.Errorf("%s:\n%s", name, r.Text())
		}
	}
}
