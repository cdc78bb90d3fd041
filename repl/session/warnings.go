package session

import (
	"slices"
	"strings"

	"conclave/repl/lang"
	"conclave/repl/lang/play"
	"conclave/repl/lang/trait"
	"conclave/repl/lang/warning"
	"conclave/repl/result"
	"conclave/repl/session/internal/stmt"
	"conclave/util/text/phrase"
)

// This file collects the facts that the rules of package warning need, and adds their warnings to
// results. missing_writes.go does that for the writes that have failed.

// warnBeforeRun adds the warnings that depend on the state before st runs.
func (call *callState) warnBeforeRun(s *Sessions, st *lang.Statement, written lang.Spelling) {
	c := call.client
	switch {
	case written.Typo != nil:
		call.Warn(*written.Typo)
	case st.Remark != "":
		call.Warn(warning.Remark(st.Remark))
	case written.Arithmetic != nil:
		_, isPut := st.Node.(lang.Put)
		for _, a := range *written.Arithmetic {
			call.Warn(warning.ForArithmetic(a, s.peek(c, a.Key), isPut))
		}
	}
	call.HasLowerCaseOK = written.HasLowerCaseOK
	if written.NamesReadUncommitted {
		call.Note(result.SubstitutionNote)
	}
	switch node := st.Node.(type) {
	case lang.History, lang.Raft, lang.Replicas, lang.KillLeader:
		call.Warn(mistakenKeyWarning(s, node))
	case lang.Put:
		call.warnOfOwnID(s, node.Key)
	}
	if c.Txn == nil && len(s.clients.all) > 1 && c.terminal == nil && usesTxn(st.Node) {
		call.Warn(nodeSessionWarning(s, c, st.Node))
		call.Warn(strayWarning(s, call, st))
	}
	if s.isHandWritten(call.Place) && call.Result.Warnings == nil && !st.IsSaved {
		call.checkHandWritten(s, st.Node)
	}
}

// strayWarning checks a statement of a session without a transaction, which may be meant for the
// transaction of another session. A forgotten prefix cannot be told from an experiment on isolation, so it
// gets only a note.
func strayWarning(s *Sessions, call *callState, st *lang.Statement) warning.Warning {
	c := call.client
	does := lang.RowOf(st.Node).Does
	if does.Has(trait.Begins) || isDecision(st.Node) || c.waiting() != nil {
		return warning.Warning{}
	}
	strayFrom := func(holder *client) warning.Stray {
		stray := warning.Stray{Session: c.Name, Holder: holder.Name, Txn: holder.TxnName()}
		if holder.accepts(st.Node) && !endsTxn(st.Node) {
			stray.Fix = &warning.Fix{Session: holder.Name, Statements: []string{st.Canonical()}, Undoes: true}
		}
		return stray
	}
	if s.clients.hasTxnName && phrase.Session(c.Name) != c.Name {
		// A user of the sessions t1 and t2 does not mean the IDs.
		if holder := s.clients.holderOf(c.Name); holder != nil && phrase.Session(holder.Name) == holder.Name {
			return strayFrom(holder).NamedAfterTxn()
		}
	}
	isWrite := does.Has(trait.Writes)
	if holder := s.clients.lookalikeOf(c, isWrite && s.isHandWritten(call.Place)); holder != nil {
		return strayFrom(holder).Misspelt()
	}
	previous := s.clients.lastPrefixed
	followsPrefix := st.Session == "" && previous != nil && previous.Txn != nil
	isTypedWrite := isWrite && s.isTyped(call.Place)
	if isTypedWrite && followsPrefix && !s.hasNotedPrefix() {
		s.prefixNoteID = max(call.entryID, 1)
		call.Note("this ran in " + c.Name + ", outside " + previous.Name + "'s transaction " + previous.TxnName())
	}
	return warning.Warning{}
}

// withPrefixAdvice adds to the error of a COMMIT or ROLLBACK without a transaction that it may lack a
// prefix, or be meant for a saga. Otherwise it adds the usual advice, unless that is "".
func (call *callState) withPrefixAdvice(s *Sessions, err *Error, usual string) *Error {
	if saga := call.client.Saga; saga != nil && saga.Mine {
		return err.Advise("Its saga is open: SAGA END completes it, and SAGA CANCEL undoes it.")
	}
	holder := s.clients.lastPrefixed
	mayLackPrefix := call.prefix == "" && holder != nil && holder.Txn != nil
	if mayLackPrefix && holder.accepts(call.Result.Stmt) {
		prefixed := holder.Name + ": " + call.Result.Statement
		return err.Advise("%s is open: %s ends it.", phrase.TxnOf(holder.TxnName(), holder.Name), prefixed)
	}
	if usual == "" {
		return err
	}
	return err.Advise("%s", usual)
}

