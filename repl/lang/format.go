package lang

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"conclave/engine/protocol/nodename"
	"conclave/sql/parse"
	"conclave/util/text/kvtext"
)

// Canonical returns the canonical text of a statement: upper-case keywords, only the options that
// were given, and quotes only where needed. It parses back to the same statement. An SQL statement
// keeps that text in its syntax tree. Nodes have their default names, which every cluster accepts.
func Canonical(s Stmt) string { return CanonicalFor(s, "") }

// CanonicalFor is Canonical for a cluster whose nodes have the given names.
func CanonicalFor(s Stmt, names nodename.Table) string {
	if tree := TreeOf(s); tree != nil {
		return tree.Text
	}
	scan, isScan := s.(Scan)
	text := format(s, names, isScan && startsLockingClause(scan.From, scan.To))
	// Bare data can make a statement look like SQL, as the key "a," does in LOCK a, SHARED.
	if parse.Begins(text) {
		return format(s, names, true)
	}
	return text
}

// format returns the text of a statement that is not SQL. With quoteAll, all its data is in quotes.
func format(s Stmt, names nodename.Table, quoteAll bool) string {
	r := RowOf(s)
	if r.Word == "" {
		return ""
	}
	var b strings.Builder
	b.Grow(48) // enough for most statements, which then need one allocation
	b.WriteString(r.Word)
	w := writer{Builder: &b, competitors: r.competitors, quoteAll: quoteAll, names: names}
	if custom, is := syntaxOf(s).(customSyntax); is {
		custom.write(&w)
	} else {
		writeElement(&w, r.syntax, reflect.ValueOf(s))
	}
	return b.String()
}

// Keyword returns the first word of the canonical text, or "" for an Invalid.
func Keyword(s Stmt) string { return RowOf(s).Word }

// writer builds the canonical text of a statement by walking its grammar (grammar.go), in which a
// leaf is one keyword or argument. Data must be quoted if the parser would take it for another
// leaf.
type writer struct {
	*strings.Builder
	competitors []*element     // leaves that the parser would also accept at this position
	quoteAll    bool           // quote all data
	inWrites    bool           // the statement is in a list of Writes, where & is a keyword
	names       nodename.Table // of the nodes
}

// emit appends words verbatim.
func (w *writer) emit(words ...string) {
	for _, word := range words {
		w.WriteByte(' ')
		w.WriteString(word)
	}
	w.competitors = nil
}

// data appends a word of data, quoting it if it is one of keywords or would parse as a competing
// leaf.
func (w *writer) data(s string, keywords ...string) {
	t := token{kind: kWord, text: s}
	// FOR alone is ordinary data. Canonical sets quoteAll if UPDATE or SHARE follows it.
	// So is RANGE, since no range's name follows a key.
	competes := func(l *element) bool {
		isReserved := l.word != "FOR" && l.word != "RANGE"
		return !l.isText() && isReserved && l.matches(&t)
	}
	if w.quoteAll || (w.inWrites && s == "&") || slices.ContainsFunc(w.competitors, competes) {
		w.emit(kvtext.Quoted(s))
		return
	}
	w.emit(quoteInStatement(s, keywords...))
}

// emitIf appends words if present is true.
func (w *writer) emitIf(present bool, words ...fmt.Stringer) {
	if present {
		for _, s := range words {
			w.emit(s.String())
		}
	}
}

// kw adapts a keyword to fmt.Stringer.
type kw string

func (k kw) String() string { return string(k) }

// writeElement appends the part of the statement v that the grammar element e covers.
func writeElement(w *writer, e *element, v reflect.Value) {
	switch {
	case e.word != "":
		writeWord(w, e, v)
	case e.isChoice:
		chosen := slices.MaxFunc(e.parts, func(a, b *element) int {
			return presence(a, v) - presence(b, v)
		})
		for _, p := range e.parts {
			if p != chosen {
				w.competitors = append(w.competitors, p.first...)
			}
		}
		writeElement(w, chosen, v)
	default:
		for _, p := range e.parts {
			switch {
			case !p.optional:
				writeElement(w, p, v)
			case presence(p, v) > 0:
				w.competitors = append(w.competitors, p.follow...)
				writeElement(w, p, v)
			default:
				w.competitors = append(w.competitors, p.first...)
			}
		}
	}
}

// presence returns a positive number if the fields of v show that e was present, a negative number
// if they show that it was not, and 0 if they do not tell.
func presence(e *element, v reflect.Value) (result int) {
	switch {
	case e.isChoice:
		result = -1
		for _, p := range e.parts {
			result = max(result, presence(p, v))
		}
	case e.word == "":
		for _, p := range e.parts {
			n := presence(p, v)
			if n < 0 && !p.optional {
				return n
			}
			result = max(result, n)
		}
	// A leaf is absent if its bool field is false, or if it is a keyword whose string field holds
	// another keyword.
	case e.flag != nil && !v.FieldByIndex(e.flag).Bool(),
		e.kind == nil && e.field != nil && !fold(v.FieldByIndex(e.field).String(), e.word):
		return -1
	case e.flag != nil, e.field != nil && !v.FieldByIndex(e.field).IsZero():
		return 1
	}
	return result
}

// writeWord appends a keyword or an argument.
func writeWord(w *writer, e *element, v reflect.Value) {
	if e.kind == nil {
		w.emit(e.word)
		return
	}
	if e.keyword == "NODES" {
		if st, isCluster := v.Interface().(Cluster); isCluster && st.Names != "" {
			w.emit(strings.Fields(string(st.Names))...)
			return
		}
	}
	switch f := v.FieldByIndex(e.field); f.Kind() {
	case reflect.String:
		s := f.String()
		// The name of an anomaly may have several words, and needs no quotes after HELP.
		isAnomaly := e.kind.offer == OfferTopic && slices.Contains(Anomalies(), s)
		if e.word != "text" && !isAnomaly {
			w.data(s)
		} else if s != "" {
			w.emit(s)
		}
	case reflect.Slice:
		if sites, is := f.Interface().(Sites); is {
			sites.write(w, v.Interface().(Cluster).Names)
			return
		}
		for i := range f.Len() {
			w.data(f.Index(i).String())
		}
	default:
		switch f := f.Interface().(type) {
		case NilOr:
			w.nilOr(f)
		case NodeID:
			others := ""
			if e.repeated {
				others = v.FieldByName(otherNodes).String()
			}
			for _, node := range nodeList(f, others) {
				w.emit(node.Name(w.names))
			}
		case fmt.Stringer:
			w.emit(f.String())
		}
	}
}

func (w *writer) nilOr(v NilOr) {
	if v.Nil {
		w.emit("NIL")
		return
	}
	w.data(v.Value, "NIL")
}
