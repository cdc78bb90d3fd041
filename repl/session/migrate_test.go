package session

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"conclave/util/testutil/testsize"
)

// replaySaved sources a script, and returns its sessions, its files and its sentences.
func replaySaved(t *testing.T, script string) (*Sessions, files, string) {
	disk := files{"old.kv": script + "\n"}
	s := newOnEngine(t, Config{Policy: KeepGoing, ReadFile: disk.read, WriteFile: disk.write})
	return s, disk, sentencesOf(exec(t, s, "SOURCE old.kv"))
}

func TestSavedRefusalHasNoEffect(t *testing.T) {
	const format1Header = "# A saved conclave run: each statement with its result.\n"
	const table = "CREATE TABLE t (id INT PRIMARY KEY) => OK\n"
	const insert = "INSERT INTO t VALUES (1) => ERROR "
	const locked = "SET dialect postgres\na: BEGIN\na: LOCK TABLE t;\n"
	const waits = "INSERT INTO t VALUES (1) => WAITING\na: COMMIT\n"
	const isEmpty = "SELECT * FROM t => ROWS 0"
	for _, c := range []struct{ script, check string }{
		{"PUT a 1 => ERROR UNSUPPORTED", "GET a => NIL"},
		{"BEGIN\nPUT a 1\nPUT a 2 => ERROR UNSUPPORTED\nCOMMIT", "GET a => 1"},
		{"KILL n1 AT votes.in => ERROR NO_SUCH_POINT", "MSET a 1 z 1 => OK"},
		{table + insert + "TYPE # not supported", isEmpty},
		{"AFTER 1s PUT a 1 => ERROR SYNTAX", "ADVANCE 2s; GET a => NIL"},
		{"BREAK votes.in => ERROR NO_SUCH_POINT", "MSET a 1 z 1 => OK"},
		{table + "ALTER TABLE t ADD v TEXT DEFAULT current_setting('a.b', TRUE) => ERROR TYPE",
			"SELECT v FROM t => ERROR NO_SUCH_COLUMN"},
		{table + "ALTER TABLE t SPLIT AT VALUES (5) => ERROR UNSUPPORTED", "RANGES => ROWS 3"},
		{"PREPARE q AS SELECT 1;\nDEALLOCATE q => ERROR UNSUPPORTED", "EXECUTE q => 1"},
		{table + "DROP TABLE t => ERROR UNSUPPORTED", isEmpty},
		{table + insert + "SYNTAX", "STATUS T2 => ABORTED"},
		{table + "EXPLAIN SELECT 1 => ERROR SYNTAX\nPUT a 1", "STATUS T2 => COMMITTED"},
		{`IMPORT a.csv DATA "a,1" => ERROR SYNTAX`, "GET a => NIL"},
		{"SET dialect postgres\nBEGIN\nBREAK votes.in => ERROR NO_SUCH_POINT", "COMMIT => COMMITTED"},
		{table + locked + waits + "main: EXPECT ERROR SYNTAX", isEmpty},
		{table + locked + "USE b\n" + waits + "b: EXPECT ERROR UNSUPPORTED", isEmpty},
		{"SET dialect postgres\nBEGIN\nSELECT 1 => ERROR SYNTAX", "COMMIT => ERROR TXN_ABORTED"},
	} {
		s, disk, _ := replaySaved(t, format1Header+c.script)
		exec(t, s, "other: BEGIN\nBACK\n"+c.check+"\nSAVE new.kv")
		if len(s.Failures()) > 0 {
			t.Errorf("%s\nfailures: %v", c.script, s.Failures())
		}
		if strings.Count(disk["new.kv"], "Refused when") != 1 {
			t.Errorf("%s\nis saved again as\n%s", c.script, disk["new.kv"])
		}
		checkScriptPasses(t, "new.kv", disk["new.kv"])
		if s, _, _ := replaySaved(t, c.script); len(s.Failures()) == 0 {
			t.Errorf("%s\npasses without the header of SAVE", c.script)
		}
	}
}

