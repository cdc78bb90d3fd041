package database

import "sync/atomic"

// A wait for events holds the mutex. With a long DELAY it can run many millions of events before it
// reaches the limit of a script (rule U3 in protocol.md). A client that is alone may wait that long,
// and gets the results of a script. The wait ends sooner if it holds up others, or is cancelled.

// contention tells the engine whether a long wait must free the mutex. It implements hooktype.Server.
type contention struct {
	// numWaiting counts the goroutines that wait for the mutex, except that of the clock's tick.
	numWaiting atomic.Int32
	// holder is the connection whose own goroutine has the mutex, or nil. The mutex guards it.
	holder *Conn
}

// IsContended is called by the goroutine that has the mutex.
func (ct *contention) IsContended() bool {
	return ct.numWaiting.Load() > 0 || (ct.holder != nil && ct.holder.client.Interrupted() != nil)
}
