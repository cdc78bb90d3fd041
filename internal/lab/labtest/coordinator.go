package labtest

import "slices"

// At c, the status of a transaction is voting, commit or abort. It has none once it is forgotten.
func (s *Solution) coordinate() {
	switch txn := s.in.Txn; s.in.Event {
	case "start":
		s.recoverCoordinator()
	case "request":
		s.handleRequest(txn)
	case "message":
		s.handleReply(s.in.From, s.in.Body.Type, s.in.Body.Txn)
	case "timeout":
		for _, txn := range s.txns() {
			s.handleCoordinatorTimeout(txn)
		}
	}
}

func (s *Solution) recoverCoordinator() {
	if s.has("ignores-own-log") {
		return
	}
	for _, record := range s.in.Log {
		s.set(record.Txn, record.Type)
		if record.Type == "end" && !s.has("presumed-nothing") {
			delete(s.in.State.Txns, record.Txn)
		}
	}
	for _, txn := range s.txns() {
		if s.status(txn) == "begin" {
			s.conclude(txn, "abort")
		}
	}
}

func (s *Solution) handleRequest(txn string) {
	s.requests++
	switch {
	case s.has("does-nothing"):
	case s.has("always-commits"):
		s.conclude(txn, "commit")
	case s.has("always-aborts"):
		s.conclude(txn, "abort")
	case s.has("unknown-node"):
		s.send("p9", "prepare", txn)
	case s.has("unknown-txn"):
		s.decide("abort", "T7")
	case s.has("stalls-in-chatter"):
		s.set(txn, "voting")
		s.send("c", "ping", txn)
	case s.status(txn) == "":
		if s.has("presumed-nothing") {
			s.log("begin", txn)
		}
		s.set(txn, "voting")
		s.broadcast(txn, "prepare")
		for i := 0; s.has("floods") && i < 12; i++ {
			s.broadcast(txn, "prepare")
		}
	}
}

// broadcast sends a message to each participant that has not yet replied to it.
func (s *Solution) broadcast(txn, kind string) {
	participants := slices.Clone(s.in.Nodes[1:])
	if s.has("set-order") && s.seed%2 == 1 || s.has("rare-order") && s.requests == 8 {
		slices.Reverse(participants)
	}
	for _, p := range participants {
		if !slices.Contains(s.in.State.Txns[txn].Nodes, p) {
			s.send(p, kind, txn)
		}
	}
}

func (s *Solution) handleReply(from, kind, txn string) {
	t, status := s.in.State.Txns[txn], s.status(txn)
	switch {
	case s.has("global-request") && s.requests == 0:
	case kind == "ping":
		s.send("c", "ping", txn)
	case kind == "ack" && (status == "commit" || status == "abort"):
		t.Nodes = addSorted(t.Nodes, from)
		if len(t.Nodes) == len(s.in.Nodes)-1 || s.has("forgets-at-first-ack") {
			s.log("end", txn)
			s.forget(txn)
		}
	case kind == "ask":
		s.answerInquiry(from, txn)
	case kind == "ack":
	case status == "" && s.has("throws-on-late-vote"):
		panic("no transaction " + txn)
	case status == "voting":
		s.handleVote(from, kind == "yes", txn)
	case status == "commit" && kind == "no" && s.has("aborts-on-any-no"):
		s.conclude(txn, "abort")
	}
}

func (s *Solution) forget(txn string) {
	delete(s.in.State.Txns, txn)
	if s.has("presumed-nothing") {
		s.set(txn, "end")
	}
}

func (s *Solution) answerInquiry(from, txn string) {
	switch status := s.status(txn); {
	case status == "voting" && s.has("busy-polling"):
		s.send(from, "wait", txn)
	case status == "voting" && s.has("presumes-abort-while-voting"):
		s.send(from, "abort", txn)
	case status == "voting":
	case s.has("presumed-nothing") && (status == "" || status == "end"): // not yet requested, or over
	case s.has("global-variable") && s.global != "":
		s.send(from, s.global, txn)
	case status == "" && s.has("presumes-commit"):
		s.send(from, "commit", txn)
	case status == "" || s.has("global-variable"):
		s.send(from, "abort", txn)
	default:
		s.send(from, status, txn)
	}
}

func (s *Solution) handleVote(from string, isYes bool, txn string) {
	voters, needed := &s.in.State.Txns[txn].Nodes, len(s.in.Nodes)-1
	if s.has("mixes-votes") {
		voters = &s.in.State.Votes
	}
	if s.has("needs-two-votes") {
		needed = 2
	}
	if !isYes {
		s.conclude(txn, "abort")
		return
	}
	if s.has("counts-votes") {
		*voters = slices.Sorted(slices.Values(append(*voters, from)))
	} else {
		*voters = addSorted(*voters, from)
	}
	if len(*voters) >= needed || s.has("last-vote-decides") && from == s.in.Nodes[needed] {
		s.conclude(txn, "commit")
	}
}

func (s *Solution) conclude(txn, outcome string) {
	s.set(txn, outcome)
	s.global = outcome
	if s.has("answers-before-log") {
		s.decide(outcome, txn)
	}
	if s.has("sends-before-log") {
		s.broadcast(txn, outcome)
	}
	isLogged := outcome == "commit" || s.has("presumed-nothing")
	if isLogged {
		s.log(outcome, txn)
	}
	if !s.has("answers-before-log") && !s.has("never-answers") {
		s.decide(outcome, txn)
	}
	if isLogged {
		s.broadcast(txn, outcome)
		return
	}
	for _, p := range s.in.Nodes[1:] {
		if s.in.Body.Type != "no" || p != s.in.From {
			s.send(p, outcome, txn)
		}
	}
	s.forget(txn)
}

func (s *Solution) handleCoordinatorTimeout(txn string) {
	switch status := s.status(txn); {
	case status == "end":
	case status != "voting":
		hasGivenUp := s.has("resends-once") && s.hasWaited(txn, 2) || s.has("resends-twice") && s.hasWaited(txn, 3)
		if !s.has("no-resend") && !hasGivenUp {
			s.broadcast(txn, status)
		}
	case s.has("waits-for-ever"):
	case s.has("patient") && !s.hasWaited(txn, 3), s.has("slow") && !s.hasWaited(txn, 30),
		s.has("too-slow") && !s.hasWaited(txn, 31):
		if s.has("patient") {
			s.broadcast(txn, "prepare")
		}
	case s.has("commits-at-timeout"):
		s.conclude(txn, "commit")
	default:
		s.conclude(txn, "abort")
	}
}
