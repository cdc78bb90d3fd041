package session

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"conclave/repl/course/webpage"
	"conclave/repl/lang"
	"conclave/repl/lang/saveformat"
)

func headerOfFormat(format saveformat.Number) string {
	return fmt.Sprintf("# A saved conclave run: each statement with its result. Format %d.\n", format)
}

const (
	stockTable = "CREATE TABLE stock (k TEXT PRIMARY KEY, qty INT CHECK (qty >= 0)) LAYOUT COLUMNS;\n"
	// soldOutSaga leaves a saga whose compensation would violate a CHECK.
	soldOutSaga = stockTable + "INSERT INTO stock VALUES ('pen', 5);\nSAGA s TIMEOUT 5s\n" +
		"DO PUT seat ann UNDO PUT seat free\nDO INCR stock/pen/qty 2 UNDO INCR stock/pen/qty -2\nb: UPDATE stock SET qty = 0;\n"
)

// formatCase is a run whose outcome depends on one rule. The script is in a file of format last, which is the last
// with the rule, or of the next format. A typed query then has the result old or corrected.
type formatCase struct {
	last                          saveformat.Number
	script, query, old, corrected string
}

var formatCases = map[saveformat.Rule][]formatCase{
	saveformat.ImportOfFormat2: {
		{2, `IMPORT f.csv DATA "a,\" 1 \"\nb,2"`, "GET a", "1", `" 1 "`},
	},
	saveformat.ImportOfFormat3: {
		{3, "CREATE TABLE t (first_name TEXT, last_name TEXT);\n" + `IMPORT f.csv INTO t DATA "FirstName,LastName\na,b"`,
			"SELECT count(*) FROM t", "2", "1"},
	},
	saveformat.ImportOfFormat5: {
		{5, `IMPORT f.csv INTO t DATA ",a\nx,1\ny,2\nz,3"`, "SELECT count(*) FROM t", "2", "3"},
	},
	saveformat.ImportOfFormat6: {
		{6, `IMPORT f.csv INTO t DATA "# In March, by hand\nitem,qty\nbolt,5\nnut,6"`, "SELECT count(*) FROM t", "3", "2"},
		{6, `IMPORT f.csv HEADER ON DATA "# In March, by hand\nitem,qty\nbolt,5"`, "GET item", "qty", "NIL"},
		{6, `IMPORT f.csv INTO t DATA "# name,n\nann,absent\nbob,4"`, "TABLES", "ROWS 1", "ROWS 0"},
		{6, `IMPORT f.csv INTO t DATA "name,p\nann,0.9\nbob,8.3e-05"`, "SELECT max(p) FROM t", "8.3e-05", "0.9"},
		{6, `IMPORT f.csv INTO t DATA "name,n\nann,9\nbob,NA\ncat,10"`, "SELECT max(n) FROM t", "NA", "10"},
		{6, "CREATE TABLE t (id INT, p NUMERIC);\n" + `IMPORT f.csv INTO t DATA "1;1.234e-05"`,
			"SELECT count(*) FROM t", "0", "1"},
		{6, "CREATE TABLE t (id INT, day DATE);\n" + `IMPORT f.csv INTO t DATA "1,01/02/2024"`,
			"SELECT count(*) FROM t WHERE day = '2024-01-02'", "1", "0"},
		{6, `IMPORT f.csv INTO t DATA "name,note\nbob\nann,x\ncat"`, "SELECT count(*) FROM t", "2", "3"},
		{6, `IMPORT f.csv INTO t HEADER ON DATA "a|b\n1|4"`, "SELECT b FROM t", "ERROR NO_SUCH_COLUMN", "4"},
		{6, `IMPORT f.csv DATA "a|1\nb|2"`, "GET b", "NIL", "2"},
		{6, `IMPORT f.csv INTO t DATA "a,b,,\n1,2,,note"`, "TABLES", "ROWS 0", "ROWS 1"},
		{6, `IMPORT f.csv INTO t DATA "\"a\";\"b\"\n\"1\";5;6\n\"2\";7;8"`, "TABLES", "ROWS 0", "ROWS 1"},
	},
	saveformat.ImportOfFormat7: {
		{7, `IMPORT f.csv INTO t DATA "\"item\",\"price\",\"qty\"\n\"bolt\",2,50,\n\"nut\",3,70,"`,
			"SELECT sum(price) FROM t", "120", "5"},
		{7, `IMPORT f.csv INTO t DATA "Account,Savings,\nOwner,Ann,\n,,\ndate,payee,amount\n2024-01-05,shop,9"`,
			"SELECT count(*) FROM t", "3", "ERROR NO_SUCH_TABLE"},
		{7, `IMPORT f.csv INTO t DATA "# first name, city\nann,Oslo\nbob,Rome"`, "SELECT ann FROM t", "bob", "ERROR NO_SUCH_TABLE"},
		{7, `IMPORT f.csv INTO t DATA "n,city\n1,\\N\n\\N,Rome"`, "SELECT count(city) FROM t", "2", "1"},
		{7, `IMPORT f.csv INTO t DATA "name\nSmith, Ann\nJones, Bob"`, "SELECT smith FROM t", "Jones", "ERROR NO_SUCH_TABLE"},
		{7, `IMPORT f.csv INTO t DATA "title,year\nDune,1965\nUp"`, "SELECT count(*) FROM t", "1", "ERROR NO_SUCH_TABLE"},
		{7, `IMPORT f.csv INTO t DATA "n\n1\n(1 row)"`, "SELECT count(*) FROM t", "2", "1"},
		{7, `IMPORT f.csv INTO t DATA "Report 2024\nname|n\nann|1"`, "SELECT count(*) FROM t", "2", "1"},
		{7, `IMPORT f.csv DATA "a,1\nSource: census, 2020"`, `GET "Source: census"`, "2020", "NIL"},
		// An option that format 7 lacks selects today's rules.
		{7, `IMPORT f.csv INTO t FROM LINE 2 DATA "a,b\nn,city\n1,\\N"`, "SELECT count(city) FROM t", "0", "0"},
		// The saved rows of a file are not checked again.
		{7, `IMPORT f.csv TO LINE 2 DATA "a,1\nSource: census, 2020"`, `GET "Source: census"`, "2020", "2020"},
	},
	saveformat.ResetDropsInvariants: {
		{4, "INVARIANT none SUM PREFIX a = 0\nRESET", "PUT a 1", "OK", "ERROR INVARIANT"},
	},
	saveformat.UncheckedCommits: {
		{4, soldOutSaga + "ADVANCE 6s", "SCAN PREFIX se", "seat=free", "seat=ann"},
		{4, soldOutSaga + "SAGA CANCEL", "GET stock/pen/qty", "-2", "0"},
		{4, stockTable + "INCR stock/ink/qty 1\nINCR stock/ink/qty -5", "GET stock/ink/qty", "1", "NIL"},
		{4, "BEGIN\nb: PUT stock/junk 1\n" + stockTable + "COMMIT", "TABLES", "ROWS 1", "ROWS 0"},
		// A transaction fails in both formats if a new table has taken its key, or is about to.
		{4, "BEGIN\nPUT stock/junk 1\nb: " + stockTable + "COMMIT", "GET stock/junk", "NIL", "NIL"},
		{4, "BEGIN\nPUT stock/junk 1\nb: BEGIN\nb: " + stockTable + "COMMIT", "GET stock/junk", "NIL", "NIL"},
	},
	saveformat.Format4Tables: {
		{6, strings.Replace(stockTable, ";", " FORMAT4;", 1) + "INCR stock/ink/qty 1", "GET stock/ink/qty", "1", "NIL"},
		// That option does not let a compensation violate a CHECK.
		{6, strings.Replace(soldOutSaga, ";", " FORMAT4;", 1) + "ADVANCE 6s", "GET seat", "ann", "ann"},
	},
	saveformat.ServiceSkipsOnUncommittedSchema: {
		{6, stockTable + "INSERT INTO stock VALUES ('pen', 1);\nWHEN s PREFIX o/ DO INCR stock/pen/qty {value}\n" +
			"a: BEGIN\na: CREATE INDEX i ON stock (qty);\nb: PUT o/1 30\na: ROLLBACK\nADVANCE 10s", "GET stock/pen/qty", "1", "31"},
	},
	saveformat.SumsCountRecords: {
		{7, "MSET bob 5 zoe 5\nINVARIANT total SUM = 10\nSAGA s", "CHECK", "ERROR INVARIANT", "CHECK PASS"},
		{7, "SAGA s\nINVARIANT total SUM = 0", "PUT a 1", "OK", "ERROR INVARIANT"},
		// What is typed after an old run follows today's rules.
		{7, "MSET bob 5 zoe 5\nINVARIANT total SUM = 10", "SAGA s", "OK", "OK"},
		{7, "MSET bob 5 zoe 5\nSAGA s", "INVARIANT total SUM = 10", "OK", "OK"},
	},
	saveformat.WhenWaitsForFirstOffset: {
		{6, "KILL n3\nWHEN s PREFIX a/ DURABLE DO INCR b {value}", "WHENS", "ROWS 1", "ROWS 0"},
	},
}

