package quiz

import (
	"slices"
	"strings"
	"testing"

	"conclave/repl/course/lesson"
	"conclave/repl/lang"
	"conclave/scripts"
)

// guesses are ways to pick a choice without understanding the question. One returns "" where it does
// not apply.
var guesses = map[string]func(choices []string) string{
	"a":        func(c []string) string { return c[0] },
	"b":        func(c []string) string { return c[1] },
	"the last": func(c []string) string { return c[len(c)-1] },
	"yes":      startingWith("yes"),
	"no":       startingWith("no"),
	"the longest": func(c []string) string {
		return slices.MaxFunc(c, func(a, b string) int { return len(a) - len(b) })
	},
	"the shortest": func(c []string) string {
		return slices.MinFunc(c, func(a, b string) int { return len(a) - len(b) })
	},
}

func startingWith(word string) func([]string) string {
	return func(choices []string) string {
		for _, c := range choices {
			if all := words(c); len(all) > 0 && all[0] == word {
				return c
			}
		}
		return ""
	}
}

func questionsOf(l lesson.Lesson) (list []lang.Ask) {
	stmts, _ := lang.ParseFile(l.File(), l.Source)
	for _, st := range stmts {
		if q, is := st.Node.(lang.Ask); is && q.Choices != nil {
			list = append(list, q)
		}
	}
	return list
}

// No way of guessing may do much better than chance over all lessons, or get all of a lesson's four
// or more questions right.
func TestAnswersCannotBeGuessed(t *testing.T) {
	const margin = 1.3 // times the number of right answers that chance gives
	for name, guess := range guesses {
		right, byChance := 0, 0.0
		for _, l := range lesson.Course(scripts.Lessons) {
			questions, before := questionsOf(l), right
			for _, q := range questions {
				if choice := guess(q.Choices); choice != "" {
					byChance += float64(len(q.Answers)) / float64(len(q.Choices))
					if slices.ContainsFunc(q.Answers, func(a string) bool { return strings.EqualFold(a, choice) }) {
						right++
					}
				}
			}
			if len(questions) >= 4 && right-before == len(questions) {
				t.Errorf("%s: choosing %s is always right", l.Name, name)
			}
		}
		if float64(right) > margin*byChance {
			t.Errorf("choosing %s is right %d times, and by chance it would be %.0f", name, right, byChance)
		}
	}
}
