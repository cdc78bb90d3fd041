package service

import (
	"reflect"
	"strconv"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/util/text/phrase"
)

// expander substitutes a change for the placeholders in already parsed writes. Substituted text is
// never parsed again, so data cannot inject syntax.
type expander struct {
	change *engine.Change
	key    string // the changed key without the service's prefix
	err    error  // the first error
}

// expand returns the writes for a change. On error it returns the template unchanged.
func expand(template lang.Writes, prefix string, c *engine.Change) Try {
	e := expander{change: c, key: strings.TrimPrefix(c.Key, prefix)}
	writes := make(lang.Writes, len(template))
	for i, st := range template {
		writes[i] = e.write(st)
		if e.err != nil {
			return Try{template, e.err}
		}
	}
	return Try{Writes: writes}
}

// write expands each argument of st. A PUT of a placeholder without a value becomes a DELETE.
func (e *expander) write(st lang.Stmt) lang.Stmt {
	if st, isPut := st.(lang.Put); isPut {
		v := e.value(lang.NilOr{Value: st.Value})
		if v.Nil {
			return lang.Delete{Key: e.word(st.Key)}
		}
		return lang.Put{Key: e.word(st.Key), Value: v.Value}
	}
	expanded := reflect.New(reflect.TypeOf(st)).Elem()
	expanded.Set(reflect.ValueOf(st))
	for i := range expanded.NumField() {
		switch argument := expanded.Field(i).Addr().Interface().(type) {
		case *string:
			*argument = e.word(*argument)
		case *lang.NilOr:
			*argument = e.value(*argument)
		case *lang.Num:
			*argument = e.number(*argument, lang.Keyword(st))
		}
	}
	return expanded.Interface()
}

// sizeOf returns the bytes of the key and the values of a write.
func sizeOf(st lang.Stmt) (bytes int) {
	fields := reflect.ValueOf(st)
	for i := range fields.NumField() {
		switch argument := fields.Field(i).Interface().(type) {
		case string:
			bytes += len(argument)
		case lang.NilOr:
			bytes += len(argument.Value)
		}
	}
	return bytes
}

// placeholder returns the placeholder that text starts with, or "", and its value.
func (e *expander) placeholder(text string) (name string, value *string) {
	switch {
	case strings.HasPrefix(text, "{key}"):
		return "{key}", &e.key
	case strings.HasPrefix(text, "{value}"):
		return "{value}", e.change.New
	case strings.HasPrefix(text, "{old}"):
		return "{old}", e.change.Old
	}
	return "", nil
}

// value expands a word that may be NIL. A lone placeholder without a value becomes NIL.
func (e *expander) value(v lang.NilOr) lang.NilOr {
	if name, value := e.placeholder(v.Value); v.Nil || name != "" && name == v.Value && value == nil {
		return lang.NilOr{Nil: true}
	}
	return lang.NilOr{Value: e.word(v.Value)}
}

func (e *expander) word(text string) string { return e.text(text, engine.ErrConditionFailed) }

// text expands the placeholders in a word. A placeholder without a value is an error of kind
// missingErr.
func (e *expander) text(text string, missingErr error) string {
	if name, value := e.placeholder(text); name == text && value != nil {
		return *value // shares the memory of a large value
	}
	var b strings.Builder
	for i := 0; i < len(text) && e.err == nil; {
		name, value := e.placeholder(text[i:])
		switch {
		case name == "":
			b.WriteByte(text[i])
		case value == nil:
			e.err = view.Errorf(missingErr, "this change of %s has no %s.", lang.Quote(e.change.Key), name)
		case b.Len()+len(*value) > lang.MaxValue:
			e.err = view.Errorf(engine.ErrLimit, "with %s substituted, a word exceeds 1 MiB.", name)
		default:
			b.WriteString(*value)
		}
		i += max(1, len(name))
	}
	return b.String()
}

// number expands an integer argument of the statement keyword. If the value is -3, -{value} is 3.
func (e *expander) number(by lang.Num, keyword string) lang.Num {
	if !strings.Contains(by.Text, "{") {
		return by
	}
	template, minus := strings.CutPrefix(strings.TrimPrefix(by.Text, "+"), "-")
	text := e.text(template, engine.ErrNotInteger)
	n, err := strconv.ParseInt(text, 10, 64)
	// The smallest int64 is the only number other than 0 that equals its own negation.
	if overflows := minus && n != 0 && n == -n; (err != nil || overflows) && e.err == nil {
		e.err = view.Errorf(engine.ErrNotInteger, "%s is %s, and %s needs a 64-bit integer.",
			template, phrase.Cut(lang.Quote(text), 60), keyword)
	}
	if minus {
		n = -n
	}
	return lang.N(n)
}
