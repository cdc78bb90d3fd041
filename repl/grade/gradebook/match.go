package gradebook

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"conclave/repl/grade/class"
	"conclave/util/text/csvfile"
	"conclave/util/text/phrase"
)

// keyKind is a way to look up a student.
type keyKind int

const (
	byPlatformID keyKind = iota
	byGroup
	byUsername
	byWord     // a cell of one word, or the part of an e-mail address before the @
	byFullName // without spaces and punctuation, starting at any of its words
)

type key struct {
	kind keyKind
	text string
}

// index finds the lines of a roster's students.
type index struct {
	*table
	lines map[key][]int
}

func newIndex(t *table) index {
	x := index{t, map[key][]int{}}
	for _, row := range t.students {
		x.add(row, byPlatformID, participant().ReplaceAllString(foldID(row.Cell(t.idColumn)), "$1"))
		x.add(row, byGroup, squeeze(row.Cell(t.columnOf(group))))
		x.add(row, byUsername, foldID(row.Cell(t.columnOf(username))))
		for _, name := range t.names(row) {
			parts := words(name)
			if !strings.ContainsAny(fold(name), " ,") {
				local, _, _ := strings.Cut(name, "@")
				x.add(row, byWord, foldID(name))
				x.add(row, byWord, foldID(local))
				continue
			}
			const maxWords = 12
			for i := range min(len(parts), maxWords) {
				x.add(row, byFullName, strings.Join(slices.Concat(parts[i:], parts[:i]), ""))
			}
		}
	}
	return x
}

func (x index) add(row csvfile.Row, kind keyKind, text string) {
	k := key{kind, text}
	if lines := x.lines[k]; text != "" && (lines == nil || lines[len(lines)-1] != row.Number) {
		x.lines[k] = append(lines, row.Number)
	}
}

// foldID is fold without the # that Brightspace puts before an identifier, and without the .0 that
// a data frame puts after a number.
func foldID(cell string) string {
	if isNumber(cell) {
		return strings.TrimSuffix(cell, ".0")
	}
	return strings.TrimPrefix(fold(cell), "#")
}

func words(name string) []string {
	return strings.FieldsFunc(fold(name), func(r rune) bool {
		return !unicode.In(r, unicode.Letter, unicode.Mark, unicode.Digit)
	})
}

func squeeze(name string) string { return strings.Join(words(name), "") }

// names returns the names and identifiers in a row, the one to print first.
func (t *table) names(row csvfile.Row) (names []string) {
	first, last := t.columnOf(firstName), t.columnOf(lastName)
	hasKnownColumns := slices.ContainsFunc(t.roles, role.isIdentity)
	for c, r := range t.roles {
		isFallback := r == other && !hasKnownColumns
		isIdentity := r == username || r == nameOrID || isFallback
		if isIdentity && c != t.idColumn && row.Cell(c) != "" {
			names = append(names, row.Cell(c))
		}
	}
	switch {
	case first >= 0 && last >= 0:
		names = slices.Insert(names, 0, strings.TrimSpace(row.Cell(first)+" "+row.Cell(last)))
	case first >= 0 || last >= 0: // the other part has a header such as "Name"
		part := row.Cell(max(first, last))
		for _, name := range names {
			names = append(names, name+" "+part)
		}
		names = append(names, part)
	case !hasKnownColumns && len(names) > 1: // Doe, Jo
		names = append(names, names[0]+" "+names[1])
	}
	return append(names, row.Cell(t.idColumn))
}

// match returns the line of a student, or why there is not exactly one.
func (x index) match(s class.Identity) (line int, problem string) {
	if s.Layout == class.Moodle && x.lookUp(byGroup, squeeze, s.Names) != nil {
		return 0, "it is a group's" // the number is then the group's, and may equal a participant's
	}
	switch lines := x.candidates(s); len(lines) {
	case 0:
		return 0, "it matches nobody"
	case 1:
		return lines[0], ""
	default:
		var numbers []string
		for _, line := range lines {
			numbers = append(numbers, strconv.Itoa(line))
		}
		return 0, "it matches the students on lines " + phrase.Cut(phrase.And(numbers), 60)
	}
}

// candidates uses the platform's own identifier if the roster has it. A name must not stand in for
// an unknown identifier, since it could be a namesake's.
func (x index) candidates(s class.Identity) []int {
	hasUsername := s.Layout == class.Blackboard || s.Layout == class.GitHub
	lines := x.lookUp(byUsername, fold, s.Names)
	switch {
	case s.Layout == x.platform && x.idColumn >= 0:
		return x.lines[key{byPlatformID, s.ID}]
	case s.Layout == class.Blackboard && x.columnOf(username) >= 0, hasUsername && lines != nil:
		return lines
	}
	lines = append(x.lookUp(byWord, fold, s.Names), x.lookUp(byFullName, squeeze, s.Names)...)
	slices.Sort(lines)
	return slices.Compact(lines)
}

func (x index) lookUp(kind keyKind, normalize func(string) string, names []string) (lines []int) {
	for _, name := range names {
		lines = append(lines, x.lines[key{kind, normalize(name)}]...)
	}
	return lines
}

// Lister returns class.Options.IsListed for a roster, which may be nil.
func (r *Roster) Lister() func(name string) bool {
	if r == nil {
		return nil
	}
	x := newIndex(r.table)
	return func(name string) bool {
		return len(x.candidates(class.Identity{Layout: class.Plain, Names: []string{name}})) == 1
	}
}

// assign returns the grades by line. It refuses those that match no line, or several.
func (t *table) assign(grades []Grade, c *change) map[int][]Grade {
	x := newIndex(t)
	byLine := map[int][]Grade{}
	for _, g := range grades {
		student := g.Student
		// A single name does not show where the assignment's title ends, but the column does.
		if len(grades) == 1 && student.Layout == class.Blackboard {
			if user, hasTitle := strings.CutPrefix(student.Names[0], t.title(t.gradeColumn)+"_"); hasTitle {
				student.Names = []string{user}
			}
		}
		if line, problem := x.match(student); problem != "" {
			c.refuse(g, problem)
		} else {
			byLine[line] = append(byLine[line], g)
		}
	}
	return byLine
}

func (t *table) describe(row csvfile.Row) string {
	return fmt.Sprintf("%s (line %d)", cmp.Or(append(t.names(row), row.Cells...)...), row.Number)
}
