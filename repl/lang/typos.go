package lang

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"conclave/engine/operation"
	"conclave/repl/lang/trait"
	"conclave/repl/lang/warning"
	"conclave/sql/parse"
	"conclave/util/text/kvtext"
)

// This file passes the words of a valid statement to the rules of package warning, and spells out the
// statement that was meant.

func (s *Statement) setTypo(typo warning.Warning) {
	s.Spelling.Typo = &typo
	s.Remark = typo.Message
}

// accept emits st, whose tokens are toks, with what warnings need to know of them.
func (p *Parser) accept(st *Statement, toks []token) {
	if _, isUpdate := st.Node.(Update); isUpdate {
		st.checkAssignments(toks[0].text)
	} else if !isPlain(toks) || isOverRange(st.Node) {
		p.checkSpelling(st, toks)
	}
	switch st.Node.(type) {
	case Begin, SetTransaction, Set, setParameter:
		st.Spelling.NamesReadUncommitted = slices.ContainsFunc(toks[:len(toks)-1], isUncommitted)
	}
	st.BareName = p.bareName(st.Node, toks)
	p.out = append(p.out, *st)
	p.names.follow(p.out)
}

func isUncommitted(t token) bool { return strings.Contains(upper(t.text), "UNCOMMITTED") }

// checkAssignments looks for a typo in the text of an UPDATE.
func (s *Statement) checkAssignments(text string) {
	w, meant := warning.ForAssignment(kvtext.UnquotedTabsAsSpaces(text))
	if w.Code == "" {
		return
	}
	if tree, err := parse.Parse(meant, parse.Pos{}); err == nil {
		w = w.WithFix(warning.Instead(tree.Text))
	}
	s.setTypo(w)
}

// isPlain reports whether a statement has no comment and no punctuation, like most of a long script.
func isPlain(toks []token) bool {
	for i := range toks {
		if toks[i].nonASCII || toks[i].hasPunctuation {
			return false
		}
	}
	return toks[len(toks)-1].text == ""
}

func isOverRange(st Stmt) bool {
	switch st.(type) {
	case Scan, Invariant, After:
		return true
	}
	return false
}

func (p *Parser) checkSpelling(st *Statement, toks []token) {
	if p.correctionDepth > 0 {
		return
	}
	typo := p.typoInComment(st.Node, toks)
	if _, ignored, _ := strings.Cut(toks[len(toks)-1].text, ";"); typo.Code != "" && endsInOpenChange(ignored) {
		typo = typo.WithFix(nil)
	}
	if typo.Code == "" {
		typo = p.typoInArguments(st.Node, toks)
	}
	if typo.Code != "" {
		st.setTypo(typo)
		return
	}
	if hasKeyArguments(st.Node) && !p.isSaved {
		st.Spelling.Arithmetic = findArithmetic(st.Node, toks)
	}
}

// hasKeyArguments reports whether isKey can tell the keys of st from its other words.
func hasKeyArguments(st Stmt) bool {
	switch st.(type) {
	case Lock, MGet, Exists, Do, When:
		return true
	}
	row := RowOf(st)
	return row.writesKeys() || row.operation().ReadsOneKey()
}

// findArithmetic returns the unquoted values of st that compute with their key, or nil.
func findArithmetic(st Stmt, toks []token) (list *[]warning.Assignment) {
	for i := 1; i < len(toks)-2; i++ {
		if !isKey(st, toks, i) {
			continue
		}
		// The value is the last operand of an operation. In MSET, it follows its key.
		numOperands := 1
		if _, isMSet := st.(MSet); !isMSet {
			numOperands = len(operation.Named(upper(toks[i-1].text)).Operands)
		}
		value := &toks[min(i+numOperands, len(toks)-1)]
		a := warning.Assignment{Key: toks[i].text, Value: value.text}
		if numOperands > 0 && value.kind == kWord && a.IsArithmetic() {
			list = cmp.Or(list, new([]warning.Assignment))
			*list = append(*list, a)
		}
	}
	return list
}

// markFollowed sets IsFollowed in the statements of a line.
func markFollowed(line []Statement) {
	for i := len(line) - 1; i > 0; i-- {
		next := &line[i]
		line[i-1].Spelling.IsFollowed = next.Spelling.IsFollowed || !RowOf(next.Node).Does.Has(trait.Inspects)
	}
}

