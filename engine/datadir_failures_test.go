package engine

import (
	"cmp"
	"fmt"
	"strings"
	"sync"
	"syscall"
	"testing"

	"conclave/engine/internal/vfs/memfs"
)

// nthFailure fails one operation of a file system.
type nthFailure struct {
	mu       sync.Mutex
	numLeft  int    // the operations up to and including the one that fails
	failedOp string // its method and path, or "" if it has not been reached
}

func failNth(files *memfs.FS, n int) *nthFailure {
	f := &nthFailure{numLeft: n}
	files.Before = func(op, path string) error {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.numLeft--
		if f.numLeft != 0 {
			return nil
		}
		f.failedOp = op + " " + path
		return syscall.EIO
	}
	return f
}

// end lets all later operations succeed, and returns the operation that has failed, or "".
func (f *nthFailure) end() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.numLeft = 0
	return f.failedOp
}

// layoutOf describes the nodes and the bounds of the ranges.
func layoutOf(c *Cluster) string {
	text := fmt.Sprint(c.NodeNames())
	for _, r := range c.RangeViews() {
		text += fmt.Sprintf(" %s from %q", r.Range, r.From)
	}
	return text
}

// Each file operation of a statement fails in turn. The failure is reported, what the statement
// acknowledges survives a power failure, and both the running cluster and a reopened one go on working.
func TestDirWorksAfterEachFailureOfAStatement(t *testing.T) {
	whole := closedFolder(t, Options{})
	for name, statement := range map[string]func(c *Cluster) error{
		"SPLIT":      func(c *Cluster) error { return c.Split("c", "") },
		"SPLIT ON":   func(c *Cluster) error { return c.Split("c", "n2") },
		"MOVE":       func(c *Cluster) error { return c.MoveReplica("ann", "n1", "n2") },
		"ADD NODE":   func(c *Cluster) error { _, err := c.AddNode(); return err },
		"CHECKPOINT": func(c *Cluster) error { return c.Checkpoint("n1") },
		"RECOVER":    func(c *Cluster) error { return cmp.Or(c.Kill("n1"), c.Recover("n1")) },
	} {
		t.Run(name, func(t *testing.T) {
			for n := 1; !t.Failed(); n++ {
				if !failDuringStatement(t, whole.AfterPowerFailure(nil), n, statement) {
					break
				}
			}
		})
	}
}

// failDuringStatement reports whether the statement has as many as n file operations.
func failDuringStatement(t *testing.T, files *memfs.FS, n int, statement func(*Cluster) error) bool {
	c, err := open(Options{Dir: "data"}, files, false)
	noError(t, err)
	defer c.Close()
	failure := failNth(files, n)
	err = statement(c)
	failedOp, layout := failure.end(), layoutOf(c)
	defer func() {
		if t.Failed() {
			t.Logf("operation %d has failed: %s", n, failedOp)
		}
	}()
	if failedOp != "" && err == nil && c.DiskError() == nil {
		t.Error("the failure is not reported")
	}
	reopened, openErr := open(Options{Dir: "data"}, files.AfterPowerFailure(nil), false)
	noError(t, openErr)
	defer reopened.Close()
	if got := layoutOf(reopened); err == nil && got != layout {
		t.Errorf("%s was acknowledged, but the folder has %s", layout, got)
	}
	recoverAll(c)
	if err != nil {
		_ = statement(c) // it fails again if its first attempt has taken effect
	}
	for _, c := range []*Cluster{c, reopened} {
		wantPairs(t, c, "ann=1 zoe=1")
		CheckEnd(t, c)
	}
	numNodes := len(c.NodeNames())
	noError(t, c.Close())
	if manifest, _ := files.ReadFile("data/manifest"); strings.Count(string(manifest), `"position"`) != numNodes {
		t.Errorf("the manifest must list the logs of %d nodes: %s", numNodes, manifest)
	}
	return failedOp != ""
}

// A start writes too: it saves the manifest, and ends the transactions that the crash has interrupted.
func TestDirReportsEachFailureOfAStart(t *testing.T) {
	crashed := closedFolder(t, Options{})
	c := openIn(t, crashed, Options{})
	noError(t, c.KillAt("n1", "decision.logged", 1))
	_ = commitPairs(t, c, "ann", "2", "zoe", "2") // its outcome is unknown
	crashed = crashed.AfterPowerFailure(nil)
	// The first operation only asks whether the folder is missing.
	for n := 2; ; n++ {
		files := crashed.AfterPowerFailure(nil)
		failure := failNth(files, n)
		c, err := open(Options{Dir: "data"}, files, false)
		failedOp := failure.end()
		if failedOp == "" {
			noError(t, err, c.Close())
			return
		}
		if err == nil || !strings.Contains(err.Error(), syscall.EIO.Error()) {
			t.Fatalf("operation %d has failed, %s, and the start returns %v", n, failedOp, err)
		}
		wantPairs(t, openIn(t, files, Options{}), "ann=2 zoe=2")
	}
}

// After a failed save of the manifest, RECOVER saves it again. That must not hide an earlier error.
func TestDirRecoverReportsAnErrorAfterAFailedSave(t *testing.T) {
	files := closedFolder(t, Options{})
	c := openIn(t, files, Options{})
	fail := func(failing string) {
		files.Before = func(op, path string) error {
			return map[string]error{failing: syscall.EIO}[op+" "+path]
		}
	}
	fail("Create data/manifest.tmp")
	_, err := c.AddNode()
	wantError(t, err, ErrUnavailable, "manifest")
	if live := c.LiveNodes(); len(live) > 0 {
		t.Errorf("%v run without a manifest", live)
	}
	wantError(t, c.Recover("n1"), ErrUnavailable, "manifest")
	fail("ReadFile data/n1/log")
	wantError(t, c.Recover("n1"), ErrUnavailable, "log")
	files.Before = nil
	recoverAll(c)
	wantPairs(t, c, "ann=1 zoe=1")
}

// A recovery syncs inline, but only for its own duration.
func TestRecoverLeavesSyncsInTheBackground(t *testing.T) {
	c := openIn(t, memfs.New(), Options{})
	noError(t, c.Kill("n1"), c.Recover("n1"))
	if worldOf(c).SetBackgroundSyncs(true); !worldOf(c).SyncsInBackground() {
		t.Error("syncs now run inline")
	}
}
