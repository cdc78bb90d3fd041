package outcome

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"conclave/util/text/lazy"
)

// slack allows for a timestamp that is rounded to seconds.
const slack = 1100 * time.Millisecond

// distances classifies timestamps by their distance from the moment at which they were computed. That
// moment lies within their run, so each timestamp gives an interval, and equal distances overlap.
type distances struct {
	classes []interval
	labels  map[string]string // by the text of a timestamp, which thus keeps its first class
}

type interval struct{ low, high time.Duration }

func (i interval) middle() time.Duration { return i.low/2 + i.high/2 }

// add classifies a value of a run, if that is a timestamp.
func (d *distances) add(value string, start, end time.Time) {
	t, isTime := parseTime(value)
	if !isTime || d.labels[value] != "" || max(t.Year()-start.Year(), start.Year()-t.Year()) > 200 {
		return
	}
	own := interval{t.Sub(end) - slack, t.Sub(start) + slack}
	if own.low <= 0 && 0 <= own.high {
		d.labels[value] = "now"
		return
	}
	class, gap := own, time.Duration(math.MaxInt64)
	for _, c := range d.classes {
		if g := (c.middle() - own.middle()).Abs(); c.low <= own.high && own.low <= c.high && g < gap {
			class, gap = c, g
		}
	}
	if !slices.Contains(d.classes, class) {
		d.classes = append(d.classes, class)
	}
	d.labels[value] = "now + " + class.middle().Round(time.Second).String()
}

// of returns the class of a timestamp, and any other value unchanged.
func (d *distances) of(value string) string { return cmp.Or(d.labels[value], value) }

// maxUnseenExtension bounds the time that can be added to a timestamp without a change of its class,
// even if runs are slow.
const maxUnseenExtension = 20 * time.Second

var addsToVariable, clock = lazy.Regexp(`^[^']*\+`), lazy.Regexp(`(?i)now|current_|timestamp *\(|localtime`)

// MayExtendTime reports whether an assignment, which a client has sent at the given time, may add a little
// to a timestamp that the client has read: it adds to a time other than the clock's, or sets one in the near future.
func MayExtendTime(assignment string, sentAt time.Time) bool {
	_, value, _ := strings.Cut(assignment, "=")
	literal, rest := strings.Trim(value, " ()"), ""
	if pieces := strings.SplitN(value, "'", 3); len(pieces) == 3 {
		literal, rest = pieces[1], pieces[2]
	}
	if addsToVariable().MatchString(value) && !clock().MatchString(value) {
		return true
	}
	t, isTime := parseTime(literal)
	isInNearFuture := t.After(sentAt) && t.Sub(sentAt) < maxUnseenExtension
	return isTime && (strings.Contains(rest, "+") || isInNearFuture)
}

// timeLayouts has the forms of PostgreSQL, ISO 8601 and HTTP. A fraction of a second may follow.
var timeLayouts = []string{
	"2006-01-02 15:04:05Z07", "2006-01-02 15:04:05Z07:00", "2006-01-02 15:04:05Z0700",
	"2006-01-02 15:04:05", "2006-01-02 15:04:05 MST", "2006-01-02 15:04:05 -0700", time.RFC1123,
}

// parseTime reads a timestamp, or a Unix time of the years 2001 to 2096 in seconds, milliseconds,
// microseconds or nanoseconds.
func parseTime(text string) (time.Time, bool) {
	if len(text) < 10 || len(text) > 40 {
		return time.Time{}, false
	}
	if n, err := strconv.ParseFloat(text, 64); err == nil {
		for ; n >= 1e9 && n < 4e18; n /= 1000 {
			if n < 4e9 {
				return time.UnixMilli(int64(n * 1000)), true
			}
		}
		return time.Time{}, false
	}
	if text[4] == '-' {
		text = strings.Replace(text, "T", " ", strings.Count(text[:min(11, len(text))], "T"))
	}
	for _, layout := range timeLayouts {
		if t, err := time.Parse(layout, text); err == nil {
			return t, true
		}
	}
	return time.Time{}, false
}
