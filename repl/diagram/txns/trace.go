package txns

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/operation"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/repl/lang"
	"conclave/util/draw/timeline"
	"conclave/util/text/phrase"
)

// stillOpen is the end of a transaction that has not ended.
const stillOpen = math.MaxUint64

// txn is a transaction as the trace shows it.
type txn struct {
	id           uint64
	name         string // for people
	index        int    // in Run.txns
	node         string // its coordinator
	began, ended uint64 // sequence numbers of the trace
	isExplicit   bool   // it began with BEGIN
	isPrepared   bool   // by PREPARE name, so it survives its coordinator
	hasWritten   bool
	steps        []*step
	// retryOf is the first attempt if the transaction is a retry, and the trace has that attempt. Otherwise it is nil.
	retryOf *txn

	recorded *engine.HistoryTxn // nil if it is not in the history
	nextOp   int                // the first of recorded.Ops that no step has been matched with

	request *request // the statement in progress, or nil
	wait    *step    // that statement's latest wait, or nil
	cause   string   // why it is being aborted, if the reply does not say
	cycle   []uint64 // if it is a deadlock victim: the transactions of the cycle
}

func (t *txn) isOpen() bool { return t.ended == stillOpen }

// request is a statement that a client has submitted.
type request struct {
	word, key string // "PUT", "bob"
	value     string // of a PUT; the options of a LOCK
	text      string
	result    string            // of an autocommit statement, which is shown when it has committed
	isDone    bool              // there is such a result
	scan      *engine.HistoryOp // for a SCAN: its span and its results, if they are recorded
	// batchSize is the number of keys of a SCAN that is a batched read, and batch has the history's
	// entries for them.
	batchSize int
	batch     []engine.HistoryOp
	isReverse bool
	// neverWaits is true if the statement has NOWAIT or SKIP LOCKED.
	neverWaits bool
}

func (q *request) writes() bool { return operation.Named(q.word).Writes() }

func (q *request) reads() bool { return operation.Named(q.word).ReadsOneKey() }

// step is a row of a timeline.
type step struct {
	timeline.Row
	txn       *txn // nil for a remark
	index     int  // in Run.steps
	isOmitted bool
	seq       uint64
	request   *request // nil if the step is no statement
	waitsAt   string   // for a wait: the key
	blockers  []uint64 // for a wait: the transactions
}

func (r *Run) add(t *txn, kind timeline.Kind, text, result string) *step {
	s := &step{Kind: kind, Text: text, Result: result, txn: t, index: len(r.steps)}
	if t == nil {
		r.remarks = append(r.remarks, s)
	}
	if t != nil {
		s.request, t.steps = t.request, append(t.steps, s)
	}
	r.steps = append(r.steps, s)
	return s
}

// Kinds and RepeatedKinds list the kinds of trace event that Read uses. A transaction that waits can repeat
// an event of RepeatedKinds without end.
var (
	Kinds = []engine.TraceKind{
		engine.TraceSubmit, engine.TraceReply, engine.TraceTimestamp, engine.TraceCommitWait,
		engine.TraceCrash, engine.TraceRecover, engine.TraceDeadlock, engine.TraceDied, engine.TraceWounded,
	}
	RepeatedKinds = []engine.TraceKind{engine.TraceWait}
)

