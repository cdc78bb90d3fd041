package tui

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"conclave/repl/course/syllabus"
	"conclave/repl/course/webpage"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/tui/internal/scene"
)

// pageHarness drives the dashboard as the web page does.
type pageHarness struct {
	*harness
	shown webpage.View
}

func newPageHarness(t *testing.T, script string, page webpage.Page) *pageHarness {
	p := &pageHarness{harness: newHarness(t, script, 80, 24)}
	page.SetForeground = func(any) {}
	page.Show = func(v webpage.View) { p.shown = v }
	p.ticks = 10_000
	p.outer = newPageModel(p.m, &page)
	p.runCmd(p.outer.Init())
	return p
}

func (p *pageHarness) panel() webpage.View {
	p.screen()
	return p.shown
}

// tap presses the button of the panel whose label starts with text.
func (p *pageHarness) tap(text string) {
	p.t.Helper()
	buttons := p.panel().Buttons
	if p.shown.Welcome != nil {
		buttons = p.shown.Welcome.Choices
	}
	i := slices.IndexFunc(buttons, func(o webpage.Button) bool {
		return strings.HasPrefix(o.Label, text)
	})
	if i < 0 {
		p.t.Fatalf("no button %q among %v:\n%s", text, buttons, p.screen())
	}
	p.send(buttons[i].Action)
}

// checkAccount compares the account in the panel with that of WHY.
func (p *pageHarness) checkAccount(txn string) {
	p.t.Helper()
	a := p.panel().Account
	if a == nil || len(a.Steps) == 0 {
		p.t.Fatalf("the panel has the account %+v:\n%s", a, p.screen())
	}
	stmts, _ := lang.ParseLine("WHY "+txn, 1)
	why := strings.Join(strings.Fields(p.m.world.Sessions.Look(stmts[0].Node).Text), " ")
	for _, sentence := range append([]string{a.Summary, a.Rule}, a.Steps...) {
		if !strings.Contains(why, sentence) {
			p.t.Errorf("the panel says %q, but WHY says:\n%s", sentence, why)
		}
	}
}

func TestWelcomeListsNoSingleKeys(t *testing.T) {
	p := newPageHarness(t, "", webpage.Page{IsWelcome: true})
	p.press("G").shows("enter run").hides("single keys")
}

func TestWelcomeExplainsEachEnding(t *testing.T) {
	const unchanged, paid = "Bob still has 10 coins, and Joe has 2.",
		"Bob now has 3 coins, and Joe has 9."
	endings := []struct {
		taps              []string
		outcome, balances string
	}{
		{[]string{"Crash the coordinator", "Restart the coordinator"}, "aborted", unchanged},
		{[]string{"Lose a vote"}, "aborted", unchanged},
		{[]string{"Crash Joe's node", "Restart Joe's node"}, "committed", paid},
		{[]string{"Let it commit"}, "committed", paid},
	}
	for _, reducesMotion := range []bool{false, true} {
		p := newPageHarness(t, "", webpage.Page{IsWelcome: true, ReducesMotion: reducesMotion})
		opening := p.delays
		for _, ending := range endings {
			p.delays = slices.Clone(opening)
			for _, label := range ending.taps {
				p.tap(label)
				p.checkAccount("T1")
			}
			if p.shown.Account.Outcome != ending.outcome ||
				p.shown.Welcome.Balances != ending.balances {
				t.Errorf("%v ends with %+v and %+v", ending.taps, p.shown.Account, p.shown.Welcome)
			}
			var total time.Duration
			for _, delay := range p.delays {
				total += delay
			}
			// The limit leaves five seconds for the taps.
			if !reducesMotion && total > 15*time.Second {
				t.Errorf("%v plays for %v", ending.taps, total)
			}
			p.tap("Try another")
		}
		// Reduced motion changes only how a run is played.
		endings = endings[:1]
	}
}

func TestWelcomeIgnoresSecondTap(t *testing.T) {
	p := newPageHarness(t, "", webpage.Page{IsWelcome: true})
	choices := p.panel().Welcome.Choices
	p.send(choices[1].Action)
	p.send(choices[0].Action)
	p.hides("DOWN")
}

func TestWelcomeOffersRestartAfterTheEnding(t *testing.T) {
	p := newPageHarness(t, "", webpage.Page{IsWelcome: true, ReducesMotion: true})
	p.tap("Let it commit")
	p.press(":", "KILL n2", "enter")
	p.tap("Restart Bob's node")
	if got, want := p.panel().Welcome.Balances, "Bob now has 3 coins, and Joe has 9."; got != want {
		t.Errorf("the balances are %q, want %q", got, want)
	}
}

