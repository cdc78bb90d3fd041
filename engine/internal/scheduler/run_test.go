package scheduler_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"conclave/engine"
	"conclave/engine/enginetest"
)

const ms = time.Millisecond

// pendingRead is a read with two events: the request arrives at 10 ms, and the reply at 20 ms.
type pendingRead struct {
	*engine.Cluster
	ticket *engine.Ticket
	rings  []string
}

func submitRead(t *testing.T) *pendingRead {
	c := enginetest.Cluster(t, engine.Options{Settings: engine.Settings{LatencyMin: 10 * ms}})
	txn := enginetest.Begin(t, c, engine.TxnOptions{})
	return &pendingRead{Cluster: c, ticket: txn.Submit(engine.Op{Kind: engine.OpGet, Key: "zoe"})}
}

func (r *pendingRead) state() string {
	if r.ticket.Done() {
		return fmt.Sprint("done at ", time.Duration(r.Now()))
	}
	return fmt.Sprint("pending at ", time.Duration(r.Now()))
}

func (r *pendingRead) Ring(bool) { r.rings = append(r.rings, r.state()) }

func TestWhereARunStops(t *testing.T) {
	settle := func(r *pendingRead) { r.Settle(r.ticket) }
	for _, test := range []struct {
		rule   string
		isAuto bool
		run    func(*pendingRead)
		want   string
	}{
		{"Settle ends with the statement", true, settle, "done at 20ms"},
		{"Settle runs nothing under AUTO OFF", false, settle, "pending at 0s"},
		{"Await ends with the statement", true, func(r *pendingRead) { r.Await(r.ticket) }, "done at 20ms"},
		{"Step runs one event", false, func(r *pendingRead) { r.Step(1) }, "pending at 10ms"},
		{"Step runs no timer if nothing waits", false, func(r *pendingRead) { r.Step(9) }, "done at 20ms"},
		{"Run leaves a later event", false, func(r *pendingRead) { r.RunFor(19 * ms) }, "pending at 19ms"},
		{"Run includes an event at its end", false, func(r *pendingRead) { r.RunFor(20 * ms) }, "done at 20ms"},
		{"Run counts from now", false, func(r *pendingRead) { r.Step(1); r.RunFor(9 * ms) }, "pending at 19ms"},
		{"a second replayed interrupt stays", true, func(r *pendingRead) {
			r.StopAt(r.EventCount(), r.EventCount()+1)
			settle(r)
			settle(r)
		}, "pending at 10ms"},
		{"Advance passes idle time", true, func(r *pendingRead) { r.Advance(time.Second) }, "done at 1s"},
		{"a replayed interrupt stops after its event", true, func(r *pendingRead) {
			r.StopAt(r.EventCount() + 1)
			settle(r)
		}, "pending at 10ms"},
		{"a replayed interrupt stops only once", true, func(r *pendingRead) {
			r.StopAt(r.EventCount() + 1)
			settle(r)
			settle(r)
		}, "done at 20ms"},
	} {
		r := submitRead(t)
		if !test.isAuto {
			r.SetAuto(false)
		}
		test.run(r)
		if got := r.state(); got != test.want {
			t.Errorf("%s: the read is %s, want %s", test.rule, got, test.want)
		}
	}
}

func TestWhenAnAlarmRings(t *testing.T) {
	const end = 30 * ms
	for _, test := range []struct {
		rule   string
		at     time.Duration
		always bool
		want   string
	}{
		{"it rings once, between two events", 15 * ms, false, "pending at 15ms"},
		{"it rings after the events of its time", 20 * ms, false, "done at 20ms"},
		{"it rings at the end of a run", end, false, "done at 30ms"},
		{"it does not ring early", end + 1, false, ""},
		{"Always adds each event", 15 * ms, true, "pending at 10ms, pending at 15ms, done at 20ms"},
	} {
		r := submitRead(t)
		r.SetAlarm(engine.Alarm{Listener: r, At: int64(test.at), Always: test.always})
		r.Advance(end)
		if got := strings.Join(r.rings, ", "); got != test.want {
			t.Errorf("%s: got %q, want %q", test.rule, got, test.want)
		}
	}
}

func TestAdvanceIfIdle(t *testing.T) {
	for _, test := range []struct {
		rule      string
		steps     int
		by, alarm time.Duration
		want      string
	}{
		{"it passes idle time", 2, 9 * ms, 0, "done at 29ms"},
		{"it does not reach an event", 1, 10 * ms, 0, "pending at 10ms"},
		{"it does not pass an alarm", 2, 9 * ms, 25 * ms, "done at 20ms"},
	} {
		r := submitRead(t)
		r.SetAuto(false)
		r.Step(test.steps)
		r.Finished()
		if test.alarm > 0 {
			r.SetAlarm(engine.Alarm{Listener: r, At: int64(test.alarm)})
		}
		r.Cluster.Tooling().AdvanceIfIdle(test.by)
		if got := r.state(); got != test.want {
			t.Errorf("%s: the read is %s, want %s", test.rule, got, test.want)
		}
	}
}

// AWAIT gives up a minute after the last log record, or 30 times the largest latency (rule U2).
func TestWhenAwaitGivesUp(t *testing.T) {
	for latency, timeout := range map[time.Duration]time.Duration{time.Second: time.Minute, 3 * time.Second: 90 * time.Second} {
		c := enginetest.Cluster(t, engine.Options{Settings: engine.Settings{LatencyMin: latency}})
		lock := engine.Op{Kind: engine.OpLock, Key: "bob"}
		c.Settle(enginetest.Begin(t, c, engine.TxnOptions{}).Submit(lock))
		waiter := enginetest.Begin(t, c, engine.TxnOptions{}).Submit(lock)
		c.SetAuto(false)
		c.SubmitAuto(engine.TxnOptions{}, engine.Op{Kind: engine.OpPut, Key: "zoe"}) // n3 logs it on arrival
		began := c.Now()
		c.Await(waiter)
		if got := time.Duration(c.Now() - began); got != latency+timeout {
			t.Errorf("latency %v: AWAIT took %v, want %v", latency, got, latency+timeout)
		}
	}
}
