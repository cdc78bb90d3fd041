package gradebook

import (
	"slices"
	"strings"

	"conclave/util/text/csvfile"
	"conclave/util/text/lazy"
)

// feedbackWords matches the words around an assignment's title in "Feedback on HW1".
var feedbackWords = lazy.Regexp(`^feedback( comments)?( for | on )?| feedback( text grade.*)?$`)

// findFeedbackColumn returns the column of feedback that belongs to the column of grades, or -1.
func (t *table) findFeedbackColumn() int {
	for c, r := range t.roles {
		if r == feedback && t.ownerOf(c) == t.gradeColumn {
			return c
		}
	}
	return -1
}

// ownerOf returns the column of grades that a column of feedback belongs to. That is the column
// that its header names, or else the nearest on its left, or else the nearest on its right.
func (t *table) ownerOf(column int) int {
	header := strings.Join(words(t.header.Cell(column)), " ")
	if title := squeeze(feedbackWords().ReplaceAllString(header, "")); title != "" {
		for c, r := range t.roles {
			if r != feedback && squeeze(t.title(c)) == title {
				return c
			}
		}
	}
	candidates := t.columnsWhere(t.mayHoldGrades)
	if i, _ := slices.BinarySearch(candidates, column); i > 0 {
		return candidates[i-1]
	}
	return candidates[0]
}

var longWord = lazy.Regexp(`^\pL{3}`)

// mayHoldGrades reports whether a column may be an assignment's. In a plain list, that is true of any
// unknown column, unless each of its cells has a word, such as "Monday".
func (t *table) mayHoldGrades(column int) bool {
	if t.isExport() || t.roles[column] != other {
		return t.roles[column] == grade
	}
	return slices.ContainsFunc(t.students, func(row csvfile.Row) bool {
		return isBlank(row.Cell(column)) || !longWord().MatchString(row.Cell(column))
	})
}

func isFormula(cell string) bool { return strings.HasPrefix(cell, "=") }

var (
	// ownFeedback matches what an earlier run has written.
	ownFeedback = lazy.Regexp(`\s*\[conclave: [^\]]*\]`)
	// activeText matches the start of an HTML tag, since Moodle and Blackboard show feedback as HTML,
	// and of a formula for a spreadsheet that wrongly splits the file at commas.
	activeText = lazy.Regexp(`(<)([[:alpha:]/!?])|(,[\s"]*)([-=+@])`)
)

// withFeedback adds feedback to a cell. It keeps what a teacher has written there.
func withFeedback(cell, feedback string) string {
	cell = ownFeedback().ReplaceAllString(cell, "")
	if feedback == "" {
		return cell
	}
	feedback = strings.NewReplacer("[", "(", "]", ")", "\n", " ").Replace(feedback)
	feedback = activeText().ReplaceAllString(asText("[conclave: "+feedback+"]"), "$1$3'$2$4")
	cell = strings.TrimSpace(cell + " " + feedback)
	if at := formulaStart().FindStringIndex(cell); at != nil && at[0] == 0 {
		return "'" + cell
	}
	return cell
}
