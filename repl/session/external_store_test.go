package session

import (
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/sql/catalog"
	"conclave/util/testutil/rulefile"
)

// fakeServer is an external store whose data is in a cluster that the sessions cannot see.
type fakeServer struct {
	clusterStore
	Records
	session  string
	owners   []string    // the session of each transaction that has begun
	outsider *engine.Txn // a transaction of another process, or nil
	onAwait  func()      // may be nil
	lockless bool
	isClosed bool
}

// serverTxn and serverTicket hide the types of the simulated cluster.
type (
	serverTxn struct {
		Txn
		server *fakeServer
	}
	serverTicket struct {
		Ticket
		server *fakeServer
	}
)

func newFakeServer(t *testing.T) *fakeServer {
	cluster := newOnEngine(t, Config{}).cluster
	return &fakeServer{clusterStore: clusterStore{cluster}, Records: cluster}
}

func (f *fakeServer) connect(t *testing.T, disk files) *Sessions {
	return newOnEngine(t, Config{
		Policy: KeepGoing, ReadFile: disk.read, WriteFile: disk.write,
		Connect: func() (Server, error) { return f, nil },
	})
}

func (*fakeServer) Name() string            { return "the server" }
func (*fakeServer) Where() string           { return "memory" }
func (*fakeServer) Narrow(Txn, []engine.Op) {}
func (*fakeServer) Members() []Member       { return []Member{{Node: "n1"}, {Node: "n2", Role: "leader"}} }
func (f *fakeServer) Use(session string)    { f.session = session }
func (f *fakeServer) HasLocks() bool        { return !f.lockless }
func (f *fakeServer) Close()                { f.isClosed = true }

func (f *fakeServer) Set(o engine.TxnOptions, set engine.Settings, _ int) error {
	if o.Pessimistic && f.lockless {
		return &Error{Code: errcode.Unsupported}
	}
	return f.cluster.SetSettings(set)
}

func (f *fakeServer) ScanPrefix(prefix string) (pairs []engine.Pair, _ error) {
	for _, key := range f.Keys(prefix, 100) {
		version, _ := f.cluster.NewestVersion(key)
		pairs = append(pairs, engine.Pair{Key: key, Value: version.Value})
	}
	return pairs, nil
}

func (f *fakeServer) Peek(_ uint64, key string) (*string, error) {
	if version, exists := f.cluster.NewestVersion(key); exists && !version.Deleted {
		return &version.Value, nil
	}
	return nil, nil
}

func (f *fakeServer) Begin(o engine.TxnOptions) (Txn, error) {
	f.owners = append(f.owners, f.session)
	txn, err := f.clusterStore.Begin(o)
	return serverTxn{txn, f}, err
}

func (f *fakeServer) SubmitAuto(o engine.TxnOptions, op engine.Op) Ticket {
	return serverTicket{f.clusterStore.SubmitAuto(o, op), f}
}

func (f *fakeServer) Settle(ticket Ticket) bool {
	own, _ := ticket.(serverTicket)
	return f.clusterStore.Settle(own.Ticket)
}

func (f *fakeServer) Await(ticket Ticket) bool {
	if f.onAwait != nil {
		f.onAwait()
	}
	return f.clusterStore.Await(ticket.(serverTicket).Ticket)
}

func (f *fakeServer) Finished() (tickets []Ticket) {
	for _, ticket := range f.clusterStore.Finished() {
		tickets = append(tickets, serverTicket{ticket, f})
	}
	return tickets
}

func (txn serverTxn) Submit(op engine.Op) Ticket { return serverTicket{txn.Txn.Submit(op), txn.server} }

func (ticket serverTicket) Waits() (engine.Wait, bool) {
	on, waits := ticket.Ticket.Waits()
	if outsider := ticket.server.outsider; outsider != nil && on.Txn == outsider.ID() {
		on.Txn = 0
	}
	return on, waits
}

