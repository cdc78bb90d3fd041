package exec_test

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/sql/builtin"
	"conclave/sql/catalog"
	"conclave/sql/exec"
	"conclave/sql/parse"
	"conclave/util/testutil/golden"
)

// mapStore stands in for PostgreSQL or etcd. It applies each operation at once, and logs it.
type mapStore struct {
	t       *testing.T
	values  map[string]string
	catalog catalog.Catalog
	txn     catalog.Txn
	env     builtin.Env
	log     []string
	// fail, if not nil, returns the error of an operation, or nil to let it run.
	fail func(*engine.Op) error
	// uncommitted hides a key from the reads outside the transaction.
	uncommitted string
	meter       *meter   // may be nil
	sortedKeys  []string // if set, all keys; it makes scans fast while nothing is written
	isDryRun    bool     // no transaction commits, so the catalog does not change
}

func newMapStore(t *testing.T, isLockless bool, options engine.TxnOptions) *mapStore {
	s := &mapStore{t: t, values: map[string]string{}, txn: catalog.Txn{Options: options}}
	s.catalog = catalog.Catalog{Store: s, Shared: true, Lockless: isLockless}
	return s
}

func (s *mapStore) Outcome(uint64) catalog.Outcome { return catalog.Committed }
func (s *mapStore) Newest(key string) string       { return s.values[key] }
func (s *mapStore) IsAbandoned(uint64) bool        { return false }
func (s *mapStore) IsDown(string) bool             { return false }

func (s *mapStore) Exists(key string) bool {
	_, exists := s.values[key]
	return exists
}

func (s *mapStore) apply(op *engine.Op, isAside bool) (r engine.Result) {
	if s.fail != nil {
		if r.Err = s.fail(op); r.Err != nil {
			return r
		}
	}
	switch op.Kind {
	case engine.OpGet:
		if !isAside || op.Key != s.uncommitted {
			r.Value, r.Found = s.values[op.Key]
		}
	case engine.OpScan:
		for _, key := range s.scannedKeys(op) {
			if value, exists := s.values[key]; exists {
				r.Pairs = append(r.Pairs, engine.Pair{Key: key, Value: value})
			}
		}
	case engine.OpIncr:
		n, _ := strconv.ParseInt(s.values[op.Key], 10, 64)
		r.Value, r.Found = fmt.Sprint(n+op.By), true
		s.values[op.Key] = r.Value
	case engine.OpPut:
		s.values[op.Key] = op.Value
	case engine.OpDelete, engine.OpCPut:
		old, exists := s.values[op.Key]
		if op.Kind == engine.OpCPut && (exists != (op.Old != nil) || exists && old != *op.Old) {
			s.t.Errorf("the CPUT of %s expects another value", op.Key)
		}
		if delete(s.values, op.Key); op.New != nil {
			s.values[op.Key] = *op.New
		}
	}
	return r
}

// scannedKeys returns the keys that a scan reads, in its order.
func (s *mapStore) scannedKeys(op *engine.Op) []string {
	if keys := op.BatchKeys(); keys != nil {
		if !slices.IsSorted(keys) || len(slices.Compact(slices.Clone(keys))) < len(keys) || op.Limit > 0 || op.Reverse {
			s.t.Errorf("the engine would reject the batch %+v of %q", op, keys)
		}
		return keys
	}
	keys := s.sortedKeys
	if keys == nil {
		keys = slices.Sorted(maps.Keys(s.values))
	}
	first, _ := slices.BinarySearch(keys, op.Key)
	keys = keys[first:]
	if op.To != "" {
		end, _ := slices.BinarySearch(keys, op.To)
		keys = keys[:end]
	}
	n := min(len(keys), cmp.Or(op.Limit, len(keys)))
	if !op.Reverse {
		return keys[:n]
	}
	keys = slices.Clone(keys[len(keys)-n:])
	slices.Reverse(keys)
	return keys
}

