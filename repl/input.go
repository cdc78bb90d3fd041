package repl

import (
	"errors"
	"fmt"
	"iter"

	"github.com/charmbracelet/x/ansi"

	"conclave/engine/protocol/nodename"
	"conclave/repl/lang"
	"conclave/repl/lang/input"
	"conclave/repl/session/prompt"
	"conclave/repl/terminal"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// activePaste is the bracketed paste to which the latest line of the terminal belongs.
type activePaste struct {
	id int // 0 if that line was typed

	// reader has checked the paste. It therefore reads all its lines, even if they reach into a lesson's pause.
	reader *input.Prompt
}

// readEntries reads a line from the terminal, and continuation lines until no SQL statement is open. It yields the
// entries that they complete. With an error it yields the text that was discarded.
func (r *runner) readEntries(reader *input.Prompt) iter.Seq2[input.Entry, error] {
	return func(yield func(input.Entry, error) bool) {
		for {
			line, following, err := r.readLine(reader)
			if code, message := describeRefusal(err); code != "" {
				r.refuseLine(reader, line, code, message)
				return
			}
			if err != nil {
				discarded := reader.Held() + line
				reader.Discard()
				yield(input.Entry{Text: discarded}, err)
				return
			}
			reader.SetNames(r.nodeNames())
			isRefused := len(following) > 0 && !r.beginPaste(reader, append([]string{line}, following...))
			if r.paste.reader != nil {
				reader = r.paste.reader
			}
			var entries []input.Entry
			if !isRefused {
				entries = reader.Add(line)
			}
			for _, entry := range entries {
				// With --keep-going, the other statements on the line of an incomplete SET run now.
				if r.opts.KeepGoing && len(entry.Stmts) > 1 {
					reader.ForgetUsage()
				}
				if entry.IsClear {
					r.clearScreen()
				}
				if !yield(entry, nil) {
					return
				}
			}
			if !reader.IsOpen() {
				return
			}
			// The hint is not shown in the middle of a paste, when typeahead is waiting.
			if !r.sqlHintShown && !r.tty.Ahead() {
				r.sqlHintShown = true
				r.note("SQL continues until a ; outside quotes and blocks. Ctrl-C discards it.")
			}
		}
	}
}

// nodeNames returns the names that the nodes have now.
func (r *runner) nodeNames() nodename.Table {
	if r.remote != nil {
		return r.remote.NodeNames()
	}
	return r.sess.Load().Tooling().Names()
}

// readLine shows the prompt that precedes the next line of reader, and reads that line. If it is the first of a
// paste, following has the others.
func (r *runner) readLine(reader *input.Prompt) (text string, following []string, err error) {
	label, complete := prompt.Text(r.standing()), r.tty.Complete
	if reader.IsOpen() {
		label = prompt.Continuation(label)
	}
	defer func() { r.tty.Complete = complete }()
	r.tty.Complete = func(before string, widest int) (string, []string, string) {
		if before == "" && !reader.IsOpen() && r.fix != "" {
			return "", []string{kvtext.EscapeUnsafe(r.fix)}, ""
		}
		return complete(reader.Held()+before, widest)
	}
	r.flushBeforePrompt()
	line, err := r.tty.ReadLine(label)
	// The user has read everything above the prompt, so the line's output starts a new page.
	r.out.rows = 0
	if line.Paste != r.paste.id {
		r.paste = activePaste{id: line.Paste}
	}
	if r.remote == nil {
		r.sess.Load().Tooling().SetPaste(line.Paste)
	}
	return line.Text, line.Following, err
}

// beginPaste checks the lines of a paste, and reports whether they may run. If not, it drops them and says why.
func (r *runner) beginPaste(reader *input.Prompt, lines []string) bool {
	r.paste.reader = reader
	reader.Session = r.standing().Session
	refusal := reader.BeginPaste(lines)
	if refusal == nil {
		return true
	}
	r.tty.TakeRestOfPaste()
	r.recordRefused(refusal.Stmts)
	r.announce(label{red, "error " + lang.CodeSyntax}, refusal.Summary())
	for _, e := range refusal.Errors {
		r.showPasteError(e)
	}
	r.note(refusal.Advice())
	// Tab types no fix now, because one corrected line would run without the others.
	r.fix = ""
	return false
}

// describeRefusal returns the error for a line that the terminal has not delivered as the user meant it. code is ""
// for any other err.
func describeRefusal(err error) (code, message string) {
	switch {
	case errors.Is(err, terminal.ErrLineCut):
		return lang.CodeLimit, fmt.Sprintf("the terminal cuts a line at %s, so this statement was not run. "+
			"Put it in a file, and SOURCE that.", phrase.Count(terminal.CanonicalLineSize(), "byte"))
	case errors.Is(err, terminal.ErrEscapeSequence):
		return lang.CodeSyntax, "arrows and other special keys do not edit the line here, so this statement was " +
			"not run. Type it again, and correct it with Backspace."
	}
	return "", ""
}

// refuseLine drops a line, together with the statement that it continues.
func (r *runner) refuseLine(reader *input.Prompt, line, code, message string) {
	r.recordRefused(reader.SkipRestOfPaste([]string{line}))
	reader.Discard()
	reader.CountLine()
	r.announce(label{red, "error " + code}, message)
	r.fix = ""
}

// recordRefused tells the sessions of statements that do not run, so that COMMIT can name the missing writes.
func (r *runner) recordRefused(stmts []lang.Statement) {
	if r.remote != nil {
		r.remote.refusePaste(stmts)
	} else {
		r.sess.Load().Tooling().RefusePaste(stmts)
	}
}

// showPasteError quotes a faulty line of a paste, with its error and its correction.
func (r *runner) showPasteError(e input.PasteError) {
	head := label{bold, e.Place()}
	for _, text := range e.Description() {
		r.announce(head, text)
		if r.text != nil {
			head = label{}
		}
	}
	if r.text != nil {
		r.out.lines(func(dst []byte) []byte { return r.text.appendFix(dst, e.Fix) })
	} else if e.Fix != "" {
		r.printError("fix: " + e.Fix)
	}
}

// takeRestOfPaste returns the statements that are left of a paste, which then are not read.
func (r *runner) takeRestOfPaste() []lang.Statement {
	return r.paste.reader.SkipRestOfPaste(r.tty.TakeRestOfPaste())
}

// addToHistory adds an entry to the history, unless it would come back as another statement.
func (r *runner) addToHistory(entry input.Entry) error {
	if entry.HasMultiLineString {
		return nil
	}
	return r.tty.History.Add(entry.Text)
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
