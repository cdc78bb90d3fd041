// Package plan turns a bound statement into a tree of operators. It moves each condition down to
// the first relation at which it can be tested, and there uses it to narrow an index or to match
// the rows of a join. A plan depends only on the statement and the indexes: there are no
// statistics, but a scan can have candidates among which the executor chooses.
//
//	SELECT name FROM a JOIN b ON b.id = a.b WHERE a.id < 9 ORDER BY 1
//
//	Sort ── Join ─┬─ Scan a: keys below a/9
//	              └─ Scan b: the key b/<a.b> for the first rows, and then a hash table of b
//
// A plan is immutable, so it can run many times.
//
// # Conditions
//
// A simple comparison on a subquery in FROM, or on an element of WITH that is read once, also
// applies inside it. An OR of conditions that each narrow an index reads each part.
//
// # Order
//
// A LIMIT stops a scan early if ORDER BY starts with the columns of an index, forward or in reverse.
// That includes the first table of a join, DISTINCT, a GROUP BY of that column, and a min or max.
// Rows that the index leaves tied are sorted in groups. In a script, it orders a string only up to its
// first space or punctuation mark. A query that locks rows, under a LIMIT or an EXISTS, locks them one by
// one as they are read.
//
// # Joins and subqueries
//
// Two tables are joined in the order of FROM. Of more, those come first that a condition filters or
// that give at most one row. If a condition narrows an index of the right table, the first 200 left
// rows look up their matches; otherwise the right side is read into a hash table. Without an
// equality the lookups go on, unless the right side has at most 100 rows. A correlated
// subquery changes to a copy of its table once that is cheaper (exec/query_table_copy.go).
//
// # Plans for large tables
//
// Only the server does the following, which takes more operations on a small table:
//
//   - If several indexes fit, it counts their entries in growing steps, and uses the one with the
//     fewest. With a LIMIT and over 1,024 entries in each, it uses one that gives the order.
//   - If 128 rows or more match in a secondary index, it also scans the table, and takes the rows from
//     whichever of the two ends first. It scans for matches that lie close together (exec/query_sweep.go).
//   - A SELECT without locks that reads 32 entries or more of an index takes its rows from them,
//     if they have all the columns that it needs (exec/query_index_only.go). These columns must be
//     integers, text, booleans, UUIDs or dates.
//   - It reads an index on a string in the exact order of the strings (exec/query_walk_strings.go).
//   - When it reads a secondary index in order, it gets the rows in batches that grow from one.
//   - It merges the spans of an IN in the order of their index.
//   - Of two tables it reads the second first, if the matches in the first can then be looked up.
//     The same holds for the table of an EXISTS.
//   - It turns a LEFT JOIN whose NULLs WHERE rejects into an inner join.
//   - It scans once for each of several min and max.
package plan
