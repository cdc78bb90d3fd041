package grade

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"conclave/engine/operation"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/util/text/phrase"
)

// This file decides whether some event can satisfy all terms of an alternative. It describes what events.go logs, so
// a new column of an event must be added to columnsOf too.

// txnColumns are those that each event of a transaction has.
var txnColumns = []int{colTxn, colSession, colMode, colIsolation, colOutcome}

// columnsOf returns the columns that the events with an op can have, besides at and op.
func columnsOf(op string) []int {
	ofTxn := func(columns ...int) []int { return append(columns, txnColumns...) }
	switch op {
	case "begin":
		return ofTxn(colNode)
	case "commit", "rollback", "abort":
		return ofTxn(colNode, colStatement)
	case "read", "read-own", "write", "overwritten":
		return ofTxn(colNode, colStatement, colKey, colValue)
	case "scan":
		return ofTxn(colNode, colStatement, colValue)
	case "waits":
		return ofTxn(colNode, colStatement, colKey, colBy)
	case "undo", "statement":
		return ofTxn(colStatement, colKey, colValue)
	case "error":
		return ofTxn(colStatement, colKey, colValue, colBy)
	case "crash", "recover", "partition", "heal":
		return []int{colNode, colValue}
	case "unreachable":
		return []int{colNode, colBy}
	case opVoteRefused, opEntryDiscarded:
		return []int{colNode, colBy, colValue}
	}
	if slices.Contains(messageOps, op) {
		return ofTxn(colNode, colKey, colValue, colMessage, colFrom, colTo)
	}
	return ofTxn(colNode, colKey, colValue)
}

// spellTerms returns the terms of an alternative with each constant as the events have it. The error says why no event
// can satisfy them all.
func spellTerms(terms []term) ([]term, error) {
	terms = slices.Clone(terms)
	for i, t := range terms {
		if v := vocabularyOf(t.column); v != nil && !t.isVariable() {
			spelled, isValid := v.spellPattern(t.value)
			if !isValid {
				return terms, v.refuse("event", columnNames[t.column], t.value)
			}
			terms[i].value = spelled
		}
	}
	// How a key or a value is spelled depends on the op, so the other terms must select that.
	isKeyOrValue := func(t term) bool { return t.column == colKey || t.column == colValue }
	ops := possibleOps(slices.DeleteFunc(slices.Clone(terms), isKeyOrValue))
	for i := range terms {
		if err := terms[i].spellFor(ops); err != nil {
			return terms, err
		}
	}
	if !isPossible(terms) {
		return terms, explainConflict(terms)
	}
	return terms, nil
}

// spellFor spells the constant of a key or a value for the events with one of the given ops.
func (t *term) spellFor(ops []string) error {
	ops = slices.DeleteFunc(slices.Clone(ops), func(op string) bool { return !slices.Contains(columnsOf(op), t.column) })
	if t.isVariable() || len(ops) == 0 || (t.column != colKey && t.column != colValue) {
		return nil
	}
	var spellings []string
	for _, op := range ops {
		if spelled, isValid := spellIn(op, t.column, t.value); isValid {
			spellings = append(spellings, spelled)
		}
	}
	switch {
	case slices.Contains(spellings, t.value):
	case len(spellings) > 0:
		t.value = spellings[0]
	case ops[0] == "statement" && t.column == colKey:
		return fmt.Errorf("with op=statement, key names the setting of a SET, and there is no setting %s: "+
			"use op=read or op=write for a key", lang.Quote(t.value))
	case ops[0] == "statement":
		return fmt.Errorf("no statement has the text %s: write one whole statement without its session, "+
			"or its start and *, as in value=\"KILL *\"", lang.Quote(t.value))
	default:
		return vocabularyIn(ops[0], t.column).refuse("event", columnNames[t.column], t.value)
	}
	return nil
}

// spellIn returns the constant of a key or a value as the events with an op have it. The text of a statement stays as it
// is, because its canonical form depends on the names of the nodes.
func spellIn(op string, column int, constant string) (spelled string, isValid bool) {
	if v := vocabularyIn(op, column); v != nil {
		return v.spellPattern(constant)
	}
	isText := op == "statement" && column == colValue
	return constant, !isText || len(keywordsOfText(constant)) > 0
}

// isPossible reports whether some event can satisfy all terms.
func isPossible(terms []term) bool {
	for column := range numColumns {
		if column != colStatement && !hasCommonValue(constantsOf(terms, column)) {
			return false
		}
	}
	return len(possibleOps(terms)) > 0
}

// constantsOf returns the terms that compare a column with a constant.
func constantsOf(terms []term, column int) []term {
	return slices.DeleteFunc(slices.Clone(terms), func(t term) bool { return t.column != column || t.isVariable() })
}

// acceptAll reports whether an event satisfies some terms with constants.
func acceptAll(terms []term, e *event) bool {
	return !slices.ContainsFunc(terms, func(t term) bool { return !t.holds(e, t.value) })
}

// hasCommonValue reports whether some value satisfies all terms, which have constants for one column. If there is
// one, then so is a constant itself, or a prefix that is followed by all constants such as a=1.
func hasCommonValue(terms []term) bool {
	if len(terms) == 0 {
		return true
	}
	suffix := "\x00"
	for _, t := range terms {
		if t.relation == "=" && strings.Contains(t.value, "=") {
			suffix += " " + t.value
		}
	}
	candidates := []string{suffix}
	for _, t := range terms {
		candidates = append(candidates, t.value, strings.TrimSuffix(t.value, "*")+suffix)
	}
	column := terms[0].column
	if column == colMessage {
		candidates = lang.MessageKinds()
		candidates = append(candidates, "")
	}
	return slices.ContainsFunc(candidates, func(cell string) bool {
		var e event
		e.cells[column] = cell
		return acceptAll(terms, &e)
	})
}

