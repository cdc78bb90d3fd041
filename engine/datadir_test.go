package engine

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"conclave/engine/internal/vfs"
	"conclave/engine/internal/vfs/memfs"
	"conclave/engine/view"
)

func noError(t testing.TB, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func wantError(t *testing.T, err, kind error, text string) {
	t.Helper()
	if !errors.Is(err, kind) || !strings.Contains(err.Error(), text) {
		t.Fatalf("got %v, want %v with %q", err, kind, text)
	}
}

// openIn opens a cluster, which is closed at the end of the test. CheckEnd checks it first, unless its
// files are real or the test intercepts their operations.
func openIn(t *testing.T, fs vfs.System, o Options) *Cluster {
	t.Helper()
	if o.Dir == "" {
		o.Dir = "data"
	}
	c, err := open(o, fs, false)
	noError(t, err)
	t.Cleanup(func() {
		if files, isMemory := fs.(*memfs.FS); isMemory && files.Before == nil {
			CheckEnd(t, c)
		}
		c.Close()
	})
	return c
}

// beginWriting returns a transaction that has written the given keys and values.
func beginWriting(t testing.TB, c *Cluster, pairs ...string) *Txn {
	t.Helper()
	tx, err := c.Begin(TxnOptions{})
	for i := 0; i < len(pairs) && err == nil; i += 2 {
		err = tx.Put(pairs[i], pairs[i+1])
	}
	noError(t, err)
	return tx
}

func commitPairs(t testing.TB, c *Cluster, pairs ...string) error {
	t.Helper()
	_, err := beginWriting(t, c, pairs...).Commit()
	return err
}

func wantPairs(t *testing.T, c *Cluster, want string) {
	t.Helper()
	var got []string
	tx := beginWriting(t, c)
	noError(t, tx.Scan("", "", 0, func(key, value string) bool {
		got = append(got, key+"="+value)
		return true
	}), tx.Rollback())
	if strings.Join(got, " ") != want {
		t.Fatalf("the cluster has %q, want %q", got, want)
	}
}

// filesIn returns the contents of the files under dir.
func filesIn(t *testing.T, dir string) map[string]string {
	files := map[string]string{}
	noError(t, filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if b, _ := os.ReadFile(path); err == nil {
			files[path] = string(b)
		}
		return err
	}))
	return files
}

func rewrite(t *testing.T, fs vfs.FS, path string, change func([]byte) []byte) {
	b, err := fs.ReadFile(path)
	noError(t, err)
	f, err := fs.Create(path)
	noError(t, err)
	_, err = f.WriteAt(change(b), 0)
	noError(t, err, f.Close())
}

func TestDirKeepsTheCluster(t *testing.T) {
	for _, replicas := range []int{1, 3} {
		fs := memfs.New()
		c := openIn(t, fs, Options{Nodes: 4, Replicas: replicas})
		noError(t, commitPairs(t, c, "ann", "5", "zoe", "5"), c.Checkpoint("n1"),
			c.Split("b\xff", ""), c.MoveReplica("ann", "n1", "n4"),
			beginWriting(t, c, "ann", "4", "zoe", "6").Prepare("order"))
		open := beginWriting(t, c, "lost", "1")
		before, lastTS, crashed := c.RangeViews(), c.LastTS(), fs.AfterPowerFailure(nil)
		noError(t, c.Close(), c.Close())
		_, err := c.Begin(TxnOptions{})
		wantError(t, err, ErrUnavailable, "closed")
		wantError(t, c.Recover("n1"), ErrUnavailable, "closed")

		for _, from := range []*memfs.FS{fs, crashed} {
			c = openIn(t, from, Options{History: true, KeepOutcomes: true})
			if _, isNew := c.Dir(); isNew || c.Replicas() != replicas || len(c.NodeNames()) != 4 {
				t.Fatalf("new %t, %d replicas, nodes %v", isNew, c.Replicas(), c.NodeNames())
			}
			for i, r := range c.RangeViews() {
				if r.Node = before[i].Node; r != before[i] { // the leader may differ
					t.Errorf("range %+v was %+v", r, before[i])
				}
			}
			noError(t, c.SetInvariant(Invariant{Name: "sum", Sum: 10}))
			tx := beginWriting(t, c)
			continues := tx.ID() == open.ID()+1 && tx.StartTS() == lastTS+1
			if tx.ID() <= open.ID() || tx.StartTS() <= lastTS || continues != (from == fs) {
				t.Errorf("T%d at %d follows T%d at %d", tx.ID(), tx.StartTS(), open.ID(), lastTS)
			}
			noError(t, tx.Rollback())
			for range 300 { // more than a page of outcomes
				noError(t, commitPairs(t, c, "max", "0"))
			}
			_, err = c.CommitPrepared("order")
			noError(t, err)
			wantPairs(t, c, "ann=4 max=0 zoe=6")
			wantError(t, commitPairs(t, c, "ann", "3"), ErrInvariant, "the sum is 9")
			if status, _ := c.Status(tx.ID() + 1); status.Outcome != view.OutcomeCommitted {
				t.Errorf("status %+v", status)
			}
			noError(t, c.CheckReplicas())
			if anomalies := c.Check(CheckSerializable); len(anomalies) > 0 {
				t.Errorf("anomalies %+v", anomalies)
			}
		}
	}
}

