package pgcatalog

import (
	"fmt"
	"slices"
	"strings"

	"conclave/sql/builtin"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

type values = []types.Value

// functions holds the overloads of each name.
type functions map[string][]*builtin.Func

// define adds a function under each of the space-separated names. signature has a letter for each
// argument and then one for the result: s (text), or a letter of columnTypes. The arguments after
// the first are optional. call may return a *sqlerr.Error.
func (all functions) define(names, signature string, call func(values) any) {
	var signatureTypes []types.Type
	for _, letter := range signature {
		signatureTypes = append(signatureTypes, columnTypes[strings.Trim(string(letter), "s")])
	}
	for name := range strings.FieldsSeq(names) {
		for n := min(1, len(signatureTypes)-1); n < len(signatureTypes); n++ {
			all[name] = append(all[name], &builtin.Func{
				Args: signatureTypes[:n], Result: signatureTypes[len(signatureTypes)-1], Volatile: true,
				Call: func(_ *builtin.Context, args values) (types.Value, *sqlerr.Error) {
					result := call(args)
					err, _ := result.(*sqlerr.Error)
					return valueOf(result), err
				},
			})
		}
	}
}

// Functions returns the functions of the catalog, for builtin.Env.Functions.
func (c *Catalog) Functions() map[string][]*builtin.Func {
	all := functions{}
	constant := func(value any) func(values) any { return func(values) any { return value } }
	all.define("current_database current_catalog", "n", constant(c.database))
	all.define("current_user session_user user current_role", "n", constant(c.user))
	all.define("current_schemas", "bN", func(args values) any {
		return types.OfArray(types.Name,
			c.path(args[0].IsTrue()))
	})
	all.define("current_schema", "n", func(values) any { return append(c.path(false), types.Value{})[0] })
	all.define("pg_table_is_visible", "ob", func(args values) any {
		return c.isVisible(c.relations(),
			int(args[0].N))
	})
	all.define("pg_type_is_visible", "ob", func(args values) any {
		return args[0].N < firstUserOID || c.isVisible(c.enums(), int(args[0].N&^1))
	})
	all.define("pg_function_is_visible pg_collation_is_visible", "ob", constant(true))
	all.define("pg_get_userbyid", "on", constant(c.role()))
	all.define("pg_encoding_to_char", "in", constant("UTF8"))
	all.define("pg_is_in_recovery pg_is_other_temp_schema", "b", constant(false))
	all.define("pg_is_other_temp_schema pg_relation_is_publishable", "ob", constant(false))
	all.define("pg_my_temp_schema", "o", constant(0))
	c.definePrivileges(all)
	// There are no functions, views or triggers, and the size of a table is not known.
	all.define("shobj_description", "oss", constant(nil))
	all.define(`pg_get_function_result pg_get_function_arguments pg_get_function_identity_arguments
pg_get_functiondef pg_get_partkeydef pg_get_statisticsobjdef_columns pg_tablespace_location`, "os", constant(nil))
	all.define("pg_get_viewdef pg_get_triggerdef pg_get_ruledef", "obs", constant(nil))
	const sizes = "pg_table_size pg_relation_size pg_total_relation_size pg_indexes_size"
	all.define(sizes, "ol", constant(nil))
	all.define(sizes, "sl", func(values) any { return sqlerr.Unsupported("the sizes of tables") })
	all.define("pg_size_pretty", "ls", prettySize)
	all.define("obj_description", "oss", func(args values) any { return c.comment(args[0].N, 0) })
	all.define("col_description", "ois", func(args values) any {
		return c.comment(args[0].N,
			args[len(args)-1].N)
	})
	all.define("pg_get_expr", "sobs", func(args values) any { return args[0] })
	all.define("format_type", "ois", c.formatTypeCall)
	all["format_type"][1].CalledOnNull = true // the modifier may be NULL
	all.define("pg_get_indexdef", "oibs", c.indexDefinition)
	all.define("pg_get_constraintdef", "obs", c.constraintDefinition)
	all.define("pg_get_serial_sequence", "sss", c.serialSequence)
	all.define("pg_isolation_test_session_is_blocked", "isb", c.isBlocked)
	all.define("pg_blocking_pids", "iI", c.blockingPIDs)
	c.defineAliases(all)
	return all
}

// prettySize implements pg_size_pretty. A unit is used below 10,240, and a half is rounded up.
func prettySize(args values) any {
	size := args[0].N
	if -10240 < size && size < 10240 {
		return fmt.Sprint(size, " bytes")
	}
	halves, units := size/512, []string{"kB", "MB", "GB", "TB", "PB"}
	for ; max(halves, -halves) >= 2*10240-1 && len(units) > 1; units = units[1:] {
		halves /= 1024
	}
	return fmt.Sprint((halves+halves%2)/2, " ", units[0])
}

// path returns the schemas of the search path that exist.
func (c *Catalog) path(withCatalog bool) (path values) {
	names := c.conn.Env.Schemas()
	if at := c.conn.Env.CatalogPosition; at > 0 || withCatalog {
		names = slices.Insert(slices.Clone(names), max(at-1, 0), "pg_catalog")
	}
	for _, name := range names {
		if v := types.OfText(name); slices.Contains(c.schemas(), name) && !slices.Contains(path, v) {
			path = append(path, v)
		}
	}
	return path
}

// comment returns the comment on a column of a table, or with the number 0 on the table.
func (c *Catalog) comment(oid, number int64) any {
	all := cached(c, "comments", func() map[[2]int]any {
		all := map[[2]int]any{}
		c.commentRows(func(row ...any) { all[[2]int{row[0].(int), row[2].(int)}] = row[3] })
		return all
	})
	return all[[2]int{int(oid), int(number)}]
}

// typeName returns the SQL name of a type, without modifiers.
func typeName(t types.Type) string {
	return strings.Replace(t.Base().String(), "bpchar", "character", 1)
}

func (c *Catalog) formatTypeCall(args values) any {
	modifier := int32(-1)
	if len(args) > 1 && !args[1].IsNull() {
		modifier = int32(args[1].N)
	}
	name := c.formatType(int(args[0].N), modifier)
	if elem := strings.TrimSuffix(name, "[]"); elem == "bpchar" && args[len(args)-1].IsNull() {
		name = "character" + name[len(elem):]
	}
	return valueIf(name != "", name)
}

// indexDefinition returns the CREATE INDEX of an index or, if args[1] is positive, its element with
// that number.
func (c *Catalog) indexDefinition(args values) any {
	for _, i := range c.indexes() {
		if int64(i.oid()) != args[0].N {
			continue
		}
		switch elements := i.table.ElementsOf(i.Index); {
		case len(args) == 1 || args[1].N <= 0:
			return i.definition()
		case args[1].N <= int64(len(elements)):
			return elements[args[1].N-1].Operand()
		}
		return ""
	}
	return nil
}

// serialSequence implements pg_get_serial_sequence(table, column).
func (c *Catalog) serialSequence(args values) any {
	oid := c.find(c.relations(), schema.ParseName(args[0].S))
	if oid == 0 {
		return noObject(sqlerr.UndefinedTable, "relation", args[0].S)
	}
	for _, s := range c.sequences() {
		if t, column := c.owner(s); t != nil && oidOf(t.Name) == oid &&
			t.Columns[column].Name == args[len(args)-1].S {
			return s.table.Qualified(s.name())
		}
	}
	return nil
}

func (c *Catalog) constraintDefinition(args values) any {
	for _, k := range c.constraints() {
		if int64(k.oid()) != args[0].N {
			continue
		}
		if isPretty := len(args) > 1 && args[1].IsTrue(); isPretty && strings.HasPrefix(k.definition,
			"CHECK ((") {
			return "CHECK " + k.definition[len("CHECK ("):len(k.definition)-1]
		}
		return c.definitionOf(k)
	}
	return nil
}

// isBlocked reports whether the statement of the connection with the given process ID is waiting.
func (c *Catalog) isBlocked(args values) any {
	for _, a := range c.source.Activity() {
		if int64(a.ID) == args[0].N {
			return a.IsBlocked
		}
	}
	return false
}
