package screen

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/repl/diagram"
	"conclave/repl/load"
	"conclave/repl/session/traffic"
	"conclave/tui/internal/canvas"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
)

// Each entry names its part, so a part that overlaps another, or the border, loses one without
// counting it.
func TestEveryEntryIsBesideItsLabelOrCounted(t *testing.T) {
	forSeeds(t, 300, func(t *testing.T, r *rand.Rand) {
		p := painterOf(sceneOf(2), new(UI))
		p.chooseCards(2)
		numEntries := 0
		for _, c := range p.cards {
			for pt := range numParts {
				for range pick(r, 0, 0, 1, 2, 5) {
					c.addLine(pt, pick(r, topicKey, topicOtherKey, topicOlderRecord), span{Text: "#" + strings.ReplaceAll(partNames[pt].label, " ", "_")})
					numEntries++
				}
			}
		}
		p.at.cards = canvas.Rect{W: p.c.W, H: 3 + r.IntN(min(20, p.c.H-3))}
		p.table = screenClaims{table: p.tableClaims(p.cards)}.divide(p.at.cards.H - boxBorders).table
		p.drawCards()
		text, label := p.c.Text(), ""
		for row := range strings.Lines(text) {
			if own := findAll(`^ *(\w[\w ]*)│`, row); own != nil {
				label = own[0]
			}
			for _, part := range findAll(`#(\w+)`, row) {
				checkEqual(t, "the label of an entry in\n"+text, strings.ReplaceAll(label, " ", "_"), part)
				numEntries--
			}
		}
		for _, count := range findAll(`\+(\d+)`, text) {
			numEntries -= findNumber(`(.*)`, count)
		}
		checkEqual(t, "entries that are neither shown nor counted in\n"+text, numEntries, 0)
	})
}

func TestScrolledTableIsAWindowOnAllRowsOfTheSelectedCard(t *testing.T) {
	s := sceneOf(2)
	s.Nodes[1].Keys = []scene.Key{{Name: "a", Versions: threeVersions[:1]}}
	s.Nodes[1].Log = logOf(strings.Repeat("5 ", 26))
	s.Nodes[1].LogBefore = 3
	ui := &UI{Focus: Focus{Item: 1}}
	first := painted(s, ui, 80, 24)
	// Until it is scrolled, it has its latest record.
	checkInOrder(t, cardRows(first, 1), "26 ● END T5")
	hidden := 27 - (first.at.cards.H - 2)
	for _, c := range []struct{ by, above int }{{1, 0}, {2, 2}, {Bottom, hidden}, {-1, hidden - 1}} {
		ScrollBy(s, ui, 80, 24, c.by, plainStyles)
		p := painted(s, ui, 80, 24)
		below := hidden - c.above
		checkInOrder(t, cardRows(p, 1), fmt.Sprint(26-below, " ● END T5\n─"), fmt.Sprintf("↑%d ↓%d +3 ", c.above, below))
		checkRule(t, "the first label", findAll(`^(\w+)`, rowsOf(p.c)[2]), []string{cmp.Or(textIf(c.above > 0, "disk"), "versions")})
	}
	ScrollBy(s, ui, 80, 24, -Bottom, plainStyles)
	checkRule(t, "back at the top", ui.State.cards.scroll, 0)
	s.Step.Tables = tableOf(3)
	checkRule(t, "a table is scrolled instead", painted(s, ui, 80, 24).scrollCard(1), false)
	s.Step.Tables = nil
	s.Nodes[1].Log = s.Nodes[1].Log[:2]
	checkRule(t, "a card that fits leaves the scrolling to the picture", painted(s, ui, 80, 24).scrollCard(1), false)
}

func TestLabelsAreShortenedWhereTheMarginDoesNotFit(t *testing.T) {
	for _, c := range []struct {
		w, nodes int
		want     string
	}{
		{80, 3, "[phase versions locks disk WAL]"}, {80, 4, "[phase data locks WAL]"}, {60, 3, "[phase data locks WAL]"},
	} {
		text := painted(sceneOf(c.nodes), new(UI), c.w, 24).c.Text()
		checkRule(t, text, findAll(`(?m)^ *(\w[\w ]*)│`, text), c.want)
	}
}

