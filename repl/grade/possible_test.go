package grade

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"conclave/repl/course/webpage"
	"conclave/repl/lang"
	"conclave/repl/lang/saveformat"
	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/util/testutil/testsize"
)

// passes reports whether an answer meets a task, after a set-up.
func passes(t *testing.T, setup, task, answer string) bool {
	t.Helper()
	return gradeText(t, parse(t, setup+"\n"+taskHeader+task), t.TempDir(), answer).Tasks[0].Passed
}

func TestConstantsAreReadAsInTheLanguage(t *testing.T) {
	const setup = "CLUSTER NODES Paris Delhi Lima\nCREATE TABLE t (id INT PRIMARY KEY, a INT, b INT);"
	for line, forbidden := range map[string]string{
		"NO EVENT statement=kill":                        "KILL Lima",
		"NO EVENT statement=ki*":                         "KILL Lima",
		"NO EVENT statement=DEL":                         "DELETE a",
		"NO EVENT statement=abort":                       "BEGIN; ROLLBACK",
		"NO EVENT statement=IncrBy op=WRITE":             "INCR a",
		"NO EVENT op=crash node=LIMA":                    "KILL Lima",
		"NO EVENT op=crash node=N4":                      "ADD NODE; KILL n4",
		"NO EVENT op=crash node=4":                       "ADD NODE; KILL n4",
		"NO EVENT op=crash node=rome":                    "ADD NODE Rome; KILL Rome",
		"NO EVENT op=unreachable by=lima":                "PARTITION Lima",
		`NO EVENT op=statement value="kill lima"`:        "KILL n3",
		`NO EVENT op=statement value="kill rome"`:        "ADD NODE Rome; KILL Rome",
		`NO EVENT value="del a"`:                         "DELETE a",
		`NO EVENT op=statement value="kill n3 at *"`:     "KILL Lima AT votes.in",
		`NO EVENT op=statement value="insert into t*"`:   "INSERT INTO t VALUES (1, 1, 2);",
		`NO EVENT op=statement value="update T set a=1"`: "UPDATE t SET a = 1;",
		"NO EVENT op=statement statement=set key=MODE":   "SET mode locking",
		"NO EVENT statement=commit value=no_txn":         "COMMIT",
		"NO EVENT op=append value=prepared":              "MSET a 1 z 1",
		"NO EVENT message=vote value=YES":                "MSET a 1 z 1",
		`NO EVENT isolation="Read Committed"`:            "BEGIN READ COMMITTED; PUT a 1",
		"SAGAS\nNO ROW state=OPEN":                       "SAGA s",
		`NO EVENT statement=INSERT value="execute p"`:    "PREPARE p AS INSERT INTO t VALUES (1); EXECUTE p;",
		"NO EVENT txn=t2":                                "PUT a 1",
		`NO EVENT value="a=1" value="b=2"`:               "INSERT INTO t VALUES (1, 1, 2);",
		`NO EVENT key="zoe|bob" # zoe=a|b`:               "PUT zoe|bob 1",
		"NO EVENT key=z* key=zoe key!=bob":               "PUT zoe 1",
		"NODES\nNO ROW state=DOWN":                       "KILL Lima",
		"NODES\nNO ROW state!=Up node=lima":              "KILL Lima",
		"WAL\nNO ROW type=prepared forced=YES":           "MSET a 1 z 1",
	} {
		if passes(t, setup, line, forbidden) || !passes(t, setup, line, "SAY Nothing.") {
			t.Errorf("%s does not forbid just %s", line, forbidden)
		}
	}
	if !passes(t, "", `NO EVENT op=statement value="put Bob *" | op=statement value="put Bob 1"`, "PUT bob 1") {
		t.Error("the case of a key is ignored")
	}
}

