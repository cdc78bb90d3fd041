package pasted

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"conclave/repl/lang/play"
	"conclave/util/text/lazy"
)

// block is a table, or a list of steps with no text between them.
type block struct {
	steps       []*token
	label       string
	isAnnounced bool // the text before it says that another schedule begins
	isEmbedded  bool // it begins in the middle of a sentence
	isTable     bool
	isListing   bool // it has the steps of each transaction, but not how they interleave
}

var (
	noToken      = &token{kind: kindLabel} // like a label, it lets anything follow
	optionLetter = lazy.Regexp(`^[A-E][.)]? *$`)
	// announcement matches a line that begins another exercise, and answerHeading one that ends an exercise.
	announcement = lazy.Regexp(`(?i)\b(?:this|following|another|second|next) (?:schedule|history)|^\W*(?:schedule|history)\W*$|` +
		`^\W*(?:(?:exercise|question|problem|part|task) \w|Q[0-9])`)
	answerHeading = lazy.Regexp(`(?i)^\W*(?:correct )?(?:ans|answer|solution|explanation) *(?:[-:]|$)`)
)

// blockReader puts every step into a block, unless a sentence only mentions it.
type blockReader struct {
	*reader
	blocks     []block
	open       block // takes the next step
	previous   *token
	prefix     *token // names the transaction of the next step; may be nil
	isInAnswer bool   // after a heading such as "Solution:"
	isAsked    bool   // a question has followed the last step
}

// readBlocks returns the blocks in their order.
func (r *blockReader) readBlocks() []block {
	lines := filter(r.lines, func(l *line) bool { return len(l.tokens) > 0 })
	var pending []*token // since the last table
	for len(lines) > 0 && r.err == nil {
		if l := lines[0]; l.tokens[0].isLabel() && len(l.tokens) > 1 { // a table may begin after the label
			pending = append(pending, l.tokens[0])
			l.tokens = l.tokens[1:]
		}
		table, n := r.readTable(lines)
		if table.steps == nil {
			pending = append(pending, tokensIn(lines[:n])...)
		} else {
			r.readSentences(pending)
			pending = nil
			table.label = r.open.label
			table.isAnnounced = r.open.isAnnounced || r.isAsked || r.isInAnswer || lines[0].tokens[0].mark != ""
			*r = blockReader{reader: r.reader, blocks: append(r.blocks, table), previous: table.steps[len(table.steps)-1]}
		}
		lines = lines[n:]
	}
	r.readSentences(pending)
	return r.blocks
}

func (r *blockReader) endList() {
	r.prefix = nil
	if r.open.steps != nil {
		r.blocks = append(r.blocks, r.split(r.open)...)
		r.open = block{}
	}
}

func (r *blockReader) followsSteps() bool { return r.blocks != nil || r.open.steps != nil }

func (r *blockReader) readSentences(tokens []*token) {
	sentences := cut(tokens, beginsSentence)
	for i, s := range sentences {
		next := noToken
		if i+1 < len(sentences) {
			next = sentences[i+1][0]
		}
		r.readSentence(s, next)
	}
	r.endList()
}

// readSentence adds the steps of s to a list, unless s is prose. next is the token after s.
func (r *blockReader) readSentence(s sentence, next *token) {
	first, steps := s[0], s.steps()
	isAnnounced := (r.open.isAnnounced || first.hasLetterMark()) && !s.hasWords()
	endsAnswer := first.isLabel() || isAnnounced || (first.mark != "" && mayBeSchedule(steps))
	beginsAnswer := r.followsSteps() && answerHeading().MatchString(s.String())
	r.isInAnswer = beginsAnswer || (r.isInAnswer && !endsAnswer)
	isOption := r.followsSteps() && r.isOption(s) && !mayBeSchedule(steps)
	hasOnlyValues := !slices.ContainsFunc(s, func(t *token) bool { return t.step.Kind != play.Assign })
	switch {
	case r.prefix == nil && r.open.steps == nil && hasOnlyValues: // the initial values
	case r.prefix == nil && optionLetter().MatchString(first.line.text):
		r.endList()
		r.open.label = first.text
		r.previous = noToken
		first.isUsed = true
	case r.isInAnswer, isOption, r.isProseWithoutWords(s):
		r.skipProse(s)
	case s.hasWords():
		r.readWithWords(s, next)
	default:
		r.readList(s)
	}
}

