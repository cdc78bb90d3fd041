package session

import (
	"math"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/protocol/nodename"
	"conclave/engine/tooling"
	"conclave/repl/lang"
	"conclave/repl/lang/saveformat"
	"conclave/repl/lang/warning"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/journal"
	"conclave/repl/session/internal/settings"
	"conclave/repl/session/internal/stmt"
	"conclave/util/text/phrase"
)

// origin records how the current cluster was created, for RESET and SAVE.
type origin struct {
	journal.Base
	entryID uint64 // of the statement that created it; 0 if the journal starts with it
}

// names returns the names of the nodes, including those that ADD NODE has started.
func (s *Sessions) names() nodename.Table {
	if s.cluster == nil {
		return ""
	}
	return s.cluster.Tooling().Names()
}

// Names returns the names of the nodes of the current cluster, with which to parse the next statement.
func (t Tooling) Names() nodename.Table { return t.sessions.names() }

// startCluster replaces the cluster by a new one with the current settings.
func (s *Sessions) startCluster(topology settings.Topology) error {
	topology = s.journal.TopologyAt(s.runningEntry, topology)
	create := engine.New
	switch {
	case topology.Sites != nil && s.dir != nil:
		return sitesInDirError()
	case topology.Names != "" && s.dir != nil:
		return namesInDirError()
	case topology.Sites != nil:
		create = func(o engine.Options) (*engine.Cluster, error) { return newSites(o, topology.Sites) }
	case s.dir != nil:
		create = func(o engine.Options) (*engine.Cluster, error) {
			return s.cluster.Tooling().Recreate(o) // it refuses to discard data
		}
	}
	cluster, err := create(s.engineOptions(topology))
	if err != nil {
		return err
	}
	if s.dir != nil {
		s.dir.recovered = ""
	}
	s.useCluster(cluster, topology)
	return nil
}

func (s *Sessions) engineOptions(topology settings.Topology) engine.Options {
	return engine.Options{
		Nodes: topology.Nodes, Seed: topology.Seed, Splits: topology.Splits,
		Replicas: topology.Replicas,
		Settings: s.settings.Engine(), KeepVersions: s.settings.KeepVersions, KeepOutcomes: true,
		Trace: s.settings.Trace, History: s.settings.History != settings.KeepNone,
		OneRange: topology.OneRange, Names: topology.Names,
	}
}

// useCluster makes cluster the store of the sessions.
func (s *Sessions) useCluster(cluster *engine.Cluster, topology settings.Topology) {
	if s.config.Tooling.Tuning != (tooling.Tuning{}) {
		cluster.Tooling().Tune(s.config.Tooling.Tuning)
	}
	s.eventsOfEarlierClusters = s.eventsOfRun()
	s.cluster = cluster
	s.limitHistory(s.settings.History.Max())
	s.origin = origin{s.declared(), s.journal.ID(s.runningEntry)}
	s.origin.Topology = topology
	s.open(clusterStore{cluster})
	s.keepHoldingInvariants()
	if s.journal.Dropped && s.settings.Journal != settings.KeepNone {
		base := s.origin.Base
		s.journal = journal.Journal{Base: &base} // a new cluster can start a new journal
	}
}

// limitHistory bounds the history to a number of transactions, unless all of it must be kept. 0 is unlimited.
func (s *Sessions) limitHistory(txns int) {
	if !s.config.Tooling.KeepsWholeHistory {
		s.cluster.LimitHistory(txns)
	}
}

// handleCluster creates a new cluster. Omitted arguments take their start-up values. LATENCY
// and SITES override their settings for this cluster only.
func handleCluster(s *Sessions, call *callState, st lang.Cluster) *Error {
	before := s.declared()
	if err := s.restart(call, s.baseOf(st, call.Place)); err != nil {
		return err
	}
	// A lesson's CLUSTER only sets the user's invariants aside.
	if !call.Place.IsLesson {
		call.noteInvariants(before, s.declared(), "it belongs to the old cluster")
	}
	s.tellLayout(call, st)
	return nil
}

