package conformance

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/engine/errcode"
	"conclave/repl/compare"
	"conclave/repl/explore"
	"conclave/repl/grade"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/result"
	"conclave/repl/session"
)

// spelling is two ways to write the same run. EXPLORE, COMPARE and a rubric must say the same of both.
type spelling struct {
	// setup precedes both. In it, ann is on n1 and zoe on n2, and both have the value 1.
	setup      string
	one, other string
	// faults has the options of EXPLORE. It is CRASHES 1 if it is empty.
	faults string
	// explorable is what EXPLORE gets in place of one, if it refuses that.
	explorable string
	// addsTxn means that other has a transaction in place of an autocommit statement. That can also fail between two
	// of its statements, and COMPARE counts its COMMIT even if it has only read.
	addsTxn bool
}

const (
	accounts = "CREATE TABLE t (id INT PRIMARY KEY, v INT); ALTER TABLE t SPLIT AT VALUES (2); " +
		"INSERT INTO t VALUES (1, 1), (2, 1);"
	twoWrites = "a: BEGIN; PUT ann 2; PUT zoe 2; COMMIT"
	noFaults  = "CRASHES 0"
)

// autocommit is the spelling of a statement, and of a transaction that has only that statement.
func autocommit(setup, statement string) spelling {
	return spelling{setup: setup, one: "a: " + statement + ";", other: "a: BEGIN; " + statement + "; COMMIT", addsTxn: true}
}

