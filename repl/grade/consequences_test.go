package grade

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"testing"

	"conclave/repl/course/webpage"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// wantScore checks the grade of an answer as a file, in SCORE after it was typed, and in the file that SAVE then writes.
func wantScore(t *testing.T, r *Rubric, answer string, want float64) {
	t.Helper()
	if got := gradeText(t, r, t.TempDir(), answer); got.Score != want {
		t.Errorf("%s\nwant %v: %+v", answer, want, got)
	}
	var saved string
	sess, err := r.Open(saving(&saved))
	if err != nil {
		t.Fatal(err)
	}
	typist := attempt{sess: sess, lastError: map[string]int{}, result: Result{File: "-"}}
	typist.runSubmission([]byte(answer))
	score := typeAtPrompt(t, sess, "SAVE mine.kv; SCORE")
	if score.Error != nil {
		t.Fatalf("%s\nSCORE: %v", answer, score.Error)
	}
	if got := score.Rows.Values(len(r.Tasks))[0]; got != formatPoints(want) {
		t.Errorf("%s\nSCORE gives %s, want %v: %s\n%s", answer, got, want, score.Text, saved)
	}
	if got := gradeText(t, r, t.TempDir(), saved); got.Score != want {
		t.Errorf("%s\nwant %v: %+v", saved, want, got)
	}
}

// taskCase is a rubric with one task, and an answer that must pass it.
type taskCase struct{ name, setup, answer, task string }

func wantPasses(t *testing.T, cases []taskCase) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			wantScore(t, parse(t, c.setup+"\n"+taskHeader+c.task), c.answer, 1)
		})
	}
}

const transferOnN3 = "MSET bob 10 joe 2\nalice: BEGIN ON n3; PUT bob 3; PUT joe 9"

func TestEventsIncludeConsequences(t *testing.T) {
	const (
		sites     = "CLUSTER SITES Bank: | P: A=100 | Q: B=100\nSET protocol basic\nBEGIN ON Bank; PUT A 90; PUT B 110"
		applied   = "\nSCAN => A=90 B=110\nEVENT op=decision.applied node=Q txn=$t\nEVENT op=write txn=$t key=A value=90 outcome=committed"
		crash     = "KILL Bank AT decision.sent.first; COMMIT"
		committed = "\nGET bob => 3\nEVENT op=write txn=$t key=bob value=3 outcome=committed\nEVENT op=commit txn=$t at=$c" +
			"\nNO EVENT op=commit txn=$t after=$c"
		saga = "SAGA s TIMEOUT 1s; DO INCR bob 1 UNDO INCR bob -1"
	)
	wantPasses(t, []taskCase{
		{"time", sites, crash, "NO EVENT op=decision.applied node=Q\nADVANCE 1s" + applied},
		{"recovery", sites, crash, "RECOVER ALL" + applied},
		{"order", transferOnN3, "KILL n3 AT decision.logged; alice: COMMIT", "EVENT op=crash at=$crash\nRECOVER n3" +
			committed + "\nEVENT op=decision.applied txn=$t after=$crash after=$c"},
		{"breakpoint", transferOnN3, "BREAK decision.logged; alice: COMMIT",
			committed + "\nEVENT op=commit txn=$t statement=COMMIT"},
		{"one phase", "", "KILL n1 AT onephase.logged; BEGIN ON n2; PUT bob 3; COMMIT", "RECOVER ALL; ADVANCE 1s" + committed},
		{"dead client", transferOnN3, "BREAK decision.logged; alice: COMMIT\nKILL alice", committed},
		{"expiry", "PUT bob 1", saga, "NO EVENT op=write value=1 mode=saga\nmain: GET bob => 2\nADVANCE 2s\n" +
			"EVENT op=write key=bob value=1 mode=saga outcome=committed\nEVENT op=read key=bob value=2 mode=saga\n" +
			"NO EVENT op=read key=bob statement=GET"},
		{"cancel", "PUT bob 1", saga + "; SAGA CANCEL", "EVENT op=write key=bob value=1 mode=saga"},
		{"failed step", "PUT bob 1", saga + "; DO CPUT bob 7 8", "EVENT op=write key=bob value=1 mode=saga"},
		{"service", "", "WHEN s PREFIX in/ DO PUT out {value}",
			"PUT in/1 7\nEVENT op=write key=out value=7 session=s outcome=committed\nNO EVENT op=write key=in/1"},
		{"election", "CLUSTER REPLICAS 3\nPUT bob 1", "KILL n1", "HEAL; ADVANCE 5s\nEVENT op=elected\nEVENT message=ELECT"},
		{"long wait", transferOnN3, "KILL n3 AT decision.logged; alice: COMMIT",
			"ADVANCE 20m\nNO EVENT op=decision.applied session=alice"},
	})
}

