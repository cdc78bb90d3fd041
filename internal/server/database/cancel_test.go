package database_test

import (
	"strings"
	"testing"
	"time"

	"conclave/internal/server/database"
	"conclave/sql/sqlerr"
)

// A CHECK that is interrupted gives no verdict, whether it is searching or waits for another CHECK. The
// next one works.
func TestCheckCanBeCancelled(t *testing.T) {
	withDB(t, "", database.Config{}, func(db *testDB) {
		a, b := db.connect(), db.connect()
		a.script("INSERT INTO t SELECT i, 0 FROM generate_series(3, 500) i => INSERT 0 498")
		a.script(strings.Repeat("SELECT count(*) FROM t WHERE n = 1 => 0\n", 5))
		loseUpdate(a, b, 0)

		request := make(chan *sqlerr.Error)
		a.interrupted = func() *sqlerr.Error { return <-request }
		searching := a.background("CHECK")
		b.timeout = time.Second
		b.takes(time.Second, "CHECK => "+sqlerr.QueryCanceled)
		request <- sqlerr.New(sqlerr.QueryCanceled, "user request")
		if got := <-searching; got != sqlerr.QueryCanceled {
			t.Errorf("the cancelled CHECK returned %q", got)
		}
		b.script("CHECK => lost update")
	})
}