var spellings = []spelling{
	{one: "a: MSET ann 2 zoe 2", other: twoWrites},
	{one: "a: BEGIN; MSET ann 2 zoe 2; COMMIT", other: twoWrites},
	{setup: "SET mode pessimistic", one: "a: BEGIN; MSET ann 2 zoe 2; COMMIT", other: twoWrites, faults: noFaults},
	{setup: "RESET; CLUSTER NODES 2; SET without forced-prepare", one: "a: MSET ann 2 zoe 2", other: twoWrites},
	{
		one:   "a: MGET ann zoe\nb: MSET ann 2 zoe 2",
		other: "a: BEGIN READ ONLY; GET ann; GET zoe; COMMIT\nb: MSET ann 2 zoe 2", faults: noFaults, addsTxn: true,
	},
	{one: "a: EXISTS zoe", other: "a: GET zoe"},
	{one: "a: CPUT zoe 1 2", other: "a: INCR zoe"},
	{
		one:   "a: BEGIN; GET zoe FOR UPDATE; PUT zoe 2; COMMIT\nb: INCR zoe",
		other: "a: BEGIN; LOCK zoe; GET zoe; PUT zoe 2; COMMIT\nb: INCR zoe", faults: noFaults,
	},
	{one: "a: BEGIN; PUT ann 2; SAVEPOINT s; DELETE ann; ROLLBACK TO s; RELEASE s; PUT zoe 2; COMMIT", other: twoWrites},
	{
		one:   "a: BEGIN; SET TRANSACTION ISOLATION LEVEL READ COMMITTED; GET ann; GET zoe; COMMIT\nb: MSET ann 2 zoe 2",
		other: "a: BEGIN READ COMMITTED; GET ann; GET zoe; COMMIT\nb: MSET ann 2 zoe 2", faults: noFaults,
	},
	{
		one:   "BEGIN READ COMMITTED; COMMIT AND CHAIN; GET ann\nb: MSET ann 2 zoe 2\nGET zoe; COMMIT",
		other: "BEGIN; COMMIT; BEGIN READ COMMITTED; GET ann\nb: MSET ann 2 zoe 2\nGET zoe; COMMIT", faults: noFaults,
	},
	{
		one:   "a: BEGIN; PUT ann 2; ROLLBACK AND CHAIN; GET zoe; COMMIT\nb: PUT zoe 2",
		other: "a: BEGIN; PUT ann 2; ROLLBACK; BEGIN; GET zoe; COMMIT\nb: PUT zoe 2", faults: noFaults,
	},
	{
		one:   "SET isolation read-committed\nBACK\na: BEGIN; GET ann; GET zoe; COMMIT\nb: MSET ann 2 zoe 2",
		other: "a: BEGIN; GET ann; GET zoe; COMMIT\nb: MSET ann 2 zoe 2", faults: noFaults,
	},
	{one: "SET mode pessimistic\n" + twoWrites, other: "a: BEGIN PESSIMISTIC; PUT ann 2; PUT zoe 2; COMMIT"},
	{one: "USE a ON n2\nUSE main\n" + twoWrites, other: "a: BEGIN ON n2; PUT ann 2; PUT zoe 2; COMMIT", faults: noFaults},
	{one: "PLAY w1(ann=2) w1(zoe=2) c1", other: "T1: BEGIN; PUT ann 2; PUT zoe 2; COMMIT"},
	{one: "a: MSET ann 2 zoe 2; CHECKPOINT", other: "a: MSET ann 2 zoe 2; CHECKPOINT n2; CHECKPOINT n1", faults: noFaults},
	{one: "KILL LEADER zoe\na: GET zoe", other: "KILL n2\na: GET zoe"},
	{one: "KILL n2 AT vote.sent; KILL CLEAR\n" + twoWrites, other: twoWrites},
	{one: "PARTITION n1 | n2; HEAL\n" + twoWrites, other: twoWrites, faults: noFaults},
	{one: "DISK n2 FULL; DISK n2 OK\n" + twoWrites, other: twoWrites, faults: noFaults},
	{one: "a: KILL n2; RECOVER ALL; GET zoe", other: "a: KILL n2; RECOVER n2; GET zoe", faults: noFaults},
	inSetupOrSession("KILL n2 AT decision.received", twoWrites+"; GET yan"),
	inSetupOrSession("KILL n1 AT decision.appended", twoWrites+"; RECOVER n1; GET zoe"),
	inSetupOrSession("VOTE n2 NO", twoWrites),
	inSetupOrSession("DROP n1 n2", twoWrites),
	inSetupOrSession("DUP n1 n2", twoWrites),
	inSetupOrSession("SPLIT z", twoWrites),
	inSetupOrSession("MOVE zoe TO n1", twoWrites),
	{
		setup: "CLUSTER NODES 2", one: "a: MSET ann 2 bob 2\nSPREAD", other: "CLUSTER NODES 2 SPLIT b\na: MSET ann 2 bob 2",
		explorable: "CLUSTER NODES 2 SPLIT b\na: MSET ann 2 bob 2",
	},

	autocommit("", "GET zoe"),
	autocommit("", "DELETE zoe"),
	autocommit("", "SCAN"),
	autocommit("", "CREATE TABLE u (id INT PRIMARY KEY)"),
	autocommit(accounts, "SELECT sum(v) FROM t"),
	autocommit(accounts, "INSERT INTO t VALUES (3, 1)"),
	autocommit(accounts, "UPDATE t SET v = 2 WHERE id = 2"),
	autocommit(accounts, "DELETE FROM t WHERE id = 2"),
	autocommit(accounts, "ALTER TABLE t ADD w INT"),
	autocommit(accounts, "TRUNCATE t"),
	autocommit(accounts, "DROP TABLE t"),
	{
		setup: accounts, one: "a: PREPARE q AS UPDATE t SET v = 2 WHERE id = 2; EXECUTE q; DEALLOCATE q;",
		other: "a: UPDATE t SET v = 2 WHERE id = 2;",
	},
	{
		setup: accounts, faults: noFaults,
		one:   "a: BEGIN; DECLARE c CURSOR FOR SELECT v FROM t; FETCH ALL FROM c; CLOSE c; COMMIT\nb: PUT t/2 v=2",
		other: "a: BEGIN; SELECT v FROM t; COMMIT\nb: PUT t/2 v=2",
	},
	{one: "a: SET TIME ZONE 'Asia/Tokyo';\n" + twoWrites, other: twoWrites},
}

// inSetupOrSession is the spelling of a statement that main runs in the set-up, or that session a runs first.
func inSetupOrSession(statement, rest string) spelling {
	return spelling{one: statement + "\n" + rest, other: "a: " + statement + "\n" + rest, faults: noFaults}
}

