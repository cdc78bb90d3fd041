package exec

import (
	"slices"
	"strings"

	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// show runs TABLES: one row per table or, if r.Name is set, per column of that table. If the run
// halts to read the schemas, show is called again.
func show(r *Executor) {
	tables := r.allTables()
	if r.halted {
		return
	}
	r.step = nil
	if r.Name == "" {
		showTables(r.Answer, tables)
		return
	}
	for _, name := range []string{r.Name, strings.ToLower(r.Name)} {
		if i := slices.IndexFunc(tables, func(t *schema.Table) bool {
			return t.Name == name
		}); i >= 0 {
			showColumns(r.Answer, tables[i])
			return
		}
	}
	r.fail(r.noTable(parse.Name{Is: r.Name}))
}

func showTables(a *Answer, tables []*schema.Table) {
	a.setHeader("table", "key", "columns", "indexes", "layout")
	for _, t := range tables {
		layout := "rows"
		if t.ByColumn {
			layout = "columns"
		}
		key := ""
		if t.HasKey() {
			key = t.ColumnList(t.Key.Columns)
		}
		a.addTextRow(t.Name, key, strings.Join(t.ColumnNames(), ", "),
			strings.Join(indexNames(t), ", "), layout)
	}
}

func showColumns(a *Answer, t *schema.Table) {
	a.setHeader("column", "type", "constraints", "indexes")
	for c, col := range t.Columns {
		var constraints, indexes []string
		if col.Hidden {
			continue
		}
		if slices.Contains(t.Key.Columns, c) {
			constraints = append(constraints, "PRIMARY KEY")
		} else if col.NotNull {
			constraints = append(constraints, "NOT NULL")
		}
		switch s := col.Sequence; {
		case s != nil && s.Identity != "":
			constraints = append(constraints, "GENERATED "+s.Identity+" AS IDENTITY")
		case s != nil:
			constraints = append(constraints, "AUTO_INCREMENT")
		case col.DefaultExpr != nil && col.DefaultText != "NULL":
			constraints = append(constraints, "DEFAULT "+col.DefaultText)
		}
		for _, fk := range t.ForeignKeys {
			if slices.Contains(fk.Columns, c) {
				constraints = append(constraints, fk.References())
			}
		}
		for _, check := range t.Checks {
			if slices.Contains(t.CheckColumns(check), c) {
				constraints = append(constraints, "CHECK ("+check.Text+")")
			}
		}
		for _, i := range t.Indexes {
			if i.Unique {
				i.Name += " (unique)"
			}
			if slices.Contains(i.Columns, c) {
				indexes = append(indexes, i.Name)
			}
		}
		a.addTextRow(col.Name, col.TypeText(), strings.Join(constraints, " "),
			strings.Join(indexes, ", "))
	}
}

func (a *Answer) setHeader(names ...string) {
	for _, name := range names {
		a.Columns = append(a.Columns, schema.NewColumn(name, types.Of(types.Text)))
	}
}

func (a *Answer) addTextRow(cells ...string) {
	row := make(types.Row, len(cells))
	for i, cell := range cells {
		row[i] = types.OfText(cell)
	}
	a.Rows = append(a.Rows, row)
}

func indexNames(tables ...*schema.Table) (names []string) {
	for _, t := range tables {
		for _, i := range t.Indexes {
			names = append(names, i.Name)
		}
	}
	return names
}
