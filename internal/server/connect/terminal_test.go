package connect

import (
	"strings"
	"testing"

	"conclave/internal/server/database"
	"conclave/internal/server/fault"
	"conclave/repl"
	"conclave/repl/session"
	"conclave/repl/session/remote"
	"conclave/sql/memory"
	"conclave/util/testutil/testsize"
)

func TestOutputIsThatOfLocalPrompt(t *testing.T) {
	for _, script := range []string{
		"PUT a 1\nBEGIN\nPUT a 2; PUT z \"\\x1b[2J\"\nSAVEPOINT s\nINCR a\nROLLBACK TO s\nLOCK k\nLOCKS\nCOMMIT\nSCAN\nCHECK\n",
		"\ufeffMSET a 1 z 2\r\n# a comment\n\nMGET a z\nHELP LOCK\nVERSIONS a\nKILL n3\nRECOVER n3\nGET z",
		"BEGIN\nSET TRANSACTION ISOLATION LEVEL SERIALIZABLE\nGET a FOR UPDATE\nCOMMIT AND CHAIN\nROLLBACK\nQUIT\nGET a\n",
		"PUT a 1\nPUT a a+1\nINCR a; GET a\nPUT b 1\n",
		"PUTT a 1\nGET a\n",
	} {
		want, wantErrors, wantCode := pipe(t, nil, script, repl.ColourAlways)
		server := startServer(t, serverOptions{})
		server.terminal("bob").expect("SET gc off", "ok") // as at a local prompt
		got, gotErrors, code := pipe(t, server.terminal("ann"), script, repl.ColourAlways)
		// The advice on how to go on differs, and a terminal cannot go back.
		wantErrors = strings.ReplaceAll(wantErrors, "-:2: fix: BACK; INCR a 1\n", "")
		wantErrors, _, _ = strings.Cut(wantErrors, "conclave: ")
		gotErrors, _, _ = strings.Cut(gotErrors, "conclave: ")
		if got != want || gotErrors != wantErrors || code != wantCode || !strings.Contains(got, "\x1b[") {
			t.Errorf("%q ends with %d:\n%s%s\nwant %d:\n%s%s", script, code, got, gotErrors, wantCode, want, wantErrors)
		}
	}
}

func TestWaitAndInterrupt(t *testing.T) {
	s := startServer(t, serverOptions{})
	ann, bob := s.terminal("ann"), s.terminal("bob")
	ann.expect("BEGIN; LOCK k", "ok$")
	printed := bob.block("BEGIN; PUT a 1; LOCK k; COMMIT")
	ann.expect("WHY bob", "which T1 of ann has locked")
	ann.expect("WHY", "^T1 of ann")
	ann.expect("COMMIT T2", "Only the terminal bob can run it in T2$")
	bob.Interrupt()
	checkMatch(t, "Ctrl-C", <-printed, "waiting for k: T1 of ann holds it rolled back T2 has changed nothing interrupted skipped: COMMIT$")
	bob.expect("GET a", "^NIL$")

	printed = bob.block("PUT k 2")
	ann.expect("COMMIT", "^committed")
	checkMatch(t, "the end of the wait", <-printed, "resumed bob: PUT k 2 ok T\\d committed")
	checkMatch(t, "the report", s.stop(), "^3 commits, 1 abort")
}

func TestInterruptAfterDecision(t *testing.T) {
	s := startServer(t, serverOptions{})
	ann, bob := s.terminal("ann"), s.terminal("bob")
	printed := ann.block("BREAK decision.logged; BEGIN; PUT a 1; PUT z 1; COMMIT")
	ann.Interrupt()
	checkMatch(t, "Ctrl-C", <-printed, "committed @2 T1 interrupted too late")
	bob.expect("BREAK CLEAR; RUN; GET z", " 1$")
	ann.expect("BEGIN; GET a; COMMIT", " 1 committed")
	checkMatch(t, "the report", s.stop(), "^3 commits, 0 aborts")
}

func TestInterruptOfRecoverKeepsTxn(t *testing.T) {
	ann := startServer(t, serverOptions{session: session.Config{Replicas: 3}}).terminal("ann")
	printed := ann.block("BEGIN; PUT a 1; KILL n3; AUTO OFF; RECOVER n3")
	ann.Interrupt()
	checkMatch(t, "Ctrl-C", <-printed, "RECOVER n3 continues in the background interrupted T1 is still open$")
	ann.expect("AUTO ON; COMMIT", "committed")
}

