package screen

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"conclave/repl/diagram"
	"conclave/repl/lang"
	"conclave/repl/lang/play"
	"conclave/repl/result"
	"conclave/repl/schedule"
	"conclave/repl/session/traffic"
	"conclave/tui/internal/canvas"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/util/draw/timeline"
)

func tableOf(numLines int) []*result.Result {
	return []*result.Result{{Statement: "HELP", Text: strings.Repeat("line\n", numLines)}}
}

func formatLines(lines []displayLine) string {
	return joinEach(lines, "|", func(l displayLine) any {
		return textIf(l.isChanged, changeMark) + squeeze(textOf(l.spans))
	})
}

// features adds each of the things that compete for the screen.
var features = map[string]func(*scene.Scene, *UI){
	"steps": func(s *scene.Scene, ui *UI) {
		s.Step.Facts.Account = accountOf(nil, nil)
		ui.State.ShowsSteps = true
	},
	"[events]":  func(_ *scene.Scene, ui *UI) { ui.Focus.Panel = Events },
	"[wire]":    func(_ *scene.Scene, ui *UI) { ui.Focus.Panel = Wire },
	"[diagram]": func(_ *scene.Scene, ui *UI) { ui.Focus.Panel = Diagram },
	"prompt":    func(_ *scene.Scene, ui *UI) { ui.State.Prompt.IsShown = true },
	"HELP":      func(s *scene.Scene, _ *UI) { s.Step.Tables = tableOf(12) },
	"commits/s": func(s *scene.Scene, _ *UI) { s.Traffic = new(traffic.Report) },
	"timeline":  func(s *scene.Scene, _ *UI) { s.Timeline = new(timeline.Timeline) },
	"saga":      func(s *scene.Scene, _ *UI) { s.Saga = new(scene.Saga) },
	"wait-for":  func(s *scene.Scene, _ *UI) { s.Step.WaitGraph = graphOf("12", 0, "12") },
	"requested": func(s *scene.Scene, _ *UI) { s.Step.IsRequested = true },
	"message": func(s *scene.Scene, _ *UI) {
		s.Network.Messages = []scene.Message{{From: "n1", To: "n2"}}
	},
	"marked": func(s *scene.Scene, _ *UI) {
		s.Step.Marks = []scene.Mark{{Kind: scene.MarkMessage}}
	},
	"stepping": func(s *scene.Scene, _ *UI) { s.Step.Schedule.ShowsMessages = true },
	"caption":  func(s *scene.Scene, _ *UI) { s.Caption = []string{" one", " two"} },
	"PLAY": func(s *scene.Scene, _ *UI) {
		s.Step.Schedule = scene.Schedule{
			Steps:  []scene.ScheduleStep{{Text: "c1", State: play.Done}},
			Order:  "c1",
			Values: "A=1",
		}
	},
	"headline": func(s *scene.Scene, _ *UI) {
		s.Alarms = []scene.Alarm{{Words: strings.Repeat("why ", 25) + "end.", AccountOf: 1}}
	},
}

func TestChoiceOfThePicture(t *testing.T) {
	// The empty string stands for the sequence diagram.
	for names, want := range map[string]string{
		"steps [events] HELP":      "",
		"[events] HELP":            "[events]",
		"HELP commits/s [diagram]": "HELP",
		"HELP [wire]":              "",
		"commits/s [wire]":         "commits/s",
		"timeline [wire]":          "",
		"timeline [diagram]":       "",
		"timeline marked HELP":     "",
		"timeline requested saga":  "timeline",
		"saga requested wait-for":  "",
		"saga stepping wait-for":   "saga",
		"wait-for":                 "wait-for",
		"wait-for message":         "",
		"wait-for message PLAY":    "wait-for",
		"wait-for PLAY stepping":   "",
	} {
		s, ui := sceneOf(2), new(UI)
		for name := range strings.FieldsSeq(names) {
			features[name](s, ui)
		}
		p := painted(s, ui, 60, 24)
		checkRule(t, "sequence diagram for "+names, p.picture.isSequence, want == "")
		checkInOrder(t, rowsOf(p.c)[p.at.picture.Y:][:1], want)
	}
}

