package engine

import (
	"bytes"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"conclave/engine/internal/datadir"
	"conclave/engine/internal/vfs"
	"conclave/engine/internal/vfs/memfs"
)

// commitInBackground commits tx on a cluster whose syncs run in the background.
func commitInBackground(t *testing.T, c *Cluster, synced <-chan struct{}, tx *Txn) {
	t.Helper()
	commit := tx.Submit(Op{Kind: OpCommit})
	for c.Settle(commit); !commit.Done(); c.Settle(commit) {
		<-synced
	}
	noError(t, commit.Result().Err)
}

// The sync of the decision also covers the PREPARED records of the coordinator's node, but not those
// of another.
func TestDirSharesTheSyncOfALocalVote(t *testing.T) {
	for _, tc := range []struct {
		coordinator string
		syncs       int32
	}{{"n1", 2}, {"n2", 3}} {
		fs := memfs.New()
		c := openIn(t, fs, Options{})
		var syncs atomic.Int32
		released := make(chan struct{})
		fs.Before = func(op, _ string) error {
			if op == "Sync" && syncs.Add(1) > tc.syncs {
				<-released
			}
			return nil
		}
		beginWriting(t, c) // an open transaction makes the other syncs wait
		tx, err := c.Begin(TxnOptions{Node: tc.coordinator})
		noError(t, err, tx.Put("ann", "1"), tx.Put("zoe", "2"))
		commitInBackground(t, c, c.Tooling().SyncInBackground(), tx)
		wantPairs(t, openIn(t, fs.AfterPowerFailure(nil), Options{}), "ann=1 zoe=2")
		if n := syncs.Load(); n < tc.syncs {
			t.Errorf("with coordinator %s, the commit took only %d syncs", tc.coordinator, n)
		}
		close(released)
	}
}

// The second phase ends although the open transaction for which its syncs wait never commits.
func TestDirEndsDelayedSyncs(t *testing.T) {
	c := openIn(t, memfs.New(), Options{})
	beginWriting(t, c)
	synced := c.Tooling().SyncInBackground()
	commitInBackground(t, c, synced, beginWriting(t, c, "max", "1", "zoe", "2"))
	for c.Settle(nil); len(c.TxnViews()) > 1; c.Settle(nil) {
		<-synced
	}
}

// An idle cluster does not skip past a timeout while a sync is in flight (rule U2).
func TestDirSlowSyncHoldsBackTime(t *testing.T) {
	fs := memfs.New()
	c := openIn(t, fs, Options{})
	tx := beginWriting(t, c, "ann", "1")
	released := make(chan struct{})
	defer close(released)
	fs.Before = func(op, _ string) error {
		if op == "Sync" {
			<-released
		}
		return nil
	}
	c.Tooling().SyncInBackground()
	c.Settle(tx.Submit(Op{Kind: OpCommit}))
	const tenthOfInquiry = 10 * time.Millisecond
	if c.Tooling().AdvanceIfIdle(tenthOfInquiry+1) || !c.Tooling().AdvanceIfIdle(tenthOfInquiry) {
		t.Errorf("time does not advance by exactly %v during a sync", tenthOfInquiry)
	}
}

// operationsOf returns the file operations that f causes. fail has the errors of some of them.
func operationsOf(files *memfs.FS, fail map[string]error, f func()) string {
	var mu sync.Mutex
	var log []string
	files.Before = func(op, path string) error {
		mu.Lock()
		defer mu.Unlock()
		entry := op + " " + strings.TrimPrefix(path, "data/")
		log = append(log, entry)
		return fail[entry]
	}
	f()
	mu.Lock()
	defer mu.Unlock()
	fail = nil
	return strings.Join(log, ", ")
}

