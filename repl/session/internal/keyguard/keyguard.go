// Package keyguard keeps key-value statements from damaging SQL tables. Each write that a user spells as a key
// passes through [Guard.Admit]: those of single statements, MSET, IMPORT, sagas and services. Their
// transactions, and the compensations of sagas, are judged again when they commit; see commit.go.
//
//	t                         refused: the descriptor
//	t@i/…, t#i/…, t#/…        refused: index entries, uniqueness keys and counters
//	t/1, t/1/qty              refused if an index or a foreign key would have to follow; see rows.go
//	                          refused if the row would violate a type, NOT NULL or CHECK; see constraints.go
package keyguard

import (
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/operation"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/lang/saveformat"
	"conclave/repl/session/internal/backend"
	"conclave/sql/builtin"
	"conclave/sql/catalog"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
)

// Peeker is an external store that can read a key without a statement.
type Peeker interface {
	// Peek returns the value of a key that an open transaction sees, or nil. If txn is 0, it returns the
	// committed value.
	Peek(txn uint64, key string) (*string, error)
}

// Guard checks the writes of one statement.
type Guard struct {
	Catalog *catalog.Catalog
	Store   backend.Store
	Cluster *engine.Cluster // nil on an external store
	Txn     backend.Txn     // nil before an autocommit transaction has begun, and in CheckCommit
	// SQLTxn is the catalog's state of Txn. Before the commit, it is nil unless a session has begun Txn.
	SQLTxn *catalog.Txn
	// Env and Now are the settings and the time with which a CHECK is evaluated.
	Env *builtin.Env
	Now int64
	// Format is the format of saved runs whose rules apply.
	Format saveformat.Number
	// IgnoresDrafts means that the schemas of other transactions do not count until they are committed. CheckCommit
	// judges a write by them too, and reports their refusal as a conflict.
	IgnoresDrafts bool

	// written has the values that the statement's earlier writes give their keys, from its first write of a row on.
	written map[string]*string
	// tables has the tables whose rows the statement writes.
	tables []*schema.Table
	// columns has the written keys whose rows must be checked after the writes.
	columns []columnKey
	// isStep is set by AdmitStep, whose checks also read the value of the last write.
	isStep bool
	// err is the first failure to read an external store.
	err error
}

// Admit returns an error if one of ops could damage a table, and none of them may run then. If a write is
// harmless only while its key keeps its present value, Admit makes it a CPUT that expects that value. What can be
// checked only after the writes is added to rowCheck.
func (g Guard) Admit(ops []engine.Op, rowCheck *RowCheck) error {
	if err := g.checkAll(ops, false); err != nil {
		return err
	}
	rowCheck.keys = append(rowCheck.keys, g.columns...)
	if g.SQLTxn == nil {
		return nil
	}
	for _, table := range g.tables {
		g.Catalog.WroteRowKey(g.SQLTxn, table, 0)
	}
	return nil
}

// AdmitStep returns an error if the step of a saga must not start. Its writes pass through Admit when they run.
// Its compensation runs at some later time, so it is refused now only for faults that do not depend on the data.
// The others, such as the result of its INCR, are found at its commit.
func (g Guard) AdmitStep(writes, compensation []engine.Op) error {
	g.isStep = true
	if err := g.checkAll(writes, false); err != nil {
		return err
	}
	g.columns = nil
	if err := g.checkAll(compensation, true); err != nil {
		return err
	}
	isKnown := map[string]bool{}
	for _, op := range compensation {
		isKnown[op.Key] = op.Kind != engine.OpIncr
	}
	return g.checkRows(g.columns, func(key string, _ *string) bool { return isKnown[key] })
}

// checkAll checks operations in their order, each with the values that the earlier ones have written.
func (g *Guard) checkAll(ops []engine.Op, isLater bool) error {
	for i := range ops {
		if err := g.check(&ops[i], isLater); err != nil {
			return err
		}
		isReadLater := i < len(ops)-1 || g.isStep
		if g.tables != nil && isReadLater {
			if g.written == nil {
				g.written = map[string]*string{}
			}
			g.written[ops[i].Key] = newValue(&ops[i])
		}
	}
	return nil
}

// Repeats reports whether op is a PUT of the value that its transaction has given the key already.
func (g Guard) Repeats(op *engine.Op) bool {
	if op.Kind != engine.OpPut {
		return false
	}
	value, _ := g.buffered(op.Key)
	return value != nil && *value == op.Value
}

// writeBuffer is a transaction of the simulated cluster.
type writeBuffer interface {
	FirstBufferedWrite(from string) (view.Write, bool)
}

// sqlTxn returns the transaction whose view of the schemas applies.
func (g *Guard) sqlTxn() *catalog.Txn {
	if g.SQLTxn == nil {
		return &noTxn
	}
	return g.SQLTxn
}

// noTxn is a transaction that has done nothing. It is only read.
var noTxn catalog.Txn

