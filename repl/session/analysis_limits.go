package session

import (
	"slices"

	"conclave/engine"
	"conclave/explain/verdict"
	"conclave/repl/course/syllabus"
	"conclave/repl/lang"
	"conclave/repl/lang/warning"
	"conclave/repl/session/internal/settings"
	"conclave/repl/session/internal/stmt"
)

// This file turns the limits of a verdict of EXPLORE or COMPARE into warnings. Only the sessions know
// one of them: that the user has configured the current cluster, on which the script does not run. The
// file also has what the two checkers ask a session to find the other limits.

// PendingTimers returns the statements that AFTER has scheduled and not yet run, sorted by time.
func (t Tooling) PendingTimers() []*Timed { return t.sessions.timers.Pending() }

// configFor returns the configuration for a checker whose limits become warnings of call.
func (an analyzer) configFor(call *stmt.Call) Config {
	config := an.config
	config.Tooling.HandleLimit = func(limit verdict.Limit) { call.Warn(warning.ForLimit(limit)) }
	return config
}

// chosenSettings returns the settings without the gc that a large data folder turns on by itself.
func (s *Sessions) chosenSettings() settings.Settings {
	chosen := s.settings
	if s.dir != nil && !s.dir.gc.isExplicit {
		chosen.KeepVersions = true
	}
	return chosen
}

// warnOfUnused names the user's SETs, CLUSTER and invariants, except those that the script or the
// configurations of COMPARE replace anyway.
func (an analyzer) warnOfUnused(call *stmt.Call, script Script, configurations []string) {
	own := scriptSettings{sets: map[string]bool{}}
	own.add(script, SourceLoader(an.config.ReadFile))
	for _, name := range configurations {
		setting, _ := lang.SettingOfConfig(name)
		own.sets[setting] = true
	}
	unused := append(an.unusedCluster(&own), an.unusedSets(&own)...)
	for _, st := range an.invariants {
		if !slices.Contains(own.invariants, st.Name) {
			unused = append(unused, "INVARIANT "+lang.Quote(st.Name))
		}
	}
	if len(unused) > 0 && !own.startsLesson {
		call.Warn(warning.ForLimit(verdict.UnusedSettings{Checker: lang.Keyword(call.Result.Stmt), Statements: unused}))
	}
}

// unusedSets returns the SET statements for the settings that only the user has changed.
func (an analyzer) unusedSets(own *scriptSettings) (unused []string) {
	initial, chosen := an.config.defaultSettings(), an.settings
	// These two follow from the CLUSTER statement.
	chosen.ClusterLatency = nil
	chosen.UseSites(false)
	// The retention limits only bound the memory of the current run.
	chosen.History = initial.History
	chosen.Journal = initial.Journal
	chosen.Trace = initial.Trace

	// A setting that implies others comes first, so that the values that it implies are not listed.
	var changes []lang.Statement
	for _, name := range lang.ImplyingNames() {
		if value := chosen.Value(name); value != initial.Value(name) {
			change := settings.Statement(name, value)
			changes = append(changes, change...)
			initial.Apply(change[0].Node.(lang.Set))
		}
	}
	for _, st := range append(changes, settings.Diff(initial, chosen)...) {
		if !own.sets[st.Node.(lang.Set).Name] {
			unused = append(unused, st.Canonical())
		}
	}
	return unused
}

// unusedCluster returns a CLUSTER statement with the arguments that only the user has changed, or nil.
func (an analyzer) unusedCluster(own *scriptSettings) []string {
	if own.hasCluster || an.config.Connect != nil {
		return nil
	}
	initial, chosen := an.config.defaultTopology(), an.topology
	st := layoutChange(initial, chosen)
	if replicas := max(chosen.Replicas, 1); replicas != max(initial.Replicas, 1) && !own.sets[lang.ReplicasSetting] {
		st.HasReplicas, st.Replicas = true, lang.N(int64(replicas))
	}
	if chosen.Seed != initial.Seed {
		st.HasSeed, st.Seed = true, lang.N(int64(chosen.Seed))
	}
	if l := an.settings.ClusterLatency; l != nil && l.Max > 0 && !own.sets["latency"] {
		st.HasLatency = true
		st.Latency = lang.Latency{Min: lang.D(l.Min), HasMax: l.Min != l.Max, Max: lang.D(l.Max)}
	}
	if text := lang.Canonical(st); text != lang.Canonical(lang.Cluster{}) {
		return []string{text}
	}
	return nil
}

