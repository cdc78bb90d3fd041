package repl

import (
	"strings"

	"github.com/charmbracelet/x/ansi"

	"conclave/internal/engineapi/hooktype"
	"conclave/internal/sessionapi/prompt"
	"conclave/internal/sessionapi/sessionhook"
	"conclave/internal/text/phrase"
	"conclave/repl/lang"
	"conclave/repl/terminal"
)

var terminalHooks = terminal.Internal(hooktype.Key{})

// readStatements reads a line from the terminal, and continuation lines until an SQL statement is
// complete. It returns them joined into one line for the history, and adds their number to *count.
func (r *runner) readStatements(p *lang.Parser, count *int) (string, []lang.Statement, error) {
	label, complete := prompt.Text(r.sess.Load().Standing()), r.tty.Complete
	defer func() { r.tty.Complete = complete }()
	r.tty.Complete = func(before string, widest int) (string, []string, string) {
		if before == "" && !p.Open() && r.fix != "" {
			return "", []string{lang.Escape(r.fix)}, ""
		}
		return complete(p.Held()+before, widest)
	}
	var entry prompt.Entry
	for {
		r.flushBeforePrompt()
		line, err := r.tty.ReadLine(label)
		// The user has read everything above the prompt, so the line's output starts a new page.
		r.out.rows = 0
		if err == nil && entry.EndBefore(p, line) {
			terminalHooks.UnreadLine(r.tty, line)
			return entry.Text(), entry.Stmts, nil
		}
		*count++
		if err != nil {
			all := p.Held() + line
			p.Abandon()
			return all, nil, err
		}
		sessionhook.Sessions.SetPaste(r.sess.Load(), terminalHooks.PasteOfLine(r.tty))
		if !p.Open() && prompt.IsClear(line) {
			r.clearScreen()
			return line, nil, nil
		}
		if entry.Add(p, line, *count) {
			return entry.Text(), entry.Stmts, nil
		}
		// The hint is not shown in the middle of a paste, when typeahead is waiting.
		if !r.sqlHintShown && !r.tty.Ahead() {
			r.sqlHintShown = true
			r.note("SQL continues until a ; outside quotes and blocks. Ctrl-C discards it.")
		}
		label = prompt.Continuation(label)
	}
}

// takeRestOfPaste returns the statements that are left of a paste, which then are not read.
func (r *runner) takeRestOfPaste() (stmts []lang.Statement) {
	parser := lang.Parser{Typed: true}
	if loop := r.prompt.Load(); loop != nil {
		parser = loop.parser // it knows whether the paste is a transcript
	}
	for line := range strings.Lines(terminalHooks.TakeRestOfPaste(r.tty)) {
		stmts, _ = parser.Line(stmts, line, 0)
	}
	stmts, _ = parser.End(stmts)
	return stmts
}

// clearScreen clears the screen, unless the terminal has no control sequences.
func (r *runner) clearScreen() {
	if !terminal.IsPlain(r.opts.LookupEnv) {
		r.screen.lines(func(dst []byte) []byte {
			return append(dst, ansi.CursorHomePosition+ansi.EraseEntireScreen...)
		})
	}
	r.out.rows = 0
}

// wantsNextPage asks whether to print the next page of rows. It does not ask if there is typeahead,
// such as the rest of a paste.
func (r *runner) wantsNextPage(left int) bool {
	r.out.flush()
	r.out.rows = 0
	return r.tty.Ahead() || r.tty.More(phrase.Count(left, "more line"))
}
