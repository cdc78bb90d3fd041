package fault

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"conclave/sql/types"
	"conclave/util/testutil/fuzzseed"
)

// command runs a command, and returns its rows, its SQLSTATE, or "other" if it is no Command.
func (h *harness) command(text string) string {
	cmd, err := ParseCommand(text)
	var rows [][]string
	if cmd != nil {
		rows, err = h.Run(cmd)
	}
	if err != nil {
		return err.State
	} else if cmd == nil {
		return "other"
	}
	return fmt.Sprint(rows)
}

func wantParts(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if absent, isAbsent := strings.CutPrefix(part, "!"); strings.Contains(text, absent) == isAbsent {
			t.Errorf("want %q in:\n%.2000s", part, text)
		}
	}
}

func TestCommands(t *testing.T) {
	h := newHarness(t, "conflict")
	for text, want := range map[string]string{
		"FAULT 'conflict 5%'": "armed: conflict 5%", "FAULT crash 100%": "armed: crash 100%",
		"FAULT clear": "no fault is armed", "FAULTS": "[]", "HELP FAULT": "[FAULT CLEAR ",
		"help faults": "[FAULT CLEAR ", "HELP": "other", "HELP KILL": "other", "WHY fault": "other",
		"HELP FAULT 'x'": "other", "FAULT": "42601", "FAULT flood": "42601", "FAULTS x": "42601",
		"FAULTS 'x'": "42601", "FAULTS x 'x'": "42601", "FAULT CLEAR 'x'": "42601",
		"FAULT 'conflict' 'x'": "42601", "FAULT 'conflict": "42601", "FAULT crash 101%": "42601",
		"FAULT MATCHING 'x'":                     "42601",
		"FAULT crash EVERY 99999999999999999999": "42601", "FAULT crash MATCHING x 'x'": "42601",
	} {
		wantParts(t, h.command(text), want)
	}
	h.Injector = NewInjector(Config{HasNoCluster: true})
	wantParts(t, h.command("FAULT crash"), "0A000")
	for range maxArmed {
		wantParts(t, h.command("FAULT conflict"), "armed")
	}
	wantParts(t, h.command("FAULT conflict"), "54000")
}