func TestNoPartOfTheScreenCoversAnother(t *testing.T) {
	forSeeds(t, 80, func(t *testing.T, r *rand.Rand) {
		s, _ := randomCards(r, pick(r, 3, 6))
		ui := &UI{
			Hints: []Hint{{"?", "keys"}},
			State: State{isCardSelected: r.IntN(3) == 0, HidesCaption: r.IntN(4) == 0},
		}
		ui.State.cards.size = cardSize(r.IntN(3))
		s.Step.Results = []scene.Result{{Answer: "answer", IsNew: true}}
		features[pick(r, "steps", "HELP", "timeline", "saga", "wait-for", "message", "[events]")](s,
			ui)
		for _, name := range []string{"PLAY", "caption", "headline", "prompt"} {
			if r.IntN(2) == 0 {
				features[name](s, ui)
			}
		}
		p := painted(s, ui, 80, 20+r.IntN(14))
		want := []string{
			textIf(s.Alarms != nil, "end."),
			textIf(s.Step.Schedule.Steps != nil, "PLAY ✓c1\norder c1\nvalues A=1\n"),
			"answer",
			textIf(s.Caption != nil && !ui.State.HidesCaption, "┃ one\n┃ two\n"),
		}
		if ui.State.ShowsSteps {
			want = []string{want[0], "1. Step.\n2. Step.\n"}
		}
		rows := rowsOf(p.c)
		checkInOrder(t, rows[p.at.divider.Y:], append(want, "? keys")...)
		// These rows have the strip and the titles.
		top := strings.Join(rows[1:p.at.cards.Y+min(len(p.cards), 1)], "\n")
		checkEqual(t, "nodes of\n"+top,
			len(findAll(`(n\d)`, top))+findNumber(`(\d) more node`, top), len(s.Nodes))
		checkEqual(t, "a hidden caption is shown",
			ui.State.HidesCaption && slices.Contains(rows, "┃ one"), false)
		least := minRegionRows
		if p.picture.isSequence {
			least = len(s.Network.Messages)
		}
		checkEqual(t, "the picture has rows", p.at.picture.H >= least,
			p.selectedCardSize() != fullScreen)
		if p.picture.isSequence || p.picture.keepsLocksVisible ||
			p.selectedCardSize() != usualSize {
			checkEqual(t, "the cards stay", p.at.cards.H >= minRegionRows, true)
		} else if p.at.picture.H < p.picture.wantedHeight {
			checkEqual(t, "the cards give way", p.at.cards.H, 0)
		}
	})
}

// The last of seven steps needs two rows of the diagram, and each takes two rows of the list.
func TestListedStepsLeaveTheDiagramARowForEach(t *testing.T) {
	s := sceneOf(2)
	s.Diagram = diagramOf(1, "1 n1 note; 2 n1 note; 3 n1 note; 4 n1 note; 5 n1 note; 6 n1 note;"+
		"7 n2 crash; 8 n2 restart")
	a := accountOf([]uint64{1}, []uint64{2}, []uint64{3}, []uint64{4}, []uint64{5},
		[]uint64{6}, []uint64{7})
	s.Step.Facts.Account = a
	// No text is cut to make room.
	for numWords, want := range map[int]string{16: "[1 2 3 4 5 6 7]", 29: "[2 3 4 5 6 7]"} {
		for i := range a.Steps {
			a.Steps[i].Text = strings.Repeat("word ", numWords) + "end"
		}
		text := painted(s, &UI{State: State{ShowsSteps: true, Prompt: Prompt{IsShown: true}}},
			80, 28).c.Text()
		checkRule(t, "numbers beside the diagram of\n"+text, findAll(`(\d)\. [│├]`, text), want)
		checkRule(t, "whole steps", strings.Count(text, "end"), 7)
	}
}

