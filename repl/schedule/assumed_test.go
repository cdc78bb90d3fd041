package schedule

import (
	"math/rand/v2"
	"slices"
	"testing"

	"conclave/repl/lang"
	"conclave/util/testutil/testsize"
)

func TestAssumedCommitsAreNamed(t *testing.T) {
	for text, want := range map[string][3]string{
		"w1(A) r2(A) w1(B)":          {"assumed commit c2", "", ""},
		"w1(A) r2(A) a2":             {"", "assumed commit c1", "assumed commit c1"},
		"w1(A) w2(A) w3(A)":          {"", "", "assumed commits c1 c2"},
		"w1(A) r2(A) r3(A) c2 w1(B)": {},
		"w2(B) w1(A) r1(B) r2(A) c1": {},
		"w1(A) r2(A) ...":            {},
	} {
		st, _ := lang.ParseSchedule(text, lang.Pos{})
		all := AssumedCommits(st)
		if got := [3]string{all["recoverable"], all["cascadeless"], all["strict"]}; got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

// completions returns steps with each way to end the transactions: a commit anywhere after the
// transaction's last step, or an abort after all steps.
func completions(steps []lang.Action, txns []int) (all [][]lang.Action) {
	if len(txns) == 0 {
		return [][]lang.Action{steps}
	}
	endAt := func(i int, kind byte) {
		ended := slices.Insert(slices.Clone(steps), i, lang.Action{Kind: kind, Txn: txns[0]})
		all = append(all, completions(ended, txns[1:])...)
	}
	endAt(len(steps), 'a')
	for i, step := range slices.Backward(steps) {
		endAt(i+1, 'c')
		if step.Txn == txns[0] {
			break
		}
	}
	return all
}

func TestVerdictIsMarkedIfOtherEndsChangeIt(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range testsize.PickExhaustive(150, 5000) {
		var steps []lang.Action
		active := []int{1, 2, 3}
		for len(steps) < 6 && len(active) > 0 {
			i := r.IntN(len(active))
			step := lang.Action{Kind: "rrrrwwwwca"[r.IntN(10)], Txn: active[i]}
			if step.Ends() {
				active = slices.Delete(active, i, i+1)
			} else {
				step.Item = string("AAB"[r.IntN(3)])
			}
			steps = append(steps, step)
		}
		marks := AssumedCommits(lang.Schedule{Steps: steps})
		others := completions(steps, active)
		for _, p := range properties[3:] {
			holds := p.check(New(steps)).Holds
			mayDiffer := slices.ContainsFunc(others, func(other []lang.Action) bool {
				return p.check(complete(lang.Schedule{Steps: other})).Holds != holds
			})
			if mayDiffer != (marks[p.name] != "") {
				t.Fatalf("%v: %s may differ: %v; marks: %q", steps, p.name, mayDiffer, marks)
			}
		}
	}
}
