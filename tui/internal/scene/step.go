package scene

import (
	"cmp"
	"fmt"
	"time"

	"conclave/engine"
	"conclave/repl/diagram"
	"conclave/repl/result"
	"conclave/tui/internal/focus"
	"conclave/util/text/phrase"
)

// Isolated is the Node.State of a node that a network partition separates from other nodes.
const Isolated = "cut off"

// SideName names a side of a network partition, given its index in Network.Cuts.
func SideName(i int) string {
	if i > 'Z'-'A' {
		return fmt.Sprint("side ", i+1)
	}
	return fmt.Sprintf("side %c", 'A'+i)
}

// StaleLeader is the Copy.Role of a leader whose term is lower than its group's.
const StaleLeader = "stale leader"

// ReadIndexRound is the Message.RPC of a heartbeat that confirms a leader before a read.
const ReadIndexRound = "Heartbeat for ReadIndex"

// Values of Message.Fate.
const (
	Arrived = "arrived"
	Lost    = "lost"
	Refused = "refused" // its receiver was down
)

// Step describes the latest step that ran a statement, and the position in the script.
type Step struct {
	Number, Count int    // as in "step 12 of 30"
	Next          string // the statement that the next step starts with, or ""
	IsRunning     bool   // Next has started, and is being run event by event

	Focus focus.Focus // its keys are formatted like those of the cards
	// From is the sequence number of the last action's first trace event, or Start if it had none.
	From   uint64
	Owners map[uint64]string // by transaction: its session and attempt, such as "alice retry"
	// TxnNames has each transaction's name in a schedule, or else its ID, such as "T4".
	TxnNames map[uint64]string

	Results []Result // the latest results, oldest first
	Omitted int      // results of this step that Results lacks
	// Waiting lists the sessions that cannot go on, usually because they wait for a lock.
	Waiting []string

	// Tables holds the results that need more than a line. They take the picture's place, unless
	// the cards and arrows can show every one of their Marks.
	Tables []*result.Result
	Marks  []Mark

	Diagrams []*diagram.Diagram // one for each of Focus.Txns that has events in the trace
	// IsRequested means that a statement or the user has asked for the picture, which may therefore
	// take rows from the cards.
	IsRequested bool

	Trace []TraceEvent // the tail of the trace
	// Start is the sequence number of the step's first trace event, the same for all its actions.
	Start uint64
	// IsDefault means that no transaction is in focus, or that its settings are unknown. The
	// scene's protocol and isolation level are then those that a new transaction would get.
	IsDefault     bool
	ShortProtocol string // the scene's protocol, abbreviated
	MissingRule   string // the rule that SET without leaves out, or ""

	Timers []Timer // those that count down on the cards, earliest deadline first

	Schedule Schedule // of the PLAY that is shown

	Subject uint64          // the transaction whose phase the cards show, or 0
	Cards   map[string]Card // by node

	WaitGraph *WaitGraph // or nil
	Names     []WaitNode // Names[i] names the transaction of Diagrams[i]

	// Diagram shows the transaction of Facts.Account, which need not be in focus. It may be nil.
	Diagram *diagram.Diagram
	// IsVictim means that the latest step has aborted that transaction to end or prevent a
	// deadlock.
	IsVictim bool
	// IsEnding means that the statement has run to its end, that an alarm summarizes the account,
	// and that no caption describes it. The sequence diagram then shows every step of the account.
	IsEnding bool

	// KeysInTexts has the keys within the scene's texts, such as a record's Detail, that the screen
	// may have to cut.
	KeysInTexts []string

	Facts Facts
}

// TxnName returns the display name of a transaction of the cards or the results (see package
// txnname).
func (s *Step) TxnName(txn uint64) string { return cmp.Or(s.TxnNames[txn], phrase.Txn(txn)) }

// NameOfID is TxnName for an ID such as "T4". It returns any other text unchanged.
func (s *Step) NameOfID(id string) string { return cmp.Or(s.TxnNames[focus.ParseTxn(id)], id) }

// Card is what a node's card shows in addition to its Node.
type Card struct {
	Phase      Phase
	WillVoteNo bool // VOTE NO has told the node to refuse its next commit request
	// NoVoteReason is the reason that VOTE NO has given, such as "sold out", or "".
	NoVoteReason string
	Checkpoint   uint64 // the last LSN that a checkpoint has dropped from the log, or 0
	// Reads tells, by key, which of several versions the transaction in focus has just read.
	Reads map[string]Read

	Unreachable string // in a network partition: "cannot reach n1, n2"
	// Reason says why the node has not finished the subject, in several wordings, longest first.
	Reason []string
	// Service labels a node that has only served the subject's requests: "read by" in "read by T4".
	Service string

	WaiterModes map[Waiter]string // Shared, Exclusive or SnapshotRead
}

// Waiter identifies a queued request. Its fields are formatted as in a Lock.
type Waiter struct{ Txn, Key string }

// Phase is a node's role and state in a transaction. It is zero if the node is not involved.
type Phase struct {
	Role  string
	State string // "PREPARED"; for OnDisk, the type of the last record
	Tone  diagram.Tone
}

// Values of Phase.Role.
const (
	Coordinator = "coordinator"
	Participant = "participant"
	Replica     = "replica"
	OnDisk      = "on disk:" // the node is down
)

// Read is the version of a key that the step has read.
type Read struct {
	Value   string
	Deleted bool
	TS      uint64 // the commit timestamp
}

// Timer is a running timer of a node. Its times are virtual.
type Timer struct {
	Node, Label       string // Label is short: "vote timeout"
	Txn               uint64 // 0 for an election timer
	Started, Deadline time.Duration
}

// TraceEvent is the part of an engine.TraceView by which playback notices that a fault has struck.
type TraceEvent struct {
	Seq  uint64
	Kind engine.TraceKind
}

// Result is a statement with its result, formatted for display.
type Result struct {
	Session, Txn, Statement string
	Answer, Detail          string
	Status                  Status
	Tone                    diagram.Tone
	IsNew                   bool // it belongs to the latest step
	IsTrivial               bool // Answer says only that it succeeded
	IsShownAbove            bool // Answer says only that its output is in the picture's place

	// Advice says what to do if the subject's outcome is unknown. It replaces a Detail that does
	// not fit.
	Advice string
	// Repair is the sentence of Detail that says how to end the faults, or that nothing does. It is
	// the last to be cut.
	Repair string
}

// Mark identifies a row of a card, or an arrow, that a result refers to.
type Mark struct {
	Kind       MarkKind
	Node, Name string // Name is a key, an LSN, or a message such as "m12"
}

// MarkKind is the kind of item that a Mark identifies.
type MarkKind uint8

// The kinds of mark.
const (
	MarkKey MarkKind = iota
	MarkLock
	MarkRecord
	MarkMessage
)

// Clock is a node's clock. The readings are 0 if timestamps come from a central oracle, and not
// from clocks.
type Clock struct {
	Shown            bool          // clocks matter in this run, so the card shows it
	Physical, Offset time.Duration // the reading, and its distance from true time
	// Logical is the reading that timestamps use. A message can push it past Physical.
	Logical time.Duration
	Jumped  time.Duration // equal to Logical if that is noticeably ahead of Physical; else 0
	Error   time.Duration // a known bound on Offset, as in Spanner's TrueTime, or 0
	Rate    int           // its speed, in percent of true time
	Changed bool          // it was just adjusted, or has just jumped
}
