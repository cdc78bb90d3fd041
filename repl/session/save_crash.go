package session

import (
	"strings"

	"conclave/repl/lang"
	"conclave/repl/session/internal/journal"
)

// CrashScript returns the script of a run that a panic has ended, and the files that it imports, by
// name. It does not use the run's cluster. The script is what SAVE writes, up to the statement that
// panicked. Comments follow with the stack, and with the journal, of which SAVE omits some entries.
func (t Tooling) CrashScript(stack string) (script string, imports map[string]string) {
	s := t.sessions
	w := &scriptWriter{names: s.names(), source: s, prefersData: true}
	if s.journal.Dropped {
		w.comment("The earlier statements are missing, because the journal was off or full.")
	} else {
		ignorePanic(func() { _ = w.writeScript() }) // after an error, the comments have the rest
	}
	if w.running.Node == nil && s.active != nil && !isSaved(s.active) {
		w.running = lang.Statement{Session: s.active.prefix, Node: s.active.Result.Stmt}
	}
	if w.running.Node != nil {
		w.comment("The next statement panicked. Without it, this script restores your work.")
		ignorePanic(func() { w.write(w.running, nil) })
	}
	w.comment("\n" + stack + "\nAll statements of the run:")
	for i := range s.journal.Len() {
		ignorePanic(func() {
			if e := s.journal.Entry(i); !e.Steered {
				w.comment(e.Text())
			}
		})
	}
	imports = map[string]string{}
	for _, a := range w.attachments {
		imports[a.name] = a.content
	}
	return w.text.String(), imports
}

// isSaved reports whether SAVE writes the statement of a call.
func isSaved(call *callState) bool {
	st := call.Result.Stmt
	return call.entry >= 0 && !journal.IsExternal(st) && !lang.RowOf(st).Does.Has(lang.Unsaved|lang.Renews)
}

// ignorePanic calls f, which may meet the bug that is being reported.
func ignorePanic(f func()) {
	defer func() { _ = recover() }()
	f()
}

// comment appends each line of text as a comment.
func (w *scriptWriter) comment(text string) {
	for line := range strings.Lines(strings.ReplaceAll(text, "\t", "    ")) {
		w.line(lang.Escape(strings.TrimSpace("# " + line)))
	}
}