func TestDisconnect(t *testing.T) {
	s := startServer(t, serverOptions{})
	ann, idle, blocked, committing := s.terminal("ann"), s.terminal("idle"), s.terminal("blocked"), s.terminal("committing")
	ann.expect("BEGIN; LOCK k", "ok$")
	idle.expect("AFTER 1h PUT late 1; BEGIN; LOCK i; PUT i 1", "ok$")
	blocked.block("BEGIN; LOCK b; PUT b 1; LOCK k; COMMIT")
	committing.block("BEGIN; PUT c 1; PUT k 1; COMMIT")
	for _, x := range []*terminal{idle, blocked, committing} {
		x.hangUp()
	}
	eventually(t, "only the COMMIT is left", func() bool { return s.sessions() == "main ann committing" })
	ann.expect("LOCK i NOWAIT; LOCK b NOWAIT; ROLLBACK", "^ok ok rolled back")
	eventually(t, "the COMMIT has ended", func() bool { return s.sessions() == "main ann" })
	ann.expect("ADVANCE 2h; SCAN", " c 1 k 1 late 1$")
	ann.expect("WHY T2", "its connection had closed")
	checkMatch(t, "the report", s.stop(), "^2 commits, 3 aborts")
}

func TestLostConnection(t *testing.T) {
	for script, want := range map[string]string{
		"BEGIN\nPUT k 1\nCOMMIT\nGET a": "-:3: OUTCOME_UNKNOWN: .* T2 may or may not have committed",
		"PUT k 1":                       "-:1: OUTCOME_UNKNOWN: .* the write may or may not have committed",
		"BEGIN\nLOCK k\nCOMMIT":         "-:2: UNAVAILABLE: .* T2 is rolled back",
	} {
		s := startServer(t, serverOptions{})
		ann, bob := s.terminal("ann"), s.terminal("bob")
		ann.expect("BEGIN; LOCK k", "ok$")
		go func() {
			for !strings.Contains(ann.run("WHY bob"), "waits") && t.Context().Err() == nil {
			}
			bob.pg.Conn().Close()
		}()
		_, stderr, code := pipe(t, bob, script, repl.ColourNever)
		checkMatch(t, script, stderr, want)
		if code != 1 {
			t.Errorf("%q: exit code %d", script, code)
		}
	}
}

// cutAtEndOfLine is a connection that is lost between the last result of a line and its ReadyForQuery.
type cutAtEndOfLine struct{ remote.Conn }

func (c cutAtEndOfLine) Exchange(request *remote.Request, receive func(*remote.Reply)) *remote.Loss {
	loss := c.Conn.Exchange(request, receive)
	if request.Kind == remote.Run {
		return &remote.Loss{WasSent: true}
	}
	return loss
}

func TestLossDoesNotBlameFinishedLine(t *testing.T) {
	s := startServer(t, serverOptions{})
	_, stderr, _ := pipe(t, cutAtEndOfLine{s.terminal("ann")}, "BEGIN; INCR a; COMMIT\nINCR a\n", repl.ColourNever)
	checkMatch(t, "a line that has committed", stderr, "(?s)lost after this line had run.*stopped after line 1")
	_, stderr, _ = pipe(t, cutAtEndOfLine{s.terminal("bob")}, "INCR a; COMMIT\n", repl.ColourNever)
	checkMatch(t, "a line that has failed", stderr, "stopped at line 1")
}

func TestTimeLimitStopsPipe(t *testing.T) {
	testsize.NeedFull(t)
	s := startServer(t, serverOptions{})
	// The participants ask for the outcome all the time, so the ADVANCE would take hours.
	s.terminal("ann").expect("BEGIN ON n2; PUT a 1; PUT y 1; KILL n2 AT votes.in; COMMIT", "OUTCOME_UNKNOWN")
	bob := s.terminal("bob")
	_, stderr, code := pipe(t, bob, "ADVANCE 80000h\nPUT z 1\n", repl.ColourNever)
	checkMatch(t, "the error", stderr, "(?s)-:1: LIMIT: the server has interrupted.*stopped at line 1")
	if code != 1 {
		t.Errorf("exit code %d", code)
	}
	bob.expect("GET z", "NIL$")
}

func TestTimeLimitWarnsPostgresClient(t *testing.T) {
	testsize.NeedFull(t)
	s := startServer(t, serverOptions{})
	s.terminal("ann").expect("BEGIN ON n2; PUT a 1; PUT y 1; KILL n2 AT votes.in; COMMIT", "OUTCOME_UNKNOWN")
	sql, notices := s.sql("bob")
	if err := sql.Exec(t.Context(), "ADVANCE 80000h").Close(); err != nil || len(notices) != 1 {
		t.Fatalf("%v, with %d notices", err, len(notices))
	}
	checkMatch(t, "the warning", <-notices, "the server has interrupted this statement")
}

