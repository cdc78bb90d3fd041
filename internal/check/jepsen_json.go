package check

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"strings"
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
	// values is reused by each call of appendEDN.
	values jsontext.Decoder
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
	dst = j.appendEDN(append(dst, " :process "...), e.Process)
	dst = j.appendEDN(append(dst, " :value "...), e.Value)
	dst = j.appendEDN(append(dst, " :versions "...), e.Versions)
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
func (j *jsonEntries) appendEDN(dst, value []byte) []byte {
	if value == nil {
		return append(dst, "nil"...)
	}
	d := &j.values
	d.Reset(bytes.NewBuffer(value), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	for kind := d.PeekKind(); kind != jsontext.KindInvalid; kind = d.PeekKind() {
		parent, numBefore := d.StackIndex(d.StackDepth())
		isEnd := kind == jsontext.KindEndArray || kind == jsontext.KindEndObject
		if numBefore > 0 && !isEnd {
			dst = append(dst, ' ')
		}
		if isEnd || kind == jsontext.KindBeginArray || kind == jsontext.KindBeginObject {
			_, _ = d.ReadToken() // the value is valid
			dst = append(dst, byte(kind))
			continue
		}
		literal, _ := d.ReadValue()
		switch kind {
		case jsontext.KindNull:
			dst = append(dst, "nil"...)
		case jsontext.KindString:
			mayBeOp := d.StackDepth() == 2 && parent == jsontext.KindBeginArray && numBefore == 0
			dst = appendString(dst, literal, mayBeOp)
		default:
			dst = append(dst, literal...)
		}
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
	if bytes.IndexByte(quoted, '\\') < 0 {
		return append(dst, quoted...)
	}
	text, err := jsontext.AppendUnquote(nil, quoted)
	if err != nil { // unpaired surrogates would all become equal
		return append(dst, quoted...)
	}
	dst, _ = jsontext.AppendQuote(dst, text) // the text is UTF-8
	return dst
}
