package grade

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/operation"
	"conclave/engine/protocol/nodename"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// The end state of a cluster can be forged, so a rubric can also examine how it came about. The
// event log lists what the clients and the nodes did during the set-up and the submission, in
// order. It merges the engine's trace, without the messages, and the results of the statements.

// The columns of an event.
const (
	colAt = iota // its position in the log, from 1
	colOp
	colTxn
	colSession
	colNode
	colStatement
	colKey
	colValue
	colBy // the other transaction or node
	colMode
	colIsolation
	colOutcome
	numColumns
)

var columnNames = [numColumns]string{"at", "op", "txn", "session", "node", "statement", "key",
	"value", "by", "mode", "isolation", "outcome"}

// maxTrace is the number of trace events of one statement that the log can take.
const maxTrace = 100_000

// cells holds the columns of an event. One that does not apply is "".
type cells = [numColumns]string

type event struct {
	cells
	seq uint64 // of the trace event that it comes from, or follows
}

// String formats the event in the syntax of a pattern.
func (e *event) String() string {
	var pairs []string
	for column, cell := range e.cells {
		if cell != "" {
			pairs = append(pairs, columnNames[column]+"="+lang.Quote(cell))
		}
	}
	return strings.Join(pairs, " ")
}

// eventLog records the events of one cluster.
type eventLog struct {
	names  nodename.Table // of the nodes, when the submission has ended
	events []event
	txns   map[string]*loggedTxn
	seq    uint64 // of the last trace event that was read

	hasGap bool // a statement has had more than maxTrace trace events
}

// request is a statement that a client has submitted.
type request struct{ statement, key, value string }

// loggedTxn is what an eventLog remembers of a transaction.
type loggedTxn struct {
	id                   uint64
	mode, level, outcome string
	request              request    // its latest operation
	op                   *engine.Op // that operation's kind and operands
	scanSeq              uint64     // the reply to its latest scan
	unknownSeq           uint64     // when its client was told that the outcome is unknown, or 0

	// As indexes into eventLog.events:
	writes     map[string][]int // the writes of each key that are not undone, oldest first
	savepoints map[string]int   // the first event after each savepoint
	reads      map[string][]int // the reads of each key, oldest first, without those of scans
}

// readOp returns the op of a read of key.
func (t *loggedTxn) readOp(key string) string {
	if len(t.writes[key]) > 0 {
		return "read-own"
	}
	return "read"
}

func (l *eventLog) add(seq uint64, c cells) { l.events = append(l.events, event{cells: c, seq: seq}) }

// record adds the events up to the result r. l may be nil.
func (l *eventLog) record(sess *session.Sessions, r *session.Result) {
	if l == nil {
		return
	}
	l.readTrace(sess.Cluster())
	c := cells{colOp: "statement", colTxn: r.Txn, colSession: r.Session,
		colStatement: lang.Keyword(r.Stmt), colValue: r.Statement}
	switch st := r.Stmt.(type) {
	case lang.Expect, lang.Invalid:
		return
	case lang.Set:
		c[colKey] = st.Name
	case lang.Begin, lang.Commit, lang.Rollback: // the last two may have AND CHAIN
		l.recordMode(sess, r)
	case lang.Saga:
		l.recordSaga(r, nil)
	case lang.Do:
		l.recordSaga(r, st.Undo)
	case lang.Scan: // the trace has only the number of keys
		for _, pair := range r.Pairs {
			if t := l.txns[r.Txn]; t != nil {
				l.add(t.scanSeq, cells{colOp: t.readOp(pair.Key), colTxn: r.Txn, colStatement: "SCAN",
					colKey: pair.Key, colValue: pair.Value})
			}
		}
	}
	if e := r.Error; e != nil {
		c[colOp], c[colKey], c[colValue], c[colBy] = "error", e.Key, e.Code, phrase.Txn(e.Other)
		if t := l.txns[r.Txn]; t != nil && e.Code == errcode.OutcomeUnknown {
			t.unknownSeq = l.seq
		}
	}
	l.add(l.seq, c)
}

