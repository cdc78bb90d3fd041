package session

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/tooling"
	"conclave/repl/course/webpage"
	"conclave/repl/lang"
	"conclave/repl/result"
)

// These tests call what the prompt, the dashboard, the web page and the model checker use of the sessions.

// newAfter returns sessions that have run a script. A line may start with <control>, as in TestRules.
func newAfter(t *testing.T, script string) *Sessions {
	s := newOnEngine(t, Config{})
	for line := range strings.SplitSeq(script, "\n") {
		if rest, isControl := strings.CutPrefix(line, "<control> "); isControl {
			control(t, s, rest)
		} else {
			exec(t, s, line)
		}
	}
	return s
}

func TestSavedWorkCanBeContinued(t *testing.T) {
	for _, c := range []struct{ rule, script, setup, check string }{
		{rule: "help is no work", script: "HELP GET"},
		{rule: "a set-up is no work", script: "PUT a 1; EXERCISE 1"},
		{"a run keeps its cluster", "CLUSTER NODES 2; PUT a 1", "", "NODES => ROWS 2; GET a => 1"},
		{"a new cluster is work", "CLUSTER NODES 2", "", "NODES => ROWS 2"},
		{"a set-up is left out", "EXERCISE 1; INCR bob", "MSET bob 10 new 1", "SCAN => bob=11 new=1"},
		{"a closed exercise keeps its set-up", "EXERCISE 1; EXERCISE OFF", "", "GET bob => 10"},
		{"a statement that is being shown ends", "<control> AUTO OFF\nPUT z 1\n<control> STEP", "", "GET z => 1"},
		{"the user's AUTO OFF stays", "<control> AUTO OFF; AUTO ON\nAUTO OFF", "", "GET z => WAITING"},
		{"a crash point stays armed", "KILL n2 AT votes.in", "", "NODES => armed=votes.in; KILL CLEAR"},
	} {
		saved, err := newAfter(t, c.script).Tooling().SavedWork("f.kv")
		if err != nil || (saved == nil) != (c.check == "") {
			t.Errorf("%s: got %q, %v", c.rule, saved, err)
		} else if saved != nil {
			mustPass(t, newOnEngine(t, Config{ReadFile: files(saved).read}), c.setup+"\nSOURCE f.kv\n"+c.check)
		}
	}
}

// The web page restores the stored work by running it. BACK must then reach the earlier clusters as before.
func TestSavedWorkKeepsEarlierClusters(t *testing.T) {
	disk := files{"run.kv": "CLUSTER SITES Paris: x=1 | Delhi: y=2\nPUT x 5\nVOTE Delhi NO\n", "rows.csv": "key,value\nk,1\nl,2\n"}
	lines := []string{
		"SET isolation serializable", "PUT own 1", "IMPORT rows.csv", "SOURCE run.kv", "KILL Paris", "RESET",
		"a: CLUSTER NODES 2", "a: BEGIN; PUT a 1",
	}
	savedWork := func(s *Sessions) string {
		saved, err := s.Tooling().SavedWork("f.kv")
		if err != nil {
			t.Fatal(err)
		}
		return saved["f.kv"]
	}
	restore := func(work string) *Sessions {
		s, page := newOnEngine(t, Config{Policy: Prompt}), webpage.Page{StoredWork: work}
		for _, st := range page.TakeStoredWork() {
			s.Execute(st, Place{File: "-"})
		}
		return s
	}
	s := newOnEngine(t, Config{Policy: Prompt, ReadFile: disk.read})
	for _, line := range lines {
		exec(t, s, line)
		savedWork(s) // as the page does after each line
	}
	restored := restore(savedWork(s))
	if again := savedWork(restored); again != savedWork(s) {
		t.Errorf("the work is stored as\n%s\nand after a restore as\n%s", savedWork(s), again)
	}
	for numUndone := range s.journal.CountUndo(0) {
		for _, query := range []string{"BACK", "NODES", "SHOW isolation", "VERSIONS"} {
			got, want := exec(t, restored, query)[0], exec(t, s, query)[0]
			if got.Error != nil || fmt.Sprint(got.Rows) != fmt.Sprint(want.Rows) {
				t.Fatalf("after %d statements are undone, %s gives %v %v, want %v", numUndone, query, got.Rows, got.Error, want.Rows)
			}
		}
	}
}

