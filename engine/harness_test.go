package engine

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/node"
	"conclave/engine/internal/scheduler"
	"conclave/engine/internal/wal"
	"conclave/engine/view"
)

// The tests in package engine are white-box tests: they run a cluster's events one at a time and
// read the state of its nodes. The black-box tests are in package engine_test.
//
// Most tests use the default cluster, in which n1 has the keys below "j", n2 those below "s", and
// n3 the rest. Submit returns a Ticket, a future that is done once the operation's events have run.

// harness is a cluster whose events the test runs.
type harness struct {
	*testing.T
	*Cluster
	world *node.World
}

// CheckEnd is enginetest.CheckEnd; see end_test.go.
var CheckEnd func(testing.TB, *Cluster)

// newHarness returns a new cluster, which CheckEnd checks at the end of the test.
func newHarness(t *testing.T, o Options) *harness {
	t.Helper()
	c, err := New(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { CheckEnd(t, c) })
	return &harness{t, c, worldOf(c)}
}

// step runs the next event, and reports whether there was one.
func (h *harness) step() bool {
	e, ok := h.world.Sim.Next()
	if ok {
		h.world.Fire(e)
		schedOf(h.Cluster).RunDeferred()
	}
	return ok
}

// runUntil runs events until cond holds.
func (h *harness) runUntil(what string, cond func() bool) {
	h.Helper()
	for n := 0; !cond(); n++ {
		if n == 50_000 || !h.step() {
			h.Fatalf("never happened: %s", what)
		}
	}
}

// advance advances virtual time by d and runs the events that become due.
func (h *harness) advance(d time.Duration) {
	until := h.world.Sim.Now() + base.Time(d)
	for {
		e, ok := h.world.Sim.NextUntil(until)
		if !ok {
			break
		}
		h.world.Fire(e)
		schedOf(h.Cluster).RunDeferred()
	}
	h.world.Sim.Advance(until)
}

func (h *harness) begin(o TxnOptions) *Txn {
	h.Helper()
	t, err := h.Begin(o)
	if err != nil {
		h.Fatal(err)
	}
	return t
}

// put buffers alternating keys and values.
func (h *harness) put(t *Txn, pairs ...string) *Txn {
	h.Helper()
	for i := 0; i < len(pairs); i += 2 {
		if err := t.Put(pairs[i], pairs[i+1]); err != nil {
			h.Fatal(err)
		}
	}
	return t
}

// store commits alternating keys and values in a new transaction.
func (h *harness) store(pairs ...string) {
	h.Helper()
	if _, err := h.put(h.begin(TxnOptions{}), pairs...).Commit(); err != nil {
		h.Fatal(err)
	}
}

// value reads a key in a new transaction. It fails the test if the read would wait.
func (h *harness) value(key string) string {
	h.Helper()
	t := h.begin(TxnOptions{NoWait: true})
	v, _, err := t.Get(key)
	if err != nil {
		h.Fatalf("GET %s: %v", key, err)
	}
	t.Rollback()
	return v
}

func (h *harness) kill(name string) {
	h.Helper()
	if err := h.Kill(name); err != nil {
		h.Fatal(err)
	}
}

func (h *harness) recover(name string) {
	h.Helper()
	if err := h.Recover(name); err != nil {
		h.Fatal(err)
	}
}

// crashAt makes a node crash the first time that it reaches a crash point.
func (h *harness) crashAt(n base.NodeID, p crashpoint.ID) {
	h.world.ArmCrashPoint(node.ArmedCrashPoint{Node: n, Point: p, Count: 1})
}

func (h *harness) isDown(n base.NodeID) bool { return h.world.Nodes[n].State == node.Down }

// inDoubt returns the number of in-doubt transactions on a node.
func (h *harness) inDoubt(n base.NodeID) int {
	count := 0
	for _, r := range h.world.Nodes[n].Participants() {
		count += len(r.InDoubt())
	}
	return count
}

