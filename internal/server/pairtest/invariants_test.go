package pairtest

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"conclave/engine"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// state is the committed contents of a cluster, decoded from its keys without the executor or the catalog.
type state struct {
	// objects has the tables, types, sequences and schemas, sorted by name.
	objects []*schema.Table
	rows    map[string][]types.Row
}

// readState decodes all keys. It fails if one belongs to no row, or if a row lacks one.
func readState(values map[string]string) (*state, error) {
	s := &state{rows: map[string][]types.Row{}}
	keys := slices.Sorted(maps.Keys(values))
	unexplained := maps.Clone(values)
	for _, key := range keys {
		if t := schema.Described(key, values[key]); t != nil {
			s.objects = append(s.objects, t)
			delete(unexplained, key)
		} else if strings.Contains(key, "#/") { // the counter of a sequence
			delete(unexplained, key)
		}
	}
	for _, t := range s.tables() {
		var pairs []engine.Pair
		for _, key := range keys {
			if t.IsRowKey(key) {
				pairs = append(pairs, engine.Pair{Key: key, Value: values[key]})
				delete(unexplained, key)
			}
		}
		for len(pairs) > 0 {
			row := make(types.Row, len(t.Columns))
			n, isValid := t.DecodeRow(pairs, row)
			if !isValid {
				return nil, fmt.Errorf("%s is not a row of %s", pairs[n], t.Descriptor())
			}
			pairs, s.rows[t.Name] = pairs[n:], append(s.rows[t.Name], row)
			if err := takeIndexKeys(t, row, unexplained); err != nil {
				return nil, err
			}
		}
	}
	if len(unexplained) > 0 {
		return nil, fmt.Errorf("these keys belong to no row: %v", unexplained)
	}
	return s, nil
}

// takeIndexKeys removes the entries and uniqueness keys of a row from values, and fails if one is missing.
func takeIndexKeys(t *schema.Table, row types.Row, values map[string]string) error {
	for n := range t.Indexes {
		i, want := &t.Indexes[n], map[string]string{}
		if i.HasExpression() { // checkTables tests such an index by a query
			maps.DeleteFunc(values, func(key, value string) bool {
				return strings.HasPrefix(key, t.UniquePrefix(i)) && value == t.RowKey(row)
			})
			continue
		}
		want[t.IndexEntry(i, row)] = ""
		if key := t.OwnedKey(i, row); i.Unique && key != "" {
			want[key] = t.RowKey(row)
		}
		for key, value := range want {
			if got, exists := values[key]; !exists || got != value {
				return fmt.Errorf("the row %s lacks the key %s", t.RowKey(row), key)
			}
			delete(values, key)
		}
	}
	return nil
}

func (s *state) tables() []*schema.Table {
	return slices.DeleteFunc(slices.Clone(s.objects), func(t *schema.Table) bool { return !t.IsTable() })
}

func (s *state) find(name string) *schema.Table {
	if i := slices.IndexFunc(s.objects, func(t *schema.Table) bool { return t.Name == name }); i >= 0 {
		return s.objects[i]
	}
	return nil
}

// format returns the text of some values of a row, and whether one is NULL.
func format(row types.Row, columns []int) (text string, hasNull bool) {
	for _, c := range columns {
		text += row[c].Literal() + " "
		hasNull = hasNull || row[c].IsNull()
	}
	return text, hasNull
}

func (s *state) checkForeignKeys() error {
	for _, t := range s.tables() {
		for i := range t.ForeignKeys {
			fk := &t.ForeignKeys[i]
			parent := s.find(fk.Parent)
			if parent == nil || !slices.Contains(parent.Children, t.Name) || parent.UniqueOn(parent.Referenced(fk)) == nil {
				return fmt.Errorf("%s references a table or key that does not exist, or does not know it", fk.Name)
			}
			for _, row := range s.rows[t.Name] {
				key, hasNull := format(row, fk.Columns)
				isParent := func(row types.Row) bool {
					own, _ := format(row, parent.Referenced(fk))
					return own == key
				}
				if !hasNull && !slices.ContainsFunc(s.rows[parent.Name], isParent) {
					return fmt.Errorf("the row %s violates %s", t.RowKey(row), fk.Name)
				}
			}
		}
	}
	return nil
}

// isDrawn reports whether the values of a column come from a sequence. Overlapping transactions may draw
// them in any order. The column n has them even after its default is dropped.
func isDrawn(col *schema.Column) bool { return col.Sequence != nil || col.Name == "n" }