// recordMode notes the mode of the session's open transaction, if it has one.
func (l *eventLog) recordMode(sess *session.Sessions, r *session.Result) {
	t := l.txns[phrase.Txn(sess.TxnOf(r.Session))]
	if t == nil || t.mode != "" {
		return
	}
	for _, v := range sess.Cluster().TxnViews() {
		if v.Txn == t.id {
			t.mode = v.Mode
		}
	}
}

// recordSaga marks the transaction of a SAGA or a DO, and adds an event for each write of its UNDO.
func (l *eventLog) recordSaga(r *session.Result, undo lang.Writes) {
	if t := l.txns[r.Txn]; t != nil && t.mode == "" {
		t.mode = "saga"
	}
	for _, w := range undo {
		op, _ := session.OpOf(w)
		l.add(l.seq, cells{colOp: "undo", colTxn: r.Txn, colStatement: lang.Keyword(w),
			colKey: op.Key, colValue: operation.FormatOperands(&op)})
	}
}

// readTrace adds the trace events since its last call.
func (l *eventLog) readTrace(cluster *engine.Cluster) {
	if total := cluster.TraceTotal(); total > l.seq {
		for _, e := range cluster.Trace(int(total - l.seq)) {
			l.addTraced(&e)
		}
		l.hasGap = l.hasGap || total-l.seq > maxTrace
		l.seq = total
	}
	cluster.LimitTrace(maxTrace) // also after the submission's SET trace
}

func (l *eventLog) addTraced(e *engine.TraceView) {
	c := cells{colOp: e.Event, colTxn: phrase.Txn(e.Txn), colNode: e.Node, colKey: e.Key()}
	t := l.txns[c[colTxn]]
	if t == nil {
		t = &loggedTxn{id: e.Txn, writes: map[string][]int{}, savepoints: map[string]int{},
			reads: map[string][]int{}}
		if e.Txn != 0 {
			l.txns[c[colTxn]] = t
			l.add(e.Seq, cells{colOp: "begin", colTxn: c[colTxn], colNode: e.Node})
		}
	}
	switch {
	case e.Message != 0, e.EventKind() == engine.TraceSync, e.EventKind() == engine.TraceTimestamp:
	case e.EventKind() == engine.TraceSubmit:
		t.request = request{statement: e.Statement(), key: e.Key(), value: e.Value()}
		t.op = operation.Submitted(e)
	case e.EventKind() == engine.TraceReply:
		c[colStatement] = t.request.statement
		l.addReply(e, t, c)
	case e.EventKind() == engine.TraceWait:
		c[colStatement] = t.request.statement
		for _, holder := range view.Items(e.Payload.Holders) {
			c[colBy] = phrase.Txn(holder)
			l.add(e.Seq, c)
		}
	default:
		c[colValue] = cmp.Or(e.RecordType(), e.Detail)
		l.add(e.Seq, c)
	}
}

// replyOps names the replies that end a transaction.
var replyOps = map[string]string{
	view.ReplyCommitted: "commit", view.ReplyRolledBack: "rollback", view.ReplyAborted: "abort",
}

