package check

import (
	"slices"
	"strings"
	"testing"
)

// Each case changes twoNodeHistory, in which T1 has committed x and y at @5.
func TestBoundsOfTheFinalState(t *testing.T) {
	const lostY = "durability: T1 -lost y-> n2 T1 -told-> committed"
	deleteY := func(threshold uint64) func(*History) {
		return func(h *History) {
			h.Txns[0].Ops[1] = Op{Kind: Delete, Key: "y"}
			h.Installs[1].None = true
			h.State[1].Versions = nil
			h.State[1].Cut = threshold
		}
	}
	overwriteAborted := func(threshold uint64) func(*History) {
		return func(h *History) {
			overwriteY(h, threshold)
			h.Txns[1].Answer = Aborted
		}
	}
	for _, test := range []struct {
		rule       string
		change     func(*History)
		name, want string
	}{
		{"a version is collected at the threshold", func(h *History) { overwriteY(h, 7) }, Durability,
			""},
		{"a tombstone is collected at the threshold", deleteY(5), Durability, ""},
		{"a tombstone above it is lost", deleteY(4), Durability, lostY},
		{"an aborted write overwrites too", overwriteAborted(7), Durability, ""},
		{"but not above the threshold", overwriteAborted(6), Durability, lostY},
		{"another timestamp is another version", func(h *History) { h.State[1].Versions[0].TS = 6 },
			Durability, lostY},
		{"the first lost write is named", func(h *History) {
			h.State[0].Versions, h.State[1].Versions = nil, nil
		}, Durability, "durability: T1 -lost x-> n1 T1 -told-> committed"},
		{"a key above all ranges is not checked", func(h *History) { h.State = h.State[:1] },
			Durability, ""},
		{"a key below all ranges does not end the check", func(h *History) {
			h.State = []Range{{Lo: "y", Node: "n2"}}
		}, Durability, lostY},
		{"transactions in doubt come in any order", func(h *History) {
			removeInstalls(h, "n2")
			h.State[1].InDoubt = []uint64{9, 8, 1}
		}, Atomicity, ""},
		{"each write has the decision's timestamp", func(h *History) {
			h.Decisions = []Decision{{"n3", 1, true, false}}
			h.Installs[1].TS, h.State[1].Versions[0].TS = 4, 4
		}, Atomicity, "atomicity: T1 -other time y-> n2"},
		{"a split decision lists each record once", func(h *History) {
			h.State[0].Down, h.State[1].Down = true, true
			h.Installs = nil
			h.Decisions = []Decision{{"n2", 1, false, false}, {"n1", 1, true, false},
				{"n2", 1, false, false}}
		}, Atomicity, "atomicity: T1 -told-> committed T1 -decision abort-> n2 T1 -decision commit-> n1"},
		{"a split decision can lose the whole commit", func(h *History) {
			removeInstalls(h, "n1", "n2")
			h.Decisions = []Decision{{"n3", 1, true, false}, {"n1", 1, false, false}}
		}, Durability, "durability: T1 -not at x-> n1 T1 -told-> committed"},
	} {
		h := twoNodeHistory(Committed)
		test.change(h)
		isOther := func(a Anomaly) bool { return a.Name != test.name }
		if got := formatAnomalies(slices.DeleteFunc(Anomalies(h, OwnLevel), isOther)); got != test.want {
			t.Errorf("%s: got %q, want %q", test.rule, got, test.want)
		}
	}
}

