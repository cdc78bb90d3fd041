package watch

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"

	"conclave/engine/errcode"
	"conclave/engine/protocol/nodename"
	"conclave/repl/course/lesson"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/tui/internal/drive"
	"conclave/util/osfile/paths"
	"conclave/util/text/textfile"
)

// Version is a script and the files that it reads, as they were at one time.
type Version struct {
	// Script is nil if the main file cannot be read or parsed.
	Script *drive.Script
	// Err says why the version cannot replace another one, with the file and the line. It is nil if it can.
	Err error
	// Effect is the first statement that a reload must not run, or nil.
	Effect *Effect

	// files maps the path of each file of this version to its content, or to the error of reading it.
	files map[string]file
	// digests identifies what each statement of the main file reads from other files, by its canonical text.
	digests map[string]digest
}

// Effect is a statement that writes a file, calls another process or quits.
type Effect struct {
	Stmt lang.Statement
	File string
	// Index is that of the main file's statement which is Stmt, or runs it.
	Index int
}

// file is the result of reading a file.
type file struct {
	src []byte
	err error
}

type digest [sha256.Size]byte

// Read reads the script at path, and the files that it runs. The nodes have the given names at its start.
func Read(path string, names nodename.Table, lessons fs.FS) *Version {
	src, err := session.ReadScript(path)
	failed := &Version{files: map[string]file{path: {src, err}}}
	if err != nil {
		failed.Err = cannotRead(path, err)
		return failed
	}
	script, errs := drive.ParseFor(path, src, names)
	if len(errs) > 0 {
		failed.Err = syntaxError(errs[0])
		return failed
	}
	return Of(script, lessons)
}

// Of returns the version of a script that has been read from the file script.Name. It reads the other files.
func Of(script *drive.Script, lessons fs.FS) *Version {
	v := &Version{
		Script:  script,
		files:   map[string]file{script.Name: {src: script.Source()}},
		digests: map[string]digest{},
	}
	stmts := script.Statements()
	if len(stmts) == 0 {
		v.Err = fmt.Errorf("%s is empty, or has only comments", filepath.Base(script.Name))
	}
	s := scanner{version: v, lessons: lessons, scanned: map[scriptID]digest{}, outputs: map[string]bool{}}
	for s.index = range stmts {
		if included := s.scanStatement(script.Name, stmts[s.index:]); included != (digest{}) {
			v.digests[stmts[s.index].Canonical()] = included
		}
	}
	return v
}

// Paths returns the files of the version, including those that are missing.
func (v *Version) Paths() []string { return slices.Collect(maps.Keys(v.files)) }

// Equal reports whether two versions have the same files with the same contents.
func (v *Version) Equal(other *Version) bool {
	return maps.EqualFunc(v.files, other.files, func(a, b file) bool {
		return bytes.Equal(a.src, b.src) && (a.err == nil) == (b.err == nil)
	})
}

// ReadFile returns the version's content of a file. It reads any other file from the disk.
func (v *Version) ReadFile(path string) ([]byte, error) {
	if f, isKnown := v.files[path]; isKnown {
		return f.src, f.err
	}
	return session.ReadScript(path)
}

// StepDigests returns a digest for each step of the script's outline. It changes with what the step runs or shows,
// also through SOURCE, but not with comments or spelling.
func (v *Version) StepDigests(o Outline) (steps []digest) {
	for _, entry := range o {
		if entry.Step > len(steps) {
			steps = append(steps, digest{})
		}
		step, included := &steps[entry.Step-1], v.digests[entry.Text]
		*step = sha256.Sum256(fmt.Appendf(nil, "%s %s %v %s: %s", step[:], included[:], entry.IsHidden, entry.Session, entry.Text))
	}
	return steps
}

// scanner visits the statements of a version in the order in which they would run, but each file only once.
type scanner struct {
	version *Version
	lessons fs.FS
	index   int // of the main file's statement that is being scanned
	// scanned has the files that have been visited. The digest is zero until the visit ends.
	scanned map[scriptID]digest
	// outputs has the files that the script saves itself. They are not part of the version.
	outputs map[string]bool
}

// scriptID tells a built-in lesson from a user's file of the same name.
type scriptID struct {
	name      string
	isBuiltIn bool
}