func TestSelectedCardIsEnlarged(t *testing.T) {
	s, ui := sceneOf(5), &UI{Focus: Focus{Item: 1}}
	columns := func(w int) string {
		return joinEach(newPainter(s, ui, w, 24, plainStyles).cards, " ", func(c *card) any { return fmt.Sprint(c.node.Name, ":", c.x, "+", c.w) })
	}
	const usual = "n1:8+24 n2:32+24 n3:56+24"
	for _, want := range []string{usual, "n1:8+20 n2:28+32 n3:60+20", "n2:8+72", usual} {
		checkRule(t, "columns", columns(80), want)
		checkRule(t, "is enlarged", ui.State.IsCardEnlarged(), want != usual)
		ui.State.EnlargeCard()
	}
	checkRule(t, "the other cards fill an odd width", columns(81), "n1:8+20 n2:28+32 n3:60+21")
	s.Step.Tables = tableOf(1)
	checkRule(t, "a table takes precedence", columns(80), usual)
	s.Step.Tables = nil
	ui.Focus.Panel = Diagram
	checkRule(t, "no card is selected", columns(80), usual)
	ui.State.SelectCard(true)
	checkRule(t, "another card stays enlarged", ui.State.IsCardEnlarged(), true)
	ui.State.SelectCard(false)
	checkRule(t, "the size ends with the selection", ui.State.IsCardEnlarged(), false)
}

// The focus is on T1, and on n3 and then n2.
func TestClaimsOfNodesToACard(t *testing.T) {
	coordinates := func(txn uint64) []scene.Role {
		return []scene.Role{{Txn: 1, Part: scene.Participant}, {Txn: txn, Part: scene.Coordinator}}
	}
	for _, c := range []struct {
		rule, phase string
		n1          scene.Node
		openTxns    []uint64
		caption     []string
		want        string // from the strongest claim to the weakest
	}{
		{rule: "the focus", want: "n3 n2 n1"},
		{rule: "a participant", phase: scene.Participant, want: "n1 n3 n2"},
		{rule: "a replica", phase: scene.Replica, want: "n3 n2 n1"},
		{rule: "a caption overrides a participant", phase: scene.Participant, caption: []string{""}, want: "n3 n2 n1"},
		{rule: "and a coordinator", phase: scene.Coordinator, caption: []string{""}, want: "n3 n2 n1"},
		{rule: "the cards stay during a commit", n1: scene.Node{Roles: coordinates(1)}, caption: []string{""}, want: "n1 n2 n3"},
		{rule: "an open transaction", n1: scene.Node{Roles: coordinates(1)}, openTxns: []uint64{1}, want: "n3 n2 n1"},
		{rule: "another commit", n1: scene.Node{Roles: coordinates(2)}, want: "n3 n2 n1"},
		{rule: "its crashed coordinator", n1: scene.Node{State: view.NodeDown, Roles: coordinates(2)}, want: "n1 n3 n2"},
	} {
		s := sceneOf(3)
		c.n1.Name = "n1"
		s.Nodes[0] = c.n1
		s.Caption = c.caption
		s.Step.Focus.Txns = []uint64{7, 1}
		s.Step.Focus.Nodes = []string{"n3", "n2"}
		s.Step.Cards["n1"] = scene.Card{Phase: scene.Phase{Role: c.phase}}
		s.Step.Facts.Nodes = map[string]scene.NodeFacts{"n1": {OpenTxns: c.openTxns}}
		checkRule(t, c.rule, nodesByClaim(s), c.want)
	}
	s := sceneOf(4)
	s.Nodes[1].Keys = make([]scene.Key, 1)
	s.Nodes[2].Roles = make([]scene.Role, 1)
	s.Nodes[3].State = scene.Isolated
	checkRule(t, "roles and faults precede data", nodesByClaim(s), "n3 n4 n2 n1")
}

func nodesByClaim(s *scene.Scene) (names string) {
	for n := range s.Nodes {
		p := painterOf(s, new(UI))
		p.chooseCards(n + 1)
		for _, c := range p.cards {
			names += textIf(!strings.Contains(names, c.node.Name), " "+c.node.Name)
		}
	}
	return squeeze(names)
}

