package history

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/check"
	"conclave/engine/internal/txn"
	"conclave/engine/internal/wal"
	"conclave/engine/protocol"
)

// storeWithRecords returns a store whose nodes have logged records of T1, and whose client has no
// outcome. Each record is a name, a node and a timestamp. T1 writes a=1 on n1, and z=10 on n2.
func storeWithRecords(t *testing.T, p protocol.ID, records string) *Store {
	st := newStore()
	st.Begin(&txn.Txn{ID: 1, Start: 1})
	for text := range strings.SplitSeq(records, ", ") {
		var name string
		var id base.RangeID
		var ts base.TS
		_, _ = fmt.Sscan(text, &name, &id, &ts) // the timestamp is optional
		writes := [][]base.Write{
			1: {{Key: "a", Value: base.Value{Data: "1"}}},
			2: {{Key: "z", Value: base.Value{Data: "10"}}},
		}[id]
		committed := wal.Committed{Range: id, Txn: 1, CommitTS: ts, Heuristic: name == "resolve-commit"}
		rec := map[string]wal.Record{
			"prepared":       &wal.Prepared{Range: id, Txn: 1, Protocol: p, Writes: writes},
			"commit":         &wal.Commit{Txn: 1, CommitTS: ts},
			"committed":      &committed,
			"resolve-commit": &committed,
			"primary":        &wal.AnchorCommit{Committed: committed},
			"one-phase": &wal.Committed{Range: id, Txn: 1, CommitTS: ts, OnePhase: true,
				Writes: writes},
			"other": &wal.Committed{Range: id, Txn: 2, CommitTS: ts, OnePhase: true,
				Writes: writes},
			"abort":         &wal.Abort{Txn: 1},
			"aborted":       &wal.Aborted{Range: id, Txn: 1},
			"resolve-abort": &wal.Aborted{Range: id, Txn: 1, Heuristic: true},
			"end":           &wal.End{Txn: 1},
			"abort-end":     &wal.AbortEnd{Txn: 1},
		}[strings.TrimPrefix(name, "unsynced-")]
		n := st.World.Nodes[id]
		if name == "down" {
			n.Crash("killed")
			continue
		}
		_, err := n.Log().Append(rec, false)
		if !strings.HasPrefix(name, "unsynced-") {
			err = cmp.Or(err, n.Log().Sync())
		}
		if err != nil {
			t.Fatal(err)
		}
		st.World.DecisionLog.Add(n.ID, n.Log().LastLSN(), rec, nil)
	}
	return st
}

func TestStatusFromRecords(t *testing.T) {
	const two, three = protocol.TwoPhase, protocol.ThreePhase
	for _, test := range []struct {
		rule          string
		protocol      protocol.ID
		records, want string
	}{
		{"C2: COMMIT decides", two, "commit 1 7, down 2", "committed @7"},
		{"C2: only once it is durable", two, "unsynced-commit 1 7, down 2", "unknown"},
		{"a node that is down is not asked", two, "commit 1 7, down 1", "unknown"},
		{"C3: COMMITTED proves a commit", two, "prepared 2, committed 2 7, down 1", "committed @7"},
		{"C4: END proves a commit", two, "end 1", "committed"},
		{"C13: ABORT decides", two, "abort 1, down 2", "aborted"},
		{"C14: its END proves an abort", two, "abort-end 1, down 2", "aborted"},
		{"C5: ABORTED proves an abort", two, "aborted 1, down 2", "aborted"},
		{"C5: so does a doubt that has ended", two, "prepared 1, down 2", "aborted"},
		{"E1: the primary decides", protocol.Percolator, "primary 1 7, down 2", "committed @7"},
		{"D7: a heuristic commit is no outcome", two, "prepared 1, resolve-commit 1 5, down 2",
			"indoubt"},
		{"D7: nor is a heuristic abort", two, "prepared 1, resolve-abort 1, down 2", "indoubt"},
		{"D7: the real timestamp counts", two, "commit 1 7, resolve-commit 2 9", "committed @7"},
		{"D7: a real abort stays", three, "aborted 1, prepared 2, resolve-abort 2", "aborted"},
		{"D3: abort is presumed", two, "prepared 1, resolve-commit 1 5", "aborted"},
		{"H6: abort is not presumed", three, "prepared 1, resolve-commit 1 5", "indoubt"},
		{"E3: only the primary aborts", protocol.Percolator, "prepared 2, resolve-commit 2 5", "indoubt"},
		{"H4: sides can differ", three, "prepared 1, committed 1 7, aborted 2, down 2",
			"partial split"},
		{"D7: an operator makes no split", three, "prepared 1, committed 1 7, resolve-abort 2",
			"committed @7"},
	} {
		st := storeWithRecords(t, test.protocol, test.records)
		v := st.Status(1, false)
		got := (&base.Facts{Status: v.Outcome, TS: v.CommitTS}).String()
		if v.Split {
			got += " split"
		}
		if got != test.want || st.Outcome(1, false) != v.Outcome {
			t.Errorf("%s: got %s, want %s", test.rule, got, test.want)
		}
	}
}

