package twopc

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"conclave-stores/driver"
	"conclave-stores/internal/rpc"
	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// commit is one COMMIT. It implements session.ExternalCommit. The step numbers are those of the
// package comment.
type commit struct {
	c          *Coordinator
	txn        *transaction
	enlisted   []lang.Enlist // in the order of txn.branches
	isRecorded bool          // step 2 has begun
	hasCalled  bool          // step 3 has begun
}

// NewCommit implements session.Coordinator.
func (c *Coordinator) NewCommit(enlisted []lang.Enlist) session.ExternalCommit {
	var names []string
	for _, st := range enlisted {
		names = append(names, st.Participant)
	}
	id := strings.ToLower(rand.Text()) // at least 128 random bits
	return &commit{c: c, txn: c.newTransaction(id, preparing, names), enlisted: enlisted}
}

// Decide is step 1.
func (m *commit) Decide() engine.Op { return m.txn.decisionOp(committed) }

// decisionOp returns the compare-and-set that changes the decision from preparing.
func (t *transaction) decisionOp(decision string) engine.Op {
	return engine.Op{Kind: engine.OpCPut, Key: t.decisionKey, Old: nil, New: &decision}
}

// Record is step 2.
func (m *commit) Record() engine.Op {
	m.isRecorded = true
	m.c.update(func() { m.c.txns = append(m.c.txns, m.txn) })
	return engine.Op{Kind: engine.OpPut, Key: m.txn.participantsKey, Value: m.txn.participantsValue()}
}

// Prepare is step 3. It calls all participants at once and waits for every vote, so that the error
// does not depend on which of them is faster.
func (m *commit) Prepare(stop func() bool) error {
	m.hasCalled = true
	ctx, cancel := context.WithTimeout(m.c.ctx, m.c.config.Timeout)
	defer cancel()
	go cancelOn(ctx, cancel, stop)

	replies, errs := make([]rpc.Reply, len(m.enlisted)), make([]error, len(m.enlisted))
	var calls sync.WaitGroup
	for i, b := range m.txn.branches {
		calls.Go(func() {
			replies[i], errs[i] = b.participant.Call(ctx, rpc.Request{
				Method: rpc.Prepare, TxID: b.txID, ParticipantID: b.name,
				Operation: m.enlisted[i].Operation, Payload: m.enlisted[i].Payload,
			})
			m.c.update(func() { b.isUnreachable = errs[i] != nil })
		})
	}
	calls.Wait()

	kind := engine.ErrUnavailable
	var problems []string
	for i, b := range m.txn.branches {
		switch {
		case errs[i] != nil:
			problems = append(problems, b.name+" did not vote: "+rpc.Describe(errs[i]))
		case !replies[i].Success:
			kind = engine.ErrTxnAborted
			reason := cmp.Or(replies[i].Message, "no reason given")
			problems = append(problems, b.name+" voted no: "+reason)
		}
	}
	if problems == nil {
		return nil
	}
	text := strings.Join(slices.Compact(problems), "; ")
	text = strings.TrimSuffix(text, ".") + "."
	if kind == engine.ErrTxnAborted { // the session adds its own advice to UNAVAILABLE
		text += " The transaction is rolled back."
	}
	return driver.Errorf(kind, "%s", text)
}

// cancelOn calls cancel once stop returns true. It polls until ctx ends.
func cancelOn(ctx context.Context, cancel func(), stop func() bool) {
	for sleep(ctx, 20*time.Millisecond) {
		if stop() {
			cancel()
		}
	}
}

// End takes the result of step 4, and starts step 5 if that result is certain. A transaction that
// has failed can no longer write committed, so Rollback needs no record in the store.
func (m *commit) End(err error) error {
	if !m.isRecorded {
		return err
	}
	c, t := m.c, m.txn
	c.update(func() {
		switch {
		case !m.hasCalled:
			t.state = aborted
			for _, b := range t.branches {
				b.isAcknowledged = true // it has never heard of the transaction
			}
		case err == nil, errors.Is(err, engine.ErrInvariant): // a violation does not stop a commit
			c.announce(t, committed)
		case errors.Is(err, engine.ErrOutcomeUnknown):
			t.state = unknown
		default:
			c.announce(t, aborted)
		}
	})
	if t.isConflictOnRecord(err) {
		return driver.Errorf(engine.ErrConflict, "another coordinator started on this store while %s "+
			"preparing, and aborted the transaction.", phrase.Who(m.names(), "was", "were"))
	}
	return err
}

// isConflictOnRecord reports whether err is a conflict on one of the keys that record t.
func (t *transaction) isConflictOnRecord(err error) bool {
	e, ok := errors.AsType[*engine.Error](err)
	if !ok || e.Kind != engine.ErrConflict {
		return false
	}
	return e.Key == t.decisionKey || e.Key == t.participantsKey
}

// names returns the names of the participants, sorted and without repetition.
func (m *commit) names() []string {
	return slices.Compact(slices.Sorted(strings.FieldsSeq(m.txn.participantsValue())))
}

// message returns the text of an error for use inside a sentence.
func message(err error) string {
	text := fmt.Sprint(err)
	if e, ok := errors.AsType[*engine.Error](err); ok {
		text = e.Message
	}
	return strings.TrimSuffix(text, ".")
}
