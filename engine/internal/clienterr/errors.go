package clienterr

import (
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"conclave/engine/internal/base"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/node"
	"conclave/engine/internal/participant"
	"conclave/engine/internal/txn"
	"conclave/engine/operation"
	"conclave/engine/protocol"
	"conclave/engine/protocol/repair"
	"conclave/engine/view"
	"conclave/util/text/excerpt"
)

// ErrRolledBack is the result of a statement whose transaction was rolled back while it waited.
// Clients never see it: they get the result of the ROLLBACK.
var ErrRolledBack = errors.New("rolled back")

// Builder builds the errors of one transaction.
type Builder struct {
	World *node.World
	Txn   base.TxnID
	Node  base.NodeID // the transaction's coordinator
	// IsLocking is true under two-phase locking, where the transaction has no snapshot.
	IsLocking bool
	// IsPartialCommit is true if some nodes have committed their writes although the commit has
	// failed. The message must then not say that the transaction has aborted.
	IsPartialCommit bool
	// IsOnePhase is true if each participant was asked to commit at once, so that none has prepared
	// or voted.
	IsOnePhase bool
	// State is the coordinator's state of the transaction, or nil. It shows when a lock was granted.
	State *txn.Txn
}

// errorf returns an Error that identifies only the transaction.
func (b Builder) errorf(kind error, format string, args ...any) *view.Error {
	e := &view.Error{Kind: kind, Txn: uint64(b.Txn)}
	b.setMessage(e, format, args...)
	return e
}

// setMessage replaces the message of an error.
func (b Builder) setMessage(e *view.Error, format string, args ...any) {
	e.Message = ""
	e.Appendf(format, args...)
}

// AlreadyEnded returns the error for an operation on a transaction that has ended.
func (b Builder) AlreadyEnded() error {
	return b.errorf(view.ErrNoTxn, "%v has already ended. Begin a new transaction.", b.Txn)
}

// AlreadyDecided returns the error for a ROLLBACK that comes after the commit decision.
func (b Builder) AlreadyDecided() error {
	return b.errorf(view.ErrNoTxn,
		"%v has already been decided: the result of its COMMIT applies.", b.Txn)
}

// Irrevocable returns the error for a ROLLBACK that comes before the decision, but after the
// coordinator has given up its right to abort, as by PRECOMMIT or DECIDE.
func (b Builder) Irrevocable() error {
	return b.errorf(view.ErrNoTxn,
		"it is too late to roll %v back: the result of its waiting statement applies.", b.Txn)
}

// Cancelled returns the error for a statement whose transaction was rolled back while it waited.
func (b Builder) Cancelled() error {
	return b.errorf(view.ErrNoTxn, "%v was rolled back while it waited.", b.Txn)
}

// AlreadyFailed returns the error for an operation on a transaction that an earlier error aborted.
func (b Builder) AlreadyFailed() error {
	return b.errorf(view.ErrTxnAborted,
		"%v has failed and changed nothing. Roll back and begin again.", b.Txn)
}

// CoordinatorLost returns the error for a transaction that was aborted by its coordinator's crash.
func (b Builder) CoordinatorLost() error {
	e := b.errorf(view.ErrUnavailable, "%v is lost: its coordinator %v crashed.",
		b.Txn, b.World.Name(b.Node))
	e.Node = b.World.Name(b.Node)
	return node.ExplainOutage(b.World, e)
}

// OutcomeUnknown returns the error for a COMMIT whose coordinator crashed before it replied.
func (b Builder) OutcomeUnknown() error {
	e := b.errorf(view.ErrOutcomeUnknown,
		"%v crashed before reporting the outcome of %v: it may have committed.",
		b.World.Name(b.Node), b.Txn)
	e.Node = b.World.Name(b.Node)
	return node.ExplainOutage(b.World, e)
}

// CommitPending returns the error for a client that stops waiting before its COMMIT is durable.
func (b Builder) CommitPending() error {
	return b.errorf(view.ErrOutcomeUnknown, "%v was about to commit: check Status later.", b.Txn)
}

