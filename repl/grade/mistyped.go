package grade

import (
	"slices"
	"strings"

	"conclave/repl/lang"
	"conclave/util/text/lazy"
)

// A mistyped marker would silently merge two tasks, so a comment that resembles one is an error.

const (
	pointsPattern    = `\d*[.,]?\d+\s*(points?|pts?\.?|marks?)`
	bracketedPattern = `[(\[]\s*` + pointsPattern + `\s*[)\]]`
)

var (
	nearTaskMarker = lazy.Regexp(`(?i)^#\s*task\s*(\d+\s*)?([(:]|points?\b|$)`)
	// comment captures the text of a comment of any style, which may follow a statement with quoted strings.
	comment = lazy.Regexp(`^(?:(?:[^"']|"(?:\\.|[^"\\])*"|'[^']*')*?[\s;])??(?:#|--|/\*)[-#*=\s]*(.*?)[-#*=/\s]*$`)
	// pointsHeading matches a text that awards points as a heading does, and not in the middle of a sentence.
	pointsHeading = lazy.Regexp(`(?i)` + strings.Join([]string{
		`^(\S+\s*){0,2}` + bracketedPattern,          // Question 2 (2 points) b
		bracketedPattern + `\s*(:|$)`,                // the sum is right [2 pts]
		`^(\pL+\s*\d+\W+)?` + pointsPattern + `\s*:`, // Part 2, 2 marks: b
		`^task\b.*\b` + pointsPattern + `\s*(:|$)`,   // task b, 2 points
		`^task\s*\d*\s*\(\s*\d`,                      // task (2): b
	}, "|"))
)

// checkComments refuses a comment that awards points inside a task, if an expectation of that task is on its line or
// below it. A title with the total, or a task that is commented out with its expectations, changes no mark.
func (r *Rubric) checkComments(stmts []lang.Statement) error {
	for i, text := range splitLines(r.Source) {
		line := i + 1
		text = plainText(text)
		task := r.taskAt(line)
		if task < 0 || taskMarker().MatchString(text) || hintMarker().MatchString(text) {
			continue
		}
		if m := comment().FindStringSubmatch(text); m == nil || !pointsHeading().MatchString(m[1]) {
			continue
		}
		isMerged := func(st lang.Statement) bool {
			return st.Pos.Line >= line && r.taskAt(st.Pos.Line) == task && r.mayExpect(st)
		}
		if slices.ContainsFunc(stmts, isMerged) {
			return r.errorAt(line, "write a task marker as `%s`, on a line of its own. "+
				"If this comment starts no task, leave out its points", taskSyntax)
		}
	}
	return nil
}