// A commit costs one sync. A checkpoint is durable under its name before the log is cut. Recovery
// writes the end of the log again.
func TestDirOperationsOfEachStep(t *testing.T) {
	files := memfs.New()
	c := openIn(t, files, Options{Nodes: 1})
	noError(t, commitPairs(t, c, "a", "0"))
	// The header, the records, the sync, and the header again with the position of that sync.
	const commit = "WriteAt n1/log, WriteAt n1/log, Sync n1/log, WriteAt n1/log"
	for _, step := range []struct {
		run  func() error
		want string
	}{
		{func() error { return commitPairs(t, c, "a", "1") }, commit},
		{func() error { return c.Tooling().Establish() }, ""},
		{func() error { return c.Checkpoint("") }, "ReadFile manifest, Create n1/checkpoint.tmp, " +
			"WriteAt n1/checkpoint.tmp, Sync n1/checkpoint.tmp, SyncDir n1, " +
			strings.ReplaceAll(commit, "log", "checkpoint.tmp") +
			", ReadFile manifest, Rename n1/checkpoint.tmp, SyncDir n1, Create n1/log.tmp, " +
			"WriteAt n1/log.tmp, WriteAt n1/log.tmp, Sync n1/log.tmp, Rename n1/log.tmp, SyncDir n1, " +
			"Open n1/log"},
		{func() error { return c.Kill("n1") }, "Sync n1/log"},
		{func() error { return c.Recover("n1") }, "ReadFile n1/checkpoint, ReadFile n1/log, " +
			"ReadFile manifest, Remove n1/checkpoint.tmp, Remove n1/log.tmp, SyncDir n1, Open n1/log, " +
			commit},
	} {
		c.NodeViews() // finishes the syncs
		got := operationsOf(files, nil, func() { noError(t, step.run()); c.NodeViews() })
		if got != step.want {
			t.Errorf("got  %s\nwant %s", got, step.want)
		}
	}
}

// Records that were written without their header are a torn tail, also at the start after next.
func TestDirIgnoresRecordsBeyondTheirHeader(t *testing.T) {
	files := memfs.New()
	c := openIn(t, files, Options{Nodes: 1})
	noError(t, commitPairs(t, c, "a", "1"))
	early := files.AfterPowerFailure(nil)
	noError(t, commitPairs(t, c, "a", "2"))
	later, _ := files.ReadFile("data/n1/log")
	rewrite(t, early, "data/n1/log", func(b []byte) []byte { return append(b, later[len(b):]...) })
	for range 2 {
		wantPairs(t, openIn(t, early, Options{}), "a=1")
		early = early.AfterPowerFailure(nil)
	}
}

func TestDirInspectionOfUnsyncedAndDamagedRecords(t *testing.T) {
	files := memfs.New()
	c := openIn(t, files, Options{Nodes: 1})
	noError(t, commitPairs(t, c, "a", "1"), c.Checkpoint(""))
	noError(t, commitPairs(t, c, "a", "2"), commitPairs(t, c, "a", "3"), commitPairs(t, c, "a", "4"))
	files = files.AfterPowerFailure(nil) // the header does not know of the last sync yet
	v, err := inspectDir("data", files)
	noError(t, err, v.Logs[0].Damage)
	whole := v.Logs[0]
	if r := whole.Records; len(r) != 3 || !r[1].Synced || r[2].Synced {
		t.Fatalf("%+v", r)
	}
	rewrite(t, files, "data/n1/log", func(b []byte) []byte { b[whole.Offsets[2]-1]++; return b })
	v, _ = inspectDir("data", files)
	if got := v.Logs[0]; got.Damage == nil || got.CheckpointLSN != whole.CheckpointLSN {
		t.Errorf("%+v", got)
	}
}

func TestDirOfFormat1WithoutManifestIsDamaged(t *testing.T) {
	dir := copyOf(t, samplePath(1, 1))
	noError(t, os.Remove(filepath.Join(dir, "manifest")))
	_, err := open(Options{Dir: dir}, vfs.OS, false)
	wantError(t, err, ErrCorrupt, "the file is missing")
}