// Waiting returns the error for a statement that is blocked.
func (b Builder) Waiting(w view.Wait) error {
	e := b.errorf(view.ErrWaiting, "%v waits %s.", b.Txn, b.describeWait(w))
	e.Key, e.Node, e.Other = w.Key, b.nodeOf(w.Key), w.Txn
	return e
}

// ContextDone returns the error for a transaction whose context has ended with cause. w is what the
// statement was waiting for, if anything.
func (b Builder) ContextDone(cause error, w view.Wait) error {
	e := b.errorf(view.ErrCanceled, "%v was rolled back (%v).", b.Txn, cause)
	if w.Reason != "" {
		b.setMessage(e, "%v was rolled back (%v) while it waited %s.",
			b.Txn, cause, b.describeWait(w))
	}
	e.Cause, e.Key, e.Node, e.Other = cause, w.Key, b.nodeOf(w.Key), w.Txn
	return e
}

// describeWait describes what a statement is waiting for, and any fault that keeps the wait from
// ending.
func (b Builder) describeWait(w view.Wait) *base.Sentence {
	switch {
	case w.Reason == view.WaitStep:
		return base.Sentencef("for STEP or RUN")
	case w.Reason == view.WaitBreakpoint:
		return base.Sentencef("at a BREAK, for STEP or RUN")
	case w.Txn == 0:
		return base.Sentencef("for a reply")
	case w.Reason == view.WaitTTL:
		return base.Sentencef("for %s on %s, until %s commits or its lock expires", w.Key,
			b.nodeOf(w.Key), base.TxnID(w.Txn))
	}
	holderState := "holds it"
	if w.Reason == view.WaitInDoubt {
		holderState = "is in doubt"
	}
	return base.Sentencef("for %s on %s: %s %s%s",
		w.Key, b.nodeOf(w.Key), base.TxnID(w.Txn), holderState, b.describeObstacles(w))
}

// holderCoordinator returns the coordinator of a transaction that blocks this one, or nil if that
// transaction has just ended.
func (b Builder) holderCoordinator(holder base.TxnID) *node.Node {
	for _, n := range b.World.Nodes[1:] {
		for _, r := range n.Participants() {
			request, _ := r.FindQueuedRequest(b.Txn)
			for _, h := range request.Holders {
				if h.Txn == holder {
					return b.World.Nodes[h.Coordinator]
				}
			}
		}
	}
	return nil
}

// nodeOf returns the name of the node that serves key, or "" for an empty key.
func (b Builder) nodeOf(key string) string {
	if key == "" {
		return ""
	}
	return b.World.Name(b.World.Shared.Directory.Locate(key).Node)
}

// FromReason converts a protocol failure into a client error.
func (b Builder) FromReason(reason msg.Reason) error {
	e, _ := b.Symptom(reason)
	return e
}

// Symptom is like FromReason, and also returns the kind of obstacle that the message names.
func (b Builder) Symptom(reason msg.Reason) (e *view.Error, stated repair.Kind) {
	e = &view.Error{Kind: KindOf(reason.Code), Txn: uint64(b.Txn)}
	e.Appendf("%s", b.describeReason(reason))
	stated = statedBy(reason.Code)
	// For this code, reason.Key is the name of a savepoint and belongs to no node.
	if reason.Code == msg.NoSavepoint {
		return e, stated
	}
	if reason.Code == msg.NewerVersion && b.IsLocking {
		b.setMessage(e, "%s", b.describeLockingConflict(reason))
	}
	if reason.Code == msg.VotedNo {
		e.Cause = operation.ErrVotedNo
	}
	if reason.NoVoteReason() != "" {
		e.Cause = operation.ErrVotedNoWithReason
		reason.Key = "" // it is no key
	}
	// Range is set only if a range did not reply in time, or could not be reached.
	switch {
	case reason.Range == 0:
	case reason.Code != msg.OutcomeUnknown && b.World.Nodes[b.Node].NeedsDirectory(reason.Range):
		reason.Node = b.World.Services.DirectoryNode
		b.setMessage(e, "%v has no working route to %v, and cannot reach the directory on %v.",
			b.World.Name(b.Node), reason.Range, b.World.Name(reason.Node))
		stated = repair.None
	case b.World.Shared.Settings.Replicated:
		stated = b.setRangeTimeout(e, reason)
	case b.lacksSecondVoter(reason):
		if missing := b.World.MissingVoters(reason.Range); missing != nil {
			reason.Node = missing[0]
		}
		stated = b.setRangeTimeout(e, reason)
	}
	e.Key, e.Other = reason.Key, uint64(reason.Txn)
	if reason.Node != 0 {
		e.Node = b.World.Name(reason.Node)
	} else {
		e.Node = b.nodeOf(reason.Key)
	}
	return node.ExplainOutage(b.World, e), stated
}

