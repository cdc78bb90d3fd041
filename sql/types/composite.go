package types

import (
	"bytes"
	"cmp"
	"encoding/json"
	"encoding/json/jsontext"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"conclave/engine/errcode"
	"conclave/sql/sqlerr"
)

// This file has arrays and JSON. A Value keeps either as PostgreSQL's text form in S, such as
// {1,2,NULL}, and an array has the Kind of its elements in N.

// OfArray returns a one-dimensional array.
func OfArray(elem Kind, elements []Value) Value {
	return Value{Type: Array, N: int64(elem), S: string(appendArray(nil, elements, nil))}
}

func appendArray(b []byte, elements []Value, zone *time.Location) []byte {
	b = append(b, '{')
	for i, e := range elements {
		if i > 0 {
			b = append(b, ',')
		}
		switch s := e.Text(zone); {
		case e.IsNull():
			b = append(b, "NULL"...)
		case s == "" || strings.EqualFold(s, "null") ||
			strings.ContainsAny(s, "{},\"\\ \t\n\r\v\f"):
			s = strings.ReplaceAll(strings.ReplaceAll(s, `\`, `\\`), `"`, `\"`)
			b = append(append(append(b, '"'), s...), '"')
		default:
			b = append(b, s...)
		}
	}
	return append(b, '}')
}

// DecodedSize estimates the memory that decoding takes if text is an array or a JSON value, which
// can be fifty times its length.
func DecodedSize(text string) int {
	const perElement, perObject = 100, 400
	if text = strings.TrimLeft(text, whiteSpace); text == "" || text[0] != '{' && text[0] != '[' {
		return 0
	}
	return perElement*(strings.Count(text, ",")+strings.Count(text, "[")) +
		perObject*strings.Count(text, "{")
}

// Elements returns the elements of an array.
func (v Value) Elements() []Value {
	elements, _ := parseElements(v.S, Of(Kind(v.N)), nil) // the text is valid by construction
	return elements
}

func parseArray(s string, t Type, zone *time.Location) (Value, *sqlerr.Error) {
	if strings.HasPrefix(s, "[") && strings.Contains(s, "]=") {
		return Value{}, sqlerr.Unsupported("arrays with explicit bounds").WithCode(errcode.Type)
	}
	elements, err := parseElements(s, t.Scalar(), zone)
	return OfArray(t.Elem, elements), err
}

const whiteSpace = " \t\n\r\v\f"

func parseElements(s string, elem Type, zone *time.Location) (list []Value, err *sqlerr.Error) {
	rest, opens := strings.CutPrefix(s, "{")
	if opens && strings.TrimLeft(rest, whiteSpace) == "}" {
		return nil, nil
	}
	for ; opens; rest = rest[1:] {
		rest = strings.TrimLeft(rest, whiteSpace)
		if strings.HasPrefix(rest, "{") && list == nil {
			return nil, sqlerr.Unsupported("arrays of several dimensions")
		}
		text, isPlain, after := cutElement(rest)
		rest = strings.TrimLeft(after, whiteSpace)
		if isPlain && text == "" || rest != "}" && !strings.HasPrefix(rest, ",") {
			break
		}
		var v Value
		if !isPlain || !strings.EqualFold(text, "null") {
			v, err = Parse(text, elem, zone)
		}
		list = append(list, v)
		if err != nil || rest == "}" {
			return list, err
		}
	}
	return nil, invalid(s, ArrayOf(elem.Kind))
}

// cutElement splits s after the first element of an array. isPlain is set if that has neither quotes
// nor escapes, so that it can be NULL.
func cutElement(s string) (text string, isPlain bool, rest string) {
	body, isQuoted := strings.CutPrefix(s, `"`)
	var b []byte
	kept := 0 // the length of b without trailing spaces
	isPlain = !isQuoted
	for i := 0; i < len(body); i++ {
		switch c := body[i]; {
		case c == '\\' && i+1 < len(body):
			i++
			b, kept, isPlain = append(b, body[i]), len(b)+1, false
		case isQuoted && c == '"':
			return string(b), false, body[i+1:]
		case !isQuoted && strings.IndexByte(`,{}"`, c) >= 0:
			return string(b[:kept]), isPlain, body[i:]
		case strings.IndexByte(whiteSpace, c) >= 0:
			b = append(b, c)
		default:
			b, kept = append(b, c), len(b)+1
		}
	}
	return "", true, ""
}

// parseJSON validates a JSON text. json keeps it as it is; jsonb is normalized.
func parseJSON(s string, kind Kind) (Value, *sqlerr.Error) {
	if !json.Valid([]byte(s)) {
		return Value{}, invalid(s, Of(JSON))
	}
	if kind == JSON {
		return Value{Type: JSON, S: s}, nil
	}
	if err := CheckJSONEscapes(s); err != nil {
		return Value{}, err
	}
	return OfJSONB(DecodeJSON(s)), nil
}

// CheckJSONEscapes fails if a string in a valid JSON text cannot be converted to text: it has the
// character zero, or half of a surrogate pair.
func CheckJSONEscapes(s string) *sqlerr.Error {
	if !strings.Contains(s, `\u`) {
		return nil
	}
	decoder := jsontext.NewDecoder(strings.NewReader(s), jsontext.AllowDuplicateNames(true))
	for {
		token, err := decoder.ReadToken()
		switch {
		case err == io.EOF:
			return nil
		case err != nil:
			return sqlerr.New(sqlerr.InvalidText, "a JSON string has half of a surrogate pair")
		case token.Kind() == jsontext.KindString && strings.Contains(token.String(), "\x00"):
			return sqlerr.New(sqlerr.UntranslatableCharacter, `\u0000 cannot be converted to text`)
		}
	}
}

// DecodeJSON decodes a valid JSON text, with its numbers as json.Number.
func DecodeJSON(s string) (tree any) {
	d := json.NewDecoder(strings.NewReader(s))
	d.UseNumber()
	_ = d.Decode(&tree) // the text is valid
	return tree
}

// OfJSONB returns the jsonb value for a result of DecodeJSON.
func OfJSONB(tree any) Value {
	var b bytes.Buffer
	writeJSONB(&b, tree)
	return Value{Type: JSONB, S: b.String()}
}

// sortedKeys returns the keys of an object in the order of jsonb, in which shorter keys come first.
func sortedKeys(object map[string]any) []string {
	return slices.SortedFunc(maps.Keys(object), func(x, y string) int {
		return cmp.Or(len(x)-len(y), strings.Compare(x, y))
	})
}

// CompareJSON orders two results of DecodeJSON as jsonb does: first by their types, and arrays and
// objects then by their sizes.
func CompareJSON(a, b any) int {
	if order := jsonRank(a) - jsonRank(b); order != 0 {
		return order
	}
	switch a := a.(type) {
	case string:
		return strings.Compare(a, b.(string))
	case json.Number:
		return compareDecimals(string(a), string(b.(json.Number)))
	case []any:
		if b := b.([]any); len(a) == len(b) {
			return slices.CompareFunc(a, b, CompareJSON)
		}
		return len(a) - len(b.([]any))
	case map[string]any:
		return CompareJSON(members(a), members(b.(map[string]any)))
	}
	return 0
}

func jsonRank(tree any) int {
	switch tree := tree.(type) {
	case nil:
		return 0
	case string:
		return 1
	case json.Number:
		return 2
	case bool:
		return 3 + int(OfBool(tree).N)
	case []any:
		return 5
	}
	return 6
}

// members returns the keys of an object, each followed by its value.
func members(object map[string]any) (list []any) {
	for _, key := range sortedKeys(object) {
		list = append(list, key, object[key])
	}
	return list
}

// withoutZeros removes the trailing zeros of all fractions in a result of DecodeJSON, in place.
func withoutZeros(tree any) any {
	switch tree := tree.(type) {
	case json.Number:
		return json.Number(trimZeros(string(tree)))
	case []any:
		for i := range tree {
			tree[i] = withoutZeros(tree[i])
		}
	case map[string]any:
		for key := range tree {
			tree[key] = withoutZeros(tree[key])
		}
	}
	return tree
}

// writeJSONB writes the normal form of jsonb.
func writeJSONB(b *bytes.Buffer, tree any) {
	separate := func(i int) {
		if i > 0 {
			b.WriteString(", ")
		}
	}
	switch tree := tree.(type) {
	case map[string]any:
		b.WriteByte('{')
		for i, key := range sortedKeys(tree) {
			separate(i)
			writeJSONB(b, key)
			b.WriteString(": ")
			writeJSONB(b, tree[key])
		}
		b.WriteByte('}')
	case []any:
		b.WriteByte('[')
		for i, element := range tree {
			separate(i)
			writeJSONB(b, element)
		}
		b.WriteByte(']')
	case json.Number:
		v, _ := parseNumeric(string(tree))
		b.WriteString(cmp.Or(v.S, string(tree)))
	default:
		e := json.NewEncoder(b)
		e.SetEscapeHTML(false)
		_ = e.Encode(tree) // a string, a boolean or null
		// Remove the newline that Encode appends.
		b.Truncate(b.Len() - 1)
	}
}