// isAtPrompt reports whether the user has typed or pasted the statement at a place.
func (s *Sessions) isAtPrompt(at Place) bool {
	return s.config.Policy == Prompt && at.File == stmt.Interactive
}

// isTyped reports whether the user has typed the statement at a place, and has not pasted it.
func (s *Sessions) isTyped(at Place) bool {
	return s.isAtPrompt(at) && s.paste.id == notPasted
}

// hasNotedPrefix reports whether a statement that has not been undone has got that note. The
// dashboard undoes a statement that it has played, and runs it again.
func (s *Sessions) hasNotedPrefix() bool {
	return s.prefixNoteID != 0 && (s.journal.Dropped || s.journal.IndexAfter(s.prefixNoteID) > 0)
}

// trackStatement maintains lastPrefixed and numChecked for a statement of session c.
func (cs *clientSet) trackStatement(c *client, st *lang.Statement) {
	if cs.numChecked < maxChecked && usesTxn(st.Node) {
		cs.numChecked++
	}
	_, isUse := st.Node.(lang.Use)
	switch {
	case isUse:
		cs.lastPrefixed = nil
	case st.Session != "" && usesTxn(st.Node):
		cs.lastPrefixed = c
	}
}

// lookalikeOf returns a session with an open transaction whose name is that of the new session c apart from
// case, or nil. With allowsTypo, the names may also differ by a letter.
func (cs *clientSet) lookalikeOf(c *client, allowsTypo bool) *client {
	const maxCompared = 100 // a generated script may have many thousands of sessions
	if c.LastTxn != 0 || c.Name == mainSession {
		return nil
	}
	for _, other := range cs.all[:min(len(cs.all), maxCompared)] {
		mayBeMeant := other.Txn != nil && (allowsTypo || strings.EqualFold(other.Name, c.Name))
		if mayBeMeant && warning.IsMisspelling(c.Name, other.Name) {
			return other
		}
	}
	return nil
}

// warnOfItems adds the warnings on the items of a schedule.
func warnOfItems(r *Result, steps []play.Step) {
	items := make([]warning.Step, len(steps))
	for i, step := range steps {
		items[i] = warning.Step{Txn: step.Txn, Item: step.Item, IsWrite: step.Kind == play.Write}
	}
	r.Warnings = append(r.Warnings, warning.ForItems(items)...)
}

func handleKill(s *Sessions, call *callState, st lang.Kill) *Error {
	wereUp := slices.Clone(s.store.LiveNodes())
	err := s.admin.Kill(call.shared(), st)
	s.trackCrash(wereUp)
	return err
}

// trackCrash records in each open transaction a node that a KILL has just crashed, if the transaction has
// buffered a write for it. wereUp has the nodes that were up before.
func (s *Sessions) trackCrash(wereUp []string) {
	if s.origin.Topology.Replicas > 1 {
		return
	}
	areUp := s.store.LiveNodes()
	for _, r := range s.cluster.RangeViews() {
		if !slices.Contains(wereUp, r.Node) || slices.Contains(areUp, r.Node) {
			continue
		}
		for _, c := range s.clients.all {
			if write, exists := c.firstBufferedWrite(r.From); exists && (r.To == "" || write.Key < r.To) {
				c.crashedParticipant = r.Node
			}
		}
	}
}

// warnOfRestart adds a warning to the result of a COMMIT in which that node has been a participant.
func (c *client) warnOfRestart(r *Result) {
	hasCrashed := func(p result.Participant) bool { return p.Node == c.crashedParticipant }
	if c.crashedParticipant != "" && r.CommitTS != 0 && slices.ContainsFunc(r.Participants, hasCrashed) {
		stmt.Warn(r, warning.BufferedWrites(c.crashedParticipant, ownTxnName(r)))
	}
}

// ReportWarnings passes the warnings of r to config.Tooling.HandleWarning, if that is set. It leaves out
// those of the course's lessons, which the user cannot act on.
func (t Tooling) ReportWarnings(config Config, r *Result) {
	if config.Tooling.HandleWarning == nil || len(r.Warnings) == 0 || t.sessions.config.isOwnLesson(r.File) {
		return
	}
	for _, w := range r.Warnings {
		for _, line := range w.Lines(r.File, r.Line) {
			config.Tooling.HandleWarning(line)
		}
	}
}
