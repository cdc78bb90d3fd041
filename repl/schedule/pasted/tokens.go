package pasted

import (
	"slices"
	"strings"
	"unicode"

	"conclave/repl/lang/notation"
	"conclave/repl/lang/play"
	"conclave/util/text/lazy"
	"conclave/util/text/phrase"
)

// line is a line of the exercise, or a row of an HTML or LaTeX table.
type line struct {
	number int
	source string // as the user has written it
	text   string // without markup
	tokens []*token

	remarks []string // such as "// dirty read"
}

func (l *line) hasBars() bool { return strings.Contains(l.text, "|") }

// hasPrefixedStep reports whether l begins as "T1: read A" does.
func (l *line) hasPrefixedStep() bool {
	return len(l.tokens) > 1 && l.tokens[0].isPrefix() && l.tokens[1].isStep()
}

type kind int

const (
	kindText  kind = iota // words that are none of the others
	kindStep              // r1(A)
	kindName              // of a transaction: T1:
	kindLabel             // of a schedule: S1:
)

// token is a part of a line. Separators, times and remarks have no tokens.
type token struct {
	kind   kind
	text   string
	before string // the text between the previous token of the line and this one
	after  string // the text from this token to the next one of the line, or to its end
	mark   string // of the list item that the token begins, such as "(a)"
	label  string // the name in a token of kindLabel

	line    *line
	column  int // on the screen
	cellEnd int // the column after the token's cell
	field   int // the number of bars before the token, or of tabs if the line has no bars

	step      notation.Step
	mayBeWord bool   // the step is none if it is next to a word, as with "A" and "write down"
	name      *token // the prefix of the step, or the heading of its column or row; may be nil
	isUsed    bool   // a schedule has this step, or this name or heading for its steps
}

func (t *token) end() int       { return t.column + phrase.Width(t.text) }
func (t *token) isStep() bool   { return t.kind == kindStep }
func (t *token) isName() bool   { return t.kind == kindName }
func (t *token) isText() bool   { return t.kind == kindText }
func (t *token) isLabel() bool  { return t.kind == kindLabel }
func (t *token) isAccess() bool { return t.isStep() && t.step.Item != "" && t.step.Kind != play.Assign }
func (t *token) lacksTxn() bool { return t.step.Txn == notation.NoTxn }

func (t *token) hasLetterMark() bool { return strings.ToLower(t.mark) != strings.ToUpper(t.mark) }

// beginsCell reports whether a bar, a tab or two spaces precede t.
func (t *token) beginsCell() bool {
	return strings.ContainsAny(t.before, "|\t") || strings.Contains(t.before, "  ")
}

// continues reports whether t is in the same cell and sentence as the previous token.
func (t *token) continues(previous *token) bool {
	return t.line == previous.line && !t.beginsCell() && !previous.endsSentence()
}

func (t *token) endsSentence() bool {
	return strings.HasSuffix(t.text, "?") || strings.ContainsAny(t.after, ".!。")
}

// isSubject reports whether t is a name as in "T1 reads A", and not as in "T1: read A".
func (t *token) isSubject() bool { return t.isName() && !strings.ContainsAny(t.text, ":=") }

// isPrefix reports whether t is a name as in "T1: read A".
func (t *token) isPrefix() bool { return t.isName() && !t.isSubject() }

// isNotation reports whether t is a step such as "R(A)" or "c1", and not words such as "commits".
func (t *token) isNotation() bool {
	isNumbered := !t.lacksTxn() && !strings.Contains(t.text, " ")
	return t.isStep() && (isNumbered || strings.ContainsAny(t.text, "(["))
}

func (t *token) releasesLock() bool {
	return t.step.Kind == notation.Unlock || strings.HasPrefix(strings.ToLower(t.text), "downgrade")
}

func filter[T any](all []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(x T) bool { return !keep(x) })
}

func tokensIn(lines []*line) (tokens []*token) {
	for _, l := range lines {
		tokens = append(tokens, l.tokens...)
	}
	return tokens
}

func stepsIn(lines ...*line) []*token { return filter(tokensIn(lines), (*token).isStep) }

