package conformance

import (
	"os"
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/operation"
	"conclave/internal/server/console"
	"conclave/repl/grade"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/session"
	"conclave/sql/conn"
	"conclave/sql/sqlerr"
)

// feature is a part of conclave that must know of every write.
type feature struct {
	name  string
	check func(*fixture)
	files string // where a failure is fixed
	// isRequiredByRest means that after a failure the other features would fail too, and mislead.
	isRequiredByRest bool
}

const operationTable = "engine/operation/table.go"

var features = []feature{
	{name: "statement table", check: checkRow, isRequiredByRest: true,
		files: "repl/lang/table_data.go and repl/lang/dialect.go"},
	{name: "table of operations", check: checkOperation, isRequiredByRest: true,
		files: operationTable + " and repl/session/internal/stmt/op.go"},
	{name: "result", check: checkResult, files: operationTable, isRequiredByRest: true},
	{name: "locks", check: checkLocks, files: "engine/internal/txn/locking.go"},
	{name: "conflicts", check: checkConflicts, files: "engine/internal/txn/statement.go"},
	{name: "limits", check: checkLimits, files: "repl/lang/limits.go and engine/internal/clienterr/validate.go"},
	{name: "CHECK", check: checkHistory, files: "engine/internal/history/txnlog.go"},
	{name: "EXPLORE", check: checkExplore, files: "engine/internal/txn/encode.go and repl/explore/reduction.go"},
	{name: "TIMELINE", check: checkTimeline, files: "repl/diagram/txns/trace.go"},
	{name: "WHY", check: checkWhy, files: "explain/txntrace/reads.go and explain/why/schedule.go"},
	{name: "grader", check: checkGrader, files: "repl/grade/events.go"},
	{name: "schema cache", check: checkSchemaCache, files: "sql/catalog/catalog.go"},
	{name: "guard of a table", check: checkTableGuard, files: "repl/session/key_writes.go"},
	{name: "warning of spelling", check: checkSpellingWarning, files: "repl/lang/typos.go"},
	{name: "warning of a missing write", check: checkMissingWriteWarning, files: "repl/session/intent.go"},
	{name: "transaction ID", check: checkTxnID, files: "repl/lang/corrections.go"},
	{name: "DO", check: checkDo, files: "repl/lang/writes.go"},
	{name: "WHEN", check: checkWhen, files: "repl/internal/service/template.go"},
	{name: "SAVE", check: checkSave, files: "repl/session/save.go"},
	{name: "serve", check: checkServe, files: "internal/server/console/statement.go"},
}

func TestNamedFilesExist(t *testing.T) {
	for _, f := range features {
		for file := range strings.SplitSeq(f.files, " and ") {
			if _, err := os.Stat("../../" + file); err != nil {
				t.Errorf("%s: %v", f.name, err)
			}
		}
	}
}

func checkRow(f *fixture) {
	if does := lang.RowOf(f.node()).Does; !does.Has(trait.Writes) || !does.Has(trait.Transactional) {
		f.Error("the row needs the traits Transactional and Alters")
	}
	if len(f.parse("$write; COMMIT")) != 2 {
		f.Error("the form takes the rest of the line: name the argument value")
	}
	if text := lang.Canonical(f.node()); text != f.on("bob") {
		f.Errorf("the canonical form is %s", text)
	}
}

func checkOperation(f *fixture) {
	op, isOp := session.OpOf(f.node())
	d := operation.Of(op.Kind)
	switch {
	case !isOp:
		f.Fatal("OpOf has no case for the statement")
	case d.Word != lang.Keyword(f.node()) || !d.Writes():
		f.Fatal("its kind needs a row with the statement's keyword and an update function")
	case d.Reads != f.reads() || d.Reads != (d.Returns != operation.Nothing):
		f.Fatal("Reads, Returns and the sample's returns must all be set, or none of them")
	}
	f.run("$write")
	isOp = slices.ContainsFunc(f.sess.Cluster().Trace(0), func(e engine.TraceView) bool {
		return operation.Submitted(&e).Same(&op)
	})
	if !isOp {
		f.Error("the trace lacks an argument: Operands must list each field that OpOf sets")
	}
}

