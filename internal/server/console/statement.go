package console

import (
	"slices"
	"strconv"
	"strings"

	"conclave/engine/protocol/nodename"
	"conclave/internal/server/database"
	"conclave/internal/server/fault"
	"conclave/repl"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/sql/conn"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// The keywords of the commands that any user may run, and of those that need an administrator.
// needsAdmin also allows most read-only statements, and lets an administrator write keys. It
// refuses the rest, including all that use files, end the program, or control a transaction.
var (
	userKeywords  = strings.Fields("DIAGRAM EXISTS GET HELP MGET SCAN WHY")
	adminKeywords = strings.Fields(`ADD ADVANCE AFTER AUTO BREAK CHECKPOINT CLOCK CORRUPT DELAY
		DELIVER DISK DROP DUP HEAL INVARIANT KILL LATENCY LEAD LOGS MOVE PARTITION PLACE
		REBALANCE RECOVER REMOVE RESOLVE RUN SET SPLIT STEP VOTE`)
)

// statement implements database.Statement.
type statement struct {
	lang.Stmt
	needsAdmin bool
}

func (st statement) Keyword() string  { return lang.Keyword(st.Stmt) }
func (st statement) NeedsAdmin() bool { return st.needsAdmin }

func (st statement) IsTransactional() bool { return lang.RowOf(st.Stmt).Does.Has(lang.Transactional) }

func (st statement) IsInspection() bool { return lang.RowOf(st.Stmt).Does.Has(lang.Inspects) }
func (st statement) WritesKeys() bool   { return lang.RowOf(st.Stmt).Does.Has(lang.Alters) }

func (st statement) TerminalToKill() string {
	kill, _ := st.Stmt.(lang.KillClient)
	return kill.Session
}

func (l *language) Parse(text string) (database.Statement, *sqlerr.Error) {
	stmts, errs := lang.ParseLineFor(strings.NewReplacer("\r", " ", "\n", " ").Replace(text), 1, *l.names.Load())
	switch {
	case len(errs) > 0:
		return nil, sqlerr.New(sqlerr.SyntaxError, "%s", strings.TrimSuffix(errs[0].Message, "."))
	case len(stmts) == 1 && stmts[0].Txn != 0:
		return nil, sqlerr.New(sqlerr.SyntaxError, "a statement takes no transaction ID over a connection")
	case len(stmts) != 1 || stmts[0].Session != "":
		return nil, sqlerr.New(sqlerr.SyntaxError, "expected one statement, without a session prefix")
	}
	st, _ := resolveNode(stmts[0].Node)
	needs, err := needsAdmin(st, stmts[0].Names())
	if err != nil && usesTxn(st) && refusalOf(lang.Statement{Node: st}) == "" {
		err.Advise("For transactions on keys, use conclave connect.")
	}
	return statement{st, needs}, err
}

// resolveNode is lang.ResolveNode on a server, where node2 is always a node. A client chooses its own name, which
// must not change what another user's KILL does.
func resolveNode(st lang.Stmt) (_ lang.Stmt, isNode bool) {
	return lang.ResolveNode(st, func(string) bool { return false })
}

// needsAdmin reports whether a statement affects other users. It returns an error if no connection
// may run the statement.
func needsAdmin(st lang.Stmt, names nodename.Table) (bool, *sqlerr.Error) {
	// The statement table gives the keyword, the group and the traits (Does). Inspects means
	// read-only. Outside means external effects; Unsaved and Aside mark statements that SAVE and
	// EXPECT skip.
	row := lang.RowOf(st)
	usesFile, isForbidden := false, row.Group == lang.GroupSQL && !row.Does.Has(lang.Inspects)
	switch st := st.(type) {
	case lang.After:
		if schedulesKillOfTerminal(st) {
			// By then, the name could be that of another terminal.
			return true, sqlerr.New(sqlerr.FeatureNotSupported, "AFTER cannot schedule the KILL of a terminal")
		}
		_, err := needsAdmin(st.Then, names)
		if err == nil && st.Session != "" {
			err = sqlerr.New(sqlerr.FeatureNotSupported, "AFTER takes no session over a connection")
		}
		return true, err
	case lang.Diagram:
		usesFile = st.File != ""
	case lang.Timeline:
		usesFile = st.File != ""
	case lang.Backup:
		return false, sqlerr.New(sqlerr.InsufficientPrivilege, "%v", errNoFiles).
			Advise("BACKUP without a name writes to the folder of --backups.")
	case lang.Source, lang.Save, lang.Import, lang.Explore, lang.Compare:
		usesFile = true
	case lang.SetTransaction, lang.Schedule:
		isForbidden = true
	}
	switch {
	case usesFile:
		return false, sqlerr.New(sqlerr.InsufficientPrivilege, "%v", errNoFiles)
	case isForbidden: // the error is below
	case slices.Contains(userKeywords, row.Word),
		row.Does.Has(lang.Inspects) && !row.Does.Has(lang.Outside|lang.Unsaved|lang.Aside):
		return false, nil
	case slices.Contains(adminKeywords, row.Word), row.Does.Has(lang.Alters):
		return true, nil
	}
	return false, sqlerr.New(sqlerr.FeatureNotSupported, "%s is not available over a connection",
		fault.Abbreviate(lang.CanonicalFor(st, names), 40))
}

func schedulesKillOfTerminal(st lang.Stmt) bool {
	after, _ := st.(lang.After)
	_, isKill := after.Then.(lang.KillClient)
	return isKill
}

// resultOf converts the statement's result for a client.
func (st statement) resultOf(r session.Result) conn.Result {
	switch {
	case st.needsAdmin: // it has been described as text, without being run
	case r.Rows != nil:
		return tableOf(r.Rows)
	case r.HasValue:
		answer := database.TextTable([]string{"value"}, [][]string{{r.Value.S}})
		if r.Value.Null {
			answer.Rows[0][0] = types.Value{}
		}
		return answer
	case r.Pairs != nil:
		var rows [][]string
		for _, p := range r.Pairs {
			rows = append(rows, []string{p.Key, p.Value})
		}
		return database.TextTable([]string{"key", "value"}, rows)
	}
	r.Resumed = false // that the statement had to wait is a detail of the prompt
	return database.TextResult(string(new(repl.Text).Append(nil, &r)))
}

// tableOf converts a table of the language.
func tableOf(t *result.Table) conn.Result {
	a := conn.Result{Tag: "SELECT " + strconv.Itoa(len(t.Rows))}
	for _, column := range t.Columns {
		kind := types.Text
		switch column.Kind {
		case result.Number:
			kind = types.Int
		case result.Bool:
			kind = types.Bool
		}
		a.Columns = append(a.Columns, schema.Column{Name: column.Name, Decl: types.Of(kind)})
	}
	for _, cells := range t.Rows {
		row := make(types.Row, len(cells))
		for i, cell := range cells {
			switch kind := t.Columns[i].Kind; {
			case cell.State != result.Present: // NULL
			case kind == result.Number:
				row[i] = types.OfInt(cell.N)
			case kind == result.Bool:
				row[i] = types.OfBool(cell.B)
			case kind == result.List:
				row[i] = types.OfText(database.Sanitize(strings.Join(cell.L, " ")))
			default:
				row[i] = types.OfText(database.Sanitize(cell.S))
			}
		}
		a.Rows = append(a.Rows, row)
	}
	return a
}
