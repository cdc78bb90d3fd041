// Package class divides the files that a class has handed in among its students.
//
// Folders and zip archives (archive.go, zipnames.go, reader.go) are listed as one tree (tree.go, large.go).
// The name of each entry at its top says whose it is (layout.go), and everything below that entry is
// the same student's (find.go, sections.go). Each file ends up in one Attempt, or among the Skipped.
package class

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"conclave/util/osfile/paths"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// Class is what all students have handed in.
type Class struct {
	Students []*Student
	Skipped  []Skipped

	guessedName string // see lister
	hasLayout   bool   // false if the command line names each student's file
	guesses     guesses
}

// Identity is what the paths say about a student.
type Identity struct {
	Layout Layout
	ID     string   // the platform's number of the student, or ""
	Names  []string // each may be a full name or a username
}

// Student is one row of the gradebook.
type Student struct {
	Identity
	Path     string     // the student's first file or folder
	Attempts []*Attempt // at least one
	// FolderFiles has the files that the student's script may read although they are in no attempt; see shareFolder.
	FolderFiles []string
}

// Attempt is one upload of a student.
type Attempt struct {
	Files []File
	time  string // as the platform writes it
}

// File is a file of a student, or a folder or archive that cannot be listed.
type File struct {
	Path string // for Reader.Read
	Name string // the relative path that the student gave it
	Err  error  // why it cannot be listed

	IsArgument bool // the command line names it, and no platform has
}

// Skipped is a file that is not graded. Reason completes "skipped, because".
type Skipped struct{ Path, Reason string }

// Report prints the layout that was recognised, and the skipped files.
func (c *Class) Report(w io.Writer) {
	var layouts []string
	for _, s := range c.Students {
		if !slices.Contains(layouts, string(s.Layout)) {
			layouts = append(layouts, string(s.Layout))
		}
	}
	if c.hasLayout && len(layouts) > 0 {
		fmt.Fprintf(w, "conclave: layout: %s, %s\n", phrase.And(layouts), phrase.Count(len(c.Students), "student"))
	}
	for _, line := range c.guesses.lines() {
		fmt.Fprintln(w, "conclave: "+kvtext.Escape(line))
	}
	if c.guessedName != "" {
		fmt.Fprintf(w, "conclave: names in a zip archive are not in UTF-8; if %s is misspelt, "+
			"give their --encoding, such as shift_jis, gbk or cp866\n", kvtext.Escape(c.guessedName))
	}
	for _, s := range c.Skipped {
		fmt.Fprintf(w, "conclave: %s: skipped, because %s\n", kvtext.Escape(s.Path), s.Reason)
	}
}

// UndoRenames restores the names that Canvas has changed at a second upload, such as Mine-1.java. A
// name stays if it is one of wanted, or if two files would get the same name.
func (a *Attempt) UndoRenames(wanted []string) {
	original := func(f File) string {
		l, _ := parseLabel(prefixRules, filepath.Base(f.Path))
		if l.layout != Canvas || l.file != f.Name || slices.Contains(wanted, f.Name) {
			return f.Name
		}
		return repeatNumber().ReplaceAllString(f.Name, "$1")
	}
	uses := map[string]int{}
	for _, f := range a.Files {
		uses[original(f)]++
	}
	for i, f := range a.Files {
		if name := original(f); uses[name] == 1 {
			a.Files[i].Name = name
		}
	}
}

// Extract copies the regular files into an empty folder, under the names that the student gave
// them. It returns the innermost folder that holds them all.
func (a *Attempt) Extract(folder string, reader *Reader) (string, error) {
	left := studentAllowance(nil)
	for _, f := range a.Files {
		err := f.extract(reader, folder, left)
		if err != nil && err != ErrSymlink && err != errIrregular {
			return "", fmt.Errorf("cannot copy %s: %w", filepath.Base(f.Path), paths.Cause(err))
		}
	}
	for {
		entries, err := os.ReadDir(folder)
		if len(entries) != 1 || !entries[0].IsDir() {
			return folder, err
		}
		folder = filepath.Join(folder, entries[0].Name())
	}
}

func (f File) extract(reader *Reader, folder string, left *allowance) error {
	if f.Err != nil {
		return f.Err
	}
	if !filepath.IsLocal(f.Name) {
		return os.ErrInvalid
	}
	data, err := reader.Read(f.Path, int64(left.bytes)+1)
	if err != nil {
		return err
	}
	if err := left.charge(1, uint64(len(data))); err != nil {
		return err
	}
	target := filepath.Join(folder, f.Name)
	if err := os.MkdirAll(filepath.Dir(target), 0o777); err != nil {
		return err
	}
	return os.WriteFile(target, data, 0o777) // an upload loses the permission to execute
}
