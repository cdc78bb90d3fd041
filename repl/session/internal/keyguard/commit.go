package keyguard

import (
	"errors"
	"slices"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/lang/saveformat"
	"conclave/sql/catalog"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// Schemas and rows can change between a write and its commit. So the commit is judged too, on the latest schemas
// and on the rows that it would leave. The catalog then orders it with later schema changes, as it does for SQL.
//
// A commit can wait, and another can overtake it. Two transactions that are committing to one row must therefore
// fit in either order, unless the store rules that order out. If they do not fit, the first to begin its commit wins.
// Like the catalog, the judge is not distributed: it reads the cluster without messages or timestamps.
//
// The invariant is that each key that a key-value statement commits has been checked against every schema that can
// apply to it, by Guard.Admit or by the judge. (Saved runs under saveformat.UncheckedCommits are exempt.) Four
// predicates decide what the judge may skip. In doubt, each must answer so that the key is checked:
//
//   - Catalog.MayOwn is false only if no schema, committed or not, can claim the key. It is asked again at the commit,
//     because a table may have been created since the write.
//   - The keys of writer.isBlind include all that key-value statements have written. They also include writes that
//     have failed or were rolled back, so the value that such a key commits can be that of a SQL statement.
//   - mayBeSQL therefore spares a table that SQL has written from the checks that SQL's own writes would fail: those of
//     descriptors, index entries, and rows that bypass an index or a foreign key. That is safe only because Admit has
//     made those checks, on the same schema, before each key-value statement.
//   - Catalog.IsNewTo is true if Admit may not have seen the schema. mayBeSQL is then false, and a refusal becomes a
//     conflict, since the retry will meet the new schema in Admit.
//
// For example, T1 runs DEL t/1 and an INSERT into t. Admit passes the DEL, since t has no index. T2 then creates an
// index on t, and has not committed yet. That schema is new to T1, so the INSERT does not excuse the DEL, which would
// leave an index entry behind. T1's commit gets a conflict.
//
// The values of writer.isBlind err on the same side. checkOrder skips an order only if the store rules it out, and the
// store does not do so for a blind write. So one blind write of a key makes that key blind, whatever else has written it.

// writer is a transaction whose commit is judged.
type writer struct {
	*catalog.Txn
	// isBlind has the keys that its key-value statements may have written, each with catalog.KeyWrite.IsBlind.
	isBlind   map[string]bool
	sqlTables []string
}

func newWriter(t *catalog.Txn) writer {
	w := writer{Txn: t, isBlind: map[string]bool{}, sqlTables: t.TablesWrittenBySQL()}
	for _, write := range t.KeyWrites() {
		w.isBlind[write.Key] = w.isBlind[write.Key] || write.IsBlind
	}
	return w
}

// rowRef is a row of a table, or a key under the table's prefix that belongs to no row.
type rowRef struct {
	table *schema.Table
	span  schema.Span
}

func rowOf(table *schema.Table, key string) rowRef {
	if k := newColumnKey(table, key); k.column >= 0 {
		return rowRef{table, schema.PrefixSpan(k.rowKey)}
	}
	return rowRef{table, schema.Span{From: key, To: key + "\x00"}}
}

// judge checks one commit.
type judge struct {
	Guard
	store  catalog.Previewer
	own    writer
	others []writer // the undecided transactions that are committing
	// isJudged has the rows that have passed.
	isJudged map[rowRef]bool
}

// CheckCommit implements catalog.KeyChecker.
func (g Guard) CheckCommit(t *catalog.Txn, committing []*catalog.Txn) error {
	g.SQLTxn = t
	j := &judge{Guard: g, own: newWriter(t), isJudged: map[rowRef]bool{}}
	if g.Cluster != nil {
		j.store = g.Cluster.Tooling()
	} else if j.store, _ = g.Catalog.Store.(catalog.Previewer); j.store == nil {
		return nil
	}
	if g.Format.Has(saveformat.UncheckedCommits) {
		return j.checkNewTables()
	}
	for _, other := range committing {
		j.others = append(j.others, newWriter(other))
	}
	if err := j.checkKeyWrites(); err != nil {
		return err
	}
	return j.checkSQLWrites()
}

// checkNewTables is all that is checked under saveformat.UncheckedCommits. A session's transaction that has written no
// table fails if another has meanwhile given one of its keys to a table.
func (j *judge) checkNewTables() error {
	if j.own.Own || j.own.HasWritten() {
		return nil
	}
	for _, write := range j.own.KeyWrites() {
		key := write.Key
		if !j.Catalog.MayOwn(key) || j.store.WrittenKeys(key, key+"\x00", j.own.ID) == nil {
			continue
		}
		values, _ := j.store.Preview(key, key+"\x00", []uint64{j.own.ID}) // the transaction's own write needs no node
		value, exists := values[key]
		err := j.check(&engine.Op{Kind: engine.OpCPut, Key: key, New: optional(value, exists)}, true)
		if refusal, isRefused := err.(*sqlerr.Error); isRefused {
			return conflictError("changed a schema", refusal)
		}
	}
	return j.err
}

// checkKeyWrites judges the keys that key-value statements have written.
func (j *judge) checkKeyWrites() error {
	schemas := map[string][]*schema.Table{}
	for _, write := range j.own.KeyWrites() {
		key, name := write.Key, catalog.NameIn(write.Key)
		if !j.Catalog.MayOwn(key) || j.store.WrittenKeys(key, key+"\x00", j.own.ID) == nil {
			continue
		}
		if _, isKnown := schemas[name]; !isKnown {
			schemas[name] = j.Catalog.SchemasOf(j.own.Txn, name, j.descriptor)
		}
		for _, table := range schemas[name] {
			err := j.checkKey(table, key)
			if refusal, isRefused := err.(*sqlerr.Error); isRefused && j.Catalog.IsNewTo(j.own.Txn, table) {
				return conflictError("changed the schema of "+nameOf(table), refusal)
			} else if err != nil {
				return err
			}
		}
		if owner := j.Catalog.OwnerOfCounter(j.own.Txn, key); owner != nil && j.own.sqlTables == nil {
			return counterError(key, owner)
		}
	}
	return j.err
}

// checkKey judges a written key against one schema under its name.
func (j *judge) checkKey(table *schema.Table, key string) error {
	if table.IsTable() && table.IsRowKey(key) {
		return j.checkRowOnce(rowOf(table, key))
	}
	if j.mayBeSQL(j.own, table) {
		return nil
	}
	if refusal := j.checkAgainst(table, &engine.Op{Kind: engine.OpDelete, Key: key}, true); refusal != nil {
		return refusal
	}
	return nil
}

// mayBeSQL reports whether the SQL statements of w may have written the same keys of a table as its other statements.
func (j *judge) mayBeSQL(w writer, table *schema.Table) bool {
	return slices.Contains(w.sqlTables, table.Name) && !j.Catalog.IsNewTo(w.Txn, table)
}

// checkSQLWrites judges the rows that SQL has written, if a concurrent key-value statement may have written them too.
func (j *judge) checkSQLWrites() error {
	for _, name := range j.own.sqlTables {
		writesKeys := func(w writer) bool { return len(w.isBlind) > 0 && w.HasEffect(name, catalog.WritesRows) }
		if !slices.ContainsFunc(j.others, writesKeys) && !j.Catalog.MayMissRowDeletion(j.own.Txn, name) {
			continue
		}
		table := j.Catalog.Look(j.own.Txn, name)
		if !table.IsTable() {
			continue
		}
		rows := schema.PrefixSpan(table.Key.Prefix())
		for _, key := range j.store.WrittenKeys(rows.From, rows.To, j.own.ID) {
			if err := j.checkRowOnce(rowOf(table, key)); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkRowOnce judges a row that the transaction writes, alone and with each other committing transaction.
func (j *judge) checkRowOnce(row rowRef) error {
	if j.isJudged[row] {
		return nil
	}
	j.isJudged[row] = true
	written := j.writtenKeys(row, j.own)
	if err := j.checkRow(row, written, j.own); err != nil {
		if err = j.blameConcurrentCommit(row, written, err); err != nil {
			return err
		}
	}
	for _, other := range j.others {
		err := j.checkOrder(row, other, j.own)
		if err == nil {
			err = j.checkOrder(row, j.own, other)
		}
		if refusal, isRefused := errors.AsType[*sqlerr.Error](err); isRefused {
			return conflictError("is committing a change of the same row", refusal)
		} else if err != nil {
			return err
		}
	}
	j.reportRow(row, written)
	return nil
}

// reportRow tells the catalog of a row that has passed, if a key-value statement has written it.
func (j *judge) reportRow(row rowRef, written []string) {
	if !slices.ContainsFunc(written, j.own.hasKeyWrite) {
		return
	}
	var effects catalog.Effects
	if row.table.ByColumn && slices.Contains(written, row.ownedKey()) {
		owned := row.ownedKey()
		values, _ := j.store.Preview(owned, owned+"\x00", []uint64{j.own.ID})
		if len(values) == 0 {
			effects = catalog.DeletesRowByKey
		}
	}
	j.Catalog.WroteRowKey(j.own.Txn, row.table, effects)
}

func (w writer) hasKeyWrite(key string) bool {
	_, isWritten := w.isBlind[key]
	return isWritten
}

// ownedKey returns the key of the row's first key column, under LAYOUT COLUMNS.
func (r rowRef) ownedKey() string {
	return r.span.From + r.table.Columns[r.table.Key.Columns[0]].Name
}

func (j *judge) writtenKeys(row rowRef, w writer) []string {
	return j.store.WrittenKeys(row.span.From, row.span.To, w.ID)
}

// blameConcurrentCommit turns the refusal of a row into a conflict, if the row has changed since the transaction
// began. It returns nil if the store is certain to report that conflict, because it names the other transaction.
func (j *judge) blameConcurrentCommit(row rowRef, written []string, err error) error {
	refusal, isRefused := err.(*sqlerr.Error)
	if !isRefused || j.Cluster == nil {
		return err
	}
	cluster := j.Cluster.Tooling()
	start := cluster.StartTS(j.own.ID)
	isOverwritten := func(key string) bool {
		version, _ := j.Cluster.NewestVersion(key)
		return version.CommitTS > start
	}
	o := &j.own.Options
	isValidatedAtCommit := !j.own.IsReadCommitted() && !o.Pessimistic
	if isValidatedAtCommit && slices.ContainsFunc(written, isOverwritten) {
		return nil
	}
	// The retry of an autocommit statement would only get the refusal.
	if _, hasChanged := cluster.NextVersion(row.span.From, row.span.To, start); hasChanged && !j.own.Own {
		return conflictError("changed the row", refusal)
	}
	return refusal
}

// conflictError returns the error of a commit that is refused because of what another transaction has done.
func conflictError(action string, refusal *sqlerr.Error) error {
	return view.Errorf(engine.ErrConflict, "another transaction %s, so %s", action, refusal.What)
}

// checkOrder judges the row that second would leave after first. It passes if one of them does not write the
// row, or if the store keeps second from committing after first, because both write one key.
func (j *judge) checkOrder(row rowRef, first, second writer) error {
	earlier, written := j.writtenKeys(row, first), j.writtenKeys(row, second)
	if earlier == nil || written == nil {
		return nil
	}
	conflictsInStore := func(key string) bool { return slices.Contains(earlier, key) && !second.isBlind[key] }
	hasKeyWrite := slices.ContainsFunc(earlier, first.hasKeyWrite) || slices.ContainsFunc(written, second.hasKeyWrite)
	if !hasKeyWrite || slices.ContainsFunc(written, conflictsInStore) {
		return nil
	}
	return j.checkRow(row, written, second, first.ID)
}

// checkRow judges the row that w would leave by writing some of its keys, after the commits of the earlier
// transactions. A refusal is a *sqlerr.Error.
func (j *judge) checkRow(row rowRef, written []string, w writer, earlier ...uint64) error {
	table := row.table
	// SQL checks its own writes. It cannot see that a key-value statement has deleted the row's key columns.
	isByKey := slices.ContainsFunc(written, w.hasKeyWrite)
	if !isByKey && !table.ByColumn {
		return nil
	}
	isLinked := len(table.Indexes)+len(table.ForeignKeys)+len(table.Children) > 0
	values, err := j.store.Preview(row.span.From, row.span.To, append(earlier, w.ID))
	// A whole row replaces the stored one, which may thus be on a node that is down.
	needsStoredRow := table.ByColumn || isLinked
	if err != nil && (needsStoredRow || j.Cluster == nil) {
		return err
	}
	after := row.decode(values)
	var before rowState
	if isLinked || after.lacksKeyColumn {
		stored, err := j.store.Preview(row.span.From, row.span.To, earlier)
		if err != nil {
			return err
		}
		before = row.decode(stored)
	}
	var refusal *sqlerr.Error
	if isByKey {
		refusal = j.checkValues(row, written, values, after)
	}
	if isByKey && isLinked && refusal == nil {
		refusal = j.checkChange(row, written[0], w, before, after)
	}
	allowsKeylessRows := j.Catalog.HasFormat4Table && j.Format.Has(saveformat.Format4Tables)
	switch {
	case refusal != nil:
		return refusal
	// A stored row that lacks a key column stays writable.
	case after.lacksKeyColumn && !before.lacksKeyColumn && !allowsKeylessRows:
		return keyColumnError(row, before.values != nil)
	}
	return nil
}

// checkValues checks the types of the written keys of a row, and its NOT NULL and CHECK constraints.
func (j *judge) checkValues(row rowRef, written []string, values map[string]string, state rowState) *sqlerr.Error {
	table := row.table
	// checkValue checks the constraints of a whole row. Invalid columns may be under repair, one by one.
	var columns types.Row
	if table.ByColumn && !state.hasInvalidKey {
		columns = state.values
	}
	for _, key := range written {
		value, exists := values[key]
		k := columnKey{table, key, row.span.From, table.Column(key[len(row.span.From):])}
		if refusal := j.checkValueIn(columns, k, optional(value, exists)); refusal != nil {
			return refusal
		}
	}
	if columns == nil {
		return nil
	}
	return j.checkConstraints(table, columns, nil)
}

// checkChange refuses a change of a row that bypasses an index or a foreign key. key is one of the written keys.
func (j *judge) checkChange(row rowRef, key string, w writer, before, after rowState) *sqlerr.Error {
	table := row.table
	c := change{
		creates: before.values == nil && after.values != nil,
		removes: before.values != nil && after.values == nil,
		sets:    func(column int) bool { return after.values != nil && before.literal(column) != after.literal(column) },
		isNull:  func(column int) bool { return after.values == nil || after.values[column].IsNull() },
	}
	// SQL keeps the indexes up to date. Beside it, Guard.Admit has checked the key-value statements on the same
	// schema, so one of them can be at fault only if a concurrent DELETE has made it create the row.
	createsByKey := c.creates && table.ByColumn && w.hasKeyWrite(row.ownedKey())
	if j.mayBeSQL(w, table) && !createsByKey {
		return nil
	}
	if bypassed := c.bypassed(table); bypassed != "" {
		return bypassError(table, key, c.removes, bypassed)
	}
	return nil
}

// keyColumnError refuses a row without a column of its primary key. INSERT would not see it as a duplicate.
func keyColumnError(row rowRef, didExist bool) *sqlerr.Error {
	table := row.table
	err := sqlerr.New(sqlerr.NotNullViolation, "the row %s of %s would lack a column of its primary key",
		table.DescribeKey(row.span.From), schema.FormatTable(table)).WithCode(errcode.NotNull)
	if didExist {
		return err.Advise("Nothing has changed: delete all keys of the row in one transaction, or use DELETE FROM.")
	}
	return err.Advise("Nothing has changed: INSERT the row first, or write its key columns, such as %s, in the "+
		"same transaction.", lang.Quote(row.ownedKey()))
}

// rowState is what the keys of a row hold.
type rowState struct {
	values         types.Row // nil if no key holds a valid part of the row
	hasInvalidKey  bool
	lacksKeyColumn bool
}

func (s rowState) literal(column int) string {
	if s.values == nil {
		return types.Value{}.Literal()
	}
	return s.values[column].Literal()
}

// decode returns the state of the row, given the values of the keys in its span.
func (r rowRef) decode(values map[string]string) (state rowState) {
	pairs := make([]engine.Pair, 0, len(values))
	for key, value := range values {
		pairs = append(pairs, engine.Pair{Key: key, Value: value})
	}
	for len(pairs) > 0 && state.values == nil {
		row := make(types.Row, len(r.table.Columns))
		if n, isValid := r.table.DecodeRow(pairs, row); isValid {
			state.values = row
		} else {
			state.hasInvalidKey = true
			pairs = slices.Delete(pairs, n, n+1)
		}
	}
	state.lacksKeyColumn = r.table.ByColumn && state.values != nil &&
		slices.ContainsFunc(r.table.Key.Columns, func(column int) bool {
			_, exists := values[r.span.From+r.table.Columns[column].Name]
			return !exists
		})
	return state
}
