package lang

import (
	"encoding/json"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"conclave/repl/lang/trait"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// This file corrects the source text of a statement that does not parse, for the mistakes that change
// its division into words: quotes, spaces, and a misspelt keyword, which may be one of SQL. A correction
// becomes Error.Meant only if it parses.

const (
	maxCorrectedLen    = 16 << 10 // of a line, in bytes
	maxCorrectionDepth = 2        // the number of mistakes that are corrected in one statement
)

// replacement is the word that was probably meant in place of the one at an error.
type replacement struct {
	at       Pos
	old, new string
}

// suggest records that word was probably meant in place of t, unless parsing has failed already.
func (c *cursor) suggest(t *token, word string) {
	if c.err == nil {
		c.suggested = replacement{at: t.pos, old: t.text, new: word}
	}
}

// offsetOf returns the byte offset of a position that the lexer has passed.
func (l *lexer) offsetOf(at Pos) int {
	offset := strings.LastIndexByte(l.src[:l.i], '\n') + 1
	for line := l.pos.Line; line > at.Line && offset > 0; line-- {
		offset = strings.LastIndexByte(l.src[:offset-1], '\n') + 1
	}
	for range at.Col - 1 {
		_, size := utf8.DecodeRuneInString(l.src[offset:])
		offset += size
	}
	return offset
}

// respell sets the Text of err, the error of the statement toks, and its Meant if it finds a correction.
func (p *Parser) respell(toks []token, suggested replacement, err *Error) {
	if len(p.lex.src) > maxCorrectedLen {
		err.Text = phrase.Clip(toks[0].text+" "+toks[1].text) + " …"
		return
	}
	end := &toks[len(toks)-1]
	start := p.lex.offsetOf(toks[0].pos)
	source := strings.TrimSpace(p.lex.src[start:max(start, p.lex.offsetOf(end.pos))])
	if end.kind == kArrow {
		source = strings.TrimRight(source, "; \t")
	}
	err.Text = strings.Join(strings.Fields(source), " ")
	if err.Meant != "" || p.mayBeOutput() || p.correctionDepth >= maxCorrectionDepth {
		return
	}
	// The script is in another encoding, so no spelling of its bytes is what the user meant.
	if !utf8.ValidString(source) {
		return
	}
	source = kvtext.UnquotedTabsAsSpaces(source)
	if at := p.lex.offsetOf(suggested.at) - start; suggested.new != "" && at >= 0 && at < len(source) {
		if rest, found := strings.CutPrefix(source[at:], suggested.old); found {
			err.Meant = p.reparse(source[:at] + suggested.new + rest)
		}
	}
	if err.Meant != "" || toks[0].kind != kWord {
		return
	}
	if isPutOnNode(toks) {
		err.Meant = p.reparse("PUT " + source[p.lex.offsetOf(toks[2].pos)-start:])
		err.Message = "a write takes no node, because its key decides where it is stored"
		return
	}
	// The missing value of PUT colour #fff has been read as a comment.
	if end.kind == kEnd && err.Pos == end.pos && !strings.Contains(end.text, " ") {
		source = strings.TrimSpace(source + " " + end.text)
	}
	if p.explainArithmetic(toks, err) {
		return
	}
	source, rest := p.cutSwallowed(source, &toks[len(toks)-2])
	if hasArrowOrPipe(source) {
		return
	}
	for _, guess := range respellings {
		if meant := p.reparse(guess.apply(source, toks)); meant != "" {
			err.Meant = meant + rest
			if guess.reason != "" {
				err.Message = guess.reason + ": write " + Escape(phrase.Clip(meant))
			}
			return
		}
	}
}

// cutSwallowed splits off what the last token of a statement has taken from the rest of its line, if that
// has a quote that is not closed: further statements, an expectation or a comment.
func (p *Parser) cutSwallowed(source string, last *token) (statement, rest string) {
	if last.kind != kBad || !last.extra.isUnclosed {
		return source, ""
	}
	source, _, _ = strings.Cut(source, " # ")
	source, statements := p.cutStatements(source)
	if at := strings.Index(source, " => "); at >= 0 {
		return source[:at], joinStatements(source[at:], statements)
	}
	return source, joinStatements("", statements)
}

// hasArrowOrPipe reports whether a statement goes on after its value like PUT e 1 -> ok or PUT e 1 | head.
// Quotes would make that a part of the value.
func hasArrowOrPipe(source string) bool {
	_, arguments := cutArgument(source)
	_, value := cutArgument(arguments)
	_, rest := cutArgument(value)
	isSign := func(word string) bool {
		return strings.HasPrefix(word, "->") || strings.IndexAny(word, "→⇒|>") == 0
	}
	return slices.ContainsFunc(strings.Fields(rest), isSign) && !json.Valid([]byte(value))
}

// reparse returns the canonical text of the statements in source, or "" if they do not parse.
func (p *Parser) reparse(source string) string {
	other := Parser{postgres: p.postgres, names: p.names, correctionDepth: p.correctionDepth + 1}
	stmts, errs := other.parseText(nil, source, 1)
	switch {
	case len(errs) == 0:
		return InOneLine(stmts)
	case len(stmts) == 1 && errs[0].Txn == 0:
		return errs[0].Meant
	}
	return ""
}

// cutStatements splits text at its first semicolon if valid statements follow that.
func (p *Parser) cutStatements(text string) (before, statements string) {
	before, after, _ := strings.Cut(text, ";")
	other := Parser{postgres: p.postgres, names: p.names, correctionDepth: maxCorrectionDepth}
	stmts, errs := other.parseText(nil, after, 1)
	if len(errs) > 0 {
		return text, ""
	}
	return strings.TrimSpace(before), InOneLine(stmts)
}

func joinStatements(first, rest string) string {
	if rest == "" {
		return first
	}
	return first + "; " + rest
}

// respellings are tried in order. Each returns the corrected source of a statement, or "".
var respellings = []struct {
	apply  func(source string, toks []token) string
	reason string // replaces the message of the error, unless it is ""
}{
	{withOwnPunctuation, "statements are separated by ; and a comment starts with #"},
	{withSavepoint, ""},
	{withPlainAmount, ""},
	{withSemicolon, "a semicolon is missing"},
	{withSeveralKeys, "this statement takes one key"},
	{withoutAssignment, ""},
	{withQuotedWords, "a quote cannot start or end inside a word"},
	{withQuotedValue, ""},
	{inASCII, ""},
}

// cutArgument splits text after its first word, which may be quoted.
func cutArgument(text string) (word, rest string) {
	l := lexer{src: text}
	var t token
	l.next(&t)
	if t.kind == kQuoted {
		return text[:l.i], strings.TrimSpace(text[l.i:])
	}
	word, rest, _ = strings.Cut(text, " ")
	return word, strings.TrimSpace(rest)
}

func isInteger(word string) bool { return integerPattern().MatchString(word) }

// withOwnPunctuation corrects PUT a 1 && PUT b 2 // a comment.
func withOwnPunctuation(source string, _ []token) string {
	corrected := strings.NewReplacer(" && ", "; ", " //", " # ", " /*", " # ").Replace(source)
	if corrected == source || strings.ContainsAny(source, `"'`) {
		return ""
	}
	return corrected
}

// withSavepoint corrects ROLLBACK s.
func withSavepoint(source string, _ []token) string {
	keyword, name := cutArgument(source)
	if !fold(keyword, "ROLLBACK") || !ValidName(name) || foldIn(name, []string{"TO", "ALL", "PREPARED"}) {
		return ""
	}
	return "ROLLBACK TO " + name
}

// withPlainAmount corrects INCR max - 5, INCR max BY 5, INCR 5 max and DECR max 5.
func withPlainAmount(source string, _ []token) string {
	words := strings.Fields(source)
	if len(words) < 3 || !foldIn(words[0], []string{"INCR", "DECR"}) {
		return ""
	}
	if len(words) == 3 && isInteger(words[1]) {
		words[1], words[2] = words[2], words[1]
	}
	if len(words) > 3 && isInteger(words[2]) {
		return ""
	}
	amount := strings.TrimPrefix(upper(strings.Join(words[2:], "")), "BY")
	return words[0] + "BY " + words[1] + " " + amount
}

// withSemicolon corrects PUT a 1 PUT b 2. In PUT note please commit, the keyword is a part of the value.
func withSemicolon(source string, toks []token) string {
	const maxWords = 6 // of the first statement
	_, rest := cutArgument(source)
	for i := 1; i < min(len(toks)-1, maxWords); i++ {
		t := &toks[i]
		mayBeText := t.text != upper(t.text) && i > 1 && !isInteger(toks[i-1].text)
		if isOfTxn(&toks[0]) && isOfTxn(t) && !mayBeText {
			return source[:len(source)-len(rest)] + "; " + rest
		}
		_, rest = cutArgument(rest)
	}
	return ""
}

// isOfTxn reports whether t is the keyword of a statement that begins, uses or commits a transaction.
func isOfTxn(t *token) bool {
	rows := byWord[upper(t.text)]
	return t.kind == kWord && rows != nil && rows[0].Does.Has(trait.Begins|trait.Transactional|trait.Ends)
}

// withSeveralKeys corrects PUT a 1 b 2 and DELETE a b.
func withSeveralKeys(source string, toks []token) string {
	keyword, rest := cutArgument(source)
	args := toks[1 : len(toks)-1]
	isNoKey := func(t token) bool {
		return !ValidName(t.text) || foldIn(t.text, []string{"FORM", "PREFIX", "KEY", "TABLE", "WHERE"})
	}
	if foldIn(keyword, []string{"DELETE", "DEL"}) && len(args) == 2 && !slices.ContainsFunc(args, isNoKey) {
		return "DELETE " + args[0].text + "; DELETE " + args[1].text
	}
	if !fold(keyword, "PUT") || len(args) < 4 || len(args)%2 != 0 {
		return ""
	}
	for i, t := range args {
		if isValue := i%2 == 1; isInteger(t.text) != isValue || foldIn(t.text, putOptions) {
			return ""
		}
	}
	return "MSET " + rest
}

// withoutAssignment corrects PUT a = 1, and MSET a=1 b=2 c=3.
func withoutAssignment(source string, toks []token) string {
	if pairs := assignedPairs(toks); len(pairs) > 1 {
		return Canonical(MSet{Pairs: pairs})
	}
	if before, after, found := strings.Cut(source, "="); found && isWriteKeyword(toks[0]) {
		if followsKey := len(strings.Fields(before)) == 2; followsKey {
			return before + " " + after
		}
	}
	return ""
}

// withQuotedWords corrects GET O'Brien and PUT k {"a": 1}.
func withQuotedWords(source string, toks []token) string {
	hasStrayQuote := func(t token) bool { return t.kind == kPair || (t.kind == kBad && t.extra.hasStrayQuote) }
	if !slices.ContainsFunc(toks, hasStrayQuote) {
		return ""
	}
	if put := withQuotedValue(source, toks); put != "" {
		return put
	}
	var words []string
	for word, rest := cutArgument(source); word != ""; word, rest = cutArgument(rest) {
		words = append(words, requote(word))
	}
	return strings.Join(words, " ")
}

// withQuotedValue makes all that follows the key of a PUT its value.
func withQuotedValue(source string, toks []token) string {
	keyword, rest := cutArgument(source)
	key, value := cutArgument(rest)
	if !fold(keyword, "PUT") || value == "" || !utf8.ValidString(source) {
		return ""
	}
	first, rest := cutArgument(value)
	second, _ := cutArgument(rest)
	isOption := slices.Contains(putOptions, second) || (isInteger(first) && foldIn(second, putOptions))
	// PUT bob 10 3 is more likely a slip than the text "10 3".
	isSlip := isInteger(first) && rest != "" && !strings.ContainsFunc(rest, unicode.IsLetter)
	isNoText := isOption || isSlip
	if isNoText || strings.Contains(rest, "=>") {
		return ""
	}
	return "PUT " + requote(key) + " " + requote(value)
}

// putOptions are the words with which other systems, and DO, continue a PUT.
var putOptions = []string{"IF", "IFEQ", "NX", "XX", "EX", "PX", "TTL", "ON", "UNDO", "&"}

// requote returns the valid spelling of a word whose quotes may be missing, curly, or not closed.
func requote(word string) string {
	l := lexer{src: word}
	if toks := l.all(); len(toks) == 2 && toks[0].isWord() && toks[1].text == "" {
		return word
	}
	for _, quotes := range [][2]string{{`"`, `"`}, {"'", "'"}, {"“", "”"}, {"‘", "’"}} {
		opening, closing := quotes[0], quotes[1]
		inner, isOpened := strings.CutPrefix(word, opening)
		inner, isClosed := strings.CutSuffix(inner, closing)
		if isOpened && (isClosed || !strings.Contains(inner, closing)) {
			// SQL doubles a single quote, and many languages escape it.
			return kvtext.Quoted(strings.NewReplacer("''", "'", `\'`, "'").Replace(inner))
		}
	}
	return kvtext.Quoted(word)
}

// inASCII corrects full-width characters and dashes.
func inASCII(source string, _ []token) string {
	if plain := toASCII(source); plain != source && !strings.ContainsAny(source, `"'`) {
		return plain
	}
	return ""
}

// isPutOnNode reports whether a statement is like PUT n2 bob 5.
func isPutOnNode(toks []token) bool {
	const numTokens = 5 // with the end
	if len(toks) != numTokens || !fold(toks[0].text, "PUT") || toks[1].kind != kWord {
		return false
	}
	_, isNode := parseNode(toks[1].text)
	return isNode && !isInteger(toks[1].text) && isInteger(toks[3].text)
}