func TestUnsteerLeavesThePlainRun(t *testing.T) {
	const setup = "c: COMMIT; a: BEGIN; LOCK x; PUT x 1"
	for _, line := range []string{"b: PUT x 2", "b: MSET k 1 x 2", "b: COMMIT"} {
		plain, stepped := newAfter(t, setup+"\n"+line), newAfter(t, setup)
		mark := stepped.Mark()
		control(t, stepped, "AUTO OFF")
		exec(t, stepped, line)
		control(t, stepped, "AUTO ON")
		stepped.Unsteer(mark)
		for _, next := range []string{"", "PUT y 1; BACK", "a: COMMIT"} {
			describe := func(s *Sessions) string {
				exec(t, s, next)
				return fmt.Sprintln(scriptOf(s), s.Pending(), s.clients.find("b").lastEntry, dumpState(t, s))
			}
			if diff := firstDiff(describe(stepped), describe(plain)); diff != "" {
				t.Errorf("%s, then %q: %s", line, next, diff)
			}
		}
	}
}

func TestDroppedJournalAllowsNoReturn(t *testing.T) {
	s := newAfter(t, "PUT a 1; SET journal 3")
	mark := s.Mark()
	exec(t, s, "PUT a 2; PUT a 3")
	s.Unsteer(mark)
	if s.Tooling().CanReturn() || s.Return(s.Mark()) == nil {
		t.Error("Return is available")
	}
	mustPass(t, s, "GET a => 3")
}

