package bind_test

import (
	"fmt"
	"strings"
	"testing"

	"conclave/sql/bind/bindtest"
)

// The expected values are PostgreSQL's. See the chapters "Queries" and "Type Conversion" of its manual.

const tables = `CREATE TABLE a (id int PRIMARY KEY, small smallint, big bigint, name varchar(9), day date);
	CREATE TABLE b (id bigint PRIMARY KEY, price numeric(5,2), weight real)`

// A case gives the types of the result, or the SQLSTATE.
func TestResultTypes(t *testing.T) {
	for _, c := range []struct{ rule, sql, want string }{
		{"a number has the first type that holds it", "SELECT 2147483647, 2147483648, 1.0", "integer, bigint, numeric"},
		{"an unknown output is text", "SELECT NULL, 'x'", "text, text"},
		{"arithmetic has the wider type", "SELECT small + small, small + id, id + big FROM a", "smallint, integer, bigint"},
		{"a literal takes the other operand's type", "SELECT small + '1' FROM a", "smallint"},
		{"only a bare column keeps its modifiers", "SELECT price, price + 1 FROM b", "numeric(5,2), numeric"},
		{"real with another number is double", "SELECT weight * weight, weight * id FROM b", "real, double precision"},
		{"dates differ by days", "SELECT day - day, day + 1 FROM a", "integer, date"},
		{"aggregates widen", "SELECT sum(id), sum(big), avg(id), max(small) FROM a", "bigint, numeric, numeric, smallint"},
		{"UNION has the common type", "SELECT id FROM a UNION SELECT price FROM b", "numeric"},
		{"CASE has the common type", "SELECT CASE WHEN true THEN small ELSE big END FROM a", "bigint"},
		{"USING merges its columns", "SELECT id FROM a FULL JOIN b USING (id)", "bigint"},
		{"the innermost name wins", "SELECT (SELECT id FROM b) FROM a", "bigint"},
		{"WITH hides a table", "WITH a AS (SELECT true AS id) SELECT id FROM a", "boolean"},
		{"a grouped key determines its row", "SELECT big FROM a GROUP BY id", "bigint"},
		{"ORDER BY prefers an output", "SELECT a.id FROM a, b ORDER BY id", "integer"},

		{"a name must be unambiguous", "SELECT id FROM a, b", "42702"},
		{"an alias hides the table's name", "SELECT a.id FROM a x", "42P01"},
		{"FROM has each name once", "SELECT 1 FROM a, a", "42712"},
		{"WHERE sees no output", "SELECT id AS x FROM a WHERE x = 1", "42703"},
		{"a subquery in FROM sees no sibling", "SELECT 1 FROM a, (SELECT small) s", "42703"},
		{"an output must be grouped", "SELECT big FROM a GROUP BY small", "42803"},
		{"a key determines no other table", "SELECT price FROM a, b GROUP BY a.id", "42803"},
		{"GROUP BY prefers an input", "SELECT big AS small FROM a GROUP BY small", "42803"},
		{"WHERE has no aggregate", "SELECT 1 FROM a WHERE sum(id) > 0", "42803"},
		{"aggregates do not nest", "SELECT max(sum(id)) FROM a", "42803"},
		{"a position is in the select list", "SELECT id FROM a ORDER BY 2", "42P10"},
		{"DISTINCT sorts only by outputs", "SELECT DISTINCT small FROM a ORDER BY big", "42P10"},
		{"a condition is boolean", "SELECT 1 FROM a WHERE id", "42804"},
		{"a string is not compared with a number", "SELECT name = id FROM a", "42883"},
		{"UNION needs one category", "SELECT id FROM a UNION SELECT day FROM a", "42804"},
		{"UNION needs equal widths", "SELECT 1 UNION SELECT 1, 2", "42601"},
		{"a group cannot be locked", "SELECT count(*) FROM a FOR UPDATE", "0A000"},
		{"an assignment may narrow a number", "UPDATE a SET small = big RETURNING small", "smallint"},
		{"an assignment does not parse a string", "UPDATE a SET small = name", "42804"},
		{"ON CONFLICT needs a unique index", "INSERT INTO a VALUES (1) ON CONFLICT (big) DO NOTHING", "42P10"},
	} {
		st, err := bindtest.Bind(t, tables, c.sql)
		if err != nil {
			if err.State != c.want {
				t.Errorf("%s: got %s (%v), want %s", c.rule, err.State, err, c.want)
			}
			continue
		}
		var names []string
		for _, column := range st.Query.Columns {
			names = append(names, column.Decl.String())
		}
		if got := strings.Join(names, ", "); got != c.want {
			t.Errorf("%s: got %s, want %s", c.rule, got, c.want)
		}
	}
}

func TestParameterTypes(t *testing.T) {
	for _, c := range []struct{ rule, sql, want string }{
		{"an operand takes the other's type", "SELECT 1 FROM a WHERE small = $1 AND $2 < day", "[smallint date]"},
		{"a value takes its column's type", "INSERT INTO b VALUES ($1, $2, $3)", "[bigint numeric real]"},
		{"ANY takes an array", "SELECT 1 FROM a WHERE id = ANY($1)", "[integer[]]"},
		{"LIMIT takes a bigint", "SELECT 1 FROM a WHERE $1 LIMIT $2", "[boolean bigint]"},
		{"the first use decides", "SELECT 1 FROM a WHERE small = $1 AND big = $1", "[smallint]"},
		{"an output is text", "SELECT $1, $2::date", "[text date]"},
	} {
		st, err := bindtest.Bind(t, tables, c.sql)
		if err != nil {
			t.Errorf("%s: %v", c.rule, err)
		} else if got := fmt.Sprint(st.Params); got != c.want {
			t.Errorf("%s: got %s, want %s", c.rule, got, c.want)
		}
	}
}
