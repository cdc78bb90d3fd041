package explore

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"conclave/repl/lang"
)

const (
	bankSites    = "CLUSTER SITES C: | P: A=100 | Q: B=100\n"
	siteTransfer = "T1: BEGIN; PUT A 90; PUT B 110; COMMIT\n"
)

func TestEndlessRetriesAreBlocked(t *testing.T) {
	for name, c := range map[string]struct {
		script string
		o      Options
	}{
		"no peer is asked":     {"SET ask-peers off\nVOTE Q NO\n" + siteTransfer, Options{Crashes: 1}},
		"no peer may tell":     {"KILL C AT decision.logged\n" + siteTransfer + "T1: RESOLVE T1 COMMIT ON Q", Options{}},
		"the decision is lost": {siteTransfer + "op: PARTITION Q", Options{States: 5000}},
	} {
		c.o.Examples = true
		r := mustExplore(t, bankSites+c.script, c.o)
		if !r.Whole || r.blocked == 0 || !strings.Contains(r.blockedWhy, "T1 is in doubt on") {
			t.Errorf("%s:\n%s", name, r.Text())
		}
	}
}

func TestEndlessRetriesAreInBottomComponents(t *testing.T) {
	s := &search{states: make([]state, 8), idle: []int32{0, 1, 2, 3, 5, 6}, terminals: []terminal{{state: 7}}}
	s.edges = []edge{
		{0, 0, false}, {0, 1, false}, {0, 5, false}, {0, 6, false},
		{1, 1, false}, {1, 2, false}, // a cycle that a run can leave
		{2, 3, false}, {3, 4, false}, {4, 2, false},
		{5, 5, false}, {5, 7, true}, // a cycle that only a fault ends
		{6, 6, false}, {6, 7, false},
	}
	if got, want := s.endlessRetries(), []int32{2, 5}; !slices.Equal(got, want) {
		t.Errorf("got the states %v, want %v", got, want)
	}
}

// endingOf describes where a run has ended: the results of its client, and the nodes that are up and in doubt.
func endingOf(run *runner) string {
	return fmt.Sprint(run.outcome(), run.cluster.LiveNodes(), run.doubts())
}

// plainEnding runs a program of one session as a script does, and lets its timers run for a minute.
func plainEnding(t *testing.T, p *Program) string {
	run, err := p.start(runOptions{})
	if err != nil {
		t.Fatal(err)
	}
	run.cluster.SetAuto(true)
	for hasRun := true; hasRun; {
		hasRun = run.canRunNext(0)
		if hasRun {
			run.runNext(0)
		} else {
			run.cluster.Advance(time.Minute)
			run.sessions.Drain(run.onResult)
			hasRun = run.canRunNext(0)
		}
	}
	return endingOf(run)
}

// settingChanges returns a SET for each keyword of each setting, and one for each duration or number.
func settingChanges() (changes []string) {
	for _, setting := range lang.Settings() {
		values := setting.Values
		switch {
		case setting.Count:
			values = append(slices.Clone(values), "2000")
		case values == nil:
			values = []string{"3ms"}
		}
		for _, value := range values {
			if value != setting.Default {
				changes = append(changes, "SET "+setting.Name+" "+value+"\n")
			}
		}
	}
	return changes
}

// Under each setting, the ending of a plain run is among the terminal states of its own search.
func TestPlainEndingIsTerminal(t *testing.T) {
	const writes = "T1: BEGIN; PUT A 90; PUT B 110\n"
	scripts := []string{
		siteTransfer,
		"VOTE Q NO\nKILL C AT prepare.sent\n" + siteTransfer,
		"KILL C AT decision.sent.first\n" + siteTransfer,
		"KILL C AT votes.in\n" + siteTransfer + "T1: RESOLVE T1 ABORT ON Q\n",
		writes + "T1: PARTITION Q; COMMIT\n",
	}
	for _, change := range append(settingChanges(), "") {
		t.Run(strings.TrimSpace(change), func(t *testing.T) {
			t.Parallel()
			for _, script := range scripts {
				checkPlainEnding(t, bankSites+change+script)
			}
		})
	}
}

// refusedSettings matches the settings that need clocks or unbounded terms, which EXPLORE cannot model.
var refusedSettings = regexp.MustCompile(`SET (leader-lease 3ms|raft paper|timestamps (local|hlc|truetime))`)

func checkPlainEnding(t *testing.T, script string) {
	p, errs := Read("x.kv", []byte(script))
	if refusedSettings.MatchString(script) {
		if len(errs) == 0 || !strings.Contains(errs[0].Error(), "UNSUPPORTED: EXPLORE") {
			t.Errorf("got %v, want a refusal of:\n%s", errs, script)
		}
		return
	}
	if len(errs) > 0 {
		t.Fatal(errs)
	}
	s, err := p.search(Options{States: 1500})
	if err != nil {
		t.Fatal(err)
	}
	var endings []string
	s.onTerminal = func(run *runner, _ terminal) { endings = append(endings, endingOf(run)) }
	r := s.complete().report()
	// The search stops at a violation, which only these settings allow.
	isUnsafe := strings.Contains(script, "SET without") || strings.Contains(script, "SET protocol none")
	if r.Wrong != "" && isUnsafe {
		return
	}
	if want := plainEnding(t, p); !r.Whole || !slices.Contains(endings, want) {
		t.Errorf("%s\nends with %s, but the search has only %q\n%s", script, want, slices.Compact(endings), r.Text())
	}
}
