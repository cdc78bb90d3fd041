package webpage

import (
	"cmp"
	"strings"

	"conclave/repl/lang"
	"conclave/repl/lang/input"
	"conclave/repl/lang/saveformat"
)

// TakeStoredWork clears p.StoredWork, the script of the user's previous visit, and returns its statements.
// The prompt or the dashboard runs them before it takes input, as if they were typed. Another version of
// conclave may have written the script, so its expectations are left out, and so is what no longer parses.
// p may be nil.
func (p *Page) TakeStoredWork() (stmts []lang.Statement) {
	if p == nil || p.StoredWork == "" {
		return nil
	}
	var reader input.Reader
	for unit := range reader.Read(strings.Split(lang.Migrate(p.StoredWork), "\n")) {
		for _, st := range unit.Stmts {
			switch st.Node.(type) {
			case lang.Expect, lang.Ask, lang.Pause:
			default:
				st.Format = cmp.Or(st.Format, saveformat.Unnumbered)
				stmts = append(stmts, st)
			}
		}
	}
	p.StoredWork = ""
	return withoutStepping(stmts)
}

// withoutStepping replaces each statement that was stored while the dashboard played it, and in which the
// user had not intervened, by the statement alone. Stepping does not change what a statement does.
//
//	AUTO OFF; COMMIT; STEP POINT; STEP POINT; AUTO ON; RUN   becomes   COMMIT
func withoutStepping(stmts []lang.Statement) (plain []lang.Statement) {
	for len(stmts) > 0 {
		if n := steppedLength(stmts); n > 0 {
			plain = append(plain, stmts[1])
			stmts = stmts[n:]
		} else {
			plain = append(plain, stmts[0])
			stmts = stmts[1:]
		}
	}
	return plain
}

// steppedLength returns the length of the sequence that withoutStepping replaces at the start of stmts, or 0.
func steppedLength(stmts []lang.Statement) int {
	is := func(i int, want lang.Stmt) bool { return i < len(stmts) && stmts[i].Node == want }
	if !is(0, lang.Auto{On: false}) {
		return 0
	}
	end := 2 // after AUTO OFF and the statement itself
	for is(end, lang.StepPoint{}) {
		end++
	}
	if !is(end, lang.Auto{On: true}) || !is(end+1, lang.Run{}) {
		return 0
	}
	return end + 2
}
