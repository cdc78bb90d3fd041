package session

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/explain/txnname"
	"conclave/explain/waitfor"
	"conclave/repl/lang"
	"conclave/repl/lang/play"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/stmt"
	"conclave/util/text/phrase"
)

// A session may be called T2 although the transaction T2 belongs to another session. In a result,
// a bare T2 is the ID. This file says whose it is where that could be misread. WHY, the diagrams, the
// dashboard and PLAY use the names of package txnname instead.

// displayName returns the name of a transaction for people.
func (s *Sessions) displayName(txn uint64) string {
	if !s.clients.hasTxnName { // this saves the search for its session
		return phrase.Txn(txn)
	}
	return txnname.Namer(s.txnName).Short(txn)
}

// txnName is the txnname.Namer of the sessions. It leaves out the default session where it can.
func (s *Sessions) txnName(txn uint64) txnname.Name {
	name := txnname.Name{Session: s.Owner(txn), HasNamesake: s.clients.namesakeOf(phrase.Txn(txn)) != nil}
	c := s.clients.find(name.Session)
	name.IsEarlier = c == nil || cmp.Or(s.TxnOf(c.Name), c.LastTxn) > txn
	if name.Session == mainSession && !name.HasNamesake {
		name.Session = ""
	}
	return name
}

// TxnNamer returns the function that names transactions for people.
func (t Tooling) TxnNamer() txnname.Namer { return t.sessions.txnName }

// usesSessionNames reports whether the sentences of r name transactions as PLAY's schedule does.
func usesSessionNames(r *Result) bool {
	if r.Begun != nil {
		return isPlayedStep(r)
	}
	if r.WaitsFor != nil {
		return isPlayedStep(r) && hasBlockers(r)
	}
	return isPlayedStep(r) && r.Error != nil
}

// errorFor converts the error of a statement. That of a step of PLAY names transactions as the schedule does.
func errorFor(s *Sessions, r *Result, cause error) *Error {
	err := errs.From(cause)
	if engineErr, ok := errors.AsType[*engine.Error](cause); ok && isPlayedStep(r) {
		err.Message = engineErr.MessageNamed(s.displayName)
	}
	return err
}

// ownTxnName returns the name by which the sentences of a result call its transaction.
func ownTxnName(r *Result) string {
	if isPlayedStep(r) {
		return r.Session
	}
	return r.Txn
}

// namesakeOf returns the session that has the name of a transaction, or nil.
func (cs *clientSet) namesakeOf(txn string) *client {
	return cmp.Or(cs.find(txn), cs.find(strings.ToLower(txn)))
}

// describeTxn returns the ID of the open transaction of c, with its session if the ID can be taken
// for another session.
func (cs *clientSet) describeTxn(c *client) string {
	if cs.namesakeOf(c.TxnName()) == nil {
		return c.TxnName()
	}
	return phrase.TxnOf(c.TxnName(), c.Name)
}

// noteOwners adds a note such as "T3 is in session T2, T2 is in session T1" to a result whose
// sentences name such transactions.
func noteOwners(s *Sessions, r *Result) {
	if note := describeOwners(s, r); note != "" {
		r.Notes = append(r.Notes, note)
	}
}

// describeOwners returns the note of noteOwners, or "".
func describeOwners(s *Sessions, r *Result) string {
	if usesSessionNames(r) {
		return ""
	}
	var parts, seen []string
	for _, txn := range txnsNamedBy(s, r) {
		id, _ := phrase.ParseTxn(txn)
		owner := s.Owner(id)
		if id == 0 || owner == "" || strings.EqualFold(owner, txn) || slices.Contains(seen, txn) {
			continue
		}
		if s.clients.namesakeOf(txn) != nil || phrase.Session(owner) != owner {
			seen = append(seen, txn)
			parts = append(parts, txn+" is in session "+owner)
		}
	}
	return strings.Join(parts, ", ")
}

// txnsNamedBy returns the transactions that the sentences of a result name. Some may be "".
func txnsNamedBy(s *Sessions, r *Result) (txns []string) {
	const maxNamedTxns = 40
	_, isWhy := r.Stmt.(lang.Why)
	_, isLocks := r.Stmt.(lang.Locks)
	_, isPlay := r.Stmt.(play.Stmt)
	isOfSchedule := isPlay || isPlayedStep(r)
	switch {
	case isWhy: // it names the sessions itself
		return nil
	case len(r.Anomalies) > 0:
		for _, a := range r.Anomalies {
			txns = append(txns, a.Txns...)
		}
		return txns
	case r.Error != nil && r.Error.Other != 0:
		return []string{r.Txn, phrase.Txn(r.Error.Other)}
	case isLocks && r.Rows != nil:
		const txnColumn, waitersColumn = 2, 4
		for _, row := range r.Rows.Rows {
			txns = append(append(txns, row[txnColumn].S), row[waitersColumn].L...)
		}
		return txns[:min(len(txns), maxNamedTxns)]
	case hasBlockers(r):
		if request := waitfor.Find(s.cluster.Waits(), r.Txn, r.WaitsFor.Key); request != nil {
			for _, txn := range waitfor.Blockers(request) {
				txns = append(txns, phrase.Txn(txn))
			}
		}
		return txns[:min(len(txns), maxNamedTxns)]
	case r.WaitsFor != nil:
		return []string{phrase.Txn(r.WaitsFor.Txn)}
	case r.Begun != nil, r.Error != nil && needsUnblockedSession(r.Stmt):
		return []string{r.Txn}
	case !isOfSchedule && (r.Outcome == stmt.RolledBack || tellsOfOwnTxn(r)):
		return []string{r.Txn, r.Subject}
	// The ID of an autocommit statement matters only if it can be taken for a session.
	case r.Auto.CommitTS != 0 && s.clients.namesakeOf(r.Txn) != nil:
		return []string{r.Txn, r.Subject}
	}
	return []string{r.Subject}
}

// tellsOfOwnTxn reports whether a sentence of r starts with the ID of its transaction, as
// "T2 is read-only" does.
func tellsOfOwnTxn(r *Result) bool {
	startsWithID := func(sentence string) bool { return strings.HasPrefix(sentence, r.Txn+" ") }
	return slices.ContainsFunc(r.Told, startsWithID) || slices.ContainsFunc(r.Notes, startsWithID)
}
