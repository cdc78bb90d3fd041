package class

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"conclave/util/osfile/paths"
	"conclave/util/text/kvtext"
)

// A layout is the way in which a learning platform names the uploads, and a label is what such a name says
// about its student. An export is a folder of labelled entries. In a plain folder, an entry is named after
// its student, or is a section: a subfolder with several students.
//
//	hw1/doejo_103_9003_a.kv                  an export of Canvas: student doejo, ID 103, file a.kv
//	hw1/jdoe.kv, hw1/aroe/answer.kv          a plain folder with the students jdoe and aroe
//	hw1/monday/jdoe.kv, hw1/monday/aroe.kv   a plain folder with the section monday

// Options configure Find.
type Options struct {
	Reader *Reader
	// Scripts is nil if the students hand in projects. Then each student of a plain folder needs a
	// subfolder or an archive.
	Scripts Scripts
	// IsListed reports whether the roster has a student of the given name. It is nil without a roster.
	IsListed func(name string) bool
}

// Scripts recognises the files that are each a whole answer.
type Scripts interface {
	// Reject returns why a file is not a script, or "".
	Reject(path string) string
	// IsPreferred reports whether a script takes precedence, as answer.kv does over notes.txt. If a student
	// has such a script, the scripts that are not preferred do not count.
	IsPreferred(path string) bool
}

// finder divides files and folders among the students.
type finder struct {
	lister
	Options
	students  []*Student
	byKey     map[string]*Student // by label.key, or by a path if no platform has labelled the student
	seen      map[string]bool     // by absolute path, since arguments can overlap
	hasLayout bool                // false if the command line names each student's file
	guesses   guesses             // the folders that could be either a section or a student's
	wrappers  map[*entry]bool     // the folders with one script that are read as sections, because they are alone

	hasSeveralArguments bool
}

func newFinder(o Options) *finder {
	return &finder{reader: o.Reader, Options: o, byKey: map[string]*Student{}, seen: map[string]bool{},
		wrappers: map[*entry]bool{}}
}

// Find returns the students in the given files, folders and archives, in lexical order within each.
func Find(args []string, o Options) (*Class, error) {
	f := newFinder(o)
	f.hasSeveralArguments = len(args) > 1
	var roots []*entry
	for _, arg := range args {
		left := classAllowance()
		root, err := f.listArgument(arg, left)
		if err != nil {
			return nil, err
		}
		if root.err != nil && len(args) == 1 {
			return nil, fmt.Errorf("%s: %w", arg, paths.Cause(root.err))
		}
		if root.isArchive {
			f.relistSections(root, 1, left)
		} else {
			f.relistSections(root, 0, nil)
		}
		roots = append(roots, root)
	}
	rules := rulesFor(roots)
	for _, root := range roots {
		l, isLabelled := f.labelOf(root, rules)
		isPlainFolder := !root.isFile() && !isArchive(root.name)
		if l.layout == Canvas && len(args) == 1 && isPlainFolder {
			isLabelled = false // Canvas makes no folders, so this is the teacher's
		}
		f.hasLayout = f.hasLayout || isLabelled || !root.isFile()
		switch {
		case isLabelled:
			f.addEntry(root, l, l.key())
		case root.isFile():
			if a := f.addEntry(root, plainLabel(root), root.path); a != nil {
				a.Files[0].IsArgument = true
			}
		case len(args) > 1 && f.isStudentArgument(root):
			f.addEntry(root, plainLabel(root), root.path)
		default:
			f.addClass(root)
		}
	}
	addUsernames(f.students, Blackboard, '_')
	addUsernames(f.students, GitHub, '-')
	addUsernames(f.students, Plain, '-')
	return f.class(), nil
}

// isStudentArgument reports whether one of several folders on the command line is a student's.
func (f *finder) isStudentArgument(root *entry) bool {
	isStudent := root.isRepository || !f.hasWork(root) || f.isListed(plainLabel(root).name)
	return isStudent && !f.isExport(root)
}

// FindOne returns a class of one student, who owns everything in a file, folder or archive.
func FindOne(arg string, o Options) (*Class, error) {
	f := newFinder(o)
	root, err := f.listArgument(arg, classAllowance())
	if err != nil {
		return nil, err
	}
	a := f.addEntry(root, plainLabel(root), arg)
	if root.isFile() {
		a.Files[0].IsArgument = true
	}
	return f.class(), nil
}

