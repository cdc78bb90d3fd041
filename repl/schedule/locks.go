package schedule

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"conclave/repl/lang"
	"conclave/repl/lang/play"
)

// This file judges the lock and unlock steps that a schedule gives. A commit or an abort releases the locks
// that its transaction still holds. A shared lock on an item that is held exclusively is a downgrade.

func isAccess(step lang.Action) bool { return step.Kind == play.Read || step.Kind == play.Write }

// withoutLocks returns the reads, writes and ends among steps. If there is no read or write, each lock stands
// for the accesses that it allows.
func withoutLocks(steps []lang.Action) (rest []lang.Action) {
	hasAccess := slices.ContainsFunc(steps, isAccess)
	allowed := map[byte]string{play.LockShared: "r", play.LockExclusive: "rw"}
	for _, step := range steps {
		if !step.IsLocking() {
			rest = append(rest, step)
		} else if !hasAccess {
			for _, kind := range []byte(allowed[step.Kind]) {
				rest = append(rest, lang.Action{Kind: kind, Txn: step.Txn, Item: step.Item})
			}
		}
	}
	return rest
}

// lockRule is a rule of locking, with the first step of each transaction that violates it.
type lockRule struct {
	steps   []lang.Action
	reasons []string
	doubt   string // why the rule may be violated nevertheless, or ""
}

// violate records a violation. The reason continues a sentence that begins with the step.
func (r *lockRule) violate(step lang.Action, reason string, args ...any) {
	if !slices.ContainsFunc(r.steps, func(other lang.Action) bool { return other.Txn == step.Txn }) {
		r.steps = append(r.steps, step)
		r.reasons = append(r.reasons, step.String()+" "+fmt.Sprintf(reason, args...)+".")
	}
}

func (r *lockRule) verdict(property, rule string) Verdict {
	v := yes("", "No step violates the rule.")
	if r.steps != nil {
		v = no(r.steps[0], "%s", strings.Join(r.reasons, " "))
	} else if r.doubt != "" {
		v = Verdict{Holds: "unknown", Reason: r.doubt}
	}
	v.Property = property
	v.Rule = rule
	return v
}

// lockChecker follows the locks through a schedule.
type lockChecker struct {
	held         map[lock]lang.Action // the step that took each lock
	wasLocked    map[lock]bool
	firstRelease map[int]lang.Action // by transaction

	legal, wellFormed, twoPhase, strict, rigorous lockRule
}

// Locks judges the schedule's own locks: whether they are legal, well-formed, two-phase, strict and rigorous,
// in that order. It returns nil if there are none. The witness of a no is the first offending step.
func (s *Schedule) Locks() []Verdict {
	if !slices.ContainsFunc(s.written, lang.Action.IsLocking) {
		return nil
	}
	c := lockChecker{held: map[lock]lang.Action{}, wasLocked: map[lock]bool{}, firstRelease: map[int]lang.Action{}}
	for i, step := range s.written {
		mode := c.held[lockOf(step)].Kind
		switch {
		case step.Ends():
			maps.DeleteFunc(c.held, func(l lock, _ lang.Action) bool { return l.txn == step.Txn })
		case step.Kind == unlock:
			c.release(step, s.isActiveAfter(i))
		case step.Kind == play.LockShared && mode == play.LockExclusive:
			c.release(step, s.isActiveAfter(i))
			c.held[lockOf(step)] = step
		case step.IsLocking():
			c.acquire(step, s.written[:i])
		case step.Kind == play.Write && mode != play.LockExclusive:
			c.wellFormed.violate(step, "has no exclusive lock")
		case mode == 0:
			c.wellFormed.violate(step, "has no lock")
		}
	}
	for _, step := range s.written {
		if c.held[lockOf(step)] == step && !s.isPartial {
			c.wellFormed.violate(step, "is never released")
		}
	}
	return []Verdict{
		c.legal.verdict("legal", "no two transactions hold conflicting locks at once"),
		c.wellFormed.verdict("well-formed", "every read and write has its lock, and every lock is released"),
		c.twoPhase.verdict("two-phase", "no transaction takes a lock after it has released one"),
		c.strict.verdict("strict", "two-phase, and exclusive locks are held until commit or abort"),
		c.rigorous.verdict("rigorous", "two-phase, and all locks are held until commit or abort"),
	}
}

// unlock is the kind of a step that releases a lock.
const unlock = 'U'

// isActiveAfter reports whether the transaction of the written step at an index certainly ends after that step.
func (s *Schedule) isActiveAfter(index int) bool {
	return s.isPartial || slices.ContainsFunc(s.written[index+1:], func(later lang.Action) bool {
		return later.Txn == s.written[index].Txn && later.Kind != unlock
	})
}

func (c *lockChecker) acquire(step lang.Action, earlier []lang.Action) {
	for _, other := range earlier {
		isRival := other.Item == step.Item && other.Txn != step.Txn && c.held[lockOf(other)] == other
		if isRival && (step.Kind == play.LockExclusive || other.Kind == play.LockExclusive) {
			c.legal.violate(step, "must wait: T%d holds %v", other.Txn, other)
			break
		}
	}
	if release, isShrinking := c.firstRelease[step.Txn]; isShrinking {
		for _, rule := range []*lockRule{&c.twoPhase, &c.strict, &c.rigorous} {
			rule.violate(step, "comes after %v", release)
		}
	}
	c.held[lockOf(step)] = step
	c.wasLocked[lockOf(step)] = true
}

func (c *lockChecker) release(step lang.Action, isEarly bool) {
	if !c.wasLocked[lockOf(step)] { // some textbooks unlock an upgraded lock twice
		c.wellFormed.violate(step, "releases no lock")
	}
	if _, isShrinking := c.firstRelease[step.Txn]; !isShrinking {
		c.firstRelease[step.Txn] = step
	}
	rules := []*lockRule{&c.rigorous}
	if c.held[lockOf(step)].Kind == play.LockExclusive {
		rules = append(rules, &c.strict)
	}
	for _, rule := range rules {
		if isEarly {
			rule.violate(step, "is too early")
		} else if rule.doubt == "" {
			rule.doubt = fmt.Sprintf("T%d would have to commit before %v.", step.Txn, step)
		}
	}
	delete(c.held, lockOf(step))
}
