package engine

import (
	"cmp"
	"errors"
	"fmt"
	"runtime"
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/clienterr"
	"conclave/engine/internal/datadir"
	"conclave/engine/internal/inspect"
	"conclave/engine/internal/node"
	"conclave/engine/internal/vfs"
	"conclave/engine/view"
)

// This file has the API of a cluster with a data folder (Options.Dir; docs/reference/storage.md).

// supportsFolders is false in a browser, which can neither lock nor sync a folder. As it is a
// constant, the linker leaves the code for folders out of the web page.
const supportsFolders = runtime.GOOS != "js"

func noFoldersError() error {
	return view.Errorf(view.ErrUnavailable, "a browser cannot have a data folder or a backup.")
}

// checkStored returns an error if a cluster with a data folder cannot have the settings.
func (s *Settings) checkStored() error {
	return cmp.Or(checkStoredSource(s.Timestamps), checkStoredRule(s.Without))
}

// open starts the cluster in o.Dir, or creates one there. isProvisional applies to a cluster that
// it creates: see NewProvisional.
func open(o Options, fs vfs.System, isProvisional bool) (*Cluster, error) {
	if !supportsFolders {
		return nil, noFoldersError()
	}
	if err := o.Settings.checkStored(); err != nil {
		return nil, err
	}
	if !datadir.Exists(fs, o.Dir) {
		if _, err := o.shape(); err != nil {
			return nil, err
		}
		if err := datadir.Make(fs, o.Dir); err != nil {
			return nil, err
		}
	}
	dir, err := datadir.Open(fs, o.Dir, false)
	if err != nil {
		return nil, err
	}
	var c *Cluster
	if dir.Stored == nil {
		dir.Provisional = isProvisional
		c, err = create(o, dir)
	} else if err = cmp.Or(o.checkShape(dir.Shape), o.Settings.check(dir.Shape.Replicas)); err == nil {
		c, err = start(o, &clusterState{shape: dir.Shape, dir: dir})
	}
	if err != nil {
		dir.Close()
	}
	return c, err
}

// create starts a new cluster in dir.
func create(o Options, dir *datadir.Dir) (*Cluster, error) {
	shape, err := o.shape()
	if err == nil {
		err = dir.Create(shape)
	}
	if err != nil {
		return nil, err
	}
	return start(o, &clusterState{shape: shape, dir: dir})
}

// checkShape returns an error if an option that is set contradicts the stored cluster.
func (o *Options) checkShape(stored datadir.Shape) error {
	var has, wanted string
	switch {
	case o.Nodes != 0 && o.Nodes != stored.Nodes:
		has, wanted = fmt.Sprintf("an initial node count of %d", stored.Nodes), fmt.Sprint(o.Nodes)
	case o.Replicas != 0 && o.Replicas != stored.Replicas:
		has, wanted = fmt.Sprintf("a replica count of %d", stored.Replicas), fmt.Sprint(o.Replicas)
	case (o.Splits != nil || o.OneRange) && !slices.Equal(o.Splits, stored.Splits):
		has, wanted = fmt.Sprintf("the split keys %q", stored.Splits), fmt.Sprintf("%q", o.Splits)
	default:
		return nil
	}
	return clienterr.Limitf("the cluster in %s has %s, not %s. Leave that option out, or name "+
		"another folder.", o.Dir, has, wanted)
}

// Dir returns the path of the data folder, or "" for a cluster in memory. isNew is false if the
// cluster was recovered from the directory.
func (c *Cluster) Dir() (path string, isNew bool) {
	if stateOf(c).dir == nil {
		return "", true
	}
	return stateOf(c).dir.Path, !stateOf(c).recovered
}

// Close stops the cluster, and unlocks its data folder if it has one. Open transactions are
// aborted. Waiting and later operations fail with ErrUnavailable, or with ErrOutcomeUnknown if they
// may have committed. Exiting without Close loses nothing that was committed to a folder. Close
// does nothing if the cluster is already closed. It returns ErrUnavailable if it meets an I/O
// error, or if one has left a node down.
func (c *Cluster) Close() error {
	defer lock(c).Unlock()
	switch {
	case worldOf(c).IsClosed():
		return nil
	case stateOf(c).dir == nil:
		return c.stop()
	}
	return cmp.Or(c.stop(), stateOf(c).dir.Close())
}

// stop stops all nodes, and leaves the directory locked.
func (c *Cluster) stop() error {
	worldOf(c).BeginInline() // for good
	schedOf(c).Alarm.Listener, schedOf(c).Alarm.Always, schedOf(c).Alarm.Busy = nil, false, false
	schedOf(c).Settle(nil)
	err := worldOf(c).Close(clientsOf(c).LastTxnID())
	schedOf(c).Settle(nil)
	if stateOf(c).dir != nil {
		stateOf(c).dir.CloseDisks()
		stateOf(c).mu.CloseFiles()
	}
	return err
}

// DiskError returns the first I/O error that has taken a node of this cluster down, also if the
// node has recovered since, or nil. errors.Is matches ErrUnavailable and the system's error, such
// as syscall.ENOSPC. It does not wait for syncs.
func (c *Cluster) DiskError() (err error) {
	stateOf(c).mu.With(func() { err = worldOf(c).FirstDiskError() })
	return err
}

// Backup writes a new data folder with every commit that has been acknowledged, and no part of
// a transaction that has not committed. dir must be missing or empty (ErrLimit). The cluster may
// be in memory, and nodes may be down. It is locked only while its files are copied in memory.
func (c *Cluster) Backup(dir string) error { return c.backup(dir, vfs.OS) }

