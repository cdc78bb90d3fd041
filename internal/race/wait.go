package race

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"conclave/internal/race/gate"
	"conclave/internal/race/search"
	"conclave/util/text/shellword"
)

// Nothing tells that an application server has no more statements to send. These are the times without
// a message after which that is assumed.
const (
	shortSilence = 5 * time.Millisecond
	// parallelSilence applies before each step, if a command uses several connections at once.
	parallelSilence = 25 * time.Millisecond
	// longSilence applies after a command has ended, if the server is known to work on, or may.
	longSilence = 100 * time.Millisecond
)

// maxParallelWait bounds the wait for a step that has come along with another in an earlier run.
const maxParallelWait = time.Second / 2

// maxWatchedSteps is the number of steps of a watched run before which parallelSilence applies anyway,
// to find out whether it is needed.
const maxWatchedSteps = 40

// The intervals at which the database is asked for lock waits.
const (
	firstPoll = time.Millisecond
	lastPoll  = 20 * time.Millisecond
)

// deadlockCheck is the time in which PostgreSQL checks a new lock wait for a deadlock. If the next
// step closed a cycle before then, the victim would be the older waiter.
const deadlockCheck = 3 * time.Millisecond

// stallError says that a run cannot follow its schedule, because of something other than the database.
type stallError struct {
	command    int
	hasGivenUp bool // it has ended while it was held; otherwise it is silent while another is held
}

func (e *stallError) Error() string { return search.Name(e.command) + " has left the schedule" }

// unrepeatableError is a failure that a background poll of the application server could explain.
type unrepeatableError struct{ error }

// patience returns how long a command may be silent while another is held.
func (r *runner) patience() time.Duration { return 1500*time.Millisecond + 4*r.longestPause }

func (s *scheduler) timeoutError(command int) error {
	schedule := search.ScheduleOf(s.result.turns)
	if s.mode.isSerial || s.schedule.Fault != "" {
		schedule = s.schedule
	}
	where := ""
	if len(schedule.Segments) > 0 {
		where = " in the schedule " + schedule.String()
	}
	s.becomeCautious() // a new search that only waits longer would time out again
	return unrepeatableError{fmt.Errorf("%s timed out after %v%s. --timeout allows more%s",
		shellword.Quote(s.commands[command]), s.opts.Timeout, where, s.clients[command].process.lastLines())}
}

// pause waits until the gate has news, done is closed, or d has passed. It charges the time to the
// current command.
func (s *scheduler) pause(ctx context.Context, d time.Duration, done <-chan struct{}) error {
	c, start := &s.clients[s.current], time.Now()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-s.gate.Changed():
	case <-done:
	case <-time.After(d):
	}
	c.spent += time.Since(start)
	if c.spent > s.opts.Timeout {
		return s.timeoutError(s.current)
	}
	return nil
}

// awaitSilence returns when no client has sent anything for d, or after ten times as long.
func (s *scheduler) awaitSilence(d time.Duration) {
	for range 10 {
		rest := d - time.Since(s.gate.LastSeen())
		if rest <= 0 {
			return
		}
		time.Sleep(rest)
	}
}

// awaitClient waits until the current command has a step held, waits for a lock, or has ended.
func (s *scheduler) awaitClient(ctx context.Context) error {
	c, start := &s.clients[s.current], time.Now()
	patience := min(s.patience(), (s.opts.Timeout-c.spent)*3/4)
	for poll := firstPoll; !c.isDone; poll = min(2*poll, lastPoll) {
		hasEnded, done := c.process.hasEnded(), c.process.done
		p := s.gate.Pending(s.current)
		switch {
		case len(p.Held)+len(p.Answered) > 0:
			s.notePause(time.Since(start), hasEnded)
			if len(p.Answered) == 0 && len(p.Running) == 0 {
				s.awaitParallel()
			}
			return nil
		case slices.ContainsFunc(p.Running, s.isWaiting):
			return nil
		case len(p.Running) > 0 && poll == lastPoll:
			if err := s.checkUnheld(ctx, p.Running[0]); err != nil {
				return err
			}
		case hasEnded && len(p.Running) == 0:
			silence := min(time.Since(c.process.endedAt), time.Since(start))
			if poll = s.finalSilence(p) - silence; poll <= 0 {
				s.notePause(time.Since(start), false)
				s.gate.Finish(s.current)
				c.isDone = true
				if s.app != nil {
					s.endings[s.trace()] = true
				}
				return nil
			}
		case !hasEnded && time.Since(start) > patience && s.holdsOthers():
			return &stallError{command: s.current}
		}
		if hasEnded {
			done = nil
		}
		if err := s.pause(ctx, poll, done); err != nil {
			return err
		}
	}
	return nil
}

func (s *scheduler) isWaiting(r *gate.Request) bool { return slices.Contains(s.waiting, r) }

// notePause is called when the current command has paused for d, and has then sent a step or ended.
func (s *scheduler) notePause(d time.Duration, isLate bool) {
	c := &s.clients[s.current]
	if s.mode.isSerial && c.starts > 1 { // the first run may compile the program
		s.longestPause = max(s.longestPause, d)
	}
	c.hasLateSteps = c.hasLateSteps || isLate && s.app != nil
}

