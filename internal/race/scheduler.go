package race

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"conclave/internal/race/gate"
	"conclave/internal/race/outcome"
	"conclave/internal/race/report"
	"conclave/internal/race/search"
)

// scheduler plays one schedule. Only one command runs at a time: each of the others has not started,
// has ended, has a statement held at the gate, or waits for a lock.
type scheduler struct {
	*runner
	schedule search.Schedule
	mode     runMode
	result   *run
	clients  []client // by command

	current   int                 // the command of the latest turn, or -1
	shapes    map[string]int      // how often it has run each statement since it got its turn
	requests  []*gate.Request     // of each turn; nil if the command has sent nothing
	waiting   []*gate.Request     // steps that wait for a lock
	blockers  map[uint32][]uint32 // of those, by process ID
	checkedAt time.Time           // when PostgreSQL will have checked those for a deadlock
	owners    map[uint32]int      // by process ID: the command that has last used the connection
	writers   map[int]bool        // the transactions that may have changed rows
	oldFault  string              // the latest one before this run
	before    outcome.Changes     // in a serial run, as of the end of the previous command
	lastState outcome.Changes     // the latest of result.states
}

// client is the state of a command in a run.
type client struct {
	process *process      // nil until it starts
	spent   time.Duration // of --timeout; the time for which it is held does not count
	leftAt  time.Time     // when its latest turn ended
	place   place
	*commandTiming
	isDone bool
}

func newScheduler(r *runner, schedule search.Schedule, mode runMode) *scheduler {
	return &scheduler{
		runner: r, schedule: schedule, mode: mode, current: -1, result: new(run),
		clients: make([]client, len(r.commands)), owners: map[uint32]int{}, writers: map[int]bool{},
	}
}

// status returns the commands that can take a turn, and those that have not ended. A schedule that is
// not serial and has no fault may leave out commands that run last.
func (s *scheduler) status() (enabled, unfinished search.Set) {
	for command, c := range s.clients {
		takesPart := s.schedule.Commands().Has(command) || !s.mode.isSerial && s.schedule.Fault == ""
		if !takesPart || c.isDone {
			continue
		}
		unfinished = unfinished.With(command)
		p := s.gate.Pending(command)
		isBlocked := len(p.Running) > 0 && len(p.Held)+len(p.Answered) == 0
		if c.process == nil || !isBlocked {
			enabled = enabled.With(command)
		}
	}
	return enabled, unfinished
}

// play runs the commands to their end.
func (s *scheduler) play(ctx context.Context) error {
	segments, taken := s.schedule.Segments, 0
	for {
		enabled, unfinished := s.status()
		if unfinished == 0 {
			return nil
		}
		if enabled == 0 {
			if err := s.awaitTimeout(ctx); err != nil {
				return err
			}
			continue
		}
		isOver := func(segment search.Segment) bool {
			return !enabled.Has(segment.Command) || taken > 0 && taken == segment.Turns
		}
		for len(segments) > 0 && isOver(segments[0]) {
			segments, taken = segments[1:], 0
		}
		turn := search.Turn{Command: s.current, Enabled: enabled}
		switch {
		case len(segments) > 0:
			turn.Command = segments[0].Command
		case s.current < 0 || !enabled.Has(s.current):
			turn.Command = nextAfter(-1, enabled)
		}
		if command, ok := s.steer(turn.Command, enabled); ok && command != turn.Command {
			turn.Command = command
		} else if len(segments) > 0 {
			taken++
		}
		isOpenEnded := len(segments) == 0 || segments[0].Turns == 0
		if isOpenEnded && turn.Command == s.current && s.isPolling() {
			turn.Command = nextAfter(s.current, enabled)
			turn.IsForced = turn.Command != s.current
			segments, taken = segments[min(1, len(segments)):], 0
		}
		if err := s.take(ctx, turn); err != nil {
			return err
		}
	}
}

// nextAfter returns the first command of a set that follows the given one, in a circle.
func nextAfter(command int, set search.Set) int {
	for {
		command = (command + 1) % search.MaxCommands
		if set.Has(command) {
			return command
		}
	}
}

// isPolling reports whether the current command repeats a statement more often than it does serially.
// It then probably waits for another command, which must get a turn.
func (s *scheduler) isPolling() bool {
	shape := s.result.turns[len(s.result.turns)-1].Shape
	return !s.mode.isSerial && s.schedule.Fault == "" && s.shapes[shape] > s.repeats[shape]+2
}

// take gives a command a turn. That ends when the command has sent its next step, waits, or has ended.
func (s *scheduler) take(ctx context.Context, turn search.Turn) (err error) {
	c := &s.clients[turn.Command]
	if turn.Command != s.current {
		if err := s.switchTo(ctx, turn.Command); err != nil {
			return err
		}
	}
	if c.process == nil {
		line := s.commands[turn.Command]
		s.byCommand[line] = cmp.Or(s.byCommand[line], new(commandTiming))
		c.place.command, c.commandTiming = line, s.byCommand[line]
		c.starts++
		c.process, err = s.start(line, s.endpoints[turn.Command], false)
		if err == nil {
			err = s.awaitClient(ctx)
		}
		if err != nil {
			return err
		}
	}
	r := s.nextRequest()
	for ; r != nil && r.IsPrelude && s.gate.State(r) == gate.Held; r = s.nextRequest() {
		s.gate.Pass(r)
		if err := s.awaitClient(ctx); err != nil {
			return err
		}
	}
	turn.Shape = shapeOf(r)
	s.shapes[turn.Shape]++
	c.place = place{c.place.command, c.place.turns + 1, turn.Shape}
	s.result.turns, s.requests = append(s.result.turns, turn), append(s.requests, r)
	if r != nil {
		if err := s.advance(ctx, r); err != nil {
			return err
		}
	}
	if err := s.awaitClient(ctx); err != nil {
		return err
	}
	c.leftAt = time.Now()
	return s.settle(ctx, nil) // a connection that has closed has released its locks
}

