package input

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/repl/lang"
)

// split returns the lines of a text in which a slash separates them.
func split(text string) []string { return strings.Split(text, " / ") }

func TestUnits(t *testing.T) {
	// Each unit is written as first-last:statements, followed by the end of its body.
	for text, want := range map[string]string{
		"BEGIN; PUT a 1 /  / SELECT * / FROM t; GET a":       "1-1:2 2-2:0 3-4:2",
		"DO / -- c / GET b":                                  "1-2:1 3-3:1",
		"DO / SELECT / 1;":                                   "1-1:1 2-3:1",
		"DO / $$ / GET b / $$ / ; / SELECT / 1;":             "1-5:1 body 4 6-7:1",
		"SELECT 1 / DO $$ / $$;":                             "1-2:1 2-3:1 body 3",
		"SELECT '$$' / , 1 /* $$ */;":                        "1-2:1",
		"CREATE PROCEDURE p() / BEGIN ATOMIC SELECT 1; END;": "1-2:1 body 2",
	} {
		var reader Reader
		var got []string
		for unit := range reader.Read(split(text)) {
			got = append(got, fmt.Sprintf("%d-%d:%d", unit.First, unit.Last, len(unit.Stmts)))
			if unit.HasBody() {
				got = append(got, fmt.Sprint("body ", unit.BodyEnd))
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}

func TestLinesOfErrorsInPaste(t *testing.T) {
	for _, c := range []struct {
		typed, paste string
		want         []int // nil if the paste may run
	}{
		{"GET a", "CREATE PROCEDURE p() / BEGIN / SELECT 1; / DELETE FROM t; / END; / ", []int{1}},
		{"GET a", "SET autocommit = 0; / DELETE FROM t; / ROLLBACK; / ", []int{1}},
		{"GET a", "DELETE t / WHERE id = 1;", []int{2}},
		{"GET a", "PUT a 1 /  / DELETE FROM t / END;", []int{3}},
		{"GET a", "x / x / GET a / x / x / x / x / x", []int{1, 2, 4, 5, 6}},
		{"GET a", "PUT a 1 / PUT b " + strings.Repeat("x", lang.MaxLine), []int{2}},
		{"GET a", "PUT a 1 / clear / PUT b 1", nil},

		// A paste of one line, and a transcript.
		{"GET a", " / PTU a 1 / ", nil},
		{"GET a", "$ conclave / kv> PUT a 1 / ok T1 committed / kv> PTU b 1", nil},
		{"GET a", "SELECT ' / kv> '; / PTU b 1", []int{3}},
		{"kv> GET a", "DELETE t / WHERE id = 1;", []int{2}},

		// An unfinished statement after the paste, and before it.
		{"GET a", "PUT a 1 / SELECT * FROM", nil},
		{"GET a", "PUT a 1 / DO / ", nil},
		{"GET a", "PUT a 1 / /* x", nil},
		{"GET a", "PUT a 1 / SELECT * FR", nil},
		{"GET a", "PUT a 1 / SELECT 'a / b; / ", nil},
		{"GET a", "PUT a 1 / CREATE PROCEDURE p() / BEGIN ATOMIC / SELECT 1; / ", nil},
		{"GET a", "PUT a 1 / INSERT INTO t VALUES ('O'Brien'); / PUT b 1 / ", []int{2}},
		{"GET a", "PUT a 1 / UPDATE t SET n = 1 / WERE id = 1", []int{3}},
		{"GET a", "PUT a 1 / PTU b 1; SELECT * FROM", []int{2}},
		{"GET a", "PUT a 1 / SELECT 1 / DO $$", []int{2}},
		{"DELETE FROM t", "WHERE id = 1; / GET a", nil},
		{"DELETE FROM t", "WHERE id = 1; / GTE a", []int{2}},
		{"DELETE FROM t", "GET a / GET b", []int{0}},
		{"DO", "GET a / GET b", nil},

		// An error that the paste expects.
		{"GET a", "PUT a 1 / PTU b 2 => ERROR SYNTAX", nil},
		{"GET a", "PTU b 2 / a: GET b / main: EXPECT ERROR SYNTAX", nil},
		{"GET a", "SET isolation / EXPECT ERROR SYNTAX", nil},
		{"GET a", "PUT a 1 / PTU b 2 => ERROR LIMIT", []int{2}},
		{"GET a", "PTU b 2 / GET b / EXPECT ERROR SYNTAX", []int{1}},
		{"GET a", "PTU b 2 / USE a / EXPECT ERROR SYNTAX", []int{1}},

		// Unsupported SQL at the end.
		{"GET a", "DROP TABLE t; / CREATE TABLE t (p POINT)", []int{2}},
		{"GET a", "DROP TABLE t; / ALTER TABLE u ADD p POINT / ", []int{2}},
		{"GET a", "DROP TABLE t; / CREATE VIEW v", []int{2}},
		{"GET a", "DROP TABLE t; / DO $$ $$", []int{2}},
		{"GET a", "DROP TABLE t; / ALTER SEQUENCE q / ", nil},
		{"GET a", "DROP TABLE t; / CREATE FUNCTION f() AS ' / ", nil},

		// A fence within a statement, or beside one.
		{"GET a", "``` / PUT a 1 / DELETE FROM t / ```", []int{4}},
		{"GET a", "```sql GET a / GET b", []int{1}},

		// A last line that would get its usage.
		{"GET a", "DELETE FROM t; / SET isolation", []int{2}},
		{"GET a", "DELETE FROM t; / SET isolation / -- c / ", []int{2}},
		{"SET dialect postgres", "DELETE FROM t; / SET isolation / ", []int{2}},

		// The dialect is that of the prompt, until the paste changes it.
		{"GET a", "GET a / START", []int{2}},
		{"SET dialect postgres", "GET a / START", nil},
		{"GET a", "SET dialect postgres / START", nil},
	} {
		p := NewPrompt()
		p.Add(c.typed)
		var got []int
		if refusal := p.BeginPaste(split(c.paste)); refusal != nil {
			for _, e := range refusal.Errors {
				got = append(got, e.Line)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s, then %.80s: errors in lines %v, want %v", c.typed, c.paste, got, c.want)
		}
	}
}

// describeEntries returns the statements that lines complete, with ! for a syntax error.
func describeEntries(p *Prompt, lines []string) string {
	var texts []string
	for _, line := range lines {
		for _, entry := range p.Add(line) {
			if (Unit{Stmts: entry.Stmts}).FirstError() != nil {
				texts = append(texts, "!")
			} else if len(entry.Stmts) > 0 {
				texts = append(texts, lang.InOneLine(entry.Stmts))
			}
		}
	}
	return strings.Join(texts, " / ")
}

func TestStatementsOfPaste(t *testing.T) {
	for text, want := range map[string]string{
		"```sql / GET a / ``` /   ~~~ / GET b / ~~~":           "GET a / GET b",
		"SELECT ' / ``` / ';":                                  "SELECT E'\\n```\\n'",
		"SET TRANSACTION /  / ISOLATION LEVEL / SERIALIZABLE;": "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE",
		"SET dialect postgres / ROLLBACK / TO\ts / ROLLBACK":   "SET dialect postgres / ROLLBACK TO s / ROLLBACK",
	} {
		p := NewPrompt()
		if refusal := p.BeginPaste(split(text)); refusal != nil {
			t.Errorf("%s: %+v", text, refusal)
		} else if got := describeEntries(p, split(text)); got != want {
			t.Errorf("%s: got %s", text, got)
		}
	}
}

func TestTypedSettingShowsItsChoicesAtOnce(t *testing.T) {
	for text, want := range map[string]string{
		"SET protocol":                      "!",
		"GET a; SET protocol /  / TO none;": "! / GET a; SET protocol none",
		"SET protocol / GET a / TO none;":   "! / GET a / !",
		"SET lock_timeout / = '5s';":        "SET lock-timeout 5s",
	} {
		p := NewPrompt()
		p.Add("SET dialect postgres")
		if got := describeEntries(p, split(text)); got != want {
			t.Errorf("%s: got %s", text, got)
		}
	}
}

func TestRefusalQuotesAndCorrects(t *testing.T) {
	errs := NewPrompt().BeginPaste(split("a: GET x;\tPUT city “New York” / SCHEDULE r1(A) / w2(A) w1(A)")).Errors
	want := PasteError{
		Line: 1, Column: 20, Message: errs[0].Message,
		Source: "a: GET x; PUT city “New York”", Fix: `a: GET x; PUT city "New York"`,
	}
	if errs[0] != want || strings.Contains(errs[1].Message, "result") {
		t.Errorf("got %+v", errs)
	}
}

func TestCorrectionLeavesOutNextStatement(t *testing.T) {
	errs := NewPrompt().BeginPaste(split("SELECT 1 / DELETE FROM t / WHERE id = 1;")).Errors
	if len(errs) != 1 || errs[0].Fix != "SELECT 1;" {
		t.Errorf("got %+v", errs)
	}
}

// A paste may end after any token of valid SQL that needs a semicolon, or within a word or a string.
func TestStartOfValidSQLIsNoError(t *testing.T) {
	sample, err := os.ReadFile("../testdata/gaps.sql")
	if err != nil {
		t.Fatal(err)
	}
	for statement := range strings.Lines(string(sample)) {
		for end := range strings.LastIndex(statement, ";") {
			start := statement[:end]
			splitsArrow := strings.HasPrefix(statement[max(end-1, 0):], "=>")
			if lang.OpenSQL(start) == "" || splitsArrow {
				continue
			}
			if refusal := NewPrompt().BeginPaste([]string{"PUT a 1", start}); refusal != nil {
				t.Errorf("%s: %+v", start, refusal.Errors)
			}
		}
	}
}

func TestCheckLeavesPromptAsItWas(t *testing.T) {
	p := NewPrompt()
	p.Add("SELECT 1")
	if p.BeginPaste(split("+ 2 / + 3; SET dialect postgres / PTU a 1")) == nil {
		t.Fatal("the paste is accepted")
	}
	if got := p.Add("+ 4;"); len(got) != 1 || got[0].Stmts[0].Canonical() != "SELECT 1 + 4" {
		t.Errorf("got %+v", got)
	}
	if p.Add("START"); p.IsOpen() || p.NumLines() != 3 {
		t.Errorf("after %d lines, the prompt holds %q", p.NumLines(), p.Held())
	}
}

func TestOnlyLineBreakInStringCounts(t *testing.T) {
	for text, want := range map[string]bool{
		"SELECT 'a / b';": true, "SELECT $$a / $$;": true, `SELECT 1 AS "a / b";`: true,
		"SELECT 1; SELECT / 'a / b', / 2;": true,
		"SELECT 'a', / 'b';":               false, "SELECT 1 /* ' / */;": false, "SELECT 1 -- ' / ;": false,
	} {
		p := NewPrompt()
		var entries []Entry
		for _, line := range split(text + " / GET a") {
			entries = append(entries, p.Add(line)...)
		}
		if len(entries) != 2 || entries[0].HasMultiLineString != want || entries[1].HasMultiLineString {
			t.Errorf("%s: got %+v", text, entries)
		}
	}
}

// Each example of the manual and each lesson is accepted as a paste, and has the statements that typing it gives.
func TestManualAndLessonsCanBePasted(t *testing.T) {
	example := regexp.MustCompile("(?s)```(?:kv|sql)\n(.*?)```")
	for _, pattern := range []string{"README.md", "docs/*/*.md", "scripts/*.kv", "repl/grade/exercises/*/solution.kv"} {
		paths, _ := filepath.Glob("../../../" + pattern)
		numTexts := 0
		for _, path := range paths {
			src, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			texts := []string{string(src)}
			if filepath.Ext(path) == ".md" {
				texts = nil
				for _, match := range example.FindAllStringSubmatch(string(src), -1) {
					texts = append(texts, match[1])
				}
			}
			for _, text := range texts {
				numTexts++
				checkPastesAsTyped(t, path, strings.Split(text, "\n"))
			}
		}
		if numTexts == 0 {
			t.Errorf("%s has nothing to paste", pattern)
		}
	}
}

func checkPastesAsTyped(t *testing.T, path string, lines []string) {
	t.Helper()
	pasted, typed := NewPrompt(), NewPrompt()
	if refusal := pasted.BeginPaste(lines); refusal != nil {
		t.Errorf("%s: the paste that starts with %q is refused: %+v", path, lines[0], refusal)
	}
	describe := func(entries []Entry) (texts []string) {
		for _, entry := range entries {
			texts = append(texts, lang.InOneLine(entry.Stmts))
		}
		return texts
	}
	for _, line := range lines {
		if got, want := describe(pasted.Add(line)), describe(typed.Add(line)); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", path, got, want)
		}
	}
}