var impossibleLines = map[string]string{
	"NO EVENT statement=kil":                     "did you mean KILL?",
	`NO EVENT statement="create table"`:          `op=statement value="CREATE table*"`,
	"NO EVENT statement=VACUUM":                  "op=statement value=VACUUM*",
	"NO EVENT node=n1,n2":                        "node=n1 | node=n2",
	"NO EVENT node=n1|n2":                        "node=n1 | node=n2",
	"NO EVENT node=n0":                           "no event has the node n0",
	"NO EVENT node=n100":                         "no event has the node n100",
	"NO EVENT txn=bob":                           "no event has the transaction bob",
	"NO EVENT key=zoe|bob":                       `key=zoe | key=bob. For a value with a bar, write key="zoe|bob"`,
	"NO EVENT key=zoe|key=bob":                   "key=zoe | key=bob",
	"NO EVENT op=write key=zoe key=bob":          "key=zoe | key=bob",
	"NO EVENT key=zoe key!=z*":                   "no event has key=zoe and key!=z* at once",
	"NO EVENT key=a* key=b*":                     "at once",
	"NO EVENT value=1 value=2":                   "at once",
	"NO EVENT op=read op=write":                  "op=read | op=write",
	"NO EVENT statement=PUT statement=GET":       "at once",
	"NO EVENT statement=UPDATE statement=INSERT": "at once",
	"NO EVENT op=crash statement=KILL":           "op=crash has only the columns node and value",
	"NO EVENT statement=KILL node=n1":            "statement=KILL and node=n1 at once",
	"NO EVENT op=commit outcome=aborted":         "no event has op=commit and outcome=aborted at once: --events",
	"NO EVENT op=write message=VOTE":             "at once",
	"NO EVENT op=write statement=GET":            "at once",
	"NO EVENT op=statement key=bob":              "key names the setting of a SET",
	"NO EVENT op=statement value=KILL":           "no statement has the text KILL",
	`NO EVENT op=statement value="a: PUT a 1"`:   "without its session",
	`NO EVENT op=statement value="kil *"`:        "no statement has the text",
	`NO EVENT statement=KILL value="PUT a 1"`:    "at once",
	"NO EVENT op=append value=COMITTED":          "did you mean COMMITTED?",
	"NODES\nNO ROW state=dead":                   "no row of NODES has the state dead: use up, down",
	"NODES\nNO ROW node=n1,n2":                   "node=n1 | node=n2",
	"NODES\nNO ROW state=up|down":                "state=up | state=down",
	"NODES\nNO ROW state=up state=down":          "state=up | state=down",
	"NODES\nNO ROW ranges=none":                  "no row of NODES has the number none",
	"WAL => txn=$t type=PREPARE":                 "did you mean PREPARED?",
	"SPREAD\nGET a => NIL":                       "cannot run SPREAD after the submission",
}

func TestLineThatCannotMatchIsRefused(t *testing.T) {
	for line, want := range impossibleLines {
		if _, err := ParseRubric("r.kv", []byte(taskHeader+line)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", line, err, want)
		}
	}
	parse(t, taskHeader+"RANGES\nNO ROW from=a copies=n1 copies=n2 node=NULL\nSELECT 1 AS state;\nNO ROW state=DOWN\nGET a => x|y")
}

func TestOldLinkOpensWithWarning(t *testing.T) {
	var shown webpage.Exercise
	page := &webpage.Page{LinkFiles: map[string]bool{"/r.kv": true}, ShowExercise: func(e webpage.Exercise) { shown = e }}
	webpage.Current = page
	t.Cleanup(func() { webpage.Current = nil })
	for line, want := range impossibleLines {
		page.LinkFormat = saveformat.Latest
		if _, err := ParseRubric("r.kv", []byte(taskHeader+line)); err == nil {
			t.Errorf("%s is accepted in a new link", line)
		}
		page.LinkFormat = 7
		sess, err := parse(t, taskHeader+line).Open(session.Config{})
		if err != nil {
			t.Fatal(err)
		}
		text := strings.Join(shown.Text, " ")
		if score := typeAtPrompt(t, sess, "SCORE"); !strings.Contains(text, want) || !strings.Contains(score.Text, want) {
			t.Errorf("%s: the page shows %q, and SCORE %q", line, text, score.Text)
		}
	}
}

// variedScripts returns the built-in solutions after their set-ups, and the scripts of the lessons.
func variedScripts(t *testing.T) (rubrics []*Rubric, scripts []string) {
	const seesAll = taskHeader + "NO EVENT message=VOTE | op=vote.refused"
	for _, e := range Exercises() {
		setup := strings.Join(splitLines(e.Rubric.Source)[:e.Rubric.markerLine-1], "\n")
		rubrics, scripts = append(rubrics, parse(t, setup+"\n"+seesAll)), append(scripts, e.Solution)
	}
	lessons, _ := filepath.Glob("../../scripts/*.kv")
	for i := 0; i < len(lessons); i += testsize.Pick(4, 1) {
		file := lessons[i]
		src, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		lines := slices.DeleteFunc(splitLines(src), func(line string) bool {
			return slices.ContainsFunc([]string{"EXPLORE", "COMPARE", "LOAD"}, func(slow string) bool { return strings.Contains(line, slow) })
		})
		rubrics, scripts = append(rubrics, parse(t, seesAll)), append(scripts, strings.Join(lines, "\n"))
	}
	return rubrics, scripts
}