// check checks an operation against each table whose name begins its key.
func (g *Guard) check(op *engine.Op, isLater bool) error {
	if !operation.Of(op.Kind).Writes() && op.Kind != engine.OpLock {
		return nil
	}
	for _, table := range g.Catalog.SchemasOf(g.sqlTxn(), catalog.NameIn(op.Key), g.descriptor) {
		if g.IgnoresDrafts && g.Catalog.IsDraft(g.sqlTxn(), table) {
			continue
		}
		if err := g.checkAgainst(table, op, isLater); err != nil && g.err == nil {
			return err
		}
	}
	if owner := g.Catalog.OwnerOfCounter(g.sqlTxn(), op.Key); owner != nil && op.Kind != engine.OpLock {
		return counterError(op.Key, owner)
	}
	return g.err
}

func (g *Guard) checkAgainst(table *schema.Table, op *engine.Op, isLater bool) *sqlerr.Error {
	switch {
	case op.Kind == engine.OpLock:
		if op.Key == table.Name && table.IsTable() {
			return refusal(op.Key, "holds the schema of", table).
				Advise("LOCK TABLE %s locks the table.", schema.FormatTable(table))
		}
	case op.Key == table.Name:
		return descriptorError(table)
	case strings.HasPrefix(op.Key, table.SequencePrefix()):
		return counterError(op.Key, table)
	case table.IsTable() && table.IsRowKey(op.Key):
		return g.checkRow(table, op, isLater)
	}
	for _, prefix := range table.Prefixes(table.Indexes...) {
		if strings.HasPrefix(op.Key, prefix) && op.Kind != engine.OpLock {
			return refusal(op.Key, "belongs to an index of", table).
				Advise("INSERT, UPDATE and DELETE FROM keep the index up to date, and DROP INDEX removes it.")
		}
	}
	return nil
}

// refusal returns the error that says how a key relates to a table or another object.
func refusal(key, relation string, table *schema.Table) *sqlerr.Error {
	return sqlerr.New(sqlerr.WrongObjectType, "the key %s %s the %s %s", lang.Quote(key), relation,
		table.Noun(), nameOf(table)).WithCode(errcode.Reserved)
}

// nameOf returns the name of an object as a statement spells it.
func nameOf(object *schema.Table) string {
	if strings.HasSuffix(object.Name, ".") || strings.HasSuffix(object.Name, ":") { // a schema or a database
		return schema.FormatName(object.LocalName())
	}
	return schema.FormatTable(object)
}

func descriptorError(object *schema.Table) *sqlerr.Error {
	name := nameOf(object)
	if !object.IsTable() {
		return refusal(object.Name, "holds the definition of", object).
			Advise("DROP %s %s removes it.", strings.ToUpper(object.Noun()), name)
	}
	// The advice shows a condition, because the user may copy the statement.
	return refusal(object.Name, "holds the schema of", object).Advise("DELETE FROM %s WHERE ... deletes rows, "+
		"ALTER TABLE changes the table, and DROP TABLE removes it.", name)
}

func counterError(key string, owner *schema.Table) *sqlerr.Error {
	return refusal(key, "is a counter of", owner).
		Advise("SELECT setval(...) and ALTER SEQUENCE ... RESTART set a sequence.")
}

// descriptor reads a key of an external store that may hold a descriptor.
func (g *Guard) descriptor(key string) string {
	if value := g.committed(key); value != nil && strings.HasPrefix(*value, "CREATE ") {
		return *value
	}
	if g.err == nil {
		g.Catalog.NotePlainKey(key)
	}
	return ""
}

// value returns the value that a write of a key would replace, or nil. It runs no event.
func (g *Guard) value(key string) *string {
	if value, isBuffered := g.buffered(key); isBuffered {
		return value
	}
	return g.committed(key)
}

// buffered returns the value that the statement, or its transaction on the simulated cluster, has given a key.
func (g *Guard) buffered(key string) (value *string, isBuffered bool) {
	if value, isWritten := g.written[key]; isWritten {
		return value, true
	}
	if buffer, isSimulated := g.Txn.(writeBuffer); isSimulated {
		if write, exists := buffer.FirstBufferedWrite(key); exists && write.Key == key {
			return optional(write.Value, !write.Deleted), true
		}
	}
	return nil, false
}

// committed returns the latest committed value of a key, or nil. An external store returns the value that Txn sees.
func (g *Guard) committed(key string) (value *string) {
	if g.Cluster != nil {
		version, exists := g.Cluster.NewestVersion(key)
		return optional(version.Value, exists && !version.Deleted)
	}
	if store, canPeek := g.Store.(Peeker); canPeek && g.err == nil {
		txn := g.sqlTxn().ID
		if g.Txn != nil {
			txn = g.Txn.ID()
		}
		value, g.err = store.Peek(txn, key)
	}
	return value
}

func optional(value string, exists bool) *string {
	if !exists {
		return nil
	}
	return &value
}
