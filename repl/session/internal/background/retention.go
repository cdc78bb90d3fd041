package background

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"conclave/repl/internal/service"
	"conclave/repl/lang"
)

// retention keeps garbage collection from deleting the changes after the stored offsets, as a
// replication slot does in PostgreSQL. It pins a snapshot at the oldest offset from which no service has
// continued. A service pins its own feed, which moves on even while its offset stays the same.
type retention struct {
	isOn bool
	// offsets has the stored offsets by service name, as last read. They stay while their node is down.
	offsets  map[string]service.Position
	pinnedTS uint64 // the pinned snapshot, or 0

	isCurrent  bool  // the last read was complete, and no service has ended since
	numRecords int64 // the cluster's log records at the last read
	numSkips   int   // the statements to let pass before the next read
}

// Hold is an offset that holds garbage collection back.
type Hold struct {
	Service   string
	Key       string // that stores the offset
	TS        uint64
	IsStopped bool // the service still exists, but has been killed
}

func (h Hold) isBefore(other Hold) bool {
	return cmp.Or(cmp.Compare(h.TS, other.TS), strings.Compare(h.Key, other.Key)) < 0
}

// offsetsPerStatement bounds the average number of keys that RetainBacklogs reads.
const offsetsPerStatement = 32

// offsetKey returns the key that stores the offset of a service.
func offsetKey(name string) string {
	s := service.Service{Name: name}
	return s.Key()
}

// RetainBacklogs sets whether stored offsets hold garbage collection back. While they do, it must be
// called before each statement, since the previous one may have written or deleted an offset.
func (r *Runner) RetainBacklogs(isOn bool) {
	ret := &r.retention
	if !isOn {
		r.cluster.KeepSnapshot(0, ret.pinnedTS)
		*ret = retention{offsets: ret.offsets}
		return
	}
	ret.isOn = true
	numRecords := r.cluster.Counters().Records
	switch {
	case ret.numSkips > 0:
		ret.numSkips--
	case !ret.isCurrent || numRecords != ret.numRecords:
		ret.numRecords = numRecords
		r.readOffsets()
		r.pinOldestOffset()
	}
}

// readOffsets updates retention.offsets without running events. It forgets an offset only if the key
// is certain to be gone: its node is up, and no write to it can be in flight.
func (r *Runner) readOffsets() {
	ret := &r.retention
	page, err := r.cluster.Changes(offsetKey(""), r.cluster.LastTS())
	ret.isCurrent = err == nil && page.Undecided == 0 && r.cluster.IsQuiescent()
	if ret.isCurrent || ret.offsets == nil {
		ret.offsets = map[string]service.Position{}
	}
	numKeys := r.addStoredOffsets(ret.offsets)
	ret.numSkips = numKeys / offsetsPerStatement
}

// addStoredOffsets adds the offsets on the nodes that are up and those in memory. It returns how many keys it has read.
func (r *Runner) addStoredOffsets(offsets map[string]service.Position) (numKeys int) {
	prefix := offsetKey("")
	lastTS := r.cluster.LastTS()
	keys := r.cluster.Keys(prefix, math.MaxInt)
	for _, key := range keys {
		name := strings.TrimPrefix(key, prefix)
		offset, isOffset := service.ParsePosition(r.newest(key))
		if isOffset && offset.TS <= lastTS && lang.IsClient(name) {
			offsets[name] = offset
		}
	}
	for name := range r.unstored {
		if offset, found := r.unstoredOffset(name); found {
			offsets[name] = offset
		}
	}
	return len(keys)
}

// retainBacklogOf takes over from the feed of a service that has just been removed. The service may
// have stored its first offset since the last read, or that write may still be in flight.
func (r *Runner) retainBacklogOf(c *consumer) {
	ret := &r.retention
	if ret.offsets == nil {
		ret.offsets = map[string]service.Position{}
	}
	if _, isKnown := ret.offsets[c.Name]; !isKnown {
		ret.offsets[c.Name] = c.Position
	}
	ret.isCurrent = false
	r.pinOldestOffset()
}

// pinOldestOffset must be called when the offsets or the services have changed.
func (r *Runner) pinOldestOffset() {
	ret := &r.retention
	if !ret.isOn {
		return
	}
	before := ret.pinnedTS
	ret.pinnedTS = 0
	if oldest, found := r.oldestUnresumed(ret.offsets); found {
		// The offset may be in the middle of a commit. A snapshot at 0 cannot be pinned.
		ret.pinnedTS = max(oldest.TS, 2) - 1
	}
	r.cluster.KeepSnapshot(ret.pinnedTS, before)
}

// oldestUnresumed returns the oldest of the offsets whose backlog no service's feed keeps.
func (r *Runner) oldestUnresumed(offsets map[string]service.Position) (oldest Hold, found bool) {
	for name, offset := range offsets {
		c := r.consumer(name)
		if c != nil && !c.needsOffset {
			continue
		}
		hold := Hold{Service: name, Key: offsetKey(name), TS: offset.TS}
		if !found || hold.isBefore(oldest) {
			oldest = hold
			found = true
		}
	}
	return oldest, found
}

// MayHaveHold is a quick test for OldestHold. It uses the offsets as they were last read.
func (r *Runner) MayHaveHold() bool {
	isStopped := func(c *consumer) bool { return c.stopped }
	return r.retention.isOn && (r.retention.pinnedTS != 0 || slices.ContainsFunc(r.consumers, isStopped))
}

// OldestHold returns the oldest offset that holds garbage collection back: its service has ended or is
// stopped. It reads the offsets anew, since one may just have been deleted.
func (r *Runner) OldestHold() (oldest Hold, found bool) {
	if !r.retention.isOn {
		return Hold{}, false
	}
	offsets := map[string]service.Position{}
	if _, err := r.cluster.Changes(offsetKey(""), r.cluster.LastTS()); err != nil { // a node is down
		maps.Copy(offsets, r.retention.offsets)
	}
	r.addStoredOffsets(offsets)
	oldest, found = r.oldestUnresumed(offsets)
	for _, c := range r.consumers {
		if !c.stopped {
			continue
		}
		hold := Hold{Service: c.Name, Key: c.Key(), TS: c.Position.TS, IsStopped: true}
		if !found || hold.isBefore(oldest) {
			oldest = hold
			found = true
		}
	}
	return oldest, found
}

// HolderOf returns the service whose feed or stored offset pins a snapshot at ts, or "".
func (r *Runner) HolderOf(ts uint64) string {
	for _, c := range r.consumers {
		if c.Feed.PinnedTS() == ts {
			return c.Name
		}
	}
	if ts != 0 && ts == r.retention.pinnedTS {
		oldest, _ := r.oldestUnresumed(r.retention.offsets)
		return oldest.Service
	}
	return ""
}
