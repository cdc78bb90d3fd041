package fuzz

import (
	"bytes"
	"maps"
	"math"
	"regexp"
	"testing"

	"github.com/anishathalye/porcupine"

	"conclave/engine"
	"conclave/internal/check/jepsen"
	"conclave/repl/history"
)

// These tests cross-check CHECK against porcupine, a linearizability checker that does not use
// dependency graphs. Each committed transaction is one operation on a map, lasting from its BEGIN
// to its result. Porcupine searches for an order that explains every read and in which every write
// replaces the version that it really replaced. Without the second condition, unread writes could
// be placed anywhere.

// entry is the current version of a key: its writer and timestamp, and whether it is a tombstone.
type entry struct {
	by, ts uint64
	gone   bool
}

// input is a transaction with, for each key, the writer of the version that it replaced (0 for
// none).
type input struct {
	*engine.HistoryTxn
	over map[string]uint64
}

// step applies a transaction to the map, and reports whether the map held the versions that the
// transaction read and replaced.
func step(state, in, _ any) (bool, any) {
	t, now := in.(*input), maps.Clone(state.(map[string]entry))
	for key, by := range t.over {
		if now[key].by != by {
			return false, now
		}
	}
	for _, op := range t.Ops {
		switch op.Kind {
		case engine.HistoryRead:
			if now[op.Key].by != op.From.Txn {
				return false, now
			}
		case engine.HistoryWrite, engine.HistoryDelete:
			now[op.Key] = entry{t.ID, t.Commit, op.Kind == engine.HistoryDelete}
		case engine.HistoryScan:
			stored := 0
			for key, v := range now {
				switch {
				case !op.Range.Contains(key):
				case !v.gone:
					stored++
				// A tombstone is a version even if the key was absent, and the scan has not read this one.
				case v.by != t.ID && v.ts > op.At:
					return false, now
				}
			}
			for _, f := range op.Found {
				if stored--; now[f.Key].by != f.Txn {
					return false, now
				}
			}
			if stored != 0 {
				return false, now
			}
		}
	}
	return true, now
}

// linearizable returns porcupine's verdict on a history.
func linearizable(h *engine.History) bool {
	over, last := map[uint64]map[string]uint64{}, map[string]uint64{}
	for _, v := range h.Installs {
		if over[v.Txn] == nil {
			over[v.Txn] = map[string]uint64{}
		}
		over[v.Txn][v.Key], last[v.Key] = last[v.Key], v.Txn
	}
	var ops []porcupine.Operation
	newest := uint64(0)
	for i := range h.Txns {
		t := &h.Txns[i]
		end, past := int64(t.Ended), t.Start < newest // AS OF
		newest = max(newest, t.Start)
		if t.Answer != engine.HistoryCommitted {
			end = math.MaxInt64 // it may have taken effect at any later time
		}
		if over[t.ID] != nil || t.Answer == engine.HistoryCommitted && !past {
			ops = append(ops, porcupine.Operation{
				ClientId: i, Input: &input{t, over[t.ID]}, Call: int64(t.Began), Return: end,
			})
		}
	}
	return porcupine.CheckOperations(porcupine.Model{
		Init: func() any { return map[string]entry{} }, Step: step,
		Equal: func(a, b any) bool { return maps.Equal(a.(map[string]entry), b.(map[string]entry)) },
	}, ops)
}

// Both checkers accept every SERIALIZABLE history, and they agree on which SNAPSHOT histories are
// not serializable.
func TestCheckAgreesWithPorcupine(t *testing.T) {
	bad, inferred := 0, 0
	for seed := range uint64(2 * *seeds) {
		p := newPlan(seed)
		p.theme, p.letters, p.length = themeWriteSkew, p.letters[:2], 60
		p.level = []string{"SERIALIZABLE", "SNAPSHOT"}[seed%2]
		p.gc, p.faultRate = false, p.faultRate/4 // write skew needs two commits, and their versions
		sim := p.simulate()
		if sim.ledger.heuristicUsed || sim.ledger.gcUsed || sim.voided {
			continue // versions that were read may be gone
		}
		h := sim.Cluster().History()
		anomalies := engine.CheckHistory(h, engine.CheckSerializable)
		if len(anomalies) > 0 {
			bad++
		}
		order := linearizable(h)
		if order == (len(anomalies) > 0) || len(anomalies) > 0 && p.level == "SERIALIZABLE" {
			t.Errorf("seed %d, %s: CHECK finds %v, porcupine finds an order: %v", seed, p.level, anomalies,
				order)
		}
		edn, _ := history.AppendEDN(nil, h)
		if found := ednAnomalies(t, edn, jepsen.Serializable); (len(found) > 0) != (len(anomalies) > 0) {
			t.Errorf("seed %d, %s: %v, and as EDN %v\n%s", seed, p.level, anomalies, found, edn)
		}
		// Without :versions the checker may find less, but must not report a false anomaly.
		edn = regexp.MustCompile(`, :versions \[.*?\]`).ReplaceAll(edn, nil)
		found := ednAnomalies(t, edn, jepsen.StrictSerializable)
		if len(found) > 0 {
			inferred++
		}
		if order && len(found) > 0 && !hasAsOf(h) {
			t.Errorf("seed %d, %s: linearizable, but the EDN checker finds %v\n%s", seed, p.level, found,
				edn)
		}
	}
	if bad == 0 || inferred == 0 {
		t.Error("no run had an anomaly: nothing was compared")
	}
	t.Logf("%d runs had an anomaly, %d of them also without :versions", bad, inferred)
}

// ednAnomalies returns the anomalies that package jepsen finds in an EDN history.
func ednAnomalies(t *testing.T, edn []byte, level jepsen.Level) []jepsen.Anomaly {
	h, err := jepsen.Read(bytes.NewReader(edn))
	if err != nil {
		t.Fatalf("%v\n%s", err, edn)
	}
	return h.Judge(level).Found
}

// hasAsOf reports whether a transaction used AS OF, which Jepsen counts as a stale read.
func hasAsOf(h *engine.History) bool {
	newest := uint64(0)
	for i := range h.Txns {
		if h.Txns[i].Start < newest {
			return true
		}
		newest = h.Txns[i].Start
	}
	return false
}
