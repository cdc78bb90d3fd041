package exec

import (
	"slices"

	"conclave/engine"
	"conclave/sql/bind"
	"conclave/sql/internal/lazymap"
	"conclave/sql/plan"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// The trace shows which row a GET reads, but of a scan it shows only the span. A RowObserver learns which of the
// scanned rows a statement selects: those that pass the WHERE of their query, and the conditions of its joins. It
// changes no plan and no operation.

// RowObserver receives the rows that a statement selects from those that it has scanned.
type RowObserver interface {
	// ObserveRow is called for each key of such a row. After an index-only scan, value has only the index's columns.
	ObserveRow(key, value string)
}

// observedRows is the state of a statement that has a RowObserver.
type observedRows struct {
	// scanned has the values of the keys that scans have returned, and that the observer has not received.
	scanned map[string]string
	// lastTest has, for a table below a join or a filter, the topmost of those nodes.
	lastTest map[*bind.Relation]plan.Node
}

// noteScanned keeps the result of a scan.
func (r *Executor) noteScanned(pairs []engine.Pair) {
	for _, pair := range pairs {
		lazymap.Set(&r.observed.scanned, pair.Key, pair.Value)
	}
}

// noteIndexEntry keeps the part of a row that an index-only scan has read.
func (r *Executor) noteIndexEntry(t *schema.Table, index *schema.Index, entry string) {
	key, row := t.RowKeyOf(index, entry), make(types.Row, len(t.Columns))
	if _, isScanned := r.observed.scanned[key]; !isScanned && schema.DecodeEntry(t, index, entry, row, false) {
		lazymap.Set(&r.observed.scanned, key, t.EncodeValue(row))
	}
}

// tablesSelectedBy returns the tables whose rows are selected once they have passed n, a join or a filter. It must be
// called before the inputs of n are opened.
func (r *Executor) tablesSelectedBy(n plan.Node) (tables []*bind.Relation) {
	if r.Observer == nil {
		return nil
	}
	for _, table := range joinedTables(n) {
		if r.observed.lastTest[table] == nil {
			lazymap.Set(&r.observed.lastTest, table, n)
		}
		if r.observed.lastTest[table] == n && !slices.Contains(tables, table) {
			tables = append(tables, table)
		}
	}
	return tables
}

// joinedTables returns the tables whose rows reach n through joins and filters alone.
func joinedTables(n plan.Node) []*bind.Relation {
	switch n := n.(type) {
	case *plan.Scan:
		return []*bind.Relation{n.Relation}
	case *plan.Filter:
		return joinedTables(n.Input)
	case *plan.Join:
		return slices.Concat(joinedTables(n.Left), joinedTables(n.Lookup), joinedTables(n.Right))
	}
	return nil
}

// observeMatch reports the row that has passed the filter of s, unless a join, a semi-join or a filter tests it further.
func (s *scan) observeMatch(r *Executor) {
	semiJoin := r.semiJoins[s.Relation]
	fillsSemiJoin := semiJoin != nil && semiJoin.input == s
	if r.observed.lastTest[s.Relation] == nil && !fillsSemiJoin {
		r.observeRows([]*bind.Relation{s.Relation})
	}
}

// observeRows reports the current row of each table.
func (r *Executor) observeRows(tables []*bind.Relation) {
	for _, table := range tables {
		row := r.row(table.Range)
		isPadding := row[table.Table.Key.Columns[0]].IsNull() // of an outer join
		if !isPadding {
			r.observeRow(table.Table, table.Table.RowKey(row))
		}
	}
}

// observeRow reports the keys of a row that have come from a scan.
func (r *Executor) observeRow(t *schema.Table, rowKey string) {
	for _, key := range t.KeysOf(rowKey) {
		if value, isScanned := r.observed.scanned[key]; isScanned {
			delete(r.observed.scanned, key)
			r.Observer.ObserveRow(key, value)
		}
	}
}
