package exec_test

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/sql/catalog"
	"conclave/sql/exec"
	"conclave/sql/parse"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
	"conclave/util/testutil/golden"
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
	SELECT count(DISTINCT (SELECT count(*) FROM t WHERE n + 0 = g) || lpad(g::text, 9000)) FROM generate_series(1, 20) g;
	SELECT sum((SELECT count(*) FROM t WHERE id < 400 + g OR id > 900)) FROM generate_series(1, 5) g;
	SELECT count(*) FROM t WHERE (id < 900 OR id > 900) AND n = 1;
	SELECT count(*) FROM t WHERE id = (SELECT max(s) FROM c); SELECT count(*) FROM t, s WHERE t.id < 100;
	SELECT count(*) FROM generate_series(1, 3) g WHERE g IN (SELECT -generate_series(1, 9000));
	SELECT id FROM t WHERE n = 11 LIMIT 1; SELECT count(*) FROM (SELECT id FROM t FOR SHARE SKIP LOCKED) l;
	SELECT count(*) FROM generate_series(1, 5000) g WHERE 0 < ANY (SELECT generate_series(1, 8192));
	SELECT count(*) FROM generate_series(1, 5000) g WHERE g IN (SELECT generate_series(1, 8192));
	SELECT count(*) FROM (SELECT 1 FROM t, generate_series(1, 3) INTERSECT ALL SELECT n FROM t, c) i;
	SELECT count(*) FROM (SELECT 1 FROM (SELECT repeat('x', 100000) v) x GROUP BY v) g;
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
func (s *mapStore) runJob(job exec.Job) (*exec.Run, error) {
	s.txn, s.log = catalog.Txn{ID: s.txn.ID + 1, Options: s.txn.Options}, nil
	s.catalog.Begin(&s.txn)
	job.Catalog, job.Txn = &s.catalog, &s.txn
	r := &exec.Run{Job: job}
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
		"SELECT 1 FROM repeat('x', 30000) v GROUP BY v, 1 = 1":                                false,
		"INSERT INTO u VALUES (repeat('x', 30000))":                                           false,
		"ALTER TABLE t ADD m text DEFAULT repeat('x', 30000)":                                 false,
		"UPDATE t SET v = repeat('x', 30000) WHERE id < 3":                                    false,
	} {
		h := &refusingHost{meter{counts: map[string]int{}}, cancels}
		r, err := s.runJob(exec.Job{Statement: mustParse(t, text), Env: &s.env, Poller: h})
		asked := h.counts[map[bool]string{true: "polls", false: "holds"}[cancels]]
		if err == nil || asked != 1 || len(r.Rows) >= 4096 || h.counts["turns for others"] > 0 ||
			strings.Contains(fmt.Sprint(s.log), "PUT") {
			t.Errorf("%s: %v after %d rows, %v and %d operations", text, err, len(r.Rows), h.counts, len(s.log))
		}
	}
}

// Each of these statements examines too few rows for a poll, but does much work on them.
func TestFewSlowRowsCanBeCancelled(t *testing.T) {
	s := modeNamed("client").newStore(t, "CREATE TABLE t (id int PRIMARY KEY)")
	const with = `WITH g AS (SELECT generate_series(1, 500) n),
		long AS MATERIALIZED (SELECT repeat('x', 9000) s, ARRAY(SELECT -n * 100000 FROM g) a),
		rows AS MATERIALIZED (SELECT lpad((n * 7 % 500)::text, 200) s FROM g) `
	for _, text := range []string{
		"SELECT count(*) FROM g WHERE n = ANY (ARRAY(SELECT -n * 100000 FROM g))",
		"SELECT count(*) FROM g WHERE -n > ANY (SELECT n FROM g)",
		"SELECT sum(length(s) + n) FROM g, long",
		"SELECT count(*) FROM g, long WHERE a > ARRAY[n]",
		"SELECT s FROM g, long UNION SELECT ''",
		"SELECT s FROM rows ORDER BY s",
		"SELECT count(*) FROM rows GROUP BY s",
		"SELECT cardinality(array_agg(1 ORDER BY s)) FROM rows",
	} {
		h := &refusingHost{meter{counts: map[string]int{}}, true}
		_, err := s.runJob(exec.Job{Statement: mustParse(t, with+text), Env: &s.env, Poller: h})
		if !strings.Contains(fmt.Sprint(err), "canceled") || h.counts["polls"] != 1 {
			t.Errorf("%s: %v after %v", text, err, h.counts)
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
		call := exec.CopyInto(parse.Name{Is: "t"}, nil, rows)
		r, err := s.runJob(exec.Job{Statement: call.Prepared.Statement, Call: call}) // nil is the default Env
		if got := fmt.Sprint(r.CommandTag(), err); !strings.Contains(got, want) ||
			r.Statement.Text != "COPY t FROM STDIN" {
			t.Errorf("%s: got %s, want %s", r.Statement.Text, got, want)
		}
	}
}

// Programs that drive a Run themselves may use the names of the first release.
func TestDeprecatedMethodsOfRun(t *testing.T) {
	s := modeNamed("snapshot").newStore(t, "CREATE TABLE t (id serial)")
	r := &exec.Run{Statement: mustParse(t, "SELECT nextval('t_id_seq')"), Catalog: &s.catalog,
		Txn: new(catalog.Txn)}
	s.catalog.Begin(r.Txn)
	r.Start()
	if op, _ := r.Next(nil); op.Kind != engine.OpIncr || !r.InSideTxn() || r.Inspects() {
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
		{"client-snapshot", "INSERT INTO t VALUES (2)", engine.ErrConflict, false}, // the key is gone again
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
				if test.isDuplicate { // the winner's rows
					s.values["t/2"], s.values["w/2/id"] = "n=1", "2"
				}
				return test.failure
			}
			return nil
		}
		_, err := s.runJob(exec.Job{Statement: mustParse(t, test.text), Env: &s.env, Poller: idlePoller{}})
		var e *sqlerr.Error
		if err == nil || (errors.As(err, &e) && e.State == sqlerr.UniqueViolation) != test.isDuplicate {
			t.Errorf("%s: %s after %v: %v", m.name, test.text, test.failure, err)
		}
	}
}

