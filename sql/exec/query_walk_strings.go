package exec

import (
	"slices"
	"sort"
	"strings"

	"conclave/engine"
	"conclave/sql/schema"
)

// A string in the middle of a key ends in a slash, and its own slashes are escaped. So the keys are out
// of order wherever a string has a byte up to '/': "a b/" sorts before "a/". With Order.SortsStrings a
// walker restores the order. It sorts each page, and splits the span at the page's last string.

// receiveWhole takes the walker's first page, which is from one end of its whole span. That saves a small
// index a scan for each of its parts. A full page is dropped, because the strings that follow it may sort first.
func (w *walker) receiveWhole(page []engine.Pair) {
	parts := w.ascendingParts()
	for i := 0; i < len(parts) && !w.isLarge; i++ {
		isOutside := func(p engine.Pair) bool { return p.Key < parts[i].span.From || p.Key >= parts[i].span.To }
		pairs := slices.DeleteFunc(slices.Clone(page), isOutside)
		if parts[i].unsortedFrom > 0 {
			sortByString(pairs, w.stringAt)
		}
		if w.IsReverse {
			slices.Reverse(pairs)
		}
		parts[i] = walkPart{pairs: pairs}
	}
	w.setParts(parts)
}

// splitAt divides the keys of part from prefix on into parts whose strings are in ascending order.
func (part walkPart) splitAt(prefix string) (parts []walkPart) {
	add := func(from, to string, unsortedFrom int) {
		span := schema.Span{From: max(part.span.From, from), To: min(part.span.To, to)}
		parts = append(parts, walkPart{span: span, unsortedFrom: unsortedFrom})
	}
	add(prefix+"/", prefix+"0", 0) // the string ends here
	add(prefix, prefix+"%", len(prefix)+1)
	add(prefix+"%25", prefix+"%26", len(prefix)+len("%25"))
	add(prefix+"&", prefix+"/", len(prefix)+1)
	add(prefix+"%2F", prefix+"%2G", len(prefix)+len("%2F"))
	add(prefix+"0", part.span.To, part.unsortedFrom)
	return parts
}

// orderedPrefix returns the start of a key that compares with other keys of the part as its string does.
func (part walkPart) orderedPrefix(key string) string {
	if part.unsortedFrom == 0 || len(key) < part.unsortedFrom {
		return key
	}
	return key[:part.unsortedFrom] + schema.OrderedPrefix(key[part.unsortedFrom:])
}

// splitAfterStrings returns the pairs of a full page that precede all unread strings, and the parts after them.
func (part walkPart) splitAfterStrings(page []engine.Pair) ([]engine.Pair, []walkPart) {
	prefix := part.orderedPrefix(page[len(page)-1].Key)
	n := slices.IndexFunc(page, func(p engine.Pair) bool { return strings.HasPrefix(p.Key, prefix) })
	part.span.From = page[n].Key
	return page[:n], part.splitAt(prefix)
}

// splitBeforeStrings returns the pairs of a full page of a reverse scan that follow all unread strings, and the
// parts before them.
func (part walkPart) splitBeforeStrings(page []engine.Pair) ([]engine.Pair, []walkPart) {
	prefix := part.orderedPrefix(page[0].Key)
	part.span.To = min(part.span.To, prefix+"0")
	n := sort.Search(len(page), func(i int) bool { return page[i].Key >= part.span.To })
	lower := part
	lower.span.To = prefix
	return page[n:], append([]walkPart{lower}, part.splitAt(prefix)...)
}

// sortByString sorts pairs by the string that starts at an offset in their keys.
func sortByString(pairs []engine.Pair, offset int) {
	slices.SortStableFunc(pairs, func(a, b engine.Pair) int {
		return strings.Compare(schema.FirstPart(a.Key[offset:]), schema.FirstPart(b.Key[offset:]))
	})
}
