package importer

import (
	"strings"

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

// DoubtfulHeader returns the line that names the columns of a new table, and reports whether that line looks
// like data.
func (f *File) DoubtfulHeader() (header Line, looksLikeData bool) {
	body, _ := f.withoutFootnotes(f.Lines[f.Titles+1:])
	_, hasNumber := ClassifyFirstLine(f.Lines[f.Titles:][:1+len(body)])
	return f.Lines[f.Titles], hasNumber && f.Header == ""
}
