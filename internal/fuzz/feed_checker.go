package fuzz

import (
	"reflect"
	"slices"

	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

const covFeedPassedLock = "CHANGES passed an abandoned Percolator lock"

// stalledFeed is the kind of violation in which CHANGES stops although the cluster is idle.
const stalledFeed = "CHANGES stops"

// newFeedChecker checks that each list of changes is a prefix of the final one, and that no list
// stops early once the cluster is idle.
func newFeedChecker() checker {
	var lists [][]engine.Change
	read := func(sim *simulation) engine.Changes {
		got, _ := sim.Cluster().Changes("", 0) // it is empty if a node is down, or with clocks
		lists = append(lists, got.List)
		return got
	}
	return checker{
		onResult: func(sim *simulation, r *session.Result) {
			if _, is := r.Stmt.(lang.Changes); is {
				read(sim)
			}
		},
		onIdle: func(sim *simulation) {
			if got := read(sim); got.Undecided != 0 {
				sim.fail(stalledFeed, "CHANGES stops at %s, a virtual minute after healing",
					phrase.Txn(got.Undecided))
			} else if got.UpTo > 0 && len(sim.Cluster().PercolatorLocks()) > 0 {
				sim.covered[covFeedPassedLock]++
			}
		},
		onEnd: func(sim *simulation) {
			final := read(sim).List
			isNoPrefix := func(list []engine.Change) bool {
				return len(list) > len(final) || len(list) > 0 && !reflect.DeepEqual(list, final[:len(list)])
			}
			mayRewriteFeed := sim.ledger.gcUsed || sim.ledger.heuristicUsed
			if !mayRewriteFeed && slices.ContainsFunc(lists, isNoPrefix) {
				sim.fail("CHANGES", "an earlier list of changes is not a prefix of the final one")
			}
		},
	}
}
