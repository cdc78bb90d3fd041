package tui

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/tui/internal/scene"
	"conclave/util/testutil/testsize"
	"conclave/util/text/phrase"
)

// This file reads the wait-for graph and the waiting rows back from their characters, and compares
// them with the rows of LOCKS.

// drawnBox is a transaction in a drawn graph.
type drawnBox struct {
	txn, text   string
	left, right int // the columns of its border
}

// drawnGraph is the wait-for graph on a screen. An edge is written as in "T2 X(A) n2 T1".
type drawnGraph struct {
	rows    [][]rune // from the top of the boxes on
	boxes   []drawnBox
	edges   []string // the solid ones
	omitted int
}

var (
	txnID          = regexp.MustCompile(`T\d+`)
	requestPattern = regexp.MustCompile(`(?:[SX]|read)\(\w+\)`)
	sitePattern    = regexp.MustCompile(`n\d+`)
	waitingRow     = regexp.MustCompile(`(?m)^..(T\d):.* → waits for (\w+): (.*)$`)
)

// readGraph returns nil if the screen has another picture. A box that has only the name of a
// session stands for that session's transaction in latestOf.
func readGraph(screen string, latestOf map[string]string) *drawnGraph {
	_, picture, isShown := strings.Cut(screen, "─ wait-for graph")
	if !isShown {
		return nil
	}
	lines, g := strings.Split(picture, "\n"), new(drawnGraph)
	if m := omittedRows.FindStringSubmatch(lines[0]); m != nil {
		g.omitted = number(m[1])
	}
	for _, line := range lines {
		if g.rows != nil || strings.Contains(line, "╭") {
			g.rows = append(g.rows, []rune(fmt.Sprintf("%-200s", line)))
		}
	}
	if g.rows == nil {
		return g
	}
	for x, r := range g.rows[0] {
		if r == '╭' {
			right := x + slices.Index(g.rows[0][x:], '╮')
			text := g.text(1, x, right)
			txn := txnID.FindString(g.text(0, x, right) + text)
			// This does not apply to a text such as "T4 of session T2".
			if latest := latestOf[txn]; latest != "" && !strings.Contains(text, txn+" o") {
				txn = latest
			}
			g.boxes = append(g.boxes, drawnBox{txn, text, x, right})
		}
	}
	g.readArrows()
	g.readArcs()
	return g
}

func (g *drawnGraph) text(y, from, to int) string { return string(g.rows[y][from:to]) }

func (g *drawnGraph) add(from, label, to string) {
	g.edges = append(g.edges,
		fmt.Sprint(from, " ", requestPattern.FindString(label), " ",
			sitePattern.FindString(label), " ", to))
}

func (g *drawnGraph) readArrows() {
	for i := 1; i < len(g.boxes); i++ {
		a, b := g.boxes[i-1], g.boxes[i]
		line, label := g.text(1, a.right, b.left),
			g.text(0, a.right, b.left)+g.text(2, a.right, b.left)
		if strings.HasSuffix(line, "─▸") {
			g.add(a.txn, label, b.txn)
		} else if strings.Contains(line, "◂─") {
			g.add(b.txn, label, a.txn)
		}
	}
}

// readArcs follows each joint of an arc up to its box.
func (g *drawnGraph) readArcs() {
	for y := 3; y < len(g.rows) && strings.ContainsRune(string(g.rows[y]), '╰'); y++ {
		ends, start := map[rune][]string{}, 0
		for x, r := range g.rows[y] {
			if r == '╰' {
				ends, start = map[rune][]string{}, x
			}
			for _, b := range g.boxes {
				if strings.ContainsRune("╰┴╯", r) && b.left < x && x < b.right {
					ends[g.rows[2][x]] = append(ends[g.rows[2][x]], b.txn)
				}
			}
			if r != '╯' || strings.Contains(g.text(y, start, x), "╌") {
				continue
			}
			for _, waiter := range ends['┬'] {
				for _, blocker := range ends['▴'] {
					g.add(waiter, g.text(y, start, x), blocker)
				}
			}
		}
	}
}

// edgesOfLocks derives the wait-for graph from LOCKS. isRead tells the shared requests.
func edgesOfLocks(locks []engine.LockView, isRead func(txn string) bool) (edges []string) {
	for _, l := range locks {
		for i, waiter := range l.Waiters {
			mode, blocker := "X", phrase.Txn(l.Txn)
			if isRead(waiter) {
				mode = "S"
			}
			if mode == "S" && (l.Mode == view.LockShared || l.Mode == view.LockReadIntent) {
				blocker = l.Waiters[slices.IndexFunc(l.Waiters[:i], func(txn string) bool {
					return !isRead(txn)
				})]
			}
			if blocker != waiter {
				edges = append(edges,
					fmt.Sprintf("%s %s(%s) %s %s", waiter, mode, l.Key, l.Node, blocker))
			}
		}
	}
	slices.Sort(edges)
	return slices.Compact(edges)
}

