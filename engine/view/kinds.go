package view

// The constants in this file name the values in messages, log records and the trace. Scripts and
// JSON output compare these values, so they never change.

// Kinds of message for reads and locks (Message.Kind, Trace.MessageType, Request.Request).
const (
	MsgRead       = "READ"
	MsgValue      = "VALUE"
	MsgScan       = "SCAN"
	MsgPairs      = "PAIRS"
	MsgLock       = "LOCK"
	MsgGranted    = "GRANTED"
	MsgWaiting    = "WAITING"
	MsgUnlock     = "UNLOCK"
	MsgRelease    = "RELEASE"
	MsgWrongRange = "WRONG_RANGE"

	MsgValidate      = "VALIDATE" // checks the locks of a transaction that wrote nothing
	MsgValidateReply = "VALIDATED"
)

// Kinds of message to and from a placed service.
const (
	MsgGetTimestamp = "GET_TS" // asks the oracle for a timestamp
	MsgTimestamp    = "TS"     // the reply to MsgGetTimestamp
	MsgLookup       = "LOOKUP" // asks the directory about a range
	MsgRoute        = "ROUTE"  // the reply to MsgLookup
)

// Kinds of message of the commit and termination protocols.
const (
	MsgPrepare       = "PREPARE"
	MsgVote          = "VOTE"
	MsgCommit        = "COMMIT"
	MsgAbort         = "ABORT"
	MsgAck           = "ACK"
	MsgOnePhase      = "ONEPHASE"
	MsgOnePhaseReply = "ENDED"
	MsgWithdraw      = "WITHDRAW" // cancels a one-phase request
	MsgInquire       = "INQUIRE"  // an in-doubt participant asks the coordinator
	MsgAskPeer       = "ASK"      // an in-doubt participant asks another participant
	MsgOutcome       = "OUTCOME"  // the reply to MsgInquire and MsgAskPeer
	MsgPrecommit     = "PRECOMMIT"
	MsgPrecommitAck  = "PREACK"
	MsgStateRequest  = "POLL"
	MsgStateReply    = "STATE"
	MsgDecide        = "DECIDE" // asks the anchor range to record the decision
	MsgDecideReply   = "DECIDED"
	MsgEnd           = "END"
)

// Kinds of message of deadlock detection and prevention.
const (
	MsgProbe         = "PROBE" // to the participant at which a transaction waits
	MsgDeadlockProbe = "CHASE" // to the coordinator of a lock holder
	MsgVictim        = "VICTIM"
	MsgWound         = "WOUND" // under wound-wait: an older transaction waits for the recipient
)

// Kinds of Raft message, under the names of the Raft paper.
const (
	MsgAppendEntries      = "APPEND"
	MsgHeartbeat          = "HEARTBEAT" // AppendEntries without entries
	MsgAppendEntriesReply = "APPENDED"
	MsgInstallSnapshot    = "SNAPSHOT"
	MsgPreVote            = "PREVOTE"
	MsgPreVoteReply       = "PREBALLOT"
	MsgRequestVote        = "ELECT"
	MsgRequestVoteReply   = "BALLOT"
	MsgTimeoutNow         = "TAKE_OVER"
)

// Types of log record (Record.Type, NodeRecord.Record, Trace.RecordType).
const (
	RecordStart        = "START"
	RecordPreparing    = "PREPARING" // basic two-phase commit: the coordinator lists the participants
	RecordPrepared     = "PREPARED"
	RecordPrecommitted = "PRECOMMITTED"
	RecordCommit       = "COMMIT" // the coordinator's decision
	RecordCommitted    = "COMMITTED"
	RecordAbort        = "ABORT" // basic two-phase commit: the coordinator's decision
	RecordAborted      = "ABORTED"
	RecordEnd          = "END"
	RecordPreparedTxn  = "PROMISED" // the coordinator's record of PREPARE name
	RecordSplit        = "SPLIT"
	RecordTerm         = "TERM"
	RecordNoOp         = "EMPTY"
	RecordDamaged      = "DAMAGED" // torn or corrupt
)

// Kinds of reply to a client (Trace.ReplyType).
const (
	ReplyOK         = "ok"
	ReplyValue      = "value"
	ReplyCommitted  = "committed"
	ReplyRolledBack = "rolled back"
	ReplyAborted    = "aborted"
	ReplyUnknown    = "unknown"
	ReplyError      = "error"
)

