package quiz

import (
	"conclave/repl/course/webpage"
	"conclave/repl/lang"
)

// ForPage returns q as the web page shows it. answer is "" while the question is open.
func ForPage(q lang.Ask, answer string) *webpage.Question {
	shown := &webpage.Question{Text: q.Question, Choices: q.Choices, Picked: -1}
	if answer != "" {
		shown.Answer, shown.IsRight, shown.Solution = answer, IsRight(q, answer), q.Answers[0]
	}
	return shown
}
