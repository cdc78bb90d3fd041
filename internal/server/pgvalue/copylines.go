package pgvalue

import (
	"bytes"

	"conclave/sql/sqlerr"
)

// The lines of COPY's text and CSV formats. If the first line ends with a CR alone, all lines must. In other data, LF
// and CR LF end a line, and a CR alone may belong to a value.

// lineEndings lists each ending before its own prefixes. A program on Windows produces CR CR LF if
// it writes CR LF to a file in text mode.
var lineEndings = [][]byte{[]byte("\n"), []byte("\r\n"), []byte("\r\r\n"), []byte("\r")}

const endLinesAlike = `End all lines alike. In a value, quote it in CSV, or write \r in text.`

// lineEnding returns the ending with which data starts, or nil if that depends on the next piece.
func lineEnding(data []byte, isLast bool) []byte {
	for _, ending := range lineEndings {
		if bytes.HasPrefix(data, ending) {
			return ending
		}
		if !isLast && bytes.HasPrefix(ending, data) {
			break
		}
	}
	return nil
}

// cutLine consumes the data up to a line ending that is neither escaped nor quoted.
func (r *CopyReader) cutLine() (line []byte, complete bool, err *sqlerr.Error) {
	// psql drops what follows a NUL in each line, so the mark may be the only sign of UTF-16.
	if !r.started && hasUTF16Mark(r.data) {
		return nil, false, errUTF16()
	}
	f := &r.Format
	for ; r.scanned < len(r.data); r.scanned++ {
		c := r.data[r.scanned]
		switch {
		case c == 0:
			return nil, false, errUTF16()
		case !f.CSV && c == '\\', r.quoted && c == f.Escape && c != f.Quote:
			r.scanned++
		case f.CSV && c == f.Quote:
			r.quoted = !r.quoted
		case (c == '\n' || c == '\r') && !r.quoted:
			ending := lineEnding(r.data[r.scanned:], r.isLast)
			if ending == nil {
				return nil, false, nil
			}
			isCR := string(ending) == "\r"
			if !r.started {
				r.hasCRLines = isCR
			}
			// The first CR may have been meant as a part of a value.
			if r.hasCRLines && !isCR {
				return nil, false, badCopy("literal newline found in data").
					Advise(`The first line ends with a carriage return. ` + endLinesAlike)
			}
			endsData := r.scanned+1 == len(r.data)
			if !isCR || r.hasCRLines || endsData {
				return r.takeLine(len(ending)), true, nil
			}
			// This CR is taken as data. If it was meant to end a row, the line has too many fields and
			// is refused. With one column, nothing would reveal that two rows have become one.
			if len(r.Columns) == 1 {
				return nil, false, badCopy("carriage return found in data").Advise(endLinesAlike)
			}
		}
	}
	// The last line needs no ending.
	isInEscapeOrQuotes := r.scanned > len(r.data) || r.quoted
	if r.isLast && len(r.data) > 0 && !isInEscapeOrQuotes {
		return r.takeLine(0), true, nil
	}
	return nil, false, nil
}

// takeLine consumes the scanned data and its line ending, and returns the line without that ending.
func (r *CopyReader) takeLine(endingLen int) []byte {
	line := r.data[:r.scanned]
	r.data = r.data[r.scanned+endingLen:]
	r.scanned = 0
	if r.hasCRLines {
		return line
	}
	// A backslash at the end of a line does not escape the first half of CR LF.
	return bytes.TrimSuffix(line, []byte("\r"))
}

// hasUTF16Mark reports whether data starts with a byte order mark of UTF-16.
func hasUTF16Mark(data []byte) bool {
	return bytes.HasPrefix(data, []byte("\xff\xfe")) || bytes.HasPrefix(data, []byte("\xfe\xff"))
}

func errUTF16() *sqlerr.Error {
	return errEncoding().Advise("If the file is in UTF-16, save it as UTF-8.")
}
