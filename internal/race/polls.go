package race

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"conclave/internal/race/gate"
	"conclave/internal/race/outcome"
	"conclave/internal/race/report"
)

// An application server may poll the database by itself. The gate would take those statements for the
// current command's, so the idle server is watched: briefly after its start, which finds frequent
// polls, after the serial runs, and at length once runs have differed.
const (
	firstWatch = 250 * time.Millisecond
	longWatch  = 10 * time.Second
	// A statement is a poll if it goes on for this long, which the end of a start-up does not.
	minPollSpan = time.Second
	// After the first statement, the watch goes on for at least this long, unless all are polls.
	followUpWatch = 3 * time.Second
)

// errRestart ends a search that must start again, because a poll or a late step has disturbed it.
var errRestart = errors.New("the application uses the database in the background")

// watchPolls watches the idle application server, and reports whether it has found new polls. The gate
// must be watching.
func (e *environment) watchPolls(ctx context.Context, limit time.Duration) bool {
	extended := max(limit, followUpWatch, min(2*limit, longWatch))
	isBrief := func(s gate.Sighting) bool { return s.Last.Sub(s.First) < minPollSpan }
	var seen []gate.Sighting
	for start := time.Now(); time.Since(start) < limit && ctx.Err() == nil; time.Sleep(lastPoll) {
		if seen, _ = e.gate.Sightings(); seen == nil {
			continue
		}
		if limit = extended; !slices.ContainsFunc(seen, isBrief) {
			time.Sleep(longSilence) // for the other statements of that round
			seen, _ = e.gate.Sightings()
			break
		}
	}
	seen = slices.DeleteFunc(seen, isBrief)
	for _, s := range seen {
		e.gate.AddPoll(s.Statement)
		e.polls = append(e.polls, s.Statement)
	}
	return len(seen) > 0
}

// findsPollInEveryRun looks for a poll that each run so far may have included, so that the runs agree. Its
// period would be about the length of a run, or less.
func (r *runner) findsPollInEveryRun(ctx context.Context) bool {
	limit := min(r.longestRun*3/2, longWatch)
	if r.watched == nil || r.hasAllPolls || limit <= max(r.longestWatch, firstWatch) {
		return false
	}
	r.progress.Show("watching the idle application for background statements")
	if r.watchPolls(ctx, limit) {
		return true
	}
	r.longestWatch = limit
	return false
}

// sparePolls keeps the faults, which are meant for a command, from the polls that write.
func (e *environment) sparePolls() {
	shapeOf := func(text string) string {
		st := new(gate.Statement)
		st.Text = text
		return strings.TrimRight(st.Shape(), "; ")
	}
	shapes := map[string]bool{}
	for _, poll := range e.polls {
		if poll.Writes() {
			shapes[shapeOf(poll.Text)] = true
		}
	}
	if len(shapes) > 0 {
		e.db.Faults.Spare(func(text string) bool { return shapes[shapeOf(text)] })
	}
}

// findsDisturbance reports whether runs that differ may agree in a new search. At first the reason may be
// that the scheduler has not waited enough. After that it looks for a poll, until one look has been in vain.
func (e *environment) findsDisturbance(ctx context.Context) bool {
	if e.becomeCautious() {
		return true
	}
	if e.app == nil || e.hasAllPolls {
		return false
	}
	e.progress.Show("runs differ: watching the idle application for background statements")
	e.gate.Watch()
	e.hasAllPolls = !e.watchPolls(ctx, longWatch)
	return !e.hasAllPolls
}

// checkPolls returns an error if a poll and a command of a run can affect each other.
func (e *environment) checkPolls(r *run) error {
	for _, poll := range e.polls {
		for _, t := range e.db.Tables() {
			if !poll.Has(t.BareName()) {
				continue
			}
			for _, st := range report.Statements(r.events) {
				mayUse := st.Has(t.BareName()) || st.Has("execute") && e.isPolled(t) // dynamic SQL can name any table
				if mayUse && (st.MayLock() || poll.MayLock()) {
					return fmt.Errorf("the application polls the table %s in the background, and a command "+
						"may use it, so runs cannot be repeated. Turn the poll off, or make its work one of the "+
						"commands. It runs:\n  %s", t.Name, excerpt(poll.Text, 200))
				}
			}
		}
	}
	return nil
}

// withoutPolled leaves out the tables that polls write, such as one of heartbeats.
func (e *environment) withoutPolled(changes outcome.Changes) outcome.Changes {
	return slices.DeleteFunc(changes, func(c outcome.Change) bool { return e.isPolled(c.Table) })
}

func (e *environment) isPolled(t *outcome.Table) bool {
	return slices.ContainsFunc(e.polls, func(poll *gate.Statement) bool {
		return poll.Writes() && poll.Has(t.BareName())
	})
}
