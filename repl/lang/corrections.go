package lang

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/engine/protocol/nodename"
	"conclave/repl/lang/trait"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
	"conclave/util/text/synonym"
)

// This file guesses the statement that was meant by one that does not parse. A guess is offered only
// if it parses.

// correct improves err, the error of the statement toks, if it can tell what was meant.
func correct(toks []token, names nodename.Table, err *Error) {
	if !correctTxnID(toks, err) {
		correctSynonym(toks, names, err)
		correctClusterOption(toks, err)
		correctConditionalPut(toks, err)
		correctSessionArgument(toks, err)
		correctSagaStep(toks, err)
		correctDropOfCommit(toks, names, err)
	}
}

// tryParse returns the statement of toks, which ends with a terminator, or nil if it has an error.
func tryParse(toks []token) Stmt { return tryParseFor(toks, "") }

// tryParseFor is tryParse for a cluster whose nodes have the given names.
func tryParseFor(toks []token, names nodename.Table) Stmt {
	c := &cursor{toks: slices.Clone(toks), names: names}
	st := c.statement()
	c.end()
	if c.err != nil {
		return nil
	}
	return st
}

// misspeltKeyword returns the keyword that the first of toks may have been meant as, or "". A keyword
// that needs several edits must also fit the rest of the statement: GETSET a 2 is no RESET.
func misspeltKeyword(toks []token) string {
	first := toks[0]
	near := Nearest(first.text, Keywords())
	if near == "" || phrase.IsOneEditFrom(first.text, near) {
		return near
	}
	if tryParse(append(wordsAt(first.pos, near), toks[1:]...)) == nil {
		return ""
	}
	return near
}

// spellOut returns st for a message, or "" if it is too long.
func spellOut(st Stmt) string { return spellOutFor(st, "") }

// spellOutFor is spellOut for a cluster whose nodes have the given names.
func spellOutFor(st Stmt, names nodename.Table) string {
	const longest = 60
	if text := kvtext.EscapeUnsafe(CanonicalFor(st, names)); len(text) <= longest {
		return text
	}
	return ""
}

// correctSynonym handles a statement of another system: START n1 is RECOVER n1, and SHOW LOG n1 is WAL n1.
func correctSynonym(toks []token, names nodename.Table, err *Error) {
	isShown := fold(toks[0].text, "SHOW") && err.Pos == toks[1].pos
	if isShown {
		toks = toks[1:]
	}
	first := toks[0]
	// The statement LOGS stages a Raft exercise, and shows nothing.
	if isShown && fold(first.text, "LOGS") {
		first.text = first.text[:len("LOG")]
	}
	if first.kind != kWord || byWord[upper(first.text)] != nil {
		return
	}
	if fold(first.text, "UNDO") && isWriteKeyword(toks[1]) {
		err.Message = "a compensation is a part of its step, without a semicolon: DO PUT k v UNDO DELETE k"
		return
	}
	for _, name := range synonym.Names(synonym.Statement, first.text) {
		st := tryParseFor(append(wordsAt(first.pos, name), toks[1:]...), names)
		if st != nil && spellOutFor(st, names) != "" {
			err.Meant = spellOutFor(st, names)
			err.Message = "unknown word " + clip(toks[0].text) + ": use " + err.Meant
			return
		}
	}
}

// correctClusterOption handles an option of CLUSTER that is given to SET, as in SET replicas 3.
func correctClusterOption(toks []token, err *Error) {
	if !fold(toks[0].text, "SET") || !foldIn(toks[1].text, RowOf(Cluster{}).Options()) {
		return
	}
	if _, isSetting := settingNamed(toks[1].text); isSetting {
		return
	}
	advice := "HELP CLUSTER shows how to start a new cluster with it"
	st := tryParse(append(wordsAt(toks[0].pos, "CLUSTER"), stripAssignment(toks)[1:]...))
	cluster, isCluster := st.(Cluster)
	// A word such as "many" was not meant as the name of the only node.
	if isCluster && cluster.Names.Len() != 1 && CheckLimits(st) == "" && spellOut(st) != "" {
		err.Meant = spellOut(st)
		advice = spellOut(st) + " starts a new, empty cluster"
	}
	err.Message = clip(toks[1].text) + " is not a setting: " + advice
}

// correctConditionalPut handles a PUT with a condition, as in PUT bob 5 IF 10.
func correctConditionalPut(toks []token, err *Error) {
	const conditionAt = 3
	if len(toks) <= conditionAt || !fold(toks[0].text, "PUT") {
		return
	}
	if !foldIn(toks[conditionAt].text, []string{"IF", "IFEQ", "NX"}) {
		return
	}
	var words []string
	for _, t := range toks[conditionAt : len(toks)-1] {
		words = append(words, t.text)
	}
	requiresAbsence := foldIn(strings.Join(words, " "), []string{"NX", "IF NOT EXISTS", "IF ABSENT"})
	requiresValue := len(words) == 2 && !fold(words[1], "EXISTS") && !strings.ContainsAny(words[1], "<=>")
	var expected []token
	if requiresAbsence {
		expected = wordsAt(err.Pos, "NIL")
	} else if requiresValue {
		expected = toks[conditionAt+1 : conditionAt+2]
	}
	key, value, end := toks[1:2], toks[2:3], toks[len(toks)-1:]
	st := tryParse(slices.Concat(wordsAt(err.Pos, "CPUT"), key, expected, value, end))
	err.Meant = Canonical(st)
	err.Message = "for a conditional write, use " + cmp.Or(spellOut(st), RowOf(CPut{}).Form)
}