func TestLongTimelineKeepsItsVerdictInView(t *testing.T) {
	s := &scene.Scene{Timeline: &timeline.Timeline{
		Actors: []string{"a", "b"}, Rows: []timeline.Row{{Text: "GET"}, {Actor: 1, Text: "PUT"}},
		Edges: []timeline.Edge{{To: 1, Text: "first"}, {From: 1, Text: "second"}},
	}}
	for _, c := range []struct {
		rule                   string
		h                      int
		notes                  []string
		isRequested, isPlaying bool
		ending                 string
	}{
		{"it has room", 24, []string{"verdict"}, true, false, "second"},
		{
			"the list of edges is counted", 10, []string{"a", "b", "verdict"}, true, true,
			"|b|verdict … 2 more lines",
		},
		{"only after a verdict", 5, nil, true, false, "second"},
		{"PLAY takes rows from the cards", 10, []string{"verdict"}, false, true, "second"},
		{"otherwise it scrolls", 10, []string{"verdict"}, false, false, "second"},
	} {
		s.Timeline.Notes = c.notes
		s.Step = scene.Step{IsRequested: c.isRequested}
		p := &painter{s: s, ui: &UI{}, c: canvas.New(80, c.h)}
		if c.isPlaying {
			s.Step.Schedule.Steps = make([]scene.ScheduleStep, 1)
		}
		pic := p.timeline()
		checkInOrder(t, []string{formatLines(pic.lines), ""}, "GET", "PUT", c.ending+"\n")
		checkRule(t, c.rule+": rows", pic.wantedHeight,
			countIf(c.isRequested || c.isPlaying)*(1+len(pic.headings)+len(pic.lines)))
		checkRule(t, c.rule+": cards", pic.keepsLocksVisible, c.isPlaying && !c.isRequested)
	}
}

func TestBandOfACommitHasItsOwnInk(t *testing.T) {
	s, st := sceneOf(1), style.New("dark", style.True)
	s.Step.Cards["n1"] = scene.Card{
		Phase: scene.Phase{Role: scene.Coordinator, Tone: diagram.Good},
	}
	s.Step.Facts.Nodes = map[string]scene.NodeFacts{
		"n1": {IsCoordinator: true, Phases: []scene.RolePhase{{Role: scene.Coordinator, Tone: diagram.Good}}},
	}
	inkOfBand := func(c *canvas.Canvas) style.Ink {
		runs := c.Runs(2, st)
		// The last run is the border.
		return runs[len(runs)-2].Ink
	}
	checkRule(t, "Paint", inkOfBand(Paint(s, new(UI), 60, 24, st)), style.BandGood)
}

func TestCachesFollowTheirContentAndTheWidth(t *testing.T) {
	first, second := tableOf(1)[0],
		&result.Result{Statement: "WHY", Text: strings.Repeat("word ", 14)}
	one, two := diagramOf(1, "1 n1>n2 A"), diagramOf(1, "1 n1>n2 A; 2 n2>n1 B")
	ui := new(UI)
	for i, c := range []struct {
		tables []*result.Result
		d      *diagram.Diagram
		w      int
	}{
		{[]*result.Result{first}, one, 80},
		{[]*result.Result{first, first}, two, 80},
		{[]*result.Result{first, second}, one, 80},
		{[]*result.Result{first, second}, one, 60},
	} {
		content := func(ui *UI) string {
			p := &painter{
				s:  &scene.Scene{Diagram: c.d, Step: scene.Step{Tables: c.tables}},
				ui: ui,
				c:  canvas.New(c.w, 1),
			}
			return p.tables().title + "|" + formatLines(p.tables().lines) +
				formatLines(p.diagramLines(new(Overlay), c.w))
		}
		checkRule(t, fmt.Sprint("frame ", i), content(ui), content(new(UI)))
		checkInOrder(t, []string{content(ui)}, "HELP|line"+textIf(i > 1, "|WHY|word"))
	}
	noted := &result.Result{Text: "line", Notes: []string{"note"}, By: play.By, Resumed: true}
	checkRule(t, "a table has no side notes", ResultLines(noted, 80), "[line]")
	checkRule(t, "its result keeps them", noted.Notes, "[note]")
}

