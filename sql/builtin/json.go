package builtin

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// This file has the JSON functions and operators. A JSON value keeps its text in the field S.

func (r registry) defineJSON() {
	for _, k := range []types.Kind{types.JSON, types.JSONB} {
		name := k.ShortName()
		for op, arg := range map[string][]string{"->": {" text", " int"}, "#>": {" _text"}} {
			for _, arg := range arg {
				r.def(op, name+arg+" > "+name, func(_ *Context, a []value) (value, *sqlerr.Error) {
					return jsonPath(a[0], a[1]), types.CheckJSONEscapes(a[0].S)
				})
				// The operators ->> and #>> select the same value, and return it as text.
				r.def(op+">", name+arg+" > text", func(_ *Context, a []value) (value, *sqlerr.Error) {
					return jsonText(jsonPath(a[0], a[1])), types.CheckJSONEscapes(a[0].S)
				})
			}
		}
		r.def(name+"_typeof", name+" > text", func(_ *Context, a []value) (value, *sqlerr.Error) {
			// The first character tells the type. For a number, IndexByte gives -1.
			names := []string{"number", "object", "array", "string", "boolean", "boolean", "null"}
			return text(names[1+strings.IndexByte(`{["tfn`, strings.TrimSpace(a[0].S)[0])])
		})
		r.def(name+"_array_length", name+" > int4", func(_ *Context, a []value) (value, *sqlerr.Error) {
			list, err := jsonElements(a[0])
			return types.OfInt(int64(len(list))), err
		})
		r.def("to_"+name, "any > "+name, func(c *Context, a []value) (value, *sqlerr.Error) {
			return types.Parse(toJSON(c, a[0]), types.Of(k), nil)
		}, usesOutputFormat)
		r.def(name+"_extract_path_text", name+" text ... > text",
			func(_ *Context, a []value) (value, *sqlerr.Error) {
				return jsonText(jsonPath(a[0], types.OfArray(types.Text, a[1:]))), nil
			})
		r.def(name+"_build_array", "[any] ... > "+name,
			func(c *Context, a []value) (value, *sqlerr.Error) {
				return jsonArray(c, a, k)
			}, usesOutputFormat).CalledOnNull = true
		r.def(name+"_build_object", "[any] ... > "+name,
			func(c *Context, a []value) (value, *sqlerr.Error) {
				return jsonObject(c, a, k)
			}, usesOutputFormat).CalledOnNull = true
	}
}

// defineJSONB defines the operators that only jsonb has.
func (r registry) defineJSONB() {
	r.def("@>", "jsonb jsonb > bool", func(c *Context, a []value) (value, *sqlerr.Error) {
		return jsonContains(c, a[0], a[1])
	})
	r.def("<@", "jsonb jsonb > bool", func(c *Context, a []value) (value, *sqlerr.Error) {
		return jsonContains(c, a[1], a[0])
	})
	r.def("?", "jsonb text > bool", func(_ *Context, a []value) (value, *sqlerr.Error) {
		return types.OfBool(jsonHas(a[0], a[1])), nil
	})
	r.def("||", "jsonb jsonb > jsonb", jsonConcat)
	r.def("[]", "jsonb text > jsonb", func(_ *Context, a []value) (value, *sqlerr.Error) {
		return jsonPath(a[0], types.OfArray(types.Text, a[1:])), nil
	}).lacks("jsonb int4")
	for _, op := range []string{"?|", "?&"} { // any or all of the keys
		r.def(op, "jsonb _text > bool", func(c *Context, a []value) (_ value, err *sqlerr.Error) {
			// The first key that is present decides ?|, and the first that is absent decides ?&.
			decisive := op == "?|"
			isDecided := slices.ContainsFunc(a[1].Elements(), func(key value) bool {
				err = c.spend(10 * len(a[0].S))
				return err != nil || !key.IsNull() && jsonHas(a[0], key) == decisive
			})
			return types.OfBool(isDecided == decisive), err
		})
	}
	r.def("-", "jsonb text > jsonb", jsonRemoveKey).lacks("jsonb _text", "jsonb int4")
	r.def("#-", "jsonb _text > jsonb", func(_ *Context, a []value) (value, *sqlerr.Error) {
		return jsonEdit(a[0], a[1].Elements(), nil)
	})
	r.def("jsonb_set", "jsonb _text jsonb [bool] > jsonb", jsonSet)
}

// jsonSet implements jsonb_set. With false as its last argument, a missing member is not created.
func jsonSet(_ *Context, a []value) (value, *sqlerr.Error) {
	if len(a) > 3 && !a[3].IsTrue() && jsonPath(a[0], a[1]).IsNull() {
		return a[0], nil
	}
	return jsonEdit(a[0], a[1].Elements(), []any{types.DecodeJSON(a[2].S)})
}

