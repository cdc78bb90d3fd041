package session

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/repl/course/syllabus"
	"conclave/repl/lang"
	"conclave/repl/saga"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/journal"
	"conclave/sql/catalog"
	"conclave/util/osfile/userfile"
	"conclave/util/text/phrase"
)

// This file has what differs when the cluster is kept in a data folder (Config.Dir; docs/reference/storage.md).
// Such a cluster may start with data, and cannot be replaced or rebuilt from the journal.

// dataDir is the sessions' state for a data folder.
type dataDir struct {
	path      string
	recovered string // describes what the folder held; "" if the cluster is new
	hasBegun  bool   // the current script has run a statement, so a CLUSTER is not its opening
	gc        folderGC
}

// Recovered returns a sentence about the data that New found in Config.Dir, or "" if the cluster is
// new or in memory.
func (t Tooling) Recovered() string {
	if t.sessions.dir == nil {
		return ""
	}
	return t.sessions.dir.recovered
}

// DataDir returns the data folder of the sessions' cluster, or "".
func (t Tooling) DataDir() string {
	if t.sessions.dir == nil {
		return ""
	}
	return t.sessions.dir.path
}

// CloseDir stops a cluster that has a data folder, and unlocks the folder. It does nothing for any
// other store. End calls it. It may be called from any goroutine, and more than once. It
// returns the first I/O error of the run, if there was one.
func (t Tooling) CloseDir() error {
	s := t.sessions
	if s.dir == nil {
		return nil
	}
	s.Interrupt()
	cluster := s.interrupt.loadStore().(clusterStore).cluster
	err := cluster.Close()
	return cmp.Or(cluster.DiskError(), err)
}

// noNodeError returns the error for a transaction that finds no node up. It names a failed disk.
func (s *Sessions) noNodeError() *Error {
	if s.cluster == nil {
		return errs.New(errcode.Unavailable, "no node is up.")
	}
	if s.dir == nil || s.cluster.DiskError() == nil {
		return errs.From(s.cluster.Tooling().CheckCoordinator(""))
	}
	e := errs.From(s.cluster.DiskError())
	e.Message = "no node is up, and " + e.Message
	return e.Advise("RECOVER one first.")
}

// handleBackup writes a copy of the cluster to a new data folder.
func handleBackup(s *Sessions, call *callState, st lang.Backup) *Error {
	if s.config.WriteFile != nil {
		return errs.New(CodeUnsupported, "this run cannot write a folder.").
			Advise("BACKUP works at the prompt, in the dashboard and in scripts.")
	}
	if userfile.IsDataFile(AtHome(st.Dir)) {
		return writeError(st.Dir, userfile.ErrDataFile)
	}
	if err := s.cluster.Backup(AtHome(st.Dir)); err != nil {
		e := errs.From(err)
		if e.Code == errcode.Unavailable { // it is the backup's disk that has failed
			e.Code = errcode.IO
		}
		return e
	}
	call.Tell("backup in " + st.Dir)
	return nil
}

// Settle runs the events that are due, and emits the results of the statements that finish. A
// SQL server calls it after each sync; see engine.Tooling.SyncInBackground. It is not journaled.
func (t Tooling) Settle(emit func(*Result)) {
	s := t.sessions
	s.runningEntry = -1
	s.settle(nil)
	s.deliverResumed(emit)
}

// openDir starts the cluster of Config.Dir. It takes the folder out of the configuration, so that
// no cluster that is built from a copy of that, such as one of EXPLORE, can reach it.
func (s *Sessions) openDir() error {
	config := &s.config
	if config.Sites != nil {
		return sitesInDirError()
	}
	if config.Names != "" {
		return namesInDirError()
	}
	topology := config.defaultTopology()
	o := s.engineOptions(topology)
	o.Dir, o.Nodes = AtHome(config.Dir), config.Nodes
	open := engine.New
	if config.Tooling.IsProvisional {
		open = engine.NewProvisional
	}
	cluster, err := open(o)
	if err != nil {
		return errs.From(err)
	}
	s.dir = &dataDir{path: config.Dir}
	config.Dir = ""
	if _, isNew := cluster.Dir(); isNew {
		s.useCluster(cluster, topology)
		return nil
	}
	topology.Nodes, topology.Replicas = cluster.Tooling().InitialNodes(), cluster.Replicas()
	switch splits := cluster.InitialSplits(); {
	case len(splits) < topology.Nodes-1:
		topology.OneRange = true
	case !slices.Equal(splits, engine.EvenSplits(topology.Nodes)):
		topology.Splits = splits
	}
	// A CLUSTER without arguments now means the folder's shape.
	config.Nodes, config.Replicas, config.Splits = topology.Nodes, topology.Replicas, topology.Splits
	s.useCluster(cluster, topology)
	s.recoverCaches()
	if s.dir.gc.afterRecovery(s) {
		s.dir.recovered += "; gc is on"
	}
	return nil
}