func TestEventsExcludeTheRubric(t *testing.T) {
	const (
		staysOpen = "\nNO EVENT op=rollback | op=abort | outcome=aborted | message=RELEASE | message=ABORT | message=WITHDRAW"
		prepared  = "BEGIN; PUT a 1; PREPARE p"
	)
	wantPasses(t, []taskCase{
		{"recover", "", "KILL n1", "RECOVER ALL; ADVANCE 1s\nNO EVENT op=recover* | op=append | statement=RECOVER"},
		{"heal", "", "PARTITION n1; DROP n2 n3; DISK n2 FULL", "HEAL\nNO EVENT op=heal\nEVENT op=disk at=$d\n" +
			"NO EVENT op=disk after=$d\nEVENT op=unreachable"},
		{"writes", "", "x: NODES", "PUT a 1; x: MSET a 2 z 2; AFTER 1s PUT b 1; ADVANCE 2s\nNO EVENT op!=statement | op=send"},
		{"open", "", "BEGIN PESSIMISTIC; PUT a 1", "ADVANCE 1m\nEVENT op=write outcome=open" + staysOpen},
		{"waiting", "", "x: BEGIN; LOCK a\ny: PUT a 1", "EVENT op=waits outcome=open" + staysOpen},
		{"undecided", transferOnN3, "BREAK prepare.logged; alice: COMMIT", "EVENT op=prepare.logged outcome=open" + staysOpen},
		{"waiting step", "", "x: BEGIN; LOCK a\ny: SAGA s; DO PUT a 1", "EVENT op=waits mode=saga outcome=open" + staysOpen},
		{"disconnected", "", "x: BEGIN; LOCK a; KILL x", "EVENT op=begin outcome=open" + staysOpen},
		{"commit prepared", "", prepared, "COMMIT PREPARED p => COMMITTED\nNO EVENT op=commit | outcome=committed"},
		{"rollback prepared", "", prepared, "ROLLBACK PREPARED p" + staysOpen},
		{"resolve", transferOnN3, "KILL n3 AT votes.in; alice: COMMIT",
			"RESOLVE T2 COMMIT ON n1 => OK\nNO EVENT op=resolved | op=commit session=alice"},
		{"cancel", "", "SAGA s; DO PUT a 1 UNDO PUT a 0", "main: SAGA CANCEL\nGET a => 0\nNO EVENT op=write key=a value=0"},
		{"service", "", "PUT in/1 7", "WHEN s PREFIX in/ DO PUT out 1; PUT in/2 1; GET out => 1\nNO EVENT key=out"},
		{"election", "CLUSTER REPLICAS 3", "NODES", "KILL n1; ADVANCE 5s\nNO EVENT op=crash | op=elected | message=ELECT"},
		{"new cluster", "", "PUT a 1", "RESET; PUT b 1; PUT b 2; PUT b 3\nEVENT key=a outcome=committed\nNO EVENT key=b"},
	})
}

const (
	shipping      = "WHEN ship PREFIX order/ DO PUT shipped/{key} yes\nWHEN bill PREFIX shipped/ DO PUT bill 1"
	expiringSaga  = "PUT kim 1\ny: SAGA s TIMEOUT 1s; DO PUT kim 2 UNDO PUT kim 7"
	setupInDoubt  = transferOnN3 + "\nKILL n3 AT decision.logged; alice: COMMIT => ERROR OUTCOME_UNKNOWN"
	setupAtABreak = transferOnN3 + "\nBREAK decision.logged; alice: COMMIT"
)

