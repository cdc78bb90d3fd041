package engine

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	iofs "io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"conclave/engine/internal/datadir"
	"conclave/engine/internal/vfs"
	"conclave/engine/internal/vfs/memfs"
	"conclave/util/osfile/livecopy"
)

// The following tests copy, move, mix, delete and back up data folders.

func copyOf(t *testing.T, dir string) string {
	to := t.TempDir()
	noError(t, livecopy.Folder(to, dir))
	return to
}

// overwrite copies the files under name from one folder to another, in place, as cp does.
func overwrite(t *testing.T, to, from, name string) {
	for path, contents := range filesIn(t, filepath.Join(from, name)) {
		if info, _ := os.Stat(path); !info.IsDir() {
			noError(t, os.WriteFile(to+strings.TrimPrefix(path, from), []byte(contents), 0o600))
		}
	}
}

// runIn opens a folder, commits the pairs and closes it. It returns the folder.
func runIn(t *testing.T, dir string, pairs ...string) string {
	c := openIn(t, vfs.OS, Options{Dir: dir})
	noError(t, commitPairs(t, c, pairs...), c.Close())
	return dir
}

func TestDirRefusesFilesThatDoNotBelongTogether(t *testing.T) {
	old := runIn(t, t.TempDir(), "ann", "5", "zoe", "5")
	current := runIn(t, copyOf(t, old), "ann", "4", "zoe", "6")
	sibling := runIn(t, copyOf(t, old), "ann", "3", "zoe", "7") // its logs have the same lengths
	foreign := runIn(t, t.TempDir(), "ann", "5", "zoe", "5")

	// Copies from one run, which have the same manifest.
	live := copyOf(t, old)
	c := openIn(t, vfs.OS, Options{Dir: live})
	early := copyOf(t, live)
	noError(t, commitPairs(t, c, "ann", "4", "zoe", "6"))
	c.NodeViews() // finishes the syncs
	late := copyOf(t, live)

	provisional := t.TempDir()
	c, err := NewProvisional(Options{Dir: provisional})
	noError(t, err)
	unfinished := copyOf(t, provisional)
	noError(t, c.Tooling().Establish(), commitPairs(t, c, "ann", "1"), c.Close())

	upgraded := runIn(t, copyOf(t, samplePath(1, 1)), "new", "1")
	for _, tc := range []struct{ into, from, name, want string }{
		{current, old, "manifest", "manifest is older than"},
		{current, old, "n3", "n3/log is older than"},
		{current, old, "n2/log", "n2/log is older than"},
		{old, current, "n3", "manifest is older than"},
		{current, foreign, "n3", "n3/checkpoint and"},
		{current, foreign, "n3/log", "different clusters"},
		{current, foreign, "manifest", "different clusters"},
		{current, sibling, "n3", "different copies"},
		{current, sibling, "manifest", "different copies"},
		{late, early, "n3", "n3/log is older than"},
		{late, early, "n1", "n1/log is older than"},
		{early, late, "n1", "n3/log is older than"},
		{provisional, unfinished, "manifest", "manifest is older than"},
		{upgraded, samplePath(1, 1), "manifest", "manifest is older than"},
		{upgraded, samplePath(1, 1), "n2", "n2/checkpoint is older than"},
	} {
		dir := copyOf(t, tc.into)
		overwrite(t, dir, tc.from, tc.name)
		before := filesIn(t, dir)
		_, err := New(Options{Dir: dir})
		wantError(t, err, ErrCorrupt, filepath.FromSlash(tc.want))
		v, inspected := InspectDir(dir)
		for _, log := range v.Logs {
			inspected = errors.Join(inspected, log.Damage)
		}
		wantError(t, inspected, ErrCorrupt, err.Error())
		if !maps.Equal(before, filesIn(t, dir)) {
			t.Errorf("%v, but the folder has changed", err)
		}
	}
}

