package load

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"conclave/util/draw/cells"
	"conclave/util/text/phrase"
)

// series is the data of one panel of a chart, in text or SVG.
type series struct {
	name   string
	tone   cells.Tone
	weight int       // its relative height
	values []float64 // one for each column reached so far
	top    float64   // the maximum of the y axis
	log    bool      // logarithmic axis, spanning decades; otherwise linear from 0
	unit   func(float64) string
}

const decades = 4 // the powers of ten that a logarithmic axis spans

// series returns the panels of a chart with the given number of columns. The panels for failures
// and blocked clients are omitted if they are empty.
func (r *Report) series(columns int) []series {
	all := []series{
		{name: "commits per second", tone: cells.Good, weight: 3, unit: formatCount},
		{name: "p99 latency", weight: 2, unit: formatDuration},
		{name: "failed attempts per second", tone: cells.Bad, weight: 1, unit: formatCount},
		{name: "blocked clients", tone: cells.Doubt, weight: 1, unit: formatCount},
	}
	for c := 0; c*numSlices/columns < len(r.slices); c++ {
		from := c * numSlices / columns
		f := sum(r.slices[from:min(max((c+1)*numSlices/columns, from+1), len(r.slices))])
		for i, v := range []float64{
			f.perSecond(f.Committed), float64(f.Percentile(99)),
			f.perSecond(f.numFailed()), float64(f.Blocked),
		} {
			all[i].values = append(all[i].values, v)
		}
	}
	all[0].top = roundUp(max(slices.Max(all[0].values), 2))
	all[1].scaleLatency()
	// The failures' axis is at least as high as the commits', so that a few failures look small.
	all[2].top = max(roundUp(slices.Max(all[2].values)), all[0].top)
	all[3].top = float64(r.Clients)
	return slices.DeleteFunc(all, func(s series) bool {
		return s.weight == 1 && slices.Max(s.values) == 0 // only those two panels have weight 1
	})
}

// scaleLatency sets the top of the axis. It switches to a log scale if the peak is more than 30
// times some other value, which a linear scale would flatten.
func (s *series) scaleLatency() {
	peak := slices.Max(s.values)
	s.log = slices.ContainsFunc(s.values, func(v float64) bool { return v > 0 && 30*v < peak })
	switch {
	case s.log:
		s.name += ", log scale"
		for s.top = 1; s.top < peak; {
			s.top *= 10
		}
	case peak == 0:
		s.top = float64(time.Millisecond)
	default:
		s.top = roundUp(peak)
	}
}

// roundUp returns the smallest round number not below v, so that the middle of the axis has a short
// label.
func roundUp(v float64) float64 {
	for ten := 1.0; ; ten *= 10 {
		for _, n := range []float64{1, 2, 3, 4, 5, 6, 8} {
			if n*ten >= v {
				return n * ten
			}
		}
	}
}

// height scales v to the range 0 to steps. A non-zero value is at least 1.
func (s *series) height(v float64, steps int) int {
	if v == 0 {
		return 0
	}
	part := v / s.top
	if s.log {
		part = 1 + math.Log10(part)/decades
	}
	return max(int(math.Round(part*float64(steps))), 1)
}

// label returns the y-axis label at a fraction of the height.
func (s *series) label(part float64) string {
	if s.log {
		return s.unit(s.top / math.Pow10(int((1-part)*decades)))
	}
	return s.unit(s.top * part)
}

func formatDuration(v float64) string { return shortDuration(time.Duration(v)) }

// shortDuration formats d without trailing zero units: 10m, not 10m0s.
func shortDuration(d time.Duration) string {
	return strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(phrase.Duration(d))
}

func formatCount(v float64) string {
	if v < 1000 {
		return strconv.FormatFloat(v, 'f', -1, 64)
	}
	return phrase.Number(int64(v))
}

// ticks returns round times for the x axis: 0 and at most six more.
func (p *Plan) ticks() (list []time.Duration) {
	step := p.For / 5
	steps := []time.Duration{500, 200, 100, 50, 20, 10, 5, 2, 1}
	// Candidates are tried from largest to smallest, so the smallest that fits wins. For minutes
	// and seconds, 30 is rounder than 50.
	for _, unit := range []time.Duration{
		time.Hour, time.Minute, time.Second, time.Millisecond, time.Microsecond,
	} {
		for _, n := range steps {
			if n == 50 && (unit == time.Minute || unit == time.Second) {
				n = 30
			}
			if d := n * unit; p.For/d <= 6 && p.For/d >= 2 && (d < time.Minute || d%time.Minute == 0) {
				step = d
			}
		}
	}
	for t := time.Duration(0); t <= p.For; t += step {
		list = append(list, t)
	}
	return list
}

// position returns the offset of time t on an axis of the given length.
func (p *Plan) position(t time.Duration, length int) int {
	return int(float64(min(t, p.For)) * float64(length) / float64(p.For))
}
