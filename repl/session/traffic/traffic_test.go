package traffic

import (
	"reflect"
	"testing"
	"time"
)

func TestMeter(t *testing.T) {
	var m Meter
	at := func(ms int) time.Time { return time.UnixMilli(int64(1000 + ms)) }
	for i := range 100 {
		m.Commit(at(i), time.Duration(i+1)*time.Millisecond)
		m.Use(at(i), Key{Name: "often", Writes: 1})
	}
	m.Use(at(500), Key{Name: "contended", Waits: 1})
	m.Abort(at(1500))
	m.NodeDown(at(2100))
	want := &Report{
		Seconds: []Second{
			{Commits: 100, Median: 50 * time.Millisecond, Tail: 99 * time.Millisecond},
			{Aborts: 1}, {HadNodeDown: true},
		},
		HotKeys: []Key{{"contended", 0, 1}, {"often", 100, 0}},
	}
	if got := m.Report(at(3999)); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if got := m.Report(at(1000 * (HotSeconds + 1))); len(got.HotKeys) > 0 {
		t.Errorf("old keys are still hot: %v", got.HotKeys)
	}
	m.Report(at(200_000))
	if got := m.Report(at(400_000)); len(got.Seconds) != MaxSeconds {
		t.Errorf("got %d seconds, want %d", len(got.Seconds), MaxSeconds)
	}
}
