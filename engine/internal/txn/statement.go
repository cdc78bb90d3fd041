package txn

import (
	"strconv"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/slab"
	"conclave/engine/operation"
	"conclave/engine/tooling"
	"conclave/engine/view"
)

// Op is one data operation of the client.
type Op view.Op

// span returns the keys that a Scan reads.
func (o *Op) span() base.Span { return base.Span{Lo: o.Key, Hi: o.To} }

// Facts describes the operation for the trace.
func (o *Op) Facts() base.Facts {
	d := o.describe()
	f := base.Facts{Request: d.Word}
	switch {
	case o.Kind.OnSavepoint():
		f.Value = o.Key
	case o.Kind == view.OpScan:
		f.Value = o.describeScan()
	default:
		f.Key = o.Key
		f.Value = operation.FormatOperands((*view.Op)(o))
		if f.Value == "" && len(d.Operands) > 0 { // keep the space before an empty value
			f.Text = d.Word + " " + o.Key + " "
		}
	}
	if o.locks() {
		f.Value = base.JoinWords(f.Value, o.LockClause())
	}
	return f
}

// describeScan returns the span and the limit of a scan as the trace shows them.
func (o *Op) describeScan() string {
	if keys := o.batchKeys(); len(keys) > 0 {
		return msg.DescribeBatch(len(keys), keys[0])
	}
	text := "[" + o.Key + ", " + o.To + ")"
	if o.Reverse {
		text += " REVERSE"
	}
	if o.Limit > 0 {
		text += " LIMIT " + strconv.Itoa(o.Limit)
	}
	return text
}

func (o *Op) describe() *operation.Descriptor { return operation.Of(o.Kind) }

func (o *Op) writes() bool { return o.describe().Writes() }

// isTableLock reports whether the operation locks a SQL table (rule L18 in protocol.md).
func (o *Op) isTableLock() bool {
	_, isTableLock := o.Filter.(tooling.TableLock)
	return isTableLock
}

// statement is the data operation in progress, with its current request and partial results.
type statement struct {
	Request
	txn        *Txn
	op         *Op     // owned by the client
	readTS     base.TS // the snapshot that this statement reads
	locked     bool    // the lock needed for the next step is held, or none is needed
	*scanState         // nil unless the operation is a Scan
}

// scanState is the progress of a SCAN.
type scanState struct {
	rest    base.Span // the keys still to be read
	piece   base.Span // the part of rest that was last requested from a range
	done    bool      // the whole span has been read
	results []msg.Pair

	// tombstones has the deleted keys that a batched read has found so far.
	tombstones []msg.Pair

	// For a locking scan:
	found       []msg.Pair // read, but not yet locked
	skipped     []string   // sorted keys excluded by SKIP LOCKED
	needsRescan bool       // the span must be read again at a new snapshot
	locksFirst  bool       // the request for the lock also reads the key, in place of a scan
}

// Do starts a data operation. No other operation may be in progress, and the caller must not modify
// op until this one has finished. Requests and the reply go to out as effects, which the node
// performs.
func (t *Txn) Do(op *Op, out *effect.List) {
	s := &t.statement
	if t.Locking {
		op = t.withSharedLock(op)
	}
	// An operation that needs no lock counts as locked from the start.
	s.op, s.locked = op, !op.locks() && !t.locksWrite(op)
	s.scanState = nil
	if t.lockState != nil && op.Part != view.NextPart {
		t.lockState.endStatement(out)
	}
	if op.Kind.OnSavepoint() {
		t.applySavepointOp(op, out)
		return
	}
	if op.Kind == view.OpScan {
		s.scanState = t.newScanState()
		s.rest, s.done = op.span(), op.span().Empty()
	}
	if op.SameSnapshot || op.SetsSnapshot {
		t.chooseSnapshot(op, out)
	}
	switch {
	case t.snapshot == 0 && out.Oracle.Node != 0: // O2
		t.RequestTimestamp(msg.ForStart, out)
	case t.readsLatest() && !t.Autocommit && t.AsOf == 0 && s.locked && !op.SameSnapshot:
		s.runAtNewSnapshot(out)
	default:
		s.run(out)
	}
}

// run executes the operation at the transaction's snapshot.
func (s *statement) run(out *effect.List) {
	s.readTS = s.txn.snapshot
	s.pinSnapshot()
	if !s.locked {
		s.beginLocking(out)
		return
	}
	s.perform(out)
}

// runAtNewSnapshot is run with a snapshot for this statement alone, under READ COMMITTED or
// two-phase locking.
func (s *statement) runAtNewSnapshot(out *effect.List) {
	t := s.txn
	if out.Oracle.IsRemote() {
		t.RequestTimestamp(msg.ForSnapshot, out)
		return
	}
	t.snapshot = out.NextSnapshotTS(t.ID, t.Node)
	if out.Oracle.Source != nil {
		t.beginUncertainty(out)
	}
	s.run(out)
}

// perform executes the operation, or requests the data that it needs first.
func (s *statement) perform(out *effect.List) {
	t := s.txn
	switch {
	case s.op.describe().IsBlindWrite():
		// A blind write cannot fail: the client has checked the size of its operands.
		value, _ := operation.Apply((*view.Op)(s.op), operation.Value{})
		t.Write(s.op.Key, storedValue(value))
		t.NewReply(out)
	case s.op.Kind == view.OpLock:
		t.NewReply(out)
	case s.op.Kind == view.OpScan:
		s.continueScan(out)
	default:
		if t.HasWritten() {
			if w, own := t.writes.get(s.op.Key); own { // read your own writes (R1)
				s.finishRead(&base.Version{Txn: t.ID, Value: w.Value}, true, out)
				return
			}
		}
		s.startRequest(out)
	}
}

