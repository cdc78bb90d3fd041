package database_test

import (
	"errors"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"conclave/internal/server/database"
)

const update = "UPDATE t SET n = n + 1 WHERE k = 1"

// The database wakes up by itself only while something waits for a timer of the cluster.
func TestIdleDatabaseDoesNothing(t *testing.T) {
	withDB(t, "", database.Config{}, func(db *testDB) {
		a, b := db.connect(), db.connect()
		wantActivity := func(when string, want bool) {
			t.Helper()
			sleep(20 * time.Millisecond)
			before := db.uses
			if sleep(2 * time.Hour); (db.uses > before) != want {
				t.Errorf("%s: the cluster was used %d times", when, db.uses-before)
			}
		}
		wantActivity("at the start", false)
		a.script("BEGIN; " + update + " => UPDATE 1")
		b.timeout = 50 * time.Millisecond
		b.script(update + " => 57014")
		a.script("COMMIT => COMMIT")
		wantActivity("after a wait", false)

		b.timeout = 10 * time.Hour
		for _, pause := range [][2]string{{"AUTO OFF", "AUTO ON"}, {"BREAK onephase.logged", "BREAK CLEAR; RUN"}} {
			a.script(pause[0] + " => ok")
			result := b.background(update)
			wantActivity("after "+pause[0], false)
			if a.script(pause[1] + " => ok"); <-result != "UPDATE 1" {
				t.Error("the update has failed")
			}
		}
		db.close()
		wantActivity("after Close", false)
	})
}

func TestCrashedNodeRestartsWithoutStatements(t *testing.T) {
	withDB(t, "", database.Config{}, func(db *testDB) {
		c := db.connect()
		c.script("CONCLAVE SET one-phase off => ok")
		for range 5 {
			c.run("FAULT crash; " + update)
			c.takes(0, "FAULT CLEAR => no fault")
			if sleep(1020 * time.Millisecond); !db.cluster.Counters().AllUp {
				t.Fatal("a node is still down")
			}
			sleep(15 * time.Second)
		}
	})
}

// FAULTS waits for a crashed node only if an outcome depends on it, and can be interrupted.
func TestWhenFaultsWaits(t *testing.T) {
	withDB(t, "", database.Config{}, func(db *testDB) {
		c, seen := db.connect(), map[string]bool{}
		c.script("CREATE TABLE u (n int) => CREATE") // on another node than the coordinator
		for range 24 {
			isUnknown := c.run("FAULT crash; INSERT INTO u VALUES (1)") == "40003"
			c.takes(0, "FAULT CLEAR => no fault")
			c.timeout = time.Millisecond
			got := c.run("FAULTS")
			if got == "57014" && !isUnknown || strings.Contains(got, "unknown") {
				t.Errorf("FAULTS returned %s", got)
			}
			seen[got[:1]], c.timeout = true, time.Minute
			sleep(15 * time.Second)
		}
		if len(seen) != 2 {
			t.Errorf("the answers started with %v", seen)
		}
	})
}

// Frequent statements do not put off the search for deadlocks.
func TestDeadlockIsFoundUnderLoad(t *testing.T) {
	withDB(t, "", database.Config{}, func(db *testDB) {
		a, b, other := db.connect(), db.connect(), db.connect()
		a.script("SELECT pg_try_advisory_lock(1) => t")
		b.script("SELECT pg_try_advisory_lock(2) => t")
		first := a.background("SELECT pg_advisory_lock(2)")
		sleep(time.Millisecond)
		second := b.background("SELECT pg_advisory_lock(1)")
		for range 15 {
			sleep(time.Millisecond)
			other.script("SELECT 1 => 1")
		}
		if len(second) == 0 {
			t.Error("the deadlock has not been found")
		}
		<-second
		b.Close()
		if got := <-first; got == "57014" || got == "40P01" {
			t.Errorf("the other statement ended with %s", got)
		}
	})
}

// Only a dashboard and a waiting command need the results that the passing of time brings.
func TestWhenTimePassesThroughTheConsole(t *testing.T) {
	withDB(t, "", database.Config{}, func(db *testDB) {
		a, b := db.connect(), db.connect()
		wantAdvance := func(when string, want bool) {
			t.Helper()
			sleep(time.Minute)
			a.run("SELECT 1")
			before := db.advances
			sleep(time.Millisecond)
			if a.run("SELECT 1"); (db.advances > before) != want {
				t.Errorf("%s: %d advances", when, db.advances-before)
			}
		}
		a.script("NODES => n1")
		wantAdvance("after a command", false)
		db.LockForDashboard()
		db.UnlockForDashboard()
		wantAdvance("with a dashboard", true)

		before := db.advances
		sleep(time.Millisecond / 2)
		if b.run("SELECT 1"); db.advances > before {
			t.Error("time has advanced by less than a step")
		}
	})
}