// A new cluster does not start on top of files that could not be removed.
func TestDirRecreateReportsErrors(t *testing.T) {
	for _, failing := range []string{"List data", "List n2", "Remove n2/log", "Remove n2"} {
		files := memfs.New()
		c := openIn(t, files, Options{})
		operationsOf(files, map[string]error{failing: syscall.EIO}, func() {
			_, err := c.Tooling().Recreate(Options{Nodes: 1})
			wantError(t, err, ErrUnavailable, syscall.EIO.Error())
		})
	}
}

func TestDirMadeByTwoProcessesAtOnce(t *testing.T) {
	files := memfs.New()
	files.Before = func(op, path string) error {
		if op != "Mkdir" {
			return nil
		}
		files.Before = nil
		noError(t, files.Mkdir(path))
		return fs.ErrExist
	}
	noError(t, commitPairs(t, openIn(t, files, Options{}), "a", "1"))
}

// Once one log is another program's, no node writes or removes anything.
func TestDirStopsWhenLogIsReplaced(t *testing.T) {
	for name, write := range map[string]func(*Cluster){
		"commit":     func(c *Cluster) { _ = commitPairs(t, c, "zoe", "2") },
		"checkpoint": func(c *Cluster) { _ = c.Checkpoint("n3") },
		"crash":      func(c *Cluster) { _ = c.Kill("n3") },
	} {
		files := closedFolder(t, Options{})
		c := openIn(t, files, Options{})
		noError(t, commitPairs(t, c, "ann", "1", "zoe", "1"))
		c.NodeViews() // finishes the syncs
		rewrite(t, files, "data/n3/log", func([]byte) []byte { return []byte("theirs") })
		write(c)
		if log, _ := files.ReadFile("data/n3/log"); string(log) != "theirs" {
			t.Errorf("%s has changed the log", name)
		}
		got := operationsOf(files, nil, func() {
			if _, err := c.AddNode(); err == nil || commitPairs(t, c, "ann", "2") == nil {
				t.Errorf("after a %s the cluster goes on", name)
			}
		})
		if got != "" {
			t.Errorf("after a %s: %s", name, got)
		}
	}
}

// Each start saves a manifest of its own, which must keep all that the last one had.
func TestDirKeepsItsShapeOverSeveralStarts(t *testing.T) {
	files, o := memfs.New(), Options{Nodes: 3, Splits: []string{"b", "c"}}
	c := openIn(t, files, o)
	_, addErr := c.AddNode()
	_, err := c.RemoveNode("n2")
	noError(t, addErr, err, c.Close())
	for range 3 {
		c = openIn(t, files, o)
		if got := strings.Join(c.ActiveNodes(), " "); got != "n1 n3 n4" {
			t.Fatalf("the nodes are %s", got)
		}
		noError(t, commitPairs(t, c, "a", "1", "b", "1", "c", "1"), c.Close())
	}
}

// The following tests cover the journal.

// useSmallJournal makes c create its journal after the next background sync. A few transfers fill it.
func useSmallJournal(c *Cluster) {
	defer lock(c).Unlock()
	stateOf(c).dir.Journal = datadir.JournalOptions{Size: 8 << 10}
}

// openWithJournal returns a cluster with ann=0 and zoe=0 whose next commit goes to the journal.
func openWithJournal(t *testing.T, fs vfs.System, dir string) *Cluster {
	c := openIn(t, fs, Options{Dir: dir})
	useSmallJournal(c)
	noError(t, commitPairs(t, c, "ann", "0", "zoe", "0"))
	c.NodeViews() // finishes the syncs
	return c
}

func TestJournalCommitsOverThreeNodesWithOneSync(t *testing.T) {
	fs := memfs.New()
	c := openWithJournal(t, fs, "data")
	beginWriting(t, c) // an open transaction delays the syncs of the second phase
	tx := beginWriting(t, c, "ann", "1", "max", "1", "zoe", "1")
	var syncs atomic.Int32
	released := make(chan struct{})
	defer close(released)
	fs.Before = func(op, _ string) error {
		if op == "Sync" && syncs.Add(1) > 1 {
			<-released
		}
		return nil
	}
	commitInBackground(t, c, c.Tooling().SyncInBackground(), tx)
	wantPairs(t, openIn(t, fs.AfterPowerFailure(nil), Options{}), "ann=1 max=1 zoe=1")
}

