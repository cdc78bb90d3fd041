package tui

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"conclave/engine"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/view"
	"conclave/repl/course/lesson"
	"conclave/repl/session"
	"conclave/tui/internal/style"
	"conclave/util/testutil/testsize"
)

// withNodes replaces the harness's cluster by one of n nodes, as --nodes does.
func (s *harness) withNodes(n int) *harness {
	w := *s.m.world
	var err error
	if w.Sessions, err = session.New(session.Config{Nodes: n}); err != nil {
		s.t.Fatal(err)
	}
	m := newModel(&w)
	m.after, m.now, s.m = s.m.after, s.m.now, m
	s.send(tea.WindowSizeMsg{Width: 80, Height: 24})
	return s
}

// TestCardsAreTrue compares the cards and the strip with the cluster, at every step of the lessons.
func TestCardsAreTrue(t *testing.T) {
	t.Parallel()
	type run struct {
		lesson string
		nodes  int
	}
	runs := []run{{"torn-log", 3}, {"stale-read", 3}, {"in-doubt", 3}, {"transfer", 5}}
	for i, l := range lesson.Course(os.DirFS("../scripts")) {
		for k, nodes := range []int{3, 5, 9} {
			if k == i%3 || testsize.IsExhaustive() {
				runs = append(runs, run{l.Name, nodes})
			}
		}
	}
	for _, r := range runs[:testsize.Pick(4, len(runs))] {
		s := newHarness(t, r.lesson, 80, 24).withNodes(r.nodes)
		s.ticks = 5000
		// Other node counts give other results, which must not stop the script.
		s.press(":AFTER 1000s SAY", "enter")
		for step := 1; !s.m.driver.Ended() && s.m.driver.Failed() == nil; step++ {
			s.press("space")
			for _, size := range [][2]int{{80, 24}, {120, 40}} {
				s.m.w, s.m.h = size[0], size[1]
				if faults := s.cardFaults(); faults != nil {
					t.Fatalf("%v, step %d: %s\n%s", r, step, strings.Join(faults, "; "), s.screen())
				}
			}
		}
	}
}

var (
	partitionAtTop    = regexp.MustCompile(`╱╱(.[ \[]n\d)`)
	partitionAtBottom = regexp.MustCompile(`╱╱([─═╌]{2})`)
)

// cardFaults describes what the cards and the strip omit without a mark, or misstate.
func (s *harness) cardFaults() (faults []string) {
	c, screen := s.m.driver.Sessions().Cluster(), s.screen()
	// The line of a partition replaces the corners of two cards.
	screen = partitionAtTop.ReplaceAllString(screen, "╮╭$1")
	screen = partitionAtBottom.ReplaceAllString(screen, "╯╰$1")
	hasCards := slices.ContainsFunc(c.NodeNames(), func(n string) bool {
		return cardOf(screen, n) != ""
	})
	for _, name := range c.NodeNames() {
		node, _ := c.Tooling().ReplicaSummary(name,
			engine.SummaryLimits{Keys: 500, Versions: 20, Records: 40})
		var own []string
		if card := cardOf(screen, name); card != "" {
			own = slices.Concat(versionFaults(screen, &node), s.logFaults(screen, &node),
				leaderFaults(card, c, name),
				labelFaults(screen, name))
		} else {
			own = stripFaults(strings.Split(screen, "\n")[1], &node)
			isAwaited := slices.ContainsFunc(c.InDoubt(), func(d engine.InDoubtView) bool {
				return d.Coordinator == name
			})
			if hasCards && isAwaited && node.State == view.NodeDown {
				own = append(own, "the crashed coordinator has no card")
			}
		}
		for _, fault := range own {
			faults = append(faults, name+": "+fault)
		}
	}
	return faults
}

var (
	recordPattern = regexp.MustCompile(`(\d*) ?[●·○] ([A-Z]+)`)
	lockPattern   = regexp.MustCompile(`(held|locked) by T`)
	// numberPattern matches a number with the character before it.
	numberPattern = regexp.MustCompile(`[^\d ]\d+`)
	rowEndPattern = regexp.MustCompile(`([^\d ]\d+)…? *.$`)
)

