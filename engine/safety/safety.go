// Package safety has the table of the rules that SET without can leave out of a protocol, so that a
// class can watch what each rule prevents.
//
// A rule is a mutant with a public name: its value is the number of the mutant that lacks it
// (package mutant). The code that implements a rule asks the cluster's settings whether it is left
// out, and emits the trace event RuleOmitted where that changes a step.
package safety

import (
	"slices"
	"strconv"

	"conclave/engine/protocol"
	"conclave/engine/protocol/timestamp"
)

// Rule identifies a rule that can be left out.
type Rule uint8

// The rules. Nothing, the zero value, leaves out none.
const (
	Nothing             Rule = 0
	ForcedPrepare       Rule = 95
	ForcedDecision      Rule = 96
	ForcedCommit        Rule = 97
	AllVotes            Rule = 98
	AllAcks             Rule = 99
	WaitBeforeAbort     Rule = 4
	WaitBeforeCommit    Rule = 100
	HeldLocks           Rule = 101
	ConflictCheck       Rule = 5
	PrimaryFirst        Rule = 81
	ElectionRestriction Rule = 27
	OneVote             Rule = 26
	ForcedVote          Rule = 25
	ForcedEntry         Rule = 37
	CommitQuorum        Rule = 38
	OwnTermCommit       Rule = 28
	ConsistencyCheck    Rule = 39
	ReadQuorum          Rule = 30
	CommitWait          Rule = 77
)

// Descriptor holds the name of a rule, its sentences, and where it can be left out.
type Descriptor struct {
	Rule Rule
	// Name is the value of SET without.
	Name string
	// Without says what happens without the rule. It can follow "without forced-prepare,".
	Without string
	// Step is the label of the step that the missing rule has changed, in TRACE and in diagrams.
	Step string
	// Purpose is a sentence that says what the rule is for.
	Purpose string

	// Protocols lists the commit protocols from which the rule can be left out. If it is nil, the rule
	// belongs to no commit protocol.
	Protocols []protocol.ID
	// The rule applies only with replicas, only without them, or only under timestamps truetime.
	NeedsReplicas, ExcludesReplicas, NeedsTrueTime bool
}

var (
	withVotes = []protocol.ID{
		protocol.TwoPhase, protocol.Basic, protocol.PresumedNothing,
		protocol.ThreePhase, protocol.Percolator,
	}
	withCommitRecord = []protocol.ID{
		protocol.TwoPhase, protocol.Basic, protocol.PresumedNothing, protocol.ThreePhase,
	}
	twoPhase = []protocol.ID{protocol.TwoPhase, protocol.Basic, protocol.PresumedNothing}
)