func TestCancelStopsPipe(t *testing.T) {
	s := startServer(t, serverOptions{})
	ann, bob := s.terminal("ann"), s.terminal("bob")
	ann.expect("BEGIN; LOCK k", "ok$")
	cancelled := make(chan error)
	go func() {
		for !strings.Contains(ann.run("WHY bob"), "waits") && t.Context().Err() == nil {
		}
		cancelled <- bob.pg.CancelRequest(t.Context())
	}()
	_, stderr, code := pipe(t, bob, "BEGIN\nLOCK k\nPUT a 1\nCOMMIT\n", repl.ColourNever)
	if err := <-cancelled; err != nil || code != 1 || !strings.Contains(stderr, "stopped at line 2") {
		t.Errorf("%v, exit code %d: %s", err, code, stderr)
	}
	ann.expect("ROLLBACK; GET a", "NIL$")
}

// The statements that were typed during the wait arrive after the cancel.
func TestCancelByAnotherConnectionFailsRestOfTxn(t *testing.T) {
	s := startServer(t, serverOptions{})
	ann, bob := s.terminal("ann"), s.terminal("bob")
	ann.expect("SET mode pessimistic; BEGIN; LOCK a", "ok$")
	printed := bob.block("BEGIN; INCR a -10")
	bob.Interrupt()
	<-printed
	checkMatch(t, "the note", bob.send(remote.KeepFailed, "", nil), "T2 has failed, because another connection")
	bob.expect("INCR z 10", "^TXN_ABORTED")
	bob.expect("ROLLBACK; GET z", "NIL$")
}

func TestWaitForStepsNamesAnotherTerminal(t *testing.T) {
	s := startServer(t, serverOptions{})
	printed := s.terminal("ann").block("AUTO OFF; PUT a 1")
	s.terminal("bob").run("RUN")
	checkMatch(t, "the wait", <-printed, "every terminal and connection .* use another one.* committed")
}

func TestResetFailsRestOfTxn(t *testing.T) {
	s := startServer(t, serverOptions{})
	ann, bob, cat := s.terminal("ann"), s.terminal("bob"), s.terminal("cat")
	ann.expect("BEGIN; LOCK k", "ok$")
	printed := bob.block("BEGIN; LOCK k; PUT b 1")
	cat.expect("BEGIN; RESET; PUT c 1", "T3 was discarded .* committed")
	checkMatch(t, "the wait", <-printed, "TXN_ABORTED T2 has failed, because RESET .* skipped: PUT b 1$")
	ann.expect("PUT a 1", "^TXN_ABORTED T1 has failed")
	if ann.status.Txn != "T1" || !ann.status.Failed {
		t.Errorf("the prompt shows %+v", ann.status)
	}
	ann.expect("COMMIT", "^TXN_ABORTED T1 has changed nothing")
	bob.expect("ROLLBACK; SCAN", "^rolled back T2 has changed nothing c 1$")
}

func TestRefusals(t *testing.T) {
	ann := startServer(t, serverOptions{}).terminal("ann")
	for line, alternative := range map[string]string{
		"SELECT 1": "psql", "EXPLAIN SELECT 1": "psql", "bob: GET a": "another window", "USE bob": "another window",
		"GET a => 1": "conclave FILE", "BACK": "ROLLBACK", "LESSON": "conclave lesson", "SOURCE a.kv": "< FILE",
		"SAVE a.kv": "local prompt", "DIAGRAM TO a.svg": "prints here", "BACKUP a": "--backups", "CLUSTER NODES 5": "--nodes",
		"PREPARE p": "local prompt", "AFTER 1s KILL ann": "itself", "AFTER 1s BEGIN": "itself", "AFTER 1s COMMIT": "itself",
		"AFTER 1s LOCK k": "itself", "AFTER 1s bob: PUT a 1": "itself",
	} {
		ann.expect("PUT a 1; "+line, "^UNSUPPORTED .*"+alternative+".* nothing on this line was run$")
	}
	ann.expect("GET a", "^NIL$")
	ann.expect("SET dialect postgres; BEGIN; LOCK k; LOCKS; ROLLBACK", " n2 k T\\d+ ")
	ann.expect("SELEKT 1", "^SYNTAX [^;]*$")
	ann.expect("SET mode pessimistic", "^ok SET mode pessimistic this affects the later transactions of every terminal, but no SQL connection$")
}

func TestNamesAndFaults(t *testing.T) {
	conflict, _ := fault.Parse("conflict EVERY 1")
	s := startServer(t, serverOptions{database: database.Config{Faults: []fault.Fault{conflict}}})
	s.terminal("Ann")
	second := s.terminal("Ann")
	checkMatch(t, "the greeting", second.send(remote.Greet, "", nil), "this terminal is Ann_2 --fault and FAULT hit only SQL")
	second.expect("PUT a 1; RESET", "committed")
	s.terminal("")
	s.terminal("\x1b[2J")
	checkMatch(t, "the sessions", s.sessions(), "^main Ann Ann_2 term j$")
	checkMatch(t, "the report", s.stop(), "(?s)never fired.*no transaction of conclave connect")
}

