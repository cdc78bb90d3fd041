// Package backend is the database on which commands race: the embedded cluster, or a scratch database
// of a PostgreSQL server.
//
// Rows, the schema and lock waits are read with the same SQL on both. They differ only in how the
// initial state is restored, and in what is known of the data that a statement touches.
package backend

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"conclave/explain/verdict"
	"conclave/internal/race/gate"
	"conclave/internal/race/outcome"
	"conclave/internal/race/search"
	"conclave/internal/server/child"
	"conclave/internal/server/fault"
	"conclave/internal/server/proxy"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// server is what differs between the back ends.
type server interface {
	Close() error
	save(context.Context, *Backend) error
	// changes returns, by name, the changes of those tables that need not be read whole.
	changes(context.Context, *Backend) (map[string]outcome.Change, error)
	restore(ctx context.Context, b *Backend, hasOpenTxn bool) error
	// Footprint returns what an answered request has read and written. It must be called once, before
	// the connection's next request runs.
	Footprint(*gate.Request) search.Footprint
}

// Backend is an open database. Its methods must be called from one goroutine.
type Backend struct {
	server
	Handle   func(net.Conn) // serves a connection in a new goroutine
	Endpoint child.Endpoint // what a client needs, except for the gate's address
	Faults   *fault.Injector
	// InitLimits names the settings of --init that do not apply to connections.
	InitLimits []verdict.Limit

	admin   *pgconn.PgConn // conclave's own connection, which bypasses the gate
	parser  *pgconn.PgConn // a second one, for IsMalformed
	schema  *schema        // as of the latest Changes
	initial *schema
	// Initial is the state that Save has found.
	Initial outcome.State
	// As of the latest Changes: the rows of the tables that were read whole, and the changes of the others.
	latest outcome.State
	logged map[string]outcome.Change

	obeysPolicies bool     // row security applies to admin
	reloaded      []*table // those that the latest Restore has written whole
}

func (b *Backend) connect(ctx context.Context, config *pgconn.Config) (err error) {
	b.admin, err = pgconn.ConnectConfig(ctx, config)
	if err == nil {
		b.parser, err = pgconn.ConnectConfig(ctx, config)
	}
	return proxy.Explain(err)
}

// Close ends all connections, and discards the data.
func (b *Backend) Close() error {
	for _, conn := range []*pgconn.PgConn{b.admin, b.parser} {
		if conn != nil { // otherwise the embedded server would wait for it to read the shutdown error
			conn.Conn().Close()
		}
	}
	return b.server.Close()
}

// IsMalformed reports whether a query has a syntax error. The server parses all of it, and then stops at the
// division. It may be called beside the other methods.
func (b *Backend) IsMalformed(query string) bool {
	var failure *pgconn.PgError
	err := b.parser.Exec(context.Background(), "SELECT 1/0;"+strings.ToValidUTF8(query, "_")).Close()
	return errors.As(err, &failure) && failure.Code != sqlerr.DivisionByZero
}

// query runs one or more statements, and returns the rows of each.
func (b *Backend) query(ctx context.Context, sql string) ([][]outcome.Row, error) {
	var all [][]outcome.Row
	results := b.admin.Exec(ctx, sql)
	for results.NextResult() {
		var rows []outcome.Row
		result := results.ResultReader()
		for result.NextRow() {
			row := make(outcome.Row, len(result.Values()))
			for i, value := range result.Values() {
				row[i] = string(value)
				if value == nil {
					row[i] = outcome.Null
				}
			}
			rows = append(rows, row)
		}
		_, _ = result.Close() // results.Close returns the error too
		all = append(all, rows)
	}
	return all, proxy.Explain(results.Close())
}

func (b *Backend) exec(ctx context.Context, statements ...string) error {
	_, err := b.query(ctx, strings.Join(statements, ";\n"))
	return err
}