// cp -r of a running cluster reads each file at another moment, and a header before the rest. Such
// a copy must be refused, or else hold only whole transactions.
func TestDirCopiedWhileRunningIsRefusedOrWhole(t *testing.T) {
	for _, replicas := range []int{1, 3} {
		fs, random, o := memfs.New(), rand.New(rand.NewPCG(5, 5)), Options{Dir: "data", Replicas: replicas}
		c := openIn(t, fs, o)
		var mu sync.Mutex
		var moments []*memfs.FS
		fs.Before = func(op, _ string) error {
			mu.Lock()
			defer mu.Unlock()
			if op == "Sync" {
				moments = append(moments, fs.AfterPowerFailure(nil))
			}
			return nil
		}
		for l := newLedger(); len(l.committed) < 12; {
			l.transfer(c, random)
		}
		noError(t, c.Close())
		opened := 0
		const copies = 100
		for i := range copies {
			first := random.IntN(len(moments) - 8)
			spread := 3 // the moments over which the copy starts its files
			if i%4 == 0 {
				spread = len(moments) - 5 - first
			}
			copied := moments[first].AfterPowerFailure(nil)
			for _, path := range []string{"data/n1/log", "data/n2/log", "data/n3/log"} {
				at := first + random.IntN(spread)
				header, _ := moments[at].ReadFile(path)
				rest, _ := moments[at+random.IntN(6)].ReadFile(path)
				rewrite(t, copied, path, func([]byte) []byte {
					return slices.Concat(header[:headerSize], rest[headerSize:])
				})
			}
			c, err := open(o, copied, false)
			if err != nil {
				wantError(t, err, ErrCorrupt, "is older than")
				continue
			}
			opened++
			noError(t, newLedger().verify(c), c.Close())
		}
		if opened == 0 || opened == copies {
			t.Errorf("%d replicas: %d of %d copies were opened", replicas, opened, copies)
		}
	}
}

func TestDirThatIsMovedOrReplaced(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("open files cannot be moved or deleted")
	}
	restored := runIn(t, t.TempDir(), "new", "1", "zoo", "2")
	for name, replace := range map[string]func(dir string) error{
		"moved":   func(dir string) error { return os.Rename(dir, dir+".old") },
		"deleted": os.RemoveAll,
		"emptied": func(dir string) (err error) {
			for _, name := range []string{"manifest", "n1", "n2", "n3"} {
				err = errors.Join(err, os.RemoveAll(filepath.Join(dir, name)))
			}
			return err
		},
		"overwritten": nil,
	} {
		for _, commits := range []bool{false, true} {
			dir := filepath.Join(t.TempDir(), "db")
			c := openIn(t, vfs.OS, Options{Dir: dir})
			noError(t, commitPairs(t, c, "ann", "1"), c.Checkpoint(""))
			if replace == nil {
				overwrite(t, dir, restored, ".")
			} else {
				noError(t, replace(dir), os.CopyFS(dir, os.DirFS(restored)))
			}
			before := filesIn(t, dir)
			if commits {
				err := commitPairs(t, c, "ann", "2")
				if (err == nil) != (name == "moved") {
					t.Errorf("%s: the commit returns %v", name, err)
				}
				c.Recover("n1")
				c.Checkpoint("")
			}
			if err := c.Close(); (err == nil) != (name == "moved") {
				t.Errorf("%s: Close returns %v", name, err)
			}
			if !maps.Equal(before, filesIn(t, dir)) {
				t.Errorf("%s: the old cluster has changed the new folder", name)
			}
			if name == "moved" && commits {
				wantPairs(t, openIn(t, vfs.OS, Options{Dir: dir + ".old"}), "ann=2")
			}
		}
	}
}

func TestDirDeletedDuringSyncAcknowledgesNothing(t *testing.T) {
	fs := memfs.New()
	c := openIn(t, fs, Options{Nodes: 1})
	fs.Before = func(op, path string) error {
		if op == "Sync" {
			fs.Remove(path)
		}
		return nil
	}
	wantError(t, commitPairs(t, c, "a", "1"), ErrOutcomeUnknown, "deleted")
}

func TestDirRecoverRefusesOlderLog(t *testing.T) {
	fs := memfs.New()
	c := openIn(t, fs, Options{Nodes: 1})
	old, _ := fs.ReadFile("data/n1/log")
	noError(t, commitPairs(t, c, "a", "1"), c.Kill("n1"))
	rewrite(t, fs, "data/n1/log", func([]byte) []byte { return old })
	wantError(t, c.Recover("n1"), ErrCorrupt, "log is older")
}