func (f *finder) class() *Class {
	skipped := slices.DeleteFunc(f.skipped, func(s Skipped) bool { return f.isRepeat(s.Path) })
	return &Class{f.students, skipped, f.guessedName, f.hasLayout, f.guesses}
}

// addClass adds the students of a folder or archive.
func (f *finder) addClass(folder *entry) {
	entries := folder.sorted()
	first := len(f.students)
	rules := rulesFor(entries)
	// With the arguments class/*, a document beside a single script is that student's report.
	work := slices.DeleteFunc(slices.Clone(entries), func(e *entry) bool { return !f.hasWork(e) })
	mayBeStudent := f.hasSeveralArguments && len(work) == 1
	takesDocuments := f.Scripts != nil && !mayBeStudent && !f.isExport(folder)
	hasLooseScripts := f.Scripts != nil && slices.ContainsFunc(work, (*entry).isFile)
	slug, isClone := strings.CutSuffix(plainLabel(folder).name, "-submissions") // by gh classroom clone
	for _, e := range entries {
		if isClone && !e.isFile() && strings.HasPrefix(e.name, slug+"-") {
			e.isRepository = true
		}
	}
	sections := f.findSections(entries, rules, hasLooseScripts)
	for _, e := range entries {
		if l, isLabelled := f.labelOf(e, rules); isLabelled {
			f.addEntry(e, l, l.key())
			continue
		}
		reason := f.whyNoStudent(e, hasLooseScripts)
		isAnswer := takesDocuments && f.isStudentDocument(e)
		switch {
		case sections[e]:
			numBefore := len(f.students)
			f.addClass(e)
			if f.wrappers[e] {
				shareFolder(e, f.students[numBefore:])
			}
		case reason != "" && !isAnswer:
			for _, file := range e.leaves() {
				f.skip(file.path, reason)
			}
		default:
			l := plainLabel(e)
			f.addEntry(e, l, folder.path+"/"+l.name)
		}
	}
	// In jdoe/answer.kv, it is the folder that names the student.
	added := slices.DeleteFunc(slices.Clone(f.students[first:]), func(s *Student) bool { return isDocument(s.Path) })
	if len(added) == 1 && added[0].Layout == Plain {
		added[0].Names = append(added[0].Names, plainLabel(folder).name)
	}
}

// shareFolder lets the only script of a folder read its other files, because a folder that was taken for a wrapper may
// be a student's. students are those that were found in it. A document counts as another student's answer.
func shareFolder(folder *entry, students []*Student) {
	var owners, others []*Student
	for _, s := range students {
		if isDocument(s.Path) {
			others = append(others, s)
		} else {
			owners = append(owners, s)
		}
	}
	if len(owners) != 1 {
		return
	}
	for _, file := range folder.leaves() {
		if file.err == nil && !slices.ContainsFunc(others, func(s *Student) bool { return s.Path == file.path }) {
			owners[0].FolderFiles = append(owners[0].FolderFiles, file.path)
		}
	}
}

// isStudentDocument reports whether a file of a plain folder is an answer in the wrong format: jdoe.pdf.
func (f *finder) isStudentDocument(e *entry) bool {
	isDocumentFile := e.isFile() && isDocument(e.name)
	return isDocumentFile && (f.isListed(stem(e.name)) || !IsHandout(e.name))
}

// labelOf is parseLabel without the folders that only resemble a student's upload, such as
// hw_1_2026_all or Blackboard's own gradebook_CS1_Homework_2026-10-01-10-00-00.
func (f *finder) labelOf(e *entry, rules []prefixRule) (label, bool) {
	l, isLabelled := parseLabel(rules, e.name)
	labelsOnlyFiles := l.layout == Canvas || l.layout == Blackboard
	mayBeLookalike := labelsOnlyFiles && !isArchive(e.name)
	return l, isLabelled && !(mayBeLookalike && f.isExport(e))
}

