package sql_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/internal/sql/exec"
	"conclave/internal/sql/parse"
	"conclave/internal/sql/sqlerr"
	"conclave/internal/sql/types"
	"conclave/repl/golden"
	"conclave/repl/sql"
)

const chargedStatements = `
	SELECT count(*) FROM (SELECT 1 FROM t GROUP BY lpad(id::text, 100), n HAVING count(*) > min(n)) g;
	SELECT count(*) FROM (SELECT n FROM t UNION SELECT n FROM t, generate_series(1, 4)) u;
	SELECT count(*) FROM (SELECT id FROM t UNION ALL SELECT id FROM t) u;
	SELECT length(string_agg('0123456789012345678901234567890123456789', '')) FROM t;
	SELECT sum(length(repeat('x', 256))) FROM t; SELECT sum(length(repeat('x', 257))) FROM t;
	SELECT count(*) FROM t WHERE n + 0 IN (SELECT generate_series(id, id + 9));
	SELECT count(*) FROM t WHERE 0 = ANY (ARRAY[id, id, id, id, id, id, id, id]);
	SELECT count(*) FROM t, unnest(ARRAY[id, id, id, id]);
	SELECT count(*) FROM unnest(string_to_array(repeat('a,', 5000), ','));
	SELECT sum(cardinality(string_to_array(repeat('a', 5000 + g), 'b'))) FROM generate_series(1, 4) g;
	SELECT cardinality(a || a) FROM (SELECT array_agg(id) a FROM t) x;
	SELECT length(a::text) FROM (SELECT array_agg(id) a FROM t) x;
	SELECT count(*) FROM (SELECT array_agg(id) a FROM t) x, unnest(a);
	SELECT ('[' || repeat('1,', 5000) || '1]')::jsonb IS NULL;
	SELECT ('[' || repeat('1,', 5000) || '1]')::json IS NULL;
	SELECT length(md5(repeat('x', 100000))); SELECT repeat('x', 100000)::varchar IS NULL;
	SELECT count(*) FROM (SELECT repeat('x', 100000) v) a JOIN (SELECT repeat('x', 100000) v) b USING (v);
	SELECT repeat('x', 100000) IN (SELECT b FROM s) FROM c;
	SELECT sum((SELECT id FROM s WHERE a + 0 = g AND u = g * 2)) FROM generate_series(1, 300) g;
	SELECT sum((SELECT count(*) FROM s WHERE id IN (g, g + 1))) FROM generate_series(1, 2010) g;
	SELECT count(*) FROM t WHERE id = (SELECT max(s) FROM c); SELECT count(*) FROM t, s WHERE t.id < 100;
	SELECT count(*) FROM generate_series(1, 3) g WHERE g IN (SELECT -generate_series(1, 9000));
	INSERT INTO s (id, b) SELECT id + 100, 'b' FROM t WHERE id <= 500; UPDATE t SET n = 0;
	INSERT INTO s (id, a) VALUES (0, length(repeat('x', 200000)));
	CREATE TABLE n AS SELECT repeat('x', 100000) v; CREATE TABLE n AS SELECT * FROM t;
	ALTER TABLE t ADD m text DEFAULT repeat('x', 200); CREATE INDEX ON t (n);
	ALTER TABLE t ADD a int DEFAULT 0, ADD b int, ADD UNIQUE (id, a)`

// The golden file has the most memory that each statement reports to its server, and its work. A
// figure that falls may let a client exceed the server's budget, and one that grows is a regression.
func TestChargesOfStatements(t *testing.T) {
	measure := newServedStore(t)
	var b strings.Builder
	for _, text := range parse.Split(chargedStatements) {
		result, m := measure(text)
		fmt.Fprintf(&b, "%s => %.40s\n    %d kB, %s\n", text, result, m.held/1000,
			strings.TrimPrefix(fmt.Sprint(m.counts), "map"))
	}
	golden.Hold(t, "testdata/charges.golden", b.String())
}

// refusingHost has no memory to give, or cancels the statement at its first poll.
type refusingHost struct {
	meter
	cancels bool
}

func (h *refusingHost) Poll() error {
	if h.counts["polls"]++; h.cancels {
		return sqlerr.New(sqlerr.QueryCanceled, "canceled")
	}
	return nil
}

func (h *refusingHost) Hold(int) *sqlerr.Error {
	if h.counts["holds"]++; !h.cancels {
		return sqlerr.New("53200", "out of memory")
	}
	return nil
}

// runJob runs a job to its end, and returns it with its error.
func (s *mapStore) runJob(job sql.Job) (*sql.Run, error) {
	s.txn, s.log = sql.Txn{ID: s.txn.ID + 1, Options: s.txn.Options}, nil
	s.catalog.Begin(&s.txn)
	job.Catalog, job.Txn = &s.catalog, &s.txn
	r := &sql.Run{Job: job}
	r.Start()
	op, err := r.Next(nil)
	for op != nil {
		s.log = append(s.log, describeOp(op))
		got := s.apply(op, r.InSideTxn())
		op, err = r.Next(&got)
	}
	return r, err
}

func mustParse(t *testing.T, text string) *parse.Statement {
	st, err := parse.Postgres(text)
	if err != nil {
		t.Fatal(text, err)
	}
	return st
}