// possibleOps returns the ops of the events that have the columns, the statements and the keywords that the terms need.
func possibleOps(terms []term) (ops []string) {
	opTerms := constantsOf(terms, colOp)
	seesMessages := slices.ContainsFunc(terms, term.asksForMessages)
	seesRaftEvents := slices.ContainsFunc(terms, term.namesRaftOp)
	for _, op := range eventOps().values {
		isSeen := slices.Contains(messageOps, op) == seesMessages && isRaftOp(op) == seesRaftEvents
		if !isSeen || !acceptAll(opTerms, &event{cells: cells{colOp: op}}) {
			continue
		}
		if !slices.ContainsFunc(terms, func(t term) bool { return !t.fits(op) }) && hasStatement(op, terms) {
			ops = append(ops, op)
		}
	}
	return ops
}

// needsCell reports whether an empty cell fails the term.
func (t term) needsCell() bool { return t.relation == "=" && t.value != "" && t.value != "*" }

// fits reports whether the events with an op have the term's column, and can have its constant there.
func (t term) fits(op string) bool {
	switch {
	case !t.needsCell() || t.column == colAt || t.column == colOp:
		return true
	case !slices.Contains(columnsOf(op), t.column):
		return false
	case t.isVariable():
		return true
	}
	spelled, isValid := spellIn(op, t.column, t.value)
	return isValid && spelled == t.value
}

// hasStatement reports whether an event with an op can satisfy the terms of the column statement.
func hasStatement(op string, terms []term) bool {
	wanted := constantsOf(terms, colStatement)
	if !slices.ContainsFunc(wanted, term.needsCell) {
		return true
	}
	accepts := func(statement, keyword string) bool {
		return acceptAll(wanted, &event{cells: cells{colStatement: statement}, keyword: keyword})
	}
	if op == "statement" || op == "error" {
		return slices.ContainsFunc(possibleKeywords(op, terms), func(word string) bool { return accepts(word, "") })
	}
	for _, row := range statementRows() {
		if !isOneOperation(row) || !canLog(op, operation.Named(row.Word)) {
			continue
		}
		isPartOf := func(outer *lang.Row) bool { return runsOperations(outer) && accepts(row.Word, outer.Word) }
		if accepts(row.Word, "") || (op != "undo" && slices.ContainsFunc(statementRows(), isPartOf)) {
			return true
		}
	}
	return false
}

var statementRows = sync.OnceValue(lang.Rows)

// isOneOperation reports whether the trace has a statement under its own keyword.
func isOneOperation(row *lang.Row) bool {
	isOperation := operation.Named(row.Word).Word != "" || row.Does.Has(trait.Ends)
	return row.Group == lang.GroupData && isOperation
}

// canLog reports whether an operation can cause an event with an op.
func canLog(op string, d *operation.Descriptor) bool {
	switch op {
	case "read", "read-own":
		return d.Reads
	case "scan":
		return d.Reads && !d.ReadsOneKey()
	case "write", "overwritten", "undo":
		return d.Writes()
	}
	return true
}

// possibleKeywords returns the keywords that the text and the key of an event with op=statement or op=error allow.
func possibleKeywords(op string, terms []term) []string {
	words := slices.Clone(keywords().values)
	for _, t := range terms {
		var allowed []string
		switch {
		case op != "statement" || !t.needsCell():
			continue
		case t.column == colKey:
			allowed = []string{"SET"}
		case t.column == colValue && !t.isVariable():
			allowed = keywordsOfText(t.value)
		default:
			continue
		}
		words = slices.DeleteFunc(words, func(word string) bool { return !slices.Contains(allowed, word) })
	}
	return words
}

// explainConflict returns the error for terms that no event satisfies. It names as few of them as it can.
func explainConflict(terms []term) error {
	for i := len(terms) - 1; i >= 0; i-- {
		// Without its other terms, an alternative may not ask for messages any more.
		rest := slices.Delete(slices.Clone(terms), i, i+1)
		keepsMessages := !terms[i].asksForMessages() || slices.ContainsFunc(rest, term.asksForMessages)
		if len(rest) > 0 && keepsMessages && !isPossible(rest) {
			terms = rest
		}
	}
	var pairs []string
	for _, t := range terms {
		pairs = append(pairs, t.String())
	}
	message := "no event has " + phrase.And(pairs)
	if len(terms) > 1 {
		message += " at once"
	}
	if len(terms) == 2 && terms[0].column == terms[1].column && terms[0].relation == terms[1].relation {
		return fmt.Errorf("%s: for either, write each alternative in full, as in %s", message, strings.Join(pairs, " | "))
	}
	ops := possibleOps(constantsOf(terms, colOp))
	isMissing := func(t term) bool { return t.column > colOp && !slices.Contains(columnsOf(ops[0]), t.column) }
	if len(ops) == 1 && slices.ContainsFunc(terms, isMissing) {
		var names []string
		for _, column := range columnsOf(ops[0]) {
			names = append(names, columnNames[column])
		}
		return fmt.Errorf("%s: op=%s has only the columns %s", message, lang.Quote(ops[0]), phrase.And(names))
	}
	return errors.New(message + ": --events lists the events of a script")
}
