package tui

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"conclave/engine"
	"conclave/explain/sequence"
	"conclave/explain/why"
	"conclave/util/testutil/testsize"
	"conclave/util/text/phrase"
)

// stepFacts returns the messages, crashes and recoveries of a step, split by whether the last
// picture has one like it.
func (t *truth) stepFacts(step why.Step) (drawn, hidden []*fact) {
	for _, f := range t.facts {
		if f.EventKind() == engine.TraceAppend || !slices.Contains(step.Events, f.Seq) {
			continue
		}
		isLike := func(m match) bool {
			// Two kinds may share a short label.
			labels := sequence.MessageLabels(m.TraceView, phrase.Txn)
			isSameKind := typeOf(m.TraceView) == typeOf(f.TraceView) ||
				(m.Message != 0 && f.isNamed(labels[len(labels)-1]))
			hasSameEnds := m.Node == f.Node && m.Peer == f.Peer
			return m.EventKind() == f.EventKind() && hasSameEnds && isSameKind
		}
		if slices.ContainsFunc(t.drawn, isLike) {
			drawn = append(drawn, f)
		} else {
			hidden = append(hidden, f)
		}
	}
	return drawn, hidden
}

// hiddenEvents returns the transaction's events in the account that the last picture lacks.
func (t *truth) hiddenEvents(a *why.Account) (faults []string) {
	for i, step := range a.Steps {
		_, hidden := t.stepFacts(step)
		for _, f := range hidden {
			if f.Txn == a.Txn || f.Txn == 0 {
				faults = append(faults,
					fmt.Sprintf("step %d lacks %s %s %s", i+1, f.Node, f.Event, f.Detail))
			}
		}
	}
	return faults
}

// pictureRows matches the bottom of the cards and the rows down to the divider.
var pictureRows = regexp.MustCompile(`(?s)\n *(?:no locks)?[╰╚└].*?\n [!✓] `)

// noteWords has what the diagram writes for the events that are not messages, if that is not their
// name.
var noteWords = map[string]string{
	"COMMIT":              "commit point",
	"recover":             "reads",
	"elected":             "LEADER",
	"termination.started": "takes over",
	"PREPARED":            "PREWRITE",
	"ttl over":            "expires",
	"timeout":             "aborts: no answer",
}

// hiddenSteps returns the steps with a fault, or with a message between two nodes, of which the
// dashboard shows no message, fault, record or note.
func (t *truth) hiddenSteps(
	a *why.Account, trace []engine.TraceView, screen string,
) (faults []string) {
	picture := strings.ReplaceAll(pictureRows.FindString(screen),
		"becomes backup coordinator", "takes over")
	isMajor := func(f *fact) bool {
		concernsTxn := f.Txn == a.Txn || f.Txn == 0
		return concernsTxn && f.Node != f.Peer && f.Raft == ""
	}
	for i, step := range a.Steps {
		isNoted := slices.ContainsFunc(trace, func(v engine.TraceView) bool {
			word := cmp.Or(typeOf(&v), v.Event)
			isShown := strings.Contains(picture, word) ||
				strings.Contains(picture, cmp.Or(noteWords[word], word))
			return v.Message == 0 && slices.Contains(step.Events, v.Seq) && isShown
		})
		drawn, hidden := t.stepFacts(step)
		isShown := drawn != nil || isNoted
		if !isShown && slices.ContainsFunc(hidden, isMajor) {
			faults = append(faults, fmt.Sprintf("step %d is hidden: %s", i+1, step.Text))
		}
	}
	return faults
}

func (s *harness) screenWithSteps() string {
	s.m.ui.State.ShowsSteps = true
	defer func() { s.m.ui.State.ShowsSteps = false }()
	return s.screen()
}

