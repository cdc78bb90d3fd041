//go:build !js

package grade

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"conclave/repl/grade/class"
	"conclave/repl/lang"
	"conclave/repl/lang/input"
	"conclave/util/osfile/paths"
	"conclave/util/text/textfile"
)

// Submission is what one student has handed in, and becomes one row of the gradebook.
type Submission struct {
	Student class.Identity
	Path    string   // the student's file or folder
	Scripts []string // the one with the best score counts
	Files   []string // all that the student has handed in, which the scripts may read
	Problem string   // why there is no script to grade, or ""

	isUnreadable bool // Problem is not the student's fault
}

// maxScripts limits the scripts of one attempt, each of which has its own time limit.
const maxScripts = 20

// The reasons for skipping a file.
const (
	notScript    = "its name does not end in .kv"
	copyOfRubric = "it is the rubric, or a copy of it"
)

// selector selects the scripts among the files of students.
type selector struct {
	rubric  *Rubric
	reader  *class.Reader
	skipped []class.Skipped
}

// Find returns the submissions that args name, and their class, which lists each file that is not
// graded. It sets o.Scripts.
func Find(args []string, r *Rubric, o class.Options) (found []Submission, c *class.Class, err error) {
	sel := &selector{rubric: r, reader: o.Reader}
	o.Scripts = sel
	rubricInfo, _ := os.Stat(r.File) // nil for a built-in exercise
	args = slices.DeleteFunc(slices.Clone(args), func(arg string) bool {
		info, _ := os.Lstat(arg)
		return os.SameFile(info, rubricInfo) && !info.IsDir()
	})
	if c, err = class.Find(args, o); err != nil {
		return nil, nil, err
	}
	for _, student := range c.Students {
		found = append(found, sel.submission(student))
	}
	c.Skipped = append(c.Skipped, sel.skipped...)
	return found, c, nil
}

// FindOne returns the submission of the student whose file, folder or archive is arg. The student
// can hand it in again, so several scripts are refused instead of being tried in turn.
func FindOne(arg string, r *Rubric, reader *class.Reader) (Submission, error) {
	c, err := class.FindOne(arg, class.Options{Reader: reader})
	if err != nil {
		return Submission{}, err
	}
	sel := selector{rubric: r, reader: reader}
	s := sel.submission(c.Students[0])
	if len(s.Scripts) > 1 {
		s.Problem = fmt.Sprintf("there are %d scripts: %s", len(s.Scripts), listNames(arg, s.Scripts))
		s.Scripts = nil
	}
	if s.Problem != "" {
		s.Problem += ". Hand in one .kv file, as SAVE writes it."
	}
	return s, nil
}

func isText(file string) bool { return strings.EqualFold(filepath.Ext(file), ".txt") }

// Reject implements class.Scripts.
func (sel *selector) Reject(file string) string {
	if !isScript(file) && !isText(file) {
		return notScript
	}
	if isCopy, _ := sel.compareWithRubric(file); isCopy {
		return copyOfRubric
	}
	if !isScript(file) && class.IsHandout(file) && !sel.readsAsScript(file) {
		return "it does not read as a script"
	}
	return ""
}

// IsPreferred implements class.Scripts.
func (*selector) IsPreferred(file string) bool { return isScript(file) }

// readsAsScript reports whether the start of a file has more statements than syntax errors.
func (sel *selector) readsAsScript(file string) bool {
	head, _ := sel.reader.Read(file, 4<<10)
	var reader input.Reader
	valid, invalid := 0, 0
	for unit := range reader.Read(splitLines(textfile.Decode(head))) {
		for _, st := range unit.Stmts {
			if _, isInvalid := st.Node.(lang.Invalid); isInvalid {
				invalid++
			} else {
				valid++
			}
		}
	}
	return valid > invalid
}

