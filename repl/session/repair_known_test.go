package session

import (
	"maps"
	"slices"
	"testing"
)

// badAdvice is a run of TestAdviceWorks in which the advice is known to fail.
type badAdvice struct {
	// failure is the error that the run must end with. Any other error, such as a repeated increment, is not excused.
	failure string
	reason  string
}

var statusNeedsOtherNode = badAdvice{
	"the repair has not settled the outcome",
	"WHY's repair does settle a one-phase commit, but STATUS cannot say so while another node is down",
}

// knownBadAdvice has the failures among the seeds of the exhaustive size. Each needs several faults at once.
var knownBadAdvice = map[uint64]badAdvice{
	15549: statusNeedsOtherNode,
	16202: statusNeedsOtherNode,
	28108: statusNeedsOtherNode,
	44588: statusNeedsOtherNode,
	53035: statusNeedsOtherNode,
	20238: {"a repair was possible", "REBALANCE is called hopeless because of a node that cannot restart, " +
		"but succeeds without that node after HEAL"},
	40609: {"a repair was possible", "a write is called hopeless because of a replica that a corrupt log has lost, " +
		"but succeeds once the directory's node has recovered"},
	36873: {"the advice loops", "WHY advises a wait for three-phase termination, although a participant has lost " +
		"its range with the tail of its log; BUSY rightly names RESOLVE"},
}

// The listed seeds run at every size, so that the list cannot outlive a correction.
func TestKnownBadAdviceStillFails(t *testing.T) {
	for _, seed := range slices.Sorted(maps.Keys(knownBadAdvice)) {
		known := knownBadAdvice[seed]
		_, transcript, err := followRandomAdvice(t, seed)
		switch {
		case err == nil:
			t.Errorf("seed %d passes, so remove it from knownBadAdvice (%s)", seed, known.reason)
		case err.Error() != known.failure:
			t.Errorf("seed %d: got %q, want %q\n%s", seed, err, known.failure, transcript)
		}
	}
}