// jsonHas reports whether v has a key, is an array with that string, or is that string.
func jsonHas(v, key value) bool {
	if !jsonPath(v, key).IsNull() {
		return true
	}
	found, _ := jsonContains(new(Context), v, types.OfJSONB(key.S)) // without a Poller it cannot fail
	return found.IsTrue()
}

// jsonRemoveKey removes a member from an object, or the equal strings from an array.
func jsonRemoveKey(_ *Context, a []value) (value, *sqlerr.Error) {
	if list, is := types.DecodeJSON(a[0].S).([]any); is {
		return types.OfJSONB(slices.DeleteFunc(list, func(e any) bool { return e == a[1].S })), nil
	}
	return jsonEdit(a[0], a[1:], nil)
}

// jsonEdit replaces what a path selects in v with the only element of with, or removes it if with
// is empty.
func jsonEdit(v value, path []value, with []any) (value, *sqlerr.Error) {
	if v.S[0] != '{' && v.S[0] != '[' {
		return value{}, sqlerr.New(sqlerr.InvalidParameter, "a scalar JSON value has no members")
	}
	tree := types.DecodeJSON(v.S)
	if err := checkPath(tree, path); err != nil && (with != nil || len(v.S) > len("[]")) {
		return value{}, err
	}
	result := types.OfJSONB(edited(tree, path, with))
	_, err := text(result.S)
	return result, err
}

// checkPath fails if a step of a path that leads into tree is NULL, or is no index for its array.
func checkPath(tree any, path []value) *sqlerr.Error {
	for n, step := range path {
		i, err := strconv.Atoi(step.S)
		object, isObject := tree.(map[string]any)
		switch list, isList := tree.([]any); {
		case step.IsNull():
			return sqlerr.New(sqlerr.NullValueNotAllowed, "element %d of the path is NULL", n+1)
		case isList && err != nil:
			return sqlerr.New(sqlerr.InvalidText, "element %d of the path is not an integer", n+1)
		case isList && -len(list) <= i && i < len(list):
			tree = list[(i+len(list))%len(list)]
		case isObject && object[step.S] != nil:
			tree = object[step.S]
		default:
			return nil
		}
	}
	return nil
}

// edited is jsonEdit for a decoded value. Only the last step of the path can be created.
func edited(tree any, path []value, with []any) any {
	if len(path) == 0 {
		return tree
	}
	key, isLast := path[0].S, len(path) == 1
	switch tree := tree.(type) {
	case map[string]any:
		if member, found := tree[key]; found && !isLast {
			tree[key] = edited(member, path[1:], with)
		} else if isLast && with == nil {
			delete(tree, key)
		} else if isLast {
			tree[key] = with[0]
		}
	case []any:
		i, err := strconv.Atoi(key)
		if i < 0 { // counted from the end
			i += len(tree)
		}
		if err == nil && isLast {
			return slices.Replace(tree, min(max(i, 0), len(tree)), min(max(i, -1), len(tree)-1)+1,
				with...)
		} else if err == nil && 0 <= i && i < len(tree) {
			tree[i] = edited(tree[i], path[1:], with)
		}
	}
	return tree
}

// jsonPath returns the member or element of v that a key, an index or an array of them selects.
func jsonPath(v, step value) value {
	var object map[string]json.RawMessage
	var list []json.RawMessage
	var found json.RawMessage
	switch step.Type {
	case types.Array:
		for _, step := range step.Elements() {
			if n, err := strconv.ParseInt(step.S, 10, 64); err == nil &&
				strings.HasPrefix(strings.TrimSpace(v.S), "[") {
				step = types.OfInt(n)
			}
			v = jsonPath(v, step)
		}
		return v
	case types.Text:
		_ = json.Unmarshal([]byte(v.S), &object) // another kind of value has no members
		found = object[step.S]
	case types.Int:
		if v.Type == types.JSONB && v.S[0] != '[' && v.S[0] != '{' {
			v.S = "[" + v.S + "]" // PostgreSQL stores a scalar as an array of one element
		}
		if _ = json.Unmarshal([]byte(v.S), &list); step.N < 0 {
			step.N += int64(len(list))
		}
		if 0 <= step.N && step.N < int64(len(list)) {
			found = list[step.N]
		}
	}
	if found == nil {
		return value{}
	}
	return value{Type: v.Type, S: string(found)}
}

