package lang

import (
	"slices"
	"strings"
)

// Ask is ASK [question] [CHOICES choice | ...] ANSWER answer | ...
type Ask struct {
	Question string   // "" if the preceding SAY asks it
	Choices  []string // nil if the answer is free text
	Answers  []string // the right answers; with Choices, each is one of them
}

// maxChoices limits the choices of a question, which are labelled a to i.
const maxChoices = 9

var (
	askKeywords = []string{"CHOICES", "ANSWER"}
	aQuestion   = &arg{description: "a question in quotes", adviceOnWhiteSpace: ": quote a question of several words"}
	aChoice     = &arg{description: "a choice", adviceOnWhiteSpace: ": quote a choice of several words"}
	anAnswer    = &arg{description: "an answer", adviceOnWhiteSpace: ": quote an answer of several words"}
)

// read and write implement customSyntax: they parse and format the statement.
func (a Ask) read(c *cursor) Stmt {
	if t := c.peek(); t.isWord() && !(t.kind == kWord && foldIn(t.text, askKeywords)) {
		a.Question = c.name(aQuestion)
	}
	if at := c.peek().pos; c.accept("CHOICES") {
		a.Choices = c.alternatives(aChoice)
		if len(a.Choices) < 2 || len(a.Choices) > maxChoices {
			c.failf(at, "a question has 2 to %d choices: separate them with |, and quote a choice "+
				"that contains white space", maxChoices)
		}
	}
	c.require("ANSWER")
	at := c.peek().pos
	a.Answers = c.alternatives(anAnswer)
	for _, answer := range a.Answers {
		if a.Choices != nil && !foldIn(answer, a.Choices) {
			c.failf(at, "the answer %s is not one of the choices", clip(answer))
		}
	}
	return a
}

// alternatives consumes distinct, non-blank words that are separated by |. It stops after
// maxChoices+1 of them, which is enough for the caller to report too many.
func (c *cursor) alternatives(k *arg) (words []string) {
	for {
		t := c.peek()
		if strings.TrimSpace(t.text) == "" || t.kind == kWord && foldIn(t.text, askKeywords) {
			c.failMissing(k)
		}
		word := c.text(k)
		if foldIn(word, words) {
			c.failf(t.pos, "%s is listed twice", clip(word))
		}
		if words = append(words, word); c.peek().kind != kPipe || len(words) > maxChoices {
			c.want("|", "")
			return slices.Clip(words)
		}
		c.take()
	}
}

func (a Ask) write(w *writer) {
	if a.Question != "" {
		w.data(a.Question, askKeywords...)
	}
	for i, list := range [][]string{a.Choices, a.Answers} {
		separator := askKeywords[i]
		for _, word := range list {
			w.emit(separator)
			w.data(word, askKeywords...)
			separator = "|"
		}
	}
}
