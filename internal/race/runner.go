package race

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"conclave/internal/race/gate"
	"conclave/internal/race/outcome"
	"conclave/internal/race/report"
	"conclave/internal/race/search"
	"conclave/internal/server/fault"
	"conclave/internal/server/statement"
)

// run is the record of one run of a schedule.
type run struct {
	schedule   search.Schedule // repeats it
	turns      []search.Turn
	events     []report.Event
	steps      []*gate.Request // in the order of their release
	footprints map[*gate.Request]search.Footprint
	activity   []gate.Activity // by command
	stderr     []string        // by command: its last lines
	endedAt    time.Time
	outcome    outcome.Outcome
	violated   []string // the invariants that are false

	// states has the changes after each transaction that has changed rows, if one command has run
	// alone. commits has the number of each of those transactions, as txnNumber counts.
	states    []outcome.Changes
	commits   []int
	serial    []report.Serial // in a serial run, what each command has done
	writers   int             // the transactions that may have changed rows
	hit       *gate.Request   // that the schedule's fault has hit, or nil
	reference *run            // that isDueToLateReads has made of this one, or nil
	// stall is set if the run has left its schedule. It then has no outcome.
	stall *stallError
}

// txnNumber returns how many transactions of the run have begun before that of a step.
func (r *run) txnNumber(step *gate.Request) int { return step.Txn - r.steps[0].Txn }

// hasWritten reports whether the run has committed a write, even one that has changed no value.
func (r *run) hasWritten() bool {
	hasChanged := map[int]bool{}
	for _, step := range r.steps {
		hasChanged[step.Txn] = hasChanged[step.Txn] || slices.ContainsFunc(step.Statements, hasChangedRows)
		if hasChanged[step.Txn] && step.Commits() {
			return true
		}
	}
	return len(r.outcome.Changes) > 0
}

// runMode holds the options of a run.
type runMode struct {
	isSerial       bool // it teaches the runner the commands' pace
	skipsSequences bool // sequences start at other values

	// These steer a reference run; see reference.go.
	claims    []int      // the commands that claim jobs, in order
	lateReads []lateRead // by command
}

// runner runs schedules.
type runner struct {
	*environment
	commands []string
	comparer *outcome.Comparer
	count    int // of runs
}

// pace is what the runs teach about the timing of the commands. The searches of a suite share it.
type pace struct {
	longestPause time.Duration      // between two statements of a command
	repeats      map[string]int     // how often a command runs a statement of each shape, at most
	habits       map[string]*habits // by command

	// parallel has the places at which a command has had several steps held at once, with their number.
	// parallelChanges counts its updates.
	parallel        map[place]int
	parallelChanges int
}

// habits is the part of pace that concerns one command.
type habits struct {
	starts       int
	hasLateSteps bool // the application server works on after it has answered
	isParallel   bool // it uses several connections at once
}

func newPace() pace {
	return pace{repeats: map[string]int{}, habits: map[string]*habits{}, parallel: map[place]int{}}
}

// place is a point in the execution of a command: how many turns it has had, and its latest statement.
type place struct {
	command string
	turns   int
	shape   string
}

// run runs a schedule, and then restores the initial state.
func (r *runner) run(ctx context.Context, schedule search.Schedule, mode runMode) (*run, error) {
	r.count++
	if mode.skipsSequences {
		r.db.SkipSequenceValues(ctx)
	}
	s, start := newScheduler(r, schedule, mode), time.Now()
	if schedule.Fault != "" {
		s.oldFault = r.lastFault()
		r.faultCommand(fmt.Sprintf("FAULT %s EVERY %d", schedule.Fault, schedule.Nth))
	}
	r.gate.Begin(r.db.Routines())
	err := s.play(ctx)
	r.faultCommand("FAULT CLEAR")
	r.gate.Open()
	result := s.result
	if errors.As(err, &result.stall) {
		err = s.drain(ctx)
	}
	s.finish()
	if err == nil && schedule.Fault == "" && r.hasAppFailed() {
		err = r.appError()
	}
	if err != nil {
		return nil, err
	}
	err = r.collect(ctx, result)
	for _, changes := range append(slices.Clone(result.states), result.outcome.Changes) {
		r.comparer.Observe(changes, start, result.endedAt)
	}
	if mode.isSerial && err == nil {
		s.noteSerial(result.outcome.Changes)
	}
	return result, err
}

