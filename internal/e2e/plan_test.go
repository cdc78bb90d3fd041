package e2e

import (
	"fmt"
	"math"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"conclave/repl/lang"
)

const coursePage = "docs/reference/course.md"

// planEntry matches a name and its minutes in a week of a plan.
var planEntry = regexp.MustCompile("`([a-z0-9-]+)` (\\d+)")

// TestPagePlans checks that the two plans have seven weeks each, that they name every lesson and
// exercise and nothing else, and that their minutes are within a quarter of what the page's rule
// gives. -update rewrites the minutes.
func TestPagePlans(t *testing.T) {
	minutes := [2]map[string]int{lessonMinutes(t), exerciseMinutes(t)}
	planned := [2]map[string]bool{{}, {}}
	var page strings.Builder
	weeks := 0
	for line := range strings.Lines(pages(t)[coursePage]) {
		cells := strings.Split(line, "|") // "", week, lessons, exercises, "\n"
		if strings.HasPrefix(line, fmt.Sprintf("| %d: ", weeks%7+1)) && len(cells) == 5 {
			weeks++
			for kind := range minutes {
				cell := &cells[2+kind]
				*cell = planEntry.ReplaceAllStringFunc(*cell, func(entry string) string {
					m := planEntry.FindStringSubmatch(entry)
					stated, _ := strconv.Atoi(m[2])
					want, exists := minutes[kind][m[1]]
					if !exists || !*update && math.Abs(float64(stated-want)) > float64(want)/4 {
						t.Errorf("%s: exists %v, takes %d minutes", entry, exists, want)
					}
					planned[kind][m[1]] = true
					return fmt.Sprintf("`%s` %d", m[1], want)
				})
			}
		}
		page.WriteString(strings.Join(cells, "|"))
	}
	if weeks != 14 {
		t.Errorf("the plans have %d weeks", weeks)
	}
	for kind := range minutes {
		for name := range minutes[kind] {
			if !planned[kind][name] {
				t.Errorf("%s is in no plan", name)
			}
		}
	}
	if *update {
		if err := os.WriteFile(coursePage, []byte(page.String()), 0o666); err != nil {
			t.Error(err)
		}
	}
}

var (
	// planWeek matches a week of a plan: its number, its lessons and its exercises.
	planWeek = regexp.MustCompile(`(?m)^\| (\d): [^|]*\|([^|]*)\|([^|]*)\|$`)
	// neededLessons matches the lessons that an exercise needs.
	neededLessons = regexp.MustCompile(`Lessons?: ([a-z0-9, -]+)\.`)
)

// TestPlansTeachWhatExercisesNeed checks that a plan sets an exercise no earlier than the week of
// the last lesson that the exercise needs.
func TestPlansTeachWhatExercisesNeed(t *testing.T) {
	weeks := planWeek.FindAllStringSubmatch(pages(t)[coursePage], -1)
	if len(weeks) != 14 {
		t.Fatalf("the plans have %d weeks", len(weeks))
	}
	isTaught := map[string]bool{}
	for _, week := range weeks {
		if week[1] == "1" {
			clear(isTaught)
		}
		for _, entry := range planEntry.FindAllStringSubmatch(week[2], -1) {
			isTaught[entry[1]] = true
		}
		for _, entry := range planEntry.FindAllStringSubmatch(week[3], -1) {
			exercise := entry[1]
			needed := neededLessons.FindSubmatch(exerciseOutput(t, exercise))
			if needed == nil {
				t.Fatalf("the exercise %s names no lesson", exercise)
			}
			for name := range strings.SplitSeq(string(needed[1]), ", ") {
				if !isTaught[name] {
					t.Errorf("the exercise %s comes before the lesson %s:\n%s", exercise, name, week[0])
				}
			}
		}
	}
}

// exerciseOutput returns what `conclave exercise` prints with the given arguments.
func exerciseOutput(t *testing.T, args ...string) []byte {
	t.Helper()
	out, err := exec.Command("conclave", append([]string{"exercise"}, args...)...).Output()
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// lessonMinutes estimates each lesson: its running time, and a minute for each question.
func lessonMinutes(t *testing.T) map[string]int {
	minutes := map[string]int{}
	for _, l := range course(t) {
		d := parseLesson(t, &l)
		minutes[l.Name] = int(math.Ceil(d.seconds / 60))
		for _, st := range d.body {
			if _, is := st.Node.(lang.Ask); is {
				minutes[l.Name]++
			}
		}
	}
	return minutes
}

// exerciseMinutes estimates each exercise: ten minutes, and two for each statement of its solution,
// rounded up to a multiple of five.
func exerciseMinutes(t *testing.T) map[string]int {
	minutes := map[string]int{}
	for _, m := range regexp.MustCompile(`(?m)^ *\d* *([a-z-]+)  `).FindAllSubmatch(exerciseOutput(t), -1) {
		name := string(m[1])
		stmts, _ := lang.ParseFile(name, exerciseOutput(t, name, "--solution"))
		n := 10
		for _, st := range stmts {
			if !st.Arrow {
				n += 2
			}
		}
		minutes[name] = (n + 4) / 5 * 5
	}
	return minutes
}