// KindOf returns the sentinel error for a failure code. The default is ErrUnavailable.
func KindOf(code msg.Code) error {
	switch code {
	case msg.NewerVersion, msg.ReadConflict, msg.LockLost, msg.Uncertain, msg.VotedNo:
		return view.ErrConflict
	case msg.Deadlock:
		return view.ErrDeadlock
	case msg.Locked, msg.LockTimeout:
		return view.ErrLocked
	case msg.OutcomeUnknown:
		return view.ErrOutcomeUnknown
	case msg.NotInteger:
		return view.ErrNotInteger
	case msg.ConditionFailed:
		return view.ErrConditionFailed
	case msg.NoSavepoint:
		return view.ErrNoSuchSavepoint
	case msg.SnapshotTooOld, msg.TooManyParticipants, msg.ValueTooLong:
		return view.ErrLimit
	case msg.RolledBack:
		return ErrRolledBack
	}
	return view.ErrUnavailable
}

// describeEnd says how the transaction has ended: "T1 aborted".
func (b Builder) describeEnd() *base.Sentence {
	if b.IsPartialCommit {
		return base.Sentencef("%v failed in part", b.Txn)
	}
	return base.Sentencef("%v aborted", b.Txn)
}

func (b Builder) describeReason(reason msg.Reason) *base.Sentence {
	id := b.Txn
	switch reason.Code {
	case msg.NewerVersion:
		return base.Sentencef("%v: %s was written by %v %v, after %v's snapshot %v.",
			b.describeEnd(), reason.Key, reason.Txn, reason.TS, id, reason.ReadTS)
	case msg.ReadConflict:
		return base.Sentencef("%v: it read %s, which %v is writing.",
			b.describeEnd(), reason.Key, reason.Txn)
	case msg.LockLost:
		return base.Sentencef("%v lost its lock on %s: %s.", id, reason.Key, b.whyLockLost(reason.Key))
	case msg.Deadlock:
		return b.describeDeadlock(reason)
	case msg.Locked:
		return base.Sentencef("%v holds %s, and NOWAIT does not wait.", reason.Txn, reason.Key)
	case msg.LockTimeout:
		return base.Sentencef("%v holds %s, and the lock-timeout has expired.", reason.Txn, reason.Key)
	case msg.AbortedByPeer:
		return b.describeAbortByPeer(id, reason)
	case msg.Uncertain:
		return base.Sentencef("%v: %s is uncertain. %v wrote it %v, after %v's snapshot %v, but "+
			"within max-offset, so it may have committed before %v began.",
			b.describeEnd(), reason.Key, reason.Txn, reason.TS, id, reason.ReadTS, id)
	case msg.LockExpired:
		return base.Sentencef("%v aborted: its locks outlived lock-ttl, and another transaction rolled "+
			"back its primary.", id)
	case msg.NoTimestamp:
		return base.Sentencef("%v got no timestamp from the oracle on %v.", id, b.World.Name(reason.Node))
	case msg.RangeSplit:
		if reason.Node != 0 { // X3
			return base.Sentencef("%v followed a stale route to %v, which is down. The route is now "+
				"corrected: run the transaction again.", id, b.World.Name(reason.Node))
		}
		return base.Sentencef("a range was split during the vote on %v.", id)
	case msg.BelowWatermark:
		return base.Sentencef("the request of %v is too old: its outcome is no longer recorded.", id)
	case msg.VotedNo, msg.DiskFull:
		return b.describeRefusal(reason)
	case msg.HeuristicAbort:
		return base.Sentencef("%v: %v voted no, because RESOLVE had aborted it there.",
			b.describeEnd(), b.World.Name(reason.Node))
	case msg.TooManyParticipants:
		return base.Sentencef("%v aborted: it has keys in more than %d ranges, the limit of three-phase "+
			"commit. Divide it, or SET protocol two-phase.", id, protocol.MaxParticipants)
	case msg.Refused:
		return base.Sentencef("%v is down.", b.World.Name(reason.Node))
	case msg.Timeout:
		return base.Sentencef("%v did not reply in time.", b.World.Name(reason.Node))
	case msg.OutcomeUnknown:
		return base.Sentencef("%v did not report the outcome of %v: it may have committed.",
			b.World.Name(reason.Node), id)
	}
	return describeStatementFailure(id, reason)
}

