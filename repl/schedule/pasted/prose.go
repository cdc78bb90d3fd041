package pasted

import (
	"slices"
	"strings"

	"conclave/util/text/lazy"
)

// This file divides a sentence that has words into a run of steps, which is read, and prose, which
// is not:
//
//	Is the schedule   r1(A) w2(A) c1   strict if T2 aborts?
//	introduction      run              rest

// leadIn matches the words that may precede "T1 reads A". Others, such as "Before", could change
// the order of the steps.
var leadIn = lazy.Regexp(`(?i)\b(?:first|suppose|assume|that|which)$`)

// readWithWords reads a sentence that has words. next is the token after it.
func (r *blockReader) readWithWords(s sentence, next *token) {
	form := formOf(s, next)
	start := 0
	for _, run := range cut(s, func(a, b *token) bool { return a.isText() || b.isText() }) {
		end := start + len(run)
		run = withoutClause(run, s[end:])
		if r.isList(run, form) {
			r.readAround(s[:start], run, s[start+len(run):])
			return
		}
		start = end
	}
	r.checkAfterSteps(s)
	r.checkBeforeSteps(s, next)
	r.skipProse(s)
}

// withoutClause returns run without the steps at its end that begin the words of rest, as in
// "T1 commits before T2".
func withoutClause(run, rest sentence) sentence {
	if len(rest) == 0 || rest[0].before != " " || !run.hasNotation() {
		return run
	}
	for len(run) > 2 && run[len(run)-2].isSubject() && !run.last().isNotation() {
		run = run[:len(run)-2]
	}
	return run
}

// sentenceForm describes a sentence. It is computed once for all runs of the sentence.
type sentenceForm struct {
	first, last   *token
	isProse       bool
	isQuestion    bool
	isLegend      bool
	isPunctuated  bool
	hasSubject    bool
	precedesSteps bool
}

func formOf(s sentence, next *token) sentenceForm {
	return sentenceForm{
		first:         s[0],
		last:          s.last(),
		isProse:       s.isProse(),
		isQuestion:    s.isQuestion(),
		isLegend:      s.isLegend(),
		isPunctuated:  s.isPunctuated(),
		hasSubject:    s.hasSubject(),
		precedesSteps: next.isStep() || next.isName(),
	}
}

// isList reports whether a run of s is a schedule or a part of one. If not, s only mentions it.
func (r *blockReader) isList(run sentence, s sentenceForm) bool {
	steps := run.steps()
	if len(steps) == 0 {
		return false
	}
	hasPrefix := slices.ContainsFunc(run[:len(run)-1], (*token).isPrefix)
	hasMostSteps := len(steps) > 1 && !r.followsSteps() && 2*run.numAccesses() >= r.numAccesses
	isInWords := !run.hasNotation() && !hasPrefix
	switch {
	case isInWords:
		// Beside a schedule in notation, "T1 reads A" only comments on it.
		isEvent := hasMostSteps || !(s.isQuestion || s.isLegend)
		return r.isNarrated && run.numAccesses() > 0 && isEvent
	case run.numTxns() > 1 && len(steps) >= minSteps && !steps[0].step.Ends():
		return true
	case s.isLegend && (run.last() != s.last || s.isPunctuated || run.numTxns() == 0):
		return false
	case run[0] == s.first:
		// In "w2(A) is a blind write.", the step is the subject of a sentence.
		isWrapped := r.open.isEmbedded && !r.previous.endsSentence()
		isSubject := s.first.isStep() && s.isProse && s.isPunctuated
		return hasMostSteps || isWrapped || !isSubject
	}
	goesOn := run.last() == s.last && !s.isPunctuated && s.precedesSteps
	isFragment := !s.isProse && !(s.isPunctuated && s.hasSubject)
	return hasMostSteps || (goesOn && run.numTxns() > 0) || isFragment
}

// readAround reads run, and refuses any words beside it that may belong to its steps.
func (r *blockReader) readAround(introduction, run, rest sentence) {
	if len(introduction) > 0 {
		if introduction.hasNotation() && !introduction.isLegend() {
			r.refuseText(introduction.last())
		}
		r.checkAfterSteps(introduction)
		r.checkBeforeSteps(introduction, run[0])
		r.skipProse(introduction)
		r.open.isEmbedded = true
	}
	r.readList(run)
	if len(rest) == 0 {
		return
	}
	if r.mayExtendList(rest) {
		r.refuseText(rest.words()[0])
	}
	r.skipProse(rest)
}

// mayExtendList reports whether the words that follow a step in its sentence may be another step,
// or a part of that step, as in "T1: write(A) and B".
func (r *blockReader) mayExtendList(rest sentence) bool {
	first := rest[0]
	if first.text == "?" {
		return false
	}
	endsSchedule := r.open.isEmbedded || len(stepsIn(first.line))-len(rest.steps()) > 1
	isBetweenSteps := rest.hasNotation() && !rest.isLegend()
	if !endsSchedule || isBetweenSteps || stepShape().MatchString(first.text) {
		return true
	}
	if r.isNarrated {
		return !rest.isQuestion()
	}
	return !rest.isProse() && !rest.isQuestion()
}