func TestDirCheckFindsAnomalyOnRecoveredData(t *testing.T) {
	fs := memfs.New()
	c := openIn(t, fs, Options{})
	noError(t, commitPairs(t, c, "ann", "on", "zoe", "on"), c.Close())
	c = openIn(t, fs, Options{History: true})
	a, b := beginWriting(t, c, "ann", "off"), beginWriting(t, c, "zoe", "off")
	a.Get("zoe")
	b.Get("ann")
	a.Commit()
	b.Commit()
	if found := c.Check(CheckSerializable); len(found) != 1 || found[0].Name != "G2-item" {
		t.Errorf("write skew gives %+v", found)
	}
}

func TestDirRefusalsChangeNothing(t *testing.T) {
	root := t.TempDir()
	dir := filepath.Join(root, "a", "b")
	if _, err := New(Options{Dir: dir, Replicas: 2}); err == nil || len(filesIn(t, root)) > 1 {
		t.Fatalf("invalid options: %v", err)
	}
	refuses := func(o Options, kind error, text string) {
		t.Helper()
		before := filesIn(t, o.Dir)
		_, err := New(o)
		if wantError(t, err, kind, text); !maps.Equal(before, filesIn(t, o.Dir)) {
			t.Errorf("%v, but the directory has changed", err)
		}
	}
	c := openIn(t, vfs.OS, Options{Dir: dir})
	noError(t, commitPairs(t, c, "ann", "1", "zoe", "2"))
	wantError(t, c.Corrupt("n1", 1), ErrUnsupported, "CORRUPT")
	refuses(Options{Dir: dir}, ErrBusy, "in use")
	_, err := InspectDir(dir)
	wantError(t, err, ErrBusy, "in use")
	noError(t, c.Close())
	refuses(Options{Dir: dir, Nodes: 2}, ErrLimit, "of 3, not 2")
	refuses(Options{Dir: dir, Replicas: 3}, ErrLimit, "of 1, not 3")
	refuses(Options{Dir: dir, OneRange: true}, ErrLimit, "split keys")
	refuses(Options{Dir: filepath.Dir(dir)}, ErrLimit, "not a conclave data folder")
	// n1 has a torn tail to truncate, but n3 is damaged.
	rewrite(t, vfs.OS, dir+"/n1/log", func(b []byte) []byte { return append(b, "torn"...) })
	rewrite(t, vfs.OS, dir+"/n3/log", func(b []byte) []byte { return b[:len(b)-1] })
	refuses(Options{Dir: dir}, ErrCorrupt, filepath.Join("n3", "log")+" is damaged at offset")
	rewrite(t, vfs.OS, dir+"/manifest", func([]byte) []byte { return []byte("conclave data format 3\n") })
	refuses(Options{Dir: dir}, ErrUnsupported, "format 3")
}

// headerSize is the size of the header of a log or a checkpoint.
const headerSize = 512