// observe processes one event of the trace.
func (r *Run) observe(e *engine.TraceView) {
	t := r.byID[e.Txn]
	switch {
	case e.EventKind() == engine.TraceCrash:
		r.observeCrash(e)
	case e.EventKind() == engine.TraceRecover:
		r.add(nil, timeline.Remark, e.Node+" recovers", "").seq = e.Seq
	case t == nil && e.EventKind() == engine.TraceSubmit && e.Statement() == "BEGIN":
		r.begin(e).isExplicit = true
	case e.EventKind() == engine.TraceTimestamp && e.Status() == view.TimestampStart:
		r.observeStart(t, e)
	case t == nil || !t.isOpen():
	case e.EventKind() == engine.TraceSubmit:
		t.request = newRequest(e)
		if t.retryOf != nil && !t.isExplicit {
			t.request.text += " (retry)"
		}
	case e.EventKind() == engine.TraceWait && t.request != nil && t.request.neverWaits:
	case e.EventKind() == engine.TraceWait:
		r.observeWait(t, e)
	case e.EventKind() == engine.TraceCommitWait && t.request != nil:
		wait := phrase.Duration(e.Duration())
		t.wait = r.add(t, timeline.Wait, t.request.text, "commit wait, "+wait)
	case e.EventKind() == engine.TraceReply:
		r.observeReply(t, e)
	case e.EventKind() == engine.TraceDeadlock:
		t.cause = "DEADLOCK: the victim"
		t.cycle = view.Items(e.Payload.Path)
	case e.EventKind() == engine.TraceDied:
		t.cause = "dies, " + r.names.Short(e.Payload.Other) + " is older"
		if last := len(r.steps) - 1; last >= 0 && r.steps[last] == t.wait { // it did not wait
			r.steps, t.steps, t.wait = r.steps[:last], t.steps[:len(t.steps)-1], nil
		}
	case e.EventKind() == engine.TraceWounded:
		t.cause = "wounded by " + r.names.Short(e.Payload.Other)
		r.observeWound(t, e.Payload.Other)
		if t.request == nil {
			r.end(t, e, timeline.Abort, t.cause)
		}
	}
}

func (r *Run) begin(e *engine.TraceView) *txn {
	t := &txn{id: e.Txn, name: r.names.Short(e.Txn), node: e.Node, began: e.Seq, ended: stillOpen}
	t.index, t.recorded = len(r.txns), r.recorded[t.id]
	t.retryOf = r.byID[r.firstAttempt(t.id)]
	r.byID[t.id], r.txns = t, append(r.txns, t)
	return t
}

// observeStart handles the allocation of a start timestamp. t is nil for an autocommit statement.
func (r *Run) observeStart(t *txn, e *engine.TraceView) {
	switch {
	case t == nil:
		r.begin(e)
	case len(t.steps) == 0: // otherwise the start is renewed, which the history reflects
		r.add(t, timeline.Begin, t.beginText(), t.describeStart(e.Timestamp()))
	}
}

func (t *txn) beginText() string {
	if t.retryOf != nil {
		return "BEGIN RETRY"
	}
	return "BEGIN"
}

// describeStart returns what a transaction reads from.
func (t *txn) describeStart(ts uint64) string {
	h := t.recorded
	switch {
	case h == nil:
		return timestamp(ts)
	case h.Level == engine.CheckRepeatableRead:
		return "locking"
	case h.Level == engine.CheckReadCommitted:
		return "read committed"
	case h.Start == 0:
		return "locking, serializable"
	}
	return h.Level.String() + " " + timestamp(h.Start)
}

func timestamp(ts uint64) string { return (&engine.Facts{TS: ts}).String() }

func newRequest(e *engine.TraceView) *request {
	q := &request{word: e.Statement(), key: e.Key(), value: e.Value(), text: e.Statement()}
	if q.key != "" {
		q.text += " " + lang.Quote(q.key)
	}
	q.neverWaits = txntrace.NeverWaits(e)
	op := operation.Submitted(e)
	switch {
	case q.writes():
		for _, operand := range operation.Of(op.Kind).Operands {
			q.text += " " + formatOperand(operand, op)
		}
	case op.Kind.OnSavepoint():
		q.text += " " + lang.Quote(q.value)
	case q.word == "SCAN":
		q.text += describeSpan(&e.Payload)
		q.batchSize, q.isReverse = e.Payload.NumKeys, e.Payload.IsReverse
	case q.value != "":
		q.text += " " + lang.Escape(q.value)
	}
	return q
}

// formatOperand returns an operand of a write as it is typed, but cuts a long value.
func formatOperand(operand operation.Operand, op *engine.Op) string {
	value := operand.In(op)
	switch {
	case !value.Exists, operand == operation.FieldBy:
		return value.String()
	case operand == operation.FieldValue:
		return lang.Quote(phrase.Cut(value.Data, maxValue))
	}
	return lang.Quote(phrase.Cut(value.Data, maxValue), "NIL")
}

