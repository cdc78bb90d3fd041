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
	"conclave/internal/race/search"
	"conclave/internal/server/fault"
	"conclave/util/text/phrase"
)

// faultKinds lists the faults that are tried. Those that can break an application server come last.
var faultKinds = []fault.Kind{
	fault.UnknownCommitted, fault.UnknownAborted, fault.Conflict, fault.ConflictStatement, fault.Deadlock,
	fault.DisconnectCommitted, fault.DisconnectAborted,
}

// maxStalls is the number of stalls after which the search for races ends, if no two commands have ever
// overlapped.
const maxStalls = 3

// explorer runs the two searches, and writes the report.
type explorer struct {
	*baselines
	opts   *Options
	report *report.Report
	budget budget

	search *search.Search
	stalls int
}

// search fills in a report. It starts again whenever it finds what has disturbed it.
func (e *environment) search(ctx context.Context, r *report.Report) (*explorer, error) {
	e.holding = gate.HoldUnlessPlain
	for start := time.Now(); ; r.Clear() {
		x := newExplorer(e, r)
		err := x.explore(ctx)
		r.Runs = x.runner.count
		r.Ignored = x.comparer.Ignored()
		r.Elapsed = time.Since(start)
		if x.runner.hasSeenFixedSnapshot && e.opts.Upstream == nil {
			x.note("A transaction runs above READ COMMITTED. The outcomes were checked on the embedded cluster, " +
				"which there prevents some anomalies that PostgreSQL allows. Those anomalies were not checked: " +
				"pass --upstream to check them.")
		}
		if create := strings.Join(strings.Fields(x.runner.racingCreate), " "); create != "" {
			x.note("\"%s\" waited for another transaction that created the same object, and was then skipped. "+
				"In PostgreSQL it can fail with 23505. That case was not checked: pass --upstream to check it. To avoid "+
				"the error, take an advisory lock first, or create the object in a migration.", phrase.Cut(create, 60))
		}
		for _, t := range e.db.Tables() {
			if e.isPolled(t) {
				r.Ignored[outcome.Varying] = append(r.Ignored[outcome.Varying], t.Name)
			}
		}
		mustRestart := err == errRestart || (errors.As(err, new(unrepeatableError)) && e.findsDisturbance(ctx))
		if !mustRestart {
			return x, err
		}
		if err := e.reset(ctx); err != nil {
			return x, err
		}
	}
}

func newExplorer(e *environment, r *report.Report) *explorer {
	var classes []int
	for _, line := range r.Commands {
		classes = append(classes, slices.Index(r.Commands, line))
	}
	comparer := outcome.NewComparer(e.db.Initial, classes)
	return &explorer{
		baselines: &baselines{
			runner:  &runner{environment: e, commands: r.Commands, comparer: comparer},
			classes: classes, comparer: comparer, byOrder: map[string]*baseline{},
		},
		opts: e.opts, report: r,
		search: search.New(classes, r.Preemptions),
	}
}

// explore runs the serial orders, the schedule of --replay, the schedules with one preemption, the faults, and then
// the other schedules. The faults are thus tried even if the schedules are too many for the budget.
func (x *explorer) explore(ctx context.Context) error {
	x.budget = budget{time: x.opts.TimeLimit, runs: x.opts.RunLimit, start: time.Now()}
	x.runner.progress.Show("running the commands one after another")
	serial, err := x.runSerially(ctx)
	if err != nil {
		return err
	}
	watchStart := time.Now()
	if x.runner.findsPollInEveryRun(ctx) {
		return errRestart
	}
	x.budget.start = x.budget.start.Add(time.Since(watchStart))
	if x.report.Replay != nil {
		if err := x.replay(ctx, *x.report.Replay); err != nil || x.report.EndsWithReplay() {
			return err
		}
	}
	for _, base := range serial {
		if err := x.checkInvariants(ctx, base.samples[0], runMode{isSerial: true}); err != nil {
			return err
		}
		x.search.Add(base.samples[0].turns)
	}
	if err := x.searchRaces(ctx, 1, x.budget.firstPart()); err != nil {
		return err
	}
	if x.report.Faults != nil {
		if err := x.searchFaults(ctx); err != nil {
			return err
		}
	}
	if err := x.searchRaces(ctx, x.report.Preemptions, x.budget); err != nil || x.report.Races == nil {
		return err
	}
	x.report.Races.IsFinished = x.search.Remaining() == 0
	x.report.Races.IsBounded = x.search.IsBounded()
	if !x.report.Races.IsFinished && !x.isHopeless() {
		x.noteLimit()
	}
	return nil
}

