package diagnosis_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/engine/safety"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/explain/why"
	"conclave/repl/whytest"
)

// A run is deterministic, so these tests try what the sentences of WHY claim.

func (k *checker) errorf(c commit, format string, args ...any) {
	k.t.Helper()
	answer := k.replay(c.script()).exec("WHY T1").Text
	k.t.Errorf("%s\nafter: %s\n%s", fmt.Sprintf(format, args...), strings.Join(c.script(), "; "), answer)
}

func (k *checker) accountOf(c commit) *why.Account {
	return why.Of(k.replay(c.script()).s.Cluster(), 1, nil)
}

// With only the faults that the first sentence names, the outcome is the same. Each of them is needed for that, or
// suffices alone.
func TestCauseMatters(t *testing.T) {
	forEachCommit(t, func(k *checker, c commit) {
		// A repair or a later crash would act on another state, once a fault is left out.
		c.sequel = "ADVANCE 3s"
		a := k.accountOf(c)
		_, causes, _ := strings.Cut(a.Summary, ", because ")
		causes, _, _ = strings.Cut(causes, ";")
		hasSameOutcome := func(other commit) bool {
			b := k.accountOf(other)
			return b.State == a.State && (a.State != txntrace.Committed || b.IsSettled == a.IsSettled)
		}
		if a.IsHarmed {
			whole := c
			whole.setup = withoutPattern.ReplaceAllString(c.setup, "SET without nothing")
			// Three-phase commit and a commit without a protocol can be partial with every rule.
			isAtomic := !strings.Contains(c.setup, "three-phase") && !strings.Contains(c.setup, "protocol none")
			if isAtomic && k.accountOf(whole).State == txntrace.Split {
				k.errorf(c, "the damage does not depend on the missing rule")
			}
			return
		}
		if a.State == txntrace.Committed && !strings.Contains(a.Summary, ", but ") {
			return
		}
		// Only the other fault has led the coordinator to an ABORT record, so the crash alone would hit another step.
		if strings.Contains(causes, " ABORT") && strings.Contains(causes, "crashed") {
			return
		}
		// An election is no cause, if it has only given the role of leader to a node that votes no.
		if strings.Contains(c.setup, "REPLICAS") && strings.Contains(causes, "voted no") {
			return
		}
		named := c.namedFaults(causes)
		// The causes of a doubt need not explain why no other node knows the outcome.
		staysInDoubt := a.State == txntrace.InDoubt && !k.accountOf(c.withFaults(named...)).IsSettled
		if !staysInDoubt && !hasSameOutcome(c.withFaults(named...)) {
			k.errorf(c, "the outcome differs with only %q", named)
			return
		}
		for i, fault := range named {
			others := slices.Delete(slices.Clone(named), i, i+1)
			if hasSameOutcome(c.withFaults(others...)) && !hasSameOutcome(c.withFaults(fault)) {
				k.errorf(c, "%s is not needed, and does not suffice", fault)
			}
		}
	})
}

var withoutPattern = regexp.MustCompile(`SET without [a-z-]+`)

func TestPromiseComesTrue(t *testing.T) {
	forEachCommitAndLateFault(t, func(k *checker, c commit) { k.checkAdvice(c.script(), "WHY T1") })
}

func TestAccountOfCommitAgreesWithTheTrace(t *testing.T) {
	var referee whytest.Checker
	forEachCommitAndLateFault(t, func(k *checker, c commit) {
		if err := referee.Check(txntrace.Of(k.replay(c.script()).s.Cluster(), 1)); err != nil {
			k.t.Errorf("%v\nafter: %s", err, strings.Join(c.script(), "; "))
		}
	})
}

// finalWrites ends every fault, and returns the keys for which a reader then gets the value of T1.
func (r *run) finalWrites(keys []string) (written []string) {
	r.exec("KILL CLEAR; DISK n2 OK; RECOVER ALL; HEAL; ADVANCE 4s")
	for _, key := range keys { // only a request resolves a lock of Percolator
		r.exec("reader" + key + ": GET " + key)
	}
	r.exec("ADVANCE 4s")
	for _, key := range keys {
		if r.exec("last"+key+": GET "+key).Value.S == "2" {
			written = append(written, key)
		}
	}
	return written
}

var (
	lostWritesPattern = regexp.MustCompile(`its writes on ` + nodeListPattern + ` are (?:lost|missing)`)
	keptWritesPattern = regexp.MustCompile(`its writes remain on ` + nodeListPattern)
	keyOnNode         = map[string]string{"n2": "A", "n3": "B", "n4": "C"}
)

// What WHY and STATUS say of the data agrees with what a reader finally gets from each site.
func TestDamageIsReal(t *testing.T) {
	forEachCommit(t, func(k *checker, c commit) {
		r := k.replay(c.script())
		model := txntrace.Of(r.s.Cluster(), 1)
		answer := r.exec("WHY T1").Text
		text := answer + "\n" + strings.Join(r.exec("STATUS T1").Notes, "\n") + "\n" + why.PartialCommit(model)
		reply := model.Coordinator.LastAnswer.ReplyType()
		// A participant that is still in doubt may yet change the kind of the damage.
		isOpen := len(model.Ending.Uninformed) > 0
		written := r.finalWrites(c.keys)
		isPartial := len(written) > 0 && len(written) < len(c.keys)
		belies := (reply == view.ReplyCommitted && len(written) == 0) || (reply == view.ReplyAborted && len(written) > 0)
		for words, isTrue := range map[string]bool{
			"no data to repair":       !isPartial && !belies,
			"the answer is abort":     len(written) < len(c.keys),
			"Nothing repairs that":    isPartial || belies || model.IsDecidedCommit() != (len(written) > 0),
			"partial commit":          isPartial,
			"lost commit":             len(written) == 0 || isOpen,
			"committed, but n2 does":  slices.Contains(written, "A") || !model.Omits(safety.AllVotes),
			"has no decision to tell": model.Anchor == nil || len(written) < len(c.keys),
		} {
			if strings.Contains(text, words) && !isTrue {
				k.errorf(c, "%q is false: a reader finally gets the writes of %v", words, written)
			}
		}
		isLost := len(written) == 0 && reply == view.ReplyCommitted
		if isLost && !isOpen && !strings.Contains(answer, "lost commit") {
			k.errorf(c, "WHY does not name the lost commit")
		}
		if r.s.Cluster().Replicas() > 1 {
			return
		}
		for pattern, isWritten := range map[*regexp.Regexp]bool{lostWritesPattern: false, keptWritesPattern: true} {
			for _, node := range nodesMatching(pattern, text) {
				if slices.Contains(written, keyOnNode[node]) != isWritten {
					k.errorf(c, "what is said of %s is false: a reader finally gets the writes of %v", node, written)
				}
			}
		}
	})
}
