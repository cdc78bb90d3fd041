package repl

import (
	"fmt"
	"strings"

	"conclave/repl/session"
)

// shownErrors keeps a script's errors from appearing twice on a terminal: as a result, and later as
// a failure on standard error. Only the places of such failures are reported, when the script ends.
type shownErrors struct {
	messages map[errorPlace]string // nil unless results and failures go to a terminal
	// older is the previous map of messages, which became full. Errors before those are forgotten, and
	// their failures are reported in full.
	older   map[errorPlace]string
	summary []string
}

type errorPlace struct {
	file string
	line int
	code string
}

// add records a result that has been printed.
func (s *shownErrors) add(res *session.Result) {
	if res.Error == nil || s.messages == nil {
		return
	}
	// A failure can wait first in the sessions, and then in the queue.
	if len(s.messages) > 2*maxHeldFailures {
		s.older = s.messages
		s.messages = map[errorPlace]string{}
	}
	s.messages[errorPlace{res.File, res.Line, res.Error.Code}] = res.Error.Message
}

// summarize reports whether the error of f has been printed, and if so adds f to the summary.
func (s *shownErrors) summarize(f session.Failure) bool {
	place := errorPlace{f.File, f.Line, f.Code}
	message, isShown := s.messages[place]
	if !isShown {
		message, isShown = s.older[place]
	}
	advice, isSame := strings.CutPrefix(f.Message, message)
	if !isShown || !isSame {
		return false
	}
	s.summary = append(s.summary, fmt.Sprintf("%s:%d: this line failed.%s", f.File, f.Line, advice))
	return true
}