func versionFaults(screen string, node *engine.NodeSummary) (faults []string) {
	card := cardOf(screen, node.Node)
	table, _ := readCard(screen, node.Node)
	var numbers []string
	for _, k := range node.Keys {
		for _, v := range k.Versions {
			at := timestamp.Format(v.CommitTS)
			numbers = append(numbers, numberPattern.FindAllString(v.Value+" "+at, -1)...)
			isUnsynced := slices.ContainsFunc(node.Log, func(r engine.RecordView) bool {
				return r.Txn == v.Txn && !r.Synced && strings.Contains(r.Detail, "one phase")
			})
			if isUnsynced && strings.Contains(strings.Join(table.parts["versions"], " "), at) {
				faults = append(faults, "the unsynced write of "+k.Key+" looks committed")
			}
		}
	}
	for row := range strings.SplitSeq(card, "\n") {
		end := rowEndPattern.FindStringSubmatch(row)
		if end == nil || slices.Contains(numbers, end[1]) || strings.ContainsAny(row, "●·○✗T#") {
			continue
		}
		if slices.ContainsFunc(numbers, func(n string) bool {
			return strings.HasPrefix(n, end[1])
		}) {
			faults = append(faults, "a number is broken after "+end[1])
		}
	}
	isShown := func(k engine.KeyView) bool {
		return strings.Contains(card, k.Key[max(len(k.Key)-4, 0):])
	}
	if len(node.Keys) > 0 && !slices.ContainsFunc(node.Keys, isShown) &&
		!strings.Contains(card, "/") {
		faults = append(faults, "no key is shown")
	}
	return faults
}

// logFaults checks that the card has a log record, and names each one as WAL does.
func (s *harness) logFaults(screen string, node *engine.NodeSummary) (faults []string) {
	card := cardOf(screen, node.Node)
	shown := recordPattern.FindAllStringSubmatch(card, -1)
	if log, _ := s.m.driver.Log(node.Node); len(log) > 0 && !strings.ContainsAny(card, "●·○✗") {
		faults = append(faults, "no log record is shown")
	}
	for _, r := range node.Log {
		// These records may appear as ENTRY, or under Percolator's term.
		isRenamed := r.Uncommitted || r.Type == view.RecordPrepared
		for _, m := range shown {
			if m[1] == fmt.Sprint(r.LSN) && !strings.HasPrefix(r.Type, m[2]) && !isRenamed {
				faults = append(faults, fmt.Sprintf("record %d is %s, not %s", r.LSN, r.Type, m[2]))
			}
		}
	}
	return faults
}

// labelFaults checks that no lock and no log record is beside the label of another part.
func labelFaults(screen, node string) (faults []string) {
	card, _ := readCard(screen, node)
	for part, rows := range card.parts {
		for _, row := range rows {
			if (lockPattern.MatchString(row) && part != "locks") ||
				(recordPattern.MatchString(row) && part != "WAL") {
				faults = append(faults, row+" is beside "+part)
			}
		}
	}
	return faults
}

// leaderFaults checks that a node which believes that it leads bob's range shows bob.
func leaderFaults(card string, c *engine.Cluster, node string) []string {
	for _, g := range c.RaftViews("bob", 1) {
		isLeader := slices.ContainsFunc(g.Replicas, func(r view.RaftReplica) bool {
			return r.Node == node && r.Role == view.RoleLeader
		})
		if isLeader && strings.Contains(card, "ISOLATED") && len(c.VersionViews("bob")) > 0 &&
			!strings.Contains(card, "bob=") {
			return []string{"the isolated leader does not show its keys"}
		}
	}
	return nil
}

func stripFaults(strip string, node *engine.NodeSummary) (faults []string) {
	item := regexp.MustCompile(`(?:^ |  )` + node.Node + `\b(.*?)(  n\d+ |$)`).
		FindStringSubmatch(strip)
	if item == nil {
		if !strings.Contains(strip, " more") {
			faults = append(faults, "it has neither a card nor a place in the strip")
		}
		return faults
	}
	for _, k := range node.Keys {
		if !strings.Contains(item[1], k.Key) && !strings.Contains(item[1], "…") {
			faults = append(faults, "the strip omits "+k.Key+" without a mark")
		}
	}
	return faults
}

func TestCardsAndStripOfManyNodes(t *testing.T) {
	t.Parallel()
	for _, nodes := range []int{5, 9} {
		s := newHarness(t, "", 80, 24).withNodes(nodes)
		for _, line := range []string{
			"MSET ann 1 fay 2 kim 3 pat 4 sue 5 zoe 6", "BEGIN ON n4; MSET ann 7 hal 8 max 9 zoe 0",
			"KILL n4 AT decision.logged; COMMIT", "carol: MGET bob ivy zed", "RECOVER n4",
		} {
			if faults := s.press(":"+line, "enter").cardFaults(); faults != nil {
				t.Errorf("%d nodes, after %s: %s\n%s", nodes, line, faults, s.screen())
			}
		}
	}
}

