package engine

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"conclave/engine/internal/vfs"
	"conclave/engine/internal/vfs/memfs"
)

// These tests reach the checks of a data folder that come after its checksums, and its rarer
// errors.

func crc32c(b []byte) uint32 { return crc32.Checksum(b, crc32.MakeTable(crc32.Castagnoli)) }

// closedFolder returns a file system whose folder "data" has a cluster with two keys.
func closedFolder(t *testing.T, o Options) *memfs.FS {
	files := memfs.New()
	c := openIn(t, files, o)
	noError(t, commitPairs(t, c, "ann", "1", "zoe", "1"), c.Close())
	return files
}

// editManifest sets a field of the manifest, or with a prefix such as "1." of a range, to a value
// in JSON. The checksum stays valid.
func editManifest(t *testing.T, files *memfs.FS, field, value string) {
	rewrite(t, files, "data/manifest", func(b []byte) []byte {
		lines := bytes.Split(b, []byte("\n"))
		decoder, m := json.NewDecoder(bytes.NewReader(lines[1])), map[string]any{}
		decoder.UseNumber()
		noError(t, decoder.Decode(&m))
		if index, name, isRange := strings.Cut(field, "."); isRange {
			m["ranges"].([]any)[index[0]-'0'].(map[string]any)[name] = json.RawMessage(value)
		} else {
			m[field] = json.RawMessage(value)
		}
		body, err := json.Marshal(m)
		noError(t, err)
		b = fmt.Appendf(nil, "%s\n%s\n", lines[0], body)
		return fmt.Appendf(b, "crc32c %08x\n", crc32c(b))
	})
}

func TestDirRefusesInconsistentManifest(t *testing.T) {
	whole := closedFolder(t, Options{})
	const misfit = "the ranges do not fit the nodes"
	for _, edit := range [][3]string{
		{"added_nodes", "-1", misfit}, {"added_nodes", "97", misfit}, {"added_nodes", "96", "n4"},
		{"removed_nodes", "[1,2,3]", misfit}, {"removed_nodes", "[0]", misfit},
		{"removed_nodes", "[4]", misfit}, {"ranges", "[]", misfit}, {"next_range", "3", misfit},
		{"0.from", `"AA=="`, misfit}, {"1.from", `""`, misfit}, {"2.from", `"AA=="`, misfit},
		{"1.id", "0", misfit}, {"1.node", "0", misfit}, {"1.node", "4", misfit},
		{"1.voters", "[1,4]", misfit}, {"nodes", `"3"`, "unmarshal"}, {"run", `"x"`, "syntax"},
	} {
		files := whole.AfterPowerFailure(nil)
		editManifest(t, files, edit[0], edit[1])
		_, err := open(Options{Dir: "data"}, files, false)
		if !errors.Is(err, ErrCorrupt) || !strings.Contains(err.Error(), edit[2]) {
			t.Errorf("%s = %s: %v", edit[0], edit[1], err)
		}
	}
}

func TestDirRefusesMissingAndShortFiles(t *testing.T) {
	whole := closedFolder(t, Options{})
	refuses := func(want string, damage func(*memfs.FS)) {
		t.Helper()
		files := whole.AfterPowerFailure(nil)
		damage(files)
		for range 2 { // a refusal unlocks the folder
			_, err := open(Options{Dir: "data"}, files, false)
			wantError(t, err, ErrCorrupt, want)
		}
	}
	edit := func(path string, change func([]byte) []byte) func(*memfs.FS) {
		return func(files *memfs.FS) { rewrite(t, files, path, change) }
	}
	cut := func(n int) func([]byte) []byte { return func(b []byte) []byte { return b[:n] } }
	for _, path := range []string{"data/manifest", "data/n2/log", "data/n2/checkpoint"} {
		refuses("at offset 0: the file is missing", func(files *memfs.FS) { files.Remove(path) })
	}
	refuses("at offset 0: the file is too short", edit("data/manifest", cut(40)))
	refuses("the CRC does not match", edit("data/manifest", func(b []byte) []byte { return append(b, '\n') }))
	for _, n := range []int{0, 31, headerSize - 1} {
		refuses("shorter than its header", edit("data/n2/log", cut(n)))
	}
	refuses("shorter than its header",
		edit("data/n2/log", func([]byte) []byte { return []byte("conclave") }))
	refuses("ends before its last sync", edit("data/n1/log", cut(headerSize)))
	refuses("belongs to n1", edit("data/n2/log", func([]byte) []byte {
		b, _ := whole.ReadFile("data/n1/log")
		return b
	}))
	// The positions start, synced and written must ascend from 0.
	for _, field := range [][2]int64{{12, -1}, {12, 1 << 40}, {20, 1 << 40}} {
		refuses("at offset 0: the header is invalid", edit("data/n1/log", func(b []byte) []byte {
			binary.LittleEndian.PutUint64(b[field[0]:], uint64(field[1]))
			binary.LittleEndian.PutUint32(b[headerSize-4:], crc32c(b[:headerSize-4]))
			return b
		}))
	}
}

