package scene

import (
	"time"

	"conclave/engine/protocol/nodename"
	"conclave/engine/view"
	"conclave/repl/diagram"
	"conclave/repl/load"
	"conclave/repl/session/traffic"
	"conclave/util/draw/timeline"
)

// Scene is the state of the cluster, the sessions and the script at one instant.
type Scene struct {
	// Names has the names of the nodes, and so orders those that have no card too.
	Names nodename.Table

	Protocol  string        // "two-phase commit"
	Isolation string        // the isolation level of Txn, or else the default one: "snapshot"
	Seed      uint64        // of the simulation's random source
	Now       time.Duration // virtual time
	Mode      Mode
	Speed     float64 // playback speed; 1 is normal
	Notice    string  // a one-line status message, such as where a file was saved

	Nodes    []Node
	Groups   []Group            // Raft groups of the replicated ranges
	Raft     *Raft              // the Raft view, if it is shown
	Saga     *Saga              // the saga view, if it is shown
	Timeline *timeline.Timeline // the timeline view, if it is shown
	Traffic  *traffic.Report    // the view of the network clients' requests, if it is shown
	WaitFor  []WaitEdge         // the edges of Step.WaitGraph, the wait-for graph
	// Step describes the latest step: the transactions and keys that it is about, and its results.
	Step     Step
	Network  Network
	Sessions []Session
	Events   []Event // the tail of the trace, newest last
	Earlier  int     // number of trace events before Events[0]
	Script   Script
	Caption  []string // the script's narration: the lines of its latest SAY statements
	Waits    bool     // the script waits for a key at a PAUSE statement

	OffScript bool   // the user has intervened in a script, such as with a statement of their own
	Offered   string // the name of a script that the next step starts, or ""

	Txn     uint64           // the transaction that the screen follows, or 0
	Diagram *diagram.Diagram // its space-time diagram, or nil
	NewFrom uint64           // sequence number of the last step's first trace event

	Load *load.Report // of the workload that a LOAD statement runs or has just run, or nil

	// Alarms describe what is in doubt, blocked, damaged or failed, most severe first.
	Alarms []Alarm
	// QuestionAlarms has those of Alarms that stay on the screen while a question has no answer.
	QuestionAlarms []Alarm
}

// Mode is the playback mode.
type Mode uint8

// The modes.
const (
	Paused       Mode = iota // each step needs a key press
	Playing                  // steps run automatically
	Held                     // the cluster is stopped at a breakpoint
	Ended                    // the script has finished
	ScriptFailed             // the script has failed
	Free                     // there is no script; statements come from the command line
	Searching                // an EXPLORE is running
)

// Node is the content of a node's card.
type Node struct {
	Name   string
	Range  string // "keys before j", "keys j to r"; for several ranges, the first and a count
	State  string // "up", "down", "recovering", or "cut off" (in a network partition)
	Tone   diagram.Tone
	Reason string // explains the state: "crashed at decision.logged", "cannot reach n1, n2"
	// Armed lists the crash points at which the node will crash.
	Armed []string
	// Services lists "oracle" (of timestamps) and "directory" (of ranges) if they are placed on the
	// node.
	Services    []string
	StaleRoutes int   // number of stale entries in its cache of the directory
	Draining    bool  // REMOVE NODE has begun
	Clock       Clock // the node's own, which may be skewed

	Roles       []Role
	RolesHidden int   // the number of roles that Roles omits; likewise for keys and locks
	Keys        []Key // keys with intents or locks first, then the most recently written
	KeysHidden  int
	Locks       []Lock
	LocksHidden int
	Log         []Record // the tail of the log, newest last
	LogBefore   int      // number of records before Log[0]

	// Story has one sentence for each thing that a crash lost or recovery replayed.
	Story   []string
	Changed bool // the last step changed something on the card

	// A narrow card has one of these in the place of Range.
	Span  string // a shorter form of Range: "keys < j"
	Items string // the single keys that the statement CLUSTER SITES has placed on the node: "A, B"
}

// Role is a node's role in a transaction, such as "T4 coordinator: votes 1/2" or "T4 participant:
// PREPARED, in doubt 40ms". Detail is shown after Phase if there is space.
type Role struct {
	Txn     uint64
	Part    string // the role itself: "coordinator" or "participant"
	Phase   string // "votes 1/2", "PREPARED", "waits for T3"
	Detail  string // "in doubt 40ms", "asks n3", "blocked"
	InDoubt bool
	Unsent  string // writes buffered at the coordinator: "bob=3"
	Tone    diagram.Tone
	Changed bool

	// Stage is the end of Detail if InDoubt. It says how the node seeks the outcome: "asks n3".
	Stage    string
	IsLock   bool // the protocol is Percolator, and Phase names the locks that the node has
	IsVoting bool // Phase is the coordinator's count of votes
}

// Key is a key with its MVCC versions, newest first, and its intent.
type Key struct {
	Name     string
	Versions []Version
	Older    int // number of omitted versions
	Intent   *Intent
	Changed  bool
}