func TestPanelHasAccountAfterOwnStatements(t *testing.T) {
	p := newPageHarness(t, "", webpage.Page{})
	p.press("tab", "enter")
	p.tap("Crash n1")
	p.press("space")
	p.checkAccount("T1")

	const script = "SAY All is well.\nBEGIN; PUT a 1; PUT z 1\n\nSAY It commits.\nCOMMIT\n" +
		"SAY Try next:\nSAY   GET a  # one\n"
	p = newPageHarness(t, script, webpage.Page{})
	p.press("space", ":", "DROP n3 n1", "enter", "g")
	p.checkAccount("T1")
	if want := []string{"Try next:", "  GET a  # one"}; !slices.Equal(p.shown.Lesson.Caption,
		want) {
		t.Errorf("the caption is %q", p.shown.Lesson.Caption)
	}
}

func TestPausedCommitIsRestoredWithoutItsSteps(t *testing.T) {
	const steps, resume = "AUTO OFF\nCOMMIT\nSTEP POINT\nSTEP POINT\n", "AUTO ON; RUN\n"
	for stored, want := range map[string]string{
		"BEGIN\n" + steps + resume + "GET a\n": "BEGIN; COMMIT; GET a",
		steps + "KILL n1\n" + resume:           "AUTO OFF; COMMIT; STEP POINT; STEP POINT; KILL n1; AUTO ON; RUN",
		"AUTO OFF\n":                           "AUTO OFF",
	} {
		page := webpage.Page{StoredWork: stored}
		if got := lang.InOneLine(page.TakeStoredWork()); got != want {
			t.Errorf("%q is restored as %q", stored, got)
		}
	}
}

func TestExerciseSuggestsNoFirstStatement(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	stmts, _ := lang.ParseLine("EXERCISE write-skew; DASHBOARD", 1)
	for _, st := range stmts {
		s.m.world.Sessions.Execute(st, session.Place{File: "-"})
	}
	s.m = newModel(s.m.world)
	s.send(tea.WindowSizeMsg{Width: 80, Height: 24})
	s.shows("type a statement, or ?").hides("PUT bob 10")
}

func TestPageRestoresThePlaceInALesson(t *testing.T) {
	const script = "ASK one? ANSWER 1\nASK two? ANSWER 2\nGET a\n"
	for step, want := range map[int]string{
		0: "0 false ", 2: "2 false ", 9: "3 true 1 of 2 right, 1 skipped",
	} {
		p := newPageHarness(t, script,
			webpage.Page{Place: webpage.Place{Step: step, Answers: map[int]string{1: "2"}}})
		l := p.panel().Lesson
		checkRule(t, fmt.Sprint("step ", step), fmt.Sprint(l.Step, l.HasEnded, " ", l.Score), want)
		checkRule(t, "the title, the steps and the answers", []any{l.Title, l.Steps, l.Answers},
			"[test 3 map[1:2]]")
		if step == 2 {
			checkRule(t, "the answer of the current question", p.shown.Question.Answer, "2")
		}
	}
}

func TestPageGetsNoPlaceUntilItIsRestored(t *testing.T) {
	var steps []int
	page := webpage.Page{
		Place:         webpage.Place{Step: 9},
		SetForeground: func(any) {},
		Show:          func(v webpage.View) { steps = append(steps, v.Lesson.Step) },
	}
	p := newPageModel(newHarness(t, "in-doubt", 80, 24).m, &page)
	seek := p.Init()
	p.View()
	p.Update(seek())
	p.View()
	checkRule(t, "the steps that the page gets", steps, []int{9})
}

func TestPanelFollowsALoad(t *testing.T) {
	p := newPageHarness(t, "# steps: paragraphs\nGET a\n\nPUT a 1\nLOAD transfer FOR 2s\n", webpage.Page{})
	p.press("space")
	p.panel()
	p.ticks = 0
	p.press("space")
	running := p.panel()
	p.press("space")
	paused := p.panel()
	checkRule(t, "the start", running.Results[1:], "[The LOAD is running. Space pauses it.]")
	checkRule(t, "the pause", paused.Results[1:], "[The LOAD is paused.]")
	checkRule(t, "the announcement of the start", running.Announcement.Text, strings.Join(running.Results, " "))
	checkRule(t, "the announcement of the pause", paused.Announcement.Text, "The LOAD is paused.")
}

func TestPanelDoesNotSayThatOutputIsAbove(t *testing.T) {
	p := newPageHarness(t, "", webpage.Page{})
	p.paste("PUT a 1\nWHY\n").shows("shown above")
	checkRule(t, "the row of WHY", slices.Contains(p.panel().Results, "main ran WHY."), true)
}