var (
	opNames = map[engine.OpKind]string{
		engine.OpGet: "GET", engine.OpScan: "SCAN", engine.OpPut: "PUT", engine.OpCPut: "CPUT",
		engine.OpDelete: "DELETE", engine.OpIncr: "INCR", engine.OpLock: "LOCK",
		engine.OpSavepoint: "SAVEPOINT", engine.OpRelease: "RELEASE", engine.OpRollbackTo: "ROLLBACK TO",
	}
	lockNames = map[engine.LockMode]string{engine.Shared: " (S)", engine.Exclusive: " (X)"}
)

func describeOp(op *engine.Op) string {
	text := opNames[op.Kind] + " " + op.Key
	if op.Kind == engine.OpScan {
		text += ".." + strings.ReplaceAll(op.To, "\x00", "+")
	}
	if op.Keys != nil {
		text += fmt.Sprint(" BATCH ", len(*op.Keys))
	}
	if op.Reverse {
		text += " REVERSE"
	}
	if op.Limit > 0 {
		text += fmt.Sprint(" LIMIT ", op.Limit)
	}
	if op.IfLocked != 0 {
		text += " NOWAIT"
	}
	return text + lockNames[op.Lock]
}

// run runs statements, each as a transaction. It returns the rows of the last, or its error, and
// leaves its operations in s.log.
func (s *mapStore) run(texts string) (result string) {
	for _, text := range parse.Split(texts) {
		job := exec.Job{Catalog: &s.catalog, Txn: &s.txn, Cluster: new(exec.Cluster), Env: &s.env}
		if text != "TABLES" {
			st, err := parse.Postgres(text)
			if err != nil {
				s.t.Fatal(text, err)
			}
			job.Statement = st
		}
		job.OwnsCluster = s.env.IsClient
		s.txn, s.log = catalog.Txn{ID: s.txn.ID + 1, Options: s.txn.Options}, nil
		if s.meter != nil {
			job.Poller = s.meter
		}
		s.catalog.Begin(&s.txn)
		r := &exec.Run{Job: job}
		r.Start()
		op, err := r.Next(nil)
		for op != nil {
			entry := describeOp(op)
			if r.InSideTxn() {
				entry += " (aside)"
			}
			for _, read := range r.TakeMerged() {
				entry += " for " + read.Key
			}
			got := s.apply(op, r.InSideTxn())
			if s.log = append(s.log, entry); s.meter != nil {
				s.meter.count(op, &got)
			}
			op, err = r.Next(&got)
		}
		if ended := s.txn; err == nil && !s.isDryRun && s.catalog.Commit(&ended) == nil {
			s.catalog.End(&ended, catalog.Committed)
		}
		result = fmt.Sprint(r.Rows, r.Text)
		if err != nil {
			result = "error: " + err.Error()
		}
	}
	return result
}

const sharedSetup = `CREATE TABLE p (id INT PRIMARY KEY, u INT UNIQUE);
	CREATE TABLE c (id INT PRIMARY KEY, p INT REFERENCES p ON DELETE CASCADE, u INT REFERENCES p (u));
	CREATE TABLE t (id INT PRIMARY KEY, n INT);
	INSERT INTO p VALUES (1, 1), (2, 2), (3, 3); INSERT INTO t VALUES (1, 0), (2, 0), (3, 0)`

const sharedStatements = `INSERT INTO c VALUES (1, 1, 2), (2, 3, NULL); DELETE FROM p WHERE id = 1;
	SELECT id FROM t WHERE id IN (1, 3); SELECT id FROM t WHERE id IN (1, 3) FOR UPDATE SKIP LOCKED;
	SELECT id FROM t WHERE id = 1 OR id > 2; SELECT max(id) FROM t; SELECT id FROM t WHERE n = 0 LIMIT 1;
	UPDATE t SET n = n + 1 WHERE id IN (1, 3); DELETE FROM t WHERE id = 1;
	INSERT INTO t VALUES (2, 5), (4, 5) ON CONFLICT (id) DO UPDATE SET n = 5`

