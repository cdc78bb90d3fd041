// Package lesson finds the lessons of the course. A lesson is an ordinary script with a heading
// comment before its first statement:
//
//	#!/usr/bin/env conclave
//	# Lesson 5: Bob gives Joe seven coins, lock by lock and record by record.
//
// The file name gives the lesson's name, and the heading gives its number. Its course and its
// summary are in repl/course/syllabus. A lesson can be selected by number, by name, by a unique
// prefix of its name, or by a synonym such as 3pc.
package lesson

import (
	"bytes"
	"cmp"
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"

	"conclave/repl/lang"
	"conclave/util/text/phrase"
	"conclave/util/text/synonym"
	"conclave/util/text/textfile"
)

// Lesson is a script of the course.
type Lesson struct {
	Number int    // position in the course; 0 if the file has no heading
	Name   string // the file name without .kv
	Title  string // the rest of the heading
	Source []byte
}

// File returns the lesson's file name, as shown in results.
func (l *Lesson) File() string { return l.Name + ".kv" }

// Course returns the lessons in files, sorted by number. Those without a number come last.
func Course(files fs.FS) []Lesson {
	if files == nil {
		return nil
	}
	names, _ := fs.Glob(files, "*.kv")
	var course []Lesson
	for _, name := range names {
		src, err := fs.ReadFile(files, name)
		if err != nil {
			continue
		}
		course = append(course, Of(name, src))
	}
	slices.SortStableFunc(course, func(a, b Lesson) int {
		const last = 1 << 30
		return cmp.Or(a.Number, last) - cmp.Or(b.Number, last)
	})
	return course
}

// Of returns the Lesson for a script, parsing its heading if it has one.
func Of(file string, src []byte) Lesson {
	l := Lesson{Name: strings.TrimSuffix(file, ".kv"), Source: src}
	l.Number, l.Title = parseHeading(src)
	return l
}

// parseHeading finds `# Lesson 5: Title` among the comments at the start of a script.
func parseHeading(src []byte) (number int, title string) {
	for text := range bytes.Lines(textfile.Decode(src)) {
		line := string(text)
		if !strings.HasPrefix(line, "#") {
			break
		}
		rest, hasPrefix := strings.CutPrefix(line, "# Lesson ")
		digits, title, hasTitle := strings.Cut(rest, ":")
		if n, err := strconv.Atoi(digits); hasPrefix && hasTitle && err == nil {
			return n, strings.TrimSpace(title)
		}
	}
	return 0, ""
}

// Find returns the lesson with the given number, name, unique prefix or synonym. The error is a
// *NotFound.
func Find(course []Lesson, name string) (*Lesson, error) {
	bare := strings.TrimSuffix(name, ".kv")
	number, err := strconv.Atoi(bare)
	var matches []*Lesson
	for i := range course {
		l := &course[i]
		hasNumber := err == nil && number > 0 && l.Number == number
		if hasNumber || strings.EqualFold(l.Name, bare) {
			return l, nil
		}
		if bare != "" && len(bare) <= len(l.Name) && strings.EqualFold(l.Name[:len(bare)], bare) {
			matches = append(matches, l)
		}
	}
	if len(matches) == 1 {
		return matches[0], nil
	}
	if meant := synonym.Resolve(bare, Names(course)); meant != "" {
		return Find(course, meant)
	}
	return nil, &NotFound{name, lang.Nearest(bare, Names(course)), matches}
}

// NotFound is the error for a name that matches no lesson, or is a prefix of several.
type NotFound struct {
	Name  string
	Near  string    // the most similar name, or ""
	Begin []*Lesson // the lessons of which Name is a prefix
}

// Error returns a message that suggests what may have been meant.
func (e *NotFound) Error() string {
	switch {
	case len(e.Begin) > 1:
		var names []string
		for _, l := range e.Begin {
			names = append(names, l.Name)
		}
		return fmt.Sprintf("%s is ambiguous: it matches %s", e.Name, phrase.And(names))
	case e.Near != "":
		return fmt.Sprintf("there is no lesson %s: did you mean %s?", e.Name, e.Near)
	}
	return fmt.Sprintf("there is no lesson %s: LESSON lists them", e.Name)
}

// Names returns the names of the lessons, in order.
func Names(course []Lesson) []string {
	names := make([]string, len(course))
	for i, l := range course {
		names[i] = l.Name
	}
	return names
}

// List formats the course with one line per lesson: number, name and title.
func List(course []Lesson) string {
	widest := 0
	for _, l := range course {
		widest = max(widest, len(l.Name))
	}
	var b strings.Builder
	for _, l := range course {
		number := strconv.Itoa(l.Number)
		if l.Number == 0 {
			number = ""
		}
		line := fmt.Sprintf("%4s  %-*s  %s", number, widest, l.Name, l.Title)
		b.WriteString(strings.TrimRight(line, " ") + "\n")
	}
	return b.String()
}
