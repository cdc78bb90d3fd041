package fault

import (
	"fmt"
	"slices"
	"strings"

	"conclave/util/text/kvtext"
	"conclave/util/text/lazy"
	"conclave/util/text/phrase"
)

// maxLoggedStatements bounds what the log keeps of one transaction.
const maxLoggedStatements = 30

// Outcome is how a transaction has ended.
type Outcome string

// The outcomes.
const (
	Committed Outcome = "committed"
	Aborted   Outcome = "aborted"
	Unknown   Outcome = "unknown" // still open, or the back end does not know the outcome yet
	Prepared  Outcome = "prepared"
)

// Txn is the log of one transaction: its statements, so that a report can quote them, and what
// decides whether a fault hits it.
type Txn struct {
	ID        uint64
	Session   string
	Isolation string
	Database  string // set by a back end that has several

	injector     *Injector
	statements   []loggedStatement
	first        [1]loggedStatement // the initial storage of statements
	omitted      int                // statements beyond maxLoggedStatements
	changes      int                // statements that changed rows, unless ROLLBACK TO undid them
	savepoints   []savepoint
	omitsLock    bool // an omitted statement is a locking read
	hasWritten   bool // it has changed rows, even if a savepoint has undone that
	hasCall      bool
	hasDDL       bool
	isSpared     bool // see Injector.Spare
	writesInRead bool // only a statement with the effect Read can have made its changes
	endsInWrite  bool // its latest statement has changed rows, or may have
	outcome      Outcome

	matched     []*armed // the faults with MATCHING whose text one of its statements contains
	drawn       []*armed // the faults that have had their chance at one of its writes
	atCommit    *armed   // the fault that hits its commit, or nil
	triedCommit bool
	isListed    bool    // FAULTS lists it
	ambiguous   bool    // the client does not know the outcome
	failure     failure // its latest error
	// IsOfTerminal means that it is a transaction on keys, of `conclave connect`.
	IsOfTerminal bool
	// WantsRows says that the search for duplicates can use Statement.Written. It never changes.
	WantsRows bool

	start Moment
}

// failure classifies the errors of a transaction.
type failure uint8

const (
	noFailure failure = iota
	lastingFailure
	// transientFailure is one that the next attempt need not meet: a conflict or a deadlock, a lost connection, a
	// lack of resources, or a timeout.
	transientFailure
)

func failureOf(state string) failure {
	switch state[:min(len(state), 2)] {
	case "40", "08", "53", "55", "57":
		return transientFailure
	}
	return lastingFailure
}

type savepoint struct {
	name       string
	changes    int // Txn.changes when it was set
	statements int // len(Txn.statements) then
}

func (t *Txn) name() string { return phrase.Txn(t.ID) }

func (t *Txn) hasChanges() bool { return t.changes > 0 }

// SetStart says when the client began the transaction, if that was before Injector.Begin.
func (t *Txn) SetStart(start Moment) {
	t.injector.mu.Lock()
	defer t.injector.mu.Unlock()
	t.start = start
}

// Record is Log followed by AtStatement.
func (t *Txn) Record(st Statement) Kind {
	t.injector.mu.Lock()
	defer t.injector.mu.Unlock()
	t.log(st)
	return t.atStatement()
}

// Log logs a statement that has succeeded.
func (t *Txn) Log(st Statement) {
	t.injector.mu.Lock()
	defer t.injector.mu.Unlock()
	t.log(st)
}

func (t *Txn) log(st Statement) {
	in, s := t.injector, newLogged(st)
	isFirstWrite := s.isWrite && !t.hasWritten
	t.hasDDL, t.endsInWrite = t.hasDDL || st.Effect == DDL, s.isWrite || st.Effect == Call
	t.isSpared = t.isSpared || (in.spares != nil && in.spares(st.Text))
	t.hasCall = t.hasCall || st.Effect == Call
	if s.isWrite {
		t.changes++
		t.hasWritten = true
	}
	for _, f := range in.active() {
		if f.folded != "" && !slices.Contains(t.matched, f) && containsFold(st.Text, f.folded) {
			t.matched = append(t.matched, f)
			f.usage.hasMatched = true
		}
	}
	in.duplicates.observeStatement(st)
	t.list(s, isFirstWrite)
}

// LogFailure logs a statement that has failed with a SQLSTATE. It attracts no fault.
func (t *Txn) LogFailure(st Statement, state string) {
	t.injector.mu.Lock()
	defer t.injector.mu.Unlock()
	st.Effect = Control
	s := newLogged(st)
	s.failure = state
	t.failure = failureOf(state)
	t.list(s, false)
}

// NoteFailure records why the transaction is about to abort, if no statement of its log says so.
func (t *Txn) NoteFailure(state string) {
	t.injector.mu.Lock()
	defer t.injector.mu.Unlock()
	t.failure = failureOf(state)
}

