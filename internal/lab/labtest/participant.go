package labtest

// At a participant, the status of a transaction is working, prepared, commit or abort. It has none
// if the work was lost in a crash.
func (s *Solution) participate() {
	if s.has("keeps-history") {
		s.in.State.Seen = append(s.in.State.Seen, s.in.Event+s.in.Body.Type)
	}
	switch txn := s.in.Txn; s.in.Event {
	case "start":
		for _, record := range s.in.Log {
			if record.Type != "note" {
				s.set(record.Txn, record.Type)
			}
		}
		for _, txn := range s.txns() {
			if status := s.status(txn); status == "prepared" && s.has("aborts-at-restart") {
				s.finish(txn, "abort")
			} else if status != "prepared" && !s.has("silent-recovery") {
				s.decide(status, txn)
			}
		}
	case "work":
		s.set(txn, "working")
		if !s.in.OK {
			s.finish(txn, "abort")
		} else if s.has("prepares-at-work") {
			s.vote(txn)
		}
	case "message":
		s.handleMessage(s.in.From, s.in.Body.Type, s.in.Body.Txn)
	case "timeout":
		for _, txn := range s.txns() {
			s.handleParticipantTimeout(txn)
		}
	}
}

func (s *Solution) vote(txn string) {
	status := s.status(txn)
	if status == "working" || status == "" && s.has("prepares-lost-work") {
		s.set(txn, "prepared")
		if s.has("votes-before-log") {
			s.send("c", "yes", txn)
		}
		if s.has("record-without-txn") {
			s.log("prepared", "")
		} else if !s.has("does-not-log-yes") {
			s.log("prepared", txn)
		}
		if s.has("logs-notes") {
			s.log("note", "")
		}
	}
	switch status := s.status(txn); {
	case status == "prepared", status == "commit" && !s.has("aborts-on-any-no"):
		s.send("c", "yes", txn)
	default:
		s.send("c", "no", txn)
	}
}

func (s *Solution) finish(txn, outcome string) {
	// Under presumed abort, a participant that has lost its abort asks again.
	isLogged := outcome == "commit" && !s.has("does-not-log-commit") ||
		s.status(txn) == "prepared" && s.has("presumed-nothing")
	if isLogged {
		s.log(outcome, txn)
	}
	s.set(txn, outcome)
	s.decide(outcome, txn)
}

func (s *Solution) handleMessage(from, kind, txn string) {
	status := s.status(txn)
	isDecided := status == "commit" || status == "abort"
	switch kind {
	case "prepare":
		s.vote(txn)
	case "wait":
		if status == "prepared" {
			s.send("c", "ask", txn)
		}
	case "ask":
		if isDecided {
			s.send(from, status, txn)
		} else if status != "prepared" || s.has("peer-in-doubt-says-abort") {
			s.finish(txn, "abort")
			s.send(from, "abort", txn)
		}
	default:
		if !isDecided || kind != status && s.has("obeys-late-abort") {
			s.finish(txn, kind)
		}
		if from == "c" && !s.has("no-acks") && (kind == "commit" || s.has("presumed-nothing")) {
			s.send("c", "ack", txn)
		}
	}
}

func (s *Solution) handleParticipantTimeout(txn string) {
	switch status := s.status(txn); {
	case status == "working" && !s.has("no-unilateral-abort"):
		s.finish(txn, "abort")
	case status != "prepared" || s.has("no-polling"):
	case s.has("aborts-in-doubt"), s.has("gives-up-late") && s.hasWaited(txn, 12):
		s.finish(txn, "abort")
	default:
		for _, node := range s.in.Nodes {
			if node == "c" || node != s.in.Node && s.has("cooperative") {
				s.send(node, "ask", txn)
			}
		}
	}
}