func TestSetupsWorkCountsOnlyIfTheStudentCausedIt(t *testing.T) {
	const (
		billed     = "\nGET bill => 1\nEVENT op=write key=shipped/* outcome=committed\nEVENT op=write key=bill"
		notBilled  = "\nGET bill => 1\nNO EVENT key=shipped/* | key=bill"
		applied    = "\nGET bob => 3\nEVENT op=decision.applied session=alice outcome=committed"
		notApplied = "\nGET bob => 3\nNO EVENT op=decision.applied session=alice"
		lateOrder  = "KILL n1 AT decision.logged; BEGIN ON n1; PUT order/1 1; PUT zoe 1; COMMIT"
	)
	wantPasses(t, []taskCase{
		{"rubric's write", shipping, "PUT a 1", "PUT order/1 1" + notBilled},
		{"student's write", shipping, lateOrder, "NO EVENT key=bill\nRECOVER ALL; ADVANCE 1s" + billed},
		{"stopped service", shipping + "\nKILL ship", "PUT order/1 1", "RECOVER ship" + billed},
		{"set-up's write", shipping + "\nKILL ship; PUT order/1 1", "PUT a 1", "RECOVER ship" + notBilled},
		{"both writes", shipping, "KILL ship; PUT order/1 1", "PUT order/2 1; RECOVER ship" + billed +
			"\nNO EVENT key=shipped/order/2 | key=shipped/2"},
		{"student's service", shipping, "WHEN mine PREFIX in/ DO PUT order/1 1", "PUT in/1 1" + billed},
		{"refused service", shipping, "PUT a 1\nWHEN ship PREFIX x DO PUT y 1", "PUT order/1 1" + notBilled},
		{"rubric's service", shipping, "PUT in/0 1", "WHEN r PREFIX in/ DO PUT order/1 1; PUT in/1 1" + notBilled},
		{"set-up's saga", expiringSaga, "PUT a 1; KILL n1", "ADVANCE 2s; GET kim => 7\nNO EVENT op=write value=7"},
		{"continued saga", expiringSaga, "y: DO PUT a 1 UNDO PUT a 0", "ADVANCE 2s\nEVENT op=write key=kim value=7"},
		{"in doubt", setupInDoubt, "ADVANCE 1s", "RECOVER ALL; ADVANCE 1s" + notApplied},
		{"in doubt, and another fault", setupInDoubt, "KILL n2", "RECOVER ALL; ADVANCE 1s" + notApplied},
		{"student's repair", setupInDoubt + "; PARTITION n3; RECOVER n3", "AUTO OFF; HEAL", "ADVANCE 5s" + applied},
		{"student's crash", setupAtABreak, "KILL n3", "RECOVER ALL; ADVANCE 1s" + applied},
		{"paused", setupAtABreak, "NODES", "ADVANCE 1s" + notApplied},
		{"election", "CLUSTER REPLICAS 3\nPUT bob 1; AUTO OFF; KILL n1", "HEAL",
			"EVENT op=crash at=$k\nADVANCE 5s\nNO EVENT op=elected after=$k"},
	})
}

// A student who does nothing causes nothing: no statement of the rubric adds an event, or changes one.
func TestEmptySubmissionHasOnlyTheSetupsEvents(t *testing.T) {
	t.Parallel()
	clusters := []string{"CLUSTER", "CLUSTER REPLICAS 3", "CLUSTER LATENCY 1ms"}
	work := []string{
		shipping, shipping + "\nKILL ship; PUT order/1 1", expiringSaga, "z: BEGIN; PUT p 1; PREPARE p",
		"x: BEGIN; LOCK a\nw: PUT a 1", "AFTER 1s PUT order/2 1",
	}
	endings := []string{
		"NODES", "KILL n1", "PARTITION n2", "AUTO OFF; KILL n2", setupAtABreak, setupInDoubt,
	}
	tasks := []string{
		"PUT order/3 1", "ADVANCE 2s", "RECOVER ALL", "HEAL", "RECOVER ship", "COMMIT PREPARED p", "KILL n2", "AUTO ON",
		"y: SAGA CANCEL", "SCAN",
	}
	const numSeeds = 100
	numValid := 0
	for seed := range uint64(numSeeds) {
		random := rand.New(rand.NewPCG(seed, 0))
		pick := func(list []string) string { return list[random.IntN(len(list))] + "\n" }
		src := pick(clusters) + pick(work) + pick(endings) + taskHeader
		for range 6 {
			src += pick(tasks)
		}
		r := parse(t, src+"EVENT message=READ")
		setupOnly, err := r.start(session.Config{})
		if err != nil { // the ending makes the work fail
			continue
		}
		numValid++
		graded, _ := r.start(session.Config{})
		setupOnly.log.endSubmission(setupOnly.sess)
		graded.grade("me.kv", nil, session.ReadScript)
		graded.log.update()
		if got, want := fmt.Sprint(graded.log.events), fmt.Sprint(setupOnly.log.events); got != want {
			t.Fatalf("seed %d:\n%s\ngot  %s\nwant %s", seed, src, got, want)
		}
	}
	if numValid < numSeeds/2 {
		t.Errorf("only %d of %d set-ups are valid", numValid, numSeeds)
	}
}