func (c *Cluster) backup(dir string, fs vfs.System) error {
	if dir == "" {
		return clienterr.Limitf("a backup needs the name of a folder.")
	}
	if !supportsFolders {
		return noFoldersError()
	}
	lock(c)
	current := &stateOf(c).settings
	settings := Settings{Timestamps: TimestampSource(current.Timestamps), Without: current.Without}
	if err := settings.checkStored(); err != nil {
		stateOf(c).mu.Unlock()
		return err
	}
	image := worldOf(c).Image(clientsOf(c).LastTxnID())
	stateOf(c).mu.Unlock()
	return datadir.Backup(fs, dir, stateOf(c).shape, image)
}

// Recreate closes the cluster and returns a new one in the same data folder, or in memory if it has
// none. o.Dir is ignored. It returns ErrUnsupported, and leaves the cluster running, if that could
// discard stored data.
func (t Tooling) Recreate(o Options) (*Cluster, error) {
	c := t.cluster
	o.Dir = ""
	if !supportsFolders || stateOf(c).dir == nil {
		return New(o)
	}
	defer lock(c).Unlock()
	if worldOf(c).IsClosed() {
		return nil, node.ClosedError()
	}
	if _, err := o.shape(); err != nil {
		return nil, err
	}
	if err := o.Settings.checkStored(); err != nil {
		return nil, err
	}
	if c.mayHoldData() {
		return nil, view.Errorf(view.ErrUnsupported, "a new cluster would discard the data in %s. "+
			"Start with another folder instead.", stateOf(c).dir.Path)
	}
	_ = c.stop() // its files are about to be removed
	next, err := create(o, stateOf(c).dir)
	if err != nil {
		stateOf(c).dir.Close()
	}
	return next, err
}

// mayHoldData reports whether a range has a key or cannot be read, or a transaction is prepared.
func (c *Cluster) mayHoldData() bool {
	w := worldOf(c)
	for _, d := range w.Shared.Directory.All() {
		if p := w.CommittedState(d.ID); p == nil || !p.EmptyFrom("") {
			return true
		}
	}
	return len(clientsOf(c).Prepared()) > 0
}

// SyncInBackground is for a server that drives a cluster with tickets and must not block on a sync.
// From now on Settle returns while an operation waits for a sync, and the operation ends later, as
// after a wait for a lock. The channel receives a value when a sync is done; the server must then
// call Settle. Close closes the channel. It is nil for a cluster in memory.
//
// Advance by at most 100ms does not block either, and stops early rather than let a
// slow sync cause a timeout. The other methods that run events wait for their syncs.
func (t Tooling) SyncInBackground() <-chan struct{} {
	defer lock(t.cluster).Unlock()
	return stateOf(t.cluster).mu.SyncInBackground()
}

// DirView describes a data folder.
type DirView struct {
	Format   int // the version of its format
	Replicas int
	LastTS   uint64 // no larger timestamp has been used
	Ranges   []RangeView
	Logs     []LogView // one per node
}

// LogView describes the files of one node.
type LogView struct {
	Node            string
	File            string // the path of the log
	Bytes           int64  // its size
	CheckpointLSN   uint64 // the last record that the checkpoint covers
	CheckpointBytes int64
	Records         []RecordView
	Offsets         []int64 // of each record in the file; -1 if damage hides it
	TornTail        string  // describes what the next start will truncate, or is ""
	Damage          error   // wraps ErrCorrupt, or ErrUnavailable if a file cannot be read
}

// InspectDir lists and verifies the logs in the data folder of a stopped cluster. It changes
// nothing. Damage to the files of a node is reported in its LogView, not as an error.
func InspectDir(path string) (DirView, error) { return inspectDir(path, vfs.OS) }

func inspectDir(path string, fs vfs.System) (DirView, error) {
	dir, err := datadir.Open(fs, path, true)
	if err != nil {
		return DirView{}, err
	}
	defer dir.Close()
	if dir.Stored == nil {
		return DirView{}, clienterr.Limitf("%s holds no cluster.", path)
	}
	v := DirView{
		Format: dir.Format, Replicas: dir.Shape.Replicas, LastTS: uint64(dir.Stored.LastTS),
	}
	for _, r := range dir.Stored.Ranges {
		v.Ranges = append(v.Ranges, inspect.Range("", &r.Descriptor))
	}
	for _, r := range dir.Verify(dir.Nodes()) {
		if errors.Is(r.Damage, ErrUnsupported) { // a newer version wrote the log
			return DirView{}, r.Damage
		}
		v.Logs = append(v.Logs, logView(r.Node, r))
	}
	return v, nil
}

func logView(id base.NodeID, r datadir.Report) LogView {
	v := LogView{
		Node: id.Name(""), File: r.LogPath, Bytes: r.LogBytes, Damage: r.Damage,
		CheckpointLSN: uint64(r.CheckpointLSN), CheckpointBytes: r.CheckpointBytes,
	}
	for _, e := range r.Entries {
		v.Records, v.Offsets = append(v.Records, inspect.Record(id, e, "")), append(v.Offsets, e.Offset)
	}
	if t := r.Torn; t != nil {
		v.TornTail = fmt.Sprintf("%s has a torn tail of %d bytes at offset %d, "+
			"which the next start truncates", r.LogPath, t.Bytes, t.Offset)
	}
	return v
}
