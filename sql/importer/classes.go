package importer

import (
	"strings"

	"conclave/sql/types"
	"conclave/util/text/lazy"
)

// class is a set of the types that can be told from the text of a cell. It is empty for other text.
type class uint8

const (
	classNumber class = 1 << iota // in any format, and also a time in digits
	classAmount                   // with the name of a currency
	classTime                     // a date, or a time with letters
	classUUID
	classAddress // of e-mail, of a web page or of a host
	classBoolean
	classLetter // t, f, y or n, which may be a boolean or any other abbreviation
)

var (
	numberPattern = lazy.Regexp(`^[^\pL]*\p{Nd}[^\pL]*(?:[eE][-+]?\d+)?$`)
	// datePattern matches the start of a date in digits, which may lack its day.
	datePattern = lazy.Regexp(`^(?:\d{1,4}[-/.]\d\d?[-/.]\d{1,4}|\d{4}[-/]\d\d?|\d\d?/\d{4})(?: |$)`)
	yearPattern = lazy.Regexp(`^(?:19|20)\d\d$`)
	// currencyPattern matches the name of a currency at either end of a cell.
	currencyPattern = lazy.Regexp(`^(?:[A-Z]{3}\p{Zs}|[A-Z]{1,2}\$|kr\.?|Fr\.|Rs\.?)|(?:[A-Z]{3}|kr\.?|zł|Kč|Ft|円|元)$`)
	addressPattern  = lazy.Regexp(`^(?:[^\s@]+@[^\s@]+|(?:https?://|www\.)\S+)$`)
	// missingPattern matches a placeholder for a missing value, and any other cell with a digit.
	missingPattern = lazy.Regexp(`(?i)\p{Nd}|^(?:n/?a|nan|nil|null|none|\\N|[-+]?inf(?:inity)?|#.*|\PL*)$`)
)

// IsDigits is for the usual number, which need not be matched with a pattern.
func IsDigits(cell string) bool { return cell != "" && strings.Trim(cell, "0123456789") == "" }

// LooksNumeric reports whether a cell is a number in any format, such as $500.00, or a date in digits.
func LooksNumeric(cell string) bool { return IsDigits(cell) || numberPattern().MatchString(cell) }

func classOf(cell string) class {
	parsesAs := func(kind types.Kind) bool {
		_, err := types.Parse(cell, types.Of(kind), nil)
		return err == nil
	}
	switch strings.ToLower(cell) {
	case "true", "false", "yes", "no":
		return classBoolean
	case "t", "f", "y", "n":
		return classLetter
	}
	switch {
	case IsDigits(cell):
		return classNumber
	case datePattern().MatchString(cell):
		return classTime
	case LooksNumeric(cell):
		return classNumber
	case addressPattern().MatchString(cell), parsesAs(types.Inet):
		return classAddress
	case parsesAs(types.UUID):
		return classUUID
	case !strings.ContainsAny(cell, "0123456789"):
		return 0
	case parsesAs(types.TimestampTZ), parsesAs(types.Time), hourPattern().MatchString(cell):
		return classTime
	case LooksNumeric(currencyPattern().ReplaceAllString(cell, "")):
		return classAmount
	}
	return 0
}

var hourPattern = lazy.Regexp(`(?i)^\d\d? ?[ap]m$`)

// classOfColumn returns the classes of the cells of column c, and whether one of them is text. It stops early in a
// column of text, or of codes such as w1x2, because it takes every parser to tell that a cell has no class.
func classOfColumn(lines []Line, c int) (all class, hasText bool) {
	const maxUnclassified = 20
	numUnclassified := 0
	for i := 0; i < len(lines) && numUnclassified < maxUnclassified; i++ {
		cell := strings.TrimSpace(lines[i].Cell(c))
		own := classOf(cell)
		switch {
		case own != 0:
			all |= own
		case !missingPattern().MatchString(cell):
			hasText = true
			numUnclassified++
		case strings.ContainsAny(cell, "0123456789"):
			numUnclassified++
		}
	}
	return all, hasText
}

// hasMostlyFourDigits reports whether at least half of the numbers in column c have four digits, as years do.
func hasMostlyFourDigits(lines []Line, c int) bool {
	balance := 0
	for _, line := range lines {
		cell := strings.TrimSpace(line.Cell(c))
		if len(cell) == 4 && IsDigits(cell) {
			balance++
		} else if LooksNumeric(cell) {
			balance--
		}
	}
	return balance >= 0
}

// isWord reports whether a cell is neither a placeholder nor surely a value. "No" may name a column of numbers.
func isWord(cell string) bool {
	mayBeName := classOf(cell)&^classLetter == 0 || strings.EqualFold(cell, "no")
	return mayBeName && !missingPattern().MatchString(cell)
}
