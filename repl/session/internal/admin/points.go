package admin

import (
	"strings"

	"conclave/internal/engineapi/crashpoint"
	"conclave/internal/engineapi/errcode"
	"conclave/internal/text/phrase"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
)

// mainPoints are the crash points with which a lecture on two-phase commit starts, in the order of a commit.
var mainPoints = []crashpoint.ID{
	crashpoint.PrepareSend, crashpoint.PrepareReceived, crashpoint.VoteSent,
	crashpoint.VotesIn, crashpoint.DecisionLogged, crashpoint.DecisionReceived,
}

// suggestPoint returns err, the outcome of arming the named point. If there is no such point, it suggests a near
// name, or else lists the main points.
func suggestPoint(err *result.Error, name string) *result.Error {
	if err == nil || err.Code != errcode.NoSuchPoint {
		return err
	}
	unknown := errs.New(errcode.NoSuchPoint, "there is no crash point %s.", name)
	// Different points have similar names, so only a typo is near: commit does not mean commit.wait.
	near := phrase.Nearest(name, lang.Points())
	if near != "" && phrase.IsOneEditFrom(name, near) && len(near) <= len(name)+1 {
		return unknown.Advise("Did you mean %s? HELP POINTS lists all.", near)
	}
	return unknown.Advise("Two-phase commit passes %s. HELP POINTS lists all.", describeMainPoints())
}

// describeMainPoints lists mainPoints. The role follows each run of points that have it.
func describeMainPoints() string {
	roles := map[crashpoint.Role]string{crashpoint.Coordinator: "coordinator", crashpoint.Participant: "participant"}
	var items []string
	for i, id := range mainPoints {
		item, role := id.String(), id.Describe().Role
		if isLastOfRun := i+1 == len(mainPoints) || mainPoints[i+1].Describe().Role != role; isLastOfRun {
			item += " (" + roles[role] + ")"
		}
		items = append(items, item)
	}
	return strings.Join(items, ", ")
}
