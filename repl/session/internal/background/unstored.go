package background

import "conclave/repl/internal/service"

// A service without RESUME stores its first offset with its first reaction, so that WHEN uses no transaction. If the
// service ends before then, the Runner keeps that offset in memory, and the next WHEN of that name continues from it.
// A later write or delete of the offset's key replaces it. In a data folder, WHEN stores the offset at once.

// unstoredOffset is the offset of a service that has ended before its first reaction.
type unstoredOffset struct {
	ts uint64 // the latest timestamp at its WHEN
	// isFromNow means that it also replaces an offset that was stored before the WHEN.
	isFromNow bool
}

// keepUnstoredOffset must be called when a service that has started ends.
func (r *Runner) keepUnstoredOffset(c *consumer) {
	if c.Position.Key != "" { // a reaction has stored it
		delete(r.unstored, c.Name)
		return
	}
	_, hasEarlier := r.unstoredOffset(c.Name)
	if c.Position.TS == c.declaredTS && (c.FromNow || !hasEarlier) {
		r.unstored[c.Name] = unstoredOffset{ts: c.declaredTS, isFromNow: c.FromNow}
	}
}

// unstoredOffset returns the offset in memory of the named service, unless its key has replaced that.
func (r *Runner) unstoredOffset(name string) (_ service.Position, found bool) {
	kept, found := r.unstored[name]
	if !found {
		return service.Position{}, false
	}
	stored, _ := r.cluster.NewestVersion(offsetKey(name))
	isReplaced := stored.CommitTS > kept.ts || (stored.Value != "" && !kept.isFromNow)
	return service.Position{TS: kept.ts}, !isReplaced
}

// forgetReplacedOffsets runs before each statement, because garbage collection may later drop the version that
// shows a delete.
func (r *Runner) forgetReplacedOffsets() {
	for name := range r.unstored {
		if _, found := r.unstoredOffset(name); !found {
			delete(r.unstored, name)
		}
	}
}
