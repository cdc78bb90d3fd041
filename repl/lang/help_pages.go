package lang

import (
	"fmt"
	"strings"

	"conclave/engine/protocol/anomaly"
	"conclave/util/text/linear"
	"conclave/util/text/phrase"
)

// page is a HELP topic that is not a statement or a term.
type page struct {
	word string
	text func() string
}

var helpPages []page

// prosePages are the pages that do not merely list other topics.
var prosePages = []string{
	"LINES", "PASTE", "SCRIPTS", "OVERWRITING", "SQL", "PLACEMENT", "DIALECTS", "KEYBOARD", "RECORDING",
	"ACCESSIBILITY", "TEXTBOOK", "EVENT",
}

func init() { // avoids an initialization cycle: helpIndex lists the pages
	helpPages = []page{
		{"INDEX", helpIndex},
		{"STATEMENTS", helpStatements},
		{"LESSONS", helpLessons},
		{"LINES", helpFile("lines")},
		{"PASTE", helpFile("paste")},
		{"SCRIPTS", helpFile("scripts")},
		{"OVERWRITING", helpFile("overwriting")},
		{"EVENT", helpFile("event")},
		{"SQL", helpFile("sql")},
		{"SETTINGS", func() string { return helpSettings().Text() }},
		{"POINTS", func() string { return helpPoints().Text() }},
		{"WITHOUT", helpWithout},
		{"PLACEMENT", helpFile("placement")},
		{"TEXTBOOK", func() string { return helpTextbook().Text() }},
		{"ERRORS", helpErrors},
		{"ANOMALIES", helpAnomalies},
		{"WORDS", helpWords},
		{"SYNONYMS", helpSynonyms},
		{"DIALECTS", helpDialects},
		{"KEYBOARD", helpFile("keyboard")},
		{"ACCESSIBILITY", helpFile("accessibility")},
		{"RECORDING", helpFile("recording")},
	}
	for i := range outputPages {
		helpPages = append(helpPages, page{outputPages[i].word, outputPages[i].list})
	}
}

func pageWords() []string { return namesOf(helpPages, func(p page) string { return p.word }) }

func helpPage(word string) string {
	for _, t := range helpPages {
		if fold(t.word, word) {
			return t.text()
		}
	}
	return ""
}

// HelpPieces returns the text of Help as pieces, in which a screen reader gets a table by its rows. It is no part of
// the supported API.
func HelpPieces(word string) linear.Pieces {
	var page linear.Pieces
	switch upper(word) {
	case "POINTS":
		page = helpPoints()
	case "SETTINGS":
		page = helpSettings()
	case "TEXTBOOK":
		page = helpTextbook()
	}
	// Further sections may follow the page.
	text, _ := Help(word)
	return append(page, linear.Text(strings.TrimPrefix(text, page.Text())))
}

func helpSettings() linear.Pieces {
	var rows [][]string
	lines := []string{fmt.Sprintf("%-12s  %-10s  %s", "setting", "default", "")}
	for _, s := range settings {
		what := s.Summary
		if n := len(s.Values); n > 0 && s.Values[0] != "on" && !strings.Contains(what, s.Values[0]) {
			what += ": " + strings.Join(s.Values, ", ")
		}
		lines = append(lines, tableRow("%-12s  %-10s  ", what, s.Name, s.Default))
		rows = append(rows, []string{s.Name, s.Default, what})
	}
	return linear.Pieces{
		linear.Table(joinTrimmed(lines), []string{"setting", "default", ""}, rows),
		linear.Text("\n\nSET name value changes a setting; SHOW [name] shows its value."),
	}
}

func helpErrors() string {
	var lines []string
	for _, c := range codes {
		lines = append(lines, tableRow("%-17s  ", c.Summary, c.Code))
	}
	return joinTrimmed(lines)
}

func helpAnomalies() string {
	var lines []string
	for _, a := range anomaly.Kinds {
		lines = append(lines, tableRow("%-13s  ", a.Summary(), a.Name))
	}
	return joinTrimmed(lines)
}

// tableRow formats a table row whose last column, text, is word-wrapped within that column.
func tableRow(form, text string, cells ...any) string {
	return phrase.Hang(fmt.Sprintf(form, cells...), text, helpWidth)
}

// joinTrimmed joins lines after removing their trailing spaces.
func joinTrimmed(lines []string) string {
	for i, l := range lines {
		lines[i] = strings.TrimRight(l, " ")
	}
	return strings.Join(lines, "\n")
}
