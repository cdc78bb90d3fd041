package race

import (
	"context"
	"slices"

	"conclave/internal/race/gate"
	"conclave/internal/race/search"
	"conclave/sql/types"
)

// Correct programs can have outcomes that no serial order has. Two kinds are recognized, each by a
// reference run that differs from the run in question in only one respect:
//
//   - Workers share a queue through SKIP LOCKED. In the reference run they claim in the same order,
//     but each job is done before the next is claimed; see queue.go.
//   - A command reads after its last write. In the reference run that read follows at once. If the
//     outcome is then serial, the read is the only reason.

// lateRead says where a command reads after its last write, as counts of its steps.
type lateRead struct {
	throughWrite int // up to and including the last write; 0 if there is none
	beforeRead   int // before the first read after that; 0 if there is none
}

// steer returns the command that takes the next turn of a reference run instead of the planned one.
func (s *scheduler) steer(planned int, enabled search.Set) (command int, ok bool) {
	canGoOn := s.current >= 0 && enabled.Has(s.current)
	if reads := s.mode.lateReads; reads != nil {
		if canGoOn && reads[s.current].beforeRead > 0 && s.countSteps(s.current) >= reads[s.current].beforeRead {
			return s.current, true
		}
		// A write that waited for a commit would go through before the read that follows that commit.
		isAtLastWrite := s.countSteps(planned) == reads[planned].throughWrite-1
		for other, read := range reads {
			isAboutToRead := read.beforeRead > 0 && s.countSteps(other) >= read.throughWrite
			if isAtLastWrite && isAboutToRead && other != planned && enabled.Has(other) {
				return other, true
			}
		}
	}
	switch {
	case s.mode.claims == nil:
		return 0, false
	case canGoOn && !isClaim(s.nextRequest()):
		return s.current, true
	}
	rest := s.mode.claims[min(len(claimers(s.result.steps)), len(s.mode.claims)):]
	if i := slices.IndexFunc(rest, enabled.Has); i >= 0 {
		return rest[i], true
	}
	return s.current, canGoOn
}

func (s *scheduler) countSteps(command int) int { return len(stepsOf(s.result.steps, command)) }

func stepsOf(steps []*gate.Request, command int) []*gate.Request {
	return slices.DeleteFunc(slices.Clone(steps), func(r *gate.Request) bool { return r.Command != command })
}

func findLateRead(steps []*gate.Request) (l lateRead) {
	for i, step := range steps {
		switch {
		case slices.ContainsFunc(step.Statements, hasChangedRows):
			l = lateRead{throughWrite: i + 1}
		case l.throughWrite > 0 && l.beforeRead == 0 &&
			slices.ContainsFunc(step.Statements, (*gate.Statement).IsRead):
			l.beforeRead = i
		}
	}
	return l
}

// isDueToLateReads reports whether the answers of a run would be serial if no command were preempted
// between its last write and the reads that follow. The rows of the run must be serial.
func (b *baselines) isDueToLateReads(ctx context.Context, r *run, all []*baseline) (_ bool, err error) {
	var reads []lateRead
	for command := range b.classes {
		reads = append(reads, findLateRead(stepsOf(r.steps, command)))
	}
	if !slices.ContainsFunc(reads, func(l lateRead) bool { return l.beforeRead > 0 }) {
		return false, nil
	}
	if r.reference == nil {
		if r.reference, err = b.runner.run(ctx, r.schedule, runMode{lateReads: reads}); err != nil {
			return false, err
		}
	}
	if r.reference.stall != nil || !agreeUpToWrites(r, r.reference, reads) {
		return false, nil
	}
	reference := r.reference.outcome
	if answers, repeatsLine := b.answersWithoutLogs(r.reference, all); !repeatsLine {
		reference.Answers = answers
	}
	_, d := b.nearest(reference, all)
	return d.Size() == 0, nil
}

// agreeUpToWrites reports whether each command has the same results in two runs, up to its last write
// or, if it has none, to its end.
func agreeUpToWrites(a, b *run, reads []lateRead) bool {
	for command, read := range reads {
		x, y := stepsOf(a.steps, command), stepsOf(b.steps, command)
		if n := read.throughWrite; n > 0 {
			x, y = x[:n], y[:min(n, len(y))]
		}
		if !slices.EqualFunc(x, y, func(p, q *gate.Request) bool {
			return slices.EqualFunc(p.Statements, q.Statements, sameResult)
		}) {
			return false
		}
	}
	return true
}

// sameResult compares two runs of a statement. It leaves out what a write returns, and long values,
// since both can be timestamps or tokens.
func sameResult(a, b *gate.Statement) bool {
	const longValue = 12
	sameValue := func(v, w types.Value) bool {
		return v.String() == w.String() || min(len(v.String()), len(w.String())) >= longValue
	}
	sameRow := func(x, y []types.Value) bool { return slices.EqualFunc(x, y, sameValue) }
	return a.Tag == b.Tag && a.Shape() == b.Shape() && (!a.IsRead() || slices.EqualFunc(a.Rows, b.Rows, sameRow))
}
