package console

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/operation"
	"conclave/engine/protocol/nodename"
	"conclave/internal/server/database"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/repl/session/remote"
	"conclave/sql/advisory"
	"conclave/sql/schema"
)

// parseForTerminal parses a line. A statement that no terminal may run becomes an error, so that, as after a syntax
// error, none of the line runs.
func parseForTerminal(request *remote.Request, names nodename.Table) (stmts []lang.Statement) {
	line := strings.TrimSuffix(strings.ReplaceAll(string(request.Line), "\n", " "), "\r")
	if request.IsTyped {
		stmts, _ = lang.ParseLineFor(line, 1, names)
	} else {
		var parser lang.Parser
		parser.SetNames(names)
		stmts, _ = parser.Line(nil, line, 1)
		stmts, _ = parser.End(stmts)
	}
	for i := range stmts {
		if node, isNode := resolveNode(stmts[i].Node); isNode {
			stmts[i] = lang.Statement{Pos: stmts[i].Pos, Session: stmts[i].Session, Node: node}
			stmts[i].SetNames(names)
		}
		if refusal := refusalOf(stmts[i]); refusal != "" {
			stmts[i] = refuse(stmts[i], refusal)
		}
	}
	return stmts
}

// refuse returns the statement that fails with a message in place of st.
func refuse(st lang.Statement, message string) lang.Statement {
	bare := lang.Statement{Node: st.Node}
	bare.SetNames(st.Names())
	text := lang.InOneLine([]lang.Statement{bare})
	err := &lang.Error{Pos: st.Pos, Code: errcode.Unsupported, Message: message, Text: text}
	return lang.Statement{Pos: st.Pos, Node: lang.Invalid{Err: err}}
}

// The alternatives that refusals name.
const (
	useOtherTerminal = "A terminal is one session: for another, run conclave connect in another window."
	useLocalPrompt   = "Use the local prompt, which conclave opens without arguments."
	useScript        = "Run the script on a cluster of its own, with conclave FILE."
	useLocalLesson   = "Lessons and exercises need a cluster of their own: see conclave lesson and conclave exercise."
)

// alternatives says, by keyword, what to use instead of a statement that a terminal refuses.
var alternatives = map[string]string{
	"USE": useOtherTerminal, "AWAIT": useOtherTerminal,
	"EXPECT": useScript, "SAY": useScript, "PAUSE": useScript, "ASK": useScript,
	"LESSON": useLocalLesson, "EXERCISE": useLocalLesson, "SCORE": useLocalLesson,
	"BACK":      "Other terminals have seen the past. ROLLBACK undoes a transaction that is still open.",
	"CLUSTER":   "Give conclave serve flags such as --nodes and --replicas.",
	"SPREAD":    "Other terminals have seen the past. SPLIT and MOVE put keys on different nodes.",
	"DASHBOARD": "Start the server with conclave serve --dash.",
	"SOURCE":    "To run a file's statements, use conclave connect < FILE.",
	"BACKUP":    "Without a name, it writes to the server's folder of --backups.",
	"DIAGRAM":   "Without a file, it prints here.",
	"TIMELINE":  "Without a file, it prints here.",
}

// refusalOf returns why no terminal may run st, and what to use instead. It returns "" if some user may run st.
func refusalOf(st lang.Statement) string {
	if st.Session != "" {
		return "a session prefix is not available in conclave connect. " + useOtherTerminal
	}
	row := lang.RowOf(st.Node)
	switch st.Node.(type) {
	case lang.Begin, lang.Commit, lang.Rollback, lang.Lock, lang.Savepoint, lang.RollbackTo, lang.Release,
		lang.SetTransaction, lang.Reset, lang.Quit, lang.Tables, lang.Invalid:
		return ""
	case lang.Expect:
		return "an expectation is not available in conclave connect. " + useScript
	}
	if row.Group == lang.GroupSQL {
		return "SQL is not available in conclave connect. Send it with psql or a driver, to the same server."
	}
	if _, err := needsAdmin(st.Node, st.Names()); err == nil {
		return ""
	}
	subject, alternative := row.Word, alternatives[row.Word]
	switch st.Node.(type) {
	case lang.After:
		subject, alternative = "AFTER with this statement", "Type the statement itself when its time has come."
	case lang.Diagram, lang.Timeline, lang.Backup:
		subject += " with a file's name"
	case lang.CommitPrepared, lang.RollbackPrepared:
		subject += " PREPARED"
	}
	if alternative == "" {
		alternative = useLocalPrompt
	}
	return subject + " is not available in conclave connect. " + alternative
}

// denial returns why the terminal's user may not run a statement that refusalOf allows, or "".
func (t *terminal) denial(st lang.Stmt) string {
	if t.host.IsAdmin() {
		return ""
	}
	s := t.session
	locksReads := t.openTxn() != 0 && s.sessions.Tooling().TxnOptionsOf(s.name).Locking
	ops := writesAndLocks(st, locksReads)
	_, isReset := st.(lang.Reset)
	affectsOthers, _ := needsAdmin(st, "")
	var reason string
	switch {
	case len(ops) > 0 && !t.host.AllowsKeyWrites():
		reason = "only admin may write or lock keys, unless the server has --allow-key-writes."
	case slices.ContainsFunc(ops, s.touchesSQL):
		reason = "only admin may write or lock the keys of tables and indexes; other users need SQL."
	case len(ops) == 0 && (affectsOthers || isReset):
		reason = lang.Keyword(st) + " affects other users."
	default:
		return ""
	}
	if strings.EqualFold(t.wantedName, "admin") {
		reason += " --as admin only names the terminal."
	}
	return "permission denied: " + reason + " " + t.host.AdviseAdminLogin()
}

// WritesOnlyFreeKeys implements database.Session.
func (s *connSession) WritesOnlyFreeKeys(st database.Statement) bool {
	ops := writesAndLocks(st.(statement).Stmt, false)
	return len(ops) > 0 && !slices.ContainsFunc(ops, s.touchesSQL)
}

// writesAndLocks returns the operations of st that write or lock keys. With locksReads, every read locks.
func writesAndLocks(st lang.Stmt, locksReads bool) []engine.Op {
	return slices.DeleteFunc(session.OpsOf(st), func(op engine.Op) bool {
		isLocking := op.Locks() || (locksReads && !op.Kind.OnSavepoint())
		return !isLocking && !operation.Of(op.Kind).Writes()
	})
}

// touchesSQL reports whether an operation covers a key of a table, an index, a sequence or an advisory lock.
// The package comment of schema shows those keys.
func (c *console) touchesSQL(op engine.Op) bool {
	span := schema.Span{From: op.Key, To: op.Key + "\x00"}
	if op.Kind == engine.OpScan {
		span.To = op.To
	}
	overlaps := func(other schema.Span) bool {
		return span.From < other.To && (span.To == "" || other.From < span.To)
	}
	for _, name := range c.Catalog().Names() {
		if overlaps(schema.Span{From: name, To: name + "\x00"}) {
			return true
		}
		for _, separator := range []string{"/", "@", "#"} {
			if overlaps(schema.PrefixSpan(name + separator)) {
				return true
			}
		}
	}
	return advisory.IsKey(op.Key)
}

// mayType reports whether the terminal would run all of a line.
func (t *terminal) mayType(line string) bool {
	stmts, _ := lang.ParseLineFor(line, 1, t.session.names())
	return !slices.ContainsFunc(stmts, func(st lang.Statement) bool {
		return refusalOf(st) != "" || t.denial(st.Node) != ""
	})
}
