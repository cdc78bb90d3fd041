package why

import (
	"slices"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/safety"
	"conclave/engine/view"
	"conclave/explain/txntrace"
)

// rule is a rule of a protocol as a textbook states it.
type rule struct {
	text string
	// lesson is the name of the lesson that teaches the rule, or "".
	lesson string
	// premise says where the text is true.
	premise premise
	// otherwise takes the place of the rule where its premise does not hold. It may be nil.
	otherwise *rule
}

// premise is a set of configurations. An empty list allows every value.
type premise struct {
	protocols []protocol.ID
	modes     []string
	levels    []engine.Isolation
	sources   []engine.TimestampSource
	policies  []engine.DeadlockPolicy
	// unless has the exceptions to the rule, of which none may apply.
	unless exception
}

// exception is a set of circumstances that change the rules.
type exception uint16

const (
	preparedByName     exception = 1 << iota // a client has run PREPARE name (rule C7)
	precommitIgnored                         // a PRECOMMITTED participant has restarted, and does not count (H5)
	savepointUnlocks                         // ROLLBACK TO releases locks, as in the postgres dialect (L8)
	lockTakenAway                            // a wait has ended, although its holder had not released the key
	readsWithoutLocks                        // the waiting request is a read of a transaction without locks (L14)
	peersNotAsked                            // SET ask-peers off (D4)
	blockerIsOlder                           // than the waiting transaction
	blockerIsYounger                         // than the waiting transaction
	blockerIsPrepared                        // so no wound aborts it (L15)
	blockerIsOnlyAhead                       // it holds no conflicting lock, but is ahead in the queue (L7)
)

// when returns the exception if a condition holds, and otherwise the empty set.
func (x exception) when(holds bool) exception {
	if holds {
		return x
	}
	return 0
}

// configuration is what a premise can depend on.
type configuration struct {
	protocol   protocol.ID
	mode       string
	level      string
	source     engine.TimestampSource
	policy     engine.DeadlockPolicy
	without    safety.Rule
	exceptions exception
}

// selectRule returns the first rule that holds in the configuration, or nil. It tries each candidate, and then the
// rules that take its place. Every rule that WHY prints comes from here.
func (c configuration) selectRule(candidates ...*rule) *rule {
	for _, candidate := range candidates {
		if c.refutes(candidate) {
			continue
		}
		for r := candidate; r != nil; r = r.otherwise {
			if r.premise.holdsIn(c) && !c.refutes(r) {
				return r
			}
		}
	}
	return nil
}

// refutes reports whether r is false because SET without has left out a rule.
func (c configuration) refutes(r *rule) bool {
	return slices.Contains(missingRules[c.without].refutes, r)
}

func (p *premise) holdsIn(c configuration) bool {
	isLevel := func(level engine.Isolation) bool { return level.String() == c.level }
	allowsLevel := p.levels == nil || slices.ContainsFunc(p.levels, isLevel)
	allowsTxn := allowsLevel && allows(p.modes, c.mode) && allows(p.protocols, c.protocol)
	allowsCluster := allows(p.sources, c.source) && allows(p.policies, c.policy)
	return allowsTxn && allowsCluster && p.unless&c.exceptions == 0
}

func allows[T comparable](values []T, value T) bool {
	return values == nil || slices.Contains(values, value)
}

// configurationOf returns the configuration in which a transaction has run.
func configurationOf(t *txntrace.Txn) configuration {
	c := configuration{
		protocol: t.Protocol, mode: t.Mode, level: t.Isolation, source: t.TimestampSource(), policy: t.Settings.Deadlock,
	}
	if t.Omits(t.Settings.Without) {
		c.without = t.Settings.Without
	}
	wait := t.Coordinator.Wait
	isPrepare := func(e *txntrace.Event) bool { return e.Statement() == "PREPARE" }
	c.exceptions |= preparedByName.when(slices.ContainsFunc(t.Events, isPrepare))
	c.exceptions |= precommitIgnored.when(t.HasRestartedPrecommit())
	c.exceptions |= savepointUnlocks.when(t.HasUnlockedEarly())
	c.exceptions |= peersNotAsked.when(slices.ContainsFunc(t.Events, func(e *txntrace.Event) bool { return e.Settings.NoPeerInquiry }))
	if wait == nil || wait.Payload.Other != 0 || t.EndOfWait(wait) != txntrace.WaitServed {
		return c
	}
	if !t.WasReleased(wait) {
		c.exceptions |= lockTakenAway
		return c
	}
	for _, holder := range view.Items(wait.Payload.Holders) {
		c.exceptions |= savepointUnlocks.when(t.Related(holder).HasUnlockedEarly())
	}
	return c
}