func TestEventMatchesMessages(t *testing.T) {
	wantPasses(t, []taskCase{
		{"sender and receiver", transferOnN3, "KILL n3 AT decision.sent.first; alice: COMMIT",
			"EVENT op=send message=COMMIT from=n3 to=n1 session=alice at=$sent\n" +
				"EVENT op=deliver message=COMMIT from=n3 to=n1 node=n1 after=$sent\n" +
				"NO EVENT message=COMMIT to=n2 session=alice\nEVENT op=refused message=ACK from=n1 to=n3\n" +
				"ADVANCE 1s\nEVENT op=deliver message=OUTCOME from=n1 to=n2 value=committed"},
		{"no vote", transferOnN3, "VOTE n2 NO; alice: COMMIT", "EVENT message=VOTE from=n2 value=no"},
		{"lost", transferOnN3, "DROP n3 n2; alice: COMMIT", "EVENT op=lost message=PREPARE from=n3 to=n2"},
		{"lower case", transferOnN3, "alice: COMMIT", "EVENT message=commit"},
		{"other lines", "", "GET zoe", "EVENT op=deliver node=n3\nNO EVENT node=n3 | op=$any node=n3"},
		{"named nodes", "CLUSTER SITES Bank: | Paris: A=1", "GET A", "EVENT message=READ from=bank to=PARIS"},
	})
	for line, want := range map[string]string{
		"EVENT message=COMIT": "did you mean COMMIT?",
		"NO EVENT to=n2":      "n2 is called Paris",
	} {
		_, err := ParseRubric("r.kv", []byte("CLUSTER SITES Bank: | Paris: A=1\n"+taskHeader+line))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", line, err, want)
		}
	}
}

func TestTasksRunUnderTheRubricsDeclarations(t *testing.T) {
	const (
		money = "MSET a 1 z 1; INVARIANT money SUM = 2"
		own   = "INVARIANT mine SUM KEYS a = 1"
		zone  = "SELECT current_setting('TimeZone') => "
	)
	wantPasses(t, []taskCase{
		{"own invariant", "PUT a 1", own, "PUT a 2 => OK; CHECK => CHECK PASS"},
		{"violated invariant", "PUT a 1", own + "\nAFTER 1s PUT a 5\nADVANCE 2s", "CHECK => CHECK PASS"},
		{"unreported violation", transferOnN3, "INVARIANT mine SUM KEYS bob = 10; KILL n3 AT decision.logged; alice: COMMIT",
			"RECOVER ALL => OK; CHECK => CHECK PASS"},
		{"both invariants", money, own, "MSET a 2 z 0 => OK; PUT z 1 => ERROR"},
		{"reset", "", "INVARIANT mine SUM = 0", "RESET; PUT a 2 => OK"},
		{"expected error", "PUT a 1", own, "PUT a 2 => ERROR INVARIANT"},
		{"named statement", "PUT a 1", own, "EVENT statement=INVARIANT\nPUT a 2 => ERROR"},
		{"vote", "", "VOTE n1 NO", "PUT a 1 => OK"},
		{"parameters", "x: SET TIME ZONE 'Asia/Tokyo';", "x: SET TIME ZONE 'UTC';\ny: SET TIME ZONE 'Asia/Tokyo';",
			"x: " + zone + "Asia/Tokyo\ny: " + zone + "UTC"},
		{"default level", "", "x: SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL SERIALIZABLE;",
			"x: BEGIN; TXNS => isolation=snapshot"},
	})

	dir := t.TempDir()
	file := writeFile(t, filepath.Join(dir, "task.kv"), "PUT a 2 => ERROR INVARIANT")
	wantScore(t, parse(t, "PUT a 1\n"+taskHeader+"SOURCE "+lang.Quote(file)), own, 1)
}

