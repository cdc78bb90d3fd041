package txntrace

import (
	"cmp"
	"slices"

	"conclave/engine"
	"conclave/engine/operation"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/view"
)

// ReadResult is what a statement has read, and what it has not seen.
type ReadResult struct {
	*Event // of type EventRead: the reply to the client

	Statement *Event
	Request   *Message // its last successful request; nil if the transaction's own write was the answer
	// HasOwnWrites reports whether the transaction had written a key that the statement has read.
	HasOwnWrites bool

	// Version is the version of the key that was read. Its CommitTS is 0 if there is none, or if the
	// statement is a scan. Its Txn is 0 if the node of the key is down.
	Version engine.VersionView

	// Missed is a newer version that belongs to the snapshot, and that the node did not have at the read. Its
	// CommitTS is 0 if there is none, or if the statement is a scan.
	Missed engine.VersionView

	// IsLeaseRead reports whether a replica has served the statement without asking a quorum.
	IsLeaseRead bool

	// MayBeBehind reports whether the snapshot is from a clock, and a newer version may have existed at the read.
	MayBeBehind bool

	// Change is a version that this read has seen, and an earlier read of the same keys has not. Its CommitTS is 0
	// if there is none.
	Change engine.VersionView
	// IsChangeOlder reports whether Change was committed even before that earlier read, whose clock was slow.
	IsChangeOlder bool

	// Uncommitted is another transaction's latest write of a key that the statement has read, if that
	// transaction had not committed by then. IsAborted reports whether it had aborted.
	Uncommitted *engine.TraceView
	IsAborted   bool
}

// IsScan reports whether the statement has read a span of keys.
func (r *ReadResult) IsScan() bool { return r.Statement.Statement() == "SCAN" }

// ReadResult returns the read that explains an open or committed transaction: the one that has met another
// transaction's write, or else its last statement. It returns nil if there is none.
func (t *Txn) ReadResult() *ReadResult {
	if !t.isResultCached && t.Cluster != nil && (t.Ending.State == Open || t.Ending.State == Committed) {
		t.result = t.findResult()
		t.isResultCached = true
	}
	return t.result
}

func (t *Txn) findResult() *ReadResult {
	unseen := t.unseenVersion()
	if t.Ending.State == Committed && len(Writers(t.Participants)) > 0 {
		isPlainCommit := t.Faults == nil && t.Coordinator.Wait == nil && t.IsOver()
		if !isPlainCommit || unseen != nil {
			return nil
		}
		return t.findRead((*ReadResult).hasMissedOpenWrite)
	}
	if unseen != nil {
		return t.resultOf(t.LastOfKind(unseen.Msg.Sent.Seq, engine.TraceSubmit))
	}
	hasMetWrite := func(r *ReadResult) bool {
		return r.hasMissedOpenWrite() || r.Change.CommitTS != 0 || t.Coordinator.Wait.isBetween(r.Statement.Seq, r.Seq)
	}
	if t.Ending.State == Committed {
		if r := t.findRead(hasMetWrite); r != nil {
			return r
		}
	}
	if last := t.Last(Now, func(e *Event) bool { return e.Statement() != "" && e.Statement() != "COMMIT" }); last.isRead() {
		return t.resultOf(last)
	}
	return nil
}

func (r *ReadResult) hasMissedOpenWrite() bool { return r.Uncommitted != nil && !r.IsAborted }

// isRead reports whether an event, which may be nil, is a client's GET or SCAN.
func (e *Event) isRead() bool { return e != nil && operation.Named(e.Statement()).OnlyReads() }

// findRead returns the latest match among the last reads of a few keys, or nil.
func (t *Txn) findRead(matches func(*ReadResult) bool) *ReadResult {
	const maxKeys = 4
	seen := map[string]bool{}
	for _, e := range slices.Backward(t.Events) {
		if !e.isRead() || seen[e.Key()] || len(seen) == maxKeys {
			continue
		}
		seen[e.Key()] = true
		if r := t.resultOf(e); r != nil && matches(r) {
			return r
		}
	}
	return nil
}

