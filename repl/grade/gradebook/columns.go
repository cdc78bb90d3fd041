package gradebook

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/unicode/norm"

	"conclave/repl/grade/class"
	"conclave/util/text/csvfile"
	"conclave/util/text/lazy"
)

// role is what a column holds.
type role int

const (
	other role = iota
	grade
	maximum
	scale     // Moodle's items of a scale, one on each line
	canChange // Moodle's "No" for a locked grade
	feedback
	group
	// The remaining roles identify a student.
	firstName
	lastName
	username
	nameOrID
)

func (r role) isIdentity() bool { return r >= firstName }

// itemSuffix matches what a platform appends to the title of an assignment (a grade item) in a header:
//
//	HW1 (1234)                                Canvas
//	HW1 [Total Pts: 10 Score] |1234           Blackboard
//	HW1 Points Grade <Numeric MaxPoints:10>   Brightspace
var itemSuffix = lazy.Regexp(`(?i)\s*(\(\d+\)|(\[[^\[]*\]\s*)?\|\d+|\[Total Pts:.*|Points Grade(\s*<.*)?)$`)

// headerRoles gives a header the role of the first pattern that matches it. Headers are in lower
// case here, with single spaces between their words.
var headerRoles = []struct {
	role    role
	pattern func() *regexp.Regexp
}{
	{other, lazy.Regexp(`: up to \d|^feedback format$|^child course id$`)}, // Blackboard's totals and settings
	{grade, itemSuffix},
	{grade, lazy.Regexp(`^(grade|score|points|marks?|bewertung|punkte)$`)},
	{maximum, lazy.Regexp(`^(max(imum)? (grade|score|points)|bestwertung)$`)},
	{scale, lazy.Regexp(`^scale$`)},
	{canChange, lazy.Regexp(`^grade can be changed$`)},
	{feedback, lazy.Regexp(`^feedback|^comments?$| feedback( text grade.*)?$`)},
	{group, lazy.Regexp(`^(group|gruppe|groupe|grupp?o|groep)( ?name)?$`)},
	{firstName, lazy.Regexp(`^((first|given) ?(names?)?|forename|vorname|prénom|voornaam)$`)},
	{lastName, lazy.Regexp(`^((last|family) ?(name)?|surname|nachname|nom de famille|apellidos?|achternaam)$`)},
	{username, lazy.Regexp(`^(github )?(user ?name|benutzername|nombre de usuario|nom d.utilisateur)$`)},
	{nameOrID, lazy.Regexp(`^(\pL+ ){0,2}((full|student)?name|nom|nombre|nome|naam|students?|user|login|github|` +
		`(e ?)?mail|identifier|(net|user|student|orgdefined)?id|matrikelnummer)` +
		`( (address|adresse|number|no\.?|complet|completo))?$`)},
}

func roleOf(header string) role {
	header = fold(strings.NewReplacer("_", " ", "-", " ").Replace(header))
	for _, h := range headerRoles {
		if h.pattern().MatchString(header) {
			return h.role
		}
	}
	return other
}

// fold removes the differences of case, spacing and Unicode normalization.
func fold(s string) string {
	return strings.Join(strings.Fields(strings.ToLower(norm.NFKC.String(s))), " ")
}

// table is a roster's rows, and the meaning of its columns. A missing column has the index -1.
type table struct {
	header   csvfile.Row // its Number is 0 if the roster has no header
	roles    []role      // by column
	students []csvfile.Row
	maxima   csvfile.Row // Canvas's "Points Possible"

	platform class.Layout // that has exported the roster, or "" for a plain list
	idColumn int          // of the numbers that Moodle and Canvas put into the file names

	gradeColumn, feedbackColumn int
	isNewColumn                 bool // gradeColumn is not yet in the file
}

func (t *table) isExport() bool { return t.platform != "" }

// participant matches Moodle's identifier in any language: "Participant 17", "Teilnehmer/in17".
var participant = lazy.Regexp(`^\pL\D*(\d+)$`)

// newTable finds the header and the students below it. The header is the row near the top with the most
// recognised cells; captions, such as the name of the course, may precede it. column is the value of --column.
func newTable(rows []csvfile.Row, column string) *table {
	const maxCaptions = 8
	t := &table{students: rows, idColumn: -1, feedbackColumn: -1}
	mostKnown, width := 0, 0
	for i, row := range rows[:min(len(rows), maxCaptions+1)] {
		known := 0
		if c, _ := moodleColumns(row); c > 0 {
			known++
		}
		for _, cell := range row.Cells {
			isNamed := column != "" && !isNumber(column) && fold(cell) == fold(column)
			if isNamed || roleOf(cell) != other {
				known++
			}
		}
		if known == 1 && i+1 < len(rows) && isStudentNamedMark(row, rows[i+1]) {
			known = 0
		}
		// A header is wider than the captions above it, or has several recognised cells.
		if known > mostKnown && (len(row.Cells) > width || known > 1) {
			t.header = row
			t.students = rows[i+1:]
			mostKnown = known
		}
		width = max(width, len(row.Cells))
	}
	for _, header := range t.header.Cells {
		t.roles = append(t.roles, roleOf(header))
	}
	for _, row := range t.students {
		for t.header.Number == 0 && len(t.roles) < len(row.Cells) {
			t.roles = append(t.roles, other)
		}
	}
	t.recognisePlatform()
	return t
}

