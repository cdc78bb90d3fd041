package admin

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/crashpoint"
	"conclave/engine/protocol"
	"conclave/engine/view"
	"conclave/explain/txnname"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/lang/warning"
	"conclave/repl/result"
	"conclave/repl/session/internal/stmt"
	"conclave/util/text/phrase"
)

// armedTriggers returns the armed crash points, and then the breakpoints.
func (a *Admin) armedTriggers() (list []warning.Trigger) {
	if len(a.crashPoints) > 0 {
		for _, arm := range a.cluster.ArmedCrashPoints() {
			list = append(list, warning.Trigger{Node: arm.Node, Point: arm.Point})
		}
	}
	return append(list, a.breakpoints...)
}

// NumTriggers returns the number of armed crash points and of breakpoints.
func (a *Admin) NumTriggers() (crashPoints, breakpoints int) {
	return len(a.armedTriggers()) - len(a.breakpoints), len(a.breakpoints)
}

// ArmedParticipants returns the nodes with a crash point or a breakpoint that only a participant reaches.
func (a *Admin) ArmedParticipants() (nodes []string) {
	for _, t := range a.armedTriggers() {
		if t.Node != "" && crashpoint.Lookup(t.Point).Describe().Role == crashpoint.Participant {
			nodes = append(nodes, t.Node)
		}
	}
	return nodes
}

// checkTriggers returns a warning if the commit with result r cannot have reached a crash point or a
// breakpoint, or was not affected by a VOTE NO.
func (a *Admin) checkTriggers(r *result.Result, coordinator string) warning.Warning {
	if wasLeftOut(a.noVoter, r) && a.hasNoVote() {
		return warning.NotAskedToVote(a.noVoter, a.whyNotAsked(a.noVoter, r))
	}
	for _, t := range a.armedTriggers() {
		if miss := a.checkPoint(t, r, coordinator); miss.Reason != "" {
			return miss.Warning
		}
	}
	for _, t := range a.armedTriggers() {
		if miss := a.checkParticipant(t, r); miss.Reason != "" {
			return miss.Warning
		}
	}
	return warning.Warning{}
}

// checkPoint returns a miss if the commit with result r does not have the point of t, or has it only at
// another coordinator.
func (a *Admin) checkPoint(t warning.Trigger, r *result.Result, coordinator string) warning.Miss {
	point := crashpoint.Lookup(t.Point).Describe()
	needsThreePhases := point.Protocol == crashpoint.ThreePhase
	needsVote := point.Protocol == crashpoint.TwoPhase || point.Protocol == crashpoint.Abort
	switch {
	case r.Phases == 0:
	case point.Protocol == crashpoint.TrueTime && !a.usesTrueTime():
		return t.NeedsTrueTime()
	case needsThreePhases && (r.Phases == 2 || a.replicated):
		return t.NeedsThreePhases(a.replicated)
	case isOnePhase(r) && !a.commitProtocol().Atomic && needsThreePhases:
		return t.NeedsThreePhases(a.replicated)
	case isOnePhase(r) && !a.commitProtocol().Atomic && needsVote:
		return t.NeedsVote()
	case isOnePhase(r) && (needsThreePhases || needsVote):
		return a.explainOnePhase(t, r)
	case r.Phases == 1:
	case t.Node != "" && t.Node != coordinator && point.Role == crashpoint.Coordinator:
		return t.OtherCoordinator(coordinator)
	}
	return warning.Miss{}
}

// checkParticipant returns a miss if t is at a participant's point, on a node that was no participant of the
// commit with result r.
func (a *Admin) checkParticipant(t warning.Trigger, r *result.Result) warning.Miss {
	if crashpoint.Lookup(t.Point).Describe().Role == crashpoint.Participant && wasLeftOut(t.Node, r) {
		return t.NoParticipant(a.whyNotAsked(t.Node, r))
	}
	return warning.Miss{}
}

// wasLeftOut reports whether r is the result of a commit that has succeeded without node.
func wasLeftOut(node string, r *result.Result) bool {
	isOnNode := func(p result.Participant) bool { return p.Node == node }
	return node != "" && r.CommitTS != 0 && !slices.ContainsFunc(r.Participants, isOnNode)
}

