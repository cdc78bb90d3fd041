package session

import (
	"fmt"

	"conclave/engine"
	"conclave/repl/lang"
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

	noticeBytes    int64 // the size of the folder at the last notice, or 0
	checkedRecords int64 // the cluster's log records when that size was last compared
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
	if hold, isHeld := s.jobs.OldestHold(); isHeld && s.settings.GC {
		call.Note("unlike automatic gc, this may delete the changes after a stored offset, such as " +
			lang.Quote(hold.Key) + ", once its service has ended; SET gc off keeps them")
	}
	g.isExplicit = true
	g.retainBacklogs(s)
}

// retainBacklogs also applies while gc is off, because a long LOAD collects old versions even then.
func (g *folderGC) retainBacklogs(s *Sessions) {
	isRequested := g.isExplicit && s.settings.GC
	s.jobs.RetainBacklogs(!isRequested)
}

// maybeEnable turns on the setting gc if the folder is large, and reports whether it did.
func (g *folderGC) maybeEnable(s *Sessions) bool {
	if g.isExplicit || s.settings.GC || diskBytes(s.cluster) <= gcThreshold {
		return false
	}
	hooks{}.EnableAutomaticGC(s)
	if _, isHeld := s.jobs.OldestHold(); !isHeld {
		g.noticeBytes = diskBytes(s.cluster) // a service that ends later is not forgotten yet
	}
	return true
}

// EnableAutomaticGC is like SET gc on, but the stored offsets in a data folder keep their backlogs.
func (hooks) EnableAutomaticGC(s *Sessions) {
	s.settings.GC = true
	s.cluster.SetKeepVersions(false)
}

// TakeGCNotice returns a sentence for standard error if an offset holds automatic garbage collection
// back, or else "". After one notice, the next is due when the folder has doubled.
func (hooks) TakeGCNotice(s *Sessions) string {
	if s.dir == nil || !s.settings.GC {
		return ""
	}
	g := &s.dir.gc
	if _, isHeld := s.jobs.OldestHold(); !isHeld {
		return ""
	}
	numRecords := s.cluster.Counters().Records
	if g.noticeBytes > 0 && numRecords == g.checkedRecords {
		return ""
	}
	g.checkedRecords = numRecords
	size := diskBytes(s.cluster)
	if size < 2*g.noticeBytes {
		return ""
	}
	g.retainBacklogs(s) // the last statement may have deleted the offset
	hold, isHeld := s.jobs.OldestHold()
	if !isHeld {
		return ""
	}
	g.noticeBytes = max(size, gcThreshold)
	key := lang.Quote(hold.Key)
	advice := fmt.Sprintf("WHEN %s ... RESUME continues from it, and DELETE %s releases it",
		hold.Service, key)
	if hold.IsStopped {
		advice = fmt.Sprintf("RECOVER %s continues from it, and WHEN %[1]s OFF; DELETE %s releases it",
			hold.Service, key)
	}
	return fmt.Sprintf("the offset %s holds garbage collection back, and %s has %.1f MiB: %s",
		key, s.dir.path, float64(size)/(1<<20), advice)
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
