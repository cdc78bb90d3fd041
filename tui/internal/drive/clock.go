package drive

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/tooling"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/tui/internal/scene"
)

// After KILL n1 in a commit, the clock lets n2's timer count down, and plays n2's inquiry. n2 would
// retry for ever, so the clock cannot run until no timer is left. It counts each timer's rounds, or
// firings, since the cluster last made progress. A timer is needed if it reacts to a fault or ends
// a wait; any other will be stopped by a reply, or only checks that a peer is alive. A timer is
//
//	fresh       it is needed, and has not restarted: it counts down, and its round plays
//	repeated    its rounds run at once
//	exhausted   after maxRounds rounds, it no longer keeps the clock running
const (
	maxRounds = 3
	// maxRaftRounds is higher, because a leader steps down only after several heartbeats.
	maxRaftRounds = 8

	// A fault such as a long DELAY can keep messages in flight, or elections going, for ever. The
	// clock therefore also stops after this many of its steps: in a row without progress, and in
	// all.
	maxStepsWithoutProgress = 600
	maxClockSteps           = 5000
)

// clockState is what the driver keeps between two runs of the clock.
type clockState struct {
	// mayRun is set if the last line that changed the cluster may start the clock.
	mayRun bool
	// hasSettled is set if, since that line, the clock has run until nothing could change.
	hasSettled bool
	// exhaustedTimers are the retries that cannot succeed while the faults stay the same.
	exhaustedTimers []tooling.TimerID
	// groups has the Raft groups when the clock started, to tell which have elected a leader.
	groups []engine.GroupView
}

func (p Player) isClockRunning() bool { return p.d.active.is(clockStmt) }

// clockHasWork reports whether the clock has steps to run. Under the user's AUTO OFF or breakpoint,
// and while LOGS holds it, it has none.
func (p Player) clockHasWork() bool {
	d := p.d
	if d.active != nil || !d.runsEventsAutomatically() || d.sess.Cluster().Tooling().IsClockHeld() {
		return false
	}
	pending := pendingOf(d.sess)
	return pending.HasEvents || slices.ContainsFunc(pending.Timers, func(t tooling.Timer) bool {
		return t.IsNeeded && !slices.Contains(d.clock.exhaustedTimers, t.TimerID)
	})
}

// maybeStartClock starts the clock if the line has ended and has left it something to do. Each of
// its steps is a control statement in the journal, so BACK and SAVE reproduce it. Starting the
// clock journals nothing.
func (p Player) maybeStartClock() {
	d := p.d
	isAllowed := d.clock.mayRun && !d.isClockHeld && !d.interrupted.Load()
	if !isAllowed || !p.clockHasWork() {
		return
	}
	d.active = &activeStmt{kind: clockStmt}
	d.numEventsRun = 0
	d.pending = pendingWork{}
	d.pending.observe(d.sess)
	d.clock.groups = d.sess.Cluster().Groups()
}

// switchAutoOffForClock switches AUTO off while the clock runs, so that its events do not run by
// themselves.
func (p Player) switchAutoOffForClock() {
	if p.isClockRunning() && p.d.sess.Cluster().Auto() {
		p.d.executeControl(lang.Auto{On: false})
	}
}

func (p Player) stopClock() {
	if !p.isClockRunning() {
		return
	}
	// Undo switchAutoOffForClock.
	if !p.d.sess.Cluster().Auto() {
		p.d.executeControl(lang.Auto{On: true})
	}
	p.d.active = nil
}

// stopClockIfDone stops the clock if nothing more can change, or at a breakpoint or a limit.
func (p Player) stopClockIfDone() {
	d := p.d
	isAtLimit := d.numEventsRun >= maxClockSteps ||
		d.pending.stepsWithoutProgress >= maxStepsWithoutProgress
	switch {
	case d.atBreakpoint(), isAtLimit:
		p.stopClock()
	case !d.pending.canChange() && !d.sess.Stepping():
		// No statement waits for STEP, which would need the clock to go on.
		d.clock.hasSettled = true
		d.clock.exhaustedTimers = nil
		for _, t := range d.pending.Timers {
			if t.IsNeeded {
				d.clock.exhaustedTimers = append(d.clock.exhaustedTimers, t.TimerID)
			}
		}
		p.stopClock()
	}
}

// prepareClockFor prepares the clock for a typed statement that changes the cluster.
func (p Player) prepareClockFor(st lang.Statement) {
	d := p.d
	d.clock.hasSettled = false
	category := categoryOf(st.Node)
	if mayChangeFaults := category != lang.GroupData && category != lang.GroupSQL; mayChangeFaults {
		d.clock.exhaustedTimers = nil
		d.pending.noteFault()
	}
	// A line that st interrupts may still start the clock when it ends.
	interruptsLine := d.active.isPromptLineOrClock()
	d.clock.mayRun = p.startsClock(st) || (d.clock.mayRun && interruptsLine)
	// The clock's first step switches AUTO off, but st may come before that step. BACK is exempt:
	// it would undo that AUTO OFF instead of the user's last statement.
	if !isA[lang.Back](st.Node) {
		p.switchAutoOffForClock()
	}
}

