package screen

// level is the importance of a fact on the screen. Space goes to all facts of one level before it
// goes to any fact of the next.
type level int

// The levels, the most important first.
const (
	levelEssential  level = iota // the step cannot be understood without it
	levelSupporting              // it explains the essential facts
	levelReplaced                // it is the version that the subject has just overwritten
	levelHistory                 // it is older state of a node, which only its card shows
	levelBackground              // it is an earlier result, or another region shows it too
	levelOptional                // it only fills space that would be blank
	numLevels
)

// The levels of space that is granted before any fact, or after all.
const (
	levelMinimum   level = -3        // the text and the picture cannot be drawn in less
	levelReserved  level = -2        // the table keeps these rows beside any picture
	levelRequested level = -1        // the answer to a statement such as LOCKS or DIAGRAM
	levelPadding   level = numLevels // blank rows, so that the next statement moves less
)

// levelRows has, for each level, the rows in which a region shows all its facts of that level and
// of the more important levels. A level that adds no row may be left zero.
type levelRows [numLevels]int

// topic is a kind of fact. The table importance gives its level.
type topic int

// The topics. Within one level, a region that is short of rows prefers the earlier topic.
const (
	// The sequence diagram, from the most important topic to the least.
	topicInFlight       topic = iota // a message in flight
	topicFault                       // a crash, a restart, a partition or its end
	topicDecision                    // the commit point, or what decides an abort
	topicListedStep                  // one event for each listed step of the account
	topicLoss                        // a lost message that the account cites
	topicTakeover                    // a backup coordinator with its state, or a new leader
	topicOutcome                     // how a node learns the outcome, with its inquiry
	topicVoting                      // PREPARE, the votes, and PRECOMMIT
	topicLatestMessage               // the message that the key press has delivered
	topicPresumedAbort               // a recovery finds no decision
	topicTermination                 // a lost PREACK, or the poll of a backup coordinator
	topicAccountStep                 // one event for each step of an account not listed
	topicCrashRecord                 // the last record of a node that is down
	topicBlocked                     // the note "blocked"
	topicBlocking                    // the first unanswered inquiries, or a refused outcome
	topicCatchUp                     // the entries that a replica has missed
	topicCause                       // another event of the statement or of the account
	topicAck                         // an acknowledgement
	topicReplay                      // what a recovery has read
	topicMajority                    // a majority has the decision
	topicReplication                 // the AppendEntries that replicates the decision
	topicPreparedRecord              // the record that a participant forces before it votes
	topicDiagramRecord               // another log record, which a card shows too
	topicContext                     // an earlier statement, a read before a commit, an election
	topicFurtherInquiry              // another inquiry that finds no outcome
	topicOwnVote                     // the vote that the coordinator sends to itself
	topicRepeat                      // a retransmission
	topicSelfMessage                 // a node's message to itself
	topicRemark                      // a timestamp, or END

	// The text below the divider.
	topicLastResult // with the sessions that wait, and the start of a notice
	topicNewResult  // another result of the latest step
	topicEarlierResult

	// The table of the nodes.
	topicMarked         // an entry that a statement such as LOCKS has just listed
	topicPhase          // a role in the transaction in focus, with its buffered writes
	topicKey            // a key in focus: its intent, newest version, and the version read
	topicFollowerKey    // a follower's latest value of a key that the subject writes
	topicLock           // a lock that the transaction in focus holds or awaits
	topicDecisiveRecord // its record with the writes, or with the decision
	topicCheckpoint     // the checkpoint that a recovery has just loaded
	topicClock
	topicNodeFault     // the note on a partition, or on a disk fault
	topicFirstEntry    // the most important entry of a part
	topicOtherPhase    // a role in another transaction
	topicPhaseDetail   // what a role waits for
	topicChangedKey    // another key that has just changed, or has an intent
	topicMissedVersion // between the version that was read and the newest
	topicOtherKey
	topicOtherLock
	topicRecord  // another record of a transaction in focus
	topicReplica // a replica in focus, a candidate, or an elected leader
	topicNote    // a timer, a fault, or what a recovery has replayed
	topicReplacedVersion
	topicEmptyPart // a labelled blank row, which says that there are no locks, say
	topicOlderVersion
	topicNewRecord      // the last record, or an unsynced one
	topicLastWrite      // a record of the last transaction that has logged a write on the node
	topicWaiterSnapshot // the snapshot of a transaction that waits
	topicPassingDetail  // what a role waits for, while its commit plays
	topicCrashReason
	topicFollowerRecord   // a record in focus that the leader's card has too
	topicUnchangedColumns // of an SQL row
	topicRecordDetail     // the rest of a record in focus, such as its participants
	topicOtherReplica
	topicBulkKey // an older key of a node that has more keys than any card could show
	topicOlderRecord
	topicRedundant   // what another entry says too, or the schema of an SQL table
	topicRowHistory  // the versions of an SQL row before the previous one
	topicSagaHistory // the earlier states of a saga
	topicExtraWords  // such as "as coordinator"

	numTopics
)