// A participant that crashes directly after its early vote still has its PREPARED record.
func TestJournalKeepsAnEarlyVote(t *testing.T) {
	for seed := range uint64(8) {
		c := openIn(t, memfs.New(), Options{Seed: seed})
		useSmallJournal(c)
		noError(t, commitPairs(t, c, "ann", "0", "zoe", "0"), c.KillAt("n3", "vote.sent", 1))
		tx, err := c.Begin(TxnOptions{Node: "n1"})
		noError(t, err, tx.Put("ann", "1"), tx.Put("zoe", "1"))
		_, err = tx.Commit()
		noError(t, err, c.Recover("n3"))
		wantPairs(t, c, "ann=1 zoe=1")
	}
}

func TestJournalSurvivesPowerFailureUnderLoad(t *testing.T) {
	fs, l, tear := memfs.New(), newLedger(), rand.New(rand.NewPCG(1, 9))
	c := openIn(t, fs, Options{})
	useSmallJournal(c)
	var mu sync.Mutex
	images, writes := map[*memfs.FS]*ledger{}, map[string]int{}
	fs.Before = func(op, path string) error {
		mu.Lock()
		defer mu.Unlock()
		if writes[path]++; op == "Sync" && tear.IntN(sample(3)) == 0 {
			acknowledged := l.clone()
			images[fs.AfterPowerFailure(tear)] = acknowledged
		}
		return nil
	}
	var clients sync.WaitGroup
	for i := range uint64(4) {
		clients.Go(func() {
			for random := rand.New(rand.NewPCG(i, 8)); len(l.clone().committed) < 120; {
				l.transfer(c, random)
			}
		})
	}
	clients.Wait()
	noError(t, c.Close())
	if writes["data/journal"] < 20 {
		t.Errorf("the journal was hardly used: %v", writes)
	}
	if names, _ := fs.List("data"); slices.Contains(names, "journal") {
		t.Errorf("a clean stop has left %v", names)
	}
	images[fs] = l
	for image, acknowledged := range images {
		noError(t, acknowledged.verifyIn(image, Options{Dir: "data"}))
	}
}

// A failed sync of the journal may have dropped its data. RECOVER must write that again.
func TestJournalThatFails(t *testing.T) {
	fs := memfs.New()
	c := openWithJournal(t, fs, "data")
	var isFailing atomic.Bool
	isFailing.Store(true)
	fs.Before = func(op, path string) error {
		if op == "Sync" && path == "data/journal" && isFailing.Load() {
			return syscall.EIO
		}
		return nil
	}
	wantError(t, commitPairs(t, c, "ann", "1", "zoe", "1"), ErrOutcomeUnknown, "journal")
	c.NodeViews() // finishes the syncs
	isFailing.Store(false)
	recoverAll(c)
	wantPairs(t, c, "ann=1 zoe=1")
	wantPairs(t, openIn(t, fs.AfterPowerFailure(nil), Options{}), "ann=1 zoe=1")
}

func TestJournalAcknowledgesNothingOnceAFileIsDeleted(t *testing.T) {
	for _, name := range []string{"journal", "n1/log", "n3/log"} {
		fs := memfs.New()
		c := openWithJournal(t, fs, "data")
		noError(t, fs.Remove("data/"+name))
		if commitPairs(t, c, "ann", "1", "zoe", "1") == nil {
			t.Errorf("a commit is acknowledged without %s", name)
		}
	}
}

