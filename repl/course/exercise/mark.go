package exercise

import (
	"slices"
	"strings"
)

// SetupMark is the comment that SAVE writes in an exercise, between the set-up and the student's statements. So the
// file can be graded on a set-up that has been corrected since. Students have stored this text: never change it.
const SetupMark = "# The set-up of the exercise ends here."

// SetupLines returns a copy of the lines up to the last SetupMark, or nil if there is none.
func SetupLines(lines []string) []string {
	for i, line := range slices.Backward(lines) {
		if trim(line) == SetupMark {
			return slices.Clone(lines[:i+1])
		}
	}
	return nil
}

// BlankSetup empties the lines above the last SetupMark, and reports whether there is one. The comments stay, because
// they say which format the script has.
func BlankSetup(lines []string) (hasMark bool) {
	setup := SetupLines(lines)
	for i, line := range setup {
		if !strings.HasPrefix(trim(line), "#") {
			lines[i] = ""
		}
	}
	return setup != nil
}

func trim(line string) string { return strings.Trim(line, "\ufeff \t\r") }
