package race

import (
	"cmp"
	"context"
	"slices"

	"conclave/internal/race/report"
	"conclave/internal/race/search"
)

// A schedule counts statements and commits. If a fix adds or removes one, the same schedule switches at another
// place, and can miss a bug that is still there. So a replay that passes proves nothing, and its search follows it.

// runsOneCommand reports whether a schedule runs one command alone, as those of the search for faults do.
func runsOneCommand(schedule search.Schedule) bool {
	return len(schedule.Segments) == 1 && schedule.Segments[0].Turns == 0
}

// replay runs the schedule of --replay. If that has a finding that does not pass, it cancels the search.
func (x *explorer) replay(ctx context.Context, schedule search.Schedule) error {
	mode := runMode{isSerial: runsOneCommand(schedule) && schedule.Fault == ""}
	r, err := x.runSchedule(ctx, schedule, mode)
	switch {
	case err != nil:
		return err
	case r.stall != nil:
		x.note("The schedule %v cannot be followed: a command does not go on while another is held.", schedule)
		return nil
	case schedule.Fault != "" && r.hit == nil:
		x.note("The fault of %v has not fired: the command has fewer commits that write.", schedule)
		return nil
	case mode.isSerial:
		err = x.checkInvariants(ctx, r, mode)
	default:
		err = x.examine(ctx, r, cmp.Or(x.report.Races, x.report.Faults))
	}
	if err != nil {
		return err
	}
	x.report.Replayed = r.events
	x.report.NumReplayFindings = len(x.report.Findings)
	if slices.ContainsFunc(x.report.Findings, func(f *report.Finding) bool { return !x.opts.Passes(f) }) {
		x.report.Races = nil
		x.report.Faults = nil
	}
	return nil
}