func TestLongStatementGivesOthersATurn(t *testing.T) {
	withDB(t, "", database.Config{}, func(db *testDB) {
		const turn = 100 * time.Microsecond
		c := db.connect()
		c.takes(5*time.Millisecond, "SELECT work(5) => t")
		db.connect()
		c.takes(4*time.Millisecond, "SELECT work(4) => t")
		c.takes(5*time.Millisecond+turn, "SELECT work(5) => t")
		c.takes(5*time.Millisecond+turn, "SELECT md5(repeat('x', 5000)) IS NULL, work(5) => f|t")
	})
}

func TestReplyDoesNotYieldToALongStatement(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	withDB(t, "", database.Config{}, func(db *testDB) {
		c, long := db.connect(), db.connect()
		yields := func() bool { // by a majority, since the scheduler now and then chooses otherwise
			var others atomic.Int32
			times := 0
			for i := range int32(9) {
				go others.Add(1)
				if c.YieldBeforeReply(); others.Load() > i {
					times++
				}
				synctest.Wait()
			}
			return times > 4
		}
		before, result := yields(), long.background("SELECT work(5), work(5)")
		sleep(7 * time.Millisecond)
		during := yields()
		if <-result; !before || during || !yields() {
			t.Errorf("it yields before: %t, during: %t, after: %t", before, during, yields())
		}
	})
}

func TestTraceIsPausedUnderLoad(t *testing.T) {
	for event, staysOn := range map[string]bool{"connect": false, "rest": false, "command": true,
		"dashboard": true} {
		withDB(t, "", database.Config{}, func(db *testDB) {
			a, b := db.connect(), db.connect()
			load := func(statements int, rest time.Duration) (isTraced bool) {
				for i := range statements {
					[]*client{a, b}[i%2].script("SELECT work(1) => t")
					time.Sleep(rest)
				}
				before := db.cluster.TraceTotal()
				a.script(update + " => UPDATE 1")
				return db.cluster.TraceTotal() > before && len(db.cluster.Trace(1)) > 0
			}
			if !load(30, 0) || load(80, 0) {
				t.Fatal("the trace must cover the first 50 ms of a load, and no more")
			}
			load(20, 0)
			switch event {
			case "connect":
				db.connect()
			case "rest":
				load(10, 30*time.Millisecond)
			case "command":
				a.script("NODES => n1")
			case "dashboard":
				db.LockForDashboard()
				db.UnlockForDashboard()
			}
			if !load(0, 0) || event == "connect" && !load(45, 0) {
				t.Errorf("%s: the trace is still paused", event)
			}
			if load(110, 0) != staysOn {
				t.Errorf("%s: after more load, the trace is on: %v", event, !staysOn)
			}
		})
	}
}

func TestDashboardCountsWhatItSees(t *testing.T) {
	withDB(t, "", database.Config{}, func(db *testDB) {
		a, b := db.connect(), db.connect()
		a.script("BEGIN; " + update + " => UPDATE 1")
		result := b.background(update) // before the dashboard is shown
		a.script("COMMIT => COMMIT")
		<-result
		a.script("ALTER TABLE t SPLIT AT VALUES (2); CONCLAVE SET latency 10ms => ok")
		db.LockForDashboard()
		db.UnlockForDashboard()
		start := time.Now()
		a.script("UPDATE t SET n = 0 => UPDATE 2")
		latency := time.Since(start)
		sleep(time.Second)
		db.LockForDashboard()
		defer db.UnlockForDashboard()
		r := db.Traffic()
		if got := r.Last().Median; got < latency*9/10 || got > latency*11/10 || latency == 0 {
			t.Errorf("the latency is %v, and is shown as %v", latency, got)
		}
		for _, key := range r.HotKeys {
			if key.Waits > 0 {
				t.Errorf("%+v", key)
			}
		}
	})
}

// Each RESET runs Init once, and reports its error even if it ran in the background.
func TestInitRunsOnceForEachReset(t *testing.T) {
	inits := 0
	config := database.Config{Init: func(*database.DB) error {
		if inits++; inits > 3 {
			return errors.New("no more")
		}
		return nil
	}}
	withDB(t, "", config, func(db *testDB) {
		c := db.connect()
		for _, want := range []string{"ok", "ok", "XX000"} {
			c.script("CONCLAVE RESET => " + want)
			sleep(time.Second)
		}
		if inits != 5 { // the start, two states, and one that has failed twice
			t.Errorf("Init has run %d times", inits)
		}
	})
}

func TestDropOfOwnDatabaseDoesNotWait(t *testing.T) {
	withDB(t, "", database.Config{}, func(db *testDB) {
		c := db.connect()
		c.script("CREATE DATABASE d TEMPLATE DEFAULT => CREATE DATABASE")
		inside := database.Identity{User: "ann", Database: "d"}
		db.connectAs(inside)
		db.connectAs(inside).takes(0, "SELECT * FROM t => 42P01\nDROP DATABASE d => 55006")
		c.takes(5*time.Second, "DROP DATABASE d => 55006")
		c.script("BEGIN; " + update + " => UPDATE 1")
		db.connect().takes(5*time.Second, "REMOVE NODE n1 => 55006")
	})
}
