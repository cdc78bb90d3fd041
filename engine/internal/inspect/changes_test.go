package inspect_test

import (
	"errors"
	"reflect"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/enginetest"
)

func TestChanges(t *testing.T) {
	c := enginetest.Cluster(t, engine.Options{KeepVersions: true})
	first := enginetest.Store(t, c, "zoe", "1", "bob", "1").CommitTS
	second := enginetest.Store(t, c, "ann", "2").CommitTS
	undecided := enginetest.Begin(t, c, engine.TxnOptions{})
	enginetest.Must(t, errors.Join(undecided.Put("kim", "3"), undecided.Prepare("p")))
	enginetest.Store(t, c, "bob", "4")

	for _, test := range []struct {
		rule   string
		prefix string
		after  uint64
		limit  int
		want   string
	}{
		{"the order is by timestamp, then by key", "", 0, 9, "bob=1 zoe=1 ann=2"},
		{"a commit just above the position is listed", "", first - 1, 9, "bob=1 zoe=1 ann=2"},
		{"a commit at the position is not listed", "", first, 9, "ann=2"},
		{"the limit applies to all ranges together", "", 0, 2, "bob=1 zoe=1"},
		{"R2: an intent holds back later commits", "", second, 9, ""},
		{"R2: an intent outside the prefix holds back nothing", "b", 0, 9, "bob=1 bob=4"},
	} {
		changes, err := c.FirstChanges(test.prefix, test.after, test.limit)
		var pairs []string
		for _, change := range changes.List {
			pairs = append(pairs, change.Key+"="+*change.New)
		}
		if got := strings.Join(pairs, " "); got != test.want || err != nil {
			t.Errorf("%s: got %q and %v, want %q", test.rule, got, err, test.want)
		}
	}

	enginetest.Must(t, c.Kill("n3"))
	for prefix, want := range map[string]error{"": engine.ErrUnavailable, "b": nil} {
		if _, err := c.Changes(prefix, 0); !errors.Is(err, want) {
			t.Errorf("a feed needs exactly the nodes of its prefix %q: got %v, want %v", prefix, err, want)
		}
	}
}

// A Percolator lock whose primary has committed is a change like its later version (rule E3).
func TestChangesOfAbandonedLocks(t *testing.T) {
	c := enginetest.Cluster(t, engine.Options{KeepVersions: true, Settings: engine.Settings{Protocol: engine.Percolator}})
	enginetest.Store(t, c, "zoe", "0")
	enginetest.Must(t, c.Update(t.Context(), func(txn *engine.Txn) error { return txn.Delete("zoe") }))
	pauseCommit(t, c, "client.told", false)
	enginetest.Must(t, c.Kill("n2"))
	c.Run(0)
	enginetest.Store(t, c, "ann", "1")
	before, _ := c.Changes("z", 0)
	rest, _ := c.Changes("z", before.List[2].TS)
	numLocks := len(c.PercolatorLocks())
	enginetest.Read(t, c, "zoe")
	after, _ := c.Changes("z", 0)
	if numLocks != 1 || len(rest.List) > 0 || !reflect.DeepEqual(before.List, after.List) {
		t.Errorf("with %d locks the feed is %+v and then %+v, want %+v", numLocks, before, rest, after)
	}
}
