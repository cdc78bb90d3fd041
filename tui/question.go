package tui

import (
	"maps"
	"slices"
	"strings"

	"conclave/repl/course/lesson"
	"conclave/repl/course/quiz"
	"conclave/repl/lang"
	"conclave/tui/internal/drive"
	"conclave/tui/internal/layout"
	"conclave/tui/internal/scene"
	"conclave/util/text/phrase"
)

// questionState is the state of the script's questions. Going back does not undo it, so only the
// first answer to a question counts.
type questionState struct {
	script  *drive.Script  // the driver's script as of the last job
	answers map[int]string // by question.index; "" means unanswered
	current *question      // nil unless the script has stopped at a question
	picked  int            // the index of the selected choice, or noChoice
	// ended is set if the script has run to its end, which may be a question, without a failure.
	ended bool
	// isReloading means that the driver's next script is an edited version of script.
	isReloading bool
}

// noChoice is the index of a question's choice, or of a completion, while none is selected.
const noChoice = -1

// cycleChoice returns the index next to i among n choices. It wraps around, and leads from noChoice
// to either end.
func cycleChoice(i, direction, n int) int {
	if i+direction < 0 {
		return n - 1
	}
	return (i + direction) % n
}

// question is an ASK statement of the script.
type question struct {
	lang.Ask
	index int // among the script's statements
}

// isAnsweredBy reports whether a statement has the words of a right answer, as KILL n1 has n1.
func (q *question) isAnsweredBy(statement string) bool {
	asWords := func(text string) string { return " " + strings.ToLower(text) + " " }
	return slices.ContainsFunc(q.Answers, func(answer string) bool {
		return strings.Contains(asWords(statement), asWords(answer))
	})
}

// updateQuestion reads the question from the driver after a job, and marks a lesson that has ended
// as finished.
func (m *model) updateQuestion() {
	s := &m.questions
	if script := m.driver.Script(); script != s.script {
		*s = questionState{script: script, answers: s.answersKeptIn(script)}
		// A half-typed answer was for the old script.
		m.answerInput.started = nil
	}
	ask, index, isAtQuestion := m.driver.Question()
	switch {
	case !isAtQuestion:
		s.current = nil
	case s.current == nil || s.current.index != index:
		s.current = &question{ask, index}
		s.picked = noChoice
	}
	wasEnded := s.ended
	s.ended = m.driver.Ended() && m.driver.Failed() == nil
	if s.ended && !wasEnded {
		// A lesson is identified by its text.
		err := m.world.finishedLessons.Finish(lesson.Course(m.world.Lessons), s.script.Source())
		if err != nil {
			m.notice = lang.Escape(err.Error())
		}
	}
}

// answersKeptIn returns the answers with which another script starts. Only a reload keeps any: those to the
// questions that it has not changed. Identical questions are matched in order.
func (s *questionState) answersKeptIn(edited *drive.Script) map[int]string {
	kept := map[int]string{}
	if !s.isReloading {
		return kept
	}
	byText := map[string][]string{}
	for i, st := range s.script.Statements() {
		if _, isAsk := st.Node.(lang.Ask); isAsk {
			byText[st.Canonical()] = append(byText[st.Canonical()], s.answers[i])
		}
	}
	for i, st := range edited.Statements() {
		if answers := byText[st.Canonical()]; len(answers) > 0 {
			kept[i] = answers[0]
			byText[st.Canonical()] = answers[1:]
		}
	}
	maps.DeleteFunc(kept, func(_ int, answer string) bool { return answer == "" })
	return kept
}

// unanswered returns the current question if it has no answer yet, and otherwise nil.
func (s *questionState) unanswered() *question {
	if s.current == nil || s.answers[s.current.index] != "" {
		return nil
	}
	return s.current
}

// isFinished reports whether the script has ended, and no question is left to answer.
func (s *questionState) isFinished() bool { return s.ended && s.unanswered() == nil }

// skipFinalQuestion closes an unanswered question at the end of the script, and reports whether
// there was one. Any other question closes when the next step runs.
func (s *questionState) skipFinalQuestion() bool {
	isAtFinalQuestion := s.ended && s.unanswered() != nil
	if isAtFinalQuestion {
		s.current = nil
	}
	return isAtFinalQuestion
}

// showQuestion adds the choices or the verdict to the caption of sc, and the score to a script that
// has ended. It hides what could give the answer away: some alarms, and the later lines of the script.
func (m *model) showQuestion(sc *scene.Scene) {
	s := &m.questions
	if s.current != nil {
		sc.Caption = slices.Concat(sc.Caption, s.captionLines(m.w))
	}
	if s.unanswered() != nil {
		sc.Alarms = sc.QuestionAlarms
		sc.Step.Facts.IsSuccessAnnounced = false
		// The next statement is often the one whose result the class is to predict.
		if s.current.isAnsweredBy(sc.Step.Next) {
			sc.Step.Next = ""
		}
		sc.Script.Lines = sc.Script.Lines[:sc.Script.Next]
	}
	m.ui.State.HasQuestion = s.current != nil
	// A web page sets HidesCaption, and shows the captions and the score itself.
	if !s.isFinished() || sc.Notice != "" || m.ui.State.HidesCaption {
		return
	}
	// In a recording, no one was there to answer.
	if m.world.skipsPauses && len(s.answers) == 0 {
		return
	}
	if score := s.score(); score != (quiz.Score{}) {
		sc.Notice = "score: " + score.String()
	}
}

func (s *questionState) score() (score quiz.Score) {
	for i, st := range s.script.Statements() {
		if ask, is := st.Node.(lang.Ask); is {
			score.Add(ask, s.answers[i])
		}
	}
	return score
}

// captionLines returns the current question, and then its choices or its verdict. The screen wraps
// the question. The other lines get a leading space, which keeps the screen from wrapping them, so
// they are wrapped here.
func (s *questionState) captionLines(screenWidth int) (lines []string) {
	const indent = " "
	// Several choices share a row only up to this width, which keeps the row as short as those of the caption.
	const maxSharedWidth = 73
	width := layout.CaptionWidth(max(screenWidth, layout.LeastWidth)) - len(indent)
	q := s.current
	if q.Question != "" {
		lines = append(lines, lang.Escape(q.Question))
	}
	// An item that is too long has rows of its own, with a hanging indent after its mark.
	var items []string
	endRow := func() {
		for _, row := range phrase.Fill(items, "  ", min(width, maxSharedWidth)) {
			lines = append(lines, indent+row)
		}
		items = nil
	}
	add := func(mark, text string) {
		if phrase.Width(mark+text) <= width {
			items = append(items, mark+text)
			return
		}
		endRow()
		for _, row := range phrase.Break(text, width-phrase.Width(mark)) {
			lines = append(lines, indent+mark+row)
			mark = strings.Repeat(" ", phrase.Width(mark))
		}
	}
	if answer := s.answers[q.index]; answer != "" {
		verdict, text := quiz.Feedback(q.Ask, answer)
		add(ifElse(quiz.IsRight(q.Ask, answer), "✓ ", "✗ "), verdict)
		add("", text)
	} else {
		for i, choice := range q.Choices {
			add(ifElse(i == s.picked, "▸", " ")+quiz.Label(i)+") ", lang.Escape(choice))
		}
	}
	endRow()
	return lines
}
