package tui

import (
	"bytes"
	"fmt"
	"hash/maphash"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"conclave/repl"
	"conclave/repl/lang"
	"conclave/repl/lang/input"
	"conclave/repl/session"
	"conclave/util/testutil/testsize"
)

// suggested is the commit that the default cluster suggests.
const suggested = "BEGIN; PUT bob 1; PUT joe 2; PUT zoe 3; COMMIT"

// enter types lines at the prompt. Each plays to its end.
func (s *harness) enter(lines ...string) *harness {
	for _, line := range lines {
		s.ticks = 10_000
		s.paste(line).press("enter")
	}
	return s
}

// start types a line, and lets it play for the given number of events.
func (s *harness) start(line string, events int) *harness {
	s.ticks = events
	return s.paste(line).press("enter")
}

func (s *harness) ctrl(letter rune) *harness {
	s.send(ctrlKey(letter))
	return s
}

// hasPrompt checks the bottom line.
func (s *harness) hasPrompt(want string) *harness {
	s.t.Helper()
	screen := s.screen()
	if last := screen[strings.LastIndexByte(screen, '\n')+1:]; !strings.HasPrefix(last, " "+want) {
		s.t.Errorf("the bottom line does not start with %q:\n%s", want, screen)
	}
	return s
}

func savedScript(t testing.TB, sess *session.Sessions) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "run.kv")
	sess.Look(lang.Save{File: path})
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestPromptTakesEveryLetter(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).hasPrompt("kv> ▏").enter("PUT bob 7")
	for _, first := range "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ" {
		name := string(first) + "uinn"
		s.press(name+": GET bob", "enter")
		if r := s.last; s.quit || !strings.EqualFold(r.Session, name) || r.Value.S != "7" {
			t.Fatalf("%s: GET bob gave %+v\n%s", name, r, s.screen())
		}
	}
}

func TestPromptShowsSessionAndTransaction(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24)
	s.enter("BEGIN").hasPrompt("kv[T1]> ").enter("PUT bob 1").hasPrompt("kv[T1*]> ")
	s.enter("USE alice", "KILL n3").hasPrompt("kv alice(2/3)> ")
	s.enter("GTE bob").shows("did you mean GET").hasPrompt("kv alice(2/3)> ▏")
	s.press("up").hasPrompt("kv alice(2/3)> GTE bob").ctrl('c').
		hasPrompt("kv alice(2/3)> ▏")
	s.press("put").ctrl('r').hasPrompt("kv alice(2/3)> PUT bob 1")
}

func TestPromptContinuesSQL(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).enter("CREATE TABLE t (", "id INT PRIMARY KEY")
	s.hasPrompt(" -> ").shows("CREATE TABLE t ( id INT PRIMARY KEY", "; ends the SQL statement")
	s.enter(");", "INSERT INTO t VALUES (41);", "SELECT id + 1", "FROM t;").shows("42")
	s.press("up").hasPrompt("kv> SELECT id + 1 FROM t;").ctrl('c')
	s.enter("SELECT id").ctrl('c').hasPrompt("kv> ")
}

func TestPasteRunsLineByLineWithoutPlaying(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24)
	s.paste("kv> BEGIN\r\nok   T1 began\r\nkv[T1]> MSET bob 1 zoe 2\r\nCOMMIT").
		hasPrompt("kv[T1*]> COMMIT")
	s.press("enter").shows("committed @2").hides("syntax")
	s.paste(strings.Repeat("INCR n\n", 2*maxQueuedJobs+3)).
		shows(fmt.Sprint("→ ", 2*maxQueuedJobs+3))
	if len(s.delays) > 0 {
		t.Errorf("the paste has played for %v", s.delays)
	}
}

func TestEscapeSwitchesToSingleKeysAndBack(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).enter("PUT bob 1").shows("esc single keys").press("GET b", "esc")
	s.shows("esc prompt", "q quit").press("2", "K", "y").shows("n2 is down")
	s.press("esc").hasPrompt("kv(2/3)> GET b▏").press("ob", "enter").shows("GET bob")
}

