package database_test

import (
	"testing"
	"time"

	"conclave/internal/server/console"
	"conclave/internal/server/database"
	"conclave/repl/session"
	"conclave/sql/sqlerr"
	"conclave/util/testutil/testsize"
)

// delayedDB is a database in which an INSERT is followed by a long wait that makes no progress. An hour of it
// has about 60,000 events, all of them heartbeats.
type delayedDB struct {
	*testDB
	delay time.Duration
}

func openDelayed(t *testing.T, delay time.Duration) delayedDB {
	db := &testDB{t: t}
	language := countingLanguage{console.New(session.Config{Replicas: 3}), db}
	var err error
	if db.DB, err = database.Open(database.Config{Language: language, Level: database.DefaultLevel}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.close() })
	db.connect().script("CREATE TABLE bob (k int PRIMARY KEY)\nDELAY n1 n2 " + delay.String())
	return delayedDB{db, delay}
}

// connect returns a client that does not wait in real time for the virtual time that its statements skip.
func (db delayedDB) connect() *client {
	c := db.testDB.connect()
	c.timeout = 0
	return c
}

func (db delayedDB) hasPassedDelay() bool { return time.Duration(db.cluster.Now()) >= db.delay }

func TestClientWaitsAsLongAsScript(t *testing.T) {
	db := openDelayed(t, 10*time.Minute)
	database.SetStallEvents(db.DB, 2000)
	db.connect().script("INSERT INTO bob VALUES (1) => INSERT 0 1")
	if !db.hasPassedDelay() {
		t.Errorf("the wait has ended at %v", time.Duration(db.cluster.Now()))
	}
}

// This test keeps the limit of a million events, and so the tuning that Open has set.
func TestCancelEndsLongWait(t *testing.T) {
	testsize.NeedFull(t)
	db := openDelayed(t, 24*time.Hour)
	c := db.connect()
	c.interrupted = func() *sqlerr.Error { return sqlerr.New(sqlerr.QueryCanceled, "user request") }
	c.script("INSERT INTO bob VALUES (1) => INSERT 0 1")
	if db.hasPassedDelay() {
		t.Error("the wait has gone on after the cancel request")
	}
}
