package catalog

import (
	"reflect"
	"testing"
)

// The model checker merges states that State does not tell apart. So each field must change it, or be
// listed here with the reason why it need not.
func TestStateCoversEveryField(t *testing.T) {
	var c *Catalog
	var txn *Txn
	set := map[string]bool{"k": true}
	changes := map[string]func(){
		"Random":                func() { c.Random++ },
		"hasObjects":            func() { c.hasObjects = true },
		"rowIDs":                func() { c.RowIDs("k") },
		"tables":                func() { c.entry("u") },
		"pending":               func() { c.pending = []*Txn{{accesses: []access{{name: "t", kind: rowWrite}}}} },
		"exclusive":             func() { c.WantsExclusive(txn, "t", false) },
		"replaced":              func() { c.replaced = []replacement{{keys: []string{"k"}}} },
		"renamedTo":             func() { c.NoteRename("t", "u") },
		"stale":                 func() { c.entry("t").stale = false },
		"changes":               func() { c.entry("t").noteCommit(committedChange{at: 1}) },
		"schemaChangedAt":       func() { c.entry("t").schemaChangedAt++ },
		"lockedCounters":        func() { txn.lockedCounters = set },
		"locks":                 func() { txn.locks = []tableLock{{name: "t"}} },
		"tablesRead":            func() { txn.tablesRead = []string{"t"} },
		"drawn":                 func() { txn.drawn = map[string]bool{"t": true} },
		"changedRows":           func() { txn.changedRows = set },
		"lockedParents":         func() { txn.lockedParents = set },
		"removed":               func() { txn.removed = set },
		"accesses":              func() { txn.accesses = []access{{kind: savepointMark}} },
		"deferrals":             func() { txn.deferrals.modes = []constraintMode{{defers: true}} },
		"counters":              func() { txn.counters = []Counter{{Key: "k"}} },
		"hasRolledBackCounters": func() { txn.hasRolledBackCounters = true },
		"hasForgottenLocks":     func() { txn.hasForgottenLocks = true },

		// These are the same throughout a search, or are options of the engine's transaction.
		"Store": nil, "Shared": nil, "Lockless": nil, "Options": nil, "Own": nil,
		// These count only in comparisons. States have no time.
		"clock": nil, "beganAt": nil, "replacements": nil, "ID": nil, "Start": nil,
		// The cluster's state has the descriptor, and the client's results have the outcome.
		"table": nil, "outcomeUnknown": nil, "hasNotedEffects": nil,
		// These follow from the statements that have run, and from their reads and commits in the history.
		"watchers": nil, "drafts": nil, "keyWrites": nil, "HasFormat4Table": nil,
		// These only save work.
		"parsed": nil, "plainKeys": nil, "mayHaveInvalidRows": nil, "hasKeyWriters": nil,
		// The model checker needs the timestamp oracle, with which these are not used.
		"timestamps": nil, "CommitTS": nil, "snapshotTS": nil,
		// These only give access to the cluster's state.
		"childChecker": nil, "KeyChecker": nil,
	}
	for _, v := range []any{Catalog{}, cacheEntry{}, Txn{}} {
		for _, field := range reflect.VisibleFields(reflect.TypeOf(v)) {
			c, txn = new(Catalog), new(Txn)
			c.entry("t")
			c.entry("current").stale = false
			before := c.State(txn)
			if change, isListed := changes[field.Name]; !isListed {
				t.Errorf("%T has the new field %s: add it to State, and to this test", v, field.Name)
			} else if change != nil {
				if change(); c.State(txn) == before {
					t.Errorf("State omits %s", field.Name)
				}
			}
		}
	}
}