// cut divides all into runs. A run ends where isBreak is true.
func cut[T any](all []T, isBreak func(previous, next T) bool) (runs [][]T) {
	for i, x := range all {
		if i == 0 || isBreak(all[i-1], x) {
			runs = append(runs, nil)
		}
		runs[len(runs)-1] = append(runs[len(runs)-1], x)
	}
	return runs
}

func beginsLine(previous, t *token) bool { return t.line != previous.line }

const txnWord = `(?:(?i:trans\pL*|txn?|session|user|транзакция)|\p{Lo}+)`

var (
	// cell matches the blanks and bars before a cell, and its text. A bar, a tab or two spaces end a cell.
	cell = lazy.Regexp(`([|\t ]*)([^|\t ]+(?: [^|\t ]+)*)`)
	// txnName matches "T1", "Transaction 1 (a transfer):" and "TA". One of its groups is the number or the letter.
	txnName = lazy.Regexp(`^(?:(?:` + txnWord + ` ?T?|[TТt])([0-9]{1,9})|` + txnWord + ` T?([A-Z])|T_?([A-Zabijxy]))\b(?: ?\([^()]*\))?(?: ?[:=])?`)
	// scheduleLabel matches "S1:", "H =" and "Schedule 2". One of its groups is the name.
	scheduleLabel = lazy.Regexp(`^(?:(?i:schedule|history|sequence) +([A-SU-Z0-9sh]\w{0,2}['′’]*)(?: \([^()]*\))? *(?::?=|:|$)|` +
		`((?:[SHsh] ?_?(?:[0-9]+|[a-zA-Z])?|[A-SU-Z][0-9]+)['′’]*) *(?::?=|:))`)
	// bareLabel matches a label without a colon. It is a step unless a schedule follows on its line.
	bareLabel = lazy.Regexp(`^[ |]*(?:[SH][0-9]+|[ASH][0-9]+[.)])\s+[\pL|]`)
	listMark  = lazy.Regexp(`^(?:\((?:\pL|[ivx]+|[0-9]+)\)|(?:(?:\pL|[ivxIVX]+|[0-9]+[a-z]?)[.)]|[-*•]) |[a-z]\)\b)`)
	// filler matches a separator, a border, a time, a conjunction, a wait, and output.
	filler = lazy.Regexp(`^(?:[-,;:.!=+<>()[\]⟨⟩≺·•⋮⋯、。\p{Pd}←-⇿⟶─-╿]|(?:t[_=]?)?[0-9]+\b|(?i:time|step|then|and|finally|next|wait(?:s|ing)?|blocked)\b|` +
		`(?i:display|print) ?\([^()]*\))`)
	word = lazy.Regexp(`^[\pL\pN][\pL\pN_'’-]*(?:[([][^()[\] ]*[])]?)?|^\?+|^.`) // or a symbol
	// placeholder matches empty brackets, and a number that does not number the next step.
	placeholder = lazy.Regexp(`^[0-9]+(?:[ ,;([]|\.?$)|^[([] ?[])]`)
	// remark matches text after a comment sign, after an arrow, or in brackets. Each has a group for that text.
	remark = lazy.Regexp(`^(?:(?:#|--|//|%|<-+|←) *(\pL.*)|(?:-+>|=>|[→—]) *(\pL.*)|\((\pL{2}[^()]*|\pL+ ?= ?[0-9]+)\))`)
	// scheduleInRemark matches a remark that may hold a step, or begin another schedule.
	scheduleInRemark = lazy.Regexp(`(?i)\w[([]|\b[cae][0-9]|\bschedules?\b`)
	// stepEnd matches the start of a remark that the parser would take for a part of the step before it.
	stepEnd = lazy.Regexp(` -- | (?:<-|←) \pL+ \pL|$`)
	// afterLetter matches what may follow a step of one letter, such as the C for a commit.
	afterLetter = lazy.Regexp(`^ *(?:[,;.)#]|\(\pL{2}|//|-+>|→|\pL|$)`)
	// english matches steps that also occur in sentences: "a 10", "S (below)", "end 2" and "reads from".
	english   = lazy.Regexp(`^(?:[^rwRW](?: |$)|end |\pL+ \p{Ll}{2,}$)`)
	upperName = lazy.Regexp(`\b(?:T_?|(?i:transaction) )(?:[0-9]|[A-Fix]\b)`)
)