// correctSessionArgument handles a session in the place of a transaction, as in STATUS alice.
func correctSessionArgument(toks []token, err *Error) {
	if !foldIn(toks[0].text, []string{"STATUS", "DIAGRAM"}) || err.Pos != toks[1].pos {
		return
	}
	name := toks[1].text
	if toks[1].kind != kWord || !ValidName(name) || isPrintedName(name) {
		return
	}
	if st := tryParse(slices.Concat(toks[:1], toks[2:])); st != nil && spellOut(st) != "" {
		err.Message = "expected a transaction such as T1. If " + name + " is a session, write " + name + ": " + spellOut(st)
	}
}

// correctSagaStep handles a step of a saga that is given to STEP, as in STEP INCR a 1.
func correctSagaStep(toks []token, err *Error) {
	at := slices.IndexFunc(toks, isWriteKeyword)
	if !fold(toks[0].text, "STEP") || at < 0 {
		return
	}
	meant := RowOf(Do{}).Form
	if st := tryParse(append(wordsAt(toks[0].pos, "DO"), toks[at:]...)); st != nil {
		err.Meant = Canonical(st)
		meant = cmp.Or(spellOut(st), meant)
	}
	err.Message = "STEP runs the cluster's next event. For a step of a saga, write " + meant
}

// correctDropOfCommit handles a DROP that selects the COMMIT message by its kind, as in DROP COMMIT TO n3.
func correctDropOfCommit(toks []token, names nodename.Table, err *Error) {
	isCommit := func(t token) bool { return t.kind == kWord && foldIn(t.text, []string{"COMMIT", "DECISION"}) }
	if fold(toks[0].text, "DROP") && slices.ContainsFunc(toks, isCommit) {
		err.Message = fmt.Sprintf("DROP takes nodes (see HELP DROP). To lose the COMMIT from a coordinator %s to a "+
			"participant %s, commit with BREAK decision.logged; COMMIT; DROP %[1]s %[2]s; BREAK CLEAR; RUN",
			names.Name(1), names.Name(3))
	}
}

// withoutTxnID parses a statement whose first argument is the ID of its transaction, as in PUT T1 k v. It
// returns the statement and its tokens without the ID, or else nil.
func withoutTxnID(toks []token) (Stmt, TxnID, []token) {
	id, isID := parseID('T', toks[1].text)
	if toks[1].kind != kWord || !isID || id == 0 {
		return nil, 0, nil
	}
	rest := slices.Concat(toks[:1], toks[2:])
	st := tryParse(rest)
	switch st.(type) {
	case Lock, Commit, Rollback:
	default:
		if row := RowOf(st); !row.writesKeys() && !row.operation().ReadsOneKey() {
			return nil, 0, nil
		}
	}
	return st, TxnID(id), rest
}

// correctTxnID handles a statement that is given the ID of its transaction, as in many APIs: before
// the keyword, after it, or last. It reports whether toks is one.
func correctTxnID(toks []token, err *Error) bool {
	last := len(toks) - 2 // the token before the terminator
	if last < 1 {
		return false
	}
	// As in T1 GET a, GET T1 a, GET TXN T1 a and GET a T1.
	positions := []int{0, 1, min(2, last), last}
	for _, at := range positions {
		id, isID := parseID('T', toks[at].text)
		if toks[at].kind != kWord || !isID {
			continue
		}
		from := at // the first token of the ID, or of the word that introduces it
		if at > 1 && foldIn(toks[at-1].text, []string{"TXN", "TX", "TRANSACTION", "IN"}) {
			from--
		}
		rest := slices.Concat(toks[:from], toks[at+1:])
		if fold(rest[0].text, "START") {
			rest[0].text = "BEGIN"
		}
		isLeading := from <= 1 // it precedes the arguments
		if explainTxnID(tryParse(rest), TxnID(id), isLeading, err) {
			return true
		}
	}
	return false
}

// explainTxnID words err for a statement that is st without the ID id, and reports whether st is a
// statement of a transaction. An ID that is not isLeading may be part of an unquoted value, so its
// message is kept unless the session knows the transaction.
func explainTxnID(st Stmt, id TxnID, isLeading bool, err *Error) bool {
	if st == nil {
		return false
	}
	text := spellOut(st)
	does := RowOf(st).Does
	_, isRollback := st.(Rollback)
	switch {
	case text == "":
		return false
	case does.Has(trait.Begins):
		err.Meant = text
		err.Txn = id
		err.IsTxnUncertain = true
		prefix := id.String() + ":"
		err.Message = "a transaction gets its ID when it begins: write " + text + ". To name its " +
			"session, write " + prefix + " " + text + ", and " + prefix + " before each of its statements"
		return true
	case !does.Has(trait.Transactional|trait.Ends) && !isRollback:
		return false
	}
	err.Meant = text
	err.Txn = id
	err.IsTxnUncertain = !isLeading
	if isLeading {
		err.Message = "a statement takes no transaction ID: write " + text + ", in the transaction's session"
	}
	return true
}
