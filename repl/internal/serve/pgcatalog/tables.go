package pgcatalog

import (
	"strings"

	"conclave/repl/internal/sql/schema"
	"conclave/repl/internal/sql/types"
)

// Each table is a virtualTable: a list of columns, and a function that calls add for each row. A
// column is written name[:type][=constant]. The type is text, or b (bool), i (int4), o (oid), t
// (timestamptz) or a (int2[]). add takes the values of the columns that have no constant, in order.
// The numbers among the constants are PostgreSQL's, such as 2200 for the schema public.

// owner is the name of the role that owns everything.
const owner = "conclave"

// pgCatalogTable returns a table of pg_catalog, or the zero value.
func pgCatalogTable(name string) virtualTable {
	return map[string]virtualTable{
		"pg_class": {`oid:o relname relkind relam:o relnatts:i relchecks:i relhasindex:b
			relhastriggers:b relnamespace:o=2200 relowner:o=10 reltablespace:o=0 reltoastrelid:o=0
			reloftype:o=0 relpersistence=p relhasrules:b=f relrowsecurity:b=f relforcerowsecurity:b=f
			relispartition:b=f relhassubclass:b=f relreplident=d reloptions=null relacl=null
			reltuples:i=-1`, (*Catalog).classRows},
		"pg_attribute": {`attrelid:o attname attnum:i atttypid:o atttypmod:i attlen:i attnotnull:b
			atthasdef:b attidentity attgenerated= attisdropped:b=f attcollation:o=0 attndims:i=0`,
			(*Catalog).attributeRows},
		"pg_attrdef": {"adrelid:o adnum:i adbin", (*Catalog).defaultRows},
		"pg_index": {`indexrelid:o indrelid:o indisprimary:b indisunique:b indnatts:i indnkeyatts:i
			indkey:a indisclustered:b=f indisvalid:b=t indisreplident:b=f indnullsnotdistinct:b=f
			indpred=null indexprs=null`, (*Catalog).indexRows},
		"pg_constraint": {`oid:o conname contype conrelid:o conindid:o conkey:a confrelid:o
			connamespace:o=2200 condeferrable:b=f condeferred:b=f convalidated:b=t conparentid:o=0`,
			(*Catalog).constraintRows},
		"pg_type": {`oid:o typname typlen:i typelem:o typarray:o typinput typnamespace:o=11 typtype=b
			typdelim=, typbasetype:o=0 typrelid:o=0 typcollation:o=0 typnotnull:b=f typtypmod:i=-1
			typdefault=null`, (*Catalog).typeRows},
		"pg_namespace": {"oid:o nspname nspowner:o=10", func(_ *Catalog, add func(...any)) {
			add(catalogOID, "pg_catalog")
			add(publicOID, "public")
		}},
		"pg_am": {"oid:o amname", func(_ *Catalog, add func(...any)) {
			add(heapOID, "heap")
			add(btreeOID, "btree")
		}},
		"pg_database": {`datname oid:o=1 datdba:o=10 encoding:i=6 datcollate=C datctype=C
			datallowconn:b=t datistemplate:b=f daticulocale=null datlocprovider=c datacl:a=null`,
			func(c *Catalog, add func(...any)) { add(c.database) }},
		"pg_roles": {"oid:o rolname", func(_ *Catalog, add func(...any)) { add(ownerOID, owner) }},
		"pg_tables": {"schemaname=public tablename tableowner", func(c *Catalog, add func(...any)) {
			for _, t := range c.view.Tables() {
				add(t.Name, owner)
			}
		}},
		"pg_indexes": {"schemaname=public tablename indexname tablespace=null indexdef",
			func(c *Catalog, add func(...any)) {
				for _, i := range c.indexes() {
					add(i.table.Name, i.name, i.definition())
				}
			}},
		"pg_settings": {"name setting", func(c *Catalog, add func(...any)) {
			for _, row := range c.settings() {
				add(row[0], row[1])
			}
		}},
		"pg_prepared_xacts": {"transaction:i gid prepared:t owner database",
			func(c *Catalog, add func(...any)) {
				for _, p := range c.view.PreparedTxns() {
					add(int(p.ID), p.GID, valueIf(!p.At.IsZero(), types.OfTime(p.At)), p.Owner, c.database)
				}
			}},
		"pg_stat_activity": {"datname pid:i usename application_name wait_event_type state query",
			(*Catalog).activityRows},

		"pg_collation":   {columns: "oid:o collname collnamespace:o"},
		"pg_description": {columns: "objoid:o classoid:o objsubid:i description"},
		"pg_enum":        {columns: "oid:o enumtypid:o enumsortorder:i enumlabel"},
		"pg_extension":   {columns: "oid:o extname extnamespace:o extversion"},
		"pg_inherits":    {columns: "inhrelid:o inhparent:o inhseqno:i"},
		"pg_views":       {columns: "schemaname viewname viewowner definition"},
	}[name]
}

