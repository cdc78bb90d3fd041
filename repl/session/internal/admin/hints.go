package admin

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/internal/engineapi/enginehook"
	"conclave/internal/text/phrase"
	"conclave/repl/internal/warning"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/stmt"
)

// armedTriggers returns the armed crash points, and then the breakpoints.
func (a *Admin) armedTriggers() (list []warning.Trigger) {
	if len(a.crashPoints) > 0 {
		for _, arm := range a.cluster.ArmedCrashPoints() {
			list = append(list, warning.Trigger{Node: arm.Node, Point: arm.Point})
		}
	}
	for _, point := range a.breakpoints {
		list = append(list, warning.Trigger{Point: point})
	}
	return list
}

// isBetween reports whether HELP POINTS lists point from first to last.
func isBetween(point, first, last string) bool {
	points := lang.Points()
	return slices.Contains(points[slices.Index(points, first):slices.Index(points, last)+1], point)
}

// isCoordinatorPoint reports whether only the coordinator of a commit with votes reaches point.
func isCoordinatorPoint(point string) bool {
	return isBetween(point, view.PointPrepareSend, "acks.in") ||
		isBetween(point, view.PointPrecommitSend, view.PointPrecommitsIn)
}

// isParticipantPoint reports whether only a participant of such a commit reaches point.
func isParticipantPoint(point string) bool {
	return isBetween(point, "prepare.received", "ack.sent")
}

// needsTwoPhases reports whether a one-phase commit never reaches point (see HELP POINTS).
func needsTwoPhases(point string) bool {
	switch point {
	case view.PointPrepareSend, view.PointPrepareSent, view.PointClientTold:
		return false
	}
	return isCoordinatorPoint(point) || isParticipantPoint(point) || needsThreePhases(point)
}

// needsThreePhases reports whether only three-phase commit reaches point.
func needsThreePhases(point string) bool {
	return strings.HasPrefix(point, "precommit") || strings.HasPrefix(point, "termination.")
}

// checkTriggers returns a warning if the commit with result r cannot have reached a crash point or a
// breakpoint, or was not affected by a VOTE NO.
func (a *Admin) checkTriggers(r *result.Result, coordinator string) warning.Warning {
	wasLeftOut := func(node string) bool {
		isOnNode := func(p result.Participant) bool { return p.Node == node }
		return node != "" && r.CommitTS != 0 && !slices.ContainsFunc(r.Participants, isOnNode)
	}
	if wasLeftOut(a.noVoter) && enginehook.Engine.HasNoVote(a.cluster, a.noVoter) {
		return warning.NotAskedToVote(a.noVoter, a.whyNotAsked(a.noVoter, r))
	}
	for _, t := range a.armedTriggers() {
		switch {
		case isOnePhase(r) && needsTwoPhases(t.Point):
			keys := a.writtenKeys(r)
			return t.OnePhase(describeKeys(keys, r), a.separation(keys, r.Participants[0].Node, t.Node))
		case r.Phases < 2:
		case r.Phases == 2 && needsThreePhases(t.Point):
			return t.NeedsThreePhases()
		case t.Node != "" && t.Node != coordinator && isCoordinatorPoint(t.Point):
			return t.OtherCoordinator(coordinator)
		}
	}
	for _, t := range a.armedTriggers() {
		if isParticipantPoint(t.Point) && wasLeftOut(t.Node) {
			return t.NoParticipant(a.whyNotAsked(t.Node, r))
		}
	}
	return warning.Warning{}
}

func isOnePhase(r *result.Result) bool { return r.Phases == 1 && len(r.Participants) == 1 }

