package session

import (
	"math/rand/v2"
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

func TestSavedRefusalIsRepeated(t *testing.T) {
	const table = "CREATE TABLE t (id INT PRIMARY KEY) => OK\n"
	const insert = "INSERT INTO t VALUES (1) => ERROR "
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
		{table + strings.Repeat(insert+"SYNTAX\n", maxChangedTrials+2), isEmpty},
		{"SET dialect postgres\nBEGIN\nSELECT 1 => ERROR SYNTAX", "COMMIT => ERROR TXN_ABORTED"},
	} {
		s, disk, notes := replaySaved(t, savedHeader+c.script)
		exec(t, s, "other: BEGIN\nBACK\n"+c.check+"\nSAVE new.kv")
		if len(s.Failures()) > 0 || !strings.Contains(notes, "it would work in this version") {
			t.Errorf("%s\nfailures: %v\n%s", c.script, s.Failures(), notes)
		}
		if got := strings.Count(disk["new.kv"], "ERROR"); got != strings.Count(c.script+c.check, "ERROR") {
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

func TestUnchangedRefusalKeepsItsMessage(t *testing.T) {
	_, _, got := replaySaved(t, savedHeader+"SELECT 1 LIMIT -1 => ERROR SYNTAX")
	if !strings.Contains(got, "must not be negative") || strings.Contains(got, "this version") {
		t.Error(got)
	}
}

// refusalCase is a saved script, with its numbers of warnings that a statement would work, or may work.
type refusalCase struct {
	script             string
	numWould, numMaybe int
}

func checkRefusalCases(t *testing.T, cases map[string]refusalCase) {
	const table = "CREATE TABLE t (id INT PRIMARY KEY);\n"
	for name, c := range cases {
		s, _, got := replaySaved(t, savedHeader+table+c.script)
		hasWarnings := strings.Count(got, "would work") == c.numWould && strings.Count(got, "may work") == c.numMaybe
		if len(s.Failures()) > 0 || !hasWarnings {
			t.Errorf("%s: the failures are %v\n%s", name, s.Failures(), got)
		}
	}
}

func TestWarningsOfSavedRefusals(t *testing.T) {
	const (
		insert   = "INSERT INTO t VALUES (1) => "
		forced   = insert + "ERROR SYNTAX\n"
		refused  = "SELECT nothing(1) => ERROR SYNTAX\n"
		locked   = "SET dialect postgres\na: BEGIN\na: LOCK TABLE t;\n"
		unlocked = "WAITING\na: COMMIT\n"
		toRoman  = "SELECT to_char(now(), 'RM J')"
	)
	checkRefusalCases(t, map[string]refusalCase{
		"a trial leaves no row for the next one": {forced + forced, 2, 0},
		"a trial sees the statements since the previous one": {
			refused + insert + "1\n" + forced, 0, 1},
		"a trial does not see an undone statement": {
			insert + "1\n" + refused + "BACK 2\nPUT a 1; PUT b 1; PUT c 1; PUT d 1; PUT e 1\n" + forced, 1, 0},
		"the refusal replaces a later error of binding": {
			"SELECT abs(1), missing FROM t => ERROR SYNTAX", 0, 1},
		"trials are limited for each code": {
			strings.Repeat(forced, maxChangedTrials+1) + insert + "ERROR UNSUPPORTED", maxChangedTrials + 1, 1},
		"unchanged refusals do not count towards the limit": {
			strings.Repeat(refused, maxChangedTrials) + forced, 1, 0},
		"an IMPORT with its data is forced": {`IMPORT a.csv DATA "a,1" => ERROR SYNTAX`, 1, 0},
		"a statement that did not wait is refused before it waits": {
			"a: BEGIN; LOCK x\nPUT x 1 => ERROR UNSUPPORTED", 0, 1},
		"a trial follows BACK to a shorter run": {
			insert + "1\n" + strings.Repeat(refused, 3) + "BACK 4\n" + forced, 1, 0},
		"a trial has the cluster of the run": {
			"CLUSTER NODES 5\nKILL n5 => ERROR UNSUPPORTED", 1, 0},
		"without a journal there is no trial": {"SET journal off\nPUT a 1\nSELECT 1 => ERROR SYNTAX", 0, 1},
		"without a trial, an unchanged refusal keeps its own error": {
			"SET journal off\n" + refused + "PREPARE q AS " + refused + "BEGIN\nDECLARE c CURSOR FOR " + refused, 0, 0},
		"EXECUTE waits for its table before it is refused": {
			"PREPARE p AS DELETE FROM t;\n" + locked + "EXECUTE p => " + unlocked + "EXPECT ERROR SYNTAX", 0, 1},
		"the setting that was supported is not refused": {
			"ALTER TABLE t ADD v TEXT DEFAULT current_setting('transaction_isolation');\n" +
				"INSERT INTO t (id) VALUES (1) => ERROR UNSUPPORTED", 1, 0},
		"current_setting repeats no other refusal": {
			"ALTER TABLE t ADD v TEXT DEFAULT current_setting('timezone');\n" +
				"INSERT INTO t (id) VALUES (1) => ERROR SYNTAX", 1, 0},
		"a refusal after a wait is forced": {
			locked + insert + unlocked + "main: EXPECT ERROR SYNTAX", 0, 1},
		"USE names the session that waits": {
			locked + "USE b\n" + insert + unlocked + "b: EXPECT ERROR SYNTAX", 0, 1},
		"only the first EXPECT ends a wait": {
			locked + insert + unlocked + "EXPECT 1\nSELECT nothing(1); EXPECT ERROR SYNTAX", 0, 0},
		"UNSUPPORTED after a wait may arise by itself": {
			insert + "1\n" + locked + toRoman + " FROM t => " + unlocked + "EXPECT ERROR UNSUPPORTED", 0, 0},
		"a trial runs the events for which it waits": {
			"SET dialect postgres\nAUTO OFF\n" + insert + "WAITING\nRUN\nmain: EXPECT ERROR UNSUPPORTED", 0, 1},
		"current_setting in a default is refused when it is evaluated": {
			"ALTER TABLE t ADD v TEXT DEFAULT current_setting('timezone');\n" +
				"INSERT INTO t (id) VALUES (1) => ERROR UNSUPPORTED", 0, 1},
	})
}

// A new copy for each trial would make the cost of a replay quadratic.
func TestUnchangedRefusalsShareOneCopy(t *testing.T) {
	s, _, _ := replaySaved(t, savedHeader+"PUT a 1\nSELECT nothing(1) => ERROR SYNTAX")
	first := s.trials.copy
	exec(t, s, "SOURCE old.kv")
	if first == nil || s.trials.copy != first {
		t.Error("the second trial has copied the run again")
	}
}

func TestSavedRefusalHasNoTrialIfRunCannotBeCopied(t *testing.T) {
	for name, prevent := range map[string]func(*Sessions){
		"on an external store": func(s *Sessions) { s.external = &externalStore{} },
		"after ENLIST":         func(s *Sessions) { s.enlisted.hasEnlisted = true },
		"after an interrupt":   func(s *Sessions) { s.interrupt.cancelled.Store(true) },
	} {
		s, _, _ := replaySaved(t, "PUT a 1")
		prevent(s)
		if s.trials.catchUp(s) {
			t.Errorf("the run is copied %s", name)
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
func TestForcedRefusalEqualsRealOne(t *testing.T) {
	statements := []string{
		"BEGIN", "BEGIN", "COMMIT", "ROLLBACK", "SAVEPOINT s", "ROLLBACK TO s", "LOCK TABLE t", "LOCKS",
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
		for range 20 {
			script += pick("a: ", "b: ") + pick(statements...) + ";\n"
		}
		saved, _ := savedScript(t, Config{}, script+"a: ROLLBACK\nb: ROLLBACK\nTRACE")
		saved = strings.ReplaceAll(saved, "nothing(", "abs(")
		if s, _, _ := replaySaved(t, saved); len(s.Failures()) > 0 {
			t.Fatalf("seed %d: %v\n%s", seed, s.Failures(), saved)
		}
	}
}
