// Package syllabus groups the lessons by course, and formats the lists that LESSON prints.
package syllabus

import (
	"fmt"
	"slices"
	"strings"

	"conclave/repl/course/lesson"
	"conclave/util/text/linear"
	"conclave/util/text/phrase"
)

// table names the lessons of each course, in the order in which to take them. The first course is
// the core, which the others assume. No lesson may have the name of a course.
var table = []struct{ course, lessons string }{
	{"Core", "hello snapshot conflict two-phase crash in-doubt write-skew replicas"},
	{"Databases", "promise deadlock locking isolation anomalies torn-log sql"},
	{"Distributed", "transfer one-phase crash-table lost-messages partition explore no-protocol " +
		"three-phase compare without"},
	{"Raft", "election minority stale-read figure-8 raft-logs replace grow routes"},
	{"Time", "skew hlc spanner percolator"},
	{"Applications", "food saga pipeline dinners"},
}

// Other is the course of the lessons that the table does not name.
const Other = "Other"

// Course is a group of lessons, in the order in which to take them.
type Course struct {
	Name    string
	Lessons []lesson.Lesson
}

// Courses divides lessons into courses. It omits a course that has none of them.
func Courses(lessons []lesson.Lesson) (courses []Course) {
	rest := slices.Clone(lessons)
	for _, row := range table {
		c := Course{Name: row.course}
		for name := range strings.FieldsSeq(row.lessons) {
			if i := slices.Index(lesson.Names(rest), name); i >= 0 {
				c.Lessons = append(c.Lessons, rest[i])
				rest = slices.Delete(rest, i, i+1)
			}
		}
		courses = append(courses, c)
	}
	courses = append(courses, Course{Other, rest})
	return slices.DeleteFunc(courses, func(c Course) bool { return len(c.Lessons) == 0 })
}

// IsList reports whether `LESSON name` lists lessons: name is "", "all" or a course.
func IsList(name string) bool {
	for _, row := range table {
		if strings.EqualFold(row.course, name) {
			return true
		}
	}
	return name == "" || strings.EqualFold(name, "all")
}

// List returns the text of `LESSON name`, for a name of which IsList is true: an overview that fits
// a screen for "", and otherwise the titles. The lessons named in finished are marked.
func List(lessons []lesson.Lesson, name string, finished []string) linear.Pieces {
	drawn := listing{finished: finished, finishedMark: "✓"}
	worded := listing{finished: finished, finishedMark: "finished lesson "}
	text := drawn.list(lessons, name)
	if drawn.marks == 0 {
		return linear.Pieces{linear.Text(text)}
	}
	return linear.Pieces{linear.Picture(text, worded.list(lessons, name))}
}

func (l *listing) list(lessons []lesson.Lesson, name string) string {
	if name == "" {
		l.overview(Courses(lessons))
	}
	for _, c := range Courses(lessons) {
		if strings.EqualFold(name, c.Name) || strings.EqualFold(name, "all") {
			l.titles(c.Name, c.Lessons)
		}
	}
	return l.String()
}

// listing builds a list of lessons.
type listing struct {
	strings.Builder
	finished     []string
	finishedMark string // precedes the number of a finished lesson
	total, marks int
}

// overview writes the first course with its titles, and only the names of the other lessons.
func (l *listing) overview(courses []Course) {
	const screenWidth, indent = 79, 14
	for i, c := range courses {
		if i == 0 {
			l.titles(c.Name+": start here", c.Lessons)
			l.WriteString("\n")
			continue
		}
		var items []string
		for _, each := range c.Lessons {
			items = append(items, fmt.Sprintf("%s%d %s", l.mark(each), each.Number, each.Name))
		}
		lines := phrase.Fill(items, "  ", screenWidth-indent)
		fmt.Fprintf(l, "%-*s%s\n", indent, c.Name, strings.Join(lines, "\n"+strings.Repeat(" ", indent)))
	}
	if l.marks > 0 {
		fmt.Fprintf(l, "%d of %d lessons finished", l.marks, l.total)
	}
	l.WriteString("\nLESSON 1 or LESSON hello runs one. LESSON raft or LESSON all lists the titles.\n")
}

// titles writes a heading, and a line for each lesson.
func (l *listing) titles(heading string, lessons []lesson.Lesson) {
	l.WriteString(heading + "\n")
	lines := strings.SplitAfter(lesson.List(lessons), "\n")
	for i, each := range lessons {
		line := lines[i]
		// A mark takes the place of the first space.
		if mark := l.mark(each); mark != "" {
			line = mark + line[1:]
		}
		l.WriteString(line)
	}
}

// mark counts a lesson, and returns its mark if it is finished.
func (l *listing) mark(each lesson.Lesson) string {
	l.total++
	if !slices.Contains(l.finished, each.Name) {
		return ""
	}
	l.marks++
	return l.finishedMark
}
