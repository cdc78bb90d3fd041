package lang

import (
	"math"
	"strconv"
	"time"

	"conclave/engine/protocol/nodename"
	"conclave/repl/lang/saveformat"
)

// Each statement is a struct with one field per argument. Field tags guide the parser (grammar.go):
// from and to give a number's range, else gives its default, and is names the kind of an argument,
// such as a live node. HasX records whether the optional X was given.

// Pos is a position in a script. Line and column start at 1; the column counts characters.
type Pos struct{ Line, Col int }

// Statement is a parsed statement with its position and session.
type Statement struct {
	Pos      Pos
	Session  string // the session prefix in effect; "" means the current session
	Arrow    bool   // an EXPECT that was written as `=>` after the previous statement
	IsSaved  bool   // the statement is in a script that SAVE wrote
	IsHidden bool   // LESSON runs the statement without showing it
	// IsOfLesson means that the statement belongs to a lesson or an exercise, wherever it runs.
	IsOfLesson bool
	// Format is the format of saved runs whose rules the statement follows. It is 0 if its script names none.
	Format saveformat.Number

	Node   Stmt
	Remark string // the message of the warning about a probable typing mistake, or ""
	// Txn, if not 0, is the ID in a statement such as COMMIT T1. It must be that of the session's open
	// transaction.
	Txn TxnID
	// BareName, if not nil, is an argument such as r1 or T1 that the user may not have meant as data.
	BareName *BareName
	// Spelling is what the parser has noticed about how the statement was written.
	Spelling Spelling

	// canonical caches the canonical text. The parser sets it when the source is already canonical,
	// as most lines of a long script are. To change Node, build a new Statement.
	canonical string
	// names has the names of the nodes for which the statement was parsed, and hasChosenName says
	// whether its text had one of them.
	names         nodename.Table
	hasChosenName bool
}

// KeepText caches the canonical text, for callers that run the statement many times.
func (s *Statement) KeepText() { s.canonical = s.Canonical() }

// Canonical returns the statement's canonical text without the session prefix, or "" if the
// statement did not parse. The text of a SAY may contain raw bidi marks, so pass the result through
// Escape before printing it; Escape changes nothing else in it.
func (s Statement) Canonical() string {
	if s.canonical != "" {
		return s.canonical
	}
	return CanonicalFor(s.Node, s.names)
}

// Stmt is a syntax tree node: a value of a type listed in the statement table (table_*.go), an
// Invalid, or nil. Its fields hold the arguments, as described in grammar.go.
type Stmt any

// Num is an integer literal. The parser accepts any integer: LIMIT 0, STEP -1 and values that
// overflow int64 fail with LIMIT when the statement runs.
type Num struct {
	V    int64  // clamped to the range of int64 if Over
	Over bool   // the literal overflows int64
	Text string // the source text; "" for a Num built by N
}

// N returns a Num for a statement built in code.
func N(v int64) Num { return Num{V: v} }

// In reports whether lo <= n <= hi. It is false if n overflowed.
func (n Num) In(lo, hi int64) bool { return !n.Over && lo <= n.V && n.V <= hi }

// String returns the number as it was typed, if it was parsed.
func (n Num) String() string {
	if n.Text != "" {
		return n.Text
	}
	return strconv.FormatInt(n.V, 10)
}

// Dur is a duration literal. As with Num, negative and overflowing values parse, and fail when the
// statement runs.
type Dur struct {
	D    time.Duration // clamped to the range of int64 if Over
	Over bool
	Text string // the source text; "" for a Dur built by D
}

// D returns a Dur for a statement built in code.
func D(d time.Duration) Dur { return Dur{D: d} }

// In reports whether lo <= d <= hi. It is false if d overflowed.
func (d Dur) In(lo, hi time.Duration) bool { return !d.Over && lo <= d.D && d.D <= hi }

// String returns the duration as it was typed, if it was parsed.
func (d Dur) String() string {
	if d.Text != "" {
		return d.Text
	}
	return d.D.String()
}

// NodeID is a node number: 1 for n1. n0 and huge numbers (saturated) parse, and fail with
// NO_SUCH_NODE when the statement runs.
type NodeID int

// Name returns the name of the node in a cluster with the given names.
func (n NodeID) Name(names nodename.Table) string { return names.Name(int(n)) }