// Each run ends in the same way after BACK has replayed it, and when it has been saved again, once and twice.
func TestRulesOfFormats(t *testing.T) {
	for rule := range saveformat.NumRules {
		if formatCases[rule] == nil {
			t.Errorf("rule %d has no case", rule)
		}
		for _, c := range formatCases[rule] {
			if !c.last.Has(rule) || (c.last + 1).Has(rule) {
				t.Errorf("the last format of rule %d is not %d", rule, c.last)
			}
			checkSavedOutcome(t, headerOfFormat(c.last)+c.script, c.query+" => "+c.old)
			checkSavedOutcome(t, headerOfFormat(c.last+1)+c.script, c.query+" => "+c.corrected)
		}
	}
}

func checkSavedOutcome(t *testing.T, script, check string) {
	t.Helper()
	for range 3 {
		s, disk, _ := replaySaved(t, script)
		exec(t, s, "z: BEGIN\nBACK\nSAVE again.kv")
		if results := exec(t, s, "z: "+check); results[len(results)-1].Error != nil {
			t.Errorf("%s\n%s\n%s", script, check, outputOf(results))
			return
		}
		script = disk["again.kv"]
	}
}

func TestRulesEndWithTheirRun(t *testing.T) {
	for _, old := range []string{
		headerOfFormat(4) + stockTable,
		headerOfFormat(6) + strings.Replace(stockTable, ";", " FORMAT4;", 1),
	} {
		disk := files{"old.kv": old + "INCR stock/ink/qty 1 => 1\n", "new.kv": "INCR stock/cup/qty 1 => ERROR NOT_NULL\n"}
		s := newOnEngine(t, Config{Policy: KeepGoing, ReadFile: disk.read, WriteFile: disk.write})
		checkRule(t, s, disk, "SOURCE old.kv; INCR stock/pen/qty 5 => NOT_NULL; SOURCE new.kv; SAVE again.kv")
		if n := strings.Count(disk["again.kv"], "# Rules of format"); n != 2 {
			t.Errorf("the format changes %d times in\n%s", n, disk["again.kv"])
		}
		checkScriptPasses(t, "again.kv", disk["again.kv"])
	}
}