// checkClean fails the test if any transaction has left state behind; see leftovers.
func (h *harness) checkClean() {
	h.Helper()
	for _, why := range leftovers(h.world) {
		h.Error(why)
	}
}

// records counts the records of a type in a node's log.
func (h *harness) records(n base.NodeID, typ wal.Type) int {
	count := 0
	for _, e := range scheduler.LogOf(h.world.Nodes[n]).AbridgedTail(1 << 20) {
		if e.Record != nil && e.Record.Type() == typ {
			count++
		}
	}
	return count
}

// leftovers describes the state that should not remain once all transactions are over: in-doubt
// transactions, intents, locks, waiters, coordinators, unsynced records, and nodes that are down.
func leftovers(w *node.World) []string {
	var list []string
	add := func(format string, args ...any) { list = append(list, fmt.Sprintf(format, args...)) }
	for _, n := range w.Nodes[1:] {
		if n.State != node.Up {
			add("%v is %v", n.ID, n.State)
			continue
		}
		if n.Log().SyncedLSN() < n.Log().LastLSN() {
			add("%v: a record is not durable", n.ID)
		}
		for _, t := range n.Coordinators() {
			add("%v: the coordinator of %v is %v", n.ID, t.ID, t.Phase)
		}
		for _, r := range n.Participants() {
			for _, d := range r.InDoubt() {
				add("%v: %v is in doubt at %v", n.ID, d.Txn, r.ID)
			}
			for _, h := range r.Holds() {
				add("%v: %v has %s of %q, waiters %v", n.ID, h.Txn, h.Mode, h.Key, h.Waiters)
			}
			if r.InUse() {
				add("%v: %v is busy", n.ID, r.ID)
			}
		}
	}
	return list
}

// checkBetweenEvents checks for the leftovers that CheckEnd cannot find, because they end with time.
// The timer of a coordinator that is gone could fire in the next transaction that reuses its memory.
func checkBetweenEvents(t testing.TB, c *Cluster) {
	t.Helper()
	w := worldOf(c)
	if w.AtStop() || w.Paused() {
		return
	}
	for _, e := range w.Sim.Timers() {
		isOfHost := e.To != 0 // the timer of an admin operation belongs to no node
		if isOfHost && reflect.ValueOf(e.Owner).Elem().FieldByName("gone").Bool() {
			t.Errorf("%v has a timer of kind %d for a state machine that is gone", e.To, e.TimerKind)
		}
	}
	if !w.IsWatchingPlacement() && w.TakePlacementChanges() != nil {
		t.Error("changes of placement are collected, but no REBALANCE or REMOVE NODE takes them")
	}
}

// workloadKeys are all keys that a workload uses, in order.
var workloadKeys = []string{"a", "a1", "a2", "b", "d1", "d2", "k", "k1", "l", "p1", "p2", "w", "z", "z1"}

// workload runs random transactions and faults through the API, and keeps what its clients see.
type workload struct {
	*Cluster
	*rand.Rand
	keys      []string     // those that its clients choose from
	txns      []*clientTxn // in order of ID
	open      []*clientTxn // those without an outcome
	armed     []ArmedCrashPointView
	numArmed  int
	hasFaults bool
}

// clientTxn is a transaction as its client knows it.
type clientTxn struct {
	*Txn
	options    TxnOptions
	op         Op      // the latest operation
	ticket     *Ticket // of op, until its result has been taken
	result     Result
	accesses   []keyAccess
	savepoints []clientSavepoint
	preparedAs string
	answer     HistoryOutcome
}

// keyAccess is a read or a write of one key. The value "" is absent.
type keyAccess struct {
	isWrite    bool
	key, value string
}

type clientSavepoint struct {
	name        string
	numAccesses int
}

func newWorkload(c *Cluster, seed uint64) *workload {
	return &workload{Cluster: c, Rand: rand.New(rand.NewPCG(seed, 2)), keys: workloadKeys}
}