// resultOf returns what a statement has read, or nil.
func (t *Txn) resultOf(statement *Event) *ReadResult {
	reply := t.NextReply(statement)
	if reply == nil || !isSuccess(reply.TraceView) {
		return nil
	}
	r := &ReadResult{Event: &Event{TraceView: reply.TraceView, Type: EventRead}, Statement: statement}
	r.Request = findLast(t.Messages, func(m *Message) bool {
		isAnswered := m.Reply != nil && !m.Reply.IsRejection()
		return m.Is(view.MsgRead, view.MsgScan) && isAnswered && m.Sent.isBetween(statement.Seq, reply.Seq)
	})
	r.HasOwnWrites = t.Last(statement.Seq, func(e *Event) bool { return writesKeyOf(e.TraceView, statement) && t.IsWrite(e) }) != nil
	switch {
	case r.Request == nil && (!r.HasOwnWrites || r.IsScan()), r.IsScan() && statement.skipsLocked():
		return nil
	case r.Request == nil:
		return r
	case !r.IsScan():
		t.findVersion(r)
	}
	r.IsLeaseRead = t.LastOfKind(reply.Seq, engine.TraceLeaseRead).isBetween(statement.Seq, Now)
	r.MayBeBehind = t.mayBeBehind(r)
	t.findChange(r)
	t.findUncommitted(r)
	return r
}

// findVersion compares the reply to a GET with the versions that its key has now. They disagree if a former leader
// has served the read, or if a later commit has taken its timestamp from a slow clock.
func (t *Txn) findVersion(r *ReadResult) {
	key := r.Statement.Key()
	found := r.Request.Reply.Sent
	newest := t.VersionAt(key, r.Request.Sent.Payload.Snapshot)
	switch {
	case found.Status() != view.StatusNoValue:
		r.Version = t.VersionAt(key, found.Timestamp())
		if r.Version.CommitTS != found.Timestamp() {
			r.Version = engine.VersionView{CommitTS: found.Timestamp()}
		}
	case newest.Deleted && t.commitSeq(newest.Txn) > found.Seq:
		return
	case newest.Deleted:
		r.Version = newest
	}
	if newest.CommitTS > r.Version.CommitTS {
		r.Missed = newest
	}
}

// mayBeBehind computes ReadResult.MayBeBehind. The versions of a node that is down are unknown.
func (t *Txn) mayBeBehind(r *ReadResult) bool {
	if !timestamp.IsFromClock(r.Request.Sent.Payload.Snapshot) {
		return false
	}
	return slices.ContainsFunc(t.requestsOf(r), func(m *Message) bool {
		_, hasNewer := t.nextVersion(m)
		hasUnlistedKeys := m.Sent.Payload.NumKeys > len(view.Items(m.Sent.Payload.Keys))
		return hasNewer || hasUnlistedKeys || t.IsDown(m.To.Node)
	})
}

// requestsOf returns the successful reads of a statement.
func (t *Txn) requestsOf(r *ReadResult) []*Message {
	return filter(t.Messages, func(m *Message) bool {
		isAnswered := m.Reply != nil && !m.Reply.IsRejection()
		return m.Is(r.Request.Kind) && isAnswered && m.Sent.isBetween(r.Statement.Seq, r.Seq)
	})
}

// reaches reports whether a successful read has got as far as a key. A scan that stops at its LIMIT has not, if its
// snapshot has that many keys before the key. The trace lacks the keys that a scan returns, so they are counted in
// the store, but only for a small LIMIT.
func (t *Txn) reaches(m *Message, key string) bool {
	const maxLookups = 64
	read := &m.Sent.Payload
	if !read.ReadsKey(key) {
		return false
	}
	if read.Limit == 0 || read.Limit > maxLookups || m.Reply.Sent.Payload.NumPairs < read.Limit {
		return true
	}
	numBefore := 0
	spans := []view.KeySpan{{From: read.From, To: key}}
	if read.IsReverse {
		spans[0] = view.KeySpan{From: key + "\x00", To: read.To}
	}
	for i := 0; i < min(len(spans), maxLookups) && numBefore < read.Limit; i++ {
		span := spans[i]
		if span.To != "" && span.From >= span.To {
			continue
		}
		other, found := t.Cluster.Tooling().NextVersion(span.From, span.To, 0)
		if !found {
			continue
		}
		if t.existsAt(other.Key, read.Snapshot) {
			numBefore++
		}
		spans = append(spans, view.KeySpan{From: span.From, To: other.Key}, view.KeySpan{From: other.Key + "\x00", To: span.To})
	}
	return numBefore < read.Limit
}

