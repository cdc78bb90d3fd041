// Package traffic measures the transactions of a server's clients in real time, for its dashboard:
// commits and aborts a second, their latency, and the keys that are written or waited for most.
package traffic

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

const (
	// MaxSeconds is how far back a Report goes.
	MaxSeconds = 240
	// HotSeconds is the period over which keys are counted.
	HotSeconds = 5

	maxKeysPerSecond = 4096 // further keys are ignored; a hot key is seen before that
	maxHotKeys       = 12
)

// Second holds the transactions that ended in one second.
type Second struct {
	Commits, Aborts int
	Median, Tail    time.Duration // p50 and p99 of the commits, from the start to the reply
	HadNodeDown     bool
}

// Key is the use of a key in the last HotSeconds.
type Key struct {
	Name          string
	Writes, Waits int
}

// Report is the recent traffic.
type Report struct {
	Seconds []Second // the completed seconds, oldest first
	HotKeys []Key    // most waited for first, and then most written
}

// Last returns the latest completed second, or a zero one.
func (r *Report) Last() Second {
	if len(r.Seconds) == 0 {
		return Second{}
	}
	return r.Seconds[len(r.Seconds)-1]
}

// Meter collects the measurements. The zero value is ready to use. The times given to its methods
// must not decrease, and it is not safe for concurrent use.
type Meter struct {
	done      []Second
	current   Second
	start     time.Time                  // of the current second
	latencies []time.Duration            // of its commits
	keys      [HotSeconds]map[string]Key // by age in seconds; keys[0] is being filled
	hot       []Key                      // as of the end of the last second
}

// advance completes the seconds that have ended by now.
func (m *Meter) advance(now time.Time) {
	if m.start.IsZero() || now.Sub(m.start) > MaxSeconds*time.Second {
		*m = Meter{start: now}
	}
	for now.Sub(m.start) >= time.Second {
		if n := len(m.latencies); n > 0 {
			slices.Sort(m.latencies)
			m.current.Median, m.current.Tail = m.latencies[(n-1)/2], m.latencies[(99*n+99)/100-1]
		}
		m.done = append(m.done[max(len(m.done)-MaxSeconds+1, 0):], m.current)
		m.current, m.start, m.latencies = Second{}, m.start.Add(time.Second), m.latencies[:0]
		m.hot = hottest(m.keys[:])
		copy(m.keys[1:], m.keys[:])
		m.keys[0] = nil
	}
}

// Commit counts a transaction that has committed after the given time.
func (m *Meter) Commit(now time.Time, latency time.Duration) {
	m.advance(now)
	m.current.Commits++
	m.latencies = append(m.latencies, latency)
}

// Abort counts a transaction that has ended without a commit being reported.
func (m *Meter) Abort(now time.Time) {
	m.advance(now)
	m.current.Aborts++
}

// NodeDown records that a node is down.
func (m *Meter) NodeDown(now time.Time) {
	m.advance(now)
	m.current.HadNodeDown = true
}

// Use adds the counts of use to those of its key.
func (m *Meter) Use(now time.Time, use Key) {
	m.advance(now)
	if m.keys[0] == nil {
		m.keys[0] = map[string]Key{}
	}
	if _, isKnown := m.keys[0][use.Name]; isKnown || len(m.keys[0]) < maxKeysPerSecond {
		addUse(m.keys[0], use)
	}
}

func addUse(keys map[string]Key, use Key) {
	k := keys[use.Name]
	keys[use.Name] = Key{use.Name, k.Writes + use.Writes, k.Waits + use.Waits}
}

// hottest returns the most used keys of several seconds.
func hottest(seconds []map[string]Key) []Key {
	all := map[string]Key{}
	for _, keys := range seconds {
		for _, use := range keys {
			addUse(all, use)
		}
	}
	hot := slices.Collect(maps.Values(all))
	slices.SortStableFunc(hot, func(a, b Key) int {
		return cmp.Or(b.Waits-a.Waits, b.Writes-a.Writes, cmp.Compare(a.Name, b.Name))
	})
	return hot[:min(len(hot), maxHotKeys)]
}

// Report returns the traffic of the seconds that have ended by now. It shares no memory with the
// Meter.
func (m *Meter) Report(now time.Time) *Report {
	m.advance(now)
	return &Report{Seconds: slices.Clone(m.done), HotKeys: slices.Clone(m.hot)}
}
