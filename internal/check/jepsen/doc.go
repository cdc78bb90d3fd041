// Package jepsen checks histories recorded by Jepsen tests for isolation anomalies, following the
// rules of Jepsen's checker Elle. It uses only what the clients did and observed.
//
//	{:type :invoke, :process 0, :f :txn, :value [[:append :x 1] [:r :y nil]]}
//	{:type :ok,     :process 0, :f :txn, :value [[:append :x 1] [:r :y [2]]]}
//
//	history.edn ──▸ Read ──▸ History.Judge(Serializable) ──▸ Verdict: anomalies and caveats
//
// An :ok transaction committed and a :fail transaction aborted. The outcome of an :info is unknown,
// and so is that of an :invoke with no completion. Entries that are not from clients, such as those
// of the nemesis (Jepsen's fault injector), are ignored.
//
// # Inferring the version order
//
// CHECK knows the order in which a node installed the versions of a key. Here that order must be
// inferred, which requires every value written to a key to be unique.
//
// In a list-append history each write appends to a list, so a read reveals the order of all earlier
// writes:
//
//	T3 reads x = [1 2]       the writer of 1 precedes the writer of 2; all other appends to x
//	                         follow both, and T3 did not see them
//
// In an rw-register history a write replaces the value, so a read reveals only its writer. An order
// is known in these cases:
//
//   - nil, the initial state, precedes every other value.
//   - A transaction that reads a key and then writes it follows the version that it read.
//   - Under a real-time level, a write that ended before another began precedes it.
//
// A file written by SAVE HISTORY also records the version that each operation read or wrote
// (:versions), so its order is fully known.
//
// Each inferred edge must hold if the isolation level does, so a cycle of them disproves the level.
// No order is assumed between other writes; the verdict says how many keys have such writes.
//
// # Anomalies
//
// Package cycles finds and names dependency cycles. A cycle closed by a real-time edge has the
// suffix -process if both transactions of that edge belong to one process, and otherwise -realtime.
// The other anomalies are:
//
//	G1a                 a read of an aborted write
//	G1b                 a read of a value that its writer later overwrote or appended to
//	internal            a read that contradicts the same transaction's earlier operations
//	future-read         a read of a value that the same transaction wrote only later
//	lost-update         two transactions read the same version of a key, and both wrote the key
//	dirty-update        a committed element follows an aborted one in a list
//	duplicate-elements  an element appears twice in a list
//	incompatible-order  two reads of a list, neither a prefix of the other
//
// # Sources
//
// Kingsbury and Alvaro 2020 (Elle); Adya 1999; the source of Elle (list_append.clj,
// rw_register.clj, txn.clj, consistency_model.clj) for the names and for what each level forbids.
// Elle calls G-single and G-nonadjacent on lists G-single-item and G-nonadjacent-item, and orders
// register writes only under explicit assumptions (:wfr-keys?, :linearizable-keys?).
package jepsen