// describeLockingConflict describes a newer version under two-phase locking. Outside a scanned
// span, only a clock that is behind the writer's can cause one.
func (b Builder) describeLockingConflict(reason msg.Reason) *base.Sentence {
	if b.State == nil || txn.HasScanned(b.State, reason.Key) {
		return base.Sentencef("%v: %v wrote %s %v, a phantom in what %v read at %v.",
			b.describeEnd(), reason.Txn, reason.Key, reason.TS, b.Txn, reason.ReadTS)
	}
	return base.Sentencef("%v: %v wrote %s %v, above %v's timestamp %v.",
		b.describeEnd(), reason.Txn, reason.Key, reason.TS, b.Txn, reason.ReadTS)
}

// describeRefusal describes a request to prepare or to commit that an injected fault has made a
// node refuse.
func (b Builder) describeRefusal(reason msg.Reason) *base.Sentence {
	request, refusal := "prepare", "voted no"
	if b.IsOnePhase {
		request = "commit"
		refusal = "refused to commit"
	}
	if reason.Code == msg.DiskFull {
		return base.Sentencef("the disk of %v is full: it cannot %s %v.",
			b.World.Name(reason.Node), request, b.Txn)
	}
	if text := reason.NoVoteReason(); text != "" {
		return base.Sentencef("%v: %v %s (%q).",
			b.describeEnd(), b.World.Name(reason.Node), refusal, text)
	}
	return base.Sentencef("%v: %v %s, because of VOTE %[2]v NO.",
		b.describeEnd(), b.World.Name(reason.Node), refusal)
}

// whyLockLost names the move that has cost the transaction its lock on key, or else the causes that
// are possible in this cluster.
func (b Builder) whyLockLost(key string) string {
	id := b.World.Shared.Directory.Locate(key).ID
	if b.State != nil {
		grant, found := txn.GrantOf(b.State, key)
		if found && node.HasMovedSince(b.World, id, participant.TermOf(grant)) {
			return fmt.Sprintf("its range %v was moved, and locks do not move with a range", id)
		}
	}
	switch {
	case b.World.Shared.Settings.Replicated:
		return "the node restarted or released it, or the leader changed"
	case b.World.Group(id) != nil: // a move may have preceded a split, or may have been reverted
		return "the node restarted or released it, or the range was being moved"
	}
	return "the node restarted or released it"
}

