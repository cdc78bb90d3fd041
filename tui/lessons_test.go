package tui

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/repl/course/lesson"
	"conclave/repl/course/quiz"
	"conclave/repl/course/syllabus"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/scripts"
	"conclave/tui/internal/drive"
	"conclave/tui/internal/picture"
	"conclave/tui/internal/screen"
	"conclave/tui/internal/style"
	"conclave/util/testutil/testsize"
	"conclave/util/text/phrase"
)

var lectureSizes = [][2]int{{80, 24}, {120, 40}}

func TestLongKeysUseEmptyRows(t *testing.T) {
	s := newHarness(t, "PUT accounts/bob coins=10; BEGIN; PUT accounts/bob coins=9; PUT zoe 1\n"+
		"BREAK votes.in; COMMIT\n", 80, 24).pressUntil("space", "◼ breakpoint")
	s.shows("accounts/bob", "coins=10 @2", "coins=9", "uncommitted")
	for line := range strings.Lines(s.screen()) {
		if phrase.Width(strings.TrimSuffix(line, "\n")) > 80 {
			t.Errorf("too wide: %q", line)
		}
	}
}

func TestViolationsHaveABanner(t *testing.T) {
	s := newHarness(t, "three-phase", 80, 24)
	// The banner would answer the question on that screen.
	s.pressUntil("space", "PARTIAL COMMIT").hides("! PARTIAL COMMIT").press("a", "enter")
	s.shows("! PARTIAL COMMIT: T").pressUntil("space", "CHECK failed")
	s.shows("! CHECK failed: ", "atomicity violation in T")

	s = newHarness(t, "PUT a 1; PUT b 1\nx: BEGIN; GET a; PUT b 0\ny: BEGIN; GET b; PUT a 0\n"+
		"x: COMMIT\ny: COMMIT\n", 80, 24).press("g").hides(" ! ")
	s.press(":CHECK SERIALIZABLE", "enter", "esc").
		shows("! CHECK failed: write skew (G2-item) in T3 and T4")
	s.press(":CHECK", "enter", "esc").hides(" ! ")
}

func TestSagaView(t *testing.T) {
	for _, size := range lectureSizes {
		s := newHarness(t, "saga", size[0], size[1]).pressUntil("space", "2  rider on n2")
		s.shows("saga dinner", "1  dish on n1", "committed", "CPUT rider ann free").
			shows("● COMMITTED").hides("PREPARE ", "ACK")
		s.pressUntil("space", "3  card on n1").shows("failed", "compensated")
		s.press("V").hides("1  dish on n1").shows("COMMITTED")
	}
}

func TestLoadWithoutLatencyHasNoLatencyChart(t *testing.T) {
	s := newHarness(t, "LOAD transfer FOR 100ms\nSET latency 1ms; LOAD transfer FOR 100ms\n",
		80, 24)
	s.ticks = 1000
	s.press("space").shows("commits per second", "SET latency").hides("p99 latency")
	s.press("space", "space").shows("p99 latency")
}

func TestStageDirectionsCostNoKey(t *testing.T) {
	const script = "USE ann\nBREAK onephase.received\nbob: PUT a 1\nBREAK CLEAR\nRUN\n"
	s := newHarness(t, "SAY One.\n"+script+"SAY Two.\nGET a\n", 80, 24).press("space")
	s.shows("next  bob: PUT a 1").press("space").shows("at a breakpoint")
	s.press("space").shows("Two.", "=1 committed @2").hides("still stopped")
	s.press("B").shows("One.", "at a breakpoint")
	// The statement's events can still be watched.
	s.press("n").shows("now  RUN").hides("Two.")

	// A script without captions is not a lecture, and runs one statement at a time.
	newHarness(t, script, 80, 24).press("space", "space").shows("next  bob: PUT a 1")
}

func TestTablesAppearTogether(t *testing.T) {
	s := newHarness(t, "SAY Logs.\nMSET a 1 z 2\nWAL n1 1\nWAL n3 1\n", 80, 24)
	s.press("space", "space", "space").shows("▶4 · END", "▶2 ● COMMITTED")
}

