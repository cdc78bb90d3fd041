package admin

import (
	"strings"

	"conclave/engine/crashpoint"
	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
	"conclave/util/text/phrase"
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
	var all, ofCoordinator []string
	for _, id := range mainPoints {
		all = append(all, id.String())
		if id.Describe().Role == crashpoint.Coordinator {
			ofCoordinator = append(ofCoordinator, id.String())
		}
	}
	// The list comes first, because a small dashboard cuts the rest.
	return unknown.Advise("2PC passes %s. Only the coordinator reaches %s. HELP POINTS lists all.",
		strings.Join(all, ", "), phrase.And(ofCoordinator))
}
