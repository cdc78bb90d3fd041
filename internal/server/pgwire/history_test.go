package pgwire

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"conclave/internal/server/console"
	"conclave/internal/server/database"
	"conclave/repl/session"
	"conclave/util/testutil/testsize"
)

func liveBytes() int {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return int(stats.HeapAlloc)
}

// The history keeps the filters of scans, and with them the statements. Each workload sends 100 MB or more of those.
func TestHistoryCountsItsStatements(t *testing.T) {
	testsize.NeedFull(t)
	const filtered = "SELECT count(*) FROM notes WHERE body = 'x'"
	comment := " --" + strings.Repeat("x", 1<<20) + "\n"
	for name, query := range map[string]string{
		"constants":         filtered + " AND n IN (1" + strings.Repeat(",2", 4000) + ")",
		"a comment":         filtered + comment,
		"a leading comment": comment + filtered,
	} {
		t.Run(name, func(t *testing.T) {
			db, err := database.Open(database.Config{Language: console.New(session.Config{}), Level: database.DefaultLevel})
			if err != nil {
				t.Fatal(err)
			}
			c := serveDB(t, db, Config{}).connect()
			c.script("CREATE TABLE notes (n int, body text) => CREATE TABLE")
			before := liveBytes()
			for i := range 100 {
				if got := c.run(strings.Replace(query, "'x'", fmt.Sprintf("'%d'", i), 1)); got != "0" {
					t.Fatal(got)
				}
			}
			if growth := liveBytes() - before; growth > 80<<20 {
				t.Errorf("the server has grown by %d MB", growth>>20)
			}
		})
	}
}