// inColour returns the screen with its colours.
func (s *harness) inColour() (text string, st *style.Styles) {
	st = style.New("dark", style.True)
	return screen.Screen(s.m.displayedScene(), &s.m.ui, s.m.w, s.m.h, st), st
}

func TestRaftEntriesAreColouredByTerm(t *testing.T) {
	screen, st := newHarness(t, "figure-8", 80, 24).pressUntil("space", "step (c)").inColour()
	for entry, ink := range map[string]style.Ink{
		"[1]": style.Accent, "(2)": style.Doubt, "(3)": style.Good, "(4)": style.Bad,
	} {
		if !strings.Contains(screen, st.Open(ink)+entry) &&
			!strings.Contains(screen, st.Open(ink)+"term "+
				entry[1:2]+" "+entry) {
			t.Errorf("%s does not have its term's colour:\n%s", entry, screen)
		}
	}
}

func TestWrongHeuristicDecision(t *testing.T) {
	s := newHarness(t, "in-doubt", 80, 24).pressUntil("space", "Now they have 19")
	s.shows("PARTIAL COMMIT: T4", "▸● COMMITTED T4", "not applied")

	const undecided = "BEGIN ON n3; MSET bob 3 joe 9; KILL n3 AT votes.in\n" +
		"COMMIT => ERROR OUTCOME_UNKNOWN; RESOLVE T1 COMMIT ON n1; RECOVER n3\n"
	s = newHarness(t, undecided, 80, 24).press("g")
	s.shows("PARTIAL COMMIT: T1 aborted")
	s = newHarness(t, "SET protocol three-phase; "+undecided, 120, 40).
		press("g", ":DIAGRAM T1", "enter")
	s.shows("heuristic decision: commit").hides("commit point")
}

func TestUnreplicatedClusterShowsNoRaft(t *testing.T) {
	s := newHarness(t, "CREATE TABLE t (id INT PRIMARY KEY, n INT);\nINSERT INTO t VALUES (1, 1), (2, 2);\n"+
		"ALTER TABLE t SPLIT AT VALUES (2);\nUPDATE t SET n = 3;\n", 80, 24)
	for range 4 {
		s.press("space").hides("term", "TERM", "LEADER", "AppendEntries", "v view")
	}
	s.shows("PREPARE t/1", "T3 committed")
}

func TestSplitHint(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	for _, c := range []struct {
		line   string
		isHint bool
	}{
		{"SET dialect postgres; CREATE TABLE t (id INT PRIMARY KEY, n INT);", false},
		{"INSERT INTO t VALUES (1, 1), (2, 2);", true},
		{"PUT a 1", false},
		{"SPLIT t/; PUT t/3 n=3; DELETE t/3", true},
		{"ALTER TABLE t SPLIT AT VALUES (2);", false},
		{"UPDATE t SET n = 3 WHERE id = 1;", false},
	} {
		s.press(":"+c.line, "enter", "esc")
		if hint := splitHint(s.m.driver.Sessions().Cluster()); strings.Contains(hint,
			"ALTER TABLE t SPLIT AT") != c.isHint {
			t.Errorf("after %s: %q", c.line, hint)
		}
	}
}

func TestPictureOfFirstSteps(t *testing.T) {
	s := newHarness(t, "in-doubt", 120, 40).pressUntil("space", "She must wait")
	checkPicture(t, s, "pictures/in-doubt.svg",
		"coordinator n3 crashed after deciding: n1 and n2 are in doubt, and Carol waits")
}

func TestReadmePicture(t *testing.T) {
	s := newHarness(t, "", 80, 24).enter("CLUSTER SITES A=0 | B=0; SET mode locking")
	s.enter("PLAY r1(A) r2(B) w1(B) w2(A)").press("left").shows("a cycle: deadlock").hides("victim")
	checkPicture(t, s, "pictures/wait-for.svg", "a deadlock: T1 and T2 wait for each other")
}

