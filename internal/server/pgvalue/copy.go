package pgvalue

import (
	"strings"
	"time"

	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// CopyFormat holds the options of COPY.
type CopyFormat struct {
	Binary, CSV, Header      bool
	Delimiter, Quote, Escape byte
	Null                     string
	// These options of CSV are nil, or have an entry for each column. ForceQuote quotes every value
	// but NULL. ForceNotNull reads no field as NULL, and ForceNull also a quoted one.
	ForceQuote, ForceNotNull, ForceNull []bool
}

func isForced(option []bool, column int) bool { return column < len(option) && option[column] }

// binaryHeader is the signature, the flags and the length of the header extension.
const binaryHeader = "PGCOPY\n\xff\r\n\x00" + "\x00\x00\x00\x00" + "\x00\x00\x00\x00"

// AppendHeader appends what precedes the rows.
func (f *CopyFormat) AppendHeader(b []byte, names []string) []byte {
	switch {
	case f.Binary:
		return append(b, binaryHeader...)
	case !f.Header:
		return b
	}
	row := make(types.Row, len(names))
	for i, name := range names {
		row[i] = types.OfText(name)
	}
	unforced := *f
	unforced.ForceQuote = nil
	return unforced.AppendRow(b, row, nil, nil)
}

// AppendTrailer appends what follows the rows.
func (f *CopyFormat) AppendTrailer(b []byte) []byte {
	if f.Binary {
		return append(b, 0xff, 0xff) // a field count of -1
	}
	return b
}

// AppendRow appends one row. Only the binary format needs the types of the columns.
func (f *CopyFormat) AppendRow(b []byte, row types.Row, columns []types.Type,
	zone *time.Location) []byte {
	if f.Binary {
		b = be.AppendUint16(b, uint16(len(row)))
		for i, v := range row {
			b = AppendBinaryField(b, v, columns[i])
		}
		return b
	}
	for i, v := range row {
		if i > 0 {
			b = append(b, f.Delimiter)
		}
		switch {
		case v.IsNull():
			b = append(b, f.Null...)
		case f.CSV:
			b = f.appendCSV(b, v.Text(zone), isForced(f.ForceQuote, i))
		default:
			b = f.appendEscaped(b, v.Text(zone))
		}
	}
	return append(b, '\n')
}

// The control characters that the text format escapes, and their letters.
const controls, controlLetters = "\b\f\n\r\t\v", "bfnrtv"

func (f *CopyFormat) appendEscaped(b []byte, s string) []byte {
	for _, c := range []byte(s) {
		if i := strings.IndexByte(controls, c); i >= 0 {
			b = append(b, '\\', controlLetters[i])
		} else if c == '\\' || c == f.Delimiter {
			b = append(b, '\\', c)
		} else {
			b = append(b, c)
		}
	}
	return b
}

// appendCSV appends a field. It is quoted if that is forced, if it has a special character, or if
// it could be taken for NULL or for the end marker.
func (f *CopyFormat) appendCSV(b []byte, s string, forced bool) []byte {
	special := string([]byte{f.Delimiter, f.Quote, '\n', '\r'})
	if !forced && s != f.Null && s != `\.` && !strings.ContainsAny(s, special) {
		return append(b, s...)
	}
	b = append(b, f.Quote)
	for _, c := range []byte(s) {
		if c == f.Quote || c == f.Escape {
			b = append(b, f.Escape)
		}
		b = append(b, c)
	}
	return append(b, f.Quote)
}

// CopyReader parses the data of COPY FROM, which arrives in pieces that need not end with a row.
type CopyReader struct {
	Format  CopyFormat
	Columns []types.Type
	Zone    *time.Location
	Line    int // the number of the row being parsed, from 1

	data    []byte // received and not yet parsed
	scanned int    // the prefix of data that is known not to hold the end of a line
	quoted  bool   // that prefix ends inside quotes
	started bool   // the header has been skipped
	ended   bool   // the end marker has been seen
	isLast  bool   // no more data follows

	hasCRLines bool // the first line has ended with a CR alone
}

func badCopy(format string, args ...any) *sqlerr.Error {
	return sqlerr.New("22P04", format, args...)
}

// Buffered returns the size of the incomplete row.
func (r *CopyReader) Buffered() int { return len(r.data) }

// Feed appends to rows the rows that piece completes. isLast means that no more data follows.
func (r *CopyReader) Feed(rows [][]types.Value, piece []byte, isLast bool) ([][]types.Value,
	*sqlerr.Error) {
	r.data = append(r.data, piece...)
	r.isLast = isLast
	next := r.nextText
	if r.Format.Binary {
		next = r.nextBinary
	}
	for !r.ended {
		fields, complete, err := next()
		if err == nil && fields != nil {
			var row []types.Value
			row, err = r.decode(fields)
			rows = append(rows, row)
		}
		switch {
		case err != nil:
			return nil, err
		case !complete && isLast && len(r.data) > 0:
			r.Line++
			if r.quoted {
				return nil, badCopy("unterminated CSV quoted field")
			}
			return nil, badCopy("the COPY data ends inside a row")
		case !complete:
			return rows, nil
		}
	}
	r.data = nil
	return rows, nil
}

func (r *CopyReader) decode(fields [][]byte) (row []types.Value, err *sqlerr.Error) {
	switch {
	case len(fields) > len(r.Columns):
		return nil, badCopy("extra data after last expected column")
	case len(fields) < len(r.Columns):
		return nil, badCopy("missing data for column %d", len(fields)+1)
	}
	row = make([]types.Value, len(fields))
	for i := 0; i < len(fields) && err == nil; i++ {
		row[i], err = Decode(fields[i], r.Columns[i], r.Format.Binary, r.Zone)
	}
	return row, err
}

// nextBinary consumes the header, a row or the trailer, if that is complete. Only a row has fields.
func (r *CopyReader) nextBinary() (fields [][]byte, complete bool, err *sqlerr.Error) {
	if !r.started {
		// The length of the signature, and the offset of the header extension's length.
		const signature, extension = 11, len(binaryHeader) - 4
		if len(r.data) < len(binaryHeader) {
			return nil, false, nil
		}
		if string(r.data[:signature]) != binaryHeader[:signature] {
			return nil, false, badCopy("COPY file signature not recognized")
		}
		if _, rest, ok := cutField(r.data[extension:]); ok {
			r.data, r.started = rest, true
		}
		return nil, r.started, nil
	}
	if len(r.data) < 2 {
		return nil, false, nil
	}
	count, rest := int(int16(be.Uint16(r.data))), r.data[2:]
	r.ended = count == -1
	if r.ended {
		return nil, true, nil
	}
	if count != len(r.Columns) {
		return nil, false, badCopy("row field count is %d, expected %d", count, len(r.Columns))
	}
	fields = make([][]byte, count)
	for i := range fields {
		fields[i], rest, complete = cutField(rest)
		if !complete {
			return nil, false, nil
		}
	}
	r.data = rest
	r.Line++
	return fields, true, nil
}

// nextText is nextBinary for the text and CSV formats.
func (r *CopyReader) nextText() (fields [][]byte, complete bool, err *sqlerr.Error) {
	line, complete, err := r.cutLine()
	if err != nil {
		r.Line++
		return nil, false, err
	}
	if !complete {
		return nil, false, nil
	}
	r.Line++
	isHeader := r.Format.Header && !r.started
	r.started, r.ended = true, string(line) == `\.`
	if isHeader || r.ended {
		return nil, true, nil
	}
	for more := true; more; {
		field, n := r.Format.cutTextField(line)
		if r.Format.isNull(line[:n], field, len(fields)) {
			field = nil
		}
		fields = append(fields, field)
		// One field too many is enough for decode to report the error.
		if more = n < len(line) && len(fields) <= len(r.Columns); more {
			line = line[n+1:]
		}
	}
	return fields, true, nil
}

// isNull reports whether a field is NULL. raw is the field with its quotes and escapes.
func (f *CopyFormat) isNull(raw, field []byte, column int) bool {
	if string(raw) == f.Null {
		return !isForced(f.ForceNotNull, column)
	}
	return isForced(f.ForceNull, column) && string(field) == f.Null
}

// cutTextField returns the first field of a line without its quotes and escapes, and its length in
// the line.
func (f *CopyFormat) cutTextField(line []byte) (field []byte, n int) {
	field = []byte{} // not nil, which would mean NULL
	for quoted := false; n < len(line) && (quoted || line[n] != f.Delimiter); n++ {
		c, hasNext := line[n], n+1 < len(line)
		switch {
		case !f.CSV && c == '\\' && hasNext:
			var size int
			c, size = unescape(line[n+1:])
			n += size
		case quoted && c == f.Escape && hasNext && (line[n+1] == f.Quote || line[n+1] == f.Escape):
			n++
			c = line[n]
		case f.CSV && c == f.Quote:
			quoted = !quoted
			continue
		}
		field = append(field, c)
	}
	return field, n
}

// unescape decodes what follows a backslash: a letter, up to three octal digits, or x and up to two
// hexadecimal digits.
func unescape(b []byte) (c byte, size int) {
	if i := strings.IndexByte(controlLetters, b[0]); i >= 0 {
		return controls[i], 1
	}
	digits, start := "01234567", 0
	if b[0] == 'x' {
		digits, start = "0123456789abcdef", 1
	}
	for size = start; size < min(len(b), 3); size++ {
		digit := strings.Index(digits, strings.ToLower(string(rune(b[size]))))
		if digit < 0 {
			break
		}
		c = c*byte(len(digits)) + byte(digit)
	}
	if size == start {
		return b[0], 1
	}
	return c, size
}
