package session

import (
	"slices"
	"strings"

	"conclave/engine/view"
	"conclave/internal/engineapi/enginehook"
	"conclave/internal/sessionapi/play"
	"conclave/internal/text/phrase"
	"conclave/repl/internal/extension"
	"conclave/repl/internal/trait"
	"conclave/repl/internal/warning"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/stmt"
)

// This file collects the facts that the rules of package warning need, and adds their warnings to
// results. missing_writes.go does that for the writes that have failed.

// fixer returns how to spell a fix for session c. entry is the journal index of the mistaken statement.
func (s *Sessions) fixer(c *client, entry int) (f warning.Fixer) {
	if c != s.clients.current {
		f.Session = c.Name
	}
	endsLine := !s.line.isFollowed && s.script.depth == 0
	canReturn := s.external == nil && hooks{}.CanReturn(s)
	// A replay has the whole journal, and shows no warning.
	f.CanGoBack = endsLine && canReturn && !s.replaying && s.journal.IsNextToUndo(entry)
	return f
}

// warnBeforeRun adds the warnings that depend on the state before st runs.
func (call *callState) warnBeforeRun(s *Sessions, st *lang.Statement, written extension.Spelling) {
	c := call.client
	switch {
	case written.Typo != nil:
		call.Warn(written.Typo.With(s.fixer(c, call.entry)))
	case st.Remark != "":
		call.Warn(warning.Remark(st.Remark))
	case written.HasExpression:
		call.Warn(arithmeticWarning(s, call))
	}
	switch node := st.Node.(type) {
	case lang.History, lang.Raft, lang.Replicas, lang.KillLeader:
		call.Warn(mistakenKeyWarning(s, node))
	case lang.Put:
		call.warnOfOwnID(s, node.Key)
	}
	if c.Txn == nil && len(s.clients.all) > 1 && usesTxn(st.Node) {
		call.Warn(nodeSessionWarning(s, c, st.Node))
		call.Warn(strayWarning(s, call, st))
	}
}

// warnOfOwnID warns of PUT T1 k, which lacks a value if T1 is meant as the open transaction.
func (call *callState) warnOfOwnID(s *Sessions, key string) {
	if key != "" && key == call.Result.Txn && !call.isSaved && s.peek(call.client, key) == "" {
		call.Warn(warning.OtherReading(key, "a key", "transaction", "a key and a value must follow an ID"))
	}
}

// arithmeticWarning checks a PUT or an INCR whose last word has an operator.
func arithmeticWarning(s *Sessions, call *callState) warning.Warning {
	c := call.client
	valueOf := func(key string) string { return s.peek(c, key) }
	switch st := call.Result.Stmt.(type) {
	case lang.Put:
		e, _ := warning.ParseExpression(st.Value)
		if s.mayLookUp(e.MayBeName(st.Key)) {
			return warning.ForPutValue(st.Key, st.Value, e, valueOf, s.fixer(c, call.entry))
		}
	case lang.Incr:
		e, _ := warning.ParseExpression(st.Key)
		if !st.HasBy && s.mayLookUp(e.MayBeName(st.Key)) {
			return warning.ForIncrKey(st.Key, e, valueOf, s.fixer(c, call.entry))
		}
	}
	return warning.Warning{}
}

// mayLookUp reports whether a word is worth looking up its operands. A long script may have millions of
// names such as user-1, so only its first statements are checked for those.
func (s *Sessions) mayLookUp(mayBeName bool) bool {
	const numChecked = 1000
	return !mayBeName || s.config.Policy == Prompt || (!s.journal.Dropped && s.journal.Len() < numChecked)
}

// peek returns the value that session c has buffered for a key, or else its latest value, or "". It runs
// no event, so it returns "" on an external store.
func (s *Sessions) peek(c *client, key string) string {
	if s.cluster == nil || key == "" {
		return ""
	}
	if write, exists := c.firstBufferedWrite(key); exists && write.Key == key {
		return write.Value
	}
	if versions := s.cluster.VersionViews(key); len(versions) > 0 {
		return versions[len(versions)-1].Value
	}
	return ""
}

// firstBufferedWrite returns the write of the open transaction with the smallest key at or after from.
func (c *client) firstBufferedWrite(from string) (_ view.Write, exists bool) {
	txn, isSimulated := c.Txn.(clusterTxn)
	if !isSimulated {
		return view.Write{}, false
	}
	return enginehook.Engine.FirstBufferedWrite(txn.Txn, from)
}

// strayWarning checks a statement of a session without a transaction, which may be meant for the
// transaction of another session.
func strayWarning(s *Sessions, call *callState, st *lang.Statement) warning.Warning {
	c := call.client
	does := lang.RowOf(st.Node).Does
	if does.Has(trait.Begins) || isDecision(st.Node) || c.waiting() != nil {
		return warning.Warning{}
	}
	strayFrom := func(holder *client) warning.Stray {
		return warning.Stray{
			Session: c.Name, Holder: holder.Name, Txn: holder.TxnName(),
			Fix: s.fixer(holder, call.entry).Instead(lang.Ended(call.Result.Statement)),
		}
	}
	if s.clients.hasTxnName && phrase.Session(c.Name) != c.Name {
		if holder := s.clients.holderOf(c.Name); holder != nil {
			return strayFrom(holder).NamedAfterTxn()
		}
	}
	isTypedWrite := does.Has(trait.Writes) && s.isTyped(call.Place)
	if holder := s.clients.lookalikeOf(c, isTypedWrite); holder != nil {
		return strayFrom(holder).Misspelt()
	}
	previous := s.clients.lastPrefixed
	followsPrefix := st.Session == "" && previous != nil && previous.Txn != nil
	if isTypedWrite && followsPrefix && !s.hasWarnedOfPrefix() {
		s.prefixWarningID = max(call.entryID, 1)
		return strayFrom(previous).LacksPrefix()
	}
	return warning.Warning{}
}

// isTyped reports whether the user has typed the statement at a place, and has not pasted it.
func (s *Sessions) isTyped(at Place) bool {
	return s.config.Policy == Prompt && at.File == stmt.Interactive && s.paste.id == notPasted
}

// hasWarnedOfPrefix reports whether a statement that has not been undone has got that warning. The
// dashboard undoes a statement that it has played, and runs it again.
func (s *Sessions) hasWarnedOfPrefix() bool {
	return s.prefixWarningID != 0 && (s.journal.Dropped || s.journal.IndexAfter(s.prefixWarningID) > 0)
}

// trackPrefix maintains lastPrefixed for a statement of session c.
func (cs *clientSet) trackPrefix(c *client, st *lang.Statement) {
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
