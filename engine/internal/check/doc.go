// Package check finds anomalies in a history of transactions. It is independent of the engine. A
// History gives, for each transaction, its isolation level and snapshot, the version that each read
// returned, its writes, and the outcome reported to its client. It also gives the order in which
// versions were installed, and the final state.
//
//	h := &check.History{...} // or recorded by package engine
//	for _, a := range check.Anomalies(h, check.OwnLevel) { fmt.Println(a.Name, a.Cycle) }
//
// # Dependencies
//
// The order of installation is the version order of each key. It defines three kinds of dependency
// between transactions (Adya 1999):
//
//	A -ww x-> B    write dependency: B installed the version of x that follows A's
//	A -wr x-> B    read dependency: B read A's version of x
//	A -rw x-> B    anti-dependency: A read a version of x, and B installed the next one
//
// These edges form the direct serialization graph. In a serial execution every edge points forward
// in time, so a cycle proves that the history is not serializable. This is write skew, in which two
// doctors each go off call because the other is still on call:
//
//	time ──▶
//	T1   read x0    write y1         T1 -rw x-> T2    T1 read x without T2's write
//	T2   read y0    write x2         T2 -rw y-> T1    T2 read y without T1's write
//
// A cycle is named after its edges:
//
//	G0              only ww
//	G1c             ww and wr
//	G-single        one rw (lost update, read skew)
//	G-nonadjacent   several rw, no two of them consecutive
//	G2-item         two consecutive rw
//	G2              the same, and one rw is over a key range (a phantom)
//
// Two anomalies are not cycles: G1a is a read of an uncommitted write, and G1b is a read of a value
// that its writer later overwrote.
//
// # Levels
//
// READ COMMITTED forbids G0 and G1. SNAPSHOT also forbids G-single and G-nonadjacent, so every
// cycle has two consecutive rw edges (Fekete et al. 2005; Cerone and Gotsman 2016). SERIALIZABLE
// forbids all cycles. REPEATABLE READ, the level of two-phase locking (PL-2.99), forbids all but
// those through a phantom: a key that a scan did not return.
//
// When levels are mixed, a cycle is a violation only if all its edges count. An rw edge from a READ
// COMMITTED transaction never counts. An rw edge from a SNAPSHOT transaction does not count
// directly after another rw edge. The search therefore uses two vertices per transaction, one
// entered by an rw edge and one entered by any other edge. A correct history has no cycle in that
// graph, which one pass verifies (Tarjan 1972). Only if there is a cycle does the search look for
// the shortest one of each name.
//
// The strict levels add the order of real time; see realtime.go.
//
// Timestamps allow two further checks. A snapshot read must return the newest version at or below
// its snapshot. No other transaction may commit a write to a key between the snapshot and the
// commit of a transaction that writes it. A violation is reported as a G-single in which one edge
// is timestamp order and not a dependency, written -ts->.
//
// # Scans
//
// A scan depends on every key that was ever in its span, so the graph can have a quadratic number
// of edges. The checker summarizes the absent keys (gaps.go), finds the strongly connected
// components of a smaller graph with the same paths (reduced.go), and builds those edges only
// inside a component (expand.go).
//
// A read with a Filter depends only on the versions that change its result. Most versions need not
// be tested for that, because their edges cannot be part of a cycle (scope.go). A read that a LIMIT
// has ended depends only on the keys that its statement has used (used.go). An entry of a SQL index
// is judged by its row (index.go). A locking statement is evaluated on the rows of the history
// (pastrows.go), and a cycle through a version whose effect stays unknown is no anomaly
// (evaluate.go).
//
// # Atomicity and durability
//
//	atomicity    a transaction is installed on some participants and missing on others that are
//	             neither down nor in doubt, or it was reported as aborted and is installed
//	durability   a write that was reported as committed is missing, and was not overwritten and
//	             garbage-collected
//	heuristic    an operator's heuristic decision (RESOLVE) differs from the real decision, or it
//	             committed at another timestamp and so caused one of the other anomalies
//
// # Scope
//
// Package engine records histories, and package repl/history reads and writes them as files. Values
// have no meaning here: a version is identified by its writer, and its value only distinguishes the
// writes of one transaction.
//
// # Sources
//
// Adya 1999, ch. 3 to 5 (names, mixed levels, start-ordered graphs); Berenson et al. 1995; Fekete,
// O'Neil and O'Neil 2004 (the read-only anomaly); Fekete et al. 2005; Cerone and Gotsman 2016;
// Kingsbury and Alvaro 2020 (Elle: cycles as witnesses, G-nonadjacent); Tarjan 1972.
package check