// findChange compares each request of a statement with the first read of the same keys. A scan has one for each range.
func (t *Txn) findChange(r *ReadResult) {
	firstRead := map[readKeys]*Message{}
	for _, m := range t.Messages {
		read := &m.Sent.Payload
		isAnswered := m.Reply != nil && !m.Reply.IsRejection()
		isComparable := m.Is(r.Request.Kind) && read.Limit == 0 && read.Snapshot != 0
		if !isAnswered || !isComparable || r.HasOwnWrites {
			continue
		}
		span := keysOf(read)
		if m.Sent.Seq < r.Statement.Seq {
			firstRead[span] = cmp.Or(firstRead[span], m)
		} else if first := firstRead[span]; first != nil && m.Sent.Seq < r.Seq {
			version, found := t.nextVersion(first)
			isVisible := t.existsAt(version.Key, first.Sent.Payload.Snapshot) || t.existsAt(version.Key, read.Snapshot)
			if found && version.CommitTS <= read.Snapshot && isVisible {
				r.Change = version
				r.IsChangeOlder = t.isHiddenByClock(version.Txn, version.CommitTS, first.Sent.Seq)
			}
		}
	}
}

// NextReply returns the first reply to the client after an event, or nil.
func (t *Txn) NextReply(after *Event) *Event {
	return findFirst(t.eventsAfter(after.Seq), func(e *Event) bool { return e.ReplyType() != "" })
}

func isSuccess(reply *engine.TraceView) bool {
	return reply.ReplyType() == view.ReplyOK || reply.ReplyType() == view.ReplyValue
}

// findUncommitted searches the trace before a read for another transaction's write of its keys.
func (t *Txn) findUncommitted(r *ReadResult) {
	const window, maxAge = 2000, 20_000 // in events
	age := int(t.Cluster.TraceTotal() - r.Seq)
	if age > maxAge {
		return
	}
	hasSucceeded := map[uint64]bool{} // by transaction: its next reply
	write := t.Cluster.Tooling().FindClientEvent(age+window, func(v *engine.TraceView) bool {
		if v.Seq > r.Seq || v.Txn == t.ID {
			return false
		}
		if v.ReplyType() != "" {
			hasSucceeded[v.Txn] = isSuccess(v)
		}
		return writesKeyOf(v, r.Statement) && hasSucceeded[v.Txn]
	})
	reachesWrite := func(m *Message) bool { return t.reaches(m, write.Key()) }
	if write == nil || !slices.ContainsFunc(t.requestsOf(r), reachesWrite) {
		return
	}
	if !t.Related(write.Txn).hasWriteAt(write.Key(), r.Seq) {
		return
	}
	end := t.Related(write.Txn).Ending
	if end.State != Split && !end.Commit.isBetween(0, r.Seq) && write.Txn != r.Version.Txn {
		r.Uncommitted = write
		r.IsAborted = end.Abort.isBetween(0, r.Seq)
	}
}

// VersionAt returns the newest version of a key at a timestamp. Its CommitTS is 0 if the cluster shows none.
func (t *Txn) VersionAt(key string, ts uint64) (newest engine.VersionView) {
	if t.Cluster == nil || key == "" {
		return newest
	}
	for _, v := range t.Cluster.VersionViews(key) {
		if v.CommitTS <= ts {
			newest = v
		}
	}
	return newest
}

