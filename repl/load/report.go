package load

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"conclave/util/text/phrase"
)

// A run is measured in time slices, one for each column of the chart. An interval is three slices.
const (
	numSlices    = 60
	numIntervals = 20
)

// sliceEnd returns the time at which the first n slices have ended.
func (p *Plan) sliceEnd(n int) time.Duration {
	k := time.Duration(n)
	// This is p.For*k/numSlices, computed so that it cannot overflow.
	return p.For/numSlices*k + p.For%numSlices*k/numSlices
}

// Report holds the results of a load so far.
type Report struct {
	Plan
	Start   time.Duration    // in the cluster's virtual time; all other times are relative to it
	Passed  time.Duration    // the elapsed part of Plan.For
	Setting string           // a short description of the cluster
	Marks   []Mark           // sorted by time
	Begun   int              // transactions begun
	Reasons map[string]int64 // jobs given up, by reason
	Broken  error            // the error of the first commit that violated an INVARIANT
	slices  []Figures        // those that have started
}

// Mark annotates the chart with a statement that ran during the load.
type Mark struct {
	At   time.Duration
	What string // escaped for printing
}

// Figures holds the counters of a period. A job is counted in the period in which it ends, as
// committed, given up or unknown.
type Figures struct {
	From, To                    time.Duration
	Committed, GivenUp, Unknown int64
	Retried                     int64 // attempts after the first
	Blocked                     int64 // clients blocked at the end of the period
	Messages, Syncs             int64

	latencies map[time.Duration]int64 // histogram, rounded to three significant digits
}

// addCommit counts a committed job and its latency.
func (f *Figures) addCommit(latency time.Duration) {
	unit := time.Duration(1)
	for latency >= 1000*unit {
		unit *= 10
	}
	if f.latencies == nil {
		f.latencies = map[time.Duration]int64{}
	}
	f.latencies[latency.Round(unit)]++
	f.Committed++
}

// Percentile returns the p-th percentile of commit latency, or 0 if nothing committed.
func (f *Figures) Percentile(p int64) time.Duration {
	rank := (p*f.Committed + 99) / 100
	for _, d := range slices.Sorted(maps.Keys(f.latencies)) {
		rank -= f.latencies[d]
		if rank <= 0 {
			return d
		}
	}
	return 0
}

// numFailed returns the number of attempts that have not committed, or not as far as the client knows.
func (f *Figures) numFailed() int64 { return f.Retried + f.GivenUp + f.Unknown }

// perSecond returns the rate of n events in the period.
func (f *Figures) perSecond(n int64) float64 {
	return float64(n) / max(f.To-f.From, time.Microsecond).Seconds()
}

// sum adds up consecutive slices.
func sum(parts []Figures) Figures {
	f := Figures{From: parts[0].From, latencies: map[time.Duration]int64{}}
	for _, p := range parts {
		f.To, f.Blocked = p.To, p.Blocked
		f.Committed += p.Committed
		f.GivenUp += p.GivenUp
		f.Unknown += p.Unknown
		f.Retried += p.Retried
		f.Messages += p.Messages
		f.Syncs += p.Syncs
		for d, n := range p.latencies {
			f.latencies[d] += n
		}
	}
	return f
}

// Total returns the figures of the whole run.
func (r *Report) Total() Figures { return sum(r.slices) }

// Intervals returns the figures of each twentieth of the run; fewer if it ended early.
func (r *Report) Intervals() (list []Figures) {
	for parts := range slices.Chunk(r.slices, numSlices/numIntervals) {
		list = append(list, sum(parts))
	}
	return list
}

// SoFar returns a copy of the report with only its completed slices. The copy does not change as
// the run continues.
func (r *Report) SoFar() *Report {
	c := *r
	c.Reasons = maps.Clone(r.Reasons)
	c.Marks, c.slices = slices.Clone(r.Marks), slices.Clone(r.slices)
	last := len(c.slices) - 1
	switch {
	// The last slice is kept if it is complete, and otherwise dropped. A report needs one slice, so
	// an incomplete first one is emptied instead.
	case c.slices[last].To <= r.Passed:
		c.slices[last].latencies = maps.Clone(c.slices[last].latencies) // End may still add to it
	case last > 0:
		c.slices = c.slices[:last]
	default:
		c.slices[0] = Figures{}
	}
	return &c
}

// Title describes the workload in one line.
func (r *Report) Title() string {
	length := shortDuration(r.For)
	if r.Passed < r.For {
		length = phrase.Duration(r.Passed) + " of " + length
	}
	return fmt.Sprintf("%s: %s, %s, %s", r.Workload, phrase.Count(r.Clients, "client"),
		phrase.Count(r.Keys, "key"), length)
}

// cell is a column of the summary table.
type cell struct{ name, value string }

// noFigure is the value of a cell that needs a commit, if there was none.
const noFigure = "-"

func (r *Report) cells() []cell {
	f := r.Total()
	latency := func(p int64) string { return f.Percentile(p).String() }
	perCommit := func(n int64) string { return fmt.Sprintf("%.1f", float64(n)/float64(f.Committed)) }
	if f.Committed == 0 {
		latency = func(int64) string { return noFigure }
		perCommit = latency
	}
	return []cell{
		{"committed", phrase.Number(f.Committed)}, {"retried", phrase.Number(f.Retried)},
		{"given up", phrase.Number(f.GivenUp)}, {"unknown", phrase.Number(f.Unknown)},
		{"p50", latency(50)}, {"p95", latency(95)}, {"p99", latency(99)},
		{"messages", perCommit(f.Messages)}, {"syncs", perCommit(f.Syncs)},
	}
}

// Table returns the two lines of the summary table: the column names and their values.
func (r *Report) Table() (names, values string) {
	for _, c := range r.cells() {
		w := max(phrase.Width(c.name), phrase.Width(c.value))
		names += fmt.Sprintf("  %*s", w, c.name)
		values += fmt.Sprintf("  %*s", w, c.value)
	}
	return names[2:], values[2:]
}

// remarks returns the notes printed below the summary table.
func (r *Report) remarks() string {
	text := "Messages and syncs are per commit."
	var reasons []string
	for _, why := range slices.Sorted(maps.Keys(r.Reasons)) {
		reasons = append(reasons, phrase.Number(r.Reasons[why])+" "+why)
	}
	if reasons != nil {
		text += " Given up: " + strings.Join(reasons, ", ") + "."
	}
	if n := r.slices[len(r.slices)-1].Blocked; n > 0 {
		text += " " + phrase.Count(n, "client was", "clients were") + " still blocked at the end."
	}
	return text
}
