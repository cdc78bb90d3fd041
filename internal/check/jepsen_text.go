package check

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"strings"
)

// textEntries converts Jepsen's history.txt. A line holds the process, the type, the function, the
// value as EDN and optionally an error, separated by tabs or spaces:
//
//	3	:fail	:txn	[[:append 7 1] [:r 8 nil]]	[:conflict "..."]
//
// An error is printed without quotes, so it can continue on further lines.
type textEntries struct {
	in      *bufio.Reader
	line    int
	inError bool // the previous entry may continue
}

// textEntry is a line of history.txt. rest is the value and the error.
type textEntry struct {
	process, typ string
	rest         []byte
}

// parseTextEntry splits a line, and reports whether it has the type of an entry.
func parseTextEntry(line []byte) (e textEntry, ok bool) {
	field := func() string {
		line = bytes.TrimLeft(line, whitespace)
		end := bytes.IndexAny(line, whitespace)
		if end < 0 {
			end = len(line)
		}
		text := line[:end]
		line = line[end:]
		return string(text)
	}
	e.process, e.typ, _ = field(), field(), field()
	e.rest = bytes.TrimSpace(line)
	return e, isEntryType(e.typ)
}

func (e *textEntry) isClient() bool {
	return e.process != "" && strings.Trim(e.process, "0123456789") == ""
}

// next appends the next line to dst.
func (t *textEntries) next(dst []byte) ([]byte, error) {
	line, err := t.in.ReadBytes('\n')
	t.line++
	if err != nil && err != io.EOF {
		return dst, err
	}
	e, isEntry := parseTextEntry(line)
	switch {
	case e.process == "": // a blank line
	case !isEntry && t.inError && !(e.isClient() && strings.HasPrefix(e.typ, ":")):
		// a further line of the previous entry's error, and not an entry with a mistyped type
	case !isEntry:
		return dst, fmt.Errorf("line %d: expected a process, a type (:invoke, :ok, :fail or :info), "+
			"a function and a value, separated by tabs", t.line)
	case e.process[0] == ':' || e.process == "nemesis":
		t.inError = true
	case !e.isClient():
		return dst, fmt.Errorf("line %d: the process must be a number or :nemesis, not %q", t.line,
			e.process)
	default:
		end := formEnd(e.rest)
		if end <= 0 {
			return dst, fmt.Errorf("line %d: the value is missing or incomplete", t.line)
		}
		t.inError = end < len(e.rest)
		dst = fmt.Appendf(dst, "{:type :%s :process %s :value %s}", strings.TrimPrefix(e.typ, ":"),
			e.process, e.rest[:end])
	}
	return append(dst, '\n'), err
}

// formEnd returns the length of the EDN form at the start of text, or -1 if it is incomplete.
func formEnd(text []byte) int {
	depth := 0
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '[', '(', '{':
			depth++
		case ']', ')', '}':
			depth--
		case '\\':
			i++
		case '"':
			if i = stringEnd(text, i) - 1; i >= len(text) {
				return -1
			}
		case ' ', '\t':
			if depth == 0 {
				return i
			}
		}
	}
	if depth != 0 {
		return -1
	}
	return len(text)
}

// stringEnd returns the index after the string that begins at text[start], which is greater than
// len(text) if the string is not terminated.
func stringEnd(text []byte, start int) int {
	i := start + 1
	for ; i < len(text) && text[i] != '"'; i++ {
		if text[i] == '\\' {
			i++
		}
	}
	return i + 1
}
