package tui

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
)

// topRow returns the first match of pattern on the screen.
func (s *harness) topRow(pattern string) string {
	s.t.Helper()
	match := regexp.MustCompile(pattern).FindString(s.screen())
	if match == "" {
		s.t.Fatalf("the screen lacks %s:\n%s", pattern, s.screen())
	}
	return match
}

// command runs a statement from the command line, which leaves a live view open.
func (s *harness) command(line string) *harness {
	s.ticks = 10_000
	return s.press(":"+line, "enter")
}

func TestOpenViewsFollowTheCluster(t *testing.T) {
	s := newHarness(t, "", 80, 24).press("esc", "1", "enter").shows("The log is empty.")
	s.command("PUT bob 1").shows("log of n1", "bob=1").hides("The log is empty.")
	s.press("/ann", "enter").command("PUT ann 2").shows("ann=2", "1 of 2 records").hides("bob=1")
	s.press("enter").shows("keys of n1", "1 of 2 keys")
	s.command("KILL n1").shows("keys of n1", "The node is down").hides("@4")
	s.command("BACK").shows("keys of n1", "@4  2", "1 of 2 keys")
	s.command("BACK").shows("No key matches")
	s.press("esc", "E", "enter").command("PUT zoe 77").shows("╭─ events", "zoe=77")

	s = newHarness(t, "", 80, 24).paste("CLUSTER NODES 4\n").press("esc", "4", "enter")
	s.command("CLUSTER NODES 2").shows("The cluster has no node n4.").press("K", "y")
	checkRule(t, "the nodes that K has crashed behind the view", s.fact("down"), "")
}

func TestViewOpensWhileAJobRuns(t *testing.T) {
	s := newHarness(t, "", 80, 24).press("esc", "1")
	s.isStalled = true
	s.command("PUT bob 1").press("enter").shows("Waiting for the statement")
	s.isStalled = false
	for _, cmd := range s.stalled {
		s.runCmd(cmd)
	}
	s.shows("log of n1", "bob=1")
}

func TestViewsFollowALoad(t *testing.T) {
	s := newHarness(t, "", 80, 24).press("esc", "2", "enter", ":SET latency 20ms; LOAD transfer FOR 6s", "enter")
	for _, keys := range [][]string{nil, {"enter"}, {"esc", "E", "enter"}} {
		before := s.press(keys...).loadFrames(3).shows("space pause").screen()
		if s.loadFrames(20).screen() == before || s.m.load == nil {
			t.Errorf("after %v, the view has not followed the LOAD:\n%s", keys, before)
		}
	}
}

func TestViewsFollowAServer(t *testing.T) {
	f := newFakeServer(t)
	now := time.Now()
	// Each reading seems to take 50 ms.
	f.m.now = func() time.Time {
		now = now.Add(50 * time.Millisecond)
		return now
	}
	f.press("1", "enter").shows("The log is empty.")
	f.serve("ann: PUT bob 1").shows("The log is empty.")
	f.press("/bob").shows("bob=1").press("enter")
	now = now.Add(time.Second)
	f.serve("ann: PUT bob 2; ann: PUT ann 3").shows("bob=2", "2 of 3 records")
}

func TestViewsKeepTheirPlace(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var script strings.Builder
	for i := range 60 {
		fmt.Fprintf(&script, "PUT a%03d v%03d%s\n", i, i, strings.Repeat("x", random.IntN(200)))
	}
	for name, keys := range map[string][]string{
		"log":            {"1", "enter", "pgup", "pgup"},
		"keys":           {"1", "enter", "enter", "pgdown", "pgdown"},
		"filtered keys":  {"1", "enter", "enter", "/a0", "enter", "pgdown", "pgdown"},
		"events":         {"E", "enter", "pgup", "pgup"},
		"list of events": {"E", "pgup", "pgup"},
	} {
		s := newHarness(t, "", 200, 24).paste(script.String()).press("esc").press(keys...)
		// The cards are above the list of events.
		pattern := `(?s)(?:╭─ (?:log|keys|events)|\[events\]).*?[av]0\d\d`
		entry := func() string {
			match := s.topRow(pattern)
			return match[len(match)-3:]
		}
		want := entry()
		for _, w := range []int{80, 140, 60, 200} {
			s.send(tea.WindowSizeMsg{Width: w, Height: 24})
			checkRule(t, fmt.Sprint("the top of the ", name, " at width ", w), entry(), want)
			s.command(fmt.Sprint("PUT a09", w%7, " new"))
			checkRule(t, "the top of the "+name+" after a write", entry(), want)
		}
	}
}