// isProseWithoutWords reports whether s is prose, although all of it could be read as steps.
func (r *blockReader) isProseWithoutWords(s sentence) bool {
	first, steps := s[0], s.steps()
	if len(steps) == 0 || s.hasWords() || s.hasNotation() {
		return false
	}
	followsWords := first.line.tokens[0].isText()
	isOutsideList := r.open.steps == nil
	switch {
	case !followsWords && !s.isPunctuated():
		return false
	case s.numAccesses() > 0:
		// "ri(X): Ti reads X" explains the notation.
		isGloss := followsWords && first.isSubject() && len(steps) == 1
		return isGloss && isOutsideList && !r.isNarrated
	case first.isSubject() && steps[0].step.Ends():
		// "T1 aborts." is a step only if it adds to a list.
		end := token{step: steps[0].step}
		end.step.Txn = r.txnOf(first)
		return isOutsideList || slices.ContainsFunc(r.open.steps, end.repeats)
	}
	// The "B." of an abbreviation, or the "commit." of a wrapped sentence.
	continuesWords := followsWords || first.text == strings.ToLower(first.text)
	return first.isStep() && continuesWords && r.previous == noToken && r.prefix == nil
}

// isOption reports whether s is in a list of questions or possible answers, and not in a list of steps.
func (r *blockReader) isOption(s sentence) bool {
	item := s[0]
	if item.mark == "" && !r.previous.isStep() {
		item = item.line.tokens[0]
	}
	continuesSteps := r.open.steps != nil && r.previous.hasLetterMark()
	isMarked := item.hasLetterMark() || (item.mark != "" && r.isAsked)
	if !isMarked || continuesSteps {
		return false
	}
	beginsWithWord := s[0].isText() || s[0].isSubject()
	hasWords := s.hasWords() && !s.words().beginsWithBadStep()
	return beginsWithWord || (hasWords && !isInterleaved(s.steps()))
}

// readList adds the steps of s to the open list. s has no words.
func (r *blockReader) readList(s sentence) {
	if l := s[0].line; beginsLine(r.previous, s[0]) && r.changesNotation(l) {
		r.endList()
	} else if r.prefix != nil && r.prefix.line != l && !isBelow(l.tokens[0], r.prefix) {
		r.prefix = nil
	}
	for i, t := range s {
		switch t.kind {
		case kindStep:
			r.setName(t, r.prefix)
			r.open.steps = append(r.open.steps, t)
			r.isAsked = false
		case kindName:
			r.prefix = t
			if r.previous.isName() && (r.previous.line == t.line || len(s) == 1) { // the header of a table that has lost its columns
				r.prefix = nil
			}
			if t == s.last() && t.isSubject() && r.previous.isStep() && i > 0 { // as in "commit T1, T2"
				r.refuseText(t)
			}
		case kindLabel:
			r.endList()
			r.open = block{label: t.label, isAnnounced: r.open.isAnnounced}
		}
		r.previous = t
	}
}

// changesNotation reports whether a line begins as "T1: r(A)" below a list such as "r1(A)", or the other way round.
// One of the two then lists the transactions of the other.
func (r *blockReader) changesNotation(l *line) bool {
	first := l.tokens[0]
	if r.prefix == nil {
		return first.isName() && !first.isSubject()
	}
	return first.isAccess() && isInterleaved(stepsIn(l))
}

// isBelow reports whether t begins below a prefix on an earlier line, or is indented from it.
func isBelow(t, prefix *token) bool {
	const maxIndent = 5
	return prefix.column <= t.column && t.column <= prefix.end()+maxIndent
}

// setName gives a step the transaction of a name, unless the name is nil or the step has its own number.
func (r *reader) setName(step, name *token) {
	step.name = name
	if name != nil && step.lacksTxn() {
		step.step.Txn = r.txnOf(name)
	}
}

// txnOf returns the transaction of a step or a name. TA to TF are numbered by the alphabet, and other letters as
// they occur: from 1, or from 101 if the exercise also has a T1.
func (r *reader) txnOf(t *token) int {
	if !t.isName() {
		return t.step.Txn
	}
	m := txnName().FindStringSubmatch(t.text)
	number, err := strconv.Atoi(m[1])
	if err == nil {
		return number
	}
	letter := m[2] + m[3]
	if strings.ContainsAny(m[3], "ABCDEF") {
		r.letters = cmp.Or(r.letters, "ABCDEF")
	}
	if !strings.Contains(r.letters, letter) {
		r.letters += letter
	}
	number = 1 + strings.Index(r.letters, letter)
	if strings.Contains(r.text, "T1") {
		number += 100
	}
	r.note("%s is T%d", strings.Trim(t.text, ":= "), number)
	return number
}

// refuseText refuses text in the place of a step, in the parser's words if it has brackets.
func (r *reader) refuseText(t *token) {
	_, _, problem := r.scanner.finder.StepAt(t.text, "")
	if problem == "" || !strings.ContainsAny(t.text, "([") {
		problem = "is not a step: write it as in r1(A) or c1, or remove it"
	}
	r.refuse(t, problem)
}
