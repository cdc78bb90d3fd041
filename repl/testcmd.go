package repl

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"conclave/engine/errcode"
	"conclave/explain/verdict"
	"conclave/repl/lang"
	"conclave/repl/scriptrun"
	"conclave/repl/session"
	"conclave/util/osfile/paths"
	"conclave/util/osfile/signals"
	"conclave/util/osfile/userfile"
)

// testOutcome is the outcome of one script.
type testOutcome struct {
	path     string
	elapsed  time.Duration
	failure  *testFailure // nil if it passed
	warnings []placedWarning
}

// testFailure is the first failure of a script. Its Line is 0 if it belongs to no line.
type testFailure struct {
	session.Failure
	text string // the whole failure on one line
	// replayReport is set if the script is a saved run whose results differ.
	replayReport []string
}

func (f *testFailure) verdict() verdict.Verdict { return verdict.OfError(f.Code) }

// fileFailure returns a failure that concerns a whole script.
func fileFailure(code, message string) *testFailure {
	return &testFailure{Code: code, Message: message, text: message}
}

// Test implements `conclave test`. It runs each script silently on a fresh cluster, prints one line
// per script, and returns the exit code.
func Test(o *Options) int {
	signals.IgnoreClosedPipes()
	r := newRunner(o)
	stop := r.handleSignals()
	defer stop()
	names := o.Names
	if len(names) == 0 {
		names = []string{"."}
	}
	if err := checkJUnitFile(o.JUnit, names); err != nil {
		return usageError(o, err)
	}
	var tests []testOutcome
	for _, name := range names {
		files, err := findScripts(name)
		if err != nil {
			t := testOutcome{path: name, failure: fileFailure(errcode.IO, paths.Cause(err).Error())}
			r.reportTest(t)
			tests = append(tests, t)
		}
		for _, path := range files {
			start := time.Now()
			t := testOutcome{path: path}
			t.failure, t.warnings = r.testScript(path)
			t.elapsed = time.Since(start)
			if r.interrupted.Load() || !r.reportTest(t) {
				return r.exitCode()
			}
			tests = append(tests, t)
		}
	}
	if len(tests) == 0 {
		r.printError("conclave: no .kv files in " + lang.Escape(strings.Join(names, ", ")))
		r.verdict = verdict.Fail
	}
	if o.JUnit != "" {
		if err := userfile.WriteOutput(o.JUnit, junitXML(tests), o.Stderr); err != nil {
			message := fmt.Sprintf("conclave: cannot write %s: %v", o.JUnit, paths.Cause(err))
			r.printError(lang.Escape(message))
			r.verdict = verdict.Fail
		}
	}
	return r.exitCode()
}

// checkJUnitFile returns an error if the report would overwrite a script, or a file that one reads.
func checkJUnitFile(report string, names []string) error {
	if report == "" {
		return nil
	}
	var scripts []string
	for _, name := range names {
		files, _ := findScripts(name) // the run reports the error
		scripts = append(scripts, files...)
	}
	return userfile.CheckReport("--junit", report, scriptrun.InputFiles(scripts...)...)
}

// findScripts returns name if it is a file, or else the .kv files under it in lexical order. It
// skips directories whose names start with a dot.
func findScripts(name string) (files []string, err error) {
	if info, err := os.Stat(name); isStdin(name) || (err == nil && !info.IsDir()) {
		return []string{name}, nil
	}
	// WalkDir follows no link, but a final separator makes the system resolve one that is named.
	root := name
	if info, err := os.Lstat(name); err == nil && info.Mode()&fs.ModeSymlink != 0 {
		root += string(filepath.Separator)
	}
	err = filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && path != root && strings.HasPrefix(d.Name(), "."):
			return fs.SkipDir
		case !d.IsDir() && strings.EqualFold(filepath.Ext(path), ".kv"):
			files = append(files, path)
		}
		return nil
	})
	return files, err
}

// reportTest prints the line for a script, and reports whether it could be written.
func (r *runner) reportTest(t testOutcome) bool {
	if t.failure != nil {
		r.verdict = max(r.verdict, t.failure.verdict())
	}
	switch {
	case r.opts.JSON:
		r.out.lines(t.appendJSON)
	case t.failure != nil && t.failure.verdict() == verdict.None:
		r.out.line(lang.Escape("UNKNOWN " + t.path + ": " + t.failure.text))
	case t.failure != nil:
		r.out.line(lang.Escape("FAIL " + t.path + ": " + t.failure.text))
	default:
		r.out.line(lang.Escape("ok " + t.path))
	}
	if t.failure != nil && t.failure.replayReport != nil {
		r.printError("conclave: " + lang.Escape(strings.Join(t.failure.replayReport, " ")))
	}
	if !r.opts.JSON {
		r.reportWarnings(t.warnings)
	}
	r.out.flush()
	return !r.out.failed()
}

