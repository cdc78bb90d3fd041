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
	{"SELECT conname, conrelid::pg_catalog.regclass AS ontable,", "pg_partition_ancestors",
		foreignKeys + "confrelid = $oid ORDER BY conname"},
	{"SELECT t.tgname,", "pg_catalog.pg_trigger", noRows},
	{"SELECT pubname", "pg_catalog.pg_publication", noRows},
	// pgbench asks whether its table is partitioned.
	{"select o.n, p.partstrat,", "pg_catalog.pg_partitioned_table",
		"SELECT 1, NULL, 0 FROM pg_class WHERE relname = 'pgbench_accounts'"},
}

// fragments lists the parts of clients' catalog queries that need SQL which the engine lacks. In a
// query that has the marker, each part is replaced by the string after it, in order.
var fragments = []struct {
	marker string
	pairs  []string
}{
	// JDBC's getColumns numbers the columns without gaps. pg_attribute has none here.
	{"pg_catalog.pg_attribute a", []string{
		"row_number() OVER (PARTITION BY a.attrelid ORDER BY a.attnum)", "a.attnum",
	}},
	// JDBC's getPrimaryKeys, getIndexInfo and getBestRowIdentifier expand an array to records of an
	// element x and its position n.
	{"information_schema._pg_expandarray(i.indkey)", []string{
		"(information_schema._pg_expandarray(i.indkey)).n", "(generate_subscripts(i.indkey, 1) + 1)",
		"information_schema._pg_expandarray(i.indkey)", "unnest(i.indkey)",
		"(result.KEYS).x", "result.KEYS",
		"(i.keys).x", "i.keys",
	}},
	// JDBC's getSQLKeywords asks for the keywords that standard SQL lacks.
	{"select string_agg(word, ',') from", []string{
		"pg_catalog.pg_get_keywords()", "unnest('{ilike,limit,offset,returning}'::text[]) AS word",
	}},
}

// Rewrite returns an equivalent of a client's catalog query that the SQL engine can run. It returns
// any other query unchanged.
func Rewrite(query string) string {
	if !strings.Contains(query, "pg_") {
		return query
	}
	for _, f := range fragments {
		if strings.Contains(query, f.marker) {
			query = strings.NewReplacer(f.pairs...).Replace(query)
		}
	}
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
