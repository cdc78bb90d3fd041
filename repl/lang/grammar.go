package lang

import (
	"cmp"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// A form (Row.Form) is both the syntax shown in HELP and the grammar that drives the parser:
//
//	STEP node [timer txn]     upper-case words are keywords, lower-case words are arguments
//	KILL COORDINATOR|node     | without spaces chooses between two words
//	[from [to] | PREFIX p]    | with spaces chooses between sequences, up to the bracket
//	{key | RANGE range}       braces enclose a choice that is not optional
//	SPLIT key ...             one or more keys, to the end of the statement
//	[CRASHES n] [DROPS n]     optional parts that start with a keyword can come in any order
//
// Each word is bound by reflection to a field of the statement's struct. An argument goes to the
// field with its own name, else to the field named after the preceding keyword, else to the next
// unbound field. A keyword sets the bool field with its name; a choice of keywords without such
// fields is stored in the next unbound string. HasX or IsX is set when X is present. The field tags
// `from` and `to` give a number's range, and `else` gives its default.

// element is a node of a compiled form: a sequence, a choice or a leaf (one word).
type element struct {
	parts    []*element // the items of a sequence, or the alternatives of a choice
	isChoice bool
	optional bool
	repeated bool

	first    []*element // the FIRST set: the leaves that can start it
	follow   []*element // the FOLLOW set: the leaves that can come after it
	nullable bool       // it can match no tokens

	// For leaves only:
	word         string // a keyword, an operator, or the name of an argument
	kind         *arg   // the kind of an argument; nil for a keyword
	unquotedOnly bool   // matches only if unquoted, because free text is also valid here
	isHidden     bool   // only Row.savedForm has it
	field        []int  // the index of the field that receives it
	flag         []int  // the index of the bool field that records its presence
	defaultTag   string // the field's `else` tag; "" leaves the zero value
	keyword      string // the preceding keyword, which names it in errors, or ""

	min, max int64 // the range of a number
}

// compile builds the grammar from the row's form, unless the statement implements customSyntax.
func (r *Row) compile() {
	if _, custom := syntaxOf(r.Stmt).(customSyntax); custom {
		return
	}
	b := binder{fields: reflect.VisibleFields(reflect.TypeOf(r.Stmt)), taken: map[string]bool{}}
	r.syntax = &element{isChoice: true}
	for line := range strings.SplitSeq(cmp.Or(r.savedForm, r.Form), "\n") {
		_, args, _ := strings.Cut(line, " ")
		b.rest = splitForm(args)
		r.syntax.parts = append(r.syntax.parts, b.alternatives())
	}
	b.finishChoice(r.syntax)
	if len(r.syntax.parts) == 1 {
		r.syntax = r.syntax.parts[0]
	}
	r.leaves = r.syntax.leaves(nil)
	for _, leaf := range r.leaves {
		leaf.isHidden = r.savedForm != "" && !strings.Contains(r.Form, leaf.word)
	}
	r.syntax.computeFirst()
	r.syntax.computeFollow(nil)
}

// splitForm splits a form into its words, brackets, braces, "|", " | " and "...". It runs for every row at
// start-up, where a regular expression would be too slow.
func splitForm(form string) (tokens []string) {
	for form != "" {
		n := strings.IndexAny(form, "[]{}| ")
		switch {
		case strings.HasPrefix(form, " | "), strings.HasPrefix(form, "..."):
			n = 3
		case n < 0:
			n = len(form)
		case n == 0:
			n = 1
		}
		if form[:n] != " " {
			tokens = append(tokens, form[:n])
		}
		form = form[n:]
	}
	return tokens
}

// binder parses a form and binds each word to a struct field.
type binder struct {
	rest   []string // the unparsed words
	fields []reflect.StructField
	taken  map[string]bool
	last   string // the immediately preceding keyword, or ""
}

func (b *binder) next(word string) bool {
	if len(b.rest) == 0 || b.rest[0] != word {
		return false
	}
	b.rest = b.rest[1:]
	return true
}

// alternatives parses up to the closing bracket or the end of the form.
func (b *binder) alternatives() *element { return b.choice(" | ", b.sequence) }

// choice parses one part, or a choice between several that are joined by separator.
func (b *binder) choice(separator string, part func() *element) *element {
	e := &element{isChoice: true}
	for again := true; again; again = b.next(separator) {
		e.parts = append(e.parts, part())
	}
	if len(e.parts) == 1 {
		return e.parts[0]
	}
	b.finishChoice(e)
	return e
}

func (b *binder) sequence() *element {
	s := &element{}
	for len(b.rest) > 0 && !slices.Contains([]string{"]", "}", " | "}, b.rest[0]) {
		switch {
		case b.next("["):
			b.last = ""
			option := b.alternatives()
			option.optional = true
			b.next("]")
			s.parts = append(s.parts, option)
		case b.next("{"):
			s.parts = append(s.parts, b.alternatives())
			b.next("}")
		case b.next("..."):
			leaves := s.parts[len(s.parts)-1].leaves(nil)
			leaves[len(leaves)-1].repeated = true
		default:
			s.parts = append(s.parts, b.choice("|", b.leaf))
		}
	}
	if len(s.parts) == 1 && !s.parts[0].optional {
		return s.parts[0]
	}
	return s
}

// finishChoice orders the alternatives so that free text, which matches anything, is tried last. If
// all alternatives are keywords and none has a bool field, it binds the choice to the next unbound
// string field.
func (b *binder) finishChoice(e *element) {
	var keywords, others, texts []*element
	unbound := len(e.parts) > 1
	for _, p := range e.parts {
		switch {
		case p.parts == nil && p.kind == nil:
			keywords = append(keywords, p)
			unbound = unbound && p.flag == nil
		case p.leading().isText():
			texts = append(texts, p)
		default:
			others = append(others, p)
		}
	}
	e.parts = append(append(keywords, others...), texts...)
	if unbound && len(keywords) == len(e.parts) {
		if f := b.takeUnbound(reflect.String); f != nil {
			for _, k := range keywords {
				k.field = f.Index
			}
		}
	}
}

// leading returns the first leaf of e.
func (e *element) leading() *element {
	for len(e.parts) > 0 {
		e = e.parts[0]
	}
	return e
}

// leaf parses one word, and binds it to its fields.
func (b *binder) leaf() *element {
	word := b.rest[0]
	b.rest = b.rest[1:]
	e := &element{word: word}
	if word == upper(word) {
		if f := b.flag(word); f != nil {
			e.flag = f.Index
		}
		b.last = word
		return e
	}
	f := b.field(word)
	if f == nil && b.last != "" {
		f = b.field(b.last)
	}
	if f == nil {
		f = b.takeUnbound(reflect.Invalid)
	}
	if f == nil {
		panic("lang: no field for " + word)
	}
	b.taken[f.Name] = true
	e.field, e.defaultTag, e.kind, e.keyword = f.Index, f.Tag.Get("else"), kindOf(word, f), b.last
	e.min, e.max = tagInt(f.Tag, "from", math.MinInt64), tagInt(f.Tag, "to", math.MaxInt64)
	if present := b.flag(f.Name); present != nil {
		e.flag = present.Index
	}
	b.last = ""
	return e
}

// field returns the non-bool field with the given name, or nil.
func (b *binder) field(name string) *reflect.StructField {
	for i := range b.fields {
		f := &b.fields[i]
		if fold(f.Name, name) && f.Type.Kind() != reflect.Bool && !f.Anonymous {
			return f
		}
	}
	return nil
}

// takeUnbound reserves the next unbound field of the given kind. reflect.Invalid matches any kind.
func (b *binder) takeUnbound(kind reflect.Kind) *reflect.StructField {
	for i := range b.fields {
		f := &b.fields[i]
		if f.Type.Kind() == reflect.Bool || f.Anonymous || b.taken[f.Name] ||
			kind != reflect.Invalid && f.Type.Kind() != kind {
			continue
		}
		b.taken[f.Name] = true
		return f
	}
	return nil
}

// flag returns the bool field that records the presence of name, or nil.
func (b *binder) flag(name string) *reflect.StructField {
	for i := range b.fields {
		f := &b.fields[i]
		if f.Type.Kind() == reflect.Bool &&
			(fold(f.Name, name) || fold(f.Name, "Has"+name) || fold(f.Name, "Is"+name)) {
			return f
		}
	}
	return nil
}

// computeFirst sets first and nullable for e and its descendants.
func (e *element) computeFirst() {
	e.nullable = e.word == "" && !e.isChoice
	if e.word != "" {
		e.first = []*element{e}
	}
	for _, p := range e.parts {
		p.computeFirst()
		if e.isChoice || e.nullable {
			e.first = append(e.first, p.first...)
		}
		if e.isChoice {
			e.nullable = e.nullable || p.nullable
		} else {
			e.nullable = e.nullable && p.nullable
		}
	}
	e.nullable = e.nullable || e.optional
}

// computeFollow sets follow and unquotedOnly for e and its descendants. after holds the leaves that
// can come after e.
func (e *element) computeFollow(after []*element) {
	e.follow = after
	if e.isChoice && hasText(e.first) || e.optional && hasText(after) {
		for _, l := range e.first {
			l.unquotedOnly = true
		}
	}
	for _, p := range slices.Backward(e.parts) {
		p.computeFollow(after)
		switch {
		case e.isChoice:
		case p.nullable:
			after = append(p.first[:len(p.first):len(p.first)], after...)
		default:
			after = p.first
		}
	}
}

func (e *element) isText() bool { return e.kind != nil && e.kind.matches == nil }

func hasText(words []*element) bool { return slices.ContainsFunc(words, (*element).isText) }

// leaves appends the leaves of e to list.
func (e *element) leaves(list []*element) []*element {
	if e.word != "" {
		return append(list, e)
	}
	for _, p := range e.parts {
		list = p.leaves(list)
	}
	return list
}

// tagInt returns the integer in a field's tag, or fallback.
func tagInt(tag reflect.StructTag, name string, fallback int64) int64 {
	if n, err := strconv.ParseInt(tag.Get(name), 10, 64); err == nil {
		return n
	}
	return fallback
}
