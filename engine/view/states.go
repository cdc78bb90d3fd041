package view

// The constants in this file name the values of the string fields of the views. Scripts and JSON
// output compare these values, so they never change.

// Node states (Node.State, NodeSummary.State).
const (
	NodeUp         = "up"
	NodeDown       = "down"
	NodeRecovering = "recovering"
	NodeDraining   = "draining" // it is up, and REMOVE NODE has begun; only in Node.State
	NodeRemoved    = "removed"  // only in Node.State
)

// Disk faults (NodeSummary.Disk). A healthy disk is "".
const (
	DiskIsFull    = "full"
	DiskIsFailing = "failing"
)

// Raft roles (Replica.Role). RoleDown is a replica whose node is down.
const (
	RoleLeader    = "leader"
	RoleFollower  = "follower"
	RoleCandidate = "candidate"
	RoleLearner   = "learner"
	RoleDown      = "down"
)

// Transaction states (Txn.State, and the State method of engine.Txn).
const (
	TxnActive     = "active"
	TxnWaiting    = "waiting"
	TxnFailed     = "failed" // aborted, and not yet ended by its client or on every node
	TxnCommitting = "committing"
	TxnInDoubt    = "indoubt"
	TxnEnded      = "ended"
)

// Concurrency control modes (Txn.Mode).
const (
	ModeOptimistic  = "optimistic"
	ModePessimistic = "pessimistic"
	ModeLocking     = "locking"
)

// Transaction outcomes (Status.Outcome).
const (
	OutcomeCommitted = "committed"
	OutcomeAborted   = "aborted"
	OutcomePartial   = "partial" // committed on some participants only, so a retry is not safe
	OutcomeActive    = "active"
	OutcomeInDoubt   = "indoubt"
	OutcomeUnknown   = "unknown"
)

// Votes (Participant.Vote, and Trace.Status of MsgVote and of Raft's vote replies).
const (
	VoteYes  = "yes"
	VoteNo   = "no"
	VoteNone = "none"
)

// Kinds of lock (Lock.Mode).
const (
	LockExclusive  = "exclusive"
	LockShared     = "shared"
	LockIntent     = "intent"
	LockReadIntent = "read-intent"
)

// Reasons why a statement waits (Wait.Reason).
const (
	WaitLock       = "lock"    // another transaction holds a lock
	WaitInDoubt    = "indoubt" // an in-doubt transaction has an intent on the key
	WaitTTL        = "ttl"     // an undecided Percolator lock is younger than lock-ttl
	WaitStep       = "step"    // AUTO is off
	WaitBreakpoint = "break"   // the cluster is paused at a breakpoint
	WaitSync       = "sync"    // a sync of real files is running
	WaitRetry      = "retry"   // a saga with a deadline retries a step that has met an outage
)

// Phases of a coordinator (TxnRole.Phase, CommitProgress.Phase).
const (
	PhaseActive           = "active"
	PhaseVoting           = "voting"            // collecting votes
	PhaseValidating       = "validating"        // checking the locks of a read-only transaction
	PhaseOnePhase         = "one phase"         // awaiting the reply of the only participant
	PhaseNoProtocol       = "part by part"      // each participant commits independently
	PhasePrecommitting    = "precommitting"     // three-phase commit: collecting acknowledgements
	PhaseAwaitingAnchor   = "asking the anchor" // the anchor range is recording the decision
	PhaseLoggingPrepare   = "promising"         // PREPARE name: syncing the prepared record
	PhaseAwaitingDecision = "promised"          // PREPARE name: waiting for a client to decide
	PhaseLoggingAbort     = "aborting"          // syncing the decision to abort
	PhaseAwaitingOracle   = "asks oracle"       // waiting for commit_ts from the placed oracle
	PhaseCommitWait       = "commit wait"       // TrueTime: waiting for the commit timestamp to pass
	PhaseLoggingCommit    = "deciding"          // syncing the commit decision
	PhaseNotifying        = "telling"           // sending COMMIT to the participants
	PhaseQuerying         = "asking"            // finding out an outcome that the client never got

	// These occur only in basic two-phase commit.
	PhaseLoggingParticipants = "logging participants" // syncing PREPARING
	PhaseNotifyingAbort      = "sending abort"        // sending ABORT to the participants
)

// Phases of a participant (TxnRole.Phase).
const (
	PhasePrepared     = "prepared"
	PhaseWaiting      = "waits"
	PhaseHoldingLocks = "holds locks"
)

// Stages of the termination protocol of an in-doubt participant (InDoubt.Stage, TxnRole.Stage).
const (
	StageIdle              = "quiet" // no inquiry has been sent yet
	StageAskingCoordinator = "asking the coordinator"
	StageAskingPeers       = "asking the others"
	StagePending           = "pending"   // the coordinator has replied that it is undecided
	StageBlocked           = "blocked"   // no reachable node knows the outcome
	StageLeading           = "leading"   // three-phase commit: it is the backup coordinator
	StageFollowing         = "following" // three-phase commit: a peer is the backup coordinator
)

// Commit decisions (InDoubt.Verdict, and Trace.Status of a heuristic decision).
const (
	DecisionCommit    = "commit"
	DecisionAbort     = "abort"
	DecisionUndecided = "undecided"
	DecisionUnknown   = "unknown"
)

// Names of the counters that programs read (Stat.Name).
const (
	StatMessages     = "messages"
	StatRecords      = "records"
	StatSyncs        = "syncs"
	StatTxnTableSize = "remembered-transactions"
	StatCommits      = "commits"
	StatAborts       = "aborts"

	// These counters are listed only while their feature is in use.
	StatUncertaintyRestarts = "uncertainty-restarts"
	StatCommitWaits         = "commit-waits"
	StatLeaseReads          = "lease-reads"
)