func TestOtherSavedResultsMustMatch(t *testing.T) {
	for _, line := range []string{
		"SELECT 1 => 2",
		"SELECT 1 => ERROR TYPE",
		"PUT a 1 => ERROR CONFLICT",

		// SAVE writes none of these.
		"BEGIN\nCOMMIT => ERROR CONFLICT # not supported",
		"SELECT 1 => ERROR UNIQUE # not supported",
		"PUT a 1 => ERROR TYPE # not supported",
		"BEGIN\nCOMMIT => ERROR SYNTAX",
		"KILL n1 => ERROR SYNTAX",
		"AFTER 1s PUT a 1 => ERROR NO_SUCH_POINT",
		"SELECT 1 => ERROR NO_SUCH_POINT",
		"SELECT 1 => ERROR SYNTAX | ERROR UNIQUE",
		"SELECT 1; EXPECT ERROR SYNTAX",
		"CHECK => ERROR UNSUPPORTED",
		"RESET => ERROR UNSUPPORTED",
		"PUT a 1\nBACK => ERROR UNSUPPORTED",
		"SAVE a.kv => ERROR UNSUPPORTED",
		"IMPORT a.csv => ERROR UNSUPPORTED",
		"EXERCISE OFF => ERROR UNSUPPORTED",
	} {
		if s, _, _ := replaySaved(t, savedHeader+line); len(s.Failures()) == 0 {
			t.Errorf("%s passes", line)
		}
	}
}

func TestSaveMarksOnlyRefusedTypes(t *testing.T) {
	for statement, isMarked := range map[string]bool{
		"SELECT length(1, 2);": true,
		"SELECT 'a'::int;":     false,
		"SELECT nothing(1);":   false,
		"CREATE TABLE t (id INT PRIMARY KEY);\nAUTO OFF\nSELECT length(1, 2) FROM t;\nRUN": true,
	} {
		got, _ := savedScript(t, Config{}, statement)
		if !strings.Contains(got, "ERROR") || strings.Contains(got, "# not supported") != isMarked {
			t.Errorf("%s is saved as\n%s", statement, got)
		}
	}
}

// A run calls a function that does not exist. In its saved script, the name is then replaced with that
// of one that does, as if a later version had added it. The replay must have the same results.
func TestStandInEqualsRefusal(t *testing.T) {
	statements := []string{
		"BEGIN", "BEGIN", "COMMIT", "ROLLBACK",
		"INSERT INTO t (v) VALUES (1) RETURNING id", "UPDATE t SET v = v + 1", "SELECT sum(v) FROM t",
		"INSERT INTO t (v) VALUES (nothing(1))", "UPDATE t SET v = nothing(v)",
		"DELETE FROM t WHERE nothing(v) = 1", "SELECT nothing(v) FROM t FOR UPDATE",
		"EXPLAIN SELECT nothing(v) FROM t", "PREPARE q AS SELECT nothing(v) FROM t",
		"DECLARE c CURSOR FOR SELECT nothing(v) FROM t", "ALTER TABLE t ADD CHECK (nothing(v) > 0)",
	}
	for seed := range uint64(testsize.Pick(20, 200)) {
		random := rand.New(rand.NewPCG(seed, 0))
		pick := func(choices ...string) string { return choices[random.IntN(len(choices))] }
		script := "SET dialect " + pick("conclave", "postgres") + "\nCREATE TABLE t (id SERIAL PRIMARY KEY, v INT);\n"
		// After a savepoint, a refused statement keeps its table lock, which its stand-in does not take. So a run
		// either has savepoints, or looks at table locks.
		more := [][]string{{"SAVEPOINT s", "ROLLBACK TO s"}, {"LOCK TABLE t", "LOCKS"}}[seed%2]
		for range 20 {
			script += pick("a: ", "b: ") + pick(slices.Concat(statements, more)...) + ";\n"
		}
		saved, _ := savedScript(t, Config{}, script+"a: ROLLBACK\nb: ROLLBACK\nTRACE")
		saved = strings.ReplaceAll(saved, "nothing(", "abs(")
		if s, _, _ := replaySaved(t, saved); len(s.Failures()) > 0 {
			t.Fatalf("seed %d: %v\n%s", seed, s.Failures(), saved)
		}
	}
}
