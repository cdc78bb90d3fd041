package session

import (
	"slices"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/saga"
	"conclave/repl/session/internal/background"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/journal"
	"conclave/repl/session/internal/stmt"
)

// Server is an external store: a Store backed by a real database, as --store selects. It runs in
// real time, its nodes cannot be controlled, and its data outlives the sessions. It is unrelated to
// `conclave serve`.
type Server interface {
	Store
	Records
	// Name returns the product name, such as "PostgreSQL".
	Name() string
	// Where describes where the keys are stored, without any password.
	Where() string
	// Use sets the session that owns the transactions begun from now on.
	Use(session string)
	// Narrow is called when the next read of t is one scan that replaces several smaller reads,
	// parts. The history that CHECK examines then records only parts. nil means the whole read.
	Narrow(t Txn, parts []engine.Op)
	// Members queries the state of the nodes.
	Members() []Member
	// Set applies the settings that the store supports. initial holds the default options of a
	// transaction. history is the number of transactions to keep for CHECK; a negative number keeps
	// all.
	Set(initial engine.TxnOptions, settings engine.Settings, history int) error
	// Close rolls back open transactions and releases the connections.
	Close()
}

// Member is a node of a Server, as NODES lists it.
type Member struct{ Node, State, Role, Name, Address string }

// CodeUnsupported is the error code of a statement that a Server cannot run.
const CodeUnsupported = errcode.Unsupported

// portableSettings lists the settings that apply to a Server.
var portableSettings = []string{
	"isolation", "mode", "lock-timeout", "history", "journal", "dialect",
}

// externalStore is a Server with the sessions' state for it.
type externalStore struct {
	Server
	hasBegun  bool // the current script has run a statement, so a CLUSTER is not its first
	waits     externalWaits
	recording recording
}

// prefixScanner is a Server that can read keys outside any session's transaction.
type prefixScanner interface {
	ScanPrefix(prefix string) ([]engine.Pair, error)
}

// Server returns the real database behind the sessions, or nil.
func (s *Sessions) Server() Server {
	if s.external == nil {
		return nil
	}
	return s.external.Server
}

// records returns the source of the transaction history and of key listings.
func (s *Sessions) records() Records {
	if s.external != nil {
		return s.external
	}
	return s.cluster
}

// hasSetting reports whether a setting applies. A nil receiver stands for the simulated cluster,
// where all do.
func (ext *externalStore) hasSetting(name string) bool {
	return ext == nil || slices.Contains(portableSettings, name)
}

// intercept handles the statements that differ or are unsupported on a Server. done is
// false for all others.
func (ext *externalStore) intercept(
	call *callState, parsed lang.Stmt, jobs *background.Runner,
) (done bool, err *Error) {
	ext.Use(call.client.Name)
	isFirst := !ext.hasBegun
	// USE, SAY, PAUSE and AWAIT, which keep the last result, do not count as a first statement.
	ext.hasBegun = ext.hasBegun || !journal.KeepsLastResult(parsed)
	setting, node := "", false
	switch st := parsed.(type) {
	case lang.Source, lang.Lesson:
		ext.hasBegun = false
	case lang.Nodes:
		t := call.Table("node", "state", "role", "name", "address")
		for _, m := range ext.Members() {
			t.Add(m.Node, m.State, stmt.OrAbsent(m.Role), stmt.OrAbsent(m.Name), m.Address)
		}
		return true, nil
	case lang.Sagas: // earlier processes may have stored sagas, so load them before SAGAS runs
		if scanner, ok := ext.Server.(prefixScanner); ok {
			pairs, err := scanner.ScanPrefix(saga.Key(""))
			if err != nil {
				return true, errs.From(err)
			}
			jobs.LoadSagas(pairs)
		}
	case lang.Cluster: // many scripts start with it, and should still run on a Server
		if st.Sites != nil {
			return true, errs.New(CodeUnsupported, "SITES needs simulated nodes, which %s lacks.", ext.Name())
		}
		if st.Names != "" {
			return true, errs.New(CodeUnsupported, "only simulated nodes can be named, and %s has none.", ext.Name())
		}
		if isFirst {
			call.Result.Text = "CLUSTER is ignored: " + ext.Name() + " keeps its nodes and its data."
			return true, nil
		}
	case lang.Set:
		setting = st.Name
	case lang.Show:
		if st.Name != lang.TransactionIsolation {
			setting = st.Name
		}
	case lang.Begin:
		node = st.HasNode
	case lang.Use:
		node = st.HasNode
	}
	switch {
	case node:
		return true, errs.New(CodeUnsupported, "on %s the coordinator cannot be chosen.", ext.Name()).
			Advise("Leave out ON.")
	case setting != "" && !ext.hasSetting(setting):
		return true, errs.New(CodeUnsupported, "%s is a setting of the simulated cluster, not of %s.",
			setting, ext.Name()).Advise("SHOW lists the settings that work here.")
	case !lang.RowOf(parsed).Does.Has(trait.Portable):
		return true, unsupported(parsed, ext.Name())
	}
	return false, nil
}

// unsupported returns the error for a statement that cannot run on a Server.
func unsupported(st lang.Stmt, name string) *Error {
	const advice = "Without --store it runs on the simulated cluster."
	word := lang.Keyword(st)
	switch st.(type) {
	case lang.Kill:
		return errs.New(CodeUnsupported, "conclave cannot kill a node of %s.", name).Advise(advice)
	case lang.Cluster, lang.Reset:
		return errs.New(CodeUnsupported, "%s creates an empty cluster, but %s keeps its data.", word,
			name).
			Advise("--wipe on the command line deletes the keys.")
	}
	return errs.New(CodeUnsupported, "%s needs simulated nodes or virtual time, which %s lacks.",
		word, name).Advise(advice)
}