// A filter says whether another version of a key that was read would have changed the result.
func TestWhichVersionsMatter(t *testing.T) {
	s := modeNamed("client").newStore(t, `CREATE TABLE t (id int PRIMARY KEY, n int, s text); CREATE INDEX i ON t (n);
		CREATE TABLE w (id int PRIMARY KEY, n int) LAYOUT COLUMNS;
		INSERT INTO t VALUES (1, 0), (2, 5); INSERT INTO t VALUES (3, 0, repeat('a', 20000))`)
	versions := map[string]*string{"none": nil}
	for name, value := range map[string]string{"damaged": "?", "empty": "",
		"n=0": s.values["t/1"], "n=5": s.values["t/2"], "long": s.values["t/3"]} {
		versions[name] = &value
	}
	const positive = "SELECT id FROM t WHERE n + 0 > 0"
	const joined = "SELECT id FROM t RIGHT JOIN unnest(ARRAY[5]) g ON id = g - 3 AND n >= g"
	const correlated = "SELECT (SELECT count(*) FROM t WHERE n + 0 = g) FROM unnest(ARRAY[5]) g"
	for _, test := range []struct {
		text, key, read, other string
		want                   bool
	}{
		{positive, "t/1", "n=0", "n=5", true}, {positive, "t/1", "n=5", "none", true},
		{positive, "t/1", "n=0", "none", false}, {positive, "t/1", "none", "n=0", false},
		{positive, "t/1", "n=0", "damaged", true},
		{correlated, "t/1", "n=0", "n=5", true}, {correlated, "t/1", "n=0", "none", false},
		{"SELECT id FROM t WHERE n > 7 AND s IS NULL", "t@i/8/1", "none", "empty", true},
		{joined, "t/2", "n=0", "n=5", true}, {joined, "t/2", "n=0", "none", false},
		{"SELECT id FROM w WHERE n > 0", "w/1/n", "none", "empty", true},
		{"SELECT id FROM t WHERE 1 / n > 1 AND id > 1 AND id < 3", "t/2", "n=5", "n=0", true},
		{positive + " FOR UPDATE", "t/2", "n=5", "n=0", false},
		{"INSERT INTO t VALUES (1) ON CONFLICT DO NOTHING", "t/1", "n=0", "none", false},
		// A condition that takes long counts as true, and does not poll the ended statement.
		{"SELECT id FROM t WHERE id < 3 AND s LIKE '%' || repeat('a', 500) || '_b%'", "t/1", "n=0", "long", true},
	} {
		var filter engine.RowFilter
		s.fail = func(op *engine.Op) error {
			filter = cmp.Or(filter, op.Filter)
			return nil
		}
		_, err := s.runJob(exec.Job{Statement: mustParse(t, test.text), Env: &s.env, Poller: idlePoller{}})
		if err != nil || filter.Matters(test.key, versions[test.read], versions[test.other]) != test.want {
			t.Errorf("%+v: %v", test, err)
		}
	}
}

// SKIP LOCKED reads around a row in doubt, in the same snapshot. Other errors end the statement, and
// after one of the store it stores no setval.
func TestOperationsAfterAnError(t *testing.T) {
	const skip = " AND n + 0 = 1 FOR UPDATE SKIP LOCKED"
	locked := &engine.Error{Kind: engine.ErrLocked, Key: "t/2"}
	for _, test := range []struct {
		text    string
		failure error
		want    string
	}{
		{"SELECT id FROM t WHERE id > 0" + skip, locked,
			"SCAN t/1..t/2 NOWAIT same predicate, SCAN t/2+..t0 NOWAIT same predicate"},
		{"SELECT id FROM t WHERE id >= 2" + skip, locked, "NOWAIT new predicate, SCAN t/2+..t0 NOWAIT same predicate"},
		{"SELECT id FROM t WHERE id = 2" + skip, locked, "0 [] GET t/2 NOWAIT new predicate"},
		{"SELECT id FROM t WHERE id > 0" + skip, engine.ErrUnavailable,
			"error: unavailable SCAN t/1..t0 NOWAIT new predicate"},
		{"SELECT setval('q', 5), (SELECT count(*) FROM t)", engine.ErrUnavailable, "GET t#snapshot new, SCAN t/..t0 same"},
	} {
		m := modeNamed("pessimistic")
		s := m.newStore(t, "CREATE TABLE t (id int PRIMARY KEY, n int); CREATE SEQUENCE q")
		s.fail = func(op *engine.Op) error {
			if op.Key == "t#snapshot" { // it comes before setval
				return nil
			}
			s.fail = nil
			return test.failure
		}
		if got := strings.Join(strings.Fields(s.trace(m, test.text)), " "); !strings.HasSuffix(got, test.want) {
			t.Errorf("%s:\n got %s\nwant %s", test.text, got, test.want)
		}
	}
}

