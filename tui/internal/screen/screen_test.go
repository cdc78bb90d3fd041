package screen_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"charm.land/lipgloss/v2"
	"pgregory.net/rapid"

	"conclave/repl/diagram"
	"conclave/tui/internal/screen"
	"conclave/tui/internal/style"
	"conclave/util/testutil/golden"
)

var plain = style.New("plain", style.NoColour)

// checkGolden compares a screen with its golden file. With -update it rewrites the file first.
func checkGolden(t *testing.T, name, got string) {
	t.Helper()
	golden.Hold(t, "testdata/"+name+".txt", got+"\n")
}

func TestGoldenScenes(t *testing.T) {
	for _, sc := range goldenScenes {
		// The function of builds the scene: the cluster state that a screen shows.
		s := sc.of(t)
		for _, size := range [][2]int{{80, 24}, {120, 40}} {
			name := fmt.Sprintf("%s-%dx%d", sc.name, size[0], size[1])
			checkGolden(t, name, screen.Screen(s, defaultUI(), size[0], size[1], plain))
		}
	}
	s := inDoubt(t)
	checkGolden(t, "in-doubt-200x60", screen.Screen(s, defaultUI(), 200, 60, plain))
	checkGolden(t, "in-doubt-60x16", screen.Screen(s, defaultUI(), 60, 16, plain))
	checkGolden(t, "too-small", screen.Screen(s, defaultUI(), 59, 16, plain))
	checkGolden(t, "large", screen.Screen(s, defaultUI(), 100, 30, largeTheme()))
}

// largeTheme returns the large theme without colour.
func largeTheme() *style.Styles { return style.New("large", style.NoColour) }

func TestGoldenViews(t *testing.T) {
	for _, d := range views {
		s := inDoubt(t)
		if d.name == "notice" {
			s.Notice = "n1 is up: there is nothing to recover"
		}
		// Here of builds the UI state, such as an open overlay.
		checkGolden(t, "view-"+d.name, screen.Screen(s, d.of(t), 80, 24, plain))
	}
}

// TestOutputFitsScreen paints random scenes with malformed text at random screen sizes.
func TestOutputFitsScreen(t *testing.T) {
	diagrams := []*diagram.Diagram{nil, commitDiagram(t, ""), commitDiagram(t, "decision.logged")}
	rapid.Check(t, func(t *rapid.T) {
		s := randomScene(t, diagrams)
		ui := randomUI(t, s, diagrams)
		st := style.New(rapid.SampledFrom(style.Themes).Draw(t, "theme"),
			style.Profile(rapid.IntRange(0, 3).Draw(t, "profile")))
		w, h := rapid.IntRange(1, 200).Draw(t, "w"), rapid.IntRange(1, 200).Draw(t, "h")
		if rapid.Bool().Draw(t, "small") {
			w, h = min(w, 90), min(h, 30)
		}
		for range 3 {
			checkFits(t, screen.Screen(s, ui, w, h, st), w, h)
			switch rapid.IntRange(0, 2).Draw(t, "do") {
			case 0:
				screen.Tab(s, ui, rapid.SampledFrom([]int{-1, 1}).Draw(t, "delta"))
			case 1:
				screen.Move(s, ui, w, h, rapid.IntRange(-1, 1).Draw(t, "dx"),
					rapid.IntRange(-1, 1).Draw(t, "dy"), st)
			default:
				screen.ScrollBy(s, ui, w, h, rapid.IntRange(-9, 9).Draw(t, "lines"), st)
			}
		}
	})
}

func checkFits(t interface {
	Helper()
	Fatalf(string, ...any)
}, screen string, w, h int,
) {
	t.Helper()
	lines := strings.Split(screen, "\n")
	if len(lines) > h {
		t.Fatalf("%d lines of %d", len(lines), h)
	}
	for y, l := range lines {
		if got := lipgloss.Width(l); got > w {
			t.Fatalf("line %d takes %d cells of %d: %q", y, got, w, l)
		}
		if strings.ContainsFunc(stripStyles(l), isControl) {
			t.Fatalf("a control character in %q", l)
		}
	}
}

func isControl(r rune) bool { return r < ' ' || r >= 0x7f && r < 0xa0 }

// stripStyles removes SGR sequences from l, and no other escape sequences.
func stripStyles(l string) string {
	for {
		at := strings.Index(l, "\x1b[")
		end := strings.IndexByte(l[max(at, 0):], 'm')
		if at < 0 || end < 0 || strings.Trim(l[at+2:at+end], "0123456789;") != "" {
			return l
		}
		l = l[:at] + l[at+end+1:]
	}
}

