package background

import (
	"fmt"
	"strings"

	"conclave/engine"
	"conclave/repl/internal/service"
	"conclave/repl/lang"
	"conclave/repl/lang/warning"
)

// checkCollected returns the warning, if any, that garbage collection has deleted a part of the
// backlog b of a service.
//
// That gc has passed the offset proves nothing, because it may have collected other keys. The history
// shows exactly which changes are lost. Without a complete history, as after a restart, only the
// remaining changes are evidence: one that gc has passed may have overwritten others. A key that was
// deleted leaves no evidence, so that possibility gets only a note.
func (r *Runner) checkCollected(c *consumer, b warning.Backlog) warning.Warning {
	if b.CollectedUpTo <= lastComplete(c.Position) {
		return warning.Warning{}
	}
	history := r.cluster.History()
	isComplete := history != nil && !history.Partial
	var numLost int
	if history != nil {
		numLost = r.countCollected(c, history)
	}
	switch {
	case numLost > 0:
		return warning.CollectedChanges(b, numLost, isComplete)
	case b.MayHaveLostWrites && !isComplete:
		return warning.CollectedBacklog(b)
	case b.MayHaveLostWrites && strings.Contains(lang.Canonical(c.When), "{old}"):
		return warning.CollectedOldValues(b)
	case isComplete, b.CollectedUpTo <= b.Offset:
	case r.retention.isOn:
		r.notes = append(r.notes, "automatic gc keeps every unprocessed change; a deletion can be "+
			"missing only if an earlier run had SET gc on, or was of an older release")
	default:
		r.notes = append(r.notes, fmt.Sprintf("no change is known to be lost, but a key that was "+
			"deleted between @%d and @%d may have been collected", b.Offset, b.CollectedUpTo))
	}
	return warning.Warning{}
}

// countCollected returns the number of changes in the backlog of a service that are in the history,
// but no longer in the change feed.
func (r *Runner) countCollected(c *consumer, history *engine.History) (n int) {
	after := lastComplete(c.Position)
	page, _ := r.cluster.Changes(c.Prefix, after) // backlogAfter has just read the feed
	seen := map[service.Position]bool{}
	for _, change := range page.List {
		seen[service.Position{TS: change.TS, Key: change.Key}] = true
	}
	var missing changeList
	for _, write := range history.Installs {
		at := service.Position{TS: write.TS, Key: write.Key}
		isPassed := after < at.TS && at.TS <= min(page.Cut, page.UpTo)
		if isPassed && strings.HasPrefix(at.Key, c.Prefix) && !seen[at] {
			seen[at] = true // several nodes may have installed it
			missing = append(missing, engine.Change{TS: at.TS, Key: at.Key})
		}
	}
	// A service decides which of these changes it would have reacted to.
	reader := service.New(c.When, &missing, after)
	reader.Position = c.Position
	for reader.Next() != nil {
		n++
		reader.Feed.Take()
	}
	return n
}

// changeList is a service.Source that delivers its changes once.
type changeList []engine.Change

func (l *changeList) Changes(string, uint64) (engine.Changes, error) {
	page := engine.Changes{List: *l}
	*l = nil
	return page, nil
}

func (*changeList) KeepSnapshot(ts, before uint64) {}