func oneOf[T any](w *workload, list ...T) (chosen T) {
	if len(list) > 0 {
		chosen = list[w.IntN(len(list))]
	}
	return chosen
}

func where[T any](list []T, isWanted func(T) bool) (wanted []T) {
	for _, item := range list {
		if isWanted(item) {
			wanted = append(wanted, item)
		}
	}
	return wanted
}

func (w *workload) anyNode() string { return oneOf(w, w.NodeNames()...) }

// stepClient lets one client begin a transaction, or submit an operation.
func (w *workload) stepClient() {
	x := oneOf(w, where(w.open, func(x *clientTxn) bool { return x.ticket == nil })...)
	switch {
	case x == nil || w.IntN(12) >= 4+len(w.open):
		w.begin()
	case x.preparedAs != "":
		if w.IntN(2) == 0 {
			w.submit(x, Op{Kind: oneOf(w, OpCommitPrepared, OpCommitPrepared, OpRollbackPrepared), Key: x.preparedAs})
		}
	case w.IntN(9) < min(len(x.accesses), 4):
		kind := oneOf(w, OpCommit, OpCommit, OpCommit, OpPrepare, OpPrepare, OpRollback)
		w.submit(x, Op{Kind: kind, Key: fmt.Sprint("p", w.Uint32())})
	default:
		for n := 1 + w.IntN(4); n > 0 && x.isIdle(); n-- {
			w.submit(x, w.randomOp())
		}
	}
}

func (w *workload) begin() {
	o := TxnOptions{
		Isolation: oneOf(w, ReadCommitted, ReadCommitted, Snapshot, Serializable), Node: w.anyNode(),
		Priority:    oneOf(w, PriorityLow, PriorityNormal, PriorityNormal, PriorityHigh),
		Pessimistic: w.IntN(6) == 0, Locking: w.IntN(8) == 0, ReadOnly: w.IntN(15) == 0,
	}
	if len(w.txns) > 0 && w.IntN(5) == 0 {
		o.RetryOf = oneOf(w, w.txns...).ID()
	}
	if txn, err := w.Begin(o); err == nil {
		x := &clientTxn{Txn: txn, options: o}
		w.txns = append(w.txns, x)
		w.open = append(w.open, x)
	}
}

func (w *workload) randomOp() Op {
	op := Op{Key: oneOf(w, w.keys...)}
	op.Kind = oneOf(w, OpPut, OpPut, OpPut, OpPut, OpPut, OpDelete, OpIncr, OpCPut, OpGet, OpScan, OpScan, OpLock,
		OpSavepoint, oneOf(w, OpRollbackTo, OpRollbackTo, OpRelease))
	value := fmt.Sprint(1 + w.IntN(999))
	switch op.Kind {
	case OpPut:
		op.Value = value
	case OpIncr:
		op.By = 1000
	case OpCPut:
		op.New = oneOf(w, &value, nil)
	case OpLock:
		op.Lock = oneOf(w, Shared, Shared, Exclusive)
	case OpScan:
		op.To = oneOf(w, "", "d2", "l", "z")
		op.Limit = w.IntN(3)
		op.Key = oneOf(w, "", "a0", "c", "k0", "t") // no key, so that the trace tells a scan from a GET
		op.Reverse = w.IntN(3) == 0
		if keys := where(w.keys, func(string) bool { return w.IntN(3) == 0 }); keys != nil && w.IntN(4) == 0 {
			op = Op{Kind: OpScan, Keys: &keys}
		}
		fallthrough
	case OpGet:
		if op.Lock = oneOf(w, 0, 0, 0, Shared, Exclusive); op.Lock != 0 {
			op.IfLocked = oneOf(w, 0, NoWait, SkipLocked)
		}
		if op.Keys != nil && op.IfLocked == SkipLocked {
			op.IfLocked = 0
		}
	case OpSavepoint, OpRollbackTo, OpRelease:
		op.Key = oneOf(w, "s", "s", "s", "S")
		op.NoLock = w.IntN(2) == 0
	}
	return op
}