// startsClock reports whether time runs after st. The rest of a script expects the timers to be
// where it has left them, unless a fault has changed its run anyway.
func (p Player) startsClock(st lang.Statement) bool {
	switch st.Node.(type) {
	case lang.Step, lang.StepPoint, lang.StepTimer, lang.Deliver, lang.Load, lang.Source:
		// These statements decide themselves how much time passes.
		return false
	}
	hasScriptLeft := p.d.nextStmt != len(p.d.script.stmts)
	return !hasScriptLeft || IsFault(st)
}

// HoldClock stops the clock and keeps it from starting, or lets it run.
func (p Player) HoldClock(hold bool) {
	p.d.isClockHeld = hold
	// When the user lets the clock run, neither the last line nor an earlier Interrupt may keep it
	// from starting.
	p.d.clock.mayRun = true
	p.d.interrupted.Store(false)
	if hold {
		p.stopClock()
	}
	p.maybeStartClock()
}

// nextControl returns the control statement for the next step of what is playing.
func (p Player) nextControl() lang.Stmt {
	w := &p.d.pending
	if next, ok := w.timerAfterExhausted(); ok {
		// ADVANCE skips the rounds of the exhausted timers. It ends 1 ms early, so that the round
		// of next still plays.
		idle := time.Duration(next.Deadline-p.d.sess.Cluster().Now()) - time.Millisecond
		if idle > 0 {
			return lang.Advance{By: lang.D(idle)}
		}
	}
	if p.isClockRunning() && !w.HasEvents {
		// STEP POINT would fire the next timer only for a statement that waits.
		return lang.StepTimer{}
	}
	return lang.StepPoint{}
}

// stepSkippingTimerRetries runs one step, and then any repeated rounds, as one action. It stops
// before the countdown of a timer that the user has not seen yet.
func (p Player) stepSkippingTimerRetries() {
	d := p.d
	d.pushUndo()
	shown, _ := d.pending.countdown()
	for range maxStepsWithoutProgress {
		d.stepEvent()
		next, isCountdown := d.pending.countdown()
		isNewCountdown := isCountdown && next != shown
		// A script shows every round until the user intervenes.
		isSkipping := d.skipsRetries() && d.pending.runsAtOnce
		if !isSkipping || d.interrupted.Load() || isNewCountdown {
			break
		}
	}
	// This lets the dashboard pause at the commit point.
	p.noteIfCommitDecided()
}

// pendingWork is the events and timers that the cluster has left. It is part of the driver's state,
// so observe replaces its map instead of modifying it.
type pendingWork struct {
	tooling.Pending // the timers in firing order; HasEvents: a message or a sync is in flight
	rounds          map[tooling.TimerID]timerRound

	// progress and linkFaults are fingerprints, which are only compared with the next ones. The
	// link faults matter because a round that uses up a DROP may be followed by one that succeeds.
	progress             string
	linkFaults           string
	stepsWithoutProgress int
	runsAtOnce           bool // the events in flight belong to a round that runs at once
}

// timerRound is the latest round of a timer. A change of the link faults resets restarts but not
// isRepeated: the timer gets more rounds before it is exhausted, and they still run at once.
type timerRound struct {
	started, deadline time.Duration
	restarts          int  // since the last progress or change of the link faults
	isRepeated        bool // it has restarted since the last progress
}

// progressOf summarizes the state that a fruitless retry leaves unchanged.
func progressOf(c *engine.Cluster) string {
	locks, _ := c.LockViews("")
	var leaders []string
	for _, g := range c.Groups() {
		leaders = append(leaders, fmt.Sprint(g.Leader, g.Serves, g.Committed))
	}
	numLogRecords := c.Counters().Records
	return fmt.Sprint(numLogRecords, len(locks), len(c.TxnViews()), c.LiveNodes(), leaders)
}

// pendingOf returns the cluster's pending work, with a timer for each crashed client, whose
// transaction is aborted when its keepalive expires.
func pendingOf(sess *session.Sessions) tooling.Pending {
	p := sess.Cluster().Tooling().Pending()
	keepalives := sess.Tooling().Keepalives()
	// The next step of PLAY comes before any timer.
	if isBetweenScheduleSteps(sess) {
		p.HasEvents = true
		p.IsTimerNext = false
	}
	if len(keepalives) == 0 {
		return p
	}
	for _, t := range sess.Cluster().TxnViews() {
		if deadline, has := keepalives[t.Txn]; has {
			id := tooling.TimerID{Node: t.Coordinator, Purpose: tooling.Keepalive, Txn: t.Txn}
			timer := tooling.Timer{TimerID: id, Deadline: int64(deadline), IsNeeded: true}
			p.Timers = append(p.Timers, timer)
			// With no event to run first, a timer is next.
			p.IsTimerNext = p.IsTimerNext || !p.HasEvents
		}
	}
	byDeadline := func(a, b tooling.Timer) int { return cmp.Compare(a.Deadline, b.Deadline) }
	slices.SortStableFunc(p.Timers, byDeadline)
	return p
}