// unforce returns the statements that exempt the owner from all row security, and those that undo them.
// They belong in one transaction, so that no other connection notices.
func (b *Backend) unforce() (before, after []string) {
	for _, name := range b.schema.forced {
		if b.obeysPolicies {
			before = append(before, "ALTER TABLE "+name+" NO FORCE ROW LEVEL SECURITY")
			after = append(after, "ALTER TABLE "+name+" FORCE ROW LEVEL SECURITY")
		}
	}
	return before, after
}

// queryAllRows is like query, but no policy hides a row from the statements.
func (b *Backend) queryAllRows(ctx context.Context, statements ...string) ([][]outcome.Row, error) {
	before, after := b.unforce()
	results, err := b.query(ctx, strings.Join(slices.Concat(before, statements, after), ";\n"))
	if err != nil && len(results) < len(before) {
		err = fmt.Errorf("cannot see past the row security of %s: %w", b.schema.forced[len(results)], err)
	}
	return results[min(len(before), len(results)):], err
}

// Save makes the present state the initial one.
func (b *Backend) Save(ctx context.Context) (err error) {
	if b.schema, err = b.readSchema(ctx); err != nil {
		return err
	}
	b.initial = b.schema
	if b.Initial, err = b.readRows(ctx, b.schema.tables); err != nil {
		return err
	}
	return b.save(ctx, b)
}

// Restore returns to the initial state. Changes must have been called after the latest change. Open
// connections stay usable. hasOpenTxn says that one of them is in a transaction, which has only read.
func (b *Backend) Restore(ctx context.Context, hasOpenTxn bool) error {
	if err := b.restore(ctx, b, hasOpenTxn); err != nil {
		return fmt.Errorf("cannot restore the initial state: %w", err)
	}
	b.schema = b.initial
	return nil
}

// Unrestored returns how the rows differ from the initial state after a Restore. Unless readsAll is set,
// it reads only the tables that Restore has written whole.
func (b *Backend) Unrestored(ctx context.Context, readsAll bool) (all outcome.Changes, err error) {
	tables := b.reloaded
	if readsAll {
		tables = b.initial.tables
	}
	state, err := b.readRows(ctx, tables)
	for _, t := range tables {
		change := outcome.Diff(&t.Table, b.Initial[t.Name].Rows, state[t.Name].Rows)
		if len(change.Added)+len(change.Removed) > 0 {
			all = append(all, change)
		}
	}
	return all, err
}

// Changes returns how the committed rows differ from the initial state. hasDDL says that the schema
// may have changed.
func (b *Backend) Changes(ctx context.Context, hasDDL bool) (all outcome.Changes, err error) {
	if hasDDL {
		schema, err := b.readSchema(ctx)
		if err != nil {
			return nil, err
		}
		b.schema = schema
	}
	if b.logged, err = b.changes(ctx, b); err != nil {
		return nil, fmt.Errorf("cannot read the changed rows: %w", err)
	}
	isLogged := func(t *table) bool { return b.logged[t.Name].Table != nil }
	if b.latest, err = b.readRows(ctx, slices.DeleteFunc(slices.Clone(b.schema.tables), isLogged)); err != nil {
		return nil, err
	}
	for _, t := range b.schema.tables {
		change := b.logged[t.Name]
		if !isLogged(t) {
			change = outcome.Diff(&t.Table, b.Initial[t.Name].Rows, b.latest[t.Name].Rows)
		}
		if len(change.Added)+len(change.Removed) > 0 {
			all = append(all, change)
		}
	}
	slices.SortFunc(all, func(a, b outcome.Change) int { return strings.Compare(a.Name, b.Name) })
	return all, nil
}

// readRows reads whole tables. A materialized view that is not populated gets one row without columns.
func (b *Backend) readRows(ctx context.Context, tables []*table) (outcome.State, error) {
	if len(tables) == 0 {
		return outcome.State{}, nil
	}
	var queries []string
	for _, t := range tables {
		query := "SELECT * FROM " + t.only()
		if t.isMaterialized() {
			results, err := b.query(ctx, "SELECT FROM pg_catalog.pg_class WHERE relispopulated AND oid = "+t.oid)
			if err == nil && results[0] == nil {
				query = "SELECT"
			}
		}
		queries = append(queries, query)
	}
	results, err := b.queryAllRows(ctx, queries...)
	if err != nil {
		return nil, fmt.Errorf("cannot read the tables: %w", err)
	}
	state := outcome.State{}
	for i, t := range tables {
		state[t.Name] = outcome.Contents{Table: &t.Table, Rows: results[i]}
	}
	return state, nil
}

