package session

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"conclave/util/testutil/testsize"
)

// BACK and SAVE must work after the imported file is gone.
func TestReplayNeedsNoImportFile(t *testing.T) {
	disk, written := files{"a.csv": "ann,5\nzoe,7\n", "bad.csv": "ann\n"}, files{}
	s := newOnEngine(t, Config{WriteFile: written.write, ReadFile: func(path string) ([]byte, error) {
		if text, is := disk[path]; is {
			return []byte(text), nil
		}
		return nil, errors.New("gone")
	}})
	exec(t, s, "IMPORT a.csv; IMPORT bad.csv; SET mode pessimistic; PUT x 1\n"+
		"alice: BEGIN; IMPORT a.csv PREFIX p; COMMIT; PUT zoe 8; PUT zoe 9")
	clear(disk)
	exec(t, s, "alice: BACK; SCAN")
	exec(t, s, "SAVE it.kv")
	got := strings.ReplaceAll(written["it.kv"], " => OK\n", "\n")
	if want := savedHeader + `CLUSTER NODES 3 SEED 1
SET mode optimistic
# IMPORT a.csv
BEGIN OPTIMISTIC
PUT ann 5
PUT zoe 7
COMMIT => COMMITTED
SET mode pessimistic
PUT x 1
alice: BEGIN
# IMPORT a.csv PREFIX p
alice: PUT p/ann 5
alice: PUT p/zoe 7
alice: COMMIT => COMMITTED
alice: PUT zoe 8
alice: SCAN => ann=5 p/ann=5 p/zoe=7 x=1 zoe=8
`; got != want {
		t.Errorf("it is saved as\n%s\nand not\n%s", got, want)
	}
	for _, r := range exec(t, s, "BACK 5; SCAN => ann=5 x=1 zoe=7; BACK 4; SCAN => ann=5 zoe=7; "+
		"BACK 2\nSCAN => EMPTY") {
		if r.Error != nil {
			t.Errorf("%s: %v", r.Statement, r.Error)
		}
	}
}

func TestSaveWritesHowAFileWasRead(t *testing.T) {
	written := files{}
	s := newOnEngine(t, Config{WriteFile: written.write, ReadFile: func(string) ([]byte, error) {
		return []byte("id;at;s\n1;04.03.2024 12:00;\"\""), nil
	}})
	exec(t, s, "CREATE TABLE t (id INT, at TIMESTAMPTZ, s TEXT); SET TIME ZONE 'Asia/Tokyo';\n"+
		"IMPORT a.csv INTO t DATES DMY\nIMPORT b.csv PREFIX p DATA 'a;1'\n"+
		`IMPORT c.csv INTO t DATA "Report\nAt;ID\n13.03.2024 12:00;2\nSource: census"`+"\n"+
		`IMPORT d.csv INTO t DATA "id\nsecret"`+"\nSAVE it.kv")
	for _, want := range []string{
		"VALUES (1, '2024-03-04 03:00:00+00', '')",
		`IMPORT b.csv HEADER ON SEPARATOR comma ENCODING utf-8 QUOTES ON CANONICAL DATA "key,value\np/a,1\n" => OK`,
		`QUOTES ON CANONICAL DATA "at,id\n2024-03-13 03:00:00+00,2\n" => 1`,
		"IMPORT d.csv INTO t REFUSED TYPE DATA omitted => ERROR TYPE",
	} {
		if !strings.Contains(written["it.kv"], want) {
			t.Errorf("%s is not in\n%s", want, written["it.kv"])
		}
	}
}

// An older run may keep its file next to the script. An IMPORT that the user has added is not migrated.
func TestOlderRunReadsItsAttachment(t *testing.T) {
	const attachment = "IMPORT import-0123456789abcdef.csv"
	script := "# A saved conclave run: each statement with its result. Format 2.\n" +
		attachment + " INTO t => 1\nSELECT x FROM t WHERE name = 'Zoë' => 1.200\nIMPORT new.csv INTO t => ERROR SYNTAX\n"
	s := newOnEngine(t, Config{ReadFile: func(path string) ([]byte, error) {
		if path == "old.kv" {
			return []byte(script), nil
		}
		return []byte("name;x\nZo\xeb;1.200"), nil
	}})
	exec(t, s, "SOURCE old.kv")
	results := exec(t, s, "SELECT count(*) FROM t WHERE name = 'Zoë' AND x = 1.2 => 1")
	if failures := s.Failures(); len(failures) > 0 || results[0].Error != nil {
		t.Errorf("%v, %v", failures, results[0].Error)
	}
}