// separation returns the statements that divide keys, which are in one range on the node holder, between two
// ranges on two nodes. The second node is preferred, if possible. It returns "" for fewer than two keys.
func (a *Admin) separation(keys []string, holder, preferred string) string {
	if len(keys) < 2 {
		return ""
	}
	key := slices.Max(keys)
	split := lang.Canonical(lang.Split{Key: key})
	others := slices.DeleteFunc(slices.Clone(a.cluster.ActiveNodes()), func(node string) bool {
		return node == holder || !a.cluster.Reaches(holder, node)
	})
	if a.replicated || len(others) == 0 {
		return split
	}
	if !slices.Contains(others, preferred) {
		preferred = others[0]
	}
	return split + "; MOVE " + lang.Quote(key, "RANGE") + " TO " + preferred
}

// maxCountedKeys bounds the keys counted by writtenKeys, which looks at a node's most recently
// written keys.
const maxCountedKeys = 32

// writtenKeys returns the keys that a one-phase COMMIT has written.
func (a *Admin) writtenKeys(r *result.Result) (keys []string) {
	limits := engine.SummaryLimits{Keys: maxCountedKeys, Versions: 1}
	card, _ := a.cluster.NodeSummary(r.Participants[0].Node, limits)
	for _, k := range card.Keys {
		if len(k.Versions) > 0 && k.Versions[0].CommitTS == r.CommitTS {
			keys = append(keys, k.Key)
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

// placementHint explains the first interactive one-phase commit of several keys, and says how to
// get two phases. It returns nil for every other commit.
func (a *Admin) placementHint(r *result.Result) []string {
	if a.hintChecks >= maxHintChecks || !strings.HasPrefix(r.File, stmt.Interactive) {
		return nil
	}
	a.hintChecks++
	keys := a.writtenKeys(r)
	if len(keys) < 2 {
		return nil
	}
	a.hintChecks = maxHintChecks
	why := "one phase: " + describeKeys(keys, r)
	if slices.ContainsFunc(keys, func(k string) bool { return k[0] >= 'A' && k[0] <= 'Z' }) {
		why += ", because capitals sort before lower case"
	}
	slices.Sort(keys)
	scene := "or start over with one key on each site: " +
		lang.Canonical(lang.Cluster{Sites: lang.Sites{{{Key: keys[0]}}, {{Key: keys[1]}}}})
	for _, other := range a.cluster.RangeViews() {
		if other.Node != r.Participants[0].Node {
			return []string{why, fmt.Sprintf("for two phases, also write a key %s, which is on %s",
				describeBounds(other), other.Node), scene}
		}
	}
	return []string{why, "for two phases, SET one-phase off", scene}
}

func describeBounds(r engine.RangeView) string {
	switch {
	case r.From == "":
		return "before " + lang.Quote(r.To)
	case r.To == "":
		return "from " + lang.Quote(r.From) + " on"
	}
	return "between " + lang.Quote(r.From) + " and " + lang.Quote(r.To)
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
	return r.Txn + " wrote nothing there"
}

// ExplainCommit adds to the result of a COMMIT why it has missed a fault or a breakpoint that the user has
// set, or else why it took one phase although it wrote several keys.
func (a *Admin) ExplainCommit(r *result.Result, coordinator string) {
	if w := a.checkTriggers(r, coordinator); w.Code != "" {
		stmt.Warn(r, w)
	} else if isOnePhase(r) && a.cluster != nil && r.CommitTS != 0 {
		r.Notes = append(r.Notes, a.placementHint(r)...)
	}
}

// ExplainAutocommit adds to the result of a statement that has committed several keys why it has missed a
// crash point. A write of one key more likely prepares the data for a later commit.
func (a *Admin) ExplainAutocommit(r *result.Result, coordinator string) {
	if len(a.crashPoints) == 0 || r.Auto.CommitTS == 0 || len(a.cluster.ArmedCrashPoints()) == 0 {
		return
	}
	commit := &result.Result{
		Txn: r.Txn, CommitTS: r.Auto.CommitTS, Phases: r.Auto.Phases, Participants: r.Auto.Participants,
	}
	if !isOnePhase(commit) || len(a.writtenKeys(commit)) > 1 {
		stmt.Warn(r, a.checkTriggers(commit, coordinator))
	}
}
