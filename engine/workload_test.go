package engine

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"conclave/engine/view"
)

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
		fallthrough
	case OpGet:
		if op.Lock = oneOf(w, 0, 0, 0, Shared, Exclusive); op.Lock != 0 {
			op.IfLocked = oneOf(w, 0, NoWait, SkipLocked)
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
		if op.Limit > 0 && len(r.Pairs) == op.Limit {
			op.To = r.Pairs[op.Limit-1].Key + "\x00"
		}
		for _, key := range keysBetween(op.Key, op.To) {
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