// describeSpan returns the arguments of a SCAN as typed.
func describeSpan(scan *view.Payload) string {
	from, to := scan.From, scan.To
	clauses := ""
	if scan.IsReverse {
		clauses = " REVERSE"
	}
	if scan.Limit > 0 {
		clauses += " LIMIT " + strconv.Itoa(scan.Limit)
	}
	if scan.LockClause != "" {
		clauses += " " + scan.LockClause
	}
	switch last := len(from) - 1; {
	case scan.NumKeys > 0:
		return " batch of " + phrase.Count(scan.NumKeys, "key") + clauses
	case from == "" && to == "":
		return clauses
	case to == "":
		return " " + lang.Quote(from) + clauses
	case to == from+"\x00": // SQL reads one row this way
		return " " + lang.Quote(from) + " (one key)" + clauses
	case last >= 0 && len(to) == len(from) && to[:last] == from[:last] && to[last] == from[last]+1:
		return " PREFIX " + lang.Quote(from) + clauses
	}
	return " " + lang.Quote(from) + " " + lang.Quote(to) + clauses
}

// maxValue is the width to which values are cut.
const maxValue = 60

func (r *Run) observeWait(t *txn, e *engine.TraceView) {
	q := t.request
	blockers := txntrace.Blockers(e)
	if q == nil || t.wait != nil && t.wait.waitsAt == e.Key() &&
		slices.Equal(t.wait.blockers, blockers) {
		return
	}
	var names []string
	for _, id := range blockers {
		names = append(names, r.names.Short(id))
	}
	result := "waits for " + phrase.And(names)
	if len(blockers) == 0 {
		result = "waits in the queue"
	}
	if e.Key() != q.key {
		result += " at " + lang.Quote(e.Key())
	}
	t.wait = r.add(t, timeline.Wait, q.text, result)
	t.wait.seq, t.wait.waitsAt, t.wait.blockers = e.Seq, e.Key(), blockers
}

// observeWound says that the older transaction has aborted a holder instead of waiting for it.
func (r *Run) observeWound(victim *txn, older uint64) {
	t := r.byID[older]
	switch {
	case t == nil || t.wait == nil:
	case len(t.wait.blockers) == 1:
		t.wait.Result = "wounds " + victim.name
	default:
		t.wait.Result += ", wounds " + victim.name
	}
}

func (r *Run) observeReply(t *txn, e *engine.TraceView) {
	q := cmp.Or(t.request, &request{})
	switch e.ReplyType() {
	case view.ReplyCommitted:
		result := "committed"
		if e.Timestamp() != 0 {
			result += " " + timestamp(e.Timestamp())
		} else if q.isDone {
			result = ""
		}
		r.end(t, e, timeline.Commit, strings.Trim(q.result+", "+result, ", "))
	case view.ReplyRolledBack:
		if t.wait != nil && q.word != "ROLLBACK" {
			q.result = cmp.Or(q.result, "cancelled")
		}
		r.end(t, e, timeline.Abort, q.result)
	case view.ReplyAborted:
		r.end(t, e, timeline.Abort, cmp.Or(t.cause, describeFailure(e)))
	case view.ReplyUnknown:
		r.end(t, e, timeline.Abort, errcode.OutcomeUnknown)
	case view.ReplyError:
		t.describeRead(q) // a failed CPUT or INCR may have read its key
		r.finish(t, timeline.Failure, cmp.Or(lang.Escape(e.NoVoteReason()), e.Reason()))
	default:
		t.hasWritten, t.isPrepared = t.hasWritten || q.writes(), q.word == "PREPARE"
		r.finish(t, timeline.Statement, t.describeResult(q, e))
	}
}

func describeFailure(reply *engine.TraceView) string {
	switch reply.Reason() {
	case view.ReasonWriteConflict, view.ReasonReadConflict:
		return errcode.Conflict
	case view.ReasonLockLost:
		return "CONFLICT: lock lost"
	}
	return "aborted: " + cmp.Or(lang.Escape(reply.NoVoteReason()), reply.Reason())
}

// finish adds the result of a statement that leaves its transaction open.
func (r *Run) finish(t *txn, kind timeline.Kind, result string) {
	q := t.request
	switch {
	case q == nil:
	case !t.isExplicit:
		q.result, q.isDone = result, true
	default:
		if result == "" && t.wait != nil {
			result = "done"
		}
		r.add(t, kind, q.text, result)
		t.request, t.wait = nil, nil
	}
}

