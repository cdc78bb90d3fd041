package tui

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/why"
	"conclave/repl/course/lesson"
	"conclave/repl/diagram"
	"conclave/util/testutil/testsize"
)

// These tests read each picture back from its characters, as a person would, and compare it with
// the engine's trace. truth_read_test.go has the readers, and truth_match_test.go the property.

var truthSizes = [][2]int{{80, 24}, {120, 40}, {200, 50}}

func TestPicturesOfLessonsAreTrue(t *testing.T) {
	for _, l := range testsize.Sample(t, lesson.Course(os.DirFS("../scripts")), 13) {
		t.Run(l.Name, func(t *testing.T) {
			t.Parallel()
			s := newHarness(t, l.Name, 80, 24)
			// A LOAD advances on ticks.
			s.ticks = 5000
			for step := 1; !s.m.driver.Ended() && !t.Failed(); step++ {
				s.press("space").checkPictures(fmt.Sprint("step ", step))
			}
		})
	}
}

func TestPicturesOfRandomRunsAreTrue(t *testing.T) {
	for seed := range testsize.Seeds(t, testsize.Scale(2, 8, 100)) {
		t.Run(fmt.Sprint("seed_", seed), func(t *testing.T) {
			t.Parallel()
			r := rand.New(rand.NewPCG(uint64(seed), 66))
			s, nodes := newHarness(t, "", 80, 24), []int{3, 3, 4, 5, 9}[r.IntN(5)]
			var typed []string
			for line := randomSetup(r, nodes); len(typed) < 16 &&
				!t.Failed(); line = randomFaultOrTxn(r, nodes) {
				typed = append(typed, line)
				s.m.driver.Enter(parseScript(t, line+"\n").Statements())
				s.m.refreshScene()
				s.checkPictures(strings.Join(typed, "\n"))
			}
		})
	}
}

func TestPicturesOfRandomRestartsAreTrue(t *testing.T) {
	for seed := range testsize.Seeds(t, testsize.Scale(4, 12, 100)) {
		t.Run(fmt.Sprint("seed_", seed), func(t *testing.T) {
			t.Parallel()
			s, lines := newHarness(t, "", 80, 24), randomRestarts(seed)
			for i := 0; i < len(lines) && !t.Failed(); i++ {
				s.m.driver.Enter(parseScript(t, lines[i]+"\n").Statements())
				s.m.refreshScene()
				s.checkPictures(strings.Join(lines[:i+1], "\n"))
			}
		})
	}
}

// randomRestarts returns a run in which a commit's coordinator crashes, and another node restarts
// before it does. Earlier writes give the logs different lengths. The commit has two keys, so some
// nodes have no role in it.
func randomRestarts(seed int) []string {
	r := rand.New(rand.NewPCG(uint64(seed), 67))
	setups := []string{
		"",
		" REPLICAS 3",
		"; SET protocol three-phase",
		"; SET protocol basic",
		"; SET protocol percolator",
	}
	// Each node has one of these keys.
	keys := []string{"ann", "hal", "max", "sue", "zoe"}
	line := "CLUSTER NODES 5" + setups[seed%len(setups)] +
		oneOf(r, "", "; SET latency 1ms 9ms", "; SET sync 3ms")
	line += strings.Repeat("; PUT "+oneOf(r, keys...)+" 7", 1+r.IntN(3))
	// The first two nodes are participants.
	nodes := r.Perm(len(keys))
	coordinator := fmt.Sprint("n", 1+nodes[1+r.IntN(2)])
	other := fmt.Sprint("n", 1+nodes[[]int{0, 0, 0, 4}[r.IntN(4)]])
	point := oneOf(r, "votes.in", "votes.in", "decision.appended", "decision.logged",
		"decision.sent.first")
	line += fmt.Sprintf("; BEGIN ON %s; MSET %s 1 %s 2",
		coordinator, keys[nodes[0]], keys[nodes[1]])
	return []string{
		line + "; KILL " + coordinator + " AT " + point + "; COMMIT",
		oneOf(r, "", "", "CHECKPOINT "+other+"; ") + "KILL " + other,
		"RECOVER " + other + oneOf(r, "", "; ADVANCE 300ms"),
		"RECOVER ALL; ADVANCE 300ms",
	}
}

