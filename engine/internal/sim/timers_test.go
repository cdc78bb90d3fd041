package sim

import (
	"fmt"
	"testing"

	"conclave/engine/internal/base"
)

func TestStoppedTimerIsNeitherDueNorTaken(t *testing.T) {
	s := New(1, 1, &base.Settings{})
	stopped := setTimer(s, 1, 3)
	setTimer(s, 1, 5)
	if !s.IsIdleUntil(2) || s.IsIdleUntil(3) {
		t.Error("a buffered timer is not due exactly at its deadline")
	}
	timers := s.Timers()
	s.StopTimer(stopped)
	if _, ok := s.TakeTimer(timers[0].Seq); ok || !s.IsIdleUntil(4) {
		t.Error("the stopped timer still runs")
	}
	if _, ok := s.TakeTimer(timers[1].Seq); !ok || s.Now() != 5 || !s.IsIdleUntil(9) {
		t.Errorf("TakeTimer = %t at %d, want the last timer at 5", ok, s.Now())
	}
	s.ScheduleSync(1, 100, true)
	if s.IsIdleUntil(9) {
		t.Error("idle with a pending sync")
	}
}

func TestPostponeTimersOnlyDelays(t *testing.T) {
	s := New(1, 3, &base.Settings{})
	s.Advance(100)
	for n := base.NodeID(1); n <= 3; n++ {
		setTimer(s, n, 10*base.Time(n))
	}
	s.PostponeTimers(func(e *Event) base.Time { return 42 / base.Time(e.To) })
	var got []int64
	for e, ok := s.Next(); ok; e, ok = s.Next() {
		got = append(got, int64(e.At))
	}
	if want := "[121 130 142]"; fmt.Sprint(got) != want {
		t.Errorf("the timers fire at %v, want %s", got, want)
	}
}

func TestStoppedTimersDoNotAccumulate(t *testing.T) {
	s := New(1, 1, &base.Settings{})
	for range 10 * timerBufferSize {
		handle := setTimer(s, 1, 5)
		s.FlushTimers()
		s.StopTimer(handle)
	}
	if n := len(s.timers.events); n > 2*timerBufferSize {
		t.Errorf("the heap has %d stopped timers", n)
	}
}
