// Package pairtest runs seeded pairs of transactions that change schemas and write rows. It has only
// tests.
//
// A seed chooses the tables, the statements, the mode and isolation level of each transaction, their
// interleaving, PREPARE TRANSACTION and a crash. The pair runs in a script, in either dialect, or on
// connections of the server. Afterwards these invariants must hold:
//
//   - Each key is a valid row, or an index entry of one, and each row has all its entries.
//   - Every constraint holds, and every table can be read and written.
//   - No sequence has repeated a value.
//   - The tables are those of some serial order of the committed statements, so no row is lost.
//
// The scripts in testdata/anomalies are the few pairs that violate the last invariant, as their isolation level
// allows. A seed that generates one of them does not fail.
//
// A failure prints its statements as a script. The flag -pairs N sets the number of seeds for each
// kind of client, and -first N the first seed.
package pairtest
