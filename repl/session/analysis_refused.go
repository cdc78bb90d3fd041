package session

import (
	"cmp"
	"slices"
	"strings"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/lang/play"
	"conclave/repl/lang/trait"
	sqlparse "conclave/sql/parse"
)

// A typed run has mistakes, such as a COMMIT without a BEGIN. Such a statement has had no effect, and would
// have none in any other order, so EXPLORE leaves it out. It keeps every statement that is not known to be of
// that kind, such as one that has failed on data, a lock or a fault.

// withoutRefused returns a script of SAVE with empty lines in place of such statements, and those statements.
func withoutRefused(src string) (_ string, refused []lang.Statement) {
	stmts, _ := lang.ParseFile("", []byte(src))
	lines := strings.Split(src, "\n")
	run := typedRun{current: mainSession, mayBeOpen: map[string]bool{}, mayWait: map[string]bool{}}
	run.findSchemaChanges(stmts)
	for i, st := range stmts {
		if code := recordedError(stmts[i+1:]); code != "" && run.alwaysRefuses(st, code) {
			clear(lines[st.Pos.Line-1 : stmts[i+1].Pos.Line])
			refused = append(refused, st)
			continue
		}
		run.add(st)
	}
	return strings.Join(lines, "\n"), refused
}

// recordedError returns the error code that SAVE has written after a statement, or "". rest follows the statement.
func recordedError(rest []lang.Statement) string {
	if len(rest) == 0 || !rest[0].Arrow {
		return ""
	}
	code, _ := rest[0].Node.(lang.Expect).Alternatives[0].(lang.ExpectError)
	return string(code)
}

// typedRun is what the text of a run says about all of its orders, up to some statement.
type typedRun struct {
	current    string
	isPostgres bool
	// By session:
	mayBeOpen map[string]bool // it may have a transaction
	mayWait   map[string]bool // it may have a statement that a ROLLBACK can cancel

	// schemaChangers has the sessions that change the schema after a session other than main has begun.
	schemaChangers []string
}

func (r *typedRun) findSchemaChanges(stmts []lang.Statement) {
	current, isConcurrent := mainSession, false
	for _, st := range stmts {
		if use, is := st.Node.(lang.Use); is {
			current = use.Session
		}
		name := cmp.Or(st.Session, current)
		_, isScheduled := st.Node.(lang.After)
		if isScheduled {
			name = "" // it runs beside every session
		}
		isConcurrent = isConcurrent || name != mainSession
		if tree := lang.TreeOf(lang.Unscheduled(st.Node)); isConcurrent && tree != nil && sqlparse.ChangesSchema(tree.Kind) {
			r.schemaChangers = append(r.schemaChangers, name)
		}
	}
}

// add follows a statement that stays in the run.
func (r *typedRun) add(outer lang.Statement) {
	for _, st := range lang.Walk("", []lang.Statement{outer}, nil) {
		name := cmp.Or(st.Session, r.current)
		r.mayWait[name] = r.mayWait[name] || lang.RowOf(st.Node).Does.Has(trait.Steps)
		// PLAY begins a transaction with its first step.
		_, isPlayed := outer.Node.(play.Stmt)
		r.mayBeOpen[name] = lang.BoundaryOf(st.Node).IsOpenAfter(r.mayBeOpen[name] || isPlayed)
	}
	switch st := outer.Node.(type) {
	case lang.Use:
		r.current = st.Session
	case lang.Set:
		r.isPostgres = r.isPostgres || (st.Name == "dialect" && st.Word == "postgres")
	}
}

// alwaysRefuses reports whether st, which has failed with code, fails without an effect in every order.
func (r *typedRun) alwaysRefuses(st lang.Statement, code string) bool {
	name := cmp.Or(st.Session, r.current)
	switch st.Node.(type) {
	case lang.Set, lang.Invariant: // a violated invariant is set all the same
		return code != errcode.Invariant
	case lang.Rollback:
		return code == errcode.NoTxn && !r.mayBeOpen[name] && !r.mayWait[name]
	}
	if r.isPostgres && r.mayBeOpen[name] && isSQLOrData(st.Node) { // its error fails the transaction
		return false
	}
	does := lang.RowOf(st.Node).Does
	switch code {
	case errcode.Syntax, errcode.Unsupported, errcode.NoSuchNode, errcode.NoSuchPoint, errcode.NoSuchParticipant:
		return true
	case errcode.Limit:
		return does.Has(trait.Configures) || lang.CheckLimits(st.Node) != ""
	case errcode.NoTxn:
		return does.Has(trait.Transactional|trait.ClosesTxn) && !r.mayBeOpen[name]
	case errcode.NoSuchTable, errcode.NoSuchColumn:
		return !slices.ContainsFunc(r.schemaChangers, func(other string) bool { return other != name })
	}
	return false
}
