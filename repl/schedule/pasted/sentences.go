package pasted

import (
	"slices"
	"strings"

	"conclave/util/text/lazy"
	"conclave/util/text/phrase"
)

// sentence is a run of tokens outside a table. A line of a list is a sentence too.
type sentence []*token

var (
	sentenceStart = lazy.Regexp(`^(?:\p{Lu}\p{Ll}|[AI] \p{Ll}|\p{Lo}|where\b)`)
	// plainWord matches a word that cannot be a step, a transaction or an item of one letter.
	// In a script without spaces, two characters count as a word.
	plainWord = lazy.Regexp(`\p{Lo}{2}|\pL{2,}(?:$|[^\pL\pN_([])`)
	// stepShape matches the start of text that is written like a step: "q1(A", "Ab2" or "T1: x".
	stepShape = lazy.Regexp(`^(?:[\pL_-]+[0-9]*[([]|[^\PLTSH]\pL*_?[0-9]|T[0-9]+ ?:)`)
	// accessShape matches the start of text that is written like a numbered read or write.
	accessShape = lazy.Regexp(`^[\pL_-]+[0-9]+[([]`)
	// caption matches text such as "Figure 3", and an order of transactions.
	caption = lazy.Regexp(`^(?:\p{Lu}\pL{2,}\.? #?[0-9]|Q[0-9]|Yes\W+No|Thank|(?:T[0-9]+\W*){2,}$)`)
	// question matches a question or a task.
	question = lazy.Regexp(`[\pL\pN)\]] ?\?[^\w?]*$|^(?:Is|Are|If) |\bwhether\b|` +
		`(?:^|, )(?i:which|what|why|how|justify|check|decide|determine|draw|explain|describe|` +
		`identify|classify|find|name|say|place|give|list|show|prove|state|add|insert|ignore)\b`)
	// legend matches a sentence that explains the notation with steps that are only examples.
	legend = lazy.Regexp(`(?i)\b(?:denot|means?\b|stands? for|represent|indicat|respectively|` +
		`notation)|= commit|^is (?:an?|the) (?:read|write)|^where\b`)
)

func beginsSentence(previous, t *token) bool {
	isCapitalized := sentenceStart().MatchString(t.text)
	switch {
	case t.isLabel(), t.mark != "" && !previous.isName(), previous.endsSentence():
		return true
	case beginsLine(previous, t):
		isWrapped := sentence{previous}.isProse() && t.isText() && !isCapitalized
		return !isWrapped || sentence(t.line.tokens).beginsWithBadStep()
	case previous.isText():
		return strings.Contains(t.before, ":") && !t.isText()
	}
	return previous.isStep() && t.isText() && isCapitalized
}

func (s sentence) String() string {
	var b strings.Builder
	for _, t := range s {
		b.WriteString(t.text + t.after)
		if t == t.line.tokens[len(t.line.tokens)-1] || (t.isText() && t.after == "") {
			b.WriteByte(' ')
		}
	}
	return oneLine(b.String())
}

func (s sentence) last() *token      { return s[len(s)-1] }
func (s sentence) words() sentence   { return filter(s, (*token).isText) }
func (s sentence) steps() []*token   { return filter(s, (*token).isStep) }
func (s sentence) hasWords() bool    { return slices.ContainsFunc(s, (*token).isText) }
func (s sentence) hasNotation() bool { return slices.ContainsFunc(s, (*token).isNotation) }
func (s sentence) isQuestion() bool  { return question().MatchString(s.String()) }
func (s sentence) isLegend() bool    { return legend().MatchString(s.words().String()) }
func (s sentence) numAccesses() int  { return len(filter(s, (*token).isAccess)) }

func (s sentence) numWords() int { return len(plainWord().FindAllString(s.words().String(), -1)) }

// isProse reports whether s has too many words to be a misspelt step.
func (s sentence) isProse() bool { return s.numWords() > 1 }

// isPunctuated reports whether s ends as a sentence or an introduction does.
func (s sentence) isPunctuated() bool {
	return s.last().endsSentence() || strings.HasSuffix(s.String(), ":")
}

func (s sentence) isHeading() bool {
	return caption().MatchString(s.String()) || answerHeading().MatchString(s.String())
}

// beginsWithBadStep reports whether s begins with text such as "q1(A)", which is neither the
// subject of a sentence nor a definition such as "TS(T1) = 5".
func (s sentence) beginsWithBadStep() bool {
	first := s[:1]
	text := s[0].text
	switch {
	case !s[0].isText(), first.isHeading():
		return false
	case accessShape().MatchString(text):
		return true
	case first.isProse(), first.isQuestion(), strings.Contains(first.String(), "="):
		return false
	}
	isTypo := func(verb string) bool { return phrase.IsOneEditFrom(strings.ToLower(text), verb) }
	return stepShape().MatchString(text) || (len(s) == 1 && (isTypo("commit") || isTypo("abort")))
}

// hasSubject reports whether s says something of a transaction, as in "T1 runs r1(A)."
func (s sentence) hasSubject() bool {
	beginsWithName := txnName().MatchString(s[0].text) && !strings.Contains(s[0].text, ":")
	return beginsWithName || slices.ContainsFunc(s, (*token).isSubject)
}

// numTxns returns the number of transactions that the steps of s have, or that precede them.
func (s sentence) numTxns() int {
	names := map[string]bool{}
	for i, t := range s {
		if i > 0 && t.isStep() && s[i-1].isName() {
			names[s[i-1].text] = true
		}
	}
	return max(len(names), countTxns(s.steps()))
}

// isBelowTable reports whether a line of words is text below a table, and not one more cell.
func (s sentence) isBelowTable(above *line) bool {
	const maxCellWords = 3
	isSetApart := s[0].line.number > above.number+1 && sentenceStart().MatchString(s.String())
	isLong := len(strings.Fields(s.String())) > maxCellWords
	isSentence := s.isProse() && (isSetApart || isLong)
	return isSentence || s.isPunctuated() || s.isHeading() || announcement().MatchString(s.String())
}

// isSentence reports whether l is prose, although it may begin as a row of a table does:
// "T1 aborts at the end." or "R(A) denotes a read."
func (l *line) isSentence() bool {
	s := sentence(l.tokens)
	if !s.hasWords() || slices.ContainsFunc(s[1:], (*token).beginsCell) {
		return false
	}
	isAboutTxn := s[0].isSubject() && !s.hasNotation() && (s.isProse() || s.isPunctuated())
	return isAboutTxn || (s.isLegend() && s.isPunctuated())
}