func (c *Catalog) classRows(add func(...any)) {
	for _, t := range c.view.Tables() {
		// PostgreSQL enforces foreign keys with triggers, so psql looks for the foreign keys of a
		// table only if relhastriggers is set.
		hasTriggers := len(t.ForeignKeys)+len(t.Children) > 0
		add(oidOf(t.Name), t.Name, "r", heapOID, len(t.Visible()), len(t.Checks),
			t.HasKey() || len(t.Indexes) > 0, hasTriggers)
	}
	for _, i := range c.indexes() {
		add(i.oid(), i.name, "i", btreeOID, len(i.Columns), 0, false, false)
	}
}

// eachColumn calls visit for each declared column of each table, with its number from 1.
func (c *Catalog) eachColumn(visit func(t *schema.Table, column *schema.Column, number int)) {
	for _, t := range c.view.Tables() {
		for n, i := range t.Visible() {
			visit(t, &t.Columns[i], n+1)
		}
	}
}

// identityOf returns "ALWAYS" or "BY DEFAULT" for an identity column, and otherwise "".
func identityOf(column *schema.Column) string {
	if column.Sequence == nil {
		return ""
	}
	return column.Sequence.Identity
}

func (c *Catalog) attributeRows(add func(...any)) {
	c.eachColumn(func(t *schema.Table, column *schema.Column, number int) {
		typ := column.Decl
		identity := map[string]string{"ALWAYS": "a", "BY DEFAULT": "d"}[identityOf(column)]
		add(oidOf(t.Name), column.Name, number, int(typ.OID()), int(typ.Modifier()), int(typ.Size()),
			column.NotNull, defaultOf(t, column) != "", identity)
	})
}

func (c *Catalog) defaultRows(add func(...any)) {
	c.eachColumn(func(t *schema.Table, column *schema.Column, number int) {
		if text := defaultOf(t, column); text != "" {
			add(oidOf(t.Name), number, text)
		}
	})
}

func (c *Catalog) indexRows(add func(...any)) {
	for _, i := range c.indexes() {
		add(i.oid(), oidOf(i.table.Name), i.isPrimary(), i.Unique, len(i.Columns), len(i.Columns),
			columnNumbers(i.table, i.Columns))
	}
}

func (c *Catalog) constraintRows(add func(...any)) {
	for _, k := range c.constraints() {
		parent := 0
		if k.foreignKey != nil {
			parent = oidOf(k.foreignKey.Parent)
		}
		// contype is the first letter of the kind: p, u, c or f.
		add(k.oid(), k.name, strings.ToLower(k.kind[:1]), oidOf(k.table.Name), k.indexOID,
			columnNumbers(k.table, k.columns), parent)
	}
}

func (*Catalog) typeRows(add func(...any)) {
	for kind := types.Int; kind < types.Array; kind++ { // all scalar types
		t, array, name := types.Of(kind), types.ArrayOf(kind), kind.ShortName()
		add(int(t.OID()), name, int(t.Size()), 0, int(array.OID()), name+"in")
		add(int(array.OID()), "_"+name, -1, int(t.OID()), 0, "array_in")
	}
}

