package grade

import (
	"embed"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"

	"conclave/repl/lang"
)

// exerciseFiles has a folder NUMBER-NAME for each exercise, with rubric.kv and solution.kv. The
// rubric starts with the task text as comments, whose first line is "# Exercise NUMBER: TITLE".
//
//go:embed exercises
var exerciseFiles embed.FS

// Exercise is a rubric with a name. A built-in one also has a number, a title and a solution.
type Exercise struct {
	Number   int
	Name     string
	Title    string
	Rubric   *Rubric
	Solution string
}

// Exercises returns the built-in exercises in order.
func Exercises() (list []Exercise) {
	folders, _ := fs.Glob(exerciseFiles, "exercises/*")
	for _, folder := range folders {
		src, _ := exerciseFiles.ReadFile(folder + "/rubric.kv")
		solution, _ := exerciseFiles.ReadFile(folder + "/solution.kv")
		digits, name, _ := strings.Cut(path.Base(folder), "-")
		number, _ := strconv.Atoi(digits) // a test checks the numbers
		_, title, _ := strings.Cut(splitLines(src)[0], ": ")
		rubric, err := ParseRubric(name, src)
		if err != nil {
			panic(err) // a test parses every exercise
		}
		list = append(list, Exercise{number, name, title, rubric, string(solution)})
	}
	slices.SortStableFunc(list, func(a, b Exercise) int { return a.Number - b.Number })
	return list
}

// FindExercise returns the exercise with the given name or number.
func FindExercise(name string) (Exercise, bool) {
	for _, e := range Exercises() {
		if strings.EqualFold(e.Name, name) || strconv.Itoa(e.Number) == name {
			return e, true
		}
	}
	return Exercise{}, false
}

// Text returns the task for students, with its set-up and points. It consists of comments, so a
// submission can start from it.
func (e Exercise) Text() string {
	var b strings.Builder
	for _, line := range e.Rubric.Assignment() {
		b.WriteString(strings.TrimRight("# "+line, " ") + "\n")
	}
	fmt.Fprintf(&b, "#\n# Write your statements below, and check them with:\n"+
		"#   conclave grade --rubric %[1]s FILE.kv\n"+
		"# Or work at the prompt:\n#   conclave exercise %[1]s --start\n", lang.Escape(e.Name))
	return b.String()
}