// Version is a committed version. Value is formatted and truncated for display.
type Version struct {
	Value   string
	Deleted bool
	TS      uint64 // the commit timestamp
}

// Intent is a prepared write or, if Read is set, a prepared transaction's lock on a key that it has
// only read.
type Intent struct {
	Txn     uint64
	Value   string
	Deleted bool
	Read    bool
	InDoubt bool
	TxnName string // what people call Txn; "" stands for its ID
}

// Lock is a lock with its holder and waiters.
type Lock struct {
	Key    string
	Holder uint64
	Mode   string // "exclusive", "intent", "read-intent"
	// Waiters has the IDs of the queued transactions, such as "T6". The last item may be "3 more".
	Waiters []string
	Changed bool
}

// Record is a log record.
type Record struct {
	LSN     uint64
	Type    string // "PREPARED"
	Txn     uint64
	Detail  string // "@7", "bob=3"
	Synced  bool
	Lost    bool // was not synced when the node, which is still down, crashed
	Changed bool

	Unforced bool // the node goes on without waiting for it to be synced

	TxnName   string            // what people call Txn; "" stands for its ID
	Writes    view.List[string] // the writes with which Detail begins: "bob=3"
	NumWrites int               // number of its writes, including those that Detail omits
	// IsUnapplied means that the recorded outcome came after an operator's contrary heuristic
	// decision.
	IsUnapplied bool
}

// Network holds the messages, partitions and link faults.
type Network struct {
	Messages []Message // in flight
	Hidden   int       // the number of messages in flight that Messages omits
	Cuts     []Cut     // the sides of the partition, if there is one
	Faults   []string  // "n2 to n3: delayed by 20ms"
	Last     []Message // those that the last step delivered or lost
}

// Message is a message in flight or, in Network.Last, one that the last step delivered or lost.
type Message struct {
	ID       uint64
	From, To string
	Words    string        // the label: "PREPARE T4", "YES T4", or "T4?" to ask for T4's outcome
	Range    string        // the range of its sender or receiver
	RPC      string        // the name and arguments of a Raft message; otherwise ""
	Sent, At time.Duration // send time and arrival time
	Fate     string        // "arrived", "lost", "refused" (by a node that is down), or "" in flight
	Tone     diagram.Tone
	Changed  bool

	Kind      string // a Msg constant of package view
	Arguments string // the part of RPC after the name
	// Request has those arguments as data, if RPC names an entry.
	Request view.RaftRequest
	// Labels has alternatives for an arrow on which Words does not fit, longest first.
	Labels view.List[string]
	// IsRejection means that it rejects an entry or denies a vote. It is set only in Raft.Finished.
	IsRejection bool
}

// Cut is one side of a network partition.
type Cut struct{ Nodes []string }

// Session is a row of the sessions panel.
type Session struct {
	Name      string
	Saga      bool   // the row is a saga: Statement holds its steps and Answer its state
	Current   bool   // a statement that names no session runs in this one
	Txn       string // the open transaction or else that of Statement, such as "T4"; may be empty
	Open      bool   // Txn is open, or the saga has not ended
	Statement string // the last statement
	Answer    string // "ok", "committed @7", "outcome unknown", "waits: T4 is in doubt on n1"
	More      string // detail of Answer: "in two phases, 8 messages", "n2 is down"
	Tone      diagram.Tone
	Changed   bool
	// Ago is its rank by recency: 0 for the most recently active session, 1 for the next.
	// Inspection statements do not count.
	Ago int
}

// Event is a trace event.
type Event struct {
	Seq    uint64
	Time   time.Duration
	Node   string
	Words  string // "PREPARE T4 to n2", "decision.logged"
	Txn    uint64
	Tone   diagram.Tone
	IsStep bool // it happened in the last step

	NamesTxn bool // Words has the name of Txn
}

// Script is the visible part of the script, and its progress.
type Script struct {
	Name  string
	Lines []Line
	Next  int // index in Lines of the next line; len(Lines) at the end
	Done  int // number of statements that have run
	All   int // number of statements
}

// Line is a source line of the script. SAY lines and comments are included.
type Line struct {
	Number  int
	Text    string
	Answers []Answer
	State   LineState
}

// LineState is the execution state of a line.
type LineState uint8

// The states of a line.
const (
	ToCome LineState = iota // it has not run yet
	Running
	Ran
	Wrong // the script failed at this line
)

// Answer is the result of one statement of a line.
type Answer struct {
	Session string // set if it is not the current session
	Words   string
	Tone    diagram.Tone
}

// Alarm is a sentence on a problem or an outcome. The screen shows the first one above the results.
type Alarm struct {
	Words string // "T4 is in doubt on n1 and n2: coordinator n3 is down"
	Tone  diagram.Tone
	// LinearWords replaces Words in linear text. It is "" unless Words draws a time axis or a cycle.
	LinearWords string
	// AccountOf is the transaction whose summary ends Words, or 0. The summary is the first
	// sentence with which the statement WHY explains a transaction.
	AccountOf uint64
}
