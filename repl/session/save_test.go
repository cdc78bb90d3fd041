package session

import (
	"errors"
	"strings"
	"testing"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/result"
)

// savedScript runs text, and returns the script that SAVE then writes, with the result of SAVE.
func savedScript(t *testing.T, config Config, text string) (string, Result) {
	t.Helper()
	written := files{}
	config.WriteFile = written.write
	s := newOnEngine(t, config)
	exec(t, s, text)
	r := exec(t, s, "SAVE it.kv")[0]
	return written["it.kv"], r
}

const savedHeader = "# A saved conclave run: each statement with its result. Format 8.\n"

func TestSaveWritesConfigAsCluster(t *testing.T) {
	flags := Config{Nodes: 4, Seed: 9, Splits: []string{"b", "c x", "d"}}
	for _, c := range []struct {
		config     Config
		text, want string
	}{
		{Config{}, "PUT a 1", "CLUSTER NODES 3 SEED 1 => OK\nPUT a 1 => OK\n"},
		{Config{Seed: 7}, "PUT a 1", "CLUSTER NODES 3 SEED 7 => OK\nPUT a 1 => OK\n"},
		{flags, "PUT a 1; CLUSTER NODES 2", "CLUSTER NODES 2 SEED 9 => OK\n"},
		{flags, "CLUSTER SEED 3; PUT a 1; RESET",
			"CLUSTER NODES 4 SEED 3 SPLIT b \"c x\" d => OK\n"},
		{Config{}, "SET isolation serializable; RESET; SET dialect postgres",
			"CLUSTER NODES 3 SEED 1 => OK\nSET dialect conclave => OK\n" +
				"SET isolation serializable => OK\nSET mode optimistic => OK\nSET dialect postgres => OK\n"},
		{Config{}, "SET dialect postgres; SET isolation snapshot; RESET",
			"CLUSTER NODES 3 SEED 1 => OK\nSET dialect postgres => OK\nSET isolation snapshot => OK\n"},
		{flags, "CLUSTER LATENCY 1ms 2ms\nCLUSTER SPLIT x y z LATENCY",
			"CLUSTER NODES 4 SEED 9 LATENCY 1ms 2ms SPLIT b \"c x\" d => OK\n"},
	} {
		if got, _ := savedScript(t, c.config, c.text); got != savedHeader+c.want {
			t.Errorf("%s with %+v is saved as\n%s", c.text, c.config, got)
		}
	}
	if _, r := savedScript(t, Config{Seed: 1 << 63}, "PUT a 1"); len(r.Notes) == 0 ||
		!strings.Contains(r.Notes[0], "--seed 9223372036854775808") {
		t.Errorf("notes for a seed too large for CLUSTER: %v", r.Notes)
	}
}