// isStudentNamedMark reports whether a row has the cell Mark or Marks, and the cell below is neither a
// number nor a single letter. The cell is then a student's name, although it reads like a header of grades.
func isStudentNamedMark(row, next csvfile.Row) bool {
	c := slices.IndexFunc(row.Cells, func(cell string) bool { return strings.TrimSuffix(fold(cell), "s") == "mark" })
	return len(next.Cell(c)) > 1 && !isNumber(next.Cell(c))
}

// blackboardItem matches the end of a header that Blackboard has numbered.
var blackboardItem = lazy.Regexp(`\|\d+$`)

func (t *table) recognisePlatform() {
	find := func(name string) int {
		return slices.IndexFunc(t.header.Cells, func(h string) bool { return fold(h) == name })
	}
	hasItems := slices.ContainsFunc(t.header.Cells, itemSuffix().MatchString)
	if id := find("id"); id >= 0 && (hasItems || find("sis login id") >= 0) {
		t.platform = class.Canvas
		t.idColumn = id
		for len(t.students) > 0 && t.students[0].Cell(id) == "" { // the posting policy comes first
			t.maxima, t.students = t.students[0], t.students[1:]
		}
		return
	}
	switch {
	case slices.ContainsFunc(t.header.Cells, blackboardItem().MatchString):
		t.platform = class.Blackboard
	case find("end-of-line indicator") >= 0:
		t.platform = class.Brightspace
	default:
		t.recogniseMoodle(max(find("identifier"), 0))
	}
}

// recogniseMoodle recognises a grading worksheet, whose participants would be in the column id.
func (t *table) recogniseMoodle(id int) {
	if len(t.students) == 0 || !participant().MatchString(t.students[0].Cell(id)) {
		return
	}
	column, modified := moodleColumns(t.header)
	if column >= 0 || strings.HasPrefix(t.students[0].Cell(id), "Participant") {
		t.platform = class.Moodle
		t.idColumn = id
	}
	if column < 0 || fold(t.header.Cell(column)) == "grade" {
		return
	}
	// A translated worksheet has its columns in the same order.
	t.roles[column] = grade
	if isNumber(t.students[0].Cell(column + 1)) {
		t.roles[column+1] = maximum
	} else if modified > column+1 {
		t.roles[column+1] = scale
	}
	if last := len(t.roles) - 1; modified == last-1 && t.roles[last] == other && t.columnOf(feedback) < 0 {
		t.roles[last] = feedback
	}
}

// moodleColumns finds the headers "Grade" and "Last modified (grade)" in any language, by looking for a
// header that repeats an earlier one in parentheses. It returns -1, -1 if there is none.
func moodleColumns(header csvfile.Row) (gradeColumn, modifiedColumn int) {
	columns := map[string]int{}
	for c, cell := range header.Cells {
		_, word, _ := strings.Cut(strings.TrimSuffix(fold(cell), ")"), "(")
		if column, isHeader := columns[word]; isHeader && word != "" && roleOf(cell) != feedback {
			return column, c
		}
		columns[fold(cell)] = c
	}
	return -1, -1
}

func (t *table) columnOf(r role) int { return slices.Index(t.roles, r) }

func (t *table) columnsWhere(holds func(column int) bool) (columns []int) {
	for column := range t.roles {
		if holds(column) {
			columns = append(columns, column)
		}
	}
	return columns
}

// title returns the header of a column without its itemSuffix: "HW1" for "HW1 (1234)".
func (t *table) title(column int) string {
	return itemSuffix().ReplaceAllString(t.header.Cell(column), "")
}