// n1 prepares as a leader, and restarts as a follower. The faults then precede the transaction that
// ends last.
func TestPicturesAfterAnEarlierCrashAreTrue(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24)
	for _, line := range []string{
		"CLUSTER REPLICAS 3; KILL n3 AT vote.sent; b: MSET sue 1 joe 2 zoe 3",
		"SET protocol percolator; RECOVER ALL",
		"KILL n1 AT vote.sent; c: MSET bob 2 kim 3", "HEAL; RECOVER ALL",
		"PARTITION n1; a: MSET pat 1 sue 2 bob 3",
		"b: BEGIN PESSIMISTIC ON n3; MSET fay 1 kim 2 sue 3", "c: MSET fay 2 pat 3",
	} {
		s.m.driver.Enter(parseScript(t, line+"\n").Statements())
		s.m.refreshScene()
		s.checkPictures(line)
	}
}

// At 80 columns, the card of n2 has one row for its first intent, which has no room for the value.
func TestPicturesOfAnIntentWithoutItsValueAreTrue(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24)
	for _, line := range []string{
		"CLUSTER NODES 4; SET latency 2ms; SET sync 3ms", "STEP 2",
		"AUTO OFF; a: MSET joe 1 kim 2 zoe 3; STEP 3",
		"KILL n4 AT decision.applied; b: MSET zoe 1 sue 2 ann 3",
	} {
		s.m.driver.Enter(parseScript(t, line+"\n").Statements())
		s.m.refreshScene()
		s.checkPictures(line)
	}
	s.m.w, s.m.h = 80, 24
	s.shows("joe uncommitted")
}

// A statement keeps the settings with which it began, even if they change while it waits.
func TestHeaderAfterAWait(t *testing.T) {
	t.Parallel()
	for _, change := range []string{"SET isolation serializable", "SET protocol three-phase"} {
		s := newHarness(t, "", 80, 24)
		for _, line := range []string{
			"a: BEGIN; LOCK bob", "b: MSET bob 2 zoe 3", change, "a: ROLLBACK", "DIAGRAM T2",
		} {
			s.press(":"+line, "enter").checkPictures(line)
		}
		s.shows("two-phase commit · snapshot")
	}
}

func oneOf(r *rand.Rand, choices ...string) string { return choices[r.IntN(len(choices))] }

func randomSetup(r *rand.Rand, nodes int) string {
	cluster := fmt.Sprint("CLUSTER NODES ", nodes)
	return oneOf(r, cluster, cluster, cluster, cluster+" REPLICAS 3") + oneOf(r, "", "",
		"; SET latency 5ms", "; SET latency 1ms 9ms", "; SET latency 2ms; SET sync 3ms")
}

// randomFaultOrTxn returns a fault, a repair, a change of the settings, or a part of a transaction.
func randomFaultOrTxn(r *rand.Rand, nodes int) string {
	node := func() string { return fmt.Sprint("n", 1+r.IntN(nodes)) }
	key := func() string { return oneOf(r, "ann", "bob", "fay", "joe", "kim", "pat", "sue", "zoe") }
	write := fmt.Sprintf("MSET %s 1 %s 2 %s 3", key(), key(), key())
	client := oneOf(r, "a: ", "b: ", "c: ")
	level := oneOf(r, "", "READ COMMITTED", "SERIALIZABLE", "PESSIMISTIC")
	begin := client + "BEGIN " + level + " ON " + node()
	point := oneOf(r, "prepare.sent", "votes.in", "decision.appended", "decision.logged",
		"decision.sent.first", "prepare.appended", "prepare.logged", "vote.sent",
		"decision.applied")
	return oneOf(r,
		client+write, begin+"; "+write+"; COMMIT", begin+"; "+write, client+"COMMIT",
		client+"GET "+key(),
		"KILL "+node()+" AT "+point+"; "+client+write, "KILL "+node(), "HEAL; RECOVER ALL",
		"DROP "+node()+" "+node()+"; "+client+write, "DUP "+node()+" "+node()+" 2; "+client+write,
		"PARTITION "+node(), "PARTITION n1 n2", "ADVANCE 300ms",
		"AUTO OFF; "+client+write+"; STEP 3", "STEP 2", "AUTO ON",
		"SET isolation "+oneOf(r, "read committed", "snapshot", "serializable"), client+"ROLLBACK",
		"SET protocol "+oneOf(r, "two-phase", "three-phase", "percolator", "none", "basic"),
	)
}