func TestCheckCoversTerminals(t *testing.T) {
	s := startServer(t, serverOptions{database: database.Config{Check: true}})
	ann, bob := s.terminal("ann"), s.terminal("bob")
	ann.expect("PUT k 10; BEGIN READ COMMITTED; GET k", " 10$")
	bob.expect("BEGIN READ COMMITTED; GET k; PUT k 11; COMMIT", "committed")
	ann.expect("PUT k 12; COMMIT; CHECK SNAPSHOT", "ANOMALY")
	checkMatch(t, "the report", s.stop(),
		`(?s)FAILED in 3 transactions.*lost update.*T2 \(ann, READ COMMITTED\):.*PUT k 12.*or use BEGIN SNAPSHOT`)
}

func TestDataFolder(t *testing.T) {
	options := serverOptions{session: session.Config{Dir: t.TempDir()}}
	s := startServer(t, options)
	ann := s.terminal("ann")
	ann.expect("PUT b 1; BEGIN; PUT a 1; PUT z 1; COMMIT", "^ok T1 committed [^w]* ok ok committed @4 in two phases")
	ann.expect("RESET", "data folder")
	// This commit waits for a sync first.
	printed := ann.block("BREAK decision.logged; BEGIN; PUT a 2; PUT z 2; COMMIT")
	s.terminal("bob").run("BREAK CLEAR; RUN")
	checkMatch(t, "the commit", <-printed, "waiting at a BREAK.* committed")
	s.stop()
	startServer(t, options).terminal("ann").expect("SCAN", "^a 2 b 1 z 2$")
}

func TestMemoryBudget(t *testing.T) {
	budget := memory.NewBudget(4 << 20)
	s := startServer(t, serverOptions{database: database.Config{Memory: budget}})
	ann, bob := s.terminal("ann"), s.terminal("bob")
	put := "PUT k " + strings.Repeat("x", 20<<10)
	ann.run("BEGIN")
	bob.run("BEGIN")
	for range 30 {
		bob.expect(put, "^ok$")
	}
	got := "ok"
	for i := 0; i < 200 && got == "ok"; i++ {
		got = ann.run(put)
	}
	checkMatch(t, "the last PUT", got, "^LIMIT T1 has failed, because it has exceeded")
	ann.expect("PUT a 1", "^TXN_ABORTED")
	if budget.Used() == 0 {
		t.Error("the writes of an open transaction are not charged")
	}
	bob.hangUp()
	eventually(t, "the budget is free", func() bool { return budget.Used() == 0 })
}

// A PostgreSQL client has no transactions on keys.
func TestWriteOfKeysInBlock(t *testing.T) {
	s := startServer(t, serverOptions{})
	sql, notices := s.sql("ann")
	run := func(query string) error { return sql.Exec(t.Context(), query).Close() }
	if err := run("PUT k 1; BEGIN; GET k"); err != nil || len(notices) > 0 {
		t.Fatalf("%v, with %d notices", err, len(notices))
	}
	bob := s.terminal("bob")
	bob.expect("BEGIN; LOCK k", "ok$")
	done := make(chan error, 1)
	go func() { done <- run("PUT k 2") }()
	checkMatch(t, "the warning before the wait", <-notices, "commits by itself.*conclave connect")
	bob.run("ROLLBACK")
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	if err := run("GET k FOR UPDATE"); err == nil || !strings.Contains(err.Error(), "run outside") {
		t.Errorf("GET FOR UPDATE: %v", err)
	}
	_ = run("ROLLBACK") // the value below shows its effect
	bob.expect("GET k", "^2$")
}

func TestBoundParametersAreRefused(t *testing.T) {
	s := startServer(t, serverOptions{})
	sql, _ := s.sql("ann")
	const text = 25 // the OID
	for query, oids := range map[string][]uint32{
		"PUT bob $1": {text}, "PUT ann $1": nil, "PUT user:$1 5": {0}, "INCR bob $1": {text}, "GET $1": nil,
	} {
		err := sql.ExecParams(t.Context(), query, [][]byte{[]byte("5")}, oids, nil, nil).Read().Err
		if err == nil || !strings.Contains(err.Error(), "0A000") {
			t.Errorf("%s: %v", query, err)
		}
	}
	if err := sql.ExecParams(t.Context(), "PUT price $1", nil, nil, nil, nil).Read().Err; err != nil {
		t.Fatal(err)
	}
	s.terminal("bob").expect("SCAN", `^price "?\$1"?$`)
}