func TestNoEscapesWithoutColour(t *testing.T) {
	for _, st := range []*style.Styles{plain, largeTheme(), style.New("dark", style.NoColour)} {
		if got := screen.Screen(inDoubt(t), defaultUI(), 120, 40, st); strings.Contains(got,
			"\x1b") {
			t.Errorf("theme %s emits escape sequences without colour", st.Name)
		}
	}
}

func TestKeyFactsAreInPlainText(t *testing.T) {
	s := inDoubt(t)
	for _, size := range [][2]int{{60, 16}, {80, 24}, {120, 40}, {200, 60}} {
		got := screen.Screen(s, defaultUI(), size[0], size[1], plain)
		for _, want := range []string{"IN DOUBT", "DOWN", "T4 is in doubt on n1", "bob=",
			"PREPARED", "carol", "What may n1 do now?", "press space"} {
			if !strings.Contains(got, want) {
				t.Errorf("%dx%d lacks %q:\n%s", size[0], size[1], want, got)
			}
		}
	}
}

func TestTabReachesEveryNodeAndPanel(t *testing.T) {
	s, ui := crowded(t), defaultUI()
	ui.State.SelectCard(true)
	seen := map[screen.Focus]bool{}
	for range 30 {
		seen[ui.Focus] = true
		if f := ui.Focus; f.Panel == screen.Cards {
			got := screen.Screen(s, ui, 80, 24, plain)
			if want := "[" + s.Nodes[f.Item].Name + "]"; !strings.Contains(got, want) {
				t.Errorf("%s has the focus but is not visible:\n%s", s.Nodes[f.Item].Name, got)
			}
		}
		screen.Tab(s, ui, 1)
	}
	// Panels is the number of panels. Each is one tab stop, except Cards, which has one per node.
	if want := len(s.Nodes) + int(screen.Panels) - 1; len(seen) != want {
		t.Errorf("tab reaches %d items, want %d", len(seen), want)
	}
	seenBackward := map[screen.Focus]bool{}
	for range 30 {
		seenBackward[ui.Focus] = true
		screen.Tab(s, ui, -1)
	}
	if !maps.Equal(seen, seenBackward) {
		t.Errorf("shift+tab reaches %v, but tab reaches %v", seenBackward, seen)
	}
}

func TestMessageMovesWithTime(t *testing.T) {
	s := prepared(t)
	// Last holds the messages already delivered, which would be drawn too.
	s.Network.Last = nil
	var columns []int
	for i := range 11 {
		s.Now = 12*ms + time.Duration(i)*ms/10
		for line := range strings.SplitSeq(screen.Screen(s, defaultUI(), 120, 40, plain), "\n") {
			before, _, found := strings.Cut(line, "YES T4 ─▸")
			if found && strings.ContainsAny(line, "├╟") {
				columns = append(columns, len([]rune(before)))
				break
			}
		}
	}
	if len(columns) == 0 {
		t.Fatal("the message is not drawn")
	}
	if !slices.IsSorted(columns) || columns[0] == columns[len(columns)-1] {
		t.Errorf("the message is at columns %v, want it to move right", columns)
	}
}

func TestMessageMovesDuringAnimation(t *testing.T) {
	s := prepared(t)
	s.Network.Last = nil
	m := &s.Network.Messages[0]
	for _, latency := range []time.Duration{0, ms} {
		s.Now, m.At = m.Sent, m.Sent+latency
		ui, last := defaultUI(), -1
		for part := range 5 {
			// Ahead is the animation toward the next scene, and Part its progress from 0 to 1.
			ui.Ahead = &screen.Ahead{Now: m.At, Arriving: []uint64{m.ID}, Part: float64(part) / 4}
			at := -1
			for l := range strings.SplitSeq(screen.Screen(s, ui, 120, 40, plain), "\n") {
				if before, _, ok := strings.Cut(l, "YES T4 ─▸"); ok && at < 0 {
					at = len([]rune(before))
				}
			}
			if at <= last {
				t.Errorf("latency %v: the message is at %d after %d", latency, at, last)
			}
			last = at
		}
	}
}

func TestMatching(t *testing.T) {
	got := screen.Matching(sampleEvents(), "N1 t4?")
	if len(got) != 2 {
		t.Errorf("got %d events, want 2: %v", len(got), got)
	}
	if all := screen.Matching(sampleEvents(), "  "); len(all) != len(sampleEvents()) {
		t.Errorf("an empty filter hides %d events", len(sampleEvents())-len(all))
	}
}

func BenchmarkScreen(b *testing.B) {
	s := crowded(b)
	for _, size := range [][2]int{{80, 24}, {120, 40}, {200, 60}} {
		b.Run(fmt.Sprintf("%dx%d", size[0], size[1]), func(b *testing.B) {
			st, ui := style.New("dark", style.True), defaultUI()
			b.ReportAllocs()
			for b.Loop() {
				screen.Screen(s, ui, size[0], size[1], st)
			}
		})
	}
}
