package exec_test

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/tooling"
	"conclave/sql/catalog"
	"conclave/sql/exec"
	"conclave/sql/parse"
	"conclave/util/testutil/golden"
	"conclave/util/text/phrase"
)

// mode is a combination of the settings on which the key operations of a statement depend.
type mode struct {
	name                                 string
	options                              engine.TxnOptions
	postgres, isClient, isShared, isAuto bool
}

var (
	optimisticReads  = engine.TxnOptions{Isolation: engine.ReadCommitted}
	pessimisticReads = engine.TxnOptions{Isolation: engine.ReadCommitted, Pessimistic: true}

	modes = []mode{
		{name: "snapshot"},
		{name: "committed", options: optimisticReads},
		{name: "pessimistic", options: pessimisticReads},
		{name: "autocommit", options: pessimisticReads, isAuto: true},
		{name: "postgres", options: optimisticReads, postgres: true},
		{name: "client", options: pessimisticReads, postgres: true, isClient: true},
		{name: "client-snapshot", options: engine.TxnOptions{Pessimistic: true}, postgres: true, isClient: true},
		{name: "shared", options: pessimisticReads, postgres: true, isShared: true},
	}
)

func modeNamed(name string) mode {
	return modes[slices.IndexFunc(modes, func(m mode) bool { return m.name == name })]
}

func (m mode) newStore(t *testing.T, setup string) *mapStore {
	s := newMapStore(t, false, m.options)
	s.catalog.Shared, s.env.Postgres = m.isShared, m.postgres
	for _, text := range parse.Split(setup) {
		if got := s.run(text); strings.HasPrefix(got, "error") && !strings.Contains(got, "on this store") {
			t.Fatalf("%s: %s: %s", m.name, text, got)
		}
	}
	s.fail = func(op *engine.Op) error {
		if _, exists := s.values[op.Key]; op.Kind == engine.OpCPut && exists && op.Old == nil {
			return engine.ErrConditionFailed
		}
		return nil
	}
	if m.isClient {
		s.env.IsClient, s.env.Poll = true, func() error { return nil }
	}
	return s
}

// describeFully is describeOp with a word for each option of the operation.
func describeFully(op *engine.Op, r *exec.Run) string {
	text := strings.ReplaceAll(describeOp(op), "\x00", "+")
	if op.Kind == engine.OpIncr {
		text += fmt.Sprint(" ", op.By)
	}
	for _, option := range []struct {
		isSet bool
		word  string
	}{
		{op.SetsSnapshot, " new"}, {op.SameSnapshot, " same"}, {op.NoLock, " unlocked"},
		{op.IfLocked == engine.SkipLocked, " skip"}, {r.InSideTxn(), " aside"},
	} {
		if option.isSet {
			text += option.word
		}
	}
	filter := op.Filter
	if partial, isPartial := filter.(*tooling.PartialRead); isPartial {
		filter = partial.Filter
	}
	if filter != nil && op.Kind != engine.OpLock {
		text += " " + strings.TrimLeft(strings.ReplaceAll(fmt.Sprintf("%T", filter), "exec.", ""), "*")
	}
	return text
}

// trace runs statements as one transaction, which it then undoes. It returns the result and the
// operations of the last one.
func (s *mapStore) trace(m mode, texts string) (result string) {
	saved, drawn := s.values, new(exec.LastValues)
	defer func() { s.values = saved }()
	s.values, s.txn = maps.Clone(saved), catalog.Txn{ID: s.txn.ID + 1, Options: m.options, Own: m.isAuto}
	s.catalog.Begin(&s.txn)
	for _, text := range parse.Split(texts) {
		st, syntaxErr := parse.Postgres(text)
		if syntaxErr != nil {
			s.t.Fatal(text, syntaxErr)
		}
		if u := parse.UtilityOf(st); u != nil { // SET CONSTRAINTS
			st = u.Query
		}
		r := &exec.Run{Statement: st, Catalog: &s.catalog, Txn: &s.txn, Env: &s.env,
			Cluster: new(exec.Cluster), Poller: new(idlePoller), Drawn: drawn}
		r.Start()
		var ops []string
		op, err := r.Next(nil)
		for op != nil {
			ops = append(ops, describeFully(op, r))
			got := s.apply(op, r.InSideTxn())
			op, err = r.Next(&got)
		}
		if result = fmt.Sprint(r.Count, r.Rows); err != nil {
			result = "error: " + err.Error()
		}
		for _, line := range phrase.Wrap(strings.Join(ops, ", "), 110) {
			result += "\n      " + line
		}
	}
	return result
}

type idlePoller struct{}

func (idlePoller) Poll() error { return nil }

// The operations of a statement decide whom it waits for, whom it conflicts with, and which snapshot
// it reads. testdata/operations.txt describes its own format and that of the golden file.
func TestOperationsInEachMode(t *testing.T) {
	src, err := os.ReadFile("testdata/operations.txt")
	if err != nil {
		t.Fatal(err)
	}
	sections := strings.Split(strings.TrimSpace(string(src)), "\n\n")
	stores := map[string]*mapStore{}
	for _, m := range modes {
		stores[m.name] = m.newStore(t, sections[0])
	}
	var b strings.Builder
	for _, section := range sections[1:] {
		lines := strings.Split(section, "\n")
		title, names, _ := strings.Cut(lines[0], ": ")
		fmt.Fprintf(&b, "%s\n", title)
		for _, text := range lines[1:] {
			var traces []string
			modesOf := map[string][]string{}
			for _, m := range modes {
				if names != "all" && !slices.Contains(strings.Fields(names), m.name) {
					continue
				}
				trace := stores[m.name].trace(m, text)
				if modesOf[trace] == nil {
					traces = append(traces, trace)
				}
				modesOf[trace] = append(modesOf[trace], m.name)
			}
			fmt.Fprintln(&b, text)
			for _, trace := range traces {
				fmt.Fprintf(&b, "  %s => %s\n", strings.Join(modesOf[trace], " "), trace)
			}
		}
	}
	golden.Hold(t, "testdata/operations.golden", b.String())
}

// A statement of many writes relies on an exclusive lock on its table, if its transaction has one.
func TestBulkWritesTakeNoLocks(t *testing.T) {
	const insert = "INSERT INTO t SELECT generate_series(1, %d)"
	for _, test := range []struct {
		mode, text     string
		rows, unlocked int
	}{
		{"client", "LOCK TABLE t; " + insert, 1000, 1000}, {"client", "LOCK TABLE t; " + insert, 999, 0},
		{"client", insert, 1000, 0}, {"client-snapshot", "LOCK TABLE t; " + insert, 1000, 0},
	} {
		m := modeNamed(test.mode)
		trace := m.newStore(t, "CREATE TABLE t (id int PRIMARY KEY)").trace(m, fmt.Sprintf(test.text, test.rows))
		if got := strings.Count(trace, "unlocked"); got != test.unlocked || strings.Contains(trace, "same") {
			t.Errorf("%+v: %d writes take no lock: %.200s", test, got, trace)
		}
	}
}
