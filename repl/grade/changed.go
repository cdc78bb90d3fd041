package grade

import (
	"bytes"
	"fmt"
	"path"
	"slices"

	"conclave/repl/course/webpage"
	"conclave/repl/lang"
	"conclave/repl/lang/saveformat"
	"conclave/repl/session"
)

// A saved answer holds the set-up and the imported rows with which its student has worked. If the rubric has others
// today, the answer can lose points or have errors through no fault of the student. Its result then has a note.

const (
	noteOnOtherSetup   = "the answer was saved on a set-up with other rows or statements than today's"
	noteOnUnknownSetup = "the answer was saved on a set-up with other rows or statements, or on none, so all its lines run"
)

func noteOnFormat(format saveformat.Number) string {
	return fmt.Sprintf("the answer was saved in format %d, in which the set-up has other rows: "+
		"the line `%s` above the set-up restores them", format, lang.RulesComment(format))
}

// compareMarkedSetup returns the note on saved, the statements above an answer's mark, or "". todays has the forms of
// the rubric's set-up under today's rules.
func (r *Rubric) compareMarkedSetup(config session.Config, saved []lang.Statement, todays [][]lang.Statement) string {
	if len(saved) == 0 || !saved[0].IsSaved {
		return ""
	}
	isSaved := func(setup []lang.Statement) bool { return slices.Equal(essentials(saved), essentials(setup)) }
	if slices.ContainsFunc(todays, isSaved) {
		return ""
	}
	// The set-up of a link has the link's format, which can be older than the file's.
	format := saveformat.Latest
	for _, st := range saved {
		format = min(format, st.Format)
	}
	if isSaved(r.savedSetup(config, format)) {
		return noteOnFormat(format)
	}
	return noteOnOtherSetup
}

// essentials returns the text of those statements of a set-up on which its data and its sessions depend.
func essentials(setup []lang.Statement) (texts []string) {
	for _, st := range setup {
		if cluster, isCluster := st.Node.(lang.Cluster); isCluster {
			cluster.HasSeed = false // the grader may have been given another
			st.Node = cluster
		}
		if !isIncidental(st) {
			texts = append(texts, st.Session+": "+comparableText(st.Node))
		}
	}
	return texts
}

// noteChangedFile adds a note if r is of a saved IMPORT of one of the rubric's files, which now has other rows.
func (a *attempt) noteChangedFile(r *session.Result) {
	st, _ := r.Stmt.(lang.Import)
	if !st.HasData || st.Refusal != "" || r.Resumed {
		return
	}
	file := a.shared.find(st.File)
	if page := webpage.Current; page != nil && page.LinkFiles[path.Join("/", st.File)] {
		file = st.File
	}
	if file == "" {
		return
	}
	src, err := readRubricFile(file)
	own, ownErr := a.readOwn(session.ResolvePath(a.result.File, st.File))
	isStudents := ownErr == nil && !bytes.Equal(own, src)
	if err == nil && !isStudents && a.sess.Tooling().HasOtherRows(r.Session, st, src) {
		a.addNote("the answer has imported other rows than the rubric's " + lang.Quote(path.Base(st.File)) + " has today")
	}
}

// addNote adds a note to the result, unless it is "".
func (a *attempt) addNote(note string) {
	if note = clip(note); note != "" && !slices.Contains(a.result.Notes, note) {
		a.result.Notes = append(a.result.Notes, note)
	}
}
