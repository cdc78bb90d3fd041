package csvfile

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"conclave/util/text/charset"
	"conclave/util/text/kvtext"
	"conclave/util/text/lazy"
	"conclave/util/text/phrase"
)

const encodingAdvice = "Save it as CSV UTF-8, or give its ENCODING, such as windows-1250."

var (
	accents = lazy.Regexp(`\pL*[^\x00-\x7f]\pL*`)
	// unlikely matches text that suggests that Windows-1252 is the wrong guess: three non-ASCII
	// characters in a row, or a C1 control character.
	unlikely = lazy.Regexp(`[^\x00-\x7f]{3}|[\x80-\x9f]`)
	newlines = strings.NewReplacer("\r\n", "\n", "\r", "\n")
)

const byteOrderMark = "\ufeff"

// unicodeEncodings treat a byte order mark as a character, so that Edit writes it again.
var unicodeEncodings = map[string]encoding.Encoding{
	byteOrderMark: unicode.UTF8,
	"\xff\xfe":    unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM),
	"\xfe\xff":    unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM),
}

// decode converts the file to UTF-8 with \n line endings. name is the encoding, or "" to detect it.
func (f *File) decode(name string) (text string, err *Error) {
	src := f.src
	if bytes.HasPrefix(src, []byte("PK\x03\x04")) ||
		bytes.HasPrefix(src, []byte("\xd0\xcf\x11\xe0")) {
		return "", &Error{0, "this is a workbook, not a text file.", "Save it as CSV, " +
			"and import that."}
	}
	var from encoding.Encoding = unicode.UTF8
	guess := false
	const nulRatio = 3 // in English UTF-16 text, every other byte is 0
	nul := bytes.IndexByte(src, 0)
	switch wide := bytes.Count(src, []byte{0})*nulRatio > len(src); {
	case name != "":
		var unknown error
		if from, unknown = charset.Get(name); unknown != nil {
			return "", &Error{0, "unknown encoding " + kvtext.Quote(name) + ".",
				"Examples are utf-8, windows-1250, shift_jis and gbk."}
		}
	case wide && nul%2 == 1:
		from = unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)
	case wide:
		from = unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)
	case !utf8.Valid(src) && !hasUTF8(src):
		from, guess = charmap.Windows1252, true
	}
	for mark, marked := range unicodeEncodings {
		if bytes.HasPrefix(src, []byte(mark)) {
			from, guess = marked, false
		}
	}
	out, _ := from.NewDecoder().Bytes(src) // invalid input becomes U+FFFD
	f.encoding, f.text = from, string(out)
	text = newlines.Replace(strings.TrimPrefix(f.text, byteOrderMark))
	bad := strings.IndexFunc(text, func(r rune) bool { return r == 0 || r == utf8.RuneError })
	if bad < 0 && guess {
		if at := unlikely().FindStringIndex(text); at != nil {
			bad = at[0]
		}
	}
	if bad >= 0 {
		line := 1 + strings.Count(text[:bad], "\n")
		return "", &Error{line, "this line has characters in an unknown encoding.", encodingAdvice}
	}
	if guess {
		f.GuessedWord = phrase.Cut(accents().FindString(text), 20)
	}
	return text, nil
}

// hasUTF8 reports whether src contains a valid multi-byte UTF-8 character. If so, it is meant to be
// UTF-8, even if other bytes are invalid.
func hasUTF8(src []byte) bool {
	for len(src) > 0 {
		_, size := utf8.DecodeRune(src)
		if size > 1 {
			return true
		}
		src = src[size:]
	}
	return false
}
