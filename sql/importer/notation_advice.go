package importer

import (
	"fmt"
	"slices"
	"strings"

	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// notationOption is a value of DECIMAL or DATES, and the words that recommend it.
type notationOption struct {
	read   notation
	advice string
}

var (
	decimalOptions = [2]notationOption{
		{decimalComma, "DECIMAL COMMA if the file writes numbers like 1.200,5"},
		{decimalPoint, "DECIMAL POINT if the file writes numbers like 1,200.5"},
	}
	datesOptions = [2]notationOption{
		{dayFirst, "DATES DMY if the day comes first"},
		{monthFirst, "DATES MDY if the month comes first"},
	}
)

const writeAlikeAdvice = "Write all the values of the column alike."

// notationAdvice says what to do about a refused number or date in column c of the file, or returns "". It tries both
// values of the option, and offers one only if it reads the cell, and every other cell that the other value reads.
func (f *File) notationAdvice(cell string, c int, col *schema.Column) string {
	isDate := hasDate(col.Type)
	if !isDate && !col.Type.IsNumber() {
		return ""
	}
	options := decimalOptions
	if isDate {
		options = datesOptions
	}
	isOutOfRange := false
	reads := func(o notationOption, cell string) bool {
		if cell = strings.TrimSpace(cell); isDate {
			cell = withCentury(cell)
		}
		text, fits := o.read(cell)
		_, err := types.Parse(text, col.Decl, f.Zone)
		isOutOfRange = isOutOfRange || (err != nil && err.State == sqlerr.DatetimeOverflow)
		return fits && err == nil
	}
	isReadable := reads(options[0], cell) || reads(options[1], cell)
	switch {
	case !isReadable && isOutOfRange && col.Type == types.Date:
		return "This day does not exist. Correct it, or write nothing for NULL."
	case !isReadable && isOutOfRange:
		return "This day or time does not exist. Correct it, or write nothing for NULL."
	case !isReadable:
		return ""
	case isDate && f.Dates != "":
		return "This day does not exist in the order that the statement gives. Correct the date, or the order."
	case !isDate && f.Decimal != "":
		return "It fits only with the other decimal mark. Correct the number, or the mark that the statement gives."
	}

	var offers []string
	for i, option := range options {
		needsOther := func(line Line) bool { return !reads(option, line.Cell(c)) && reads(options[1-i], line.Cell(c)) }
		if !slices.ContainsFunc(f.body, needsOther) {
			offers = append(offers, option.advice)
		}
	}
	switch {
	case offers == nil:
		return writeAlikeAdvice
	case isDate && withCentury(cell) != cell:
		return fmt.Sprintf("A year of two digits needs an option, which reads this date as %s. "+
			"Write four digits, or use %s.", withCentury(cell), strings.Join(offers, ", or "))
	}
	return joinAdvice("Use "+strings.Join(offers, ", or ")+".", adviceIf(col.Type == types.Int, "Or write an integer."))
}