// checkPictures checks the dashboard at each size, and DIAGRAM of the transactions in focus in each
// format. Unless tests are exhaustive, it checks the largest size in one call of three.
// where says how the run got here.
func (s *harness) checkPictures(where string) {
	s.t.Helper()
	c, scene := s.m.driver.Sessions().Cluster(), s.m.displayedScene()
	trace := c.Trace(maxCheckedEvents)
	report := func(what, picture string, faults ...string) {
		s.t.Helper()
		for _, fault := range faults {
			s.t.Errorf("%s\n%s: %s\n%s", where, what, fault, picture)
		}
	}
	source := &scene.Step
	account := source.Facts.Account
	shown := newTruth(trace, scene.Step.Focus.Txns, scene.Step.From)
	subject := s.subjectModel()
	s.numPictureChecks++
	for _, size := range truthSizes {
		s.m.w, s.m.h = size[0], size[1]
		if size == truthSizes[2] && (s.numPictureChecks-1)%testsize.PickExhaustive(3, 1) != 0 {
			// The largest screen has more cells than the others together.
			continue
		}
		// On a smaller screen, TestScreensAreComplete judges what may be omitted.
		hasEveryStep := size != truthSizes[0]
		screen := s.screen()
		report("labels", screen, s.labelFaults(screen)...)
		report("deciding record", screen, s.decidingMarkFaults(screen)...)
		// The reader of cards knows only short keys and values.
		if scene.Script.All == 0 {
			report("cards", screen, s.cardContentFaults(screen, subject)...)
		}
		if scene.Raft != nil {
			report("Raft view", screen, shown.raftFaults(screen)...)
		} else if p, isSequence := readDashboard(screen); isSequence {
			report("dashboard", screen, shown.faults(p)...)
			report("dashboard", screen, doubleLineFaults(screen)...)
			if size == truthSizes[1] {
				tall, faults := s.lifelineFaults(screen)
				report("lifelines", tall, faults...)
			}
			if source.IsEnding && hasEveryStep {
				report("ending", screen, shown.hiddenSteps(account, trace, screen)...)
			}
		}
		if source.IsEnding {
			screen = s.screenWithSteps()
			report("steps", screen, stepFaults(account, screen)...)
			if hasEveryStep {
				report("steps", screen, unnumberedSteps(account, screen)...)
			}
		}
	}
	for _, txn := range scene.Step.Focus.Txns {
		d, whole := diagram.Of(trace, c.NodeNames(), txn), newTruth(trace, []uint64{txn}, never)
		if len(trace) == maxCheckedEvents || d.Empty() {
			continue
		}
		text := d.Text(max(80, 14*len(d.Columns)))
		a := why.Of(c, txn, nil)
		report("text", text, doubleLineFaults(text)...)
		for i, life := range d.Rows[len(d.Rows)-1].Lives {
			report("text", text, s.doubtFaults(d.Columns[i].Name, life, txn)...)
		}
		for format, p := range map[string]reading{
			"text": readText(text), "Mermaid": readMermaid(d.Mermaid()), "SVG": readSVG(d.SVG()),
		} {
			report(format, text, whole.faults(p)...)
			report(format, text, whole.hiddenEvents(a)...)
		}
	}
}