func TestSingleKeyAsksBeforeLosingWork(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).enter("PUT bob 1").ctrl('c').shows("Ctrl-D or QUIT")
	s.press("esc", "q").shows("quit without saving?").press("n", "ctrl+c").
		shows("quit without saving?")
	s.press("esc", "quinn: GET bob", "enter").shows("quinn")
	if s.quit {
		t.Fatal("a single key has quit")
	}
	for name, s := range map[string]*harness{
		"q, y": newHarness(t, "", 80, 24).enter("PUT bob 1").press("esc", "q", "y"),
		"q after SAVE": s.enter("SAVE "+lang.Quote(filepath.Join(t.TempDir(), "a.kv"))).
			press("esc", "q"),
		"q at once":      newHarness(t, "", 80, 24).enter("NODES").press("esc", "q"),
		"q after :":      newHarness(t, "", 80, 24).press(":PUT bob 1", "enter", "esc", "q"),
		"ctrl-d at once": newHarness(t, "", 80, 24).enter("NODES").ctrl('d'),
		"ctrl-d twice": newHarness(t, "", 80, 24).enter("PUT bob 1").ctrl('d').
			shows("quit without saving?").ctrl('d'),
		"QUIT": newHarness(t, "", 80, 24).enter("PUT bob 1", "QUIT"),
	} {
		if !s.quit {
			t.Errorf("%s has not quit:\n%s", name, s.screen())
		}
	}
}

// The keys that the empty screen names lead to a decided transaction in doubt, and then to its
// commit.
func TestInvitationLeadsIntoDoubt(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).shows(suggested, "KILL n1", "RECOVER n1")
	s.ticks = 10_000
	s.press("tab", "enter").shows("‖ paused", "commit point", "[KILL n1]")
	s.press("tab").hasPrompt("kv[T1*]> KILL n1").press("enter")
	s.shows("! T1 is in doubt", "because n1 crashed", "outcome unknown", "blocked")
	s.press("tab").hasPrompt("kv(2/3)> RECOVER n1").press("enter").hides("IN DOUBT", "is in doubt")
	s.enter("GET zoe").shows("→ 3")
}

func TestSuggestionFitsTheCluster(t *testing.T) {
	t.Parallel()
	for _, setup := range []string{
		"CLUSTER SPLIT A B", "CLUSTER REPLICAS 3", "SET protocol three-phase",
		"CLUSTER SITES A=100 | B=50",
	} {
		s := newHarness(t, "", 80, 24).withoutScenes().enter(setup)
		promisesDoubt := strings.Contains(fmt.Sprint(s.m.prompt.firstCommit.invitation), "in doubt")
		s.press("tab", "enter").shows("commit point").press("tab", "enter")
		if isInDoubt := len(s.m.world.Sessions.Cluster().InDoubt()) > 0; isInDoubt != promisesDoubt {
			t.Errorf("the invitation is untrue of %s:\n%s", setup, s.screen())
		}
	}
}

func TestPromptSaysWhatItHasDone(t *testing.T) {
	t.Parallel()
	fresh := func() *harness { return newHarness(t, "", 80, 24).withoutScenes() }
	fresh().pauseAt(transfer+"; PUT ann 7", 1).enter("AUTO OFF").shows("skipped: PUT ann 7")
	fresh().pauseAt(transfer, 0).press("left", "left").shows("first step").resume().
		shows("committed @2")
	fresh().enter("PTU kim 2", "GET kim").shows("PTU kim 2")
	fresh().enter("BEGIN; PUT A 1; PUT B 2; COMMIT").shows("capitals sort before lower case")
	fresh().enter(transfer, "PUT ann 7", "BACK").shows("committed @2", "undone: PUT ann 7", "ACK")
}

