package lang

import (
	"reflect"
	"slices"
	"strings"

	"conclave/sql/parse"
	"conclave/sql/sqlerr"
)

// This file parses a statement by walking its form, the syntax in its row of the statement table,
// which grammar.go compiles into a tree of elements. A leaf is one keyword or argument, and is
// bound to a field of the statement's struct.

// customSyntax is implemented by statements whose syntax a form cannot express. They parse and
// format everything after their first keyword themselves.
type customSyntax interface {
	read(c *cursor) Stmt // called on the zero value
	write(w *writer)
}

// statement parses a statement, starting at its keyword.
func (c *cursor) statement() Stmt {
	if c.peek().kind == kWord {
		if st, done := c.translate(); done {
			return st
		}
	}
	t := c.peek()
	switch t.kind {
	case kWord:
		rows := byWord[upper(t.text)]
		if rows == nil {
			c.failf(t.pos, "%s", c.unknownWord())
			c.err.isStep = isScheduleStep(t.text)
			if parse.Instead(t.text) != "" && t.text[0] != '\\' { // not a command of psql
				c.err.State = sqlerr.FeatureNotSupported
			}
			return nil
		}
		c.take()
		return c.parseRows(rows)
	case kSQL:
		return SQL{}.read(c)
	case kQuoted:
		c.failf(t.pos, "a statement starts with a keyword, which cannot be quoted: %s",
			clip(t.text))
	default:
		c.want("a statement", "")
		c.fail()
	}
	return nil
}

// parseRows parses what follows the first keyword. rows are the statements that share that keyword;
// the next token selects one.
func (c *cursor) parseRows(rows []*Row) Stmt {
	c.row = rows[0]
	c.normalizeFirstNode(rows)
	for _, r := range rows[1:] {
		if r.syntax != nil && c.begins(r.syntax) {
			c.row = r
			break
		}
	}
	if s, is := syntaxOf(c.row.Stmt).(customSyntax); is {
		return s.read(c)
	}
	v := reflect.New(reflect.TypeOf(c.row.Stmt)).Elem()
	if st, is := v.Addr().Interface().(*Cluster); is && aNumber.matches(c.peek().text) {
		st.HasNodes, st.Nodes = true, c.num(aNumber) // CLUSTER 5 means CLUSTER NODES 5
		if t := c.peek(); fold(t.text, "NODES") {
			c.failf(t.pos, "the number of nodes is given twice")
		}
	}
	c.quoteKeyBeforeKeyword()
	readElement(c, c.row.syntax, v)
	for _, l := range c.row.leaves {
		applyDefault(l, v)
	}
	return v.Interface()
}

// readElement parses the grammar element e into the statement struct v.
func readElement(c *cursor, e *element, v reflect.Value) {
	switch {
	case e.word != "":
		readWord(c, e, v)
	case e.isChoice:
		for _, p := range e.parts {
			if c.begins(p) {
				readElement(c, p, v)
				return
			}
		}
		if !e.nullable {
			c.fail()
		}
	default:
		for rest := e.parts; len(rest) > 0; {
			n := countOptions(rest)
			if n == 0 {
				readElement(c, rest[0], v)
				n = 1
			} else {
				readOptions(c, rest[:n], v)
			}
			rest = rest[n:]
		}
	}
}

// countOptions returns the number of leading parts that are optional and can appear in any order.
// If there are several, each must start with a keyword.
func countOptions(parts []*element) (n int) {
	startsWithKeyword := func(e *element) bool {
		return !slices.ContainsFunc(e.first, func(l *element) bool { return l.kind != nil })
	}
	for n < len(parts) && parts[n].optional &&
		(n == 0 || startsWithKeyword(parts[0]) && startsWithKeyword(parts[n])) {
		n++
	}
	return n
}

// readOptions parses the optional parts that are present, in any order.
func readOptions(c *cursor, parts []*element, v reflect.Value) {
	seen := make([]bool, len(parts))
	for i := 0; i < len(parts); i++ {
		at := c.peek()
		if !c.begins(parts[i]) {
			continue
		}
		if seen[i] {
			c.failf(at.pos, "%s is given twice", upper(at.text))
			return
		}
		readElement(c, parts[i], v)
		// Start again from the first part, because they may come in any order.
		seen[i] = true
		if len(parts) > 1 {
			i = -1
		}
	}
}

// begins reports whether e starts at the next token. Optional free text does not match a keyword
// that can follow it.
func (c *cursor) begins(e *element) bool {
	t := c.peek()
	for _, l := range e.first {
		if l.word == "RANGE" && !c.isAtRangeClause() {
			continue
		}
		if l.matches(t) && !(e.optional && l.isText() && slices.ContainsFunc(e.follow, c.isKeyword)) {
			return true
		}
	}
	for _, l := range e.first {
		if l.kind != nil {
			c.want(l.kind.description, l.kind.offer)
		} else if !l.isHidden {
			c.want(l.word, Offer(l.word))
		}
	}
	return false
}