// A file that cannot be read is not damaged, and a folder that cannot be listed is not empty.
func TestDirReportsErrorsOfReading(t *testing.T) {
	whole := closedFolder(t, Options{})
	for _, failing := range []string{"Lock data", "List data", "ReadFile data/manifest",
		"ReadFile data/n2/log", "Remove data/n2/log.tmp", "SyncDir data/n2"} {
		files := whole.AfterPowerFailure(nil)
		files.Before = func(op, path string) error {
			return map[string]error{failing: syscall.EIO}[op+" "+path]
		}
		_, err := open(Options{Dir: "data"}, files, false)
		if !errors.Is(err, ErrUnavailable) || !errors.Is(err, syscall.EIO) {
			t.Errorf("%s: %v", failing, err)
		}
		files.Before = nil
		wantPairs(t, openIn(t, files, Options{}), "ann=1 zoe=1")
	}
}

// Whichever operation fails while a folder is created, the caller learns of it, and can try again.
func TestDirCreationReportsEachError(t *testing.T) {
	o := Options{Dir: "a/data", Nodes: 2}
	for failing := int64(1); ; failing++ {
		files, failed := memfs.New(), ""
		var ops atomic.Int64
		files.Before = func(op, path string) error {
			if op == "List" || op == "ReadFile" || ops.Add(1) != failing {
				return nil
			}
			failed = op + " " + path
			return syscall.EIO
		}
		c, err := open(o, files, false)
		if failed == "" {
			ops.Store(failing)
			noError(t, err, commitPairs(t, c, "a", "1"))
			wantPairs(t, openIn(t, files.AfterPowerFailure(nil), o), "a=1")
			break
		}
		if !errors.Is(err, syscall.EIO) {
			t.Fatalf("%s: %v", failed, err)
		}
		files.Before = nil
		wantPairs(t, openIn(t, files, o), "")
	}
}

// A folder that the user has just made is synced in its parent, unless that is unreadable.
func TestDirMadeByUser(t *testing.T) {
	files := memfs.New()
	noError(t, files.Mkdir("data"), commitPairs(t, openIn(t, files, Options{}), "a", "1"))
	wantPairs(t, openIn(t, files.AfterPowerFailure(nil), Options{}), "a=1")

	files = memfs.New()
	noError(t, files.Mkdir("data"), files.Mkdir("data/lost+found"))
	files.Before = func(op, path string) error {
		return map[string]error{"SyncDir .": fs.ErrPermission}[op+" "+path]
	}
	noError(t, commitPairs(t, openIn(t, files, Options{}), "a", "1"))
	if names, _ := files.List("data"); !slices.Contains(names, "lost+found") {
		t.Errorf("the folder has %v", names)
	}
}

// What an earlier process has left in temporary files, or for a node that it did not add, is
// removed.
func TestDirRemovesLeftovers(t *testing.T) {
	files := closedFolder(t, Options{})
	noError(t, files.Mkdir("data/n4"))
	leftovers := []string{"data/n1/log.tmp", "data/n1/checkpoint.tmp", "data/n4/old"}
	for _, path := range leftovers {
		_, err := files.Create(path)
		noError(t, err)
	}
	_, err := openIn(t, files, Options{}).AddNode()
	noError(t, err)
	for _, path := range leftovers {
		if _, err := files.ReadFile(path); err == nil {
			t.Errorf("%s is left", path)
		}
	}
}

func TestDirInspectionGivesSizesAndOffsets(t *testing.T) {
	files := closedFolder(t, Options{Nodes: 1})
	c := openIn(t, files, Options{})
	noError(t, c.Checkpoint(""), commitPairs(t, c, "a", "1"), c.Close())
	v, err := inspectDir("data", files)
	noError(t, err)
	report := v.Logs[0]
	log, _ := files.ReadFile("data/n1/log")
	if report.Bytes != int64(len(log)) || report.Offsets[0] != headerSize ||
		report.CheckpointLSN+1 != report.Records[0].LSN || report.TornTail != "" {
		t.Errorf("%+v", report)
	}
	c = openIn(t, files, Options{})
	noError(t, c.Checkpoint(""), c.Close())
	if v, _ := inspectDir("data", files); v.Logs[0].CheckpointLSN <= report.CheckpointLSN {
		t.Errorf("with an empty log: %+v", v.Logs[0])
	}
}

