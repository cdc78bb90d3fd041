package explore

import (
	"slices"
	"time"

	"conclave/engine/protocol/defaults"
	"conclave/explain/verdict"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/util/text/lazy"
)

// The search tries every order and has no clock, so it ignores the statements that order events or let time pass.
// This file finds the scripts in which they do more than that.

// ignore leaves out st, which follows the statements in kept. It returns an error if st is not harmless there.
func (p *Program) ignore(kept []lang.Statement, st lang.Statement) error {
	p.ignored = append(p.ignored, st)
	elapsed, _ := timePassedBy(st.Node)
	for _, scheduled := range kept {
		g, isGated := p.gates[scheduled.Session]
		if !isGated || g.timeLeft <= 0 {
			continue
		}
		g.timeLeft -= elapsed
		p.gates[scheduled.Session] = g
		isDue := g.timeLeft <= 0 && !g.isCancelled
		if isDue && lang.RowOf(scheduled.Node).Does.Has(trait.Transactional) && hasOpenTxn(kept, g.target) {
			return p.errorAt(st, "the scheduled %s would join the open transaction of %s, which cannot be "+
				"explored: write it in that transaction, without AFTER", scheduled.Canonical(), g.target)
		}
	}
	return nil
}

// hasOpenTxn reports whether stmts leave a transaction of the session open.
func hasOpenTxn(stmts []lang.Statement, session string) (isOpen bool) {
	for _, st := range stmts {
		if kill, isKill := st.Node.(lang.KillClient); isKill && kill.Session == session {
			isOpen = false
		} else if st.Session == session {
			isOpen = lang.BoundaryOf(st.Node).IsOpenAfter(isOpen)
		}
	}
	return isOpen
}

// timePassedBy reports whether st is there to let time pass, and returns the least time that it takes.
func timePassedBy(st lang.Stmt) (least time.Duration, passesTime bool) {
	switch st := st.(type) {
	case lang.Advance:
		return st.By.D, st.By.D > 0
	case lang.Run:
		return st.For.D, st.For.D > 0
	case lang.StepTimer:
		return 0, true
	}
	return 0, false
}

// lastPassageOfTime returns the last ignored statement that lets time pass, unless nothing can notice it because
// it ends the script.
func (p *Program) lastPassageOfTime() (last lang.Statement, found bool) {
	for _, st := range slices.Backward(p.ignored) {
		isLater := func(other step) bool {
			return other.Pos.Line > st.Pos.Line || (other.Pos.Line == st.Pos.Line && other.Pos.Col > st.Pos.Col)
		}
		isFollowed := slices.ContainsFunc(p.threads, func(t *thread) bool { return slices.ContainsFunc(t.stmts, isLater) })
		if _, passesTime := timePassedBy(st.Node); passesTime && (isFollowed || len(p.gates) > 0) {
			return st, true
		}
	}
	return last, false
}

// clockReading matches the functions and literals of SQL whose value depends on the clock.
var clockReading = lazy.Regexp(`(?i)\b(now|age|(transaction|statement|clock)_timestamp)"?\s*\(|` +
	`\b(current_(date|time|timestamp)|localtime|localtimestamp)\b|'\s*(now|today|tomorrow|yesterday)\s*'`)

// checkClockReadings returns an error if time passes in a script whose explored statements may read the clock. They
// can also do so through what the setup defines, such as a column's default or a prepared statement.
func (p *Program) checkClockReadings() error {
	passage, passesTime := p.lastPassageOfTime()
	if !passesTime {
		return nil
	}
	readsClock := func(st lang.Stmt) bool {
		return lang.TreeOf(st) != nil && clockReading().MatchString(lang.CanonicalFor(st, p.names))
	}
	definesReading := func(st lang.Statement) bool {
		switch st.Node.(type) {
		case lang.Select, lang.Insert, lang.Update, lang.DeleteFrom:
			return false
		case lang.PrepareAs:
			return readsClock(st.Node)
		}
		return readsClock(st.Node) && p.explores(withTrait(trait.Writes))
	}
	if !p.explores(readsClock) && !slices.ContainsFunc(p.setup, definesReading) {
		return nil
	}
	return p.errorAt(passage, "%s cannot be explored in a script that reads the clock, as now() does, because the "+
		"search has no clock: write the times as constants", passage.Canonical())
}

// hidesCrashInStatement reports whether the script may pause a statement in order to crash a node. In the search,
// a KILL waits for the earlier statements of its session.
func (p *Program) hidesCrashInStatement() bool {
	pauses := func(st lang.Statement) bool {
		switch st := st.Node.(type) {
		case lang.Break:
			return true
		case lang.Auto:
			return !st.On
		}
		return false
	}
	crashesAtOnce := func(st lang.Stmt) bool {
		switch st := st.(type) {
		case lang.Kill:
			return st.Point == ""
		case lang.KillLeader:
			return st.Point == ""
		}
		return false
	}
	return slices.ContainsFunc(p.ignored, pauses) && p.contains(crashesAtOnce)
}

// timeoutLimits returns a limit if an ignored statement can make a reply time out. In the search, only a lost message
// does. A timeout harms no transaction, but it can break the script's own expectations and invariants.
func (s *search) timeoutLimits() []verdict.Limit {
	timeout := defaults.VoteTimeout
	for _, st := range s.program.setup {
		if set, _ := st.Node.(lang.Set); set.Name == "vote-timeout" {
			timeout = set.Min.D
		}
	}
	var delays time.Duration
	for _, st := range s.program.ignored {
		delay, _ := st.Node.(lang.Delay)
		step, _ := st.Node.(lang.Step)
		delays += delay.By.D
		// The latency of a round trip is at most a quarter of the timeout.
		if timesOut := delays >= timeout*3/4 || step.Timer == "vote-timeout"; timesOut && s.limits.drops == 0 {
			isInvariant := func(st lang.Stmt) bool {
				_, is := st.(lang.Invariant)
				return is
			}
			return []verdict.Limit{verdict.IgnoredTimeout{
				Statement:       verdict.Statement{Text: st.Canonical(), Line: s.program.lineOf(st)},
				HasRequirements: s.expect || s.program.contains(isInvariant),
			}}
		}
	}
	return nil
}