// String returns the default name of the node, such as "n2", which every cluster accepts. Show
// users the result of Name instead.
func (n NodeID) String() string { return n.Name("") }

// TxnID is a transaction number: 4 for T4. It saturates on overflow.
type TxnID uint64

// String returns the name of the transaction, such as "T4".
func (t TxnID) String() string { return "T" + strconv.FormatUint(uint64(t), 10) }

// MsgID is a message number as shown by MESSAGES: 12 for m12. It saturates on overflow.
type MsgID uint64

// String returns the name of the message, such as "m12".
func (m MsgID) String() string { return "m" + strconv.FormatUint(uint64(m), 10) }

const maxNode = NodeID(math.MaxInt)

// Isolation is an isolation level as spelled in BEGIN, SET and SHOW; "" if unspecified.
type Isolation string

// The isolation levels.
const (
	ReadCommitted Isolation = "read committed"
	Snapshot      Isolation = "snapshot"
	Serializable  Isolation = "serializable"
)

// Mode is the concurrency control mode of a transaction; "" if unspecified.
type Mode string

// The modes.
const (
	Optimistic      Mode = "optimistic"
	Pessimistic     Mode = "pessimistic"
	TwoPhaseLocking Mode = "locking"
)

// NilOr is a value, or NIL for "no value".
type NilOr struct {
	Nil   bool
	Value string
}

// Span selects keys: all of them (the zero value), [From, To), or those with a prefix.
type Span struct {
	HasFrom, HasTo, IsPrefix bool
	From, To, Prefix         string
}

// Invalid replaces a statement that did not parse, so that the statements of a line keep their
// order and a following EXPECT ERROR SYNTAX can match it. ParseFile never returns one.
type Invalid struct{ Err *Error }

// Data and transactions.
type (
	// BeginOption identifies an option of BEGIN in Begin.Order.
	BeginOption int

	// Begin is BEGIN with its options. Order lists them in source order; it may be empty in a
	// statement built in code. For RETRY READ WRITE, Order has BeginReadOnly and ReadOnly is false.
	Begin struct {
		Mode          Mode
		ReadOnly      bool
		HasNode       bool
		Node          NodeID
		HasAsOf       bool
		AsOf          Num
		Isolation     Isolation
		IsolationWord bool // the keyword ISOLATION preceded the level
		Order         []BeginOption
		Priority      string // "high", "normal" or "low"; "" if unspecified
		Retry         bool   // the defaults and the age are those of the last aborted transaction
	}
	// Get is GET key.
	Get struct {
		Key string
		Locking
	}
	Put    struct{ Key, Value string } // PUT key value
	Delete struct{ Key string }        // DELETE key, DEL key
	// Scan is SCAN [from [to]] [LIMIT n] and SCAN PREFIX p [LIMIT n].
	Scan struct {
		Span
		HasLimit bool
		Limit    Num `from:"1"`
		Locking
	}
	// CPut is CPUT key expected new.
	CPut struct {
		Key           string
		Expected, New NilOr
	}
	// Incr is INCR key [by]. By defaults to 1.
	Incr struct {
		Key   string
		HasBy bool
		By    Num `else:"1"`
	}
	// Lock is LOCK key [SHARED] [NOWAIT].
	Lock struct {
		Key            string
		Shared, NoWait bool
	}
	// Commit is COMMIT, and Rollback is ROLLBACK or ABORT. Chain begins the next transaction.
	Commit   struct{ Chain bool }
	Rollback struct{ Chain bool }
	// Use is USE session [ON node], and `session:` alone.
	Use struct {
		Session string
		HasNode bool
		Node    NodeID `is:"live"`
	}
	Await struct{ Session string } // AWAIT session
)

// BEGIN's options.
const (
	BeginMode BeginOption = iota
	BeginReadOnly
	BeginOn
	BeginAsOf
	BeginIsolation
	BeginPriority
	beginRetry
)