func (w *workload) submit(x *clientTxn, op Op) {
	x.op = op
	if op.Kind.Decides() {
		x.ticket = w.SubmitAuto(TxnOptions{}, op)
	} else {
		x.ticket = x.Submit(op)
	}
	w.Settle(x.ticket)
	w.takeResults()
}

// stepOperator injects or repairs a fault, or changes the ranges. The cluster refuses many of these
// requests, which must then change nothing.
func (w *workload) stepOperator() {
	w.hasFaults = true
	node, other := w.anyNode(), w.anyNode()
	key := oneOf(w, workloadKeys...)
	switch w.IntN(20) {
	case 0:
		_ = w.Kill(node)
	case 1, 2, 3:
		w.arm(node, oneOf(w, "votes.in", "decision.logged", "decision.appended", "vote.sent", "prepare.sent"))
	case 4, 5, 6, 7:
		w.recoverAll()
	case 8:
		_ = w.Partition([][]string{{node}, where([]string{other}, func(n string) bool { return n != node })})
	case 9, 10:
		w.Settle(w.SubmitHeal())
	case 11, 12:
		_ = oneOf(w, w.Drop, w.Duplicate)(node, other, 1+w.IntN(3))
		_ = w.Delay(other, node, oneOf(w, 0, 3*time.Millisecond))
	case 13, 14:
		doubt := oneOf(w, w.InDoubt()...)
		_ = w.Resolve(doubt.Txn, w.IntN(2) == 0, doubt.Node)
	case 15:
		_ = w.Checkpoint(node)
	case 16:
		_ = w.Split(key+"0", oneOf(w, "", node))
	case 17:
		w.Advance(150 * time.Millisecond)
	case 18:
		w.Settle(w.SubmitLead(key, node))
	case 19:
		if w.Replicas() > 1 {
			w.Settle(w.SubmitMove(key, oneOf(w, w.ReplicaViews(key)...).Node, other))
		} else {
			_, _ = w.AddNode()
		}
	}
}

func (w *workload) arm(node, point string) {
	count := oneOf(w, 0, 1, 1, 1, 2, 3)
	if w.KillAt(node, point, count) == nil {
		w.numArmed++
		w.armed = append(w.armed, ArmedCrashPointView{Number: w.numArmed, Node: node, Point: point, Count: count})
	}
}

func (w *workload) recoverAll() {
	isDown := func(node string) bool { return !slices.Contains(w.LiveNodes(), node) }
	if down := where(w.NodeNames(), isDown); down != nil {
		w.Settle(w.SubmitRecover(down...))
	}
}

// finish repairs all faults, and ends all transactions.
func (w *workload) finish() {
	w.KillClear()
	w.armed = nil
	w.SetAuto(true)
	w.recoverAll()
	w.Heal()
	for range 2 * len(w.open) {
		w.takeResults()
		x := oneOf(w, where(w.open, func(x *clientTxn) bool { return x.ticket == nil })...)
		if x != nil && x.preparedAs != "" {
			w.submit(x, Op{Kind: OpCommitPrepared, Key: x.preparedAs})
		} else if x != nil {
			w.submit(x, Op{Kind: OpCommit})
		}
	}
}

func (w *workload) takeResults() {
	for _, x := range w.open {
		if x.ticket != nil && x.ticket.Done() {
			x.result = x.ticket.Result()
			x.ticket = nil
			x.recordAccesses()
			x.recordAnswer()
		}
	}
	w.open = slices.DeleteFunc(w.open, func(x *clientTxn) bool { return x.answer != HistoryOpen })
}

func (x *clientTxn) isIdle() bool { return x.ticket == nil && x.State() == view.TxnActive }

