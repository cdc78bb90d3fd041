package client

import (
	"cmp"
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/clienterr"
	"conclave/engine/internal/msg"
	"conclave/engine/view"
)

// outcomeCounts counts the outcomes that clients were told, for STATS.
type outcomeCounts struct {
	commits, unknown int64
	// The aborts, by cause.
	conflicts, deadlocks, lockTimeouts, unavailable, rollbacks int64

	latency Histogram // of the commits that wrote, from the request to the reply
}

// addFailure counts a transaction that was not reported as committed, by the error that its client
// got.
func (n *outcomeCounts) addFailure(code msg.Code) {
	switch clienterr.KindOf(code) {
	case view.ErrOutcomeUnknown:
		n.unknown++
	case view.ErrConflict:
		n.conflicts++
	case view.ErrDeadlock:
		n.deadlocks++
	case view.ErrLocked:
		n.lockTimeouts++
	case view.ErrUnavailable:
		n.unavailable++
	default: // the client has rolled back, or its own operation has failed
		n.rollbacks++
	}
}

// OutcomeStats returns the rows of STATS that count commits and aborts.
func (c *Clients) OutcomeStats() []view.Stat {
	n := &c.outcomes
	const microsecond = base.Millisecond / 1000
	latency := func(percent int64) int64 { return int64(n.latency.Percentile(percent) / microsecond) }
	aborts := n.conflicts + n.deadlocks + n.lockTimeouts + n.unavailable + n.rollbacks
	return []view.Stat{
		{Name: view.StatCommits, Value: n.commits},
		{Name: view.StatAborts, Value: aborts},
		{Name: "aborts-conflict", Value: n.conflicts},
		{Name: "aborts-deadlock", Value: n.deadlocks},
		{Name: "aborts-lock-timeout", Value: n.lockTimeouts},
		{Name: "aborts-unavailable", Value: n.unavailable},
		{Name: "aborts-rollback", Value: n.rollbacks},
		{Name: "unknown-outcomes", Value: n.unknown},
		{Name: "commit-latency-p50-us", Value: latency(50)},
		{Name: "commit-latency-p99-us", Value: latency(99)},
		{Name: "commit-latency-max-us", Value: latency(100)},
	}
}

// Histogram counts durations, rounded to three significant digits.
type Histogram struct {
	total   int64    // including those that are 0
	buckets []bucket // of the others, in ascending order
}

type bucket struct {
	duration base.Time
	count    int64
}

// Add counts a duration.
func (h *Histogram) Add(d base.Time) {
	h.total++
	if d > 0 {
		h.addToBucket(d)
	}
}

func (h *Histogram) addToBucket(d base.Time) {
	unit := base.Time(1)
	for d/unit >= 1000 {
		unit *= 10
	}
	d = (d + unit/2) / unit * unit
	i, found := slices.BinarySearchFunc(h.buckets, d, func(b bucket, d base.Time) int {
		return cmp.Compare(b.duration, d)
	})
	if !found {
		h.buckets = slices.Insert(h.buckets, i, bucket{duration: d})
	}
	h.buckets[i].count++
}

// Percentile returns the smallest duration that is at least as long as percent of all.
func (h *Histogram) Percentile(percent int64) base.Time {
	above := h.total - (percent*h.total+99)/100
	for _, b := range slices.Backward(h.buckets) {
		above -= b.count
		if above < 0 {
			return b.duration
		}
	}
	return 0
}