// The records follow PREPARED on both nodes. want has the commit timestamp, the installed versions
// and the decisions, with ! for a heuristic one. sum is what an invariant over all keys finds.
func TestHistoryFromRecords(t *testing.T) {
	const two, three = protocol.TwoPhase, protocol.ThreePhase
	for _, test := range []struct {
		rule          string
		protocol      protocol.ID
		records, want string
		sum           int64
	}{
		{"C2: COMMIT installs nothing", two, "commit 2 7", "@7 n2:commit", 11},
		{"C2: an invariant waits for its sync", two, "unsynced-commit 2 7, other 1 8",
			"@7 a@8 n2:commit", 1},
		{"C3: each range installs its own writes", two, "commit 1 7, committed 2 7", "@7 z@7 n1:commit",
			11},
		{"C6: one record has it all", two, "one-phase 2 7", "@7 z@7", 10},
		{"C13: ABORT is a decision", two, "abort 1, aborted 2", "@0 n1:abort n2:abort", 0},
		{"E1: the primary decides and installs", protocol.Percolator, "primary 1 7", "@7 a@7 n1:commit",
			11},
		{"H4: participants decide", three, "committed 2 7", "@7 z@7 n2:commit", 11},
		{"H4: they can differ", three, "aborted 2, committed 1 7", "@7 a@7 n2:abort n1:commit", 1},
		{"D7: RESOLVE affects one range", three, "resolve-commit 2 5", "@0 z@5 n2:commit!", 10},
		{"D7: the data stays aborted", two, "resolve-abort 2, commit 1 7, committed 2 7",
			"@7 n2:abort! n1:commit n2:commit", 1},
		{"D7: the data stays committed", two, "resolve-commit 2 5, aborted 2",
			"@0 z@5 n2:commit! n2:abort", 10},
		{"D7: a version gets the real timestamp", two,
			"other 1 4, resolve-commit 2 5, other 2 8, committed 2 7",
			"@0 a@4 z@7 z@8 n2:commit! n2:commit", 11},
		{"D7: unless a write lies between", two,
			"resolve-commit 2 5, other 2 6, other 2 8, committed 2 7",
			"@0 z@5 z@6 z@8 n2:commit! n2:commit", 10},
	} {
		st := storeWithRecords(t, test.protocol, "prepared 1, prepared 2, "+test.records)
		st.Begin(&txn.Txn{ID: 2})
		h := st.Export()
		got := fmt.Sprint("@", h.Txns[0].Commit)
		for _, v := range h.Installs {
			got += fmt.Sprintf(" %s@%d", v.Key, v.TS)
		}
		for _, d := range h.Decisions {
			got += " " + d.Node + map[bool]string{true: ":commit", false: ":abort"}[d.Commit]
			if d.Guess {
				got += "!"
			}
		}
		if got != test.want {
			t.Errorf("%s: got %s, want %s", test.rule, got, test.want)
		}
		if err := st.SetInvariant(check.Invariant{Name: "all", Sum: test.sum}); err != nil {
			t.Errorf("%s: %v", test.rule, err)
		}
	}
}

// A record that becomes durable after a later one still counts, for each of several invariants.
func TestInvariantsSeeALateSync(t *testing.T) {
	st := storeWithRecords(t, protocol.TwoPhase, "unsynced-one-phase 2 7, other 1 8")
	err := errors.Join(
		st.SetInvariant(check.Invariant{Name: "left", Keys: []string{"a"}, Sum: 1}),
		st.SetInvariant(check.Invariant{Name: "right", Keys: []string{"z"}}),
		st.SetInvariant(check.Invariant{Name: "left", Keys: []string{"a", "b"}, Sum: 1}),
		st.World.Nodes[2].Log().Sync(),
		st.CheckInvariants(2, 8), // it has written no key of right
	)
	if err != nil {
		t.Fatal(err)
	}
	const want = "right does not hold at @7: the sum is 10, not 0. T1 has committed"
	if err := st.CheckInvariants(1, 7); !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("got %v, want %s", err, want)
	}
}

// The shortcut for a large cluster must not call an open transaction unknown, or hide its records.
func TestOutcomeWithMuchData(t *testing.T) {
	for records, want := range map[string]string{"commit 1 7": "committed", "down 2": "unknown"} {
		st := storeWithRecords(t, protocol.TwoPhase, records)
		if err := st.World.Nodes[1].Disk().Create("ballast").Append(make([]byte, 65<<10),
			false); err != nil {
			t.Fatal(err)
		}
		if ended, open := st.Outcome(1, false), st.Outcome(2, true); ended != want || open != "active" {
			t.Errorf("%s: got %s and %s, want %s and active", records, ended, open, want)
		}
	}
}