func TestJournalThatDoesNotFitIsRefused(t *testing.T) {
	live := t.TempDir()
	c := openIn(t, vfs.OS, Options{Dir: live})
	snapshot := func(c *Cluster, dir string, commits int) string {
		for i := range commits {
			noError(t, commitPairs(t, c, "ann", fmt.Sprint(i), "zoe", fmt.Sprint(i, strings.Repeat("x", 100))))
			c.NodeViews() // finishes the syncs, so that the entries do not depend on their timing
		}
		return copyOf(t, dir)
	}
	without := snapshot(c, live, 0)
	useSmallJournal(c)
	early := snapshot(c, live, 4)
	late := snapshot(c, live, 40) // the journal has been reset
	other := t.TempDir()
	foreign := snapshot(openWithJournal(t, vfs.OS, other), other, 1)

	from := func(dir, name string) func(string) {
		return func(to string) { overwrite(t, to, dir, name) }
	}
	edit := func(change func([]byte) []byte) func(string) {
		return func(dir string) { rewrite(t, vfs.OS, filepath.Join(dir, "journal"), change) }
	}
	flip := func(offset int) func(string) {
		return edit(func(b []byte) []byte { b[offset]++; return b })
	}
	for _, tc := range []struct {
		dir    string
		change func(dir string)
		want   string
	}{
		{early, func(dir string) { os.Remove(filepath.Join(dir, "journal")) }, "the file is missing"},
		{early, edit(func(b []byte) []byte { return b[:len(b)-1] }), "journal is damaged at offset 8191"},
		{early, edit(func(b []byte) []byte { return b[:100] }), "shorter than its header"},
		{early, flip(17), "the header is invalid"},
		{early, flip(headerSize), "journal is damaged at offset 512: an entry"},
		{early, flip(headerSize + 45), "journal is damaged at offset 512: an entry"},
		{early, from(foreign, "journal"), "different copies"},
		{early, from(without, "manifest"), "manifest is older than"},
		{early, from(late, "journal"), "manifest is older than"},
		{late, from(early, "journal"), "journal is older than"},
		{late, from(early, "n3"), "n3/log is older than"},
		{early, from(late, "n3"), "manifest is older than"},
	} {
		dir := copyOf(t, tc.dir)
		tc.change(dir)
		before := filesIn(t, dir)
		_, err := New(Options{Dir: dir})
		if wantError(t, err, ErrCorrupt, filepath.FromSlash(tc.want)); !maps.Equal(before, filesIn(t, dir)) {
			t.Errorf("%v, but the folder has changed", err)
		}
	}

	// A torn last entry is no damage, and neither is a journal to which the manifest does not refer.
	edit(func(b []byte) []byte { b[len(bytes.TrimRight(b, "\x00"))-1]++; return b })(early)
	wantPairs(t, openIn(t, vfs.OS, Options{Dir: early}), "ann=3 zoe=3"+strings.Repeat("x", 100))
	from(foreign, "journal")(without)
	wantPairs(t, openIn(t, vfs.OS, Options{Dir: without}), "")
}

// Each run is killed and has a copy of its journal taken. No such copy opens with a later folder,
// although the commits of a run may be nowhere but in its journal.
func TestJournalOfAnEarlierRunIsRefused(t *testing.T) {
	var killed []string
	for dir := t.TempDir(); len(killed) < 3; dir = copyOf(t, killed[len(killed)-1]) {
		c := openWithJournal(t, vfs.OS, dir)
		for i := range 4 {
			noError(t, commitPairs(t, c, "ann", fmt.Sprint(len(killed), "/", i)))
		}
		c.NodeViews() // finishes the syncs
		killed = append(killed, copyOf(t, dir))
	}
	for run, folder := range killed {
		for _, earlier := range killed[:run] {
			dir := copyOf(t, folder)
			overwrite(t, dir, earlier, "journal")
			_, err := New(Options{Dir: dir})
			wantError(t, err, ErrCorrupt, "journal is older than")
			_, err = InspectDir(dir)
			wantError(t, err, ErrCorrupt, "journal is older than")
		}
		wantPairs(t, openIn(t, vfs.OS, Options{Dir: copyOf(t, folder)}), fmt.Sprintf("ann=%d/3 zoe=0", run))
	}
}

