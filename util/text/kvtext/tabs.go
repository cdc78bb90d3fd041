package kvtext

import "strings"

// A line that is being entered keeps its pasted tabs, because they may be a part of a string.

// EscapeExceptTabs is EscapeUnsafe for such a line.
func EscapeExceptTabs(line string) string {
	parts := strings.Split(line, "\t")
	for i, part := range parts {
		parts[i] = EscapeUnsafe(part)
	}
	return strings.Join(parts, "\t")
}

// TabsAsSpaces returns such a line as it is drawn.
func TabsAsSpaces(line string) string { return strings.ReplaceAll(line, "\t", " ") }

// UnquotedTabsAsSpaces replaces the tabs that cannot be in a string: those before the first quote, and after the last.
func UnquotedTabsAsSpaces(line string) string {
	const quotes = `'"$“”‘’`
	first, last := strings.IndexAny(line, quotes), strings.LastIndexAny(line, quotes)
	if first < 0 {
		return TabsAsSpaces(line)
	}
	return TabsAsSpaces(line[:first]) + line[first:last] + TabsAsSpaces(line[last:])
}
