// Package textfile converts the files that users bring to UTF-8. A byte order mark selects UTF-8 or
// UTF-16, which Windows PowerShell writes when it redirects output. Without one, a file is in UTF-8
// or in the encoding that the user names. Nothing is guessed, and no invalid byte becomes a character.
package textfile

import (
	"bytes"
	"fmt"
	"io"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// decoder is the transformer of every function in this package. Invalid input stays invalid UTF-8 in
// its output, so that a parser or Check refuses it at its line.
type decoder struct {
	transform.Transformer
	hasStarted bool
}

func newDecoder(e encoding.Encoding) *decoder {
	return &decoder{Transformer: unicode.BOMOverride(e.NewDecoder())}
}

func (d *decoder) Transform(dst, src []byte, atEOF bool) (nDst, nSrc int, err error) {
	// BOMOverride waits for three bytes, but the writer of a shorter line may be waiting for a reply.
	isShortFirstLine := !d.hasStarted && len(src) < 3 && bytes.HasSuffix(src, []byte("\n"))
	nDst, nSrc, err = d.Transformer.Transform(dst, src, atEOF || isShortFirstLine)
	d.hasStarted = d.hasStarted || nSrc > 0

	// The decoders of x/text report invalid input only by writing U+FFFD.
	if isConverted := !bytes.HasSuffix(src[:nSrc], dst[:nDst]); isConverted {
		copy(dst, bytes.ReplaceAll(dst[:nDst], []byte("\ufffd"), []byte("\xff\xff\xff")))
	}
	return nDst, nSrc, err
}

// DecodeAs returns the text of a file in the encoding e, without its byte order mark. encoding.Nop
// stands for UTF-8.
func DecodeAs(src []byte, e encoding.Encoding) []byte {
	text, _, _ := transform.Bytes(newDecoder(e), src) // invalid input is no error here
	return text
}

// Decode returns the text of a file whose encoding cannot be named, such as a script. It also
// converts the line ends of classic Mac OS.
func Decode(src []byte) []byte {
	text := DecodeAs(src, encoding.Nop)
	if hasMacLineEnds(text) {
		text = bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
		return bytes.ReplaceAll(text, []byte("\r"), []byte("\n"))
	}
	return text
}

// Error is the first byte of a file that is not text.
type Error struct {
	Line  int
	IsNUL bool // otherwise the byte is invalid in the file's encoding
}

// Message returns the problem and its remedy, without the line.
func (e *Error) Message() string {
	if e.IsNUL {
		return "this line has a NUL byte: save the file as plain text in UTF-8"
	}
	return "this line is not UTF-8: save the file as UTF-8"
}

// Error returns the message with its line.
func (e *Error) Error() string { return fmt.Sprintf("line %d: %s", e.Line, e.Message()) }

// Check returns the first invalid byte or NUL byte of a decoded text, or nil.
func Check(text []byte) *Error {
	for i := 0; i < len(text); {
		r, size := utf8.DecodeRune(text[i:])
		if r == 0 || (r == utf8.RuneError && size == 1) {
			count := func(end string) int { return bytes.Count(text[:i], []byte(end)) }
			return &Error{Line: 1 + count("\n") + count("\r") - count("\r\n"), IsNUL: r == 0}
		}
		i += size
	}
	return nil
}

// hasMacLineEnds reports whether the first line ends in a carriage return that no line feed follows.
func hasMacLineEnds(head []byte) bool {
	i := bytes.IndexAny(head, "\r\n")
	return i >= 0 && i+1 < len(head) && head[i] == '\r' && head[i+1] != '\n'
}

// NewReader is Decode for a stream. It takes the line ends from the data of its first read, and never
// waits for more, because the writer may be waiting for a reply.
func NewReader(source io.Reader) io.Reader {
	return &reader{source: transform.NewReader(source, newDecoder(encoding.Nop))}
}

type reader struct {
	source     io.Reader
	hasDecided bool
	isMac      bool
}

func (r *reader) Read(b []byte) (int, error) {
	n, err := r.source.Read(b)
	if !r.hasDecided && n > 0 {
		r.hasDecided = true
		r.isMac = hasMacLineEnds(b[:n])
	}
	if r.isMac {
		copy(b, bytes.ReplaceAll(b[:n], []byte("\r"), []byte("\n")))
	}
	return n, err
}
