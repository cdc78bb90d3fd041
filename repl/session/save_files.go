package session

import (
	"cmp"
	"maps"
	"strings"

	"conclave/repl/lang"
	"conclave/repl/lang/saveformat"
	"conclave/repl/session/internal/errs"
)

// SavedFiles returns the files that `SAVE name` would write, by name, or none if the run has no
// statements. The run is to be continued, so crash points stay armed. It must not be called
// while a statement computes.
func (t Tooling) SavedFiles(name string) (map[string]string, error) {
	if t.sessions.journal.Len() == 0 {
		return nil, nil
	}
	defer t.sessions.allowInterrupt()()
	w, err := t.sessions.savedScript()
	if err != nil {
		return nil, err
	}
	return w.files(name), nil
}

// SavedWork is like SavedFiles, but leaves out the set-up of an exercise, which a later version of
// the exercise may change. Outside an exercise it includes the statements on earlier clusters, to which
// BACK can return. It returns no files if the user has changed nothing.
func (t Tooling) SavedWork(name string) (map[string]string, error) {
	s := t.sessions
	defer s.allowInterrupt()()
	w, err := s.savedScript()
	if err != nil {
		return nil, err
	}
	var files map[string]string
	isExercise := s.practiceAt(-1) != nil
	switch hasStatements := w.text.Len() > w.workStart && w.workStart > 0; {
	case isExercise && hasStatements:
		files = w.workFiles(name)
	case !isExercise && (hasStatements || s.origin.entryID != 0):
		if files, err = s.withEarlierClusters(w, name); err != nil {
			return nil, err
		}
	}
	if files != nil && s.isPlaying() {
		files[name] += "AUTO ON; RUN\n" // nothing would go on stepping after a restore
	}
	return files, nil
}

// earlierWork caches the script of the journal up to and including the statement that created a cluster.
// The web page stores the work after every line, and must not replay the earlier clusters each time.
type earlierWork struct {
	originID uint64        // of that statement
	script   *scriptWriter // nil if it cannot be written
}

// withEarlierClusters returns the files of the whole journal, given the script of the current cluster. Each
// earlier statement is written as one statement, so that BACK n returns to the same place after a restore.
func (s *Sessions) withEarlierClusters(current *scriptWriter, name string) (map[string]string, *Error) {
	end := s.journal.IndexAfter(s.origin.entryID)
	// A journal with a Base has lost its start, and with it the settings of its first cluster.
	if end <= 1 || s.journal.Base != nil {
		return current.files(name), nil
	}
	if s.earlierWork.originID != s.origin.entryID {
		scratch, err := New(s.scratchConfig())
		if err != nil {
			return nil, errs.From(err)
		}
		w := &scriptWriter{source: s, scratch: scratch, prefersData: true, spansClusters: true}
		w.line(lang.SaveHeader(""))
		if err := w.writeEntries(0, end); err != nil {
			if s.cancelled() {
				return nil, err
			}
			w = nil
		}
		s.earlierWork = earlierWork{originID: s.origin.entryID, script: w}
	}
	if s.earlierWork.script == nil {
		return current.files(name), nil
	}
	files := s.earlierWork.script.files(name)
	if hasStatements := current.workStart > 0; hasStatements {
		later := current.workFiles(name)
		later[name] = files[name] + later[name]
		maps.Copy(files, later)
	}
	return files, nil
}

// isPlaying reports whether a user interface has turned AUTO off, to step through a statement.
func (s *Sessions) isPlaying() bool {
	for i := s.journal.Len() - 1; i >= 0 && !s.cluster.Auto(); i-- {
		e := s.journal.Entry(i)
		if _, isAuto := e.Statement.Node.(lang.Auto); isAuto {
			return e.Steered
		}
	}
	return false
}

// Revision returns a value that changes with the journal, and whether a statement is running.
func (t Tooling) Revision() (revision [3]uint64, isRunning bool) {
	s := t.sessions
	return [3]uint64{s.lastEntryID, uint64(s.generation), uint64(s.journal.Len())},
		s.interrupt.running.Load()
}

// allowInterrupt lets Interrupt stop the writing of a script, until restore is called.
func (s *Sessions) allowInterrupt() (restore func()) {
	if isAtPause := s.interrupt.running.Load(); isAtPause {
		return func() {}
	}
	s.interrupt.setRunning(true)
	return func() { s.interrupt.setRunning(false) }
}

// files returns the script, under the given name, and the files that it imports.
func (w *scriptWriter) files(name string) map[string]string {
	return w.filesWith(name, w.text.String())
}

// workFiles is files for the part of the script from workStart on. That has no header, so a comment names its format.
func (w *scriptWriter) workFiles(name string) map[string]string {
	rules := lang.RulesComment(cmp.Or(w.workFormat, saveformat.Latest))
	return w.filesWith(name, rules+"\n"+w.text.String()[w.workStart:])
}

func (w *scriptWriter) filesWith(name, script string) map[string]string {
	script = strings.TrimSuffix(script, disarmComment+"\nKILL CLEAR\n")
	files := map[string]string{name: script}
	for _, a := range w.attachments {
		files[a.name] = a.content
	}
	return files
}