func checkResult(f *fixture) {
	want := "OK"
	if f.reads() {
		want = literal(f.returns)
	}
	f.run("$setup; $write => " + want + "; GET bob => $after")
	f.run("$setup; BEGIN; $write => " + want + "; GET bob => $after; ROLLBACK; GET bob => $before")
	if f.rejects != "" {
		f.mustFail(store(f.rejects) + "; BEGIN; $write")
		f.run("COMMIT => COMMITTED; GET bob => " + literal(f.rejects))
	}
}

func checkLocks(f *fixture) {
	f.run("$setup; BEGIN OPTIMISTIC; $write; LOCKS => ROWS 0; ROLLBACK")
	for _, mode := range []string{"PESSIMISTIC", "LOCKING"} {
		f.run("a: BEGIN " + mode + "; $write")
		f.run("b: BEGIN; LOCK bob SHARED NOWAIT => ERROR LOCKED; ROLLBACK")
		f.run("a: ROLLBACK")
	}
}

// checkConflicts requires that no update is lost. Only a blind write may overwrite a concurrent one.
func checkConflicts(f *fixture) {
	for _, level := range []string{"READ COMMITTED", "SNAPSHOT", "SERIALIZABLE"} {
		want := "ERROR CONFLICT"
		if level == "READ COMMITTED" && !f.reads() {
			want = "COMMITTED"
		}
		f.run("$setup; BEGIN " + level + "; $write\n b: PUT bob 99\n COMMIT => " + want)
	}
}

func checkLimits(f *fixture) {
	f.run("$setup; BEGIN READ ONLY; $write => ERROR READ_ONLY; ROLLBACK")
	f.run(f.on(strings.Repeat("k", lang.MaxKey+1)) + " => ERROR LIMIT")
	longest := strings.Repeat("v", lang.MaxValue)
	if r := f.run(store(longest) + "; $write; GET bob"); len(r.Value.S) > lang.MaxValue {
		f.Errorf("it has stored %d bytes", len(r.Value.S))
	}
	if written := lang.Quote(f.after); strings.HasSuffix(f.statement, written) {
		f.run("$setup; " + strings.TrimSuffix(f.on("bob"), written) + strings.Repeat("9", lang.MaxValue+1) + " => ERROR LIMIT")
	}
}

func checkHistory(f *fixture) {
	f.run("$setup; BEGIN; $write; GET bob => $after; COMMIT; GET bob; CHECK => OK")
	f.run(`$setup
		a: BEGIN; GET zoe; $write
		b: BEGIN; GET bob; PUT zoe 1; COMMIT
		a: COMMIT; CHECK SERIALIZABLE => ERROR ANOMALY`)
}

func checkExplore(f *fixture) {
	const script = "$setup\n a: BEGIN PESSIMISTIC; $write; COMMIT\n b: GET bob => $before"
	f.files["both.kv"] = []byte(f.expand(script + " | $after"))
	f.run("EXPLORE both.kv EXPECT => OK; EXPLORE both.kv CRASHES 1 => OK")
	// In one order, b reads after the commit.
	f.files["one.kv"] = []byte(f.expand(script))
	f.mustFail("EXPLORE one.kv EXPECT")
}

func checkTimeline(f *fixture) {
	want := f.on("bob")
	if _, isOneOp := session.OpOf(f.node()); !isOneOp {
		want = store(f.after)
	}
	if f.reads() {
		want += " → " + lang.Quote(f.returns) + " (read " + lang.Quote(f.before)
	}
	f.assertContains(f.run("$setup; BEGIN; $write; COMMIT; TIMELINE").Text, want)
}

func checkWhy(f *fixture) {
	const conflict = "; BEGIN SERIALIZABLE; $write\n b: PUT bob 99\n PUT zoe 1; COMMIT => ERROR CONFLICT; WHY"
	text := f.run("$setup" + conflict).Text
	f.assertContains(text, "two concurrent writers")
	switch {
	case f.after == "NIL":
		f.assertContains(text, "deleted bob")
	case f.reads():
		f.assertContains(text, "changed bob to "+lang.Quote(f.after))
	default:
		f.assertContains(text, "wrote bob = "+lang.Quote(f.after))
	}
	if f.rejects != "" {
		f.assertContains(f.run(store(f.rejects)+conflict).Text, "(read validation)")
		f.assertContains(f.run(store(f.rejects)+"; $write; WHY").Text, "because "+lang.Keyword(f.node()))
	}
}