// Values of Trace.Status in messages and log records. Votes are VoteYes and VoteNo.
const (
	StatusCommitted    = "committed"
	StatusAborted      = "aborted"
	StatusPending      = "pending"
	StatusPrepared     = "prepared"
	StatusPrecommitted = "precommitted"
	StatusUnknown      = "unknown"
	StatusInDoubt      = "in doubt"  // MsgWaiting: the holder is in doubt
	StatusRefused      = "refused"   // MsgValue, MsgPairs: the read was rejected
	StatusNoValue      = "none"      // MsgValue: the key has no value
	StatusOnePhase     = "one phase" // RecordCommitted: of a one-phase commit
)

// Purposes of a timestamp allocation (Trace.Status).
const (
	TimestampStart    = "start_ts"
	TimestampSnapshot = "snapshot"
	TimestampCommit   = "commit_ts"
)

// What follows a read of an uncertain version (Trace.Status).
const (
	UncertainRestart = "restart" // the statement repeats at a new snapshot
	UncertainAbort   = "abort"   // an earlier read has returned, so the transaction aborts
)

// Steps of a checkpoint, in order (Trace.Status).
const (
	CheckpointWritten      = "written aside" // to a temporary file
	CheckpointSynced       = "synced"
	CheckpointRenamed      = "renamed, it counts"
	CheckpointLogTruncated = "the log before it is dropped"
)

// Reasons why a participant or a Raft voter rejects a request (Trace.Reason).
const (
	ReasonWriteConflict  = "newer version"
	ReasonReadConflict   = "undecided write of what was read"
	ReasonLockLost       = "lock lost"
	ReasonDiskFull       = "disk full"
	ReasonAbortedByPeer  = "a peer asked"
	ReasonBelowWatermark = "below the mark"
	ReasonWithdrawn      = "withdrawn"
	ReasonStaleTerm      = "that term has begun"
	ReasonStaleLog       = "older log"
	ReasonHasLeader      = "it has a leader"
	ReasonAlreadyVoted   = "it has voted"
)

// Reasons why a Raft leader steps down (Trace.Reason).
const (
	ReasonNewerTerm   = "newer term"
	ReasonOtherLeader = "another leader of its term"
	ReasonNoQuorum    = "no quorum"
	ReasonRemoved     = "removed from the group"
)

// Further reasons why a statement or a transaction fails (Trace.Reason).
const (
	ReasonNodeDown            = "refused"
	ReasonTimeout             = "no answer"
	ReasonDeadlock            = "deadlock"
	ReasonCoordinatorLost     = "coordinator lost"
	ReasonOutcomeUnknown      = "outcome unknown"
	ReasonRolledBack          = "rolled back"
	ReasonLocked              = "locked"
	ReasonLockTimeout         = "lock-timeout"
	ReasonUncertain           = "uncertain"
	ReasonLockExpired         = "lock expired"
	ReasonNoTimestamp         = "no timestamp"
	ReasonVotedNo             = "on request" // of the statement VOTE
	ReasonSnapshotTooOld      = "versions cut"
	ReasonNotInteger          = "not a whole number"
	ReasonConditionFailed     = "condition failed"
	ReasonNoSavepoint         = "no such savepoint"
	ReasonRangeSplit          = "range split"
	ReasonTooManyParticipants = "too many participants"
	ReasonHeuristicAbort      = "heuristic abort"
)

// Trace events other than crash points, the named protocol steps at which a node can be crashed
// (Trace.Event). Trace.EventKind has the same information, typed.
const (
	EventReply     = "answer"
	EventLost      = "lost"
	EventTimeout   = "timeout"
	EventDeadlock  = "deadlock"
	EventCrash     = "crash"
	EventRecover   = "recover"
	EventPartition = "partition"
	EventHeal      = "heal"
	EventDrop      = "drop"
	EventDelay     = "delay"
	EventCorrupt   = "corrupt"
	EventDisk      = "disk"
	EventElected   = "elected"
	EventStepDown  = "steps down"
)

// The crash points that programs refer to (Trace.Event, ArmedCrashPoint.Point, Breakpoint.Point).
// HELP POINTS lists all crash points.
const (
	PointPrepareSend        = "prepare.send"
	PointPrepareSent        = "prepare.sent"
	PointDecisionAppended   = "decision.appended"
	PointClientTold         = "client.told"
	PointPrecommitSend      = "precommit.send"
	PointPrecommitSent      = "precommit.sent"
	PointPrecommitsIn       = "precommits.in"
	PointTerminationStarted = "termination.started"
	PointTerminationDecided = "termination.decided"
	PointEntryCommitted     = "entry.committed"
	PointReadConfirmed      = "read.confirmed"
	PointMoveSwitched       = "move.switched"
)