// withoutSpelling has the reasons why some statements that change a run are in no spelling.
var withoutSpelling = map[string][]lang.Stmt{
	"EXPLORE refuses it": {lang.Load{}, lang.Import{}, lang.Enlist{}, lang.Place{}},
	"it sends messages and writes records that no other statement does": {
		lang.Prepare{}, lang.CommitPrepared{}, lang.RollbackPrepared{}, lang.Saga{}, lang.SagaEnd{}, lang.SagaCancel{},
		lang.Do{}, lang.When{}, lang.LockTable{}, lang.Lead{}, lang.Logs{}, lang.AddNode{}, lang.Rebalance{},
		lang.RemoveNode{},
	},
	"no other statement has that fault, or repairs it": {
		lang.Corrupt{}, lang.Resolve{}, lang.KillClient{}, lang.RecoverService{},
	},
	"it is a demand on the run, and no part of it": {lang.Invariant{}, lang.Exercise{}, lang.ExerciseOff{}},
	"every spelling begins with a new cluster":     {lang.Reset{}},
}

func TestEachStatementHasASpellingOrAReason(t *testing.T) {
	known := map[reflect.Type]bool{}
	for _, s := range spellings {
		for _, st := range parseScript(t, s.one+"\n"+s.other) {
			known[reflect.TypeOf(st.Node)] = true
		}
	}
	for reason, stmts := range withoutSpelling {
		for _, st := range stmts {
			if known[reflect.TypeOf(st)] {
				t.Errorf("%T has a spelling, although %s", st, reason)
			}
			known[reflect.TypeOf(st)] = true
		}
	}
	for _, row := range lang.Rows() {
		// An inspection changes nothing. EXPLORE tries every order, whichever one a statement chooses.
		isHarmless := row.Does.Has(trait.Inspects|trait.OrdersEvents) && !row.Does.Has(trait.Replays)
		if !isHarmless && !known[reflect.TypeOf(row.Stmt)] {
			t.Errorf("%s is neither in spellings nor in withoutSpelling", row.Form)
		}
	}
}

func TestSpellingsHaveTheSameVerdictsAndMarks(t *testing.T) {
	t.Parallel()
	for _, s := range spellings {
		t.Run(s.one, func(t *testing.T) {
			const start = "CLUSTER NODES 2\nMSET ann 1 zoe 1\n"
			setup := start + s.setup + "\n"
			assertSame := func(checker, one, other string) {
				t.Helper()
				if one != other {
					t.Errorf("%s says of\n%s\n%s\n\nand of\n%s\n%s", checker, s.one, one, s.other, other)
				}
			}
			assertSame("EXPLORE", s.explored(t, setup+cmp.Or(s.explorable, s.one)), s.explored(t, setup+s.other))
			assertSame("COMPARE", s.compared(t, setup+s.one), s.compared(t, setup+s.other))
			// A submission may not replace the cluster.
			if !strings.Contains(s.setup, "CLUSTER") {
				assertSame("a rubric", graded(t, setup, s.one), graded(t, setup, s.other))
			}
		})
	}
}

func parseScript(t *testing.T, script string) []lang.Statement {
	t.Helper()
	stmts, errs := lang.ParseFile("x.kv", []byte(script+"\n"))
	if len(errs) > 0 {
		t.Fatalf("%v in\n%s", errs[0], script)
	}
	return stmts
}

