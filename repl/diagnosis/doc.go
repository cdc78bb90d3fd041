// Package diagnosis implements WHY. It only reads views of the cluster, and keeps no state.
//
// What has happened to a transaction is the account of package why, which is derived from the
// trace. This package adds what only the present state shows: whom a statement waits for, and what the
// user can do about it.
//
//	carol's GET bob (T4) waits on n1 for bob, which T3 of main has locked.   who waits, for what
//	T3 is open and idle:                                                     why, or the account of T3
//	COMMIT or ROLLBACK in session main ends it.                              how to end the wait
//
// # Adding a reason
//
// A statement waits for the first holder of the lock that it needs. The reasons why that holder has
// not finished are the cases of explainHolder (statement.go), and the remedies for an unfinished
// transaction those of suggestRemedy (transaction.go). The first case that applies wins, so the order
// matters. A method that returns a bool checks whether it applies, and if so adds its sentences. A case
// that suggests statements lists the nodes that it needs, and advise (advice.go) finds their repairs.
package diagnosis
