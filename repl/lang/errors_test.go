package lang

import (
	"strings"
	"testing"
)

var syntaxCases = []struct {
	line string
	col  int
	want string
}{
	{"GTE bob", 1, `unknown word "GTE": did you mean GET?`},
	{"  comit", 3, `unknown word "comit": did you mean COMMIT?`},
	{"FROBNICATE", 1, `unknown word "FROBNICATE": a statement starts with a keyword; ` +
		`HELP INDEX lists them`},
	{"WAIT", 1, `unknown word "WAIT": use ADVANCE or AWAIT`},
	{"WAIT x", 1, `unknown word "WAIT": use AWAIT x`},
	{"RESTORE a", 1, `unknown word "RESTORE": see HELP RESTORE`},
	{"nodes 5", 7, `expected the end of the statement, found "5": CLUSTER NODES 5 sets the number ` +
		"of nodes; usage: NODES"},
	{"DASH", 1, `unknown word "DASH": did you mean DASHBOARD?`},
	{`"GET" a`, 1, `a statement starts with a keyword, which cannot be quoted: "GET"`},
	{"9a: GET x", 1, `"9a:" is not a session prefix: the name must be a letter, then letters, ` +
		`digits, _ or -, not "9a"`},
	{"a: b: GET x", 4, "two session prefixes on one statement, a: and b:"},
	{"| x", 1, `expected a statement, found | (to use it as data, quote it: "|")`},
	{"=> 3", 1, "=> needs a statement before it; on its own, write EXPECT ..."},
	{"GET", 4, "expected a key, found the end of the line; usage: GET key" + lockingForm},
	{"GET #a", 5, "expected a key, found a comment (quote data that starts with " +
		"# or --); usage: GET key" + lockingForm},
	{"GET; GET a", 4, "expected a key, found the end of the statement; usage: GET key" + lockingForm},
	{"PUT a => 3", 7, "expected a value, found =>; usage: PUT key value"},
	{"nodes 5 replicas 3", 7, `expected the end of the statement, found "5": CLUSTER sets the number ` +
		"of nodes; usage: NODES"},
	{"set name John Smith", 5, `unknown setting "name": PUT name "John Smith" writes a key, and HELP ` +
		"SETTINGS lists the settings"},
	{"set name = John", 5, `unknown setting "name": PUT name John writes a key, and HELP SETTINGS ` +
		"lists the settings"},
	{"set name John EX 10", 5, `unknown setting "name": PUT writes a key, and HELP SETTINGS lists the settings`},
	{"set name to be set", 5, `unknown setting "name": PUT writes a key, and HELP SETTINGS lists the settings`},
	{"set name a | b", 5, `unknown setting "name": PUT writes a key, and HELP SETTINGS lists the settings`},
	{"SAVE my v1.2 run.kv", 9, `quote a file name that contains a space: "my v1.2 run.kv"`},
	{"SAVE my run.kv", 9, `quote a file name that contains a space: "my run.kv"`},
	{"IMPORT my coins 2.csv PREFIX a",
		11, `quote a file name that contains a space: "my coins 2.csv"`},
	{"DO PUT a=3", 11, "write the key and value without =: PUT a 3"},
	{"delete t where k = 1", 10, "to delete rows, write DELETE FROM t WHERE ..."},
	{"PUT a = 3", 7, "write the key and value without =: PUT a 3"},
	{"put alice=100", 14, "write the key and value without =: PUT alice 100"},
	{"GET a = 3",
		7, `expected FOR or the end of the statement, found = (to use it as data, quote it: "=")` +
			"; usage: GET key" + lockingForm},
	{"put bob \u201c10 coins\u201d", 9, "\u201c is not a quote character: use \" or '"},
	{"\uff30\uff35\uff34 a 1", 1, "unknown word \"\uff30\uff35\uff34\": in ASCII that is PUT"},
	{"begin\uff1b commit", 1, "unknown word \"begin\uff1b\": in ASCII that is begin; " +
		"(\uff1b is a full-width semicolon: write ; to end a statement)"},
	{"INCR a \u22123", 8, "expected an integer or the end of the statement, found \"\u22123\": " +
		"in ASCII that is -3; usage: INCR key [by]"},
	{"PUT a b c", 9, `expected the end of the statement, found "c": quote a value that contains ` +
		"white space; usage: PUT key value"},
	{"GET a =>3", 7, `expected FOR or the end of the statement, found "=>3": put white space after =>` +
		"; usage: GET key" + lockingForm},
	{"GET a => 1 => 2", 12, `expected | or the end of the statement, found => ` +
		`(to use it as data, quote it: "=>"); HELP EXPECT shows the syntax`},
	{"BEGIN FOO", 7, `expected OPTIMISTIC, PESSIMISTIC, LOCKING, ON, AS, PRIORITY, RETRY, ISOLATION, ` +
		`SNAPSHOT, SERIALIZABLE, READ or the end of the statement, found "FOO"; ` +
		"HELP BEGIN shows the syntax"},
	{"BEGIN PRIORITY HIGH PRIORITY LOW", 21, `BEGIN has PRIORITY twice`},
	{"BEGIN READ ONYL", 12, `expected ONLY or COMMITTED, found "ONYL": did you mean ONLY? ` +
		"HELP BEGIN shows the syntax"},
	{"BEGIN SNAPSHOT SERIALIZABLE", 16, "BEGIN has an isolation level twice"},
	{"BEGIN AS OF now", 13, `expected a timestamp, found "now"; HELP BEGIN shows the syntax`},
	{"SCAN a LIMIT", 13, "expected an integer, found the end of the line; " +
		"HELP SCAN shows the syntax"},
	{"STEP 1.5", 6, `expected TIMER, POINT, SAGA, an integer, a node (n1, n2, ...) or the end of the ` +
		`statement, found "1.5"; ` +
		`HELP STEP shows the syntax`},
	{"ADVANCE 5", 9, `expected a duration with its unit, as in 5ms, found "5"; ` +
		"usage: ADVANCE duration"},
	{"ADVANCE 1D", 9, `expected a duration with its unit, as in 5ms, found "1D"; ` +
		"usage: ADVANCE duration"},
	{"KILL 2, n2", 9, "n2 is listed twice"},
	{"BEGIN T1", 7, "a transaction gets its ID when it begins: write BEGIN. To name its session, " +
		"write T1: BEGIN, and T1: before each of its statements"},
	{"commit txn t2", 8, "a statement takes no transaction ID: write COMMIT, in the transaction's session"},
	{"CLUSTER SITES A |", 18, "expected a key or key=value, as in SITES A=100 | B=50, found the end of the line"},
	{"CLUSTER SITES A = 1", 17, "write an item without white space around the =, as in A=100"},
	{"CLUSTER SITES A=1|B", 15, `put white space between the items of "A=1|B" and around a |, or quote the data`},
	{"KILL 3x", 6, `expected LEADER, CLEAR, a session, ALL, COORDINATOR or a node (n1, n2, ...), found "3x"; ` +
		"HELP KILL shows the syntax"},
	{"PARTITION n1 n2 | n3 N2", 22, "n2 is listed twice: a node can be in only one group"},
	{"PARTITION n1 |", 15, "expected a node (n1, n2, ...), found the end of the line; " +
		"usage: PARTITION n1 [n2 ...] | ..."},
	{"PARTITION n1|n2", 11, `expected a node (n1, n2, ...), found "n1|n2"; ` +
		"usage: PARTITION n1 [n2 ...] | ..."},
	{"DISK n1 BROKEN", 9, `expected FULL, FAIL or OK, found "BROKEN"; ` +
		"usage: DISK node FULL|FAIL|OK"},
	{"USE 9lives", 5, `"9lives" is not a valid session name: use a letter, then letters, ` +
		"digits, _ or -"},
	{"SET isolatoin snapshot", 5, `unknown setting "isolatoin": did you mean isolation? ` +
		"(PUT isolatoin snapshot writes a key)"},
	{"SET isolation snapshop", 15, `isolation must be snapshot, serializable or read committed, ` +
		`found "snapshop"`},
	{"SET gc maybe", 8, `gc must be on or off, found "maybe"`},
	{"SET sync 5", 10, `expected a duration with its unit, as in 5ms, found "5"; ` +
		"HELP SET shows the syntax"},
	{"HELP GTE", 6, `no help on "GTE": did you mean GET?`},
	{"EXPECT ERROR CONFLIT", 14, `unknown word "CONFLIT": did you mean CONFLICT?`},
	{"EXPECT CHECK ANOMALY G3", 22, `unknown word "G3": did you mean G0?`},
	{"EXPECT", 7, "expected an expectation, found the end of the line; " +
		"HELP EXPECT shows the syntax"},
	{"EXPECT a=1 b", 12, `expected another pair key=value, | or the end of the statement, ` +
		`found "b": quote a value that contains white space; HELP EXPECT shows the syntax`},
	{`PUT a"b" c`, 6, `a quote cannot start or end inside a word: write PUT "a\"b\"" c`},
	{"PUT a don't; GET b", 10, `a quote cannot start or end inside a word: write PUT a "don't"`},
	{`PUT "a"b c`, 8, `a quote cannot start or end inside a word: write PUT "\"a\"b" c`},
	{`GET "a"b c`, 8, "a quote cannot end inside a word: quote the whole word, or put white " +
		"space after the quote"},
	{`PUT "a"=b c`, 8, "a quote cannot start or end inside a word (except in the pairs of " +
		"EXPECT): quote the whole word"},
	{`GET "abc`, 5, "this quote is not closed on the same line"},
	{`GET "abc\"`, 5, "this quote is not closed on the same line"},
	{`GET "a\qb"`, 7, `\q is not a valid Go escape, such as \n \t \" \\ \x00 \u00e9`},
	{`GET "\xz"`, 6, `\x is not a valid Go escape, such as \n \t \" \\ \x00 \u00e9`},
	{"GET a\x01b", 6, `the byte \x01 is a raw control byte: write it as an escape, "\x01"`},
	{"GET a\u0085", 6, `the byte \u0085 is a raw control byte: write it as an escape, "\u0085"`},
	{"GET 'a\xff'", 7, `the byte \xff is not UTF-8: save the script as UTF-8. In binary data, write "\xff"`},
	{"SAY a\x1b[1m", 6, `the byte \x1b is a raw control byte: write it as an escape, "\x1b"`},
	{"GET a # \x01", 9, `the byte \x01 is a raw control byte: write it as an escape, "\x01"`},
	{"GET a # \x00", 9, `the byte \x00 is a NUL byte: save the script as UTF-8. In binary data, write "\x00"`},
}