// NoteDisconnect records that the connection has closed during the transaction. A client that has only read, or
// has got an error, may close it on purpose.
func (t *Txn) NoteDisconnect() {
	t.injector.mu.Lock()
	defer t.injector.mu.Unlock()
	if t.failure == noFailure && t.endsInWrite {
		t.failure = transientFailure
	}
}

// FailLatest notes that the statement that was logged last has failed after all.
func (t *Txn) FailLatest(state string) {
	t.injector.mu.Lock()
	defer t.injector.mu.Unlock()
	t.failure = failureOf(state)
	if n := len(t.statements); n > 0 && t.omitted == 0 {
		t.statements[n-1].failure = state
	}
}

// list keeps a statement for Listing. Beyond maxLoggedStatements, it keeps only the first write.
func (t *Txn) list(s loggedStatement, isFirstWrite bool) {
	switch {
	case s.Text == "":
	case len(t.statements) >= maxLoggedStatements && !isFirstWrite:
		t.omitted++
		t.omitsLock = t.omitsLock || (s.Effect == Read && isLockingRead(s.Text))
	default:
		if t.statements == nil {
			t.statements = t.first[:0]
		} else if len(t.statements) == 1 {
			t.statements = append(make([]loggedStatement, 0, 5), t.first[0])
			t.first[0] = loggedStatement{}
		}
		t.statements = append(t.statements, s)
	}
}

// AtStatement returns the fault that hits the latest statement. That must then fail with the
// fault's error, as if the database had raised it: ROLLBACK TO recovers.
func (t *Txn) AtStatement() Kind {
	t.injector.mu.Lock()
	defer t.injector.mu.Unlock()
	return t.atStatement()
}

func (t *Txn) atStatement() Kind {
	if !t.endsInWrite {
		return None
	}
	hit := t.injector.draw(t, false, false)
	if hit == nil {
		return None
	}
	t.injector.list(t, hit)
	return hit.kind
}

// isAimedAt reports whether the transaction satisfies the MATCHING of f, if that has one.
func (t *Txn) isAimedAt(f *armed) bool { return f.folded == "" || slices.Contains(t.matched, f) }

// isTarget reports whether f can hit the transaction, provided that it has changed rows.
func (t *Txn) isTarget(f *armed, atCommit bool) bool {
	if t.isSpared || (t.hasDDL && !t.injector.includesDDL) {
		return false
	}
	return f.kind.isAtCommit() == atCommit && t.isAimedAt(f) && !slices.Contains(t.drawn, f)
}

// NeedsWriteCheck reports whether no statement is known to have changed rows, and it matters to
// AtCommit, or else to AtStatement, whether one has. The back end should then ask its server, and
// call MarkWritten.
func (t *Txn) NeedsWriteCheck(atCommit bool) bool {
	t.injector.mu.Lock()
	defer t.injector.mu.Unlock()
	isTarget := func(f *armed) bool { return t.isTarget(f, atCommit) }
	return !t.hasChanges() &&
		(atCommit && t.start.isWatched() || slices.ContainsFunc(t.injector.active(), isTarget))
}

// MarkWritten notes that the transaction has changed rows although no statement has said so. Each
// statement that could have done it is taken for a write. That is true of plain queries, which can
// call a function through a view, only if there is no other.
func (t *Txn) MarkWritten() {
	t.injector.mu.Lock()
	defer t.injector.mu.Unlock()
	t.changes++
	t.hasWritten, t.endsInWrite = true, true
	mayWrite := func(s loggedStatement) bool {
		return s.Effect == Call || s.Effect == Insert || s.Effect == Write
	}
	t.writesInRead = !slices.ContainsFunc(t.statements, mayWrite)
	for i := range t.statements {
		s := &t.statements[i]
		if t.writesInRead && s.Effect == Read {
			s.Effect = Call
		}
		s.isWrite = mayWrite(*s)
	}
}

// HasLockingRead reports whether a statement has FOR UPDATE, FOR SHARE or a similar clause.
func (t *Txn) HasLockingRead() bool {
	t.injector.mu.Lock()
	defer t.injector.mu.Unlock()
	return t.omitsLock || slices.ContainsFunc(t.statements, func(s loggedStatement) bool {
		return s.failure == "" && isLockingRead(s.Text)
	})
}

var lockingClause = lazy.Regexp(`(?i)\bfor\s+(no\s+key\s+)?(update|share)\b`)

func isLockingRead(text string) bool {
	return containsFold(text, "for") && lockingClause().MatchString(text)
}

// HasSavepoints reports whether the transaction can recover from an error.
func (t *Txn) HasSavepoints() bool {
	t.injector.mu.Lock()
	defer t.injector.mu.Unlock()
	return len(t.savepoints) > 0
}

// Savepoint logs a SAVEPOINT that has succeeded.
func (t *Txn) Savepoint(name string) {
	t.injector.mu.Lock()
	defer t.injector.mu.Unlock()
	t.savepoints = append(t.savepoints, savepoint{name, t.changes, len(t.statements)})
	t.log(Statement{Text: "SAVEPOINT " + name, Effect: Control})
}

