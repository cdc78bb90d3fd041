package lang

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"conclave/scripts"
	"conclave/util/text/synonym"
)

// tasks groups the statements for HELP INDEX.
var tasks = helpList("tasks")

// statementsByTask returns the part of HELP INDEX that lists the statements.
func statementsByTask() (lines []string) {
	for _, row := range tasks() {
		lines = append(lines, tableRow("  %-18s  ", row.text, row.name))
	}
	var others []string
	for _, r := range rows {
		if r.Also != "" {
			others = append(others, r.Also)
		}
	}
	return append(lines, tableRow("  %-18s  ", strings.Join(others, " "), "Other spellings"))
}

// everydayStatements open HELP STATEMENTS.
var everydayStatements = []Stmt{
	Put{}, Get{}, Delete{}, Scan{}, Begin{}, Commit{}, Rollback{}, Nodes{}, Kill{}, Recover{}, Why{},
	Diagram{}, Back{}, Save{}, Lesson{}, Dashboard{}, HelpOn{}, Quit{},
}

// helpStatements returns the syntax of all statements, one on each line, under headings.
func helpStatements() string {
	var everyday []*Row
	for _, st := range everydayStatements {
		everyday = append(everyday, RowOf(st))
	}
	parts := []string{listForms("Everyday statements", everyday)}
	for _, g := range Groups() {
		others := slices.DeleteFunc(slices.Clone(rows), func(r *Row) bool {
			return r.Group != g || slices.Contains(everyday, r)
		})
		parts = append(parts, listForms(g.title(), others))
	}
	return strings.Join(parts, "\n\n")
}

func listForms(heading string, list []*Row) string {
	lines := []string{heading}
	for _, r := range list {
		lines = append(lines, r.forms()...)
		if r.Also != "" {
			lines[len(lines)-1] += " (" + r.Also + ")"
		}
	}
	return strings.Join(lines, "\n  ")
}

// forms returns the row's syntax, one line per form. A long form continues on indented lines.
func (r *Row) forms() (lines []string) {
	const widest = 70
	for form := range strings.SplitSeq(r.Form, "\n") {
		for len(form) > widest {
			cut := strings.LastIndex(form[:widest], "] [") + 1
			if cut == 0 {
				break
			}
			lines = append(lines, form[:cut])
			form = "    " + form[cut:]
		}
		lines = append(lines, form)
	}
	return lines
}

// helpIndex returns HELP INDEX. It omits the keywords inside statements, and the output values,
// which have pages of their own.
func helpIndex() string {
	lines := []string{"HELP word explains each of these words.", "", "Statements"}
	lines = append(lines, statementsByTask()...)
	for _, part := range []struct {
		title string
		words []string
	}{
		{"Pages", pageWords()}, {"Lessons", Lessons()},
		{"Settings", SettingNames()}, {"Crash points", Points()}, {"Errors", Codes()},
		{"Anomalies", Anomalies()}, {"Glossary", termWords()}, {"Related terms", relatedWords()},
		{"Synonyms", synonyms()},
	} {
		lines = append(lines, part.title, fill(sorted(part.words), "  ", "  "))
	}
	return strings.Join(append(lines, "", wrap("HELP also explains the values that tables and "+
		"traces print. The pages MESSAGE-KINDS, RECORD-TYPES, EVENTS, REASONS, STATES, COLUMNS "+
		"and COUNTERS list them.", "")), "\n")
}

// sorted returns words in case-insensitive order.
func sorted(words []string) []string {
	sorted := slices.Clone(words)
	slices.SortFunc(sorted, func(a, b string) int { return strings.Compare(upper(a), upper(b)) })
	return sorted
}

// Lessons returns the names of the built-in lessons.
func Lessons() (names []string) {
	files, _ := fs.Glob(scripts.Lessons, "*.kv") // the pattern is valid
	for _, file := range files {
		names = append(names, strings.TrimSuffix(file, ".kv"))
	}
	return names
}

func helpLessons() string {
	return "LESSON lists the lessons by course, LESSON 1 runs the first.\n\n" +
		fill(sorted(Lessons()), "  ", "  ")
}

func helpLesson(word string) string {
	for _, name := range Lessons() {
		if fold(name, word) {
			return "LESSON " + name + " runs the lesson of that name."
		}
	}
	return ""
}

// synonyms returns the statements of other systems that have an equivalent, sorted.
func synonyms() (words []string) {
	for _, e := range synonym.Entries(synonym.Statement) {
		words = append(words, e.Others...)
	}
	return slices.Compact(sorted(words))
}

// equivalentOf returns the statements for a word of another system, as "A or B", or "".
func equivalentOf(word string) string {
	return strings.Join(synonym.Names(synonym.Statement, word), " or ")
}

func helpSynonyms() string {
	lines := []string{"Words from other systems, and their equivalents:", ""}
	for _, word := range synonyms() {
		lines = append(lines, fmt.Sprintf("  %-10s %s", word, equivalentOf(word)))
	}
	return strings.Join(lines, "\n")
}

// helpSynonym explains a word from another system by showing the equivalent statements.
func helpSynonym(word string) string {
	equivalent := equivalentOf(word)
	if equivalent == "" {
		return ""
	}
	parts := []string{upper(word) + " is called " + equivalent + " in conclave."}
	for statement := range strings.SplitSeq(equivalent, " or ") {
		first, _, _ := strings.Cut(statement, " ")
		parts = append(parts, helpStatement(first))
	}
	return strings.Join(parts, "\n\n")
}
