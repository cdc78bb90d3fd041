package why

import "conclave/engine"

// Wait is what the rules of a statement that is waiting now depend on. A blocker is a transaction for which it waits.
type Wait struct {
	Policy engine.DeadlockPolicy
	// ReadsWithoutLocks is true for a plain read of a transaction that holds no lock.
	ReadsWithoutLocks bool
	// IsBehindRequest is true if the blocker holds no conflicting lock, but is ahead in the queue.
	IsBehindRequest bool

	HasOlderBlocker    bool
	HasYoungerBlocker  bool
	HasPreparedBlocker bool
}

// RuleOfWait returns the rule by which the deadlock policy lets a statement wait, or "" if every statement may.
func RuleOfWait(w Wait) string {
	c := configuration{policy: w.Policy}
	c.exceptions |= readsWithoutLocks.when(w.ReadsWithoutLocks)
	c.exceptions |= blockerIsOnlyAhead.when(w.IsBehindRequest)
	c.exceptions |= blockerIsOlder.when(w.HasOlderBlocker)
	c.exceptions |= blockerIsYounger.when(w.HasYoungerBlocker)
	c.exceptions |= blockerIsPrepared.when(w.HasPreparedBlocker)
	if r := c.selectRule(rulesOfWaiting...); r != nil {
		return r.text
	}
	return ""
}

// RuleOfKeptLock says why a transaction still has a lock after a ROLLBACK TO. unlocks reports whether that statement
// releases locks in its dialect.
func RuleOfKeptLock(unlocks bool) string {
	return configuration{exceptions: savepointUnlocks.when(unlocks)}.selectRule(ruleKeptLock).text
}

// rulesOfWaiting has the usual rule of each policy first, and then those for its exceptions.
var rulesOfWaiting = []*rule{
	{
		text:    "An older transaction waits for a younger one, whereas a younger one would abort (wait-die).",
		premise: premise{policies: waitDie, unless: readsWithoutLocks | blockerIsOlder},
	},
	{
		text:    "A transaction aborts once its coordinator learns that it waits for an older one (wait-die).",
		premise: premise{policies: waitDie, unless: readsWithoutLocks},
	},
	{
		text:    "A plain read by a transaction without locks can be in no deadlock, so it waits whatever its age (wait-die).",
		premise: premise{policies: waitDie},
	},
	{
		text:    "A younger transaction waits for an older one, whereas an older one would abort the holder (wound-wait).",
		premise: premise{policies: woundWait, unless: blockerIsPrepared | blockerIsYounger | blockerIsOnlyAhead},
	},
	{
		text:    "A younger transaction waits behind an older one, whereas an older one would abort the writer ahead (wound-wait).",
		premise: premise{policies: woundWait, unless: blockerIsPrepared | blockerIsYounger},
	},
	{
		text:    "An older transaction wounds a younger one, and waits until that one is out of its way (wound-wait).",
		premise: premise{policies: woundWait, unless: blockerIsPrepared},
	},
	{
		text:    "A transaction that all its participants have prepared is not wounded, so even an older one waits (wound-wait).",
		premise: premise{policies: woundWait},
	},
}

var ruleKeptLock = &rule{
	text:    "A rollback to a savepoint undoes writes, but releases no locks.",
	premise: premise{unless: savepointUnlocks},
	otherwise: &rule{
		text: "A rollback to a savepoint keeps the locks from before that savepoint, and those that protect a read.",
	},
}
