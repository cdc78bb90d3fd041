package scene

import (
	"iter"
	"slices"
	"strings"

	"conclave/util/text/phrase"
)

// An SQL row is stored as its columns, of which some are quoted: name="Ann Lee" salary=9. An
// ellipsis stands for omitted columns. After a column it follows a space, because "salary=9…" would
// read as a number that is cut.

const ellipsis = "…"

// IsRow reports whether a value looks like an SQL row, or like a part of one.
func IsRow(value string) bool {
	if !strings.Contains(value, "=") {
		return false
	}
	for column := range columns(value) {
		if column != ellipsis && indexUnquoted(column, '=') <= 0 {
			return false
		}
	}
	return true
}

// ChangedColumns returns an SQL row with an ellipsis for the columns that another version has too:
// "…salary=9". It returns the whole value if that is no row, or if no column differs.
func ChangedColumns(value, other string) string {
	if !IsRow(value) {
		return value
	}
	otherColumns := slices.Collect(columns(other))
	var changed []string
	gap := ""
	for column := range columns(value) {
		if column == ellipsis || slices.Contains(otherColumns, column) {
			gap = ellipsis
			continue
		}
		changed = append(changed, gap+column)
		gap = ""
	}
	if changed == nil {
		return value
	}
	return strings.TrimSpace(strings.Join(changed, " ") + " " + gap)
}

// FirstColumns shortens an SQL row to the whole columns that fit in w cells. Only if the first
// column does not fit is that cut.
func FirstColumns(row string, w int) string {
	if phrase.Head(row, w) == row {
		return row
	}
	const suffix = " " + ellipsis
	kept := ""
	for column := range columns(row) {
		if phrase.Width(kept+column+suffix) > w {
			break
		}
		kept += column + " "
	}
	if kept != "" {
		return kept + ellipsis
	}
	// The cut column needs an ellipsis, and may need a closing quote.
	head := phrase.Head(FirstColumn(row), w-phrase.Width(ellipsis+`"`))
	switch {
	case head == FirstColumn(row):
		return head + suffix
	case EndsInQuotes(head):
		return head + ellipsis + `"`
	}
	return head + ellipsis
}

// FirstColumn returns the first column of an SQL row.
func FirstColumn(row string) string {
	if end := indexUnquoted(row, ' '); end >= 0 {
		return row[:end]
	}
	return row
}

// EndsInQuotes reports whether a text has opened a quoted string, and has not closed it.
func EndsInQuotes(text string) bool {
	// No escaped text has a newline.
	return indexUnquoted(text+" \n", '\n') < 0
}

// columns yields the columns of a row.
func columns(row string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for rest := row; rest != ""; {
			column := FirstColumn(rest)
			if !yield(column) {
				return
			}
			rest = strings.TrimPrefix(rest[len(column):], " ")
		}
	}
}

// indexUnquoted returns the index of the first c that is outside of quotes, or -1. Single quotes
// count only around the value of a column.
func indexUnquoted(text string, c byte) int {
	isQuoted := false
	for i := 0; i < len(text); i++ {
		switch {
		case isQuoted && text[i] == '\\':
			i++
		case !isQuoted && strings.HasPrefix(text[i:], "='") && c != '=':
			i += len("='") + strings.IndexByte(text[i+len("='"):], '\'')
		case text[i] == '"':
			isQuoted = !isQuoted
		case !isQuoted && text[i] == c:
			return i
		}
	}
	return -1
}