// TestSyntax checks the exact message and column of common syntax errors.
func TestSyntax(t *testing.T) {
	for _, c := range syntaxCases {
		_, errs := ParseLine(c.line, 7)
		if len(errs) == 0 {
			t.Errorf("%q parses", c.line)
			continue
		}
		e := errs[0]
		if e.Pos != (Pos{7, c.col}) || e.Message != c.want || e.Code != CodeSyntax {
			t.Errorf("%q\n got %v\nwant 7:%d: %s", c.line, e, c.col, c.want)
		}
	}
}

const invalidLines = `COMMIT now
BEGIN READ
BEGIN ON
BEGIN AS 3
BEGIN READ ONLY READ ONLY
BEGIN OPTIMISTIC PESSIMISTIC
SCAN a b c
SCAN PREFIX
SCAN LIMIT
SCAN a LIMIT x
CPUT a b
INCR a x
INCR a 1.0
USE
USE a ON
AWAIT
KILL
KILL n1 AT
KILL n1 votes.in
KILL n1 AT votes.in x
RECOVER
PARTITION
PARTITION |
PARTITION n1 | | n2
PARTITION n1 | n1
DROP
DROP n1
DROP m1 2
DELIVER n1 n2
DELIVER 12
DELAY n1 n2
LATENCY
LATENCY 1ms 2ms 3ms
CORRUPT n1
RESOLVE T1 COMMIT
RESOLVE T1 ROLLBACK ON n1
AUTO
AUTO MAYBE
STEP x
STEP n1 vote-timeot T1
STEP n1 inquiry
STEP n1 T1
STEP n1 2
RUN 5
BREAK
BREAK n1
BACK x
NODES n1
WAL 5 n1
STATUS alice
DIAGRAM TO
SHOW nothing
CHECK READ COMMITTED
INVARIANT
INVARIANT x SUM
INVARIANT x SUM a b c = 1
INVARIANT x SUM KEYS = 1
INVARIANT x SUM a=1
EXPLORE f CRASHES
EXPLORE f CRASHES 1 CRASHES 2
CLUSTER NODES
CLUSTER FOO
CLUSTER SPLIT
CLUSTER NODES 3 NODES 4
SPLIT
SET
SET gc
SET gc on off
SET isolation read
SOURCE
SOURCE ""
SAVE
SAVE HISTORY
TIMING
HELP nonsense
HELP GET PUT
EXPECT |
EXPECT a |
EXPECT a b
EXPECT OK 5
EXPECT PHASES
EXPECT ROWS x
EXPECT ERROR CONFLICT LOCKED
EXPECT ERROR NOPE
EXPECT CHECK
EXPECT CHECK ANOMALY
EXPECT a=1 OK
EXPECT "a"b
EXPECT a=b"c"
EXPECT a=b="c"
GET a =>
GET a;; => 1
GET a => 1; => 1`

