package datadir

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"conclave/engine/internal/base"
	"conclave/engine/internal/node"
	"conclave/engine/internal/sim"
	"conclave/engine/internal/vfs/memfs"
	"conclave/engine/internal/wal"
)

// Each file operation of a busy folder fails in turn, while other callers wait for the same sync or
// run their own. Whenever a caller is told afterwards that its record is durable, the folder is
// reopened as a power failure would leave it, and must have every record that was acknowledged.
func TestCallersAfterEachFailingOperation(t *testing.T) {
	t.Run("once", func(t *testing.T) { failEachOperation(t, false) })
	t.Run("for several rounds", func(t *testing.T) { failEachOperation(t, true) })
}

func failEachOperation(t *testing.T, keepsFailing bool) {
	failed := map[string]bool{}
	for first, isReached := 1, true; isReached && !t.Failed(); first++ {
		synctest.Test(t, func(t *testing.T) {
			ops := &opScheduler{firstFailure: first, keepsFailing: keepsFailing}
			ops.run(newBusyFolder(t, ops).runRounds)
			failed[ops.failedOp] = true
			isReached = ops.failedOp != ""
		})
	}
	for file := range strings.FieldsSeq("journal journal.tmp manifest.tmp n1/log n2/log.tmp n2/checkpoint.tmp") {
		for _, op := range []string{"WriteAt", "Sync"} {
			if name := "db/" + file + " " + op; !failed[name] && !t.Failed() {
				t.Errorf("%s has never failed", name)
			}
		}
	}
}

// opScheduler runs the file operations of concurrent goroutines one at a time, in a fixed order, and
// fails some of them. An operation starts only when all other goroutines are blocked, so every
// caller that can wait for it does.
type opScheduler struct {
	firstFailure int  // the first operation has the number 1
	keepsFailing bool // the same method of the same file fails again, until this is cleared

	numOps   int
	failedOp string // the path and the method of the first operation that has failed, or ""

	mu      sync.Mutex
	waiting []waitingOp
}

type waitingOp struct {
	name   string
	result chan error
}

// await is a memfs.FS.Before. With empty arguments, it only lets the other goroutines run until they
// block.
func (s *opScheduler) await(op, path string) error {
	w := waitingOp{strings.TrimSpace(path + " " + op), make(chan error)}
	s.mu.Lock()
	s.waiting = append(s.waiting, w)
	s.mu.Unlock()
	return <-w.result
}

// run calls fn, and schedules operations until none is left.
func (s *opScheduler) run(fn func()) {
	go fn()
	for synctest.Wait(); len(s.waiting) > 0; synctest.Wait() {
		slices.SortFunc(s.waiting, func(a, b waitingOp) int { return cmp.Compare(a.name, b.name) })
		next := s.waiting[0]
		s.waiting = s.waiting[1:]
		next.result <- s.resultOf(next.name)
	}
}

func (s *opScheduler) resultOf(name string) error {
	if name == "" {
		return nil
	}
	s.numOps++
	if s.numOps == s.firstFailure {
		s.failedOp = name
		return errInjected
	}
	if s.keepsFailing && name == s.failedOp {
		return errInjected
	}
	return nil
}

// busyFolder uses a folder of three nodes as package node does.
type busyFolder struct {
	*Dir
	t       *testing.T
	fs      *memfs.FS
	ops     *opScheduler
	meta    *node.Metadata
	nodes   []*busyNode
	lastTxn base.TxnID

	recoveryErr error // of the last recovery that has failed
}

type busyNode struct {
	disk         *Disk
	log          *wal.Log // nil while the node is down
	acknowledged []loggedTxn
}

type loggedTxn struct {
	lsn base.LSN
	txn base.TxnID
}

func newBusyFolder(t *testing.T, ops *opScheduler) *busyFolder {
	f := &busyFolder{t: t, fs: memfs.New(), ops: ops}
	f.meta = &node.Metadata{NextRange: 2, Ranges: make([]node.RangeMetadata, 1)}
	f.meta.Ranges[0].ID, f.meta.Ranges[0].Node = 1, 1
	must(t, Make(f.fs, "db"))
	var err error
	f.Dir, err = Open(f.fs, "db", false)
	must(t, err)
	f.OnSync = func() {}
	f.Journal = JournalOptions{After: 3, Size: 4 << 10}
	must(t, f.Create(Shape{Nodes: 3, Replicas: 1}))
	for id := range base.NodeID(3) {
		n := &busyNode{disk: f.newDisk(id+1, sim.NewDisk())}
		n.log = wal.Create(n.disk)
		must(t, n.checkpoint())
		f.nodes = append(f.nodes, n)
	}
	must(t, f.Save(f.meta))
	f.fs.Before = ops.await
	return f
}

