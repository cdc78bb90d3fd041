package why

import "conclave/engine/safety"

// missingRule has the wording of a rule that SET without can leave out.
//
// Its templates are predicates of the node that has omitted a step (see clause). $txn, $key and $range are those of
// the omission, $other and $writer name the other transaction, and $prepared is the protocol's term for PREPARED.
type missingRule struct {
	// cause says what the node did in place of the rule. It can stand alone, in a summary or in the account of a range.
	cause string
	// step is the step of the omission in a transaction's account. It is "" if the clause of a record tells that.
	step       string
	importance importance
	isTimed    bool
	// purposeWithoutYesVote replaces the rule's Purpose if that would mislead where a site has not voted yes.
	purposeWithoutYesVote string
	// refutes has the closing sentences that are false without the rule.
	refutes []*rule
}

const lostInCrash = " was durable, and lost that record in a crash"

// rulesOfRaftLog has the closing sentences that rely on the safety of a Raft log.
var rulesOfRaftLog = []*rule{ruleQuorum, ruleAnchor}

// missingRules has a row for each rule of package safety.
var missingRules = map[safety.Rule]missingRule{
	safety.ForcedPrepare: {
		cause:   "voted yes on $txn before $prepared" + lostInCrash,
		refutes: []*rule{ruleUnvotedPeer, ruleInformedPeer, rulePrepared},
	},
	safety.ForcedDecision: {
		cause:   "announced the commit of $txn before COMMIT" + lostInCrash,
		refutes: []*rule{ruleRetransmission, ruleCoordinatorRecovery},
	},
	safety.ForcedCommit: {
		cause: "acknowledged $txn before COMMITTED" + lostInCrash,
	},
	safety.AllVotes: {
		cause: "committed $txn without a vote from {whom}",
		step:  "went on without a vote from {whom}", importance: essential, isTimed: true,
		refutes: []*rule{ruleTwoPhase, ruleNoVote, ruleTimeout, ruleUnreachable, ruleUnvotedPeer},
	},
	safety.AllAcks: {
		cause:   "forgot $txn without waiting for the ACKs",
		step:    "did not wait for the ACKs",
		refutes: []*rule{ruleRetransmission, ruleCoordinatorRecovery},
	},
	safety.WaitBeforeAbort: {
		cause: "aborted $txn alone while in doubt",
		step:  "could not learn the outcome, and aborted alone", importance: essential, isTimed: true,
		refutes: []*rule{ruleBlocking, ruleRetransmission, ruleParticipantRecovery, rulePrepared},
	},
	safety.WaitBeforeCommit: {
		cause: "committed $txn alone while in doubt",
		step:  "could not learn the outcome, and committed alone", importance: essential, isTimed: true,
		purposeWithoutYesVote: "A site that has voted yes waits for the decision, " +
			"because another site may have voted no, or not at all.",
		refutes: []*rule{
			ruleTwoPhase, ruleNoVote, ruleBlocking, rulePresumedAbort, ruleParticipantRecovery, ruleUnvotedPeer, rulePrepared,
			ruleCoordinatorRecovery, ruleNoDirtyRead, ruleAtomicity,
		},
	},
	safety.HeldLocks: {
		cause: "released the keys of $txn before {it|they} knew the decision",
		step:  "left {its|their} keys unlocked",
		refutes: []*rule{
			ruleLocking, ruleFirstCommitter, ruleValidation, rulePhantom, ruleSnapshot, ruleReadCommitted, ruleConditionalWrite,
			ruleWaitDie, ruleWoundWait,
		},
	},
	safety.ConflictCheck: {
		cause: "let $txn write $key, although $other had committed that key first",
		step:  "ignored the newer version of $key, which $writer wrote", importance: essential,
		refutes: []*rule{ruleFirstCommitter, ruleConditionalWrite, ruleSharedLockCheck, ruleVersionOrder, ruleSnapshotIsolation},
	},
	safety.PrimaryFirst: {
		cause:   "sent COMMIT to the secondaries of $txn before the primary had committed",
		step:    "did not commit the primary first",
		refutes: []*rule{rulePrimary, ruleNoDirtyRead, ruleAtomicity},
	},
	safety.ElectionRestriction: {
		cause: "accepted a candidate whose log was older than {its|their} own",
		step:  "voted for {whom}, whose log of $range was older", isTimed: true,
		refutes: rulesOfRaftLog,
	},
	safety.OneVote: {
		cause:   "had already voted in that term, but voted again",
		refutes: rulesOfRaftLog,
	},
	safety.ForcedVote: {
		cause:   "did not wait for {its vote|their votes} to be durable",
		refutes: rulesOfRaftLog,
	},
	safety.ForcedEntry: {
		cause:   "counted an entry as stored before it was durable",
		refutes: rulesOfRaftLog,
	},
	safety.CommitQuorum: {
		cause:   "committed an entry without waiting for a majority",
		refutes: []*rule{ruleQuorum, ruleAnchor, ruleNoQuorum},
	},
	safety.OwnTermCommit: {
		cause:   "appended no no-op, and counted the replicas of older entries",
		refutes: rulesOfRaftLog,
	},
	safety.ConsistencyCheck: {
		cause:   "accepted a message of its leader, although their logs did not match",
		refutes: rulesOfRaftLog,
	},
	safety.ReadQuorum: {
		cause:   "answered a read of $txn without confirming that {it|they} still led",
		step:    "answered a read without asking a quorum",
		refutes: []*rule{ruleNoQuorumToRead, ruleSnapshot, ruleReadCommitted},
	},
	safety.CommitWait: {
		cause:   "committed $txn before its timestamp had passed on every clock",
		step:    "skipped the commit wait",
		refutes: []*rule{ruleCommitWait},
	},
}
