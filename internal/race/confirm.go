package race

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"conclave/internal/race/outcome"
	"conclave/internal/race/report"
	"conclave/internal/race/search"
	"conclave/util/text/phrase"
)

// confirmations is how often a finding is replayed. The serial order is run again each time, which
// exposes a value that varies only now and then.
const confirmations = 3

// examine judges a run, and reports what is new and can be confirmed.
func (x *explorer) examine(ctx context.Context, r *run, part *report.Search) error {
	x.checkMixedLevels(r, part)
	if x.opts.InvariantsOnly {
		return x.checkInvariants(ctx, r, runMode{})
	}
	v, err := x.examineWith(ctx, x.judge, r, part)
	// A finding that does not fail must not hide a lost update in another value.
	if err == nil && v != nil && v.Kind != report.Overwrite && x.opts.MayPass(&v.Finding) {
		_, err = x.examineWith(ctx, x.judgeOpaqueColumns, r, part)
	}
	if err != nil {
		return err
	}
	return x.checkInvariants(ctx, r, runMode{})
}

// judgeFunc returns what is wrong with a run, or nil.
type judgeFunc func(context.Context, *run) (*verdict, error)

// examineWith returns the verdict of one judgeFunc, if it is known or can be confirmed.
func (x *explorer) examineWith(ctx context.Context, judge judgeFunc, r *run, part *report.Search) (
	*verdict, error) {
	v, err := judge(ctx, r)
	if err != nil || v == nil || x.isKnown(v) {
		return v, err
	}
	v.Run = x.runner.count
	if !slices.ContainsFunc(x.report.Findings, v.DiffersOnlyInRows) {
		v, err = x.confirm(ctx, judge, r, v, part)
	}
	if err == nil && v != nil && !x.isKnown(v) {
		x.report.Findings = append(x.report.Findings, &v.Finding)
	}
	return v, err
}

// isKnown reports whether a finding has been reported. It adds a further fault to that finding.
func (x *explorer) isKnown(v *verdict) bool {
	v.Identify(x.report, v.cause)
	i := slices.IndexFunc(x.report.Findings, func(f *report.Finding) bool { return f.ID == v.ID })
	if i >= 0 && v.Schedule.Fault != "" {
		known := x.report.Findings[i]
		if v.Schedule.Fault != known.Schedule.Fault && !slices.Contains(known.OtherFaults, v.Schedule.Fault) {
			known.OtherFaults = append(known.OtherFaults, v.Schedule.Fault)
		}
	}
	return i >= 0
}

// confirm returns the verdict on a run after more runs of the serial orders, if it can be replayed.
func (x *explorer) confirm(ctx context.Context, judge judgeFunc, r *run, v *verdict, part *report.Search) (
	*verdict, error) {
	foundAt := v.Run
	x.showProgress("confirming %s", phrase.Cut(r.schedule.String(), 30))
	for round := range confirmations {
		if round == confirmations-1 { // a value that depends on a clock with seconds must get to vary
			time.Sleep(time.Until(v.nearest.samples[0].endedAt.Add(time.Second)))
		}
		for _, base := range x.resampleList(v, round) {
			agrees, err := x.resample(ctx, base)
			if err != nil {
				return nil, err
			}
			if !agrees {
				return nil, x.noteNondeterminism(ctx, part, base.disagreement)
			}
		}
		var err error
		v, err = judge(ctx, r)
		if err != nil || v == nil {
			return nil, err
		}
		again, err := x.runSchedule(ctx, r.schedule, runMode{})
		if err != nil {
			return nil, err
		}
		if again.stall == nil && !slices.Equal(shapesOf(r), shapesOf(again)) {
			return nil, x.noteNondeterminism(ctx, part, firstDifference(r, again))
		}
		replayed, err := judge(ctx, again)
		if err != nil {
			return nil, err
		}
		if replayed == nil || replayed.Kind != v.Kind {
			x.noteUnconfirmed(part, r, again)
			return nil, nil
		}
	}
	v.Run = foundAt
	return v, nil
}

// resampleList returns the orders to run again: at first all of the same commands, and then the nearest.
func (x *explorer) resampleList(v *verdict, round int) (all []*baseline) {
	if round > 0 {
		return []*baseline{v.nearest}
	}
	for _, order := range x.orders(v.nearest.order.Commands()) {
		all = append(all, x.byOrder[order.String()])
	}
	if v.nearest.claims != nil {
		all = append(all, v.nearest)
	}
	return all
}

// noteNondeterminism makes the search incomplete, or returns errRestart if a new search may do better.
func (x *explorer) noteNondeterminism(ctx context.Context, part *report.Search, difference string) error {
	if x.runner.findsDisturbance(ctx) {
		return errRestart
	}
	x.noteOnce(part, "The statements differed between two runs of one schedule, so some schedules have no "+
		"verdict. Make the commands deterministic, and turn off background jobs. ", difference)
	return nil
}

func (x *explorer) noteUnconfirmed(part *report.Search, first, again *run) {
	difference := "The replay has left its schedule."
	if again.stall == nil {
		difference = report.Describe(x.comparer.Compare(first.outcome, again.outcome))
	}
	x.noteOnce(part, "An outcome looked wrong, but its replay gave another, so it is not reported. Make the "+
		"commands deterministic, or leave out what varies with --ignore. ", difference)
}

// noteOnce counts a schedule without a verdict. Only the first with each reason adds a note.
func (x *explorer) noteOnce(part *report.Search, reason, example string) {
	part.Skipped++
	if !slices.ContainsFunc(x.report.Notes, func(note string) bool { return strings.HasPrefix(note, reason) }) {
		x.note("%s", reason+example)
	}
}

// checkInvariants reports the invariants that a run and its replay have violated.
func (x *explorer) checkInvariants(ctx context.Context, r *run, mode runMode) error {
	for _, sql := range r.violated {
		v := &verdict{cause: []string{sql, strconv.FormatBool(r.schedule.Fault != "")}, Finding: report.Finding{
			Kind: report.Invariant, Invariant: sql, Schedule: r.schedule, Events: r.events,
			Changes: r.outcome.Changes, Run: x.runner.count,
			Difference: outcome.Difference{Tables: x.comparer.CompareRows(r.outcome.Changes, nil)},
		}}
		if x.isKnown(v) {
			continue
		}
		if alone := x.byOrder[search.Serial(r.schedule.Segments[0].Command).String()]; alone != nil {
			v.Commits = len(alone.samples[0].commits)
		}
		again, err := x.runSchedule(ctx, r.schedule, mode)
		if err != nil {
			return err
		}
		if slices.Contains(again.violated, sql) {
			x.report.Findings = append(x.report.Findings, &v.Finding)
		} else {
			x.noteUnconfirmed(cmp.Or(x.report.Races, x.report.Faults, new(report.Search)), r, again)
		}
	}
	return nil
}