// collect reads the rows that a run has left, checks the invariants, and restores the initial state.
func (r *runner) collect(ctx context.Context, result *run) error {
	hasOpenTxn := r.gate.Cleanup()
	hasDDL := slices.ContainsFunc(result.activity, func(a gate.Activity) bool { return a.HasDDL })
	changes, err := r.db.Changes(ctx, hasDDL)
	if err != nil {
		return err
	}
	result.outcome.Changes, result.endedAt = r.withoutPolled(changes), time.Now()
	r.comparer.AddTables(r.db.Tables())
	for _, sql := range r.opts.Invariants {
		holds, err := r.db.Holds(ctx, sql)
		if err != nil {
			return fmt.Errorf("--invariant %s: %w", shellQuote(sql), err)
		}
		if !holds {
			result.violated = append(result.violated, sql)
		}
	}
	return r.db.Restore(ctx, hasOpenTxn)
}

func (r *runner) faultCommand(text string) [][]string {
	cmd, _ := fault.ParseCommand(text)
	rows, _ := r.db.Faults.Run(cmd) // the commands are valid
	return rows
}

// lastFault identifies the latest fault that has been injected.
func (r *runner) lastFault() string {
	if rows := r.faultCommand("FAULTS"); len(rows) > 0 {
		return rows[len(rows)-1][0]
	}
	return ""
}

// hasWritten reports whether a request may have changed rows.
func hasWritten(r *gate.Request) bool {
	return slices.ContainsFunc(r.Statements, func(st *gate.Statement) bool {
		if rows, ok := st.Changed(); ok && st.Kind == statement.Write {
			return rows > 0
		}
		return st.Err == nil && (st.MayWrite() || st.Kind == statement.DDL)
	})
}

// hasChangedRows reports whether a statement is known to have changed rows.
func hasChangedRows(st *gate.Statement) bool {
	rows, _ := st.Changed()
	return rows > 0 || st.Kind == statement.CopyIn && st.Err == nil || st.Err == nil && st.RowCount > 0 &&
		st.Kind == statement.Call && st.HasName("returning")
}

// widenFootprints accounts for transactions. The step that ends one publishes its writes and releases
// its locks, as an error or a ROLLBACK TO can. Its first step may take the snapshot for all its reads.
func widenFootprints(steps []*gate.Request, own map[*gate.Request]search.Footprint) (
	widened map[*gate.Request]search.Footprint) {
	widened = map[*gate.Request]search.Footprint{}
	whole, first, last := map[int]*search.Footprint{}, map[int]*gate.Request{}, map[int]*gate.Request{}
	for _, r := range steps {
		if whole[r.Txn] == nil {
			whole[r.Txn], first[r.Txn] = new(search.Footprint), r
		}
		whole[r.Txn].Merge(own[r])
		last[r.Txn] = r
	}
	isRollbackTo := func(st *gate.Statement) bool { return st.Kind == statement.RollbackTo }
	for _, r := range steps {
		var f search.Footprint
		f.Merge(own[r])
		switch {
		case r.Txn == 0: // it has waited without running a statement
			f.Write(search.Everything)
		case r == last[r.Txn], r.Err != nil, slices.ContainsFunc(r.Statements, isRollbackTo):
			f.Merge(*whole[r.Txn])
		case r == first[r.Txn]:
			f.MergeAsReads(*whole[r.Txn])
		}
		widened[r] = f
	}
	return widened
}