// runRounds creates the journal, fills it and starts its next epoch. It ends some rounds after the first
// failure: the journal can fill up once more while an operation keeps failing.
func (f *busyFolder) runRounds() {
	defer f.CloseDisks()
	const numRounds = 9
	inlineSync := func() { f.syncInline(f.nodes[2], (*busyNode).sync) }
	checkpoint := func() { f.syncInline(f.nodes[1], (*busyNode).checkpoint) }
	meanwhile := map[int]func(){2: f.save, 3: inlineSync, 6: checkpoint}
	for round := 0; round < numRounds && f.ops.failedOp == ""; round++ {
		f.runRound(meanwhile[round])
	}
	if f.ops.keepsFailing {
		for _, meanwhile := range []func(){f.save, nil, nil, nil} {
			f.runRound(meanwhile)
		}
		f.ops.keepsFailing = false
	}
	f.recoverNodes()
	if slices.ContainsFunc(f.nodes, (*busyNode).isDown) {
		f.t.Errorf("after %s has failed, a node cannot recover: %v", f.ops.failedOp, f.recoveryErr)
	}
	f.runRound(nil)
	f.checkAcknowledged(f.fs.AfterPowerFailure(rand.New(rand.NewPCG(uint64(f.ops.firstFailure), 1))))
}

// runRound starts a background sync on each node that is up, and calls meanwhile, unless that is nil,
// while they are in flight. Then it tries to recover the nodes that are down.
func (f *busyFolder) runRound(meanwhile func()) {
	var ends []func()
	for _, n := range f.nodes {
		if n.isDown() {
			continue
		}
		record := f.appendRecord(n)
		sync := n.log.BeginSync()
		n.disk.StartSync()
		_ = f.ops.await("", "")
		ends = append(ends, func() {
			if !n.isDown() {
				f.handleSyncEnd(n, record, n.log.EndSync(sync))
			}
		})
	}
	if meanwhile != nil {
		meanwhile()
	}
	for _, end := range ends {
		end()
	}
	if f.PrepareJournal() {
		f.save()
	}
	f.recoverNodes()
}

func (f *busyFolder) syncInline(n *busyNode, sync func(*busyNode) error) {
	record := f.appendRecord(n)
	f.handleSyncEnd(n, record, sync(n))
}

func (n *busyNode) isDown() bool { return n.log == nil }

func (n *busyNode) sync() error { return n.log.Sync() }

func (n *busyNode) checkpoint() error {
	c, err := n.log.BeginCheckpoint()
	if err != nil {
		return err
	}
	if err := cmp.Or(c.Finish(), n.log.Complete(c)); err != nil {
		return err
	}
	return n.disk.Flush()
}

// appendRecord appends a record that is large enough for the writes of a round to span sectors.
func (f *busyFolder) appendRecord(n *busyNode) loggedTxn {
	f.lastTxn++
	write := base.Write{Key: strings.Repeat("k", 300)}
	lsn, err := n.log.Append(&wal.Committed{Range: 1, Txn: f.lastTxn, Writes: []base.Write{write}}, false)
	if err != nil {
		f.t.Error(err)
	}
	return loggedTxn{lsn, f.lastTxn}
}

// handleSyncEnd acknowledges a record, or crashes its node.
func (f *busyFolder) handleSyncEnd(n *busyNode, record loggedTxn, err error) {
	if err != nil {
		f.crash(n)
		return
	}
	n.acknowledged = append(n.acknowledged, record)
	if f.ops.failedOp != "" {
		f.checkAcknowledged(f.fs.AfterPowerFailure(nil))
	}
}

// save saves the manifest. After a failure all nodes crash.
func (f *busyFolder) save() {
	if f.Save(f.meta) != nil {
		for _, n := range f.nodes {
			f.crash(n)
		}
	} else if f.ops.failedOp != "" {
		f.checkAcknowledged(f.fs.AfterPowerFailure(nil))
	}
}

func (f *busyFolder) crash(n *busyNode) {
	if !n.isDown() {
		n.log = nil
		n.disk.Crash(rand.New(rand.NewPCG(uint64(f.lastTxn), 2)))
	}
}

func (f *busyFolder) recoverNodes() {
	for _, n := range f.nodes {
		if n.isDown() {
			var err error
			n.log, err = f.recoverLog(n.disk)
			f.recoveryErr = cmp.Or(err, f.recoveryErr)
		}
	}
}

func (f *busyFolder) recoverLog(disk *Disk) (*wal.Log, error) {
	if err := disk.Load(); err != nil {
		return nil, err
	}
	log, _, err := wal.Open(disk)
	if err == nil && f.saveErr != nil {
		err = f.Save(f.meta)
	}
	if err == nil {
		err = disk.Flush()
	}
	if err != nil {
		return nil, err
	}
	return log, nil
}

func (f *busyFolder) checkAcknowledged(image *memfs.FS) {
	if err := f.findAcknowledged(image); err != nil && !f.t.Failed() {
		f.t.Errorf("operation %d has failed, %s, and then the power: %v", f.ops.firstFailure, f.ops.failedOp, err)
	}
}

// findAcknowledged opens an image of the folder, and looks for the acknowledged records.
func (f *busyFolder) findAcknowledged(image *memfs.FS) error {
	d, err := Open(image, "db", true)
	if err != nil {
		return err
	}
	for i, report := range d.Verify(d.Nodes()) {
		if report.Damage != nil {
			return report.Damage
		}
		for _, want := range f.nodes[i].acknowledged {
			isWanted := func(e wal.Entry) bool {
				return e.LSN == want.lsn && e.Record != nil && e.Record.TxnID() == want.txn
			}
			if want.lsn > report.CheckpointLSN && !slices.ContainsFunc(report.Entries, isWanted) {
				return fmt.Errorf("%v has lost the record of %v", report.Node, want.txn)
			}
		}
	}
	return nil
}
