package saga_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/repl/saga"
	"conclave/repl/session"
)

const timedSetup = "PUT dish 0; PUT rider 0; ann: SAGA s TIMEOUT 10s; " + dish

func TestExpiryExactlyOnce(t *testing.T) {
	for _, statement := range []string{rider, "STEP SAGA s"} {
		crashAtEachEvent(t, timedSetup, statement, []string{"ann", "n1", "n2", "n3"}, func(r *run) {
			r.exec("SAGAS => state=undone expiry=expired; GET dish => 0; GET rider => 0")
		})
	}
}

// A fault and the deadline fall between any two events of SAGA END. Its result must agree with the
// data.
func TestEndAndExpiryNeverBothWin(t *testing.T) {
	winners := map[saga.State]bool{}
	for _, fault := range []string{"NODES", "KILL n1", "KILL n3", "PARTITION n3", "DELAY n1 n3 20s"} {
		for events := range 10 {
			r := start(t, 1)
			r.exec("SET sync 1ms; " + timedSetup + "; AUTO OFF; SAGA END")
			r.exec(strings.Repeat("STEP; ", events) + fault + " => OK; STEP SAGA s")
			r.exec("AUTO ON; ADVANCE 1m; HEAL; RECOVER ALL; ADVANCE 1m")
			state := r.Sagas()[0].State
			winners[state] = true
			if state == saga.Done {
				r.exec("ann: EXPECT COMMITTED; GET dish => 1")
			} else {
				r.exec("ann: EXPECT ERROR NO_TXN; GET dish => 0")
			}
		}
	}
	if !winners[saga.Done] || !winners[saga.Undone] {
		t.Errorf("the sagas ended as %v, want both outcomes", winners)
	}
}

// The deadline passes, and the client dies, while the first write of the record is in flight.
func TestRecordThatCommitsAfterItsDeadline(t *testing.T) {
	numExpired := 0
	for events := range 6 {
		r := start(t, 1)
		r.exec("AUTO OFF; ann: SAGA s TIMEOUT 40ms")
		r.exec(strings.Repeat("STEP; ", events) + "DELAY n1 n3 5s; STEP; KILL ann; KILL n1")
		r.exec("AUTO ON; ADVANCE 1m; HEAL; RECOVER ALL; ADVANCE 1m")
		for _, v := range r.Sagas() {
			if !v.Expired {
				t.Errorf("after %d events, the saga is %s", events, v.State)
			}
			numExpired++
		}
	}
	if numExpired == 0 {
		t.Error("no record has committed")
	}
}

func TestManyExpiriesOnOneKey(t *testing.T) {
	r := start(t, 1)
	for i := range 50 {
		r.exec(fmt.Sprintf("ann: SAGA s%d TIMEOUT 30s; %s; KILL ann", i, rider))
	}
	r.exec("KILL n2; ADVANCE 1m; RECOVER n2; GET rider => 0")
}

func TestExpiryPassesNetworkFaults(t *testing.T) {
	const reserve = "ann: SAGA s TIMEOUT 30s; DO PUT seat ann UNDO DELETE seat; KILL ann; "
	for _, script := range []string{
		reserve + "PARTITION n1",
		"CLUSTER REPLICAS 3; " + reserve + "PARTITION n1",
		reserve + "DROP n1 n3 6; DROP n2 n3 6",
		"ann: SAGA s TIMEOUT 30s; DO PUT seat ann & PUT bob 1 UNDO DELETE seat & DELETE bob; DROP n1 n3 10",
	} {
		r := start(t, 1)
		r.exec(script)
		r.exec("ADVANCE 90s; USE reader ON n3; GET seat => NIL")
	}
}

// Each file in testdata/records is a record as some version has stored it, of a saga with one step
// that has set dish.
func TestStoredRecordsOpen(t *testing.T) {
	for file, script := range map[string]string{
		"plain.txt":    "ADVANCE 1h; SAGA s => 1; SAGA CANCEL",
		"deadline.txt": "ADVANCE 29s; GET dish => ann; ADVANCE 1s",
		"expired.txt":  "ADVANCE 1ms",
	} {
		src, err := os.ReadFile("testdata/records/" + file)
		if err != nil {
			t.Fatal(err)
		}
		value := strings.TrimSpace(string(src))
		if record, ok := saga.Parse(value); !ok || record.String() != value {
			t.Errorf("%s is read as %q", file, record)
		}
		r := &trialRun{run: &run{t: t}, config: session.Config{Dir: t.TempDir()}}
		r.open()
		r.exec("MSET dish ann saga/s " + lang.Quote(value) + " => OK")
		r.inject(restart, "")
		r.exec(script + "; GET dish => free; SAGAS => state=undone")
		r.End()
	}
}

func TestParseRejectsDamagedDeadline(t *testing.T) {
	for _, end := range []string{"30s", "0s deadline=1s", "30s deadline=soon", "30s deadline=-1s"} {
		if _, ok := saga.Parse("open owner=ann turn=1 steps=0 timeout=" + end); ok {
			t.Errorf("timeout=%s is accepted", end)
		}
	}
}

// The time per saga should not depend on the number of sagas.
func BenchmarkOverdueSagas(b *testing.B) {
	for _, n := range []int{1000, 3000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			for b.Loop() {
				r := start(b, 1)
				for i := range n {
					r.exec(fmt.Sprintf("ann: SAGA s%d TIMEOUT 30s; %s; KILL ann", i, rider))
				}
				r.exec("KILL n2; ADVANCE 1m; RECOVER n2; GET rider => 0")
			}
			b.ReportMetric(float64(b.Elapsed())/float64(b.N*n), "ns/saga")
		})
	}
}

// A SAGA that returns after its deadline starts a second expiry.
func TestExpiryIsReportedOnce(t *testing.T) {
	var notes []string
	const script = "KILL n3 AT onephase.logged; SAGA s TIMEOUT 5s; ADVANCE 10s; RECOVER n3"
	for _, result := range start(t, 1).exec(script) {
		notes = append(notes, result.Notes...)
	}
	if strings.Count(strings.Join(notes, "\n"), "saga s expired") != 1 {
		t.Errorf("the notes are %q", notes)
	}
}