// scanStatement scans rest[0], a statement of the named file. If the statement reads a file, it returns
// the digest of that file.
func (s *scanner) scanStatement(name string, rest []lang.Statement) (included digest) {
	st, v := rest[0], s.version
	_, isQuit := st.Node.(lang.Quit)
	if v.Effect == nil && (isQuit || session.HasOutsideEffect(st.Node)) {
		v.Effect = &Effect{Stmt: st, File: name, Index: s.index}
	}
	var err error
	switch node := st.Node.(type) {
	case lang.Save:
		s.outputs[session.ResolvePath(name, node.File)] = true
	case lang.Source:
		included, err = s.scanSourced(session.ResolvePath(name, node.File))
	case lang.Import:
		if !node.HasData {
			included, err = s.scanData(session.ResolvePath(name, node.File))
		}
	// These two may name a lesson instead of a file. They run their script without its effects.
	case lang.Explore:
		if node.File != "" {
			included, _ = s.scanData(session.ResolvePath(name, node.File))
		}
	case lang.Compare:
		included, _ = s.scanData(session.ResolvePath(name, node.File))
	case lang.Lesson:
		included, err = s.scanLesson(node.Name, session.ResolvePath(name, node.Name))
	}
	if err != nil && v.Err == nil && !expectsFileError(rest[1:]) {
		v.Err = fmt.Errorf("%w (from line %d of %s)", err, st.Pos.Line, filepath.Base(name))
	}
	return included
}

// expectsFileError reports whether the first of stmts expects that a file cannot be read or parsed.
func expectsFileError(stmts []lang.Statement) bool {
	if len(stmts) == 0 {
		return false
	}
	expect, isExpect := stmts[0].Node.(lang.Expect)
	return isExpect && (expect.Names(errcode.IO) || expect.Names(errcode.Syntax))
}

func (s *scanner) scanSourced(path string) (digest, error) {
	if s.outputs[path] {
		return digest{}, nil
	}
	src, err := s.read(path)
	if err != nil {
		return digest{}, cannotRead(path, err)
	}
	return s.scanFile(scriptID{name: path}, src)
}

// scanLesson scans the lesson that is called name, which may be the user's file at path.
func (s *scanner) scanLesson(name, path string) (digest, error) {
	if l, err := lesson.Open(nil, name, func(string) ([]byte, error) { return s.read(path) }); err == nil {
		return s.scanFile(scriptID{name: path}, l.Source)
	}
	if l, err := lesson.Open(s.lessons, name, nil); err == nil {
		return s.scanFile(scriptID{name: l.File(), isBuiltIn: true}, l.Source)
	}
	// A name that is no lesson fails when the statement runs.
	return digest{}, nil
}

// scanData returns a digest of the bytes of a file.
func (s *scanner) scanData(path string) (digest, error) {
	if s.outputs[path] {
		return digest{}, nil
	}
	src, err := s.read(path)
	if err != nil {
		return digest{}, cannotRead(path, err)
	}
	return sha256.Sum256(src), nil
}

// read adds a file to the version, and returns its content.
func (s *scanner) read(path string) ([]byte, error) {
	src, err := s.version.ReadFile(path)
	s.version.files[path] = file{src, err}
	return src, err
}

// scanFile returns a digest of the statements that a file runs, directly or through other files.
func (s *scanner) scanFile(id scriptID, src []byte) (digest, error) {
	if known, isKnown := s.scanned[id]; isKnown {
		return known, nil
	}
	s.scanned[id] = digest{}
	name := id.name
	if len(bytes.TrimSpace(textfile.Decode(src))) == 0 {
		return digest{}, errors.New(filepath.Base(name) + " is empty")
	}
	stmts, errs := lang.ParseFileForAny(name, src)
	if len(errs) > 0 {
		return digest{}, syntaxError(errs[0])
	}
	hash := sha256.New()
	for i, st := range stmts {
		included := s.scanStatement(name, stmts[i:])
		fmt.Fprintf(hash, "%s %s: %s\n", included[:], st.Session, lang.InOneLine(stmts[i:i+1]))
	}
	s.scanned[id] = digest(hash.Sum(nil))
	return s.scanned[id], nil
}

func cannotRead(path string, err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return errors.New(filepath.Base(path) + " is missing")
	}
	return fmt.Errorf("cannot read %s: %w", filepath.Base(path), paths.Cause(err))
}

func syntaxError(e *lang.Error) error {
	return fmt.Errorf("%s:%d:%d: %s", filepath.Base(e.File), e.Pos.Line, e.Pos.Col, e.Message)
}
