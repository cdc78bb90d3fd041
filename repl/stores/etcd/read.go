package etcd

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/status"

	"conclave-stores/driver"
	"conclave-stores/internal/progress"
	"conclave/engine"
)

// tombstone is the value of a deleted key. A user value that starts with a zero byte is escaped
// with a second one; all others are stored unchanged.
const tombstone = "\x00deleted"

func encode(value *string) string {
	switch {
	case value == nil:
		return tombstone
	case strings.HasPrefix(*value, "\x00"):
		return "\x00" + *value
	}
	return *value
}

func decode(stored []byte) *string {
	if string(stored) == tombstone {
		return nil
	}
	return new(strings.TrimPrefix(string(stored), "\x00"))
}

// version is a user key as written at one revision. A nil value is a tombstone.
type version struct {
	key      string
	value    *string
	revision int64
}

// span is the etcd keys in [from, to).
type span struct{ from, to string }

func (d *db) key(key string) string { return d.prefix + "kv/" + key }

func (d *db) span(q driver.Query) span {
	switch {
	case !q.Range:
		return span{d.key(q.From), d.key(q.From) + "\x00"}
	case q.To == "":
		return span{d.key(q.From), clientv3.GetPrefixRangeEnd(d.key(""))}
	}
	return span{d.key(q.From), d.key(q.To)}
}

// The number of keys that one request reads grows from firstPageSize to maxPageSize, as long as a
// page stays near pageBytes: the timeout applies to each page. A page of the largest values fits in
// a gRPC message.
const firstPageSize, maxPageSize, pageBytes = 250, 1000, 4 << 20

// walk calls visit for each version until it returns false. They come in key order, but descending
// for a reverse query with a limit. It reads at revision at, or the latest if at is 0, and returns
// the revision used.
func (d *db) walk(ctx context.Context, q driver.Query, at int64,
	visit func(version) bool) (int64, error) {
	if q.Keys != nil {
		return d.walkKeys(ctx, q.Keys, at, visit)
	}
	s, page, order := d.span(q), int64(firstPageSize), clientv3.SortNone
	if q.Limit > 0 {
		page = min(page, int64(q.Limit))
	}
	// etcd reads the whole span to sort it, once for each page. Without a limit that gains nothing.
	if q.Reverse && q.Limit > 0 {
		order = clientv3.SortDescend
	}
	for s.from < s.to {
		resp, err := d.doWithRetry(ctx, clientv3.OpGet(s.from, clientv3.WithRange(s.to),
			clientv3.WithRev(at), clientv3.WithLimit(page), clientv3.WithSort(clientv3.SortByKey, order)))
		if err != nil {
			return 0, d.readError(err, at)
		}
		at = cmp.Or(at, resp.Get().Header.Revision)
		size := int64(1)
		for _, kv := range resp.Get().Kvs {
			size += int64(len(kv.Key) + len(kv.Value))
			if !visit(d.versionOf(kv)) {
				return at, nil
			}
			if order == clientv3.SortDescend {
				s.to = string(kv.Key)
			} else {
				s.from = string(kv.Key) + "\x00"
			}
		}
		if !resp.Get().More {
			break
		}
		page = min(4*page, maxPageSize, 1+page*pageBytes/size)
	}
	return at, nil
}

// maxTxnOps is the default of etcd's --max-txn-ops.
const maxTxnOps = 128

// walkKeys is walk for single keys, of which each request reads many.
func (d *db) walkKeys(ctx context.Context, keys []string, at int64,
	visit func(version) bool) (int64, error) {
	for page := maxTxnOps; len(keys) > 0; {
		gets := make([]clientv3.Op, min(page, len(keys)))
		for i := range gets {
			gets[i] = clientv3.OpGet(d.key(keys[i]), clientv3.WithRev(at))
		}
		resp, err := d.doWithRetry(ctx, clientv3.OpTxn(nil, gets, nil))
		if errors.Is(err, rpctypes.ErrTooManyOps) && len(gets) > 1 { // the server has a lower limit
			page = len(gets) / 2
			continue
		}
		if err != nil {
			return 0, d.readError(err, at)
		}
		at, keys = cmp.Or(at, resp.Txn().Header.Revision), keys[len(gets):]
		for _, r := range resp.Txn().Responses {
			if kvs := r.GetResponseRange().GetKvs(); len(kvs) > 0 && !visit(d.versionOf(kvs[0])) {
				return at, nil
			}
		}
	}
	return at, nil
}