func TestDirIsPrivate(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "db")
	c := openIn(t, vfs.OS, Options{Dir: dir})
	noError(t, c.Checkpoint(""), c.Backup(filepath.Join(dir, "backup")))
	for path := range filesIn(t, dir) {
		if info, _ := os.Stat(path); info.Mode()&0o077 != 0 && runtime.GOOS != "windows" {
			t.Errorf("%s has mode %v", path, info.Mode())
		}
	}
}

func TestDirRemovesTemporaryFilesAfterFailure(t *testing.T) {
	for _, failing := range []string{"n1/checkpoint.tmp", "n1/log.tmp", "manifest.tmp"} {
		fs := memfs.New()
		c := openIn(t, fs, Options{Nodes: 1})
		noError(t, commitPairs(t, c, "a", "1"))
		fs.Before = func(op, path string) error {
			return map[string]error{"Sync data/" + failing: syscall.ENOSPC}[op+" "+path]
		}
		c.Checkpoint("")
		wantError(t, c.Close(), syscall.ENOSPC, failing)
		if _, err := fs.ReadFile("data/" + failing); err == nil {
			t.Errorf("%s is left", failing)
		}
	}
}

// The following tests cover the formats of other versions, and changes of the cluster's shape.

// Each folder in testdata/formatN was written by the first version with that format, as writeSample
// does, and copied while its cluster ran. They must never be written again: every later release has
// to open them.

// writeSample leaves most types of record in the logs, and most kinds of state in the checkpoints.
func writeSample(t *testing.T, to string, replicas int) {
	dir := t.TempDir()
	c := openIn(t, vfs.OS, Options{Dir: dir, Nodes: 4, Replicas: replicas, KeepVersions: true})
	noError(t, commitPairs(t, c, "ann", "1", "gone", "1", "zoe", "1"), c.Split("c", ""),
		beginWriting(t, c, "ann", "2", "kim", "2").Prepare("in-checkpoint"), c.Checkpoint(""))
	tx := beginWriting(t, c)
	noError(t, tx.Delete("gone"))
	_, err := tx.Commit()
	noError(t, err, c.Split("zz", map[int]string{1: "n1"}[replicas]), c.MoveReplica("cat", "n1", "n4"))
	if replicas == 1 {
		noError(t, c.SetSettings(Settings{Protocol: ThreePhase}))
	}
	noError(t, commitPairs(t, c, "cat", "3", "zzz", "3"),
		beginWriting(t, c, "bob", "4", "sue", "4").Prepare("in-log"),
		beginWriting(t, c, "bea", "5").Prepare("rolled-back"), c.RollbackPrepared("rolled-back"),
		c.SetSettings(Settings{}), c.KillAt("n1", "decision.logged", 1))
	wantError(t, commitPairs(t, c, "max", "6", "tom", "6"), ErrOutcomeUnknown, "")
	c.NodeViews() // finishes the syncs
	noError(t, livecopy.Folder(to, dir))
}

// samplePairs is the data of a sample after commitSample.
const samplePairs = "ann=2 bob=4 cat=3 kim=2 max=6 sue=4 tom=6 zoe=1 zzz=3"

func commitSample(t *testing.T, c *Cluster) {
	for _, name := range []string{"in-checkpoint", "in-log"} {
		_, err := c.CommitPrepared(name)
		noError(t, err)
	}
	wantPairs(t, c, samplePairs)
}

func checkSample(t *testing.T, dir string) {
	v, err := InspectDir(dir)
	noError(t, err)
	for _, log := range v.Logs {
		noError(t, log.Damage)
	}
	c := openIn(t, vfs.OS, Options{Dir: dir, Nodes: 4, KeepVersions: true})
	commitSample(t, c)
	if ranges, versions := c.RangeViews(), c.VersionViews("gone"); len(ranges) != 6 || len(versions) != 2 {
		t.Errorf("ranges %v, versions %v", ranges, versions)
	}
	noError(t, c.CheckReplicas(), c.Close())
}

func samplePath(format, replicas int) string {
	return filepath.Join("testdata", fmt.Sprint("format", format), fmt.Sprint("replicas", replicas))
}