func TestPageHasTheSummaryOfALessonBeforeItsFirstStep(t *testing.T) {
	p := newPageHarness(t, "hello", webpage.Page{})
	summary := syllabus.Summary("hello")
	checkRule(t, "the caption of step 0", p.panel().Lesson.Caption, []string{summary})
	p.send(webpage.Action{Name: "next"})
	checkRule(t, "step 1 has the summary",
		slices.Contains(p.panel().Lesson.Caption, summary), false)
}

func TestPageKnowsWhenTheSessionsLackLaterStatements(t *testing.T) {
	p := newPageHarness(t, "", webpage.Page{})
	page := p.outer.(*pageModel).page
	p.paste("PUT zoe 1; GET a\n")
	for _, key := range []string{"left", "left", "esc", "esc", "enter"} {
		p.press(key)
		checkRule(t, "IsRevisit after "+key, page.IsRevisit, key != "enter")
	}
}

// This test sets webpage.Current, so it must not run in parallel.
func TestPageDecidesWhetherALessonStarts(t *testing.T) {
	shown := webpage.View{IsDashboard: true}
	webpage.Current = &webpage.Page{
		IsRevisit:   true,
		Show:        func(v webpage.View) { shown = v },
		StartLesson: func(name string, isTyped bool) bool { return name == "hello" && isTyped },
	}
	defer func() { webpage.Current = nil }()
	s := newHarness(t, "", 80, 24)
	checkRule(t, "a lesson that is declined", s.enter("LESSON transfer").m.hasScript(), false)
	checkRule(t, "a lesson that is accepted", s.enter("LESSON hello").m.hasScript(), true)
	forwardWebPageActions(nil)()
	checkRule(t, "leaving the dashboard clears the panel",
		shown.IsDashboard || webpage.Current.IsRevisit, false)
}

// This test sets webpage.Current, so it must not run in parallel.
func TestRunIsUnchangedWhilePageReadsIt(t *testing.T) {
	page := &webpage.Page{}
	webpage.Current = page
	defer func() { webpage.Current = nil }()
	s := newHarness(t, "", 80, 24)
	revision := func() [3]uint64 {
		current, _ := s.m.world.Sessions.Tooling().Revision()
		return current
	}
	checkWaitsForReader := func(name string, change func()) {
		before := revision()
		var atEndOfRead [3]uint64
		hasStarted, mustEnd := make(chan struct{}), make(chan struct{})
		cancel := sync.OnceFunc(func() { close(mustEnd) })
		read := func() {
			close(hasStarted)
			<-mustEnd
			atEndOfRead = revision()
		}
		var group sync.WaitGroup
		group.Go(func() { page.ReadSessions(read, cancel) })
		<-hasStarted
		change()
		cancel()
		group.Wait()
		checkRule(t, name+" changes the run", revision() != before, true)
		checkRule(t, name+" waits for the page", atEndOfRead == before, true)
	}
	checkWaitsForReader("a job", func() { s.enter("PUT bob 1; PUT joe 2") })
	s.start(suggested, 1)
	checkWaitsForReader("leaving a line in flight", s.m.leaveRun)
}

