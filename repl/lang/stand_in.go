package lang

import (
	"strings"

	"conclave/engine/errcode"
	"conclave/repl/lang/trait"
	"conclave/sql/parse"
)

// A later version may accept a statement that was refused when a run was saved. In every format, the Migrator
// therefore replaces such a statement with a stand-in, which fails with the same effects.

// RefusalComment ends the line of a saved refusal with the code TYPE, which has other meanings too.
const RefusalComment = "# not supported"

// refusalCode returns the error code that a line expects if that means "unknown or unsupported", or else "".
func refusalCode(expected Expectation, line string) string {
	code, _ := expected.(ExpectError)
	switch code {
	case errcode.Syntax, errcode.Unsupported, errcode.NoSuchPoint:
		return string(code)
	case errcode.Type:
		if strings.HasSuffix(strings.TrimSpace(line), RefusalComment) {
			return string(code)
		}
	}
	return ""
}

// needsStandIn reports whether SAVE can have recorded a refusal of st with the given code, and st could change the
// rest of the run if it were accepted. A COMMIT keeps its place, because it ends its transaction even if it fails.
func needsStandIn(st Stmt, code string) bool {
	switch st := st.(type) {
	case Invalid:
		return true
	case Back:
		return false
	case Import: // SAVE writes an IMPORT that has failed with DATA
		return st.HasData && st.Refusal == ""
	case Kill, KillLeader, Break:
		return code == errcode.NoSuchPoint || code == errcode.Unsupported
	case After:
		return code == errcode.Syntax || code == errcode.Unsupported
	}
	if TreeOf(st) != nil {
		return code != errcode.NoSuchPoint
	}
	const others = trait.Inspects | trait.Unsaved | trait.ReplacesCluster | trait.Ends
	return code == errcode.Unsupported && !RowOf(st).Does.Has(others)
}

// StandIn takes the place of a statement that has failed, and that a script cannot repeat. It fails with SYNTAX
// before it reaches the store. In the postgres dialect, that aborts an open transaction.
const StandIn = "EXPLAIN EXECUTE omitted"

// autocommitStandIn is like StandIn, but outside a transaction it uses a transaction ID, as a refused query has.
// Later statements name transactions by their IDs.
const autocommitStandIn = "SELECT omitted()"

// IsStandIn reports whether a statement of a saved run, in its canonical form, takes the place of one that has failed.
func IsStandIn(canonical string) bool { return canonical == StandIn || canonical == autocommitStandIn }

// skippedCaption begins the SAY that shows a refused statement.
const skippedCaption = "Refused when this run was saved, and not run: "

// SkippedBy returns the refused statement that st shows in its place, or "" if st is any other statement.
func SkippedBy(st Stmt) string {
	say, _ := st.(Say)
	if skipped, found := strings.CutPrefix(say.Text, skippedCaption); found {
		return skipped
	}
	return ""
}

// standInFor returns the statement that fails with the effects of a refusal of st, or "" if that has none.
func standInFor(st Stmt) string {
	if bad, isInvalid := st.(Invalid); isInvalid && bad.Err.InSQL {
		return autocommitStandIn
	}
	if file, isImport := st.(Import); isImport && file.Table != "" { // it has failed in its transaction
		return autocommitStandIn
	}
	tree := TreeOf(st)
	switch {
	case tree == nil && !RowOf(st).Does.Has(trait.Transactional):
		return ""
	case tree == nil || tree.Explain:
		return StandIn
	case parse.IsUtility(tree.Kind) && tree.Kind != parse.Declare:
		return StandIn
	}
	return autocommitStandIn
}

// standInLine returns what replaces the line of the refused statement st. Its SAY shows the statement to the user.
func standInLine(st Statement, line string) string {
	if IsStandIn(st.Canonical()) {
		return line
	}
	replacement := "SAY " + skippedCaption + withoutExpectation(line)
	if standIn := standInFor(st.Node); standIn != "" {
		replacement = standIn + " => ERROR SYNTAX; " + replacement
	}
	if st.Session != "" {
		return st.Session + ": " + replacement
	}
	return replacement
}