// runSerially runs the orders that the verdicts need, checks that they can be used, and applies --ignore.
func (x *explorer) runSerially(ctx context.Context) (all []*baseline, err error) {
	sets := []search.Set{x.everyone()}
	if x.report.Races == nil {
		sets = nil
		for _, command := range x.distinctCommands() {
			sets = append(sets, 1<<command)
		}
	}
	for _, set := range sets {
		orders, err := x.of(ctx, set)
		if err != nil {
			return nil, err
		}
		all = append(all, orders...)
	}
	for _, name := range x.opts.Ignore { // only now, since a command may create the table
		if err := x.comparer.Ignore(name); err != nil {
			return nil, fmt.Errorf("--ignore: %w", err)
		}
	}
	hasWritten := false
	for _, base := range all {
		r := base.samples[0]
		x.report.Serial, hasWritten = append(x.report.Serial, r.serial...), hasWritten || r.hasWritten()
		if x.runner.holding == gate.HoldUnlessPlain && x.mayDependOnKeyOrder(r) {
			x.runner.holding = gate.HoldAll // even plain inserts can commit out of the order of their keys
			return nil, errRestart
		}
	}
	if err := x.checkUsable(all); err != nil || hasWritten || !x.report.NeedsWrite {
		return all, err
	}
	return nil, nothingWritten(x.report)
}

// mayDependOnKeyOrder reports whether a run generates keys that it scans, or that an invariant names.
func (x *explorer) mayDependOnKeyOrder(r *run) bool {
	invariants := new(gate.Statement)
	x.runner.db.Catalog().Resolve(invariants, strings.Join(x.opts.Invariants, "\n;"))
	isUsed := func(table, key string) bool {
		return r.scans(table, key) || invariants.Has(table) && invariants.Has(key)
	}
	return x.comparer.Cursors(r.outcome.Changes, isUsed) != nil
}

func (x *explorer) distinctCommands() []int {
	return slices.Compact(slices.Sorted(slices.Values(x.classes)))
}

func (x *explorer) note(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(x.report.Notes, text) {
		x.report.Notes = append(x.report.Notes, text)
	}
}

func (x *explorer) noteLimit() { x.note("%s", x.budget.describeEnd(x.runner.count)) }

func (x *explorer) showProgress(format string, args ...any) {
	x.runner.progress.Show(fmt.Sprintf(format, args...) + "; " + phrase.Count(x.runner.count, "run") + ", " +
		phrase.Count(len(x.report.Findings), "finding"))
}

// isHopeless reports whether the application seems to handle only one request at a time.
func (x *explorer) isHopeless() bool { return x.stalls >= maxStalls && x.report.Races.Tried == 0 }

// searchRaces tries the schedules with up to the given number of preemptions.
func (x *explorer) searchRaces(ctx context.Context, preemptions int, b budget) error {
	for x.report.Races != nil && !b.isSpent(x.runner.count) && !x.isHopeless() {
		schedule, ok := x.search.Next(preemptions)
		if !ok {
			break
		}
		x.showProgress("trying schedule %d of at least %d", x.report.Races.Tried+1,
			x.report.Races.Tried+1+x.search.Remaining())
		if err := x.trySchedule(ctx, schedule); err != nil {
			return err
		}
	}
	return nil
}

func (x *explorer) trySchedule(ctx context.Context, schedule search.Schedule) error {
	disagreement := ""
	for range 3 {
		r, err := x.runner.run(ctx, schedule, runMode{})
		switch {
		case err != nil:
			return err
		case r.stall != nil:
			x.noteStall(r.stall)
			return nil
		case x.runner.hasNewParallelSteps:
			return x.restartSearch(ctx)
		}
		disagreement = x.search.Add(r.turns)
		if disagreement == "" {
			x.report.Races.Tried++
			return x.examine(ctx, r, x.report.Races)
		}
	}
	return x.noteNondeterminism(ctx, x.report.Races, disagreement)
}

// restartSearch starts again after more statements were seen to come in parallel. From then on the
// runner puts those in a repeatable order, which the earlier runs may not have had.
func (x *explorer) restartSearch(ctx context.Context) error {
	x.search, x.runner.hasNewParallelSteps = search.New(x.classes, x.report.Preemptions), false
	*x.report.Races, x.stalls = report.Search{}, 0
	for _, order := range x.orders(x.everyone()) {
		r, err := x.run(ctx, &baseline{order: order}, false)
		if err != nil {
			return err
		}
		x.search.Add(r.turns)
	}
	return nil
}