func TestDirReportsEveryDamagedByte(t *testing.T) {
	fs := memfs.New()
	c := openIn(t, fs, Options{Nodes: 1})
	noError(t, commitPairs(t, c, "a", "1"), c.Checkpoint(""), commitPairs(t, c, "b", "2"),
		commitPairs(t, c, "c", "3"), c.Close())
	offsetIn := regexp.MustCompile(`at offset (\d+)`)
	for _, path := range []string{"data/n1/log", "data/n1/checkpoint", "data/manifest"} {
		whole, _ := fs.ReadFile(path)
		for at := range whole {
			flip := func(b []byte) []byte { b[at] ^= 0x40; return b }
			rewrite(t, fs, path, flip)
			_, err := open(Options{Dir: "data"}, fs, false)
			wantError(t, err, ErrCorrupt, filepath.FromSlash(path))
			offset, _ := strconv.Atoi(offsetIn.FindStringSubmatch(err.Error())[1])
			if isLog := path == "data/n1/log"; isLog && (offset > at || offset < at-40 && at >= headerSize) {
				t.Errorf("byte %d: %v", at, err)
			}
			v, inspected := inspectDir("data", fs)
			if inspected == nil {
				inspected = v.Logs[0].Damage
			}
			if path == "data/n1/log" && offset > 0 && v.Logs[0].CheckpointLSN == 0 {
				t.Fatalf("byte %d: the LSN of the checkpoint is not reported", at)
			}
			wantError(t, inspected, ErrCorrupt, err.Error())
			rewrite(t, fs, path, flip)
		}
	}
	wantPairs(t, openIn(t, fs, Options{}), "a=1 b=2 c=3")
}

// After the last known sync, even an invalid record that a valid one follows is torn.
func TestDirTruncatesPagesWrittenOutOfOrder(t *testing.T) {
	fs := memfs.New()
	c := openIn(t, fs, Options{Nodes: 1})
	noError(t, commitPairs(t, c, "a", "1"))
	synced, _ := fs.ReadFile("data/n1/log")
	noError(t, commitPairs(t, c, "b", "2"), commitPairs(t, c, "c", "3"))
	fs = fs.AfterPowerFailure(nil)
	rewrite(t, fs, "data/n1/log", func(b []byte) []byte {
		clear(b[len(synced):][:8])  // a hole in the next record
		copy(b[20:28], synced[20:]) // the old position of the last known sync
		sum := crc32.Checksum(b[:headerSize-4], crc32.MakeTable(crc32.Castagnoli))
		binary.LittleEndian.PutUint32(b[headerSize-4:], sum)
		return b
	})
	v, err := inspectDir("data", fs)
	noError(t, err, v.Logs[0].Damage)
	log := v.Logs[0]
	if !strings.Contains(log.TornTail, fmt.Sprint("offset ", len(synced))) || len(log.Records) != 3 ||
		log.Offsets[1] != int64(len(synced)) || !log.Records[0].Synced || log.Records[2].Synced {
		t.Errorf("inspection gives %+v", log)
	}
	c = openIn(t, fs, Options{})
	if wantPairs(t, c, "a=1"); len(c.TornTails()) != 1 {
		t.Error("no torn tail is reported")
	}
	// What recovery has cut off is gone from the file, also if the next stop is a crash.
	if cut, _ := fs.ReadFile("data/n1/log"); int64(len(cut)) >= log.Bytes {
		t.Errorf("the log had %d bytes, and has %d", log.Bytes, len(cut))
	}
	c = openIn(t, fs.AfterPowerFailure(nil), Options{})
	if wantPairs(t, c, "a=1"); len(c.TornTails()) != 0 {
		t.Errorf("the second start reports %v", c.TornTails())
	}
}

func TestDirDiskErrors(t *testing.T) {
	for _, failing := range []string{"WriteAt", "Sync"} {
		var broken atomic.Bool
		fs := memfs.New()
		fs.Before = func(op, path string) error {
			if broken.Load() && op == failing && strings.Contains(path, "n1") {
				return syscall.ENOSPC
			}
			return nil
		}
		c := openIn(t, fs, Options{History: true})
		noError(t, commitPairs(t, c, "max", "1", "zoe", "1"))
		c.NodeViews() // finishes the second phase
		broken.Store(true)
		cause := syscall.ENOSPC.Error()
		wantError(t, commitPairs(t, c, "max", "2", "zoe", "2"), ErrOutcomeUnknown, cause)
		wantError(t, c.Recover("n1"), ErrUnavailable, cause)
		wantError(t, commitPairs(t, c, "ann", "3", "sue", "3"), ErrUnavailable, cause)
		wantError(t, commitPairs(t, c, "ann", "3", "sue", "3"), syscall.ENOSPC, "")
		broken.Store(false)
		noError(t, c.Recover("n1"), commitPairs(t, c, "ann", "4"))
		wantError(t, c.DiskError(), syscall.ENOSPC, "the disk of n1 has failed")
		if wantPairs(t, c, "ann=4 max=1 zoe=1"); len(c.Check(CheckSerializable)) > 0 {
			t.Errorf("anomalies %+v", c.Check(CheckSerializable))
		}
		wantPairs(t, openIn(t, fs.AfterPowerFailure(nil), Options{}), "ann=4 max=1 zoe=1")
	}
}