// checkSavedRunOnServer checks that the script of a run passes on a new server, and writes the same keys.
func checkSavedRunOnServer(t *testing.T, s *Sessions, disk files) {
	exec(t, s, "SAVE saved.kv")
	restored := newFakeServer(t).connect(t, files{"saved.kv": disk["saved.kv"]})
	exec(t, restored, "SOURCE saved.kv")
	got, want := restored.Keys("", 100), s.Keys("", 100)
	if failed := failures(restored, restored.Pending()...); failed != "" || !slices.Equal(got, want) {
		t.Errorf("the saved script fails with %q, and writes %q of %q:\n%s", failed, got, want, disk["saved.kv"])
	}
}

// The cases have the form of TestRules.
func TestRulesOnServer(t *testing.T) {
	rulefile.Each(t, "testdata/rules/stores/server.txt", ruleMarkers, func(t *testing.T, rule rulefile.Rule) {
		disk := files{}
		s := newFakeServer(t).connect(t, disk)
		checkLines(t, s, disk, rule.Lines)
		checkSavedRunOnServer(t, s, disk)
	})
}

func TestSavedRandomRunPassesOnServer(t *testing.T) {
	for seed := range *seeds {
		dialect := []string{"SET dialect conclave", "SET dialect postgres"}[seed%2]
		disk := files{}
		s := newFakeServer(t).connect(t, disk)
		for _, st := range slices.Concat(parse(t, dialect), newGenerator(seed, false).statements(80)) {
			s.Execute(st, Place{File: "-"})
		}
		checkSavedRunOnServer(t, s, disk)
	}
}

// Another process holds the lock on x. It releases the lock as soon as the script waits, or never.
func TestScriptWaitsForAnotherProcess(t *testing.T) {
	for _, c := range []struct {
		rule, script             string
		holdsForever, isAtPrompt bool
		wantKeys, wantFailures   string
	}{
		{rule: "an expectation needs the result", script: "INCR x => 1", wantKeys: "x"},
		{rule: "the session's next statement needs it", script: "b: MSET x 1 y 1; GET y => 1", wantKeys: "x y"},
		{rule: "other statements do not", script: "PUT x 1; SHOW; GTE => SYNTAX; b: GET a; main: ROLLBACK"},
		{rule: "an expected wait does not block", script: "PUT x 1 => WAITING; GET a => BUSY"},
		{rule: "a wait for a session does not block", script: "b: BEGIN; LOCK y; c: PUT y 1; GET a => BUSY"},
		{rule: "the end waits for all sessions", script: "a: MSET x 1 y 1; b: MSET x 2 z 2", wantKeys: "x y z"},
		{rule: "an error at the end is a failure", script: "SET mode pessimistic; CPUT x 1 2",
			wantFailures: "-:1:CONDITION_FAILED"},
		{rule: "an expected wait may end in an error",
			script: "SET mode pessimistic; a: CPUT x 1 2 => WAITING; b: PUT x 1", wantKeys: "x"},
		{rule: "the prompt never waits", script: "PUT x 1; GET a", isAtPrompt: true},
		{rule: "each endless wait is a failure", script: "a: PUT x 1\nb: PUT x 2", holdsForever: true,
			wantFailures: "-:1:LOCKED -:2:LOCKED"},
	} {
		server := newFakeServer(t)
		server.outsider, _ = server.cluster.Begin(engine.TxnOptions{})
		server.cluster.Settle(server.outsider.Submit(engine.Op{Kind: engine.OpLock, Key: "x"}))
		if !c.holdsForever {
			server.onAwait = func() { server.outsider.Submit(engine.Op{Kind: engine.OpRollback}) }
		}
		s := server.connect(t, files{})
		if c.isAtPrompt {
			s.SetPolicy(Prompt)
		}
		exec(t, s, c.script)
		s.End()
		keys := strings.Join(s.Keys("", 9), " ")
		if keys != c.wantKeys || failures(s) != c.wantFailures || !server.isClosed {
			t.Errorf("%s: keys %q, failures %v, closed %v", c.rule, keys, s.Failures(), server.isClosed)
		}
	}
}

func TestProcessesShareTablesAndSagas(t *testing.T) {
	const insert = "INSERT INTO t VALUES (gen_random_uuid())"
	server := newFakeServer(t)
	first, second := server.connect(t, files{}), server.connect(t, files{})
	mustPass(t, first, "SAGA r; SAGA END; SAGA s; DO PUT a 1 UNDO PUT a 0; CREATE TABLE t (id UUID PRIMARY KEY); "+insert)
	mustPass(t, second, "SAGAS => saga=s state=open steps=1; TABLES => ROWS 1; "+insert+"; DROP TABLE t; DELETE saga/r")
	mustPass(t, first, "SAGAS => ROWS 1; "+insert+" => NO_SUCH_TABLE")
}