// end adds the last step of a transaction.
func (r *Run) end(t *txn, e *engine.TraceView, kind timeline.Kind, result string) {
	r.add(t, kind, cmp.Or(t.request, &request{}).text, result)
	t.ended, t.request, t.wait = e.Seq, nil, nil
}

// observeCrash ends the idle transactions that the node coordinated. The others get a reply.
func (r *Run) observeCrash(e *engine.TraceView) {
	r.add(nil, timeline.Remark, e.Node+" crashes", "").seq = e.Seq
	for _, t := range r.txns {
		if t.isOpen() && t.node == e.Node && t.request == nil && !t.isPrepared {
			r.end(t, e, timeline.Abort, "lost with "+e.Node)
			t.ended++ // the crash is part of its timeline
		}
	}
}

// describeResult returns the result of a successful statement, with the versions that it read.
func (t *txn) describeResult(q *request, e *engine.TraceView) string {
	value := lang.Quote(phrase.Cut(e.Value(), maxValue), "NIL")
	if e.ReplyType() != view.ReplyValue {
		value = "NIL"
	}
	switch read := t.describeRead(q); {
	case q.word == "GET":
		return cmp.Or(read, value)
	case q.word == "SCAN":
		return cmp.Or(read, phrase.Count(e.Payload.NumPairs, "key"))
	case q.reads() && read != "":
		return value + " (read " + read + ")"
	case q.reads():
		return value
	}
	return ""
}

// describeRead finds the history's entry for a read or a scan, and describes what it returned. It
// returns "" if there is none.
func (t *txn) describeRead(q *request) string {
	if t.recorded == nil {
		return ""
	}
	for i := t.nextOp; i < len(t.recorded.Ops); i++ {
		op := &t.recorded.Ops[i]
		switch {
		case op.Kind == engine.HistoryRead && q.batchSize > 0:
			return t.describeBatch(q, i)
		case op.Kind == engine.HistoryRead && q.reads() && op.Key == q.key:
			t.nextOp = i + 1
			return t.describeVersion(op.Value, op.None, op.From)
		case op.Kind == engine.HistoryScan && q.word == "SCAN":
			t.nextOp, q.scan = i+1, op
			found := op.Found
			if q.isReverse {
				found = slices.Clone(found)
				slices.Reverse(found)
			}
			return t.describePairs(found)
		case op.Kind == engine.HistoryRead && q.word == "SCAN": // a key of a SKIP LOCKED scan
		case op.Kind == engine.HistoryRead || op.Kind == engine.HistoryScan:
			return ""
		}
	}
	return ""
}

// describeBatch is describeRead for a batched read, whose first key may have the entry at an index.
func (t *txn) describeBatch(q *request, first int) string {
	ops := t.recorded.Ops[first:]
	isOther := func(op engine.HistoryOp) bool { return op.Kind != engine.HistoryRead }
	if len(ops) < q.batchSize || slices.ContainsFunc(ops[:q.batchSize], isOther) {
		return "" // ROLLBACK TO has removed some of the entries
	}
	t.nextOp, q.batch = first+q.batchSize, ops[:q.batchSize]
	var found []engine.HistoryItem
	for _, op := range q.batch {
		if !op.None {
			found = append(found, engine.HistoryItem{Key: op.Key, Value: op.Value, Version: op.From})
		}
	}
	return t.describePairs(found)
}

func (t *txn) describeVersion(value string, isNone bool, v engine.HistoryVersion) string {
	text := lang.Quote(phrase.Cut(value, maxValue), "NIL")
	if isNone {
		text = "NIL"
	}
	switch v.Txn {
	case 0:
		return text
	case t.id:
		return text + " (own)"
	}
	return text + " " + timestamp(v.TS)
}

func (t *txn) describePairs(found []engine.HistoryItem) string {
	const maxListed = 4
	var pairs []string
	for _, item := range found[:min(len(found), maxListed)] {
		version := t.describeVersion(item.Value, false, item.Version)
		pairs = append(pairs, lang.Quote(item.Key)+"="+version)
	}
	if more := len(found) - maxListed; more > 0 {
		pairs = append(pairs, strconv.Itoa(more)+" more")
	}
	return cmp.Or(strings.Join(pairs, ", "), "no keys")
}
