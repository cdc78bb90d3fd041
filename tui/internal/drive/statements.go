package drive

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/session"
)

func isA[T lang.Stmt](st lang.Stmt) bool {
	_, is := st.(T)
	return is
}

// hasTrait and categoryOf look st up in the table of the kinds of statement. The trait
// Transactional marks what runs within a transaction, such as GET and PUT, but not BEGIN or COMMIT.
func hasTrait(st lang.Stmt, trait lang.Traits) bool { return lang.RowOf(st).Does.Has(trait) }
func categoryOf(st lang.Stmt) lang.Group            { return lang.RowOf(st).Group }

// isNarration reports whether st only presents or checks the run.
func isNarration(st lang.Stmt) bool {
	return isA[lang.Say](st) || isA[lang.Pause](st) || isA[lang.Ask](st) || isA[lang.Expect](st)
}

// isPause reports whether the script stops at st until the user presses a key.
func isPause(st lang.Statement) bool { return isA[lang.Pause](st.Node) || isAsk(st) }

func isAsk(st lang.Statement) bool { return isA[lang.Ask](st.Node) }

func isInspection(st lang.Stmt) bool { return hasTrait(st, lang.Inspects) }

func isRead(st lang.Stmt) bool {
	return hasTrait(st, lang.Transactional) && !hasTrait(st, lang.Alters)
}

func isRebalanceOrRemoveNode(st lang.Stmt) bool {
	return isA[lang.RemoveNode](st) || isA[lang.Rebalance](st)
}

func replacesCluster(st lang.Stmt) bool { return hasTrait(st, lang.Renews) }

// minMaxKeys returns the smallest and the largest key that statements name. It returns "" if they
// name none, or if a statement may concern keys that it does not name, as SCAN and a change of the
// nodes may.
func minMaxKeys(stmts []lang.Statement) (first, last string) {
	var keys []string
	for _, st := range stmts {
		ops, mayAccessAny := session.AccessOf(st.Node)
		if mayAccessAny || slices.ContainsFunc(ops, func(op engine.Op) bool { return op.Kind == engine.OpScan }) {
			return "", ""
		}
		for _, op := range ops {
			keys = append(keys, op.Key)
		}
		// These statements name a range by one of its keys.
		switch st := st.Node.(type) {
		case lang.Lead:
			keys = append(keys, st.Key)
		case lang.Move:
			keys = append(keys, st.Key)
		case lang.KillLeader:
			keys = append(keys, st.Key)
		}
	}
	if keys == nil {
		return "", ""
	}
	return slices.Min(keys), slices.Max(keys)
}

// statementText formats a statement, with its session if it names one: "alice: COMMIT".
func statementText(st lang.Statement) string {
	return sanitizeSentence(strings.TrimPrefix(st.Session+": "+st.Canonical(), ": "), maxTextLen)
}
