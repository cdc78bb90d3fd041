package screen

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"conclave/explain/txntrace"
	"conclave/repl/diagram"
	"conclave/repl/lang/play"
	"conclave/repl/session/traffic"
	"conclave/tui/internal/canvas"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
)

func resultsOf(p *painter, h int) string {
	lines, hidden := p.resultLines(h)
	return formatLines(lines) + textIf(hidden > 0, fmt.Sprintf(" (%d)", hidden))
}

func TestResultsListTheSessionsThatNothingElseShows(t *testing.T) {
	p := painterOf(sceneOf(1), new(UI))
	p.s.Sessions = []scene.Session{
		{Name: "T1", Txn: "T5", Statement: "GET", Answer: "waits", More: "for T2", Changed: true},
		{Name: "T2", Txn: "T6", Statement: "PUT", Ago: 1},
		{Name: "saga", Txn: "T7", Statement: "STEP", Saga: true, Ago: 2},
		{Name: "player", Statement: "PLAY"},
		{Name: "idle"},
	}
	p.s.Step.TxnNames = map[uint64]string{5: "T1", 6: "txn T6", 7: "T7 of saga"}
	p.s.Step.Waiting = []string{"saga", "player", "T1"}
	p.s.Step.Schedule.Sessions = []string{"other", "player"}
	checkRule(t, "without results", resultsOf(p, 9),
		"saga T7 STEP →|T2: txn T6 PUT →|▸T1: GET → waits for T2")
	p.s.Step.Results = []scene.Result{{Session: "T1", Txn: "T5", Statement: "BEGIN"}}
	p.s.Sessions[0].Changed = false
	checkRule(t, "with results", resultsOf(p, 9), "T1: BEGIN →|T1: GET → waits for T2")
	checkRule(t, "painting leaves the scene alone",
		p.s.Sessions[0].Name+" "+p.s.Step.Results[0].Txn, "T1 T5")
	p.s.Traffic = new(traffic.Report)
	checkRule(t, "on a server", resultsOf(p, 9), "T1: BEGIN →")

	p.s = &scene.Scene{Step: scene.Step{Waiting: []string{"w"}}}
	for n, want := range map[int]string{4: "w →", 5: "… 2 more waiting sessions"} {
		p.s.Sessions = slices.Repeat([]scene.Session{{Name: "w"}}, n)
		checkRule(t, "a count stands for at least two waits", resultsOf(p, 9), "w →|w →|w →|"+want)
	}
}

func TestOnlyTheLastResultAndNewProblemsKeepTheirDetails(t *testing.T) {
	p := painterOf(sceneOf(1), new(UI))
	for i, status := range []scene.Status{
		scene.Failed, scene.Failed, scene.Unresolved, scene.Succeeded, scene.Succeeded,
	} {
		p.s.Step.Results = append(p.s.Step.Results,
			scene.Result{Session: fmt.Sprint("s", i), Detail: "why", Status: status, IsNew: i > 0})
	}
	const latest = "▸s1 → why|▸s2 → why|▸s3 →|▸s4 → why"
	checkRule(t, "results", resultsOf(p, 9), "s0 →|"+latest)
	p.st = &style.Styles{Large: true}
	checkRule(t, "the large theme", resultsOf(p, 9), latest)
	p.caption = []string{"caption"}
	p.st = plainStyles
	for _, p.at.results.H = range []int{4, 5} {
		lines, _ := p.fittedResults()
		checkRule(t, "a blank row above the caption hides nothing new", formatLines(lines), latest)
	}
	for _, want := range []int{3, 3, 2, 1} {
		p.s.Step.Results = p.s.Step.Results[1:]
		checkRule(t, "a row for each of up to three statements", p.minResultRows(), want)
	}
}

func TestRecoverSharesTheOnlyRowWithAResumedRead(t *testing.T) {
	p := painterOf(sceneOf(1), new(UI))
	p.s.Step.Results = []scene.Result{
		{Session: "main", Statement: "RECOVER n1", Answer: "replayed 9", IsNew: true},
		{Session: "ann", Txn: "T2", Statement: "GET bob", Answer: "5", IsNew: true},
	}
	checkRule(t, "one row", resultsOf(p, 1), "▸RECOVER n1 → replayed 9; ann: GET bob → 5")
	checkRule(t, "two rows", resultsOf(p, 2), "▸main RECOVER n1 → replayed 9|▸ann T2 GET bob → 5")
	checkRule(t, "it asks for two", p.minResultRows(), 2)
	p.s.Step.Results[0].Answer = strings.Repeat("x", 60)
	checkRule(t, "no answer is cut", resultsOf(p, 1), "▸ann T2 GET bob → 5 (1)")
}