func (c *Catalog) activityRows(add func(...any)) {
	for _, a := range c.view.Activity() {
		state := "idle"
		if a.IsActive {
			state = "active"
		} else if a.InTxn {
			state = "idle in transaction"
		}
		add(c.database, int(a.ID), a.User, a.Application, valueIf(a.IsBlocked, "Lock"), state, a.Query)
	}
}

// informationSchemaTable returns a table of information_schema, or the zero value.
func informationSchemaTable(name string) virtualTable {
	const (
		table      = "table_catalog table_schema=public table_name "
		constraint = "constraint_catalog constraint_schema=public constraint_name " + table
	)
	return map[string]virtualTable{
		"schemata": {"catalog_name schema_name", func(c *Catalog, add func(...any)) {
			for _, name := range []string{"information_schema", "pg_catalog", "public"} {
				add(c.database, name)
			}
		}},
		"tables": {table + "table_type", func(c *Catalog, add func(...any)) {
			for _, t := range c.view.Tables() {
				add(c.database, t.Name, "BASE TABLE")
			}
		}},
		"columns": {table + `column_name ordinal_position:i column_default is_nullable data_type
			character_maximum_length:i numeric_precision:i numeric_precision_radix:i numeric_scale:i
			datetime_precision:i udt_name is_identity identity_generation identity_increment
			is_generated=NEVER collation_name=null`, (*Catalog).columnRows},
		"table_constraints": {constraint + "constraint_type", func(c *Catalog, add func(...any)) {
			for _, k := range c.constraints() {
				add(c.database, k.name, c.database, k.table.Name, k.kind)
			}
		}},
		"key_column_usage": {constraint + "column_name ordinal_position:i",
			func(c *Catalog, add func(...any)) {
				for _, k := range c.constraints() {
					for i := 0; i < len(k.columns) && k.kind != "CHECK"; i++ {
						add(c.database, k.name, c.database, k.table.Name, k.table.Columns[k.columns[i]].Name, i+1)
					}
				}
			}},
		"constraint_column_usage": {constraint + "column_name", (*Catalog).constraintColumnRows},
		"views":                   {columns: table},
	}[name]
}

func yesOrNo(b bool) string {
	if b {
		return "YES"
	}
	return "NO"
}

func (c *Catalog) columnRows(add func(...any)) {
	c.eachColumn(func(t *schema.Table, column *schema.Column, number int) {
		typ, identity, text := column.Decl, identityOf(column), defaultOf(t, column)
		var precision, radix, scale, timePrecision, increment any
		switch kind := typ.Kind; {
		case kind.Class() == types.Int:
			precision, radix, scale = 8*int(typ.Size()), 2, 0
		case kind == types.Real:
			precision, radix = 53, 2
		case kind == types.Float4:
			precision, radix = 24, 2
		case kind == types.Numeric:
			precision, radix = valueIf(typ.Len > 0, int(typ.Len)), 10
			scale = valueIf(typ.Len > 0, int(typ.Scale))
		case kind == types.Date:
			timePrecision = 0
		case kind >= types.Time && kind <= types.Interval:
			timePrecision = 6
			if typ.Len > 0 {
				timePrecision = int(typ.Modifier())
			}
		}
		if identity != "" {
			increment = types.OfInt(column.Sequence.Step).String()
		}
		add(c.database, t.Name, column.Name, number, valueIf(text != "", text), yesOrNo(!column.NotNull),
			strings.Replace(typ.Base().String(), "bpchar", "character", 1),
			valueIf(typ.Kind.IsString() && typ.Len > 0, int(typ.Len)),
			precision, radix, scale, timePrecision,
			typ.Kind.ShortName(), yesOrNo(identity != ""), valueIf(identity != "", identity), increment)
	})
}

// constraintColumnRows lists the columns of each constraint. For a foreign key, they are those that
// it references.
func (c *Catalog) constraintColumnRows(add func(...any)) {
	for _, k := range c.constraints() {
		if fk := k.foreignKey; fk != nil {
			for _, name := range fk.ParentColumns {
				add(c.database, k.name, c.database, fk.Parent, name)
			}
			continue
		}
		for _, i := range k.columns {
			add(c.database, k.name, c.database, k.table.Name, k.table.Columns[i].Name)
		}
	}
}
