// Package textfile converts scripts, as people save them, to UTF-8 with line feeds. Windows
// PowerShell writes UTF-16 when it redirects output, and Notepad then keeps that encoding. Classic
// Mac OS ends lines with a carriage return alone. Any other text is left as it is, so that the
// parser can report its invalid bytes.
package textfile

import (
	"bufio"
	"bytes"
	"io"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
)

// Decode returns the text of a whole file.
func Decode(src []byte) []byte {
	if utf16 := detectUTF16(src); utf16 != nil {
		src, _ = utf16.Bytes(src) // invalid input becomes U+FFFD
	}
	if hasMacLineEnds(src) {
		src = bytes.ReplaceAll(src, []byte("\r\n"), []byte("\n"))
		return bytes.ReplaceAll(src, []byte("\r"), []byte("\n"))
	}
	return src
}

// detectUTF16 returns the decoder for a file that starts with head, or nil if it is not UTF-16.
func detectUTF16(head []byte) *encoding.Decoder {
	head = head[:min(len(head), 1024)]
	var zeros [2]int // at even and at odd offsets; ASCII text in UTF-16 has one in each pair of bytes
	for i, b := range head {
		if b == 0 {
			zeros[i%2]++
		}
	}
	hasBOM := bytes.HasPrefix(head, []byte("\xff\xfe")) || bytes.HasPrefix(head, []byte("\xfe\xff"))
	switch {
	case hasBOM, zeros[0] > len(head)/4: // a byte order mark overrides BigEndian
		return unicode.UTF16(unicode.BigEndian, unicode.UseBOM).NewDecoder()
	case zeros[1] > len(head)/4:
		return unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewDecoder()
	}
	return nil
}

// hasMacLineEnds reports whether the first line ends in a carriage return that no line feed follows.
func hasMacLineEnds(head []byte) bool {
	i := bytes.IndexAny(head, "\r\n")
	return i >= 0 && i+1 < len(head) && head[i] == '\r' && head[i+1] != '\n'
}

// NewReader is Decode for a stream. It decides by the data of its first read, and never waits for
// more, because the writer may be waiting for a reply.
func NewReader(source io.Reader) io.Reader { return &reader{source: source} }

type reader struct {
	source     io.Reader
	hasDecided bool
	isMac      bool
}

func (r *reader) Read(b []byte) (int, error) {
	if !r.hasDecided {
		in := bufio.NewReader(r.source)
		if _, err := in.Peek(1); err != nil {
			return 0, err
		}
		head, _ := in.Peek(in.Buffered())
		r.source, r.hasDecided = in, true
		if utf16 := detectUTF16(head); utf16 != nil {
			head, _ = utf16.Bytes(head)
			r.source = utf16.Reader(in)
		}
		r.isMac = hasMacLineEnds(head)
	}
	n, err := r.source.Read(b)
	if r.isMac {
		copy(b, bytes.ReplaceAll(b[:n], []byte("\r"), []byte("\n")))
	}
	return n, err
}
