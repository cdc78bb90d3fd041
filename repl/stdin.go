package repl

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"time"

	"github.com/charmbracelet/x/term"

	"conclave/internal/engineapi/hooktype"
	"conclave/internal/osfile/paths"
	"conclave/internal/sessionapi/sessionhook"
	"conclave/repl/internal/extension"
	"conclave/repl/lang"
)

// runStdin runs standard input line by line as it arrives.
func runStdin(o *Options) int {
	r := newRunner(o)
	defer r.handleSignals()()
	if err := r.startCluster(o.Config()); err != nil {
		return usageError(o, err)
	}
	r.reportRecovery()
	return r.readStdin()
}

// readStdin runs standard input on the current cluster, ends the run, and returns the exit code.
func (r *runner) readStdin() int {
	isTyped := term.IsTerminal(r.opts.Stdin.Fd())
	r.echo = r.opts.Echo || (r.out.isTerminal && !isTyped)
	in := &statementReader{lines: newLineReader(r.opts.Stdin, r.out.flush)}
	for !r.sess.Load().Halted() {
		stmts, more := in.next()
		isCutOff := in.hasEnded && r.interrupted.Load() // Ctrl-C has also ended the program that feeds the pipe
		if !more || isCutOff || !r.runLine(stmts) {
			break
		}
	}
	if err := in.lines.err; err != nil && !errors.Is(err, io.EOF) {
		r.printError("conclave: cannot read standard input: " + paths.Cause(err).Error())
		r.failed = true
	}
	hasStopped := r.sess.Load().Halted()
	r.finish()
	// The report says how many statements were not run. A terminal has none left to count.
	isCounted := !hasStopped || isTyped || r.countRest(in)
	r.reportStop(!isCounted)
	return r.exitCode()
}

// countTime is how long a script that has halted reads on in a pipe, which may never end.
const countTime = time.Second

// countRest counts the rest of the input as not run, and reports whether it has reached its end.
func (r *runner) countRest(in *statementReader) bool {
	var deadline <-chan time.Time
	if info, err := r.opts.Stdin.Stat(); err != nil || !info.Mode().IsRegular() {
		deadline = time.After(countTime)
	}
	lines := make(chan []lang.Statement, 256)
	done := make(chan struct{})
	defer close(done)
	go func() {
		defer close(lines)
		for stmts, more := in.next(); more; stmts, more = in.next() {
			select {
			case lines <- slices.Clone(stmts):
			case <-done:
				return
			}
		}
	}()
	for {
		select {
		case stmts, more := <-lines:
			if !more {
				return true
			}
			sessionhook.Sessions.LeaveOut(r.sess.Load(), stmts)
		case <-deadline:
			return false
		}
	}
}

// statementReader parses standard input line by line.
type statementReader struct {
	lines         *lineReader
	parser        lang.Parser
	stmts         []lang.Statement // reused from line to line
	lineNo        int              // of the last line read
	hasSavepoints bool             // a SAVEPOINT has been read
	hasEnded      bool             // the input has no more lines

	// unreadLine has ended the statement before it, and has yet to be parsed. It is "" if there is none.
	unreadLine string
	ahead      [][]lang.Statement // the lines that have been parsed, and not yet returned
}

// next returns the statements of the next line, or false if the input has ended. The slice is valid
// until the next call. At the end of the input it returns a SQL statement that is still open. A syntax
// error is returned as a lang.Invalid statement, so the parser's list of errors is not needed.
func (in *statementReader) next() ([]lang.Statement, bool) {
	if len(in.ahead) == 0 {
		stmts, more := in.parseLine()
		if !more || !slices.ContainsFunc(stmts, lacksFinalResult) {
			return stmts, more
		}
		in.ahead = append(in.ahead, slices.Clone(stmts))
	}
	first := in.ahead[0]
	in.ahead = in.ahead[1:]
	for !in.hasEnded && slices.ContainsFunc(first, lacksFinalResult) {
		if stmts, more := in.parseLine(); more {
			in.ahead = append(in.ahead, slices.Clone(stmts))
		}
	}
	return first, true
}

// lacksFinalResult reports whether a later line of a saved run may say that st was refused.
func lacksFinalResult(st lang.Statement) bool {
	return st.IsSaved && extension.RefusalOf(st).IsPending()
}

// parseLine is next without reading ahead.
func (in *statementReader) parseLine() ([]lang.Statement, bool) {
	if in.hasEnded {
		return nil, false
	}
	if text := in.unreadLine; text != "" {
		in.unreadLine = ""
		return in.parse(text), true
	}
	line, more := in.lines.next()
	if !more {
		in.hasEnded = true
		in.stmts, _ = in.parser.End(nil)
		return in.stmts, errors.Is(in.lines.err, io.EOF)
	}
	in.lineNo++
	if in.lineNo == 1 {
		line = bytes.TrimPrefix(line, []byte("\ufeff"))
	}
	text := string(line)
	if held := lang.Internal(hooktype.Key{}).EndBefore(&in.parser, text); held != nil {
		in.unreadLine = text
		return held, true
	}
	return in.parse(text), true
}

// parse returns the statements that the latest line completes.
func (in *statementReader) parse(text string) []lang.Statement {
	joinedLines := 0
	if in.hasSavepoints && !in.parser.Open() {
		// ROLLBACK is a whole statement, but the next line may continue it with TO SAVEPOINT s.
		text, joinedLines = in.lines.completeRollback(text)
	}
	in.stmts, _ = in.parser.Line(in.stmts[:0], text, in.lineNo)
	in.lineNo += joinedLines
	in.hasSavepoints = in.hasSavepoints || slices.ContainsFunc(in.stmts, isA[lang.Savepoint])
	return in.stmts
}
