// Package recordtext words the content of a log record for the diagrams and the dashboard. WAL and
// TRACE have their own notation, which scripts compare. Keys are whole, and
// neither they nor values are escaped.
package recordtext

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"conclave/engine/protocol"
	"conclave/engine/protocol/keyspan"
	"conclave/engine/view"
)

const (
	maxItems = 4  // of a list
	maxRunes = 24 // of a value, and of a key in the notation of WAL
)

// Data describes the writes and the reads of a record: "bob=3, joe deleted; read acct/*".
func Data(p *view.Payload) string {
	var parts []string
	if p.NumWrites > 0 {
		parts = append(parts, List(view.Items(p.Writes), p.NumWrites, Write))
	}
	if p.NumReads > 0 {
		parts = append(parts, "read "+List(view.Items(p.Reads), p.NumReads, Read))
	}
	return strings.Join(parts, "; ")
}

// Write describes one write: "bob=3" or "joe deleted".
func Write(w view.Write) string {
	if w.Deleted {
		return w.Key + " deleted"
	}
	return w.Key + "=" + Shorten(w.Value)
}

// Read describes one read: "bob" or "acct/*".
func Read(s view.KeySpan) string {
	if isOneKey(s) {
		return s.From
	}
	return keyspan.Describe(s.From, s.To)
}

func isOneKey(s view.KeySpan) bool { return s.To == s.From+"\x00" }

// Keys yields the keys that a payload names, and the bounds of its spans. Some may be "".
func Keys(p *view.Payload) iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, w := range view.Items(p.Writes) {
			if !yield(w.Key) {
				return
			}
		}
		yieldBounds := func(s view.KeySpan) bool { return yield(s.From) && (isOneKey(s) || yield(s.To)) }
		for _, s := range view.Items(p.Reads) {
			if !yieldBounds(s) {
				return
			}
		}
		if yield(p.Key) {
			yieldBounds(view.KeySpan{From: p.From, To: p.To})
		}
	}
}

// WithWholeKeys takes a text that has the detail of a record in the notation of WAL, and restores
// the keys that this has cut. p is the record's payload.
func WithWholeKeys(text string, p *view.Payload) string {
	if !strings.Contains(text, "…") {
		return text
	}
	var b strings.Builder
	// The text has the items in the order of the payload. A value may look like the next key, so it
	// is skipped with its own key.
	restore := func(key, value string) {
		if before, after, found := strings.Cut(text, Shorten(key)+value); found {
			b.WriteString(before + key + value)
			text = after
		}
	}
	for _, w := range Shown(view.Items(p.Writes), p.NumWrites) {
		restore(w.Key, strings.TrimPrefix(Write(w), w.Key))
	}
	for _, s := range Shown(view.Items(p.Reads), p.NumReads) {
		restore(s.From, "")
		if !isOneKey(s) {
			restore(s.To, "")
		}
	}
	restore(p.Key, "")
	restore(p.From, "")
	restore(p.To, "")
	return b.String() + text
}

// Shown returns the items that List describes. It never leaves only one to be counted.
func Shown[T any](items []T, total int) []T {
	if total > maxItems+1 {
		return items[:min(len(items), maxItems)]
	}
	return items
}

// Omits reports whether the description of a record, even with its whole keys, leaves out any of its data.
func Omits(p *view.Payload) bool {
	writes := Shown(view.Items(p.Writes), p.NumWrites)
	hasLongValue := slices.ContainsFunc(writes, func(w view.Write) bool { return Shorten(w.Value) != w.Value })
	return len(writes) < p.NumWrites || hasLongValue || OmitsMoreThanWrites(p)
}

// OmitsMoreThanWrites is like Omits, but ignores the writes.
func OmitsMoreThanWrites(p *view.Payload) bool {
	ranges := view.Items(p.Ranges)
	omitsReads := len(Shown(view.Items(p.Reads), p.NumReads)) < p.NumReads
	return omitsReads || len(Shown(ranges, len(ranges))) < len(ranges) || Shorten(p.Name) != p.Name
}

// List describes the first items of a list of total items, and counts the others.
func List[T any](items []T, total int, describe func(T) string) string {
	var texts []string
	for _, item := range Shown(items, total) {
		texts = append(texts, describe(item))
	}
	if len(texts) < total {
		texts = append(texts, fmt.Sprintf("… %d more", total-len(texts)))
	}
	return strings.Join(texts, ", ")
}

// Shorten cuts a long value as WAL does, and ends it with an ellipsis.
func Shorten(s string) string {
	var starts []int // of the runes
	for start := range s {
		if starts = append(starts, start); len(starts) > maxRunes {
			return s[:starts[maxRunes-1]] + "…"
		}
	}
	return s
}

// Prewrite is Percolator's name for the first phase, which shares its message and its log record with
// two-phase commit.
const Prewrite = "PREWRITE"

// TypeName returns what a protocol calls a type of record or message.
func TypeName(typ string, id protocol.ID) string {
	if id == protocol.Percolator && (typ == view.RecordPrepared || typ == view.MsgPrepare) {
		return Prewrite
	}
	return typ
}
