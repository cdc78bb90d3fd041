package lang

import (
	"conclave/repl/lang/notation"
	"conclave/repl/lang/play"
)

// playSyntax implements customSyntax and limitChecker for play.Stmt, which another package
// declares.
type playSyntax play.Stmt

// syntaxOf returns the value whose methods parse, format and check st, if it has any.
func syntaxOf(st Stmt) any {
	if p, is := st.(play.Stmt); is {
		return playSyntax(p)
	}
	return st
}

func (playSyntax) read(c *cursor) Stmt {
	at := c.peek().pos
	text := c.rawText(nil)
	steps, stepErr := notation.ParsePlay(text, c.prefix)
	if err := locateStepError(stepErr, text, at); err != nil {
		c.failf(err.Pos, "%s", err.Message)
	}
	return play.Stmt{Steps: steps}
}

func (p playSyntax) write(w *writer) {
	for _, step := range p.Steps {
		w.emit(step.String())
	}
}

// maxExpression limits the work of computing a value.
const maxExpression = 200

func (p playSyntax) limits(l *limits) {
	l.steps(len(p.Steps))
	for _, step := range p.Steps {
		l.prefix(step.Item)
		if step.IsComputed() && len(step.Value) > maxExpression {
			l.failf("an expression in a schedule can have at most %d bytes, not %d", maxExpression, len(step.Value))
		}
	}
}
