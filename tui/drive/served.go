package drive

// Refresh must be called before Scene if something other than the driver runs statements on its
// sessions, as the connections of a server do. What they have changed is marked like an action.
func (d *Driver) Refresh() {
	c, cache := d.sess.Cluster(), &d.cache
	seen := uint64(0)
	if n := len(cache.trace); n > 0 {
		seen = cache.trace[n-1].Seq
	}
	if seen > 0 && seen == c.TraceTotal() {
		return // nothing has happened, so the marks of the last action stay
	}
	cache.beforeAction(c)
	cache.actionSeq = seen
	d.movingBefore = cache.moving
	d.transcript = transcript{from: seen + 1, tables: d.tables} // a table stays until it is closed
	clear(cache.downCards)
}
