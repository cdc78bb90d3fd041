package verdict

import (
	"fmt"

	"conclave/util/text/phrase"
)

// ViolatedInvariant means that an invariant does not hold, although the history has no anomaly.
type ViolatedInvariant struct {
	notChecked
	Name   string
	Want   int64
	Sum    string // in decimal
	BadKey string // a key whose value is not an integer, or ""
}

// Message implements Limit.
func (l ViolatedInvariant) Message() string {
	reason := fmt.Sprintf("the sum is %s, not %d", l.Sum, l.Want)
	if l.BadKey != "" {
		reason = "the value of " + phrase.Clip(l.BadKey) + " is not an integer"
	}
	return "invariant " + l.Name + " does not hold now: " + reason
}

// DiscardedInvariants means that invariants have been discarded with the history.
type DiscardedInvariants struct {
	notChecked
	Names []string
}

// Message implements Limit.
func (l DiscardedInvariants) Message() string {
	return phrase.Form(len(l.Names), "invariant") + " " + phrase.Who(l.Names, "is", "are") +
		" discarded with the history, so later commits are not checked"
}
