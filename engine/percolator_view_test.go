package engine

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"
)

// commitByPercolator starts the commit of a transaction on n1. Its primary is kim on n2, and its
// secondary zoe on n3.
func commitByPercolator(t *testing.T) (*harness, *Ticket) {
	c := newHarness(t, Options{Settings: Settings{Protocol: Percolator, LockTTL: 100 * time.Millisecond}})
	return c, c.put(c.begin(TxnOptions{Node: "n1"}), "kim", "1", "zoe", "1").Submit(Op{Kind: OpCommit})
}

func TestViewOfPercolatorLocks(t *testing.T) {
	for name, test := range map[string]struct {
		crashPoint string
		then       func(c *harness)
		want       string
	}{
		"young": {"votes.in", func(*harness) {},
			"kim on n2, true, 70ms: undecided at n2 kim; zoe on n3, false, 70ms: undecided at n2 kim; "},
		"rolled back": {"votes.in", func(c *harness) { c.advance(time.Second); c.value("kim") },
			"zoe on n3, false, 0s: abort at n2 ; "},
		"the primary is down": {"votes.in", func(c *harness) { c.kill("n2") },
			"zoe on n3, false, 70ms: unknown at n2 ; "},
		"committed": {"decision.logged", func(*harness) {}, "zoe on n3, false, 70ms: commit at n2 ; "},
		"only the transaction record is left": {"decision.logged", func(c *harness) {
			for range 200 {
				c.store("lea", "1")
			}
			noError(t, c.Checkpoint("n2"))
		}, "zoe on n3, false, 70ms: commit at n2 ; "},
	} {
		c, _ := commitByPercolator(t)
		noError(t, c.KillAt("n1", test.crashPoint, 1))
		c.advance(30 * time.Millisecond)
		c.recover("n1")
		test.then(c)
		got := ""
		for _, l := range c.PercolatorLocks() {
			got += fmt.Sprintf("%s on %s, %t, %v: %s at %s %s; ", l.Key, l.Node, l.IsPrimary, l.TTL, l.Decision,
				l.PrimaryNode, l.PrimaryKey)
		}
		if got != test.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, test.want)
		}
	}
}

// The error of a slow writer names the primary lock that a reader has rolled back (rule E3).
func TestErrorOfAnExpiredLock(t *testing.T) {
	c, commit := commitByPercolator(t)
	noError(t, c.Delay("n3", "n1", 500*time.Millisecond))
	c.advance(200 * time.Millisecond)
	c.value("kim")
	var e *Error
	if err := c.await(commit); !errors.As(err, &e) || e.Key != "kim" || !strings.Contains(e.Error(), "lock-ttl") {
		t.Errorf("got %#v", err)
	}
}
