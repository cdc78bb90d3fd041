package repl

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"runtime"
	"slices"
	"strings"

	"conclave/engine/tooling"
	"conclave/repl/course/lesson"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/lang/warning"
	"conclave/repl/session"
	"conclave/util/osfile/paths"
	"conclave/util/osfile/signals"
	"conclave/util/text/synonym"
	"conclave/util/text/textfile"
)

// script is a parsed file, lesson or -e argument.
type script struct {
	name     string // the file name shown in results
	stmts    []lang.Statement
	isLesson bool
	source   []byte
	// isBuiltIn means that the script is a built-in lesson, and runs on its own cluster.
	isBuiltIn bool
}

// parseAll reads and parses every script before any runs, and prints all their errors.
func parseAll(o *Options) ([]script, bool) {
	var scripts []script
	ok := true
	names := o.NodeNames
	add := func(name string, src []byte, isBuiltIn bool, err error) {
		if err != nil {
			ok = false
			fmt.Fprintln(o.Stderr, "conclave: "+lang.Escape(err.Error()))
			return
		}
		stmts, syntaxErrs := lang.ParseFileFor(name, src, names)
		if len(o.Exprs) > 0 { // the scripts share one cluster
			names = lang.NamesAfter(stmts, names, o.NodeNames)
		}
		if startsCluster := len(scripts) == 0 || len(o.Exprs) == 0; startsCluster {
			if len(syntaxErrs) > 0 {
				stmts = firstValidStatements(src)
			}
			syntaxErrs = append(syntaxErrs, checkLeadingTxnIDs(name, stmts)...)
			slices.SortStableFunc(syntaxErrs, func(a, b *lang.Error) int { return a.Pos.Line - b.Pos.Line })
		}
		for _, e := range syntaxErrs {
			ok = false
			fmt.Fprintln(o.Stderr, e.Error())
			if line := o.fixInFile(e); line != "" {
				fmt.Fprintln(o.Stderr, lang.Escape(fmt.Sprintf("%s:%d: fix: %s", name, e.Pos.Line, line)))
			}
		}
		scripts = append(scripts, script{name, stmts, lesson.Of(name, src).Number > 0, src, isBuiltIn})
	}
	for _, name := range o.Names {
		displayName, src, err := o.ReadScript(name)
		add(displayName, src, o.NamesLesson(name), err)
	}
	for i, expr := range o.Exprs {
		add(fmt.Sprintf("-e%d", i+1), []byte(expr), false, nil)
	}
	return scripts, ok
}

// CheckSyntax prints the syntax errors of a file or lesson, and reports whether it has none.
func CheckSyntax(o Options, name string) bool {
	o.Names = []string{name}
	_, ok := parseAll(&o)
	return ok
}

// fixInFile returns the statements that correct a syntax error of a script, or "".
func (o *Options) fixInFile(e *lang.Error) string {
	meant, _ := lang.ParseLine(e.Meant, 1)
	if len(meant) == 0 {
		return ""
	}
	mayNameSession := isA[lang.Begin](meant[0]) && e.Txn != 0
	isRefused := isA[lang.Back](meant[0]) && o.Data != ""
	if mayNameSession || isRefused {
		return ""
	}
	fix := warning.Fix{Session: e.Session, Statements: []string{e.Meant}}
	return lang.Ended(fix.Line(""))
}

// firstValidStatements returns the valid statements at the start of a script that has syntax
// errors, so that one run reports their wrong IDs too.
func firstValidStatements(src []byte) (valid []lang.Statement) {
	const maxLines = 1000
	text := string(textfile.Decode(src))
	lines := strings.SplitN(text, "\n", maxLines+1)
	for i, line := range lines[:min(len(lines), maxLines)] {
		stmts, _ := lang.ParseLine(line, i+1)
		for _, st := range stmts {
			if _, isInvalid := st.Node.(lang.Invalid); !isInvalid {
				valid = append(valid, st)
			}
		}
	}
	return valid
}

