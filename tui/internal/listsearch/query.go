// Package listsearch filters the dashboard's lists: the log and the keys of a node, the events and the
// results.
//
// A filter keeps the items that contain each of its words, ignoring case and escapes. It is applied
// before a list is limited, and before a row is wrapped. An item whose text is cut all the same, as a
// very long value is, counts as searched only in part.
package listsearch

import (
	"slices"
	"strings"
)

// Query is the words of a filter, in lower case. An empty query matches everything.
type Query []string

// Parse returns the query of a filter.
func Parse(filter string) Query { return strings.Fields(strings.ToLower(filter)) }

// Matches reports whether each word is in one of texts.
func (q Query) Matches(texts ...string) bool {
	if len(q) == 0 {
		return true
	}
	text := strings.ToLower(strings.Join(texts, " "))
	return !slices.ContainsFunc(q, func(word string) bool { return !contains(text, word) })
}

// Without returns the words that are in none of texts.
func (q Query) Without(texts ...string) Query {
	return slices.DeleteFunc(slices.Clone(q), func(word string) bool { return Query{word}.Matches(texts...) })
}

// contains reports whether text has word, whether or not either is escaped. The value C:\My Files is
// shown as it is in a log, and as "C:\\My Files" among the keys.
func contains(text, word string) bool {
	if strings.Contains(text, word) {
		return true
	}
	return strings.ContainsAny(word, `\"`) && strings.Contains(withoutEscapes(text), withoutEscapes(word))
}

// withoutEscapes shortens each run of backslashes to one, and removes it before a double quote. The
// result is the same however often a text has been quoted.
func withoutEscapes(text string) string {
	for strings.Contains(text, `\\`) {
		text = strings.ReplaceAll(text, `\\`, `\`)
	}
	return strings.ReplaceAll(text, `\"`, `"`)
}

// Select returns the parts of an item, such as the writes of a record, that show why it matches q:
// those that have all the words, or else the first part that has each word. It returns nil for an
// empty query.
func Select[T any](q Query, parts []T, textOf func(T) string) (selected []T) {
	if len(q) == 0 {
		return nil
	}
	for _, part := range parts {
		if q.Matches(textOf(part)) {
			selected = append(selected, part)
		}
	}
	if selected != nil {
		return selected
	}
	for _, part := range parts {
		if rest := q.Without(textOf(part)); len(rest) < len(q) {
			selected = append(selected, part)
			q = rest
		}
	}
	return selected
}

// Count says how much a filter has searched and found.
type Count struct {
	NumMatches, NumSearched int
	NumOmitted              int // the items that exist, but were not searched
	NumPartial              int // the searched items that do not match, but whose text is cut
}

// Add counts a searched item, and returns isMatch.
func (c *Count) Add(isMatch, isCut bool) bool {
	c.NumSearched++
	if isMatch {
		c.NumMatches++
	} else if isCut {
		c.NumPartial++
	}
	return isMatch
}
