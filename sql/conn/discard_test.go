package conn

import (
	"testing"

	"conclave/sql/parse"
)

// lockedBackend is a Backend that knows only whether its connection has advisory locks.
type lockedBackend struct {
	Backend
	holdsLocks bool
}

func (b lockedBackend) HoldsAdvisoryLocks() bool { return b.holdsLocks }

// Other connections change Conn.Advisory under the backend's mutex, so to read it here is a data race.
func TestDiscardAllAsksBackendForLocks(t *testing.T) {
	tree, _ := parse.Postgres("DISCARD ALL")
	for _, holdsLocks := range []bool{false, true} {
		c := &Conn{backend: lockedBackend{holdsLocks: holdsLocks}}
		if _, call, err := c.Start(NewStatement("", tree), nil); err != nil || (call != nil) != holdsLocks {
			t.Errorf("with locks = %t, DISCARD ALL gives the call %v and the error %v", holdsLocks, call, err)
		}
	}
}
