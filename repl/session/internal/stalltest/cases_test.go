package stalltest

import (
	"strings"
	"testing"
	"time"

	"conclave/repl/session"
	"conclave/util/testutil/testsize"
)

const (
	// r3 holds elections for ever, while b waits for a lock in r1.
	slowLink = "CLUSTER REPLICAS 3 / a: BEGIN; LOCK bob / b: PUT bob 1 / KILL n3 / DELAY n1 n2 200ms"
	// The next PUT zoe 1 starts elections that stay in the foreground.
	fastClock = "CLUSTER REPLICAS 3 / SET sync 50ms / CLOCK n1 RATE 1000% / KILL n2 / PUT bob 1 / PUT mia 1"
)

func TestResultsNameTheCause(t *testing.T) {
	for _, test := range []struct {
		name, script string
		want         []string
	}{
		{"AWAIT", slowLink + " / AWAIT b", []string{
			"b is still waiting", stallNote, "r3 cannot keep a leader",
			"The link from n1 to n2 delays messages", "HEAL, or SET election 400ms,",
		}},
		{"AWAIT beside a MOVE", "a: BEGIN; LOCK bob / b: PUT bob 1 / DELAY n3 n2 200ms / m: MOVE zoe TO n2 / AWAIT b",
			[]string{stallNote, "r3 cannot keep a leader", "HEAL ends"}},
		{"a statement", fastClock + " / PUT zoe 1", []string{
			stallNote, "cannot keep a leader, because the clock of n1 runs fast", "CLOCK n1 RATE 100%",
		}},
		{"RUN", fastClock + " / AUTO OFF / PUT zoe 1 / RUN", []string{stallNote, "cannot keep a leader"}},
		{"fast clocks", "CLUSTER REPLICAS 3 / LATENCY 50ms / CLOCK n2 RATE 1000% / CLOCK n3 RATE 1000% / KILL n1 / GET bob",
			[]string{"r1 cannot keep a leader, because the clocks of n2 and n3 run fast. " +
				"Run CLOCK n2 RATE 100%; CLOCK n3 RATE 100%, or SET election 2s."}},
		{"WHY", fastClock + " / WHY", []string{"r2 cannot keep a leader, because the clock of n1 runs fast."}},
		{"slow clocks", "CLUSTER REPLICAS 3 / CLOCK n2 RATE 1% / CLOCK n3 RATE 1% / KILL n1 / GET bob",
			[]string{"r1 cannot elect a leader in time, because the clocks of n2 and n3 run slow.", "; ADVANCE "}},
		{"a corrected slow clock",
			"CLUSTER REPLICAS 3 / CLOCK n2 RATE 1% / CLOCK n3 RATE 1% / KILL n1 / " +
				"CLOCK n2 RATE 100% / CLOCK n3 RATE 100% / GET bob",
			[]string{"a timer was set while its clock ran slow. Run ADVANCE "}},
	} {
		t.Run(test.name, func(t *testing.T) {
			u := newUser(t, testsize.Pick[uint64](fewEvents, 0))
			_, text := u.enter(test.script)
			for _, want := range test.want {
				if !strings.Contains(text, want) {
					u.fail("the last result lacks %q", want)
				}
			}
			u.checkWorksAfterRepair()
		})
	}
}

// A wait that something will end is not cut short, however many events that takes.
func TestLongWaitsEndAsBefore(t *testing.T) {
	for _, test := range []struct {
		name, script string
		atLeast      time.Duration
	}{
		{"a long DELAY", "CLUSTER REPLICAS 3 / DELAY n1 n2 5m / PUT bob 1", 5 * time.Minute},
		{"lock-timeout", "CLUSTER REPLICAS 3 / SET lock-timeout 3m / " + afterCluster(slowLink) + " / AWAIT b",
			3 * time.Minute},
		{"a lock-timeout that has been lowered",
			"CLUSTER REPLICAS 3 / SET lock-timeout 3m / " + afterCluster(slowLink) + " / SET lock-timeout 10s / AWAIT b",
			3 * time.Minute},
		{"a pending AFTER", slowLink + " / a: AFTER 3m ROLLBACK / AWAIT b", 3 * time.Minute},
		{"a timed RUN", slowLink + " / RUN 3m", 3 * time.Minute},
		{"ADVANCE", slowLink + " / ADVANCE 3m", 3 * time.Minute},
	} {
		t.Run(test.name, func(t *testing.T) {
			u := newUser(t, fewEvents)
			u.enter(test.script)
			if now := time.Duration(u.sessions.Cluster().Now()); u.numStalls > 0 || now < test.atLeast {
				u.fail("the run has ended at %v, with %d stalls", now, u.numStalls)
			}
		})
	}
}

func afterCluster(script string) string { return strings.TrimPrefix(script, "CLUSTER REPLICAS 3 / ") }

// A server runs the statements of all its clients in turn, so only the first may wait for the whole limit.
func TestLaterStatementsDoNotWaitAgain(t *testing.T) {
	u := newUser(t, fewEvents)
	u.enter(fastClock + " / PUT zoe 1")
	for _, line := range []string{"PUT zoe 2", "PUT bob 2", "GET mia", "ADVANCE 10ms"} {
		before := u.sessions.Cluster().Now()
		u.enter(line)
		if took := time.Duration(u.sessions.Cluster().Now() - before); took >= time.Minute {
			u.fail("the last statement has taken %v", took)
		}
	}
}

func TestBackReplaysAStall(t *testing.T) {
	u := newUser(t, fewEvents)
	u.enter(fastClock + " / PUT zoe 1")
	want := u.sessions.Cluster().Counters()
	u.enter("PUT zoe 2 / BACK")
	if got := u.sessions.Cluster().Counters(); got != want {
		u.fail("BACK leads to %+v, want %+v", got, want)
	}
}

// checkWorksAfterRepair ends every fault, and checks that each range then takes a write.
func (u *user) checkWorksAfterRepair() {
	u.t.Helper()
	u.enter("AFTER CLEAR")
	for _, node := range u.sessions.Cluster().NodeNames() {
		u.enter("last: CLOCK " + node + " RATE 100%")
	}
	u.enter("last: AUTO ON; HEAL; RECOVER ALL; ADVANCE 1m")
	for _, key := range []string{"bob2", "mia2", "zoe2"} {
		if r, text := u.enter("last: PUT " + key + " 1"); r.Status != session.OK || strings.Contains(text, stallNote) {
			u.fail("the cluster does not work after the repair")
		}
	}
}
