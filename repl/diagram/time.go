package diagram

import (
	"math/big"
	"strconv"
	"strings"
)

// units are the units of time, largest first.
var units = []struct {
	name string
	ns   int64
}{{"s", 1e9}, {"ms", 1e6}, {"µs", 1e3}, {"ns", 1}}

// formatTime formats a time with three significant digits: 12.4ms, 1.76s, 100ms.
func formatTime(ns int64) string {
	if ns == 0 {
		return "0"
	}
	for _, u := range units {
		if ns < u.ns {
			continue
		}
		whole := strconv.FormatInt(ns/u.ns, 10)
		decimals := max(3-len(whole), 0)
		text := big.NewRat(ns, u.ns).FloatString(decimals)
		if decimals > 0 {
			text = strings.TrimRight(strings.TrimRight(text, "0"), ".")
		}
		return text + u.name
	}
	return strconv.FormatInt(ns, 10) + "ns"
}

// rowTimes returns each row's time for the left margin, or nil if all rows have the same time. If
// the diagram is short compared with its start time, the times are offsets such as +2ms.
func (d *Diagram) rowTimes() []string {
	if d.Empty() || d.Rows[0].Time == d.Rows[len(d.Rows)-1].Time {
		return nil
	}
	first, last := d.Rows[0].Time, d.Rows[len(d.Rows)-1].Time
	relative := first/10 > last-first
	texts := make([]string, len(d.Rows))
	for i := range d.Rows {
		if relative {
			texts[i] = "+" + formatTime(d.Rows[i].Time-first)
		} else {
			texts[i] = formatTime(d.Rows[i].Time)
		}
	}
	return texts
}