func TestDirOpensEveryFormat(t *testing.T) {
	for _, replicas := range []int{1, 3} {
		fresh := t.TempDir()
		writeSample(t, fresh, replicas)
		checkSample(t, fresh)
		for format := 1; format <= datadir.Format; format++ {
			copied := copyOf(t, samplePath(format, replicas))
			before, err := InspectDir(copied)
			checkSample(t, copied)
			after, err2 := InspectDir(copied)
			noError(t, err, err2, after.Logs[0].Damage)
			if before.Format != format || after.Format != datadir.Format {
				t.Errorf("format %d is reported as %d, and then as %d", format, before.Format, after.Format)
			}
			wantPairs(t, openIn(t, vfs.OS, Options{Dir: copied}), samplePairs)
		}
	}
}

// The first start upgrades a folder of format 1. It may be interrupted before any file operation.
func TestDirUpgradeSurvivesPowerFailure(t *testing.T) {
	fs, sample, random := memfs.New(), os.DirFS(samplePath(1, 1)), rand.New(rand.NewPCG(1, 1))
	noError(t, iofs.WalkDir(sample, ".", func(name string, e iofs.DirEntry, err error) error {
		to := path.Join("data", name)
		if noError(t, err); e.IsDir() {
			return errors.Join(fs.Mkdir(to), fs.SyncDir(path.Dir(to)))
		}
		b, err := iofs.ReadFile(sample, name)
		f, _ := fs.Create(to)
		f.WriteAt(b, 0)
		return errors.Join(err, f.Sync(), fs.SyncDir(path.Dir(to)))
	}))
	var mu sync.Mutex
	var images []*memfs.FS
	fs.Before = func(string, string) error {
		mu.Lock()
		defer mu.Unlock()
		images = append(images, fs.AfterPowerFailure(random))
		return nil
	}
	noError(t, openIn(t, fs, Options{}).Close())
	for _, image := range images {
		c := openIn(t, image, Options{})
		commitSample(t, c)
		noError(t, c.Close())
		for _, path := range []string{"data/n4/log", "data/n4/checkpoint"} {
			if b, _ := image.ReadFile(path); string(b[:8]) != "conclav2" {
				t.Fatalf("%s starts with %q", path, b[:8])
			}
		}
		wantPairs(t, openIn(t, image, Options{}), samplePairs)
	}
}

func checksum(parts ...[]byte) uint32 {
	return crc32.Checksum(slices.Concat(parts...), crc32.MakeTable(crc32.Castagnoli))
}

// withUnknownType changes the type of a log's first record, and keeps its CRC valid (rule W1).
func withUnknownType(log []byte) []byte {
	frame := log[headerSize:]
	length, crc := frame[:4], frame[4:8]
	body := frame[8:][:binary.LittleEndian.Uint32(length)]
	body[8] = 200 // the type follows the LSN
	binary.LittleEndian.PutUint32(crc, checksum(length, body))
	return log
}

// withUnknownField appends a byte to a checkpoint's payload, and keeps its trailer valid.
func withUnknownField(file []byte) []byte {
	trailer := len(file) - 12
	length := binary.LittleEndian.Uint64(file[trailer:])
	file = binary.LittleEndian.AppendUint64(append(file[:trailer], 1), length+1)
	return binary.LittleEndian.AppendUint32(file, checksum(file[headerSize:]))
}

func TestDirOfNewerVersionIsNotCalledDamaged(t *testing.T) {
	edits := map[string]func([]byte) []byte{"log": withUnknownType, "checkpoint": withUnknownField}
	for name, edit := range edits {
		dir := t.TempDir()
		c := openIn(t, vfs.OS, Options{Dir: dir})
		noError(t, commitPairs(t, c, "ann", "1", "zoe", "2"), c.Close())
		path := filepath.Join(dir, "n3", name)
		rewrite(t, vfs.OS, path, edit)
		before := filesIn(t, dir)

		_, err := New(Options{Dir: dir})
		wantError(t, err, ErrUnsupported, "a newer version of conclave wrote "+path)
		if name == "log" {
			_, inspected := InspectDir(dir)
			wantError(t, inspected, ErrUnsupported, err.Error())
		}
		if !maps.Equal(before, filesIn(t, dir)) {
			t.Errorf("the folder with a newer %s has changed", name)
		}
	}
}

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
	c, err := open(o, fs, false)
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
