package session

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/explain/verdict"
	"conclave/repl/lang"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/stmt"
)

// This file connects the sessions to a Coordinator of external participants. The COMMIT of a
// transaction that has some is in enlist_commit.go.

// enlistState is the sessions' state for their Coordinator.
type enlistState struct {
	coordinator Coordinator // nil if there is none
	hasEnlisted bool        // an ENLIST has succeeded, so the run cannot be replayed for BACK
	votes       votes
}

// enlistment is an ENLIST of the open transaction, or a savepoint that was set after one.
type enlistment struct {
	lang.Enlist
	savepoint string // not empty for a savepoint
}

// enlistments lists the participants of a transaction, and the savepoints between them. Unless it
// is empty, it starts with a participant.
type enlistments []enlistment

// participants returns the ENLIST statements that are in effect.
func (list enlistments) participants() (all []lang.Enlist) {
	for _, e := range list {
		if e.savepoint == "" {
			all = append(all, e.Enlist)
		}
	}
	return all
}

// after returns the list as it is after st has succeeded. The list must not be empty. A savepoint
// that is not in it was set before the first ENLIST, and has the index -1.
func (list enlistments) after(st lang.Stmt, ignoresCase bool) enlistments {
	isSame := func(a, b string) bool { return a == b || (ignoresCase && strings.EqualFold(a, b)) }
	index := func(savepoint string) int {
		i := len(list) - 1
		for i >= 0 && !isSame(list[i].savepoint, savepoint) {
			i--
		}
		return i
	}
	switch st := st.(type) {
	case lang.Savepoint:
		return append(list, enlistment{savepoint: st.Name})
	case lang.RollbackTo:
		return list[:index(st.Name)+1]
	case lang.Release:
		from := max(0, index(st.Name))
		kept := slices.DeleteFunc(list[from:], func(e enlistment) bool { return e.savepoint != "" })
		return list[:from+len(kept)]
	}
	return list
}

func errNoCoordinator(st lang.Stmt) *Error {
	return errs.New(CodeUnsupported, "%s needs external participants, and this run has none.",
		lang.Keyword(st)).
		Advise("Start conclave-stores --participant NAME=ADDRESS: see docs/reference/participants.md.")
}

// handleEnlist adds a participant to the open transaction. Nobody is called before COMMIT.
func handleEnlist(s *Sessions, call *callState, st lang.Enlist) *Error {
	c := call.client
	switch {
	case s.enlisted.coordinator == nil:
		return errNoCoordinator(st)
	case s.hasNoProtocol(), c.Txn != nil && c.protocol == engine.NoProtocol:
		return errs.New(CodeUnsupported, "ENLIST needs atomic commit, which protocol none lacks.").
			Advise("SET protocol two-phase, and BEGIN again.")
	case c.Txn == nil:
		return errs.New(errcode.NoTxn, "ENLIST needs an open transaction.").Advise("BEGIN one first.")
	case c.conn.Txn.Options.ReadOnly || c.conn.Txn.Options.AsOf != 0:
		return errs.New(errcode.ReadOnly, "%s is read-only: it cannot enlist a participant.", c.TxnID())
	}
	if err := s.enlisted.coordinator.Check(st); err != nil {
		return errs.From(err)
	}
	c.enlisted = append(c.enlisted, enlistment{Enlist: st})
	// BACK is refused from now on, so its memory snapshots are of no use.
	s.enlisted.hasEnlisted, s.snapshots = true, snapshots{}
	call.Tell(st.Participant + " will vote at COMMIT")
	return nil
}

// hasNoProtocol reports whether new transactions commit with the protocol none.
func (s *Sessions) hasNoProtocol() bool { return s.settings.Protocol == engine.NoProtocol }

func handleUnacknowledged(s *Sessions, call *callState, st lang.Unacknowledged) *Error {
	if s.enlisted.coordinator == nil {
		return errNoCoordinator(st)
	}
	rows, err := s.enlisted.coordinator.Unacknowledged()
	if err != nil {
		return errs.From(err)
	}
	call.Result.Rows = rows
	return nil
}

