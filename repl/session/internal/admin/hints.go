package admin

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/internal/engineapi/enginehook"
	"conclave/internal/protocol"
	"conclave/internal/text/phrase"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/stmt"
)

// expectsTwoPhases reports whether a crash point or breakpoint is set that a one-phase commit never
// reaches.
func (a *Admin) expectsTwoPhases() bool {
	if slices.ContainsFunc(a.breakpoints, needsTwoPhases) {
		return true
	}
	return len(a.crashPoints) > 0 && slices.ContainsFunc(a.cluster.ArmedCrashPoints(),
		func(arm engine.ArmedCrashPointView) bool {
			return needsTwoPhases(arm.Point)
		})
}

// needsTwoPhases reports whether a one-phase commit never reaches point (see HELP POINTS).
func needsTwoPhases(point string) bool {
	switch point {
	case view.PointPrepareSend, view.PointPrepareSent, view.PointClientTold:
		return false
	}
	return !strings.HasPrefix(point, "onephase.") && !strings.HasPrefix(point, "recover.")
}

// needsThreePhases reports whether only three-phase commit reaches point.
func needsThreePhases(point string) bool {
	return strings.HasPrefix(point, "precommit") || strings.HasPrefix(point, "termination.")
}

// explainMissedPoint explains why a COMMIT did not reach a crash point or breakpoint: it used
// another protocol or another coordinator. It returns "" if there is nothing to explain.
func (a *Admin) explainMissedPoint(coordinator string, phases int) string {
	needs := func(point string) string {
		return point + " needs SET protocol " + protocol.ThreePhase.String()
	}
	if i := slices.IndexFunc(a.breakpoints, needsThreePhases); i >= 0 && phases == 2 {
		return needs(a.breakpoints[i])
	}
	if len(a.crashPoints) == 0 {
		return ""
	}
	points := lang.Points() // the coordinator's points come first
	for _, arm := range a.cluster.ArmedCrashPoints() {
		if needsThreePhases(arm.Point) && phases == 2 {
			return needs(arm.Point)
		}
		coordinates := slices.Index(points, arm.Point) < slices.Index(points, "prepare.received") ||
			strings.HasPrefix(arm.Point, "precommit.sen") || arm.Point == view.PointPrecommitsIn
		if coordinates && arm.Node != coordinator {
			return coordinator + " was the coordinator, so " + arm.Node + " did not reach " + arm.Point
		}
	}
	return ""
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

// CommitHints explains why the COMMIT with result r missed a crash point or breakpoint that the
// user has set, or a no vote, or why it took one phase although it wrote several keys.
func (a *Admin) CommitHints(r *result.Result, coordinator string) []string {
	isParticipant := func(p result.Participant) bool { return p.Node == a.noVoter }
	isArmed := a.noVoter != "" && enginehook.Engine.HasNoVote(a.cluster, a.noVoter)
	if isArmed && r.CommitTS != 0 && !slices.ContainsFunc(r.Participants, isParticipant) {
		return []string{a.noVoter + " was not asked to vote: " + a.whyNotAsked(a.noVoter, r)}
	}
	onePhase := r.Phases == 1 && len(r.Participants) == 1
	switch {
	case onePhase && a.expectsTwoPhases():
		return []string{"one phase: " + describeKeys(a.writtenKeys(r), r) + "; HELP placement"}
	case onePhase && a.cluster != nil && r.CommitTS != 0:
		return a.placementHint(r)
	case r.Phases >= 2:
		if hint := a.explainMissedPoint(coordinator, r.Phases); hint != "" {
			return []string{hint}
		}
	}
	return nil
}
