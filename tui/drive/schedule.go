package drive

import (
	"slices"

	"conclave/internal/sessionapi/play"
	"conclave/internal/sessionapi/sessionhook"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/tui/internal/detail"
)

// PLAY is stepped like any statement: a STEP that finds no event starts the next step of its schedule.

// isBetweenSteps reports whether the next STEP starts or defers a step of PLAY, instead of running an
// event.
func isBetweenSteps(sess *session.Sessions) bool { return sessionhook.Sessions.Playing(sess).Next >= 0 }

// isOrder reports whether r is the result of a PLAY that has run as far as it can.
func isOrder(r *session.Result) bool { return isA[play.Stmt](r.Stmt) && r.HasValue }

// schedule returns the latest PLAY. When all its steps are finished, it does so only until another
// statement changes the cluster.
func (d *Driver) schedule() (s detail.Schedule) {
	v := sessionhook.Sessions.Playing(d.sess)
	order := d.lastOrder()
	if order != nil {
		s.Order = sanitizeTo(order.Value.S, 2*maxDetailLen)
	} else if v.IsOver {
		return s
	}
	for i, e := range v.Entries {
		s.Steps = append(s.Steps, detail.ScheduleStep{
			Text: sanitize(e.String()), State: e.State, IsCurrent: i == v.Next || i == v.Running,
		})
	}
	return s
}

// lastOrder returns the last result, apart from inspections, if it is that of PLAY. The schedule then
// shows it, in place of a row among the results.
func (t *transcript) lastOrder() *session.Result {
	for _, r := range slices.Backward(t.latest) {
		if isOrder(r) {
			return r
		}
		if !lang.RowOf(r.Stmt).Does.Has(lang.Inspects) {
			break
		}
	}
	return nil
}
