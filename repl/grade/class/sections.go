package class

import (
	"fmt"
	"path/filepath"
	"slices"

	"conclave/util/text/phrase"
)

// In an export, a learning platform has labelled each entry with its student. In a plain folder, the
// entries have no such labels, and a subfolder is either one student's or a section of the class:
//
//	hw1/jdoe/answer.kv                       jdoe is a student
//	hw1/monday/jdoe.kv, hw1/monday/aroe.kv   monday is a section with two students
//
// A roster decides which. Without one, the subfolders that could hold several students are sections if
// they are at least half of all subfolders. No rule looks for a word such as "section" in a name.

// isListed reports whether the roster has a student of the given name.
func (f *finder) isListed(name string) bool { return f.IsListed != nil && f.IsListed(name) }

// isListedAfterTitle is isListed for a name such as hw1-jdoe; see addUsernames.
func (f *finder) isListedAfterTitle(name string) bool {
	for i, r := range name {
		if r == '-' && f.isListed(name[i+1:]) {
			return true
		}
	}
	return false
}

// listedBelow adds to names each student of the roster after whom an entry below e is named.
func (f *finder) listedBelow(e *entry, names map[string]bool) {
	for _, child := range e.children {
		if name := plainLabel(child).name; f.isListed(name) {
			names[name] = true
		} else {
			f.listedBelow(child, names)
		}
	}
}

// askRoster reports whether a folder is a section according to the roster. isKnown is false if there is
// no roster, or if it lists neither the folder nor anything below it.
func (f *finder) askRoster(e *entry) (isSection, isKnown bool) {
	if f.IsListed == nil {
		return false, false
	}
	name := plainLabel(e).name
	if f.isListed(name) {
		return false, true
	}
	below := map[string]bool{}
	f.listedBelow(e, below)
	// A folder such as hw1-jdoe is jdoe's, unless it holds several listed students.
	if len(below) <= 1 && f.isListedAfterTitle(name) {
		return false, true
	}
	holdsStudents := len(below) > 0
	return holdsStudents, holdsStudents
}

// mayBeSection reports whether a folder could hold the work of several students.
func (f *finder) mayBeSection(e *entry) bool {
	if e.isFile() || e.err != nil || e.isRepository {
		return false
	}
	if f.Scripts == nil { // the students hand in projects
		return hasParallelProjects(e)
	}
	var preferred, others int // numbers of scripts; the others count only if none is Scripts.IsPreferred
	for _, file := range e.leaves() {
		switch {
		case !f.hasWork(file):
		case f.Scripts.IsPreferred(file.path):
			preferred++
		default:
			others++
		}
	}
	return preferred > 1 || (preferred == 0 && others > 1)
}

// hasParallelProjects reports whether a folder has only documents and subfolders, of which two have a file
// of the same name, as lab1/jdoe/mine.py and lab1/aroe/mine.py do.
func hasParallelProjects(e *entry) bool {
	isCode := func(child *entry) bool { return child.isFile() && !isDocument(child.name) && !IsHandout(child.name) }
	if slices.ContainsFunc(e.sorted(), isCode) {
		return false
	}
	owners := map[string]*entry{}
	for _, project := range slices.DeleteFunc(e.sorted(), (*entry).isFile) {
		for _, file := range project.leaves() {
			if owner := owners[file.name]; owner != nil && owner != project {
				return true
			}
			owners[file.name] = project
		}
	}
	return false
}

// findSections reports which entries of a plain folder are sections, and records the uncertain cases in
// f.guesses. rules recognise the platforms' labels. hasLooseScripts is true if scripts are directly in the
// folder, in which case a subfolder without a script may hold data instead of a student's work.
func (f *finder) findSections(entries []*entry, rules []prefixRule, hasLooseScripts bool) map[*entry]bool {
	sections := map[*entry]bool{}
	var folders []*entry
	ambiguous := 0 // the folders that may be sections
	students := 0  // the entries that could each be one student's
	for _, e := range entries {
		if f.whyNoStudent(e, hasLooseScripts) == "" {
			students++
		}
		if _, isLabelled := f.labelOf(e, rules); isLabelled || e.isFile() {
			continue
		}
		folders = append(folders, e)
		if f.mayBeSection(e) {
			ambiguous++
		}
	}
	isHalfAmbiguous := 2*ambiguous >= len(folders)
	for _, e := range folders {
		if e.err != nil || e.isRepository {
			continue
		}
		isSection, isKnown := f.askRoster(e)
		isProject := f.Scripts == nil && slices.ContainsFunc(e.sorted(), (*entry).isFile)
		// Zipping or unpacking a class often puts one more folder around it, which looks like its only student.
		isWrapper := students == 1 && !isProject && f.hasWork(e)
		switch {
		case isKnown:
			sections[e] = isSection || f.isExport(e)
		case f.isExport(e):
			sections[e] = true
		case !f.mayBeSection(e):
			sections[e], f.wrappers[e] = isWrapper, isWrapper
		case isWrapper || isHalfAmbiguous:
			sections[e] = true
			f.guesses.sections = append(f.guesses.sections, e.path)
		default:
			f.guesses.students = append(f.guesses.students, e.path)
		}
	}
	return sections
}

// guesses has the paths of the folders that can be read both ways, by the reading that was used.
type guesses struct{ sections, students []string }

// lines says which readings were used, and how to choose the others.
func (g guesses) lines() (lines []string) {
	if n := len(g.sections); n > 0 {
		names := g.sections
		const maxNames = 3
		if n > maxNames+1 { // "1 more" would take as much room as the name
			names = append(slices.Clone(names[:maxNames]), fmt.Sprintf("%d more", n-maxNames))
		}
		lines = append(lines, fmt.Sprintf("%s: read as %s of the class, with several students. To read a folder "+
			"as one student's, give a --roster that lists its name, such as %s",
			phrase.And(names), phrase.Form(n, "a section", "sections"), filepath.Base(g.sections[0])))
	}
	for _, path := range g.students {
		lines = append(lines, path+": read as one student's. If it is a section of the class, give a --roster, "+
			"or name it on the command line")
	}
	return lines
}