// checkLeadingTxnIDs returns an error for each statement such as GET T1 k that runs before a new cluster
// can have an open transaction.
func checkLeadingTxnIDs(file string, stmts []lang.Statement) (errs []*lang.Error) {
	for _, st := range stmts {
		if st.Txn != 0 {
			errs = append(errs, &lang.Error{
				File: file, Pos: st.Pos, Code: lang.CodeSyntax,
				Message: st.Txn.String() + " is not open, because no BEGIN precedes this statement",
			})
		} else if !lang.RowOf(st.Node).Does.Has(trait.Transactional | trait.Expects) {
			break
		}
	}
	return errs
}

// ReadScript reads the file called name or, failing that, the lesson. It also returns the file name
// to show in results. The name - means standard input, unless a file has that name.
func (o *Options) ReadScript(name string) (displayName string, src []byte, err error) {
	src, err = o.readFile(name)
	if err == nil {
		return name, src, nil
	}
	l, lessonErr := lesson.Open(o.Lessons, name, nil)
	if lessonErr == nil {
		return l.File(), l.Source, nil
	}
	hint := ""
	if command := synonym.CommandFor(name, o.Commands); command != "" {
		hint = "; try conclave " + command
	}
	if errors.Is(err, fs.ErrNotExist) {
		err = errors.New("no such file")
		if !strings.ContainsAny(name, "./") {
			err = errors.New("no such command, file or lesson")
			hint = cmp.Or(hint, o.suggestName(name, lessonErr))
		}
	}
	return name, nil, fmt.Errorf("%s: %w%s", name, paths.Cause(err), hint)
}

// NamesLesson reports whether an argument stands for a built-in lesson, which then gets a cluster of its own.
// With a data folder, a lesson is a script like any other.
func (o *Options) NamesLesson(name string) bool {
	if info, err := os.Stat(name); (err == nil && !info.IsDir()) || o.Data != "" {
		return false
	}
	_, err := lesson.Open(o.Lessons, name, nil)
	return err == nil
}

// isStdin reports whether an argument stands for standard input.
func isStdin(name string) bool {
	if name != "-" {
		return false
	}
	_, err := os.Stat(name)
	return err != nil
}

// readFile reads a whole script from a regular file, a named pipe (`conclave <(generate)`) or
// standard input. Directories and devices are errors.
func (o *Options) readFile(name string) ([]byte, error) {
	if isStdin(name) {
		return readPipe(o.Stdin)
	}
	info, err := os.Stat(name)
	if err != nil || info.Mode()&fs.ModeNamedPipe == 0 {
		return session.ReadScript(name)
	}
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return readPipe(f)
}

// readPipe reads a script of unknown size.
func readPipe(pipe io.Reader) ([]byte, error) {
	const limit = 256 << 20
	src, err := io.ReadAll(io.LimitReader(pipe, limit+1))
	if len(src) > limit {
		err = errors.New("the pipe holds more than 256 MiB; pipe it to conclave without a file name")
	}
	return src, err
}

// suggestName returns a hint to append to the error for an unknown name.
func (o *Options) suggestName(name string, lessonErr error) string {
	names := lesson.Names(lesson.Course(o.Lessons))
	var notFound *lesson.NotFound
	switch near := lang.Nearest(name, append(names, o.Commands...)); {
	case errors.As(lessonErr, &notFound) && len(notFound.Begin) > 1:
		return "; " + notFound.Error()
	case near != "":
		return ": did you mean " + near + "?"
	}
	return "; see conclave help and conclave lesson"
}