func TestLongResultKeepsItsAnswer(t *testing.T) {
	words := func(n int) string { return strings.Repeat("word ", n) + "end" }
	for _, c := range []struct {
		rule      string
		result    scene.Result
		h         int
		accountOf uint64
		numRows   int
		ending    string
	}{
		{
			"a long statement", scene.Result{Statement: words(14), Answer: "ok"}, 1, 0, 2,
			"end → ok",
		},
		{"a very long one", scene.Result{Statement: words(99), Answer: "ok"}, 9, 0, 3, "… → ok"},
		{"a detail is cut at a word", scene.Result{Detail: words(14)}, 9, 0, 1, "word…"},
		{"or dropped", scene.Result{Answer: words(7), Detail: words(14)}, 9, 0, 1, "end …"},
		{
			"the detail of ok is the answer", scene.Result{Detail: words(14), IsTrivial: true}, 9,
			0, 2, "end",
		},
		{"if there is room", scene.Result{Detail: words(14), IsTrivial: true}, 1, 0, 1, "word…"},
		{
			"a reason displaces the statement",
			scene.Result{Statement: words(99), Detail: words(12), Status: scene.Failed},
			1,
			0,
			2,
			"end",
		},
		{
			"advice replaces a long cause",
			scene.Result{Detail: words(28), Advice: "ask", Status: scene.Unresolved},
			1,
			1,
			1,
			"→ ask",
		},
		{
			"only if the divider has the cause",
			scene.Result{Detail: words(28), Advice: "ask", Status: scene.Unresolved},
			1,
			0,
			2,
			"…",
		},
		{
			"even if it fits", scene.Result{Detail: words(28), Advice: "ask", Status: scene.Unresolved},
			3, 1, 1, "→ ask",
		},
		{
			"and there is advice", scene.Result{Detail: words(28), Status: scene.Unresolved}, 1, 1, 2,
			"…",
		},
	} {
		p := painterOf(&scene.Scene{Alarms: []scene.Alarm{{AccountOf: c.accountOf}}}, new(UI))
		c.result.IsNew = true
		p.s.Step.Results = []scene.Result{c.result}
		lines, _ := p.resultLines(c.h)
		last := squeeze(textOf(lines[len(lines)-1].cut(78)))
		if len(lines) != c.numRows || !strings.HasSuffix(last, c.ending) ||
			strings.Count(formatLines(lines), changeMark) != 1 {
			t.Errorf("%s: got %s, want %d rows that end in %q",
				c.rule, formatLines(lines), c.numRows, c.ending)
		}
	}
	two := []resultRow{
		{Statement: "GET", Answer: "1", IsNew: true},
		{Statement: "GET", Answer: "22", IsNew: true},
	}
	for missing := range 2 {
		joined := joinResults(two, len([]rune("GET → 1; GET → 22"))-missing)
		checkRule(t, "results are joined only if they fit", len(joined), 1+missing)
	}
}

func TestOnlyAnEmptyScreenSaysHowToBegin(t *testing.T) {
	for _, name := range []string{"caption", "commits/s", "PLAY"} {
		p := painterOf(sceneOf(1), new(UI))
		features[name](p.s, p.ui)
		p.layOutText()
		checkRule(t, "beside "+name, resultsOf(p, 9), "")
	}
	p := painterOf(sceneOf(1), new(UI))
	p.s.Network.Faults = []string{"drop"}
	checkRule(t, "no script", resultsOf(p, 9), "drop|type PUT bob 10 to start, or ? for help")
	p.s.Script.Lines = make([]scene.Line, 1)
	checkRule(t, "a script", resultsOf(p, 9), "drop|press space to start")
	p.s.Notice = "saved"
	checkRule(t, "a notice", resultsOf(p, 9), "drop|saved")
}

