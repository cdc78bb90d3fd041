package syllabus

import (
	_ "embed"
	"strings"
)

// summaries has a line "NAME: TEXT" for each lesson. The text must not answer the lesson's questions.
//
//go:embed summaries.txt
var summaries string

// Summary returns what the built-in lesson with the given name will show, or "".
func Summary(name string) string {
	for line := range strings.Lines(summaries) {
		if text, found := strings.CutPrefix(line, name+": "); found {
			return strings.TrimSpace(text)
		}
	}
	return ""
}