// lifelineFaults compares the lifelines below the last event of the dashboard's diagram with the
// nodes. If the screen has no row there, it reads a taller one. It returns the screen that it has
// read.
func (s *harness) lifelineFaults(screen string) (_ string, faults []string) {
	rows, lifelines := sequenceRows(screen)
	if !slices.ContainsFunc(rows, hasOnlyLifelines) {
		h := s.m.h
		s.m.h = 100
		screen = s.screen()
		s.m.h = h
		rows, lifelines = sequenceRows(screen)
	}
	at := slices.IndexFunc(rows, hasOnlyLifelines)
	if at < 0 {
		return screen, nil
	}
	lives := map[rune]diagram.Life{'│': diagram.Up, '║': diagram.InDoubt, '┊': diagram.Down}
	for _, l := range lifelines {
		life := lives[[]rune(rows[at])[l.x]]
		if (life != diagram.Down) != slices.Contains(s.m.driver.Sessions().Cluster().LiveNodes(),
			l.name) {
			faults = append(faults, "the lifeline of "+l.name+" does not show whether it is down")
		}
		faults = append(faults,
			s.doubtFaults(l.name, life, s.m.displayedScene().Step.Focus.Txns...)...)
	}
	return screen, faults
}

// doubtFaults compares the end of a node's lifeline in a diagram of txns with the engine's list of
// doubts.
func (s *harness) doubtFaults(node string, life diagram.Life, txns ...uint64) []string {
	c := s.m.driver.Sessions().Cluster()
	doubts := slices.DeleteFunc(c.InDoubt(), func(d engine.InDoubtView) bool {
		return d.Node != node || !slices.Contains(txns, d.Txn)
	})
	// The list has a participant before it may vote, and after the coordinator on its own node has
	// decided.
	isUninformed := func(d engine.InDoubtView) bool {
		log, _ := c.Records(node, 0)
		isPreparing := slices.ContainsFunc(log, func(r engine.RecordView) bool {
			return r.Txn == d.Txn && r.Type == view.RecordPrepared && (!r.Synced || r.Uncommitted)
		})
		return !isPreparing && (d.Coordinator != node || d.Verdict == view.DecisionUndecided)
	}
	switch {
	case life == diagram.InDoubt && len(doubts) == 0:
		return []string{node + " has a double lifeline, and is not in doubt"}
	case life != diagram.InDoubt && slices.ContainsFunc(doubts, isUninformed):
		return []string{
			fmt.Sprintf("%s has no double lifeline, and is in doubt: %+v", node, doubts),
		}
	}
	return nil
}

// doubleLineFaults finds the rows in which a double lifeline has a gap, although no line crosses
// it.
func doubleLineFaults(picture string) (faults []string) {
	var rows [][]rune
	// The legend of a text diagram is no lifeline. A card may have the same words.
	if !cardTitle.MatchString(picture) {
		picture = strings.ReplaceAll(picture, "║ in doubt", "")
	}
	for line := range strings.SplitSeq(picture, "\n") {
		rows = append(rows, []rune(line))
	}
	cell := func(x, y int) rune {
		if x < len(rows[y]) {
			return rows[y][x]
		}
		return ' '
	}
	isDouble := func(x, y int) bool {
		return slices.Contains([]rune{'║', '╟', '╢', '╫'}, cell(x, y))
	}
	for y := 1; y+1 < len(rows); y++ {
		for x := range rows[y-1] {
			isGap := isDouble(x, y-1) && isDouble(x, y+1) && !isDouble(x, y)
			if !isGap {
				continue
			}
			hasLine := strings.ContainsAny(string(rows[y]), "─╌═▾")
			isCrossed := hasLine && !strings.ContainsRune("├┤┼", cell(x, y))
			isMark := strings.ContainsRune("●○·◆✗", cell(x, y))
			// A node that has just committed one range can become the leader of another that is in
			// doubt. It is in doubt only from the row after its election.
			takesOver := strings.Contains(string(rows[y])+string(rows[y+1]), "LEADER of") ||
				strings.Contains(string(rows[y]), "│ leads r")
			// A node that has just received a COMMIT can be in doubt again, of another transaction.
			hasArrowhead := cell(max(x-1, 0), y-1) == '▸' || cell(x+1, y-1) == '◂'
			hasLearnedOutcome := hasArrowhead && strings.Contains(string(rows[y-1]), "─ COMMIT @")
			if !isCrossed && !isMark && !takesOver && !hasLearnedOutcome {
				faults = append(faults,
					fmt.Sprintf("row %d has a gap in the double line at column %d", y, x))
			}
		}
	}
	return faults
}

