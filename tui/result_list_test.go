package tui

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"conclave/repl/course/webpage"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/repl/session/live"
	"conclave/tui/internal/screen"
)

// listed returns the statements of the list of all results, with their answers.
func (s *harness) listed() string {
	rows, _ := s.m.resultList.log.Rows()
	var texts []string
	for _, r := range rows {
		texts = append(texts, r.Statement+" → "+r.Answer)
	}
	return strings.Join(texts, "; ")
}

func (s *harness) hasSelected(number int) *harness {
	s.t.Helper()
	if row := screen.SelectedResult(s.m.resultList.overlay()); row == nil || row.Number != number {
		s.t.Errorf("row %d is not selected:\n%s", number, s.screen())
	}
	return s
}

func TestResultListLeadsToTheFailuresOfAPaste(t *testing.T) {
	s := withWork(t).shows("2 statements of the paste failed: @ lists all results", "@ results")
	s.press("@").shows("results: 30 statements, 2 failed", "▸  30  main").hides("PUT a00")
	s.press("]").shows("there is no later failure").press("[").shows("▸✗ 18", "INCR a01")
	s.press("[").shows("▸✗  3").press("[").shows("there is no earlier failure").press("]").hasSelected(18)
	s.press("enter").shows("─ T18 ─", "ROLLBACK").press("esc").hasSelected(18)
	s.press("e").shows("T18 aborted, because INCR").press("esc").hasSelected(18)
	s.press("home").shows("▸   1").press("pgdown", "down").hasSelected(21).press("end").hasSelected(30)
	s.press("/incr", "enter").shows("/incr: 2 of 30 results").hasSelected(18).press("up").hasSelected(3)
	s.press("f", "esc").hasSelected(3).press("esc").hasPrompt("kv> ▏").hides("30 statements")
	s.enter("GET bob").hides("of the paste failed")
}

func TestAtSignIsTextAfterOtherText(t *testing.T) {
	s := newHarness(t, "", 80, 24).press("@").shows("No statement has run yet.").press("enter", "e", "[", "esc")
	s.press("PUT a @").hasPrompt("kv> PUT a @").press("ctrl+c")
	s.enter("SELECT").press("@").hides("results:")
	checkRule(t, "the continued line", s.m.ui.Command.Text, "@")

	const question = `PUT a 1; ASK CHOICES "@2" | "@3" ANSWER "@2"; GET a`
	s = newHarness(t, question, 80, 24).press("space", "@3").hides("results:")
	checkRule(t, "the typed answer", s.m.ui.Command.Text, "@3")
}

func TestLookingAtResultsChangesNothing(t *testing.T) {
	for _, opening := range [][]string{{"@"}, {"esc", "2", "@"}} {
		s := withWork(t).enter("WAL n1").press(opening[:len(opening)-1]...)
		wantScreen, wantRun := s.screen(), s.run()
		s.press("@", "up")
		for key := range strings.FieldsSeq("space n b B g p u v P R K y D ! * > z E 1 tab : # + left right e1: space") {
			s.press(key)
		}
		s.press("esc", "pgup", "pgup", "pgup", "pgdown").ctrl('o').ctrl('l').paste("PUT x 1\n")
		s.press("enter", "space", "esc", "e", "B", "esc", "/a1", "enter", "esc")
		checkRule(t, "the screen", s.screen(), wantScreen)
		checkRule(t, "the run", s.run(), wantRun)
	}
}

func TestResultListHoldsPlayback(t *testing.T) {
	s := newHarness(t, "", 80, 24).start("MSET bob 1 zoe 2", 2).press("@").shows("in progress")
	want := s.m.driver.Sessions().Cluster().TraceTotal()
	s.ticks = 10_000
	s.send(s.timer)
	checkRule(t, "the events while the list is open", s.m.driver.Sessions().Cluster().TraceTotal(), want)
	checkRule(t, "the results after it", s.press("esc").listed(), "MSET bob 1 zoe 2 → committed @2")
}

func TestResultListGetsTheRestOfAPaste(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	s.isStalled = true
	s.paste("PUT a 1\nPUT b 2\n").press("@")
	s.isStalled = false
	for _, cmd := range s.stalled {
		s.runCmd(cmd)
	}
	s.shows("results: 2 statements").hasSelected(2)
}

