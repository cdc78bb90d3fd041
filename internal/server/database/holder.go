package database

// A wait for events holds the mutex. With a long DELAY it can run many millions of events before it
// reaches the limit of a script (rule U3 in protocol.md). Other clients wait meanwhile, so that the
// statement gets the results and the virtual time of a script. Only an interrupt ends the wait sooner.

// lockHolder tells the engine whether a long wait must free the mutex. It implements tooling.Server.
type lockHolder struct {
	// conn is the connection whose own goroutine has the mutex, or nil. The mutex guards it.
	conn *Conn
}

// IsClientInterrupted is called by the goroutine that has the mutex.
func (h *lockHolder) IsClientInterrupted() bool {
	return h.conn != nil && h.conn.client.Interrupted() != nil
}
