package drive

import (
	"fmt"
	"slices"
	"strings"

	"conclave/explain/txnname"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/tui/internal/focus"
	"conclave/tui/internal/scene"
	"conclave/util/text/phrase"
)

// A transaction has an ID, such as T4, and a name, which is what people call it. The name is the ID
// unless some session has a name of the same form, as in a textbook's schedule: the transaction of
// session T1 is then called T1, whatever its ID (package txnname).

func (d *Driver) namer() txnname.Namer { return d.sess.Tooling().TxnNamer() }

// withTxnNames returns a result whose sentences have names in place of IDs.
func (d *Driver) withTxnNames(r *session.Result) *session.Result {
	return d.sess.Tooling().WithTxnNames(r)
}

// namedMessage returns the message of a script's failure with names in place of IDs. That message is, or
// quotes, the error of a statement on its line.
func (d *Driver) namedMessage(f *session.Failure) string {
	for _, r := range slices.Backward(d.recentResults) {
		isOnLine := r.File == f.File && r.Line == f.Line
		if isOnLine && r.Error != nil && !isA[lang.Expect](r.Stmt) {
			return r.Error.Mentions.Rename(d.namer(), f.Message)
		}
	}
	return f.Message
}

// name returns what people call a transaction, or "" for transaction 0.
func (b *sceneBuilder) name(txn uint64) string {
	if txn == 0 {
		return ""
	}
	return sanitize(b.driver.namer().Short(txn))
}

func (b *sceneBuilder) names(txns []uint64) (names []string) {
	for _, txn := range txns {
		names = append(names, b.name(txn))
	}
	return names
}

// sessionAndRetryCount returns the text that follows a transaction's name, such as "alice retry".
// It omits a session that the name already shows.
func (b *sceneBuilder) sessionAndRetryCount(txn uint64) string {
	session := sanitize(b.driver.sess.Owner(txn))
	id := phrase.Txn(txn)
	if isNamedAfterSession := b.name(txn) != id || session == id; isNamedAfterSession {
		session = ""
	}
	return strings.TrimSpace(session + " " + b.driver.txnRetries.describe(txn))
}

// addTxnNames records the names of the transactions that a scene has only as IDs, and puts them into the
// anomalies of a CHECK.
func (b *sceneBuilder) addTxnNames(s *scene.Scene) {
	s.Step.Tables = slices.Clone(s.Step.Tables)
	for i, r := range s.Step.Tables {
		if len(r.Anomalies) > 0 {
			s.Step.Tables[i] = b.driver.withTxnNames(r)
		}
	}
	s.Step.TxnNames = map[uint64]string{}
	add := func(txn uint64) { s.Step.TxnNames[txn] = b.name(txn) }
	add(b.subject.ID)
	for _, summary := range b.summaries {
		// The node's roles include every holder and waiter of its locks.
		for _, p := range summary.Parts {
			add(p.Txn)
		}
	}
	for _, r := range s.Step.Results {
		add(focus.ParseTxn(r.Txn))
	}
	for _, session := range s.Sessions {
		add(focus.ParseTxn(session.Txn))
	}
}

// attempt says how often BEGIN RETRY has repeated the first attempt of a transaction.
type attempt struct {
	txn     uint64
	retries int
}

// retryCounts lists the latest transactions, oldest first.
type retryCounts []attempt

// maxTrackedTxns is well over the number of transactions that one screen can name.
const maxTrackedTxns = 65

// track records which attempt a transaction is, if r is the result that begins it. It must be
// called as soon as each result is emitted, because it reads the session's current transaction.
func (list *retryCounts) track(r *session.Result, sess *session.Sessions) {
	// An autocommit statement has HasAuto once it has succeeded. If it waits or has failed, it is
	// recognised as a read or a write in a session without a transaction.
	isAutocommit := r.HasAuto ||
		(hasTrait(r.Stmt, lang.Transactional) && sess.TxnOf(r.Session) == 0)
		// A statement that has waited has a second result.
	isFirstResult := !r.Resumed
	beginsTxn := r.Begun != nil || (isAutocommit && isFirstResult)
	next := attempt{txn: focus.ParseTxn(r.Txn)}
	if next.txn == 0 || !beginsTxn {
		return
	}
	// After BACK, a new transaction has the ID of one that was undone.
	hasSameID := func(a attempt) bool { return a.txn == next.txn }
	others := slices.DeleteFunc(slices.Clone(*list), hasSameID)
	if begin, is := r.Stmt.(lang.Begin); is && begin.Retry {
		next.retries = 1
		// The session's latest transaction is the one that it retries.
		for _, a := range others {
			if sess.Owner(a.txn) == r.Session {
				next.retries = a.retries + 1
			}
		}
	}
	*list = lastN(append(others, next), maxTrackedTxns)
}

// describe returns "retry", "retry 2" and so on, or "" for a first attempt.
func (list retryCounts) describe(txn uint64) string {
	retries := find(list, func(a attempt) bool { return a.txn == txn }).retries
	switch retries {
	case 0:
		return ""
	case 1:
		return "retry"
	}
	return fmt.Sprint("retry ", retries)
}
