package stalltest

import (
	"strings"
	"testing"
)

// The messages of the failed elections are still in flight when the longer timeout lets a leader win.
func TestRepairedClusterIsNotCalledStalled(t *testing.T) {
	u := newUser(t, fewEvents)
	u.enter("CLUSTER NODES 3 REPLICAS 3 SEED 37 / SET protocol percolator / SET sync 50ms")
	u.enter("holder: BEGIN / holder: LOCK mia / waiter: PUT mia 3")
	u.enter("KILL n1 / CLOCK n2 RATE 1000% / DELAY n3 n2 200ms / DELAY n2 n3 3s")
	u.enter("b: MSET bob 2 mia 2 zoe 2 / a: PUT bob 2 / a: PUT bob 2 / RECOVER ALL")
	u.enter("b: AUTO OFF / b: MSET bob 3 mia 3 / RUN / AUTO ON / c: PUT mia 1 / AWAIT waiter / AWAIT c")
	u.enter("reader: GET bob1 / SET election 1m6.5s / reader: GET bob1")
	if _, text := u.enter("reader: GET mia1"); u.numStalls == 0 || strings.Contains(text, stallNote) {
		u.fail("want a stall, but not in the last statement")
	}
}