// observe reads the pending work again after a step or a statement.
func (w *pendingWork) observe(sess *session.Sessions) {
	c := sess.Cluster()
	_, links := c.Network()
	progress, linkFaults := progressOf(c), fmt.Sprint(links)
	hasProgressed := progress != w.progress
	rounds := map[tooling.TimerID]timerRound{}
	// Keep the counts of stopped timers too, because two timers may start each other for ever.
	if !hasProgressed {
		maps.Copy(rounds, w.rounds)
	}
	w.Pending = pendingOf(sess)
	// Of timers with one ID, the earliest counts.
	for _, t := range slices.Backward(w.Timers) {
		r, isKnown := w.rounds[t.TimerID]
		if deadline := time.Duration(t.Deadline); r.deadline != deadline {
			// The timer has started, or restarted.
			r.started = time.Duration(c.Now())
			r.deadline = deadline
			r.isRepeated = isKnown
			if isKnown {
				r.restarts++
			}
		}
		if hasProgressed || linkFaults != w.linkFaults {
			r.restarts = 0
		}
		r.isRepeated = r.isRepeated && !hasProgressed
		rounds[t.TimerID] = r
	}
	if hasProgressed {
		w.stepsWithoutProgress = 0
		w.runsAtOnce = false
	}
	w.rounds = rounds
	w.progress, w.linkFaults = progress, linkFaults
}

// noteNextStep counts the next step, and notes whether it runs at once, as any timer but a fresh
// one does.
func (w *pendingWork) noteNextStep() {
	w.stepsWithoutProgress++
	if w.IsTimerNext {
		// Timers[0] fires before any event in flight.
		// A repeated timer must not hurry the events of a round that the user is still watching.
		isRoundPlaying := w.HasEvents && !w.runsAtOnce
		w.runsAtOnce = !w.isFresh(w.Timers[0]) && !isRoundPlaying
	}
}

// noteFault makes the next observation count as progress, because a retry may now succeed.
func (w *pendingWork) noteFault() { w.progress = "" }

func (w *pendingWork) isFresh(t tooling.Timer) bool {
	return t.IsNeeded && !w.rounds[t.TimerID].isRepeated
}

func (w *pendingWork) isExhausted(t tooling.Timer) bool {
	if isRaftTimer(t) {
		return w.rounds[t.TimerID].restarts >= maxRaftRounds
	}
	return w.rounds[t.TimerID].restarts >= maxRounds
}

func isRaftTimer(t tooling.Timer) bool { return t.Range != "" }

// canChange reports whether further steps can change anything.
func (w *pendingWork) canChange() bool {
	return w.HasEvents || slices.ContainsFunc(w.Timers, func(t tooling.Timer) bool {
		return t.IsNeeded && !w.isExhausted(t)
	})
}

// countdown returns the fresh timer that the next step waits for, if it waits for one.
func (w *pendingWork) countdown() (t tooling.Timer, ok bool) {
	i := slices.IndexFunc(w.Timers, w.isFresh)
	// IsTimerNext describes only Timers[0], so a pending event may precede any later timer.
	eventsComeFirst := !w.IsTimerNext || (i > 0 && w.HasEvents)
	if i < 0 || eventsComeFirst {
		return t, false
	}
	return w.Timers[i], true
}

// timerAfterExhausted returns the next needed timer if exhausted timers, and nothing else, come
// before it.
func (w *pendingWork) timerAfterExhausted() (t tooling.Timer, ok bool) {
	hasRoundsLeft := func(t tooling.Timer) bool { return !w.isExhausted(t) }
	numExhausted := slices.IndexFunc(w.Timers, hasRoundsLeft)
	if w.HasEvents || numExhausted <= 0 {
		return t, false
	}
	return w.Timers[numExhausted], w.Timers[numExhausted].IsNeeded
}

// shownTimers returns the timers that count down on the cards. In the middle of an event, it
// returns only Raft's, because the rest of the event may stop the others.
func (d *Driver) shownTimers() (shown []scene.Timer) {
	for _, t := range d.pending.Timers {
		mayBeStopped := d.pending.IsMidEvent && !isRaftTimer(t)
		if d.active.isPromptLineOrClock() && d.pending.isFresh(t) && !mayBeStopped {
			shown = append(shown, scene.Timer{
				Node: t.Node, Label: strings.TrimSpace(t.Purpose + " " + t.Range), Txn: t.Txn,
				Started: d.pending.rounds[t.TimerID].started, Deadline: time.Duration(t.Deadline),
			})
		}
	}
	return shown
}
