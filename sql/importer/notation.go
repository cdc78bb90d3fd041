package importer

import (
	"cmp"
	"strconv"
	"strings"

	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
	"conclave/util/text/lazy"
)

// Numbers and dates are written differently from country to country: 1.200 is 1.2 or 1200, and
// 04.03.2024 is in March or in April. A column is read in the notation that an option names, or else
// in the only one that fits one of its cells.

// A notation rewrites a cell as SQL reads it. ok is false if the cell is not in that notation.
type notation func(cell string) (text string, ok bool)

// asWritten is the notation of SQL itself.
func asWritten(cell string) (string, bool) { return cell, true }

// Spaces and apostrophes between thousands go with either decimal mark.
var (
	pointNumber = lazy.Regexp(`^[-+]?(\d*|[1-9]\d{0,2}([,'’\p{Zs}]\d{3})+)(\.\d*)?([eE][-+]?\d+)?$`)
	groupMark   = lazy.Regexp(`[,'’\p{Zs}]`)
	swapMarks   = strings.NewReplacer(",", ".", ".", ",")
)

func decimalPoint(cell string) (string, bool) {
	if IsDigits(cell) || !(strings.Contains(cell, ".") || groupMark().MatchString(cell)) {
		return cell, true
	}
	return groupMark().ReplaceAllString(cell, ""), pointNumber().MatchString(cell)
}

func decimalComma(cell string) (string, bool) { return decimalPoint(swapMarks.Replace(cell)) }

// numericDate matches a date that ends in its year, and what follows it.
var numericDate = lazy.Regexp(`^(\d\d?)[-/.](\d\d?)[-/.](\d{4}.*)$`)

// shortDate matches a date up to a year of two digits, that year, and what follows it.
var shortDate = lazy.Regexp(`^(\d\d?[-/.]\d\d?[-/.])(\d\d)([ T].*)?$`)

// withCentury completes a year of two digits as PostgreSQL does, to one from 1970 to 2069.
func withCentury(cell string) string {
	fields := shortDate().FindStringSubmatch(cell)
	if fields == nil {
		return cell
	}
	century := "20"
	if fields[2] >= "70" {
		century = "19"
	}
	return fields[1] + century + fields[2] + fields[3]
}

func monthFirst(cell string) (string, bool) { return orderDate(cell, 1, 2) }
func dayFirst(cell string) (string, bool)   { return orderDate(cell, 2, 1) }

// orderDate rewrites a date whose month and day are the given submatches of numericDate. Any other
// form, such as 2024-03-04, has only one reading.
func orderDate(cell string, monthIndex, dayIndex int) (string, bool) {
	fields := numericDate().FindStringSubmatch(cell)
	if fields == nil {
		return cell, true
	}
	month, _ := strconv.Atoi(fields[monthIndex])
	day, _ := strconv.Atoi(fields[dayIndex])
	return strconv.Itoa(month) + "/" + strconv.Itoa(day) + "/" + fields[3], month <= 12
}

// notations has the notation for each value of the options DECIMAL and DATES.
var notations = map[string]notation{
	"point": decimalPoint, "comma": decimalComma, "mdy": monthFirst, "dmy": dayFirst,
}

func hasDate(kind types.Kind) bool {
	return kind == types.Date || kind == types.Timestamp || kind == types.TimestampTZ
}

// kindOf returns the kind of a cell for a new table, with the option DECIMAL applied.
func (f *File) kindOf(cell string) types.Kind {
	if f.Decimal != "" && LooksNumeric(cell) {
		var fits bool
		if cell, fits = notations[f.Decimal](cell); !fits {
			return types.Text
		}
	}
	kind := kindOf(cell)
	if kind == types.Text && f.rules().isShortNumber(cell) {
		return types.Numeric
	}
	return kind
}

// notationOf returns the notation of column c of the file, which goes into col.
func (f *File) notationOf(c int, col *schema.Column) (notation, *sqlerr.Error) {
	isNumber, isDate := col.Type.IsNumber(), hasDate(col.Type)
	switch {
	case isNumber && f.Decimal != "":
		return notations[f.Decimal], nil
	case isDate && f.Dates != "":
		return func(cell string) (string, bool) { return notations[f.Dates](withCentury(cell)) }, nil
	case isNumber && !f.HasCommas:
		withPoint, withComma := f.rules().numberNotations()
		return f.chooseNotation(c, col, withPoint, withComma)
	case isDate:
		mdy, dmy := f.rules().dateNotations()
		return f.chooseNotation(c, col, mdy, dmy)
	}
	return asWritten, nil
}

func (latest) numberNotations() (withPoint, withComma notation) {
	return ungroupedBeforeExponent(decimalPoint, ","), ungroupedBeforeExponent(decimalComma, ".")
}

func (latest) dateNotations() (mdy, dmy notation) { return monthFirst, dayFirst }

// ungroupedBeforeExponent restricts a notation, which has the given mark between thousands. A number with an
// exponent has no such mark, so 1.234e-05 has only one reading.
func ungroupedBeforeExponent(read notation, mark string) notation {
	return func(cell string) (string, bool) {
		if strings.Contains(cell, mark) && strings.ContainsAny(cell, "eE") {
			return cell, false
		}
		return read(cell)
	}
}

// chooseNotation returns the one of two notations that alone fits a cell of column c. If there is no
// such cell, but one that they read differently, it returns an error. The column goes into col.
func (f *File) chooseNotation(c int, col *schema.Column, first, second notation) (notation, *sqlerr.Error) {
	var ambiguity *sqlerr.Error
	for _, line := range f.body {
		cell := strings.TrimSpace(line.Cell(c))
		firstText, fitsFirst := first(cell)
		secondText, fitsSecond := second(cell)
		switch {
		case fitsFirst && !fitsSecond:
			return first, nil
		case fitsSecond && !fitsFirst:
			return second, nil
		case fitsFirst && firstText != secondText && ambiguity == nil:
			ambiguity = f.errorAt(sqlerr.New(sqlerr.InvalidText, "%s can be read in two ways", formatCell(cell)).
				Advise("%s", cmp.Or(f.notationAdvice(cell, c, col), cellHints[col.Type])), line.Number, c)
		}
	}
	return first, ambiguity
}

// isGroupedNumber reports whether a cell is a number with a mark that SQL does not read.
func isGroupedNumber(cell string) bool {
	_, fitsPoint := decimalPoint(cell)
	_, fitsComma := decimalComma(cell)
	hasMark := groupMark().MatchString(cell) || strings.Count(cell, ".") > 1
	return LooksNumeric(cell) && hasMark && (fitsPoint || fitsComma)
}
