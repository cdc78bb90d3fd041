package repl

import (
	"strings"
	"unicode"

	"conclave/repl/lang"
	"conclave/sql/schema"
)

// collectSQL gathers candidates if the cursor is past the first word of an SQL statement, and
// reports whether it is.
func (c *completion) collectSQL(before string) bool {
	head := strings.TrimRightFunc(before, func(r rune) bool {
		return r == '_' || unicode.IsLetter(r) || unicode.IsDigit(r)
	})
	typed := before[len(head):]
	// OpenSQL returns the unfinished SQL statement at the end of a line, or "". The x stands in for
	// the word being typed, because DELETE FROM counts as SQL only if a name follows.
	statement := strings.TrimSuffix(lang.OpenSQL(head+"x"), "x")
	if statement == "" {
		return false
	}
	// addKeywords needs only the first letter, to match the case in which the user types.
	c.words, c.typed = []string{statement[:1]}, typed
	keywords, names := schema.Complete(statement, c.Tables())
	c.addNames(names...)
	c.addKeywords(keywords...)
	return true
}
