package schedule

import (
	"math/rand/v2"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/util/testutil/testsize"
)

const numTxns, numItems = 4, 3

// lockState is a state of a scheduler that obeys two-phase locking, and knows nothing of lock points.
type lockState struct {
	next        int                     // the index of the next step
	held        [numTxns][numItems]byte // 0, 'S' or 'X'
	isShrinking [numTxns]bool
}

// apply performs a step, a lock or an unlock, and reports whether the rules allow it.
func (s lockState) apply(kind byte, txn, item int) (lockState, bool) {
	own := s.held[txn][item]
	switch kind {
	case 'r', 'w':
		s.next++
		return s, own == 'X' || (own == 'S' && kind == 'r')
	case 'U':
		s.held[txn][item] = 0
		s.isShrinking[txn] = true
		return s, own != 0
	}
	for other, held := range s.held {
		excludes := held[item] == 'X' || (held[item] == 'S' && kind == 'X')
		if other != txn && excludes {
			return s, false
		}
	}
	s.held[txn][item] = kind
	return s, !s.isShrinking[txn] && own != 'X' && own != kind
}

// canFinish tries every order of the locks and unlocks that the steps could use.
func (s lockState) canFinish(steps []lang.Action, seen map[lockState]bool) bool {
	if s.next == len(steps) {
		return true
	}
	if seen[s] {
		return false
	}
	seen[s] = true
	try := func(kind byte, step lang.Action) bool {
		after, isAllowed := s.apply(kind, step.Txn, int(step.Item[0]-'A'))
		return isAllowed && after.canFinish(steps, seen)
	}
	if try(steps[s.next].Kind, steps[s.next]) {
		return true
	}
	for i, step := range steps {
		kind := byte('S')
		if i < s.next {
			kind = 'U'
		} else if step.Kind == 'w' {
			kind = 'X'
		}
		if try(kind, step) {
			return true
		}
	}
	return false
}

func checkLocks(t *testing.T, steps []lang.Action, witness string) {
	var s lockState
	for word := range strings.FieldsSeq(witness) {
		after, isAllowed := s.apply(word[0], int(word[1]-'0'), int(word[3]-'A'))
		if !isAllowed || (after.next > s.next && word != steps[s.next].String()) {
			t.Fatalf("%v: %s is not allowed in %s", steps, word, witness)
		}
		s = after
	}
	if s.next != len(steps) || s.held != (lockState{}).held {
		t.Fatalf("%v: %s omits a step or an unlock", steps, witness)
	}
}

func TestTwoPhaseMatchesBruteForce(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	onlySerializable := 0
	for range testsize.Scale(500, 4000, 40_000) {
		var steps []lang.Action
		for range 4 + r.IntN(5) {
			item := string(rune('A' + r.IntN(numItems)))
			steps = append(steps, lang.Action{Kind: "rw"[r.IntN(2)], Txn: r.IntN(numTxns), Item: item})
		}
		s := New(steps)
		v := s.TwoPhase()
		want := lockState{}.canFinish(steps, map[lockState]bool{})
		switch {
		case want != (v.Holds == "yes"), strings.Contains(v.Reason, "%!"):
			t.Fatalf("%v: %+v, want %v", steps, v, want)
		case want:
			checkLocks(t, steps, v.Because)
		case s.graph.cycle == nil:
			onlySerializable++
		}
	}
	if onlySerializable < 10 {
		t.Errorf("only %d schedules were serializable without being two-phase", onlySerializable)
	}
}

func TestTwoPhaseWitnesses(t *testing.T) {
	for steps, want := range map[string]string{
		"r1(A) w2(A) r1(B) c1":                "yes: S1(A) r1(A) S1(B) U1(A) X2(A) w2(A) U2(A) r1(B) U1(B) c1",
		"r1(A) w1(B)":                         "yes: S1(A) r1(A) X1(B) w1(B) U1(A) U1(B)",
		"r1(A) r2(A) w1(A)":                   "yes: S1(A) r1(A) S2(A) r2(A) U2(A) X1(A) w1(A) U1(A)",
		"w1(x) r2(x) r3(y) w1(y)":             "no: r2(x) r3(y) w1(y)",
		"r1(A) w2(A) w1(A) a2":                "no: r1(A) w2(A) w1(A)",
		"r2(B) w3(B) r4(C) w1(C) r1(A) w2(A)": "no: w3(B) r4(C) w1(C)",
		"r1(A) r2(B) w2(A) w1(B)":             "no: T1 -A-> T2 -B-> T1",
	} {
		if v := mustParse(t, steps).TwoPhase(); v.Holds+": "+v.Because != want {
			t.Errorf("%s: %+v, want %s", steps, v, want)
		}
	}
}