func TestRetryAndSagaUseTheirOwnConnections(t *testing.T) {
	server := newFakeServer(t)
	mustPass(t, server.connect(t, files{}), "a: BEGIN; LOCK x; PUT x 1; b: MSET x 2 y 2; a: COMMIT; SAGA s")
	if got, want := strings.Join(server.owners, " "), "a b b saga/s"; got != want {
		t.Errorf("the transactions belong to %s, want %s", got, want)
	}
}

func TestServerWithoutLocksStaysOptimistic(t *testing.T) {
	server := newFakeServer(t)
	server.lockless = true
	mustPass(t, server.connect(t, files{}), "SET dialect postgres; SET mode locking => UNSUPPORTED; SHOW mode => value=optimistic")
}

func TestInterruptOnServerIsSavedAsRollback(t *testing.T) {
	disk := files{}
	server := newFakeServer(t)
	s := server.connect(t, disk)
	exec(t, s, "BEGIN; PUT a 1")
	server.cluster.StopAt(server.cluster.EventCount() + 1)
	exec(t, s, "GET z; PUT b 1; other: PUT c 1; main: COMMIT; PUT d 1")
	checkSavedRunOnServer(t, s, disk)
	if got := sentencesOf(exec(t, s, "SAVE f.kv")); !strings.Contains(got, "approximates the interrupted GET") {
		t.Errorf("SAVE does not warn: %s", got)
	}
}

func TestResultsThatArriveBetweenStatementsAreSavedOrReported(t *testing.T) {
	for _, next := range []string{"SHOW; SAVE f.kv", ""} {
		disk := files{}
		server := newFakeServer(t)
		server.outsider, _ = server.cluster.Begin(engine.TxnOptions{})
		server.cluster.Settle(server.outsider.Submit(engine.Op{Kind: engine.OpLock, Key: "x"}))
		s := server.connect(t, disk)
		exec(t, s, "a: INCR x => WAITING; b: INCR x")
		server.cluster.Settle(server.outsider.Submit(engine.Op{Kind: engine.OpRollback}))
		exec(t, s, next)
		const want = "AWAIT a\na: EXPECT 1\nAWAIT b\nb: EXPECT 2\n"
		if results := s.End().Results; next == "" && len(results) != 2 {
			t.Errorf("the end has %d results, want 2", len(results))
		} else if next != "" && (!strings.Contains(disk["f.kv"], want) || strings.Count(disk["f.kv"], "EXPECT") != 2) {
			t.Errorf("the script lacks %q, or has more:\n%s", want, disk["f.kv"])
		}
	}
}

func TestCatalogLearnsOutcomesFromEitherStore(t *testing.T) {
	s := newAfter(t, "PUT a 1; VOTE n3 NO; MSET a 2 z 2; BEGIN; PUT b 1; PREPARE p")
	for _, store := range []Store{s.store, &fakeServer{clusterStore: clusterStore{s.cluster}}} {
		for txn, want := range map[uint64]catalog.Outcome{1: catalog.Committed, 2: catalog.Aborted, 3: catalog.Undecided} {
			if got := (catalogStore{store}).Outcome(txn); got != want {
				t.Errorf("%T: T%d has the outcome %v, want %v", store, txn, got, want)
			}
		}
	}
}

func TestKeyWriteSparesTableOfAnotherProcess(t *testing.T) {
	server := newFakeServer(t)
	for _, script := range []string{
		"CREATE TABLE t (id INT PRIMARY KEY, v INT UNIQUE); INSERT INTO t VALUES (1, 10);",
		"DELETE t => RESERVED; DELETE t/1 => RESERVED; DELETE t/2; PUT u 1; SELECT v FROM t => 10",
	} {
		s := server.connect(t, files{})
		checkLines(t, s, files{}, []rulefile.Line{{Text: script}})
	}
}
