package lang

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	_ "conclave/engine/enginetest/steady"
	"conclave/sql/parse"
	"conclave/util/text/kvtext"
)

var canonicalCases = []struct{ line, want string }{
	{"begin", "BEGIN"},
	{"begin serializable on N2 optimistic", "BEGIN SERIALIZABLE ON n2 OPTIMISTIC"},
	{"BEGIN isolation read committed pessimistic", "BEGIN ISOLATION READ COMMITTED PESSIMISTIC"},
	{"BEGIN READ COMMITTED READ ONLY", ""},
	{"BEGIN READ ONLY AS OF 3", ""},
	{"BEGIN AS OF 007 SNAPSHOT", ""},
	{"del 'a b'", `DELETE "a b"`},
	{"abort", "ROLLBACK"},
	{"SCAN", ""},
	{"scan a", "SCAN a"},
	{"scan a b limit 0", "SCAN a b LIMIT 0"},
	{"SCAN PREFIX \"\" LIMIT -3", ""},
	{"CPUT a NIL NIL", ""},
	{"INCR a +99999999999999999999", ""},
	{"LOCK a", ""},
	{"use alice on n3", "USE alice ON n3"},
	{"await Alice", "AWAIT Alice"},
	{"kill n3", "KILL n3"},
	{"kill coordinator at VOTES.in 2", "KILL COORDINATOR AT votes.in 2"},
	{"KILL n1 AT No.Such.Point", ""},
	{"kill clear", "KILL CLEAR"},
	{"recover all", "RECOVER ALL"},
	{"RECOVER n01", "RECOVER n1"},
	{"RECOVER n0", ""},
	{"PARTITION n1 n2 | n10", ""},
	{"PARTITION n1", ""},
	{"HEAL", ""},
	{"drop n1 n2", "DROP n1 n2"},
	{"DUP n1 n2 3", ""},
	{"DROP M12", "DROP m12"},
	{"DELIVER m7", ""},
	{"DELAY n1 n2 0", ""},
	{"DELAY n1 n2 1000ms", ""},
	{"LATENCY 1ms", ""},
	{"LATENCY 1ms 1.5s", ""},
	{"kill node 2,3 at vote.sent 2", "KILL n2 n3 AT vote.sent 2"},
	{"recover node-1, node2", "RECOVER n1 n2"},
	{"kill leader a,b", "KILL LEADER a,b"},
	{"vote 3 no", "VOTE n3 NO"},
	{"vote 3 yes", "VOTE n3 YES"},
	{`VOTE n3 NO "sold out"`, ""},
	{`cluster sites A=1, "seed" | "x=y"="" seed 2`, `CLUSTER SEED 2 SITES A=1 "seed" | "x=y"=""`},
	{"disk n1 full", "DISK n1 FULL"},
	{"CORRUPT n1 4", ""},
	{"CHECKPOINT", ""},
	{"CHECKPOINT n2", ""},
	{"resolve t4 abort on n1", "RESOLVE T4 ABORT ON n1"},
	{"RESOLVE T4 COMMIT ON n1", ""},
	{"auto off", "AUTO OFF"},
	{"STEP", ""},
	{"STEP -1", ""},
	{"step N2", "STEP n2"},
	{"step n2 Vote-Timeout t4", "STEP n2 vote-timeout T4"},
	{"RUN", ""},
	{"RUN 10ms", ""},
	{"ADVANCE 99999999h", ""},
	{"BREAK CLEAR", ""},
	{"BACK 2", ""},
	{"nodes", "NODES"},
	{"LOCKS n1", ""},
	{"VERSIONS", ""},
	{"VERSIONS versions", ""},
	{"WAL", ""},
	{"WAL 3", ""},
	{"wal n1 3", "WAL n1 3"},
	{"TRACE 10", ""},
	{"STATUS", ""},
	{"DIAGRAM TO 'a b.txt'", `DIAGRAM TO "a b.txt"`},
	{"DIAGRAM T4", ""},
	{"WHY", ""},
	{"show ISOLATION", "SHOW isolation"},
	{"check serializable", "CHECK SERIALIZABLE"},
	{"invariant money sum a z = 30", "INVARIANT money SUM a z = 30"},
	{"INVARIANT money SUM = -1", ""},
	{"INVARIANT money SUM PREFIX a = 1", ""},
	{"INVARIANT money SUM KEYS prefix keys = 1", ""},
	{`INVARIANT money SUM "keys" keys = 1`, ""},
	{"explore f.kv dups 2 crashes 1", "EXPLORE f.kv CRASHES 1 DUPS 2"},
	{"explore f.kv together delays 0", "EXPLORE f.kv DELAYS 0 TOGETHER"},
	{"explore f.kv expect drops 1", "EXPLORE f.kv DROPS 1 EXPECT"},
	{"cluster seed 7 nodes 4 latency 1ms 2ms split a nodes", "CLUSTER NODES 4 SEED 7 LATENCY 1ms " +
		"2ms SPLIT a nodes"},
	{"CLUSTER", ""},
	{"SPLIT on ON n2", ""},
	{"set ISOLATION Read Committed", "SET isolation read committed"},
	{"SET isolation read-committed", "SET isolation read committed"},
	{"SET isolation 'read committed'", "SET isolation read committed"},
	{"SET one-phase OFF", "SET one-phase off"},
	{"SET latency 1ms 3ms", ""},
	{"SET vote-timeout 2s", ""},
	{"SOURCE 'a;b.kv'", `SOURCE "a;b.kv"`},
	{"LESSON", ""},
	{"LESSON transfer", ""},
	{"timing on", "TIMING ON"},
	{"help begin", "HELP BEGIN"},
	{"help GC", "HELP gc"},
	{"HELP points", "HELP POINTS"},
	{"HELP Decision.Logged", "HELP decision.logged"},
	{"expect ok | committed | Nil", "EXPECT OK | COMMITTED | NIL"},
	{"EXPECT phases 2 | rows 3", "EXPECT PHASES 2 | ROWS 3"},
	{"EXPECT error", "EXPECT ERROR"},
	{`EXPECT error | "error"`, `EXPECT ERROR | "error"`},
	{"EXPECT error outcome_unknown", "EXPECT ERROR OUTCOME_UNKNOWN"},
	{"EXPECT check pass | check anomaly g-SINGLE", "EXPECT CHECK PASS | CHECK ANOMALY G-single"},
	{`EXPECT "OK" | 'a=1' | "PHASES" | hello`, `EXPECT "OK" | "a=1" | "PHASES" | hello`},
	{`EXPECT a=1 "b b"="1 2" c="3 4" 'd d'=5 e= "f"=""`,
		`EXPECT a=1 "b b"="1 2" c="3 4" "d d"=5 e= f=`},
	{`EXPECT a=b=c "x=y"=z`, ""},
	{`EXPECT a=#x a=--y "#k"=1 a=|`, ""},
	{`EXPECT ok=1 | OK`, ""},
	{`EXPECT CONFLICT | busy | "CONFLICT" | "busy" | error busy`,
		`EXPECT CONFLICT | busy | "CONFLICT" | "busy" | ERROR BUSY`},
}

