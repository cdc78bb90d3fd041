package check

import "testing"

// Timestamps reveal anomalies that no dependency cycle shows.
func TestTimestampAnomalies(t *testing.T) {
	for _, c := range []struct {
		name, history, found string
		rc                   string // the anomalies at READ COMMITTED
	}{
		{name: "read of the newest version", history: "w1(x) c1@5 b2@7 r2(x1) c2", found: ""},
		{
			name: "missed write", history: "w1(x) c1@5 b2@7 r2(x0) c2",
			found: "G-single: T2 -rw x-> T1 T1 -ts-> T2", rc: "G-single: T2 -rw x-> T1 T1 -ts-> T2",
		},
		{
			name: "write missed by an aborted reader", history: "w1(x) c1@5 b2@7 r2(x0) a2",
			found: "G-single: T2 -rw x-> T1 T1 -ts-> T2", rc: "G-single: T2 -rw x-> T1 T1 -ts-> T2",
		},
		{
			name: "write missed by a scan", history: "w1(x) c1@5 b2@7 s2[a,z)() c2",
			found: "G-single: T2 -rw x-> T1 T1 -ts-> T2", rc: "G-single: T2 -rw x-> T1 T1 -ts-> T2",
		},
		{
			name: "stale read", history: "w1(x) c1@3 w3(x) c3@5 b2@7 r2(x1) c2",
			found: "G-single: T2 -rw x-> T3 T3 -ts-> T2", rc: "G-single: T2 -rw x-> T3 T3 -ts-> T2",
		},
		{
			name: "read above the snapshot", history: "b2@3 w1(x) c1@5 r2(x1) c2",
			found: "G-single: T2 -ts-> T1 T1 -wr x-> T2", rc: "G-single: T2 -ts-> T1 T1 -wr x-> T2",
		},
		{
			name: "concurrent blind writes", history: "b1@1 b2@2 w1(x) w2(x) c1@3 c2@4",
			found: "G-single: T2 -ts-> T1 T1 -ww x-> T2", rc: "",
		},
		{name: "sequential blind writes", history: "b1@1 w1(x) c1@2 b2@3 w2(x) c2@4", found: ""},
		{name: "read after a collected tombstone", history: "w1(x) c1@2 d3(x) c3@4 b2@5 r2(x0) c2"},
		{name: "snapshot before a deletion", history: "w1(x) c1@2 d3(x) c3@6 b2@5 r2(x1) c2"},
		{
			name: "read of a deleted value", history: "w1(x) c1@2 d3(x) c3@4 b2@5 r2(x1) c2",
			found: "G-single: T2 -rw x-> T3 T3 -ts-> T2", rc: "G-single: T2 -rw x-> T3 T3 -ts-> T2",
		},
		{
			name: "missed write that is committed but not installed", history: "b2@9 w1(x) c1@5 r2(x0) c2 x:",
			found: "G-single: T2 -rw x-> T1 T1 -ts-> T2", rc: "G-single: T2 -rw x-> T1 T1 -ts-> T2",
		},
	} {
		for level, want := range map[Level]string{
			ReadCommitted: c.rc, Snapshot: c.found, Serializable: c.found,
		} {
			if got := formatAnomalies(Anomalies(parseHistory(t, c.history, level), OwnLevel)); got != want {
				t.Errorf("%s, %v: got %q, want %q", c.name, level, got, want)
			}
		}
	}
}

// INCR and CPUT are validated against their read at every level.
func TestReadModifyWriteCheckedAtEveryLevel(t *testing.T) {
	h := parseHistory(t, "b1@1 b2@2 r1(x0) r2(x0) w1(x) w2(x) c1@3 c2@4", ReadCommitted)
	if got := formatAnomalies(Anomalies(h, OwnLevel)); got != "" {
		t.Errorf("independent reads and writes: %s", got)
	}
	h.Txns[1].Ops[1].At = 2
	if got := formatAnomalies(Anomalies(h, OwnLevel)); got != "G-single: T2 -ts-> T1 T1 -ww x-> T2" {
		t.Errorf("write that depends on its read: %q", got)
	}
	for _, at := range []uint64{0, 3} {
		later := h.Txns[1].Ops[1]
		later.At = at
		h.Txns[1].Ops = append(h.Txns[1].Ops, later)
		if got := formatAnomalies(Anomalies(h, OwnLevel)); got != "G-single: T2 -ts-> T1 T1 -ww x-> T2" {
			t.Errorf("followed by a write at %d: %q", at, got)
		}
	}
}

// READ COMMITTED has a snapshot per read; SNAPSHOT has one per transaction.
func TestSnapshotPerTxnOrPerRead(t *testing.T) {
	for level, want := range map[Level]string{
		ReadCommitted: "", Snapshot: "G-single: T2 -ts-> T1 T1 -wr x-> T2",
	} {
		h := parseHistory(t, "b2@3 w1(x) c1@5 r2(x1) c2", level)
		h.Txns[1].Ops[0].At = 6
		if got := formatAnomalies(Anomalies(h, OwnLevel)); got != want {
			t.Errorf("%v: %q", level, got)
		}
	}
}

// A partial history accepts reads of versions from unknown transactions.
func TestPartialHistory(t *testing.T) {
	h := parseHistory(t, "b5@9 r5(x2) w5(y) c5@10 b6@11 r6(y5) r6(x2) c6", Serializable)
	if got := formatAnomalies(Anomalies(h, OwnLevel)); got != "G1a: T2 -wr x-> T5" {
		t.Errorf("complete: %q", got)
	}
	h.Partial = true
	if got := formatAnomalies(Anomalies(h, OwnLevel)); got != "" {
		t.Errorf("partial: %q", got)
	}

	// T4 began before the history. It overwrites T5's x and deletes y, and T6 sees both. T6 also
	// reads T5's z, but it has not missed T5's x.
	h = parseHistory(t, "b5@9 w5(x) w5(z) c5@10 b6@20 r6(z5) r6(x4) s6[y,z)() c6", Serializable)
	h.Partial = true
	h.Txns[1].Ops[1].From.TS = 12
	h.Installs = append(h.Installs,
		Install{"n1", Item{"x", "1", false, Version{4, 12}}},
		Install{"n1", Item{"y", "1", false, Version{3, 11}}},
		Install{"n1", Item{"y", "", true, Version{4, 12}}})
	if got := formatAnomalies(Anomalies(h, OwnLevel)); got != "" {
		t.Errorf("writer that began before the history: %q", got)
	}
}