// want has the sentences of all anomalies, in any order.
func TestSentencesOfAnomalies(t *testing.T) {
	for _, test := range []struct{ rule, history, want string }{
		{"a snapshot includes its own timestamp", "w1(x) c1@5 b2@5 r2(x0) c2",
			"T1 committed @5, and T2's snapshot is @5; T2 read x without T1's write"},
		{"a read at that timestamp is right", "w1(x) c1@5 b2@5 r2(x1) w2(x) c2@6", ""},
		{"a missed write", "w1(x) c1@5 b2@7 r2(x0) c2",
			"T1 committed @5, and T2's snapshot is @7; T2 read x without T1's write"},
		{"a read from the future", "b2@3 w1(x) c1@5 r2(x1) c2",
			"T2 read T1's write to x; T2's snapshot is @3, and T1 committed @5"},
		{"a second committer", "b1@1 b2@2 w1(x) w2(x) c1@3 c2@4",
			"T2 overwrote T1's write to x; T2's snapshot is @2, and T1 committed @3"},
		{"a scan misses its own write", "w1(x) s1[a,z)() c1",
			"T1 wrote x but did not read its own write"},
		{"it misses the first of two", "w1(x) w1(y) s1[a,z)(y1) c1",
			"T1 wrote x but did not read its own write"},
		{"IDs may have gaps", "r1(x0) c1 w3(x) a3 w4(y) c4 r5(x3) c5", "T5 read T3's write to x"},
		{"the first of equal witnesses is reported", "w1(x) w1(y) c1@5 b2@7 r2(x0) r2(y0) c2",
			"T1 committed @5, and T2's snapshot is @7; T2 read x without T1's write"},
	} {
		var words []string
		for _, a := range Anomalies(parseHistory(t, test.history, Snapshot), OwnLevel) {
			words = append(words, a.Words...)
		}
		slices.Sort(words)
		if got := strings.Join(words, "; "); got != test.want {
			t.Errorf("%s: got %q, want %q", test.rule, got, test.want)
		}
	}
}

// In each history T1 ends before T2 begins, and the others overlap both.
func TestCommonNamesOfRealTimeCycles(t *testing.T) {
	for history, want := range map[string]string{
		"w1(x) c1 r2(x0) c2":                 "stale read",
		"w1(x) c1 w2(y) c2 r3(x0) r3(y2) c3": "causal reverse",
		"w2(x) c2 r1(x2) c1":                 "", // a read from the future
		"w3(x) c3 r1(x3) w1(y) c1 r2(x0) c2": "", // T2 has written nothing
	} {
		h := parseHistory(t, history, Serializable)
		h.Txns[0].Began, h.Txns[0].Ended = 1<<40, 1<<40+1
		h.Txns[1].Began, h.Txns[1].Ended = 1<<40+2, 1<<40+3
		if got := Anomalies(h, StrictSerializable); len(got) != 1 || got[0].CommonName != want {
			t.Errorf("%s: got %+v, want one anomaly called %q", history, got, want)
		}
		h.Txns[0].Answer = Unknown
		if got := Anomalies(h, StrictSerializable); got != nil {
			t.Errorf("%s: an unknown outcome does not end a transaction, but got %+v", history, got)
		}
	}
}

// T1 has a heuristic commit. It is blamed only for an edge that its real timestamp would not have.
func TestWhenAHeuristicCommitIsBlamed(t *testing.T) {
	for history, want := range map[string]bool{
		"w1(x) c1@3 b2@3 s2[a,z)() c2":                                  true,
		"T2=rc b1@1 b2@2 r2(x0) w1(x) w2(x) c1@3 c2@4":                  false,
		"T1=serializable b1@1 b2@2 r1(x0) r2(y0) w1(y) w2(x) c1@3 c2@4": false,
		"w1(x) w1(y) c1@2 r2(x1) r2(y0) c2":                             false,
		"T1=serializable b1@3 w1(x) r1(x0) c1@3":                        false,
	} {
		h := parseHistory(t, history, Snapshot)
		h.Decisions = []Decision{heuristicDecision("n1", true)}
		found := Anomalies(h, Serializable)
		if got := found[len(found)-1].Name == Heuristic; got != want {
			t.Errorf("%s: got %s", history, formatAnomalies(found))
		}
	}
}

// A write that is added late, below the last result, must not leave that result in the cache.
func TestMonitorNamesALateText(t *testing.T) {
	m := NewMonitor(Invariant{})
	m.AddWrite(1, 1, "a", "text", false)
	m.AddWrite(3, 3, "c", "0", false)
	m.SumAt(3)
	m.AddWrite(2, 2, "b", "text", false)
	if _, key, _ := m.SumAt(3); key != "b" {
		t.Errorf("the latest key without an integer is %q, want b", key)
	}
}