func TestCardBreaksNoNumber(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).enter(strings.Repeat("PUT bob 0; ", 13),
		"PUT bob a=1234,b=5678,c=9012,d=3456,e=7890,f=1357,g=2468,h=9753,i=8642,j=1470,k=2581")
	for s.m.w = 60; s.m.w < 110; s.m.w++ {
		if faults := s.cardFaults(); faults != nil {
			t.Fatalf("%s\n%s", faults, s.screen())
		}
	}
}

// busyNode gives n1 thirty keys, ten versions of one of them, a lock and a transaction.
func busyNode(t *testing.T, w, h int) *harness {
	var line strings.Builder
	for i := range 30 {
		fmt.Fprintf(&line, "PUT a%02d %d; ", i, i)
	}
	line.WriteString(strings.Repeat("INCR bob; ", 10))
	return newHarness(t, "", w, h).enter(line.String(), "BEGIN PESSIMISTIC; PUT bob 0")
}

func TestCardKeepsEveryPart(t *testing.T) {
	t.Parallel()
	s := busyNode(t, 80, 24)
	for _, theme := range []string{"dark", "large"} {
		s.m.styles = style.New(theme, style.NoColour)
		for _, size := range [][2]int{{60, 16}, {80, 24}, {120, 40}, {200, 50}} {
			s.send(tea.WindowSizeMsg{Width: size[0], Height: size[1]})
			want := []string{"bob=10", "by T41", "open", "● COMMITTED"}
			if size[1] >= 40 {
				want = append(want, "keys before j", "40 ● COMMITTED T40")
			}
			for _, text := range want {
				if !strings.Contains(cardOf(s.screen(), "n1"), text) {
					t.Errorf("n1 lacks %q:\n%s", text, s.screen())
				}
			}
		}
	}
	if card := cardOf(s.screen(), "n1"); strings.Count(card, "\n") < 22 ||
		!strings.Contains(card, ", 5 @") {
		t.Errorf("n1 does not use the room that it has:\n%s", s.screen())
	}
}

func TestRegionsStayWhileACommitPlays(t *testing.T) {
	t.Parallel()
	for _, size := range [][2]int{{80, 24}, {120, 40}} {
		s := busyNode(t, size[0], size[1]).enter("PUT joe 1; PUT zoe 1").start("COMMIT", 0).
			press("space")
		rows := func() int { return strings.Count(cardOf(s.screen(), "n1"), "\n") }
		for want := rows(); s.m.hasLineInFlight(); s.press("right") {
			if faults := s.cardFaults(); rows() != want || faults != nil {
				t.Fatalf("the cards had %d rows; %s:\n%s", want, faults, s.screen())
			}
		}
	}
}

func TestSelectedCardScrollsAndEnlarges(t *testing.T) {
	t.Parallel()
	s := busyNode(t, 80, 24).press("esc", "1", "down").shows("↑0 ↓", "T41 open")
	seen := ""
	for range 90 {
		seen += cardOf(s.press("down").screen(), "n1")
	}
	for _, text := range []string{
		"a17=17 @36", "bob X-locked", "● COMMITTED T1 ", "● COMMITTED T40", "↓0",
	} {
		if !strings.Contains(seen, text) {
			t.Errorf("scrolling never shows %q", text)
		}
	}
	width := func() int { return len([]rune(strings.Split(cardOf(s.screen(), "n1"), "\n")[0])) }
	s.press("home", "esc").enter("b: MSET joe 1 zoe 1; USE main").press("esc", "1")
	for _, want := range []int{32, 72, 24} {
		if s.press("z"); width() != want {
			t.Errorf("n1 is not %d wide:\n%s", want, s.screen())
		}
	}
	s.press("z", "z", "esc").enter("COMMIT").shows("[n1]", " 1 @").hasPrompt("kv> ▏")
}

func TestMouseSelectsAndScrollsCards(t *testing.T) {
	t.Parallel()
	s := busyNode(t, 80, 24)
	s.send(tea.MouseClickMsg{X: 56, Y: 3, Button: tea.MouseLeft})
	s.shows("[n2]").send(tea.MouseWheelMsg{X: 12, Y: 3, Button: tea.MouseWheelDown})
	s.shows("[n1]", "↑2 ↓").send(tea.MouseClickMsg{X: 5, Y: 15, Button: tea.MouseLeft})
	s.hides("[n1]", "↑2 ↓").hasPrompt("kv[T41*]> ")
}