func TestLogStaysAtItsEnd(t *testing.T) {
	s := newHarness(t, "", 80, 24).paste(strings.Repeat("INCR a\n", 60)).press("esc", "1", "enter", "pgup", "end")
	s.command("PUT b 1").command("PUT c 2").shows("b=1", "c=2")
}

func TestFiltersSearchBeforeTheyLimit(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	line := "MSET"
	for i := range 2000 {
		line += fmt.Sprintf(" a%04d v%04d", i, i)
	}
	s := newHarness(t, "", 80, 24).paste(line+"\n").press("esc", "1", "enter")
	for range 4 {
		i := 600 + random.IntN(1400)
		s.press(fmt.Sprintf("/v%04d", i), "enter").shows(fmt.Sprintf("a%04d=v%04d, … 1999 more", i, i), "1 of 1 record")
		s.press("enter").shows(fmt.Sprintf("a%04d", i), "1 of 2,000 keys").hides("not s", "in part")
		s.press("/", "esc", "enter")
	}
	s.press("/a0700 a1900", "enter").shows("a0700=v0700, a1900=v1900, … 1998 more")
	s.press("/", "esc", "enter", "/a1").shows("1,000 of 2,000 keys", "(500 more not shown)")

	s = newHarness(t, "PUT a first\n"+strings.Repeat("PUT a later\n", 2100), 80, 24).press("g", "1", "enter")
	s.press("/first", "enter").shows("a=first", "1 of 2,101 records")
	s.press("enter").shows("@2  first", "later", "2099 more versions")
}

func TestFiltersIgnoreEscapes(t *testing.T) {
	const statements = `PUT a 'C:\My Files'` + "\n" + `PUT b 'it"s' ; PUT c other` + "\n"
	for _, keys := range [][]string{{"1", "enter"}, {"1", "enter", "enter"}, {"E"}, {"E", "enter"}, {"@"}} {
		for _, filter := range []string{`C:\My`, `c:\\my`, `it"s`, `it\"s`} {
			s := newHarness(t, "", 100, 24).paste(statements).press("esc").press(keys...)
			s.press("/" + filter).shows(filter + ": ").hides(": 0 of")
		}
	}
}

func TestAnEllipsisInAValueIsNoCut(t *testing.T) {
	for _, keys := range [][]string{{"1", "enter"}, {"1", "enter", "enter"}, {"E"}, {"E", "enter"}, {"@"}} {
		s := newHarness(t, "", 100, 24).paste("PUT a wait…\n").press("esc").press(keys...)
		s.press("/absent").shows(": 0 of").hides("in part", "not searched")
	}
}

func TestLostTransactionKeepsItsOutcome(t *testing.T) {
	s := newHarness(t, "", 80, 24).paste("SET trace 1000\nPUT old 1\n" + strings.Repeat("GET a\n", 400))
	for _, key := range []string{"enter", "e"} {
		s.press("@", "/old", "enter", key).shows("T1 committed @2", "SET trace").press("esc", "esc")
	}
	s.enter("DIAGRAM T1").shows("T1 committed @2", "SET trace").hides("shown above")
	s.enter("SET latency 20ms; LOAD read CLIENTS 1 FOR 100ms").shows("per second")
	s.enter("DIAGRAM T400").shows("shown above", "READ a").hides("per second")
}

func TestFilterFindsIntentsAndDamagedLogs(t *testing.T) {
	line := "BEGIN; MSET"
	for i := range 700 {
		line += fmt.Sprintf(" a%03d v%03d", i, i)
	}
	s := newHarness(t, "", 80, 24).paste("PUT b 1\n"+line+"; PREPARE p\nx: PUT c 2\n").press("esc", "1", "enter", "enter")
	s.press("/v678 uncommitted", "enter").shows("a678", "v678 by T2, uncommitted", "1 of 702 keys")
	s.press("/", "esc", "enter", "/v678", "enter").command("KILL n1; CORRUPT n1 1").shows("a678=v678")
}
