package client

// Handle is the part of a Txn or a Ticket to which the users of package engine point. It leads to
// the whole through an interface; engine.Cluster says why.
type Handle struct{ target any }

// Target returns the Txn or Ticket that contains h.
func Target[T Txn | Ticket](h *Handle) *T { return h.target.(*T) }

// Handle returns the transaction's handle, or nil if t is nil.
func (t *Txn) Handle() *Handle {
	if t == nil {
		return nil
	}
	return &t.handle
}

// Handle returns the ticket's handle. The cluster must be locked.
func (tk *Ticket) Handle() *Handle {
	if tk.handle.target == nil {
		tk.handle.target = tk
	}
	return &tk.handle
}