// A record whose sync has failed can be read from the cache, but is not on the disk. If the next
// start accepts it, it must write it again.
func TestDirRewritesWhatAFailedSyncHasLeft(t *testing.T) {
	fs, value := memfs.New(), strings.Repeat("v", 2000)
	c := openIn(t, fs, Options{Nodes: 1})
	fs.Before = func(op, _ string) error { return map[string]error{"Sync": syscall.EIO}[op] }
	wantError(t, commitPairs(t, c, "a", value), ErrOutcomeUnknown, syscall.EIO.Error())
	wantError(t, c.Close(), ErrUnavailable, syscall.EIO.Error())
	fs.Before = nil
	wantPairs(t, openIn(t, fs, Options{}), "a="+value)
	wantPairs(t, openIn(t, fs.AfterPowerFailure(nil), Options{}), "a="+value)
}

// Read-only transactions write no record, but use up timestamps.
func TestDirReservesTimestamps(t *testing.T) {
	fs := memfs.New()
	c := openIn(t, fs, Options{Nodes: 1})
	useUp := func(last uint64) (err error) {
		for c.LastTS() < last && err == nil {
			c.RestartOracle() // skips to the next high-water mark
			var tx *Txn
			if tx, err = c.Begin(TxnOptions{}); err == nil {
				tx.Rollback()
			}
			if bound, _ := inspectDir("data", fs.AfterPowerFailure(nil)); bound.LastTS < c.LastTS() {
				t.Fatalf("timestamp %d is above the stored bound %d", c.LastTS(), bound.LastTS)
			}
		}
		return err
	}
	noError(t, useUp(150_000))
	fs.Before = func(string, string) error { return syscall.EIO }
	wantError(t, useUp(250_000), ErrUnavailable, syscall.EIO.Error())
	fs.Before = nil
	noError(t, c.Recover("n1"), useUp(250_000), commitPairs(t, c, "a", "1"))
}

func TestDirStaysSmall(t *testing.T) {
	dir, value := t.TempDir(), strings.Repeat("v", 500_000)
	c := openIn(t, vfs.OS, Options{Dir: dir, Nodes: 1})
	for range 30 {
		noError(t, commitPairs(t, c, "key", value))
	}
	noError(t, c.Close())
	size := 0
	for _, contents := range filesIn(t, dir) {
		size += len(contents)
	}
	if size > 6<<20 {
		t.Errorf("%d bytes for one value", size)
	}
	wantPairs(t, openIn(t, vfs.OS, Options{Dir: dir}), "key="+value)
}

func TestDirRecreate(t *testing.T) {
	fs := memfs.New()
	c, err := openIn(t, fs, Options{Nodes: 5}).Tooling().Recreate(Options{Nodes: 2})
	noError(t, err, commitPairs(t, c, "a", "1"))
	_, err = c.Tooling().Recreate(Options{})
	wantError(t, err, ErrUnsupported, "discard")
	noError(t, c.Close())
	wantPairs(t, openIn(t, fs, Options{Nodes: 2}), "a=1")
	if names, _ := fs.List("data"); len(names) != 3 {
		t.Errorf("the directory has %v", names)
	}
}

// With tickets, real files change nothing that a client can see, not even what a crash tears.
func TestDirGivesTheTraceOfMemory(t *testing.T) {
	for _, o := range []Options{{}, {Replicas: 3}, {Settings: Settings{Sync: time.Millisecond}}} {
		o.Trace = 10_000
		inMemory, err := New(o)
		noError(t, err)
		onFiles := openIn(t, memfs.New(), o)
		for _, c := range []*Cluster{inMemory, onFiles} {
			for _, point := range []string{"decision.appended", "votes.in", "decision.logged"} {
				noError(t, c.KillAt("n1", point, 1))
				tx := beginWriting(t, c)
				for _, op := range []Op{{Kind: OpPut, Key: "a"}, {Kind: OpPut, Key: "z"}, {Kind: OpCommit}} {
					c.Settle(tx.Submit(op))
				}
				noError(t, c.Recover("n1"), c.Checkpoint("n3"))
			}
		}
		if !reflect.DeepEqual(inMemory.Trace(0), onFiles.Trace(0)) {
			t.Errorf("the traces differ with %+v", o)
		}
	}
}