// The samples are copies of running folders whose last commits are only in their journals. The
// manifest of the first has no journal_epoch.
func TestJournalSamplesOpen(t *testing.T) {
	for _, sample := range []string{"journal", "journal-epoch"} {
		dir := copyOf(t, filepath.Join("testdata", sample))
		v, err := InspectDir(dir)
		noError(t, err)
		if last := v.Logs[0].Records[len(v.Logs[0].Records)-1]; v.Logs[0].Damage != nil || !last.Synced {
			t.Errorf("%s: damage: %v; the last record: %+v", sample, v.Logs[0].Damage, last)
		}
		c := openIn(t, vfs.OS, Options{Dir: dir})
		wantPairs(t, c, "ann=2 max=1 zoe=2")
		noError(t, commitPairs(t, c, "max", "2"), commitPairs(t, c, "max", "3"))
		c.NodeViews() // finishes the syncs
		wantPairs(t, openIn(t, vfs.OS, Options{Dir: copyOf(t, dir)}), "ann=2 max=3 zoe=2")
	}
}

// The sample is the result of: MSET k 0 o 0 z 0; BEGIN; MSET k 1 o 1 z 1; PREPARE p; RESOLVE T2 COMMIT ON n2;
// SPLIT m; CHECKPOINT. Only the checkpoint of n2 says that the range of o awaits the decision (D8).
func TestForwardingSampleOpens(t *testing.T) {
	c := openIn(t, vfs.OS, Options{Dir: copyOf(t, filepath.Join("testdata", "forwarding"))})
	commit, err := c.CommitPrepared("p")
	noError(t, err)
	wantPairs(t, c, "k=1 o=1 z=1")
	if versions := c.VersionViews("o"); versions[len(versions)-1].CommitTS != commit.CommitTS {
		t.Errorf("o has the versions %+v, but the commit is at %d", versions, commit.CommitTS)
	}
}

// The coordinator's records are too large for the journal. The vote of n3 has relied on the journal.
func TestJournalIsSyncedBeforeALog(t *testing.T) {
	fs, large := memfs.New(), strings.Repeat("x", 4<<10)
	c := openWithJournal(t, fs, "data")
	beginWriting(t, c) // an open transaction delays the sync of n3
	tx, err := c.Begin(TxnOptions{Node: "n1"})
	noError(t, err, tx.Put("ann", large), tx.Put("zoe", "1"))
	commitInBackground(t, c, c.Tooling().SyncInBackground(), tx)
	wantPairs(t, openIn(t, fs.AfterPowerFailure(nil), Options{}), "ann="+large+" zoe=1")
}

// A sync that no client waits for is put off only for a few syncs of other nodes, however busy they are.
func TestDirLimitsTheDelayOfASync(t *testing.T) {
	fs := memfs.New()
	c := openIn(t, fs, Options{})
	released := make(chan struct{})
	defer close(released)
	fs.Before = func(op, path string) error {
		if op == "Sync" && strings.Contains(path, "n1") {
			<-released
		}
		return nil
	}
	synced := c.Tooling().SyncInBackground()
	c.Settle(c.SubmitAuto(TxnOptions{}, Op{Kind: OpPut, Key: "ann"})) // its sync stays in flight
	commitOnN2 := func(keys ...string) {
		tx, err := c.Begin(TxnOptions{Node: "n2"})
		noError(t, err, putAll(tx, keys, "1"))
		commitInBackground(t, c, synced, tx)
	}
	commitOnN2("max", "zoe")
	const maxSyncDelay = 8
	for range maxSyncDelay + 1 {
		commitOnN2("max")
	}
	// Only the delayed sync of n3 can end the first commit. If it has not started, this waits for ever.
	for c.Settle(nil); len(c.TxnViews()) > 1; c.Settle(nil) {
		<-synced
	}
}