func TestEachPictureHasItsOwnScrollPosition(t *testing.T) {
	s, ui := sceneOf(2), new(UI)
	s.Events = make([]scene.Event, 50)
	s.Script = scene.Script{
		Lines: slices.Repeat([]scene.Line{{Answers: make([]scene.Answer, 1)}}, 30), Next: 10,
	}
	s.Diagram = diagramOf(1, strings.Repeat("1 n1 note;", 29)+"1 n1 note")
	scroll := func(panel Panel, lines int) string {
		ui.Focus.Panel = panel
		Move(s, ui, 100, 24, 0, lines, plainStyles)
		return painted(s, ui, 100, 24).c.Text()
	}
	checkRule(t, "events", findNumber(`(\d+) below`, scroll(Events, -3)), 3)
	checkRule(t, "the script begins six lines above its next one",
		findNumber(`(\d+) above`, scroll(Script, 2)), 20-6+2)
	checkRule(t, "diagram", findNumber(`(\d+) below`, scroll(Diagram, -1)), 1)
	scroll(Diagram, -Bottom)
	checkRule(t, "it stops at the top", findNumber(`(\d+) above`, scroll(Cards, 1)), 1)
	scroll(Diagram, Bottom)
	checkRule(t, "and at the bottom", findNumber(`(\d+) below`, scroll(Diagram, -2)), 2)

	p := painterOf(s, new(UI))
	p.at.picture = canvas.Rect{W: 30, H: 4}
	p.picture = picture{
		title:      "T",
		defaultTop: Bottom,
		headings:   textLines([]string{"head"}, 9),
		lines:      textLines(strings.Fields("a b c"), 9),
	}
	p.drawPicture()
	checkInOrder(t, rowsOf(p.c), "↑ 1 above", "\nhead\nb\nc")
}

func TestSelectionMovesAmongTheItemsThatExist(t *testing.T) {
	s := sceneOf(2)
	s.Sessions = make([]scene.Session, 3)
	order := []Focus{{Cards, 0}, {Cards, 1}, {Diagram, 0}, {Sessions, 0}, {Events, 0}}
	for i, from := range order {
		for _, delta := range []int{1, -1} {
			ui := &UI{Focus: from}
			Tab(s, ui, delta)
			checkRule(t, fmt.Sprint("tab ", delta, " from ", from), ui.Focus,
				order[(i+delta+len(order))%len(order)])
			checkRule(t, "a card is selected", painterOf(s, ui).selectedNode() >= 0,
				ui.Focus.Panel == Cards)
		}
	}
	s.Network = scene.Network{Messages: make([]scene.Message, 4), Hidden: 1}
	for _, c := range []struct {
		from   Focus
		dx, dy int
		want   Focus
	}{
		{Focus{Cards, 1}, -1, 0, Focus{Cards, 0}},
		{Focus{Cards, 1}, 1, 0, Focus{Cards, 1}},
		{Focus{Cards, 1}, 0, -1, Focus{Cards, 1}},
		{Focus{Wire, 2}, 0, 1, Focus{Wire, 3}},
		{Focus{Wire, 3}, 0, 1, Focus{Wire, 3}},
		{Focus{Wire, 0}, -1, 0, Focus{Wire, 0}},
		{Focus{Wire, 0}, 0, -1, Focus{Cards, 0}},
		{Focus{Sessions, 1}, 0, 1, Focus{Sessions, 2}},
		{Focus{Sessions, 2}, 0, 1, Focus{Sessions, 2}},
		{Focus{Sessions, 1}, 0, -1, Focus{Sessions, 0}},
	} {
		ui := &UI{Focus: c.from}
		Move(s, ui, 80, 24, c.dx, c.dy, plainStyles)
		checkRule(t, fmt.Sprint("move ", c), ui.Focus, c.want)
		checkRule(t, "a card is selected", painterOf(s, ui).selectedNode() >= 0,
			ui.Focus.Panel == Cards)
	}
}

func TestVerdictsOfSchedulesStayInTheirColumns(t *testing.T) {
	verdicts := func(name, holds string, notes ...string) *result.Result {
		return &result.Result{
			Session:    name,
			Notes:      notes,
			Precedence: &schedule.Graph{Txns: []int{1}, Conclusion: "T1"},
			Rows:       &result.Table{Rows: [][]result.Cell{{{S: "strict"}, {S: holds}}}},
			TwoPhase:   &schedule.Verdict{Property: "2PL", Holds: holds},
		}
	}
	all := []*result.Result{
		verdicts("S1", "yes", "a"),
		verdicts("S2", "unknown", "b", "c"),
		verdicts("S3", "no", "c", "a"),
	}
	all[1].GivenLocks = []schedule.Verdict{
		{Property: "legal", Holds: "yes", Reason: "fine"},
		{Property: "2PL", Holds: "no", Reason: "late"},
	}
	checkRule(t, "summary",
		joinEach(scheduleSummary(all, 80), "", func(l displayLine) any {
			return "\n" + strings.TrimRight(textOf(l.spans), " ")
		}), `
                       S1      S2      S3
strict                 yes     unknown no
2PL                    yes             no
legal locks                    yes
2PL locks                      no
S1, S3: a
S2: b
S2, S3: c`)
	checkInOrder(t, []string{formatLines(scheduleSummary(slices.Repeat(all[:1], 9), 60))},
		"|strict"+strings.Repeat(" yes", 9)+"|")
	checkRule(t, "one schedule", len(scheduleSummary(all[:1], 80)), 0)
	checkRule(t, "another result", len(scheduleSummary(append(all, tableOf(1)...), 80)), 0)
	checkRule(t, "only a violation has its reason",
		formatLines(scheduleAnalysis(all[1], 80, plainStyles)),
		"legal locks yes|2PL locks no late|Precedence graph: T1|Note: b|Note: c")
}

