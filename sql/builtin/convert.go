package builtin

import (
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// defineConversions defines the functions that turn text into bytes, and rows into JSON.
func (r registry) defineConversions() {
	r.def("convert_to", "text name > bytea", func(_ *Context, a []value) (value, *sqlerr.Error) {
		return value{Type: types.Bytea, S: a[0].S}, requireUTF8(a[1].S)
	}, usesOutputFormat)
	r.def("convert_from", "bytea name > text", func(_ *Context, a []value) (value, *sqlerr.Error) {
		if err := requireUTF8(a[1].S); err != nil {
			return value{}, err
		}
		if !utf8.ValidString(a[0].S) || strings.Contains(a[0].S, "\x00") {
			return value{}, sqlerr.New("22021", `invalid byte sequence for encoding "UTF8"`)
		}
		return text(a[0].S)
	}, usesOutputFormat)
	r.def("char", "text > text", internalChar).Result = types.Of(types.Text).Aliased(types.InternalChar)
	r.def("row_to_json", "json > json", func(_ *Context, a []value) (value, *sqlerr.Error) {
		return a[0], nil // the binder has applied RowToJSON
	}, usesOutputFormat)
	r.def(RowToJSON, "[any] ... > json", func(c *Context, a []value) (value, *sqlerr.Error) {
		var members []string
		for i := 0; i < len(a); i += 2 {
			members = append(members, types.OfJSONB(a[i].S).S+":"+toJSON(c, a[i+1]))
		}
		v, err := text("{" + strings.Join(members, ",") + "}")
		v.Type = types.JSON
		return v, err
	}).CalledOnNull = true
}

// RowToJSON is the function that turns the names and values of a row's columns into an object. No
// statement can name it.
const RowToJSON = "row-to-json"

func requireUTF8(encoding string) *sqlerr.Error {
	if name := strings.ToUpper(encoding); name != "UTF8" && name != "UTF-8" && name != "UNICODE" {
		return sqlerr.Unsupported("encodings other than UTF-8")
	}
	return nil
}

// Quantified returns the function for x f ANY (array), or with all for x f ALL (array). f takes two
// strings and returns a boolean.
func Quantified(f *Func, all bool) *Func {
	call := func(c *Context, a []value) (value, *sqlerr.Error) {
		if a[1].IsNull() {
			return value{}, nil
		}
		result := types.OfBool(all)
		for _, pattern := range a[1].Elements() {
			if a[0].IsNull() || pattern.IsNull() {
				result = value{}
				continue
			}
			if v, err := f.Call(c, []value{a[0], pattern}); err != nil || v.IsTrue() != all {
				return v, err
			}
		}
		return result, nil
	}
	return &Func{
		Args: []types.Type{f.Args[0], types.ArrayOf(types.Text)}, Result: f.Result, CalledOnNull: true,
		ChangedIn: f.ChangedIn, Call: call,
	}
}

// internalChar is the cast to "char", which keeps one byte. Outside ASCII that is written as \ooo.
func internalChar(_ *Context, a []value) (value, *sqlerr.Error) {
	s := a[0].S + "\x00"
	if n, err := strconv.ParseUint(strings.TrimPrefix(a[0].S, `\`), 8, 8); err == nil && len(s) == 5 &&
		s[0] == '\\' {
		s = string([]byte{byte(n)})
	}
	if s[0] >= utf8.RuneSelf {
		return text(fmt.Sprintf(`\%o`, s[0]))
	}
	return text(strings.TrimSuffix(s[:1], "\x00"))
}

// EnumText returns the name of an enum or of its array, as PostgreSQL prints it.
func EnumText(t types.Type, withSchema bool) string {
	text := QuoteIdent(t.LocalName()) + strings.TrimPrefix(t.String(), t.LocalName())
	if withSchema {
		return QuoteIdent(schema.SchemaOfEnum(t)) + "." + text
	}
	return text
}
