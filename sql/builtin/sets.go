package builtin

import (
	"encoding/json"
	"strings"

	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// This file has the set-returning functions other than generate_series and unnest. Each is defined
// to return an array, which the binder unnests.

// ReturnsSet reports whether the elements of a function's result are its rows.
func ReturnsSet(name string) bool {
	switch name {
	case "json_array_elements", "jsonb_array_elements", "json_array_elements_text",
		"jsonb_array_elements_text", "json_object_keys", "jsonb_object_keys", "string_to_table",
		"regexp_split_to_table":
		return true
	}
	return false
}

func (r registry) defineSets() {
	for _, k := range []types.Kind{types.JSON, types.JSONB} {
		name := k.ShortName()
		r.def(name+"_array_elements", name+" > _"+name,
			func(_ *Context, a []value) (value, *sqlerr.Error) {
				list, err := jsonElements(a[0])
				return types.OfArray(k, list), err
			})
		r.def(name+"_array_elements_text", name+" > _text",
			func(_ *Context, a []value) (value, *sqlerr.Error) {
				list, err := jsonElements(a[0])
				for i := range list {
					list[i] = jsonText(list[i])
				}
				return types.OfArray(types.Text, list), err
			})
		r.def(name+"_object_keys", name+" > _text", jsonKeys)
	}
	r.def("string_to_array string_to_table", "text text > _text",
		func(_ *Context, a []value) (value, *sqlerr.Error) {
			switch {
			case a[0].IsNull():
				return value{}, nil
			case a[1].IsNull(): // into its characters
				return textArray(strings.Split(a[0].S, "")), nil
			}
			return textArray(split(a[0].S, a[1].S)), nil
		}).lacks("text text text").CalledOnNull = true
	r.def("regexp_split_to_array regexp_split_to_table", "text text [text] > _text",
		func(c *Context, a []value) (value, *sqlerr.Error) {
			re, err := c.compile(a[1].S, optional(a, 2, ""), a[0].S, needsSpan)
			if err != nil {
				return value{}, err
			}
			s := a[0].S
			matches, err := c.findAll(re, s, -1)
			var parts []string
			at := 0
			for _, m := range matches {
				if m[1] > at && m[0] < len(s) { // an empty match at either end of a part splits nothing
					parts, at = append(parts, s[at:m[0]]), m[1]
				}
			}
			return textArray(append(parts, s[at:])), err
		}, usesUnicode)
}

func textArray(parts []string) value {
	list := make([]value, len(parts))
	for i, part := range parts {
		list[i] = types.OfText(part)
	}
	return types.OfArray(types.Text, list)
}

func jsonElements(v value) (list []value, _ *sqlerr.Error) {
	var elements []json.RawMessage
	if json.Unmarshal([]byte(v.S), &elements) != nil || elements == nil {
		return nil, sqlerr.New(sqlerr.InvalidParameter, "this JSON value is not an array")
	}
	for _, e := range elements {
		list = append(list, value{Type: v.Type, S: string(e)})
	}
	return list, nil
}

// jsonKeys returns the keys of an object in the order of its text, which is valid JSON.
func jsonKeys(_ *Context, a []value) (value, *sqlerr.Error) {
	d := json.NewDecoder(strings.NewReader(a[0].S))
	if first, _ := d.Token(); first != json.Delim('{') {
		return value{}, sqlerr.New(sqlerr.InvalidParameter, "this JSON value is not an object")
	}
	var keys []string
	for d.More() {
		key, _ := d.Token()
		if d.Decode(new(json.RawMessage)) != nil {
			break
		}
		keys = append(keys, key.(string))
	}
	return textArray(keys), nil
}
