package kvtext

import "strings"

// A line that is being entered keeps its pasted tabs, because they may be a part of a string.

// EscapeExceptTabs is Escape for such a line.
func EscapeExceptTabs(line string) string {
	parts := strings.Split(line, "\t")
	for i, part := range parts {
		parts[i] = Escape(part)
	}
	return strings.Join(parts, "\t")
}

// TabsAsSpaces returns such a line as it is drawn.
func TabsAsSpaces(line string) string { return strings.ReplaceAll(line, "\t", " ") }