// scanner finds the tokens of each line.
type scanner struct {
	finder     notation.Finder
	hasTimes   bool   // t1 is a time, and not a transaction
	next       token  // what is known of the next token
	prefix     string // the latest name of a transaction on the line
	isInRemark bool   // remarks do not nest
}

// scan sets the tokens of l. It measures each cell before respelling it, so that later cells keep their columns.
func (s *scanner) scan(l *line, tabWidth int) {
	l.tokens = nil
	l.remarks = nil
	s.prefix = ""
	s.next = token{line: l, mark: s.next.mark}
	for _, m := range cell().FindAllStringSubmatch(l.text, -1) {
		gap, text := m[1], m[2]
		s.skip(gap)
		s.next.column = s.next.cellEnd
		for _, c := range gap {
			if c == '|' || (c == '\t' && !l.hasBars()) {
				s.next.field++
			}
			if c == '\t' {
				s.next.column += tabWidth - s.next.column%tabWidth
			} else {
				s.next.column++
			}
		}
		s.next.cellEnd = s.next.column + phrase.Width(text)
		for text = rewrite(text, spellingRules); text != ""; {
			const maxTokenLen = 512 // limits the work for a long line
			consumed := s.consume(text[:min(len(text), maxTokenLen)])
			s.next.column += phrase.Width(consumed)
			text = text[len(consumed):]
		}
	}
	l.tokens = joinWords(l.tokens)
	if bareLabel().MatchString(l.text) && len(l.tokens) > 2 && isInterleaved(filter(l.tokens[1:], (*token).isStep)) {
		l.tokens[0].kind = kindLabel
		l.tokens[0].label = l.tokens[0].text
	}
}

// last returns the latest token of the line, or an empty one.
func (s *scanner) last() *token {
	if tokens := s.next.line.tokens; len(tokens) > 0 {
		return tokens[len(tokens)-1]
	}
	return &token{}
}

func (s *scanner) skip(text string) string {
	s.next.before += text
	s.last().after += text
	return text
}

func (s *scanner) add(k kind, text string) string {
	t := s.next
	t.kind = k
	t.text = text
	t.line.tokens = append(t.line.tokens, &t)
	s.next = token{line: t.line, column: t.column, cellEnd: t.cellEnd, field: t.field}
	if k == kindName { // the step after it begins the item too
		s.next.mark = t.mark
		s.prefix = text
	}
	return text
}

// consume scans the start of text, which is the rest of a cell, and returns what it has consumed.
func (s *scanner) consume(text string) string {
	if text[0] == ' ' {
		return s.skip(" ")
	}
	if m := listMark().FindString(text); m != "" && (len(s.next.line.tokens) == 0 || strings.Contains(m, ")")) {
		s.next.mark = m
		return s.skip(m)
	}
	if m := scheduleLabel().FindString(text); m != "" && s.beginsSchedule(text[len(m):]) {
		s.next.label = scheduleLabel().ReplaceAllString(m, "$1$2")
		return s.add(kindLabel, m)
	}
	isTime := s.hasTimes && filler().MatchString(text)
	if m := txnName().FindString(text); m != "" && !isTime && !strings.HasPrefix(text[len(m):], "=") {
		return s.add(kindName, m)
	}
	if m := remark().FindStringSubmatch(text); m != nil && s.isRemark(m) {
		s.next.line.remarks = append(s.next.line.remarks, m[0])
		return m[0]
	}
	if m := s.consumeStep(text); m != "" {
		return m
	}
	isStray := s.last().isStep() && !s.next.beginsCell() && strings.Trim(s.next.before, " ,;") == "" && placeholder().MatchString(text)
	if m := filler().FindString(text); m != "" && !isStray {
		return s.skip(m)
	}
	return s.add(kindText, word().FindString(text))
}

