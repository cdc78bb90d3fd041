package drive

import (
	"path/filepath"

	"conclave/repl/session"
	"conclave/tui/internal/scene"
)

// lineResult is the result of a statement on a script line. The results form a list, newest first,
// which undo entries share. It is not always in the order of the lines, because a statement that
// has waited has its result later.
type lineResult struct {
	line int
	scene.Answer
	previous *lineResult
	// maxLine is the highest line of this result and the earlier ones, so that a search can end
	// early.
	maxLine int
}

// recordAnswer records a result for its script line.
func (d *Driver) recordAnswer(r *session.Result) {
	text, tone := Answer(r)
	maxLine := r.Line
	if d.lastAnswer != nil {
		maxLine = max(maxLine, d.lastAnswer.maxLine)
	}
	d.lastAnswer = &lineResult{r.Line, scene.Answer{Words: text, Tone: tone}, d.lastAnswer, maxLine}
}

// recordAnswerIfBlocked records the result of stmt if it is now waiting for another transaction.
func (d *Driver) recordAnswerIfBlocked(stmt *activeStmt) {
	for _, c := range d.sess.Clients() {
		last := c.Last
		if last != nil && last.File == d.script.Name && last.Line == stmt.st.Pos.Line &&
			last.Status == session.Waiting {
			d.recordAnswer(last)
		}
	}
}

// script returns the script lines around the next statement.
func (b *sceneBuilder) script() scene.Script {
	d, script := b.driver, b.driver.script
	s := scene.Script{Name: baseName(script.Name), Done: d.nextStmt, All: len(script.stmts)}
	// nextLine, from and to are indexes of lines, which count from 0. Line numbers count from 1.
	nextLine := len(script.lines)
	if d.nextStmt < len(script.stmts) {
		nextLine = script.stmts[d.nextStmt].Pos.Line - 1
	}
	from := max(0, nextLine-b.limits.Script)
	to := min(len(script.lines), nextLine+b.limits.Script)
	s.Next = nextLine - from
	failed := d.Failed()
	for i := from; i < to; i++ {
		l := scene.Line{Number: i + 1, Text: sanitizeSentence(script.lines[i], maxTextLen)}
		switch {
		case failed != nil && failed.File == script.Name && failed.Line == l.Number:
			l.State = scene.Wrong
		case i < nextLine:
			l.State = scene.Ran
		case i == nextLine && d.active != nil:
			l.State = scene.Running
		}
		s.Lines = append(s.Lines, l)
	}
	for a := d.lastAnswer; a != nil && a.maxLine > from; a = a.previous {
		if i := a.line - 1; from <= i && i < to {
			line := &s.Lines[i-from]
			line.Answers = append([]scene.Answer{a.Answer}, line.Answers...)
		}
	}
	return s
}

func (b *sceneBuilder) addScriptFacts(facts *scene.Facts) {
	d := b.driver
	if passed := d.errorAhead(); passed != nil {
		facts.ErrorLine = passed.Line
	}
	facts.HasHiddenCaption = b.accountReplacesCaption && d.hasNewCaption()
	facts.StopAdvice = d.stopAdvice
	facts.LacksCaptions = d.Scripted() && !d.script.hasCaptions
}

// baseName returns the file name of a script without its directory, to fit the header.
func baseName(path string) string {
	_, file := filepath.Split(path)
	return sanitize(file)
}
