package gradebook

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"conclave/repl/grade/class"
	"conclave/util/osfile/userfile"
	"conclave/util/text/csvfile"
	"conclave/util/text/lazy"
	"conclave/util/text/phrase"
)

// placeholders are what Blackboard and Moodle export in place of a missing grade.
var placeholders = []string{"", "-", "needs grading", "needs marking", "in progress"}

func isBlank(cell string) bool { return slices.Contains(placeholders, fold(cell)) }

var signedNumber = lazy.Regexp(`^-?\d*[.,]?\d+$`)

// parsePoints parses a number with a decimal point or comma.
func parsePoints(cell string) (points float64, ok bool) {
	points, err := strconv.ParseFloat(strings.Replace(cell, ",", ".", 1), 64)
	return points, err == nil && signedNumber().MatchString(cell)
}

// change is what one run does to a roster.
type change struct {
	edits    csvfile.Edits
	entered  int      // grades that are in the roster afterwards
	replaced int      // of those, the ones that replace another number
	notes    []string // for the teacher
	problems []string // one for each grade that is not entered
	conflict string   // why the guessed column seems to be another assignment's, or ""
}

func (c *change) set(row csvfile.Row, column int, cell string) {
	if c.edits[row.Number] == nil {
		c.edits[row.Number] = map[int]string{}
	}
	c.edits[row.Number][column] = cell
}

func (c *change) refuse(g Grade, reason string) {
	c.problems = append(c.problems,
		fmt.Sprintf("%s: the grade %s is not entered, because %s", g.Path, formatPoints(g.Score), reason))
}

// plan decides on each cell of the columns of grades and of feedback.
func (r *Roster) plan(grades []Grade) *change {
	c := &change{edits: csvfile.Edits{}}
	if r.isNewColumn {
		c.set(r.header, r.gradeColumn, asText(r.gradeTitle()))
		for _, row := range r.students {
			c.set(row, r.gradeColumn, "")
		}
	}
	byLine := r.assign(grades, c)
	for _, row := range r.students {
		matched := byLine[row.Number]
		if len(matched) == 0 {
			c.notes = append(c.notes, "no submission is matched to "+r.describe(row)+r.keptGrade(row))
		}
		for _, g := range matched {
			if r.options.KeepsGrades && !isBlank(row.Cell(r.gradeColumn)) {
				r.keep(c, row, g)
			} else if len(matched) > 1 {
				c.refuse(g, fmt.Sprintf("%d submissions match %s", len(matched), r.describe(row)))
			} else if g.Ungraded != "" {
				c.problems = append(c.problems,
					fmt.Sprintf("%s: not graded for %s%s: %s", g.Path, r.describe(row), r.keptGrade(row), g.Ungraded))
			} else if reason := r.whyNotEntered(row, g); reason != "" {
				c.refuse(g, reason)
			} else {
				r.enter(c, row, g)
			}
		}
	}
	return c
}

// keep leaves the grade and the feedback of a row as they are, and notes if the grade differs from g.
func (t *table) keep(c *change, row csvfile.Row, g Grade) {
	cell := row.Cell(t.gradeColumn)
	points, isPoints := parsePoints(cell)
	kept := t.describe(row) + " keeps " + phrase.Clip(cell)
	switch {
	case g.Ungraded != "":
		c.notes = append(c.notes, fmt.Sprintf("%s, and %s is not graded: %s", kept, g.Path, g.Ungraded))
	case isPoints && points == g.Score:
		c.entered++
	default:
		c.notes = append(c.notes, fmt.Sprintf("%s, although %s scores %s", kept, g.Path, formatPoints(g.Score)))
	}
}

// keptGrade returns a clause about the grade in a row, or "" if there is none.
func (t *table) keptGrade(row csvfile.Row) string {
	if cell := row.Cell(t.gradeColumn); !isBlank(cell) {
		return ", who keeps " + phrase.Clip(cell)
	}
	return ""
}

// whyNotEntered returns why a student's cell must stay as it is, or "".
func (t *table) whyNotEntered(row csvfile.Row, g Grade) string {
	old := row.Cell(t.gradeColumn)
	points, isPoints := parsePoints(old)
	items := strings.FieldsFunc(row.Cell(t.columnOf(scale)), func(r rune) bool { return r == '\n' || r == '\r' })
	switch {
	case !isPoints && !isBlank(old):
		return fmt.Sprintf("the cell of %s has %s. Clear it to enter the grade", t.describe(row), phrase.Clip(old))
	case isPoints && g.HasSeveralLanguages && g.Score < points:
		return fmt.Sprintf("%s has %s, and also code in another language. Clear the cell to enter the grade",
			t.describe(row), old)
	case t.platform == class.Moodle && len(items) > 0 && !slices.Contains(items, formatPoints(g.Score)):
		return "Moodle takes only the items of the assignment's scale. Change its grade type to Point"
	case t.platform == class.Moodle && fold(row.Cell(t.columnOf(canChange))) == "no":
		return "the grade of " + t.describe(row) + " is locked in Moodle"
	}
	return ""
}

// enter puts a grade and its feedback into a row, whose cell is blank or a number.
func (r *Roster) enter(c *change, row csvfile.Row, g Grade) {
	c.entered++
	old := row.Cell(r.gradeColumn)
	score := strings.Replace(formatPoints(g.Score), ".", r.decimalMark, 1)
	points, isPoints := parsePoints(old)
	switch {
	case !isPoints:
		c.set(row, r.gradeColumn, score)
	case points == g.Score:
	case r.options.Column != "" || r.isCertain(row, g):
		c.set(row, r.gradeColumn, score)
		c.replaced++
		c.notes = append(c.notes, fmt.Sprintf("%s replaces %s for %s", score, old, r.describe(row)))
	case c.conflict == "":
		c.conflict = fmt.Sprintf("%s would replace %s for %s", score, old, r.describe(row))
	}
	oldFeedback := row.Cell(r.feedbackColumn)
	switch {
	case r.feedbackColumn < 0:
	case isFormula(oldFeedback):
		c.notes = append(c.notes, "the feedback of "+r.describe(row)+" stays, because it is a formula")
	default:
		c.set(row, r.feedbackColumn, withFeedback(oldFeedback, g.Feedback))
	}
}

// isCertain reports whether the column of grades is certainly that of a submission. Moodle's
// worksheet has only one assignment, and Blackboard puts the column's title into the file names.
func (t *table) isCertain(row csvfile.Row, g Grade) bool {
	if t.platform == class.Moodle {
		return !itemSuffix().MatchString(t.header.Cell(t.gradeColumn))
	}
	expected := t.title(t.gradeColumn) + "_" + row.Cell(t.columnOf(username))
	return g.Student.Layout == class.Blackboard && fold(g.Student.Names[0]) == fold(expected)
}

// conflictWithBackups returns why the guessed column of a plain list may be another assignment's, or "".
// Equal points do not show that, but a student who skipped one assignment would get the other's. An
// earlier run for this assignment proves nothing, since it may have filled another column.
func (r *Roster) conflictWithBackups(assignment string) string {
	if r.options.Column != "" || r.isExport() {
		return ""
	}
	hasPoints := slices.ContainsFunc(r.students, func(row csvfile.Row) bool {
		_, isPoints := parsePoints(row.Cell(r.gradeColumn))
		return isPoints
	})
	for _, backup := range userfile.Backups(r.options.Roster) { // a run labels its backup with its assignment
		if hasPoints && backup.Label != "" && backup.Label != assignment {
			return "it has points, and the backups show a run for " + backup.Label
		}
	}
	return ""
}
