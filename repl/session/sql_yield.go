package session

import "conclave/engine"

// A long SQL computation can yield to a server that runs many sessions in one goroutine. Its chain
// (chain.go), which submits the statement's operations, then stays blocked until ResumeSQL.

// ResumeSQL continues a statement whose Env.Poll has returned builtin.ErrYield. It emits
// the results of the statements that finish.
func (s *Sessions) ResumeSQL(session string, emit func(*Result)) {
	s.interrupt.setRunning(true)
	defer s.interrupt.setRunning(false)
	if w := s.clients.find(session).waiting(); w != nil {
		if ch, ok := w.ticket.(*chain); ok && ch.yielded {
			ch.yielded = false
			ch.loop.Receive(ch, new(engine.Result)) // an empty result tells the query to continue
			ch.advance()
			if ch.Done() {
				s.enqueue(s.resume(w))
			}
			s.settle(ch)
		}
	}
	for _, w := range s.takeResumed() {
		s.deliver(w.client, &w.result, w.entry, emit)
	}
}