func TestTableIsReplacedOnlyIfAllItsRowsAreShown(t *testing.T) {
	for rule, change := range map[string]func(*scene.Scene){
		"":                     func(*scene.Scene) {},
		"a row is on no card":  func(s *scene.Scene) { s.Step.Marks[1].Node = "n9" },
		"a version is omitted": func(s *scene.Scene) { s.Nodes[0].Keys[0].Older = 1 },
		"a row is cut":         func(s *scene.Scene) { s.Nodes[0].Log[0].Detail = strings.Repeat("long ", 40) },
		"too many messages":    func(s *scene.Scene) { s.Network.Messages = make([]scene.Message, 9) },
		"the Raft table":       func(s *scene.Scene) { s.Raft = new(scene.Raft) },
		"a LOAD":               func(s *scene.Scene) { s.Load = new(load.Report) },
		"a server":             func(s *scene.Scene) { s.Traffic = new(traffic.Report) },
		"too many rows": func(s *scene.Scene) {
			s.Nodes[0].Log = slices.Repeat(s.Nodes[0].Log, 20)
		},
	} {
		s := sceneOf(3)
		s.Nodes[0].Keys = []scene.Key{{Name: "a", Versions: threeVersions}}
		s.Nodes[0].Log = logOf("1")
		s.Network.Messages = []scene.Message{{ID: 4, From: "n1", To: "n2"}, {ID: 5, From: "n1", To: "n2"}}
		s.Step.Marks = []scene.Mark{markOf(scene.MarkKey, "a"), markOf(scene.MarkRecord, "1"), {Kind: scene.MarkMessage, Name: "m5"}}
		s.Step.Tables = tableOf(1)
		change(s)
		text := painted(s, new(UI), 80, 24).c.Text()
		checkRule(t, "marks: "+rule, strings.Count(text, listedMark), 3*countIf(rule == ""))
		checkRule(t, "table: "+rule, strings.Contains(text, "─ HELP"), rule != "")
		checkRule(t, "count of the covered messages: "+rule, strings.Contains(text, "messages in flight"), rule != "")
		checkRule(t, "painting leaves the scene alone", len(s.Step.Marks), 3)
	}
}

func TestBordersOfAPartialCommitInAPartition(t *testing.T) {
	s := sceneOf(6)
	s.Step.Facts.Account = accountOf()
	s.Step.Facts.Account.State = txntrace.Split
	s.Step.Facts.SplitLabel = "PARTIAL COMMIT"
	s.Network.Cuts = []scene.Cut{{Nodes: []string{"n2"}}, {Nodes: []string{"n1", "n3", "n4", "n5", "n6"}}}
	for i, role := range []string{scene.OnDisk, scene.Participant, scene.Coordinator} {
		s.Step.Cards[s.Nodes[i].Name] = scene.Card{Phase: scene.Phase{Role: role}}
	}
	s.Nodes[0].State = view.NodeDown
	s.Nodes[1].State = scene.Isolated
	s.Nodes[3] = scene.Node{Name: "n4", State: scene.Isolated, Tone: diagram.Doubt}
	s.Step.Facts.Nodes = map[string]scene.NodeFacts{"n5": {HasDiskFault: true}}
	s.Step.Focus.Nodes = []string{"n1", "n6"}
	p := painted(s, new(UI), 150, 24)
	checkRule(t, "titles", sketch(rowsOf(p.c)[1]),
		"┌╌ n1 ╌ DOWN ╱╱═ n2 ═ PARTIAL COMMIT ╱╱═ n3 ═ PARTIAL COMMIT ╗╭─ n4 ─ side B ╮╭─ n5 ─ DISK FAULT ╮╭─ n6 ─ up ╮")
	for i, want := range []style.Ink{style.Bad, style.Bad, style.Bad, style.Line, style.Doubt, style.Dim} {
		_, ink := p.borderOf(&s.Nodes[i])
		checkRule(t, "colour of "+s.Nodes[i].Name, ink, want)
	}
	s.Load = new(load.Report)
	s.Nodes[5].Roles = []scene.Role{{InDoubt: true}}
	checkRule(t, "doubt during a LOAD", p.stateLabel(&s.Nodes[5]).Text, "up")
	checkRule(t, "sides after Z", scene.SideName(25)+", "+scene.SideName(26), "side Z, side 27")
}

func TestTitleHasTheLongestRangeThatFits(t *testing.T) {
	p, c := cardWith(0, scene.Node{State: view.NodeUp, Range: "keys before j", Span: "keys < j"})
	c.isWide = true
	title := func(w int) string { return drawn(w, 1, func(a canvas.Area) { p.drawCardTitle(a, c) })[0] }
	for w, want := range map[int]string{25: "keys before j", 24: "keys < j", 20: "keys < j", 19: "< j", 14: ""} {
		checkRule(t, fmt.Sprint(w, " columns"), title(w), squeeze("n1 "+want+" up"))
	}
	c.facts.IsCoordinator = true
	checkRule(t, "a commit without votes", title(25), "n1 keys before j up")
	p.s.Step.Facts.HasVotingBegun = true
	checkRule(t, "a commit with votes", title(23)+"|"+title(22), "n1 coordinator up|n1 coord. up")
}

