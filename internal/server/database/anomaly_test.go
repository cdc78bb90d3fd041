package database

import (
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/cycles"
	"conclave/internal/server/fault"
	"conclave/sql/schema"
)

type titleLanguage struct{ Language }

func (titleLanguage) AnomalyTitle(name string) string { return "title" }

// newDescriber knows the tables t and u, T1 at REPEATABLE READ and T2 at SERIALIZABLE.
func newDescriber() *describer {
	faults := fault.NewInjector(fault.Config{History: 9})
	faults.Begin(1, "app", "REPEATABLE READ")
	faults.Begin(2, "app", "SERIALIZABLE")
	faults.Begin(3, "app", "READ COMMITTED")
	return &describer{faults.History(), []*schema.Table{
		schema.Described("t", "CREATE TABLE t (k INT PRIMARY KEY)"),
		schema.Described("u", "CREATE TABLE u (n INT)"),
	}, titleLanguage{}}
}

func TestKeysAreDescribedAsRows(t *testing.T) {
	d := newDescriber()
	for _, test := range []struct {
		kind      cycles.Kind
		key, want string
	}{
		{cycles.RW, "t/1", "T1 read row (k)=(1) of t without T2's write"},
		{cycles.WR, "t/1", "T2 read T1's write to row (k)=(1) of t"},
		{cycles.RWRange, "t/1", "T1 searched t without T2's write to row (k)=(1) of t"},
		{cycles.RWRange, "alice", "T1 scanned a to z without T2's write to alice"},
		{cycles.WW, "t/x", "T2 overwrote T1's write to a row of t"},
		{cycles.WW, "u/1", "T2 overwrote T1's write to a row of u"},
		{cycles.WW, "gone/1", "T2 overwrote T1's write to a row of gone"},
		{cycles.WW, "t@i/1/1", "T2 overwrote T1's write to a row of t (found by the index i)"},
		{cycles.WW, "t#/k", "T2 overwrote T1's write to the sequence of t.k"},
		{cycles.WW, "t", "T2 overwrote T1's write to the definition of t"},
	} {
		a := engine.Anomaly{Name: "G0"}
		a.Edges = slices.Grow(a.Edges, 2)[:2] // their type has no exported name
		e := &a.Edges[0]
		e.From, e.To, e.Kind, e.Key, e.Scan = 1, 2, test.kind, test.key, "scanned a to z"
		a.Words = []string{e.Describe(), "T1 ended before T2 began", "a sentence without an edge"}
		want := "anomaly: title (G0)\n  " + test.want + ".\n  " + a.Words[1] + ".\n  " + a.Words[2] + ".\n"
		if got := d.describeAnomaly(a); got != want {
			t.Errorf("got  %q\nwant %q", got, want)
		}
	}
}

func TestWhichLevelAllowsAnAnomaly(t *testing.T) {
	d := newDescriber()
	for _, test := range []struct {
		name string
		txns []uint64
		want string
	}{
		{"G0", []uint64{3}, ""}, {"G1c", []uint64{3}, ""}, {"G-single", []uint64{1, 2, 9}, ""},
		{"G-single", []uint64{9, 1, 3}, "allowed at READ COMMITTED, the level at which T3 ran"},
		{"G2-item", []uint64{2, 1}, "allowed at REPEATABLE READ, the level at which T1 ran"},
		{"G2", []uint64{2}, ""},
	} {
		// The statements of T9 are no longer known.
		got := d.describeAnomaly(engine.Anomaly{Name: test.name, Txns: test.txns})
		if !strings.Contains(got, test.want) || test.want == "" && strings.Contains(got, "allowed") {
			t.Errorf("%s of %v: %s", test.name, test.txns, got)
		}
	}
}

func TestFindingsAddUp(t *testing.T) {
	var all findings
	all.add(findings{checked: 2})
	all.add(findings{checked: 3})
	if got := all.text(DefaultLevel, true); !strings.Contains(got, "in 5 transactions") {
		t.Error(got)
	}
}
