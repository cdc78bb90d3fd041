package explore

import (
	"fmt"
	"slices"
	"strings"

	"conclave/explain/verdict"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/util/text/phrase"
)

// This file has what differs for the statements that a user has typed. Their author has not written them for the
// model checker, and has never seen the script that SAVE makes of them, or its line numbers.

// isTyped reports whether the program is the user's own run, and not a file.
func (p *Program) isTyped() bool { return p.Name == "" }

// lineOf returns the line of a statement, or 0 if the user cannot look it up.
func (p *Program) lineOf(st lang.Statement) int {
	if p.isTyped() {
		return 0
	}
	return st.Pos.Line
}

// placeOf returns the words with which a message about st begins.
func (p *Program) placeOf(st lang.Statement) string {
	return verdict.PlaceOf(p.Name, st.Pos.Line, typedText(st))
}

// typedText returns a statement as it would be typed.
func typedText(st lang.Statement) string {
	if st.Session == "" || st.Session == mainSession {
		return st.Canonical()
	}
	return st.Session + ": " + st.Canonical()
}

// extendedSetupEnd returns the length of a setup that includes each statement that configures the cluster, and the
// rest of a transaction that is open at the last of them. It returns end, the length by the rule for files, if that
// is enough, or if a session other than main runs too early.
func extendedSetupEnd(stmts []lang.Statement, end int) int {
	configures := func(st lang.Statement) bool { return lang.RowOf(st.Node).Does.Has(trait.Configures) }
	if !slices.ContainsFunc(stmts[end:], configures) {
		return end
	}
	isOpen := false
	for i := end; i < len(stmts) && !isOfOtherSession(stmts[i]); i++ {
		isOpen = lang.BoundaryOf(stmts[i].Node).IsOpenAfter(isOpen)
		if !isOpen && !slices.ContainsFunc(stmts[i+1:], configures) {
			return i + 1
		}
	}
	return end
}

// isOfOtherSession reports whether a session other than main does something with st.
func isOfOtherSession(st lang.Statement) bool {
	_, isUse := st.Node.(lang.Use)
	return st.Session != mainSession && !isUse
}

// checkExplorable returns an error if the setup has left nothing to explore.
func (p *Program) checkExplorable() error {
	if p.addedToSetup != nil && !p.explores(withTrait(trait.Transactional|trait.Ends)) {
		return verdict.NoTxnAfterSetup{Last: typedText(p.addedToSetup[len(p.addedToSetup)-1])}
	}
	if len(p.threads) == 0 {
		return fmt.Errorf("%s: %w", p.Name, verdict.ErrNothingToExplore)
	}
	return nil
}

// quoteAll returns statements as one line would have them. Of many, it has only the first and the last few.
func quoteAll(stmts []lang.Statement) string {
	const numAtEachEnd, maxWidth = 3, 70
	var texts []string
	for _, st := range stmts {
		texts = append(texts, phrase.Cut(typedText(st), maxWidth))
	}
	if numLeftOut := len(texts) - 2*numAtEachEnd; numLeftOut > 1 {
		texts = slices.Replace(texts, numAtEachEnd, numAtEachEnd+numLeftOut, phrase.Count(numLeftOut, "more statement"))
	}
	return strings.Join(texts, "; ")
}
