// Package result holds the result of a statement as plain data. Package conclave/repl/session
// returns it.
//
// The Status of a [Result] is [OK], [Failed] or [Waiting]. The statement decides which other fields
// are set:
//
//	Error    any statement that has failed; errors.Is matches it with the engine's sentinel errors
//	Value    GET: the value, with Null set for a missing key
//	         INSERT, UPDATE and DELETE without RETURNING: the number of rows
//	Pairs    SCAN
//	Rows     SELECT, RETURNING, and inspection statements such as NODES
//	Outcome  COMMIT and ROLLBACK
//
// # Cells and NULL
//
// A [Table] has Columns, and Rows with a [Cell] for each column. A cell is NULL if its State is
// [Null]. Its other fields are then zero, so test State to tell NULL from 0, false or "":
//
//	if cell := r.Rows.Rows[0][1]; cell.State == result.Null { ... }
//
// The [Kind] of a column selects the field with the value: N for [Number], B for [Bool], L for
// [List], and otherwise S. So a fraction, a timestamp or a BYTEA is in S, as SQL prints it.
package result

// # Implementation notes
//
// Package session fills in a result; the printers, the dashboard and the checkers read it.
//
//	result.go       Result and Error; their fields are the keys of --json
//	table.go        the rows of NODES, SELECT and similar statements
//	expect.go       matching a result against an expectation, and deriving one for SAVE
//	expect_rows.go  the same for rows: column=value
//
// The package knows nothing about sessions and never changes a cluster.