// blindWriteCheckTS returns the timestamp of the conflict check for a write that read nothing (rule
// P2.3 in protocol.md).
func (t *Txn) blindWriteCheckTS() base.TS {
	if t.readsLatest() {
		return base.Unchecked
	}
	return t.Start
}

// Write buffers a PUT or DELETE, and touches only the buffer. A client may call it in place of Do
// if the transaction is optimistic and has a fixed snapshot.
func (t *Txn) Write(key string, v base.Value) { t.write(key, v, t.blindWriteCheckTS()) }

func (t *Txn) write(key string, v base.Value, check base.TS) {
	if b := &t.writes; b.len() == 0 {
		b.small = t.writeStorage()
	}
	if t.undo != nil {
		t.undo.record(&t.writes, key)
	}
	t.writes.put(key, v, check)
}

// startRequest sends the statement's next request under a new number, and starts its timeout.
func (s *statement) startRequest(out *effect.List) {
	s.txn.seq++
	s.reported = nil
	s.send(out)
	s.markSent(statementArg, out)
}

// send sends or resends the current request: a lock, a read, or the next piece of a scan.
func (s *statement) send(out *effect.List) {
	t := s.txn
	desc := s.locate(out.RoutingTable())
	s.Addr = desc.Addr()
	switch {
	case !s.locked:
		s.sendLock(s.key(), out)
	case s.op.Kind == view.OpScan:
		s.sendScan(desc, out)
	default:
		m := slab.New(&out.Reads)
		m.Header, m.Seq, m.Key, m.ReadTS = t.Head(s.Addr), t.seq, s.op.Key, s.readTS
		m.UncertaintyLimit = t.uncertainty.limit
		out.Send(m)
	}
}

// isCurrent reports whether a reply with this number answers the pending request.
func (s *statement) isCurrent(seq uint64) bool {
	return s.txn.Phase == Active && s.Pending && seq == s.txn.seq
}

// HandleReadReply is the fast path of Receive for a ReadReply.
func (t *Txn) HandleReadReply(m *msg.ReadReply, out *effect.List) {
	s := &t.statement
	if !s.isCurrent(m.Seq) || s.op.Kind == view.OpScan {
		return
	}
	s.Close(out)
	if m.Failure.Code != msg.None {
		s.handleReadFailure(&m.Failure, out)
		return
	}
	t.uncertainty.hasRead = true
	if t.Locking || t.Isolation == base.Serializable { // spares the other levels a call
		t.trackRead(s.op.Key)
	}
	s.finishRead(&m.Version, m.Found, out)
}

// trackRead protects the read of a single key until the transaction ends.
func (t *Txn) trackRead(key string) {
	if t.Locking {
		t.keepRead(key)
	} else if t.tracksReads() {
		t.reads = append(t.reads, base.Read{Point: true, Span: base.Span{Lo: key}})
	}
}

// tracksReads reports whether reads are recorded for validation at commit (P2.5).
func (t *Txn) tracksReads() bool {
	return t.Isolation == base.Serializable && (!t.ReadOnly || t.Locking)
}

// finishRead completes an operation on one key with the version that was read.
func (s *statement) finishRead(v *base.Version, found bool, out *effect.List) {
	t := s.txn
	found = found && !v.Value.Tombstone
	reply := t.NewReply(out)
	reply.Found = found
	reply.Version = *v
	if s.op.writes() {
		s.modify(reply)
	}
}

// failureCodes has the code for each way in which an operation can reject the value that it read.
var failureCodes = [...]msg.Code{
	operation.ConditionFailed: msg.ConditionFailed,
	operation.NotInteger:      msg.NotInteger,
	operation.TooLong:         msg.ValueTooLong,
}

// modify completes a read-modify-write, whose reply so far has the version that was read.
func (s *statement) modify(reply *Reply) {
	value, failure := operation.Apply((*view.Op)(s.op), reply.Value())
	if failure != operation.OK {
		reply.Failure = msg.Reason{Code: failureCodes[failure], Key: s.op.Key}
		return
	}
	s.txn.write(s.op.Key, storedValue(value), s.readTS)
	reply.Previous = reply.Version
	if s.op.describe().Returns == operation.NewValue {
		reply.Found = value.Exists
		reply.Version = base.Version{Txn: s.txn.ID, Value: storedValue(value)}
	}
}

func storedValue(v operation.Value) base.Value {
	return base.Value{Data: v.Data, Tombstone: !v.Exists}
}

// fail ends the statement with an error. The transaction stays open and unchanged.
func (s *statement) fail(reason msg.Reason, out *effect.List) {
	if s.op.Lock != 0 {
		s.stopWaiting(reason, out)
		return
	}
	s.Close(out)
	s.txn.SetReply(Reply{Failure: reason}, out)
}

// abandon closes a request that may be queued at its participant. A later RELEASE removes it there.
func (s *statement) abandon(out *effect.List) {
	if s.Pending {
		s.txn.addLockRange(s.Addr)
		s.Close(out)
	}
}