func (x *clientTxn) recordAnswer() {
	kind, err := x.op.Kind, x.result.Err
	switch {
	case errors.Is(err, ErrOutcomeUnknown):
		x.answer = HistoryUnknown
	case err != nil && kind.Decides(): // its coordinator is down
	case err == nil && kind == OpPrepare:
		x.preparedAs = x.op.Key
	case err == nil && (kind == OpCommit || kind == OpCommitPrepared):
		x.answer = HistoryCommitted
	case x.State() != view.TxnActive:
		x.answer = HistoryAborted
		_ = x.Rollback() // it may have ended already
	}
}

func (x *clientTxn) recordAccesses() {
	op, r := x.op, x.result
	read := func(key, value string) {
		if value != "" || op.IfLocked != SkipLocked {
			x.accesses = append(x.accesses, keyAccess{key: key, value: value})
		}
	}
	write := func(value string) { x.accesses = append(x.accesses, keyAccess{true, op.Key, value}) }
	switch {
	case errors.Is(r.Err, ErrConditionFailed):
		read(op.Key, r.Value)
	case r.Err != nil:
	case op.Kind == OpGet:
		read(op.Key, r.Value)
	case op.Kind == OpPut, op.Kind == OpDelete:
		write(op.Value)
	case op.Kind == OpCPut:
		read(op.Key, "")
		write(r.Value)
	case op.Kind == OpIncr:
		sum, _ := strconv.Atoi(r.Value)
		read(op.Key, strings.TrimPrefix(strconv.Itoa(sum-int(op.By)), "0")) // no value is 0
		write(r.Value)
	case op.Kind == OpScan:
		if isFull := op.Limit > 0 && len(r.Pairs) == op.Limit; isFull && op.Reverse {
			op.Key = r.Pairs[op.Limit-1].Key
		} else if isFull {
			op.To = r.Pairs[op.Limit-1].Key + "\x00"
		}
		keys := keysBetween(op.Key, op.To)
		if op.Keys != nil {
			keys = *op.Keys
		}
		if op.Reverse && op.IfLocked == SkipLocked { // the history has a read of each key, in the scan's order
			keys = slices.Clone(keys)
			slices.Reverse(keys)
		}
		for _, key := range keys {
			read(key, lastOf(r.Pairs, func(p Pair) bool { return p.Key == key }).Value)
		}
	case op.Kind == OpSavepoint:
		x.savepoints = append(x.savepoints, clientSavepoint{op.Key, len(x.accesses)})
	case op.Kind.OnSavepoint():
		x.returnToSavepoint()
	}
}

// returnToSavepoint applies RELEASE or ROLLBACK TO. The reads of other transactions' data remain.
func (x *clientTxn) returnToSavepoint() {
	i := len(x.savepoints) - 1
	for x.savepoints[i].name != x.op.Key {
		i--
	}
	if x.op.Kind == OpRelease {
		x.savepoints = x.savepoints[:i]
		return
	}
	x.savepoints = x.savepoints[:i+1]
	n := x.savepoints[i].numAccesses
	isUndone := map[string]bool{}
	x.accesses = append(x.accesses[:n], where(x.accesses[n:], func(a keyAccess) bool {
		isUndone[a.key] = isUndone[a.key] || a.isWrite
		return !isUndone[a.key]
	})...)
}

// writesBetween returns the last write of each key in a span.
func (x *clientTxn) writesBetween(from, to string) (writes []WriteView) {
	for _, key := range keysBetween(from, to) {
		if a := lastOf(x.accesses, func(a keyAccess) bool { return a.isWrite && a.key == key }); a.isWrite {
			writes = append(writes, WriteView{Key: key, Value: a.value, Deleted: a.value == ""})
		}
	}
	return writes
}

func isBetween(key, from, to string) bool { return from <= key && (to == "" || key < to) }

func keysBetween(from, to string) []string {
	return where(workloadKeys, func(key string) bool { return isBetween(key, from, to) })
}

// lastOf returns the last wanted item, or the zero value.
func lastOf[T any](list []T, isWanted func(T) bool) (zero T) {
	for _, item := range slices.Backward(list) {
		if isWanted(item) {
			return item
		}
	}
	return zero
}
