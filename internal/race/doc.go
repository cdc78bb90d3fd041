// Package race implements `conclave race`: it runs unmodified programs in different orders of their SQL
// statements, and under commit faults, and judges them by their outcomes. Its manual is
// docs/reference/race.md.
//
//	command ─▸ gate ─▸ embedded cluster, or proxy ─▸ scratch database
//	             ▴
//	         scheduler ◂─ schedule ── search
//	             ╰─ run ─▸ verdict ─▸ report
//
// The packages below it are:
//
//	gate     holds each statement at the wire, and passes it on when it is released
//	backend  reads and restores the rows; knows who waits for a lock, and what a statement touches
//	search   schedules, and the order in which they are tried
//	outcome  compares answers and rows, without what varies by itself
//	report   the findings as text, JSON, JUnit XML, and a script
//
// # Verdicts
//
// The outcomes of the serial orders are right by definition. One order is run twice, the second time with
// all sequences advanced, and what then differs is compared less strictly. Any other outcome is a race,
// unless one of these explains it:
//
//	retry.go      no finding: the outcome is serial without the lines that a retry has logged
//	failure.go    conflict, error: the outcome is serial without a command that reports a failure
//	queue.go      no finding, or queue: workers with SKIP LOCKED have divided their jobs
//	reference.go  answer: a command reads after its last write, and the exit codes are serial
//
// On the embedded cluster, writers at mixed isolation levels can leave a search without a verdict (levels.go).
//
// After a fault that hides a commit, a command that has retried is also compared with a second call of itself
// (retry.go). If it ends like that call, it gets the warning answer or, if it has undone its change, a fault.
//
// The warnings conflict and error, and the answer of a late read, pass. Any other leaves no verdict until it is accepted.
//
// A serial outcome can still hide damage in a value that varies. overwrite.go and chain.go look for that in
// the text and the order of the statements. An assignment that names its own column, as in CASE ... ELSE token
// END, counts as an update in place, unless it is COALESCE of a constant or sets a top-level field of JSON.
// After a fault, a retry that sets such a field again gets the warning overwrite, even if it is harmless.
//
// PostgreSQL does not report how many rows a write inside WITH or a routine has changed. It counts as having
// changed none if the statement returns no row, or reports its result as NULL, false or a count of 0.
//
// Workers are compared with a reference run, in which they claim jobs in the same order, but each job ends
// before the next is claimed. They pass if both of these hold:
//
//   - The reference run writes as many rows as a serial run, or locks cover all its reads.
//   - Their outcome is that of the reference run, or differs only in the order in which jobs end. That
//     difference is allowed if the same rows change, each job updates shared rows in one transaction, and
//     locks cover all reads.
//
// # What is held
//
// One command is released at a time, and whatever arrives next belongs to it. Above READ COMMITTED, a Parse
// or a query without tables can take the transaction's snapshot, so it runs together with the transaction's
// first held statement.
//
// A statement in autocommit that may write is held again before its commit. That includes EXECUTE, CALL, DO
// and a query with a volatile user function. Deferred triggers run as a step of their own before a commit.
// Only these plain writes commit at once:
//
//   - INSERT ... VALUES, and COPY FROM STDIN;
//   - UPDATE or DELETE whose WHERE joins simple comparisons with AND, and gives a constant for each column
//     of a primary key or unique constraint.
//
// A plain write has no subquery, join or user function. Its table, and those that refer to it, have no
// trigger, rule, policy, partition or user function in their definitions. No write is plain if the default
// isolation level is above READ COMMITTED, or if the commands insert generated keys that they read by
// ranges, or that an invariant names.
//
// No part of a query with a syntax error runs. These effects of holding cannot be hidden from a client:
//
//   - now() can be the time at which a statement arrived, long before clock_timestamp().
//   - A wait for a held command's lock counts towards lock_timeout and statement_timeout. All held time
//     counts towards transaction_timeout and the client's own timers.
//   - pg_stat_activity, pg_prepared_statements and the server's log show conclave's statements.
//   - In a query of several statements, an error's position counts from the start of its statement.
package race
