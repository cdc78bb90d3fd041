// Package waitfor derives the edges of the wait-for graph from the lock table as it is now, and puts
// them into words. The dashboard's graph, its waiting rows and the error BUSY all use it, so they agree.
package waitfor

import (
	"slices"

	"conclave/engine"
	"conclave/util/text/keyfit"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// Blockers returns the transactions for which a queued request waits: the holders of its key or, for a
// shared request that no holder excludes, the exclusive request ahead of it.
func Blockers(r *engine.WaitView) (txns []uint64) {
	if r.Behind != 0 {
		return []uint64{r.Behind}
	}
	for _, h := range r.Holders {
		txns = append(txns, h.Txn)
	}
	slices.Sort(txns)
	return slices.Compact(txns) // a prepared transaction holds both its lock and its intent
}

// Find returns the queued request of the transaction named txn, or nil. A commit may be queued on
// several ranges; Find then prefers the request at key.
func Find(requests []engine.WaitView, txn, key string) (found *engine.WaitView) {
	id, _ := phrase.ParseTxn(txn)
	for i := range requests {
		if r := &requests[i]; r.Txn == id && (found == nil || r.Key == key) {
			found = r
		}
	}
	return found
}

// Describe says what a queued request waits for, as in "for X: T1 and T2 hold it". name formats a
// transaction.
func Describe(r *engine.WaitView, name func(txn uint64) string) string {
	return DescribeAs(r, keyfit.Alone(kvtext.Quote(r.Key)), name)
}

// DescribeAs is like Describe, with a key that the caller has formatted.
func DescribeAs(r *engine.WaitView, key string, name func(txn uint64) string) string {
	const maxNames = 4
	text := "for " + key
	blockers := Blockers(r)
	if blockers == nil {
		return text
	}
	var names []string
	for i, txn := range blockers {
		if i == maxNames-1 && len(blockers) > maxNames {
			names = append(names, phrase.Count(len(blockers)-i, "other"))
			break
		}
		names = append(names, name(txn))
	}
	if r.Behind != 0 {
		return text + ": queued behind " + names[0]
	}
	return text + ": " + phrase.Who(names, "holds it", "hold it")
}

// HasCycle reports whether queued requests are in a deadlock.
func HasCycle(requests []engine.WaitView) bool { return Cycle(requests) != nil }

// Cycle returns the transactions of a deadlock among queued requests, or nil.
func Cycle(requests []engine.WaitView) []uint64 {
	next := map[uint64][]uint64{}
	for i, r := range requests {
		next[r.Txn] = append(next[r.Txn], Blockers(&requests[i])...)
	}
	var path []uint64
	isOnPath := map[uint64]bool{} // false once a transaction is known to lead to no cycle
	var search func(txn uint64) (found bool)
	search = func(txn uint64) bool {
		if closesCycle, isVisited := isOnPath[txn]; isVisited {
			if closesCycle {
				path = path[slices.Index(path, txn):]
			}
			return closesCycle
		}
		isOnPath[txn] = true
		path = append(path, txn)
		if slices.ContainsFunc(next[txn], search) {
			return true
		}
		isOnPath[txn] = false
		path = path[:len(path)-1]
		return false
	}
	for _, r := range requests {
		if search(r.Txn) {
			return path
		}
	}
	return nil
}
