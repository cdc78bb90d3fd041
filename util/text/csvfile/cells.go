package csvfile

import (
	"cmp"
	"encoding/csv"
	"errors"
	"io"
	"path"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"conclave/util/text/lazy"
	"conclave/util/text/phrase"
)

// Filled returns the number of non-empty cells.
func Filled(cells []string) (n int) {
	for _, c := range cells {
		if c != "" {
			n++
		}
	}
	return n
}

const tab = "\t"

// separators are the candidates for separator detection.
var separators = []struct{ name, sign string }{{"comma", ","}, {"semicolon", ";"}, {"tab", tab}}

// sepLine matches Excel's "sep=" line, which declares the separator.
var sepLine = lazy.Regexp(`^"?(?i:sep)=(.)"?[,;\t]*(\n|$)`)

// IsTSV reports whether the name of a file says that it is tab-separated.
func IsTSV(name string) bool { return strings.EqualFold(path.Ext(name), ".tsv") }

// SeparatorFor returns the separator that the name of a file selects, or "" to leave that to Read.
// In a .tsv file the tab wins a tie.
func SeparatorFor(name string, src []byte, encoding string) string {
	if !IsTSV(name) {
		return ""
	}
	text, err := (&File{src: src}).decode(encoding)
	if err != nil || sepLine().MatchString(text) || !slices.Contains(bestSeparators(text), tab) {
		return ""
	}
	return tab
}

// parseRows splits text into rows, and records the numbers of the empty lines between them.
// The separator is the one given, else the one in a sep= line, else the one that yields the most
// rows with several cells.
func (f *File) parseRows(text, separator string) (err *Error) {
	if declared := sepLine().FindStringSubmatch(text); declared != nil {
		text = "\n" + text[len(declared[0]):] // keep the line numbers
		separator = cmp.Or(separator, declared[1])
	}
	for _, s := range separators {
		if strings.EqualFold(s.name, separator) {
			separator = s.sign
		}
	}
	if separator == "" {
		best := bestSeparators(text)
		if err := checkTie(best, text); err != nil {
			return err
		}
		separator = best[0]
	}
	f.Separator = separator
	f.Rows, f.Empty, err = parseWith(separator, text, false)
	return err
}

// bestSeparators returns the separators that yield the most rows with several cells, or the comma if
// none yields such a row.
func bestSeparators(text string) []string {
	best, bestRows := []string{","}, 0
	for _, s := range separators {
		if !strings.Contains(text, s.sign) {
			continue
		}
		n := 0
		rows, _, _ := parseWith(s.sign, text, true)
		for i := range rows {
			if Filled(rows[i].Cells) > 1 {
				n++
			}
		}
		if n > bestRows {
			best, bestRows = []string{s.sign}, n
		} else if n == bestRows && n > 0 {
			best = append(best, s.sign)
		}
	}
	return best
}

// checkTie asks for the separator if there are several candidates, and one of them can read text.
func checkTie(candidates []string, text string) *Error {
	if len(candidates) < 2 {
		return nil
	}
	for _, separator := range candidates {
		if rows, _, err := parseWith(separator, text, false); err == nil {
			line := strings.Split(text, "\n")[rows[0].Number-1]
			return &Error{rows[0].Number, "more than one separator fits: " + phrase.Cut(line, 60),
				"Use SEPARATOR comma, semicolon or tab."}
		}
	}
	return nil
}

// parseWith splits text at one separator. lazy tolerates bad quoting, for separator detection.
// Between tabs, a quote inside an unquoted cell is data, because programs that dump a store quote nothing.
func parseWith(separator, text string, lazy bool) (rows []Row, empty []int, err *Error) {
	r := csv.NewReader(strings.NewReader(text))
	r.FieldsPerRecord, r.LazyQuotes = -1, lazy || separator == tab
	r.TrimLeadingSpace = separator != tab // with tabs it would swallow empty cells
	r.Comma, _ = utf8.DecodeRuneInString(separator)
	if len(separator) != utf8.RuneLen(r.Comma) {
		r.Comma = 0 // invalid, so Read fails
	}
	next := 0 // the line after the last row
	for {
		start := r.InputOffset()
		cells, readErr := r.Read()
		if errors.Is(readErr, io.EOF) {
			return rows, empty, nil
		}
		if readErr != nil {
			return nil, nil, csvError(readErr)
		}
		line, _ := r.FieldPos(0)
		if separator == tab && !lazy && !closesQuotes(text[start:], cells) {
			return nil, nil, csvError(&csv.ParseError{StartLine: line, Err: csv.ErrQuote})
		}
		end, _ := r.FieldPos(len(cells) - 1)
		end += 1 + strings.Count(cells[len(cells)-1], "\n")
		for i, c := range cells {
			cells[i] = strings.TrimFunc(c, isBlank)
		}
		for len(cells) > 0 && cells[len(cells)-1] == "" {
			cells = cells[:len(cells)-1]
		}
		if len(cells) == 0 {
			continue
		}
		for ; len(rows) > 0 && next < line; next++ {
			empty = append(empty, next)
		}
		rows, next = append(rows, Row{Number: line, Cells: cells}), end
	}
}

// closesQuotes reports whether each cell that starts with a quote is quoted correctly. cells is the
// first record of text, as split at tabs with csv.Reader.LazyQuotes, which also accepts "a and "a"b.
func closesQuotes(text string, cells []string) bool {
	text = strings.TrimLeft(text, "\n") // the reader skips empty lines
	for _, cell := range cells {
		if strings.HasPrefix(text, `"`) {
			cell = quote(cell)
		}
		rest, matches := strings.CutPrefix(text, cell)
		if !matches {
			return false
		}
		text = strings.TrimPrefix(rest, tab)
	}
	return true
}

// quote returns a cell in quotes, with its own quotes doubled.
func quote(cell string) string { return `"` + strings.ReplaceAll(cell, `"`, `""`) + `"` }

// isBlank reports whether r is invisible and is trimmed from the ends of a cell.
func isBlank(r rune) bool { return unicode.IsSpace(r) || r == '\u200b' || r == '\ufeff' }

// csvError converts an error from package csv.
func csvError(err error) *Error {
	var at *csv.ParseError
	switch {
	case !errors.As(err, &at):
		return &Error{0, "invalid separator.",
			"Use SEPARATOR comma, semicolon, tab, or one character in quotes."}
	case errors.Is(err, csv.ErrBareQuote):
		return &Error{at.Line, `a " appears inside an unquoted cell.`,
			`Quote the cell and double the " in it: "5"" pipe".`}
	}
	return &Error{at.StartLine, `a cell that starts with " does not end with one.`,
		`Double a " inside quotes: "5"" pipe".`}
}
