package drive

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/safety"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/tui/internal/focus"
	"conclave/tui/internal/scene"
)

// describeLevel returns the isolation level for the header. In locking mode, it names the mode
// instead.
func describeLevel(isolation, mode string) string {
	if mode == view.ModeLocking {
		return "two-phase locking"
	}
	// The setting is "read committed", and the engine's name is "read-committed".
	return strings.ReplaceAll(isolation, " ", "-")
}

// settings is what the header says about a transaction, or about the next one.
type settings struct {
	protocol    protocol.ID
	level, mode string
}

func newSettings(id protocol.ID, isolation, mode string) settings {
	return settings{id, describeLevel(isolation, mode), mode}
}

// headerSettings returns the settings of the transaction in focus. It returns the defaults if there
// is none, if the user has changed them since, or if it is a single statement that has used them.
func (b *sceneBuilder) headerSettings(t *txnModel) (_ settings, isDefault bool) {
	sess := b.driver.sess
	id, _ := protocol.Lookup(sess.Setting("protocol"))
	defaults := newSettings(id, sess.Setting("isolation"), sess.Setting("mode"))
	if b.hasNewerDefaults(t.ID) {
		return defaults, true
	}
	// The event that submits a statement has the transaction's settings.
	if statement := t.LastOfKind(txntrace.Now, engine.TraceSubmit); statement != nil {
		p := &statement.Payload
		own := newSettings(protocol.ID(p.Protocol), p.Isolation, p.Mode)
		// Beside a script's name and progress, the word "default" would displace the settings.
		return own, t.isSingleStatement() && own == defaults && !b.driver.Scripted()
	}
	// If the trace has dropped those events, an open transaction still knows its isolation level, unless
	// only its participants remain.
	if open := b.txnView(t.ID); open.Isolation != "" {
		return newSettings(id, open.Isolation, open.Mode), false
	}
	return defaults, true
}

// hasNewerDefaults reports whether a SET of the header's settings is the latest news: it follows
// the last statement about a transaction, and txn has nothing more recent to show.
func (b *sceneBuilder) hasNewerDefaults(txn uint64) bool {
	d := b.driver
	if d.hasPinnedTxn() {
		return false
	}
	for i, r := range slices.Backward(d.recentResults) {
		set, isSet := r.Stmt.(lang.Set)
		switch {
		case isSet && r.Error == nil && session.AssignsTxnDefaults(set):
			isInStep := i >= len(d.recentResults)-d.numStepResults
			isOver := b.txnView(txn).Txn == 0 && !b.hasEventInStep(txn)
			return isInStep || isOver
		case focus.IsPartOfTxn(r.Stmt), r.Subject != "":
			return false
		}
	}
	return false
}

// addSettings sets the commit protocol, the isolation level and the mode of the header.
func (b *sceneBuilder) addSettings(s *scene.Scene) {
	t := b.model(s.Txn)
	shown, isDefault := b.headerSettings(t)
	s.Step.IsDefault = isDefault
	s.Isolation = shown.level
	s.Step.Facts.IsPessimistic = shown.mode == view.ModePessimistic
	title, abbrev := shown.protocol.Describe().Title, shown.protocol.Describe().Abbrev
	// A transaction with a single participant may skip its protocol. The header names what has
	// really run, except for a single statement: it would change between each PUT and GET.
	// Protocol None sends one-phase requests too, to any number of participants, and keeps its own
	// name.
	first := t.Coordinator.FirstRequest
	isOnePhase := first != nil && first.Msg.Is(view.MsgOnePhase) && !t.isSingleStatement()
	if isOnePhase && !isDefault && shown.protocol != protocol.None {
		title, abbrev = "one-phase commit", "1PC"
	}
	// A cluster that is one Raft group is about Raft, unless a transaction of several statements is in focus.
	if b.c.Replicas() > 1 && len(b.c.RangeViews()) == 1 && (isDefault || t.isSingleStatement()) {
		title = "Raft (thesis)"
		if b.c.RaftViews("", 1)[0].IsPaper {
			title = "Raft (paper)"
		}
		abbrev = title
		s.Step.IsDefault = false
	}
	// The header names the cluster's replication and its source of timestamps, if it has replicas
	// or no oracle.
	cluster := ""
	if n := b.c.Replicas(); n > 1 {
		cluster += fmt.Sprintf(", %d replicas", n)
	}
	if source, _ := b.c.Clocks(); source != engine.Oracle {
		cluster += ", " + source.String()
	}
	if rule := b.c.Tooling().Without(); rule != safety.Nothing {
		s.Step.MissingRule = rule.String()
	}
	s.Protocol, s.Step.ShortProtocol = title+cluster, abbrev+cluster
}
