package clock

import (
	"math/rand/v2"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/protocol/timestamp"
)

const us = base.Microsecond

// virtualTime is a time that the test advances.
type virtualTime struct{ now base.Time }

func (v *virtualTime) Now() base.Time { return v.now }

func newClocks(source timestamp.Source, maxOffset base.Time) (*Clocks, *virtualTime) {
	time := new(virtualTime)
	return &Clocks{Time: time, Settings: &base.Settings{Timestamps: source, MaxOffset: maxOffset}}, time
}

func readingOf(ts base.TS) Reading { return Reading(timestamp.Reading(uint64(ts))) / Reading(us) }

// Rules K1 to K9 of protocol.md hold for random offsets within max-offset, including its two ends.
func TestRulesOfTheSources(t *testing.T) {
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 1))
		source := []timestamp.Source{timestamp.Local, timestamp.HLC, timestamp.TrueTime}[seed%3]
		spread := 2 * random.IntN(5)
		c, time := newClocks(source, base.Time(spread)*us)
		s, anyNode := c.Source(), func() base.NodeID { return base.NodeID(1 + random.IntN(3)) }
		var horizon base.TS
		for range 40 {
			n, other := anyNode(), anyNode()
			c.Set(other, base.Time(random.IntN(3)-1)*base.Time(spread/2)*us, NormalRate)
			time.now += base.Time(random.IntN(3)) * us
			require := func(holds bool, rule string) {
				t.Helper()
				if !holds {
					t.Fatalf("seed %d, %v: %s", seed, source, rule)
				}
			}
			now, last, physical, seen := s.Now(n), c.LastTS(n), c.Physical(n), c.get(n).highest
			latest := physical // what true time may be
			if source == timestamp.TrueTime {
				latest += Reading(spread / 2)
			}
			horizon = max(horizon, s.Horizon())
			ts := s.Allocate(n)
			require(ts > last && c.LastTS(n) == ts && s.Now(n) >= ts, "K2: timestamps ascend")
			require(readingOf(ts) == max(latest, seen+1), "K2: a timestamp is no later than it must be")
			require(readingOf(now) == max(latest, seen), "K2: AS OF may name the present, and nothing later")
			require(c.Physical(n) == physical+1, "K1: an allocation takes time")
			require(ts > horizon, "K9: no timestamp is below the horizon")

			limit, wait := s.UncertaintyLimit(other), s.CommitWait(n, ts)
			require((limit != 0) == (source == timestamp.HLC), "K5: only hlc has uncertainty")
			require(limit == 0 || readingOf(limit) == c.Physical(other)+Reading(spread), "K5: the limit")
			mayBeAhead := readingOf(ts)+Reading(spread/2) > physical
			require((wait > 0) == (source == timestamp.TrueTime && mayBeAhead), "K7: only truetime waits")
			if wait > 0 && random.IntN(2) == 0 {
				time.now += wait - us
				require(s.CommitWait(n, ts) == us, "K7: the wait runs down")
				time.now += us
				require(c.Physical(n) == readingOf(ts)+Reading(spread/2)+1, "K7: the wait is no longer than needed")
				require(s.CommitWait(n, ts) == 0 && readingOf(s.Now(other)) > readingOf(ts), "K7: ts has passed")
			}
			before := c.Logical(other)
			if s.Receive(other, s.Send(n)); source == timestamp.Local {
				require(c.Logical(other) == before, "K3: messages carry no clock")
			} else {
				require(c.Logical(other) == max(before, c.Logical(n)), "K4: a message advances the clock")
			}
		}
	}
}

func TestEdgesOfReadings(t *testing.T) {
	c, time := newClocks(timestamp.TrueTime, 3*us)
	c.Set(2, MinOffset, NormalRate)
	if got := c.Physical(1).Time(); got != base.Second || c.Physical(2) != 0 || c.Physical(3).Time() != got {
		t.Errorf("the clocks start at %v and %v", got, c.Physical(2))
	}
	time.now += 5 * us
	if got := readingOf(c.Source().Allocate(2)); got != 5+2 {
		t.Errorf("half of an odd max-offset must be rounded up, but the reading is %d", got)
	}
	if last := base.TS(timestamp.FromClock(7, base.MaxNodes)); last > upTo(7) || upTo(7)+1 != below(8) {
		t.Errorf("the timestamps of a reading are from %d to %d", below(7), upTo(7))
	}
}

// The monotonic clock never jumps, and a timer of Duration fires as soon as it has advanced enough.
func TestMonotonicClock(t *testing.T) {
	c, time := newClocks(timestamp.Oracle, 0)
	random := rand.New(rand.NewPCG(1, 2))
	for range 1000 {
		rate, d := []int{1, 30, 90, 100, 130, 1000}[random.IntN(6)], base.Time(1+random.IntN(5000))
		start := c.Monotonic(1)
		c.Set(1, base.Time(random.IntN(1000)), rate)
		duration := c.Duration(1, d)
		time.now += duration - 1
		early := c.Monotonic(1) - start
		time.now++
		if got := c.Monotonic(1) - start; early >= d || got < d || got != duration*base.Time(rate)/100 {
			t.Fatalf("at %d%%, %d takes %d, in which the clock advances by %d", rate, d, duration, got)
		}
	}
	c.Set(1, 0, 1)
	if d := c.Duration(1, base.Forever); d < base.Forever/8 || (*Clocks)(nil).Duration(1, 7) != 7 {
		t.Errorf("the longest time takes %d", d)
	}
	if c.Source() != nil || c.Duration(2, base.Forever) != base.Forever {
		t.Error("the oracle is no clock source, and a correct clock changes no duration")
	}
}
