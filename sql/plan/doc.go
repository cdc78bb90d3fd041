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
// The spans of an IN are merged in that order, and the walk of an index on a string restores the exact
// order of the strings (exec/query_walk_strings.go). Rows that the index leaves tied are sorted in groups.
// A query that locks rows, under a LIMIT or an EXISTS, locks them one by one as they are read.
//
// A sort below a LIMIT keeps only the best rows (top-N sort). An aggregate whose result does not depend on the
// order of its rows, such as count, takes them as an index has them, and removes duplicates with a hash table.
//
// # Joins and subqueries
//
// Two tables are joined in the order of FROM, unless reading the second first lets the matches in the
// first be looked up. The same holds for the table of an EXISTS. Of more tables, those come first that
// an equality connects to the tables before them, and then those that a condition filters or that give
// at most one row. A LEFT JOIN whose NULLs WHERE rejects is an inner join.
//
// If a condition narrows an index of the right table, the first 200 left rows look up their matches;
// otherwise the right side is read into a hash table. Without an equality the lookups go on, unless the
// right side has at most 100 rows. Below an aggregate that ignores order, the hash table holds the left side
// instead if that ends within 16,384 rows (exec/query_join_swap.go).
//
// An EXISTS or NOT EXISTS that is correlated by equalities becomes a hash semi-join (exec/query_semijoin.go):
// after one outer row if they narrow no index, after 32 if thousands are expected, and otherwise after 200. Any
// other correlated subquery changes to a copy of its table once that is cheaper (exec/query_table_copy.go).
//
// If few outer rows remain, lookups are cheaper than the hash table of a large table. So the lookups go on
// while the table is read, which gets only as much work as they are expected to take (exec/query_quota.go).
// The server also tries to read a small table after three lookups (exec/query_join_trial.go).
//
// # Small and large tables
//
// Scripts and the server get the same plans. Where a plan for large tables takes more operations, the
// executor starts with a plain scan, and changes over only if that finds 64 keys (exec/query_trial.go):
//
//   - If several indexes fit, it then counts their entries in growing steps, and uses the one with the
//     fewest. With a LIMIT and over 1,024 entries in each, it uses one that gives the order.
//   - It scans once for each of several min and max.
//   - It reads the groups of a GROUP BY on a string with LIMIT in the order of an index.
//
// The reads of a secondary index also depend on how many entries they find:
//
//   - It gets 32 rows or more with a batched read (exec/query_batch.go).
//   - If over a quarter of a table's rows match, and at least 512, it scans the table
//     (exec/query_selectivity.go).
//   - A SELECT without locks that reads 32 entries or more of an index takes its rows from them,
//     if they have all the columns that it needs (exec/query_index_only.go). These columns must be
//     integers, text, booleans, UUIDs, dates or timestamps. After its first 128 rows, it does so for any number.
//   - When it reads a large index in order, it gets only the rows that LIMIT still wants (exec/query_demand.go).
//
// # PostgreSQL and etcd
//
// Under READ COMMITTED, each read of these stores has its own snapshot. So they get none of the plans that
// divide one read of a table into several: those of the last section, the merge of the spans of an IN, and the
// exact order of strings. An index then orders a string only up to its first space or punctuation mark.
package plan
