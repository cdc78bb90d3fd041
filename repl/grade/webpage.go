package grade

import (
	"path"
	"strings"

	"conclave/repl/course/webpage"
	"conclave/util/text/lazy"
)

var (
	titleLine   = lazy.Regexp(`^Exercise \d+: `)
	lessonsLine = lazy.Regexp(`^(Lessons?|Further reading): ([\w-]+(?:, [\w-]+)*)\.?$`)
)

// showOnPage sends the exercise to the web page, if there is one. res is nil until the run is graded.
func (r *Rubric) showOnPage(res *Result) {
	if webpage.Current == nil {
		return
	}
	comments, setup := r.preamble()
	name := strings.TrimSuffix(path.Base(r.File), ".kv")
	e := webpage.Exercise{Name: name, Title: name, Setup: setup, MaxScore: r.MaxScore()}
	for i, line := range comments {
		isHeading := len(comments) > 1 && comments[1] == "" || titleLine().MatchString(line)
		switch lessons := lessonsLine().FindStringSubmatch(line); {
		case lessons != nil:
			e.Lessons = append(e.Lessons, strings.Split(lessons[2], ", ")...)
			// The page has one list of links, so the text must say which of them are optional.
			if lessons[1] == "Further reading" {
				e.Text = append(e.Text, line)
			}
		case i == 0 && isHeading && line != "":
			e.Title = line
		default:
			e.Text = append(e.Text, line)
		}
	}
	for _, line := range r.remarks(res) {
		e.Text = append(e.Text, "", line)
	}
	for i, task := range r.Tasks {
		c := webpage.Criterion{Name: task.Name, Points: task.Points}
		if res != nil {
			c.IsMet, c.Hint = res.Tasks[i].Passed, res.Tasks[i].Output
		}
		e.Criteria = append(e.Criteria, c)
	}
	if res != nil {
		e.Score, e.IsGraded = res.Score, true
	}
	webpage.Current.ShowExercise(e)
}