// stepFaults checks that a screen has the account's first sentence and each step, and that the
// diagram cuts no number.
func stepFaults(a *why.Account, screen string) (faults []string) {
	words := strings.Join(strings.Fields(screen), " ")
	if !strings.Contains(words, a.Summary) {
		faults = append(faults, "it lacks "+a.Summary)
	}
	for i, step := range a.Steps {
		if !strings.Contains(words, fmt.Sprint(i+1, ". ", step.Text)) {
			faults = append(faults, "it lacks "+step.Text)
		}
	}
	if cut := cutStepNumbers.FindString(pictureRows.FindString(screen)); cut != "" {
		faults = append(faults, "it cuts the numbers "+cut)
	}
	return faults
}

var (
	cutStepNumbers = regexp.MustCompile(`(?m)^[,\d]+\.`)
	stepRange      = regexp.MustCompile(` (\d+)–(\d+)\.[ ▸◂╌─]`)
)

// unnumberedSteps returns the steps of the account whose number no row of the diagram has.
func unnumberedSteps(a *why.Account, screen string) (faults []string) {
	picture := pictureRows.FindString(screen)
	ranges := stepRange.FindAllStringSubmatch(picture, -1)
	for i, step := range a.Steps {
		n := i + 1
		covers := func(m []string) bool { return number(m[1]) <= n && n <= number(m[2]) }
		inList := regexp.MustCompile(fmt.Sprintf(`[ ,]%d(,\d)*\.[ ▸◂╌─]`, n))
		if !inList.MatchString(picture) && !slices.ContainsFunc(ranges, covers) {
			faults = append(faults, fmt.Sprintf("no row has the number of step %d: %s", n, step.Text))
		}
	}
	return faults
}

func TestAccountReplacesAStaleCaption(t *testing.T) {
	t.Parallel()
	const script = "SAY Bob pays.\nMSET bob 3 joe 9\nSAY Both have committed.\nGET bob\nSAY It was T1.\n"
	lost := newHarness(t, script, 80, 24).press("space").pressUntil("n", "PREPARE joe").press("D").
		hides("Bob pays")
	lost.press("g").shows("┃ T1 aborted, because").hides("have committed", "It was T1")
	lost.press("e").shows(" 1. ").press("e").hides(" 1. ").press("u").shows("Bob pays")

	read := newHarness(t, script, 80, 24).press("space", ":GET zoe", "enter").shows("Bob pays")
	read.pressUntil("space", "Both have committed").press("g").hides("It was T1")
}

func TestWriteOfAnotherKeyOutdatesOnlyAScan(t *testing.T) {
	t.Parallel()
	afterWrite := func(read string) *harness {
		script := "SAY Bob pays.\nPUT bob 3\n" + read + "\nSAY It has found one key.\n"
		return newHarness(t, script, 80, 24).press("space", ":PUT zoe 1", "enter", "g")
	}
	afterWrite("GET bob").shows("found one key")
	afterWrite("SCAN").hides("found one key")
}

func TestPartialCommitIsAnnounced(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).enter("SET protocol none; KILL n3", "MSET bob 1 zoe 2")
	s.shows("PARTIAL COMMIT ╗", " ! PARTIAL COMMIT: T1")
}

// playToEnding plays until nothing is in flight, and returns how long a user has waited for that.
func (s *harness) playToEnding(perEvent time.Duration) (waited time.Duration) {
	for s.m.driver.UnderWay() {
		waited += perEvent + s.delays[len(s.delays)-1]*time.Duration(s.m.playback.frames)
		s.send(tick{s.m.playback.generation, s.m.playback.frames})
	}
	return waited
}

