package check

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"golang.org/x/text/encoding"
	"golang.org/x/text/transform"

	"conclave/internal/check/jepsen"
	"conclave/util/text/textfile"
)

// format is the format of a history file.
type format uint8

const (
	native     format = iota // see package history
	jepsenEDN                // history.edn
	jepsenJSON               // an array of objects, or one object after another
	jepsenText               // history.txt
)

const whitespace = " \t\r\n"

// detectFormat determines the format from the start of the input, without consuming it.
func detectFormat(in *bufio.Reader) format {
	start, _ := in.Peek(in.Size())
	start = bytes.TrimLeft(start, whitespace+",")
	if len(start) == 0 {
		return native
	}
	rest := bytes.TrimLeft(start[1:], whitespace)
	switch start[0] {
	case '{':
		if bytes.HasPrefix(rest, []byte(":")) {
			return jepsenEDN
		} else if isJSONEntry(start) {
			return jepsenJSON
		}
		return native
	case '[':
		if isJSONEntry(rest) {
			return jepsenJSON
		}
		return jepsenEDN
	case '#', ';', '(':
		return jepsenEDN
	}
	firstLine, _, _ := bytes.Cut(start, []byte("\n"))
	if _, ok := parseTextEntry(firstLine); ok {
		return jepsenText
	}
	return native
}

// isJSONEntry reports whether text starts with a JSON object that has the keys of a Jepsen entry,
// and none that identifies a line of the native format. A whole object needs two of Jepsen's keys.
// One is enough if text ends inside the object.
func isJSONEntry(text []byte) bool {
	d := json.NewDecoder(bytes.NewReader(text))
	if t, _ := d.Token(); t != json.Delim('{') {
		return false
	}
	count := 0
	for d.More() {
		key, err := d.Token()
		switch key {
		case "txn", "install", "version", "decision", "range", "partial":
			return false
		case "type", "f", "process", "value":
			count++
		}
		if err != nil || d.Decode(new(json.RawMessage)) != nil {
			return count > 0
		}
	}
	return count > 1
}

// entryTypes lists the types of Jepsen entries, without their colon.
var entryTypes = []string{"invoke", "ok", "fail", "info"}

func isEntryType(word string) bool {
	return slices.Contains(entryTypes, strings.TrimPrefix(word, ":"))
}

// readJepsen reads a Jepsen history. JSON and text are converted to EDN while they are read, with
// each entry on its original line.
func readJepsen(in io.Reader, f format) (*jepsen.History, error) {
	valid := &utf8Reader{in: transform.NewReader(in, encoding.UTF8Validator)}
	var edn io.Reader = valid
	switch f {
	case jepsenJSON:
		edn = &converter{next: newJSONEntries(valid).next}
	case jepsenText:
		edn = &converter{next: (&textEntries{in: bufio.NewReader(valid)}).next}
	}
	h, err := jepsen.Read(edn)
	if valid.err != nil {
		return nil, valid.err // the parser's own error would only say that the input ends too early
	}
	return h, err
}

// utf8Reader reads from a UTF-8 validator, and adds the line number to its error. It also refuses NUL.
type utf8Reader struct {
	in       io.Reader
	newlines int
	err      error // other than io.EOF
}

func (r *utf8Reader) Read(p []byte) (int, error) {
	n, err := r.in.Read(p)
	if i := bytes.IndexByte(p[:n], 0); i >= 0 {
		n, err = i, &textfile.Error{Line: r.newlines + bytes.Count(p[:i], []byte("\n")) + 1, IsNUL: true}
	}
	r.newlines += bytes.Count(p[:n], []byte("\n"))
	if errors.Is(err, encoding.ErrInvalidUTF8) {
		err = fmt.Errorf("line %d: invalid UTF-8: save the history as UTF-8", r.newlines+1)
	}
	if err != io.EOF {
		r.err = err
	}
	return n, err
}

// converter is an io.Reader of the EDN that next appends, one entry per call.
type converter struct {
	next func(dst []byte) ([]byte, error)
	buf  []byte
	read int // the number of bytes of buf that were returned
	err  error
}

func (c *converter) Read(p []byte) (int, error) {
	for c.read == len(c.buf) {
		if c.err != nil {
			return 0, c.err
		}
		c.buf, c.err = c.next(c.buf[:0])
		c.read = 0
	}
	n := copy(p, c.buf[c.read:])
	c.read += n
	return n, nil
}