// Each start ends in a power failure, every other one during recovery. Transactions stay whole.
func TestDirSurvivesRepeatedRestarts(t *testing.T) {
	random := rand.New(rand.NewPCG(8, 8))
	files := closedFolder(t, Options{})
	for round := range 40 {
		var images []*memfs.FS
		var mu sync.Mutex // the nodes recover concurrently
		current := files
		current.Before = func(string, string) error {
			mu.Lock()
			defer mu.Unlock()
			images = append(images, current.AfterPowerFailure(random))
			return nil
		}
		c := openIn(t, current, Options{})
		mu.Lock()
		duringStart := len(images)
		mu.Unlock()
		value := fmt.Sprint(round)
		noError(t, commitPairs(t, c, "ann", value, "zoe", value), c.Close())
		files = images[random.IntN(len(images))]
		if round%2 == 0 {
			files = images[random.IntN(duringStart)]
		}
		c = openIn(t, files.AfterPowerFailure(nil), Options{})
		tx := beginWriting(t, c)
		ann, _, err := tx.Get("ann")
		noError(t, err, tx.Rollback())
		wantPairs(t, c, "ann="+ann+" zoe="+ann)
	}
}

// openFiles counts the open files of a folder, and fails a test that renames or removes one, which
// Windows does not allow.
type openFiles struct {
	vfs.Root
	t        *testing.T
	mu       sync.Mutex
	count    map[string]int
	closeErr error // what closing a temporary file returns
}

type countedSystem struct {
	*memfs.FS
	open *openFiles
}

type countedFile struct {
	vfs.File
	open *openFiles
	path string
}

func (s countedSystem) Lock(dir string, shared bool) (root vfs.Root, err error) {
	s.open.Root, err = s.FS.Lock(dir, shared)
	return s.open, err
}

func (o *openFiles) add(path string, n int) int {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.count[path] += n
	return o.count[path]
}

func (o *openFiles) opened(path string, f vfs.File, err error) (vfs.File, error) {
	if err != nil {
		return nil, err
	}
	o.wantClosed(path)
	o.add(path, 1)
	return countedFile{f, o, path}, nil
}

func (o *openFiles) wantClosed(paths ...string) {
	for _, path := range paths {
		if n := o.add(path, 0); n != 0 {
			o.t.Errorf("%s is open %d times", path, n)
		}
	}
}

func (o *openFiles) Open(path string) (vfs.File, error) {
	f, err := o.Root.Open(path)
	return o.opened(path, f, err)
}

func (o *openFiles) Create(path string) (vfs.File, error) {
	f, err := o.Root.Create(path)
	return o.opened(path, f, err)
}

func (o *openFiles) Rename(from, to string) error {
	o.wantClosed(from, to)
	return o.Root.Rename(from, to)
}

func (o *openFiles) Remove(path string) error {
	o.wantClosed(path)
	return o.Root.Remove(path)
}

func (f countedFile) Close() error {
	f.open.add(f.path, -1)
	if strings.HasSuffix(f.path, ".tmp") && f.open.closeErr != nil {
		return f.open.closeErr
	}
	return f.File.Close()
}

func TestCloseIsNotReportedAsACrash(t *testing.T) {
	c := openIn(t, memfs.New(), Options{})
	holder := beginWriting(t, c)
	noError(t, holder.Lock("zoe"))
	locking := beginWriting(t, c).Submit(Op{Kind: OpLock, Key: "zoe"})
	committing := beginWriting(t, c, "ann", "1", "zoe", "1").Submit(Op{Kind: OpCommit})
	c.Settle(nil)
	noError(t, c.Close())
	_, errOfBegin := c.Begin(TxnOptions{Node: "n2"})
	for name, test := range map[string]struct{ got, want error }{
		"waiting lock":    {locking.Result().Err, ErrUnavailable},
		"waiting commit":  {committing.Result().Err, ErrOutcomeUnknown},
		"later call":      {holder.Lock("ann"), ErrUnavailable},
		"begin on a node": {errOfBegin, ErrNodeDown},
	} {
		if !errors.Is(test.got, test.want) || !strings.Contains(test.got.Error(), " closed") {
			t.Errorf("%s: got %v, want %v because the cluster is closed", name, test.got, test.want)
		}
	}
}

