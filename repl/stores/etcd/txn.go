package etcd

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"conclave-stores/driver"
	"conclave/engine"
)

// txn is a transaction that lives in the client until Commit. It reads at the etcd revision start,
// and buffers its writes.
type txn struct {
	db *db
	driver.Options
	start  int64
	writes map[string]write
	reads  map[span]bool // the read set, under SERIALIZABLE

	undo       []undo
	savepoints []int // the length of undo at each savepoint

}

// write is a buffered write.
type write struct {
	value *string
	since int64 // a write of the key after this revision is a conflict; 0 disables the check
}

// undo records the buffered write that a later one replaced.
type undo struct {
	key      string
	previous write
	existed  bool
}

// revision is a snapshot, identified by its etcd revision.
type revision int64

func (r revision) Sees(id uint64) bool { return id <= uint64(r) }

// Begin reads a key that never exists, to learn the current revision. Reads are linearizable, so
// the snapshot includes every acknowledged commit (learning/api_guarantees).
func (d *db) Begin(ctx context.Context, o driver.Options) (driver.Txn, error) {
	start, err := d.walk(ctx, driver.Query{}, int64(o.AsOf), func(version) bool { return false })
	if err != nil {
		return nil, err
	}
	return &txn{
		db: d, Options: o, start: start, writes: map[string]write{}, reads: map[span]bool{},
	}, nil
}

func (t *txn) Start() uint64 { return uint64(t.start) }

// Failed is always false: the server knows nothing of a transaction before it commits.
func (t *txn) Failed() bool { return false }

func (t *txn) Rollback() { t.writes, t.reads, t.undo = nil, nil, nil }

// snapshot returns the revision to read at, or 0 for the latest.
func (t *txn) snapshot() int64 {
	if t.Isolation == engine.ReadCommitted && t.AsOf == 0 {
		return 0
	}
	return t.start
}

func (t *txn) Read(ctx context.Context, q driver.Query) ([]driver.Row, driver.Snapshot, error) {
	if q.Lock == driver.Shared || q.Lock == driver.Exclusive {
		return nil, nil, noLocks()
	}
	if w, buffered := t.writes[q.From]; buffered && !q.Range && q.Lock == driver.None {
		return w.appendTo(nil, q.From), revision(t.start), nil
	}
	var rows []driver.Row
	at, err := t.db.walk(ctx, q, t.snapshot(), func(v version) bool {
		if _, buffered := t.writes[v.key]; !buffered && v.value != nil {
			rows = append(rows, driver.Row{Key: v.key, Value: *v.value, Writer: writer(v.revision)})
		}
		return q.Limit == 0 || len(rows) < q.Limit
	})
	if err != nil {
		return nil, nil, err
	}
	if !q.Range {
		rows = t.writes[q.From].appendTo(rows, q.From)
	} else {
		for key, w := range t.writes {
			if q.Covers(key) {
				rows = w.appendTo(rows, key)
			}
		}
		slices.SortFunc(rows, func(a, b driver.Row) int { return cmp.Compare(a.Key, b.Key) })
	}
	if q.Reverse {
		slices.Reverse(rows)
	}
	if q.Limit > 0 && len(rows) >= q.Limit {
		// The read set extends only to the last key returned.
		rows = rows[:q.Limit]
		q.StopAt(rows[q.Limit-1].Key)
	}
	if t.Isolation == engine.Serializable {
		t.trackRead(q)
	}
	return rows, revision(at), nil
}

// trackRead adds what a query has read to the read set.
func (t *txn) trackRead(q driver.Query) {
	if q.Keys == nil {
		t.reads[t.db.span(q)] = true
	}
	for _, key := range q.Keys {
		if _, buffered := t.writes[key]; !buffered {
			t.reads[t.db.span(driver.Query{From: key})] = true
		}
	}
}

func (w write) appendTo(rows []driver.Row, key string) []driver.Row {
	if w.value == nil {
		return rows
	}
	return append(rows, driver.Row{Key: key, Value: *w.value})
}

func writer(revision int64) string { return strconv.FormatInt(revision, 10) }

func (t *txn) Write(_ context.Context, w driver.Write) (bool, error) {
	previous, existed := t.writes[w.Key]
	if len(t.savepoints) > 0 {
		t.undo = append(t.undo, undo{w.Key, previous, existed})
	}
	since := cmp.Or(previous.since, t.snapshot())
	// Under READ COMMITTED only a write that depends on a read is checked, from that read's
	// revision.
	if read, depends := w.After.(revision); depends && since == 0 {
		since = int64(read)
	}
	t.writes[w.Key] = write{w.Value, since}
	return true, nil
}

func (t *txn) Savepoint(_ context.Context, kind engine.OpKind, depth int) error {
	switch kind {
	case engine.OpSavepoint:
		t.savepoints = append(t.savepoints, len(t.undo))
	case engine.OpRelease:
		t.savepoints = t.savepoints[:depth]
	case engine.OpRollbackTo:
		for _, u := range slices.Backward(t.undo[t.savepoints[depth]:]) {
			delete(t.writes, u.key)
			if u.existed {
				t.writes[u.key] = u.previous
			}
		}
		t.undo, t.savepoints = t.undo[:t.savepoints[depth]], t.savepoints[:depth+1]
	}
	return nil
}