// TestInvalidLines checks lines that must not parse, whatever the message.
func TestInvalidLines(t *testing.T) {
	for line := range strings.SplitSeq(invalidLines, "\n") {
		if stmts, errs := ParseLine(line, 1); len(errs) == 0 {
			t.Errorf("%q parses: %v", line, stmts)
		}
	}
}

// TestContinuesAfterError checks that the statements after an invalid one keep their order and
// session.
func TestContinuesAfterError(t *testing.T) {
	for _, c := range []struct{ line, want string }{
		{"PUT a 1; bob: GTE b => ERROR SYNTAX; GET c",
			`PUT a 1 ~ bob/!unknown word "GTE": did you mean GET? ~ bob/EXPECT ERROR SYNTAX ~ bob/GET c`},
		{`PUT a"b" 1 => ERROR SYNTAX`, `!a quote cannot start or end inside a word: write PUT "a\"b\"" 1` +
			" ~ EXPECT ERROR SYNTAX"},
		{"GET \x01 => ERROR SYNTAX", `!the byte \x01 is a raw control byte: write it as an escape, ` +
			`"\x01" ~ EXPECT ERROR SYNTAX`},
	} {
		if got := describeLine(c.line); got != c.want {
			t.Errorf("%q\n got %s\nwant %s", c.line, got, c.want)
		}
	}
}