// importedCells has cells for each type, in the notations that files have.
var importedCells = [][]string{
	{"TEXT", "ann", `"a;b,c"`, `" x "`, `"say ""x"""`, "\"a\nb\"", "# a", "007", "1.200", "```", "Source: x"},
	{"INT", "1", "2024", "1 000", "-3", `" "`},
	{"NUMERIC", "1.200", "3,5", "0.125", "NaN"},
	{"FLOAT", "1e300", "0.1", "-Infinity"},
	{"DATE", "13.03.2024", "04/03/2024", "4 Mar 2024", "27.05.25"},
	{"TIMESTAMPTZ", "13.03.2024 10:00", "2024-01-01T10:00:00.5Z"},
	{"INTERVAL", "1 mon -2 days 3:04", "-90 minutes"},
	{"BOOL", "yes", "F"},
	{"CHAR(3)", "a", `" "`},
	{"BYTEA", `\x00ff`, "a"},
	{"JSONB", `"{""a"": [1, ""\r""]}"`, "null"},
	{"TEXT[]", `"{a,""b c"",NULL}"`, "{}"},
}

// randomImport returns statements that import a random file under the given name, and may create a table before.
func randomImport(random *rand.Rand, name string) string {
	pick := func(choices ...string) string { return choices[random.IntN(len(choices))] }
	var definitions, header []string
	rows := make([][]string, 1+random.IntN(4))
	for c := range 1 + random.IntN(3) {
		cells := importedCells[random.IntN(2)*random.IntN(len(importedCells))]
		header = append(header, fmt.Sprintf(pick("c%d", `"a, %d"`, `"# %d x"`), c))
		definitions = append(definitions, header[c]+" "+cells[0]+pick("", "", "", " UNIQUE"))
		for n := range rows {
			rows[n] = append(rows[n], pick(pick(cells[1:]...), pick(cells[1:]...), pick("", `""`)))
		}
	}
	data := pick("", "", "Report\n", "# a\n# b\n") + pick("", strings.Join(header, ";")+"\n")
	for _, row := range rows {
		data += strings.Join(row, ";") + "\n"
	}
	data += pick("", "", "\nSource: census")
	target := pick("INTO "+name, "INTO "+name, "INTO "+name+" "+pick("DATES DMY", "DECIMAL COMMA"), "PREFIX k"+name)
	statement := fmt.Sprintf("IMPORT f %s SEPARATOR semicolon%s DATA %q\n", target, pick("", " HEADER ON"), data)
	create := "CREATE TABLE " + name + " (" + strings.Join(definitions, ", ") + ");\n"
	return pick("", create, create) + pick(statement, "AUTO OFF\n"+statement+"RUN\nAUTO ON\n")
}

// The canonical rows and the stand-ins that SAVE writes must leave the same data at the same time as the files did.
func TestSavedImportsLeaveTheSameData(t *testing.T) {
	state := func(s *Sessions) string {
		return fmt.Sprint(exec(t, s, "SCAN")[0].Pairs, progressOf(s.cluster))
	}
	for seed := range uint64(testsize.Pick(10, 100)) {
		random := rand.New(rand.NewPCG(seed, 0))
		script := "SET TIME ZONE 'Asia/Tokyo';\n"
		for i := range 20 {
			script += randomImport(random, fmt.Sprint("t", i))
		}
		written := files{}
		live := newOnEngine(t, Config{WriteFile: written.write})
		exec(t, live, script+"SAVE it.kv")
		saved := written["it.kv"]
		replay, _, _ := replaySaved(t, saved)
		if got, want := state(replay), state(live); got != want || len(replay.Failures()) > 0 {
			t.Fatalf("seed %d: %v\n got %s\nwant %s\n%s\n%s", seed, replay.Failures(), got, want, script, saved)
		}
	}
}