// A saga that an old run has left open is compensated by today's rules, also if a user interface runs the events.
func TestBackgroundWorkAfterOldRun(t *testing.T) {
	for _, advance := range []string{"ADVANCE 6s", "<control> RUN FOR 6s"} {
		disk := files{"old.kv": headerOfFormat(4) + soldOutSaga}
		s := newOnEngine(t, Config{Policy: KeepGoing, ReadFile: disk.read, WriteFile: disk.write})
		checkRule(t, s, disk, "SOURCE old.kv\n"+advance+"\nGET seat => ann")
		checkReplays(t, s, disk)
	}
}

func TestFormatOfLink(t *testing.T) {
	webpage.Current = &webpage.Page{LinkFormat: 6, LinkFiles: map[string]bool{"/link.kv": true, "/data/link.csv": true}}
	defer func() { webpage.Current = nil }()
	for _, c := range []struct {
		file, line string
		want       saveformat.Number
	}{
		{"./link.kv", "PUT a 1", 6},
		{"-e1", "PUT a 1", 6},
		{"-", "IMPORT data/link.csv", 6},
		{"data/own.kv", "IMPORT link.csv", 6},
		{"link.kv", lang.RulesComment(4) + "\nPUT a 1", 4},
		{"-", "PUT a 1", 0},
		{"-", "IMPORT own.csv", 0},
		{"own.kv", "PUT a 1", 0},
	} {
		s := newOnEngine(t, Config{ReadFile: files{}.read})
		stmts, _ := lang.ParseFile(c.file, []byte(c.line))
		s.Execute(stmts[0], Place{File: c.file})
		if got, want := s.Journal()[0].Statement.Format, cmp.Or(c.want, saveformat.Latest); got != want {
			t.Errorf("%s in %s has format %d, want %d", c.line, c.file, got, want)
		}
	}
}

func TestSaveReportsDivergence(t *testing.T) {
	disk := files{}
	s := newOnEngine(t, Config{Policy: KeepGoing, WriteFile: disk.write})
	checkRule(t, s, disk, "PUT a 1; SAVE run.kv\n- does not repeat\n<store> b 2\nSAVE run.kv\n"+
		"+ the script does not repeat the run exactly (its last timestamp is @2, not @4; it runs ")
}
