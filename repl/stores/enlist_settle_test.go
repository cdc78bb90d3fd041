package main

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"

	"conclave-stores/driver"
	"conclave-stores/internal/rpc"
	"conclave-stores/internal/twopc"
	"conclave/repl/lang"
)

// hookedDB calls afterGet once, after the first read of a single key.
type hookedDB struct {
	driver.DB
	afterGet func()
}

type hookedTxn struct {
	driver.Txn
	db *hookedDB
}

func (db *hookedDB) Begin(ctx context.Context, o driver.Options) (driver.Txn, error) {
	txn, err := db.DB.Begin(ctx, o)
	return hookedTxn{txn, db}, err
}

// Waits reports none: the driver accepts only its own transactions, and these never wait.
func (db *hookedDB) Waits(context.Context, []driver.Txn) (map[string]driver.Wait, error) {
	return nil, nil
}

func (t hookedTxn) Read(ctx context.Context, q driver.Query) ([]driver.Row, driver.Snapshot, error) {
	rows, at, err := t.Txn.Read(ctx, q)
	if !q.Range {
		t.db.afterGet()
	}
	return rows, at, err
}

// callLog is a participant that records its calls.
type callLog struct {
	mu    sync.Mutex
	calls []string
}

func (l *callLog) Call(_ context.Context, r rpc.Request) (rpc.Reply, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.calls = append(l.calls, fmt.Sprint(r.Method, " ", r.TxID))
	return rpc.Reply{Success: true}, nil
}

// logKey returns a key of the coordinator's log, in quotes. Its form is a stored format.
func logKey(db testDB, name string) string {
	if db.scheme == "etcd://" {
		return lang.Quote("\xff\xff2pc/" + name)
	}
	return lang.Quote("\U0010FFFF2pc/" + name)
}

// recoverWithStock runs a coordinator that knows only the participant stock. It returns the calls
// and the notes at its end.
func recoverWithStock(db driver.DB) (calls, notes string) {
	stock := new(callLog)
	c := twopc.New(twopc.Config{
		Participants: map[string]twopc.Participant{"stock": stock}, Timeout: pollTimeout, DB: db,
	})
	notes = strings.Join(c.Close(nil), "\n")
	return strings.Join(stock.calls, ", "), notes
}

// Recovery has seen a transaction preparing when its own coordinator commits it, collects the
// acknowledgements and deletes its keys. The missing decision must not be taken for preparing.
func TestEnlistRecoveryRacesWithDeletion(t *testing.T) {
	forEachStore(t, func(t *testing.T, db testDB) {
		record, decision := logKey(db, "a/participants"), logKey(db, "a/decision")
		owner := connect(t, db.url())
		owner.run("PUT " + record + " stock")
		calls, notes := recoverWithStock(&hookedDB{open(t, db.url()), sync.OnceFunc(func() {
			owner.try("PUT %s committed", decision)
			owner.try("DELETE %s", record)
			owner.try("DELETE %s", decision)
		})})
		if calls+notes != "" {
			t.Errorf("the calls are %q, and the notes %q", calls, notes)
		}
		owner.run("SCAN => EMPTY")
	})
}

func TestEnlistRecoveryKeepsUnknownNames(t *testing.T) {
	forEachStore(t, func(t *testing.T, db testDB) {
		client := connect(t, db.url())
		client.run(fmt.Sprintf(`PUT %s "stock pay"; PUT %s pay`,
			logKey(db, "shared/participants"), logKey(db, "foreign/participants")))
		calls, notes := recoverWithStock(open(t, db.url()))
		if calls != "Rollback shared" {
			t.Errorf("the calls are %q", calls)
		}
		assertContains(t, notes, "pay has not acknowledged Rollback of shared", "the outcome of foreign")
		client.run(fmt.Sprintf(`GET %s => "aborted"; GET %s => NIL`,
			logKey(db, "shared/decision"), logKey(db, "foreign/decision")))
	})
}
