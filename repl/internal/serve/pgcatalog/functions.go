package pgcatalog

import (
	"strings"

	"conclave/repl/internal/sql/builtin"
	"conclave/repl/internal/sql/sqlerr"
	"conclave/repl/internal/sql/types"
)

type values = []types.Value

// Functions returns the functions of the catalog, for builtin.Env.Functions.
func (c *Catalog) Functions() map[string][]*builtin.Func {
	all := map[string][]*builtin.Func{}
	// define adds a function under each of the space-separated names. signature has a letter for
	// each argument and then one for the result: s (text), b (bool), i (int4) or o (oid). The
	// arguments after the first are optional. call may return a *sqlerr.Error.
	define := func(names, signature string, call func(values) any) {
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
	constant := func(value any) func(values) any { return func(values) any { return value } }
	define("current_database current_catalog", "s", constant(c.database))
	define("current_user session_user user", "s", constant(c.user))
	define("pg_table_is_visible pg_type_is_visible", "ob", constant(true))
	define("pg_get_userbyid", "os", constant(owner))
	define("pg_encoding_to_char", "is", constant("UTF8"))
	define("pg_is_in_recovery", "b", constant(false))
	define("obj_description shobj_description", "oss", constant(nil))
	define("col_description", "ois", constant(nil))
	define("pg_get_expr", "sobs", func(args values) any { return args[0] })
	define("format_type", "ois", formatType)
	// The form with two arguments accepts NULL for the type modifier.
	all["format_type"][1].CalledOnNull = true
	define("pg_get_indexdef", "oibs", c.indexDefinition)
	define("pg_get_constraintdef", "obs", c.constraintDefinition)
	define("regclass", "so", func(args values) any {
		if oid, found := c.findRelation(args[0].S); found {
			return oid
		}
		return sqlerr.New(sqlerr.UndefinedTable, "relation %q does not exist", args[0].S)
	})
	define("to_regclass", "ss", func(args values) any {
		_, found := c.findRelation(args[0].S)
		return valueIf(found, strings.TrimPrefix(args[0].S, "public."))
	})
	define("regtype to_regtype", "so", findType)
	define("pg_isolation_test_session_is_blocked", "isb", c.isBlocked)
	return all
}

// formatType implements format_type(oid, modifier). PostgreSQL adds 4 to the modifier of a string
// or numeric type, and packs a numeric's precision and scale into 16 bits each.
func formatType(args values) any {
	t, known := types.FromOID(uint32(args[0].N))
	if !known || args[0].IsNull() {
		return nil
	}
	if len(args) > 1 && args[1].N > 0 { // the inverse of Type.Modifier
		switch modifier := int32(args[1].N); {
		case t.Kind == types.Numeric:
			t.Len, t.Scale = (modifier-4)>>16, (modifier-4)&0xffff
		case t.Kind.IsString():
			t.Len = modifier - 4
		default:
			t.Len = modifier + 1
		}
	}
	return t.String()
}

// findType returns the OID of the type that args[0] names, or NULL.
func findType(args values) any {
	for kind := types.Int; kind < types.Array; kind++ { // all scalar types
		if t := types.Of(kind); args[0].S == kind.ShortName() || args[0].S == t.String() {
			return int(t.OID())
		}
	}
	return nil
}

func (c *Catalog) indexDefinition(args values) any {
	for _, i := range c.indexes() {
		if int64(i.oid()) == args[0].N {
			return i.definition()
		}
	}
	return nil
}

func (c *Catalog) constraintDefinition(args values) any {
	for _, k := range c.constraints() {
		if int64(k.oid()) == args[0].N {
			return k.definition
		}
	}
	return nil
}

// isBlocked reports whether the statement of the connection with the given process ID is waiting.
func (c *Catalog) isBlocked(args values) any {
	for _, a := range c.view.Activity() {
		if int64(a.ID) == args[0].N {
			return a.IsBlocked
		}
	}
	return false
}