// The golden file has the operations that keep foreign keys and snapshots valid on a store that
// other processes share. sql/exec/write_guards.go explains them.
func TestOperationsOnSharedStores(t *testing.T) {
	var b strings.Builder
	for _, store := range []struct {
		name                 string
		isLockless, postgres bool
		options              engine.TxnOptions
	}{
		{"etcd, SNAPSHOT", true, false, engine.TxnOptions{}},
		{"etcd, READ COMMITTED", true, true, engine.TxnOptions{Isolation: engine.ReadCommitted}},
		{"PostgreSQL, SNAPSHOT", false, false, engine.TxnOptions{Pessimistic: true}},
		{"PostgreSQL, READ COMMITTED", false, true,
			engine.TxnOptions{Isolation: engine.ReadCommitted, Pessimistic: true}},
	} {
		s := newMapStore(t, store.isLockless, store.options)
		s.env.Postgres, s.uncommitted = store.postgres, "p/3"
		s.run(sharedSetup)
		fmt.Fprintf(&b, "# %s\n", store.name)
		for _, text := range parse.Split(sharedStatements) {
			result := s.run(text)
			fmt.Fprintf(&b, "%s => %s\n    %s\n", text, result, strings.Join(s.log, ", "))
		}
	}
	golden.Hold(t, "testdata/shared_stores.golden", b.String())
}

// Another process has created the objects, so a statement must find them in the store.
func TestObjectsOfAnotherProcess(t *testing.T) {
	other, s := newMapStore(t, false, engine.TxnOptions{}), newMapStore(t, false, engine.TxnOptions{})
	other.run(`CREATE TABLE a (id INT PRIMARY KEY); INSERT INTO a SELECT generate_series(1, 1200);
		CREATE TABLE z (n INT); CREATE INDEX i ON z (n); CREATE SEQUENCE s OWNED BY z.n`)
	s.values = other.values
	for i := range 600 {
		s.values[fmt.Sprint("k", i)] = ""
	}
	for _, test := range [][2]string{
		{"TABLES", "[[a id id  rows] [z  n i rows]]"},
		{"EXPLAIN DELETE FROM z", "Locks   Those that the server takes for these writes."},
		{"DROP INDEX i; SELECT nextval('s')", "[[1]]"},
		{"DROP TABLE z; SELECT nextval('s')", "there is no sequence s"},
		{"SELECT max(id) FROM a", "[[1200]]"},
		{"CREATE TABLE u (n INT UNIQUE DEFERRABLE)", "does not support deferrable unique"},
		{"SELECT pg_advisory_lock(1)", "does not support advisory locks"},
	} {
		got := s.run(test[0])
		if !strings.HasSuffix(got, test[1]) && !strings.Contains(got, "error: ") ||
			!strings.Contains(got, test[1]) || test[0] == "TABLES" && len(s.log) != 3 {
			t.Errorf("%s: got %s after %d operations, want %s", test[0], got, len(s.log), test[1])
		}
	}
}

// Under READ COMMITTED a statement starts again if a row changes between its read and its write. It
// keeps the values that it has drawn from a sequence.
func TestStatementRestartsAfterFailedCPut(t *testing.T) {
	for failures, want := range map[int]string{9: "[[1]]", 10: "the rows changed 10 times"} {
		s := newMapStore(t, true, engine.TxnOptions{Isolation: engine.ReadCommitted})
		s.run("CREATE TABLE t (id INT PRIMARY KEY, n SERIAL); INSERT INTO t VALUES (1, 0)")
		s.fail = func(op *engine.Op) error {
			if op.Kind != engine.OpCPut || failures == 0 {
				return nil
			}
			failures--
			return engine.ErrConditionFailed
		}
		if got := s.run("UPDATE t SET n = DEFAULT RETURNING n"); !strings.Contains(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
