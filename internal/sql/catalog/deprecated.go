package catalog

// ResetCounter is ResetCounterTo with the count 0.
//
// Deprecated: Use ResetCounterTo.
func (c *Catalog) ResetCounter(t *Txn, key string) { c.ResetCounterTo(t, key, 0) }