func checkGrader(f *fixture) {
	rubric, err := grade.ParseRubric("rubric.kv", []byte(f.expand(`$setup
# submission
# task (1 point): bob is written
EVENT op=write key=bob value=$after session=a outcome=committed`)))
	if err == nil {
		f.sess, err = rubric.Open(session.Config{})
	}
	if err != nil {
		f.Fatal(err)
	}
	f.run("SCORE => task=total score=0\n a: BEGIN; $write; COMMIT\n SCORE => task=total score=1")
}

// onSchema creates the table bob, and runs the sample on the key that holds its schema. A statement
// that names the value that it expects gets the schema in its place.
func (f *fixture) onSchema() (hasChanged bool) {
	schema := f.run("CREATE TABLE bob (id INT PRIMARY KEY); SELECT * FROM bob => ROWS 0; GET bob").Value
	statement := f.on("bob")
	if op, _ := session.OpOf(f.node()); op.Old != nil {
		statement = strings.Replace(statement, lang.Quote(*op.Old), lang.Quote(schema.S), 1)
	}
	f.run(statement)
	return f.run("GET bob").Value != schema
}

// checkSchemaCache compares a query with that of a cluster which has the same key, and nothing cached.
func checkSchemaCache(f *fixture) {
	const query = "SELECT id FROM bob;"
	f.onSchema()
	fresh := newFixture(f.T, f.sample)
	if stored := f.run("GET bob").Value; !stored.Null {
		fresh.run(store(stored.S))
	}
	if got, want := f.run(query), fresh.run(query); got.Status != want.Status {
		f.Errorf("the query's error is %v, but without the cache %v", got.Error, want.Error)
	}
}

func checkTableGuard(f *fixture) {
	if f.onSchema() {
		f.Errorf("the statement has changed the schema of a table")
	}
}

func checkSpellingWarning(f *fixture) { f.assertWarns(f.run(f.on("bob,")), "SPELLING") }

func checkMissingWriteWarning(f *fixture) {
	f.run("$setup; BEGIN; PUT zoe 1; " + f.on(strings.Repeat("k", lang.MaxKey+1)))
	f.assertWarns(f.run("COMMIT"), "MISSING_WRITE")

	f.run("BEGIN; PUT zoe 1")
	incomplete, _ := lang.ParseLine(lang.Keyword(f.node()), 1)
	f.sess.Execute(incomplete[0], session.Place{File: "-"})
	f.assertWarns(f.run("COMMIT"), "MISSING_WRITE")
}

func checkTxnID(f *fixture) {
	f.run("$setup; BEGIN; " + f.on("T2 bob") + "; COMMIT; GET bob => $after")
}

// checkDo also runs the statement as a compensation, which a saga stores as text and parses again.
func checkDo(f *fixture) {
	f.run("$setup; SAGA s; DO $write & PUT zoe 1; SAGA END; GET bob => $after")
	f.run("$setup; SAGA t; DO PUT zoe 2 UNDO $write & PUT zoe 1; SAGA CANCEL; GET bob => $after")
}

func checkWhen(f *fixture) {
	f.run("$setup; WHEN w PREFIX in/ DO " + f.on("{key}") + "; PUT in/bob 1; GET bob => $after")
}

func checkSave(f *fixture) {
	f.run("$setup; $write; PUT bob 99; BACK; GET bob => $after; SAVE run.kv => OK")
	f.run("RESET; SOURCE run.kv => OK; GET bob => $after")
}

func checkServe(f *fixture) {
	language := console.New(session.Config{})
	st, refusal := language.Parse(f.on("bob"))
	if refusal != nil || !st.NeedsAdmin() {
		f.Fatalf("an administrator, and no other user, must be allowed to run it: %v", refusal)
	}
	server, err := language.Start()
	if err != nil {
		f.Fatal(err)
	}
	connection := server.NewSession("test")
	setup, _ := language.Parse(store(f.before))
	done := func(_ conn.Result, err *sqlerr.Error) {
		if err != nil {
			f.Error(err)
		}
	}
	connection.Run(setup, done)
	connection.Run(st, done)
	version, found := server.Cluster().NewestVersion("bob")
	if got := (operation.Value{Data: version.Value, Exists: found && !version.Deleted}); got.String() != f.after {
		f.Errorf("bob is %v", got)
	}
}
