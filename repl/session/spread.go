package session

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/journal"
	"conclave/repl/session/internal/keyspread"
	"conclave/sql/catalog"
	"conclave/util/text/phrase"
)

// SPREAD gives the user the run that would have followed the right CLUSTER ... SPLIT:
//
//  1. It replays the journal as it is, to find the latest one-phase commit of several keys.
//  2. It replays the journal again, on ranges that divide those keys (journal.Spread).
//  3. If both replays have the same answers, outcomes and data, it takes over the second one.
//
// There is one exception. If the commit now reaches a crash point or a breakpoint, and no statement on data follows
// it, it may end otherwise: that is what the user has armed the point for.

// resetAdvice is for a SPREAD that the other statements of the run prevent.
const resetAdvice = "To start again without the other statements and their data, type RESET, the transaction, and SPREAD."

// handleSpread runs SPREAD. If it fails, nothing changes.
func handleSpread(s *Sessions, call *callState, _ lang.Spread) *Error {
	if call.Place.IsLesson {
		return s.refuseSpread("a lesson keeps its own ranges")
	}
	if reason := s.whyNoSpread(); reason != "" {
		return s.refuseSpread(reason)
	}
	if s.spreadObstacle != "" {
		return errs.New(errcode.Limit, "SPREAD is refused, because the run has used %s.", s.spreadObstacle).Advise(resetAdvice)
	}
	original, err := s.runTrial(s.journal)
	if err != nil {
		return err
	}
	commit, groups := original.latestOnePhase()
	if commit == nil {
		return errs.New(errcode.Limit, "no commit of several keys has finished in one phase on these ranges.").
			Advise("First commit two keys of one node, without a crash, as in BEGIN; PUT alice 100; PUT bob 50; COMMIT.")
	}
	if slices.ContainsFunc(commit.keys, s.isTableKey) {
		return s.refuseSpread("it does not divide the rows of a table")
	}
	log := s.journal
	log.Spread = &journal.Spread{
		EntryID: call.entryID, CommitID: commit.entryID, ClusterID: s.origin.entryID, Earlier: log.Spread,
		Splits: keyspread.Divide(commit.keys, groups, s.origin.Topology.Nodes, s.admin.ArmedParticipants(), s.names()),
	}
	spread, err := s.runTrial(log)
	if err != nil {
		return err
	}
	repeated := spread.counterpart(commit)
	var exempt *answer
	if repeated != nil && repeated.hasReachedPoint && commit.entryID == original.lastEntryID {
		exempt = commit
	}
	if difference := original.describeDifference(spread, exempt); difference != "" {
		return errs.New(CodeUnsupported, "SPREAD has changed nothing, because on the new ranges %s.", difference).
			Advise(resetAdvice)
	}
	ranges := spread.sessions.cluster.RangeViews()
	if view.RangeOf(ranges, slices.Min(commit.keys)) == view.RangeOf(ranges, slices.Max(commit.keys)) {
		return s.refuseSpread("the keys would stay in one range")
	}
	s.takeOverSpread(call, spread.sessions, commit, repeated)
	return nil
}

// takeOverSpread continues on the sessions of the second replay, in which commit has become repeated.
func (s *Sessions) takeOverSpread(call *callState, spread *Sessions, commit, repeated *answer) {
	openErrors, _ := s.clients.splitOpenErrors(s.journal.Len())
	wasUp := s.cluster.LiveNodes()
	s.replaceState(spread)
	for _, c := range s.clients.all {
		c.openErrors = openErrors[c.Name]
	}
	call.Tell(describeSpread(s.cluster.RangeViews(), commit.keys)...)
	if repeated.text != commit.text {
		call.Note(describeNewEnding(commit, repeated))
	}
	// A commit in two phases passes crash points that the first run has not reached.
	isUp := func(node string) bool { return slices.Contains(s.cluster.LiveNodes(), node) }
	if crashed := slices.DeleteFunc(wasUp, isUp); len(crashed) > 0 {
		call.Note(phrase.Who(crashed, "has crashed in that run, and is down", "have crashed in that run, and are down"))
	}
	call.Result.Subject = repeated.txn
	call.Result.Auto = repeated.commit
}

