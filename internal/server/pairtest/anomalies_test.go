package pairtest

import (
	"errors"
	"slices"
)

var errNoSerialOrder = errors.New("no serial order gives these tables")

// seedOfTest identifies a pair.
type seedOfTest struct {
	test string
	seed uint64
}

// knownAnomalies has the pairs whose tables are sound, but are not those of a serial order, with the reason for each.
// A listed pair must still satisfy every other invariant, and the test fails if the pair has a serial order.
var knownAnomalies = map[seedOfTest]string{
	{"TestPairs/script", 7619}: "READ COMMITTED: an ALTER misses the uncommitted row of a transaction " +
		"whose copy of the table precedes the ALTER",
	{"TestPairs/script", 11115}: "snapshot isolation: write skew between a DELETE and an INSERT with a copy",
	{"TestPairsAcrossRestart/server", 923}: "REPEATABLE READ: a snapshot has the rows that a concurrent TRUNCATE " +
		"removes, and the TRUNCATE misses that transaction's INSERT",
	{"TestPairs/postgres", 12449}:           skipsMovedRow,
	{"TestPairsAcrossRestart/script", 4680}: skipsMovedRow,
	{"TestPairsOnReferences/script", 2567}:  skipsMovedRow,
	{"TestPairsOnReferences/postgres", 608}: skipsMovedRow,
}

// skipsMovedRow is a difference from PostgreSQL that sql.md states.
const skipsMovedRow = "in a script, a READ COMMITTED UPDATE that has waited skips a row whose primary key has changed"

// seedsOf returns count seeds from the flag -first on. A run from seed 0 also has the test's known anomalies, so
// that a run of any size checks the list.
func seedsOf(test string, count uint64) []uint64 {
	var seeds []uint64
	for i := range count {
		seeds = append(seeds, *firstSeed+i)
	}
	for listed := range knownAnomalies {
		if listed.test == test && *firstSeed == 0 {
			seeds = append(seeds, listed.seed)
		}
	}
	slices.Sort(seeds)
	return slices.Compact(seeds)
}
