package session

import "fmt"

// The model checker merges two states if their fingerprints are equal, so a fingerprint must have each
// field of a client that can change a later result. TestEveryFieldOfAClientIsAccountedFor compares this
// table with the type.
//
//	field                     why two states with equal fingerprints agree on it
//	Name, Home, IsService     They follow from the session's position in its script.
//	Txn, waits                The checker has TxnOf. The engine's state has a single operation, and Progress a chain.
//	conn                      It is in Progress; see conn.Conn.Fingerprint.
//	LastNode                  It is in LastCoordinator, which only KILL COORDINATOR needs.
//	Saga                      It is in Business.
//	locals                    The checker has Variables.
//	protocol, source          They follow from the settings and the nodes, which only the set-up changes.
//	successor                 Its copy of the client runs no statement, and its transaction is in the engine's state.
//	terminal, enlisted        They are nil, because the checker has no server, and refuses ENLIST.
//
// The remaining fields change no result that the checker compares:
//
//	LastTxn, LastSagaTxn                      They are the default subject of inspections, which it does not run.
//	survived, missing, crashedParticipant     They only add warnings and advice.
//	last, lastCall, lastEntry, openErrors     They serve EXPECT, and Drain clears them or the journal is off.

// Progress returns, for the model checker, a fingerprint of the session state that the cluster does
// not show: how far a multi-operation statement has got, and the SQL state of its transaction.
func (s *Sessions) Progress(name string) string {
	c := s.clients.find(name)
	if c == nil {
		return ""
	}
	kept := c.conn.Fingerprint()
	if w := c.waiting(); w != nil {
		if ch, ok := w.ticket.(*chain); ok {
			return kept + fmt.Sprintln(ch.loop.Stage, ch.Done(), ch.attempts, ch.noRetry, ch.steps,
				ch.digest, s.catalog.State(ch.sqlTxn))
		}
	}
	if c.Txn == nil {
		return kept
	}
	return kept + s.catalog.State(&c.conn.Txn)
}

// LastCoordinator returns the node that a KILL COORDINATOR of the session would crash, or "".
func (t Tooling) LastCoordinator(session string) string {
	return t.sessions.clients.findOrIdle(session).LastNode
}

// Retry returns what a BEGIN RETRY of the session would take over: the transaction whose age it gets, or 0,
// and a fingerprint of the other options.
func (t Tooling) Retry(session string) (firstAttempt uint64, options string) {
	o := t.sessions.clients.findOrIdle(session).conn.Aborted.Options
	firstAttempt = o.RetryOf
	o.RetryOf = 0
	return firstAttempt, fmt.Sprint(o)
}

// HasOpenTxn reports whether a session has begun a transaction that has not ended, even if it has failed.
func (t Tooling) HasOpenTxn(session string) bool {
	return t.sessions.clients.findOrIdle(session).Txn != nil
}