func TestDividerHasTheSummaryOfTheRightTransaction(t *testing.T) {
	own, other := scene.Alarm{Words: "Own.", AccountOf: 1},
		scene.Alarm{Words: "Other.", AccountOf: 2}
	for _, c := range []struct {
		alarms           []scene.Alarm
		state            txntrace.State
		want, whileSteps string
	}{
		{nil, txntrace.InDoubt, "─", "! Summary. ─"},
		{[]scene.Alarm{own, other}, txntrace.InDoubt, "! Own. ─", "! Own. ─"},
		{[]scene.Alarm{other, own}, txntrace.InDoubt, "! Other. ─", "! Summary. ─"},
		{[]scene.Alarm{{Words: "down"}, own}, txntrace.Committed, "! down +1 ─", "✓ Summary. ─"},
		{[]scene.Alarm{own}, txntrace.Committed, "✓ Summary. ─", "✓ Summary. ─"},
		{[]scene.Alarm{other}, txntrace.Committed, "! Other. ─", "✓ Summary. ─"},
	} {
		s := &scene.Scene{Alarms: c.alarms}
		s.Step.Facts.Account = accountOf()
		s.Step.Facts.Account.State = c.state
		checkRule(t, fmt.Sprint(c.alarms), dividerOf(s, new(UI)), c.want)
		checkRule(t, fmt.Sprint(c.alarms, " with steps"),
			dividerOf(s, &UI{State: State{ShowsSteps: true}}), c.whileSteps)
	}
	long := strings.Repeat("x", 70)
	next := scene.Step{Next: "GET a"}
	for want, s := range map[string]*scene.Scene{
		"─ next GET a ─": {
			Step: scene.Step{Next: "GET a", Tables: tableOf(1)},
		},
		"─ now GET a ─": {
			Step:    scene.Step{Next: "GET a", IsRunning: true},
			Offered: "x.kv",
			Network: scene.Network{Hidden: 1},
		},
		"─ next space plays x.kv from its start ─": {Step: next, Offered: "x.kv"},
		"! " + long + " ─": {
			Step: next, Alarms: []scene.Alarm{{Words: long}},
		},
		"! " + long + "x… +1": {
			Alarms: []scene.Alarm{{Words: long + long}, {}},
		},
		"! " + long + "|the-ending ─ next GET a ─": {
			Step: next, Alarms: []scene.Alarm{{Words: long + " the-ending", AccountOf: 1}},
		},
	} {
		// There is no account to list.
		checkRule(t, "divider", dividerOf(s, &UI{State: State{ShowsSteps: true}}), want)
	}
	p := painterOf(&scene.Scene{
		Alarms: []scene.Alarm{
			{Words: "Own.", AccountOf: 1, Tone: diagram.Bad}, {Tone: diagram.Doubt},
		},
	}, new(UI))
	checkRule(t, "colour of the headline", p.alarmLines()[0][0].Ink, style.BandBad)
}

func dividerOf(s *scene.Scene, ui *UI) string {
	p := painted(s, ui, 80, 16)
	return sketch(strings.Join(rowsOf(p.c)[p.at.divider.Y:p.at.divider.Bottom()], "|"))
}

func TestHeaderShortensTheConfiguration(t *testing.T) {
	s := &scene.Scene{
		Protocol:  "two-phase commit",
		Isolation: "snapshot",
		Seed:      7,
		Script:    scene.Script{Name: "x"},
	}
	s.Step = scene.Step{Number: 1, Count: 4, IsDefault: true, ShortProtocol: "2PC"}
	p := painterOf(s, &UI{Ahead: &Ahead{Now: 4 * time.Second, Part: 0.5}})
	check := func(w int, want string) {
		t.Helper()
		p.c = canvas.New(w, 1)
		p.drawHeader()
		checkRule(t, fmt.Sprint(w, " columns"), rowsOf(p.c)[0],
			"x step 1 of 4 "+want+" t 2s ‖ paused")
	}
	check(100, "━━━───────── default: two-phase commit · snapshot · seed 7")
	check(80, "default: two-phase commit · snapshot")
	check(75, "default: 2PC · snapshot · seed 7")
	check(70, "default: 2PC · snapshot")
	check(60, "default: 2PC")
	s.OffScript = true
	check(80, "off script: u returns")
	check(60, "off script")

	s.Waits = true
	s.Speed = 1
	p.ui.State.Prompt.IsClockHeld = true
	for mode, want := range map[scene.Mode]string{
		scene.Paused: "‖ press space", scene.Playing: "▶ playing", scene.Held: "◼ breakpoint",
		scene.Ended: "■ finished", scene.ScriptFailed: "✗ failed", scene.Free: "▷ clock held",
	} {
		s.Mode = mode
		label, _ := p.modeLabel()
		checkRule(t, "mode", label, want)
	}
}

func TestLongScheduleShowsItsFirstUnfinishedStep(t *testing.T) {
	for want, states := range map[string][]play.State{
		"PLAY 0 …":  {play.Waiting, play.Done, play.Pending},
		"PLAY… 1 …": {play.Failed, play.Pending, play.Waiting},
		"PLAY… 2":   {play.Done, play.Failed, play.Skipped},
	} {
		var steps []scene.ScheduleStep
		for i, state := range states {
			steps = append(steps,
				scene.ScheduleStep{Text: fmt.Sprint(i, strings.Repeat("x", 40)), State: state})
		}
		row := textOf(painterWithCards().stepLines(steps, 1)[0])
		checkRule(t, fmt.Sprint(states), strings.Join(findAll(`(PLAY…?|\d|…)`, row), " "), want)
	}
	for n := 1; n < 25; n++ {
		steps := slices.Repeat([]scene.ScheduleStep{
			{Text: strings.Repeat("x", n), State: play.Pending},
		}, 200)
		for _, line := range painterWithCards().stepLines(steps, 3) {
			checkRule(t, "a row fits, and is full: "+textOf(line),
				line.width() <= 78 && line.width()+n+1 >= 78, true)
		}
	}
}
