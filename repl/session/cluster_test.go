package session

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"conclave/repl/result"
)

func TestCommitReportsCost(t *testing.T) {
	s := newOnEngine(t, Config{})
	r := exec(t, s, "BEGIN; PUT ann 1; PUT joe 2; COMMIT")[3]
	if r.Cost != (result.Cost{Messages: 8, Records: 6}) {
		t.Errorf("two phases cost %+v", r.Cost)
	}
	r = exec(t, s, "BEGIN; PUT ann 1; COMMIT")[2]
	if r.Cost != (result.Cost{Messages: 2, Records: 1}) {
		t.Errorf("one phase costs %+v", r.Cost)
	}
}

func TestCommitCountsTheMessagesThatWhyCounts(t *testing.T) {
	for _, setup := range []string{
		"SET mode locking", "SET latency 5ms", "SET protocol percolator", "KILL n2", "KILL n3 AT vote.sent",
	} {
		s := newOnEngine(t, Config{})
		exec(t, s, "CLUSTER REPLICAS 3; "+setup+"; BEGIN; PUT alice 1; PUT zoe 2")
		want := fmt.Sprintf(": %d messages,", exec(t, s, "COMMIT")[0].Cost.Messages)
		if account := exec(t, s, "WHY")[0].Text; !strings.Contains(account, want) {
			t.Errorf("after %s, WHY lacks %q:\n%s", setup, want, account)
		}
	}
}

func TestKeys(t *testing.T) {
	s := newOnEngine(t, Config{})
	exec(t, s, "PUT zoe 1; PUT ann 1; PUT anna 1; PUT andy 1; DELETE andy; PUT joe 1; PUT 'a b' 1")
	for _, c := range []struct {
		prefix string
		n      int
		keys   string
	}{
		{"", 10, "a b|ann|anna|joe|zoe"}, {"an", 10, "ann|anna"}, {"", 2, "a b|ann"}, {"q", 9, ""},
	} {
		if got := strings.Join(s.Keys(c.prefix, c.n), "|"); got != c.keys {
			t.Errorf("keys with %q are %q, want %q", c.prefix, got, c.keys)
		}
	}
}

func TestNewClusterEndsSessions(t *testing.T) {
	s := newOnEngine(t, Config{Policy: KeepGoing})
	exec(t, s, "a: COMMIT\nUSE a\nCLUSTER NODES 2 => OK\na: GET x")
	if got := failures(s); got != "-:1:NO_TXN" {
		t.Errorf("failures = %q", got)
	}
	s = newOnEngine(t, Config{Policy: Stop})
	wantResults(t, exec(t, s, "a: COMMIT\nCLUSTER\nGET x"),
		"a COMMIT: error NO_TXN [new session a]", "main CLUSTER: ok")
	if got := failures(s); got != "-:1:NO_TXN" {
		t.Errorf("failures = %q", got)
	}
	s = newOnEngine(t, Config{})
	wantResults(t, exec(t, s, "a: RESET => OK; GET x"),
		"a RESET: ok [new session a]", "a EXPECT OK: ok", "a T1 GET x: ok NIL")
}

func TestConfigSetsClusterDefaults(t *testing.T) {
	s := newOnEngine(t, Config{Nodes: 4, Seed: 9, Splits: []string{"b", "c", "d"}})
	for _, c := range []struct {
		line   string
		nodes  int
		splits string
	}{
		{"SHOW", 4, "b c d"},
		{"CLUSTER NODES 2", 2, "n"},
		{"CLUSTER", 4, "b c d"},
		{"CLUSTER SPLIT x y z", 4, "x y z"},
		{"RESET", 4, "x y z"},
		{"CLUSTER NODES 4", 4, "b c d"},
	} {
		exec(t, s, c.line)
		var from []string
		for _, r := range s.Cluster().RangeViews()[1:] {
			from = append(from, r.From)
		}
		if got := strings.Join(from, " "); got != c.splits || s.Standing().All != c.nodes {
			t.Errorf("after %s there are %d nodes, split at %s", c.line, s.Standing().All, got)
		}
	}
	if _, err := New(Config{Nodes: 100}); err == nil {
		t.Error("New accepted 100 nodes")
	}
}

// Each transaction writes one value to many keys while another goroutine interrupts. Every reported
// outcome must be true, and no transaction may be partly visible.
func TestInterruptsLeaveTheClusterConsistent(t *testing.T) {
	// more events before the decision than run between two checks for an interrupt
	const ranges = 200
	s := newOnEngine(t, Config{})
	var puts []string
	for i := range ranges {
		exec(t, s, fmt.Sprintf("SPLIT k%03d", i))
		puts = append(puts, fmt.Sprintf("PUT k%03d %%[1]d", i))
	}
	var done atomic.Bool
	var gone sync.WaitGroup
	gone.Go(func() {
		for !done.Load() {
			s.Interrupt()
		}
	})
	last, hit := "", 0
	for i := 0; i < 20 || hit < 5 && i < 200; i++ {
		text := "BEGIN; " + strings.ReplaceAll(strings.Join(puts, "; "), "%[1]d", fmt.Sprint(i))
		exec(t, s, text)
		r := exec(t, s, "COMMIT")[0]
		switch {
		case r.Error == nil:
			last = fmt.Sprint(i)
		case strings.HasPrefix(r.Error.Message, "interrupted"):
			hit++
		default:
			t.Log(r.Error, r.Notes)
			last = "?" // unknown outcome
		}
	}
	done.Store(true)
	gone.Wait()
	t.Logf("%d interrupted", hit)
	pairs := exec(t, s, "SCAN")[0].Pairs
	if len(pairs) != ranges && last != "" {
		t.Fatalf("there are %d keys", len(pairs))
	}
	for _, p := range pairs {
		if p.Value != pairs[0].Value || last != "?" && p.Value != last {
			t.Fatalf("%s has %s, %s has %s, and %s was committed last",
				p.Key, p.Value, pairs[0].Key, pairs[0].Value, last)
		}
	}
	wantResults(t, exec(t, s, "LOCKS; TXNS"), "main LOCKS: ok rows 0", "main TXNS: ok rows 0")
}
