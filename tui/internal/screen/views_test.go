package screen_test

import (
	"testing"

	"conclave/tui/internal/scene"
	"conclave/tui/internal/screen"
)

// commandLineUI has the command line open, with completions.
func commandLineUI() *screen.UI {
	ui := defaultUI()
	ui.Command = screen.Command{Open: true, Text: "carol: RE", Cursor: 9,
		Candidates: []string{"RECOVER", "RESET", "RESOLVE"}, Chosen: 0}
	return ui
}

// whyUI has the result of WHY in an overlay.
func whyUI() *screen.UI {
	ui := defaultUI()
	ui.Overlays = []screen.Overlay{{Kind: screen.Words, Title: "why carol waits", Text: []string{
		"carol: GET bob waits for T4, which is in doubt on n1.",
		"",
		"n1 has prepared T4, and coordinator n3 is down. n1 has asked n2, which is also " +
			"prepared. No reachable node knows the outcome, so n1 is blocked.",
		"",
		"It ends when n3 recovers (RECOVER n3), or with a heuristic decision (RESOLVE T4 COMMIT ON n1).",
	}}}
	return ui
}

func helpUI() *screen.UI {
	ui := defaultUI()
	ui.Help = []screen.Group{
		{
			Title: "playback",
			Keys: []screen.Hint{{"space .", "next statement; pause or resume playback"},
				{"n", "the next message or sync"}, {"b", "back one message"},
				{"B", "back one statement"},
				{"g", "to the end"}, {"+ -", "faster, slower"}},
		},
		{Title: "navigation", Keys: []screen.Hint{{"tab 1-9 hjkl", "move the focus"},
			{"enter", "open the focused item"}, {"e", "explain: WHY"}, {"f /", "filter the events"},
			{"t", "theme: dark, light, plain, large"}, {"s", "save the screen as text and SVG"}}},
		{Title: "faults", Keys: []screen.Hint{{"K", "kill the focused node"}, {"R", "recover it"},
			{"P", "isolate it"}, {"D", "drop the focused message"}}},
		{Title: "general", Keys: []screen.Hint{{":", "open the command line"},
			{"?", "help"}, {"esc", "close the top overlay"}, {"q ctrl-c", "quit"}}},
	}
	ui.Overlays = []screen.Overlay{{Kind: screen.HelpKeys, Title: "keys"}}
	return ui
}

// logUI has a node's log in an overlay, scrolled to the end.
func logUI() *screen.UI {
	ui := defaultUI()
	var records []scene.Record
	for i := range 60 {
		r := scene.Record{LSN: uint64(i + 1), Type: "PREPARED", Txn: uint64(i/2 + 3),
			Detail: "bob=3 joe=9", Synced: i < 58}
		if i%2 == 1 {
			r.Type, r.Detail = "COMMITTED", "@7"
		}
		records = append(records, r)
	}
	ui.Overlays = []screen.Overlay{{Kind: screen.NodeLog, Title: "log of n1", Records: records,
		Scroll: screen.Bottom}}
	return ui
}

func historyUI() *screen.UI {
	ui := defaultUI()
	ui.Overlays = []screen.Overlay{{Kind: screen.KeyHistory, Title: "keys of n1", Keys: []scene.Key{
		{Name: "bob", Versions: []scene.Version{version("10", 3), version("7", 2), version("5", 1)},
			Intent: &scene.Intent{Txn: 4, Value: "3", InDoubt: true}},
		{Name: "ann", Versions: []scene.Version{{TS: 9, Deleted: true}, version("5", 2)}, Older: 3},
	}}}
	return ui
}

func diagramUI(t testing.TB) *screen.UI {
	ui := defaultUI()
	ui.Overlays = []screen.Overlay{{Kind: screen.TxnDiagram, Title: "T1",
		Picture: commitDiagram(t, "")}}
	return ui
}

func filterUI() *screen.UI {
	ui := defaultUI()
	ui.Overlays = []screen.Overlay{{Kind: screen.AllEvents, Title: "events"}}
	ui.Filter = screen.Input{Open: true, Text: "n1 t4", Cursor: 2}
	return ui
}

func focusedUI(p screen.Panel) func(testing.TB) *screen.UI {
	return func(testing.TB) *screen.UI {
		ui := defaultUI()
		ui.Focus = screen.Focus{Panel: p}
		return ui
	}
}

// views are the view states that have golden files.
var views = []struct {
	name string
	of   func(testing.TB) *screen.UI
}{
	{"command", ignoreTB(commandLineUI)}, {"why", ignoreTB(whyUI)}, {"help", ignoreTB(helpUI)},
	{"log", ignoreTB(logUI)}, {"history", ignoreTB(historyUI)}, {"diagram", diagramUI},
	{"filter", ignoreTB(filterUI)}, {"diagram-focus", focusedUI(screen.Diagram)},
	{"script-focus", focusedUI(screen.Script)}, {"events-focus", focusedUI(screen.Events)},
	{"notice", func(testing.TB) *screen.UI { return defaultUI() }},
}

func ignoreTB(f func() *screen.UI) func(testing.TB) *screen.UI {
	return func(testing.TB) *screen.UI { return f() }
}