var table = []Descriptor{
	{
		Rule: ForcedPrepare, Name: "forced-prepare", Protocols: withVotes, ExcludesReplicas: true,
		Without: "a participant votes yes before PREPARED is durable",
		Step:    "PREPARED is not synced",
		Purpose: "A site forces PREPARED before it votes yes, so that it can still commit after a crash.",
	},
	{
		Rule: ForcedDecision, Name: "forced-decision",
		Protocols: withCommitRecord, ExcludesReplicas: true,
		Without: "the coordinator announces COMMIT before it is durable",
		Step:    "COMMIT is not synced",
		Purpose: "A coordinator forces COMMIT before it announces it, " +
			"so that it gives the same answer after a crash.",
	},
	{
		Rule: ForcedCommit, Name: "forced-commit", Protocols: withVotes, ExcludesReplicas: true,
		Without: "a participant acknowledges before COMMITTED is durable",
		Step:    "COMMITTED is not synced",
		Purpose: "A site forces COMMITTED before it acknowledges, " +
			"because the decision is forgotten after the last ACK.",
	},
	{
		Rule: AllVotes, Name: "all-votes", Protocols: twoPhase, ExcludesReplicas: true,
		Without: "the coordinator commits when a vote does not arrive",
		Step:    "a missing vote counts as yes",
		Purpose: "A coordinator commits only with every yes vote, " +
			"because a site that has not voted yes may be unable to commit.",
	},
	{
		Rule: AllAcks, Name: "all-acks", Protocols: twoPhase, ExcludesReplicas: true,
		Without: "the coordinator forgets a commit without waiting for the ACKs",
		Step:    "no wait for the ACKs",
		Purpose: "A coordinator remembers a commit until every site has acknowledged it, " +
			"because a site in doubt may still ask.",
	},
	{
		Rule: WaitBeforeAbort, Name: "wait-before-abort", Protocols: twoPhase, ExcludesReplicas: true,
		Without: "a blocked participant aborts alone",
		Step:    "aborts alone",
		Purpose: "A site that has voted yes waits for the decision, " +
			"because the coordinator may commit, or may have committed already.",
	},
	{
		Rule: WaitBeforeCommit, Name: "wait-before-commit", Protocols: twoPhase, ExcludesReplicas: true,
		Without: "a blocked participant commits, since the peers that it reaches voted yes",
		Step:    "commits alone",
		Purpose: "A site that has voted yes waits for the decision, " +
			"because the coordinator may abort even if every site has voted yes.",
	},
	{
		Rule: HeldLocks, Name: "held-locks", Protocols: twoPhase, ExcludesReplicas: true,
		Without: "a participant stops guarding its keys once it has voted",
		Step:    "releases its keys",
		Purpose: "A site keeps its keys locked until it learns the decision, " +
			"so that others see and overwrite all of a commit or none of it.",
	},
	{
		Rule: ConflictCheck, Name: "conflict-check",
		Without: "the first committer does not win",
		Step:    "ignores a newer version",
		Purpose: "Of two concurrent writers of a key, only the first to commit may succeed, " +
			"so that no update is lost.",
	},
	{
		Rule: PrimaryFirst, Name: "primary-first", Protocols: []protocol.ID{protocol.Percolator},
		Without: "Percolator commits the secondaries first",
		Step:    "commits the secondaries first",
		Purpose: "Percolator commits the primary first, " +
			"because until then another transaction may roll the primary back.",
	},
	{
		Rule: ElectionRestriction, Name: "election-restriction", NeedsReplicas: true,
		Without: "Raft votes for a candidate with an older log",
		Step:    "votes for an older log",
		Purpose: "A replica votes only for a log that is as up to date as its own, " +
			"so that every leader has all committed entries.",
	},
	{
		Rule: OneVote, Name: "one-vote", NeedsReplicas: true,
		Without: "a replica votes for several candidates in one term",
		Step:    "votes again",
		Purpose: "A replica votes for one candidate in a term, so that a term has at most one leader.",
	},
	{
		Rule: ForcedVote, Name: "forced-vote", NeedsReplicas: true,
		Without: "a replica sends its vote before that is durable",
		Step:    "the vote is not synced",
		Purpose: "A replica forces its vote before it sends it, " +
			"so that it cannot vote again in that term after a crash.",
	},
	{
		Rule: ForcedEntry, Name: "forced-entry", NeedsReplicas: true,
		Without: "a replica acknowledges an entry before that is durable",
		Step:    "the entry is not synced",
		Purpose: "A replica forces an entry before it acknowledges it, " +
			"so that a majority still has a committed entry after a crash.",
	},
	{
		Rule: CommitQuorum, Name: "commit-quorum", NeedsReplicas: true,
		Without: "a leader commits an entry as soon as its own log has it",
		Step:    "commits without a majority",
		Purpose: "A leader commits an entry only once a majority has it, " +
			"so that every later election includes a voter with that entry.",
	},
	{
		Rule: OwnTermCommit, Name: "own-term-commit", NeedsReplicas: true,
		Without: "a new leader appends no no-op, and commits older entries by counting replicas",
		Step:    "will count replicas for older entries",
		Purpose: "A leader counts replicas only for an entry of its own term, " +
			"because an older entry on a majority can still be overwritten.",
	},
	{
		Rule: ConsistencyCheck, Name: "consistency-check", NeedsReplicas: true,
		Without: "a follower ignores the term of the entry that precedes the new ones",
		Step:    "accepts a log that does not match",
		Purpose: "A follower accepts entries only if the entry before them matches the leader's, " +
			"so that the two logs are equal up to there.",
	},
	{
		Rule: ReadQuorum, Name: "read-quorum", NeedsReplicas: true,
		Without: "a leader reads without confirming that it leads",
		Step:    "reads without a quorum",
		Purpose: "A leader confirms with a quorum that it still leads before it answers a read, " +
			"because a newer leader may have newer data.",
	},
	{
		Rule: CommitWait, Name: "commit-wait", NeedsTrueTime: true,
		Without: "TrueTime does not wait",
		Step:    "skips the commit wait",
		Purpose: "A commit waits until its timestamp has passed on every clock, " +
			"so that a transaction that begins later sees it.",
	},
}

// All returns the descriptors in the order of HELP. The caller must not modify them.
func All() []Descriptor { return table }

// Describe returns the rule's descriptor, or nil for Nothing and for a number that is no rule.
func (r Rule) Describe() *Descriptor {
	if i := slices.IndexFunc(table, func(d Descriptor) bool { return d.Rule == r }); i >= 0 {
		return &table[i]
	}
	return nil
}

// String returns the rule's name in SET without.
func (r Rule) String() string {
	if r == Nothing {
		return "nothing"
	}
	if d := r.Describe(); d != nil {
		return d.Name
	}
	return "Rule(" + strconv.Itoa(int(r)) + ")"
}

// Names returns the values of SET without, the default first.
func Names() []string {
	names := []string{Nothing.String()}
	for _, d := range table {
		names = append(names, d.Name)
	}
	return names
}

// Lookup returns the rule with a name. For any other name it returns Nothing and false.
func Lookup(name string) (Rule, bool) {
	if i := slices.IndexFunc(table, func(d Descriptor) bool { return d.Name == name }); i >= 0 {
		return table[i].Rule, true
	}
	return Nothing, false
}

// IsOfForcedWrite reports whether the rule is to force a record of a commit protocol.
func (r Rule) IsOfForcedWrite() bool {
	return r == ForcedPrepare || r == ForcedDecision || r == ForcedCommit
}

// GuardsRaftLog reports whether the replicas of a range can disagree on their committed entries
// without the rule.
func (r Rule) GuardsRaftLog() bool {
	switch r {
	case ElectionRestriction, OneVote, ForcedVote, ForcedEntry, CommitQuorum, OwnTermCommit,
		ConsistencyCheck:
		return true
	}
	return false
}

// AppliesTo reports whether the rule can be left out of a transaction's protocol, in a cluster with
// or without replicas and with a source of timestamps.
func (d *Descriptor) AppliesTo(id protocol.ID, hasReplicas bool, source timestamp.Source) bool {
	switch {
	case d.NeedsReplicas && !hasReplicas, d.ExcludesReplicas && hasReplicas:
		return false
	case d.NeedsTrueTime && source != timestamp.TrueTime:
		return false
	}
	return d.Protocols == nil || slices.Contains(d.Protocols, id)
}
