package lang

import (
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/engine/crashpoint"
	"conclave/engine/protocol/anomaly"
	"conclave/util/text/phrase"
)

var update = flag.Bool("update", false, "regenerate the tables that the manual shares with HELP")

// TestManualMatchesHelp checks that the tables of docs/reference/statements.md are generated
// from the HELP text.
func TestManualMatchesHelp(t *testing.T) {
	const path = "../../docs/reference/statements.md"
	page := readPage(t, path)
	for _, g := range Groups() {
		rows := [][]string{{"statement", "description"}}
		for _, r := range Rows() {
			if r.Group == g {
				summary := firstSentence.FindString(r.Text)
				rows = append(rows,
					[]string{code(strings.Split(r.Form, "\n")...), strings.TrimRight(summary, ". ")})
			}
		}
		page = withTable(t, page, g.title(), rows)
	}
	rows := [][]string{{"setting", "values", "default", "description"}}
	for _, s := range settings {
		rows = append(rows, []string{code(s.Name), code(s.form()), s.Default, s.Summary})
	}
	page = withTable(t, page, "All settings", rows)
	rows = [][]string{{"code", "when"}}
	for _, c := range codes {
		rows = append(rows, []string{c.Code, c.Summary})
	}
	page = withTable(t, page, "All codes", rows)
	rows = [][]string{{"name", "description"}}
	for _, a := range anomaly.Kinds {
		rows = append(rows, []string{a.Name, a.Summary()})
	}
	page = withTable(t, page, "Anomalies", rows)
	rows = [][]string{{"point", "durable state", "the client has received"}}
	for _, p := range crashpoint.All() {
		rows = append(rows, []string{code(p.Name), p.Durable, p.ClientHas})
	}
	page = withTable(t, page, "All crash points", rows)
	checkPage(t, path, page)
	language, err := os.ReadFile("../../docs/reference/language.md")
	for _, w := range append(ExpectWords(), "CHECK PASS", "CHECK ANOMALY", "ERROR CODE") {
		if !strings.Contains(string(language), "`"+w) || err != nil {
			t.Errorf("language.md does not explain EXPECT %s: %v", w, err)
		}
	}
}

func TestTextbookPageMatchesHelp(t *testing.T) {
	const path = "../../docs/guides/textbook.md"
	rows := [][]string{textbookSettings[0]}
	for _, row := range textbookSettings[1:] {
		rows = append(rows, []string{row[0], code(row[1])})
	}
	page := withTable(t, readPage(t, path), "Settings", rows)
	checkPage(t, path, withTable(t, page, "Log records", textbookRecords))
}

func readPage(t *testing.T, path string) string {
	t.Helper()
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(page)
}

// checkPage fails if the file at path differs from page. With -update, it rewrites the file instead.
func checkPage(t *testing.T, path, page string) {
	t.Helper()
	if page == readPage(t, path) {
		return
	}
	if !*update {
		t.Errorf("%s does not match HELP (-update regenerates its tables)", path)
	} else if err := os.WriteFile(path, []byte(page), 0o666); err != nil {
		t.Fatal(err)
	}
}

// firstSentence does not end at "..." or inside a word.
var firstSentence = regexp.MustCompile(`^.*?[^.]\.( |$)`)

// code formats lines as Markdown code spans for a table cell.
func code(lines ...string) string { return "`" + strings.Join(lines, "`<br>`") + "`" }

// withTable replaces the table under heading with rows. The first row is the header.
func withTable(t *testing.T, page, heading string, rows [][]string) string {
	t.Helper()
	before, rest, found := strings.Cut(page, "## "+heading+"\n\n")
	if !found {
		t.Fatalf("the page has no %q", heading)
	}
	for strings.HasPrefix(rest, "|") {
		_, rest, _ = strings.Cut(rest, "\n")
	}
	var table strings.Builder
	for i, row := range rows {
		for _, cell := range row {
			table.WriteString("| " + strings.ReplaceAll(cell, "|", `\|`) + " ")
		}
		table.WriteString("|\n")
		if i == 0 {
			table.WriteString(strings.Repeat("|---", len(row)) + "|\n")
		}
	}
	return before + "## " + heading + "\n\n" + table.String() + "\n" + strings.TrimPrefix(rest, "\n")
}

