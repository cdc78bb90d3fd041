package pgcatalog

import (
	"slices"
	"strconv"
	"strings"

	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// Every user can do everything, so the functions on privileges only check their arguments: an optional
// user, an object by its name or OID, for has_column_privilege a column, and the privileges.

func (c *Catalog) definePrivileges(all functions) {
	const ofColumn = "select insert update references"
	for _, f := range []struct{ name, alias, privileges string }{
		{"has_table_privilege", "regclass", ofColumn + " delete truncate trigger"},
		{"has_any_column_privilege", "regclass", ofColumn}, {"has_column_privilege", "regclass", ofColumn},
		{"has_sequence_privilege", "regclass", "usage select update"},
		{"has_schema_privilege", "regnamespace", "create usage"}, {"has_type_privilege", "regtype", "usage"},
		{"has_database_privilege", "", "create connect temp temporary"}, {"pg_has_role", "", "member usage"},
	} {
		objects := []string{"s", "o"}
		if f.name == "has_column_privilege" {
			objects = []string{"ss", "sh", "os", "oh"}
		}
		call := func(args values) any {
			last := len(args) - 1
			for word := range strings.SplitSeq(strings.ToLower(args[last].S), ",") {
				word, _, _ = strings.Cut(strings.TrimSpace(word), " with ")
				if word == "rule" {
					return sqlerr.Unsupported("rules")
				} else if !slices.Contains(strings.Fields(f.privileges), word) {
					return sqlerr.New(sqlerr.InvalidParameter, "unrecognized privilege type: %.40q", word)
				}
			}
			roles, object := args[:last-len(objects[0])], args[last-len(objects[0]):last]
			if f.name == "pg_has_role" {
				roles = args[:last]
			}
			for _, role := range roles {
				if err := c.checkRole(role); err != nil {
					return err
				}
			}
			return c.hasObject(all, f.name, f.alias, object)
		}
		for _, object := range objects {
			for _, user := range []string{"", "s", "o"} {
				overloads := functions{}
				overloads.define(f.name, user+object+"sb", call)
				all[f.name] = append(all[f.name], overloads[f.name][len(user+object)]) // none is optional
			}
		}
	}
}

// checkRole fails unless a name or an OID is that of the only role.
func (c *Catalog) checkRole(role types.Value) *sqlerr.Error {
	if text := role.String(); text == c.role() || text == strconv.Itoa(ownerOID) {
		return nil
	}
	return sqlerr.Unsupported("roles other than the current user")
}

// hasObject returns true if an object and its optional column exist. Otherwise it returns an error for a
// name, and NULL for a number. alias is the type that finds the object, or "" if all exist.
func (c *Catalog) hasObject(all functions, function, alias string, args values) any {
	if alias == "" {
		return true
	}
	oid, err := all[alias][0].Call(nil, values{types.OfText(args[0].String())})
	if strings.HasPrefix(schema.ParseName(args[0].S).Is, "pg_") && (err != nil || len(args) > 1) {
		return sqlerr.Unsupported("the privileges on this part of the catalog")
	} else if err != nil {
		return err
	}
	if name, _ := all[alias+"out"][0].Call(nil, values{oid}); name.S == oid.String() {
		return nil
	}
	isNamed := func(s sequence) bool { return int64(s.oid()) == oid.N }
	if function == "has_sequence_privilege" && !slices.ContainsFunc(c.sequences(), isNamed) {
		return sqlerr.New(sqlerr.WrongObjectType, "%s is not a sequence", args[0])
	}
	hasColumn := len(args) == 1
	c.eachColumn(func(t *schema.Table, column *schema.Column, number int) {
		hasColumn = hasColumn || int64(oidOf(t.Name)) == oid.N &&
			(args[1].S == column.Name || args[1].N == int64(number))
	})
	if !hasColumn && args[1].Type == types.Text {
		return sqlerr.New(sqlerr.UndefinedColumn, "column %q of %s does not exist", args[1].S, args[0])
	}
	return valueIf(hasColumn, true)
}
