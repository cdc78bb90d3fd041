package etcd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"conclave-stores/driver"
	"conclave/engine"
	"conclave/util/text/phrase"
)

// The values of a marker, the key that records a transaction's outcome. A sweep deletes old markers
// and tombstones; see the package comment.
const committed, aborted = "committed", "aborted"

// revisionKey returns a key under part that sorts by revision.
func (d *db) revisionKey(part string, revision int64) string {
	return fmt.Sprintf("%s%s/%019d", d.prefix, part, revision)
}

func (t *txn) marker() string { return t.db.revisionKey("txn", t.start) + "-" + t.Name }

// request builds a Txn. If a comparison fails, the read at the same index returns the key that
// caused it.
type request struct {
	compares      []clientv3.Cmp
	writes, reads []clientv3.Op
	bytes         int
}

// requireUnchanged adds the condition that no key in s was written after revision since. With since
// 0, no key may exist.
func (r *request) requireUnchanged(s span, since int64) {
	r.compares = append(r.compares,
		clientv3.Compare(clientv3.ModRevision(s.from), "<", since+1).WithRange(s.to))
	r.reads = append(r.reads, clientv3.OpGet(s.from, clientv3.WithRange(s.to),
		clientv3.WithMinModRev(since+1), clientv3.WithLimit(1)))
}

func (r *request) put(key, value string) {
	r.writes, r.bytes = append(r.writes, clientv3.OpPut(key, value)), r.bytes+len(key)+len(value)
}

func (r *request) op() clientv3.Op { return clientv3.OpTxn(r.compares, r.writes, r.reads) }

// The indexes of the first two comparisons of markerRequest.
const (
	markerFound = iota
	sweepFound
)

// markerRequest returns a request that creates the marker, provided that none exists and no sweep
// can have deleted one.
func (t *txn) markerRequest(outcome string) *request {
	r := new(request)
	r.requireUnchanged(span{t.marker(), t.marker() + "\x00"}, 0)
	// "swept0" is the end of the prefix "swept/", because 0 follows / in ASCII.
	r.requireUnchanged(span{t.db.revisionKey("swept", t.start+1), t.db.prefix + "swept0"}, 0)
	r.put(t.marker(), outcome)
	return r
}

// firstFailure returns the index of the first failed comparison, and the key that caused it.
func firstFailure(resp *clientv3.TxnResponse) (int, *mvccpb.KeyValue) {
	for i, r := range resp.Responses {
		if kvs := r.GetResponseRange().GetKvs(); len(kvs) > 0 {
			return i, kvs[0]
		}
	}
	return -1, new(mvccpb.KeyValue)
}

// commitRequest returns the Txn that commits. It omits the comparison of a span that an earlier one
// covers.
func (t *txn) commitRequest() *request {
	r := t.markerRequest(committed)
	for _, key := range slices.Sorted(maps.Keys(t.writes)) {
		w, s := t.writes[key], t.db.span(driver.Query{From: key})
		r.put(s.from, encode(w.value))
		// A write that is checked from the snapshot needs the same comparison as a read. It
		// therefore joins the read set, whose overlaps are removed below.
		if w.since == t.start {
			t.reads[s] = true
		} else if w.since != 0 {
			r.requireUnchanged(s, w.since)
		}
	}
	coveredUpTo := ""
	for _, s := range slices.SortedFunc(maps.Keys(t.reads), func(a, b span) int {
		return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(b.to, a.to))
	}) {
		if s.to > coveredUpTo {
			r.requireUnchanged(s, t.start)
			coveredUpTo = s.to
		}
	}
	return r
}

func commitAt(revision int64) driver.Commit {
	n := uint64(revision)
	return driver.Commit{Writer: writer(revision), ID: n, Order: n, TS: n}
}

// Commit sends its Txn once: the client library retries a Txn only if it had no connection
// (retry.go of clientv3).
func (t *txn) Commit(ctx context.Context) (none driver.Commit, err error) {
	defer t.Rollback()
	if len(t.writes) == 0 {
		return none, nil
	}
	ctx, cancel := context.WithTimeout(ctx, t.db.timeout)
	defer cancel()
	r := t.commitRequest()
	resp, err := t.db.send(ctx, r.op())
	if err != nil {
		return t.commitError(ctx, r, err)
	}
	if resp.Txn().Succeeded {
		t.db.sweepIfDue()
		return commitAt(resp.Txn().Header.Revision), nil
	}
	i, kv := firstFailure(resp.Txn())
	switch {
	case i == markerFound && string(kv.Value) == committed: // a proxy sent the request twice
		return commitAt(kv.ModRevision), nil
	case i == sweepFound:
		return none, driver.Errorf(engine.ErrLimit, "revision %d is too old to check for conflicts: "+
			"tombstones are kept for %v. Nothing was written: BEGIN again.", t.start, t.db.keep)
	}
	key := strings.TrimPrefix(string(kv.Key), t.db.key(""))
	return none, &engine.Error{Kind: engine.ErrConflict, Key: key, Message: fmt.Sprintf(
		"%s was changed at revision %d, after this transaction's snapshot.", key, kv.ModRevision)}
}

// commitError interprets an error of the commit Txn. The limits are server flags (dev-guide/limit).
func (t *txn) commitError(ctx context.Context, r *request,
	err error) (none driver.Commit, _ error) {
	const advice = " Nothing was written: use smaller transactions."
	switch {
	case errors.Is(err, rpctypes.ErrTooManyOps):
		return none, driver.Errorf(engine.ErrLimit, "this commit needs %d operations, more than etcd "+
			"allows in a Txn (--max-txn-ops, by default "+
			"128)."+advice, max(len(r.compares), len(r.writes)))
	case errors.Is(err, rpctypes.ErrRequestTooLarge), status.Code(err) == codes.ResourceExhausted:
		return none, driver.Errorf(engine.ErrLimit, "this commit writes %s bytes, too much for one "+
			"request to etcd (--max-request-bytes, by default 1.5 MiB)."+advice, phrase.Number(r.bytes))
	case errors.Is(err, rpctypes.ErrNoSpace):
		// The Txn that exceeds the quota is applied, but still returns this error (quotaApplierV3
		// in the server's source).
		marker, readErr := t.db.doWithRetry(ctx, clientv3.OpGet(t.marker()))
		if readErr == nil && marker.Get().Count > 0 {
			return commitAt(marker.Get().Kvs[0].ModRevision), nil
		} else if readErr == nil {
			return none, t.db.translate(err)
		}
	case isRejected(err):
		return none, t.db.translate(err)
	}
	return none, driver.Errorf(engine.ErrOutcomeUnknown, "etcd did not reply to the COMMIT.")
}

// Outcome resolves an unknown outcome. It tries to create the marker as aborted, which also keeps a
// COMMIT that is still in flight from succeeding.
func (t *txn) Outcome(ctx context.Context) (none driver.Commit, _ bool, _ error) {
	resp, err := t.db.doWithRetry(ctx, t.markerRequest(aborted).op())
	if err != nil || resp.Txn().Succeeded {
		return none, false, t.db.translate(err)
	}
	if i, kv := firstFailure(resp.Txn()); i == markerFound {
		return commitAt(kv.ModRevision), string(kv.Value) == committed, nil
	}
	return none, false, driver.Errorf(engine.ErrLimit, "transaction records are kept for only %v.",
		t.db.keep)
}
