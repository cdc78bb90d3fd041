package enginetest

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"conclave/engine"
	"conclave/engine/view"
)

// CheckEnd repairs the faults of a cluster that its test has finished with, and checks two things:
//
//   - No state has outlived its transaction, in the oracle or on a node.
//   - If a node has ever recovered, each range can be written and read, and CHECK finds that write.
//
// It checks nothing if a node cannot recover, because its disk is damaged or the cluster is closed.
// Any other failure of a recovery fails the test.
//
// The test harnesses call it at the end of every script. It finds the bugs that change no result of
// the script itself, such as a snapshot that is never closed.
func CheckEnd(t testing.TB, c *engine.Cluster) {
	t.Helper()
	if c == nil || t.Failed() || !repair(t, c) {
		return
	}
	checkLeftovers(t, c)
	if hasRecovered(c) && !t.Failed() {
		for _, r := range c.RangeViews() {
			if err := useRange(c, r); err != nil {
				t.Errorf("at the end, after a recovery, %s: %v", r.Range, err)
			}
		}
		checkLeftovers(t, c)
	}
}

// repair undoes every fault, and reports whether all nodes are up.
func repair(t testing.TB, c *engine.Cluster) bool {
	t.Helper()
	c.StopAt()
	c.BreakClear()
	c.KillClear()
	c.SetAuto(true)
	c.RunFor(0) // it continues from a breakpoint
	for _, node := range c.NodeNames() {
		// These fail only for a node that has been removed, or whose disk is real.
		_ = c.KillAtEffect(node, 0)
		_ = c.Disk(node, engine.DiskOK)
		_ = c.Tooling().SetNoVote(node, false)
	}
	c.ClearLinkFaults()
	c.Heal()
	for _, n := range c.NodeViews() {
		if n.State != view.NodeDown {
			continue
		}
		if err := c.Recover(n.Node); err != nil {
			if !isPermanentOutage(err) && !hasDamagedDisk(c, n.Node) {
				t.Errorf("at the end, %s does not recover: %v", n.Node, err)
			}
			return false
		}
	}
	return true
}

// isPermanentOutage reports whether the cluster is closed, or has lost a file of its folder. The
// engine exports no error value for either.
func isPermanentOutage(err error) bool {
	isClosed := strings.Contains(err.Error(), "the cluster is closed")
	hasLostFile := strings.Contains(err.Error(), "deleted or replaced the file")
	return errors.Is(err, engine.ErrUnavailable) && (isClosed || hasLostFile)
}

// hasDamagedDisk reports whether a node's last recovery has found damage. ErrCorrupt does not tell,
// because Recover also returns it if the replay of an intact log fails.
func hasDamagedDisk(c *engine.Cluster, node string) bool {
	summary, err := c.NodeSummary(node, engine.SummaryLimits{})
	return err == nil && summary.Fell == "damaged on disk"
}

// checkLeftovers advances the time until nothing is left over. A script may have set long timeouts.
func checkLeftovers(t testing.TB, c *engine.Cluster) {
	t.Helper()
	var leftovers []string
	for _, d := range []time.Duration{time.Second, time.Minute, 3 * time.Hour} {
		c.Advance(d)
		if leftovers = c.Tooling().Leftovers(); len(leftovers) == 0 {
			return
		}
	}
	for _, what := range leftovers {
		t.Errorf("at the end, %s", what)
	}
}

func hasRecovered(c *engine.Cluster) bool {
	return slices.ContainsFunc(c.Stats(), func(s engine.StatView) bool {
		return s.Name == "recoveries" && s.Value > 0
	})
}

// useRange commits a key of its own in a range, reads it back, and has the history checked.
func useRange(c *engine.Cluster, r engine.RangeView) error {
	key := r.From + "\x00"
	if key == r.To {
		return nil
	}
	id, err := write(c, key)
	if errors.Is(err, engine.ErrWaiting) && len(c.TxnViews()) > 0 {
		return nil // a scan of an open or prepared transaction covers the key
	}
	if err = cmp.Or(err, read(c, key)); err != nil {
		return err
	}
	for _, anomaly := range c.Tooling().Search(engine.CheckOwn).Anomalies {
		if slices.Equal(anomaly.Txns, []uint64{id}) {
			return fmt.Errorf("a new write has the anomaly %s: %v", anomaly.Name, anomaly.Words)
		}
	}
	return nil
}

const writtenValue = "0" // it changes no sum of an invariant

func write(c *engine.Cluster, key string) (id uint64, err error) {
	tx, err := c.Begin(engine.TxnOptions{NoWait: true})
	if err != nil {
		return 0, err
	}
	defer tx.Rollback()
	if err := tx.Put(key, writtenValue); err != nil {
		return 0, err
	}
	_, err = tx.Commit()
	// After ErrInvariant the transaction has committed: the script had violated the invariant.
	if errors.Is(err, engine.ErrInvariant) {
		err = nil
	}
	return tx.ID(), err
}

func read(c *engine.Cluster, key string) error {
	c.Advance(time.Second) // the reader's clock may be behind the writer's
	tx, err := c.Begin(engine.TxnOptions{NoWait: true})
	if err != nil {
		return err
	}
	defer tx.Rollback()
	value, _, err := tx.Get(key)
	if err == nil && value != writtenValue {
		return fmt.Errorf("a new write is read as %q", value)
	}
	return err
}