// lockTruth is what the screen must say of locks.
type lockTruth struct {
	edges    []string
	txnOf    map[string]string // by session
	latestOf map[string]string // likewise, even if the transaction has ended
	names    func(txn string) string
	victims  []string // of the latest line
}

func (s *harness) lockTruth(since uint64) (truth lockTruth) {
	sess := s.m.driver.Sessions()
	isRead := map[string]bool{}
	truth.latestOf = map[string]string{}
	for _, v := range sess.Cluster().Trace(0) {
		if v.EventKind() == engine.TraceSubmit {
			truth.latestOf[sess.Owner(v.Txn)] = phrase.Txn(v.Txn)
		}
		if v.EventKind() == engine.TraceSend &&
			(v.MessageType() == view.MsgLock || v.MessageType() == view.MsgPrepare) {
			isRead[phrase.Txn(v.Txn)] = v.Value() == view.LockShared
		}
		isAbort := v.EventKind() == engine.TraceDeadlock || v.EventKind() == engine.TraceDied ||
			v.EventKind() == engine.TraceWounded
		if isAbort && v.Seq > since {
			truth.victims = append(truth.victims, phrase.Txn(v.Txn))
		}
	}
	locks, _ := sess.Cluster().LockViews("")
	truth.edges = edgesOfLocks(locks, func(txn string) bool { return isRead[txn] })
	truth.names = s.nameInGraph
	truth.txnOf = map[string]string{}
	for _, c := range sess.Clients() {
		truth.txnOf[c.Name] = c.Txn
	}
	return truth
}

func (truth *lockTruth) rowFaults(screen string) (faults []string) {
	for _, m := range waitingRow.FindAllStringSubmatch(screen, -1) {
		var want []string
		for _, edge := range truth.edges {
			if f := strings.Fields(edge); f[0] == truth.txnOf[m[1]] &&
				strings.Contains(f[1], "("+m[2]+")") {
				want = append(want, truth.names(f[3]))
			}
		}
		got := txnID.FindAllString(m[3], -1)
		slices.Sort(want)
		slices.Sort(got)
		if !slices.Equal(got, want) && !strings.HasSuffix(m[3], "…") {
			faults = append(faults, fmt.Sprintf("%s waits at %s for %v", m[1], m[2], want))
		}
	}
	return faults
}

func (truth *lockTruth) graphFaults(g *drawnGraph) (faults []string) {
	boxOf := map[string]string{}
	for _, b := range g.boxes {
		if boxOf[b.txn] != "" {
			faults = append(faults, b.txn+" has two boxes")
		}
		boxOf[b.txn] = b.text
	}
	missing := map[string]bool{}
	want := slices.DeleteFunc(slices.Clone(truth.edges), func(edge string) bool {
		f := strings.Fields(edge)
		for _, txn := range []string{f[0], f[3]} {
			if boxOf[txn] == "" {
				missing[txn] = true
			}
		}
		return missing[f[0]] || missing[f[3]]
	})
	if slices.Sort(g.edges); !slices.Equal(g.edges, want) {
		faults = append(faults, fmt.Sprintf("the graph has %q, and LOCKS %q", g.edges, want))
	}
	for _, txn := range truth.victims {
		if !strings.Contains(boxOf[txn], "✗") {
			faults = append(faults, txn+" is a victim")
		}
	}
	if len(missing) > g.omitted || (g.omitted > 0 && len(g.boxes)+g.omitted <= 5) {
		faults = append(faults, fmt.Sprintf("it omits %v, and counts %d", missing, g.omitted))
	}
	return faults
}

// checkWaits checks the screen at each size, and returns how many boxes it has read back. The
// victims after event since must be shown.
func (s *harness) checkWaits(where string, since uint64) (numBoxes int) {
	if from := s.m.driver.Sessions().Tooling().Playing().From; from > since {
		// A PLAY shows the victims of its latest step.
		since = from - 1
	}
	truth := s.lockTruth(since)
	isAtRest := !s.m.hasLineInFlight() && len(s.m.driver.Sessions().Cluster().Messages()) == 0
	for _, size := range truthSizes[:testsize.Pick(1, 2)] {
		s.m.w, s.m.h = size[0], size[1]
		screen := s.screen()
		faults := truth.rowFaults(screen)
		if g := readGraph(screen, truth.latestOf); g != nil {
			faults = append(faults, truth.graphFaults(g)...)
			numBoxes += len(g.boxes)
		} else if isAtRest && len(truth.edges)+len(truth.victims) > 0 {
			faults = append(faults, "there is no graph")
		}
		for _, fault := range append(faults, s.cardContentFaults(screen, s.subjectModel())...) {
			s.t.Errorf("%s\n%s\n%s", where, fault, screen)
		}
	}
	return numBoxes
}