// Tables returns the tables as of the latest Changes.
func (b *Backend) Tables() (all []*outcome.Table) {
	for _, t := range b.schema.tables {
		all = append(all, &t.Table)
	}
	return all
}

// Catalog returns what the gate needs to know of the initial schema.
func (b *Backend) Catalog() gate.Catalog { return b.initial.catalog }

// ForeignTableOf returns a foreign table that a statement may have changed, or "".
func (b *Backend) ForeignTableOf(st *gate.Statement) string {
	for _, r := range b.initial.relations {
		if r.kind == "f" && slices.ContainsFunc(st.Parts, func(p gate.Part) bool { return p.Target == r.bare }) {
			return r.bare
		}
	}
	return ""
}

// SkipSequenceValues advances every sequence, so that the next run draws other values than usual. Each
// skips another number of values, by which its values can be recognized.
func (b *Backend) SkipSequenceValues(ctx context.Context) (all []outcome.Sequence) {
	for i, s := range b.schema.sequences {
		count, increment := 1000+100*i, parseNumbers(s.increment)[0]
		results, err := b.query(ctx, fmt.Sprintf("SELECT setval(%[1]s, nextval(%[1]s) + %[2]d)",
			types.OfText(s.quoted).Literal(), count*increment))
		if err == nil { // a sequence that is too near its limit is not advanced
			last := parseNumbers(results[0][0][0])[0]
			all = append(all, outcome.Sequence{First: last - count*increment, Offset: (count + 1) * increment})
		}
	}
	return all
}

// Blockers returns, for each process ID, those of the connections whose locks it waits for.
func (b *Backend) Blockers(ctx context.Context, pids []uint32) (map[uint32][]uint32, error) {
	var calls []string
	for _, pid := range pids {
		calls = append(calls, fmt.Sprintf("pg_blocking_pids(%d)", pid))
	}
	results, err := b.query(ctx, "SELECT "+strings.Join(calls, ", "))
	if err != nil {
		return nil, fmt.Errorf("cannot ask for lock waits: %w", err)
	}
	blockers := map[uint32][]uint32{}
	for i, pid := range pids {
		for _, n := range parseNumbers(results[0][0][i]) {
			blockers[pid] = append(blockers[pid], uint32(n))
		}
	}
	return blockers, nil
}

// parseNumbers returns the elements of an array such as {1,2}.
func parseNumbers(array string) (all []int) {
	for field := range strings.SplitSeq(strings.Trim(array, "{}"), ",") {
		if n, err := strconv.Atoi(field); err == nil {
			all = append(all, n)
		}
	}
	return all
}

// Holds runs a query in a read-only transaction. It reports whether there is a row, and all are true.
func (b *Backend) Holds(ctx context.Context, sql string) (bool, error) {
	unforce, _ := b.unforce() // ROLLBACK undoes it
	begin := slices.Concat([]string{"BEGIN"}, unforce, []string{"SET TRANSACTION READ ONLY"})
	if err := b.exec(ctx, begin...); err != nil {
		return false, err
	}
	reader := b.admin.ExecParams(ctx, sql, nil, nil, nil, nil)
	fields := reader.FieldDescriptions()
	const boolOID = 16
	isBoolean := len(fields) == 1 && fields[0].DataTypeOID == boolOID
	result := reader.Read()
	switch err := b.exec(ctx, "ROLLBACK"); {
	case result.Err != nil:
		return false, proxy.Explain(result.Err)
	case err != nil:
		return false, err
	case !isBoolean:
		return false, errors.New("it must return one column of type boolean")
	}
	isViolation := func(row [][]byte) bool { return string(row[0]) != "t" }
	return len(result.Rows) > 0 && !slices.ContainsFunc(result.Rows, isViolation), nil
}

func quoteName(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }
