// Package edn is a streaming tokenizer for EDN, Clojure's data notation. It streams because Jepsen
// histories can be too large to hold in memory.
//
//	{:type :ok, :value [[:r x 1]]} ; done        the text
//	{  :type  :ok  :value  [  [  :r  x  1 ...    the tokens, without white space, commas, comments
//	                                             and forms discarded by #_
//
// The reader checks that brackets match. Other structure, such as a map having a value for every
// key, is left to the caller.
package edn

import (
	"bytes"
	"errors"
	"fmt"
	"io"
)

// Kind is the kind of a token.
type Kind uint8

// The kinds of token.
const (
	End     Kind = iota // end of input
	Open                // ( [ { or #{
	Close               // ) ] or }
	Keyword             // :ok
	Symbol              // x, nil, true
	Number              // 12, -1.5, 3N
	String              // "a", with its quotes and escapes
	Char                // \a
	Tag                 // #jepsen.history.Op, which applies to the next form
)

// Token is one token. Text is valid until the next token is read.
type Token struct {
	Kind Kind
	Text []byte
	Line int
}

// maxToken is the maximum length of a token in bytes.
const maxToken = 64 << 20

// Reader reads tokens.
type Reader struct {
	in       io.Reader
	buf      []byte
	at       int // index in buf of the next byte
	line     int
	brackets []bracket // the open brackets
	err      error     // the last error from in
}

type bracket struct {
	close byte
	line  int
}

// NewReader returns a Reader that reads from in.
func NewReader(in io.Reader) *Reader {
	return &Reader{in: in, buf: make([]byte, 0, 1<<16), line: 1}
}

// Depth returns the number of open brackets.
func (r *Reader) Depth() int { return len(r.brackets) }

// peek returns the next byte, or 0 at the end of input. *from is the start of the current token,
// which must stay in the buffer; peek updates it when it moves the buffer's contents.
func (r *Reader) peek(from *int) byte {
	for r.at >= len(r.buf) {
		if r.err != nil {
			return 0
		}
		keep := r.buf[*from:]
		if len(keep) > cap(r.buf)/2 {
			r.buf = append(make([]byte, 0, 2*cap(r.buf)), keep...)
		} else {
			r.buf = r.buf[:copy(r.buf[:cap(r.buf)], keep)]
		}
		r.at, *from = r.at-*from, 0
		var more int
		more, r.err = r.in.Read(r.buf[len(r.buf):cap(r.buf)])
		r.buf = r.buf[:len(r.buf)+more]
	}
	return r.buf[r.at]
}

// atEOF reports whether the input is exhausted.
func (r *Reader) atEOF() bool { return r.at >= len(r.buf) && r.err != nil }

// Next returns the next token. Errors include the line number.
func (r *Reader) Next() (Token, error) {
	for discard := 0; ; { // the number of forms still to discard
		t, err := r.token()
		switch {
		case err != nil:
			return t, err
		case t.Kind == Tag && string(t.Text) == "#_":
			discard++
		case discard == 0:
			return t, nil
		case t.Kind == End, t.Kind == Close:
			return t, fmt.Errorf("line %d: #_ is not followed by a form", t.Line)
		case t.Kind == Open:
			for depth := r.Depth(); r.Depth() >= depth; {
				if t, err = r.token(); err != nil {
					return t, err
				}
			}
			discard--
		case t.Kind != Tag:
			discard--
		}
	}
}

// Skip consumes the rest of the form that begins with t.
func (r *Reader) Skip(t Token) error {
	if t.Kind != Open && t.Kind != Tag {
		return nil
	}
	_, err := r.Append(nil, t)
	return err
}

// Leave consumes tokens until only depth brackets are open.
func (r *Reader) Leave(depth int) error {
	for r.Depth() > depth {
		if _, err := r.Next(); err != nil {
			return err
		}
	}
	return nil
}

// Append consumes the form that begins with t and appends it to dst with normalized spacing, so
// that forms with the same tokens compare equal.
func (r *Reader) Append(dst []byte, t Token) ([]byte, error) {
	depth := r.Depth()
	if t.Kind == Open {
		depth--
	}
	for {
		if n := len(dst); n > 0 && t.Kind != Close && bytes.IndexByte([]byte("([{ "), dst[n-1]) < 0 {
			dst = append(dst, ' ')
		}
		dst = append(dst, t.Text...)
		if t.Kind != Tag && r.Depth() <= depth {
			return dst, nil
		}
		var err error
		if t, err = r.Next(); err != nil {
			return dst, err
		}
		if t.Kind == End || r.Depth() < depth {
			return dst, fmt.Errorf("line %d: a tag is not followed by a form", t.Line)
		}
	}
}

