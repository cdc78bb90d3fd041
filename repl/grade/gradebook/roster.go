package gradebook

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"conclave/repl/grade/class"
	"conclave/util/osfile/paths"
	"conclave/util/osfile/userfile"
	"conclave/util/text/csvfile"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
	"conclave/util/text/textfile"
)

// Grade is the result of one student.
type Grade struct {
	Student  class.Identity
	Path     string
	Score    float64
	Feedback string

	// Ungraded says why Score may be too low, such as a missing program or a time limit, or is "".
	// Such a grade is not entered.
	Ungraded string

	// HasSeveralLanguages says that the student has code in several languages, of which a run tries
	// only one. Such a grade does not replace a higher one.
	HasSeveralLanguages bool
}

// Roster is a list of students in a file, with a column for their grades.
type Roster struct {
	*table
	options Options
	src     []byte
	file    *csvfile.File

	decimalMark string
}

// OpenRoster reads and checks the roster. It returns nil without --roster.
func (o Options) OpenRoster() (*Roster, error) {
	switch {
	case o.Roster == "" && o.Column != "":
		return nil, errors.New("--column needs --roster")
	case o.Roster == "" && o.KeepsGrades:
		return nil, errors.New("--keep-grades needs --roster")
	case o.Roster == "":
		return nil, nil
	}
	r := &Roster{options: o}
	if err := r.read(); err != nil {
		return nil, fmt.Errorf("%s: %w", o.Roster, paths.Cause(err))
	}
	return r, nil
}

// importAdvice rewrites the advice that names an option of IMPORT.
var importAdvice = strings.NewReplacer("ENCODING", "--encoding", ", and import that", "",
	"Use SEPARATOR", "Add a first line such as sep=; that gives the",
	" If quotes are ordinary characters in this file, use QUOTES OFF.", "")

func (r *Roster) read() error {
	const maxBytes = 64 << 20
	if info, err := os.Stat(r.options.Roster); err == nil && (!info.Mode().IsRegular() || info.Size() > maxBytes) {
		return fmt.Errorf("the grades are written into it, so it must be a file of at most %d MiB", maxBytes>>20)
	}
	src, err := os.ReadFile(r.options.Roster)
	if err != nil {
		return err
	}
	encoding := r.options.Encoding
	if textfile.Check(src) == nil {
		encoding = "" // it is meant for the archive
	}
	file, problem := csvfile.Read(src,
		csvfile.Options{Name: r.options.Roster, Encoding: encoding, Quotes: "on", TrimsQuoted: true})
	switch {
	case problem != nil:
		return fmt.Errorf("line %d: %s %s", max(problem.Line, 1), problem.What, importAdvice.Replace(problem.Fix))
	case !file.IsEditable():
		return errors.New("it cannot be written again in its encoding. Save it as CSV UTF-8")
	}
	r.src = src
	r.file = file
	r.table = newTable(file.Rows, r.options.Column)
	if len(r.students) == 0 {
		return errors.New("it lists no students")
	}
	for _, row := range r.students {
		if len(row.Cells) > len(r.roles) {
			return fmt.Errorf("line %d has more cells than the header. Name each column, and quote a cell "+
				"that contains %q", row.Number, file.Separator)
		}
	}
	if err := r.chooseColumns(r.options.Column); err != nil {
		return err
	}
	if r.options.KeepsGrades && r.isNewColumn {
		if err := r.checkNewColumn(r.options.Column); err != nil {
			return err
		}
	}
	r.decimalMark = r.findDecimalMark(file.Separator)
	return nil
}

// Assignment is what a run has graded.
type Assignment struct {
	Name     string // becomes a part of the backup's name
	MaxScore float64
}

// Write enters the grades into the file, and reports to w. It returns whether it has entered all.
func (r *Roster) Write(a Assignment, grades []Grade, w io.Writer) bool {
	// The report is printed after the unlock, because a write to a pipe can block or end the process.
	var report strings.Builder
	defer func() { fmt.Fprint(w, report.String()) }()
	say := func(format string, args ...any) {
		fmt.Fprintln(&report, kvtext.Escape("conclave: "+r.options.Roster+": "+fmt.Sprintf(format, args...)))
	}
	unlock, err := lock(r.options.Roster)
	if err != nil {
		say("no grade is entered, because %v", err)
		return false
	}
	defer unlock()
	if err := r.read(); err != nil { // it may have been edited during a long run
		say("no grade is entered: %v", paths.Cause(err))
		return false
	}
	column := fmt.Sprintf("column %d, %q", r.gradeColumn+1, r.gradeTitle())
	if most, hasMaximum := parsePoints(r.maxGrade()); hasMaximum && most != a.MaxScore {
		say("no grade is entered, because %s, has the maximum %v, but these grades are out of %v", column, most, a.MaxScore)
		say("give the assignment the maximum %v, and export the file again", a.MaxScore)
		return false
	}
	c := r.plan(grades)
	if conflict := cmp.Or(c.conflict, r.conflictWithBackups(a.Name)); conflict != "" {
		say("nothing is changed, because %s, may be another assignment's: %s", column, conflict)
		if r.isExport() {
			say("to replace its grades, add --column %s", r.columnArgument())
		} else {
			say("to use or add another column, give --column its name; to replace these grades, add --column %s",
				r.columnArgument())
		}
		if c.conflict != "" {
			say("to fill only its empty cells, add --keep-grades")
		}
		return false
	}
	if edited := r.file.Edit(c.edits); c.entered > 0 && !bytes.Equal(edited, r.src) {
		backup, err := userfile.Write(userfile.File{Path: r.options.Roster, Data: edited, BackupLabel: a.Name})
		if backup != "" {
			say("%s", userfile.Notice(backup))
		}
		if err != nil {
			say("no grade is entered, because the file cannot be written: %v", paths.Cause(err))
			return false
		}
	}
	for _, line := range slices.Concat(c.notes, c.problems) {
		say("%s", line)
	}
	if c.replaced > 0 {
		say("replaced %s; --keep-grades would fill only the empty cells", phrase.Count(c.replaced, "grade"))
	}
	if r.feedbackColumn < 0 && r.columnOf(feedback) >= 0 {
		say("no feedback is entered, because no column is this grade's, as %q would be", "Feedback "+r.gradeTitle())
	}
	say("entered %s of %s in %s", phrase.Number(c.entered), phrase.Count(len(grades), "grade"), column)
	return c.problems == nil
}

func (r *Roster) gradeTitle() string {
	return cmp.Or(r.title(r.gradeColumn), r.options.Column, "grade")
}