// layoutChange returns the CLUSTER that turns the nodes and ranges of from into those of to.
func layoutChange(from, to settings.Topology) (st lang.Cluster) {
	if to.Sites != nil {
		hasOtherSites := lang.Canonical(lang.Cluster{Sites: to.Sites}) != lang.Canonical(lang.Cluster{Sites: from.Sites})
		if hasOtherSites || to.Names != from.Names {
			st.Sites, st.Names = to.Sites, to.Names
		}
		return st
	}
	if to.Nodes != from.Nodes || from.Sites != nil || to.Names != from.Names {
		st.HasNodes = true
		st.Nodes = lang.N(int64(to.Nodes))
		st.Names = to.Names
	}
	if to.OneRange {
		st.HasRanges, st.Ranges = true, lang.N(1)
	}
	implied := from.With(st).Splits
	if implied == nil {
		implied = engine.EvenSplits(to.Nodes)
	}
	if !slices.Equal(to.Splits, implied) {
		st.Split = to.Splits
	}
	return st
}

// scriptSettings is what a script configures, with the files that it sources.
type scriptSettings struct {
	sets         map[string]bool // by the name of the setting
	invariants   []string        // by name
	hasCluster   bool
	startsLesson bool // a lesson replaces the cluster and every setting
}

func (own *scriptSettings) add(script Script, load lang.SourceLoader) {
	for _, st := range lang.Walk(script.File, script.Stmts, load) {
		switch st := st.Node.(type) {
		case lang.Quit:
			return
		case lang.Set:
			for _, name := range lang.AssignedNames(st) {
				own.sets[name] = true
			}
		case lang.Latency:
			own.sets["latency"] = true
		case lang.Invariant:
			own.invariants = append(own.invariants, st.Name)
		case lang.Cluster:
			own.hasCluster = true
			own.sets["latency"] = own.sets["latency"] || st.HasLatency
		case lang.Lesson:
			own.startsLesson = own.startsLesson || !syllabus.IsList(st.Name)
		}
	}
}

// SourceLoader returns a loader for lang.Walk that gets its files from read. It ignores errors, which the
// SOURCE reports when it runs.
func SourceLoader(read func(path string) ([]byte, error)) lang.SourceLoader {
	return func(script, name string) (string, []lang.Statement) {
		path := ResolvePath(script, name)
		src, err := read(path)
		if err != nil {
			return path, nil
		}
		stmts, syntaxErrs := lang.ParseFileForAny(path, src)
		if len(syntaxErrs) > 0 {
			return path, nil
		}
		return path, stmts
	}
}

// TxnSetting returns the ID of a session's open transaction, and the value of the setting isolation, mode
// or protocol with which that runs. The ID is 0 if the session has no open transaction.
func (t Tooling) TxnSetting(session, name string) (txn uint64, value string) {
	c := t.sessions.clients.find(session)
	if c == nil || c.Txn == nil {
		return 0, ""
	}
	return c.Txn.ID(), c.txnSettings().Value(name)
}

// txnSettings returns the isolation level, the mode and the protocol of the open transaction. The other
// settings are zero.
func (c *client) txnSettings() settings.Settings {
	return settings.OfTxn(c.conn.Txn.Options, c.protocol)
}

// CanCommitWrites reports whether a session's open transaction has written, and a COMMIT could run
// now: the transaction has not failed, and no statement of the session is waiting.
func (t Tooling) CanCommitWrites(session string) bool {
	c := t.sessions.clients.find(session)
	if c == nil || c.Txn == nil {
		return false
	}
	return c.Txn.HasWritten() && !c.conn.HasFailed() && len(c.waits) == 0
}