func (r *Reader) token() (Token, error) {
	from := r.at
	c := r.skipSpace(&from)
	t := Token{Line: r.line}
	if c == 0 && r.atEOF() {
		if n := len(r.brackets); n > 0 {
			b := r.brackets[n-1]
			return t, fmt.Errorf("line %d: unexpected end of file: the bracket on line %d "+
				"has no closing %c", r.line, b.line, b.close)
		}
		if !errors.Is(r.err, io.EOF) {
			return t, r.err
		}
		return t, nil
	}
	from = r.at
	r.at++
	switch c {
	case '(', '[', '{':
		t.Kind = Open
		r.open(c)
	case ')', ']', '}':
		n := len(r.brackets)
		if n == 0 {
			return t, fmt.Errorf("line %d: unmatched %c", r.line, c)
		}
		if b := r.brackets[n-1]; b.close != c {
			return t, fmt.Errorf("line %d: found %c, but the bracket on line %d needs %c", r.line, c,
				b.line, b.close)
		}
		r.brackets = r.brackets[:n-1]
		t.Kind = Close
	case '"':
		t.Kind = String
		if err := r.scanString(&from); err != nil {
			return t, err
		}
	case '\\':
		t.Kind = Char
		if r.peek(&from) <= ' ' {
			return t, fmt.Errorf(`line %d: a \ is not followed by a character`, t.Line)
		}
		r.at++
		r.scanWord(&from)
	case '#':
		t.Kind = Tag
		switch r.peek(&from) {
		case '{':
			t.Kind = Open
			r.open('{')
			r.at++
		case '_':
			r.at++
		default:
			r.scanWord(&from)
		}
	default:
		r.scanWord(&from)
		t.Kind = kindOf(r.buf[from:r.at])
	}
	if r.at-from > maxToken {
		return t, fmt.Errorf("line %d: a token is longer than 64 MB", t.Line)
	}
	t.Text = r.buf[from:r.at]
	return t, nil
}

func (r *Reader) open(c byte) {
	end := c + 2 // in ASCII, ] is two after [, and } two after {
	if c == '(' {
		end = ')'
	}
	r.brackets = append(r.brackets, bracket{end, r.line})
}

// skipSpace skips white space, commas and comments, and returns the next byte.
func (r *Reader) skipSpace(from *int) byte {
	for comment := false; ; r.at++ {
		*from = r.at
		switch c := r.peek(from); {
		case c == '\n':
			r.line++
			comment = false
		case c == 0 && r.atEOF():
			return 0
		case comment, c == ' ', c == ',', c == '\t', c == '\r', c == '\f', c == '\v':
		case c == ';':
			comment = true
		default:
			return c
		}
	}
}

// scanWord advances to the end of a keyword, symbol or number.
func (r *Reader) scanWord(from *int) {
	for {
		switch c := r.peek(from); c {
		case 0, ' ', ',', '\t', '\r', '\n', '\f', '\v', '(', ')', '[', ']', '{', '}', '"', ';':
			if c != 0 || r.atEOF() {
				return
			}
		}
		r.at++
	}
}

// scanString advances past the closing quote of a string.
func (r *Reader) scanString(from *int) error {
	for first := r.line; ; r.at++ {
		switch r.peek(from) {
		case '"':
			r.at++
			return nil
		case '\n':
			r.line++
		case '\\':
			r.at++
			if r.peek(from) == '\n' {
				r.line++
			}
		}
		if r.atEOF() || r.at-*from > maxToken {
			return fmt.Errorf(`line %d: unterminated string`, first)
		}
	}
}

func kindOf(word []byte) Kind {
	c := word[0]
	if (c == '-' || c == '+') && len(word) > 1 {
		c = word[1]
	}
	switch {
	case c >= '0' && c <= '9':
		return Number
	case word[0] == ':':
		return Keyword
	}
	return Symbol
}
