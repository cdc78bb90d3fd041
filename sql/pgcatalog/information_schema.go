package pgcatalog

import (
	"cmp"
	"fmt"
	"slices"
	"sync"

	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// informationSchemaTables returns the tables of information_schema, by name. tables.go explains
// the notation.
var informationSchemaTables = sync.OnceValue(func() map[string]virtualTable {
	const (
		table      = "table_catalog table_schema table_name "
		constraint = "constraint_catalog constraint_schema constraint_name "
	)
	return map[string]virtualTable{
		"schemata": {"catalog_name schema_name schema_owner", func(c *Catalog, add func(...any)) {
			for _, name := range c.schemas() {
				add(c.database, name, c.role())
			}
		}},
		"tables": {table + "table_type is_insertable_into=YES is_typed=NO", func(c *Catalog,
			add func(...any)) {
			for _, t := range c.tables() {
				add(c.database, t.Schema(), t.LocalName(), "BASE TABLE")
			}
		}},
		"columns": {table + `column_name ordinal_position:i column_default is_nullable data_type
character_maximum_length:i numeric_precision:i numeric_precision_radix:i numeric_scale:i
datetime_precision:i udt_catalog udt_schema udt_name is_identity identity_generation identity_start
identity_increment identity_minimum identity_maximum identity_cycle is_generated=NEVER
generation_expression=null collation_name=null character_set_name=null domain_name=null
domain_schema=null interval_type=null interval_precision:i=null is_updatable=YES`, (*Catalog).columnRows},
		"table_constraints": {constraint + table + "constraint_type is_deferrable initially_deferred enforced=YES",
			func(c *Catalog, add func(...any)) {
				for _, k := range c.constraints() {
					add(append(c.namesOf(k, k.table), k.kind, yesOrNo(k.deferral() != parse.NotDeferrable),
						yesOrNo(k.deferral() == parse.InitiallyDeferred))...)
				}
			}},
		"key_column_usage": {constraint + table + "column_name ordinal_position:i position_in_unique_constraint:i",
			(*Catalog).keyColumnRows},
		"constraint_column_usage": {constraint + table + "column_name", (*Catalog).constraintColumnRows},
		"referential_constraints": {constraint + `unique_constraint_catalog unique_constraint_schema
unique_constraint_name match_option=NONE update_rule delete_rule`, (*Catalog).foreignKeyRows},
		"check_constraints": {constraint + "check_clause", func(c *Catalog, add func(...any)) {
			for _, k := range c.constraints() {
				if k.kind == "CHECK" {
					add(c.database, k.table.Schema(), k.name, "("+k.condition()+")")
				}
			}
		}},
		"sequences": {`sequence_catalog sequence_schema sequence_name data_type numeric_precision:i
numeric_precision_radix:i=2 numeric_scale:i=0 start_value minimum_value maximum_value increment cycle_option`, (*Catalog).serialRows},
		"views":    {columns: table + "view_definition"},
		"routines": {columns: "specific_name routine_catalog routine_schema routine_name routine_type data_type"},
		"triggers": {columns: "trigger_catalog trigger_schema trigger_name event_object_schema event_object_table"},
		"domains":  {columns: "domain_catalog domain_schema domain_name data_type"},
	}
})

// namesOf returns the database, the schema and the name of a constraint, and then of a table.
func (c *Catalog) namesOf(k constraint, t *schema.Table) []any {
	return []any{c.database, k.table.Schema(), k.name, c.database, t.Schema(), t.LocalName()}
}

func (c *Catalog) keyColumnRows(add func(...any)) {
	for _, k := range c.constraints() {
		for i := 0; i < len(k.columns) && k.kind != "CHECK"; i++ {
			var position any
			if fk, parent := k.foreignKey, k.index.table; fk != nil && parent != nil {
				position = slices.Index(k.index.Columns, parent.Column(fk.ParentColumns[i])) + 1
			}
			add(append(c.namesOf(k, k.table), k.table.Columns[k.columns[i]].Name, i+1, position)...)
		}
	}
}

func (c *Catalog) foreignKeyRows(add func(...any)) {
	for _, k := range c.constraints() {
		if fk := k.foreignKey; fk != nil && k.index.table != nil {
			add(c.database, k.table.Schema(), k.name, c.database, k.index.table.Schema(), k.index.name,
				cmp.Or(fk.OnUpdate, "NO ACTION"),
				cmp.Or(fk.OnDelete, "NO ACTION"))
		}
	}
}

// serialRows lists the sequences of SERIAL columns. PostgreSQL omits those of identity columns.
func (c *Catalog) serialRows(add func(...any)) {
	for _, s := range c.sequences() {
		if options := s.column.Sequence; options.Identity == "" {
			lowest, highest := s.column.Bounds()
			typ := schema.SequenceType(s.column)
			add(c.database, s.table.Schema(), s.name(), typ.String(), 8*int(typ.Size()),
				fmt.Sprint(options.Start), fmt.Sprint(lowest), fmt.Sprint(highest),
				fmt.Sprint(options.Step), yesOrNo(options.Cycles))
		}
	}
}

func yesOrNo(b bool) string {
	if b {
		return "YES"
	}
	return "NO"
}

func (c *Catalog) columnRows(add func(...any)) {
	c.eachColumn(func(t *schema.Table, column *schema.Column, number int) {
		typ, text := column.Decl, defaultOf(t, column)
		var precision, radix, scale, timePrecision any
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
		dataType, udtSchema, udtName := typeName(typ), "pg_catalog", typ.Scalar().Kind.ShortName()
		if typ.IsEnum() {
			enum := c.enums().byOID[int(typ.Scalar().OID())]
			dataType, udtSchema, udtName = "USER-DEFINED", enum.schema, enum.name
		}
		if typ.Kind == types.Array {
			dataType, udtName = "ARRAY", "_"+udtName
		}
		add(append([]any{c.database, t.Schema(), t.LocalName(), column.Name, number, valueIf(text != "",
			text),
			yesOrNo(!column.NotNull), dataType, valueIf(typ.Kind.IsString() && typ.Len > 0, int(typ.Len)),
			precision, radix, scale, timePrecision, c.database, udtSchema, udtName}, identityValues(column)...)...)
	})
}

// identityValues returns the columns from is_identity to identity_cycle.
func identityValues(column *schema.Column) []any {
	if identityOf(column) == "" {
		return []any{"NO", nil, nil, nil, nil, nil, "NO"}
	}
	s := column.Sequence
	lowest, highest := column.Bounds()
	return []any{"YES", s.Identity, fmt.Sprint(s.Start), fmt.Sprint(s.Step), fmt.Sprint(lowest),
		fmt.Sprint(highest),
		yesOrNo(s.Cycles)}
}

// constraintColumnRows lists the columns of each constraint. For a foreign key, they are those that
// it references.
func (c *Catalog) constraintColumnRows(add func(...any)) {
	for _, k := range c.constraints() {
		if fk := k.foreignKey; fk != nil && k.index.table != nil {
			for _, name := range fk.ParentColumns {
				add(append(c.namesOf(k, k.index.table), name)...)
			}
			continue
		}
		for _, i := range k.columns {
			add(append(c.namesOf(k, k.table), k.table.Columns[i].Name)...)
		}
	}
}
