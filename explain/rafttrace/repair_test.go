package rafttrace_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"conclave/engine"
	"conclave/engine/tooling"
	"conclave/engine/view"
	"conclave/explain/rafttrace"
)

// withWrites makes each entry after the first write its own position to the key k.
func withWrites(logs [][]tooling.StagedEntry) (written [][]tooling.StagedEntry) {
	for _, log := range logs {
		log = slices.Clone(log)
		for i := 1; i < len(log); i++ {
			log[i].Key, log[i].Value = "k", fmt.Sprint(i+1, "/", log[i].Term)
		}
		written = append(written, log)
	}
	return written
}

// conflicting returns the entries of a log that the leader's log lacks.
func conflicting(log, leaders []tooling.StagedEntry) (entries []view.EntryID) {
	for i, e := range log {
		if i >= len(leaders) || leaders[i] != e {
			entries = append(entries, view.EntryID{Index: uint64(i + 1), Term: e.Term})
		}
	}
	return entries
}

// The staged logs are the oracle for the entries that the trace reports as discarded, and for the value that survives.
// In the odd runs a follower is down until the leader has compacted its log, and so takes a snapshot.
func TestRepairsAgreeWithStagedLogs(t *testing.T) {
	const numNodes = 5
	numDiscards := map[bool]int{} // by Repair.IsSnapshot
	for seed := range uint64(60) {
		random := rand.New(rand.NewPCG(seed, 1))
		logs := withWrites(randomLogs(random, numNodes))
		c, err := engine.New(engine.Options{Nodes: numNodes, Replicas: numNodes, OneRange: true, History: true, Trace: 10_000})
		if err != nil {
			t.Fatal(err)
		}
		if err := c.Tooling().StageLogs(logs); err != nil {
			t.Fatal(err)
		}
		late := fmt.Sprint("n", 1+random.IntN(numNodes))
		c.Kill(late)
		candidates := rafttrace.ForecastOf(c, rafttrace.Group(c, "r1")).Candidates
		leader := slices.IndexFunc(candidates, func(c rafttrace.Candidate) bool { return c.CanWin })
		c.Lead("k", candidates[leader].Node)
		if seed%2 == 1 {
			c.Checkpoint(candidates[leader].Node)
		}
		c.Recover(late)
		txn, err := c.Begin(engine.TxnOptions{})
		if err != nil {
			t.Fatal(err)
		}
		value, _, err := txn.Get("k")
		txn.Commit()
		if want := logs[leader][len(logs[leader])-1].Value; value != want || err != nil {
			t.Errorf("seed %d: k is %q (%v), want %q", seed, value, err, want)
		}
		discarded := map[string][]view.EntryID{}
		for _, repair := range rafttrace.All[*rafttrace.Repair](rafttrace.Read(c.Trace(0), rafttrace.Group(c, "r1")).Events) {
			discarded[repair.Node] = append(discarded[repair.Node], repair.Discarded...)
			numDiscards[repair.IsSnapshot] += len(repair.Discarded)
		}
		for i, candidate := range candidates {
			if got, want := discarded[candidate.Node], conflicting(logs[i], logs[leader]); !slices.Equal(got, want) {
				t.Errorf("seed %d: %s discarded %v, want %v", seed, candidate.Node, got, want)
			}
		}
		if err := c.Verify(engine.CheckStrictSerializable); err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
	}
	if numDiscards[true] == 0 || numDiscards[false] == 0 {
		t.Errorf("snapshots discarded %d entries, and AppendEntries %d", numDiscards[true], numDiscards[false])
	}
}