func TestErrorsShowNoControlBytes(t *testing.T) {
	for _, line := range []string{"\u202eGET", `"\x1b[31m" x`, `SET "\x1b" 1`, `HELP "\x1b"`,
		`USE "\x1b"`, `KILL "\x1b"`, `EXPECT ERROR "\x07"`, "GET \"\\\x1b\"", "\u202e: GET x",
		`EXPECT "\x00"=`, "\"a\\\u202e"} {
		_, errs := ParseLine(line, 1)
		for _, e := range errs {
			if text := e.Error(); Escape(text) != text {
				t.Errorf("%q: %q", line, text)
			}
		}
	}
	e := Error{File: "a\x1b.kv", Pos: Pos{1, 2}, Code: CodeSyntax, Message: "x"}
	if got, want := e.Error(), `a\x1b.kv:1:2: SYNTAX: x`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestLongWordsAreClipped(t *testing.T) {
	_, errs := ParseLine(strings.Repeat("é", 1000), 1)
	if n := len(errs[0].Message); n > 200 {
		t.Errorf("a message of %d bytes", n)
	}
}

// TestDistantGuessMustParse checks that a word of another system is not taken for a typing mistake.
func TestDistantGuessMustParse(t *testing.T) {
	for line, want := range map[string]string{
		"GETSET a 2": "", "REPEAT 3 INCR a": "", "GETDEL a": "",
		"PTU a": "PUT?", "comit T1": "COMMIT?", "ROLBAK": "ROLLBACK?", "selct * from t": "SELECT?",
	} {
		_, errs := ParseLine(line, 1)
		if len(errs) == 0 {
			t.Fatalf("%s is a statement: remove it from this test", line)
		}
		if _, got, _ := strings.Cut(errs[0].Message, "did you mean "); got != want {
			t.Errorf("%s: %s, want the guess %q", line, errs[0].Message, want)
		}
	}
}
