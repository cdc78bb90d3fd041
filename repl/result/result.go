package result

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/protocol/nodename"
	"conclave/engine/protocol/repair"
	"conclave/engine/tooling"
	"conclave/engine/view"
	"conclave/explain/txnname"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/lang/warning"
	"conclave/repl/load"
	"conclave/repl/schedule"
	"conclave/repl/sheet"
	"conclave/sql/exec"
	"conclave/sql/importer"
	"conclave/util/text/linear"
)

// Result is the result of one statement. A statement that has to wait produces two: one with status
// Waiting, and later one with Resumed set.
//
// The fields up to Time are the keys of --json, in order. A field that does not apply has its zero
// value and is omitted. All text is raw: keys, values, file names and messages can contain any
// byte, so printers must apply lang.Escape or JSON escaping.
type Result struct {
	File string // as printed: "x.kv", "-", "-e1"
	Line int

	Session   string
	Txn       string // "T4", or ""
	Statement string // canonical text without the prefix; "" for SYNTAX, but never omitted
	Status    Status
	Resumed   bool

	HasValue bool // a statement that returns a value, such as GET, has succeeded
	Value    Optional

	Pairs []Pair // nil is omitted; empty is printed as []

	Outcome string // "committed", "rolledback"; for STATUS also "aborted", "active", ...
	// HeuristicOutcomes has, for STATUS, the outcomes that RESOLVE has given to some participants.
	HeuristicOutcomes []string
	CommitTS          uint64 // 0 if there is none
	HasPhases         bool
	Phases            int // 0 to 3
	Participants      []Participant
	WaitsFor          *WaitsFor
	Node              string             // ADD NODE: the new node
	Rows              *Table             // the rows of an inspection statement or SELECT
	Total             *Table             // LOAD: one row of totals over Rows
	Text              string             // HELP, DIAGRAM, WHY
	Account           *Account           // WHY: the parts of Text that tell what happened to a transaction; may be nil
	TwoPhase          *schedule.Verdict  // SCHEDULE: whether two-phase locking can produce it
	GivenLocks        []schedule.Verdict // SCHEDULE: the verdicts on its own locks, if it has any
	Anomalies         []Anomaly          // nil is omitted; empty is printed as []
	Together          []Combination      // EXPLORE TOGETHER; nil is omitted, and empty is printed as []
	Imported          *sheet.Table       // IMPORT
	ImportedInto      *importer.File     // IMPORT INTO
	Error             *Error
	Warnings          []Warning
	Time              time.Duration // virtual time since the cluster started
	// Real means that it ran on an external store. Time is then real time, and --json omits it.
	Real bool

	// The remaining fields are not part of --json.

	Stmt    lang.Stmt         // the parsed statement; lang.Invalid for SYNTAX
	Names   nodename.Table    // of the nodes, which Stmt has as numbers
	By      By                // set if AFTER or a service ran it; EXPECT then ignores it
	Begun   *Begun            // BEGIN
	HasAuto bool              // an autocommit statement succeeded
	Auto    engine.CommitInfo // the commit of its transaction
	Subject string            // the transaction that STATUS, DIAGRAM or WHY describes, such as "T4"
	Became  *exec.Became      // the key operations that a SQL statement was translated to; else nil
	Cost    Cost              // the cost of a commit, including autocommit; zero if unknown
	// Told is the summary: the sentences that say what the statement did. The first is printed next
	// to the status, and the rest below.
	Told  []string
	Notes []string // side notes, such as "new session alice"

	// Suggestion is a line that Notes propose, and that Tab types unless there is a fix. It may be "".
	Suggestion string
	// Restarts has what the nodes of a RECOVER have found in their logs. It is no part of the supported API.
	Restarts []tooling.Restart

	Precedence *schedule.Graph // SCHEDULE
	Load       *load.Report    // lets a caller redraw the chart at another size

	// Mentions holds the sentences of Told and Notes that mention transactions.
	Mentions txnname.Mentions
	// Pieces holds the parts of Text if any is a table or a picture, for screen readers. See PiecesOf.
	Pieces linear.Pieces
	// ScreenOnly holds the sentences of Told that linear text omits, because they are noise to a listener.
	ScreenOnly []string
}

// Plain reports whether the statement succeeded, and neither inspects the cluster nor reads or
// writes data.
func (r *Result) Plain() bool {
	return r.Status == OK && !lang.RowOf(r.Stmt).Does.Has(trait.Inspects|trait.Transactional)
}

// Combination is what one run of a script can return and leave behind, in the words of EXPLORE's report.
type Combination struct {
	Results []Pair // the session and text of a statement, and its result
	Final   []Pair // a key, and its last value
}

// Account says why a transaction ended as it did, or why it is stuck.
type Account struct {
	Summary string   // one sentence
	Steps   []string // in order, without their numbers
	Rule    string   // the rule of the protocol that applied; may be ""
}

// Status says whether a statement succeeded, failed or is waiting.
type Status string

// The statuses.
const (
	OK      Status = "ok"
	Failed  Status = "error"
	Waiting Status = "waiting"
)

// Optional is a value, or no value if Null is set.
type Optional struct {
	Null bool
	S    string
}

