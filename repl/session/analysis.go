package session

import (
	"errors"
	"fmt"

	"conclave/engine/errcode"
	"conclave/explain/verdict"
	"conclave/repl/course/lesson"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/settings"
	"conclave/repl/session/internal/stmt"
	"conclave/util/text/phrase"
)

// analyzer runs EXPLORE, COMPARE and SCHEDULE. They create scratch clusters, and never touch the
// current one.
type analyzer struct {
	config     Config
	settings   settings.Settings
	topology   settings.Topology
	invariants []lang.Invariant // the user's, on the current cluster
	cancelled  func() bool
	// savedScript returns the user's run, as SAVE writes it.
	savedScript func() (*scriptWriter, *Error)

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

// SetSearchHandler replaces ToolingConfig.HandleSearch, and returns the previous function.
func (t Tooling) SetSearchHandler(handle func(lang.Explore, int)) (previous func(lang.Explore, int)) {
	config := &t.sessions.config.Tooling
	previous = config.HandleSearch
	config.HandleSearch = handle
	return previous
}

// explore runs the model checker on a script, or without a file, on the user's run.
func (an analyzer) explore(call *stmt.Call, st lang.Explore) *Error {
	an.config = an.config.forPlace(call.Place)
	if an.config.Explore == nil {
		return errs.New(errcode.Syntax, "EXPLORE is not available here.")
	}
	if st.File == "" {
		return an.exploreRun(call, st)
	}
	name, src, err := an.readScript(call, st.File)
	if err != nil {
		return err
	}
	st.File = name
	stmts, _ := lang.ParseFileFor(name, src, an.config.Names) // the model checker reports the syntax errors
	if err := an.refuseUnexplorable(name, stmts); err != nil {
		return err
	}
	found := an.config.Explore(st, src, an.configFor(call), an.cancelled)
	if len(found.Errors) > 0 {
		return refusalOf(found.Errors[0])
	}
	an.report(call, found)
	an.warnOfUnused(call, Script{name, stmts}, nil)
	return found.Verdict()
}

// exploreRun runs the model checker on the script that SAVE would write.
func (an analyzer) exploreRun(call *stmt.Call, st lang.Explore) *Error {
	if set, why := an.unexplorableSetting(); why != "" {
		initial := settings.Default()
		// The setting may need an empty cluster, and the second RESET takes its old value out of the run.
		advice := fmt.Sprintf("Type RESET; SET %s %s; RESET, and start again.", set.Name, initial.Value(set.Name))
		return withNextStep(errs.New(CodeUnsupported, "%s.", why), advice)
	}
	saved, err := an.savedScript()
	if err != nil {
		return err
	}
	// The script has the whole CLUSTER statement, except for a seed that is too large for it.
	an.config = an.config.withoutClusterDefaults()
	an.config.Seed = an.topology.Seed
	script, refused := withoutRefused(saved.text.String())
	src := []byte(script)
	stmts, _ := lang.ParseFile("", src)
	const toCorrect = "SAVE run.kv writes a file that you can correct and explore. Or RESET, and start again."
	if err := an.refuseUnexplorable("", stmts); err != nil {
		return withNextStep(err, toCorrect)
	}
	found := an.config.Explore(st, src, an.configFor(call), an.cancelled)
	if len(found.Errors) == 0 {
		an.report(call, found)
		call.Note(describeRefused(refused))
		return found.Verdict()
	}
	const example = "such as BEGIN; PUT ann 1; PUT zoe 2; COMMIT."
	if errors.Is(found.Errors[0], verdict.ErrNothingToExplore) {
		return withNextStep(errs.New(errcode.Limit, "there is nothing to explore since the last RESET or CLUSTER."),
			"Type a transaction first, "+example+" Or name a file or a lesson: EXPLORE transfer CRASHES 1.")
	}
	if _, lacksTxn := errors.AsType[verdict.NoTxnAfterSetup](found.Errors[0]); lacksTxn {
		return withNextStep(refusalOf(found.Errors[0]), "Type a transaction now, "+example+" Then EXPLORE again.")
	}
	return withNextStep(refusalOf(found.Errors[0]), toCorrect)
}

// describeRefused returns a note on the statements that EXPLORE has left out of the user's run, or "".
func describeRefused(refused []lang.Statement) string {
	if len(refused) == 0 {
		return ""
	}
	subject := phrase.Clip(refused[0].Canonical())
	if len(refused) > 1 {
		subject += " and " + phrase.Count(len(refused)-1, "more statement")
	}
	return "it leaves out " + subject + ", which every order would refuse"
}

// withNextStep appends advice to an error that has none.
func withNextStep(err *Error, advice string) *Error {
	err.Message += " " + advice
	err.Advice = advice
	return err
}

// refusalOf returns the error of a script that the model checker has refused.
func refusalOf(err error) *Error {
	if _, isSyntax := errors.AsType[*lang.Error](err); isSyntax {
		return errs.New(errcode.Syntax, "%s", err)
	}
	return errs.New(errcode.Limit, "%s.", err)
}

// report makes what the model checker has found the result of call.
func (an analyzer) report(call *stmt.Call, found Explored) {
	call.Result.Text = found.Text
	call.Result.Together = found.Together
	an.counterexample.script = found.Counterexample
	if found.Counterexample != "" && an.config.Screen {
		call.Note("DASHBOARD COUNTEREXAMPLE plays it")
	}
}

// refuseUnexplorable returns an error if EXPLORE cannot model a setting of the session, or a statement of the script.
func (an analyzer) refuseUnexplorable(file string, script []lang.Statement) *Error {
	if err := refuseEnlist("EXPLORE", Script{file, script}, nil); err != nil {
		return err
	}
	if _, why := an.unexplorableSetting(); why != "" {
		return errs.New(CodeUnsupported, "%s.", why)
	}
	for _, st := range script {
		if why := lang.WhyUnexplorable(st.Node); why != "" {
			code := CodeUnsupported
			if _, isSpread := st.Node.(lang.Spread); isSpread { // as wherever else it is refused
				code = errcode.Limit
			}
			return errs.New(code, "%s: %s.", verdict.PlaceOf(file, st.Pos.Line, st.Canonical()), why)
		}
	}
	return nil
}

// unexplorableSetting returns a setting of the session that EXPLORE cannot model, with the reason. That is "" if
// there is no such setting.
func (an analyzer) unexplorableSetting() (_ lang.Set, why string) {
	for _, st := range settings.Diff(settings.Default(), an.settings) {
		if why := lang.WhyUnexplorable(st.Node); why != "" {
			return st.Node.(lang.Set), why
		}
	}
	return lang.Set{}, ""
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
	if err := refuseEnlist("COMPARE", Script{path, stmts}, SourceLoader(an.config.ReadFile)); err != nil {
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
