package lang

import (
	"fmt"
	"slices"
	"strings"
)

// overviewRows groups the statements by task for HELP without an argument. Every statement keyword
// appears in one row.
var overviewRows = []struct{ task, words string }{
	{"Read and write", "GET PUT DELETE SCAN INCR CPUT"},
	{"Many keys, tables", "MGET MSET EXISTS ALTER TRUNCATE TABLES"},
	{"SQL", "CREATE INSERT SELECT UPDATE EXPLAIN EXECUTE"},
	{"Transactions", "BEGIN COMMIT ROLLBACK LOCK SAVEPOINT RELEASE"},
	{"Concurrent clients", "USE AWAIT LOAD PREPARE PREPARED DEALLOCATE"},
	{"Sagas and services", "SAGA DO SAGAS CHANGES WHEN WHENS ENLIST"},
	{"Node faults", "KILL DISK CORRUPT"},
	{"Network faults", "PARTITION DROP DUP DELAY LATENCY"},
	{"Recover and undo", "RECOVER HEAL RESOLVE BACK RESET UNACKNOWLEDGED"},
	{"Control time", "AUTO STEP RUN BREAK DELIVER ADVANCE AFTER"},
	{"Inspect state", "NODES RANGES REPLICAS RAFT LOCKS VERSIONS WAL"},
	{"Inspect activity", "TXNS MESSAGES TRACE STATUS DIAGRAM WHY STATS"},
	{"Verify", "EXPECT CHECK INVARIANT EXPLORE COMPARE SCHEDULE"},
	{"Configure", "CLUSTER SPLIT MOVE LEAD CHECKPOINT SET SHOW"},
	{"Files and scripts", "IMPORT SAVE SOURCE SAY PAUSE ASK"},
	{"Help and exit", "LESSON HELP DASHBOARD TIMING QUIT"},
}

// overview returns HELP without an argument. With two prompt lines it fits a 24-line screen.
func overview() string {
	var lines []string
	for _, w := range overviewRows {
		lines = append(lines, fmt.Sprintf("%-18s  %s", w.task,
			strings.ReplaceAll(w.words, " ", "  ")))
	}
	return strings.Join(append(lines, "",
		wrap("`alice: GET bob` runs in session alice, `GET bob => 10` checks the result, a ; "+
			"separates statements, and # starts a comment.", ""), "",
		"HELP PUT explains a statement, HELP in-doubt a technical term.",
		"HELP INDEX lists all words, HELP STATEMENTS all statement syntax."), "\n")
}

// helpStatements returns the syntax of all statements.
func helpStatements() string {
	var parts []string
	for _, g := range Groups() {
		var forms []string
		for _, r := range rows {
			if r.Group != g {
				continue
			}
			forms = append(forms, r.forms()...)
			if r.Also != "" {
				forms[len(forms)-1] += " (" + r.Also + ")"
			}
		}
		parts = append(parts, g.title()+"\n"+fill(forms, "   ", "  "))
	}
	return strings.Join(parts, "\n")
}

// forms returns the row's syntax, one line per form. A long form continues on an indented line.
func (r *Row) forms() (lines []string) {
	const widest = 70
	for form := range strings.SplitSeq(r.Form, "\n") {
		if len(form) > widest {
			if cut := strings.LastIndex(form[:widest], "] [") + 1; cut > 0 {
				lines, form = append(lines, form[:cut]), "    "+form[cut:]
			}
		}
		lines = append(lines, form)
	}
	return lines
}

// helpIndex returns HELP INDEX. It omits the keywords inside statements, and the output values,
// which have pages of their own.
func helpIndex() string {
	lines := []string{"HELP word explains each of these words.", ""}
	for _, part := range []struct {
		title string
		words []string
	}{
		{"Pages", pageWords()}, {"Statements", Keywords()}, {"Lessons", Lessons()},
		{"Settings", SettingNames()}, {"Crash points", Points()}, {"Errors", Codes()},
		{"Anomalies", Anomalies()}, {"Glossary", termWords()}, {"Related terms", relatedWords()},
		{"Synonyms", synonyms()},
	} {
		lines = append(lines, part.title, fill(sorted(part.words), "  ", "  "))
	}
	return strings.Join(append(lines, "", wrap("HELP also explains the values that tables and "+
		"traces print. The pages MESSAGE-KINDS, RECORD-TYPES, EVENTS, REASONS, STATES, COLUMNS "+
		"and "+
		"COUNTERS list them.", "")), "\n")
}

// sorted returns words in case-insensitive order.
func sorted(words []string) []string {
	return slices.SortedFunc(slices.Values(words), func(a, b string) int {
		return strings.Compare(upper(a), upper(b))
	})
}

// Lessons returns the names of the lessons that the glossary refers to.
func Lessons() (names []string) {
	for _, t := range terms {
		if !slices.Contains(names, t.Lesson) {
			names = append(names, t.Lesson)
		}
	}
	return names
}

func helpLessons() string {
	return "LESSON lists the lessons with their titles, LESSON 1 runs the first.\n\n" +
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

// synonyms returns the keys of statementSynonyms, sorted.
func synonyms() (words []string) {
	for word := range statementSynonyms {
		words = append(words, word)
	}
	return sorted(words)
}

func helpSynonyms() string {
	lines := []string{"Words from other systems, and their equivalents:", ""}
	for _, word := range synonyms() {
		lines = append(lines, fmt.Sprintf("  %-10s %s", word, statementSynonyms[word]))
	}
	return strings.Join(lines, "\n")
}

// helpSynonym explains a word from another system by showing the equivalent statements.
func helpSynonym(word string) string {
	equivalent := statementSynonyms[upper(word)]
	if equivalent == "" {
		return ""
	}
	parts := []string{upper(word) + " is called " + equivalent + " in conclave."}
	for _, statement := range strings.Split(equivalent, " or ") {
		first, _, _ := strings.Cut(statement, " ")
		parts = append(parts, helpStatement(first))
	}
	return strings.Join(parts, "\n\n")
}