// importance is the level of each topic.
var importance = [numTopics]level{
	topicInFlight:       levelEssential,
	topicFault:          levelEssential,
	topicDecision:       levelEssential,
	topicListedStep:     levelEssential,
	topicLoss:           levelEssential,
	topicTakeover:       levelEssential,
	topicOutcome:        levelEssential,
	topicVoting:         levelEssential,
	topicLatestMessage:  levelEssential,
	topicPresumedAbort:  levelEssential,
	topicTermination:    levelEssential,
	topicAccountStep:    levelEssential,
	topicCrashRecord:    levelSupporting,
	topicBlocked:        levelSupporting,
	topicBlocking:       levelSupporting,
	topicCatchUp:        levelSupporting,
	topicCause:          levelSupporting,
	topicAck:            levelSupporting,
	topicReplay:         levelSupporting,
	topicMajority:       levelSupporting,
	topicReplication:    levelSupporting,
	topicPreparedRecord: levelSupporting,
	topicDiagramRecord:  levelBackground,
	topicContext:        levelBackground,
	topicFurtherInquiry: levelBackground,
	topicOwnVote:        levelOptional,
	topicRepeat:         levelOptional,
	topicSelfMessage:    levelOptional,
	topicRemark:         levelOptional,

	topicLastResult:    levelEssential,
	topicNewResult:     levelSupporting,
	topicEarlierResult: levelBackground,

	topicMarked:           levelRequested,
	topicPhase:            levelEssential,
	topicKey:              levelEssential,
	topicFollowerKey:      levelEssential,
	topicLock:             levelEssential,
	topicDecisiveRecord:   levelEssential,
	topicCheckpoint:       levelEssential,
	topicClock:            levelEssential,
	topicNodeFault:        levelEssential,
	topicFirstEntry:       levelEssential,
	topicOtherPhase:       levelSupporting,
	topicPhaseDetail:      levelSupporting,
	topicChangedKey:       levelSupporting,
	topicMissedVersion:    levelSupporting,
	topicOtherKey:         levelSupporting,
	topicOtherLock:        levelSupporting,
	topicRecord:           levelSupporting,
	topicReplica:          levelSupporting,
	topicNote:             levelSupporting,
	topicReplacedVersion:  levelReplaced,
	topicEmptyPart:        levelHistory,
	topicOlderVersion:     levelHistory,
	topicNewRecord:        levelHistory,
	topicLastWrite:        levelBackground,
	topicWaiterSnapshot:   levelBackground,
	topicPassingDetail:    levelBackground,
	topicCrashReason:      levelBackground,
	topicFollowerRecord:   levelBackground,
	topicUnchangedColumns: levelBackground,
	topicRecordDetail:     levelBackground,
	topicOtherReplica:     levelBackground,
	topicBulkKey:          levelBackground,
	topicOlderRecord:      levelOptional,
	topicRedundant:        levelOptional,
	topicRowHistory:       levelPadding,
	topicSagaHistory:      levelPadding,
	topicExtraWords:       levelPadding,
}