// A statement that is cancelled or refused memory ends at once: it asks no second time, returns
// hardly another row, and writes nothing.
func TestRefusalEndsStatement(t *testing.T) {
	s := modeNamed("client").newStore(t, `CREATE TABLE t (id int PRIMARY KEY, v text); CREATE TABLE u (v text);
		INSERT INTO t SELECT generate_series(1, 5000)`)
	for text, cancels := range map[string]bool{
		"SELECT * FROM t LIMIT 5000": true, "SELECT generate_series(1, 9000)": true,
		"SELECT 1 FROM generate_series(1, 99) a, generate_series(1, 99) b":                    true,
		"SELECT * FROM (SELECT generate_series(1, 3000) g ORDER BY 1) o, (VALUES (1), (2)) v": true,
		"INSERT INTO t SELECT generate_series(5001, 8000)":                                    true,
		"SELECT md5(repeat('x', 30000))":                                                      false,
		"SELECT 1 FROM repeat('x', 30000) v GROUP BY v":                                       false,
		"INSERT INTO u VALUES (repeat('x', 30000))":                                           false,
		"ALTER TABLE t ADD m text DEFAULT repeat('x', 30000)":                                 false,
		"UPDATE t SET v = repeat('x', 30000) WHERE id < 3":                                    false,
	} {
		h := &refusingHost{meter{counts: map[string]int{}}, cancels}
		r, err := s.runJob(sql.Job{Statement: mustParse(t, text), Env: &s.env, Poller: h})
		asked := h.counts[map[bool]string{true: "polls", false: "holds"}[cancels]]
		if err == nil || asked != 1 || len(r.Rows) >= 4096 || h.counts["turns for others"] > 0 ||
			strings.Contains(fmt.Sprint(s.log), "PUT") {
			t.Errorf("%s: %v after %d rows, %v and %d operations", text, err, len(r.Rows), h.counts, len(s.log))
		}
	}
}

func TestCopyCall(t *testing.T) {
	s := modeNamed("snapshot").newStore(t, "CREATE TABLE t (a smallint, b text)")
	one, large := types.OfText("1"), types.OfInt(1<<20)
	for want, rows := range map[string][][]types.Value{
		"COPY 2": {{one, one}, {one, large}}, "line 2 has 1 fields for 2 columns": {{one, one}, {one}},
		"out of range": {{large, one}, {one}},
	} {
		call := exec.Copy("t", nil, rows)
		r, err := s.runJob(sql.Job{Statement: call.Prepared.Statement, Call: call}) // nil is the default Env
		if got := fmt.Sprint(r.CommandTag(), err); !strings.Contains(got, want) ||
			r.Statement.Text != "COPY t FROM STDIN" {
			t.Errorf("%s: got %s, want %s", r.Statement.Text, got, want)
		}
	}
}

// Programs that drive a Run themselves may use the names of the first release.
func TestDeprecatedMethodsOfRun(t *testing.T) {
	s := modeNamed("snapshot").newStore(t, "CREATE TABLE t (id serial)")
	r := &sql.Run{Job: sql.Job{Statement: mustParse(t, "SELECT nextval('t_id_seq')"), Catalog: &s.catalog,
		Txn: new(sql.Txn)}}
	s.catalog.Begin(r.Txn)
	r.Start()
	//lint:ignore SA1019 The deprecated methods are under test.
	if op, _ := r.Next(nil); op.Kind != engine.OpIncr || !r.IsAside() || r.IsYield() || r.Looks() {
		t.Errorf("%+v", op)
	}
}

// An error of the store is a duplicate only if it says that a new key is taken.
func TestWhichErrorsAreDuplicates(t *testing.T) {
	for _, test := range []struct {
		mode, text  string
		failure     error
		isDuplicate bool
	}{
		{"client", "INSERT INTO t VALUES (2)", engine.ErrConditionFailed, true},
		{"client-snapshot", "INSERT INTO t VALUES (2)", engine.ErrConflict, true},
		{"client", "INSERT INTO t VALUES (2)", engine.ErrConflict, false},
		{"client-snapshot", "INSERT INTO t VALUES (2)", engine.ErrDeadlock, false},
		{"pessimistic", "INSERT INTO t VALUES (2)", engine.ErrConditionFailed, false},
		{"postgres", "INSERT INTO t VALUES (2)", engine.ErrConditionFailed, false},
		{"client-snapshot", "UPDATE t SET n = 1", engine.ErrConflict, false},
		{"client-snapshot", "INSERT INTO w VALUES (2, 2)", engine.ErrConflict, true},
		{"client-snapshot", "UPDATE w SET a = 1", engine.ErrConflict, false},
		{"client-snapshot", "CREATE TABLE n AS SELECT 1", engine.ErrConflict, false},
		{"client-snapshot", "CREATE INDEX ON w (id)", engine.ErrConflict, false},
	} {
		m := modeNamed(test.mode)
		s := m.newStore(t, `CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1);
			CREATE TABLE w (a int, id int PRIMARY KEY) LAYOUT COLUMNS; INSERT INTO w VALUES (NULL, 1)`)
		s.fail = func(op *engine.Op) error {
			if op.Kind == engine.OpPut || op.Kind == engine.OpCPut {
				return test.failure
			}
			return nil
		}
		_, err := s.runJob(sql.Job{Statement: mustParse(t, test.text), Env: &s.env, Poller: idlePoller{}})
		var e *sqlerr.Error
		if err == nil || (errors.As(err, &e) && e.State == sqlerr.UniqueViolation) != test.isDuplicate {
			t.Errorf("%s: %s after %v: %v", m.name, test.text, test.failure, err)
		}
	}
}