// Release logs a RELEASE that has succeeded.
func (t *Txn) Release(name string) {
	t.injector.mu.Lock()
	defer t.injector.mu.Unlock()
	if i := t.findSavepoint(name); i >= 0 {
		t.savepoints = t.savepoints[:i]
	}
	t.log(Statement{Text: "RELEASE " + name, Effect: Control})
}

// RollbackTo logs a ROLLBACK TO that has succeeded.
func (t *Txn) RollbackTo(name string) {
	t.injector.mu.Lock()
	defer t.injector.mu.Unlock()
	if i := t.findSavepoint(name); i >= 0 {
		t.savepoints, t.changes = t.savepoints[:i+1], t.savepoints[i].changes
		for j := t.savepoints[i].statements; j < len(t.statements); j++ {
			t.statements[j].isUndone = true
		}
	}
	t.log(Statement{Text: "ROLLBACK TO " + name, Effect: Control})
}

// findSavepoint returns the index of the latest savepoint with a name, or -1.
func (t *Txn) findSavepoint(name string) int {
	i := len(t.savepoints) - 1
	for i >= 0 && t.savepoints[i].name != name {
		i--
	}
	return i
}

// AtCommit returns the fault that hits the commit, which is about to begin. The back end then
// commits if there is none or if Kind.Commits says so, and otherwise rolls back. If the commit
// fails, the client gets the real error. canCrash says whether Crash may be chosen.
func (t *Txn) AtCommit(canCrash bool) Kind {
	in := t.injector
	in.mu.Lock()
	defer in.mu.Unlock()
	t.triedCommit, t.atCommit = true, in.draw(t, true, canCrash)
	if t.atCommit == nil {
		return None
	}
	if t.atCommit.kind == Crash { // FAULTS lists it while the commit is blocked
		in.list(t, t.atCommit)
	}
	return t.atCommit.kind
}

// Withdraw cancels the fault that AtCommit has returned, because the commit fails by itself.
func (t *Txn) Withdraw() {
	t.injector.mu.Lock()
	defer t.injector.mu.Unlock()
	t.atCommit = nil
}

// End logs how the transaction has ended. An Unknown outcome is left to Injector.Resolve.
func (t *Txn) End(o Outcome) {
	in := t.injector
	in.mu.Lock()
	defer in.mu.Unlock()
	t.outcome, t.ambiguous = o, o == Unknown
	// A fault that needs a commit has not fired if a real failure came first.
	if f := t.atCommit; f != nil && f.kind != Crash && (o == Committed || !f.kind.Commits()) {
		t.ambiguous = f.kind.hidesCommit()
		in.list(t, f)
	}
	if o == Unknown && len(in.undecided) < maxListed {
		in.undecided = append(in.undecided, t)
	}
	in.totals.count(o)
	in.duplicates.observe(t)
	for i := range t.statements {
		t.statements[i].shorten()
		t.statements[i].Written = nil
	}
	for _, f := range in.active() {
		if (t.hasWritten || t.hasCall) && t.isAimedAt(f) {
			f.usage.observe(t)
		}
	}
}

// firstWrite returns the first statement that changed rows.
func (t *Txn) firstWrite() string {
	for _, s := range t.statements {
		if s.isWrite {
			s.shorten() // a copy; the transaction may be open
			return s.String()
		}
	}
	return ""
}

// writes returns the logged statements that changed rows, unless ROLLBACK TO undid them.
func (t *Txn) writes() []loggedStatement {
	return slices.DeleteFunc(slices.Clone(t.statements), func(s loggedStatement) bool { return !s.isWrite || s.isUndone })
}

// excerpt returns the transaction's name with the start of a statement, for one line of a report.
func (t *Txn) excerpt(statement string) string {
	return t.name() + ": " + kvtext.Escape(Abbreviate(statement, 64))
}

// Listing returns the transaction's statements, indented under a heading.
func (t *Txn) Listing() string {
	t.injector.mu.Lock()
	defer t.injector.mu.Unlock()
	return t.listing()
}

func (t *Txn) listing() string {
	var b strings.Builder
	about := strings.TrimSuffix(t.Session+", "+t.Isolation, ", ")
	fmt.Fprintf(&b, "  %s (%s):\n", t.name(), kvtext.Escape(about))
	for _, s := range t.statements {
		s.shorten()
		b.WriteString("    " + kvtext.Escape(s.String()) + "\n")
		if s.failure != "" && t.IsOfTerminal {
			b.WriteString("      failed with " + s.failure + "\n")
		} else if s.failure != "" {
			b.WriteString("      failed with SQLSTATE " + s.failure + "\n")
		}
	}
	if t.omitted > 0 {
		b.WriteString("    and " + phrase.Count(t.omitted, "more statement") + "\n")
	}
	return b.String()
}
