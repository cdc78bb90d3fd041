package explore

import (
	"strings"
	"testing"

	"conclave/util/testutil/testsize"
)

// lockingSkew is write skew under two-phase locking, which deadlocks in some interleavings.
const lockingSkew = "CLUSTER NODES 2\nSET mode locking\n" +
	"alice: BEGIN; GET bob; PUT zoe 0; COMMIT\ncarol: BEGIN ON n2; GET zoe; PUT bob 0; COMMIT\n" +
	"CHECK SERIALIZABLE\n"

// Under each policy every interleaving ends and is serializable, and one aborts a transaction.
func TestTwoPhaseLocking(t *testing.T) {
	testsize.NeedFull(t)
	for _, policy := range []string{"wait-die", "wound-wait"} {
		r := mustExplore(t, "SET deadlock "+policy+"\n"+lockingSkew, Options{})
		if text := r.Text(); r.Wrong != "" || !r.Whole || !strings.Contains(text, "ok, DEADLOCK") {
			t.Errorf("%s:\n%s", policy, text)
		}
	}
}