func TestEndingComesWithinEightSeconds(t *testing.T) {
	t.Parallel()
	const stopsOfACommit = 14
	var cases []intervention
	for _, setup := range []string{
		"SET protocol two-phase", "SET protocol three-phase", "CLUSTER REPLICAS 3",
	} {
		for stop := range stopsOfACommit {
			for _, fault := range []string{
				"KILL n1", "KILL n2", "PARTITION n1", "DROP n2 n1", "DROP n1 n3",
			} {
				cases = append(cases, intervention{setup, stop, fault})
			}
		}
	}
	for _, c := range testsize.Sample(t, testsize.Pairwise(cases, intervention.choices), 31) {
		t.Run(c.String(), func(t *testing.T) {
			prompt := newHarness(t, "", 80, 24).enter(c.setup).pauseAt(transfer, c.stop).
				start(c.action, 0)
			script := newHarness(t, c.setup+"\nMSET bob 4 joe 5 zoe 6\n", 80, 24).press("space")
			script.press(slices.Repeat([]string{"n"}, c.stop+1)...).
				runCmd(script.m.runText(c.action))
			atPrompt, inScript := prompt.playToEnding(0),
				script.press("p").playToEnding(minAnimation)
			if max(atPrompt, inScript) > 8*time.Second {
				t.Errorf("the ending takes %v at the prompt, and %v in a script",
					atPrompt, inScript)
			}
		})
	}
}

func TestStepsAfterADeadlockAreTheVictims(t *testing.T) {
	t.Parallel()
	const begin = "SET mode pessimistic; a: BEGIN; b: BEGIN; c: BEGIN; a: PUT bob 1; b: PUT joe 1; c: PUT zoe 1"
	for _, lines := range [][]string{
		{begin, "a: PUT zoe 2", "c: PUT bob 2"},
		// Session a still waits.
		{begin, "c: PUT bob 2", "b: PUT zoe 2", "a: PUT joe 2"},
		{"SET deadlock wound-wait", begin, "a: PUT zoe 2"},
	} {
		newHarness(t, "", 80, 24).enter(lines...).press("esc", "e").
			shows(" ! T3 of c aborted, because", " 1. ")
	}
}

func TestEndingKeepsWhatMatters(t *testing.T) {
	t.Parallel()
	start := func(lines ...string) *harness { return newHarness(t, "", 80, 24).enter(lines...) }
	const writes = "BEGIN ON n2; PUT bob 1; PUT zoe 2"

	heuristic := start(writes, "KILL n2 AT decision.logged", "COMMIT",
		"RESOLVE T1 ABORT ON n1", "RECOVER n2")
	heuristic.shows("● COMMITTED, not applied").press("esc", "e").shows("heuristic abort")

	torn := start(writes, "KILL n2 AT decision.appended", "COMMIT", "RECOVER n2")
	torn.shows("reads no COMMIT").press("esc", "e").shows("no COMMIT").hides("ASK T1?")

	start("CLUSTER REPLICAS 3", writes, "KILL n1 AT entry.appended", "COMMIT").
		shows("r1 LEADER term 2")
	const sites = "CLUSTER SITES A | B | C; DELAY n3 n1 5ms; DELAY n4 n1 9ms"
	start(sites, "MSET A 1 B 1 C 1").shows("YES ×3", "ACK ×3")
	start(sites, "KILL n3 AT vote.sent; MSET A 1 B 1 C 1", "RECOVER n3").shows("outcome of T101?").
		hides("COMMIT …")
	start(writes, "KILL n3", "COMMIT").shows("aborts: n3 is down")
	start(writes, "VOTE n3 NO", "COMMIT").shows("NO: injected fault", "aborts: n3 voted no")
	start(writes, "DROP n1 n2; KILL n3 AT vote.sent", "COMMIT").press("esc", "e").
		hides("… …", "main…")
}

func TestReplicatedOnePhaseCommitShowsItsMajority(t *testing.T) {
	t.Parallel()
	newHarness(t, "", 80, 24).enter("CLUSTER REPLICAS 3", "PUT bob 1").drawsRows("on a majority")
}