// checkAfterSteps refuses words that are in the place of the next step of a list.
func (r *blockReader) checkAfterSteps(s sentence) {
	step, first := r.previous, s[0]
	if !step.isStep() || s.isHeading() || s.isLegend() {
		return
	}
	isAdjacent := first.line.number <= step.line.number+1
	hasStepPerLine := len(stepsIn(step.line)) == 1 && r.open.steps != nil
	isFragment := !s.isProse() && len(s.steps()) == 0
	isNextItem := continuesNumbering(step.line, first.line) || bothHavePrefix(first, step)
	var isStep bool
	switch {
	case s.beginsWithBadStep():
		isStep = true
	case !isAdjacent, s.isQuestion():
	case first.line == step.line && !step.endsSentence():
		// As in "r1(A) w2(A) Done".
		isStep = (isFragment && first.mark == "") || (hasStepPerLine && !s.isPunctuated())
	case isNextItem && (hasStepPerLine || s.numWords() == 0):
		isStep = true
	case isFragment && r.isNarrated && txnName().MatchString(first.text):
		// As in "T1 wirtes A."
		isStep = true
	case isFragment && (!s.isPunctuated() || s.numWords() == 0) && first.mark == "":
		// Below a whole line of steps, a capitalized word is a heading.
		isStep = hasStepPerLine || !sentenceStart().MatchString(first.text)
	}
	if isStep {
		r.refuseText(s.words()[0])
	}
}

func continuesNumbering(above, l *line) bool {
	return above.time() > 0 && l.time() == above.time()+1
}

// bothHavePrefix reports whether words begin with a prefix such as "T1:", and step has one too.
func bothHavePrefix(words, step *token) bool {
	hasPrefix := strings.HasSuffix(txnName().FindString(words.text), ":")
	return hasPrefix && step.name != nil && step.name.isPrefix()
}

// checkBeforeSteps refuses words that are in the place of the first step of a list, which next may
// begin.
func (r *blockReader) checkBeforeSteps(s sentence, next *token) {
	words := s.last()
	if !words.isText() || next.isText() || next.isLabel() {
		return
	}
	isApart := s.isPunctuated() || beginsLine(words, next)
	var isStep bool
	switch {
	case strings.HasSuffix(s.String(), ":"):
	case s.beginsWithBadStep() && !s.isProse():
		// On a line of its own, a word such as "DB101" is a title.
		isStep = !isApart || strings.ContainsAny(words.text, "([:")
	case next.isName() && txnName().MatchString(words.text) && !s.isProse():
		isStep = r.isNarrated || !s.isPunctuated()
	case isApart:
	case r.isNarrated && next.isSubject() && !next.beginsCell():
		isStep = !leadIn().MatchString(words.text)
	default:
		lastWord := lastField(words.text)
		isStep = accessShape().MatchString(lastWord) && !caption().MatchString(lastWord)
		isStep = isStep || (!s.isProse() && strings.Contains(words.after, ";"))
	}
	if isStep {
		r.refuseText(words)
	}
}

// lastField returns the last word of a text, or "" if the text has only white space.
func lastField(text string) string {
	fields := strings.Fields(text)
	if len(fields) == 0 {
		return ""
	}
	return fields[len(fields)-1]
}

// skipProse ends the list at s, which is not read. A step that s mentions is left over if no
// schedule has it, unless it may be an example or a possibility.
func (r *blockReader) skipProse(s sentence) {
	steps := filter(s, (*token).isNotation)
	hasRun := len(cut(s, func(a, b *token) bool { return !a.isStep() || !b.isStep() })) < len(s)
	isIntroduction := !r.followsSteps() && !hasRun
	isExample := !s[0].isStep() && (isIntroduction || s.isQuestion())
	if !isExample && !r.isInAnswer && !s.isLegend() {
		isInList := s[0].mark == "" && (s[0].isStep() || s.last().isStep())
		for _, t := range steps {
			if (t.isAccess() && !t.lacksTxn()) || isInList {
				r.repeats = append(r.repeats, t)
			}
		}
	}
	r.isAsked = r.followsSteps() && (r.isAsked || s.isQuestion() || r.isOption(s))
	r.endList()
	isAnnouncement := s[0].mark != "" || announcement().MatchString(s.String())
	r.open.isAnnounced = r.open.isAnnounced || isAnnouncement
	r.previous = noToken
	// "Take the transaction T1:" names the transaction of the steps below it.
	mayHeadList := s.last().isPrefix() || (!r.followsSteps() && !s.last().endsSentence())
	if n := len(s); n > 1 && s.last().isName() && s[n-2].isText() && mayHeadList {
		r.prefix = s.last()
	}
}