func TestDoneJournalsWithoutRunning(t *testing.T) {
	s := newOnEngine(t, Config{Policy: KeepGoing})
	exec(t, s, "AUTO OFF; PUT z 1; b: COMMIT")
	s.Done(parse(t, "\nb: RUN")[0], Place{File: "f.kv"}, func(*Result) {})
	last := s.Clients()[1].Last
	got := row(last.Statement, last.Line, s.Entered(), s.Stepping(), failures(s))
	if want := row("RUN", 2, 4, true, "-:1:NO_TXN"); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestBackInFileDoesNotCountTypedStatements(t *testing.T) {
	s := newAfter(t, "PUT a 1; PUT b 1")
	execInFile(t, s, "f.kv", "PUT c 1")
	exec(t, s, "PUT d 1; PUT e 1")
	execInFile(t, s, "f.kv", "BACK 2")
	mustPass(t, s, "SCAN => a=1")
}

func TestPlayingDescribesTheLatestSchedule(t *testing.T) {
	// The fields are Next, Running, IsOver, HasFailedByFault and Txns.
	for script, want := range map[string]string{
		"AUTO OFF; PLAY w1(A) r2(B)\nSTEP":                               "1 -1 false false [1]",
		"AUTO OFF; PLAY w1(A) r2(B)\nSTEP; STEP":                         "-1 1 false false [1 2]",
		"SET mode locking; PLAY w1(A) w2(A)\nAUTO OFF; PLAY r3(B)\nSTEP": "-1 1 false false [1 2 3]",
		"PLAY r1(A) r2(A) c1\nPLAY r3(A)":                                "-1 -1 true false [2 3]",
		"KILL n3; PLAY r1(z)":                                            "-1 -1 true true [1]",
		"KILL n3; PLAY r1(z) r2(A)":                                      "-1 -1 true false [1 2]",
		"PLAY w1(A) w2(A) c1 c2":                                         "-1 -1 true false [1 2]",
	} {
		v := newAfter(t, script).Tooling().Playing()
		if got := fmt.Sprint(v.Next, v.Running, v.IsOver, v.HasFailedByFault, slices.Sorted(slices.Values(v.Txns))); got != want {
			t.Errorf("%q: got %s, want %s", script, got, want)
		}
	}
}

// The model checker merges states with equal fingerprints. Each pair here would continue differently.
func TestFingerprintsTellStatesApart(t *testing.T) {
	for _, pair := range []struct{ script, first, second string }{
		{"b: BEGIN; LOCK %s; main: BEGIN PESSIMISTIC; MSET x 1 y 1", "x", "y"},
		{"PUT x %s; AUTO OFF; MGET x y z; STEP 4", "1", "2"},
		{"BEGIN; %s", "CREATE TABLE t (id INT PRIMARY KEY)", "GET t"},
		{"a: SAGA s; b: SAGA t; %s", "KILL b", "NODES"},
		{"WHEN v PREFIX a DO INCR x; WHEN w PREFIX b DO INCR y; %s", "KILL w", "NODES"},
		{"SET mode locking; b: BEGIN; LOCK a; LOCK %s; c: SAGA t; DO PUT a 1; main: SAGA s; DO PUT x 1 & PUT y 1", "x", "y"},
		{"WHEN w PREFIX a DO INCR x; PUT %s 1", "a", "b"},
	} {
		seen := map[string]bool{}
		for _, variant := range []string{pair.first, pair.second} {
			s := newAfter(t, fmt.Sprintf(pair.script, variant))
			background, _ := s.Business()
			seen[s.Progress(mainSession)+background] = true
		}
		if len(seen) != 2 {
			t.Errorf("%q: the fingerprints are equal", pair)
		}
	}
}

func TestSessionOfConnection(t *testing.T) {
	s := newAfter(t, "USE b ON n2; USE main; BEGIN; LOCK x; KILL n2")
	s.SetPolicy(KeepGoing)
	txn, err := s.Tooling().BeginTxn("b", engine.TxnOptions{})
	if err != nil {
		t.Fatal(err)
	}
	ticket := txn.Submit(engine.Op{Kind: engine.OpLock, Key: "x"})
	s.cluster.Settle(ticket)
	s.Tooling().SetWaiting("b", "UPDATE t", ticket)
	checkRule(t, s, nil, "TXNS => session=b coordinator=n3; WHY b\n+ UPDATE t")
	s.Tooling().SetWaiting("b", "", nil)
	s.Tooling().RemoveSession("b")
	mustPass(t, s, "ROLLBACK; AWAIT b")
	s.Tooling().EndTxn("b")
	s.Tooling().RemoveSession("b")
	s.Tooling().RemoveSession(mainSession)
	checkRule(t, s, nil, "TXNS => session=b; AWAIT b => NO_SUCH_SESSION\n+ Sessions: main.")
}

func TestPromptFollowsHaltedScript(t *testing.T) {
	s := newOnEngine(t, Config{Policy: Stop})
	exec(t, s, "a: GET x\nb: GTE x\na: COMMIT")
	s.Tooling().EndScript(tooling.UserFollows)
	s.Tooling().LeaveOut(parse(t, "GET a => 1; GET b"))
	const want = "at least 2 statements were not run. To go on, correct line 2."
	if got := strings.Join(s.Tooling().ScriptReport().Describe(true), ""); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	s.Tooling().TakeFailures()
	s.Tooling().ForgetScript()
	s.SetPolicy(Prompt)
	if len(exec(t, s, "COMMIT; GET a")) != 2 || s.Failures() != nil {
		t.Errorf("the prompt has halted, or has the failures %v", s.Failures())
	}
}

func TestFailuresAreTakenInOrder(t *testing.T) {
	s := newOnEngine(t, Config{Policy: KeepGoing})
	exec(t, s, "idle: COMMIT\nCOMMIT\nCOMMIT")
	if taken := s.Tooling().TakeFailures(); len(taken) > 0 {
		t.Errorf("%v is taken before the open error of line 1", taken)
	}
	exec(t, s, strings.Repeat("COMMIT\n", maxHeldFailures+1))
	if taken := s.Tooling().TakeFailures(); len(taken) != 2 || len(s.heldFailures) != maxHeldFailures {
		t.Errorf("%d failures are taken, and %d held", len(taken), len(s.heldFailures))
	}
	s.Tooling().EndScript(tooling.UserFollows)
	taken := s.Tooling().TakeFailures()
	if len(taken) != maxHeldFailures+2 || !slices.IsSortedFunc(taken, func(a, b Failure) int { return a.order - b.order }) {
		t.Errorf("%d failures are taken at the end, or they are out of order", len(taken))
	}
}

func TestOnlyFailedBeginWarnsOfAutocommit(t *testing.T) {
	for script, want := range map[string]bool{"KILL n2; BEGIN ON n2": true, "BEGIN; BEGIN": false, "COMMIT": false} {
		s := newOnEngine(t, Config{Policy: Stop})
		exec(t, s, script)
		s.Tooling().EndScript(tooling.UserFollows)
		got := strings.Join(s.Tooling().ScriptReport().Describe(true), "\n")
		if !strings.HasPrefix(got, "the rest of the input") || strings.Contains(got, "autocommit") != want {
			t.Errorf("%s: got %s", script, got)
		}
	}
}

func TestAmbiguousNameIsRefusedOnlyIfTyped(t *testing.T) {
	for _, c := range []struct {
		policy Policy
		file   string
		want   result.Status
	}{{Prompt, "-", Failed}, {Stop, "-", OK}, {Prompt, "f.kv", OK}} {
		st := parse(t, "b: SPLIT r1")[0]
		st.BareName.IsTyped = true
		r := newOnEngine(t, Config{Policy: c.policy}).Execute(st, Place{File: c.file})[0]
		if r.Status != c.want {
			t.Errorf("%+v: got %s", c, formatResult(r))
		}
	}
}

func TestAnalysesRefuseWhatTheyCannotRepeat(t *testing.T) {
	disk := files{
		"enlist.kv": "BEGIN\nAFTER 1s ENLIST a op", "clocks.kv": "NODES\nSET timestamps hlc", "invalid.kv": "GTE a",
	}
	s := newOnEngine(t, Config{
		ReadFile: disk.read, Lessons: course,
		Explore: func(lang.Explore, []byte, Config, func() bool) Explored { return Explored{} },
		Compare: func(Script, []string, Config, func() bool) (*result.Table, string) { return result.NewTable("a"), "" },
	})
	mustPass(t, s, "EXPLORE enlist.kv => UNSUPPORTED; COMPARE enlist.kv => UNSUPPORTED; COMPARE invalid.kv => SYNTAX\n"+
		"EXPLORE clocks.kv => UNSUPPORTED; COMPARE clocks.kv => EMPTY\n"+
		"SET isolation serializable; EXPLORE first; SET leader-lease 1s; EXPLORE first => UNSUPPORTED")
}

func TestDrainAndSettleEmitEveryResumedResult(t *testing.T) {
	for name, collect := range map[string]func(*Sessions, func(*Result)){
		"Settle": func(s *Sessions, emit func(*Result)) { s.Tooling().Settle(emit) },
		"Drain": func(s *Sessions, emit func(*Result)) {
			s.cluster.Run(0)
			s.Drain(emit)
		},
	} {
		s := newAfter(t, "AUTO OFF; a: GET x; b: GET y; c: COMMIT")
		s.cluster.SetAuto(true)
		var sessions []string
		collect(s, func(r *Result) { sessions = append(sessions, r.Session) })
		keepsResults := name == "Settle"
		got := row(sessions, s.Clients()[3].Last != nil, s.Pending() != nil)
		if want := row("[a b]", keepsResults, keepsResults); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}

func TestUnsteerRenumbersWaitsAndFailures(t *testing.T) {
	s := newOnEngine(t, Config{Policy: KeepGoing})
	exec(t, s, "BEGIN; LOCK x")
	mark := s.Mark()
	control(t, s, "AUTO OFF")
	exec(t, s, "a: COMMIT; COMMIT; COMMIT; b: PUT x 1; NODES")
	control(t, s, "AUTO ON")
	s.Unsteer(mark)
	b := s.clients.find("b")
	got := row(s.Failures()[0].entry, s.Failures()[1].entry, s.Pending()[0].entry, b.waiting().entry, b.last.WaitsFor == nil)
	if want := row(2, 3, 4, 5, true); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	exec(t, s, "SET journal off; NODES")
	if entry := b.waiting().entry; entry != -1 {
		t.Errorf("without a journal, a wait has the entry %d", entry)
	}
}

func TestUnsteerIgnoresTheMarkOfAnotherJournal(t *testing.T) {
	for _, detour := range []string{"BACK 3", "SET journal off; SET journal on; RESET; NODES; NODES; NODES"} {
		s := newAfter(t, "PUT a 1; PUT a 2; PUT a 3")
		mark := s.Mark()
		exec(t, s, detour)
		control(t, s, "AUTO OFF")
		want := s.Entered()
		if s.Unsteer(mark); s.Entered() != want {
			t.Errorf("%s: %d of %d entries are left", detour, s.Entered(), want)
		}
	}
}

func TestStepsOfAnInterfaceDoNotFillTheJournal(t *testing.T) {
	if !newAfter(t, "SET journal 2; PUT a 1\n<control> AUTO OFF; STEP; AUTO ON").Tooling().CanReturn() {
		t.Error("the journal was dropped")
	}
}

func TestScriptHaltsOnlyBeforeAStatementOfTheFailedSession(t *testing.T) {
	for _, c := range []struct {
		policy     Policy
		past, next string
		want       bool
	}{
		{Stop, "a: COMMIT", "a: GET x", true},
		{Stop, "a: COMMIT", "GET x", false},
		{Stop, "COMMIT", "new: GET x", false},
		{Stop, "COMMIT", "EXPECT NO_TXN", false},
		{Stop, "GET x => 1", "a: SAY x", true},
		{KeepGoing, "COMMIT", "GET x", false},
		{Prompt, "COMMIT", "GET x", false},
	} {
		s := newOnEngine(t, Config{Policy: Stop})
		exec(t, s, c.past)
		s.SetPolicy(c.policy)
		if got := s.Tooling().HaltsBefore(parse(t, c.next)[0]); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
		if s.SetPolicy(KeepGoing); s.Halted() || s.Tooling().ScriptReport().Describe(true) != nil {
			t.Errorf("%+v: the script does not resume", c)
		}
	}
}

func TestAdviceSpellsOutOnlyAShortStatementThatTakesAnExpectation(t *testing.T) {
	for statement, want := range map[string]string{
		"GET a":                           "in line 3, write GET a => ERROR IO",
		"GET " + strings.Repeat("a", 200): "add => ERROR IO at the end of the statement that starts in line 3",
		"SAY a":                           "To go on after a failure",
	} {
		got := strings.Join(stopAdvice(Failure{Line: 3, Code: "IO", statement: statement}, 1, false, "use --keep-going"), "\n")
		if !strings.Contains(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestPageDecidesWhetherWorkIsReplaced(t *testing.T) {
	s := newOnEngine(t, Config{Screen: true, Lessons: course})
	inExercise := newAfter(t, "EXERCISE 1")
	var calls []any
	webpage.Current = &webpage.Page{
		SwitchExercise: func(name string) { calls = append(calls, name != "") },
		StartLesson: func(name string, isTyped bool) bool {
			calls = append(calls, name, isTyped)
			return name == "2"
		},
	}
	defer func() { webpage.Current = nil }()
	mustPass(t, s, "PUT a 7; EXERCISE 1 => IO; EXERCISE OFF; LESSON 1 => IO; GET a => 7; LESSON 2; GET a => NIL")
	mustPass(t, inExercise, "EXERCISE OFF => IO; RESET => LIMIT")
	if got, want := fmt.Sprint(calls), "[true 1 true 2 true false]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