// checkPicture compares a picture of the manual with the current screen. -update redraws it.
func checkPicture(t *testing.T, s *harness, path, title string) {
	st := style.New("dark", style.True)
	svg := picture.SVG(screen.Paint(s.m.displayedScene(), &s.m.ui, s.m.w, s.m.h, st), st, title)
	if update() {
		if err := os.WriteFile(path, []byte(svg), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if shown, err := os.ReadFile(path); string(shown) != svg {
		t.Errorf("%s is stale (-update rewrites it): %v", path, err)
	}
}

func TestFooterAtQuestionNamesTheKeyThatUndoesSpace(t *testing.T) {
	const question = "What answer will Alice get?"
	s := newHarness(t, "in-doubt", 80, 24).pressUntil("space", question)
	s.shows("space continue", "B back").press("B").hides(question).shows("space next", "B back")
	s.press("space").shows(question)
}

func TestInDoubtExplainsTheDecisionOfTheCrashedNode(t *testing.T) {
	s := newHarness(t, "in-doubt", 80, 24).pressUntil("space", "n1 and n2 are prepared")
	s.shows("n3 has COMMIT on its disk")
}

func TestHiddenLinesOnlyStageAScene(t *testing.T) {
	const script = "# steps: paragraphs\nSAY Zoe has 7.\nPUT zoe 7  # hidden\n\n" +
		"SAY Next.\nBEGIN; PUT zoe 8; ROLLBACK; SCAN\n"
	s := newHarness(t, script, 80, 24).hides("PUT zoe 7").press("space")
	s.shows("zoe=7 committed @2", "default: ").hides("PUT zoe 7", "one-phase COMMIT")
	// The SCAN only checks the result.
	s.press("space").shows("rolls back").hides("key found")
	s.press("B").hides("PUT zoe 7")
}

func TestOffScriptSaysWhatNoLongerHolds(t *testing.T) {
	s := newHarness(t, "SAY One.\nAUTO OFF\nPUT a 1 => WAITING\nSAY Two.\n", 80, 24).
		press("space", "space")
	s.hides("RUN finishes it").press(":carol: GET zoe", "enter").
		shows("AUTO is OFF: RUN finishes it")
	s.pressUntil("space", "Two.").press(":PUT a 2", "enter").hides("Two.")
}

func TestSkippingAFinalQuestionShowsTheScore(t *testing.T) {
	s := newHarness(t, "PUT a 1\nASK \"How many?\" ANSWER 1\n", 80, 24).
		pressUntil("space", "How many?")
	s.hides("score:").press("space").shows("score:").hides("How many?")
}

func TestCardsExplainSagaRecords(t *testing.T) {
	s := newHarness(t, "SAGA trip; DO PUT a 1 UNDO PUT a 0\n", 120, 40).press("g")
	s.shows("(open, 1 step").hides("owner=")
}

func TestEachLessonHasSummary(t *testing.T) {
	for _, l := range lesson.Course(scripts.Lessons) {
		if syllabus.Summary(l.Name) == "" {
			t.Errorf("say what %s shows in repl/course/syllabus/summaries.txt", l.Name)
		}
	}
}

func TestLessonOpensWithItsTitle(t *testing.T) {
	const title = "why two-phase commit blocks"
	s := newHarness(t, "in-doubt", 80, 24)
	s.shows("Lesson 10 · ", " questions", title, "who has to wait", "press space").hides("n2")
	s.press("space").shows("n2").hides(title)
	s.press("B").press("B").press("2").shows("n2").hides(title)
	newHarness(t, "", 80, 24).press(":", "LESSON in-doubt", "enter").shows(title)
	newHarness(t, "PUT a 1\n", 80, 24).shows("n2")
}

func TestExerciseAtPromptOfDashboard(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	s.press("EXERCISE write-skew", "enter").shows("At least one doctor")
	s.press("LESSON hello", "enter").shows("EXERCISE OFF").hides("Lesson 1")
	s.press(":", "EXERCISE OFF", "enter", ":", "LESSON hello", "enter").shows("Lesson 1")
}

func TestLessonTakesAnswers(t *testing.T) {
	history := filepath.Join(t.TempDir(), "history")
	progress := quiz.OpenProgress(func(string) (string, bool) { return history, true })
	s := newHarness(t, "hello", 80, 24)
	s.m.world.finishedLessons = progress
	s.pressUntil("space", "a) n1   b) n2   c) n3").hides("ANSWER")
	s.press(":GET ann", "enter").shows("c) n3")
	s.press("n3", "enter").shows("✓ right", "On which node")
	s.press("B", "B").pressUntil("space", "On which node").shows("✓ right")
	s.press("enter").pressUntil("space", "a) 1   b) 5")
	s.press("down", "down").shows("▸b) 5").press("enter").shows("✗ wrong  the answer is: 1")
	isFinished := func() bool {
		list := progress.List(lesson.Course(s.m.world.Lessons), "").Text()
		return strings.Contains(list, "✓")
	}
	if isFinished() {
		t.Error("the lesson is marked before its end")
	}
	if s.pressUntil("space", "score: 1 of 2 right"); !isFinished() {
		t.Error("the lesson is not marked")
	}
}

func TestWaysToAnswer(t *testing.T) {
	const script = "ASK first? CHOICES yes | no | both | 5 ANSWER no\nASK second? ANSWER bob\nSAY bye"
	for keys, want := range map[string]string{
		"n enter":          "✓ right",
		"no enter":         "✓ right",
		"yes enter":        "✗ wrong",
		"both enter":       "✗ wrong",
		"5 enter":          "✗ wrong",
		"up up up enter":   "✓ right",
		"xyz enter":        "no single choice",
		"enter":            "second?",
		"down esc enter":   "second?",
		"space bob enter":  "✓ right",
		"enter enter":      "score: 0 of 2 right, 2 skipped",
		":PUT\ta\t1 enter": "committed",
	} {
		s := newHarness(t, script, 120, 40).press("space").shows("first?").hides("bob")
		for k := range strings.SplitSeq(keys, " ") {
			s.press(strings.ReplaceAll(k, "\t", " "))
		}
		s.shows(want)
	}
}

// lectureScreen is a size and theme on which every lesson must work.
type lectureScreen struct {
	w, h  int
	theme string
}

var lectureScreens = []lectureScreen{
	{80, 24, "dark"}, {120, 40, "dark"}, {80, 24, "large"}, {120, 40, "large"},
}

// TestEveryStep plays the lessons as a lecturer would. It compares each screen with the cluster and
// with the results of the statements, and not with the scene from which the screen was painted.
// If SCREENS names a folder, the screens are written to it.
func TestEveryStep(t *testing.T) {
	for _, l := range testsize.Sample(t, lesson.Course(os.DirFS("../scripts")), 9) {
		t.Run(l.Name, func(t *testing.T) {
			s := newHarness(t, l.Name, 80, 24)
			// A LOAD advances on ticks.
			s.ticks = 5000
			seen := map[string]bool{}
			source, _ := os.ReadFile("../scripts/" + l.File())
			lines := strings.Split(string(source), "\n")
			for step := 1; !s.m.driver.Ended(); step++ {
				s.press("space")
				if f := s.m.driver.Failed(); f != nil || step > 500 {
					t.Fatalf("the lesson does not reach its end: %+v\n%s", f, s.screen())
				}
				if s.last != nil && s.last.Line > 0 &&
					strings.HasSuffix(lines[s.last.Line-1], "# hidden") {
					s.last = nil
				}
				for _, key := range s.m.driver.Sessions().Cluster().Keys("", 200) {
					seen[key] = true
				}
				for _, on := range lectureScreens {
					s.m.w, s.m.h, s.m.styles = on.w, on.h, style.New(on.theme, style.NoColour)
					s.saveScreen(l.Name, step, on)
					if faults := s.screenFaults(seen); faults != nil {
						t.Errorf("step %d on %v: %s\n%s",
							step, on, strings.Join(faults, "; "), s.screen())
					}
				}
			}
		})
	}
}

func (s *harness) saveScreen(name string, step int, on lectureScreen) {
	if dir := os.Getenv("SCREENS"); dir != "" {
		path := fmt.Sprintf("%s/%s-%d-%s-%02d", dir, name, on.w, on.theme, step)
		if err := os.WriteFile(path+".txt", []byte(s.screen()+"\n"), 0o644); err != nil {
			s.t.Fatal(err)
		}
		if err := os.WriteFile(path+".svg", []byte(s.svg(name)), 0o644); err != nil {
			s.t.Fatal(err)
		}
	}
}

// screenFaults describes what the screen lacks. keys holds the keys that the lesson has written.
func (s *harness) screenFaults(keys map[string]bool) (faults []string) {
	screen, caption := s.screen(), s.m.displayedScene().Caption
	if len(s.m.ui.Overlays) > 0 {
		faults = append(faults, "a popup covers the screen")
	}
	if n := strings.Count(screen, "\n") + 1; n != s.m.h {
		faults = append(faults, fmt.Sprintf("%d lines", n))
	}
	if line := missingLine(caption, screen); line != "" {
		faults = append(faults, fmt.Sprintf("the caption lacks %q", line))
	}
	body := withoutCaption(screen, caption)
	for _, name := range s.namesIn(caption, keys) {
		if !hasWord(body, name) {
			faults = append(faults, "the caption names "+name+", which is not shown")
		}
	}
	return slices.Concat(faults, s.resultFaults(body), s.unmarkedOmissions(body), earlyVotes(body))
}

// earlyVotes checks that no lifeline shows a vote above the PREPARED record that must precede it.
func earlyVotes(body string) (faults []string) {
	// The vote's own record may have scrolled out of view.
	if strings.Contains(body, " above") {
		return nil
	}
	isPrepared, hasVoted := map[int]bool{}, map[int]bool{}
	for line := range strings.Lines(body) {
		for _, at := range votePattern.FindAllStringSubmatchIndex(line, -1) {
			switch x := phrase.Width(line[:max(at[2], at[4], at[6])]); {
			case at[2] < 0:
				hasVoted[x] = true
			case hasVoted[x] && !isPrepared[x]:
				faults = append(faults, "a vote is drawn above its log record")
			default:
				isPrepared[x] = true
			}
		}
	}
	return faults
}

// missingLine returns the first line of a caption that is not on the screen. Prose may be reflowed,
// but a line with columns must appear as it is.
func missingLine(caption []string, screen string) string {
	prose := squeeze(screen)
	for _, l := range caption {
		if !strings.Contains(prose, squeeze(l)) ||
			strings.Contains(l, "   ") && !strings.Contains(screen, l) {
			return l
		}
	}
	return ""
}

// squeeze returns the words of text, without the borders between them.
func squeeze(text string) string {
	return strings.Join(strings.Fields(strings.NewReplacer("│", " ", "┃", " ").Replace(text)), " ")
}

// withoutCaption returns the screen without its caption and its key hints.
func withoutCaption(screen string, caption []string) string {
	lines, prose := strings.Split(screen, "\n"), squeeze(strings.Join(caption, " "))
	return strings.Join(slices.DeleteFunc(lines[:len(lines)-1], func(l string) bool {
		return strings.Contains(prose, squeeze(l))
	}), "\n")
}

var (
	wordPattern = regexp.MustCompile(`[\w/]+(-\w+)*`)
	txnPattern  = regexp.MustCompile(`^T\d+$`)
	votePattern = regexp.MustCompile(`(●) PREPARED [a-z]|(├)─+ YES | YES ─+(┤)`)
	morePattern = regexp.MustCompile(`… ?\d+ |\d+ (more|above|below|earlier)|\+\d+ (key|not shown)`)
)

func hasWord(text, word string) bool {
	return strings.Contains(text, word) &&
		slices.Contains(wordPattern.FindAllString(text, -1), word)
}

// namesIn returns the nodes, keys and transactions that the prose of a caption names. The key bob
// may be written Bob.
func (s *harness) namesIn(caption []string, keys map[string]bool) (names []string) {
	c := s.m.driver.Sessions().Cluster()
	for _, line := range caption {
		// An indented line is an example, or the choices of a question.
		if strings.HasPrefix(line, " ") {
			continue
		}
		for _, word := range wordPattern.FindAllString(line, -1) {
			var txn uint64
			if txnPattern.MatchString(word) {
				_, _ = fmt.Sscanf(word, "T%d", &txn)
			}
			switch key := strings.ToLower(word); {
			case slices.Contains(c.NodeNames(), word), txn != 0 && len(c.TraceOf(txn)) > 0:
				names = append(names, word)
			case keys[key] && key != "a" &&
				(len(c.VersionViews(key)) > 0 || len(c.LiveNodes()) < len(c.NodeNames())):
				names = append(names, key)
			}
		}
	}
	return names
}

// resultFaults checks that the last statement is shown with its result, and every wait.
func (s *harness) resultFaults(body string) (faults []string) {
	want := func(what, text string) {
		if text = phrase.Cut(text, 28); !strings.Contains(body, strings.TrimSuffix(text, "…")) {
			faults = append(faults, fmt.Sprintf("%s %q is not shown", what, text))
		}
	}
	if r := s.last; r != nil {
		want("the last statement", lang.Escape(r.Statement))
		if answer, _ := drive.Answer(r); r.Text == "" && r.Status != session.Waiting {
			if _, isRecover := r.Stmt.(lang.Recover); isRecover &&
				strings.Contains(body, "→ replayed") {
				answer = "log record"
			}
			want("the last result", answer)
		}
	}
	for _, c := range s.m.driver.Sessions().Clients() {
		for _, w := range c.Waits {
			want("the waiting session", c.Name)
			want("the waiting statement", w.Statement)
		}
	}
	return faults
}

// unmarkedOmissions checks that each node is named, and that its keys and the messages in flight
// are shown or counted.
func (s *harness) unmarkedOmissions(body string) (faults []string) {
	c := s.m.driver.Sessions().Cluster()
	for _, node := range c.NodeNames() {
		if !hasWord(body, node) {
			faults = append(faults, node+" is not shown")
		}
		card := cardOf(body, node)
		if card == "" || morePattern.MatchString(card) {
			continue
		}
		keys, _ := s.m.driver.Keys(node)
		for _, k := range keys {
			if !strings.Contains(card, k.Name) && !strings.Contains(card, "…") {
				faults = append(faults, "the card of "+node+" omits "+k.Name+" without a mark")
			}
		}
	}
	return faults
}

// bottomBorder matches the last row of the table of cards.
var bottomBorder = regexp.MustCompile(`^ *(no locks)?[╰╚└]`)

// cardOf returns the text of a node's card with its border, or "" if the node has none.
func cardOf(screen, node string) string {
	title := regexp.MustCompile(`[╭╔┌╱][─═╌][ \[]` + node + `[ \]][^╮╗┐╱]*.`)
	var card []string
	from, to := 0, 0
	for line := range strings.Lines(screen) {
		if card == nil && strings.ContainsAny(line, "╭╔┌╱") {
			if at := title.FindStringIndex(line); at != nil {
				from, to = phrase.Width(line[:at[0]]), phrase.Width(line[:at[1]])
			}
		}
		// The card may begin further down.
		if to == 0 {
			continue
		}
		if cells := []rune(line); to <= len(cells) {
			if card = append(card, string(cells[from:to])); bottomBorder.MatchString(line) {
				break
			}
		}
	}
	return strings.Join(card, "\n")
}
