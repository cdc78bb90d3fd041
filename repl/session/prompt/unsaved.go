package prompt

import (
	"conclave/repl/lang"
	"conclave/repl/session"
)

// UnsavedNote returns what to tell a user who leaves unsaved work, or "" if there is none. historyPath is
// the file that has the typed lines, or "".
func UnsavedNote(sess *session.Sessions, historyPath string) string {
	if !sess.Tooling().HasUnsavedWork() {
		return ""
	}
	text := "Your latest changes are unsaved."
	if historyPath != "" {
		text += " The lines that you typed are in " + lang.Escape(historyPath)
	}
	return text
}