func TestGoingBackRemovesRows(t *testing.T) {
	file := filepath.Join(t.TempDir(), "two.kv")
	if err := os.WriteFile(file, []byte("INCR a 1\nINCR a 2\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	s := newHarness(t, "", 80, 24).enter("INCR a 1", "INCR a 2", "INCR a 3", "BACK 2")
	checkRule(t, "after BACK", s.listed(), "INCR a 1 → 1; BACK 2 → ok")
	checkRule(t, "after B", s.enter("GET a").press("esc", "B").listed(), "INCR a 1 → 1; BACK 2 → ok")

	s = newHarness(t, "", 80, 24).enter("SOURCE '"+file+"'", "GET a", "BACK")
	s.press("@").shows("INCR a 2").hides("T3")

	// The steps of the first statement are in the journal when its result arrives, but not later.
	s = newHarness(t, "INCR a 1\nINCR a 2\nBACK\n", 80, 24).press("n", "space", "g")
	checkRule(t, "after a stepped statement", s.listed(), "INCR a 1 → 1; BACK → ok")
}

func TestResultListIncludesThePlainPrompt(t *testing.T) {
	world := newHarness(t, "", 80, 24).m.world
	var results []session.Result
	var journalLens []int
	for _, st := range parseScript(t, "INCR a 1\nINCR a 2\n").Statements() {
		results = append(results, world.Sessions.Execute(st, session.Place{File: "-"})...)
		journalLens = append(journalLens, world.Sessions.Entered())
	}
	world.Sessions.Tooling().SetPromptResults(results)
	world.Sessions.Tooling().SetPromptJournalLens(journalLens)
	s := &harness{t: t, m: newModel(world)}
	s.send(tea.WindowSizeMsg{Width: 80, Height: 24})
	checkRule(t, "at first", s.listed(), "INCR a 1 → 1; INCR a 2 → 3")
	checkRule(t, "after BACK", s.paste("BACK\n").listed(), "INCR a 1 → 1; BACK → ok")
}

func TestResultListOmitsWhatAScriptHides(t *testing.T) {
	const script = "# steps: paragraphs\nPUT a 7 # hidden\nSAY One.\nGET b\n\nGET a => 7 # hidden\nGET c\n"
	s := newHarness(t, script, 80, 24).press("g")
	checkRule(t, "the rows", s.listed(), "GET b → NIL; GET c → NIL")
}

func TestResultListSaysWhatTheTraceHasLost(t *testing.T) {
	s := newHarness(t, "", 80, 24).enter("PUT old 1", "RESET", "PUT new 1")
	s.press("@", "enter").shows("─ T1 ─").press("esc", "up", "enter").shows("main: RESET")
	s.press("esc", "up", "enter").shows("PUT old 1", "the cluster has been replaced").press("esc", "esc")
	s.m.driver.Sessions().Cluster().LimitTrace(20)
	s.paste(strings.Repeat("GET a\n", 20)).press("@", "/new", "enter", "e").shows("keeps only the latest events")
}

func TestResultListDropsOldRows(t *testing.T) {
	s := newHarness(t, strings.Repeat("NODES\n", 7000), 80, 24).press("g", "@", "home")
	s.shows("5,000 statements; 2,000 earlier dropped").hasSelected(2001)
}

func TestResultListInABrowser(t *testing.T) {
	p := newPageHarness(t, "", webpage.Page{})
	p.enter("PUT a 1").press("@").shows("results: 1 statement", "enter diagram").press("esc").hides("results:")
}

// observedServer is a fakeServer that passes on its results.
type observedServer struct {
	*fakeServer
	observe live.Observer
}

func (o *observedServer) ObserveResults(observe live.Observer) { o.observe = observe }

func (o *observedServer) run(line string) *harness {
	for i, st := range parseScript(o.t, line+"\n").Statements() {
		for _, r := range o.sess.Execute(st, session.Place{File: "-"}) {
			o.observe(o.sess, &r, i%2 == 0)
		}
	}
	return o.serve("")
}

func TestResultListOfAServerStandsStill(t *testing.T) {
	o := &observedServer{fakeServer: newFakeServer(t)}
	o.m.world.served.Cluster = o
	o.m, o.outer = newProgramModel(o.m.world)
	o.m.w, o.m.h = 100, 30
	want := o.run("ann: PUT bob x; bob: INCR bob 1").press("@").shows("2 statements, 1 failed", "ann", "PUT bob x").screen()
	for i := range 3 {
		o.run(fmt.Sprint("ann: PUT zoe ", i))
	}
	checkRule(t, "the open list", o.screen(), want)
	o.press("space", "n", "e").shows("T2 of bob aborted").press("esc", "esc").shows("playing")
	o.press("@").shows("5 statements")
	// The sessions are replaced, as after RESET.
	o.sess = newHarness(t, "", 80, 24).m.world.Sessions
	o.run("ann: PUT joe 7").press("home", "enter").shows("has been replaced")
	o.press("esc", "esc", "@", "enter").shows("─ T1 ─").press("esc", "home", "enter").shows("has been replaced")
}

func TestResultListTellsLongKeysApart(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	for _, id := range []string{"00041", "00042"} {
		s.paste("PUT https://example.com/a/long/path/to/all/users/" + id + "/settings/email " + strings.Repeat("я", 900) + "\n")
	}
	s.press("@").shows("00041", "00042")
	s.press("esc").paste("CPUT " + strings.Repeat("日", 300) + " 1 2\n")
	rows, _ := s.m.resultList.log.Rows()
	for _, r := range rows {
		if text := r.Statement + r.Answer + r.Detail; len(text) > 400 {
			t.Errorf("a row has %d bytes: %s", len(text), text)
		}
	}
}

func TestResultListMarksTheExpectationThatStoppedAScript(t *testing.T) {
	s := newHarness(t, "PUT a 1\nGET a => 1\nGET a => 2\nGET a\n", 80, 24).press("g", "@")
	s.shows("4 statements, 1 failed", "▸✗ 4", "EXPECT 2").press("enter").shows("expected 2, but GET a returned 1")
	checkRule(t, "after B", strings.Contains(s.press("esc", "esc", "B").listed(), "EXPECT"), false)

	s = newHarness(t, "# steps: paragraphs\nSAY One.\nGET b\nGET a => 7 # hidden\n", 80, 24).press("g")
	checkRule(t, "with a hidden line", s.listed(), "GET b → NIL")
}

func TestPasteDoesNotCountTheErrorsThatItExpects(t *testing.T) {
	s := newHarness(t, "", 80, 24).paste("PUT a x\nINCR a 1 => ERROR NOT_INTEGER\nGET a => x\n").hides("of the paste failed")
	s.paste("INCR a 1\nGET a => x\nann: INCR a 1\nGET a\nann: EXPECT ERROR\n").shows("1 statement of the paste failed")
}

func TestResultListKeepsLongValues(t *testing.T) {
	value := strings.Repeat("v", 250) + "tail"
	s := newHarness(t, "", 80, 24).paste("PUT a " + value + "\nGET a\nSCAN\n")
	checkRule(t, "the whole values", strings.Count(s.listed(), value), 3)
	s.press("@", "/tail", "enter").shows("3 of 3 results").press("up", "e").shows("tail")
	s.press("esc", "esc").paste("PUT b "+value+value+"end\n").press("@", "/end").shows("0 of 4 results, 1 searched only in part")
}

func TestResultListRefusesAPaste(t *testing.T) {
	s := newHarness(t, "", 80, 24).press("@").paste("PUT a 1\n").shows("the paste was not run")
	checkRule(t, "the rows", s.listed(), "")
}

func TestResultListHasTheTextOfASyntaxErrorAtThePlainPrompt(t *testing.T) {
	for _, line := range []string{"PTU a 1", `PUT a "x`, "SELECT FROM WHERE"} {
		world := newHarness(t, "", 80, 24).m.world
		_, errs := lang.ParseLine(line, 1)
		results := world.Sessions.Execute(lang.Statement{Node: lang.Invalid{Err: errs[0]}}, session.Place{File: "-"})
		world.Sessions.Tooling().SetPromptResults(results)
		s := &harness{t: t, m: newModel(world)}
		s.send(tea.WindowSizeMsg{Width: 80, Height: 24})
		s.press("@").shows("main       " + line)
	}
}

func TestResultListOfAServerHasNoStaleWait(t *testing.T) {
	o := &observedServer{fakeServer: newFakeServer(t)}
	o.m.world.served.Cluster = o
	o.m, o.outer = newProgramModel(o.m.world)
	o.m.w, o.m.h = 80, 24
	o.serve("ann: BEGIN; ann: GET a FOR UPDATE; bob: BEGIN; bob: GET a FOR UPDATE").shows("@ list", "q stop the server")
	o.press("@").shows("waits for a").press("esc")
	// No refresh follows this statement.
	o.sess.Execute(parseScript(t, "ann: COMMIT\n").Statements()[0], session.Place{File: "-"})
	o.press("@").hides("waits for a")
}

func TestFiltersCountWhatIsCut(t *testing.T) {
	line := "MSET"
	for i := range 100 {
		line += fmt.Sprintf(" a%03d 1", i)
	}
	s := newHarness(t, "", 80, 24).paste(line + "\nPUT b " + strings.Repeat("v", 4000) + "tail\n")
	s.press("esc", "1", "enter", "/a099", "enter").shows("1 of 2 records, 1 searched only in part")
	s.press("enter").shows("1 of 101 keys, 1 searched only in part")
	s.press("/x").shows("was not searched")

	s = newHarness(t, "PUT a "+strings.Repeat("v", 100)+"tail\n", 80, 24)
	s.press("g", "E", "/tail").shows("events, 1 searched only in part")
}

func TestViewsOfANodeSayWhyTheyAreEmpty(t *testing.T) {
	s := newHarness(t, "", 80, 24).paste("PUT zoe 1\nCHECKPOINT n3\nKILL n3\n")
	s.press("esc", "3", "enter").shows("A checkpoint has replaced the records up to LSN")
	s.press("enter").shows("The node is down")
	s.press("esc", "2", "enter").hides("checkpoint").press("enter").shows("The node has no keys.")
}