// holdSyncs makes each sync of a log announce itself on started, and wait until release is called.
func holdSyncs(t *testing.T, fs *memfs.FS) (started chan string, release func()) {
	started, released := make(chan string, 1000), make(chan struct{})
	fs.Before = func(op, path string) error {
		if op == "Sync" {
			started <- path
			<-released
		}
		return nil
	}
	release = sync.OnceFunc(func() { close(released) })
	t.Cleanup(release)
	return started, release
}

// While a sync is slow, a commit waits for it, whatever its options are, and others use the cluster.
func TestDirSyncsInParallelOutsideTheLock(t *testing.T) {
	fs := memfs.New()
	c := openIn(t, fs, Options{})
	started, release := holdSyncs(t, fs)
	ctx, cancel := context.WithCancel(context.Background())
	tx, err := c.BeginContext(ctx, TxnOptions{NoWait: true, Node: "n2"})
	noError(t, err, tx.Put("ann", "1"), tx.Put("zoe", "1"))
	done := make(chan error)
	go func() {
		_, err := tx.Commit()
		done <- err
	}()
	if a, b := <-started, <-started; a == b {
		t.Errorf("two syncs of %s at once", a)
	}
	cancel()
	_, _, err = beginWriting(t, c).Get("max")
	release()
	if noError(t, err, <-done); c.Now() != 0 {
		t.Errorf("virtual time has advanced to %d", c.Now())
	}
}

// A read waits for a sync only if it would return something that the sync makes durable.
func TestDirReadsWaitOnlyForWhatTheySee(t *testing.T) {
	get := func(key string) Op { return Op{Kind: OpGet, Key: key} }
	scan := func(from, to string) Op { return Op{Kind: OpScan, Key: from, To: to} }
	for _, tc := range []struct {
		write, read Op
		waits       bool
	}{
		{Op{Kind: OpPut, Key: "b"}, get("a"), false},
		{Op{Kind: OpPut, Key: "b"}, get("c"), false},
		{Op{Kind: OpPut, Key: "b"}, scan("a", "b"), false},
		{Op{Kind: OpPut, Key: "b"}, Op{Kind: OpLock, Key: "a"}, false},
		{Op{Kind: OpPut, Key: "b"}, get("b"), true},
		{Op{Kind: OpPut, Key: "b"}, scan("a", "c"), true},
		{Op{Kind: OpDelete, Key: "b"}, get("a"), false},
		{Op{Kind: OpDelete, Key: "b"}, get("b"), true},
		{Op{Kind: OpDelete, Key: "b"}, scan("a", "c"), true},
	} {
		fs := memfs.New()
		c := openIn(t, fs, Options{})
		noError(t, commitPairs(t, c, "a", "1", "b", "1"))
		_, release := holdSyncs(t, fs)
		c.Tooling().SyncInBackground()
		c.Settle(c.SubmitAuto(TxnOptions{}, tc.write))
		read := beginWriting(t, c).Submit(tc.read)
		if c.Settle(read); read.Done() == tc.waits {
			t.Errorf("during %+v, %+v is done: %t", tc.write, tc.read, read.Done())
		}
		release()
	}
}

// The coordinator's record makes a two-phase commit durable, so readers need not wait for the
// participants' records.
func TestDirReadsTwoPhaseCommitBeforeItsLastSyncs(t *testing.T) {
	fs := memfs.New()
	c := openIn(t, fs, Options{})
	var syncs atomic.Int32
	released := make(chan struct{})
	defer close(released)
	fs.Before = func(op, _ string) error {
		if op == "Sync" && syncs.Add(1) > 3 { // after two PREPARED records and the decision
			<-released
		}
		return nil
	}
	synced := c.Tooling().SyncInBackground()
	commit := beginWriting(t, c, "max", "1", "zoe", "2").Submit(Op{Kind: OpCommit})
	for c.Settle(commit); !commit.Done(); c.Settle(commit) {
		<-synced
	}
	read := beginWriting(t, c).Submit(Op{Kind: OpScan, Key: "a"})
	if c.Settle(read); !read.Done() || len(read.Result().Pairs) != 2 {
		t.Fatalf("the scan is done: %t, with %+v", read.Done(), read.Result())
	}
	wantPairs(t, openIn(t, fs.AfterPowerFailure(nil), Options{}), "max=1 zoe=2")
}

