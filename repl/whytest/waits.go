package whytest

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/util/text/phrase"
)

// This file checks what WHY says of a statement that is waiting now: against the lock table, and against the
// grants that follow.

var (
	waitSentence = regexp.MustCompile(`\((T\d+)\) waits on (n\d+) for (\S+), (?:on )?which (T\d+)(?: of \w+)? ([a-z ]+)\.`)
	// aheadSentence matches the claims that other transactions get a lock first.
	aheadSentence = regexp.MustCompile(`priority, so ([^.]+) ahead of it|([^.]+) ahead in the queue,|Then ([^.]+) the lock first, and must end too`)
)

// modesOfPredicate has the modes of LOCKS of which each predicate on a holder is true.
var modesOfPredicate = map[string][]string{
	"has locked":                             {view.LockExclusive, view.LockIntent},
	"has a write intent":                     {view.LockIntent},
	"has a shared lock":                      {view.LockShared},
	"has read and holds until it is decided": {view.LockReadIntent},
	"holds until it is decided":              {view.LockReadIntent},
}

// precedence is the claim that one queued request is served before another.
type precedence struct {
	first  uint64
	second uint64
	key    string
	// since is the latest event at the time of the claim.
	since *event
}

// CheckWait returns what is wrong with the text of WHY for a waiting statement. It takes a transaction's ID for its
// age, so the run must have no retries. Later calls of Check test what the text predicts.
func (k *Checker) CheckWait(c *engine.Cluster, text string) error {
	match := waitSentence.FindStringSubmatch(text)
	if match == nil || !k.readTrace(c) {
		return nil
	}
	waiter, _ := phrase.ParseTxn(match[1])
	holder, _ := phrase.ParseTxn(match[4])
	key := match[3]
	predicate := match[5]
	r := &review{facts: newFacts(c, k.trace, waiter)}
	locks, _ := c.LockViews(match[2])
	hasLock := slices.ContainsFunc(locks, func(l engine.LockView) bool {
		coversKey := l.Key == key || strings.HasPrefix(l.Key, "[")
		return l.Txn == holder && coversKey && slices.Contains(modesOfPredicate[predicate], l.Mode)
	})
	r.require(hasLock, "LOCKS does not show that T%d %s", holder, predicate)
	r.require(!strings.HasPrefix(predicate, "has read") || r.readsOf(holder, key).exist(), "T%d has not read %s", holder, key)
	for _, wait := range c.Waits() {
		if wait.Txn == waiter && wait.Key == key {
			r.checkRuleOfWait(&wait, text)
		}
	}
	ownPart, _, _ := strings.Cut(text, " is also waiting")
	for _, sentence := range aheadSentence.FindAllString(ownPart, -1) {
		for _, name := range txnName.FindAllString(sentence, -1) {
			first, _ := phrase.ParseTxn(name)
			k.precedences = append(k.precedences, precedence{first, waiter, key, k.trace.last()})
		}
	}
	if r.problems == nil {
		return nil
	}
	return errors.New(strings.Join(append(r.problems, text), "\n"))
}

// checkRuleOfWait checks that neither the waiting request nor its holder contradicts a rule in a text.
func (r *review) checkRuleOfWait(wait *engine.WaitView, text string) {
	holder := wait.Holders[0]
	isOfHolder := wait.Behind == 0
	blocker := wait.Behind
	if isOfHolder {
		blocker = holder.Txn
	}
	locks, _ := r.cluster.LockViews("")
	hasLocks := slices.ContainsFunc(locks, func(l engine.LockView) bool { return l.Txn == r.txn })
	isRead := wait.Request == view.MsgRead || wait.Request == view.MsgScan
	isOfOwnHolder := !strings.Contains(text, " is also waiting")
	for words, holds := range map[string]bool{
		"An older transaction waits for a younger one": r.txn < blocker,
		"a younger one would abort":                    !isRead || hasLocks,
		"it waits whatever its age":                    isRead && !hasLocks,
		"A younger transaction waits":                  r.txn > blocker,
		"would abort the holder":                       isOfHolder && !holder.Prepared,
		"is not wounded":                               holder.Prepared,
		"releases no locks":                            !isOfOwnHolder || !r.unlocksAtRollbacks(holder.Txn).exist(),
	} {
		r.require(holds || !strings.Contains(text, words), "the rule %q is false here", words)
	}
}

// unlocksAtRollbacks returns the UNLOCKs that a transaction has sent for a ROLLBACK TO.
func (f *facts) unlocksAtRollbacks(txn uint64) events {
	own := f.all.ofTxn(txn)
	return own.sends(view.MsgUnlock).where(func(v *event) bool {
		return own.of(engine.TraceSubmit).before(v).last().Statement() == "ROLLBACK TO"
	})
}

// checkPrecedences checks that no request was granted while one that was said to be ahead of it still waited.
func (k *Checker) checkPrecedences() error {
	for _, p := range k.precedences {
		later := k.trace[p.since.Seq:]
		second := later.ofTxn(p.second)
		grant := second.before(second.of(engine.TraceReply).first()).of(engine.TraceGrant).forKey(p.key).first()
		earlier := later.before(grant)
		if grant == noEvent || earlier.crashes("").exist() || earlier.of(engine.TraceElected).exist() {
			continue
		}
		// With replicas or slow syncs, a reply leaves later than the grants of the same step.
		first := later.ofTxn(p.first).before(second.of(engine.TraceReply).first())
		answers := first.sends(view.MsgGranted, view.MsgVote, view.MsgOnePhaseReply)
		if !answers.exist() && !first.of(engine.TraceReply).exist() && second.of(engine.TraceReply).exist() {
			return fmt.Errorf("the request of T%d was said to be ahead of T%d at %s, and was not served first", p.first, p.second, p.key)
		}
	}
	return nil
}