// TestTopics checks that every topic parses, has help text, and fits the help width.
func TestTopics(t *testing.T) {
	for _, w := range append(Topics(), "") {
		text, ok := Help(w)
		if !ok || text == "" || Escape(strings.ReplaceAll(text, "\n", "")) !=
			strings.ReplaceAll(text, "\n", "") {
			t.Errorf("HELP %s: %q", w, text)
		}
		for line := range strings.SplitSeq(text, "\n") {
			if phrase.Width(line) > helpWidth || strings.TrimRight(line, " ") != line {
				t.Errorf("HELP %s: a line that does not fit: %q", w, line)
			}
		}
		want := strings.TrimSpace("HELP " + w)
		if got := describeLine(strings.ToLower(want)); got != want {
			t.Errorf("%q is %q", want, got)
		}
	}
	text, _ := Help("")
	if n := strings.Count(text, "\n") + 1; n > 22 { // plus two prompt lines
		t.Errorf("HELP alone has %d lines", n)
	}
	text = strings.Join(statementsByTask(), "\n")
	for _, r := range rows {
		if !strings.Contains(text+" ", " "+r.Word+" ") && !strings.Contains(text, " "+r.Word+"\n") {
			t.Errorf("HELP INDEX lacks %s: add it to help/tasks.txt", r.Word)
		}
	}
	if _, ok := Help("nonsense"); ok {
		t.Error("HELP nonsense")
	}
}

// TestHelpContents checks selected topics, including words with several meanings.
func TestHelpContents(t *testing.T) {
	for word, wants := range map[string][]string{
		"latency":   {"LATENCY min [max]", "Setting (default 0s)"},
		"CORRUPT":   {"CORRUPT node lsn", "Error: RECOVER of a node"},
		"dup":       {"DUP from to [n]", "DUP message"},
		"isolation": {"snapshot | serializable | read committed"},
		"on":        {"ON is a keyword of BEGIN, USE, RESOLVE, AUTO, SPLIT, LEAD,", "TIMING."},
		"crashes":   {"CRASHES is a keyword of EXPLORE.", "EXPLORE [file]"},

		"wait":               {"WAIT is called ADVANCE or AWAIT", "ADVANCE duration", "AWAIT session"},
		"crash":              {"KILL ALL|COORDINATOR|node", "LESSON crash"},
		"replication":        {"CLUSTER REPLICAS 3"},
		"3pc":                {"LESSON three-phase"},
		"2PC":                {"first every participant prepares"},
		"saga":               {"SAGA CANCEL", "LESSON saga"},
		"read committed":     {"Each statement sees"},
		"type=EMPTY":         {"Log record EMPTY (standard name: no-op)"},
		"no-op":              {"Log record EMPTY"},
		"ELECT":              {"Message ELECT (standard name: RequestVote)"},
		"requestvote":        {"Message ELECT"},
		"commit":             {"Commits the transaction", "Message COMMIT", "Log record COMMIT"},
		"read":               {"Message READ", "READ is called GET"},
		"'written aside'":    {"temporary file"},
		"split brain":        {"LESSON minority"},
		"intents":            {"provisional write"},
		"keyboard":           {"Ctrl-T", "CONCLAVE_EDITOR_MODE=vi"},
		"two phase":          {"Two-phase commit"},
		"synonyms":           {"UNDO       BACK"},
		"index":              {"SAVEPOINT", "crash-table", "vote-timeout", "votes.in", "SELECT", "G1c"},
		"nested transaction": {"SAVEPOINT name"},

		"points":          {"ack.sent, except", "PREPARING"},
		"prepare.send":    {"PREPARING"},
		"decision.logged": {"ABORTED"},
		"basic":           {"one-phase", "presumed"},
	} {
		stmts, _ := ParseLine("HELP "+word, 1)
		on, is := stmts[0].Node.(HelpOn)
		if !is {
			t.Errorf("HELP %s: %v", word, stmts[0].Node)
			continue
		}
		text, _ := Help(on.Word)
		for _, want := range wants {
			if !strings.Contains(text, want) {
				t.Errorf("HELP %s does not say %q:\n%s", word, want, text)
			}
		}
	}
}

// TestSettingsParse checks that SET accepts each setting's values and default, in any case.
func TestSettingsParse(t *testing.T) {
	for _, s := range Settings() {
		for _, v := range append(SettingValues(s.Name), s.Default) {
			want := "SET " + s.Name + " " + v
			if got := describeLine(strings.ToUpper("SET "+s.Name) + " " + v); got != want {
				t.Errorf("%s is %s", want, got)
			}
			if got := describeLine("SHOW " + s.Name); got != "SHOW "+s.Name {
				t.Error(got)
			}
		}
	}
}

