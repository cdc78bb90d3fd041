// Package timestamp names the sources of timestamps, and defines the form of a timestamp that was
// read from a node's clock. The engine, the prompt and the dashboard share it.
//
// The oracle's timestamps count from 1. A clock's timestamp holds the clock's reading and the
// number of the node, which makes it unique (rule K2 in docs/internals/protocol.md):
//
//	1000000100500203   is printed as   @1005.002n3   1005.002 ms on the clock of n3
package timestamp

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// Source identifies where timestamps come from.
type Source uint8

// The sources. The zero value is the default.
const (
	Oracle   Source = iota // one counter for the whole cluster
	Local                  // the coordinator's physical clock
	HLC                    // hybrid logical clocks with uncertainty intervals
	TrueTime               // clocks with a known error, and commit wait
)

// Names returns the values of SET timestamps, indexed by Source.
func Names() []string { return []string{"oracle", "local", "hlc", "truetime"} }

// String returns the source's name in SET timestamps.
func (s Source) String() string {
	if int(s) >= len(Names()) {
		return "TimestampSource(" + strconv.Itoa(int(s)) + ")"
	}
	return Names()[s]
}

// Lookup returns the source with the given name, or Oracle and false.
func Lookup(name string) (Source, bool) {
	i := slices.Index(Names(), name)
	return Source(max(i, 0)), i >= 0
}

// AllowsOnePhase reports whether a participant may allocate a commit timestamp (rule K8).
func (s Source) AllowsOnePhase() bool { return s == Oracle || s == HLC }

const (
	clockBase = 1_000_000_000_000_000 // above every timestamp of the oracle, and exact in JSON
	// MaxNode is the largest node number that a timestamp can hold.
	MaxNode = 99
)

// FromClock returns the timestamp for a reading, in microseconds, of a node's clock.
func FromClock(micros uint64, node uint32) uint64 {
	return clockBase + micros*(MaxNode+1) + uint64(node)
}

// IsFromClock reports whether ts was read from a clock.
func IsFromClock(ts uint64) bool { return ts >= clockBase && ts < 1<<63 }

// Reading returns the clock reading in a timestamp for which IsFromClock is true.
func Reading(ts uint64) time.Duration {
	return time.Duration((ts-clockBase)/(MaxNode+1)) * time.Microsecond
}

// Append appends ts as it is shown to users: @7 or @1005.002n3.
func Append(b []byte, ts uint64) []byte {
	b = append(b, '@')
	if !IsFromClock(ts) {
		return strconv.AppendUint(b, ts, 10)
	}
	b = append(b, Millis(Reading(ts))...)
	if node := ts % (MaxNode + 1); node != 0 { // 0 marks a bound, which no node has allocated
		b = strconv.AppendUint(append(b, 'n'), node, 10)
	}
	return b
}

// Format returns what Append appends.
func Format(ts uint64) string { return string(Append(make([]byte, 0, 16), ts)) }

// Millis formats a clock reading in milliseconds, with three decimals.
func Millis(reading time.Duration) string {
	micros := reading.Microseconds()
	return strconv.FormatInt(micros/1000, 10) + "." + strconv.FormatInt(1000+micros%1000, 10)[1:]
}

// ParseClock parses a clock's timestamp as Format prints it. The @ is optional.
func ParseClock(text string) (ts uint64, ok bool) {
	reading, nodeText, hasNode := strings.Cut(strings.TrimPrefix(strings.ToLower(text), "@"), "n")
	whole, fraction, _ := strings.Cut(reading, ".")
	micros, err := strconv.ParseUint(whole+fraction, 10, 52)
	if err != nil || whole == "" || len(fraction) != 3 {
		return 0, false
	}
	if !hasNode {
		return FromClock(micros, 0), true
	}
	node, err := strconv.ParseUint(nodeText, 10, 32)
	return FromClock(micros, uint32(node)), err == nil && node <= MaxNode
}

// FormatDuration formats nanoseconds as time.Duration does. The state machines may not import
// package time.
func FormatDuration(nanos int64) string { return time.Duration(nanos).String() }

// ParseDuration is the inverse of FormatDuration.
func ParseDuration(text string) (time.Duration, error) { return time.ParseDuration(text) }