// jsonText returns a JSON value as text. A string loses its quotes.
func jsonText(v value) value {
	switch {
	case v.IsNull() || v.S == "null":
		return value{}
	case v.S[0] == '"':
		v.S = types.DecodeJSON(v.S).(string)
	}
	return types.OfText(v.S)
}

// toJSON returns the JSON text for a SQL value.
func toJSON(c *Context, v value) string {
	switch s := v.Text(c.Zone); {
	case v.IsNull():
		return "null"
	case v.Type == types.Bool:
		return v.String()
	case v.Type == types.JSON, v.Type == types.JSONB, v.Type.IsNumber() && v.IsFinite():
		return s
	case v.Type == types.Array:
		var parts []string
		for _, e := range v.Elements() {
			parts = append(parts, toJSON(c, e))
		}
		return "[" + strings.Join(parts, ",") + "]"
	case v.Type == types.TimestampTZ && v.IsFinite():
		return `"` + strings.TrimSuffix(v.AsTime(c.Zone).Format("2006-01-02T15:04:05.999999-07:00:00"), ":00") + `"`
	case v.Type == types.Timestamp:
		return `"` + strings.Replace(s, " ", "T", 1) + `"`
	default:
		return types.OfJSONB(s).S
	}
}

// jsonOf returns the JSON array or object with the given elements or members.
func jsonOf(open string, parts []string, end string, kind types.Kind) (value, *sqlerr.Error) {
	v, err := text(open + strings.Join(parts, ", ") + end)
	if err != nil {
		return v, err
	}
	return types.Parse(v.S, types.Of(kind), nil)
}

func jsonArray(c *Context, elements []value, kind types.Kind) (value, *sqlerr.Error) {
	parts := make([]string, len(elements))
	for i, v := range elements {
		parts[i] = toJSON(c, v)
	}
	return jsonOf("[", parts, "]", kind)
}

func jsonObject(c *Context, a []value, kind types.Kind) (value, *sqlerr.Error) {
	var parts []string
	for pair := range slices.Chunk(a, 2) {
		if len(pair) == 1 || pair[0].IsNull() {
			return value{}, sqlerr.New(sqlerr.InvalidParameter,
				"an object needs pairs of a key and a value")
		}
		key := pair[0].Text(c.Zone)
		switch pair[0].Type {
		case types.Array, types.JSON, types.JSONB:
			return value{}, sqlerr.New(sqlerr.InvalidParameter, "the key of an object must be a scalar")
		case types.Bool, types.Timestamp, types.TimestampTZ:
			key = strings.Trim(toJSON(c, pair[0]), `"`)
		}
		parts = append(parts, types.OfJSONB(key).S+" : "+toJSON(c, pair[1]))
	}
	return jsonOf("{", parts, "}", kind)
}

// jsonConcat merges two objects. Other operands are concatenated as arrays.
func jsonConcat(_ *Context, a []value) (value, *sqlerr.Error) {
	if len(a[0].S)+len(a[1].S) > 1<<20 {
		return value{}, TooLong()
	}
	x, y := types.DecodeJSON(a[0].S), types.DecodeJSON(a[1].S)
	left, isObject := x.(map[string]any)
	if right, is := y.(map[string]any); is && isObject {
		maps.Copy(left, right)
		return types.OfJSONB(left), nil
	}
	return types.OfJSONB(append(asList(x), asList(y)...)), nil
}

func asList(tree any) []any {
	if list, is := tree.([]any); is {
		return list
	}
	return []any{tree}
}

// jsonContains computes a @> b. At the top level, an array also contains its bare scalars.
func jsonContains(c *Context, a, b value) (value, *sqlerr.Error) {
	x, y := types.DecodeJSON(a.S), types.DecodeJSON(b.S)
	if a.S[0] == '[' && b.S[0] != '{' {
		y = asList(y)
	}
	s := containment{context: c}
	found := s.contains(x, y)
	return types.OfBool(found), s.err
}

// containment is a search that takes quadratic time in arrays. It ends once err is set.
type containment struct {
	context *Context
	err     *sqlerr.Error
}

func (s *containment) contains(whole, part any) bool {
	if s.err == nil {
		s.err = s.context.spend(50)
	}
	if s.err != nil {
		return false
	}
	switch part := part.(type) {
	case map[string]any:
		object, is := whole.(map[string]any)
		for key, want := range part {
			have, found := object[key]
			is = is && found && s.contains(have, want)
		}
		return is
	case []any:
		list, is := whole.([]any)
		for _, want := range part {
			is = is && slices.ContainsFunc(list, func(have any) bool {
				return s.contains(have, want)
			})
		}
		return is
	}
	return types.CompareJSON(whole, part) == 0
}