func TestSaveOmitsNonReplayableStatements(t *testing.T) {
	got, _ := savedScript(t, Config{},
		"GTE x\nPUT a 1 => OK\nEXPECT 7\nSAVE other.kv\nSAY hi; there\n"+
			"alice:\nalice: PAUSE\nb: USE b ON n9\nTIMING ON\nHELP; DASHBOARD; DIAGRAM T1 TO t1.svg\n"+
			"EXPLORE f.kv\nPUT b 2; BACK")
	want := savedHeader + "CLUSTER NODES 3 SEED 1 => OK\nPUT a 1 => OK\n" +
		"SAY hi; there\nUSE alice\nalice: PAUSE\n" +
		"b: USE b ON n9 => ERROR NO_SUCH_NODE\nTIMING ON => OK\n"
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestSaveBlockedImport(t *testing.T) {
	config := Config{ReadFile: func(string) ([]byte, error) { return []byte("k\n1\n2\n"), nil }}
	const waits = "AUTO OFF; IMPORT a.csv INTO t; RUN"
	got, _ := savedScript(t, config, "CREATE TABLE t (k INT PRIMARY KEY); "+waits)
	if !strings.Contains(got, "VALUES (1), (2) => WAITING") {
		t.Errorf("got\n%s", got)
	}
	got, _ = savedScript(t, config, waits)
	if !strings.Contains(got, `IMPORT a.csv INTO t HEADER ON SEPARATOR comma ENCODING utf-8 QUOTES ON `+
		`CANONICAL COLUMNS "k INT PRIMARY KEY" DATA "k\n1\n2\n" => WAITING`) {
		t.Errorf("got\n%s", got)
	}
}

func TestSaveQuotesExpectedValues(t *testing.T) {
	got, _ := savedScript(t, Config{},
		`PUT a "\x00 ok"; GET a; PUT a "a=b"; GET a; PUT a OK; GET a; SCAN
PUT "c d" "e=\"f"; SCAN; GET nobody; SCAN x; NODES; STATUS; INCR n; DELETE a`)
	for _, line := range []string{
		`GET a => "\x00 ok"`, `GET a => "a=b"`, `GET a => "OK"`, `SCAN => a=OK`,
		`SCAN => a=OK "c d"="e=\"f"`, `GET nobody => NIL`, `SCAN x => EMPTY`, `NODES => ROWS 3`,
		`STATUS => COMMITTED`, `INCR n => 1`,
	} {
		if !strings.Contains(got, line+"\n") {
			t.Errorf("there is no line %s in\n%s", line, got)
		}
	}
	long := strings.Repeat("x", result.MostExpected+1)
	got, _ = savedScript(t, Config{}, "PUT a "+long+"\nGET a\nSCAN")
	if !strings.HasSuffix(got, "\nGET a => OK\nSCAN => OK\n") {
		t.Errorf("a long value: ...%s", got[len(got)-40:])
	}
}

func TestSaveErrors(t *testing.T) {
	s := newOnEngine(t, Config{WriteFile: func(string, []byte) error { return errors.New("disk full") }})
	r := exec(t, s, "PUT a 1\nSAVE f.kv")[1]
	if r.Error == nil || r.Error.Code != errcode.IO || r.Error.Message != "cannot write f.kv: disk full." {
		t.Errorf("got %v", r.Error)
	}
	s = newOnEngine(t, Config{})
	padding := strings.Repeat(" a "+strings.Repeat("x", lang.MaxLine/4-1000), 4)
	wide := strings.Repeat(`\a`, 1500) // it fits on the line, but its canonical form is twice as long
	r = exec(t, s, "MSET"+padding+` b "`+wide+`"`+"\nSAVE f.kv")[1]
	if r.Error == nil || r.Error.Code != errcode.Limit {
		t.Errorf("line too long: got %v", r.Error)
	}
	r = exec(t, newOnEngine(t, Config{}), "SAVE "+lang.Quote(t.TempDir()))[0]
	if r.Error == nil || r.Error.Code != errcode.IO {
		t.Errorf("directory: got %v", r.Error)
	}
	text, _ := savedScript(t, Config{},
		"PUT bob 1; KILL n3 AT votes.in; AUTO OFF\na: KILL n1; RECOVER n1\n"+
			"a: GET bob; KILL n1; RUN")
	if !strings.HasSuffix(text, "KILL CLEAR\n") {
		t.Errorf("the crash point is not disarmed: %s", text)
	}
}

func TestDiagramFormatFollowsExtension(t *testing.T) {
	written := files{}
	s := newOnEngine(t, Config{WriteFile: written.write})
	exec(t, s, "BEGIN; PUT bob 1; PUT zoe 1; COMMIT")
	text := exec(t, s, "DIAGRAM")[0]
	if !strings.Contains(text.Text, "PREPARE") || text.Subject != "T1" {
		t.Errorf("got %q", text.Text)
	}
	for name, begins := range map[string]string{"a.txt": text.Text, "b.SVG": "<svg", "c.mmd": "---"} {
		r := exec(t, s, "DIAGRAM T1 TO "+name)[0]
		if r.Error != nil || r.Text != "" || !strings.HasPrefix(written[name], begins) {
			t.Errorf("%s: %v %q", name, r.Error, written[name])
		}
	}
	for name, code := range map[string]string{"a.png": errcode.IO, "a": errcode.IO, "no/a.svg": errcode.IO} {
		if r := exec(t, s, "DIAGRAM T1 TO "+name)[0]; r.Error == nil || r.Error.Code != code {
			t.Errorf("%s: %v", name, r.Error)
		}
	}
	wantResults(t, exec(t, s, "DIAGRAM T9; z: DIAGRAM"),
		"main DIAGRAM T9: error NO_SUCH_TXN", "z DIAGRAM: error NO_TXN [new session z]")
}

func TestOnlyDataThatIsTooLongForALineIsDetached(t *testing.T) {
	var w scriptWriter
	for _, size := range []int{1, lang.MaxLine} {
		data := strings.Repeat("x", size)
		got := w.detachData(lang.Statement{Node: lang.Import{File: "f.csv", HasData: true, Data: data}}).Node.(lang.Import)
		isAttached := len(w.attachments) == 1 && w.attachments[0] == attachment{got.File, data} && got.File != "f.csv"
		if isAttached != (size > 1) || got.HasData == isAttached {
			t.Errorf("%d bytes: attached = %t, inline = %t", size, isAttached, got.HasData)
		}
	}
}
