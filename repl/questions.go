package repl

import (
	"errors"
	"path/filepath"

	"conclave/repl/course/lesson"
	"conclave/repl/course/quiz"
	"conclave/repl/course/webpage"
	"conclave/repl/lang"
	"conclave/repl/lang/input"
	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/repl/terminal"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// answerSheet holds the questions that a script has asked, by line. Running the script again
// overwrites them.
type answerSheet map[int]answeredQuestion

type answeredQuestion struct {
	question lang.Ask
	answer   string // "" if it was skipped
}

// appendQuestion appends the text of a question and its lettered choices.
func (t *Text) appendQuestion(dst []byte, q lang.Ask, notes []string) []byte {
	if q.Question != "" {
		dst = t.appendCaption(dst, q.Question, nil)
	}
	choices := make([]string, len(q.Choices))
	for i, choice := range q.Choices {
		choices[i] = quiz.Label(i) + ") " + lang.Escape(choice)
	}
	for _, line := range phrase.Fill(choices, "    ", t.width()-6) {
		dst = append(t.Style.paint(append(dst, "    "...), bold, line), '\n')
	}
	return t.appendNotes(dst, notes)
}

// withProgress returns res, with the finished lessons marked if it is the list of LESSON.
func (r *runner) withProgress(res *session.Result) *session.Result {
	st, isLesson := res.Stmt.(lang.Lesson)
	if !isLesson || res.Text == "" || r.tty == nil {
		return res
	}
	marked := *res
	result.SetPieces(&marked, quiz.OpenProgress(r.opts.LookupEnv).List(lesson.Course(r.opts.Lessons), st.Name)...)
	return &marked
}

// followUp runs after a result is printed on a terminal. It takes the answer to a question, and
// shows the score at the end of a lesson or a sourced file.
func (r *runner) followUp(res *session.Result) {
	if r.tty == nil || res.Status != session.OK {
		return
	}
	switch st := res.Stmt.(type) {
	case lang.Ask:
		r.recordAnswer(res.File, res.Line, st)
	case lang.Source:
		r.endScript(st.File, nil)
	case lang.Lesson:
		if res.Text != "" { // a list of lessons
			return
		}
		if l, err := lesson.Open(r.opts.Lessons, st.Name, session.ReadScript); err == nil {
			r.endScript(l.File(), l.Source)
		} else {
			r.endScript(st.Name, nil)
		}
	}
}

// recordAnswer asks the question at a line of a file, and says whether the answer is right.
func (r *runner) recordAnswer(file string, line int, q lang.Ask) {
	if r.hasPage() {
		webpage.Current.Show(webpage.View{Question: quiz.ForPage(q, "")})
		defer webpage.Current.Show(webpage.View{})
	}
	answer, name := r.readAnswer(q), filepath.Base(file)
	if r.answers[name] == nil {
		r.answers[name] = answerSheet{}
	}
	r.answers[name][line] = answeredQuestion{q, answer}
	if answer != "" {
		verdict, text := quiz.Feedback(q, answer)
		style := red
		if quiz.IsRight(q, answer) {
			style = green
		}
		r.announce(label{style, verdict}, text)
	}
	if r.text != nil {
		r.out.line("")
	}
}

// readAnswer waits for an answer to q, and runs the statements that the user types meanwhile. It
// returns "" if the question is skipped.
func (r *runner) readAnswer(q lang.Ask) string {
	for {
		r.flushBeforePrompt()
		typed := r.tty.Ask()
		r.out.rows = 0
		if !typed {
			return ""
		}
		for entry, err := range r.readEntries(input.NewPrompt()) {
			if errors.Is(err, terminal.ErrInterrupted) || entry.IsClear {
				continue
			} else if err != nil {
				return ""
			}
			if answer, isDone := r.handleReply(q, entry); isDone {
				return answer
			}
		}
	}
}

// handleReply takes an entry for the answer to q, or else runs it. isDone means that q waits no longer.
func (r *runner) handleReply(q lang.Ask, entry input.Entry) (answer string, isDone bool) {
	answer, kind := quiz.Read(q, kvtext.TabsAsSpaces(entry.Text))
	switch kind {
	case quiz.Answer, quiz.Skip:
		return answer, true
	case quiz.Unclear:
		r.note("that names no single choice: type a letter from a to " + quiz.Label(len(q.Choices)-1))
	case quiz.Statement:
		if !r.runAtPause(entry) {
			return "", true
		}
		if r.text != nil && r.page == nil {
			r.out.lines(func(dst []byte) []byte { return r.text.appendQuestion(dst, q, nil) })
		}
	}
	return "", false
}

// endScript shows the score of a script that has run to its end on a terminal, unless the user has
// quit or has started another lesson (Left). If its source src is that of a lesson, the lesson is
// marked as finished.
func (r *runner) endScript(file string, src []byte) {
	sheet := r.answers[filepath.Base(file)]
	delete(r.answers, filepath.Base(file))
	if r.tty == nil || r.sess.Load().Left() {
		return
	}
	if len(sheet) > 0 {
		var score quiz.Score
		for _, a := range sheet {
			score.Add(a.question, a.answer)
		}
		r.announce(label{bold, "score"}, score.String())
	}
	progress := quiz.OpenProgress(r.opts.LookupEnv)
	if err := progress.Finish(lesson.Course(r.opts.Lessons), src); err != nil {
		r.note(err.Error())
	}
}

// announce is like note with another label. text must be escaped.
func (r *runner) announce(l label, text string) {
	if r.text == nil {
		r.printError(l.text + ": " + text)
		return
	}
	r.out.lines(func(dst []byte) []byte { return r.text.appendLine(dst, l, text, nil) })
}