// Nodes, disks and network.
type (
	// Kill is KILL node|COORDINATOR [AT point [n]]. Point is "" for an immediate crash. A known
	// crash point is normalized to lower case; any other is kept verbatim and fails with
	// NO_SUCH_POINT.
	Kill struct {
		Coordinator bool
		Node        NodeID `is:"live"` // unless Coordinator
		Point       string
		HasN        bool
		N           Num    `from:"1" else:"1"` // defaults to 1
		Others      string // the nodes after the first, as in "n2 n3"; see Nodes
		All         bool   // every node that is up
	}
	KillClear struct{} // KILL CLEAR
	// Recover is RECOVER node | ALL.
	Recover struct {
		All    bool
		Node   NodeID `is:"dead"`
		Others string // as in Kill
	}
	// Partition is PARTITION. It has at least one group; no group is empty and no node appears
	// twice.
	Partition struct{ Groups [][]NodeID }
	Heal      struct{} // HEAL
	// Drop is DROP from to [n] or DROP message.
	Drop struct{ Hit }
	// Dup is DUP from to [n] or DUP message.
	Dup     struct{ Hit }
	Deliver struct{ Message MsgID } // DELIVER message
	// Delay is DELAY from to duration.
	Delay struct {
		From, To NodeID
		By       Dur
	}
	// Latency is LATENCY min [max]. Max defaults to Min.
	Latency struct {
		Min    Dur
		HasMax bool
		Max    Dur `else:"Min"`
	}
	// Vote is VOTE node NO [reason] | YES.
	Vote struct {
		Node   NodeID
		No     bool
		Reason string // "" if none is given
	}
	// Disk is DISK node FULL | FAIL | OK.
	Disk struct {
		Node  NodeID
		State DiskState
	}
	// Corrupt is CORRUPT node lsn.
	Corrupt struct {
		Node NodeID
		LSN  Num `from:"0"`
	}
	// Checkpoint is CHECKPOINT [node].
	Checkpoint struct {
		HasNode bool
		Node    NodeID
	}
	// Resolve is RESOLVE txn COMMIT|ABORT ON node.
	Resolve struct {
		Txn    TxnID
		Commit bool
		Node   NodeID `is:"live"`
	}
)

// Hit selects the messages of DROP and DUP: one message by number, or the next N from From to To.
type Hit struct {
	IsMessage bool
	Message   MsgID
	From, To  NodeID
	HasN      bool
	N         Num `from:"1" else:"1"` // defaults to 1
}

// DiskState is what DISK sets.
type DiskState string

// The disk states.
const (
	DiskFull DiskState = "full"
	DiskFail DiskState = "fail"
	DiskOK   DiskState = "ok"
)

// Time.
type (
	Auto struct{ On bool } // AUTO ON | OFF
	// Step is STEP [n], where N defaults to 1, or STEP node [timer txn | ELECTION range].
	Step struct {
		HasN    bool
		N       Num `from:"1" else:"1"`
		HasNode bool
		Node    NodeID
		Timer   string // the timer's setting name, in lower case, or ""
		Txn     TxnID
		Range   string // the range after ELECTION, or ""
	}
	// Run is RUN [duration].
	Run struct {
		HasFor bool
		For    Dur
	}
	Advance struct{ By Dur } // ADVANCE duration
	// Break is BREAK [node] point. Point is normalized as in Kill.
	Break struct {
		HasNode bool
		Node    NodeID
		Point   string
	}
	StepTimer  struct{} // STEP TIMER
	StepPoint  struct{} // STEP POINT
	BreakClear struct{} // BREAK CLEAR
	Spread     struct{} // SPREAD
	// Back is BACK [n|COMMIT]. N defaults to 1.
	Back struct {
		Commit bool
		HasN   bool
		N      Num `from:"1" else:"1"`
	}
)

// Savepoints. The Savepoint field records whether the optional keyword was present.
type (
	Savepoint struct{ Name string } // SAVEPOINT name
	// RollbackTo is ROLLBACK TO [SAVEPOINT] name.
	RollbackTo struct {
		Savepoint bool
		Name      string
	}
	// Release is RELEASE [SAVEPOINT] name.
	Release struct {
		Savepoint bool
		Name      string
	}
)

// Prepared transactions.
type (
	Prepare          struct{ Name string } // PREPARE name
	CommitPrepared   struct{ Name string } // COMMIT PREPARED name
	RollbackPrepared struct{ Name string } // ROLLBACK PREPARED name
	Prepared         struct{}              // PREPARED
)