// isRemark reports whether a match of the pattern remark adds no step to the schedule.
func (s *scanner) isRemark(match []string) bool {
	comment, afterArrow, inBrackets := match[1], match[2], match[3]
	text := comment + afterArrow + inBrackets
	hasArrows := strings.ContainsAny(s.last().before, "→>")
	if s.isInRemark || (afterArrow != "" && (hasArrows || s.beginsStep(text))) {
		return false
	}
	l := line{text: text}
	inner := scanner{finder: s.finder, isInRemark: true}
	inner.scan(&l, 8)
	content := sentence(l.tokens)
	if scheduleInRemark().MatchString(text) {
		beginsWithWord := content.hasWords() && content[0].isText() && !content.beginsWithBadStep()
		return comment != "" && s.last().isStep() && beginsWithWord
	}
	addsEnd := func(t *token) bool { return t.step.Ends() && len(t.text) > 1 }
	// A double hyphen may also separate two steps.
	isComment := comment != "" && !strings.HasPrefix(match[0], "--")
	return content.hasWords() || isComment || !slices.ContainsFunc(content, addsEnd)
}

// beginsStep reports whether text begins with a step, perhaps after the name of its transaction.
func (s *scanner) beginsStep(text string) bool {
	_, n, _ := s.finder.StepAt(strings.TrimLeft(text[len(txnName().FindString(text)):], ". "), "")
	return n > 0
}

// beginsSchedule reports whether the text after a label is empty or has steps, unlike that of "S := S - 1".
func (s *scanner) beginsSchedule(text string) bool {
	text = strings.TrimLeft(text, " ([<⟨")
	step, n, _ := s.finder.StepAt(text, "")
	hasName := txnName().MatchString(text) && (s.beginsStep(text) || strings.HasSuffix(text, ":"))
	return text == "" || hasName || (n > 0 && (step.Item != "" || step.Txn != notation.NoTxn))
}

// consumeStep adds the step that text begins with and returns it, or returns "".
func (s *scanner) consumeStep(text string) string {
	text = text[:stepEnd().FindStringIndex(text)[0]]
	step, n, _ := s.finder.StepAt(text, s.prefix)
	if before, _, found := strings.Cut(text, " ("); n == 0 && found { // a commit has no item, so the brackets hold a remark
		step, n, _ = s.finder.StepAt(before, s.prefix)
	}
	written, rest := text[:n], text[n:]
	hasBrackets := strings.ContainsAny(written, "([")
	mayEndAccesses := step.Ends() && strings.ContainsAny(s.last().text, "([") && !strings.Contains(s.next.before, "and") // R(A), C
	isSecondItem := s.last().isAccess() && !s.next.beginsCell() && !mayEndAccesses                                       // reads B and C
	isItem := n == 1 && (isSecondItem || !afterLetter().MatchString(rest))
	isInWord := !hasBrackets && strings.IndexFunc(rest, unicode.IsLetter) == 0 && !s.beginsStep(rest)
	if n == 0 || isItem || isInWord {
		return ""
	}
	followsName := s.last().isName() && s.next.before == " "
	hasTxn := step.Txn != notation.NoTxn || followsName
	hasNoEffect := step.Kind == play.Assign || step.Kind == play.Begin
	isBare := !hasBrackets && !hasTxn
	s.next.step = step
	s.next.mayBeWord = hasNoEffect || isBare || english().MatchString(written)
	return s.add(kindStep, written)
}

// hasTwoSubjects reports whether tokens begin as "T1 and T2 commit" does, which gives no order.
func hasTwoSubjects(tokens []*token) bool {
	if len(tokens) < 3 || !tokens[0].isSubject() || !tokens[1].isSubject() {
		return false
	}
	return tokens[1].before == " and " && tokens[2].step.Ends()
}

// joinWords makes one token of each run of words, with the names before it and the steps that may be words.
func joinWords(tokens []*token) (joined []*token) {
	for i := len(tokens) - 2; i >= 0; i-- {
		t, next := tokens[i], tokens[i+1]
		precedesWord := next.isText() && next.continues(t)
		if (precedesWord && (t.mayBeWord || t.isName())) || hasTwoSubjects(tokens[i:]) {
			t.kind = kindText
		}
	}
	for _, t := range tokens {
		last := len(joined) - 1
		followsWord := last >= 0 && joined[last].isText() && t.continues(joined[last])
		if followsWord && (t.mayBeWord || t.isText()) {
			joined[last].text += t.before + t.text
			joined[last].after = t.after
		} else {
			joined = append(joined, t)
		}
	}
	return joined
}
