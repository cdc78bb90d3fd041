package pgcatalog

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"conclave/sql/builtin"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// The values of an OID alias type such as regclass are OIDs that are written as names. The parser
// turns a cast to it into a call of the function with that name, and the binder displays the result
// with the function whose name ends in "out".

func (c *Catalog) defineAliases(all functions) {
	all.defineAlias("regclass", sqlerr.UndefinedTable, "relation",
		func(name string) int { return c.find(c.relations(), schema.ParseName(name)) }, c.relationName)
	all.defineAlias("regtype", sqlerr.UndefinedObject, "type", c.findType,
		func(oid int) string { return strings.Replace(c.formatType(oid, -1), "bpchar", "character", 1) })
	findType := all["regtype"][0].Call
	all["regtype"][0].Call = func(ctx *builtin.Context, args values) (types.Value, *sqlerr.Error) {
		v, err := findType(ctx, args)
		if err != nil && c.find(c.relations(), schema.ParseName(strings.TrimSuffix(args[0].S, "[]"))) != 0 {
			err = sqlerr.Unsupported("the row type of a table")
		}
		return v, err
	}
	all.defineAlias("regnamespace", sqlerr.InvalidSchemaName, "schema", c.findSchema, c.schemaName)
	all.defineAlias("regrole", sqlerr.UndefinedObject, "role",
		func(string) int { return ownerOID }, func(int) string { return parse.QuoteName(c.role()) })
	for _, f := range []*builtin.Func{all["regrole"][0], all["to_regrole"][0]} {
		call := f.Call
		f.Call = func(ctx *builtin.Context, args values) (types.Value, *sqlerr.Error) {
			if err := c.checkRole(types.OfText(schema.ParseName(args[0].S).Is)); err != nil {
				return types.Value{}, err
			}
			return call(ctx, args)
		}
	}
	// A function has no OID here: pg_type.typinput holds its name.
	all.define("regproc regprocedure", "ss", func(args values) any {
		text, _, hasArguments := strings.Cut(args[0].S, "(")
		name := schema.ParseName(text)
		isInput := slices.ContainsFunc(types.Scalars(), func(k types.Kind) bool { return name.Is == k.ShortName()+"in" }) ||
			slices.Contains([]string{"array_in", "enum_in", "record_in", "domain_in", "range_in"}, name.Is)
		if cmp.Or(name.Schema, "pg_catalog") != "pg_catalog" ||
			!isInput && (hasArguments || c.conn.Env.Overloads(name.Is) == nil) {
			return sqlerr.Unsupported("looking up the function " + args[0].Literal())
		}
		return name.Is
	})
}

// defineAlias defines an alias. find and nameOf return zero for an unknown object, and the cast then
// fails with the SQLSTATE state.
func (all functions) defineAlias(alias, state, noun string, find func(name string) int,
	nameOf func(oid int) string) {
	all.define(alias, "so", func(args values) any {
		oid, err := strconv.Atoi(args[0].S)
		if err != nil {
			oid = find(args[0].S)
		}
		if err != nil && oid == 0 {
			return noObject(state, noun, args[0].S)
		}
		return oid
	})
	all.define("_"+alias, "SO", func(args values) any {
		oids := args[0].Elements()
		for i, name := range oids {
			oid := find(name.S)
			if oid == 0 {
				return noObject(state, noun, name.S)
			}
			oids[i] = valueOf(oid)
		}
		return types.OfArray(types.OID, oids)
	})
	all.define("_"+alias, "OO", func(args values) any { return args[0] })
	all.define(alias, "oo", func(args values) any { return args[0] })
	all.define("to_"+alias, "so", func(args values) any {
		oid := find(args[0].S)
		return valueIf(oid != 0, oid)
	})
	for _, f := range slices.Concat(all[alias], all["to_"+alias]) {
		f.Result = f.Result.Aliased(alias)
	}
	all.define(alias+"out", "os", func(args values) any {
		if args[0].N == 0 {
			return "-"
		}
		return cmp.Or(nameOf(int(args[0].N)), args[0].String())
	})
}

// find returns the OID that a name stands for, or 0.
func (c *Catalog) find(d directory, name parse.Name) int {
	if name.Schema != "" {
		return d.byName[relation{name.Schema, name.Is}]
	}
	for _, schemaName := range append([]string{"pg_catalog"}, c.conn.Env.Schemas()...) {
		if oid := d.byName[relation{schemaName, name.Is}]; oid != 0 {
			return oid
		}
	}
	return 0
}

// isVisible reports whether an object is found without its schema.
func (c *Catalog) isVisible(d directory, oid int) bool {
	return c.find(d, parse.Name{Is: d.byOID[oid].name}) == oid
}

// nameIn returns the shortest text that names an object, or "".
func (c *Catalog) nameIn(d directory, oid int) string {
	switch r, exists := d.byOID[oid]; {
	case !exists:
		return ""
	case c.isVisible(d, oid):
		return builtin.QuoteIdent(r.name)
	default:
		return builtin.QuoteIdent(r.schema) + "." + builtin.QuoteIdent(r.name)
	}
}

func (c *Catalog) relationName(oid int) string { return c.nameIn(c.relations(), oid) }

func (c *Catalog) findSchema(text string) int {
	if name := schema.ParseName(text).Is; slices.Contains(c.schemas(), name) {
		return schemaOID(name)
	}
	return 0
}

func (c *Catalog) schemaName(oid int) string {
	for _, name := range c.schemas() {
		if schemaOID(name) == oid {
			return parse.QuoteName(name)
		}
	}
	return ""
}

// findType returns the OID of a type under any of its names, or 0.
func (c *Catalog) findType(name string) int {
	if elem, isArray := strings.CutPrefix(schema.ParseName(name).Is, "_"); isArray {
		return c.findType(parse.QuoteName(elem) + "[]")
	}
	if parsed := schema.ParseName(name); parsed.Schema == "pg_catalog" {
		name = parsed.Is
	}
	st, err := parse.Postgres("SELECT NULL::" + name)
	if err != nil || len(st.Items) != 1 || st.Items[0].Expr == nil || st.Items[0].Expr.Op != parse.Cast {
		return 0
	}
	to := st.Items[0].Expr.To
	if to.Named.Is == "" {
		return int(to.In(true).OID())
	}
	oid := c.find(c.enums(), to.Named)
	if oid != 0 && to.Type.Kind == types.Array {
		oid++
	}
	return oid
}

// formatType implements format_type. PostgreSQL adds 4 to the modifier of a string or numeric type,
// and packs a numeric's precision and scale into 16 bits each.
func (c *Catalog) formatType(oid int, modifier int32) string {
	t, known := types.FromOID(uint32(oid))
	if name := c.nameIn(c.enums(), oid&^1); name != "" {
		return name + strings.Repeat("[]", oid&1)
	} else if !known || oid == 0 {
		return ""
	}
	switch kind := t.Scalar().Kind; { // the inverse of Type.Modifier
	case modifier < 0:
	case kind == types.Numeric:
		t.Len, t.Scale = (modifier-4)>>16, (modifier-4)&0xffff
	case kind.IsString():
		t.Len = modifier - 4
	default:
		t.Len = modifier + 1
	}
	return t.String()
}

// noObject returns the error for a string that names no object.
func noObject(state, noun, name string) *sqlerr.Error {
	err := sqlerr.New(state, "%s %q does not exist", noun, name)
	if state == sqlerr.UndefinedTable {
		return schema.WordAsNoRelation(err, schema.ParseName(name))
	}
	return err
}