// describeNewEnding says how an armed point has changed the answer to a commit.
func describeNewEnding(commit, repeated *answer) string {
	statement := phrase.Clip(commit.statement)
	if repeated.isWaiting {
		return statement + " now reaches an armed point, and is still waiting"
	}
	return statement + " now reaches an armed crash point, and gets " + repeated.text
}

// canSpread reports whether SPREAD can repeat the run, as far as that is known without a trial.
func (s *Sessions) canSpread() bool { return s.whyNoSpread() == "" && s.spreadObstacle == "" }

// whyNoSpread returns why no run of this cluster can be repeated on other ranges, or "" if there is no such reason.
func (s *Sessions) whyNoSpread() string {
	switch {
	case s.dir != nil:
		return "what is committed in a data folder cannot run again"
	case s.journal.Dropped:
		return "it needs the journal, which is off or was full"
	case s.script.sandboxed || s.practiceAt(-1) != nil:
		return "an exercise keeps its own ranges"
	case s.origin.Own != nil:
		return "a lesson has made this cluster"
	case s.origin.Topology.Sites != nil:
		return "SITES has placed the keys"
	case s.origin.Topology.Nodes < 2:
		return "the cluster has started with one node"
	case s.enlisted.hasEnlisted:
		return "the run has used ENLIST"
	}
	return ""
}

func (s *Sessions) refuseSpread(reason string) *Error {
	return errs.New(errcode.Limit, "SPREAD is refused, because %s.", reason).Advise("%s", s.admin.AdviseOnOnePhase())
}

// trackSpreadObstacle notes a statement that has succeeded, if SPREAD cannot follow it. Such a statement
// places keys itself, or starts transactions whose answers a replay does not report.
func (s *Sessions) trackSpreadObstacle(st lang.Stmt) {
	switch st.(type) {
	case lang.Split, lang.Move, lang.Saga, lang.When, lang.Load:
		s.spreadObstacle = lang.Keyword(st)
	}
}

func (s *Sessions) isTableKey(key string) bool { return s.tableOfKey(new(catalog.Txn), key) != nil }

// describeSpread returns a sentence on the nodes of the first keys, and one on the ranges.
func describeSpread(ranges []view.Range, keys []string) []string {
	const maxNamed, maxKeyWidth = 3, 20
	name := func(key string) string { return phrase.Cut(lang.Quote(key), maxKeyWidth) }
	var places, spans []string
	for _, key := range keys[:min(len(keys), maxNamed)] {
		places = append(places, name(key)+" on "+view.RangeOf(ranges, key).Node)
	}
	if len(keys) > maxNamed {
		places = append(places, phrase.Count(len(keys)-maxNamed, "more key"))
	}
	for _, r := range ranges {
		span := "from " + name(r.From)
		if r.From == "" {
			span = "below " + name(r.To)
		}
		spans = append(spans, fmt.Sprintf("%s %s on %s", r.Range, span, r.Node))
	}
	return []string{"ran again, with " + phrase.And(places), strings.Join(spans, ", ")}
}

// SpreadCommit is the statement whose keys a SPREAD has divided. It is no part of the supported API.
type SpreadCommit struct {
	Statement lang.Statement
	// Before is the point before the statement, on the new ranges. NumEntries is the length of the journal there.
	Before     Mark
	NumEntries int
	// IsLast means that no other statement has changed the cluster between this one and the SPREAD.
	IsLast bool
}

// SpreadCommit returns the commit of the SPREAD that has just succeeded, so that a dashboard can play it.
func (t Tooling) SpreadCommit() SpreadCommit {
	log := &t.sessions.journal
	i := log.IndexAfter(log.Spread.CommitID) - 1
	entry, before := log.Entry(i), t.sessions.Mark()
	before.journal = log.Before(i)
	before.clients = nil
	const commitAndSpread = 2
	return SpreadCommit{entry.Original(), before, before.journal.Len(), log.CountUndo(i) == commitAndSpread}
}