// describeStatementFailure describes a failure that follows from a statement's arguments and the
// data, and not from another transaction or a fault.
func describeStatementFailure(id base.TxnID, reason msg.Reason) *base.Sentence {
	switch reason.Code {
	case msg.ValueTooLong:
		return base.Sentencef("the new value of %s would exceed %d bytes.", reason.Key, MaxValue)
	case msg.NotInteger:
		return base.Sentencef("%s is not a 64-bit integer, or the sum would overflow.", reason.Key)
	case msg.ConditionFailed:
		return base.Sentencef("the value of %s does not meet the condition.", reason.Key)
	case msg.NoSavepoint:
		return base.Sentencef("%v has no savepoint %s. SAVEPOINT creates one; names are case-sensitive.",
			id, quote(reason.Key))
	case msg.SnapshotTooOld:
		return base.Sentencef("versions below %v were garbage-collected: cannot read at %v.",
			reason.TS, reason.ReadTS)
	}
	return base.Sentencef("%v: %v.", id, reason.Code)
}

func (b Builder) describeAbortByPeer(id base.TxnID, reason msg.Reason) *base.Sentence {
	if reason.Node != 0 { // three-phase commit (rule H3)
		return base.Sentencef("%v aborted %v: it presumed that the coordinator had failed.",
			b.World.Name(reason.Node), id)
	}
	return base.Sentencef(
		"another participant inquired about %v before all had prepared, which aborted it.", id)
}

// describeClaim says how a wounded transaction was in the way at a key. A request that is only
// queued blocks the shared requests behind it (rule L7 in protocol.md).
func (b Builder) describeClaim(key string) string {
	if b.State == nil {
		return "held"
	}
	_, hasLock := txn.GrantOf(b.State, key)
	part := b.State.FindPart(b.World.Shared.Directory.Locate(key).ID)
	hasIntent := part != nil && part.Vote == txn.VoteYes
	if hasLock || hasIntent {
		return "held"
	}
	return "had asked for"
}

func (b Builder) describeDeadlock(reason msg.Reason) *base.Sentence {
	id := b.Txn
	aborted := "aborted"
	if b.IsPartialCommit {
		aborted = "stopped"
	}
	switch {
	case reason.Policy == base.WaitDie:
		return base.Sentencef("%v would wait at %s for the older %v; "+
			"under wait-die it is %s instead.",
			id, reason.Key, reason.Txn, aborted)
	case reason.Policy == base.WoundWait:
		return base.Sentencef("%v %s %s, which the older %v needed; under wound-wait %v is %s.",
			id, b.describeClaim(reason.Key), reason.Key, reason.Txn, id, aborted)
	case reason.ByPriority:
		return base.Sentencef("%v waits for %v in a cycle; %v has the lowest priority, so it is %s.",
			id, reason.Txn, id, aborted)
	}
	return base.Sentencef("%v waits for %v in a cycle; %v is the youngest, so it is %s.",
		id, reason.Txn, id, aborted)
}

// ConditionFailed returns the error for a CPUT that found an unexpected value.
func (b Builder) ConditionFailed(op *view.Op, reply *txn.Reply) error {
	actual, expected := "has no value", "but no value was expected"
	var values []string
	if reply.Found && op.Old != nil {
		values = []string{reply.Version.Value.Data, *op.Old}
	}
	if reply.Found {
		actual = "is " + quote(reply.Version.Value.Data, values...)
	}
	if op.Old != nil {
		expected = "not " + quote(*op.Old, values...)
	}
	e := b.errorf(view.ErrConditionFailed, "%s %s, %s.", op.Key, actual, expected)
	e.Key, e.Node = op.Key, b.nodeOf(op.Key)
	return e
}

// quote formats a value for a message. A long value keeps the part in which it differs from the
// message's other values. It quotes one that is empty, contains white space or could be mistaken
// for NIL.
func quote(value string, all ...string) string {
	const maxRunes = 60
	if len(value) > maxRunes {
		value, _ = excerpt.NewSet(all, utf8.RuneCountInString).Fit(value, maxRunes)
	}
	if value == "" || strings.EqualFold(value, "nil") || strings.ContainsAny(value, " \t\n") {
		return `"` + value + `"`
	}
	return value
}