func TestPlayTime(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		line     string
		min, max time.Duration
	}{
		{transfer, 3 * time.Second, 4 * time.Second},
		{"GET zoe; SCAN", 0, 0},
		{"PUT zoe 1", time.Millisecond, time.Second},
		{strings.Repeat("PUT zoe 1; ", maxPlayedStatements+1), 0, 0},
		{
			strings.Repeat("MSET bob 1 joe 2 zoe 3; ", maxPlayedStatements),
			maxPlayTime,
			maxPlayTime + time.Second,
		},
	} {
		for _, speed := range []float64{1, 4} {
			s := newHarness(t, "", 80, 24)
			s.m.playback.speed = speed
			var total time.Duration
			for _, d := range s.enter(c.line).delays {
				total += d * time.Duration(speed)
			}
			if total < c.min || total > c.max || s.m.hasLineInFlight() {
				t.Errorf("%s at %gx takes %v", c.line, speed, total)
			}
		}
	}
}

func TestKeysWhileALinePlays(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 120, 40).start(suggested, 7).shows("PREPARED", "votes 1/3")
	s.press("+").shows("playing 2x").press("GET z").shows("votes 1/3", "ctrl-s pause")
	s.press("oe", "enter").shows("committed @2", "→ 3")

	s.start("MSET bob 4 zoe 5; GET bob", 4).press("WAL").ctrl('s').press("enter")
	s.shows("‖ paused", "votes 0/2").press("right").shows("votes 1/2").press("left").
		shows("votes 0/2")
	s.press("enter").shows("→ 4").hides("paused")

	s.start("MSET bob 6 zoe 7; GET bob", 4).press("space").enter("KILL n1").
		shows("skipped: GET bob")
}

func TestCompletionWaitsForTheEventThatIsRunning(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).start("MSET bob 1 zoe 2", 0).press("RECOV")
	_, event := s.m.Update(tick{s.m.playback.generation, 1})
	s.press("tab").runCmd(event)
	s.hasPrompt("kv> RECOVER ▏")
}

func TestBackAfterPause(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 80, 24).enter("BEGIN; PUT bob 1; PUT zoe 2").start("COMMIT", 5).
		press("space")
	s.enter("KILL n1").shows("IN DOUBT").enter("BACK").shows("‖ paused", "votes 1/2")
	s.enter("KILL n1", "BACK 2").hasPrompt("kv[T1*]> ").enter("COMMIT").shows("committed @2")
	if script := savedScript(t, s.m.world.Sessions); strings.Contains(script, "AUTO") {
		t.Errorf("the pause has outlived its statement:\n%s", script)
	}
}

// In a lesson, a typed statement opens the prompt, and space goes on with the lesson.
func TestPromptInLesson(t *testing.T) {
	t.Parallel()
	s := newHarness(t, narratedScript, 80, 24).pressUntil("space", "Now look.")
	s.press("BEGIN", "enter").hasPrompt("kv[T3]> ").press("quinn: GET joe", "enter").shows("quinn")
	s.press("space").shows("GET bob", "esc prompt").press("u").hides("quinn")
}

var (
	randomSetups = []string{
		"SET isolation snapshot", "SET isolation serializable", "CLUSTER NODES 5",
		"CLUSTER REPLICAS 3",
		"LATENCY 1ms 9ms", "SET protocol three-phase", "SET protocol percolator",
	}
	randomLines = []string{
		"BEGIN", "BEGIN PESSIMISTIC", "BEGIN ON n3", "COMMIT", "COMMIT", "ROLLBACK", "PUT bob 1",
		"INCR zoe",
		"GET joe", "MSET bob 2 joe 3 zoe 4", "BEGIN; INCR bob; INCR zoe; COMMIT; GET bob",
		"RECOVER ALL",
		"COMMIT => ERROR CONFLICT; PUT ann 1", "KILL n2", "KILL n1 AT votes.in", "HEAL", "PUT a",
		"BACK",
		"CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (1), (2);",
		"SAGA s; DO INCR bob 1",
	}
	randomInterventions = []string{
		"KILL n1", "KILL n1", "KILL n3", "PARTITION n1", "DROP n1 n3", "WAL", "carol: GET bob",
		"STEP",
		"carol: PUT zoe 9", "KILL n2; RECOVER n2", "ROLLBACK", "BACK",
	}
)

func pick(r *rand.Rand, from []string) string { return from[r.IntN(len(from))] }

func randomLine(r *rand.Rand) string {
	return pick(r, []string{"", "alice: "}) + pick(r, randomLines)
}