func TestPrecedenceGraphKeepsItsOrderAndSaysWhenItIsCut(t *testing.T) {
	g := &schedule.Graph{Txns: []int{3, 1, 4, 2}, Conclusion: "one, two", Edges: []schedule.Edge{
		{From: 3, To: 1, Items: []string{"A", "B"}},
		{From: 3, To: 2, Items: []string{"C"}},
		{From: 1, To: 2, Items: []string{"C"}},
	}}
	text := sketch(formatLines(precedenceLines(g, 80, plainStyles)))
	checkInOrder(t, []string{text}, "A,B", "│ T3 │─▸│ T1 │ │ T4 │ │ T2 │", "─ C ─", "─ C ─",
		"Precedence graph: one, two")
	checkInOrder(t, []string{formatLines(precedenceLines(g, 31, plainStyles))},
		"T4 │|", "too large")
	for cycleLen, want := range map[int]style.Ink{0: style.Good, 4: style.Bad} {
		g.CycleLen = cycleLen
		lines := precedenceLines(g, 80, plainStyles)
		checkRule(t, "colour of the conclusion", lines[len(lines)-1].spans[1].Ink, want)
	}
	g.CycleLen = 4
	checkRule(t, "a cycle is whole or omitted",
		strings.HasPrefix(formatLines(precedenceLines(g, 31, plainStyles)),
			"Precedence graph (too"), true)
}

func TestCardsGiveWayToATallPictureUnlessItIsAboutThem(t *testing.T) {
	for _, c := range []struct {
		feature string
		size    cardSize
		want    int
	}{{"requested", usualSize, 0}, {"requested", halfScreen, 3}, {"PLAY", usualSize, 3}} {
		s, ui := sceneOf(3), &UI{State: State{isCardSelected: true, cards: cardView{size: c.size}}}
		s.Timeline = &timeline.Timeline{Actors: []string{"a"}, Rows: make([]timeline.Row, 30)}
		features[c.feature](s, ui)
		checkRule(t, fmt.Sprint("cards for ", c),
			len(newPainter(s, ui, 80, 24, plainStyles).cards), c.want)
	}
}

func TestClickMissesWhatIsNotDrawn(t *testing.T) {
	s := sceneOf(2)
	s.Diagram = diagramOf(1, "1 n1>n2 A")
	ui := &UI{
		State: State{
			Prompt: Prompt{Buttons: []ButtonGroup{{Buttons: []Button{{Label: "KILL n1"}}}}},
		},
	}
	for _, c := range []struct{ feature, want string }{
		{"message", "1 1"}, {"HELP", "0 1"}, {"steps", "1 0"},
	} {
		features[c.feature](s, ui)
		var messages, offers int
		for y := range 24 {
			_, isOffer := ButtonAt(s, ui, 60, 24, 4, y, plainStyles)
			offers += countIf(isOffer)
			messages += countIf(MessageAt(s, ui, 60, 24, 4, y, plainStyles) >= 0)
		}
		checkRule(t, "rows with a message and with an offer, after "+c.feature,
			fmt.Sprint(messages, offers), c.want)
	}
}

func TestReportHasTheWarningsThatDoNotFitBelowIt(t *testing.T) {
	r := &result.Result{Stmt: lang.Compare{}, Status: result.OK, Rows: result.NewTable("protocol", "check")}
	for n := 1; n <= 4; n++ {
		r.Warnings = append(r.Warnings, result.Warning{Message: "a limit"})
		if lines := ResultLines(r, 80); strings.Contains(lines[0], "a limit") != (n == 4) {
			t.Errorf("with %d warnings: %q", n, lines)
		}
	}
}
