package importer

import (
	"slices"
	"strings"

	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/util/text/lazy"
)

// Patterns for header detection: numbers, years (which can be column names), and placeholders for a
// missing number.
var (
	numberPattern  = lazy.Regexp(`^[^\pL]*\p{Nd}[^\pL]*(?:[eE][-+]?\d+)?$`)
	yearPattern    = lazy.Regexp(`^(?:19|20)\d\d$`)
	missingPattern = lazy.Regexp(`(?i)\p{Nd}|^(?:n/?a|nan|nil|null|none|[-+]?inf(?:inity)?|#.*|\PL*)$`)
)

// IsDigits is for the usual number, which need not be matched with a pattern.
func IsDigits(cell string) bool { return cell != "" && strings.Trim(cell, "0123456789") == "" }

// LooksNumeric reports whether a cell is a number in any format, such as $500.00, or a date in digits.
func LooksNumeric(cell string) bool { return IsDigits(cell) || numberPattern().MatchString(cell) }

// ClassifyFirstLine reports what the first of lines has above the columns that have no text. A word suggests
// that the line is a header, and a number that it is data.
func ClassifyFirstLine(lines []Line) (hasWord, hasNumber bool) {
	first := lines[0]
	body := lines[min(1, len(lines)-1):] // a single line is compared with itself
	for c, top := range first.Cells {
		hasNumbers, hasText := classifyColumn(body, c)
		if hasText {
			continue
		}
		if hasNumbers && !missingPattern().MatchString(top) {
			hasWord = true
		}
		mayBeName := len(first.Cells) > 2 && yearPattern().MatchString(top)
		if LooksNumeric(top) && !mayBeName {
			hasNumber = true
		}
	}
	return hasWord, hasNumber
}

// classifyColumn reports whether column c has text, or else numbers. A placeholder is neither.
func classifyColumn(lines []Line, c int) (hasNumbers, hasText bool) {
	for _, line := range lines {
		switch {
		case c >= len(line.Cells):
		case LooksNumeric(line.Cells[c]):
			hasNumbers = true
		case !missingPattern().MatchString(line.Cells[c]):
			return false, true
		}
	}
	return hasNumbers, false
}

// checkHeader returns an error unless Lines[Titles] can name the columns of a new table, and the lines
// above it are surely titles. body has the rows below it.
func (f *File) checkHeader(table string, body []Line) *sqlerr.Error {
	head := f.Lines[f.Titles]
	lines := f.Lines[f.Titles:][:1+len(body)]
	hasWord, hasNumber := ClassifyFirstLine(lines)
	looksLikeData := slices.ContainsFunc(head.Cells, isNumber) || (hasNumber && !f.IsLegacy)
	if f.Header == "off" || (f.Header == "" && looksLikeData) {
		return f.errorAt(sqlerr.New(sqlerr.UndefinedTable,
			"there is no table %s, and no header to create it from", schema.FormatName(table)).
			Advise("CREATE TABLE first; if this line is the header, use HEADER ON."), head.Number, -1)
	}
	isWide := slices.ContainsFunc(lines, func(line Line) bool { return len(line.Cells) > 2 })
	if f.Header == "on" || f.IsLegacy || isWide || hasWord {
		return nil
	}
	for _, line := range f.Lines[f.titlesAboveEmptyRow():f.Titles] {
		if line.HasSeparator {
			return f.errorAt(sqlerr.New(sqlerr.UndefinedTable,
				"there is no table %s, and this line may be a title or a row", schema.FormatName(table)).
				Advise("If it is a title, and line %d is the header, use HEADER ON. If it is a row, "+
					"CREATE TABLE first, and use HEADER OFF.", head.Number), line.Number, -1)
		}
	}
	return nil
}
