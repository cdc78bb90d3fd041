package lesson

import (
	"slices"
	"strings"
)

// HasParagraphSteps reports whether the lines of a script have the comment with which it chooses its own steps.
// A step is then everything up to the next blank line, PAUSE or ASK. Its SAYs form one caption, which appears
// together with the results.
func HasParagraphSteps(lines []string) bool {
	return slices.ContainsFunc(lines, func(line string) bool { return strings.TrimSpace(line) == "# steps: paragraphs" })
}

// IsHidden reports whether a line is marked as one that only prepares the cluster or checks a result. If the script
// HasParagraphSteps, the statements of such a line run without being shown.
func IsHidden(line string) bool { return strings.HasSuffix(strings.TrimSpace(line), "# hidden") }