// checkReplay returns an error if the run cannot be rebuilt from its journal, as BACK needs.
func (e *enlistState) checkReplay() *Error {
	if e.hasEnlisted {
		return errs.New(CodeUnsupported,
			"cannot go back after ENLIST: calls to real participants cannot be undone.")
	}
	return nil
}

// discard calls replace, which replaces the cluster, unless the coordinator needs its keys.
func (e *enlistState) discard(replace func() error) error {
	if e.coordinator == nil {
		return replace()
	}
	return e.coordinator.Discard(replace)
}

// startCoordinator creates the configured coordinator, if any, and lets it recover.
func (s *Sessions) startCoordinator() {
	if s.config.NewCoordinator == nil {
		return
	}
	isEmpty := false
	if s.cluster != nil {
		_, isEmpty = s.cluster.Dir()
	}
	s.enlisted.coordinator = s.config.NewCoordinator(isEmpty)
	s.enlisted.coordinator.Advance(s.lendCluster()) // there is no result yet to carry its notes
}

// advanceCoordinator gives the coordinator, if any, its turn after a statement.
func (s *Sessions) advanceCoordinator(call *callState) {
	if s.enlisted.coordinator != nil && !isReadOnly(call.Result.Stmt) {
		call.Note(s.enlisted.coordinator.Advance(s.lendCluster())...)
		call.after = s.counters() // its transactions may have resumed waiting statements
	}
}

// closeCoordinator returns the notes of the coordinator, if any, on what it leaves unfinished.
func (s *Sessions) closeCoordinator() []string {
	if s.enlisted.coordinator == nil {
		return nil
	}
	return s.enlisted.coordinator.Close(s.lendCluster())
}

// lendCluster returns the simulated cluster if it can run a transaction now, and otherwise nil.
func (s *Sessions) lendCluster() Store {
	if s.cluster == nil || !s.cluster.Auto() || s.cluster.Paused() {
		return nil
	}
	return s.store
}

// keyPrefix returns the prefix of the coordinator's keys, or "" if there is no coordinator.
func (e *enlistState) keyPrefix() string {
	if e.coordinator == nil {
		return ""
	}
	return e.coordinator.KeyPrefix()
}

// scanEnd returns the end of a scan from one key to another, such that it omits the coordinator's
// keys unless it starts among them. Besides hiding them, that keeps a SERIALIZABLE transaction from
// conflicting with the record of its own participants.
func (e *enlistState) scanEnd(from, to string) string {
	if prefix := e.keyPrefix(); from < prefix && (to == "" || to > prefix) {
		return prefix
	}
	return to
}

// handleInvariant keeps the coordinator's keys, which are not integers, out of the sum.
func handleInvariant(s *Sessions, call *callState, st lang.Invariant) *Error {
	from, to := stmt.Bounds(st.Span)
	if end := s.enlisted.scanEnd(from, to); end != to {
		st.Span = lang.Span{HasFrom: true, From: from, HasTo: true, To: end}
	}
	s.violations.hasInvariant = true
	err := s.inspector().Invariant(call.shared(), st, s.recordFilter())
	if isSet := err == nil || err.Code == errcode.Invariant; isSet {
		s.addInvariant(call.Place, st)
	}
	return err
}

// refuseEnlist returns an error if a script for the statement what, which runs its script many
// times, contains an ENLIST.
func refuseEnlist(what string, script Script, load lang.SourceLoader) *Error {
	for file, st := range lang.Walk(script.File, script.Stmts, load) {
		if _, is := st.Node.(lang.Enlist); is {
			return errs.New(CodeUnsupported, "%s: %s runs a script many times, so it cannot "+
				"ENLIST a real participant.", verdict.Place(file, st.Pos.Line), what)
		}
	}
	return nil
}