func TestContainsTextInAnyCase(t *testing.T) {
	for _, test := range []struct {
		text, statement string
		want            Kind
	}{
		{"update a", "UPDATE a", Conflict}, {"update ab", "UPDATE a", None},
		{"über", "UPDATE ÜBER", Conflict}, {"ab", "UPDATE aaab", Conflict},
		{"a  set", "UPDATE a\r\n\tSET", Conflict}, {"a set", "UPDATE aset", None},
		{" a ", "UPDATE  x\na\nSET", Conflict}, {" a ", "UPDATE   ab   ", None},
		{"ü set", "UPDATE Ü\n SET", Conflict}, {"a set", "UPDATE a     ", None},
		{"update a set", `UPDATE "a" SET`, Conflict}, {`update "a"`, "UPDATE a", Conflict},
	} {
		h := newHarness(t, "conflict MATCHING '"+test.text+"'")
		if got, _ := h.run(test.statement); got != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}

func TestWhichFaultHits(t *testing.T) {
	h := newHarness(t, "crash") // the harness allows no crash
	h.command("FAULT conflict")
	h.command("FAULT unknown-aborted")
	for _, want := range []Kind{Conflict, UnknownAborted, None} {
		if got, _ := h.run("UPDATE a"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	txn := h.begin()
	txn.Log(Statement{Text: "UPDATE b", Effect: Write, Rows: 1})
	if kind := txn.AtCommit(true); kind != Crash || !kind.Commits() {
		t.Errorf("got %q", kind)
	}
	txn.End(Committed)
	wantParts(t, h.command("FAULTS"), "UPDATE a] [T4 crash committed UPDATE b]]")
	wantParts(t, h.Report().Totals, "2 commits, 2 aborts, 3 faults")
	wantParts(t, Conflict.ClientError().Detail, "injected")

	// A commit that fails by itself has not been hit.
	for fault, fail := range map[string]func(*Txn){
		"conflict": (*Txn).Withdraw, "unknown-committed": func(*Txn) {},
	} {
		h := newHarness(t, fault)
		txn := h.begin()
		txn.Log(Statement{Text: "UPDATE b", Effect: Write, Rows: 1})
		txn.AtCommit(false)
		fail(txn)
		txn.End(Aborted)
		wantParts(t, fmt.Sprint(h.Report()), "1 abort, 0 faults", "a real error came first")
	}
}

func TestExposure(t *testing.T) {
	for _, test := range []struct {
		fault, script string
		want          Exposure
	}{
		{"conflict", "a", Exposure{AtCommit: true, InReads: true}},
		{"deadlock", "a", Exposure{AtStatement: true, InReads: true}},
		{"conflict MATCHING 'b'", "a", Exposure{}},
		{"conflict MATCHING 'b'", "B a", Exposure{AtCommit: true, InReads: true}},
	} {
		h, got, both := newHarness(t, test.fault), Exposure{}, Exposure{true, true, true}
		for text := range strings.FieldsSeq(test.script) {
			h.Expose(&got, text)
			h.Expose(&both, text)
		}
		if got != test.want || both != (Exposure{true, true, true}) {
			t.Errorf("%+v: got %+v and %+v", test, got, both)
		}
	}
}

// A proxy asks its server whether a function has written, if a fault or the report depends on that.
func TestWritesOfFunctions(t *testing.T) {
	for _, effect := range []Effect{Call, Insert, Write} {
		h := newHarness(t, "unknown-committed")
		for _, want := range []Kind{UnknownCommitted, None} { // the second is the retry
			txn, exposure := h.begin(), Exposure{}
			txn.Log(Statement{Text: "SELECT 1"})
			txn.Log(Statement{Text: "SELECT pay()", Effect: effect})
			h.Expose(&exposure, "")
			if !exposure.AtCommit || exposure.InReads != (want != None) ||
				!txn.NeedsWriteCheck(true) || txn.NeedsWriteCheck(false) {
				t.Error("only the commit depends on the write")
			}
			txn.MarkWritten()
			if txn.NeedsWriteCheck(true) || txn.AtCommit(false) != want {
				t.Errorf("want %q, and no second check", want)
			}
			txn.End(Committed)
		}
		wantParts(t, h.command("FAULTS"), "committed SELECT pay()]")
		wantParts(t, h.LostAnswers(), "T1 committed", "T2 looks like its retry")
		h.now = h.now.Add(retryWindow + 1)
		if h.begin().NeedsWriteCheck(true) || h.Now() != (Moment{}) {
			t.Error("nothing depends on a write after the window")
		}
	}
	txn := newHarness(t, "deadlock").begin()
	txn.Log(Statement{Text: "SELECT 1"})
	if txn.MarkWritten(); txn.AtStatement() != Deadlock {
		t.Error("the write is not hit")
	}
}

func TestSavepointsOfTheLog(t *testing.T) {
	txn := newHarness(t, "conflict").begin()
	txn.Savepoint("a")
	txn.Log(Statement{Text: "UPDATE t", Effect: Write, Rows: 1})
	txn.Savepoint("b")
	txn.Savepoint("a")
	txn.Release("a")
	txn.Release("unknown")
	txn.RollbackTo("unknown")
	txn.RollbackTo("a")
	had := txn.HasSavepoints()
	if txn.Release("a"); !had || txn.HasSavepoints() || txn.AtCommit(false) != None {
		t.Error("the savepoints or the write remain")
	}
	wantParts(t, txn.Listing(), "SAVEPOINT b\n", "RELEASE a\n", "ROLLBACK TO a\n", "!more")
}

func TestListingIsBounded(t *testing.T) {
	x := func(n int) string { return strings.Repeat("x", n) }
	h := newHarness(t, "conflict")
	txn := h.begin()
	for _, st := range []Statement{
		{Text: ""}, {Text: "a" + x(399)}, {Text: "b" + x(399) + "c"},
		{Text: "d", Args: []types.Value{types.OfText(x(80)), types.OfText(x(81))}},
		{Text: "e", Args: make([]types.Value, 21)},
	} {
		txn.Log(st)
	}
	finish(txn, strings.Repeat("SELECT 1; ", 26)+"SELECT FOR SHARE; UPDATE first; UPDATE second")
	wantParts(t, txn.Listing(), "(app):\n    a"+x(399)+"\n", "b"+x(196)+" ... "+x(196)+"c\n",
		"d  -- $1 = '"+x(80)+"', $2 = '"+x(80)+"...'\n", "$20 = NULL\n", "!SHARE",
		"UPDATE first\n    and 2 more statements\n")
	if !txn.HasLockingRead() || Abbreviate("ab", 2) != "ab" {
		t.Error("the locking read is forgotten, or a text of the full length is cut")
	}
}

func TestListingClosesLineComments(t *testing.T) {
	txn := newHarness(t, "conflict").begin()
	txn.Log(Statement{Text: "-- name: Pay\nUPDATE t -- why\n  SET s = '--\n' -- end"})
	wantParts(t, txn.Listing(), "  /* name: Pay */ UPDATE t /* why */ SET s = '-- ' -- end\n")
}

func TestHistoryIsBounded(t *testing.T) {
	h := &harness{Injector: NewInjector(Config{History: 2})}
	for range 5 {
		h.begin()
	}
	if all := h.History(); all.Find(2) != nil || all.Find(3).ID != 3 || all.Find(6) != nil {
		t.Errorf("the history has %d transactions", len(all))
	}
	if h.Reset(); len(h.History()) > 0 {
		t.Error("the history survives Reset")
	}
	h = newHarness(t, "conflict EVERY 1")
	for range maxListed + 1 {
		h.run("UPDATE a")
	}
	wantParts(t, h.command("FAULTS"), "[[T2 ", "[T10001 ")
}

func TestValuesThatAreNewAtEachAttempt(t *testing.T) {
	long, now := strings.Repeat("x", maxWholeSize), time.Now()
	for values, isRenewed := range map[[2]string]bool{
		{"a", "b"}:                                                           false,
		{long + "a", long + "a"}:                                             true,
		{long + "a" + long, long + "b" + long}:                               false,
		{"2026-01-02 03:04", "2026-01-02 03:05"}:                             true,
		{"2026-01-02 03:04", "2026-02-01 03:04"}:                             false,
		{fmt.Sprint(now.UnixMilli()), fmt.Sprint(now.UnixMilli() + 7)}:       true,
		{fmt.Sprint(now.Unix(), ".25"), fmt.Sprint(now.Unix()+1, ".123456")}: true,
		{"4155550123", "4155550124"}:                                         false,
		{"9780131103627", "9781449373320"}:                                   false,
		{"100000000", "99999970"}:                                            false,
		{"0.8444218515250481", "0.420571580830845"}:                          true,
		{"pay-3fa85f64", "pay-c1d20b7e"}:                                     true,
		{"Drmhze6EPcv0fN_81Bj-nA", "x-7Qk2LmZp9TtYwVb3Ns_g"}:                 true,
		{"customer-import-row-0001", "customer-import-row-0002"}:             false,
		{"the-first-post-of-today", "another-post-of-the-day"}:               false,
		{"alice1990@example.org", "bobby1985@example.org"}:                   false,
	} {
		h := newHarness(t, "unknown-committed")
		for _, v := range values {
			h.run("INSERT INTO t VALUES ($1)", types.OfText(v))
		}
		if got := h.LostAnswers(); strings.Contains(got, "looks like its retry") != isRenewed {
			t.Errorf("%.30q: got %q", values, got)
		}
	}
}

func TestRetryWithNewSerials(t *testing.T) {
	for _, test := range []struct {
		source, first, second string // source returns 1, and in the second transaction 2
		isRepeated            bool
	}{
		{"INSERT", "(1, 1)", "(2, 1)", true},
		{"INSERT", `('{"order": 1}')`, `('{"order": 2}')`, true},
		{"SELECT NEXTVAL ('s')", "(1, 7)", "(2, 7)", true},
		{"INSERT", "(1, 7)", "(2, 8)", false},
		{"INSERT", "(2)", "(1)", false},
		{"INSERT", "(1.05)", "(2.5)", false},
		{"INSERT", "(01)", "(02)", false},
		{"SELECT value FROM jobs", "(1)", "(2)", false},
	} {
		h := newHarness(t, "unknown-committed")
		effect := map[string]Effect{"INSERT": Insert}[test.source]
		for i, values := range []string{test.first, test.second} {
			txn, rows := h.begin(), []types.Row{{types.OfInt(int64(i + 1))}}
			txn.Log(Statement{
				Text: test.source, Effect: effect, Rows: 1, Serials: Serials(test.source, effect, rows),
			})
			finish(txn, "INSERT INTO lines VALUES "+values)
		}
		if strings.Contains(h.LostAnswers(), "--ignore lines") != test.isRepeated {
			t.Errorf("%+v: got %q", test, h.LostAnswers())
		}
	}
}

// With several clients, another request can come between a commit and its retry.
func TestRetryAfterAnotherRequest(t *testing.T) {
	const debit, key = "UPDATE a SET n = n - 30 WHERE id = 1", "INSERT INTO keys VALUES ($1)"
	for _, keys := range [][2]string{{"3fa85f64", "c1d20b7e"}, {"order-1", "order-2"}} {
		for _, script := range []string{debit + "; " + key, key + "; " + debit} {
			h := newHarness(t, "unknown-committed")
			h.run(script, types.OfText(keys[0]))
			h.run(script, types.OfText(keys[1]))
			isSuspected := keys[0] == "3fa85f64" || strings.HasPrefix(script, debit)
			if got := h.LostAnswers(); strings.Contains(got, "possible duplicate") != isSuspected {
				t.Errorf("%s with %s, before the retry: %s", script, keys, got)
			}
			retry := h.begin()
			if strings.HasPrefix(script, debit) {
				retry.Log(Statement{Text: debit, Effect: Write, Rows: 1})
			}
			retry.LogFailure(Statement{Text: key, Args: []types.Value{types.OfText(keys[0])}}, "23505")
			retry.End(Aborted)
			if got := h.LostAnswers(); !strings.Contains(got, "T3 looks like its retry. Its statements show no") {
				t.Errorf("%s with %s: %s", script, keys, got)
			}
		}
	}
}

// FuzzDuplicates sends any text as an attempt and as its retry.
func FuzzDuplicates(tf *testing.F) {
	f := fuzzseed.New(tf)
	for _, text := range []string{
		"UPDATE", "UPDATE . SET (", "UPDATE t SET () = (), = , a WHERE ()", "INSERT ) ) SET .a = .a", "COPY",
		"EXECUTE q ((1), , $1)", "WITH a AS (UPDATE t SET (a, b) = (SELECT 1)) DELETE", "UPDATE t SET a = $0 + $9",
	} {
		f.Add(text, "UPDATE t SET a = a + $2")
	}
	f.Fuzz(func(t *testing.T, text, prepared string) {
		h := newHarness(t, "unknown-committed 100%")
		for _, prepared := range []*string{nil, nil, &prepared, &prepared} {
			txn := h.begin()
			txn.Log(Statement{Text: text, Prepared: prepared, Args: []types.Value{{}}, Effect: Write, Rows: 1})
			txn.AtCommit(false)
			txn.End(Committed)
		}
		h.Report()
	})
}

// A later ambiguous commit opens a window again, but not that of an earlier one.
func TestWindowsOfSeveralCommits(t *testing.T) {
	for name, between := range map[string]func(*harness){
		"time":  func(h *harness) { h.now = h.now.Add(retryWindow + time.Nanosecond) },
		"RESET": func(h *harness) { h.Reset(); h.command("FAULT CLEAR") },
		"DROP":  func(h *harness) { h.begin().Log(Statement{Text: "DROP TABLE t", Effect: DDL}) },
		"":      func(*harness) {},
	} {
		h := newHarness(t, "unknown-committed")
		h.run("INSERT a")
		between(h)
		early := h.begin()
		h.command("FAULT unknown-committed")
		h.run("INSERT b")
		finish(early, "INSERT b")
		other := h.begin()
		other.Database = "other"
		finish(other, "INSERT b")
		h.run("INSERT a")
		h.run("INSERT a")
		want := map[string]int{"": 1}[name]
		if got := strings.Count(h.LostAnswers(), "looks like"); got != want {
			t.Errorf("%s: %d duplicates, want %d", name, got, want)
		}
	}
}

func TestUnknownOutcomesAreResolved(t *testing.T) {
	for _, test := range []struct {
		text          string
		first, second Outcome
		want          string
	}{
		{"INSERT", Committed, Committed, "{2 commits, 0 aborts, 0 faults\n \npossible duplicate"},
		{"INSERT", Aborted, Committed, "{1 commit, 1 abort, 0 faults\n \nT2 committed"},
		{"INSERT", Committed, Aborted, "{1 commit, 1 abort, 0 faults\n \nT1 committed"},
		{"COPY t FROM STDIN", Committed, Committed, "show no certain repetition"},
	} {
		h := &harness{Injector: NewInjector(Config{})}
		h.duplicates.now = func() time.Time { return time.Unix(1, 0) }
		for range 2 {
			txn := h.begin()
			txn.Log(Statement{Text: test.text, Effect: Insert, Rows: 1})
			txn.End(Unknown)
		}
		if h.Resolve(func(uint64) Outcome { return Unknown }) ||
			!h.Resolve(func(id uint64) Outcome { return []Outcome{test.first, test.second}[id-1] }) {
			t.Error("Resolve misreports whether all outcomes are known")
		}
		wantParts(t, fmt.Sprint(h.Report()), test.want)
	}
}

func TestReportIsBounded(t *testing.T) {
	for n, want := range map[int][]string{
		5: {"and 2 more possible duplicates", "!more fault"},
		7: {"and 4 more possible duplicates", "and 2 more faults that never", "!EVERY 105"},
	} {
		h := &harness{Injector: NewInjector(Config{})}
		for i := range n {
			h.command("FAULT unknown-committed")
			h.run(fmt.Sprint("INSERT ", i))
			h.run(fmt.Sprint("INSERT ", i))
			h.command(fmt.Sprint("FAULT conflict EVERY ", 100+i))
			h.command(fmt.Sprint("FAULT conflict EVERY ", 100+i)) // counts once
		}
		wantParts(t, h.Report().Warnings, append(want, "T6 looks", "!T7", "EVERY 104 never")...)
	}
	h := newHarness(t, "conflict EVERY 9")
	for range 4 {
		h.run("UPDATE a")
		h.run("UPDATE b; ROLLBACK")
	}
	wantParts(t, h.Report().Warnings, "4 transactions changed rows and then", "T6: ", "!T8")
	h.run("UPDATE a")
	wantParts(t, h.Report().Warnings, "only 5 transactions")
}

func TestReasonsThatDoNotApply(t *testing.T) {
	h := newHarness(t, "conflict")
	wantParts(t, h.Report().Warnings, "No transaction ran")
	h.run("CALL p()")
	h.run("SELECT 1; ROLLBACK")
	wantParts(t, h.Report().Warnings, "No transaction changed rows")
	txn := h.begin()
	txn.Savepoint("s")
	txn.Log(Statement{Text: "UPDATE a", Effect: Write, Rows: 1})
	txn.RollbackTo("s")
	finish(txn, "SELECT 1")
	wantParts(t, h.Report().Warnings, "1 transaction changed rows and then rolled back")

	h = newHarness(t, "deadlock EVERY 2")
	h.run("CALL p(); ROLLBACK")
	wantParts(t, h.Report().Warnings, "No transaction changed rows")
	h.run("UPDATE a; ROLLBACK")
	wantParts(t, h.Report().Warnings, "only 1 transaction")
	h.command("FAULT CLEAR")
	h.command("FAULT deadlock EVERY 2") // it shares the counts of the first
	h.run("UPDATE a")
	wantParts(t, h.Report().Warnings, "only 2 transactions")

	h = newHarness(t, "conflict")
	h.command("FAULT unknown-aborted")
	h.run("UPDATE a")
	wantParts(t, h.Report().Warnings, "Another fault or a real error came first")
}

// An attempt whose outcome was unknown, and that has aborted, must not hide the retry after it.
func TestAbortedAttemptWithUnknownOutcomeIsNoRetry(t *testing.T) {
	const insert = "INSERT INTO a VALUES (1)"
	h := newHarness(t, "unknown-committed")
	h.run(insert)
	unknown := h.begin()
	unknown.Log(Statement{Text: insert, Effect: Insert, Rows: 1})
	unknown.End(Unknown)
	h.run(insert)
	h.Resolve(func(uint64) Outcome { return Aborted })
	wantParts(t, h.LostAnswers(), "possible duplicate: T1 committed", "T3 looks like its retry", "!T2")
}

func TestEachLostAnswerIsReported(t *testing.T) {
	h := newHarness(t, "unknown-committed")
	h.run("UPDATE a SET n = 1")
	h.run("UPDATE a SET n = 1")
	h.ambiguous("INSERT INTO b VALUES (1)")
	h.ambiguous("INSERT INTO c VALUES (1)")
	h.run("INSERT INTO c VALUES (1)")
	h.ambiguous("INSERT INTO d VALUES (1)")
	wantParts(t, h.Report().Warnings, "possible duplicate: T4", `
T1 committed, but its client did not learn the outcome.
  T1: UPDATE a SET n = 1
  T2 looks like its retry. Its statements show no certain repetition.
T3 committed, but its client did not learn the outcome.
  T3: INSERT INTO b VALUES (1)
  No retry was recognized.
and 1 more commit with a lost answer, and no certain repetition
The rows were not checked: assert on them, or run conclave race --only faults.
`)
	if h.Reset(); h.LostAnswers() != "" {
		t.Errorf("after Reset: %s", h.LostAnswers())
	}
}

func TestPercentageFiresAtLast(t *testing.T) {
	f, _ := Parse("conflict 10%")
	numForced := 0
	for seed := range uint64(50) {
		h := &harness{Injector: NewInjector(Config{Faults: []Fault{f}, Seed: seed})}
		random, hasFired := rand.New(rand.NewPCG(seed, 0)), false
		for n := 1; n <= 100; n++ {
			isDrawn, isForced := random.Float64() < 0.1, n == 21 && !hasFired
			kind, _ := h.run("UPDATE a")
			if (kind == Conflict) != (isDrawn || isForced) {
				t.Fatalf("seed %d: transaction %d gets %q", seed, n, kind)
			}
			hasFired = hasFired || kind == Conflict
			if isForced {
				numForced++
			}
		}
	}
	if numForced == 0 {
		t.Error("no seed misses 20 transactions")
	}
}

func TestReportPrefersDifferentStatements(t *testing.T) {
	for _, isRepeated := range []bool{false, true} {
		h := newHarness(t, "crash")
		for i := range 3 {
			insert := fmt.Sprintf("INSERT INTO a VALUES (%d)", i)
			h.ambiguous(insert)
			if isRepeated {
				h.run(insert)
			}
		}
		h.ambiguous("UPDATE b SET n = 1")
		wantParts(t, h.LostAnswers(), "VALUES (0)", "VALUES (1)", "!VALUES (2)", "UPDATE b", "and 1 more ")
	}
}

func TestReportShowsTheWritesOfALostAnswer(t *testing.T) {
	h := newHarness(t, "crash")
	h.ambiguous("INSERT INTO a VALUES (1); SELECT 1; UPDATE b SET n = 1")
	wantParts(t, h.LostAnswers(), "  T1: INSERT INTO a VALUES (1)\n  T1: UPDATE b SET n = 1\n  No retry")

	inserts := strings.Repeat("INSERT INTO c VALUES (1); ", 20)
	h.ambiguous(inserts + "UPDATE d SET n = 1; " + inserts + "SELECT 1")
	wantParts(t, h.LostAnswers(), "  T2: UPDATE d SET n = 1\n  and 36 more writes\n")

	h.command("FAULT unknown-committed")
	txn := h.begin()
	txn.Savepoint("s")
	txn.Log(Statement{Text: "UPDATE undone", Effect: Write, Rows: 1})
	txn.RollbackTo("s")
	finish(txn, "UPDATE kept")
	wantParts(t, h.LostAnswers(), "T3: UPDATE kept\n  No retry", "!undone")
}