// runScripts runs each file or lesson on a fresh cluster, or all -e arguments on one. With a data
// folder, each file restarts the cluster that the previous one has left there.
func runScripts(o *Options) (code int) {
	scripts, ok := parseAll(o)
	if !ok {
		return exitUsage
	}
	r := newRunner(o)
	r.echo = o.Echo || (r.out.isTerminal && len(o.Names) > 0) // not -e, which the user has just typed
	if o.isInteractive() || (o.Stay && o.hasKeyboard()) {
		if err := r.openTerminal(); err == nil {
			defer r.closeTerminal(&code)
		}
	}
	defer r.handleSignals()()
	perCluster := 1
	if len(o.Exprs) > 0 {
		perCluster = len(scripts)
	}
	for i := 0; i < len(scripts) && !r.interrupted.Load() && !r.out.failed(); i += perCluster {
		options := *o
		if scripts[i].isBuiltIn {
			options.IgnoreClusterFlags(o.Names[i])
		}
		if err := r.startCluster(options.Config()); err != nil {
			return usageError(o, err)
		}
		if i == 0 {
			r.reportRecovery()
		}
		r.runOnCluster(scripts[i : i+perCluster])
		if isLast := i+perCluster == len(scripts); isLast && r.canStay() {
			return r.stay()
		}
		r.finish()
		r.reportStop(false)
		r.reportPlacement()
	}
	return r.exitCode()
}

// runOnCluster runs scripts on the current cluster, until one of them stops.
func (r *runner) runOnCluster(scripts []script) {
	sess := r.sess.Load()
	more := true
	for _, s := range scripts {
		if !more {
			sess.Tooling().LeaveOut(s.stmts)
			continue
		}
		if slices.ContainsFunc(s.stmts, isA[lang.Back]) {
			sess.ExpectBack()
		}
		r.isLesson = s.isLesson
		r.echo = r.echo || (s.isLesson && r.text != nil) // lessons are echoed to pipes and files too
		more = r.runAll(s.stmts, session.Place{File: s.name, IsLesson: s.isBuiltIn})
		if more {
			r.endScript(s.name, s.source)
			sess.Tooling().EndScript(tooling.ScriptFollows)
			more = !sess.Halted()
		}
	}
}

// canStay reports whether the run continues after its scripts, as -i asks.
func (r *runner) canStay() bool {
	hasEnded := r.sess.Load().Quit() || r.interrupted.Load() || r.out.failed()
	return r.opts.Stay && !hasEnded
}

// stay continues on the cluster of the scripts, and returns the exit code. The prompt opens even
// after a failure, so that the user can look into it. Standard input is more of the script.
func (r *runner) stay() int {
	r.echoState = echoState{}
	if r.tty == nil {
		return r.readStdin()
	}
	sess := r.sess.Load()
	sess.Tooling().EndScript(tooling.UserFollows)
	r.reportLastFailures()
	r.reportStop(false)
	sess.Tooling().ForgetScript()
	sess.SetPolicy(session.Prompt)
	r.tty.Hold()
	return newPromptLoop(r).serve()
}

// isA reports whether st is a statement of type T.
func isA[T lang.Stmt](st lang.Statement) bool {
	_, ok := st.Node.(T)
	return ok
}

// usageError prints a command-line error and returns the exit code.
func usageError(o *Options, err error) int {
	fmt.Fprintln(o.Stderr, "conclave: "+lang.Escape(err.Error()))
	return exitUsage
}

// Run runs the scripts, the prompt or standard input, and returns the exit code.
func Run(o *Options) int {
	signals.IgnoreClosedPipes()
	// The constant keeps the prompt of `conclave connect` out of the browser build.
	if conn := o.Remote; runtime.GOOS != "js" && conn != nil {
		return runRemote(o, conn)
	}
	isOnlyStdin := len(o.Names) == 1 && isStdin(o.Names[0])
	hasFiles := len(o.Names) > 0 && !isOnlyStdin
	switch {
	case hasFiles || len(o.Exprs) > 0:
		return runScripts(o)
	case o.hasKeyboard():
		return runPrompt(o)
	}
	return runStdin(o)
}

// Begin runs line and then, if the process is interactive, opens the prompt. It returns the exit
// code.
func Begin(o *Options, line string) int {
	if o.isInteractive() {
		o.First = line
	} else {
		o.Exprs = []string{line}
	}
	return Run(o)
}