// typoInComment returns a warning if the comment after st was probably not meant as one.
func (p *Parser) typoInComment(st Stmt, toks []token) warning.Warning {
	end := &toks[len(toks)-1]
	isSpaced := strings.HasPrefix(end.text, "# ") || strings.HasPrefix(end.text, "-- ")
	if end.kind != kEnd || end.text == "" || isSpaced {
		return warning.Warning{}
	}
	if toks[0].kind == kSQL || len(toks) < 2 {
		return warning.Warning{}
	}
	var comment warning.Comment
	comment.Text, comment.Statements = p.cutStatements(end.text)
	if w := warning.ForFlag(comment, fold(toks[0].text, "HELP")); w.Code != "" {
		incr, isIncr := st.(Incr)
		if amount := comment.Text[len("-"):]; isIncr && !incr.HasBy && isInteger(amount) {
			meant := joinStatements(Canonical(st)+" "+amount, comment.Statements)
			return w.WithFix(warning.Instead(meant))
		}
		return w.WithFix(warning.Next(comment.Statements))
	}
	value := &toks[len(toks)-2]
	isAdjacent := end.pos.Col == value.pos.Col+utf8.RuneCountInString(value.text)+1
	_, isMSet := st.(MSet)
	if endsInValue := isMSet || RowOf(st).operation().EndsInValue(); !endsInValue || value.kind != kWord || !isAdjacent {
		return warning.Warning{}
	}
	w := warning.ForCutValue(value.text, comment)
	if w.Code == "" {
		return warning.Warning{}
	}
	whole := slices.Clone(toks)
	whole[len(toks)-2] = token{kind: kQuoted, text: value.text + " " + comment.Text}
	meant := joinStatements(Canonical(tryParse(whole)), comment.Statements)
	// A blind write needs no undo, because the fix overwrites its value.
	if RowOf(st).operation().Reads {
		return w.WithFix(warning.Instead(meant))
	}
	return w.WithFix(warning.Next(meant))
}

// typoInArguments returns a warning if a key, a value or a range of st looks mistyped.
func (p *Parser) typoInArguments(st Stmt, toks []token) warning.Warning {
	if hasKeyArguments(st) {
		return p.typoInWords(st, toks)
	}
	switch st := st.(type) {
	case Scan:
		return typoInScan(st)
	case Invariant:
		return warning.ForRange(st.From, st.To)
	case After:
		inner := toks[max(0, slices.IndexFunc(toks, isWriteKeyword)):]
		return p.typoInArguments(st.Then, inner).WithFix(nil)
	}
	return warning.Warning{}
}

func typoInScan(st Scan) warning.Warning {
	if prefix, hasStar := strings.CutSuffix(st.From, "*"); hasStar && prefix != "" && !st.HasTo {
		st.Span = Span{IsPrefix: true, Prefix: prefix}
		return warning.Wildcard(prefix, Canonical(st)).WithFix(warning.Next(Canonical(st)))
	}
	w := warning.ForRange(st.From, st.To)
	if w.Code == "" || st.From == st.To {
		return w
	}
	st.From, st.To = st.To, st.From
	return w.WithFix(warning.Next(Canonical(st)))
}

// typoInWords returns the warning on the first misspelt word. Its fix corrects all words.
func (p *Parser) typoInWords(st Stmt, toks []token) warning.Warning {
	var first warning.Warning
	for i := 1; i < len(toks)-1 && first.Code == ""; i++ {
		first, _ = p.checkWord(st, toks, i)
	}
	if first.Code == "" {
		return warning.Warning{}
	}
	corrected := []token{toks[0]}
	for i := 1; i < len(toks); i++ {
		w, meant := p.checkWord(st, toks, i)
		switch {
		case w.Code == "":
			corrected = append(corrected, toks[i])
		case meant == "" || strings.Contains(meant, ";"):
			return first
		default:
			corrected = append(corrected, wordsAt(toks[i].pos, meant)...)
		}
	}
	meant := tryParse(corrected)
	if pairs := assignedPairs(toks); pairs != nil {
		meant = MSet{Pairs: pairs}
	}
	if _, isMGet := st.(MGet); isMGet || RowOf(st).operation().OnlyReads() {
		return first.WithFix(warning.Next(Canonical(meant)))
	}
	return first.WithFix(warning.Instead(Canonical(meant)))
}

// assignedPairs returns the pairs of a PUT or an MSET whose arguments all have the form key=value, or nil.
func assignedPairs(toks []token) (pairs []Pair) {
	if !foldIn(toks[0].text, []string{"PUT", "MSET"}) {
		return nil
	}
	for _, t := range toks[1 : len(toks)-1] {
		key, value, _ := strings.Cut(strings.TrimSuffix(t.text, ","), "=")
		if t.kind != kWord || key == "" || value == "" {
			return nil
		}
		pairs = append(pairs, Pair{Key: key, Value: value})
	}
	return pairs
}

// checkWord applies warning.ForWord to toks[i].
func (p *Parser) checkWord(st Stmt, toks []token, i int) (_ warning.Warning, meant string) {
	t := &toks[i]
	if t.kind != kWord || (!t.hasPunctuation && !t.nonASCII) {
		return warning.Warning{}, ""
	}
	word := warning.Word{
		Text: t.text, ASCII: t.text, IsKey: isKey(st, toks, i), IsTyped: p.Typed, IsSaved: p.isSaved,
	}
	if t.nonASCII {
		word.ASCII = toASCII(t.text)
	}
	return warning.ForWord(word)
}

// isKey reports whether toks[i] is a key of the data statement st.
func isKey(st Stmt, toks []token, i int) bool {
	switch st.(type) {
	case MGet, Exists:
		return true
	case MSet:
		return i%2 == 1
	case Do, When:
		return isWriteKeyword(toks[i-1])
	}
	return i == 1
}
