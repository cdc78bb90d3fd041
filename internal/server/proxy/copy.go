package proxy

import (
	"errors"
	"os"
	"time"
)

// relayCopy forwards the data of a COPY FROM STDIN, until that ends or fails.
func (c *conn) relayCopy() {
	c.mu.Lock()
	c.awaitsCopyData = true
	for c.err == nil && c.isCopying {
		c.mu.Unlock()
		m, err := c.fromClient.Next()
		c.mu.Lock()
		if !c.isCopying { // the COPY failed during the read, so m is not a part of it
			if err == nil {
				c.fromClient.Unread()
			} else if !errors.Is(err, os.ErrDeadlineExceeded) {
				c.err = err
			}
			break
		}
		if err != nil {
			c.err = err
			break
		}
		switch m.Type() {
		case 'd', 'H': // CopyData, Flush
		case 'S': // Sync
			c.hasSyncInCopy = true
		default: // CopyDone, CopyFail, or a message that makes the COPY fail
			c.isCopying = false
		}
		c.mu.Unlock()
		c.toUpstream.Send(m)
		c.mu.Lock()
	}
	if wasInterrupted := !c.awaitsCopyData; wasInterrupted && !c.isClosed {
		c.server.setDeadline(time.Time{}, c.client)
	}
	c.awaitsCopyData = false
	c.mu.Unlock()
}

// interruptCopy wakes relayCopy after an error, since the client may wait for the ReadyForQuery
// that only that goroutine can send. c.mu must be held.
func (c *conn) interruptCopy() {
	if c.awaitsCopyData {
		c.awaitsCopyData = false
		_ = c.client.SetReadDeadline(time.Unix(1, 0)) // fails only on a closed socket
	}
}

// isExtraReady reports whether a ReadyForQuery belongs to settleSyncs. c.mu must be held.
func (c *conn) isExtraReady() bool {
	return c.hasSyncInCopy && (c.queue.isEmpty() || c.queue.first().kind == 'C')
}

// settleSyncs finds out which Syncs of a failed COPY need an answer. The queue must be empty.
//
// PostgreSQL ignores a Sync while it reads the data of a COPY, and answers those that it had not
// read when the COPY failed. Only their answers tell which is which. So the proxy sends one more
// Sync and then a Close, and counts each ReadyForQuery before the answer to that. The client's Syncs
// are then handled again, as if they had come after the error.
func (c *conn) settleSyncs() {
	c.mu.Lock()
	before := c.session
	if !c.hasSyncInCopy || !c.hasError {
		c.hasSyncInCopy = false
		c.mu.Unlock()
		return
	}
	c.isSkipping = false
	c.mu.Unlock()
	c.toUpstream.Send(syncMessage)
	c.send(closePortal, request{conceals: allAnswers})
	c.wait()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.unreadSyncs = max(c.extraReady-1, 0) // one ReadyForQuery answers the proxy's own Sync
	c.extraReady, c.hasSyncInCopy = 0, false
	// The upstream has stopped skipping, so the proxy must do that in its place.
	c.isDiscarding = c.isDiscarding || before.isSkipping
	c.hasError = true
	c.isSynced, c.status = before.isSynced, before.status
}