// chooseColumns chooses the columns to fill. name is --column. A plain list gets a new column if it has
// none of that name or, without a name, none of grades.
func (t *table) chooseColumns(name string) error {
	grades := t.columnsWhere(func(c int) bool { return t.roles[c] == grade })
	chosen := grades
	if name != "" {
		chosen = t.columnsNamed(name)
		n, _ := strconv.Atoi(name)
		isPosition := n >= 1 && n <= len(t.roles)
		if chosen == nil && isPosition {
			// Under the headers Name,Email,1,2, the argument 3 may mean a third assignment.
			if title := t.title(n - 1); isNumber(title) {
				return fmt.Errorf("no header is %q, and column %d has the header %q. Give --column a header, "+
					"and add it to the file if it is a new number", name, n, title)
			}
			chosen = []int{n - 1}
		}
	}
	switch {
	case len(chosen) > 1:
		return t.choiceError("several columns could take the grades", chosen)
	case len(chosen) == 1 && (t.roles[chosen[0]].isIdentity() || chosen[0] == t.idColumn):
		return fmt.Errorf("the column %q identifies the students, so it cannot take the grades", name)
	case len(chosen) == 1 && t.maxima.Cell(chosen[0]) == "(read only)":
		return t.choiceError(fmt.Sprintf("the column %q is read-only", name), grades)
	case len(chosen) == 1:
		t.gradeColumn = chosen[0]
		t.roles[t.gradeColumn] = grade
	case len(grades) > 0 && (t.isExport() || isNumber(name)):
		return t.choiceError(fmt.Sprintf("there is no column %q", name), grades)
	case t.isExport():
		all := t.columnsWhere(func(int) bool { return true })
		return t.choiceError("no column is that of an assignment, which must exist before the export", all)
	default:
		t.gradeColumn = len(t.roles)
		t.isNewColumn = true
		t.roles = append(t.roles, grade)
	}
	t.feedbackColumn = t.findFeedbackColumn()
	return nil
}

// checkNewColumn returns an error if the grades to keep may be in another column than the new one. name is
// --column, which identifies no column of a list without a header unless it is a number.
func (t *table) checkNewColumn(name string) error {
	const maxPoints = 1000 // a higher number is taken for a student's ID
	newColumn := strconv.Itoa(t.gradeColumn + 1)
	if t.header.Number > 0 {
		newColumn = cmp.Or(name, "grade")
	}
	if name == newColumn {
		return nil
	}
	for c, role := range slices.Backward(t.roles) {
		hasPoints := slices.ContainsFunc(t.students, func(row csvfile.Row) bool {
			points, isPoints := parsePoints(row.Cell(c))
			return isPoints && points <= maxPoints
		})
		if role == other && hasPoints {
			return fmt.Errorf("the grades to keep may be in column %d. Choose their column with --column, "+
				"or add a new one with --column %s", c+1, newColumn)
		}
	}
	return nil
}

func (t *table) columnsNamed(name string) []int {
	return t.columnsWhere(func(c int) bool {
		return fold(name) == fold(t.header.Cell(c)) || fold(name) == fold(t.title(c))
	})
}

// columnArgument returns the value of --column that chooses the column of grades. That is its
// number, unless a header could be confused with the number.
func (t *table) columnArgument() string {
	position := strconv.Itoa(t.gradeColumn + 1)
	if t.columnsNamed(position) != nil || isNumber(t.title(t.gradeColumn)) {
		return strconv.Quote(t.title(t.gradeColumn))
	}
	return position
}

func (t *table) choiceError(problem string, columns []int) error {
	var list strings.Builder
	for _, c := range columns {
		fmt.Fprintf(&list, "\n%4d  %q", c+1, t.title(c))
	}
	return fmt.Errorf("%s. Choose one with --column:%s", problem, &list)
}

var (
	// maximumInHeader captures the 10 of "<Numeric MaxPoints:10>" or "[Total Pts: 10 Score]".
	maximumInHeader = lazy.Regexp(`(?:MaxPoints|\[[^:]*):\s*(\d+(?:[.,]\d+)?)`)
	// number matches 7, 7.5 and 7,5, and captures the decimal mark.
	number = lazy.Regexp(`^\d+(?:([.,])\d+)?$`)
)

func isNumber(cell string) bool { return number().MatchString(cell) }

// maxGrade returns the highest possible grade as the roster writes it, or "".
func (t *table) maxGrade() string {
	if m := maximumInHeader().FindStringSubmatch(t.header.Cell(t.gradeColumn)); m != nil {
		return m[1]
	}
	if t.platform == class.Canvas {
		return t.maxima.Cell(t.gradeColumn)
	}
	return t.students[0].Cell(t.columnOf(maximum))
}

// findDecimalMark returns the "." or "," that the roster's grades use. If none has a fraction, it returns
// the usual mark for the file's field separator.
func (t *table) findDecimalMark(separator string) string {
	cells := []string{t.maxGrade()}
	for _, c := range t.columnsWhere(func(c int) bool { return t.roles[c] == grade }) {
		for _, row := range t.students {
			cells = append(cells, row.Cell(c))
		}
	}
	for _, cell := range cells {
		if m := number().FindStringSubmatch(cell); m != nil && m[1] != "" {
			return m[1]
		}
	}
	if separator == ";" {
		return ","
	}
	return "."
}
