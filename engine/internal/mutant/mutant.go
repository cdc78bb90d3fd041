// Package mutant defines the engine's mutants: deliberate bugs that tests activate to verify that
// the checkers find them (mutation testing).
//
// Each mutant disables one rule of the protocol. The code that implements the rule tests for it:
//
//	if !mutant.Active(mutant.NoSpanValidation) {
//
// In a normal build Active is constant false and the compiler removes the test, so a reader can
// ignore it. With `-tags mutants`, tests activate one mutant at a time through package enginetest,
// which also has a test that builds the engine with the tag and runs them all.
//
// The mutants that SET without offers are in every build, and have their numbers in package safety.
// Their code asks the cluster's settings, which also consult ActiveRule.
//
// A mutant must not affect the observers. In particular, it must not change the canonical encoding
// by which the model checker tells states apart.
//
// The tests of internal/fuzz and repl/explore detect the mutants, and those of package wal detect
// mutants 13 and 14.
package mutant

import (
	"strconv"

	"conclave/engine/safety"
)

// ID is the number of a mutant. Tables and file names write it as M5.
type ID int

// The mutants. Tests and scripts refer to them by number, so the numbers never change. In their
// names, a read intent is a prepared read, and the anchor is the range that holds the transaction
// record.
const (
	ReadIgnoresIntents             ID = 1
	CommitTSBeforeVotes            ID = 2
	CommitSentBeforeSync           ID = 3
	InDoubtAbortsAlone             ID = ID(safety.WaitBeforeAbort)
	NoConflictCheck                ID = ID(safety.ConflictCheck)
	NoConflictCheckAfterWait       ID = 6
	IntentsNotRestored             ID = 7
	RefusalNotSynced               ID = 8
	AbortForgotten                 ID = 9
	OracleReusesTimestamps         ID = 10
	NoReadIntents                  ID = 11
	NoSpanValidation               ID = 12
	TornRecordAccepted             ID = 13
	CorruptionTruncated            ID = 14
	UnknownReportedAsAborted       ID = 15
	CommitAppliedTwice             ID = 16
	PendingReportedAsAbort         ID = 17
	ReadOnlyParticipantLeaves      ID = 18
	AckBeforeSync                  ID = 19
	NoLockCheckAfterWait           ID = 20
	CheckpointOmitsFinished        ID = 21
	OutboxHoldsOwnStepOnly         ID = 22
	LostLockIgnored                ID = 23
	OnePhaseTSFromCoordinator      ID = 24
	VoteBeforeSync                 ID = ID(safety.ForcedVote)
	VoteTwice                      ID = ID(safety.OneVote)
	VoteIgnoresLog                 ID = ID(safety.ElectionRestriction)
	CommitPriorTerm                ID = ID(safety.OwnTermCommit)
	ServeBeforeNoOp                ID = 29
	ReadWithoutQuorum              ID = ID(safety.ReadQuorum)
	DeposedLeaderKeepsState        ID = 31
	KeepConflictingEntry           ID = 32
	TwoMemberConfChange            ID = 33
	AnchorAbortNotLogged           ID = 34
	LateDecideAccepted             ID = 35
	SnapshotOmitsTxns              ID = 36
	EntryNotForced                 ID = ID(safety.ForcedEntry)
	CommitWithoutQuorum            ID = ID(safety.CommitQuorum)
	PrevLogTermIgnored             ID = ID(safety.ConsistencyCheck)
	PrecommitBeforeVotes           ID = 40
	TerminationSkipsPrecommit      ID = 41
	RecoveredParticipantTerminates ID = 42
	TerminationChangesTS           ID = 43
	PreparingNotLogged             ID = 44
	RefusalNotLogged               ID = 45
	AbortNotLogged                 ID = 46
	AbortAckedUnlogged             ID = 47
	AbortEndsWithoutAcks           ID = 48
	RecoveryIgnoresPreparing       ID = 49
	SagaProgressNotAtomic          ID = 50
	CompensationRepeated           ID = 51
	ServiceOffsetNotAtomic         ID = 52
	ChangesPassUndecided           ID = 53
	CheckpointOmitsUnsynced        ID = 60
	HeuristicToldToPeer            ID = 61
	StaleDeadlockVictim            ID = 62
	AbortedReadIntentsRestored     ID = 63
	TimeStandsStill                ID = 70
	NoClockOnRead                  ID = 71
	NoClockOnVote                  ID = 72
	NoClockOnCommit                ID = 73
	UncertainIntentIgnored         ID = 74
	NoUncertainty                  ID = 75
	RestartAfterRead               ID = 76
	NoCommitWait                   ID = ID(safety.CommitWait)
	CommitWaitDelaysOnlyReply      ID = 78
	NoLeaseWait                    ID = 79
	NoRollbackRecord               ID = 80
	SecondariesFirst               ID = ID(safety.PrimaryFirst)
	SecondaryExpiresAlone          ID = 82
	DecideWithoutLock              ID = 83
	ReadTakesNoLock                ID = 84
	LocksNotValidated              ID = 85
	PhantomsNotValidated           ID = 86
	NewHolderNotCompared           ID = 87
	PreparedWounded                ID = 88
	WoundForgotten                 ID = 89
	FormerOwnerAcks                ID = 90
	RemovalIgnoresDecisions        ID = 91
	RemovedCoordinatorIsSilent     ID = 92
	LateTimestampAccepted          ID = 93
	LostTimestampLeaks             ID = 94
	PreparedNotForced              ID = ID(safety.ForcedPrepare)
	DecisionNotForced              ID = ID(safety.ForcedDecision)
	CommittedNotForced             ID = ID(safety.ForcedCommit)
	MissingVoteIsYes               ID = ID(safety.AllVotes)
	CommitEndsWithoutAcks          ID = ID(safety.AllAcks)
	InDoubtCommitsAlone            ID = ID(safety.WaitBeforeCommit)
	NoIntents                      ID = ID(safety.HeldLocks)
)