// Warning says that a statement has probably not done what its user meant. It has a Code, a Message
// and, like an Error, a Fix.
type Warning = warning.Warning

// Pair is a key and its value.
type Pair = engine.Pair

// Participant is one participant's vote on a COMMIT.
type Participant = engine.Participant

// WaitsFor describes what a statement is waiting for. Unknown parts are zero and are omitted.
type WaitsFor = engine.Wait

// Anomaly is an anomaly found by CHECK.
type Anomaly struct {
	Name  string
	Txns  []string
	Cycle []string // "T1 -rw x-> T2"
	Words []string // the edges of Cycle as sentences

	CommonName   string // "stale read", "causal reverse" or "lost update" if Cycle does not show it, or ""
	TextbookName string // the one name that a textbook gives it; if it is "", Name alone determines that

	// LinearCycle is Cycle without arrows, as in "T1 to T2, rw x".
	LinearCycle []string

	// Source is the anomaly as the engine has found it, with the edges that Cycle and Words describe.
	Source engine.Anomaly
}

// WordEdges sets a.LinearCycle, with the given names for transactions.
func WordEdges(a *Anomaly, name func(txn uint64) string) {
	a.LinearCycle = nil
	for _, edge := range a.Source.Edges {
		a.LinearCycle = append(a.LinearCycle, linear.Edge(name(edge.From), name(edge.To), edge.Label))
	}
	for _, fact := range a.Source.FactEdges {
		a.LinearCycle = append(a.LinearCycle, linear.Edge(name(a.Source.Txns[0]), fact.Target, fact.Label))
	}
}

// Begun describes the transaction that a BEGIN started.
type Begun struct {
	StartTS uint64 // the timestamp allocated by BEGIN
	AsOf    uint64 // the timestamp of AS OF, or 0
	Node    string // its coordinator
}

// Cost is the number of messages and log records that a commit took.
type Cost struct{ Messages, Records int64 }

// Error is a statement's error: one of lang.Codes, and a message.
type Error struct {
	Code    string
	Message string
	// Advice is the suffix of Message that says what to do, which a printer can put on its own
	// line. It may be "".
	Advice string
	// Fix is a whole line that corrects the mistake if it is entered next, or "".
	Fix string

	Key   string // the key that an engine error concerns
	Other uint64 // the conflicting transaction
	// Policy is, for DEADLOCK, the policy that has aborted the transaction.
	Policy engine.DeadlockPolicy

	// the SQLSTATE: in the postgres dialect, and for an unsupported feature
	State                             string
	Constraint, Table, Column, Detail string // what a violated constraint concerns

	// Diagnosis has the faults and repairs with which Advice begins, or is nil. It is no part of the
	// supported API.
	Diagnosis *repair.Diagnosis `json:"-"`
	// Mentions holds the sentences of Message that mention transactions.
	Mentions txnname.Mentions
}

// DiagnosisOf returns the diagnosis of a statement's error or of the engine's. It is zero if there is none.
func DiagnosisOf(err error) repair.Diagnosis {
	if e, ok := errors.AsType[*Error](err); ok && e.Diagnosis != nil {
		return *e.Diagnosis
	}
	return view.DiagnosisOf(err)
}

// Error returns the code and the message.
func (e *Error) Error() string { return e.Code + ": " + e.Message }

// Label names the error in a word or two, for people. The policies that prevent deadlocks have the code
// DEADLOCK too, although there was none.
func (e *Error) Label() string {
	switch e.Policy {
	case engine.WaitDie:
		return "dies"
	case engine.WoundWait:
		return "wounded"
	}
	return strings.ToLower(strings.ReplaceAll(e.Code, "_", " "))
}

// Advise appends advice to the message, and returns e.
func (e *Error) Advise(format string, args ...any) *Error {
	advice := e.Mentions.Sprintf(format, args...)
	e.Message += " " + advice
	if DiagnosisOf(e).Text() != "" {
		advice = e.Advice + " " + advice
	}
	e.Advice = advice
	return e
}

// By identifies what ran a statement in the background.
type By string

// The sources of background statements.
const (
	ByAfter   By = "after"
	ByService By = "when"
)

// Torn reports, for a COMMIT that failed or the ROLLBACK that stopped it, whether some of its writes
// committed anyway. That is possible only with SET protocol none.
func (r *Result) Torn() bool {
	commit := view.Commit{Phases: r.Phases, Participants: r.Participants}
	return commit.WrittenOn() != nil
}

// Selected returns the first n rows of a SELECT on one line, as in "bob 10, zoe 5", or "" for any
// other result.
func (r *Result) Selected(n int) string {
	if r.Became == nil || r.Rows == nil {
		return ""
	}
	rows := make([]string, min(n, len(r.Rows.Rows)))
	for i := range rows {
		rows[i] = strings.Join(r.Rows.Values(i), " ")
	}
	return cmp.Or(strings.Join(rows, ", "), "EMPTY")
}

// SubstitutionNote is the note on a statement that asks for READ UNCOMMITTED.
const SubstitutionNote = "READ UNCOMMITTED runs as READ COMMITTED: no level here shows uncommitted data"

// HasSubstitution reports whether a result has the SubstitutionNote.
func (r *Result) HasSubstitution() bool { return slices.Contains(r.Notes, SubstitutionNote) }
