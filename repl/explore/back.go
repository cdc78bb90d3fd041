package explore

import (
	"slices"

	"conclave/repl/lang"
	"conclave/repl/lang/trait"
)

// What BACK has undone is no part of the run, so it is not searched. BACK counts the statements that could
// change the cluster, whether or not they have failed, so the text of a script says what is left.

// applyBacks returns stmts without those that a BACK undoes. Each BACK stays, for its expectation to refer to.
func (p *Program) applyBacks(stmts []lang.Statement) (left []lang.Statement, err error) {
	var obstacle *lang.Statement
	for i, st := range stmts {
		if _, isQuit := st.Node.(lang.Quit); isQuit {
			return append(left, stmts[i:]...), nil
		}
		if changesJournal(st.Node) {
			obstacle = &stmts[i]
		}
		if back, isBack := st.Node.(lang.Back); isBack {
			if obstacle != nil {
				return nil, p.errorAt(st, "BACK cannot be explored after %s: remove it, and the statements "+
					"that it undoes", obstacle.Canonical())
			}
			first, numUndone := findUndone(left, back)
			// The later statements have been parsed with the names that the undone ones have given.
			if numUndone > 0 && left[first].Names() != st.Names() {
				return nil, p.errorAt(st, "a BACK that changes the names of the nodes cannot be explored: remove "+
					"it, and the statements that it undoes")
			}
			left = left[:first]
			p.numUndone += numUndone
		}
		left = append(left, st)
	}
	return left, nil
}

// changesJournal reports whether a later BACK depends on more than the script's own statements: st limits
// the journal, or adds the statements of another file to it.
func changesJournal(st lang.Stmt) bool {
	switch st := lang.Unscheduled(st).(type) {
	case lang.Set:
		return st.Name == "journal"
	case lang.Source, lang.Lesson, lang.Exercise:
		return true
	}
	return false
}

// findUndone returns the index of the first statement that a BACK after stmts undoes, and the number that it
// counts. A BACK that goes too far fails, and undoes nothing.
func findUndone(stmts []lang.Statement, back lang.Back) (first, numUndone int) {
	for i, st := range slices.Backward(stmts) {
		_, isBack := st.Node.(lang.Back)
		row := lang.RowOf(st.Node)
		if isBack || row.Does.Has(trait.Inspects) {
			continue
		}
		numUndone++
		if (back.Commit && row.Word == "COMMIT") || (!back.Commit && int64(numUndone) == back.N.V) {
			return i, numUndone
		}
	}
	return len(stmts), 0
}