func TestDoubleLineFaults(t *testing.T) {
	for middleRow, want := range map[string]int{
		" ║": 0, " ●": 0, "───": 0, " │": 1, " ├─": 1, "": 1,
	} {
		if faults := doubleLineFaults(" ║\n" + middleRow + "\n ║"); len(faults) != want {
			t.Errorf("%q has the faults %q, want %d", middleRow, faults, want)
		}
	}
}

// maxCheckedEvents is the part of the trace that is compared. Only a LOAD has more events.
const maxCheckedEvents = 20_000

var (
	levelPattern = regexp.MustCompile(
		`· (read-committed|snapshot|serializable|two-phase locking)`)
	verdictPattern = regexp.MustCompile(`Not (strictly )?serializable|↓ \d+ below`)
)

// labelFaults checks the header, the names of a partition's sides, and the verdict of a timeline.
func (s *harness) labelFaults(screen string) (faults []string) {
	c, scene := s.m.driver.Sessions().Cluster(), s.m.displayedScene()
	header, _, _ := strings.Cut(screen, "\n")
	if scene.Load == nil && !strings.Contains(header, "default") &&
		!strings.Contains(header, "off script") {
		faults = s.headerFaults(header)
	}
	sides, _ := c.Network()
	for i, side := range sides {
		for _, node := range side {
			card := strings.ToLower(cardOf(screen, node))
			switch {
			case card == "" || !slices.Contains(c.LiveNodes(), node) || len(sides) == 1:
			case len(side) > 1 && strings.Contains(card, "isolated"):
				faults = append(faults, node+" is not alone on its side")
			case len(side) > 1 && !strings.Contains(card, fmt.Sprintf("side %c", 'a'+i)) &&
				!morePattern.MatchString(card):
				faults = append(faults, "the card of "+node+" does not name its side")
			}
		}
	}
	if t := scene.Timeline; t != nil && scene.Step.Tables == nil &&
		verdictPattern.MatchString(t.Text(200)) &&
		!verdictPattern.MatchString(screen) {
		faults = append(faults, "the timeline's verdict is cut without a mark")
	}
	return faults
}

// headerFaults compares the header with what the history and the trace say of the transaction in
// focus.
func (s *harness) headerFaults(header string) (faults []string) {
	c, txn := s.m.driver.Sessions().Cluster(), s.m.displayedScene().Txn
	if txn == 0 && strings.Contains(header, "Raft (") {
		return nil // it names the cluster's variant of Raft
	}
	if txn == 0 {
		return []string{"the header does not say that its settings are the defaults"}
	}
	if shown, h := levelPattern.FindStringSubmatch(header), c.History(); shown != nil && h != nil {
		for _, t := range h.Txns {
			level := t.Level.String()
			if t.Level == engine.CheckRepeatableRead ||
				t.Level == engine.CheckSerializable && t.Start == 0 {
				level = "two-phase locking"
			}
			if t.ID == txn && level != shown[1] {
				faults = append(faults, fmt.Sprintf("T%d ran at %s", txn, level))
			}
		}
	}
	hasBegin := false
	for _, v := range c.TraceOf(txn) {
		hasBegin = hasBegin || v.Statement() == "BEGIN"
		// For a single statement, the header has the setting, and the result has the phases.
		if v.MessageType() == view.MsgOnePhase && !hasBegin {
			continue
		}
		pattern := protocolOf[typeOf(&v)+v.Event]
		if v.Txn == txn && pattern != nil && !pattern.MatchString(header) {
			return append(faults,
				"T"+strconv.FormatUint(txn, 10)+" ran another protocol: "+v.Detail)
		}
	}
	return faults
}

// protocolOf gives what the header must say of a transaction that has an event.
var protocolOf = map[string]*regexp.Regexp{
	"PRECOMMITsend": regexp.MustCompile(`three-phase|3PC`),
	"prewrite":      regexp.MustCompile(`Percolator`),
	"PREPAREsend":   regexp.MustCompile(`-phase|[23]PC|Percolator`),
	"ONEPHASEsend":  regexp.MustCompile(`one-phase|1PC|no (commit )?protocol|none`),
}

// typeOf returns the type of an event's message, record, statement or reply.
func typeOf(v *engine.TraceView) string {
	return cmp.Or(v.MessageType(), v.RecordType(), v.Statement(), v.ReplyType())
}
