package race

import (
	"context"
	"fmt"
	"slices"

	"conclave/internal/race/report"
	"conclave/internal/race/search"
)

// member is a command of a suite, with what it does when it runs alone.
type member struct {
	name, line string
	footprint  search.Footprint
	hasWritten bool
	hasFailed  bool // there is no verdict on it
}

// runSuite runs each command alone and under faults, and then races each pair.
func runSuite(ctx context.Context, e *environment, result *report.Result) error {
	var members []*member
	for i, name := range e.opts.Names {
		if !slices.Contains(e.opts.Names[:i], name) {
			members = append(members, &member{name: name, line: e.opts.Commands[i]})
		}
	}
	for i, m := range members {
		e.progress.Prefix = fmt.Sprintf("command %d of %d, %s: ", i+1, len(members), m.name)
		if err := m.runAlone(ctx, e, result); err != nil {
			return err
		}
	}
	if e.opts.needsWrite() && !slices.ContainsFunc(members, func(m *member) bool { return m.hasWritten || m.hasFailed }) {
		return nothingWritten(result.Reports...)
	}
	count := 0
	for i, a := range members {
		for _, b := range members[i:] {
			count++
			e.progress.Prefix = fmt.Sprintf("pair %d of %d, %s and %s: ", count,
				len(members)*(len(members)+1)/2, a.name, b.name)
			if err := racePair(ctx, e, result, a, b); err != nil {
				return err
			}
		}
	}
	return nil
}

// searchCase runs a search whose failure does not end the suite, and adds its report.
func searchCase(ctx context.Context, e *environment, result *report.Result, r *report.Report) (
	*explorer, error) {
	result.Reports = append(result.Reports, r)
	x, err := e.search(ctx, r)
	if err == nil || ctx.Err() != nil {
		return x, ctx.Err()
	}
	r.Failure = err.Error()
	return x, e.reset(ctx)
}

func (m *member) runAlone(ctx context.Context, e *environment, result *report.Result) error {
	r := e.opts.newReport([]string{m.line}, []string{m.name})
	r.Races = nil
	x, err := searchCase(ctx, e, result, r)
	if m.hasFailed = r.Failure != ""; err != nil || m.hasFailed {
		return err
	}
	for _, sample := range x.byOrder[search.Serial(0).String()].samples {
		m.hasWritten = m.hasWritten || sample.hasWritten()
		for _, step := range sample.steps {
			m.footprint.Merge(step.Footprint)
		}
	}
	return nil
}

// racePair races two commands, unless they cannot affect each other. That is so if their runs alone do
// not conflict, for then each runs the same way in any schedule.
func racePair(ctx context.Context, e *environment, result *report.Result, a, b *member) error {
	r := e.opts.newReport([]string{a.line, b.line}, []string{a.name, b.name})
	r.Faults = nil
	switch {
	case r.Races == nil:
		return nil
	case a.hasFailed || b.hasFailed:
		r.Skipped = "one has no verdict"
	case !a.hasWritten && !b.hasWritten:
		r.Skipped = "both only read"
	case !a.footprint.Conflicts(b.footprint):
		r.Skipped = "no data in common"
	}
	mayBreakInvariant := e.opts.Invariants != nil && a.hasWritten && b.hasWritten
	if r.Skipped != "" && !mayBreakInvariant {
		r.Races.IsFinished, result.Reports = true, append(result.Reports, r)
		return nil
	}
	_, err := searchCase(ctx, e, result, r)
	if r.Findings != nil || r.Failure != "" {
		r.Skipped = ""
	}
	return err
}
