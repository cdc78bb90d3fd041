package repl

import (
	"strings"

	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/repl/session/prompt"
	"conclave/repl/terminal"
)

// This file prints warnings and fixes. At the prompt they follow their result. The warnings of a
// script go to standard error, with their file and line.

// hasWarningsFirst reports whether r has warnings that precede it. Those of COMPARE say how to read its table.
func hasWarningsFirst(r *session.Result) bool {
	_, isCompare := r.Stmt.(lang.Compare)
	return isCompare && r.Error == nil && len(r.Warnings) > 0
}

// appendWarnings appends the fix of r's error, and each warning with its fix.
func (t *Text) appendWarnings(dst []byte, r *session.Result) []byte {
	if r.Error != nil {
		dst = t.appendFix(dst, r.Error.Fix)
	}
	for _, w := range r.Warnings {
		dst = t.appendLine(dst, label{amber, "warning"}, lang.Escape(w.Message), nil)
		dst = t.appendFix(dst, w.Fix)
	}
	return dst
}

// appendFix appends a fix, unless it is "". It is not wrapped, so that it can be copied.
func (t *Text) appendFix(dst []byte, fix string) []byte {
	if fix == "" {
		return dst
	}
	dst = pad(t.Style.paint(dst, accent, "fix"), "fix", sentenceColumn)
	return append(append(dst, lang.Escape(fix)...), '\n')
}

// placedWarning is a warning with the position of its statement.
type placedWarning struct {
	result.Warning
	file string
	line int
}

func warningsOf(res *session.Result) (list []placedWarning) {
	for _, w := range res.Warnings {
		list = append(list, placedWarning{w, res.File, res.Line})
	}
	return list
}

// text returns a line for the warning, and another for its fix.
func (w placedWarning) text() string {
	lines := w.Warning.Lines(w.file, w.line)
	for i, line := range lines {
		lines[i] = lang.Escape(line)
	}
	return strings.Join(lines, "\n")
}

// reportWarnings prints warnings on standard error.
func (r *runner) reportWarnings(list []placedWarning) {
	for _, w := range list {
		r.printError(w.text())
	}
}

// isTyped reports whether res is the result of a line that the user has entered at the terminal.
func (r *runner) isTyped(res *session.Result) bool { return r.tty != nil && res.File == "-" }

// printsWarningsInline reports whether the printer shows the warnings of res with it.
func (r *runner) printsWarningsInline(res *session.Result) bool {
	if r.opts.Hides != nil && r.opts.Hides(res) {
		return false
	}
	isJSON := r.text == nil
	return isJSON || (!r.opts.Raw && (r.isTyped(res) || r.inLesson))
}

// emit prints a result and its warnings.
func (r *runner) emit(res *session.Result) {
	defer r.maybeReportBacklog()
	if r.tty != nil {
		r.fix = prompt.FixAfter(r.fix, res)
		r.keepForDashboard(res)
	}
	if res.Warnings == nil || r.printsWarningsInline(res) {
		r.printResult(res)
		return
	}
	bare := *res
	bare.Warnings = nil
	if hasWarningsFirst(res) {
		r.reportWarnings(warningsOf(res))
		r.printResult(&bare)
		return
	}
	r.printResult(&bare)
	r.reportWarnings(warningsOf(res))
}

// maybeExplainTab says how to use a fix, the first time that there is one.
func (r *runner) maybeExplainTab() {
	hasTabKey := r.text != nil && !r.text.IsLinear && !terminal.IsPlain(r.opts.LookupEnv)
	isFix := r.fix != "" && r.fix != lang.Keyword(lang.Spread{}) // that is only a suggestion
	if isFix && !r.tabHintShown && hasTabKey {
		r.tabHintShown = true
		r.note("on an empty line, Tab types the fix")
	}
}
