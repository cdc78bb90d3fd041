package sheet

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"conclave/internal/text/lazy"
	"conclave/internal/text/phrase"
	"conclave/repl/lang"
)

const encodingAdvice = "Save it as CSV UTF-8, or give its ENCODING, such as windows-1250."

var (
	accents = lazy.Regexp(`\pL*[^\x00-\x7f]\pL*`)
	// unlikely matches text that suggests that Windows-1252 is the wrong guess: three non-ASCII
	// characters in a row, or a C1 control character.
	unlikely = lazy.Regexp(`[^\x00-\x7f]{3}|[\x80-\x9f]`)
	newlines = strings.NewReplacer("\r\n", "\n", "\r", "\n")
)

// decode converts src to UTF-8 with \n line endings. name is the encoding, or "" to detect it. note
// is set if the encoding was guessed.
func decode(src []byte, name string) (text, note string, err *Error) {
	if bytes.HasPrefix(src, []byte("PK\x03\x04")) ||
		bytes.HasPrefix(src, []byte("\xd0\xcf\x11\xe0")) {
		return "", "", &Error{0, "this is a workbook, not a text file.", "Save it as CSV, " +
			"and import that."}
	}
	var from encoding.Encoding = unicode.UTF8
	guess := false
	const nulRatio = 3 // in English UTF-16 text, every other byte is 0
	nul := bytes.IndexByte(src, 0)
	switch wide := bytes.Count(src, []byte{0})*nulRatio > len(src); {
	case name != "":
		var unknown error
		if from, unknown = htmlindex.Get(name); unknown != nil {
			return "", "", &Error{0, "unknown encoding " + lang.Quote(name) + ".",
				"Examples are utf-8, windows-1250, shift_jis and gbk."}
		}
	case wide && nul%2 == 1:
		from = unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)
	case wide:
		from = unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)
	case !utf8.Valid(src) && !bytes.HasPrefix(src, []byte("\ufeff")) && !hasUTF8(src):
		from, guess = charmap.Windows1252, true
	}
	// invalid input becomes U+FFFD
	out, _, _ := transform.Bytes(unicode.BOMOverride(from.NewDecoder()), src)
	text = newlines.Replace(string(out))
	bad := strings.IndexFunc(text, func(r rune) bool { return r == 0 || r == utf8.RuneError })
	if bad < 0 && guess {
		if at := unlikely().FindStringIndex(text); at != nil {
			bad = at[0]
		}
	}
	if bad >= 0 {
		line := 1 + strings.Count(text[:bad], "\n")
		return "", "", &Error{line, "this line has characters in an unknown encoding.", encodingAdvice}
	}
	if guess {
		note = "not UTF-8, so read as Windows-1252, as in " + phrase.Cut(accents().FindString(text), 20) +
			"; if that is wrong, use BACK and give its ENCODING"
	}
	return text, note, nil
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