func TestSentencesAboutANode(t *testing.T) {
	committed := scene.Phase{Role: "participant", State: "COMMITTED"}
	for _, c := range []struct {
		node  scene.Node
		phase scene.Phase
		want  string
	}{
		{
			node: scene.Node{KeysHidden: 1, LocksHidden: 2, Keys: []scene.Key{
				{
					Name:     "a",
					Versions: []scene.Version{{Value: "2"}, {Deleted: true}},
					Intent:   &scene.Intent{TxnName: "ann", Deleted: true},
				},
				{
					Name:     "b",
					Versions: []scene.Version{{Deleted: true}, {Value: "1"}},
					Intent:   &scene.Intent{TxnName: "ann", Read: true},
				},
				{Name: "c", Intent: &scene.Intent{TxnName: "bea", Value: "7"}},
			}},
			want: "Key a is 2. ann has an intent on a: deleted. Key b is deleted. bea has an intent on c: 7. It has 1 more key.",
		},
		{
			node: scene.Node{Locks: []scene.Lock{
				{Key: "a", Holder: 1, Waiters: []string{"T3", "T2"}},
				{Key: "b", Holder: 3},
				{Key: "c", Holder: 2, Waiters: []string{"T1"}},
			}},
			want: "ann has locked a, for which cy and bea wait. cy has locked b. bea has locked c, for which ann waits.",
		},
		{
			node: scene.Node{
				Log: []scene.Record{{Synced: true}, {Type: "END", Txn: 1, TxnName: "ann"}},
			},
			want: "Its last log record is END of ann, not synced.",
		},
		{
			node:  scene.Node{Log: []scene.Record{{Synced: true}, {Type: "START", Lost: true}}},
			phase: scene.Phase{Role: scene.OnDisk, State: "PREPARED"},
			want:  "Its last log record is START, lost in the crash.",
		},
		{
			node: scene.Node{
				Roles: []scene.Role{
					{Txn: 1, Part: "coordinator", Phase: "votes 1/2", Detail: "waits for n3"},
				},
			},
			phase: committed,
			want:  "It is coordinator of ann, votes 1/2, waits for n3. It is participant of bea, COMMITTED.",
		},
		{
			node: scene.Node{
				Roles: []scene.Role{
					{Txn: 1, Part: "participant"},
					{Txn: 2, Part: "coordinator"},
					{Txn: 3, Part: "participant"},
				},
			},
			phase: committed,
			want:  "It is participant of ann. It is coordinator of bea. It is participant of cy.",
		},
	} {
		c.node.Name, c.node.State = "n2", "up"
		s := &scene.Scene{
			Txn:   3,
			Nodes: []scene.Node{{Name: "n1", State: "down", Reason: "killed"}, c.node},
			Groups: []scene.Group{
				{Name: "r1"},
				{
					Name: "r2",
					Term: 5,
					Copies: []scene.Copy{
						{Node: "n3", Term: 5}, {Node: "n1", Role: "down", Term: 4},
					},
				},
			},
			Step: scene.Step{
				Subject:  2,
				TxnNames: map[uint64]string{1: "ann", 2: "bea", 3: "cy"},
				Cards:    map[string]scene.Card{"n2": {Phase: c.phase}},
			},
		}
		checkRule(t, "the paragraphs", describeNodes(s),
			[]string{"n1 is down, killed. In r2 it is down, in term 4.", "n2 is up. " + c.want})
	}
}

func TestParagraphsNameAMissingRule(t *testing.T) {
	s := &scene.Scene{Step: scene.Step{MissingRule: "all-acks"}}
	checkRule(t, "the paragraphs", describeNodes(s), []string{"The rule all-acks is left out."})
}

func TestSentencesAboutAStep(t *testing.T) {
	s := &scene.Scene{
		Step: scene.Step{Waiting: []string{"c", "a"}, Results: []scene.Result{
			{Session: "a", Statement: "BEGIN"},
			{
				Session:   "b",
				Statement: "COMMIT",
				Answer:    "conflict",
				Detail:    "try again.",
				IsNew:     true,
			},
			{Session: "d", Statement: "GET k", Answer: "1", IsNew: true},
		}},
		Sessions: []scene.Session{
			{Name: "a", Statement: "LOCK k", Answer: "waits", More: "n2 is down"},
			{Name: "b"},
			{Name: "c", Statement: "SCAN", Answer: "waits"},
		},
		Alarms: []scene.Alarm{{Words: "One."}, {Words: "Two"}},
	}
	const want = "b ran COMMIT: conflict, try again. d ran GET k: 1. a is at LOCK k: waits, n2 is down. c is at SCAN: waits. One. Two."
	for _, c := range [][3]string{
		{"", "", ""},
		{"saved", "", " saved."},
		{"", "held", " held."},
		{"saved", "held", " saved, held."},
	} {
		s.Notice = c[0]
		var sentences stepSentences
		sentences.addScene(s, c[1])
		checkRule(t, "new results, waits, alarms and notes", strings.Join(webpage.Texts(sentences.list), " "), want+c[2])
	}
}

func TestSentencesAboutALongTable(t *testing.T) {
	line := "MSET"
	for i := range 21 {
		line += fmt.Sprint(" a", 10+i, " ", i)
	}
	s := newHarness(t, "", 80, 24).paste(line + "; VERSIONS\n")
	rows := strings.Split(describeOutput(s.last), "\n")
	if last := rows[len(rows)-1]; len(rows) != 21 ||
		!strings.Contains(last, "key a30") || strings.Contains(last, "a29") {
		t.Errorf("the last sentence is %q", last)
	}
	if nodes := DescribeNodes(s.m.world.Sessions); len(nodes) != 3 ||
		!strings.Contains(nodes[0], "Key a30 is 20.") {
		t.Errorf("the nodes are %q", nodes)
	}
}

func TestPageWaitsForItsTerminalToGrow(t *testing.T) {
	p := newPageHarness(t, "", webpage.Page{})
	p.send(tea.WindowSizeMsg{Width: 50, Height: 30})
	p.hides("60 columns")
}