func TestSubmissionCannotReplaceInvariant(t *testing.T) {
	const setup = "MSET a 1 z 1; INVARIANT money SUM = 2\n"
	r := parse(t, setup+taskHeader+"GET a => 5; CHECK => CHECK PASS")
	for answer, want := range map[string]float64{
		"PUT a 5\nINVARIANT money SUM = 6":                      0,
		"PUT a 5\nAFTER 1s INVARIANT money SUM = 6\nADVANCE 2s": 0,
		"MSET a 5 z -3\nINVARIANT money SUM = 6":                1,
		setup + "MSET a 5 z -3":                                 1,
	} {
		wantScore(t, r, answer, want)
	}
	sess, _ := r.Open(session.Config{})
	if err := typeAtPrompt(t, sess, "AFTER 1s INVARIANT money SUM = 2").Error; err == nil ||
		!strings.Contains(err.Message, "cannot replace it") {
		t.Errorf("at the prompt: %v", err)
	}
}

func TestCopyOfTheSetupCostsNothing(t *testing.T) {
	t.Parallel()
	for _, e := range Exercises() {
		_, setup := e.Rubric.preamble()
		answer := strings.Join(setup, "\n") + "\n" + e.Solution
		for _, first := range []string{"", "RESET\n", "CLUSTER\n"} {
			if got := gradeText(t, e.Rubric, t.TempDir(), first+answer); got.Score != 10 || got.NumErrors > 0 {
				t.Errorf("%s, after %q: %+v", e.Name, first, got)
			}
		}
		// At the prompt, this copy waits for the prepared transaction, so the answer fails with BUSY.
		if e.Name != "retire" {
			wantScore(t, e.Rubric, "RESET\n"+answer, 10)
		}
		sess, _ := e.Rubric.Open(session.Config{})
		file := writeFile(t, filepath.Join(t.TempDir(), "mine.kv"), answer)
		if r := typeAtPrompt(t, sess, "SOURCE "+lang.Quote(file)+"; SCORE => score=10 task=total"); r.Error != nil {
			t.Errorf("%s, with SOURCE: %v", e.Name, r.Error)
		}
	}
}

func TestBetterGradeCounts(t *testing.T) {
	r := parse(t, "INCR a 1; x: INCR b 1\n"+taskHeader+"SCAN => a=2 b=2")
	const once = "INCR a 1; x: INCR b 1\n"
	for answer, want := range map[string]float64{
		once: 1, once + once: 1, once + once + once: 0,
		"RESET; INCR a 1\nx: INCR b 1; INCR b 1 => 2; main: INCR a 1": 1,
		"INCR a 1\nINCR a 1\nINCR b 1":                                0, // a part of the set-up is no copy
	} {
		if got := gradeText(t, r, t.TempDir(), answer); got.Score != want {
			t.Errorf("%s\n%+v", answer, got)
		}
	}
	const table = "CREATE TABLE t (\n  id INT PRIMARY KEY, n INT\n);\nINSERT INTO t VALUES (1, 0);\nUPDATE t SET n = n + 1;"
	wantScore(t, parse(t, table+"\n"+taskHeader+"SELECT n FROM t => 6"), table+" UPDATE t\nSET n = n + 5;", 1)
}

func TestCheckOutsideTasksIsRefused(t *testing.T) {
	const rubric = "# submission\nHEAL; CHECK\n# task (1 point): x\n"
	if _, err := ParseRubric("r.kv", []byte(rubric+"GET a => 1")); err == nil ||
		!strings.HasPrefix(err.Error(), "r.kv:2: this CHECK is in no task") {
		t.Errorf("got %v", err)
	}
	parse(t, rubric+"EXPECT CHECK PASS")

	webpage.Current = &webpage.Page{}
	t.Cleanup(func() { webpage.Current = nil })
	parse(t, rubric+"GET a => 1")
}

func TestForcedDecisionUnderTextbookSettings(t *testing.T) {
	e, _ := FindExercise("forced-decision")
	for _, line := range []string{
		"SET protocol basic; SET votes all; SET ask-peers on",
		"SET protocol two-phase; SET votes all; SET ask-peers off",
		"SET protocol presumed-nothing; SET votes all; SET ask-peers off",
	} {
		wantScore(t, parse(t, line+"\n"+string(e.Rubric.Source)), e.Solution, 10)
	}
}
