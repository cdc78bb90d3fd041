package warning

import (
	"slices"
	"strings"
	"unicode"

	"conclave/engine/errcode"
)

// This file decides whether a write that has succeeded is the retry or the correction of one that has
// failed. The two halves of a transfer look alike, so what counts is that both write the same key or row.
// A failed statement may not have parsed, so rows are identified by the words of their statements.

// Write is a statement that writes.
type Write struct {
	Text        string
	Keys        []string // of a key-value statement
	Overwrites  bool     // it replaces the values of its keys, unlike INCR
	Verb, Table string   // of a SQL statement; "" if it is not known
	Inserts     bool     // its values, and no WHERE, identify its rows
	IsImport    bool
	// ChangesSchema is set for CREATE, ALTER and DROP.
	ChangesSchema bool
	terms
}

// terms has the parts of a write that are compared. They are computed once, because each write is compared with
// all that are missing.
type terms struct {
	hasKey map[string]bool
	all    wording
	// rows is the part that identifies the rows: the condition, or the first value of an INSERT, which is
	// usually the primary key.
	rows wording
}

// wording is a part of a statement, split into words.
type wording struct {
	words        []string
	literals     []string // the strings and numbers
	literalWords []string // the words of those
}

func wordingOf(text string) (w wording) {
	const maxBytes = 4 << 10
	isName := func(word string) bool { return !unicode.IsDigit(rune(word[0])) }
	// A doubled quote is a part of its string.
	text = strings.ReplaceAll(text[:min(len(text), maxBytes)], "''", " ")
	for i, part := range strings.Split(text, "'") {
		partWords := words(part)
		w.words = append(w.words, partWords...)
		if isString := i%2 == 1; isString {
			w.literals = append(w.literals, part)
		} else {
			partWords = slices.DeleteFunc(partWords, isName)
			w.literals = append(w.literals, partWords...)
		}
		w.literalWords = append(w.literalWords, partWords...)
	}
	return w
}

// analyze sets the terms of a write.
func (w *Write) analyze() {
	w.hasKey = make(map[string]bool, len(w.Keys))
	for _, key := range w.Keys {
		w.hasKey[key] = true
	}
	w.all = wordingOf(w.Text)
	if w.Inserts && w.all.literals != nil {
		key := words(w.all.literals[0])
		w.rows = wording{words: key, literalWords: key}
	} else if _, condition, exists := strings.Cut(strings.ToLower(w.Text), " where "); exists {
		w.rows = wordingOf(condition)
	}
}

// remainderAfter returns what is missing of w once done has succeeded, or nil.
func (w *MissingWrite) remainderAfter(done *Write) *MissingWrite {
	// An INCR builds on the value that the PUT should have stored.
	if isIncrement := done.Keys != nil && !done.Overwrites; isIncrement && w.isMisspeltPut() {
		return w
	}
	if w.Text == done.Text || w.isCorrectedBy(done) {
		return nil
	}
	isWritten := func(key string) bool { return done.hasKey[key] }
	if !slices.ContainsFunc(w.Keys, isWritten) {
		return w
	}
	rest := *w
	rest.Keys = slices.DeleteFunc(slices.Clone(w.Keys), isWritten)
	if len(rest.Keys) == 0 {
		return nil
	}
	return &rest
}

// isMisspeltPut reports whether w is a PUT whose only mistake is in its keyword.
func (w *MissingWrite) isMisspeltPut() bool {
	_, args, _ := strings.Cut(w.Typed, " ")
	return w.Cause == Invalid && w.Text == "PUT "+args
}

func (w *MissingWrite) isCorrectedBy(done *Write) bool {
	hasKnownTarget := w.Keys != nil || w.Table != ""
	hasMisspeltKey := len(w.Keys) == 1 && len(done.Keys) > 0 && IsMisspelling(w.Keys[0], done.Keys[0])
	switch {
	case w.IsRollback:
		return false
	case done.IsImport:
		return slices.Contains(w.all.words, "import")
	case done.Keys == nil:
		return w.Keys == nil && w.writesRowsOf(done) && w.hasTargetOf(done)
	case w.Cause == Invalid && (!hasKnownTarget || len(w.Keys) == 1):
		return hasMisspeltKey || namesKeyOf(w.typedWords, done)
	}
	return w.Cause == Rejected && hasMisspeltKey
}

// namesKeyOf reports whether the words of an invalid statement have the key that done writes, or are
// those of done apart from a missing argument or space.
func namesKeyOf(failed []string, done *Write) bool {
	isSameText := strings.Join(failed, "") == strings.Join(done.all.words, "")
	lacksArgument := len(failed) < len(done.all.words) && containsAll(done.all.words, failed)
	isNamed := func(key string) bool { return containsAll(failed, words(key)) }
	return isSameText || lacksArgument || slices.ContainsFunc(done.Keys, isNamed)
}

// hasTargetOf reports whether w is about the table of the SQL statement done. After a syntax error, the verb must
// be the same too. A change of the schema does not make up for missing rows, nor the reverse.
func (w *MissingWrite) hasTargetOf(done *Write) bool {
	switch {
	case w.Cause == Invalid && w.Verb != "" && w.Verb != done.Verb:
		return false
	case w.Cause != Invalid && w.ChangesSchema != done.ChangesSchema:
		return false
	case w.Table == done.Table || w.Code == errcode.NoSuchTable:
		return true
	case w.Table != "":
		return false
	}
	// The statement has not parsed, so its table is any word before its first clause.
	for _, word := range w.all.words {
		if strings.EqualFold(word, done.Table) {
			return true
		}
		if word == "set" || word == "where" || word == "values" {
			break
		}
	}
	return false
}

// writesRowsOf reports whether w is about the rows of the SQL statement done.
func (w *MissingWrite) writesRowsOf(done *Write) bool {
	if w.Inserts && done.Inserts {
		return insertsSameRow(&w.all, &done.all, w.Code == errcode.Unique)
	}
	// The mistake may be in the word WHERE.
	if lacksClause := !w.Inserts && len(w.rows.words) == 0; lacksClause && w.Cause == Invalid {
		return containsAll(done.all.words, w.all.literalWords)
	}
	// A literal is looked for among all words, because the mistake may be that it lacks its quotes.
	return containsAll(w.rows.words, done.rows.literalWords) && containsAll(done.rows.words, w.rows.literalWords)
}

// insertsSameRow reports whether two INSERTs differ in at most one value, which may have caused the error.
// The first value, which is usually the key, may differ only if it was a duplicate.
func insertsSameRow(failed, done *wording, wasDuplicate bool) bool {
	values := failed.literals
	if len(values) <= len(done.literals) && containsAll(failed.words, done.literalWords) {
		return true
	}
	hasSameKey := len(values) > 0 && len(done.literals) > 0 && values[0] == done.literals[0]
	if mayHaveNewKey := wasDuplicate && len(values) > 1; !hasSameKey && !mayHaveNewKey {
		return false
	}
	changed := slices.IndexFunc(values, func(value string) bool { return !slices.Contains(done.literals, value) })
	return containsAll(done.literals, values[changed+1:])
}

// words returns the runs of letters, digits and underscores in text, in lower case.
func words(text string) []string {
	return strings.FieldsFunc(strings.ToLower(text), func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '_'
	})
}

func containsAll(list, wanted []string) bool {
	return !slices.ContainsFunc(wanted, func(word string) bool { return !slices.Contains(list, word) })
}