// TestOptionsAreDocumented checks that a row's form or text mentions each keyword offered for
// completion.
func TestOptionsAreDocumented(t *testing.T) {
	for _, r := range Rows() {
		for _, o := range r.Options() {
			if !strings.Contains(r.Form+r.Text, o) {
				t.Errorf("%s does not mention %s", r.Word, o)
			}
		}
	}
}

func TestNearest(t *testing.T) {
	for _, c := range []struct{ s, want string }{
		{"GTE", "GET"}, {"comit", "COMMIT"}, {"RECOVR", "RECOVER"}, {"part", "PARTITION"},
		{"x", ""}, {"zzzz", ""}, {"", ""}, {"DLE", "DEL"}, {"rolback", "ROLLBACK"}, {"é", ""},
		{strings.Repeat("GET", 20), ""},
	} {
		if got := Nearest(c.s, Keywords()); got != c.want {
			t.Errorf("nearest to %q is %q, want %q", c.s, got, c.want)
		}
	}
}

// TestHelpFindsOtherWords checks words that are not the title of a topic.
func TestHelpFindsOtherWords(t *testing.T) {
	for word, want := range map[string]string{
		"script": "--keep-going", "quotes": "bare or quoted", "client": "One client connection",
		"migration": "MOVE", "commands": "CPUT key expected new", "kill node": "Crashes each node",
		"set protocol": "Setting (default two-phase)", "json": "HELP SCRIPTS  --json print",
		"Ctrl-R": "HELP KEYBOARD  Ctrl-R", "how do I truncated torn records": "HELP torn",
	} {
		topic, text := typeHelp(t, word)
		if !strings.Contains(text, want) {
			t.Errorf("HELP %s does not say %q:\n%s", word, want, text)
		}
		if again, _ := typeHelp(t, Quote(topic)); again != topic {
			t.Errorf("HELP %s is %q, and then %q", word, topic, again)
		}
	}
}

// TestSearchListsTopics checks that each line of a search fits, and names a topic.
func TestSearchListsTopics(t *testing.T) {
	for _, query := range []string{"file", "node crashes", "uuid", "coordinator log", "seed"} {
		lines := strings.Split(helpSearch(query), "\n")
		if len(lines) < 3 || len(lines) > 2+maxHits {
			t.Fatalf("the search for %s gives %q", query, lines)
		}
		for _, line := range lines[2:] {
			if helpTopic(strings.Fields(line)[1]) == "" || phrase.Width(line) > helpWidth {
				t.Errorf("the search for %s lists %q", query, line)
			}
		}
	}
}

func TestHelpListsEveryLesson(t *testing.T) {
	files, _ := filepath.Glob("../../scripts/*.kv")
	if len(files) == 0 {
		t.Fatal("there are no lessons")
	}
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".kv")
		if !slices.Contains(strings.Fields(helpLessons()), name) {
			t.Errorf("HELP LESSONS lacks %s", name)
		}
	}
}

func TestSynonymsOfValues(t *testing.T) {
	for typed, want := range map[string]string{
		"SET protocol 3pc": "SET protocol three-phase", "SET protocol = '2PC'": "SET protocol two-phase",
		"SET protocol presumed-abort": "SET protocol two-phase", "SET mode occ": "SET mode optimistic",
		"BEGIN 2pl": "BEGIN LOCKING", "PUT 2pl occ": "PUT 2pl occ",
		"COMPARE a.kv UNDER 2pc 3PC": "COMPARE a.kv UNDER two-phase three-phase",
		`\?`:                         "HELP", ".help put": "HELP PUT", `\h begin`: "HELP BEGIN",
	} {
		stmts, errs := ParseFile("", []byte(typed))
		if len(errs) > 0 || stmts[0].Canonical() != want {
			t.Errorf("%s is %v, %v; want %s", typed, stmts, errs, want)
		}
	}
}

func TestHelpDefinesPluralOfTerm(t *testing.T) {
	text, _ := Help("transactions")
	if !strings.HasPrefix(text, helpTerm("transaction")) || !strings.Contains(text, "Counter transactions") {
		t.Errorf("HELP transactions lacks the term or the counter:\n%s", text)
	}
}
