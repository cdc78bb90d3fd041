package explore

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"conclave/util/testutil/rename"
	"conclave/util/testutil/testsize"
)

// A search has the same states, results and examples if the nodes have names that sort backwards.
func TestNamesChangeNoSearch(t *testing.T) {
	t.Parallel()
	const transfer = "T1: BEGIN; INCR A; INCR B; COMMIT\n"
	scripts := []string{
		"CLUSTER SITES A=1 | B=1\n" + transfer,
		"CLUSTER LATENCY 1ms SITES A=1 | B=1\nSET protocol none\nKILL n3 AT onephase.logged\n" + transfer + "op: RECOVER n3\n",
		"CLUSTER NODES 3 SPLIT A B\nUSE T1 ON n3\n" + transfer + "T2: BEGIN ON n2; GET A; COMMIT\n",
		"CLUSTER NODES 3 REPLICAS 3 RANGES 1\nT1: PUT A 1\n",
	}
	for seed := range uint64(testsize.Pick(2, 20)) {
		script, _ := generateCase(rand.New(rand.NewPCG(seed, 41)))
		scripts = append(scripts, "CLUSTER NODES 3\n"+script)
	}
	search := func(script string) string {
		r, files := writtenExamples(t, script, Options{Crashes: 2, Drops: 1, States: 600})
		text := fmt.Sprintf("%d states\n%s\n%s", r.States, r.Text(), r.Script)
		for _, name := range slices.Sorted(maps.Keys(files)) {
			text += name + ":\n" + files[name]
		}
		return text
	}
	for _, script := range scripts {
		renamed, numNamed := rename.Script(script)
		if numNamed == 0 {
			t.Fatalf("cannot rename\n%s", script)
		}
		rename.Compare(t, renamed, search(script), search(renamed), numNamed)
	}
}
