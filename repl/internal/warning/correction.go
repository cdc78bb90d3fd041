package warning

import (
	"slices"
	"strings"
	"unicode"

	"conclave/internal/engineapi/errcode"
	"conclave/internal/text/lazy"
)

// This file decides whether a write that has succeeded is the retry or the correction of one that has
// failed. The two halves of a transfer look alike, so what counts is that both write the same key or row.
// A failed statement may not have parsed, so rows are identified by the words of their statements.

// Write is a statement that writes.
type Write struct {
	Text       string
	Keys       []string // of a key-value statement
	Overwrites bool     // it replaces the values of its keys, unlike INCR
	Table      string   // of a SQL statement
	Inserts    bool     // its values, and no WHERE, identify its rows
	IsImport   bool
}

// remainderAfter returns what is missing of w once done has succeeded, or nil.
func (w *MissingWrite) remainderAfter(done *Write) *MissingWrite {
	// An INCR builds on the value that the PUT should have stored.
	if isIncrement := done.Keys != nil && !done.Overwrites; isIncrement && w.isMisspeltPut() {
		rest := *w
		rest.Retry = "" // it would overwrite the increment
		return &rest
	}
	if w.Text == done.Text || w.isCorrectedBy(done) {
		return nil
	}
	isWritten := setOf(done.Keys)
	keys := slices.DeleteFunc(slices.Clone(w.Keys), func(key string) bool { return isWritten[key] })
	switch len(keys) {
	case len(w.Keys):
		return w
	case 0:
		return nil
	}
	rest := *w
	rest.Keys = keys
	rest.Retry = "" // it would overwrite what done has written
	return &rest
}

// isMisspeltPut reports whether w is a PUT whose only mistake is in its keyword.
func (w *MissingWrite) isMisspeltPut() bool {
	_, args, _ := strings.Cut(w.Typed, " ")
	return w.Cause == Invalid && w.Text == "PUT "+args
}

func (w *MissingWrite) isCorrectedBy(done *Write) bool {
	hasKnownTarget := w.Keys != nil || w.Table != ""
	failed := words(w.Typed)
	hasMisspeltKey := len(w.Keys) == 1 && len(done.Keys) > 0 && IsMisspelling(w.Keys[0], done.Keys[0])
	switch {
	case w.IsRollback:
		return false
	case done.IsImport:
		return slices.Contains(words(w.Text), "import")
	case done.Keys == nil:
		return w.Keys == nil && w.writesRowsOf(done)
	case w.Cause == Invalid && (!hasKnownTarget || len(w.Keys) == 1):
		return hasMisspeltKey || namesKeyOf(failed, done)
	}
	return w.Cause == Rejected && hasMisspeltKey
}

// namesKeyOf reports whether the words of an invalid statement have the key that done writes, or are
// those of done apart from a missing argument or space.
func namesKeyOf(failed []string, done *Write) bool {
	doneWords := words(done.Text)
	isSameText := strings.Join(failed, "") == strings.Join(doneWords, "")
	lacksArgument := len(failed) < len(doneWords) && countAbsent(failed, doneWords) == 0
	isNamed := func(key string) bool { return countAbsent(words(key), failed) == 0 }
	return isSameText || lacksArgument || slices.ContainsFunc(done.Keys, isNamed)
}

// writesRowsOf reports whether w is about the table and the rows of the SQL statement done.
func (w *MissingWrite) writesRowsOf(done *Write) bool {
	mayBeMistyped := w.Cause == Rejected || w.Cause == Invalid
	table := strings.ToLower(done.Table)
	isTable := func(word string) bool {
		return word == table || (mayBeMistyped && IsMisspelling(word, table))
	}
	candidates := []string{strings.ToLower(w.Table)}
	if w.Table == "" {
		candidates = words(w.Text)
	}
	if w.Code != errcode.NoSuchTable && w.Table != done.Table && !slices.ContainsFunc(candidates, isTable) {
		return false
	}
	if w.Inserts && done.Inserts {
		return insertsSameRow(w.Text, done.Text, w.Code == errcode.Unique)
	}
	failedRows, hasClause := rowClause(&w.Write)
	doneRows, _ := rowClause(done)
	if !hasClause && w.Cause == Invalid { // the mistake may be in the word WHERE
		return countAbsent(literalWords(w.Text), words(done.Text)) == 0
	}
	// A literal is looked for among all words, because the mistake may be that it lacks its quotes.
	return countAbsent(literalWords(doneRows), words(failedRows)) == 0 &&
		countAbsent(literalWords(failedRows), words(doneRows)) == 0
}

// insertsSameRow reports whether two INSERTs differ in at most one value, which may have caused the error.
// The first value, which is usually the key, may differ only if it was a duplicate.
func insertsSameRow(failed, done string, wasDuplicate bool) bool {
	values, doneValues := literal().FindAllString(failed, -1), literal().FindAllString(done, -1)
	if countAbsent(literalWords(done), words(failed)) == 0 && len(values) <= len(doneValues) {
		return true
	}
	numChanged := countAbsent(values, doneValues)
	hasSameKey := len(values) > 0 && len(doneValues) > 0 && values[0] == doneValues[0]
	if hasSameKey {
		return numChanged <= 1
	}
	return wasDuplicate && len(values) > 1 && numChanged <= 1
}

// rowClause returns the part of a SQL statement that identifies its rows: the condition, or the first
// value of an INSERT, which is usually the primary key.
func rowClause(w *Write) (clause string, exists bool) {
	if w.Inserts {
		return literal().FindString(w.Text), true
	}
	_, clause, exists = strings.Cut(strings.ToLower(w.Text), " where ")
	return clause, exists
}

var literal = lazy.Regexp(`'(?:[^']|'')*'|\b[0-9]+\b`)

// literalWords returns the words of the strings and numbers in SQL text.
func literalWords(text string) []string {
	return words(strings.Join(literal().FindAllString(text, -1), " "))
}

// words returns the first runs of letters, digits and underscores in text, in lower case.
func words(text string) []string {
	const maxBytes = 4 << 10
	return strings.FieldsFunc(strings.ToLower(text[:min(len(text), maxBytes)]), func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '_'
	})
}

// countAbsent returns how many of wanted are not in list.
func countAbsent(wanted, list []string) (n int) {
	isListed := setOf(list)
	for _, word := range wanted {
		if !isListed[word] {
			n++
		}
	}
	return n
}

func setOf(list []string) map[string]bool {
	set := make(map[string]bool, len(list))
	for _, s := range list {
		set[s] = true
	}
	return set
}
