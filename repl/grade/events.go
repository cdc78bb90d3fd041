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
	"conclave/repl/saga"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// The end state of a cluster can be forged, so a rubric can also examine how it came about. The
// event log lists what the clients and the nodes did during the set-up and the submission, and what
// has followed from that since (consequences.go), in order. It merges the engine's trace and the
// results of the statements.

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
	colMessage
	colFrom
	colTo
	colMode
	colIsolation
	colOutcome
	numColumns
)

var columnNames = [numColumns]string{"at", "op", "txn", "session", "node", "statement", "key",
	"value", "by", "message", "from", "to", "mode", "isolation", "outcome"}

// maxTrace is the number of trace events of one statement that the log can take.
const maxTrace = 100_000

// cells holds the columns of an event. One that does not apply is "".
type cells = [numColumns]string

type event struct {
	cells
	seq uint64 // of the trace event that it comes from, or follows
	// keyword is that of the statement which has run the operation in the column statement, if the two differ.
	keyword string
}

// String formats the event in the syntax of a pattern.
func (e *event) String() string {
	var pairs []string
	for column, cell := range e.cells {
		if column == colStatement && e.keyword != "" {
			pairs = append(pairs, "statement="+e.keyword)
		}
		if cell != "" {
			pairs = append(pairs, columnNames[column]+"="+lang.Quote(cell))
		}
	}
	return strings.Join(pairs, " ")
}

// eventLog records the events of one cluster.
type eventLog struct {
	names  nodename.Table // of the nodes, when the submission has ended
	events []*event
	txns   map[string]*loggedTxn
	seq    uint64 // of the last trace event that was read

	causes   causes
	rowReads []rowRead           // that have no event yet
	crashes  map[string][]uint64 // the seq of each crash of each node

	// cluster is the one on which the submission runs. A task may replace that of the sessions.
	cluster *engine.Cluster

	phase           author // of the statements that are running
	student, rubric actions
	// setupFaults are the faults that the set-up has left, and that have not been repaired since.
	setupFaults []string

	hasMessages   bool // some pattern of the rubric asks for messages
	hasRaftEvents bool // some pattern names an op of raft_events.go
	hasGap        bool // the trace has dropped events before they were read
	isStale       bool // the cluster has run since the last call of update
}

func (r *Rubric) newEventLog() *eventLog {
	return &eventLog{
		txns:    map[string]*loggedTxn{},
		causes:  causes{unassigned: map[string][]*event{}, waiting: map[string]*lang.Row{}},
		crashes: map[string][]uint64{},

		hasMessages:   r.hasEventTerm(term.asksForMessages),
		hasRaftEvents: r.hasEventTerm(term.namesRaftOp),
	}
}

// request is a statement that a client has submitted.
type request struct{ statement, key, value string }

// loggedTxn is what an eventLog remembers of a transaction.
type loggedTxn struct {
	id                   uint64
	session              string
	node                 string // its coordinator
	beginSeq, lastSeq    uint64 // its first and its latest trace event
	mode, level, outcome string
	request              request    // its latest operation
	op                   *engine.Op // that operation's kind and operands
	replySeq             uint64     // its latest reply
	scanSeq              uint64     // the reply to its latest scan
	unknownSeq           uint64     // when its client was told that the outcome is unknown, or 0

	hasBeginEvent, hasCommitEvent bool
	hasAbortEvent                 bool // or one of a rollback
	// author has begun the transaction, or has taken it over. It decides whether the log follows the transaction.
	author author

	writes     map[string][]*event // the writes of each key that are not undone, oldest first
	savepoints map[string]uint64   // the seq of each savepoint
	reads      map[string][]*event // the reads of each key, oldest first, without those of scans
}

// readOp returns the op of a read of key.
func (t *loggedTxn) readOp(key string) string {
	if len(t.writes[key]) > 0 {
		return "read-own"
	}
	return "read"
}

func (l *eventLog) add(seq uint64, c cells) *event {
	e := &event{cells: c, seq: seq}
	l.events = append(l.events, e)
	return e
}

// record adds the events up to r, a result of the set-up or the submission. l may be nil.
func (l *eventLog) record(sess *session.Sessions, r *session.Result) {
	if l == nil {
		return
	}
	l.recordTrace(sess)
	l.addResult(sess, r)
	if l.phase == byStudent {
		l.student.note(r)
		l.noteRepairs(&l.student)
	}
}

// recordTrace adds all trace events since its last call.
func (l *eventLog) recordTrace(sess *session.Sessions) {
	l.cluster = sess.Cluster()
	trace := l.readTrace()
	for i := range trace {
		l.addRaftEvents(&trace[i])
		l.addTraced(sess, &trace[i])
		l.addRowReads(trace[i].Seq)
	}
}

