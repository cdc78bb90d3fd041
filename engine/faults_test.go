package engine_test

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"conclave/engine"
)

// These tests cover faults in a cluster with replicas.

// timings are the settings to test with: no delays, and delays for syncs and messages.
var timings = []engine.Settings{
	{}, {Sync: time.Millisecond, LatencyMin: time.Millisecond, LatencyMax: 9 * time.Millisecond},
}

func replicated(t testing.TB, o engine.Options) *engine.Cluster {
	t.Helper()
	o.History, o.KeepOutcomes, o.KeepVersions = true, true, true
	c, err := engine.New(o)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// writeBoth writes bob, whose range n1 leads, and joe, whose range n2 leads.
func writeBoth(c *engine.Cluster, on string) error {
	txn, err := c.Begin(engine.TxnOptions{Node: on, NoWait: true})
	if err != nil {
		return err
	}
	if err := errors.Join(txn.Put("bob", "x"), txn.Put("joe", "x")); err != nil {
		return err
	}
	_, err = txn.Commit()
	return err
}

// readBoth returns the outcome of writeBoth as a reader sees it without waiting.
func readBoth(t *testing.T, c *engine.Cluster) string {
	t.Helper()
	txn, _ := c.Begin(engine.TxnOptions{NoWait: true})
	joe, _, errJoe := txn.Get("joe")
	bob, _, errBob := txn.Get("bob")
	if err := errors.Join(errJoe, errBob, txn.Rollback()); err != nil || bob != joe {
		t.Fatalf("bob=%q joe=%q: %v", bob, joe, err)
	}
	return map[string]string{"x": "committed", "": "aborted"}[bob]
}

func TestReplicatedCoordinatorCrashDoesNotBlock(t *testing.T) {
	for _, row := range []struct {
		points, outcomes string
		wantErr          error
	}{
		{"prepare.send prepare.sent votes.in", "aborted", engine.ErrOutcomeUnknown},
		{"decision.appended", "committed aborted", engine.ErrOutcomeUnknown},
		{"decision.logged", "committed", engine.ErrOutcomeUnknown},
		{"client.told decision.sent.first decision.sent acks.in", "committed", nil},
	} {
		for point := range strings.FieldsSeq(row.points) {
			for i := range 3 * len(timings) {
				coordinator := fmt.Sprint("n", 1+i%3)
				t.Run(fmt.Sprint(point, "/", i), func(t *testing.T) {
					c := replicated(t, engine.Options{Replicas: 3, Settings: timings[i/3]})
					_ = c.KillAt(coordinator, point, 1)
					if err := writeBoth(c, coordinator); !errors.Is(err, row.wantErr) || len(c.LiveNodes()) != 2 {
						t.Fatalf("COMMIT: %v; up: %v", err, c.LiveNodes())
					}
					found := readBoth(t, c)
					status, _ := c.Status(1)
					noRecord := status.Outcome == "unknown" && strings.HasPrefix(point, "prepare.")
					if !strings.Contains(row.outcomes, found) || status.Outcome != found && !noRecord {
						t.Errorf("a reader sees it as %s, STATUS says %s", found, status.Outcome)
					}
				})
			}
		}
	}
}

func TestCommitSurvivesLeaderCrash(t *testing.T) {
	for point := range strings.FieldsSeq(`prepare.received prepare.appended prepare.logged vote.sent
		decision.received decision.applied ack.sent entry.appended entry.committed entry.received
		entry.logged`) {
		for i := range 8 * len(timings) {
			t.Run(fmt.Sprint(point, "/", i), func(t *testing.T) {
				c := replicated(t, engine.Options{Replicas: 3, Seed: uint64(i + 1), Settings: timings[i/8]})
				_ = c.KillAt(fmt.Sprint("n", 1+i%2), point, 1)
				if err := writeBoth(c, "n3"); err != nil || len(c.LiveNodes()) != 2 {
					t.Fatalf("COMMIT: %v; up: %v", err, c.LiveNodes())
				}
				if found := readBoth(t, c); found != "committed" {
					t.Errorf("a reader sees it as %s", found)
				}
			})
		}
	}
}

func TestCrashDuringMove(t *testing.T) {
	for point := range strings.FieldsSeq(`move.snapshot move.caught-up move.switched entry.appended
		entry.committed entry.received entry.logged election.started vote.cast election.won`) {
		for i := range 8 * len(timings) {
			replicas, victim, nth := 1+i%2*2, []string{"n1", "n4"}[i/2%2], 1+i/4%2
			t.Run(fmt.Sprint(point, "/", i), func(t *testing.T) {
				c := replicated(t, engine.Options{Nodes: 4, Replicas: replicas, Settings: timings[i/8]})
				_ = writeBoth(c, "n3")
				_ = c.KillAt(victim, point, nth)
				moved := c.MoveReplica("bob", "n1", "n4")
				if c.KillClear(); replicas == 1 {
					_ = c.Recover(victim)
				}
				c.Advance(5 * time.Second)
				g := c.Groups()[0]
				if last := g.Copies[len(g.Copies)-1]; g.MovesTo != "" || len(g.Copies) != replicas ||
					moved == nil && last.Node != "n4" || readBoth(t, c) != "committed" {
					t.Errorf("MOVE: %v; group %+v", moved, g)
				}
			})
		}
	}
}

func TestIdleClusterHasNoEvents(t *testing.T) {
	c := replicated(t, engine.Options{Nodes: 9, Replicas: 3})
	for _, fault := range []func() error{
		func() error { return writeBoth(c, "n1") },
		func() error { return c.Drop("n5", "n6", 1) },
		func() error { return c.Disk("n8", engine.DiskFull) },
		func() error { return c.Kill("n2") },
		func() error { return c.Partition([][]string{{"n3"}}) },
	} {
		if err := fault(); err != nil {
			t.Fatal(err)
		}
		c.Advance(5 * time.Second)
		before := c.EventCount()
		if c.Advance(time.Hour); c.EventCount() != before {
			t.Errorf("%d events in an idle hour", c.EventCount()-before)
		}
	}
}

// BenchmarkMove moves a range with 1,000,000 keys of 16 bytes and values of 100 bytes.
func BenchmarkMove(b *testing.B) {
	for _, replicas := range []int{1, 3} {
		b.Run(fmt.Sprint(replicas, "-replicas"), func(b *testing.B) {
			c, _ := engine.New(engine.Options{Nodes: 4, Replicas: replicas})
			for i := range 1000 {
				txn, _ := c.Begin(engine.TxnOptions{})
				for k := range 1000 {
					put(b, txn, fmt.Sprintf("a%015d", 1000*i+k))
				}
				if _, err := txn.Commit(); err != nil {
					b.Fatal(err)
				}
			}
			heap := func() float64 {
				var m runtime.MemStats
				runtime.GC()
				runtime.ReadMemStats(&m)
				return float64(m.HeapAlloc >> 20)
			}
			before, from, to := heap(), "n1", "n4"
			for b.ReportAllocs(); b.Loop(); from, to = to, from {
				if err := c.MoveReplica("a", from, to); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(before, "MB-before")
			b.ReportMetric(heap(), "MB-after")
			runtime.KeepAlive(c)
		})
	}
}