// descriptions holds the bug of each mutant, and the rule of protocol.md that it violates.
var descriptions = [...]string{
	ReadIgnoresIntents:        "reads ignore intents (R2)",
	CommitTSBeforeVotes:       "commit_ts is allocated before the votes (C2)",
	CommitSentBeforeSync:      "COMMIT is sent before it is durable (C2)",
	InDoubtAbortsAlone:        "a blocked in-doubt participant aborts unilaterally (D5)",
	NoConflictCheck:           "no write conflict check (P2.3)",
	NoConflictCheckAfterWait:  "conflicts are checked only before a wait (P2.3)",
	IntentsNotRestored:        "recovery serves reads before restoring intents (D2)",
	RefusalNotSynced:          "ABORTED is not synced before a peer is answered (D4)",
	AbortForgotten:            "aborts are not remembered (C5, P5, P2)",
	OracleReusesTimestamps:    "the oracle reuses timestamps after a restart (O1)",
	NoReadIntents:             "no read intents (P2.5, P4)",
	NoSpanValidation:          "scanned spans are not validated (P2.5)",
	TornRecordAccepted:        "a torn record is accepted (W1)",
	CorruptionTruncated:       "mid-log corruption is truncated like a torn tail (W2)",
	UnknownReportedAsAborted:  "UNKNOWN is reported as ABORTED (U1)",
	CommitAppliedTwice:        "a duplicate COMMIT is applied again (C3)",
	PendingReportedAsAbort:    "PENDING is reported as ABORT (D3)",
	ReadOnlyParticipantLeaves: "a read-only participant leaves the protocol early (P4)",
	AckBeforeSync:             "ACK is sent before COMMITTED is durable (C3)",
	NoLockCheckAfterWait:      "PREPARE does not recheck its locks after a wait (P2.2)",
	CheckpointOmitsFinished:   "checkpoints omit finished transactions (W5)",
	OutboxHoldsOwnStepOnly:    "only the appending step's messages wait for the sync (W4)",
	LostLockIgnored:           "a lost lock is not detected (L5)",
	OnePhaseTSFromCoordinator: "the coordinator allocates commit_ts for a one-phase commit (C6)",
	VoteBeforeSync:            "a Raft vote is sent before it is synced (Q1)",
	VoteTwice:                 "a replica votes twice in a term (Q1)",
	VoteIgnoresLog:            "a candidate with a stale log is elected (Q1)",
	CommitPriorTerm:           "an entry of an earlier term is committed by counting replicas (Q2)",
	ServeBeforeNoOp:           "a leader serves before its no-op entry is committed (Q5)",
	ReadWithoutQuorum:         "a read is served without confirmation by a quorum (Q6)",
	DeposedLeaderKeepsState:   "a deposed leader keeps uncommitted state (Q5)",
	KeepConflictingEntry:      "a follower keeps a conflicting entry (Q3)",
	TwoMemberConfChange:       "a membership change alters two replicas at once (Q11)",
	AnchorAbortNotLogged:      "the anchor range reports abort without an ABORTED entry (Q8)",
	LateDecideAccepted:        "a late DECIDE is accepted (Q8)",
	SnapshotOmitsTxns:         "a snapshot omits the transaction table (Q10)",
	EntryNotForced:            "a Raft entry is acknowledged before it is synced (Q2)",
	CommitWithoutQuorum:       "a leader commits an entry without a quorum (Q2)",
	PrevLogTermIgnored:        "a follower ignores the term of the preceding entry (Q3)",

	PrecommitBeforeVotes: "PRECOMMIT is sent before the last vote (H2)",
	TerminationSkipsPrecommit: "the backup coordinator commits without " +
		"precommitting its peers (H4)",
	RecoveredParticipantTerminates: "a recovered participant takes part in termination (H5)",
	TerminationChangesTS:           "the backup coordinator commits at a different commit_ts (H4)",
	PreparingNotLogged:             "PREPARE is sent without a PREPARING record (C11)",
	RefusalNotLogged:               "a no vote is not logged (C12)",
	AbortNotLogged:                 "the decision to abort is not logged (C13)",
	AbortAckedUnlogged:             "a prepared participant does not log an ABORT (C14)",
	AbortEndsWithoutAcks:           "END is appended before ABORT is acknowledged (C14)",
	RecoveryIgnoresPreparing:       "recovery ignores PREPARING without a decision (C15)",
	SagaProgressNotAtomic:          "a saga step updates saga/NAME in a separate transaction",
	CompensationRepeated:           "a compensation with an unknown outcome runs twice",
	ServiceOffsetNotAtomic:         "a service commits its consumer offset in a separate transaction",
	ChangesPassUndecided:           "CHANGES reads past an undecided transaction",
	CheckpointOmitsUnsynced:        "a checkpoint omits a decision that is not yet synced (W5)",
	HeuristicToldToPeer:            "a heuristic decision is reported to a peer (D7)",
	StaleDeadlockVictim:            "a deadlock victim is aborted after its wait has ended (L3)",
	AbortedReadIntentsRestored: "recovery restores the read intents of " +
		"an aborted transaction (D2)",

	TimeStandsStill:           "timestamps do not advance true time (K1)",
	NoClockOnRead:             "READ and SCAN carry no clock (K4)",
	NoClockOnVote:             "VOTE carries no clock (K4)",
	NoClockOnCommit:           "COMMIT carries no clock (K4)",
	UncertainIntentIgnored:    "a read ignores intents in its uncertainty interval (K5)",
	NoUncertainty:             "reads have no uncertainty interval (K5)",
	RestartAfterRead:          "a transaction restarts after a read has returned (K6)",
	NoCommitWait:              "no commit wait (K7)",
	CommitWaitDelaysOnlyReply: "commit wait delays only the reply (K7)",
	NoLeaseWait:               "a new leader does not wait for the old lease (Q15)",
	NoRollbackRecord:          "a primary without the prewrite logs no ABORTED (E3)",
	SecondariesFirst:          "the secondaries commit before the primary (E1)",
	SecondaryExpiresAlone:     "a secondary rolls back its expired lock alone (E3)",
	DecideWithoutLock:         "DECIDE succeeds without the primary's lock (E1)",

	ReadTakesNoLock:      "a read under two-phase locking takes no lock (L11)",
	LocksNotValidated:    "a transaction without writes commits without validation (L13)",
	PhantomsNotValidated: "a locking scan is not validated at COMMIT (L12)",
	NewHolderNotCompared: "ages are not compared when a key gets a new holder (L16)",
	PreparedWounded:      "a prepared transaction is wounded (L15)",
	WoundForgotten:       "a wound during COMMIT is forgotten before a PREPARE waits (L15)",

	FormerOwnerAcks:            "a former owner acknowledges COMMIT (X4)",
	RemovalIgnoresDecisions:    "a node is removed with an unacknowledged decision (N4)",
	RemovedCoordinatorIsSilent: "an inquiry to a removed coordinator gets no answer (N5)",
	LateTimestampAccepted:      "any TS is taken as the reply to GET_TS (O3)",
	LostTimestampLeaks:         "a start_ts whose reply was lost stays registered (O3)",

	PreparedNotForced:     "PREPARED is not synced (P2.7)",
	DecisionNotForced:     "COMMIT is not synced (C2)",
	CommittedNotForced:    "COMMITTED is not synced (C3)",
	MissingVoteIsYes:      "a vote that does not arrive counts as yes (C1)",
	CommitEndsWithoutAcks: "END is appended before COMMIT is acknowledged (C4)",
	InDoubtCommitsAlone:   "a blocked in-doubt participant commits unilaterally (D5)",
	NoIntents:             "a prepared transaction has no intents (P2.7)",
}

// Last is the highest mutant number. The lowest is 1.
const Last = ID(len(descriptions) - 1)

// All returns the mutants in order. Each area of the protocol has its own block of numbers, so
// there are gaps.
func All() (list []ID) {
	for m, text := range descriptions {
		if text != "" {
			list = append(list, ID(m))
		}
	}
	return list
}

// Description returns a description of the bug, with the rule that it violates.
func (m ID) Description() string { return descriptions[m] }

func (m ID) String() string { return "M" + strconv.Itoa(int(m)) }

// active is the active mutant, or 0.
var active ID

// Active reports whether m is the active mutant.
func Active(m ID) bool { return Enabled && active == m }

// ActiveRule returns the rule that the active mutant lacks, if SET without offers it.
func ActiveRule() safety.Rule {
	if r := safety.Rule(active); r.Describe() != nil {
		return r
	}
	return safety.Nothing
}

// Activate activates m in every cluster of the process, until restore is called. No cluster may be
// running during either call.
func Activate(m ID) (restore func()) {
	if !Enabled {
		panic("mutants can be activated only with -tags mutants")
	}
	previous := active
	active = m
	return func() { active = previous }
}