// compareWithRubric reports whether a file is the rubric apart from spacing, and whether it is any
// rubric, such as another version or one into which the student has written the answer.
func (sel *selector) compareWithRubric(file string) (isCopy, isRubric bool) {
	head, err := sel.reader.Read(file, int64(4*len(sel.rubric.Source)+16<<10))
	if err != nil {
		return false, false // grading reports it
	}
	head = textfile.Decode(head)
	isRubric = slices.ContainsFunc(splitLines(head), func(line string) bool {
		return taskMarker().MatchString(strings.TrimSpace(line))
	})
	return isRubric && slices.EqualFunc(bytes.Fields(head), bytes.Fields(sel.rubric.Source), bytes.Equal), isRubric
}

func (sel *selector) skip(reason string, files ...string) {
	for _, file := range files {
		sel.skipped = append(sel.skipped, class.Skipped{Path: file, Reason: reason})
	}
}

// scripts returns the .kv files and, if there is none but rubrics, the .txt files. It skips the rest.
func (sel *selector) scripts(files []class.File) (scripts []string) {
	var texts []string
	hasAnswer, compared := false, 0
	for _, f := range files {
		var isCopy, isRubric bool
		if (isScript(f.Path) || isText(f.Path)) && compared <= 2*maxScripts { // more would exceed the limit anyway
			isCopy, isRubric = sel.compareWithRubric(f.Path)
			compared++
		}
		switch {
		case f.Err != nil:
			sel.skip(fmt.Sprintf("it cannot be read: %v", paths.Cause(f.Err)), f.Path)
		case isCopy && !f.IsArgument:
			sel.skip(copyOfRubric, f.Path)
		case isScript(f.Path), f.IsArgument:
			scripts = append(scripts, f.Path)
			hasAnswer = hasAnswer || !isRubric
		case isText(f.Path):
			texts = append(texts, f.Path)
		default:
			sel.skip(notScript, f.Path)
		}
	}
	if hasAnswer {
		sel.skip(notScript, texts...)
		return scripts
	}
	return append(scripts, texts...)
}

// submission collects the scripts of all attempts of a student.
func (sel *selector) submission(student *class.Student) Submission {
	s := Submission{Student: student.Identity, Path: student.Path}
	for _, attempt := range student.Attempts {
		if scripts := sel.scripts(attempt.Files); len(scripts) > maxScripts {
			s.Problem = fmt.Sprintf("there are %d scripts, and the limit is %d", len(scripts), maxScripts)
			sel.skip(s.Problem, scripts...)
		} else {
			s.Scripts = append(s.Scripts, scripts...)
		}
		for _, f := range attempt.Files {
			s.Files = append(s.Files, f.Path)
			if f.Err != nil && !s.isUnreadable {
				s.Problem = fmt.Sprintf("cannot read %s: %v", filepath.Base(f.Path), paths.Cause(f.Err))
				s.isUnreadable = errors.As(f.Err, new(*fs.PathError))
			}
		}
	}
	switch {
	case s.isUnreadable: // the best script may be among the missing ones
		sel.skip("other files of the student cannot be read", s.Scripts...)
		s.Scripts = nil
	case len(s.Scripts) > 0:
		s.Problem = ""
	case s.Problem != "":
	case len(s.Files) == 0:
		s.Problem = "there is no file"
	case slices.ContainsFunc(s.Files, isScript), slices.ContainsFunc(s.Files, isText):
		s.Problem = "the only script is a copy of the rubric"
	default:
		s.Problem = "there is no .kv or .txt file, only " + listNames(s.Path, s.Files)
	}
	s.Files = append(s.Files, student.FolderFiles...)
	return s
}

// listNames lists the first few files, relative to folder if they are in it.
func listNames(folder string, files []string) string {
	const most = 3
	var names []string
	for _, file := range files[:min(len(files), most)] {
		name, _ := filepath.Rel(folder, file)
		if name == "." || !filepath.IsLocal(name) {
			name = filepath.Base(file)
		}
		names = append(names, name)
	}
	if len(files) > most {
		names = append(names, fmt.Sprintf("and %d more", len(files)-most))
	}
	return strings.Join(names, ", ")
}