func (a *Admin) hasNoVote() bool {
	return a.noVoter != "" && a.cluster.Tooling().HasNoVote(a.noVoter)
}

// commitProtocol describes the protocol of the next transaction.
func (a *Admin) commitProtocol() *protocol.Descriptor {
	return protocol.ID(a.Host.Settings().Protocol).Describe()
}

func (a *Admin) usesTrueTime() bool {
	source, _ := a.cluster.Clocks()
	return source == engine.TrueTime
}

func isOnePhase(r *result.Result) bool { return r.Phases == 1 && len(r.Participants) == 1 }

// explainOnePhase explains why the commit r has missed a trigger that needs a vote.
func (a *Admin) explainOnePhase(t warning.Trigger, r *result.Result) warning.Miss {
	keys, holder := a.writtenKeys(r), r.Participants[0].Node
	if a.canSuggestSpread(r, keys) && !a.mayRefuseSpread(r) {
		return t.NeedsSpread(describeKeys(keys, r))
	}
	remedy := a.separation(keys, holder, t.Node)
	miss := t.OnePhase(describeKeys(keys, r), remedy)
	isOfParticipant := crashpoint.Lookup(t.Point).Describe().Role == crashpoint.Participant
	lead, leader := a.leaderTransfer(keys, holder, t.Node)
	if remedy != nil && isOfParticipant && lead != "" && leader == t.Node {
		miss.Warning.Message += ". Only a leader votes, so also " + lead
	}
	return miss
}

// canSuggestSpread reports whether SPREAD is the remedy for the one-phase commit of keys, whose result is r. A
// script is better served by other ranges in its first line.
func (a *Admin) canSuggestSpread(r *result.Result, keys []string) bool {
	isOfTable := func(key string) bool { return a.Host.TableOf(key) != nil }
	canBeDivided := len(keys) > 1 && !slices.ContainsFunc(keys, isOfTable)
	return canBeDivided && strings.HasPrefix(r.File, stmt.Interactive) && a.Host.CanSpread()
}

// mayRefuseSpread reports whether a SPREAD that reaches a crash point is likely to change more than the commit with
// result r: a key may go to a node that is down, and the crash may abort another transaction.
func (a *Admin) mayRefuseSpread(r *result.Result) bool {
	isOther := func(t engine.TxnView) bool { return phrase.Txn(t.Txn) != r.Txn }
	return len(a.downNodes()) > 0 || slices.ContainsFunc(a.cluster.TxnViews(), isOther)
}

// maxCountedKeys bounds the keys counted by writtenKeys, which looks at a node's most recently
// written keys.
const maxCountedKeys = 32

// writtenKeys returns the keys that a COMMIT has just written.
func (a *Admin) writtenKeys(r *result.Result) []string {
	return a.KeysOf(view.Commit{CommitTS: r.CommitTS, Participants: r.Participants})
}

// KeysOf returns the keys that a commit has just written, up to maxCountedKeys for each participant.
func (a *Admin) KeysOf(commit view.Commit) (keys []string) {
	limits := engine.SummaryLimits{Keys: maxCountedKeys, Versions: 1}
	for _, p := range commit.Participants {
		card, _ := a.cluster.NodeSummary(p.Node, limits)
		for _, k := range card.Keys {
			if len(k.Versions) > 0 && k.Versions[0].CommitTS == commit.CommitTS {
				keys = append(keys, k.Key)
			}
		}
	}
	return keys
}

// describeKeys says that the keys are all in the only range of a commit.
func describeKeys(keys []string, r *result.Result) string {
	subject := "all " + phrase.Count(len(keys), "key") + " are"
	switch len(keys) {
	case 0, maxCountedKeys:
		subject = "all keys are"
	case 1:
		subject = "its only key is"
	case 2:
		subject = "both keys are"
	}
	return subject + " on " + r.Participants[0].Replica
}

// maxHintChecks is how many commits placementHint examines before it gives up, so that a long run
// does not pay for it.
const maxHintChecks = 50

