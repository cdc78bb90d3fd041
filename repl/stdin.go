package repl

import (
	"errors"
	"io"
	"slices"
	"time"

	"github.com/charmbracelet/x/term"

	"conclave/explain/verdict"
	"conclave/repl/lang"
	"conclave/repl/lang/input"
	"conclave/util/osfile/paths"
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
		in.reader.SetNames(r.sess.Load().Tooling().Names())
		stmts, more := in.next()
		isCutOff := in.hasEnded && r.interrupted.Load() // Ctrl-C has also ended the program that feeds the pipe
		if !more || isCutOff || !r.runLine(stmts) {
			break
		}
	}
	if err := in.lines.err; err != nil && !errors.Is(err, io.EOF) {
		r.printError("conclave: cannot read standard input: " + paths.Cause(err).Error())
		r.verdict = verdict.Fail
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
			r.sess.Load().Tooling().LeaveOut(stmts)
		case <-deadline:
			return false
		}
	}
}

// statementReader parses standard input line by line.
type statementReader struct {
	lines    *lineReader
	migrator lang.Migrator
	reader   input.Reader
	hasEnded bool               // the input has no more lines
	ahead    [][]lang.Statement // the units that have been parsed, and not yet returned
}

// next returns the statements of the next unit, or false if the input has ended. The slice is valid
// until the next call. At the end of the input it returns a SQL statement that is still open.
func (in *statementReader) next() ([]lang.Statement, bool) {
	for !in.hasEnded && len(in.ahead) == 0 {
		lines := in.readLines()
		for _, line := range lines {
			units := in.parse(line)
			// Nearly every line is one unit that can run at once, and needs no copy.
			if len(lines) == 1 && len(units) == 1 && !in.hasEnded {
				return units[0].Stmts, true
			}
			for _, unit := range units {
				in.ahead = append(in.ahead, slices.Clone(unit.Stmts))
			}
		}
		if errors.Is(in.lines.err, io.EOF) && in.hasEnded {
			in.ahead = append(in.ahead, in.reader.End().Stmts)
		}
	}
	if len(in.ahead) == 0 {
		return nil, false
	}
	first := in.ahead[0]
	in.ahead = in.ahead[1:]
	return first, true
}

// readLines reads a line, and returns the lines that are ready to be parsed. Those of a saved run may have to
// wait for a later one.
func (in *statementReader) readLines() []string {
	line, more := in.lines.next()
	if !more {
		in.hasEnded = true
		return in.migrator.End()
	}
	return in.migrator.Add(string(line))
}

// parse returns the units that line completes.
func (in *statementReader) parse(line string) []input.Unit {
	units := in.reader.Add(line)
	for _, unit := range units {
		if slices.ContainsFunc(unit.Stmts, isA[lang.Savepoint]) {
			// ROLLBACK is a whole statement, but from now on the next line may continue it with TO SAVEPOINT s.
			in.reader.Extend = in.lines.completeRollback
		}
	}
	return units
}