// TestCanonical checks the canonical text of each form of each statement. An empty want means the
// line is already canonical.
func TestCanonical(t *testing.T) {
	for _, c := range canonicalCases {
		if c.want == "" {
			c.want = c.line
		}
		if got := describeLine(c.line); got != c.want {
			t.Errorf("%q\n got %s\nwant %s", c.line, got, c.want)
		}
	}
}

// TestCanonicalOfBuiltStatements checks that code can omit the fields that only the parser sets.
func TestCanonicalOfBuiltStatements(t *testing.T) {
	for _, c := range []struct {
		s    Stmt
		want string
	}{
		{Begin{Isolation: Serializable, Mode: Pessimistic}, "BEGIN PESSIMISTIC SERIALIZABLE"},
		{Step{HasN: true, N: N(3)}, "STEP 3"},
		{Advance{D(1500000)}, "ADVANCE 1.5ms"},
		{Invalid{}, ""},
		{nil, ""},
	} {
		if got := Canonical(c.s); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

// TestExamplesUseTheirStatement checks that each row's example parses and contains its statement.
func TestExamplesUseTheirStatement(t *testing.T) {
	for _, r := range Rows() {
		var stmts []Statement
		for line := range strings.Lines(r.Example) {
			these, errs := ParseLine(strings.TrimSuffix(line, "\n"), 1)
			if len(errs) > 0 {
				t.Errorf("%s: %v", r.Example, errs[0])
			}
			stmts = append(stmts, these...)
		}
		if !slices.ContainsFunc(stmts, func(st Statement) bool { return RowOf(st.Node) == r }) {
			t.Errorf("%s has no %s", r.Example, r.Form)
		}
	}
}

// trickyWords are data values that are easily confused with syntax.
var trickyWords = []string{"", " ", "a", "a b", "=", "=>", "|", "#", "--", "a=b", "=b", "b=", "LIMIT",
	"limit", "PREFIX", "KEYS", "NIL", "nil", "OK", "ok", "ERROR", "HISTORY", "CLEAR", "ON", "n1",
	"T4", "m1", "alice:", "a:b", "'", `"`, `\`, `\n`, "\n", "\x00", "\x1b[0m", "\x7f", "\u0085",
	"\u202e", "\xff", "é", "\ufeff", ";", "a;b", "5", "-1", "5ms", "ROWS", "TO", "SPLIT", "CHECK"}

func genWord() *rapid.Generator[string] {
	return rapid.OneOf(rapid.SampledFrom(trickyWords), rapid.String(),
		rapid.Map(rapid.SliceOfN(rapid.Byte(), 0, 6), func(b []byte) string { return string(b) }))
}

func genName() *rapid.Generator[string] {
	return rapid.StringMatching(`[a-zA-Zé][a-zA-Z0-9_-]{0,4}`)
}

func genNum() *rapid.Generator[string] {
	return rapid.StringMatching(`[+-]?[0-9]{1,22}`)
}

func genDur() *rapid.Generator[string] {
	return rapid.StringMatching(`-?([0-9]{1,15}(\.[0-9]{0,3})?(ns|us|µs|ms|s|m|h)){1,2}`)
}

// TestCanonicalRoundTrip generates each statement from its form, with tricky words as data, and
// checks that its canonical text parses back to it.
func TestCanonicalRoundTrip(t *testing.T) {
	check := func(line func(*rapid.T) string) {
		rapid.Check(t, func(t *rapid.T) {
			line := line(t)
			stmts, errs := ParseLine(line, 1)
			if len(errs) > 0 {
				t.Fatalf("%q: %v", line, errs[0])
			}
			if len(stmts) != 1 {
				t.Fatalf("%q is %d statements", line, len(stmts))
			}
			checkRoundTrip(t, stmts[0])
		})
	}
	for _, r := range Rows() {
		if r.syntax != nil {
			check(func(t *rapid.T) string {
				return strings.Join(append([]string{r.Word}, generate(t, r.syntax)...), " ")
			})
		}
	}
	for _, form := range []string{"EXPECT w", "EXPECT w | w", "EXPECT p p", "SET latency d d",
		"EXPECT p | ERROR BUSY | w | p", "BEGIN AS OF # ON n1 READ ONLY", "PARTITION n1 | n2 n3"} {
		check(func(t *rapid.T) string { return fillForm(t, form) })
	}
}

// generate returns random words that match e. Free text is quoted.
func generate(t *rapid.T, e *element) (words []string) {
	switch {
	case e.word != "":
		for again := true; again; again = e.repeated && rapid.Bool().Draw(t, "more") {
			words = append(words, generateWord(t, e))
		}
	case e.isChoice:
		return generate(t, rapid.SampledFrom(e.parts).Draw(t, "one"))
	default:
		for _, p := range e.parts {
			if !p.optional || rapid.Bool().Draw(t, "present") {
				words = append(words, generate(t, p)...)
			}
		}
	}
	return words
}

func generateWord(t *rapid.T, e *element) string {
	digits := rapid.StringMatching(`[0-9]{1,22}`)
	switch k := e.kind; {
	case k == nil:
		return e.word
	case k == aNumber:
		return genNum().Draw(t, "number")
	case k == aPercentage:
		return genNum().Draw(t, "number") + "%"
	case k == aDuration:
		return genDur().Draw(t, "duration")
	case k == aTxn:
		return "T" + digits.Draw(t, "transaction")
	case k == aMessage:
		return "m" + digits.Draw(t, "message")
	case k == kindOfName["bare range"]:
		return "r" + digits.Draw(t, "range")
	case k.matches != nil:
		return "n" + digits.Draw(t, "node")
	case k == aValueOrNil && rapid.Bool().Draw(t, "nil"):
		return "NIL"
	case k.offer == OfferSession:
		return kvtext.Quoted(genName().Draw(t, "session"))
	case k == kindOfName["range"]:
		return rapid.StringMatching(`[rR][1-9][0-9]?`).Draw(t, "range")
	case k.offer == OfferUnder:
		return rapid.SampledFrom(UnderNames()).Draw(t, "under")
	case k.offer == OfferTimer:
		return rapid.SampledFrom(Timers()).Draw(t, "timer")
	case k.offer == OfferLoad:
		return rapid.SampledFrom(Workloads()).Draw(t, "workload")
	case k.offer == OfferSetting:
		return rapid.SampledFrom(SettingNames()).Draw(t, "setting")
	case k.offer == OfferTopic:
		return rapid.SampledFrom(Topics()).Draw(t, "topic")
	case e.word == "text":
		return "a; b  c"
	}
	if rapid.Bool().Draw(t, "hard") {
		return kvtext.Quoted(rapid.SampledFrom(trickyWords[1:]).Draw(t, "word"))
	}
	return kvtext.Quoted("w" + genWord().Draw(t, "word"))
}

// fillForm replaces w, p, d and # in form with a random word, pair, duration and number.
func fillForm(t *rapid.T, form string) string {
	words := strings.Split(form, " ")
	for i, w := range words {
		switch w {
		case "w":
			words[i] = kvtext.Quoted(genWord().Draw(t, "word"))
		case "p":
			words[i] = kvtext.Quoted(genWord().Draw(t, "key")) + "=" + kvtext.Quoted(genWord().Draw(t, "value"))
		case "d":
			words[i] = genDur().Draw(t, "duration")
		case "#":
			words[i] = genNum().Draw(t, "number")
		}
	}
	return strings.Join(words, " ")
}

// checkRoundTrip checks that a statement's canonical text parses back to it and is safe to print.
func checkRoundTrip(t interface{ Fatalf(string, ...any) }, s Statement) {
	text := s.Canonical()
	if formatted := Canonical(s.Node); formatted != text {
		t.Fatalf("cached canonical text is %q, want %q", text, formatted)
	}
	back, errs := ParseLine(text, 1)
	if len(errs) > 0 {
		t.Fatalf("%#v formats as %q, which fails with %v", s.Node, text, errs[0])
	}
	if len(back) != 1 || !reflect.DeepEqual(withoutPositions(back[0].Node), withoutPositions(s.Node)) {
		t.Fatalf("%#v formats as %q, which parses as %#v", s.Node, text, back)
	}
	if _, is := s.Node.(Say); !is && Escape(text) != text {
		t.Fatalf("%q is not safe", text)
	}
	if again := back[0].Canonical(); again != text {
		t.Fatalf("%q becomes %q", text, again)
	}
}

// withoutPositions clears the positions in a SQL statement and their source, which differ in its canonical text.
func withoutPositions(s Stmt) Stmt {
	clearPositions(reflect.ValueOf(s))
	return s
}

func clearPositions(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		clearPositions(v.Elem())
	case reflect.Slice:
		for i := range v.Len() {
			clearPositions(v.Index(i))
		}
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[parse.Pos]() {
			v.SetZero()
		}
		if v.Type() == reflect.TypeFor[parse.Statement]() {
			v.FieldByName("Source").SetZero()
		}
		for i := range v.NumField() {
			if v.Type().Field(i).IsExported() {
				clearPositions(v.Field(i))
			}
		}
		if st, is := v.Interface().(parse.Statement); is {
			clearPositions(reflect.ValueOf(parse.UtilityOf(&st)))
		}
	}
}

// TestFastPathMatchesTable compares parseFast with the table-driven parser.
func TestFastPathMatchesTable(t *testing.T) {
	lines := []string{"GET", "PUT", "get", `"PUT"`, "DELETE"}
	for i := 0; i < len(lines) && len(lines) < 3000; i++ {
		for _, arg := range []string{"a", `"b c"`, "=", "|", "x=\"y\"", "NIL"} {
			lines = append(lines, lines[i]+" "+arg)
		}
	}
	seen := 0
	for _, line := range lines {
		l := lexer{src: line, pos: Pos{1, 1}, atStmtStart: true}
		toks := l.all()
		fast := parseFast(toks)
		if fast == nil {
			continue
		}
		seen++
		c := cursor{toks: toks}
		general := c.statement()
		if c.end(); c.err != nil || !reflect.DeepEqual(fast, general) {
			t.Errorf("%s: fast path %#v, table %#v, %v", line, fast, general, c.err)
		}
	}
	if seen == 0 {
		t.Error("no line took the fast path")
	}
}

func TestQuoteOnlyIfNeeded(t *testing.T) {
	for _, c := range []struct{ s, want string }{
		{"bob", "bob"}, {"user:1", "user:1"}, {"a#b", "a#b"}, {`a\b`, `a\b`}, {"é", "é"},
		{"", `""`}, {"a b", `"a b"`}, {"#a", `"#a"`}, {"--", `"--"`}, {"|", `"|"`}, {"=>", `"=>"`},
		{"a|b", "a|b"}, {"it's", `"it's"`}, {"a;b", `"a;b"`}, {`a "b"`, `"a \"b\""`}, {"-", "-"},
		{"\t", `"\t"`}, {"\x00", `"\x00"`}, {"\u200f", `"\u200f"`}, {"\xe9", `"\xe9"`},
	} {
		if got := Quote(c.s); got != c.want {
			t.Errorf("Quote(%q) is %s, want %s", c.s, got, c.want)
		}
	}
	if got := Quote("Nil", "NIL"); got != `"Nil"` {
		t.Errorf("got %s", got)
	}
	if got := Quote("\u212aEYS", "KEYS"); got != "\u212aEYS" { // the Kelvin sign must not match K
		t.Errorf("got %s", got)
	}
}
