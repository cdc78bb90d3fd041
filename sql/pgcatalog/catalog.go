// Package pgcatalog provides the parts of pg_catalog and information_schema that clients read, as
// virtual tables and functions for the SQL engine. The rows are computed from the table
// descriptors when they are read.
//
//	catalog.go             how a virtual table is defined
//	objects.go             the indexes, constraints and sequences of the tables, and their OIDs
//	empty.go               the tables for features that conclave lacks
//	tables.go              the tables of pg_catalog
//	information_schema.go  the tables of information_schema
//	functions.go           the functions of pg_catalog
//	privileges.go          has_table_privilege and the like
//	aliases.go             regclass, regtype and the other aliases of OID
//	locks.go               pg_locks, pg_blocking_pids and pg_prepared_xacts
//	rewrite.go             queries of clients that the SQL engine cannot run as they are
package pgcatalog

import (
	"slices"
	"strings"
	"time"

	"conclave/engine"
	"conclave/sql/builtin"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// The object identifiers that PostgreSQL fixes.
const (
	catalogOID           = 11
	publicOID            = 2200
	informationSchemaOID = 13000
	ownerOID             = 10
	heapOID              = 2
	btreeOID             = 403
	firstUserOID         = 16384
)

// Catalog is the catalog as one connection sees it.
type Catalog struct {
	source         Source
	database, user string
	conn           Connection

	// cache holds values that were computed from the descriptors in cachedFor. Without it, a
	// correlated subquery would compute a whole table again for each row.
	cache     map[string]any
	cachedFor []*schema.Table
	isCurrent bool // the statement has compared cachedFor with its source
}

// Source is the database that a catalog describes. It is asked only during a statement.
type Source interface {
	// Tables returns the objects of all classes and databases that the connection sees, by name.
	Tables() []*schema.Table
	// Newest returns the latest committed value of a key, or "".
	Newest(key string) string
	// Cluster returns the simulated cluster, or nil on another store.
	Cluster() *engine.Cluster
	// Activity returns the state of all connections, by ID.
	Activity() []Activity
	// PreparedBy returns who prepared a transaction and when, or zero values if that is unknown.
	PreparedBy(gid string) (user string, at time.Time)
}

// Activity is the state of a connection.
type Activity struct {
	ID                          uint32 // the process ID
	User, Application, Database string
	Holders                     []uint64 // the transactions that hold its advisory locks
	Query                       string
	Txn                         uint64 // the open transaction, or 0
	IsActive, IsBlocked         bool
	Wait                        engine.Wait // what its statement waits for
}

// Connection has the functions that list the state of a connection.
type Connection struct {
	Env      *builtin.Env
	Settings func() []types.Row // name and value
	Cursors  func() []types.Row // name, statement, and whether it is WITH HOLD
}

// New returns the catalog of a connection.
func New(source Source, databaseName, user string, conn Connection) *Catalog {
	return &Catalog{source: source, database: databaseName, user: user, conn: conn}
}

// BeginStatement must be called before each statement, which may see other objects.
func (c *Catalog) BeginStatement() { c.isCurrent = false }

// all returns the objects that the statement sees. A change of an object replaces its descriptor, so
// comparing the pointers shows whether the cache is still valid.
func (c *Catalog) all() []*schema.Table {
	if c.isCurrent {
		return c.cachedFor
	}
	objects := c.source.Tables()
	if c.cache == nil || !slices.Equal(objects, c.cachedFor) {
		c.cache, c.cachedFor = map[string]any{}, objects
	}
	c.isCurrent = true
	return objects
}

// cached returns the value of compute, which must depend only on the connection's objects.
func cached[T any](c *Catalog, key string, compute func() T) T {
	c.all()
	if _, has := c.cache[key]; !has {
		c.cache[key] = compute()
	}
	return c.cache[key].(T)
}

// virtualTable defines a table of the catalog.
type virtualTable struct {
	// columns lists "name" for a text column, or else "name:type" with a letter of columnTypes. A
	// suffix "=value" makes the column a constant. The function rows passes to add only the values
	// of the other columns.
	columns string
	rows    func(c *Catalog, add func(values ...any)) // nil if there are none
}

// columnTypes maps the letters of virtualTable.columns to types.
var columnTypes = map[string]types.Type{
	"": types.Of(types.Text), "b": types.Of(types.Bool), "i": types.Of(types.Int4),
	"l": types.Of(types.Int), "o": types.Of(types.OID), "t": types.Of(types.TimestampTZ),
	"a": types.ArrayOf(types.Int2), "I": types.ArrayOf(types.Int4), "S": types.ArrayOf(types.Text),
	"n": types.Of(types.Name), "N": types.ArrayOf(types.Name), "O": types.ArrayOf(types.OID),
	"h": types.Of(types.Int2), "f": types.Of(types.Float4), "c": types.Of(types.Text).Aliased(types.InternalChar),
	"r": types.Of(types.Text).Aliased("regproc"),
	"v": types.ArrayOf(types.Int2).Aliased("int2vector"), "V": types.ArrayOf(types.OID).Aliased("oidvector"),
}

// Table returns a table of pg_catalog or information_schema, or nil if there is no such table. It
// implements builtin.Env.Virtual.
func (c *Catalog) Table(schemaName, name string) *builtin.Virtual {
	t, showsSchema := schemaTables()[name]
	if schemaName == "information_schema" {
		t, showsSchema = informationSchemaTables()[name]
	} else if !showsSchema {
		t = serverTables()[name]
	}
	if t.columns == "" && schemaName != "information_schema" {
		t.columns = emptyTables[name]
	}
	if t.columns == "" {
		return nil
	}
	v := &builtin.Virtual{Omits: func(column, value string) bool { return c.omits(name, column, value) }}
	var constants types.Row // a row with only the "name=value" columns filled in
	var computed []int      // the indexes of the other columns
	for i, spec := range strings.Fields(t.columns) {
		spec, text, isConstant := strings.Cut(spec, "=")
		name, letter, hasType := strings.Cut(spec, ":")
		if !hasType && strings.HasSuffix(name, "name") {
			letter = "n"
		}
		v.Columns = append(v.Columns, schema.NewColumn(name, columnTypes[letter]))
		constants = append(constants, types.Value{})
		if !isConstant {
			computed = append(computed, i)
		} else if text != "null" {
			constants[i], _ = types.Parse(text, columnTypes[letter], nil) // checked by the tests
		}
	}
	v.Rows = func() (rows []types.Row) {
		if t.rows == nil {
			return nil
		}
		t.rows(c, func(values ...any) {
			row := slices.Clone(constants)
			for i, value := range values {
				row[computed[i]] = valueOf(value)
			}
			rows = append(rows, row)
		})
		return rows
	}
	if compute := v.Rows; showsSchema {
		v.Rows = func() []types.Row { return cached(c, schemaName+"."+name, compute) }
	}
	return v
}

// omits implements builtin.Virtual.Omits. No table has rows for the system's own tables and functions.
// Nor for their columns, but clients such as TypeORM ask for one to detect a feature, and must go on.
func (c *Catalog) omits(table, column, value string) bool {
	switch table + "." + column {
	case "pg_class.relname", "pg_class.oid", "pg_tables.tablename", "pg_views.viewname", "tables.table_name":
		name := schema.ParseName(value).Is
		return c.relations().byName[relation{"pg_catalog", name}] != 0 || name == "pg_authid"
	case "pg_class.relnamespace", "pg_proc.pronamespace", "pg_tables.schemaname", "pg_views.schemaname",
		"pg_rules.schemaname", "tables.table_schema":
		return value == "pg_catalog"
	case "pg_proc.proname":
		return c.conn.Env.Overloads(value) != nil || strings.HasPrefix(value, "lo_")
	}
	return false
}

// valueOf converts a Go value to a SQL value. nil, and any type not listed, is NULL.
func valueOf(value any) types.Value {
	switch v := value.(type) {
	case types.Value:
		return v
	case string:
		return types.OfText(v)
	case bool:
		return types.OfBool(v)
	case int:
		return types.OfInt(int64(v))
	case uint32:
		return types.OfInt(int64(v))
	case int64:
		return types.OfInt(v)
	}
	return types.Value{}
}

// valueIf returns value if the condition holds, and otherwise NULL.
func valueIf(condition bool, value any) any {
	if condition {
		return value
	}
	return nil
}