// randomLockStep returns the next line of one of five sessions.
func (s *harness) randomLockStep(r *rand.Rand) string {
	session, key := fmt.Sprint("T", 1+r.IntN(5)), oneOf(r, "A", "A", "B", "C")
	access := oneOf(r, "GET "+key, "PUT "+key+" 1")
	for _, c := range s.m.driver.Sessions().Clients() {
		switch {
		case c.Name != session || c.Txn == "":
		case len(c.Waits) > 0 && r.IntN(8) > 0:
			return s.randomLockStep(r)
		case len(c.Waits) > 0:
			return session + ": ROLLBACK"
		case c.Failed:
			return session + ": ROLLBACK; BEGIN RETRY"
		case r.IntN(6) == 0:
			return session + ": COMMIT"
		default:
			return session + ": " + access
		}
	}
	return session + ": BEGIN; " + access
}

// randomPlay returns a schedule of five transactions that stay open.
func randomPlay(r *rand.Rand) string {
	line := "PLAY"
	for range 14 {
		line += fmt.Sprintf(" %s%d(%s)",
			oneOf(r, "r", "w"), 1+r.IntN(5), oneOf(r, "A", "A", "B", "C"))
	}
	return line
}

func TestWaitsOfRandomSchedulesAreTrue(t *testing.T) {
	for _, policy := range []string{"detect", "wait-die", "wound-wait"} {
		t.Run(policy, func(t *testing.T) {
			t.Parallel()
			numBoxes := 0
			for seed := range testsize.Seeds(t, testsize.Scale(1, 2, 24)) {
				r := rand.New(rand.NewPCG(uint64(seed), 90))
				typed := "CLUSTER SITES A=0 | B=0 C=0; SET mode locking; SET deadlock " + policy
				typed += oneOf(r, "", "", "; SET latency 1ms 3ms")
				s := newHarness(t, "", 80, 24).enter(typed)
				play := func(line string) {
					since := s.m.driver.Sessions().Cluster().TraceTotal()
					typed += "\n" + line
					for s.pauseAt(line, 0); s.m.hasLineInFlight() && !t.Failed(); s.press("right") {
						numBoxes += s.checkWaits(typed, since)
					}
					numBoxes += s.checkWaits(typed, since)
				}
				if seed%2 == 1 {
					play(randomPlay(r))
					continue
				}
				for i := 0; i < testsize.Pick(6, 30) && !t.Failed(); i++ {
					play(s.randomLockStep(r))
				}
			}
			if numBoxes == 0 {
				t.Error("no graph was read back")
			}
		})
	}
}

// These graphs have shapes that few runs reach: several blockers, equal requests, and waits that
// have ended.
func TestRandomGraphsAreDrawnTruly(t *testing.T) {
	s := newHarness(t, "", 120, 40)
	for seed := range testsize.Seeds(t, testsize.PickExhaustive(30, 2000)) {
		r := rand.New(rand.NewPCG(uint64(seed), 91))
		g := &scene.WaitGraph{Omitted: r.IntN(3)}
		for _, id := range r.Perm(3 + r.IntN(4)) {
			g.Txns = append(g.Txns,
				scene.WaitNode{ID: uint64(id + 1), Name: fmt.Sprint("T", id+1)})
		}
		var want []string
		for i, waiter := range g.Txns {
			w := scene.WaitEdge{
				From: waiter,
				Mode: oneOf(r, "S", "X", "X"),
				Key:  "A",
				Node: oneOf(r, "n1", "n2", "n2"),
			}
			for _, k := range r.Perm(len(g.Txns) - 1)[:1+r.IntN(2)] {
				w.To = g.Txns[(i+1+k)%len(g.Txns)]
				w.IsOver = r.IntN(5) == 0
				g.Waits = append(g.Waits, w)
				if !w.IsOver {
					want = append(want,
						fmt.Sprintf("%s %s(A) %s %s", waiter.Name, w.Mode, w.Node, w.To.Name))
				}
			}
		}
		s.m.scene.Step.WaitGraph = g
		drawn := readGraph(s.screen(), nil)
		slices.Sort(want)
		slices.Sort(drawn.edges)
		if !slices.Equal(drawn.edges, want) || drawn.omitted != g.Omitted {
			t.Fatalf("seed %d: want %q and %d more, got %q:\n%s",
				seed, want, g.Omitted, drawn.edges, s.screen())
		}
	}
}
