package session

import (
	"maps"
	"math/bits"
	"slices"

	"conclave/repl/internal/rewind"
	"conclave/repl/session/internal/journal"
)

// snapshots speeds up BACK in a long run. BACK normally replays the journal, the list of all
// statements run, from its start. With a memory snapshot, which is a copy of the program's state
// and has nothing to do with MVCC, it replays only the entries after that. A rewind.Tape stores the
// snapshots as differences. They are taken during a replay, more densely towards its end, and in
// advance after ExpectBack. In a dashboard, they are also taken after statements that have run many
// events. Other runs pay nothing.
//
//	journal   ├───────────────────────────────●───────────●───●──┤
//	                                       snapshots             BACK
type snapshots struct {
	tape *rewind.Tape
	root *state // what tape tracks: the latest snapshot's state, without its journal
	// base and spread are those of the journal that the snapshots belong to.
	base   *journal.Base
	spread *journal.Spread
	taken  []snapshot
}

// snapshot is the state after a prefix of the journal.
type snapshot struct {
	entries          int
	id               uint64          // ID of the last entry of the prefix
	events           uint64          // Sessions.eventsOfRun after the prefix
	step             *rewind.Step    // the difference from the previous snapshot; nil for the first
	outdatedSessions map[string]bool // their last result here differs from a full replay's
}

// snapshotGap is the number of entries between the last snapshot of a replay and its end. Tests
// lower it.
var snapshotGap = 256

const (
	gapFactor    = 16     // each snapshot is this many times farther from the end than the next
	costlyEvents = 10_000 // fewer events than these are replayed fast enough without a snapshot
)

const (
	// After ExpectBack, a snapshot is taken whenever the journal has grown by 1/growthDivisor. Its
	// cost is proportional to the size of the state, so all snapshots together take a constant
	// fraction of the run.
	growthDivisor = 32
	// No snapshots are taken in advance beyond this length, because they triple memory use.
	maxSnapshotEntries = 250_000
	// The tape keeps all the memory that any snapshot has reached. So it starts again, with one
	// snapshot, when it has this many and another is due because of its events. A replay cannot start
	// it again, and omits such a snapshot.
	maxSnapshots = 16
)

// ExpectBack announces that BACK or Return may be used. A long run then takes snapshots in advance,
// so that the first one is fast too.
func (s *Sessions) ExpectBack() { s.expectsBack = s.external == nil && s.dir == nil }

// eventsOfRun measures the work of a replay from the start. It counts the events that the schedulers
// of all clusters have run, and their trace events, of which one scheduler event can have thousands.
func (s *Sessions) eventsOfRun() uint64 {
	if s.cluster == nil {
		return 0
	}
	return s.eventsOfEarlierClusters + s.cluster.EventCount() + s.cluster.TraceTotal()
}

// canSnapshot reports whether a snapshot may be taken in advance now. It drops the snapshots of an
// earlier journal.
func (s *Sessions) canSnapshot() bool {
	log := &s.journal
	switch {
	case !s.expectsBack, s.enlisted.hasEnlisted, s.active != nil:
		return false
	case s.sourcedAhead > snapshotGap:
		return false // BACK comes after the file, so one snapshot near its end is enough
	case log.Len() == 0, log.Len() > maxSnapshotEntries:
		return false
	}
	if !s.snapshots.startsLike(log) {
		s.snapshots = snapshots{}
	}
	// Unsteer may still remove an entry that only steps events.
	return !(log.Traits(log.Len()-1) | log.Traits(max(log.Len()-2, 0))).Has(journal.Steered)
}

// maybeSnapshot takes a snapshot between two statements, if the journal has grown enough.
func (s *Sessions) maybeSnapshot() {
	length, ss := s.journal.Len(), &s.snapshots
	// Replaying fewer than 4*snapshotGap entries is fast enough without a snapshot.
	if !s.expectsBack || length < 4*snapshotGap || !s.canSnapshot() {
		return
	}
	if length-ss.latestPrefixOf(&s.journal).entries >= max(4*snapshotGap, length/growthDivisor) {
		s.takeSnapshot()
	}
}

// maybeSnapshotAfterEvents takes a snapshot if at least minEvents have run since the latest one.
func (s *Sessions) maybeSnapshotAfterEvents(minEvents uint64) {
	if !s.canSnapshot() || s.eventsSinceSnapshot() < minEvents {
		return
	}
	if len(s.snapshots.taken) >= maxSnapshots {
		s.snapshots = snapshots{}
	}
	s.takeSnapshot()
}

func (s *Sessions) eventsSinceSnapshot() uint64 {
	return s.eventsOfRun() - s.snapshots.latestPrefixOf(&s.journal).events
}

// eventGap returns the number of events after which a snapshot is worth its cost, if it is not
// certain that a replay will start there.
func (ss *snapshots) eventGap(log *journal.Journal) uint64 {
	return max(costlyEvents, ss.latestPrefixOf(log).events/growthDivisor)
}

