package lang

import (
	"strconv"
	"strings"

	"conclave/engine/protocol/timestamp"
)

type (
	// Clock is CLOCK node [OFFSET duration] [RATE n%].
	Clock struct {
		Node      NodeID
		HasOffset bool
		Offset    Dur `from:"-1000000000"`
		HasRate   bool
		Rate      Num `is:"percent" from:"1" to:"1000"`
	}

	// Clocks is CLOCKS.
	Clocks struct{}
)

var aPercentage = &arg{
	description: "a percentage, as in 50%", noun: "number", unit: "%",
	matches: func(word string) bool {
		return integerPattern().MatchString(strings.TrimSuffix(word, "%"))
	},
}

// timestamp consumes a timestamp: an integer, or a clock's timestamp as it is printed. Either may
// have the @ with which a commit prints it.
func (c *cursor) timestamp() Num {
	t := c.peek()
	text := strings.TrimPrefix(t.text, "@")
	if ts, err := strconv.ParseInt(text, 10, 64); err == nil && t.isWord() {
		c.take()
		return Num{V: ts, Text: t.text}
	}
	if ts, ok := timestamp.ParseClock(text); ok && t.isWord() {
		c.take()
		return Num{V: int64(ts), Text: t.text}
	}
	return c.num(aTimestamp)
}
