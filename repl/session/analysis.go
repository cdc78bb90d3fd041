package session

import (
	"errors"

	"conclave/engine/errcode"
	"conclave/repl/course/lesson"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/settings"
	"conclave/repl/session/internal/stmt"
)

// analyzer runs EXPLORE, COMPARE and SCHEDULE. They create scratch clusters, and never touch the
// current one.
type analyzer struct {
	config     Config
	settings   settings.Settings
	topology   settings.Topology
	invariants []lang.Invariant // the user's, on the current cluster
	cancelled  func() bool

	counterexample *counterexample // receives that of an EXPLORE
}

// Explored is the result of the model checker.
type Explored struct {
	Errors []error // why the script cannot be explored
	Text   string
	Wrong  string // the violation found, or ""
	// Counterexample is a script that shows that violation, or "".
	Counterexample string
	// Unfired describes a KILL ... AT of the script that fires in no order, or is "".
	Unfired string
	// NoVerdict says what a search without a violation has missed. It is "" if there is a verdict.
	NoVerdict string
	// Together has the combinations of results. It is nil unless the statement has asked for them.
	Together []result.Combination
}

// Verdict returns the error of a search that has not passed, or nil.
func (e Explored) Verdict() *Error {
	switch {
	case e.Wrong != "":
		return errs.New(errcode.Anomaly, "%s.", e.Wrong)
	case e.Unfired != "":
		return errs.New(errcode.Expectation, "%s.", e.Unfired)
	case e.NoVerdict != "":
		return errs.New(errcode.NotChecked, "%s.", e.NoVerdict)
	}
	return nil
}

// SetPreviewHandler replaces ToolingConfig.HandlePreview, and returns the previous function.
func (t Tooling) SetPreviewHandler(handle func(text string)) (previous func(text string)) {
	config := &t.sessions.config.Tooling
	previous = config.HandlePreview
	config.HandlePreview = handle
	return previous
}

// explore runs the model checker on a script.
func (an analyzer) explore(call *stmt.Call, st lang.Explore) *Error {
	an.config = an.config.forPlace(call.Place)
	if an.config.Explore == nil {
		return errs.New(errcode.Syntax, "EXPLORE is not available here.")
	}
	name, src, err := an.readScript(call, st.File)
	if err != nil {
		return err
	}
	stmts, _ := lang.ParseFileFor(name, src, an.config.Names) // the model checker reports the syntax errors
	if err := refuseEnlist("EXPLORE", name, stmts); err != nil {
		return err
	}
	if err := an.refuseClocks(name, stmts); err != nil {
		return err
	}
	st.File = name
	found := an.config.Explore(st, src, an.configFor(call), an.cancelled)
	var syntaxErr *lang.Error
	switch {
	case len(found.Errors) > 0 && errors.As(found.Errors[0], &syntaxErr):
		return errs.New(errcode.Syntax, "%s", found.Errors[0])
	case len(found.Errors) > 0:
		return errs.New(errcode.Limit, "%s.", found.Errors[0])
	}
	call.Result.Text = found.Text
	call.Result.Together = found.Together
	an.counterexample.script = found.Counterexample
	if found.Counterexample != "" && an.config.Screen {
		call.Note("DASHBOARD COUNTEREXAMPLE plays it")
	}
	an.warnOfUnused(call, Script{name, stmts}, nil)
	return found.Verdict()
}

// refuseClocks returns an error if EXPLORE cannot model a setting of the session or the script.
func (an analyzer) refuseClocks(file string, script []lang.Statement) *Error {
	for _, st := range settings.Diff(settings.Default(), an.settings) {
		if why := lang.WhyUnexplorable(st.Node); why != "" {
			return errs.New(CodeUnsupported, "%s.", why)
		}
	}
	for _, st := range script {
		if why := lang.WhyUnexplorable(st.Node); why != "" {
			return errs.New(CodeUnsupported, "%s:%d: %s.", file, st.Pos.Line, why)
		}
	}
	return nil
}

// readScript reads the named file or, failing that, the lesson of that name.
func (an analyzer) readScript(
	call *stmt.Call, file string,
) (name string, src []byte, failed *Error) {
	path := stmt.Path(call.Place, file)
	src, err := an.config.ReadFile(path)
	if err == nil {
		return file, src, nil
	}
	if l, findErr := lesson.Find(lesson.Course(an.config.Lessons), file); findErr == nil {
		return l.File(), l.Source, nil
	}
	return "", nil, unreadableFile(path, err)
}

// Script is a parsed file.
type Script struct {
	File  string
	Stmts []lang.Statement
}

// Comparer implements COMPARE. It returns the table and the text below it, and must return early
// once stop returns true.
type Comparer func(script Script, names []string, config Config,
	stop func() bool) (*result.Table, string)

// compare runs a script under several configurations.
func (an analyzer) compare(call *stmt.Call, st lang.Compare) *Error {
	an.config = an.config.forPlace(call.Place)
	if an.config.Compare == nil {
		return errs.New(errcode.Syntax, "COMPARE is not available here.")
	}
	_, src, err := an.readScript(call, st.File)
	if err != nil {
		return err
	}
	path := stmt.Path(call.Place, st.File)
	stmts, syntaxErrs := lang.ParseFileFor(path, src, an.config.Names)
	if len(syntaxErrs) > 0 {
		return parseError(syntaxErrs)
	}
	if err := refuseEnlist("COMPARE", path, stmts); err != nil {
		return err
	}
	rows, text := an.config.Compare(Script{path, stmts}, st.Under, an.configFor(call), an.cancelled)
	if an.cancelled() {
		return interruptedFile(path)
	}
	call.Result.Rows, call.Result.Text = rows, text
	an.warnOfUnused(call, Script{path, stmts}, lang.CompareConfigs(st.Under, stmts))
	return nil
}
