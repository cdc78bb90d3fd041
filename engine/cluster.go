package engine

import (
	"cmp"

	"conclave/engine/internal/base"
	"conclave/engine/internal/client"
	"conclave/engine/internal/datadir"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/mutex"
	"conclave/engine/internal/node"
	"conclave/engine/internal/oracle"
	"conclave/engine/internal/ranges"
	"conclave/engine/internal/scheduler"
	"conclave/engine/internal/topology"
	"conclave/engine/internal/trace"
	"conclave/engine/internal/vfs"
	"conclave/engine/internal/wal"
	"conclave/engine/protocol"
	"conclave/engine/view"
)

// MaxNodes is the largest number of nodes in a cluster.
const MaxNodes = base.MaxNodes

// Cluster is a set of simulated nodes with their network and disks. It is safe for concurrent use.
type Cluster struct{ state any }

// Cluster, Txn and Ticket keep their state in an interface, and no method has an internal type in
// its signature; see "Compile time" in contributing.md.

// clusterState is the state of a Cluster.
type clusterState struct {
	mu       mutex.Mutex
	settings base.Settings
	sched    scheduler.Scheduler // runs the events, and owns the nodes
	clients  client.Clients

	shape     datadir.Shape   // with which it was created
	sites     *topology.Sites // nil unless it is a cluster of sites
	dir       *datadir.Dir    // nil in memory
	recovered bool            // it was recovered from dir
}

func stateOf(c *Cluster) *clusterState        { return c.state.(*clusterState) }
func schedOf(c *Cluster) *scheduler.Scheduler { return &stateOf(c).sched }
func worldOf(c *Cluster) *node.World          { return stateOf(c).sched.World }
func clientsOf(c *Cluster) *client.Clients    { return &stateOf(c).clients }

// New starts a cluster. It returns ErrLimit if the options are invalid.
//
// With Options.Dir it returns when every node has recovered, and only transactions of Prepare are
// in doubt. It refuses a directory, and leaves it unchanged, if the directory is in use (ErrBusy),
// has a newer format (ErrUnsupported), is damaged (ErrCorrupt), or holds something other than the
// cluster that the options describe (ErrLimit). An I/O error is ErrUnavailable.
func New(o Options) (*Cluster, error) {
	if o.Dir != "" && o.Names != "" {
		return nil, view.Errorf(view.ErrUnsupported, "a data folder cannot keep the names of nodes.")
	}
	if o.Dir != "" {
		return open(o, vfs.OS, false)
	}
	shape, err := o.shape()
	if err != nil {
		return nil, err
	}
	return start(o, &clusterState{shape: shape})
}

// start starts a cluster whose options are valid. s has its shape, and its dir or sites if any.
func start(o Options, s *clusterState) (c *Cluster, err error) {
	shape, dir := s.shape, s.dir
	s.settings, c = o.Settings.base(o.KeepVersions, shape.Replicas), &Cluster{s}
	s.recovered = dir != nil && dir.Stored != nil
	shared := effect.Shared{Settings: &s.settings, Ages: base.Ages{}, Names: o.Names}
	var initial []*wal.Committed
	switch {
	case s.recovered:
		shared.Oracle, shared.Directory = oracle.After(dir.Stored.LastTS), dir.Stored.Directory()
	case s.sites != nil:
		shared.Oracle, shared.Directory = oracle.After(base.InitialTS), s.sites.Directory
		initial = s.sites.Records
		s.clients.ReserveIDs()
	default:
		shared.Oracle, shared.Directory = oracle.New(), ranges.New(shape.Splits)
	}
	shared.Directory.AddNodes(shape.Nodes)
	shared.Directory.Replicas = shape.Replicas
	var recorder *trace.Recorder
	if o.Trace > 0 {
		recorder = trace.NewRecorder(o.Trace)
	}
	seed := cmp.Or(o.Seed, 1)
	if dir == nil {
		s.sched.World = node.NewWorld(seed, shape.Nodes, shared, &s.clients, recorder, initial...)
	} else {
		dir.OnSync = s.mu.UseFiles()
		s.sched.World, err = node.OpenWorld(
			seed, shape.Nodes, shared, &s.clients, recorder, dir, dir.Stored)
	}
	if err != nil {
		return nil, err
	}
	s.mu.Init(&s.sched, &s.clients)
	if s.recovered {
		s.clients.StartAfter(dir.Stored.LastTS, dir.Stored.LastTxn)
	}
	if o.KeepOutcomes {
		s.clients.History.KeepOutcomes()
	}
	if o.History {
		s.clients.History.Enable(0)
	}
	if s.sites != nil {
		s.clients.History.AddInitialValues(initial)
	}
	return c, nil
}

// SetSettings changes the settings, starting with the next statement. It returns ErrLimit if they
// are invalid, for example if a duration is negative.
func (c *Cluster) SetSettings(s Settings) error {
	if err := s.check(c.Replicas()); err != nil {
		return err
	}
	defer lock(c).Unlock()
	if err := cmp.Or(c.checkSourceChange(s.Timestamps), c.checkRuleChange(s.Without)); err != nil {
		return err
	}
	oracle := worldOf(c).Services.OracleNode
	if err := topology.CheckProtocol(protocol.ID(s.Protocol), oracle); err != nil {
		return err
	}
	before := stateOf(c).settings
	stateOf(c).settings = s.base(before.KeepVersions, c.Replicas())
	worldOf(c).TraceSettings()
	if stateOf(c).settings.Timestamps != before.Timestamps {
		worldOf(c).SelectTimestampSource()
	}
	if stateOf(c).settings.LeaderLease != before.LeaderLease {
		worldOf(c).CancelLeases()
	}
	if stateOf(c).settings.PaperRaft != before.PaperRaft {
		worldOf(c).TopologyChanged() // other timers must run now
	}
	// Timers that are already running assume the old latency, and would now fire too early.
	if stateOf(c).settings.SlowerThan(&before) {
		worldOf(c).PostponeTimers()
	}
	return nil
}

// SetKeepVersions disables garbage collection of old versions if keep is true (SET gc off).
func (c *Cluster) SetKeepVersions(keep bool) {
	defer lock(c).Unlock()
	stateOf(c).settings.KeepVersions = keep
}

// lock locks the cluster and returns its mutex, for use as defer lock(c).Unlock().
func lock(c *Cluster) *mutex.Mutex {
	mu := &stateOf(c).mu
	mu.Lock()
	mu.FinishSyncs()
	return mu
}

// lockToRun is like lock, for a caller that is about to run events.
func lockToRun(c *Cluster) *mutex.Mutex {
	mu := &stateOf(c).mu
	mu.LockToRun()
	mu.FinishSyncs()
	return mu
}
