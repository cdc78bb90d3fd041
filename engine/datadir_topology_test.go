package engine

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"conclave/engine/internal/vfs"
	"conclave/engine/internal/vfs/memfs"
)

// reshapeSteps grow a cluster of three nodes to five, and retire n1. shapes lists its nodes before
// each step, and after the last.
var (
	reshapeSteps = []func(*Cluster) error{
		func(c *Cluster) error { _, err := c.AddNode(); return err },
		func(c *Cluster) error { _, err := c.AddNode(); return err },
		func(c *Cluster) error { return c.Split("a2", "") },
		func(c *Cluster) error { _, err := c.Rebalance(); return err },
		func(c *Cluster) error { _, err := c.RemoveNode("n1"); return err },
	}
	shapes = []string{
		"[n1 n2 n3]", "[n1 n2 n3 n4]", "[n1 n2 n3 n4 n5]", "[n1 n2 n3 n4 n5]", "[n1 n2 n3 n4 n5]",
		"[n2 n3 n4 n5]",
	}
)

// finishReshape opens what a failure has left after done steps, checks it, and repeats the rest.
func (l *ledger) finishReshape(fs *memfs.FS, o Options, done int) error {
	c, err := open(o, fs)
	if err != nil {
		return err
	}
	defer c.Close()
	if err := l.verify(c); err != nil {
		return err
	}
	shape := fmt.Sprint(c.NodeNames())
	if !slices.Contains(shapes[done:min(done+2, len(shapes))], shape) {
		return fmt.Errorf("after %d steps the nodes are %s", done, shape)
	}
	for len(c.NodeViews()) < 5 && err == nil {
		_, err = c.AddNode()
	}
	if err == nil && c.NodeNames()[0] == "n1" {
		_, err = c.RemoveNode("n1")
	}
	if err == nil {
		_, err = c.Rebalance()
	}
	return cmp.Or(err, l.verify(c))
}

func TestDirKeepsItsShapeAtEveryStep(t *testing.T) {
	type image struct {
		at     string
		done   int
		ledger *ledger
		fs     *memfs.FS
	}
	for replicas, stride := range map[int]int{1: 7, 3: 17} {
		var mu sync.Mutex
		var images []image
		var done atomic.Int64
		o, fs, l, ops := Options{Dir: "data", Replicas: replicas}, memfs.New(), newLedger(), 0
		random, torn := rand.New(rand.NewPCG(1, 1)), rand.New(rand.NewPCG(2, 2))
		c := openIn(t, fs, o)
		fs.Before = func(op, path string) error {
			mu.Lock()
			defer mu.Unlock()
			ops++
			if ops%sample(stride) == 0 {
				at := fmt.Sprintf("operation %d, %s %s", ops, op, path)
				steps, acknowledged := int(done.Load()), l.clone()
				images = append(images, image{at, steps, acknowledged, fs.AfterPowerFailure(torn)},
					image{at, steps, acknowledged, fs.AfterPowerFailure(nil)})
			}
			return nil
		}
		for _, step := range reshapeSteps {
			noError(t, step(c))
			done.Add(1)
			_, err := l.transfer(c, random)
			noError(t, err)
		}
		noError(t, c.Close())
		if len(images) == 0 || images[len(images)-1].done < len(reshapeSteps)-1 {
			t.Fatalf("%d replicas: the %d crash images do not reach the last step", replicas, len(images))
		}
		for _, im := range images {
			if err := im.ledger.finishReshape(im.fs, o, im.done); err != nil {
				t.Fatalf("%d replicas, power failure before %s: %v", replicas, im.at, err)
			}
		}
	}
}

// A statement that meets an I/O error has happened or not, and can be repeated.
func TestDirKeepsItsShapeAfterDiskErrors(t *testing.T) {
	o := Options{Dir: "data"}
	for first, reached := 1, true; reached; first += sample(7) {
		var ops atomic.Int64
		fs, l, random, done := memfs.New(), newLedger(), rand.New(rand.NewPCG(1, 1)), 0
		c := openIn(t, fs, o)
		_, err := l.transfer(c, random)
		noError(t, err)
		c.NodeViews() // finishes the syncs
		fs.Before = func(string, string) error {
			if int(ops.Add(1)) == first {
				return syscall.ENOSPC
			}
			return nil
		}
		for done < len(reshapeSteps) && reshapeSteps[done](c) == nil {
			done++
		}
		recoverAll(c)
		c.Close()
		reached, fs.Before = int(ops.Load()) >= first, nil
		if err := l.finishReshape(fs, o, done); err != nil {
			t.Fatalf("operation %d has failed: %v", first, err)
		}
	}
}

// The folder in testdata was written by the first version with ADD NODE. The files of its removed
// node have been deleted.
func TestDirOpensChangedShape(t *testing.T) {
	fresh, backup := t.TempDir(), filepath.Join(t.TempDir(), "backup")
	c := openIn(t, vfs.OS, Options{Dir: fresh, Replicas: 3})
	noError(t, commitPairs(t, c, "ann", "1", "kim", "2", "zoe", "3"))
	for _, step := range reshapeSteps {
		noError(t, step(c))
	}
	noError(t, c.Backup(backup), c.Close())
	stored := copyOf(t, filepath.Join("testdata", "format2", "reshaped"))
	for _, dir := range []string{fresh, backup, stored} {
		v, err := InspectDir(dir)
		noError(t, err)
		c := openIn(t, vfs.OS, Options{Dir: dir, Nodes: 3})
		wantPairs(t, c, "ann=1 kim=2 zoe=3")
		_, err = c.Status(1)
		noError(t, err, c.CheckReplicas())
		if got := fmt.Sprint(c.NodeNames()); got != shapes[len(shapes)-1] || len(v.Logs) != 4 {
			t.Errorf("%s has the nodes %s, and %d logs", dir, got, len(v.Logs))
		}
		if added, err := c.AddNode(); added != "n6" {
			t.Errorf("the next node is %q: %v", added, err)
		}
	}
}