// takeSnapshot takes a snapshot at the end of the journal.
func (s *Sessions) takeSnapshot() {
	outdated := map[string]bool{}
	for _, c := range s.clients.all {
		if c.last != nil && c.lastEntry < 0 { // the result of a BACK, which is not journaled
			outdated[c.Name] = true
		}
	}
	s.snapshots.take(s, s.journal.Len(), outdated)
}

// startsLike reports whether log starts on the same clusters as the journal of the snapshots.
func (ss *snapshots) startsLike(log *journal.Journal) bool {
	return ss.base == log.Base && ss.spread == log.Spread
}

// latestPrefixOf returns the latest snapshot of a prefix of log, or else the zero snapshot.
func (ss *snapshots) latestPrefixOf(log *journal.Journal) snapshot {
	for _, snap := range slices.Backward(ss.taken) {
		if log.ID(snap.entries-1) == snap.id {
			return snap
		}
	}
	return snapshot{}
}

// isDue reports whether a replay of log should take a snapshot after the given number of entries.
// events is the number of events since the latest snapshot.
func (ss *snapshots) isDue(entries int, log *journal.Journal, events uint64) bool {
	left, since := log.Len()-entries, entries
	if len(ss.taken) > 0 {
		since -= ss.taken[len(ss.taken)-1].entries
	}
	// Snapshots are due at distances from the end of snapshotGap times a power of gapFactor. far is
	// the next such distance.
	far := snapshotGap
	for far < left {
		far *= gapFactor
	}
	if left == far && since >= far {
		return true
	}
	// Nearer to the end, costly entries are followed by a snapshot. Each snapshot keeps memory alive,
	// so they are taken only at the end, and at distances from it that are powers of two.
	isAtPlace := left < snapshotGap && bits.OnesCount(uint(left)) <= 1
	return isAtPlace && events >= ss.eventGap(log) && len(ss.taken) < maxSnapshots
}

// take appends a snapshot of s.
func (ss *snapshots) take(s *Sessions, entries int, outdated map[string]bool) {
	for _, c := range s.clients.all {
		c.shareLast() // the last result is in a pooled call, which is reused outside the snapshot
	}
	ss.base = s.journal.Base
	ss.spread = s.journal.Spread
	id := s.journal.ID(entries - 1)
	ss.taken = append(ss.taken, snapshot{entries, id, s.eventsOfRun(), ss.capture(s), maps.Clone(outdated)})
}

// capture records the state of s on the tape, and returns the difference from the previous capture.
func (ss *snapshots) capture(s *Sessions) *rewind.Step {
	if ss.root == nil {
		ss.root = new(state)
	}
	*ss.root = s.state
	ss.root.journal = journal.Journal{}
	if ss.tape == nil {
		ss.tape = rewind.New(ss.root, s, (*host)(s))
		return nil
	}
	return ss.tape.Step()
}

// latestFor returns the index of the latest snapshot from which log can be replayed, or -1.
func (ss *snapshots) latestFor(log *journal.Journal) int {
	for i, snap := range slices.Backward(ss.taken) {
		if !ss.startsLike(log) || log.ID(snap.entries-1) != snap.id {
			continue
		}
		// A snapshot is usable only if the later entries replace every outdated last result in it.
		outdated := maps.Clone(snap.outdatedSessions)
		for k := range log.LastPerSession(snap.entries) {
			delete(outdated, log.Session(k))
		}
		if len(outdated) == 0 {
			return i
		}
	}
	return -1
}

// rebuild returns sessions that have run exactly the statements of log. It starts from a snapshot
// if there is one, and otherwise calls replayFromStart. Restoring a snapshot overwrites memory in
// place, so after a success the state of s is no longer valid. On failure nothing has changed.
func (s *Sessions) rebuild(log journal.Journal) (*Sessions, *Error) {
	if err := s.enlisted.checkReplay(); err != nil {
		return nil, err
	}
	ss, i := &s.snapshots, s.snapshots.latestFor(&log)
	if i < 0 {
		return s.replayFromStart(log)
	}
	undone := append(slices.Clone(ss.taken[i+1:]), snapshot{step: ss.capture(s)})
	ss.undo(undone)
	rebuilt := &Sessions{config: s.config.forReplay(), state: *ss.root, snapshots: *ss}
	rebuilt.snapshots.taken = slices.Clip(ss.taken[:i+1])
	rebuilt.stateReplaced()
	if err := rebuilt.replayAfter(ss.taken[i], log, s); err != nil {
		// The replay was interrupted. Return to the snapshot, and from there to the present state.
		ss.tape.Back()
		ss.undo(rebuilt.snapshots.taken[i+1:])
		for _, snap := range undone {
			ss.tape.Redo(snap.step)
		}
		s.snapshots = snapshots{} // the last capture was in the middle of a statement
		return nil, err
	}
	return rebuilt, nil
}

// undo reverts the given snapshots, newest first.
func (ss *snapshots) undo(snaps []snapshot) {
	for _, snap := range slices.Backward(snaps) {
		ss.tape.Undo(snap.step)
	}
}
