package tui

import (
	"slices"
	"strings"
	"time"
	"unicode"

	tea "charm.land/bubbletea/v2"

	"conclave/repl/course/quiz"
)

// answerInput has the modes of a script's question (ASK). The user picks a choice with the arrow
// keys or its letter, or types it. The other shortcuts keep working, so the n of the answer "n3" first
// acts as the shortcut for the next event. The 3 shows that an answer was meant, so the event is
// undone, and the prompt opens with "n3".
type answerInput struct {
	m *model
	// started is nil unless the last key may have started an answer, or that answer is at the
	// prompt.
	started *answerStart
}

// answerStart is a key that has acted as a shortcut at an open question.
type answerStart struct {
	r        rune
	at       time.Time
	before   undoPoint
	question *question // the shortcut may have moved the script away from it
}

// answerTypingGap is the longest gap between the first two keys of a typed answer.
const answerTypingGap = 2 * time.Second

func (a *answerInput) questionMode() mode {
	m, s := a.m, &a.m.questions
	q := s.unanswered()
	isCovered := m.overlays.isOpen() || m.killDialog.isOpen()
	// With any other focus, enter opens the focused item.
	canGoOn := func() bool { return !isCovered && m.ui.Focus == defaultFocus }
	goOn := binding{keys: "enter", when: canGoOn, cmd: m.nextStepOrPause}
	// q bypasses handleFirstKey, and so never starts an answer.
	quit := binding{keys: "q", fallsThrough: true}
	if q == nil || isCovered {
		// An answered question stays on the screen, until enter goes on.
		isAtQuestion := s.current != nil
		return mode{
			name: "question", isOff: !isAtQuestion, otherKey: a.handleFirstKey,
			bindings: []binding{goOn, quit},
		}
	}
	hasChoices := func() bool { return len(q.Choices) > 0 }
	hasPicked := func() bool { return s.picked != noChoice }
	picks := func(direction int) func() {
		return func() { s.picked = cycleChoice(s.picked, direction, len(q.Choices)) }
	}
	answer := func() {
		s.answers[q.index] = q.Choices[s.picked]
		// With the default focus, the next enter goes on.
		m.ui.Focus = defaultFocus
	}
	return mode{
		name: "question", hidesLowerHints: true, otherKey: a.handleFirstKey,
		bindings: []binding{
			{keys: "up", when: hasChoices, do: picks(backward), label: "↑↓", hint: "pick"},
			{keys: "down", when: hasChoices, do: picks(forward)},
			{keys: "esc", when: hasPicked, do: func() { s.picked = noChoice }},
			{keys: "enter", when: hasPicked, do: answer},
			goOn,
			quit,
			hintRow("type", onlyIf(!hasChoices(), "answer")),
			hintRow("enter", ifElse(hasPicked(), "answer", "skip")),
			hintRow("space", "continue"),
			hintRow("B", onlyIf(hasChoices(), "back")),
			hintRow(":", "command"),
			hintRow("?", "keys"),
			hintRow("q", "quit"),
		},
	}
}

// labelMode lets a letter pick the choice that it labels. It is among the shortcuts, so the letter can
// still start a statement. Once its choice is picked, a letter such as b has its usual meaning.
func (a *answerInput) labelMode() mode {
	s := &a.m.questions
	q := s.unanswered()
	if q == nil || a.m.overlays.isOpen() {
		return mode{name: "choice labels", isOff: true}
	}
	var bindings []binding
	for i := range q.Choices {
		// If the choices are letters themselves, the text comes before the label, as at the prompt.
		answer, _ := quiz.Read(q.Ask, quiz.Label(i))
		choice := slices.Index(q.Choices, answer)
		bindings = append(bindings, binding{
			keys: quiz.Label(i), when: func() bool { return s.picked != choice }, do: func() { s.picked = choice },
		})
	}
	return mode{name: "choice labels", bindings: bindings}
}