// baseOf returns the declarations and the topology of the cluster that a CLUSTER creates.
func (s *Sessions) baseOf(st lang.Cluster, at Place) journal.Base {
	base := s.declarationsFor(at)
	config := s.config.forPlace(at)
	base.Topology = config.defaultTopology().With(st)
	base.Invariants = nil
	base.Settings.ClusterLatency = clusterLatency(st)
	base.Settings.UseSites(base.Topology.Sites != nil)
	// The user's RESET will keep this topology.
	if base.Own != nil {
		base.Own = new(*base.Own)
		base.Own.Settings.UseSites(base.Topology.Sites != nil)
	}
	return base
}

// StartOn makes sessions that have run nothing start on the cluster of a CLUSTER, without journaling that
// statement. It does nothing to other sessions, to a data folder or a store, or if the statement would fail.
func (t Tooling) StartOn(st lang.Cluster, at Place) {
	s := t.sessions
	isUnused := s.journal.Len() == 0 && !s.journal.Dropped && !t.IsInExercise()
	if !isUnused || s.outsideState() != "" {
		return
	}
	base, before := s.baseOf(st, at), s.declared()
	if err := s.startFrom(&base); err != nil {
		s.useDeclarations(before)
		return
	}
	s.journal.Base = &base
}

// handleAddNode starts an empty node. Its name must be that of no other node, and of no session.
func handleAddNode(s *Sessions, call *callState, st lang.AddNode) *Error {
	isSameName := func(other string) bool { return strings.EqualFold(other, st.Name) }
	number, isTaken := s.names().Lookup(st.Name)
	switch {
	case st.Name == "":
	case s.dir != nil:
		return errs.New(CodeUnsupported, "a data folder cannot keep the names of nodes.").
			Advise("Write ADD NODE without a name, or leave out --data.")
	case isTaken:
		return errs.New(errcode.Limit, "%s already names a node of this cluster.", s.names().Name(number)).
			Advise("Choose another name.")
	case slices.ContainsFunc(s.clients.names(), isSameName):
		return errs.New(errcode.Limit, "%s is a session or a service, so no node can have that name.", st.Name).
			Advise("Choose another name.")
	}
	return s.admin.AddNode(call.shared(), st)
}

// clusterLatency returns the LATENCY of a CLUSTER, or nil.
func clusterLatency(st lang.Cluster) *settings.Latency {
	if !st.HasLatency {
		return nil
	}
	return &settings.Latency{Min: st.Latency.Min.D, Max: st.Latency.Max.D}
}

// handleReset recreates the cluster with the same topology, and with the invariants that hold on it.
func handleReset(s *Sessions, call *callState, st lang.Reset) *Error {
	before := s.declared()
	dropsInvariants := st.IsFormat4 || s.format.Has(saveformat.ResetDropsInvariants)
	restart := func(next journal.Base) *Error {
		if dropsInvariants {
			next.Invariants = nil
		}
		return s.restart(call, next)
	}
	err := restart(s.declarationsFor(call.Place))
	// The user's settings may not work on a lesson's topology, as three-phase commit does not with replicas.
	if err != nil && before.Own != nil && !call.Place.IsLesson {
		own := *before.Own
		own.Settings.UseSites(own.Topology.Sites != nil)
		if restart(own) == nil {
			call.Note("your own nodes and ranges return too, because " + strings.TrimSuffix(err.Message, "."))
			err = nil
		}
	}
	if err != nil {
		return err
	}
	reason := "it does not hold on the new cluster"
	if dropsInvariants {
		reason = "this run was saved in an older format"
	} else if s.settings.History == settings.KeepNone {
		reason = "history is off"
	}
	call.noteInvariants(before, s.declared(), reason)
	return nil
}

// restart replaces the cluster by that of next, and discards every session but main.
func (s *Sessions) restart(call *callState, next journal.Base) *Error {
	before := s.declared()
	old, lost := s.clients.all, lostKeysNote(s.cluster, call.Place, !s.journal.Dropped)
	prepared := s.cluster.Prepared()
	unfinished := s.unfinishedBeforeRestart(call.Place)
	if err := s.enlisted.discard(func() error { return s.startFrom(&next) }); err != nil {
		s.useDeclarations(before)
		return errs.From(err)
	}
	for _, c := range old {
		if c.Txn != nil {
			call.Note(phrase.TxnOf(c.TxnName(), c.Name) + " was discarded with its cluster")
		}
	}
	for _, p := range prepared {
		call.Note(phrase.Txn(p.Txn) + ", prepared as " + lang.Quote(p.Name) + ", was discarded with its cluster")
	}
	call.Note(lost)
	call.noteRestoredSettings(before, next)
	s.enlisted.votes = votes{}
	s.closeErrors(old...) // these sessions will run no further statement
	s.addFailures(unfinished...)
	return nil
}