// awaitParallel waits for the other steps that the current command sends along with the one that is held.
// The scheduler then has the same choice in every run.
func (s *scheduler) awaitParallel() {
	c := &s.clients[s.current]
	at := c.place
	held := func() int { return len(s.gate.Pending(s.current).Held) }
	for start := time.Now(); held() < s.parallel[at] && time.Since(start) < maxParallelWait; {
		time.Sleep(firstPoll)
	}
	isWatched := s.isWatched(runForParallelSteps) && len(s.result.steps) < maxWatchedSteps
	switch {
	case held() > 1 || c.isParallel:
		s.awaitSilence(parallelSilence)
	case isWatched && !s.isCautious && s.gate.Pending(s.current).InTxn: // few programs fan out from there
		s.awaitSilence(shortSilence)
	case isWatched:
		s.awaitSilence(parallelSilence)
	}
	if n := held(); n > max(s.parallel[at], 1) {
		s.parallel[at], c.isParallel, s.hasNewParallelSteps = n, true, true
	}
}

// finalSilence returns the time without a step after which nothing more is expected of the current
// command, whose process has ended.
func (s *scheduler) finalSilence(p gate.Pending) time.Duration {
	switch {
	case p.HasConns: // the server is still ending the session, or a child in the background has it
		return time.Second
	case s.app == nil:
		return 0
	case p.InTxn || s.clients[s.current].hasLateSteps || s.isWatched(runForLateSteps):
		return longSilence
	case s.endings[s.trace()] && !s.isCautious:
		return 0
	}
	return shortSilence
}

// holdsOthers reports whether a command other than the current one has started and not ended.
func (s *scheduler) holdsOthers() bool {
	own := s.clients[s.current].process
	return slices.ContainsFunc(s.clients, func(c client) bool { return c.process != nil && c.process != own && !c.isDone })
}

// checkUnheld makes a running request that is no step into one, if it waits for a lock.
func (s *scheduler) checkUnheld(ctx context.Context, r *gate.Request) error {
	blockers, err := s.db.Blockers(ctx, []uint32{r.PID})
	if err == nil && blockers[r.PID] != nil && s.gate.HoldReply(r) {
		s.record(r, blockers[r.PID])
	}
	return err
}

// settle waits until each step that the server has is answered, or waits for a lock in no cycle. It
// then records what has happened. released is the step that has just been released, or nil.
func (s *scheduler) settle(ctx context.Context, released *gate.Request) error {
	steps := slices.Clone(s.waiting)
	if released != nil {
		steps = slices.Insert(steps, 0, released)
	}
	var blockers map[uint32][]uint32
	for poll := firstPoll; ; poll = min(2*poll, lastPoll) {
		var running []uint32
		for _, r := range steps {
			if s.gate.State(r) == gate.Running {
				running = append(running, r.PID)
			}
		}
		blockers = nil
		if len(running) == 0 {
			break
		}
		// A new step gets a moment, in which most are answered.
		if released == nil || running[0] != released.PID || poll > firstPoll {
			var err error
			blockers, err = s.db.Blockers(ctx, running)
			if err != nil {
				return err
			}
			if len(blockers) == len(running) && !hasCycle(blockers) {
				break
			}
		}
		if err := s.pause(ctx, poll, nil); err != nil {
			return err
		}
	}
	hasNewWait := blockers != nil && !maps.EqualFunc(blockers, s.blockers, slices.Equal)
	if hasNewWait && s.opts.Upstream != nil {
		s.checkedAt = time.Now().Add(deadlockCheck)
	}
	s.blockers = blockers
	for _, r := range steps {
		if r == released || blockers[r.PID] == nil {
			s.record(r, blockers[r.PID])
		}
	}
	return nil
}

// hasCycle reports whether a wait-for graph has a cycle, which the database is about to break.
func hasCycle(blockers map[uint32][]uint32) bool {
	stuck := maps.Clone(blockers)
	isStuck := func(pid uint32) bool { return stuck[pid] != nil }
	for range blockers { // each round removes the waiters at the end of a chain
		maps.DeleteFunc(stuck, func(_ uint32, holders []uint32) bool { return !slices.ContainsFunc(holders, isStuck) })
	}
	return len(stuck) > 0
}

// awaitTimeout is for when all commands wait for locks that none of them will release. Only a timeout
// can end that.
func (s *scheduler) awaitTimeout(ctx context.Context) error {
	if len(s.waiting) > 0 {
		s.current = s.waiting[0].Command
		s.gate.SetCurrent(s.current)
	}
	if err := s.pause(ctx, lastPoll, nil); err != nil {
		return err
	}
	return s.settle(ctx, nil)
}

// drain lets the commands of a stalled run end, now that the gate is open.
func (s *scheduler) drain(ctx context.Context) error {
	timeout := time.After(s.opts.Timeout)
	for command, c := range s.clients {
		if c.process == nil {
			continue
		}
		select {
		case <-c.process.done:
		case <-ctx.Done():
			return ctx.Err()
		case <-timeout:
			return s.timeoutError(command)
		}
	}
	s.awaitSilence(longSilence)
	return nil
}