// addResult adds the events of a statement's result. The trace up to it must have been added.
func (l *eventLog) addResult(sess *session.Sessions, r *session.Result) {
	l.causes.note(r)
	c := cells{colOp: "statement", colTxn: r.Txn, colSession: r.Session,
		colStatement: lang.Keyword(r.Stmt), colValue: r.Statement}
	switch st := r.Stmt.(type) {
	case lang.Expect, lang.Invalid:
		return
	case lang.Set:
		c[colKey] = st.Name
	case lang.Import:
		if st.HasData { // SAVE has replaced the options with the rows
			c[colValue] = importWithoutOptions(st)
		}
	case lang.Begin, lang.Commit, lang.Rollback: // the last two may have AND CHAIN
		l.recordMode(sess, r)
	case lang.Do:
		l.recordUndo(r, st.Undo)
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

// recordUndo adds an event for each write of a DO's UNDO.
func (l *eventLog) recordUndo(r *session.Result, undo lang.Writes) {
	for _, w := range undo {
		op, _ := session.OpOf(w)
		l.add(l.seq, cells{colOp: "undo", colTxn: r.Txn, colStatement: lang.Keyword(w),
			colKey: op.Key, colValue: operation.FormatOperands(&op)})
	}
}

// readTrace returns the trace events since its last call.
func (l *eventLog) readTrace() (trace []engine.TraceView) {
	if total := l.cluster.TraceTotal(); total > l.seq {
		trace = l.cluster.Trace(int(total - l.seq))
		// A full trace first drops the rounds that a waiting cluster repeats, which hide nothing, and
		// then its oldest events.
		if total-l.seq > maxTrace && l.cluster.Trace(0)[0].Seq > l.seq+1 {
			l.hasGap = true
		}
		l.seq = total
		l.isStale = true
	}
	l.cluster.LimitTrace(maxTrace) // also after a SET trace
	return trace
}

func newLoggedTxn(sess *session.Sessions, id uint64, by author) *loggedTxn {
	t := &loggedTxn{id: id, session: sess.Owner(id), author: by,
		writes: map[string][]*event{}, savepoints: map[string]uint64{}, reads: map[string][]*event{}}
	if strings.HasPrefix(sess.Tooling().JobKey(id), saga.Key("")) {
		t.mode = "saga"
	}
	return t
}

func (l *eventLog) addTraced(sess *session.Sessions, e *engine.TraceView) {
	c := cells{colOp: e.Event, colTxn: phrase.Txn(e.Txn), colNode: e.Node, colKey: e.Key()}
	t := l.txns[c[colTxn]]
	if t == nil {
		t = newLoggedTxn(sess, e.Txn, l.phase)
	}
	if e.Txn != 0 && !t.hasBeginEvent {
		t.hasBeginEvent = true
		t.node, t.beginSeq = e.Node, e.Seq
		l.txns[c[colTxn]] = t
		l.add(e.Seq, cells{colOp: "begin", colTxn: c[colTxn], colNode: e.Node})
	}
	t.lastSeq = e.Seq
	if e.EventKind() == engine.TraceCrash {
		l.crashes[e.Node] = append(l.crashes[e.Node], e.Seq)
	}
	isContinued := e.EventKind() == engine.TraceSubmit || e.EventKind() == engine.TraceResolved
	if isContinued && l.phase == byStudent {
		t.author = byStudent
	}
	switch {
	case e.Message != 0:
		if l.hasMessages {
			l.addMessage(e, c)
		}
	case e.EventKind() == engine.TraceSync, e.EventKind() == engine.TraceTimestamp:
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
			l.addOperation(e.Seq, t, c)
		}
	default:
		c[colValue] = cmp.Or(e.RecordType(), e.Detail)
		l.add(e.Seq, c)
	}
}

// addMessage adds an event in which a message is sent, delivered, refused or lost.
func (l *eventLog) addMessage(e *engine.TraceView, c cells) {
	c[colMessage] = e.MessageType()
	c[colValue] = e.Status()
	c[colFrom], c[colTo] = e.Node, e.Peer
	if e.EventKind() == engine.TraceDeliver {
		c[colFrom], c[colTo] = e.Peer, e.Node
	}
	l.add(e.Seq, c)
}

// replyOps names the replies that end a transaction.
var replyOps = map[string]string{
	view.ReplyCommitted: "commit", view.ReplyRolledBack: "rollback", view.ReplyAborted: "abort",
}

// addReply adds what t's request has done, now that it has the reply e.
func (l *eventLog) addReply(e *engine.TraceView, t *loggedTxn, c cells) {
	add := func(op, key, value string) *event {
		c[colOp], c[colKey], c[colValue] = op, key, value
		return l.addOperation(e.Seq, t, c)
	}
	t.replySeq = e.Seq
	request := &t.request
	if op := replyOps[e.ReplyType()]; op != "" {
		add(op, "", "")
		t.hasCommitEvent = t.hasCommitEvent || op == "commit"
		t.hasAbortEvent = t.hasAbortEvent || op != "commit"
	}
	hasSucceeded := e.ReplyType() == view.ReplyOK || e.ReplyType() == view.ReplyValue
	d := operation.Named(request.statement)
	result := operation.Returned(e)
	if d.ReadsOneKey() && (hasSucceeded || operation.HasRejectedValue(e)) {
		value := "" // the trace lacks the value that an INCR or a CPUT has read; completeReads adds it
		if d.Returns == operation.OldValue {
			value = result.String()
		}
		read := add(t.readOp(request.key), request.key, value)
		t.reads[request.key] = append(t.reads[request.key], read)
	}
	if !hasSucceeded {
		return
	}
	if d.Writes() {
		// Log every write as overwritten; updateTxn relabels the last one of each key.
		write := add("overwritten", request.key, operation.Written(t.op, result).String())
		t.writes[request.key] = append(t.writes[request.key], write)
	}
	switch request.statement {
	case "SCAN":
		t.scanSeq = e.Seq
		add("scan", "", request.value)
	case "SAVEPOINT":
		t.savepoints[request.value] = e.Seq
	case "ROLLBACK TO":
		isUndone := func(write *event) bool { return write.seq > t.savepoints[request.value] }
		for key, list := range t.writes {
			t.writes[key] = slices.DeleteFunc(list, isUndone)
		}
	}
}

// beginSubmission must be called between the set-up and the submission. l may be nil.
func (l *eventLog) beginSubmission(sess *session.Sessions) {
	if l == nil {
		return
	}
	l.recordTrace(sess)
	l.setupFaults = l.faults()
	l.phase = byStudent
}

// endSubmission must be called between the submission and its clean-up.
func (l *eventLog) endSubmission(sess *session.Sessions) {
	l.recordTrace(sess)
	l.recordPartition()
	l.names = sess.Tooling().Names()
	l.isStale = true
	l.update()
	// A crash point of the set-up may have fired in one of the student's statements.
	if len(l.faults()) > len(l.setupFaults) {
		l.student.hasDisturbed = true
	}
	l.phase = byRubric
}

// update completes the columns of the events with what is known now. It changes the events in place, so
// the positions of those that a task has already matched stay comparable with those of later ones.
func (l *eventLog) update() {
	if !l.isStale {
		return
	}
	l.isStale = false
	if h := l.cluster.History(); h != nil {
		for i := range h.Txns {
			if t := l.txns[phrase.Txn(h.Txns[i].ID)]; l.follows(t) {
				l.updateTxn(t, &h.Txns[i])
			}
		}
	}
	slices.SortStableFunc(l.events, func(a, b *event) int { return cmp.Compare(a.seq, b.seq) })
	for i, e := range l.events {
		c := &e.cells
		c[colAt] = strconv.Itoa(i + 1)
		if t := l.txns[c[colTxn]]; t != nil {
			c[colSession] = cmp.Or(c[colSession], t.session)
			c[colMode], c[colIsolation], c[colOutcome] = cmp.Or(t.mode, "autocommit"), t.level, t.outcome
		}
	}
}

// updateTxn adds what only the history and the nodes' logs know of a transaction.
func (l *eventLog) updateTxn(t *loggedTxn, h *engine.HistoryTxn) {
	t.level, t.outcome = h.Level.String(), h.Answer.String()
	if h.AsOf {
		t.mode = "as-of"
	}
	for _, list := range t.writes {
		for i, write := range list {
			write.cells[colOp] = "overwritten"
			if i == len(list)-1 {
				write.cells[colOp] = "write"
			}
		}
	}
	t.completeReads(h)
	// A commit counts even if its client was not told, and even if it is partial.
	if !t.hasCommitEvent && (t.unknownSeq != 0 || h.Answer == engine.HistoryUnknown) {
		status, _ := l.cluster.Status(t.id)
		if status.Outcome == view.OutcomeCommitted || status.Outcome == view.OutcomePartial {
			t.hasCommitEvent = true
			l.add(cmp.Or(t.unknownSeq, t.replySeq), cells{colOp: "commit", colTxn: phrase.Txn(t.id)})
		}
	}
	if t.hasCommitEvent {
		t.outcome = engine.HistoryCommitted.String()
	}
	l.addUntoldAbort(t, h)
	if t.hasAbortEvent && h.Answer == engine.HistoryOpen {
		t.outcome = engine.HistoryAborted.String()
	}
}

// completeReads takes the values that t's read events lack from the history, which has the reads in the same order.
func (t *loggedTxn) completeReads(h *engine.HistoryTxn) {
	numDone := map[string]int{}
	for _, op := range h.Ops {
		reads := t.reads[op.Key][numDone[op.Key]:]
		if op.Kind != engine.HistoryRead || len(reads) == 0 {
			continue
		}
		value := &reads[0].cells[colValue]
		*value = cmp.Or(*value, operation.Value{Data: op.Value, Exists: !op.None}.String())
		numDone[op.Key]++
	}
}

// recordPartition adds an event for each pair of nodes that a partition separates.
func (l *eventLog) recordPartition() {
	groups, _ := l.cluster.Network()
	nodes := l.cluster.NodeNames()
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