func TestDirClosesItsFiles(t *testing.T) {
	counts := &openFiles{t: t, count: map[string]int{}}
	files := countedSystem{memfs.New(), counts}
	c, err := openIn(t, files, Options{}).Tooling().Recreate(Options{Nodes: 4})
	noError(t, err)
	for range 2 {
		noError(t, commitPairs(t, c, "ann", "1", "zoe", "1"), c.Checkpoint(""), c.Checkpoint(""))
		noError(t, c.Kill("n1"))
		counts.wantClosed(filepath.Join("n1", "log"))
		noError(t, c.Recover("n1"))
	}
	_, err = c.RemoveNode("n2")
	noError(t, err)
	counts.wantClosed(filepath.Join("n2", "log"))
	if manifest, _ := files.ReadFile("data/manifest"); strings.Count(string(manifest), `"position"`) != 3 {
		t.Errorf("the manifest must list the logs of the remaining nodes: %s", manifest)
	}
	noError(t, c.Close(), openIn(t, files, Options{}).Close(), c.backup("copy", files))
	for path := range counts.count {
		counts.wantClosed(path)
	}
}

// The manifest's positions still belong to their logs when a node before them has been removed.
func TestDirRefusesOlderLogAfterRemovedNode(t *testing.T) {
	files := memfs.New()
	c := openIn(t, files, Options{})
	_, err := c.RemoveNode("n1")
	noError(t, err)
	early := files.AfterPowerFailure(nil)
	noError(t, commitPairs(t, c, "ann", "1", "max", "1", "zoe", "1"), c.Close())
	for _, path := range []string{"data/n2/log", "data/n3/log"} {
		mixed := files.AfterPowerFailure(nil)
		old, _ := early.ReadFile(path)
		rewrite(t, mixed, path, func([]byte) []byte { return old })
		_, err = open(Options{Dir: "data"}, mixed, false)
		wantError(t, err, ErrCorrupt, filepath.FromSlash(path)+" is older")
	}
}

// Once the manifest is not this cluster's, it writes nothing more, even if that is undone.
func TestDirStopsWhenManifestIsReplaced(t *testing.T) {
	for _, isDeleted := range []bool{false, true} {
		files := memfs.New()
		c := openIn(t, files, Options{Nodes: 1})
		ours, _ := files.ReadFile("data/manifest")
		if editManifest(t, files, "generation", "99"); isDeleted {
			noError(t, files.Remove("data/manifest"))
		}
		_, err := c.AddNode()
		wantError(t, err, ErrUnavailable, "deleted or replaced")
		_, err = files.Create("data/manifest")
		noError(t, err)
		rewrite(t, files, "data/manifest", func([]byte) []byte { return ours })
		before, _ := files.ReadFile("data/n1/log")
		err = commitPairs(t, c, "a", "1")
		if after, _ := files.ReadFile("data/n1/log"); err == nil || !bytes.Equal(before, after) {
			t.Errorf("the commit returns %v, and the log has grown by %d", err,
				len(after)-len(before))
		}
	}
}

// A folder counts as empty until its initialization has ended.
func TestDirIsProvisionalUntilEstablished(t *testing.T) {
	dir := t.TempDir()
	c, err := NewProvisional(Options{Dir: dir, Nodes: 1})
	noError(t, err)
	defer c.Close()
	noError(t, commitPairs(t, c, "a", "1"))
	wantPairs(t, openIn(t, vfs.OS, Options{Dir: copyOf(t, dir)}), "")
	noError(t, c.Tooling().Establish())
	wantPairs(t, openIn(t, vfs.OS, Options{Dir: copyOf(t, dir)}), "a=1")
}

// A node is not added unless its folder and the manifest are durable.
func TestDirAddNodeReportsErrors(t *testing.T) {
	for _, failing := range []string{"Mkdir data/n2", "SyncDir data", "Create data/manifest.tmp"} {
		files := memfs.New()
		c := openIn(t, files, Options{Nodes: 1})
		var hasFailed atomic.Bool
		files.Before = func(op, path string) error {
			if op+" "+path == failing && !hasFailed.Swap(true) {
				return syscall.EIO
			}
			return nil
		}
		_, err := c.AddNode()
		wantError(t, err, ErrUnavailable, syscall.EIO.Error())
		nodes := openIn(t, files.AfterPowerFailure(nil), Options{}).NodeNames()
		if len(nodes) != 1 {
			t.Errorf("%s: the folder has %v", failing, nodes)
		}
	}
}
