package database

import (
	"strings"
	"testing"

	"conclave/engine"
	"conclave/internal/server/fault"
	"conclave/internal/sql/schema"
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
	for _, test := range [][3]string{
		{"t/1", "T1 read t/1 before T2 wrote it", "T1 read row (k)=(1) of t before T2 wrote it"},
		{"t/1", "T2 read T1's write to t/1", "T2 read T1's write to row (k)=(1) of t"},
		{"t/1", "T1 scanned t/ to t0 before T2 wrote t/1", "T1 searched t before T2 wrote row (k)=(1) of t"},
		{"t/1", "T1 wrote t/1", "T1 wrote row (k)=(1) of t"},
		{"t/1", "T1 read t/1 before T2 wrote t/1", "T1 read row (k)=(1) of t before T2 wrote t/1"},
		{"t/1", "T1 scanned a to b", "T1 scanned a to b"},
		{"t/x", "T1 wrote t/x", "T1 wrote a row of t"},
		{"u/1", "T1 wrote u/1", "T1 wrote a row of u"},
		{"gone/1", "T1 wrote gone/1", "T1 wrote a row of gone"},
		{"t@i/1/1", "T1 wrote t@i/1/1", "T1 wrote a row of t (found by the index i)"},
		{"t#/k", "T1 wrote t#/k", "T1 wrote the sequence of t.k"},
		{"t", "T1 wrote t before T2 did", "T1 wrote the definition of t before T2 did"},
		{"alice", "T1 wrote alice before T2 did", "T1 wrote alice before T2 did"},
		{"", "T1 ended before T2 began", "T1 ended before T2 began"},
	} {
		got := d.describeAnomaly(engine.Anomaly{Name: "G0", Cycle: []string{"T1 -ww " + test[0] + "-> T2"},
			Words: []string{test[1], "a sentence without an edge"}})
		if want := "anomaly: title (G0)\n  " + test[2] + ".\n  a sentence without an edge.\n"; got != want {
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
		got := d.describeAnomaly(engine.Anomaly{Name: test.name, Txns: test.txns,
			Cycle: []string{"T9 -rw a-> T1", "T1 -ww a-> T9", "T9"}})
		if !strings.Contains(got, test.want) || test.want == "" && strings.Contains(got, "allowed") {
			t.Errorf("%s of %v: %s", test.name, test.txns, got)
		}
	}
}

func TestFindingsAddUp(t *testing.T) {
	var all findings
	all.add(findings{checked: 2, oversize: 1})
	all.add(findings{checked: 3, oversize: 2})
	if got := all.text(DefaultLevel, true); !strings.Contains(got, "in 5 transactions") ||
		!strings.Contains(got, "the reads of 3 transactions") {
		t.Error(got)
	}
}
