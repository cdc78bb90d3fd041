package session

import (
	"slices"

	"conclave/explain/verdict"
	"conclave/repl/lang"
	"conclave/repl/lang/warning"
	"conclave/repl/session/internal/settings"
)

// This file finds what a SET does not apply to, and what it replaces or discards.

// isUsersChoice reports whether the user has written the call's SET. Those that LESSON and COMPARE
// generate have no line, and SAVE adds its own to a saved run.
func (call *callState) isUsersChoice() bool { return call.Place.Line != 0 && !call.isSaved }

// stateLimitsOfSet adds the limits of st, which is about to make set the settings.
func (call *callState) stateLimitsOfSet(s *Sessions, st lang.Set, set settings.Settings) {
	defaults := settings.TxnDefaultsAssignedBy(st)
	// The open transactions of a server belong to connections, which take no level or mode from a SET.
	isServer := s.config.reviewSet != nil
	if isServer && (slices.Contains(defaults, "isolation") || slices.Contains(defaults, "mode")) {
		return
	}
	for _, name := range lang.ImpliedNames(st) {
		limit := verdict.ReplacedByDialect{Setting: name, Old: s.settings.Value(name), New: set.Value(name)}
		if s.settings.IsChosen(name) && limit.Old != limit.New && call.isUsersChoice() {
			call.Warn(warning.ForLimit(limit))
		}
	}
	call.stateKeptSettings(&s.clients, set, defaults...)
	if st.Name == "history" {
		if set.History != settings.KeepNone || s.cluster == nil {
			return
		}
		var limit verdict.DiscardedInvariants
		for _, v := range s.cluster.Tooling().Invariants() {
			limit.Names = append(limit.Names, v.Name)
		}
		if len(limit.Names) > 0 {
			call.Warn(warning.ForLimit(limit))
		}
	}
}

// stateKeptSettings names the open transactions that keep another value of one of the named settings.
// That is a warning if the session's own transaction is among them. Otherwise it is a note, because
// the user may want transactions with different settings.
func (call *callState) stateKeptSettings(clients *clientSet, set settings.Settings, names ...string) {
	var limit verdict.KeptByOpenTxns
	var holders []*client
	for _, c := range clients.all {
		if slices.ContainsFunc(names, func(name string) bool { return c.keepsOtherValue(name, &set) }) {
			holders = append(holders, c)
			limit.Txns = append(limit.Txns, clients.describeTxn(c))
		}
	}
	for _, name := range names {
		if slices.ContainsFunc(holders, func(c *client) bool { return c.keepsOtherValue(name, &set) }) {
			limit.Settings = append(limit.Settings, name)
		}
	}
	if slices.Contains(holders, call.client) {
		call.Warn(warning.ForLimit(limit))
	} else if len(holders) > 0 {
		call.Note(limit.Message())
	}
}

// keepsOtherValue reports whether the session has an open transaction whose isolation, mode or protocol,
// as name says, differs from that in set.
func (c *client) keepsOtherValue(name string, set *settings.Settings) bool {
	return c.Txn != nil && c.txnSettings().Value(name) != set.Value(name)
}