func TestDiagramHasWhatTheVerdictCites(t *testing.T) {
	t.Parallel()
	const (
		replicated = "CLUSTER REPLICAS 3; BEGIN; PUT checking 950; PUT savings 2050"
		threePhase = "SET protocol three-phase; BEGIN; PUT A 950; PUT B 2050"
	)
	for _, c := range []struct{ lines, want []string }{
		{[]string{replicated, "COMMIT"}, []string{"on a majority"}},
		{[]string{replicated, "KILL n1 AT votes.in; COMMIT"}, []string{"● ABORTED"}},
		{
			[]string{
				"CLUSTER REPLICAS 3; BEGIN ON n2; MSET ann 1 tom 2", "KILL n2 AT votes.in; COMMIT",
			},
			[]string{"● ABORTED"},
		},
		{
			[]string{
				"BEGIN ON n2; MSET ann 1 tom 2; KILL n3 AT decision.applied; COMMIT", "RECOVER n3",
			},
			[]string{"● COMMITTED"},
		},
		{
			[]string{
				"SET protocol three-phase; MSET ann 5 tom 2; BEGIN ON n2; MSET ann 4 tom 3",
				"BREAK precommit.sent; COMMIT", "PARTITION n3", "BREAK CLEAR; RUN",
			},
			[]string{"PRECOMMIT"},
		},
		{[]string{replicated, "KILL n1 AT decision.logged; COMMIT"}, []string{"● COMMITTED"}},
		{
			[]string{"CLUSTER SITES A | B", threePhase, "KILL n1 AT precommit.sent; COMMIT"},
			[]string{"● PRECOMMITTED", "takes over", "POLL"},
		},
		{
			[]string{
				"CLUSTER SITES A | B | C", threePhase, "PUT C 2; BREAK precommit.sent; COMMIT",
				"PARTITION n1 n2 | n3 n4", "RUN", "RUN", "RUN",
			},
			[]string{"PRECOMMIT to n3, n4, lost", "commit point", "POLL, lost", "● ABORTED"},
		},
	} {
		screen := newHarness(t, "", 80, 24).enter(c.lines...).screen()
		for _, want := range c.want {
			if !strings.Contains(pictureRows.FindString(screen), want) {
				t.Errorf("after %q, the diagram lacks %q:\n%s", c.lines, want, screen)
			}
		}
	}
}

func TestPlainCommitIsNoAlarm(t *testing.T) {
	t.Parallel()
	newHarness(t, "", 80, 24).typeCommit().shows("✓ T1 committed, because").hides("!")
}

func TestPresentProblemComesFirst(t *testing.T) {
	t.Parallel()
	const setup, deadlock = "CLUSTER SITES A | B; SET mode locking", "PLAY w1(A) w2(B) w1(B) w2(A)"
	newHarness(t, "", 80, 24).enter(setup, deadlock).shows("! deadlock").
		hides("waits for T1 in a cycle")
	s := newHarness(t, "", 80, 24).enter(setup, "KILL n1 AT decision.logged", deadlock+" c1")
	s.shows("! T1 is in doubt")
}

func TestDemonstrationAnswersEachInquiry(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24)
	s.ticks = 1000
	s.press("tab", "enter").enter("KILL n1")
	for s.m.h = 20; s.m.h <= 40; s.m.h++ {
		picture := pictureRows.FindString(s.screen())
		numInquiries := strings.Count(picture, "ASK")
		if numAnswers := strings.Count(picture, "prepared"); numInquiries != numAnswers ||
			numAnswers == 1 {
			t.Errorf("%d inquiries have %d answers:\n%s", numInquiries, numAnswers, s.screen())
		}
	}
}

func TestStepsOfAnotherTransactionHaveRows(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	s.enter("CLUSTER SITES A=100 | B=50", "PLAY r1(A) r2(A) w1(A=A-10) w2(A=A+5) c1 c2").
		press("esc", "e")
	s.shows("1. │ T1 read A = 100", "2. │ T2 read A = 100", "3. │ T1 wrote A = 90",
		"5. │ T1 committed @4")
}
