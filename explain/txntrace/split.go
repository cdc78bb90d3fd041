package txntrace

import "slices"

// SplitKind says which writes of a Split transaction its sites have committed so far.
type SplitKind uint8

// The kinds of a Split transaction.
const (
	NotSplit      SplitKind = iota
	PartialCommit           // some writes are committed, and others are not
	LostCommit              // the outcome is commit, but no site has committed a write
	SplitDecision           // the nodes disagree on the outcome, but all writes are committed, or none is
)

var splitKindNames = [...]string{
	PartialCommit: "partial commit",
	LostCommit:    "lost commit",
	SplitDecision: "split decision",
}

// String returns the term that WHY, STATUS, CHECK and the dashboard use, such as "lost commit".
func (k SplitKind) String() string { return splitKindNames[k] }

// SplitKind classifies the transaction by its writes. A LostCommit becomes a PartialCommit if a participant that is
// still in doubt commits later.
func (t *Txn) SplitKind() SplitKind {
	if !t.HasBegun || t.Ending.State != Split {
		return NotSplit
	}
	writers := Writers(t.Participants)
	isCommitted := func(p *Participant) bool { return slices.Contains(t.Ending.Committed, p) }
	numCommitted := len(filter(writers, isCommitted))
	switch {
	case numCommitted == len(writers):
		return SplitDecision
	case numCommitted > 0:
		return PartialCommit
	case t.IsDecidedCommit():
		return LostCommit
	}
	return SplitDecision
}
