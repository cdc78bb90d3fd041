package session

import (
	"strings"

	"conclave/repl/lang"
)

// SavedFiles returns the files that `SAVE name` would write, by name, or none if the run has no
// statements. The run is to be continued, so crash points stay armed. It must not be called
// while a statement computes.
func (t Tooling) SavedFiles(name string) (map[string]string, error) {
	if t.sessions.journal.Len() == 0 {
		return nil, nil
	}
	w, err := t.sessions.scriptToContinue()
	if err != nil {
		return nil, err
	}
	return w.files(name, 0), nil
}

// SavedWork is like SavedFiles, but leaves out the set-up of an exercise, which a later version of
// the exercise may change. It returns no files if the user has changed nothing.
func (t Tooling) SavedWork(name string) (map[string]string, error) {
	s := t.sessions
	w, err := s.scriptToContinue()
	if err != nil {
		return nil, err
	}
	var files map[string]string
	isExercise := s.practiceAt(-1) != nil
	switch hasStatements := w.text.Len() > w.workStart && w.workStart > 0; {
	case isExercise && hasStatements:
		files = w.files(name, w.workStart)
	case !isExercise && (hasStatements || s.origin.entryID != 0):
		files = w.files(name, 0)
	}
	if files != nil && s.isPlaying() {
		files[name] += "AUTO ON; RUN\n" // nothing would go on stepping after a restore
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

// scriptToContinue returns the script of the run. Interrupt stops it.
func (s *Sessions) scriptToContinue() (*scriptWriter, *Error) {
	if !s.interrupt.running.Load() { // it is true at a PAUSE
		s.interrupt.setRunning(true)
		defer s.interrupt.setRunning(false)
	}
	return s.savedScript()
}

// files returns the script from an offset on, under the given name, and the files that it imports.
func (w *scriptWriter) files(name string, from int) map[string]string {
	script := strings.TrimSuffix(w.text.String()[from:], disarmComment+"\nKILL CLEAR\n")
	files := map[string]string{name: script}
	for _, a := range w.attachments {
		files[a.name] = a.content
	}
	return files
}
