package repl

import (
	"strings"

	"conclave/repl/grade"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// newSessions starts a cluster. In an exercise, it also runs the set-up.
func (o *Options) newSessions(config session.Config) (*session.Sessions, error) {
	if o.Exercise != nil {
		return o.Exercise.Open(config)
	}
	return session.New(config)
}

// showAssignment prints the exercise in place of the prompt's banner.
func (p *promptLoop) showAssignment() {
	if p.hasPage() { // the panel has the task
		p.screen.line("Type your statements. BACK undoes one, and HELP explains.")
		return
	}
	for _, line := range p.opts.Exercise.Assignment() {
		p.screen.line(lang.Escape(line))
	}
	p.screen.line("")
	for line := range strings.SplitSeq(grade.Instructions(p.opts.Exercise), "\n") {
		p.screen.line(p.text.Style.painted(bold, line))
	}
}
