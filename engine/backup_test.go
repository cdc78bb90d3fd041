package engine

import (
	"math/rand/v2"
	"slices"
	"sync"
	"syscall"
	"testing"

	"conclave/engine/internal/vfs/memfs"
)

// Each backup is taken while transfers run and nodes crash, and must survive a power failure.
func TestBackupIsConsistent(t *testing.T) {
	for i, o := range []Options{{}, {Dir: "data"}, {Replicas: 3}, {Dir: "data", Replicas: 3}} {
		o.Nodes = 4
		c, err := New(Options{Nodes: 4, Replicas: o.Replicas})
		if noError(t, err); o.Dir != "" {
			c = openIn(t, memfs.New(), o)
			useSmallJournal(c)
		}
		l, random := newLedger(), rand.New(rand.NewPCG(uint64(i), 6))
		l.noWait = true
		var client sync.WaitGroup
		client.Go(func() {
			for random := rand.New(rand.NewPCG(uint64(i), 7)); len(l.clone().committed) < 20; {
				l.transfer(c, random)
			}
		})
		for round := range 18 {
			if round >= 4 {
				client.Wait()
				randomFault(c, random)
				l.transfer(c, random)
			}
			fs, told := memfs.New(), l.clone()
			noError(t, c.backup("copy", fs))
			noError(t, told.verifyIn(fs.AfterPowerFailure(nil), Options{Dir: "copy"}))
		}
	}
}

// A backup that fails leaves nothing. One that is interrupted never passes for a cluster.
func TestBackupThatFails(t *testing.T) {
	c, err := New(Options{Nodes: 2})
	noError(t, err, commitPairs(t, c, "ann", "1", "zoe", "1"))
	for failing := 1; ; failing++ {
		fs, ops := memfs.New(), 0
		var interrupted *memfs.FS
		fs.Before = func(string, string) error {
			if ops++; ops != failing {
				return nil
			}
			interrupted = fs.AfterPowerFailure(rand.New(rand.NewPCG(uint64(failing), 0)))
			return syscall.ENOSPC
		}
		err := c.backup("data", fs)
		fs.Before = nil
		if interrupted == nil {
			noError(t, err)
			break
		}
		if names, _ := fs.List("data"); err != nil && len(names) > 0 {
			t.Errorf("%v leaves %v", err, names)
		}
		if names, _ := interrupted.List("data"); len(names) > 0 {
			if restored, err := open(Options{Dir: "data"}, interrupted, false); err == nil {
				wantPairs(t, restored, "ann=1 zoe=1")
			}
		}
	}
	noError(t, commitPairs(t, c, "ann", "2"), c.Kill("n1"), c.Corrupt("n1", 1))
	wantError(t, c.backup("data", memfs.New()), ErrCorrupt, "n1")
}

func TestBackupOverwritesNothing(t *testing.T) {
	c, err := New(Options{})
	noError(t, err)
	files := closedFolder(t, Options{})
	wantError(t, c.backup("data", files), ErrLimit, "not empty: it contains manifest")
	wantError(t, c.backup("data/n1", files), ErrLimit, "not empty: it contains checkpoint")
	noError(t, files.Mkdir("data/a"), files.Mkdir("data/a/one"), files.Mkdir("data/read"))
	wantError(t, c.backup("data/a", files), ErrLimit, "not empty: it contains one")
	_, err = files.Lock("data/read", true)
	noError(t, err)
	wantError(t, c.backup("data/read", files), ErrBusy, "in use")

	// Another process creates its cluster between the check and the lock.
	raced := memfs.New()
	raced.Before = func(op, _ string) error {
		if op == "Lock" {
			raced.Before = nil
			other := openIn(t, raced, Options{})
			noError(t, commitPairs(t, other, "a", "1"), other.Close())
		}
		return nil
	}
	wantError(t, c.backup("data", raced), ErrLimit, "not empty")
	wantPairs(t, openIn(t, raced, Options{}), "a=1")

	// A failure removes the folder only if the backup has made it.
	noError(t, files.Mkdir("empty"))
	files.Before = func(op, _ string) error { return map[string]error{"Sync": syscall.ENOSPC}[op] }
	for _, path := range []string{"empty", "new"} {
		wantError(t, c.backup(path, files), syscall.ENOSPC, path)
	}
	if names, _ := files.List("."); !slices.Equal(names, []string{"data", "empty"}) {
		t.Errorf("the folders are %v", names)
	}
	files.Before = func(op, path string) error {
		return map[string]error{"List empty": syscall.EIO}[op+" "+path]
	}
	wantError(t, c.backup("empty", files), ErrUnavailable, "cannot use empty")
	files.Before = nil
	noError(t, c.backup("empty", files))
	wantPairs(t, openIn(t, files, Options{Dir: "empty"}), "")
}

// A backup is a cluster of its own from the start: its logs do not mix with later ones.
func TestBackupHasItsOwnStamps(t *testing.T) {
	c, err := New(Options{Nodes: 1})
	files := memfs.New()
	noError(t, err, commitPairs(t, c, "a", "1"), c.backup("data", files), c.backup("twin", files))
	twin, _ := files.ReadFile("twin/n1/log")
	rewrite(t, files, "data/n1/log", func([]byte) []byte { return twin })
	_, err = open(Options{Dir: "data"}, files, false)
	wantError(t, err, ErrCorrupt, "different clusters")
}

func TestBackupReportsEachFailedWrite(t *testing.T) {
	c, err := New(Options{Nodes: 1})
	noError(t, err, commitPairs(t, c, "a", "1"))
	for failing := 1; ; failing++ {
		files, writes := memfs.New(), 0
		files.Before = func(op, _ string) error {
			if op == "List" || op == "ReadFile" {
				return nil
			}
			writes++
			return map[int]error{failing: syscall.ENOSPC}[writes]
		}
		counts := &openFiles{t: t, count: map[string]int{}}
		err := c.backup("data", countedSystem{files, counts})
		if writes < failing {
			counts.closeErr = syscall.EIO // as on NFS, which may write only then
			err = c.backup("copy", countedSystem{memfs.New(), counts})
			wantError(t, err, ErrUnavailable, syscall.EIO.Error())
			break
		}
		wantError(t, err, syscall.ENOSPC, "")
	}
}