// lostKeysNote warns an interactive user about the keys that a new cluster discards. It returns ""
// if there are none, or if the statement comes from a file.
func lostKeysNote(cluster *engine.Cluster, at Place, canGoBack bool) string {
	if at.File != stmt.Interactive {
		return ""
	}
	n := len(cluster.Keys("", math.MaxInt))
	keys, pronoun := phrase.Count(n, "key"), phrase.Form(n, "it", "them")
	if !cluster.Counters().AllUp { // the keys of a node that is down cannot be counted
		keys, pronoun = "all keys", "them"
	} else if n == 0 {
		return ""
	}
	if !canGoBack {
		return keys + " discarded"
	}
	return keys + " discarded, BACK restores " + pronoun
}

// handleShow lists one setting, or all in the order of HELP. The full list includes a retention
// limit only if it differs from its default.
func handleShow(s *Sessions, call *callState, st lang.Show) *Error {
	if st.Name == lang.TransactionIsolation {
		call.showIsolation(st.Name, settings.EngineIsolation(s.settings.Isolation))
		return nil
	}
	t := call.Table("name", "value")
	initial, set := s.config.defaultSettings(), s.effectiveSettings()
	for _, setting := range lang.Settings() {
		if !s.external.hasSetting(setting.Name) {
			continue
		}
		name, value := setting.Name, set.Value(setting.Name)
		if st.Name == name || st.Name == "" && !(setting.Bound && value == initial.Value(name)) {
			t.Add(name, value)
		}
	}
	return nil
}

// handleSet changes a setting.
func handleSet(s *Sessions, call *callState, st lang.Set) *Error {
	if s.config.reviewSet != nil {
		limit, isIgnored := s.config.reviewSet(st)
		if limit != nil {
			call.Warn(warning.ForLimit(limit))
		}
		if isIgnored {
			return nil
		}
	}
	set := s.settings
	set.Apply(st)
	set.TrackChoice(st, call.isUsersChoice())
	if s.catalog.Lockless && slices.Contains(lang.ImpliedNames(st), "mode") {
		set.Mode = lang.Optimistic // the postgres dialect's writers cannot wait there
	}
	if s.external != nil {
		if err := s.external.Set(set.TxnOptions(), set.Engine(), int(set.History)); err != nil {
			return errs.From(err)
		}
		call.stateLimitsOfSet(s, st, set)
		s.settings = set
		return nil
	}
	if st.Name == "timestamps" && set.Engine().Timestamps != engine.Oracle {
		if services := s.Services(); len(services) > 0 {
			return errs.New(CodeUnsupported, "service %s reads a change feed, which needs the timestamp "+
				"oracle.", services[0].Name).Advise("WHEN %s OFF ends it.", services[0].Name)
		}
	}
	if err := s.cluster.SetSettings(set.Engine()); err != nil {
		return errs.From(err)
	}
	call.stateLimitsOfSet(s, st, set)
	s.cluster.SetKeepVersions(set.KeepVersions)
	s.cluster.SetHistory(set.History != settings.KeepNone)
	s.limitHistory(set.History.Max())
	// The grader reads the trace between statements, so AFTER must not shorten it during one.
	mayHideEvents := s.script.sandboxed && isBackground(&call.Result)
	if set.Trace != s.settings.Trace && !mayHideEvents {
		s.cluster.LimitTrace(set.Trace)
	}
	s.useSettings(call, st, set)
	if st.Name == "gc" && s.dir != nil {
		s.dir.gc.afterSet(s, call)
	}
	return nil
}

func handleLatency(s *Sessions, call *callState, st lang.Latency) *Error {
	return handleSet(s, call, lang.Set{Name: "latency", Min: st.Min, HasMax: st.HasMax, Max: st.Max})
}

// effectiveSettings returns the settings with the timeouts that the cluster really uses.
func (s *Sessions) effectiveSettings() settings.Settings {
	return s.settings.Effective(s.origin.Topology.Replicas)
}
