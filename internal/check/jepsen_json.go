package check

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"
)

// jsonEntries converts a Jepsen history from JSON, in which keywords are strings:
//
//	{"type":"ok","f":"txn","process":0,"value":[["append","x",1],["r","y",null]]}
type jsonEntries struct {
	decoder *json.Decoder
	pending bytes.Buffer // the input from offset on that the decoder has read
	offset  int64
	line    int // the line of offset
	outLine int // the line that the output has reached
	inArray bool
}

func newJSONEntries(in io.Reader) *jsonEntries {
	j := &jsonEntries{line: 1, outLine: 1}
	j.decoder = json.NewDecoder(io.TeeReader(in, &j.pending))
	return j
}

// jsonEntry holds the keys that the checker uses.
type jsonEntry struct{ Type, Process, Value, Versions json.RawMessage }

// next appends the next entry to dst, or consumes a bracket of the enclosing array.
func (j *jsonEntries) next(dst []byte) ([]byte, error) {
	more := j.decoder.More()
	j.skipToValue()
	if !more || !j.inArray && bytes.HasPrefix(j.pending.Bytes(), []byte("[")) {
		_, err := j.decoder.Token()
		if err == nil || err == io.EOF && !j.inArray {
			j.inArray = !j.inArray
			return dst, err
		}
		return dst, j.explain(err)
	}
	var e jsonEntry
	err := j.decoder.Decode(&e)
	// The decoder may have read further input, so move j.line on to the start of the entry.
	j.skipSeparators()
	if err != nil {
		return dst, j.explain(err)
	}
	for ; j.outLine < j.line; j.outLine++ {
		dst = append(dst, '\n')
	}
	typ := unquote(e.Type)
	switch {
	case unquote(e.Process) == "nemesis":
		return dst, nil
	case !isEntryType(typ):
		return dst, fmt.Errorf(`line %d: "type" must be "invoke", "ok", "fail" or "info"`, j.line)
	}
	dst = append(append(dst, "{:type :"...), typ...)
	dst = appendEDN(append(dst, " :process "...), e.Process)
	dst = appendEDN(append(dst, " :value "...), e.Value)
	dst = appendEDN(append(dst, " :versions "...), e.Versions)
	return append(dst, '}'), nil
}

// skipToValue advances to the value or bracket that the decoder reads next.
func (j *jsonEntries) skipToValue() {
	j.skip(int(j.decoder.InputOffset() - j.offset))
	j.skipSeparators()
}

func (j *jsonEntries) skipSeparators() {
	j.skip(j.pending.Len() - len(bytes.TrimLeft(j.pending.Bytes(), whitespace+",")))
}

func (j *jsonEntries) skip(n int) {
	if n > 0 {
		j.line += bytes.Count(j.pending.Next(n), []byte("\n"))
		j.offset += int64(n)
	}
}

// explain adds the line number to an error of the decoder.
func (j *jsonEntries) explain(err error) error {
	var typeErr *json.UnmarshalTypeError
	switch {
	case errors.As(err, &typeErr):
		return fmt.Errorf("line %d: expected a JSON object, found %s", j.line, typeErr.Value)
	case err == io.EOF || err == io.ErrUnexpectedEOF:
		return fmt.Errorf("line %d: invalid JSON: unexpected end of file", j.line)
	}
	// The offset in a streaming decoder's error omits some input, so the value is decoded again.
	line, text := j.line, j.pending.Bytes()
	var syntax *json.SyntaxError
	if errors.As(json.NewDecoder(bytes.NewReader(text)).Decode(new(json.RawMessage)), &syntax) {
		line += bytes.Count(text[:max(0, syntax.Offset-1)], []byte("\n"))
	}
	return fmt.Errorf("line %d: invalid JSON: %w", line, err)
}

// unquote returns the text of a JSON string that stands for a keyword, without its colon if any.
func unquote(value []byte) string {
	return strings.TrimPrefix(string(bytes.Trim(value, `"`)), ":")
}

// appendEDN appends a valid JSON value as EDN on one line. The first element of each list in a list
// becomes a keyword if it names an operation.
func appendEDN(dst, value []byte) []byte {
	if value == nil {
		return append(dst, "nil"...)
	}
	depth, isFirst := 0, false
	for i := 0; i < len(value); i++ {
		switch c := value[i]; c {
		case ' ', '\t', '\r', '\n':
			continue
		case '[', '{':
			dst, depth = append(dst, c), depth+1
		case ']', '}':
			dst, depth = append(dst, c), depth-1
		case ',', ':':
			dst = append(dst, ' ')
		case 'n':
			dst, i = append(dst, "nil"...), i+len("ull")
		case '"':
			end := stringEnd(value, i)
			dst, i = appendString(dst, value[i:end], isFirst), end-1
		default:
			dst = append(dst, c)
		}
		isFirst = depth == 2 && value[i] == '['
	}
	return dst
}

// appendString appends a JSON string. Escapes are normalized, so that equal strings are equal text.
func appendString(dst, quoted []byte, mayBeOp bool) []byte {
	if mayBeOp {
		if name := unquote(quoted); name == "r" || name == "w" || name == "append" {
			return append(append(dst, ':'), name...)
		}
	}
	var s string
	if bytes.IndexByte(quoted, '\\') < 0 || json.Unmarshal(quoted, &s) != nil ||
		strings.ContainsRune(s, utf8.RuneError) { // unpaired surrogates would all become equal
		return append(dst, quoted...)
	}
	return appendQuoted(dst, s)
}

// appendQuoted appends s as a string that escapes only what JSON must escape.
func appendQuoted(dst []byte, s string) []byte {
	dst = append(dst, '"')
	for _, c := range []byte(s) {
		switch {
		case c == '"' || c == '\\':
			dst = append(dst, '\\', c)
		case c < ' ':
			dst = fmt.Appendf(dst, `\u%04x`, c)
		default:
			dst = append(dst, c)
		}
	}
	return append(dst, '"')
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