// addReply adds what t's request has done, now that it has the reply e.
func (l *eventLog) addReply(e *engine.TraceView, t *loggedTxn, c cells) {
	add := func(op, key, value string) {
		c[colOp], c[colKey], c[colValue] = op, key, value
		l.add(e.Seq, c)
	}
	request := &t.request
	if op := replyOps[e.ReplyType()]; op != "" {
		add(op, "", "")
	}
	hasSucceeded := e.ReplyType() == view.ReplyOK || e.ReplyType() == view.ReplyValue
	d := operation.Named(request.statement)
	result := operation.Returned(e)
	if d.ReadsOneKey() && (hasSucceeded || operation.HasRejectedValue(e)) {
		value := "" // the trace lacks the value that an INCR or a CPUT has read; finishReads adds it
		if d.Returns == operation.OldValue {
			value = result.String()
		}
		t.reads[request.key] = append(t.reads[request.key], len(l.events))
		add(t.readOp(request.key), request.key, value)
	}
	if !hasSucceeded {
		return
	}
	if d.Writes() {
		// Log every write as overwritten; finishTxn relabels the last one of each key.
		t.writes[request.key] = append(t.writes[request.key], len(l.events))
		add("overwritten", request.key, operation.Written(t.op, result).String())
	}
	switch request.statement {
	case "SCAN":
		t.scanSeq = e.Seq
		add("scan", "", request.value)
	case "SAVEPOINT":
		t.savepoints[request.value] = len(l.events)
	case "ROLLBACK TO":
		for key, list := range t.writes {
			kept, _ := slices.BinarySearch(list, t.savepoints[request.value])
			t.writes[key] = list[:kept]
		}
	}
}

// finish ends the log, and completes the columns of its events.
func (l *eventLog) finish(sess *session.Sessions) {
	cluster := sess.Cluster()
	l.readTrace(cluster)
	l.recordPartition(cluster)
	if h := cluster.History(); h != nil {
		for i := range h.Txns {
			if t := l.txns[phrase.Txn(h.Txns[i].ID)]; t != nil {
				l.finishTxn(t, &h.Txns[i], cluster)
			}
		}
	}
	slices.SortStableFunc(l.events, func(a, b event) int { return cmp.Compare(a.seq, b.seq) })
	for i := range l.events {
		c := &l.events[i].cells
		c[colAt] = strconv.Itoa(i + 1)
		if t := l.txns[c[colTxn]]; t != nil {
			c[colSession] = cmp.Or(c[colSession], sess.Owner(t.id))
			c[colMode], c[colIsolation], c[colOutcome] = cmp.Or(t.mode, "autocommit"), t.level, t.outcome
		}
	}
}

// finishTxn adds what is known of a transaction only at the end.
func (l *eventLog) finishTxn(t *loggedTxn, h *engine.HistoryTxn, cluster *engine.Cluster) {
	t.level, t.outcome = h.Level.String(), h.Answer.String()
	if h.AsOf {
		t.mode = "as-of"
	}
	for _, list := range t.writes {
		if len(list) > 0 {
			l.events[list[len(list)-1]].cells[colOp] = "write"
		}
	}
	l.finishReads(t, h)
	if t.unknownSeq == 0 {
		return
	}
	// A commit counts even if its client was not told, and even if it is partial.
	status, _ := cluster.Status(t.id)
	if status.Outcome == view.OutcomeCommitted || status.Outcome == view.OutcomePartial {
		t.outcome = engine.HistoryCommitted.String()
		l.add(t.unknownSeq, cells{colOp: "commit", colTxn: phrase.Txn(t.id)})
	}
}

// finishReads takes the values that t's read events lack from the history, which has the reads in the same order.
func (l *eventLog) finishReads(t *loggedTxn, h *engine.HistoryTxn) {
	for _, op := range h.Ops {
		reads := t.reads[op.Key]
		if op.Kind != engine.HistoryRead || len(reads) == 0 {
			continue
		}
		value := &l.events[reads[0]].cells[colValue]
		*value = cmp.Or(*value, operation.Value{Data: op.Value, Exists: !op.None}.String())
		t.reads[op.Key] = reads[1:]
	}
}

// recordPartition adds an event for each pair of nodes that a partition separates.
func (l *eventLog) recordPartition(cluster *engine.Cluster) {
	groups, _ := cluster.Network()
	nodes := cluster.NodeNames()
	for _, group := range groups {
		for _, from := range nodes {
			for _, to := range nodes {
				if slices.Contains(group, from) && !slices.Contains(group, to) {
					l.add(l.seq, cells{colOp: "unreachable", colNode: to, colBy: from})
				}
			}
		}
	}
}