// recoverCaches fills the SQL catalog and the list of sagas from the keys of a recovered cluster,
// and describes what it found.
func (s *Sessions) recoverCaches() {
	var keys, unfinished int
	var sagas []engine.Pair
	s.cluster.EachValue(func(key, value string) {
		keys++
		s.catalog.RecoverValue(key, value)
		s.jobs.RecoverKey(key)
		if strings.HasPrefix(key, saga.Key("")) {
			sagas = append(sagas, engine.Pair{Key: key, Value: value})
			if record, _ := saga.Parse(value); !record.State.Over() {
				unfinished++
			}
		}
	})
	tables := len(s.catalog.Tables(new(catalog.Txn)))
	s.cluster.EachPreparedWrite(s.catalog.RecoverPreparedWrite)
	s.catalog.FinishRecovery(s.cluster.Tooling().PreparedDeletions())
	s.jobs.LoadSagas(sagas)
	s.jobs.RestartDeadlines()
	// With the seed alone, gen_random_uuid() would repeat the values of the last run.
	s.catalog.Random = rand.NewPCG(s.Seed(), s.cluster.LastTS()).Uint64()

	found := []string{phrase.Count(len(s.cluster.NodeNames()), "node"), phrase.Count(keys, "key")}
	add := func(n int, what string) {
		if n > 0 {
			found = append(found, phrase.Count(n, what))
		}
	}
	add(tables, "table")
	add(unfinished, "unfinished saga")
	add(len(s.cluster.Prepared()), "prepared transaction")
	s.dir.recovered = "recovered " + s.dir.path + ": " + strings.Join(found, ", ")
	if n := len(s.cluster.TornTails()); n > 0 {
		s.dir.recovered += "; truncated " + phrase.Count(n, "torn log tail")
	}
}

// interceptOnDir handles the statements that differ or are unsupported with a data folder. done is
// false for all others.
func (s *Sessions) interceptOnDir(call *callState, parsed lang.Stmt) (done bool, err *Error) {
	d := s.dir
	isOpening := !d.hasBegun
	// USE, SAY, PAUSE and AWAIT, which keep the last result, may precede the opening CLUSTER.
	d.hasBegun = d.hasBegun || !journal.KeepsLastResult(parsed)
	switch st := parsed.(type) {
	case lang.Set:
		d.hasBegun = !isOpening
	case lang.Source:
		d.hasBegun = false
	case lang.Cluster:
		hasOnlyCounts := st.Sites == nil && st.Names == ""
		if isOpening && hasOnlyCounts && s.hasShape(st) && s.mayHoldData() {
			return true, s.keepCluster(call, st)
		}
	case lang.Save:
		if !st.History && d.recovered != "" {
			return true, errs.New(CodeUnsupported, "a saved script starts on an empty cluster, but "+
				"this run began with the data in %s.", d.path).Advise("To keep the data, use BACKUP.")
		}
	}
	if err := d.refusal(parsed); err != nil {
		return true, err
	}
	if d.gc.beforeStatement(s, parsed) {
		call.Note("gc is on, because the folder exceeds 1 MiB")
	}
	return false, nil
}

// refusal returns the error for a statement that no cluster with a data folder can run, or nil.
func (d *dataDir) refusal(parsed lang.Stmt) *Error {
	var what string
	switch st := parsed.(type) {
	case lang.After:
		return d.refusal(st.Then)
	case lang.Back:
		what = "going back would undo what is committed in"
	case lang.Reset:
		what = "RESET would discard the data in"
	case lang.Set:
		if st.Name != "timestamps" || st.Word == engine.Oracle.String() {
			return nil
		}
		// Simulation tests compare this result between runs in different folders, so it has no path.
		return errs.New(CodeUnsupported, "a data folder needs the timestamp oracle: after a restart, "+
			"clocks would start again below the stored versions.").Advise("It works without --data.")
	case lang.Corrupt:
		what = "CORRUPT would damage the data in"
	case lang.Exercise:
		what = "an exercise needs a cluster of its own, and would write to"
	case lang.Lesson:
		if syllabus.IsList(st.Name) {
			return nil
		}
		what = "a lesson needs a cluster of its own, and would write to"
	default:
		return nil
	}
	return errs.New(CodeUnsupported, "%s %s.", what, d.path).Advise("It works without --data.")
}

// hasShape reports whether a CLUSTER asks for the nodes, replicas and initial ranges that the
// cluster has.
func (s *Sessions) hasShape(st lang.Cluster) bool {
	current := s.origin.Topology
	wanted := current.With(st)
	return wanted.Nodes == current.Nodes && max(wanted.Replicas, 1) == s.cluster.Replicas() &&
		(st.Split == nil && !st.HasRanges || slices.Equal(st.Split, s.cluster.InitialSplits()))
}

// mayHoldData reports whether the cluster was recovered, or has since been given a key.
func (s *Sessions) mayHoldData() bool {
	return s.dir.recovered != "" || len(s.cluster.Keys("", 1)) > 0
}

// keepCluster runs a script's opening CLUSTER that matches the folder. Only its LATENCY has an
// effect.
func (s *Sessions) keepCluster(call *callState, st lang.Cluster) *Error {
	set := s.settings
	set.ClusterLatency = clusterLatency(st)
	if err := s.cluster.SetSettings(set.Engine()); err != nil {
		return errs.From(err)
	}
	s.settings = set
	call.Note("the cluster in " + s.dir.path + " keeps its data")
	return nil
}

// closeDirAtEnd closes the data folder for End. An error becomes a failure of the run.
func (s *Sessions) closeDirAtEnd() {
	if err := s.Tooling().CloseDir(); err != nil {
		e := errs.From(err)
		s.script.failures = append(s.script.failures,
			Failure{File: s.dir.path, Code: e.Code, Message: e.Message})
	}
}