// String describes all that must be equal after equivalent runs.
func (s *state) String() string {
	var b strings.Builder
	for _, t := range s.objects {
		var parts, rows []string
		var compared []int
		for c := range t.Columns {
			col := &t.Columns[c]
			parts = append(parts, fmt.Sprint(col.Name, " ", col.Decl, col.NotNull, col.DefaultText))
			if col.Decl.IsEnum() {
				parts = append(parts, col.Decl.Labels()...)
			}
			if !isDrawn(col) {
				compared = append(compared, c)
			}
		}
		for _, i := range t.AllIndexes() {
			parts = append(parts, i.Name+" "+t.ColumnList(i.Columns))
		}
		for _, fk := range t.ForeignKeys {
			parts = append(parts, fmt.Sprint(fk.Name, fk.Parent, fk.ParentColumns))
		}
		for _, check := range t.Checks {
			parts = append(parts, check.Text)
		}
		for _, row := range s.rows[t.Name] {
			text, _ := format(row, compared)
			rows = append(rows, text)
		}
		slices.Sort(rows)
		fmt.Fprintf(&b, "  %s (%s): %s\n", t.Name, strings.Join(parts, ", "), strings.Join(rows, "| "))
	}
	return b.String()
}

// checkTables reads and writes each table, and then tests its constraints and sequences.
func (r *run) checkTables(s *state) error {
	for _, t := range s.tables() {
		if n, err := r.execute("SELECT * FROM " + t.Name); err != nil {
			return err
		} else if n != len(s.rows[t.Name]) {
			return fmt.Errorf("SELECT finds %d of the %d rows of %s", n, len(s.rows[t.Name]), t.Name)
		}
		// Several rows reach the values that a sequence would repeat.
		for n := range 3 {
			if _, err := r.execute(insertInto(t, 900+n)); err != nil {
				return err
			}
		}
		for _, query := range violationsOf(t) {
			if n, err := r.execute(query); err != nil {
				return err
			} else if n > 0 {
				return fmt.Errorf("%s finds a violation", query)
			}
		}
		// DELETE computes the keys of an index on an expression, and so leaves an outdated key behind.
		if slices.ContainsFunc(t.Indexes, func(i schema.Index) bool { return i.HasExpression() }) {
			if _, err := r.execute("DELETE FROM " + t.Name); err != nil {
				return err
			}
		}
	}
	_, err := readState(r.cluster.values())
	return err
}

// insertInto returns the INSERT of a row that satisfies all constraints, and has new values from sequences.
func insertInto(t *schema.Table, number int) string {
	var columns, values []string
	for _, c := range t.Visible() {
		col := &t.Columns[c]
		isReference := slices.ContainsFunc(t.ForeignKeys, func(fk schema.ForeignKey) bool {
			return slices.Contains(fk.Columns, c)
		})
		value := "'" + strconv.Itoa(number) + "'"
		if isReference || col.Sequence != nil || col.DefaultExpr != nil && !slices.Contains(t.Key.Columns, c) {
			value = "DEFAULT"
		} else if col.Decl.IsEnum() {
			value = "'ok'"
		}
		columns, values = append(columns, col.Name), append(values, value)
	}
	return fmt.Sprintf("INSERT INTO %s (%s) VALUES (%s)", t.Name, strings.Join(columns, ", "), strings.Join(values, ", "))
}

// violationsOf returns queries that find the rows that violate a constraint, or repeat a value of a sequence.
func violationsOf(t *schema.Table) (queries []string) {
	where := func(condition string) { queries = append(queries, "SELECT 1 FROM "+t.Name+" WHERE "+condition) }
	unique := func(value, condition string) {
		where(fmt.Sprintf("%[1]s IS NOT NULL AND %[2]s GROUP BY %[1]s HAVING count(*) > 1", value, condition))
	}
	for _, check := range t.Checks {
		where("NOT (" + check.Text + ")")
	}
	for _, c := range t.Visible() {
		col := &t.Columns[c]
		if col.NotNull {
			where(col.Name + " IS NULL")
		}
		if col.Sequence != nil || strings.Contains(col.DefaultText, "nextval") {
			unique(col.Name, "TRUE")
		}
	}
	for n := range t.Indexes {
		if i := &t.Indexes[n]; i.Where.Expr != nil {
			unique(i.Elements[0].Operand(), i.Where.Text)
		} else if i.Unique || i.Constraint {
			unique(t.ColumnList(i.Columns), "TRUE")
		}
	}
	return queries
}
