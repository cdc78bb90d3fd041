package session

import (
	"fmt"

	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/session/internal/background"
)

const (
	// gcThreshold is the size of the nodes' files, in bytes, beyond which old versions are collected.
	gcThreshold = 1 << 20
	// gcCheckInterval is the number of statements between two checks of that size.
	gcCheckInterval = 64
)

// folderGC is the automatic garbage collection of a data folder. By default all versions are kept for
// VERSIONS and AS OF, so checkpoints would grow with every write. Unlike SET gc on, automatic
// collection keeps the changes after each stored offset of a service.
type folderGC struct {
	isExplicit    bool // the user has set gc, to on or to off
	numStatements int

	noticeBytes    int64 // the size of the folder when it was opened, or at the last notice
	checkedRecords int64 // the cluster's log records when that size was last compared
}

// afterRecovery must be called when a folder with data is opened. It reports whether it has turned gc on.
func (g *folderGC) afterRecovery(s *Sessions) bool {
	// No service has had the chance to resume yet, so no notice is due.
	g.noticeBytes = diskBytes(s.cluster)
	g.retainBacklogs(s)
	return g.maybeEnable(s)
}

// beforeStatement must be called before each statement. It reports whether it has turned gc on.
func (g *folderGC) beforeStatement(s *Sessions, st lang.Stmt) bool {
	g.retainBacklogs(s)
	g.numStatements++
	if set, isSet := st.(lang.Set); isSet && set.Name == "gc" {
		return false
	}
	return g.numStatements%gcCheckInterval == 0 && g.maybeEnable(s)
}

// afterSet must be called after SET gc. It adds a note if that has released a stored offset.
func (g *folderGC) afterSet(s *Sessions, call *callState) {
	if hold, isHeld := s.jobs.OldestHold(); isHeld && !s.settings.KeepVersions {
		call.Note("unlike automatic gc, this may delete the changes after a stored offset, such as " +
			lang.Quote(hold.Key) + ", once its service has ended; SET gc off keeps them")
	}
	g.isExplicit = true
	g.retainBacklogs(s)
}

// retainBacklogs also applies while gc is off, because a long LOAD collects old versions even then.
func (g *folderGC) retainBacklogs(s *Sessions) {
	isRequested := g.isExplicit && !s.settings.KeepVersions
	s.jobs.RetainBacklogs(!isRequested)
}

// maybeEnable turns on the setting gc if the folder is large, and reports whether it did.
func (g *folderGC) maybeEnable(s *Sessions) bool {
	if g.isExplicit || !s.settings.KeepVersions || diskBytes(s.cluster) <= gcThreshold {
		return false
	}
	s.Tooling().EnableAutomaticGC()
	if _, isHeld := s.jobs.OldestHold(); !isHeld {
		g.noticeBytes = diskBytes(s.cluster) // a service that ends later is not forgotten yet
	}
	return true
}

// EnableAutomaticGC is like SET gc on, but the stored offsets in a data folder keep their backlogs.
func (t Tooling) EnableAutomaticGC() {
	t.sessions.settings.KeepVersions = false
	t.sessions.cluster.SetKeepVersions(false)
}

// TakeGCNotice returns a sentence for standard error if an offset holds automatic garbage collection
// back, and the folder has doubled since it was opened or since the last notice. Otherwise it returns "".
func (t Tooling) TakeGCNotice() string {
	s := t.sessions
	if s.dir == nil || s.settings.KeepVersions || !s.jobs.MayHaveHold() {
		return ""
	}
	g := &s.dir.gc
	numRecords := s.cluster.Counters().Records
	if numRecords == g.checkedRecords {
		return ""
	}
	g.checkedRecords = numRecords
	size := diskBytes(s.cluster)
	if size < max(2*g.noticeBytes, gcThreshold) {
		return ""
	}
	g.retainBacklogs(s) // the last statement may have deleted the offset
	hold, isHeld := s.jobs.OldestHold()
	if !isHeld {
		return ""
	}
	g.noticeBytes = size
	return gcNotice(hold, s.dir.path, size)
}

// ClosingGCNotice is like TakeGCNotice for a folder that is about to be closed, however little it has
// grown. It must be called before End, which ends the services that are running.
func (t Tooling) ClosingGCNotice() string {
	s := t.sessions
	if s.dir == nil || s.settings.KeepVersions {
		return ""
	}
	hold, isHeld := s.jobs.OldestHold()
	if !isHeld {
		return ""
	}
	// The advice is for the next run, in which the service does not exist.
	ended := background.Hold{Service: hold.Service, Key: hold.Key}
	return gcNotice(ended, s.dir.path, diskBytes(s.cluster))
}

func gcNotice(hold background.Hold, path string, size int64) string {
	advice := "WHEN %[1]s ... continues from it, and DELETE %[2]s releases it"
	if hold.IsStopped {
		advice = "RECOVER %[1]s continues from it, and WHEN %[1]s OFF; DELETE %[2]s releases it"
	}
	key := lang.Quote(hold.Key)
	return fmt.Sprintf("the offset %s holds garbage collection back, and %s has %.1f MiB: %s; "+
		"the space returns with later writes",
		key, path, float64(size)/(1<<20), fmt.Sprintf(advice, hold.Service, key))
}

// diskBytes returns the size of the nodes' files.
func diskBytes(cluster *engine.Cluster) int64 {
	for _, stat := range cluster.Stats() {
		if stat.Name == "disk-bytes" {
			return stat.Value
		}
	}
	return 0
}