// matches reports whether t matches the leaf e.
func (e *element) matches(t *token) bool {
	switch {
	case e.kind == nil:
		return t.kind == kWord && fold(t.text, e.word) || t.kind == kEqual && e.word == "="
	case e.isText():
		return t.isWord()
	}
	return (t.kind == kWord || t.kind == kQuoted && !e.unquotedOnly) && e.kind.matches(t.text)
}

// readWord parses the leaf e and stores it in its fields of v.
func readWord(c *cursor, e *element, v reflect.Value) {
	if e.kind == nil {
		if !e.matches(c.peek()) {
			c.require(e.word)
			return
		}
		c.take()
	}
	if e.flag != nil {
		v.FieldByIndex(e.flag).SetBool(true)
	}
	if e.field == nil {
		return
	}
	field := v.FieldByIndex(e.field)
	switch f := field.Addr().Interface().(type) {
	case *NodeID:
		*f = c.node(e.kind)
		if e.repeated {
			v.FieldByName(otherNodes).SetString(c.nodesAfter(*f, e.kind))
		}
	case *TxnID:
		*f = TxnID(c.id(e.kind))
	case *MsgID:
		*f = MsgID(c.id(e.kind))
	case *Num:
		if st, isCluster := v.Addr().Interface().(*Cluster); isCluster && f == &st.Nodes && c.isAtNodeNames() {
			c.nodeNames(st)
		} else {
			*f = c.num(e.kind)
		}
	case *Dur:
		*f = c.dur()
	case *NilOr:
		*f = c.nilOr()
	case *Sites:
		*f, v.Addr().Interface().(*Cluster).Names = c.sites()
	case *[]string:
		for *f = append(*f, e.kind.read(c, e.kind)); e.repeated && c.isWord(); {
			*f = append(*f, e.kind.read(c, e.kind))
		}
	case *string:
		*f = e.kind.read(c, e.kind)
	default: // a choice of keywords
		field.SetString(lowered(e.word))
	}
}

// applyDefault sets an omitted argument to the default in its `else` tag: another field's value, or
// 1.
func applyDefault(e *element, v reflect.Value) {
	if e.defaultTag == "" || v.FieldByIndex(e.flag).Bool() {
		return
	}
	field := v.FieldByIndex(e.field)
	if other := v.FieldByName(e.defaultTag); other.IsValid() {
		field.Set(other)
	} else if n, is := field.Addr().Interface().(*Num); is {
		*n = N(1)
	}
}

// isScheduleStep reports whether a word begins like a read or a write of a schedule, such as r1(A).
func isScheduleStep(word string) bool {
	step, _, hasItem := strings.Cut(upper(word), "(")
	return hasItem && foldIn(strings.TrimRight(step, "0123456789"), []string{"R", "W", "READ", "WRITE"})
}

// unknownWord returns the error message for the next word, which starts no statement.
func (c *cursor) unknownWord() string {
	if message := c.explainWord(c.toks, misspeltKeyword(c.toks)); message != "" {
		return message
	}
	return "unknown word " + clip(c.peek().text) + ": a statement starts with a keyword; HELP INDEX lists them"
}

// explainWord returns an error message that says what to use for the first of toks, which is no keyword,
// or "" if it knows nothing. nearKeyword is the keyword that may have been meant, or "".
func (c *cursor) explainWord(toks []token, nearKeyword string) string {
	word := toks[0].text
	shown := clip(word)
	if p := toASCII(word); p != word {
		return "unknown word " + shown + ": in ASCII that is " + p
	}
	if s := spellings[upper(word)]; s != nil && s[0].where == atPrompt {
		return "unknown word " + shown + ": use " + s[0].replacement
	}
	if name, _, has := strings.Cut(word, ":"); has {
		return shown + " is not a session prefix: the name must be a letter, then letters, " +
			"digits, _ or -, not " + clip(name)
	}
	if instead := parse.Instead(word); instead != "" {
		return "there is no " + word + ": " + instead
	}
	if near := equivalentOf(word); near != "" {
		c.suggest(&toks[0], near)
		return "unknown word " + shown + ": use " + near
	}
	if isScheduleStep(word) {
		return "unknown word " + shown + ": use GET key, PUT key value, or SCHEDULE r1(A) w2(A). " + whereToPaste
	}
	if helpRelated(word) != "" {
		return "unknown word " + shown + ": see HELP " + word
	}
	if nearKeyword != "" {
		c.suggest(&toks[0], nearKeyword)
		return "unknown word " + shown + ": did you mean " + nearKeyword + "?"
	}
	if ValidName(word) && findTopic(allTopics(), word) != "" {
		return "unknown word " + shown + ": see HELP " + Quote(word)
	}
	return ""
}