func TestStripSaysLessAsItsRoomShrinks(t *testing.T) {
	p, c := cardWith(stripTextWidth, scene.Node{
		State: view.NodeUp, Services: []string{"oracle"}, Locks: []scene.Lock{{Key: "k", Holder: 2}}, Log: logOf("1"),
		Keys: []scene.Key{
			{Name: "a", Versions: threeVersions[:1]}, {Name: "k", Intent: &scene.Intent{Txn: 2, Value: "7"}},
		},
	})
	c.isInStrip = true
	item := func(state string, numSteps int) string {
		c.Phase = scene.Phase{Role: scene.Participant, State: state}
		c.facts.Phases = []scene.RolePhase{{Role: scene.Participant, State: state}}
		p.addEntries(c)
		var selection stripLimits
		for _, step := range stripPriorities[:numSteps] {
			selection[step.part] = step.extent
		}
		return squeeze(textOf(p.stripItem(c, selection, unlimited)))
	}
	for numSteps, want := range map[int]string{
		0: "n1 ✓ …", 1: "n1 T1 committed …", 2: "n1 T1 committed; k=7 uncommitted …", 3: "n1 T1 committed; k=7 uncommitted; ORACLE …",
		4: "n1 up; T1 committed; a=300 @6; k=7 uncommitted; ORACLE …",
		7: "n1 up; T1 committed; a=300 @6; k=7 uncommitted; k held by T2; ● END T1; ORACLE",
	} {
		checkRule(t, fmt.Sprint(numSteps, " steps"), item(scene.StateCommitted, numSteps), want)
	}
	for state, want := range map[string]string{
		scene.StateHeuristicAbort: "n1 ✗ …", scene.StateActive: "n1 …", scene.StatePrepared: "n1 ? …",
	} {
		checkRule(t, state, item(state, 0), want)
	}
	c.node.Roles = []scene.Role{{InDoubt: true}}
	checkRule(t, "doubt is said once", item(scene.StatePrepared, 1), "n1 IN DOUBT …")
	c.node.Roles = nil
	p.s.Saga = new(scene.Saga)
	checkRule(t, "a saga has no phases", item(scene.StatePrepared, 0)+"|"+item(scene.StatePrepared, 1), "n1 …|n1 up …")

	for w := 20; w <= 40; w++ {
		p := painterOf(sceneOf(9), new(UI))
		p.at.strip = canvas.Rect{W: w, H: 1}
		p.drawNodeStrip()
		strip := rowsOf(p.c)[0]
		checkRule(t, "nodes of "+strip, len(findAll(`(n\d)`, strip))+findNumber(`… (\d) more`, strip), 9)
		checkRule(t, "all fit in "+strip, strings.Contains(strip, "n9"), w >= 9*len(" n1 "))
	}
}

func TestCutTableKeepsWhatThePictureIsAbout(t *testing.T) {
	p, c := cardWith(30, scene.Node{
		Keys:  []scene.Key{{Name: "k", Versions: threeVersions[:1]}},
		Locks: []scene.Lock{{Key: "a", Holder: 1}},
	})
	p.addEntries(c)
	p.picture.minCardHeight = minRegionRows
	oneRow := func() tableRows { return screenClaims{table: p.tableClaims(p.cards)}.divide(1).table }
	checkRule(t, "one row", oneRow(), tableRows{versionsPart: 1})
	p.picture.keepsLocksVisible = true
	checkRule(t, "above the wait-for graph", oneRow(), tableRows{locksPart: 1})
}

func TestWidthsFollowContent(t *testing.T) {
	s := sceneOf(3)
	widths := func(w int) string {
		cards := newPainter(s, new(UI), w, 24, plainStyles).cards
		return joinEach(cards, " ", func(c *card) any { return c.w })
	}
	key := scene.Key{Name: "a", Versions: threeVersions}
	checkRule(t, "an empty cluster", widths(80), "24 24 24")
	s.Nodes[2].Keys = []scene.Key{key}
	checkRule(t, "one node with data", widths(80), "14 14 44")
	checkRule(t, "on a wide screen", widths(200), "54 54 84")
	s.Nodes[0].Log = logOf("1")
	checkRule(t, "an older record", widths(80), "18 14 40")
	s.Step.Subject = 1
	checkRule(t, "a record in focus", widths(80), "24 14 34")
	s.Nodes[0].Keys = []scene.Key{key, key, key}
	checkRule(t, "two nodes with data", widths(80), "29 14 29")
	s.Nodes[1].Span = "keys jo–ron"
	checkRule(t, "a long title", widths(80), "27 17 28")
}