func (t testOutcome) appendJSON(dst []byte) []byte {
	o := jsonWriter{dst: append(dst, '{')}
	o.str("file", t.path)
	if t.failure == nil {
		o.str("status", "passed")
	} else {
		o.str("status", "failed")
		o.testFailure(t.failure)
	}
	if t.warnings != nil {
		o.key("warnings").open('[')
		for _, w := range t.warnings {
			o.item().open('{')
			o.str("file", w.file)
			o.key("line").int(int64(w.line))
			o.warningFields(w.Warning)
			o.close('}')
		}
		o.close(']')
	}
	return append(o.dst, "}\n"...)
}

func (o *jsonWriter) testFailure(f *testFailure) {
	o.key("error").open('{')
	if f.Line > 0 {
		o.str("file", f.File)
		o.key("line").int(int64(f.Line))
	}
	o.str("code", f.Code)
	o.str("message", f.Message)
	o.close('}')
}

// testScript runs a script within the time limit. It returns its first failure, or nil, and its warnings.
func (r *runner) testScript(path string) (*testFailure, []placedWarning) {
	var timedOut atomic.Bool
	warnings := &testWarnings{}
	if r.opts.Timeout == 0 {
		failure := r.firstFailure(path, &timedOut, warnings)
		return failure, warnings.list
	}
	done := make(chan *testFailure, 1)
	go func() { done <- r.firstFailure(path, &timedOut, warnings) }()
	select {
	case failure := <-done:
		return failure, warnings.list
	case <-time.After(r.opts.Timeout):
	}
	timedOut.Store(true)
	failure := fileFailure("TIMEOUT", fmt.Sprintf("timeout: it ran for more than %s", r.opts.Timeout))
	// An interrupt is lost if it comes between two statements, so it is repeated for up to a
	// second. A statement that cannot be interrupted is left to finish in the background.
	for range 100 {
		r.interrupt()
		select {
		case <-done:
			return failure, nil
		case <-time.After(10 * time.Millisecond):
		}
	}
	return failure, nil
}

// firstFailure runs a script until it ends or timedOut is set, and returns its first failure.
func (r *runner) firstFailure(path string, timedOut *atomic.Bool, warnings *testWarnings) *testFailure {
	src, err := r.opts.readFile(path)
	if err != nil {
		return fileFailure(errcode.IO, paths.Cause(err).Error())
	}
	stmts, syntaxErrs := lang.ParseFileFor(path, src, r.opts.NodeNames)
	if len(syntaxErrs) > 0 {
		e := syntaxErrs[0]
		f := session.Failure{File: e.File, Line: e.Pos.Line, Code: e.Code, Message: e.Message}
		return &testFailure{Failure: f, text: e.Error()}
	}
	config := r.opts.Config()
	config.BackedUp = userfile.Reporter(r.opts.Stderr)
	sess, err := session.New(config)
	if err != nil {
		return fileFailure(errcode.Unavailable, err.Error())
	}
	sess.Tooling().FailOnWaits()
	if !timedOut.Load() { // otherwise the next script may be running
		r.sess.Store(sess)
	}
	for i, st := range stmts {
		if sess.Halted() || sess.Quit() || r.interrupted.Load() || timedOut.Load() {
			sess.Tooling().LeaveOut(stmts[i:])
			break
		}
		sess.Stream(st, session.Place{File: path}, func(res *session.Result) { warnings.addResult(sess, res) })
	}
	sess.End()
	if report := sess.Tooling().ScriptReport(); len(report.Failures) > 0 {
		// This is the first violation, or else the first check without a verdict.
		f := slices.MaxFunc(report.Failures, func(a, b session.Failure) int {
			return cmp.Compare(verdict.OfError(a.Code), verdict.OfError(b.Code))
		})
		return &testFailure{
			Failure:      f,
			text:         fmt.Sprintf("%s:%d: %s: %s", f.File, f.Line, f.Code, f.Message),
			replayReport: report.WithoutKeepGoing().DescribeReplay(false),
		}
	}
	warnings.addLimitsOfPass()
	return nil
}
