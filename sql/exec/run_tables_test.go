package exec_test

import (
	"strings"
	"testing"

	"conclave/engine"
)

func TestSchemaThatChangedTwiceIsCached(t *testing.T) {
	s := newMapStore(t, false, engine.TxnOptions{})
	s.catalog.Shared = false
	s.run("CREATE TABLE t (id int PRIMARY KEY)")
	reads := 0
	s.fail = func(op *engine.Op) error {
		if op.Key == "t" {
			reads++
		}
		return nil
	}
	s.run("SELECT * FROM t")
	if reads != 0 {
		t.Fatal("the schema is not cached")
	}

	table := s.catalog.Look(&s.txn, "t")
	s.catalog.Begin(&s.txn)
	s.catalog.WroteSchema(&s.txn, "t", nil, s.catalog.Since(&s.txn))
	s.catalog.WroteSchema(&s.txn, "t", table, s.catalog.Since(&s.txn))
	if err := s.catalog.Commit(&s.txn); err != nil {
		t.Fatal(err)
	}
	s.catalog.End(&s.txn, s.Outcome(s.txn.ID))
	s.run("SELECT * FROM t")
	if reads != 0 {
		t.Errorf("the descriptor was read %d times, want 0", reads)
	}
}

// A program that embeds the engine can write a row without telling the catalog.
func TestScriptValidatesUnusedColumns(t *testing.T) {
	s := newMapStore(t, false, engine.TxnOptions{})
	s.catalog.Shared = false
	s.run("CREATE TABLE t (id int PRIMARY KEY, n int)")
	s.values["t/1"] = "junk"
	if got := s.run("SELECT count(*) FROM t"); !strings.Contains(got, "t/1") {
		t.Errorf("got %s, want an error about the row", got)
	}
}
