package screen

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"conclave/repl/diagram"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
)

func TestWrapLineKeepsTableColumns(t *testing.T) {
	for _, c := range []struct {
		line string
		want []string
	}{
		{"a  b", []string{"a  b"}},
		{"one two three four five six", []string{"one two three four", "five six"}},
		{"  one two three four five", []string{"one two three four", "five"}},
		{"who  one, two, three, four", []string{"who  one, two,", "     three, four"}},
		{"a key  a value  of some length", []string{"a key  a value  of …"}},
	} {
		if got := wrapLine(c.line, 20); !slices.Equal(got, c.want) {
			t.Errorf("wrapLine(%q) = %q, want %q", c.line, got, c.want)
		}
	}
}

func TestScriptHidesWhatWouldGiveAResultAway(t *testing.T) {
	for line, want := range map[string]string{
		`GET a => 1; GET b => 2`:         `GET a; GET b`,
		`GET a => "x; y"; COMMIT`:        `GET a; COMMIT`,
		`PUT a "b => c"; PUT d 'e => f'`: `PUT a "b => c"; PUT d 'e => f'`,
		`say It fails; see why`:          `say …`,
		`COMMIT; SAY It fails`:           `COMMIT; SAY …`,
		`bob: EXPECT 3; GET a`:           `bob: EXPECT …; GET a`,
		`EXPECT 3; expect 4`:             `EXPECT …; expect …`,
		`PUT say 1; PUT expect 2`:        `PUT say 1; PUT expect 2`,
	} {
		checkRule(t, line, hideExpected(line), want)
	}
	script := &scene.Script{Next: 2}
	for i, state := range []scene.LineState{scene.Ran, scene.Wrong, scene.Running, scene.ToCome} {
		script.Lines = append(script.Lines,
			scene.Line{Number: 7 + i, Text: "GET => 1", State: state})
	}
	for i, want := range []style.Ink{style.Dim, style.Bad, style.Accent, style.Text} {
		checkRule(t, fmt.Sprint("style of line ", i), scriptLines(script)[i].spans[1].Ink, want)
	}
	script.Lines[0].Answers = []scene.Answer{{Session: "bob", Words: "2"}, {Words: "1"}}
	checkRule(t, "lines", formatLines(scriptLines(script)),
		"7 GET => 1|bob: 2|1|8 GET => 1|▸9 GET|10 GET")
}

func TestFilterNeedsEveryWord(t *testing.T) {
	events := []scene.Event{
		{Node: "n1", Words: "logs", Txn: 1},
		{Node: "n2", Words: "YES to n1", Txn: 12, IsStep: true},
		{Node: "n2", Words: "crash"},
	}
	const yes, none = "▸0 n2 YES to n1 T12", "No event matches the filter."
	for filter, want := range map[string]string{
		"n2 N1":    yes,
		"yes":      yes,
		"T12":      yes,
		"t1 logs":  "0 n1 logs T1",
		"t0":       none,
		"crash n1": none,
	} {
		p := painterOf(&scene.Scene{Events: events}, &UI{Filter: Input{Text: filter}})
		checkRule(t, "picture of "+filter, formatLines(p.eventList().lines), want)
		p.s.Events = events[2:]
		lines, _ := p.eventsView(&Overlay{Kind: AllEvents, Events: events}, 80)
		checkRule(t, "overlay of "+filter, formatLines(lines), want)
	}
}

func TestDiagramOverlayPinsItsNodesAndMarksNewRows(t *testing.T) {
	for _, empty := range []*diagram.Diagram{nil, {}} {
		checkRule(t, "no diagram",
			formatLines(painterWithCards().diagramLines(&Overlay{Picture: empty}, 80)),
			"There is nothing to draw yet.")
	}
	d := diagramOf(1, strings.Repeat("1 n1>n2 OLD;", 20)+"2 n1>n2 NEW; 3 n2>n1 NEWER")
	for newFrom, want := range map[uint64]string{0: "[]", 2: "[NEW NEWER]"} {
		ui := &UI{
			Overlays: []Overlay{{Kind: TxnDiagram, Picture: d, Scroll: Bottom}},
			State:    State{Prompt: Prompt{IsShown: true}},
		}
		p := painted(&scene.Scene{NewFrom: newFrom, Diagram: diagramOf(2, "1 n1 note")}, ui, 80, 20)
		checkRule(t, "new rows", findAll(`(?m)^│ ▸.* ([A-Z]+)`, p.c.Text()), want)
		checkInOrder(t, rowsOf(p.c), "client n1 n2", "NEWER", "╯")
		text := p.c.Text()
		// The footer, the border, a blank row and the nodes do not count.
		numInside := 20 - 2 - 4
		checkRule(t, "position", findNumber(`(\d+)–`, text)+numInside-1,
			findNumber(` of (\d+)`, text))
	}
}

// The divider is in row 16 of 24.
func TestBoxStaysAboveTheResults(t *testing.T) {
	p := painterOf(new(scene.Scene), new(UI))
	p.at.divider.Y = 16
	for _, c := range []struct {
		rule     string
		overlay  Overlay
		numLines int
		want     string // the top row, the height and the padding
	}{
		{"it is centred", Overlay{Kind: Words}, 2, "5 6 1"},
		{"it leaves the arrows visible", Overlay{Kind: Words, About: Wire}, 2, "1 6 1"},
		{"it drops its padding", Overlay{Kind: Words}, 12, "1 14 0"},
		{"and then scrolls", Overlay{Kind: Words, About: Wire}, 30, "0 16 0"},
		{
			"an answer may cover the results",
			Overlay{Kind: Words, MayCoverCaption: true},
			30,
			"0 23 0",
		},
		{"so may the help", Overlay{Kind: HelpKeys}, 15, "2 19 1"},
		{"but only if it must", Overlay{Kind: HelpKeys}, 13, "1 15 0"},
	} {
		checkRule(t, c.rule, fmt.Sprint(p.placeBox(&c.overlay, c.numLines)), c.want)
	}
	huge := &Overlay{Kind: Words, Text: make([]string, maxOverlayLines+1), Scroll: Bottom}
	p.drawOverlay(huge)
	checkInOrder(t, rowsOf(p.c), "… 1 more line")
}