func TestCardsShowTheTransactionInFocus(t *testing.T) {
	t.Parallel()
	const sites = "CLUSTER SITES A=1 | B=1"
	const transfer = "BEGIN ON n2; PUT bob 1; PUT zoe 1"
	tests := []struct {
		name  string
		lines []string
		node  string
		want  []string
	}{
		{"coordinator and participant", []string{"BEGIN; PUT bob 1; PUT zoe 1; COMMIT"},
			"n1",
			[]string{
				"● PREPARED T1", "● COMMIT T1", "● COMMITTED T1", "END T1", "bob=1 committed @",
			}},
		{"basic", []string{sites, "SET protocol basic", "T1: BEGIN; PUT A 2; PUT B 2; COMMIT"},
			"n1", []string{"● PREPARING T1", "● COMMIT T1", "END T1"}},
		{
			"recovered coordinator",
			[]string{transfer, "KILL n2 AT decision.logged", "COMMIT", "RECOVER n2"},
			"n2",
			[]string{"● COMMIT T1", "END T1"},
		},
		{
			"recovered participant",
			[]string{transfer, "KILL n3 AT vote.sent", "COMMIT", "RECOVER n3"},
			"n3",
			[]string{"● PREPARED T1", "● COMMITTED T1"},
		},
		{"session's name", []string{"PUT x 0", "T1: BEGIN; PUT bob 1; PUT zoe 1; COMMIT"},
			"n3", []string{"T1 ", "committed", "● PREPARED T1"}},
	}
	for _, test := range tests {
		s := newHarness(t, "", 80, 24).enter(test.lines...)
		for _, size := range [][2]int{{80, 24}, {120, 40}} {
			s.send(tea.WindowSizeMsg{Width: size[0], Height: size[1]})
			screen := s.screen()
			card := strings.Join(strings.Fields(cardOf(screen, test.node)), " ")
			for _, text := range test.want {
				if !strings.Contains(card, text) {
					t.Errorf("%s: %s lacks %q:\n%s", test.name, test.node, text, screen)
				}
			}
		}
	}
}

func TestBackAcrossDroppedRounds(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).enter("SET trace 1000", "BEGIN ON n2; PUT bob 1; PUT zoe 1",
		"KILL n2 AT decision.logged", "COMMIT", "carol: GET bob", "ADVANCE 20s")
	for _, size := range []tea.WindowSizeMsg{{Width: 120, Height: 40}, {Width: 80, Height: 24}} {
		s.send(size)
		if card := cardOf(s.screen(), "n2"); !strings.Contains(card, "T1 on disk: COMMIT") {
			t.Errorf("after waiting, the coordinator's card lacks its decision:\n%s", card)
		}
	}
	c := s.m.driver.Sessions().Cluster()
	before := c.Trace(0)
	s.enter("RECOVER n2").shows("T1 committed although n2 crashed")
	s.enter("BACK").shows("T1 on disk: COMMIT")
	after := s.m.driver.Sessions().Cluster().Trace(0)
	if after[0] != before[0] || after[0].Seq != 1 {
		t.Errorf("after BACK the trace begins with %+v", after[0])
	}
}

func TestMoveShowsItsStages(t *testing.T) {
	for _, replicas := range []string{"1", "3"} {
		script := "CLUSTER REPLICAS " + replicas + " LATENCY 1ms\nSPLIT c\nADD NODE\nREBALANCE\n"
		s := newHarness(t, script, 120, 40).press("space", "space").shows(" n4 ")
		for _, stage := range []string{
			"1 of 4: snapshot", "2 of 4: catch-up", "3 of 4: switch", "4 of 4: old replica removed",
		} {
			s.pressUntil("n", stage)
		}
	}
}

func TestCardsShowServicesAndStaleRoutes(t *testing.T) {
	const script = "PLACE ORACLE ON n3\nPLACE DIRECTORY ON n3\nMOVE kim TO n3\nKILL n3\n"
	s := newHarness(t, script, 80, 24).press("space").shows("ORACLE")
	s.press("space", "space").shows("ORACLE, DIRECTORY", "1 stale route")
	s.press("space").shows("the oracle is down with n3")
}

func TestRemovedNodeLosesItsCard(t *testing.T) {
	const script = "a: BEGIN\nREMOVE NODE n1 => ERROR BUSY\na: COMMIT\nREMOVE NODE n1\nREMOVE NODE n3\n"
	s := newHarness(t, script, 120, 40).press("space", "space").shows("DRAINING")
	s.pressUntil("space", "n1 is removed").press("esc", "3").shows("[n3]").hides("DRAINING")
	s.pressUntil("space", "n3 is removed").press("esc", "K").shows("n2")
}

func TestHiddenCardStillNamesItsService(t *testing.T) {
	s := newHarness(t, "CLUSTER NODES 5\nPLACE ORACLE ON n5\nGET a\nKILL n2\n", 80, 24)
	s.press("space", "space").shows("ORACLE").press(":MSET a 1 g 1 l 1", "enter").
		shows("n5 up; ORACLE")
}