func (x *explorer) noteStall(stall *stallError) {
	x.stalls++
	x.report.Races.Skipped++
	switch {
	case stall.hasGivenUp:
		x.note("A command ended while its statement was held, so some schedules have no verdict. Raise " +
			"the command's own timeout.")
	case x.opts.App != "":
		x.note("The application cannot start a second request while one is held, so those schedules " +
			"could not be tried. Give it at least two threads or workers, and two connections in its pool. " +
			"A lock in the application has the same effect, and does not protect against a second server.")
	default:
		x.note("A command cannot go on while another is held, so those schedules could not be tried. " +
			"It may wait for a lock outside the database.")
	}
}

// searchFaults runs each command alone, with each fault at each of its commits.
func (x *explorer) searchFaults(ctx context.Context) error {
	for _, command := range x.distinctCommands() {
		alone, err := x.of(ctx, 1<<command)
		if err != nil {
			return err
		}
		normal := alone[0].samples[0]
		if err := x.checkInvariants(ctx, normal, runMode{isSerial: true}); err != nil {
			return err
		}
		for _, kind := range faultKinds {
			if isFinished, err := x.tryFault(ctx, command, kind, normal); !isFinished {
				return err
			}
		}
		x.noteRemovedRows(command, normal)
	}
	x.report.Faults.IsFinished = true
	return nil
}

// noteRemovedRows limits the verdict if a command removes its own rows. A repeated write then disappears with them,
// unless a finding shows otherwise.
func (x *explorer) noteRemovedRows(command int, normal *run) {
	tables := normal.tablesOfRemovedRows()
	for _, f := range x.report.Findings {
		if f.Kind != report.Fault || f.Command != command {
			continue
		}
		for _, t := range f.Difference.Tables {
			tables = slices.DeleteFunc(tables, func(name string) bool { return name == t.Name })
		}
	}
	if len(tables) > 0 && !x.opts.InvariantsOnly {
		limit := report.RemovedRows{Command: x.report.Title(command), Tables: tables}
		x.report.Faults.RemovedRows = append(x.report.Faults.RemovedRows, limit)
	}
}

// tryFault injects one kind of fault into each transaction of a command that writes. The transactions of threads
// can come in another order in each run, so they are identified by the shapes of their first writes.
func (x *explorer) tryFault(ctx context.Context, command int, kind fault.Kind, normal *run) (
	isFinished bool, err error) {
	missed := slices.Clone(normal.commits)
	schedule, numHits := search.Serial(command), 0
	for schedule.Fault = string(kind); schedule.Nth < normal.writers; {
		if x.budget.isSpent(x.runner.count) {
			x.noteLimit()
			return false, nil
		}
		schedule.Nth++
		x.showProgress("trying the fault %v", schedule)
		r, err := x.runSchedule(ctx, schedule, runMode{})
		if err != nil {
			return false, err
		}
		if r.hit == nil {
			break
		}
		x.report.Faults.Tried++
		numHits++
		if i := slices.IndexFunc(missed, r.isLikeHitTxn); i >= 0 {
			missed = slices.Delete(missed, i, i+1)
		}
		if err := x.examine(ctx, r, x.report.Faults); err != nil {
			return false, err
		}
	}
	if len(missed) > 0 {
		reason := "Faults spare a transaction that only changes the schema, that a procedure commits, or that is prepared."
		if numHits == normal.writers { // none was spared, so one has been hit twice
			reason = "The command's transactions come in another order in each run, as those of threads do. " +
				"Test each of them as a command of its own."
		}
		x.report.Faults.Skipped += len(missed)
		x.note("Some faults could not be injected into the transaction of %s with \"%s\". %s",
			x.report.Title(command), phrase.Cut(textOf(missed[0]), 60), reason)
	}
	return true, nil
}

// runSchedule runs a schedule. After a fault, it makes sure that the application server still works.
func (x *explorer) runSchedule(ctx context.Context, schedule search.Schedule, mode runMode) (
	*run, error) {
	r, err := x.runner.run(ctx, schedule, mode)
	if err != nil || schedule.Fault == "" || x.opts.App == "" {
		return r, err
	}
	alone, err := x.of(ctx, schedule.Commands())
	if err != nil {
		return nil, err
	}
	// A pool can need one failed request to notice that a connection is broken.
	for attempt := 0; attempt < 2 && !x.runner.hasAppFailed(); attempt++ {
		probe, err := x.runner.run(ctx, alone[0].order, runMode{isSerial: true})
		switch {
		case err != nil && !x.runner.hasAppFailed():
			return nil, err
		case err == nil && slices.Equal(resultsOf(probe), resultsOf(alone[0].samples[0])):
			return r, nil
		}
	}
	x.note("The application stopped working after the fault %s, and was restarted.", schedule.Fault)
	return r, x.runner.restartApp(ctx)
}
