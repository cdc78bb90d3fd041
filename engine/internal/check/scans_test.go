package check

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
)

// concurrentScans returns a history in which T1 writes a table in a random order, and the others
// scan it at one snapshot. Some of them then update a row. listOf gives each scan its list.
func concurrentScans(random *rand.Rand, listOf func([]Item) []Item) *History {
	const numRows, numScans = 2 * minLongResult, 6
	h := new(History)
	write := func(t *Txn, key string) {
		t.Ops = append(t.Ops, Op{Kind: Write, Key: key, Value: "v"})
		item := Item{Key: key, Value: "v", Version: Version{t.ID, t.Commit}}
		h.Installs = append(h.Installs, Install{Node: "n1", Item: item})
	}
	rows := make([]Item, numRows)
	first := Txn{ID: 1, Start: 1, Commit: 2, Answer: Committed}
	for _, i := range random.Perm(numRows) {
		rows[i] = Item{Key: fmt.Sprintf("k%03d", i), Value: "v", Version: Version{1, 2}}
		write(&first, rows[i].Key)
	}
	h.Txns = append(h.Txns, first)
	for i, row := range random.Perm(numRows)[:numScans] {
		t := Txn{ID: uint64(2 + i), Start: 3, Commit: uint64(4 + i), Answer: Committed}
		t.Ops = []Op{{Kind: Scan, At: 3, Range: &Range{Lo: "k", Hi: "l"}, Found: listOf(rows)}}
		if random.IntN(4) == 0 {
			write(&t, rows[row].Key)
		}
		h.Txns = append(h.Txns, t)
	}
	return h
}

func TestSharedResultsGiveTheSameAnomalies(t *testing.T) {
	numWithAnomaly := 0
	for seed := range uint64(40) {
		share := func(rows []Item) []Item { return rows }
		shared := checkerFor(concurrentScans(rand.New(rand.NewPCG(seed, 1)), share))
		copied := concurrentScans(rand.New(rand.NewPCG(seed, 1)), slices.Clone)
		got, want := shared.Anomalies(Serializable), Anomalies(copied, Serializable)
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("seed %d: got %+v, want %+v", seed, got, want)
		}
		if len(shared.results) != 1 {
			t.Fatalf("seed %d: the checker keeps %d lists", seed, len(shared.results))
		}
		numWithAnomaly += len(want)
	}
	if numWithAnomaly == 0 || numWithAnomaly == 40 {
		t.Errorf("%d of 40 histories have an anomaly", numWithAnomaly)
	}
}
