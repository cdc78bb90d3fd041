package advisory

import (
	"runtime"
	"testing"

	"conclave/engine"
)

// Verify precedes each statement, while the server's other connections wait.
func TestVerifyIsLinearInLocks(t *testing.T) {
	allocated := func(n int64) uint64 {
		cluster, err := engine.New(engine.Options{})
		if err != nil {
			t.Fatal(err)
		}
		var locks Locks
		for id := range n {
			key := Key("", id)
			holder, err := locks.Holder(key, cluster, "n1")
			if err != nil || holder.Lock(key) != nil {
				t.Fatalf("cannot lock %s: %v", key, err)
			}
			locks.Granted(&Request{Key: key, Mode: engine.Exclusive, Session: true})
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		if err := locks.Verify(cluster); err != nil {
			t.Fatal(err)
		}
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}
	if few, many := allocated(50), allocated(500); many > 30*few {
		t.Errorf("Verify allocates %d bytes for 50 locks, and %d for 500", few, many)
	}
}
