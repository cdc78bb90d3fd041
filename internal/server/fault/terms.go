package fault

import (
	"slices"
	"strconv"
	"strings"

	"conclave/sql/parse"
)

// term is a token of a statement whose parameters have been written in. It needs no parser, so it also
// serves for SQL that only the upstream server understands.
type term struct {
	text       string // in lower case if it is a keyword or an unquoted name
	isConstant bool
	isNull     bool     // it is a parameter whose value is NULL
	depth      int      // the number of parentheses, brackets and CASE ... END around it
	pieces     []string // of a constant; see piece
}

func newConstant(text string, depth int) term {
	return term{text: text, isConstant: true, depth: depth, pieces: piece().FindAllString(text, -1)}
}

// terms is a statement, or a part of one.
type terms []term

// termsOf returns the terms of a statement. For EXECUTE, they are those of the prepared statement.
func termsOf(st *Statement) terms {
	var args []terms
	for _, v := range st.Args {
		arg := newConstant(v.String(), 0)
		arg.isNull = v.IsNull()
		args = append(args, terms{arg})
	}
	own := scanTerms(st.Text, args)
	if st.Prepared == nil {
		return own
	}
	if list := own.after("("); len(list) > 0 {
		args = list[:len(list)-1].split(",")
	}
	return scanTerms(*st.Prepared, args)
}

func scanTerms(text string, args []terms) (all terms) {
	depth, openCases := 0, 0
	for t := range parse.Scan(text, false) {
		if t.IsSign(")") || t.IsSign("]") {
			depth--
		} else if t.IsWord("END") && openCases > 0 {
			depth--
			openCases--
		}
		n, _ := strconv.Atoi(t.Text) // the number of a parameter
		switch {
		case t.Class == parse.Parameter && 1 <= n && n <= len(args):
			for _, part := range args[n-1] {
				part.depth += depth - args[n-1][0].depth
				all = append(all, part)
			}
		case t.IsWord("TRUE"), t.IsWord("FALSE"), t.Class == parse.String, t.Class == parse.Number:
			all = append(all, newConstant(t.Text, depth))
		case t.Class == parse.Word:
			all = append(all, term{text: strings.ToLower(t.Text), depth: depth})
		case !t.IsSign(";"):
			all = append(all, term{text: t.Text, depth: depth})
		}
		if t.IsSign("(") || t.IsSign("[") {
			depth++
		} else if t.IsWord("CASE") {
			depth++
			openCases++
		}
	}
	return all
}

// is reports whether the term is one of some words, names or signs.
func (t term) is(words ...string) bool { return !t.isConstant && slices.Contains(words, t.text) }

// has reports whether one of the words occurs at any depth.
func (ts terms) has(words ...string) bool {
	return slices.ContainsFunc(ts, func(t term) bool { return t.is(words...) })
}

// isAt reports whether there is a term at index i, and it is one of the words.
func (ts terms) isAt(i int, words ...string) bool { return 0 <= i && i < len(ts) && ts[i].is(words...) }

// index returns the position of the first of the words outside parentheses, or else len(ts).
func (ts terms) index(words ...string) int {
	for i, t := range ts {
		if t.depth == ts[0].depth && t.is(words...) {
			return i
		}
	}
	return len(ts)
}

func (ts terms) before(words ...string) terms { return ts[:ts.index(words...)] }

func (ts terms) after(words ...string) terms { return ts[min(ts.index(words...)+1, len(ts)):] }

// split returns the parts between the separators that are outside parentheses.
func (ts terms) split(separator string) (parts []terms) {
	for ; len(ts) > 0; ts = ts.after(separator) {
		parts = append(parts, ts.before(separator))
	}
	return parts
}

// enclosed returns the terms up to the parenthesis that closes around the first of them.
func (ts terms) enclosed() terms {
	if end := slices.IndexFunc(ts, func(t term) bool { return t.depth < ts[0].depth }); end >= 0 {
		return ts[:end]
	}
	return ts
}

// unwrapped returns the terms without the parentheses that enclose all of them.
func (ts terms) unwrapped() terms {
	for ts.isAt(0, "(") && ts.index(")") == len(ts)-1 {
		ts = ts[1 : len(ts)-1]
	}
	return ts
}

// shape returns the text without its constants.
func (ts terms) shape() string {
	var b strings.Builder
	for _, t := range ts {
		if !t.isConstant {
			b.WriteString(t.text)
		}
		b.WriteByte(0)
	}
	return b.String()
}
