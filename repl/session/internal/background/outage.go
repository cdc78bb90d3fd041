package background

import (
	"errors"
	"strings"

	"conclave/engine"
	"conclave/engine/protocol/repair"
	"conclave/repl/result"
	"conclave/repl/saga"
	"conclave/repl/session/internal/errs"
)

// rediagnose returns the error of an earlier attempt with the faults that are in force now. The user
// may have repaired some since, or added others.
func (r *Runner) rediagnose(err error) error {
	d := result.DiagnosisOf(err)
	var earlier *engine.Error
	if len(d.Need.Ranges) == 0 || !errors.As(err, &earlier) {
		return err
	}
	d.Plan = r.cluster.Tooling().PlanRepair(d.Need)
	// A saga or a service finds in its record whether the earlier attempt has committed.
	d = d.ForRetry()
	e := &engine.Error{Kind: earlier.Kind, Diagnosis: &d}
	e.Message = strings.TrimSpace(errs.Symptom(err) + " " + d.Text())
	return e
}

// Obstacles returns the faults that would fail the next attempt of the statement as they did the last.
func (run *SagaRun) Obstacles() repair.Plan {
	return result.DiagnosisOf(run.job.runner.rediagnose(run.job.err)).Plan
}

// describeOutage says why work waits whose last attempt has failed with err, and when it goes on. sequel
// continues the last sentence, if the work can go on.
func (r *Runner) describeOutage(err error, sequel string) string {
	err = r.rediagnose(err)
	if result.DiagnosisOf(err).Plan.IsImpossible() {
		return errs.From(err).Message
	}
	return errs.From(err).Message + " " + saga.GoesOn(err) + sequel + "."
}
