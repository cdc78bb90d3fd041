package exercise

import "strings"

// SetupMark is the comment that SAVE writes in an exercise, between the set-up and the student's statements. So the
// file can be graded on a set-up that has been corrected since. Students have stored this text: never change it.
const SetupMark = "# The set-up of the exercise ends here."

// BlankSetup empties the lines above the last SetupMark, and reports whether there is one. The comments stay, because
// they say which format the script has.
func BlankSetup(lines []string) (hasMark bool) {
	for i := len(lines) - 1; i >= 0; i-- {
		line := strings.Trim(lines[i], "\ufeff \t\r")
		if hasMark && !strings.HasPrefix(line, "#") {
			lines[i] = ""
		}
		hasMark = hasMark || line == SetupMark
	}
	return hasMark
}