// The events of real runs are the reference for what is possible: a pattern of some of an event's columns must be
// accepted, and match that event.
func TestEveryRealEventIsPossible(t *testing.T) {
	t.Parallel()
	random, isTested := rand.New(rand.NewPCG(1, 2)), map[string]bool{}
	rubrics, scripts := variedScripts(t)
	for i, r := range rubrics {
		a, err := r.start(session.Config{})
		if err != nil {
			t.Fatal(err)
		}
		a.grade("a.kv", []byte(scripts[i]), os.ReadFile)
		for _, e := range a.log.events {
			var terms []term
			shape := e.cells[colOp] + e.cells[colStatement] + e.keyword + e.cells[colMessage]
			for column, cell := range e.cells {
				if cell != "" && cell[0] != '$' {
					terms = append(terms, term{column: column, relation: "=", value: cell})
					shape += columnNames[column]
				}
			}
			if e.keyword != "" {
				terms = append(terms, term{column: colStatement, relation: "=", value: e.keyword})
			}
			if op := e.cells[colOp]; vocabularyIn(op, colValue) != nil || (op == "statement" && e.cells[colStatement] != "SAY") {
				shape += e.cells[colValue]
			}
			if isTested[shape] {
				continue
			}
			isTested[shape] = true
			some := slices.DeleteFunc(slices.Clone(terms), func(t term) bool { return t.column != colOp && random.IntN(2) == 0 })
			for _, alternative := range [][]term{terms, some} {
				spelled, err := spellTerms(alternative)
				if err != nil || !acceptAll(spelled, e) {
					t.Errorf("%v, of the event %s: %v, %v", alternative, e, spelled, err)
				}
			}
		}
	}
	if len(isTested) < 200 {
		t.Errorf("only %d kinds of event", len(isTested))
	}
}

// The tables of real runs are the reference for their vocabularies.
func TestEveryRealCellIsInItsVocabulary(t *testing.T) {
	t.Parallel()
	inspections, _ := lang.ParseLine("NODES; TXNS; LOCKS; VERSIONS; WAL; RANGES; ROUTES; MESSAGES; TRACE 40; REPLICAS; RAFT; "+
		"PREPARED; STATUS T1; STATUS T2; STATUS T3; CLOCKS; HISTORY; CHANGES; SAGAS; WHENS", 1)
	isTested := map[string]bool{}
	rubrics, scripts := variedScripts(t)
	for i, r := range rubrics {
		sess, err := r.runSetup(session.Config{}, 0, nil)
		if err != nil {
			t.Fatal(err)
		}
		sess.SetPolicy(session.Prompt)
		stmts, _ := lang.ParseFileFor("", []byte(scripts[i]), sess.Tooling().Names())
		for _, st := range stmts {
			if sess.Execute(st, session.Place{}); lang.RowOf(st.Node).Does.Has(lang.Inspects) {
				continue
			}
			for _, inspection := range inspections {
				results := sess.Execute(inspection, session.Place{})
				if len(results) > 0 && results[0].Rows != nil {
					checkCells(t, inspection.Node, results[0].Rows, isTested)
				}
			}
		}
	}
	if len(isTested) < 150 {
		t.Errorf("only %d different cells", len(isTested))
	}
}

func checkCells(t *testing.T, st lang.Stmt, table *result.Table, isTested map[string]bool) {
	for c, column := range table.Columns {
		v := tableVocabulary(st, column.Name)
		for _, row := range table.Rows {
			cell := row[c].S
			if name := lang.Keyword(st) + " " + column.Name + "=" + cell; v != nil && cell != "" && !isTested[name] {
				isTested[name] = true
				if v.spell(cell) != cell {
					t.Errorf("%s is read as %q", name, v.spell(cell))
				}
			}
		}
	}
}

func TestEveryKeywordIsItsOwnSpelling(t *testing.T) {
	for _, row := range lang.Rows() {
		if got := lang.KeywordOf(strings.ToLower(row.Word)); got != row.Word {
			t.Errorf("%s is read as %q", row.Word, got)
		}
	}
}