func (d *db) versionOf(kv *mvccpb.KeyValue) version {
	return version{string(kv.Key[len(d.key("")):]), decode(kv.Value), kv.ModRevision}
}

// readError converts the error of a read at a revision (see learning/api_guarantees in etcd's
// documentation).
func (d *db) readError(err error, at int64) error {
	switch {
	case errors.Is(err, rpctypes.ErrCompacted):
		return driver.Errorf(engine.ErrLimit,
			"etcd has compacted revision %d, which this transaction reads at. Begin a new one.", at)
	case errors.Is(err, rpctypes.ErrFutureRev):
		return driver.Errorf(engine.ErrLimit, "etcd has not reached revision %d yet.", at)
	}
	return d.translate(err)
}

const retryDelay = 25 * time.Millisecond

// doWithRetry sends an idempotent request until it gets a reply or times out. Each attempt has its
// own timeout, because the client library would wait for a hung member; the next attempt goes to
// a member that replies.
func (d *db) doWithRetry(ctx context.Context, op clientv3.Op) (clientv3.OpResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, d.timeout)
	defer cancel()
	for timeout := time.Second; ; {
		attempt, cancel := context.WithTimeout(ctx, timeout)
		resp, err := d.send(attempt, op)
		if attempt.Err() != nil {
			timeout *= 2
		}
		cancel()
		if err == nil {
			progress.Report(ctx)
		}
		if err == nil || ctx.Err() != nil || isRejected(err) {
			return resp, err
		}
		time.Sleep(retryDelay)
	}
}

// isRejected reports whether the server definitely rejected a request (error.go of rpctypes). After
// any other error the request may have been applied (learning/api_guarantees).
func isRejected(err error) bool {
	code := status.Code(err)
	if server, ok := errors.AsType[rpctypes.EtcdError](err); ok {
		code = server.Code()
	}
	switch code {
	case codes.InvalidArgument, codes.OutOfRange, codes.ResourceExhausted, codes.PermissionDenied,
		codes.Unauthenticated:
		return true
	}
	return false
}

// translate converts the error of a request that had no effect to an engine error.
func (d *db) translate(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, rpctypes.ErrAuthFailed), errors.Is(err, rpctypes.ErrUserEmpty):
		return driver.Errorf(engine.ErrUnavailable, "etcd requires a valid user and password. "+
			"Give them in the URL, or in ETCDCTL_USER and ETCDCTL_PASSWORD.")
	case errors.Is(err, rpctypes.ErrNoSpace): // see dev-guide/limit in etcd's documentation
		return driver.Errorf(engine.ErrLimit, "etcd is full (--quota-backend-bytes, by default "+
			"2 GiB). Compact and defragment it, and disarm its alarm.")
	case isRejected(err):
		return driver.Errorf(engine.ErrUnavailable, "etcd says: %s.",
			strings.TrimPrefix(rpctypes.ErrorDesc(err), "etcdserver: "))
	}
	hosts := d.hosts
	advice := "The login needs a running member that has a quorum."
	if d.client != nil { // it is nil during the login
		advice = "There is no connection. Start etcd there, or name a running member in the URL."
		hosts = strings.NewReplacer("http://", "", "https://", "").Replace(strings.Join(d.knownEndpoints(), ","))
		if d.client.ActiveConnection().GetState() == connectivity.Ready {
			advice = "A member is connected, but it hangs or has no quorum."
		}
	}
	return driver.Errorf(engine.ErrUnavailable, "etcd at %s did not reply within %v. %s", hosts, d.timeout, advice)
}
