package lang

import (
	"reflect"
	"slices"
	"strings"

	"conclave/util/text/lazy"
)

// Writes is a list of statements that each write one key, such as Put and Incr, and that run as one
// transaction. In a service's writes, the Text of a Num can contain placeholders.
type Writes []Stmt

// numberTemplate matches text that can be a number once its placeholders are substituted.
var numberTemplate = lazy.Regexp(`^[+-]?([0-9]|\{(key|value|old)\})+$`)

// ParseWrites parses the output of Writes.String. It returns nil for any other text.
func ParseWrites(text string) Writes {
	l := lexer{src: text, pos: Pos{1, 1}}
	c := cursor{toks: l.all()}
	list := c.writes(false)
	c.end()
	if c.err != nil {
		return nil
	}
	return list
}

// writes parses one or more writes separated by &.
func (c *cursor) writes(placeholders bool) (list Writes) {
	for more := true; more; more = c.accept("&") {
		list = append(list, c.oneWrite(placeholders))
	}
	return list
}

// oneWrite parses a write by the form in its row.
func (c *cursor) oneWrite(placeholders bool) Stmt {
	row := c.writeKeyword()
	v := reflect.New(reflect.TypeOf(row.Stmt)).Elem()
	parts := row.syntax.parts
	if parts == nil { // the key is the only argument
		parts = []*element{row.syntax}
	}
	for _, part := range parts {
		switch {
		case placeholders && part.kind == aNumber && isNumberTemplate(c.peek()):
			v.FieldByIndex(part.field).Set(reflect.ValueOf(Num{Text: c.take().text}))
			if part.flag != nil {
				v.FieldByIndex(part.flag).SetBool(true)
			}
		case !part.optional || c.begins(part):
			readElement(c.rejectAmpersand(), part, v)
		}
	}
	for _, leaf := range row.leaves {
		applyDefault(leaf, v)
	}
	return v.Interface()
}

// writeKeyword consumes the keyword of an operation that writes, and returns its row. If there is
// none, it fails and returns the row of DELETE.
func (c *cursor) writeKeyword() *Row {
	for _, row := range rows {
		if !row.operation().Writes() {
			continue
		}
		if c.accept(row.Word) || (row.Also != "" && c.accept(row.Also)) {
			return row
		}
	}
	c.fail()
	return RowOf(Delete{})
}

func isNumberTemplate(t *token) bool {
	return t.isWord() && strings.Contains(t.text, "{") && numberTemplate().MatchString(t.text)
}

// rejectAmpersand fails if the next token is &, where a write still needs an argument.
func (c *cursor) rejectAmpersand() *cursor {
	if t := c.peek(); t.kind == kWord && t.text == "&" {
		c.failf(t.pos, `the write before & is incomplete (to use it as data, quote it: "&")`)
	}
	return c
}

// String returns the canonical text. Sagas store it in their state keys.
func (list Writes) String() string {
	w := writer{Builder: new(strings.Builder), inWrites: true}
	for i, st := range list {
		w.emitIf(i > 0, kw("&"))
		if row := RowOf(st); row.operation().Writes() {
			w.emit(row.Word)
			writeElement(&w, row.syntax, reflect.ValueOf(st))
		}
	}
	return strings.TrimPrefix(w.String(), " ")
}

// Keys returns the written keys, in order.
func (list Writes) Keys() (keys []string) {
	for _, st := range list {
		if row := RowOf(st); row.operation().Writes() {
			key := row.leaves[0]
			keys = append(keys, reflect.ValueOf(st).FieldByIndex(key.field).String())
		}
	}
	return keys
}

func (l *limits) writes(lists ...Writes) {
	for _, st := range slices.Concat(lists...) {
		if msg := CheckLimits(st); msg != "" {
			l.failf("%s", msg)
		}
	}
}