var stateSeed = maphash.MakeSeed()

// stateOf returns a digest of the cluster's whole history, with which to compare two runs.
func stateOf(sess *session.Sessions) string {
	var digest maphash.Hash
	digest.SetSeed(stateSeed)
	for _, e := range sess.Cluster().Trace(0) {
		maphash.WriteComparable(&digest, e)
	}
	return fmt.Sprintln(digest.Sum64())
}

// With the clock held, a run that is played, and paused without a statement, has the results and
// the saved script of the REPL.
func TestPlayedRunEqualsREPL(t *testing.T) {
	t.Parallel()
	for seed := range testsize.Seeds(t, uint64(testsize.PickExhaustive(7, 100))) {
		r := rand.New(rand.NewPCG(seed, 1))
		s, plain := newHarness(t, "", 80, 24).withoutScenes().ctrl('o'),
			newHarness(t, "", 80, 24).m.world.Sessions
		var lines []string
		// The REPL reads a typed line in this way.
		plainReader := input.NewPrompt()
		for line := randomSetups[int(seed)%len(randomSetups)]; len(lines) < 12; line = randomLine(r) {
			lines = append(lines, line)
			// The dashboard may count the Enter that finishes a statement early as an empty line.
			for plainReader.NumLines() < s.m.prompt.reader.NumLines() {
				plainReader.Add("")
			}
			if s.start(line, r.IntN(20)); s.m.hasLineInFlight() {
				s.ticks = 10_000
				s.press([][]string{
					{"enter"}, {"space", "space"}, {"space", "right", "enter"},
				}[r.IntN(3)]...)
			}
			stmts := plainReader.Add(line)[0].Stmts
			plain.SetPolicy(session.Prompt)
			var want, got []byte
			plain.Line(stmts, func(rest []lang.Statement) bool {
				plain.Execute(rest[0], session.Place{File: "-"})
				return true
			})
			for i, c := range plain.Clients() {
				if c.Last != nil {
					want = repl.JSON{}.Append(want, c.Last)
					got = repl.JSON{}.Append(got, s.m.world.Sessions.Clients()[i].Last)
				}
			}
			if !bytes.Equal(got, want) || stateOf(plain) != stateOf(s.m.world.Sessions) {
				t.Fatalf("seed %d, after %q:\n%s\nthe REPL has:\n%s", seed, lines, got, want)
			}
		}
		if got, want := savedScript(t, s.m.world.Sessions), savedScript(t, plain); got != want {
			t.Fatalf("seed %d saves:\n%s\nthe REPL saves:\n%s", seed, got, want)
		}
	}
}

// A run with statements typed during pauses is reproduced by its saved script, and by BACK.
func TestPausedRunEqualsSavedScript(t *testing.T) {
	t.Parallel()
	interventions := 0
	for seed := range testsize.Seeds(t, uint64(testsize.PickExhaustive(7, 100))) {
		r := rand.New(rand.NewPCG(seed, 2))
		s := newHarness(t, "", 80, 24).withoutScenes().
			enter(randomSetups[int(seed)%len(randomSetups)])
		for range 10 {
			if s.start(randomLine(r), r.IntN(8)); s.m.playback.state == linePlaying {
				s.press("space").enter(pick(r, randomInterventions))
				interventions++
			}
			if s.m.hasLineInFlight() {
				s.ticks = 10_000
				s.press(pick(r, []string{"space", "enter"}))
			}
		}
		sess := s.m.world.Sessions
		script, want := savedScript(t, sess), stateOf(sess)
		replay := newHarness(t, script, 80, 24).press("g")
		if f := replay.m.driver.Failed(); f != nil || stateOf(replay.m.world.Sessions) != want {
			t.Fatalf("seed %d: the script does not reproduce the run: %+v\n%s", seed, f, script)
		}
		if s.enter("KILL n3", "BACK"); stateOf(sess) != want || !sess.Cluster().Auto() {
			t.Fatalf("seed %d: BACK does not reproduce the run:\n%s", seed, script)
		}
	}
	if interventions < 7 {
		t.Errorf("only %d statements were typed during a pause", interventions)
	}
}