// switchTo makes a command the current one.
func (s *scheduler) switchTo(ctx context.Context, command int) error {
	isPreemption := s.current >= 0 && !s.clients[s.current].isDone
	if s.app != nil && s.isCautious && isPreemption {
		s.awaitSilence(shortSilence) // what is still on its way belongs to the previous command
	}
	// A command that has ended long after its turn has given up waiting for its reply.
	c := s.clients[command]
	if c.process != nil && c.process.hasEnded() && c.process.endedAt.Sub(c.leftAt) > time.Second/2 {
		return &stallError{command: command, hasGivenUp: true}
	}
	if s.mode.isSerial && s.mode.claims == nil && s.current >= 0 {
		changes, err := s.changes(ctx)
		if err != nil {
			return err
		}
		s.noteSerial(changes)
	}
	s.current, s.shapes = command, map[string]int{}
	s.gate.SetCurrent(command)
	return nil
}

// changes returns the committed changes so far.
func (s *scheduler) changes(ctx context.Context) (outcome.Changes, error) {
	changes, err := s.db.Changes(ctx, s.gate.Activity(s.current).HasDDL)
	return s.withoutPolled(changes), err
}

// noteSerial records what the current command has done, once it has ended in a serial run.
func (s *scheduler) noteSerial(changes outcome.Changes) {
	p := s.clients[s.current].process
	s.result.serial = append(s.result.serial, report.Serial{
		Command: s.current, Answer: outcome.Answer{Code: p.code, Stdout: p.stdout.String()},
		Stderr: p.stderr.String(), Tables: changes.TablesChangedSince(s.before),
	})
	s.before = changes
}

// nextRequest returns the request that the current command's turn is for, or nil.
func (s *scheduler) nextRequest() *gate.Request {
	p := s.gate.Pending(s.current)
	for _, list := range [][]*gate.Request{p.Answered, p.Held} {
		if len(list) > 0 { // the order in which they have arrived is not repeatable
			return slices.MinFunc(list, func(a, b *gate.Request) int {
				return strings.Compare(shapeOf(a), shapeOf(b))
			})
		}
	}
	return nil
}

func shapeOf(r *gate.Request) (shape string) {
	if r != nil {
		for _, st := range r.Statements {
			shape += st.Shape() + ";"
		}
	}
	return shape
}

// advance releases a request if it is held, and delivers its reply unless it waits.
func (s *scheduler) advance(ctx context.Context, r *gate.Request) error {
	if s.gate.State(r) == gate.Held {
		if len(r.Statements) != 1 || !r.Statements[0].EndsTxn() { // it may close a cycle
			time.Sleep(time.Until(s.checkedAt))
		}
		s.gate.Pass(r)
		if err := s.settle(ctx, r); err != nil {
			return err
		}
	}
	if s.isWaiting(r) {
		return nil
	}
	if s.schedule.Fault != "" && s.result.hit == nil && s.lastFault() != s.oldFault {
		s.faultCommand("FAULT CLEAR")
		s.result.hit, s.result.events[len(s.result.events)-1].Fault = r, s.schedule.Fault
	}
	if hasWritten(r) {
		s.writers[r.Txn] = true
	}
	isAlone := s.mode.isSerial && len(s.schedule.Segments) == 1
	if isAlone && !r.InTxn && s.writers[r.Txn] {
		changes, err := s.changes(ctx)
		if err != nil {
			return err
		}
		if changes.TablesChangedSince(s.lastState) != nil {
			s.result.states, s.lastState = append(s.result.states, changes), changes
			s.result.commits = append(s.result.commits, s.result.firstWrite(r.Txn))
		}
	}
	s.gate.Pass(r)
	return nil
}

// record logs that a step has been answered, or waits for the given connections.
func (s *scheduler) record(r *gate.Request, blockers []uint32) {
	event := report.Event{Request: r, Kind: report.Runs}
	if i := slices.Index(s.waiting, r); i >= 0 {
		event.Kind, s.waiting = report.Resumes, slices.Delete(s.waiting, i, i+1)
	} else {
		s.result.steps, s.owners[r.PID] = append(s.result.steps, r), r.Command
	}
	if blockers == nil {
		r.Footprint = s.db.Footprint(r)
	} else {
		event.Kind, s.waiting = report.Waits, append(s.waiting, r)
	}
	for _, pid := range blockers {
		if command, ok := s.owners[pid]; ok {
			event.Blockers = event.Blockers.With(command)
		}
	}
	s.result.events = append(s.result.events, event)
}

// finish ends what is left of the commands, and completes the record of the run.
func (s *scheduler) finish() {
	r := s.result
	r.outcome.Answers, r.stderr = make([]*outcome.Answer, len(s.clients)), make([]string, len(s.clients))
	for command, c := range s.clients {
		if p := c.process; p != nil {
			p.kill()
			r.outcome.Answers[command] = &outcome.Answer{Code: p.code, Stdout: p.stdout.String()}
			r.stderr[command] = p.lastLines()
		}
		r.activity = append(r.activity, s.gate.Activity(command))
	}
	widened := widenFootprints(r.steps)
	for i, request := range s.requests {
		r.turns[i].Footprint = widened[request]
	}
	r.schedule, r.writers = search.ScheduleOf(r.turns), len(s.writers)
	if s.schedule.Fault != "" {
		r.schedule = s.schedule
	}
}