// existsAt reports whether a key has a value at a timestamp.
func (t *Txn) existsAt(key string, ts uint64) bool {
	v := t.VersionAt(key, ts)
	return v.CommitTS != 0 && !v.Deleted
}

// IsWrite reports whether an event is a client's write, other than one that has failed and so has left the
// transaction without it. A write that waits counts, and so does one whose conflict has ended the transaction.
func (t *Txn) IsWrite(e *Event) bool {
	if !IsWriteOf(e.TraceView, e.Key()) {
		return false
	}
	reply := t.NextReply(e)
	return reply == nil || (reply.ReplyType() != view.ReplyError && !operation.HasRejectedValue(reply.TraceView))
}

// HasWritten reports whether the transaction has a write of a key, as IsWrite defines it, that no ROLLBACK TO has undone.
func (t *Txn) HasWritten(key string) bool { return t.hasWriteAt(key, Now) }

// hasWriteAt is HasWritten just before a sequence number.
func (t *Txn) hasWriteAt(key string, before uint64) bool {
	for _, e := range slices.Backward(t.Events) {
		switch {
		case e.Seq >= before:
		case e.Statement() == "ROLLBACK TO":
			before = cmp.Or(t.savepointOf(e), e).Seq
		case e.Key() == key && t.IsWrite(e):
			return true
		}
	}
	return false
}

// savepointOf returns the SAVEPOINT to which a ROLLBACK TO has returned, or nil if it has failed.
func (t *Txn) savepointOf(rollback *Event) *Event {
	if reply := t.NextReply(rollback); reply == nil || !isSuccess(reply.TraceView) {
		return nil
	}
	return t.Last(rollback.Seq, func(e *Event) bool { return e.Statement() == "SAVEPOINT" && e.Value() == rollback.Value() })
}

// IsPhantom reports whether a version has made its key appear or disappear since a snapshot.
func (t *Txn) IsPhantom(key string, snapshot, version uint64) bool {
	seen, missed := t.VersionAt(key, snapshot), t.VersionAt(key, version)
	wasAbsent := seen.CommitTS == 0 || seen.Deleted
	return missed.CommitTS != 0 && wasAbsent != missed.Deleted
}

// Overwritten returns a version that another transaction committed while this one was open, and that this one
// has replaced. Its CommitTS is 0 if there is none.
func (t *Txn) Overwritten() (version engine.VersionView) {
	commit := t.CommitPoint()
	write := t.Last(Now, t.IsWrite)
	if commit == nil || write == nil || t.startTS == 0 {
		return version
	}
	v := t.VersionAt(write.Key(), commit.Payload.CommitTS-1)
	if v.CommitTS > t.startTS && v.Txn != t.ID && !t.isHiddenByClock(v.Txn, v.CommitTS, t.Events[0].Seq) {
		return v
	}
	return version
}

// UndoneWrites returns the keys whose writes a ROLLBACK TO has undone.
func (t *Txn) UndoneWrites(rollback *Event) (keys []string) {
	savepoint := t.savepointOf(rollback)
	if savepoint == nil {
		return nil
	}
	for _, e := range t.Events {
		if e.isBetween(savepoint.Seq, rollback.Seq) && t.IsWrite(e) {
			keys = append(keys, e.Key())
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// EarlierInserter returns the writer of a key whose insertion has failed just before the transaction's last reply, or 0.
func (t *Txn) EarlierInserter() uint64 {
	if t.Coordinator.LastAnswer == nil {
		return 0
	}
	failure := t.LastOfKind(t.Coordinator.LastAnswer.Seq, engine.TraceReply)
	if !failure.IsErrorFor(view.ReasonConditionFailed) {
		return 0
	}
	insert := t.LastOfKind(failure.Seq, engine.TraceSubmit)
	found := t.Last(failure.Seq, func(e *Event) bool { return e.Type == EventSend && e.Msg.Is(view.MsgValue) })
	if insert == nil || !insert.Payload.ExpectsNil || !found.isBetween(insert.Seq, Now) {
		return 0
	}
	return t.VersionAt(insert.Key(), found.Timestamp()).Txn
}