// While another node syncs, the second phase of a commit shares the syncs of the next commit.
func TestDirDelaysSyncsOfSecondPhase(t *testing.T) {
	fs := memfs.New()
	c := openIn(t, fs, Options{})
	var syncs atomic.Int32
	released := make(chan struct{})
	fs.Before = func(op, path string) error {
		if op == "Sync" && strings.Contains(path, "n1") {
			<-released
		} else if op == "Sync" {
			syncs.Add(1)
		}
		return nil
	}
	synced := c.Tooling().SyncInBackground()
	c.Settle(c.SubmitAuto(TxnOptions{}, Op{Kind: OpPut, Key: "ann"}))
	for range 2 {
		tx, err := c.Begin(TxnOptions{Node: "n2"})
		noError(t, err, tx.Put("max", "1"), tx.Put("zoe", "2"))
		commit := tx.Submit(Op{Kind: OpCommit})
		for c.Settle(commit); !commit.Done(); c.Settle(commit) {
			<-synced
		}
	}
	if n := syncs.Load(); n != 4 { // the vote on n2 shares the sync of the decision
		t.Errorf("%d syncs, want one for each of two votes and two decisions", n)
	}
	close(released)
	for c.Settle(nil); len(c.TxnViews()) > 0; c.Settle(nil) {
		<-synced
	}
}

func TestDirSyncInBackground(t *testing.T) {
	for _, replicas := range []int{1, 3} {
		fs := memfs.New()
		c := openIn(t, fs, Options{Replicas: replicas})
		started, release := holdSyncs(t, fs)
		woken := c.Tooling().SyncInBackground()
		const clients = 50
		for i := range clients {
			ticket := c.SubmitAuto(TxnOptions{}, Op{Kind: OpPut, Key: fmt.Sprint("a", i)})
			c.Settle(ticket)
			if wait, _ := ticket.Waits(); ticket.Done() || wait.Reason != view.WaitSync {
				t.Fatalf("before the sync: done %t, wait %+v", ticket.Done(), wait)
			}
		}
		for range 1000 {
			c.Advance(10 * time.Millisecond)
		}
		if now := time.Duration(c.Now()); now == 0 || now > 10*time.Millisecond {
			t.Errorf("a slow sync has let virtual time advance to %v", now)
		}
		release()
		for finished := 0; finished < clients; {
			<-woken
			c.Settle(nil)
			for _, ticket := range c.Finished() {
				noError(t, ticket.Result().Err)
				finished++
			}
		}
		if syncs := len(started); syncs > 2*replicas {
			t.Errorf("%d syncs for %d commits on %d replicas", syncs, clients, replicas)
		}
		noError(t, c.Kill("n3"))
		c.Settle(c.SubmitAuto(TxnOptions{}, Op{Kind: OpPut, Key: "a"}))
		recovery := c.SubmitRecover("n3")
		if c.Settle(recovery); !recovery.Done() {
			t.Error("RECOVER has not waited for the syncs")
		}
		noError(t, c.Close())
		for range woken { // Close closes it
		}
	}
}

// Concurrent transfers, with crashes and elections that need virtual time to pass.
func TestDirConcurrentClients(t *testing.T) {
	for _, replicas := range []int{1, 3} {
		fs, l, o := memfs.New(), newLedger(), Options{Dir: "data", Replicas: replicas, History: true}
		c := openIn(t, fs, o)
		var clients sync.WaitGroup
		for i := range uint64(8) {
			clients.Go(func() {
				random := rand.New(rand.NewPCG(i, 0))
				for n := range 100 {
					if l.transfer(c, random); i == 0 && n%10 == 0 {
						name := fmt.Sprint("n", 1+n%3)
						c.Kill(name)
						c.Recover(name)
					}
				}
			})
		}
		clients.Wait()
		if anomalies := c.Check(CheckSnapshot); len(anomalies) > 0 {
			t.Errorf("anomalies %+v", anomalies)
		}
		noError(t, l.verifyIn(fs.AfterPowerFailure(nil), o))
	}
}

// After a restart, the oracle holds the transaction watermark back for a prepared transaction, and for
// no other (rule G2 in protocol.md).
func TestDirRestoresTheOracle(t *testing.T) {
	for _, replicas := range []int{1, 3} {
		fs := memfs.New()
		c := openIn(t, fs, Options{Replicas: replicas})
		noError(t, commitPairs(t, c, "ann", "1", "zoe", "1"))
		noError(t, beginWriting(t, c, "bob", "1", "yan", "1").Prepare("p"))
		beginWriting(t, c, "kim", "1")
		c = openIn(t, fs.AfterPowerFailure(nil), Options{})
		CheckEnd(t, c)
		_, err := c.CommitPrepared("p")
		noError(t, err)
		CheckEnd(t, c)
	}
}
