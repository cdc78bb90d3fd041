package txntrace

import (
	"slices"

	"conclave/engine"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/safety"
	"conclave/engine/view"
)

// Harm is damage that a missing rule has caused.
type Harm struct {
	Rule   safety.Rule
	Damage Damage
	// Source is the transaction whose Omissions have led to the damage. It is another one only in an anomaly.
	Source    *Txn
	Omissions []*Event
	// Anomaly is what CHECK finds, for the damage InAnomaly.
	Anomaly *engine.Anomaly
}

// Damage is the kind of a Harm.
type Damage uint8

// The kinds of damage.
const (
	LostWrites     Damage = iota // it has committed, but not on every participant
	KeptWrites                   // it has aborted, but has committed on a participant
	UnbackedCommit               // it has committed, but no decision can tell that to a participant in doubt
	InAnomaly                    // it is part of an anomaly that its isolation level forbids
	DoomedWrites                 // see ImpendingHarm
)

// Harm returns the damage that the missing rule has done to the transaction, or nil.
func (t *Txn) Harm() *Harm {
	if !t.isHarmCached && t.Settings.Without != safety.Nothing && t.HasBegun {
		t.harm = t.findHarm()
	}
	t.isHarmCached = true
	return t.harm
}

// ImpendingHarm returns the damage that follows once the coordinator has synced the COMMIT record that it has
// appended, or nil. A crash of the coordinator can still prevent that damage, so Harm does not report it.
func (t *Txn) ImpendingHarm() *Harm {
	decision := t.LastRecord(view.RecordCommit)
	omissions := t.harmfulOmissions()
	if t.Ending.State != Committing || decision == nil || omissions == nil || len(t.DoomedWriters()) == 0 {
		return nil
	}
	return &Harm{Rule: t.Settings.Without, Damage: DoomedWrites, Source: t, Omissions: omissions}
}

// DoomedWriters returns the participants with writes that are not prepared, and can no longer prepare.
func (t *Txn) DoomedWriters() []*Participant { return filter(Writers(t.Voters()), t.cannotPrepare) }

func (t *Txn) findHarm() *Harm {
	h := &Harm{Rule: t.Settings.Without, Source: t, Omissions: t.harmfulOmissions()}
	hasOtherCause := t.HasHeuristic() || t.CorruptLoss() != nil
	switch {
	case hasOtherCause:
		return nil
	case h.Omissions == nil, slices.Contains(isolationRules, h.Rule):
	case t.Ending.State == Split && t.IsDecidedCommit():
		h.Damage = LostWrites
		return h
	case t.Ending.State == Split:
		h.Damage = KeptWrites
		return h
	case t.hasUnbackedCommit():
		h.Damage = UnbackedCommit
		return h
	}
	return t.findHarmfulAnomaly()
}

// isolationRules has the rules without which every commit is still atomic and durable.
var isolationRules = []safety.Rule{safety.HeldLocks, safety.ConflictCheck, safety.ReadQuorum, safety.CommitWait}

// harmfulOmissions returns the omissions that can have done damage. A record that was not forced does none unless
// it is lost.
func (t *Txn) harmfulOmissions() (omissions []*Event) {
	if !t.Settings.Without.IsOfForcedWrite() {
		return t.Omissions
	}
	for _, r := range t.Records {
		if r.isLostToOmission() {
			omissions = append(omissions, r.Omission)
		}
	}
	return omissions
}

// IsDecidedCommit reports whether the outcome is commit, whatever the participants have done: the client was told
// so, or else the coordinator or the anchor has logged that.
func (t *Txn) IsDecidedCommit() bool {
	return t.HasReportedCommit() || slices.ContainsFunc(t.Records, func(r *Record) bool {
		isDecision := r.RecordType() == view.RecordCommit || r.Payload.IsOnePhase
		return isDecision && (r.IsDurable || (r.IsEntry() && r.isLostToOmission()))
	})
}

// findHarmfulAnomaly returns an anomaly of the transaction in which some transaction has an omission, or nil.
func (t *Txn) findHarmfulAnomaly() (harm *Harm) {
	if t.Cluster == nil {
		return nil
	}
	if txns, _, _ := t.Cluster.HistorySpan(); txns > maxHistory {
		return nil
	}
	history := t.Cluster.History()
	if history == nil {
		return nil
	}
	rule := t.Settings.Without
	t.searchAnomalies(history, LevelOfRule(rule), func(found *engine.Anomaly) bool {
		if len(found.Edges) == 0 && len(found.Txns) == 1 { // the ending shows a violation of atomicity
			return false
		}
		if rule == safety.CommitWait && t.exceedsMaxOffset(found, history) {
			return false
		}
		for _, txn := range sourcesOf(found, rule) {
			source := t.Related(txn)
			if omissions := source.harmfulOmissions(); omissions != nil {
				harm = &Harm{Rule: rule, Damage: InAnomaly, Source: source, Omissions: omissions, Anomaly: found}
				return true
			}
		}
		return false
	})
	return harm
}

// exceedsMaxOffset reports whether the reader of an anomaly would have missed its write even after the commit wait,
// which lasts max-offset. The cause is then a clock beyond that bound.
func (t *Txn) exceedsMaxOffset(a *engine.Anomaly, history *engine.History) bool {
	missed, found := MissedWrite(a)
	if !found {
		return false
	}
	byID := txnsByID(history)
	lead := timestamp.Reading(byID[missed.Writer].Commit) - timestamp.Reading(byID[missed.Reader].Start)
	return lead > t.Cluster.Tooling().MaxOffset()
}

// LevelOfRule returns the level of CHECK that finds the damage of a missing rule. Commit wait serves only the order
// of real time.
func LevelOfRule(r safety.Rule) engine.Level {
	if r == safety.CommitWait {
		return engine.CheckStrictSnapshot
	}
	return engine.CheckOwn
}

// sourcesOf returns the transactions of an anomaly, the likeliest source first. That is the reader that has missed
// a write if the rule guards reads, and otherwise the writer.
func sourcesOf(a *engine.Anomaly, r safety.Rule) []uint64 {
	missed, found := MissedWrite(a)
	switch {
	case !found:
		return a.Txns
	case r == safety.ReadQuorum, r == safety.ConflictCheck:
		return append([]uint64{missed.Reader}, a.Txns...)
	}
	return append([]uint64{missed.Writer}, a.Txns...)
}

// AntiDependency says that a Reader has missed the write of a Key by a Writer.
type AntiDependency struct {
	Reader, Writer uint64
	Key            string
}

// MissedWrite returns the first anti-dependency of an anomaly.
func MissedWrite(a *engine.Anomaly) (_ AntiDependency, found bool) {
	for _, edge := range a.Edges {
		if isAntiDependency(edge.Kind) {
			return AntiDependency{Reader: edge.From, Writer: edge.To, Key: edge.Key}, true
		}
	}
	return AntiDependency{}, false
}