// mayGiveHint reports whether placementHint still examines the commit with result r.
func (a *Admin) mayGiveHint(r *result.Result) bool {
	return a.cluster != nil && a.hintChecks < maxHintChecks && strings.HasPrefix(r.File, stmt.Interactive)
}

// placementHint explains the first interactive one-phase commit of several keys, and says how to
// get two phases. If SPREAD can do that, it becomes the suggestion of r. It returns nil for every other commit.
func (a *Admin) placementHint(r *result.Result) []string {
	if !a.mayGiveHint(r) {
		return nil
	}
	a.hintChecks++
	keys := a.writtenKeys(r)
	if len(keys) < 2 || !a.commitProtocol().Atomic {
		return nil
	}
	a.hintChecks = maxHintChecks
	phases := phrase.Phases(a.commitProtocol().Phases)
	why := "one phase: " + describeKeys(keys, r)
	if slices.ContainsFunc(keys, func(k string) bool { return k[0] >= 'A' && k[0] <= 'Z' }) {
		why += ", because capitals sort before lower case"
	}
	if a.canSuggestSpread(r, keys) {
		r.Suggestion = "SPREAD"
		return []string{why, "SPREAD puts them on different nodes, to show " + phases}
	}
	return []string{why, "for " + phases + ", repeat it after " + a.remedyForOnePhase(keys, r.Participants[0].Node)}
}

// whyNotAsked explains why a node was no participant of the COMMIT with result r.
func (a *Admin) whyNotAsked(node string, r *result.Result) string {
	for _, replica := range a.cluster.ReplicaViews("") {
		i := slices.IndexFunc(r.Participants, func(p result.Participant) bool { return p.Range == replica.Range })
		if replica.Node == node && i >= 0 {
			return fmt.Sprintf("it has a replica of %s, but only the leader %s votes", replica.Range,
				r.Participants[i].Node)
		}
	}
	return r.Mentions.Sprintf("%s wrote nothing there", txnname.ID(r.Txn))
}

// ExplainCommit adds to the result of a COMMIT why it has missed a fault or a breakpoint that the user has
// set, or else why it took one phase although it wrote several keys.
func (a *Admin) ExplainCommit(r *result.Result, coordinator string) {
	a.warnOfKeptRule(r)
	a.recordMisses(r, coordinator)
	if w := a.checkTriggers(r, coordinator); w.Code != "" {
		stmt.Warn(r, w)
	} else if isOnePhase(r) && r.CommitTS != 0 {
		r.Notes = append(r.Notes, a.placementHint(r)...)
	}
}

// ExplainAutocommit is ExplainCommit for a statement that has committed several keys by itself. A write of one
// key more likely prepares the data for a later commit.
func (a *Admin) ExplainAutocommit(r *result.Result, coordinator string) {
	if r.Auto.CommitTS == 0 {
		return
	}
	a.warnOfKeptRule(r)
	hasTriggers := a.hasNoVote() || len(a.armedTriggers()) > 0
	mayNeedHint := a.mayGiveHint(r) && writesNamedKeys(r.Stmt)
	if !hasTriggers && !mayNeedHint {
		return
	}
	commit := &result.Result{
		Txn: r.Txn, CommitTS: r.Auto.CommitTS, Phases: r.Auto.Phases, Participants: r.Auto.Participants,
		File: r.File, Line: r.Line,
	}
	a.recordMisses(commit, coordinator)
	var w warning.Warning
	if n := len(commit.Participants); n > 1 || (n == 1 && len(a.writtenKeys(commit)) > 1) {
		w = a.checkTriggers(commit, coordinator)
	}
	if w.Code != "" {
		stmt.Warn(r, w)
	} else if mayNeedHint && isOnePhase(commit) {
		r.Notes = append(r.Notes, a.placementHint(commit)...)
		r.Suggestion = commit.Suggestion
	}
}

// writesNamedKeys reports whether st can write several keys that the user has named, as MSET does and SQL does not.
func writesNamedKeys(st lang.Stmt) bool {
	row := lang.RowOf(st)
	_, isOfOneKey := stmt.OpOf(st)
	return row.Group == lang.GroupData && row.Does.Has(trait.Writes) && !isOfOneKey
}