// plainLabel returns the label of an entry that is named after its student.
func plainLabel(e *entry) label {
	l := label{layout: Plain, name: e.name}
	if e.isFile() || isArchive(e.name) {
		l.name = stem(e.name)
	}
	if e.isRepository {
		l.layout = GitHub
	}
	return l
}

// whyNoStudent returns why an entry of a plain folder is not a student's, or "". A subfolder without a
// script or a document has data if scripts are directly beside it, or if the roster does not list it.
func (f *finder) whyNoStudent(e *entry, hasLooseScripts bool) string {
	mayBeData := !e.isRepository && (hasLooseScripts || f.IsListed != nil)
	switch {
	case e.isFile() && f.Scripts == nil:
		return "it is not in a student's folder"
	case e.isFile():
		return f.reject(e)
	case !mayBeData || f.hasWork(e) || f.isListed(plainLabel(e).name):
		return ""
	}
	files := e.leaves()
	mayBeAnswer := func(file *entry) bool { return file.err != nil || isDocument(file.name) }
	if len(files) == 0 || isArchive(e.name) || slices.ContainsFunc(files, mayBeAnswer) {
		return ""
	}
	return "the folder " + kvtext.Escape(e.name) + " has no script"
}

// reject is Scripts.Reject, which may read the file, with a cache.
func (f *finder) reject(file *entry) string {
	if file.rejection == nil {
		reason := f.Scripts.Reject(file.path)
		file.rejection = &reason
	}
	return *file.rejection
}

// hasWork reports whether e is or holds a file that could be graded.
func (f *finder) hasWork(e *entry) bool {
	if e.isFile() {
		return f.Scripts == nil || f.reject(e) == ""
	}
	return e.err == nil && slices.ContainsFunc(e.sorted(), f.hasWork)
}

// isExport reports whether a folder has students, and a platform has named them all. One
// name in Canvas's form is not enough, because a student could choose it: hw_1_2026_final.kv.
func (f *finder) isExport(folder *entry) (found bool) {
	canvasStudents := map[string]bool{}
	for _, e := range folder.children {
		l, isLabelled := parseLabel(prefixRules, e.name)
		switch {
		case l.layout == Canvas:
			canvasStudents[l.key()] = true
		case isLabelled || f.isExport(e):
			found = true
		case f.hasWork(e) && f.whyNoStudent(e, false) == "":
			return false
		}
	}
	return found || len(canvasStudents) > 1
}

// addEntry gives an entry to the student with the given key. It returns the attempt that the entry
// belongs to, or nil if an earlier argument has covered the entry.
func (f *finder) addEntry(e *entry, l label, key string) *Attempt {
	if l.layout == Blackboard && e.isFile() && l.file == "" {
		f.skip(e.path, "it is Blackboard's receipt")
		return f.attempt(e, l, key)
	}
	leaves := e.leaves()
	isEmpty := len(leaves) == 0
	leaves = slices.DeleteFunc(leaves, func(file *entry) bool { return f.isRepeat(file.path) })
	if len(leaves) == 0 && (!isEmpty || f.isRepeat(e.path)) {
		return nil
	}
	a := f.attempt(e, l, key)
	for _, file := range leaves {
		name, _ := filepath.Rel(e.path, file.path)
		if file == e {
			name = cmp.Or(l.file, e.name)
		}
		a.Files = append(a.Files, File{Path: file.path, Name: name, Err: file.err})
	}
	return a
}

// attempt returns the attempt that a label names. It creates the student and the attempt if necessary.
func (f *finder) attempt(e *entry, l label, key string) *Attempt {
	s := f.byKey[key]
	if s == nil {
		s = &Student{Identity: Identity{l.layout, l.id, []string{l.name}}, Path: e.path}
		f.students, f.byKey[key] = append(f.students, s), s
	}
	if i := slices.IndexFunc(s.Attempts, func(a *Attempt) bool { return a.time == l.attempt }); i >= 0 {
		return s.Attempts[i]
	}
	a := &Attempt{time: l.attempt}
	s.Attempts = append(s.Attempts, a)
	return a
}

// isRepeat reports whether it has been called with the same file before.
func (f *finder) isRepeat(path string) bool {
	absolute, _ := filepath.Abs(path)
	wasSeen := f.seen[absolute]
	f.seen[absolute] = true
	return wasSeen
}