// runOnFile runs a statement about the file x.kv, which has the script.
func runOnFile(t *testing.T, statement, script string) session.Result {
	t.Helper()
	s, err := session.New(session.Config{
		Policy: session.Prompt, Explore: explore.Statement, Compare: compare.Scripts,
		ReadFile: func(string) ([]byte, error) { return []byte(script + "\n"), nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	return s.Execute(parseScript(t, statement)[0], session.Place{File: "-"})[0]
}

// explored returns the verdict of EXPLORE, or else the combinations that it lists.
func (s spelling) explored(t *testing.T, script string) string {
	t.Helper()
	r := runOnFile(t, "EXPLORE x.kv TOGETHER "+cmp.Or(s.faults, "CRASHES 1"), script)
	if r.Error != nil && r.Error.Code == errcode.Anomaly {
		return "a violation"
	}
	if r.Error != nil || len(r.Together) == 0 {
		t.Fatalf("%v\n%s\n%s", r.Error, script, r.Text)
	}
	combinations := map[string]bool{}
	for _, c := range r.Together {
		if outcomes := clientOutcomes(c.Results); !s.addsTxn || outcomes["a"] != "failed" {
			combinations[fmt.Sprint(outcomes, c.Final)] = true
		}
	}
	return strings.Join(slices.Sorted(maps.Keys(combinations)), "\n")
}

var number = regexp.MustCompile(`\d+`)

// clientOutcomes says what each session has learned, whichever statements it has used: that something has failed or
// is unknown, or else the numbers that it has read. It omits a session that has only succeeded.
func clientOutcomes(results []result.Pair) map[string]string {
	numbers, failures := map[string]string{}, map[string]string{}
	for _, r := range results {
		name, _, _ := strings.Cut(r.Key, " ")
		switch {
		case r.Value == errcode.OutcomeUnknown, r.Value == "waits":
			failures[name] = r.Value
		case slices.Contains(lang.Codes(), r.Value):
			failures[name] = "failed"
		default:
			for _, n := range number.FindAllString(r.Value, -1) {
				numbers[name] += n + " "
			}
		}
	}
	maps.Copy(numbers, failures)
	return numbers
}

// compared returns the table of COMPARE.
func (s spelling) compared(t *testing.T, script string) string {
	t.Helper()
	r := runOnFile(t, "COMPARE x.kv UNDER two-phase basic three-phase", script)
	if r.Rows == nil {
		t.Fatalf("%v\n%s", r.Error, script)
	}
	var text strings.Builder
	for _, row := range r.Rows.Rows {
		for i, cell := range row {
			if column := r.Rows.Columns[i].Name; !s.addsTxn || column != "committed" {
				fmt.Fprintf(&text, "%s=%s ", column, textOf(cell))
			}
		}
		text.WriteString("\n")
	}
	return text.String()
}

// tasks has a task for each line. They ask what a run has done, and not with which statements.
const tasks = `EVENT op=write key=ann value=2 outcome=committed
EVENT op=write key=zoe value=2 outcome=committed
EVENT op=write key=zoe outcome=unknown
EVENT op=write key=t/* session=a outcome=committed
EVENT op=read key=zoe value=1 session=a
EVENT op=read key=zoe value=2
EVENT op=read key=t/* session=a
EVENT op=read isolation=read-committed
EVENT op=send message=PREPARE to=n2 session=a
EVENT op=send message=COMMIT to=n2 session=a
EVENT op=crash node=n2
NO EVENT op=write outcome=aborted key=zoe
GET zoe => 2
CHECK SERIALIZABLE => CHECK PASS`

// graded returns the marks of an answer.
func graded(t *testing.T, setup, answer string) string {
	t.Helper()
	text := setup + "# submission\n"
	for task := range strings.Lines(tasks) {
		text += fmt.Sprintf("# task (1 point): %s\n%[1]s\n", strings.TrimSpace(task))
	}
	rubric, err := grade.ParseRubric("rubric.kv", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	s, err := rubric.Open(session.Config{Policy: session.Prompt})
	if err != nil {
		t.Fatal(err)
	}
	s.ExpectBack()
	var score session.Result
	for _, st := range parseScript(t, answer+"\nSCORE") {
		score = s.Execute(st, session.Place{File: "-"})[0]
	}
	if score.Rows == nil {
		t.Fatalf("%v\n%s", score.Error, answer)
	}
	var marks []string
	for _, row := range score.Rows.Rows {
		marks = append(marks, textOf(row[0])+" "+textOf(row[1]))
	}
	return strings.Join(marks, "\n")
}

// textOf returns the value of a cell that has a string or a number.
func textOf(c result.Cell) string { return cmp.Or(c.S, fmt.Sprint(c.N)) }
