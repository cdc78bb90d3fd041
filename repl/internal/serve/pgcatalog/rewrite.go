package pgcatalog

import "strings"

// noRows replaces a query about a feature that conclave lacks. It has enough columns for any of
// them.
const noRows = "SELECT NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL WHERE false"

// foreignKeys starts a query of foreign keys. psql finds its columns by name.
const foreignKeys = `SELECT true AS sametable, conname, pg_get_constraintdef(k.oid) AS condef,
	relname AS ontable FROM pg_constraint k JOIN pg_class c ON c.oid = conrelid
	WHERE contype = 'f' AND `

// rewrites lists the catalog queries of clients that need SQL which the engine lacks, such as
// LATERAL or the output of regclass. A query matches if it has both the prefix and the marker. In
// the replacement, $oid stands for the query's first quoted number.
var rewrites = []struct{ prefix, marker, replacement string }{
	// psql's \d
	{"SELECT c.relchecks, c.relkind,", "c.reloftype", `SELECT relchecks, relkind, relhasindex,
		relhasrules, relhastriggers, relrowsecurity, relforcerowsecurity, false, relispartition, '',
		reltablespace, '', relpersistence, relreplident, 'heap' FROM pg_class WHERE oid = $oid`},
	{"SELECT true as sametable, conname,", "pg_catalog.pg_constraint r", foreignKeys +
		"conrelid = $oid ORDER BY conname"},
	{"SELECT conname, conrelid::pg_catalog.regclass AS ontable,", "pg_partition_ancestors",
		foreignKeys + "confrelid = $oid ORDER BY conname"},
	{"SELECT pol.polname,", "pg_catalog.pg_policy", noRows},
	{"SELECT oid, stxrelid::", "pg_catalog.pg_statistic_ext", noRows},
	{"SELECT pubname", "pg_catalog.pg_publication", noRows},
	{"SELECT t.tgname,", "pg_catalog.pg_trigger", noRows},
	{"SELECT c.oid::pg_catalog.regclass", "pg_catalog.pg_inherits", noRows},
	// pgbench asks whether its table is partitioned.
	{"select o.n, p.partstrat,", "pg_catalog.pg_partitioned_table",
		"SELECT 1, NULL, 0 FROM pg_class WHERE relname = 'pgbench_accounts'"},
}

// Rewrite returns an equivalent of a client's catalog query that the SQL engine can run. It returns
// any other query unchanged.
func Rewrite(query string) string {
	for _, r := range rewrites {
		if strings.HasPrefix(query, r.prefix) && strings.Contains(query, r.marker) {
			return strings.ReplaceAll(r.replacement, "$oid", firstQuotedNumber(query))
		}
	}
	return query
}

func firstQuotedNumber(query string) string {
	for part := range strings.SplitSeq(query, "'") {
		if part != "" && strings.Trim(part, "0123456789") == "" {
			return part
		}
	}
	return "0"
}
