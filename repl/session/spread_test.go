package session

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/util/testutil/testsize"
)

// SPREAD must give the run that its statements have after the matching CLUSTER line, and BACK the earlier run.
func TestSpreadEqualsTheRunAfterItsClusterLine(t *testing.T) {
	defer func(gap int) { snapshotGap = gap }(snapshotGap)
	snapshotGap = 2 // BACK must not restore a snapshot of the other ranges
	for seed := range testsize.Seeds(t, uint64(40)) {
		random := rand.New(rand.NewPCG(seed, 0))
		cluster := fmt.Sprintf("CLUSTER NODES %d", 2+random.IntN(4))
		work := randomWrites(random)
		s := runTyped(t, nil, cluster+"; "+work)
		before := s.cluster.Trace(0)

		runTyped(t, s, "SPREAD")
		var splits []string
		for _, key := range s.origin.Topology.Splits {
			splits = append(splits, lang.Quote(key))
		}
		want := runTyped(t, nil, cluster+" SPLIT "+strings.Join(splits, " ")+"; "+work)
		if !reflect.DeepEqual(s.cluster.Trace(0), want.cluster.Trace(0)) {
			t.Errorf("after %s, SPREAD differs from SPLIT %v", work, splits)
		}
		runTyped(t, s, "PUT k 1; BACK; BACK")
		if !reflect.DeepEqual(s.cluster.Trace(0), before) {
			t.Errorf("after %s, BACK does not undo SPREAD", work)
		}
	}
}

// After a SPREAD that has succeeded, the repaired cluster must have the data that it would have had without it.
func TestSpreadKeepsDataUnderFaults(t *testing.T) {
	points := []string{"prepare.send", "prepare.sent", "votes.in", "decision.logged", "client.told", "onephase.logged",
		"onephase.received", "vote.sent", "decision.received"}
	run := func(lines string) (last Result) {
		s := newOnEngine(t, Config{Policy: Prompt})
		for _, st := range parse(t, lines) {
			results := s.Execute(st, Place{File: "-"})
			last = results[len(results)-1]
		}
		return last
	}
	for seed := range testsize.Seeds(t, uint64(150)) {
		random := rand.New(rand.NewPCG(seed, 0))
		// The last transaction rules out the exception for the last commit.
		work := fmt.Sprintf("MSET x 1 y 2; KILL %s AT %s; MSET %s; %s; other: BEGIN; other: ROLLBACK",
			[]string{"n1", "n1", "n2", "n3"}[random.IntN(4)], points[random.IntN(len(points))],
			[]string{"x 5 y 6", "a 5 y 6", "y 6"}[random.IntN(3)],
			[]string{"NODES", "RECOVER ALL", "RECOVER ALL; CHECKPOINT n1; CHECKPOINT n2; CHECKPOINT n3"}[random.IntN(3)])
		const repair = "; KILL CLEAR; RECOVER ALL; ADVANCE 10s; SCAN"
		got, want := run(work+"; SPREAD"+repair), run(work+repair)
		if got.Error != nil || got.Answer() != want.Answer() {
			t.Errorf("after %s, SPREAD leads to %s, want %s", work, got.Answer(), want.Answer())
		}
	}
}

// randomWrites returns some transactions, of which the last writes two similar keys of the first range.
func randomWrites(random *rand.Rand) string {
	keys := []string{"A", "a", "a!", "a0", "ab", "acct/10", "acct/9", "b", "k", "x", "y"}
	const numInFirstRange = 8
	var lines []string
	for range 4 + random.IntN(8) {
		pair := random.Perm(len(keys))
		lines = append(lines, fmt.Sprintf("BEGIN; INCR %q; INCR %q; COMMIT", keys[pair[0]], keys[pair[1]]))
	}
	pair := random.Perm(numInFirstRange)
	return strings.Join(append(lines, fmt.Sprintf("MSET %q 1 %q 2", keys[pair[0]], keys[pair[1]])), "; ")
}

// runTyped runs a line that must succeed on s, or on new sessions if s is nil.
func runTyped(t *testing.T, s *Sessions, line string) *Sessions {
	t.Helper()
	if s == nil {
		s = newOnEngine(t, Config{Policy: Prompt})
		s.ExpectBack()
	}
	for _, st := range parse(t, line) {
		results := s.Execute(st, Place{File: "-"})
		if slices.ContainsFunc(results, func(r Result) bool { return r.Error != nil }) {
			t.Fatalf("%s: %v", st.Canonical(), results[0].Error)
		}
	}
	return s
}