// handleFirstKey notes a key that may start an answer, and usually lets it act as a shortcut too.
// If the question has no choices, every letter and digit starts the answer.
func (a *answerInput) handleFirstKey(msg tea.KeyPressMsg) (cmd tea.Cmd, handled bool) {
	m, q := a.m, a.m.questions.unanswered()
	if q == nil || !isWordCharacter(msg) {
		return nil, false
	}
	r := firstRune(msg)
	if len(q.Choices) == 0 && (unicode.IsLetter(r) || unicode.IsDigit(r)) {
		m.openCommand(string(r))
		return nil, true
	}
	if answer, kind := quiz.Read(q.Ask, string(r)); kind == quiz.Answer && unicode.IsDigit(r) {
		// For example, 3 picks the choice "3 nodes".
		m.questions.picked = slices.Index(q.Choices, answer)
	}
	// During a job, there is no position to which the shortcut could be undone.
	if !m.jobs.isBusy {
		a.started = &answerStart{r: r, at: m.now(), before: newUndoPoint(m), question: q}
	}
	return nil, false
}

// typedAnswerMode takes the key after an answerStart if the two begin a word of a choice. The
// second key may also be Enter, as when the user types n and Enter for "no". Once the prompt is
// open, this mode gets no keys.
func (a *answerInput) typedAnswerMode() mode {
	start := a.started
	if start == nil {
		return mode{name: "typed answer", isOff: true}
	}
	first := string(start.r)
	isAnswer := func(text string) bool {
		return a.m.now().Sub(start.at) <= answerTypingGap && start.question.hasWordWithPrefix(text)
	}
	moveToPrompt := func(text string) tea.Cmd {
		start.before.pickedChoice = noChoice
		return start.before.undoAndType(text)
	}
	isAbbreviation := func() bool { return unicode.IsLetter(start.r) && isAnswer(first) }
	enter := func() tea.Cmd {
		cmd := moveToPrompt(first)
		// This closes the prompt again, unless the letter fits several choices.
		a.enterAnswer(first)
		return cmd
	}
	return mode{
		name: "typed answer", onUnhandled: func() { a.started = nil },
		bindings: []binding{{keys: "enter", when: isAbbreviation, cmd: enter}},
		otherKey: func(msg tea.KeyPressMsg) (tea.Cmd, bool) {
			if text := first + msg.Text; isWordCharacter(msg) && isAnswer(text) {
				return moveToPrompt(text), true
			}
			return nil, false
		},
	}
}

// hasWordWithPrefix reports whether a word of any choice begins with prefix, ignoring case.
func (q *question) hasWordWithPrefix(prefix string) bool {
	words := strings.Fields(strings.ToLower(strings.Join(q.Choices, " ")))
	return slices.ContainsFunc(words, func(w string) bool {
		return strings.HasPrefix(w, strings.ToLower(prefix))
	})
}

// isWordCharacter reports whether a key can be part of an answer's first word.
func isWordCharacter(msg tea.KeyPressMsg) bool {
	return isText(msg) && !unicode.IsSpace(firstRune(msg))
}

// enterAnswer records line as the answer, or says that it is unclear. It reports false if there is
// no open question, or if line is empty or a statement.
func (a *answerInput) enterAnswer(line string) (handled bool) {
	m, s := a.m, &a.m.questions
	q := s.unanswered()
	if a.started != nil {
		// The job that undoes the shortcut may not have returned to the question yet.
		q = a.started.question
	}
	if q == nil {
		return false
	}
	answer, kind := quiz.Read(q.Ask, line)
	switch kind {
	case quiz.Answer:
		s.answers[q.index] = answer
		a.started = nil
		m.closeCommand()
	case quiz.Unclear:
		m.ui.Command.Note = "that names no single choice: type one, or pick it with esc and ↑↓"
	default:
		a.started = nil
		return false
	}
	return true
}
