package csvfile

import (
	"bytes"
	"cmp"
	"strings"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"

	"conclave/util/text/charset"
	"conclave/util/text/kvtext"
	"conclave/util/text/textfile"
)

// CR CR LF ends one line. A program on Windows writes that if it sends CR LF to a file in text mode.
var newlines = strings.NewReplacer("\r\r\n", "\n", "\r\n", "\n", "\r", "\n")

// decode converts the file to UTF-8 with \n line endings.
func (f *File) decode(o Options) (text string, err *Error) {
	name := o.Encoding
	if bytes.HasPrefix(f.src, []byte("PK\x03\x04")) || bytes.HasPrefix(f.src, []byte("\xd0\xcf\x11\xe0")) {
		return "", &Error{0, "this is a workbook, not a text file.", "Save it as CSV, and import that."}
	}
	f.encoding = encoding.Nop
	if name != "" {
		var unknown error
		if f.encoding, unknown = charset.Get(name); unknown != nil {
			return "", &Error{0, "unknown encoding " + kvtext.Quote(name) + ".",
				"Examples are utf-8, windows-1252, shift_jis and gbk."}
		}
	}
	decoded := textfile.DecodeAs(f.src, f.encoding)
	if bad := textfile.Check(decoded); bad != nil {
		return "", decodingError(bad, name)
	}
	f.text = string(decoded)
	if o.SplitsCRCRLF {
		return newlines.Replace(strings.ReplaceAll(f.text, "\r\r\n", "\r\n\n")), nil
	}
	return newlines.Replace(f.text), nil
}

func decodingError(bad *textfile.Error, name string) *Error {
	if bad.IsNUL {
		return &Error{bad.Line, "this line has a NUL byte.",
			"Save the file as CSV UTF-8. If it is in UTF-16, give ENCODING utf-16le or utf-16be."}
	}
	what := "this line is not valid " + cmp.Or(name, "UTF-8") + "."
	if name != "" {
		return &Error{bad.Line, what, "Save the file as CSV UTF-8, or give another ENCODING."}
	}
	return &Error{bad.Line, what, "Save the file as CSV UTF-8, or give its encoding, as in " +
		"ENCODING windows-1252 for Western Europe and the Americas."}
}

// markedEncodings are the encodings that write a byte order mark.
var markedEncodings = []encoding.Encoding{
	unicode.UTF8BOM,
	unicode.UTF16(unicode.LittleEndian, unicode.UseBOM),
	unicode.UTF16(unicode.BigEndian, unicode.UseBOM),
}

// originalEncoding returns the encoding that turns the text into the bytes of the file again, or nil.
func (f *File) originalEncoding() encoding.Encoding {
	for _, e := range append([]encoding.Encoding{f.encoding}, markedEncodings...) {
		if encoded, err := e.NewEncoder().String(f.text); err == nil && encoded == string(f.src) {
			return e
		}
	}
	return nil
}