func TestRulesForDriversOfARun(t *testing.T) {
	for text, want := range map[string]bool{
		"SELECT 1 FROM t": false, "SELECT 1 FROM t FOR SHARE": true, "DELETE FROM t": true,
		"SELECT 1 FROM t FOR UPDATE SKIP LOCKED": false,
	} {
		if got := exec.SharesLockTimeout(&exec.Job{Statement: mustParse(t, text)}); got != want {
			t.Errorf("%s shares one lock timeout: %v", text, got)
		}
	}
	for kind, writes := range map[engine.OpKind]bool{engine.OpGet: false, engine.OpIncr: true, engine.OpPut: true} {
		op := engine.Op{Kind: kind}
		if o := exec.SideTxn(&op, "n2", new(catalog.Catalog)); o.ReadOnly == writes || o.Node != "n2" ||
			(op.Part == engine.FirstPart) != writes {
			t.Errorf("%+v runs with %+v", op, o)
		}
	}
	full := errors.New("no space")
	err := exec.SideTxnError(&engine.Error{Kind: engine.ErrOutcomeUnknown, Cause: full}).(*engine.Error)
	if err.Kind != engine.ErrUnavailable || err.Cause != full || !strings.Contains(err.Message, "disk of a sequence") {
		t.Errorf("%+v", err)
	}
}

func TestExplainOnASharedStore(t *testing.T) {
	s := modeNamed("shared").newStore(t, "CREATE TABLE t (id int PRIMARY KEY, u int UNIQUE)")
	for where, want := range map[string]string{
		"id IN (1, 3)": "they are read in one scan", "id = 1 OR u = 2": "Keys SCAN PREFIX t/ Locks",
		"id IN (1, 3) FOR UPDATE": "no other row is read",
	} {
		if got := s.run("EXPLAIN SELECT * FROM t WHERE " + where); !strings.Contains(
			strings.Join(strings.Fields(got), " "), want) {
			t.Errorf("%s: %s", where, got)
		}
	}
}

// A new table gets only the splits that its range lacks.
func TestSplitsOfNewTables(t *testing.T) {
	cluster := func(bounds ...string) *exec.Cluster {
		c, from := new(exec.Cluster), ""
		for _, to := range append(bounds, "") {
			c.Ranges, from = append(c.Ranges, engine.RangeView{From: from, To: to, Node: "n2"}), to
		}
		return c
	}
	create, nodes := mustParse(t, "CREATE TABLE t (k text PRIMARY KEY)"), []string{"n1", "n2"}
	isUnused := func(string) bool { return false }
	for i, test := range []struct {
		got  []exec.Cut
		want string
	}{
		{cluster().Cuts(create, nodes, []string{"g"}), "[{t0 } {t/g n2} {t/ n1}]"},
		{cluster("t/", "t0").Cuts(create, nodes, []string{"g"}), "[{t/g n2}]"},
		{cluster("t/x").Cuts(create, nodes, []string{"g"}), "[]"},
		{cluster("t/", "t0").Cuts(create, nodes, []string{"other/1"}), "[{t/" + engine.EvenSplits(2)[0] + " n2}]"},
		{cluster().Spread("t", "n1", isUnused), "[{tA } {t n1}]"},
		{cluster("tA").Spread("t", "n1", isUnused), "[{t n1}]"},
		{cluster("t").Spread("t", "n1", isUnused), "[]"},
		{cluster("t/5").Spread("t", "n1", isUnused), "[]"},
	} {
		if got := fmt.Sprint(test.got); got != test.want {
			t.Errorf("case %d: got %s, want %s", i+1, got, test.want)
		}
	}
}

// An autocommit statement is not restarted after a row has changed. Its transaction is.
func TestFailedConditionOfAutocommitIsAConflict(t *testing.T) {
	m := modeNamed("autocommit")
	s := m.newStore(t, "CREATE TABLE t (id int PRIMARY KEY)")
	s.fail = func(op *engine.Op) error {
		if op.Kind == engine.OpCPut {
			return engine.ErrConditionFailed
		}
		return nil
	}
	if got := s.trace(m, "INSERT INTO t VALUES (1)"); !strings.Contains(got, "a row changed after") ||
		strings.Count(got, "CPUT") != 1 {
		t.Error(got)
	}
}
