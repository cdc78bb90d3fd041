package grade

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"conclave/repl/course/exercise"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session"
)

// BuiltIn implements session.Exercises for the exercises that Exercises returns.
type BuiltIn struct{}

// List returns the exercises in order.
func (BuiltIn) List() (list []exercise.Entry) {
	for _, e := range Exercises() {
		list = append(list, exercise.Entry{Number: e.Number, Name: e.Name, Title: e.Title})
	}
	return list
}

// Find returns the exercise with a name or number, or nil.
func (BuiltIn) Find(name string, config session.Config) *exercise.Exercise {
	if e, found := FindExercise(name); found {
		return e.Rubric.forPrompt(config)
	}
	return nil
}

// Instructions returns the lines that follow the Assignment at the prompt.
func Instructions(r *Rubric) string {
	return "SCORE shows your points, and BACK undoes a statement.\n" +
		"SAVE " + lang.Quote(r.submissionName()) + " writes your submission."
}

// submissionName returns a file name that differs between exercises, and from the rubric's own.
func (r *Rubric) submissionName() string {
	if _, err := os.Stat(r.File); err != nil && filepath.Ext(r.File) == "" { // a built-in exercise
		return r.File + ".kv"
	}
	name := strings.TrimSuffix(filepath.Base(r.File), filepath.Ext(r.File))
	folder := filepath.Base(filepath.Dir(r.File))
	if name == "rubric" && filepath.IsLocal(folder) && folder != "." {
		name = folder
	}
	return name + "-answer.kv"
}

// Open returns sessions for solving the exercise at the prompt: the set-up has run, and SCORE
// grades the run so far as `conclave grade` would grade its SAVE. SOURCE of such a file continues it.
func (r *Rubric) Open(config session.Config) (sess *session.Sessions, err error) {
	promptConfig := config
	promptConfig.Tooling.RubricFile = r.File
	if sess, err = r.runSetup(promptConfig, 0, nil); err != nil {
		return nil, err
	}
	sess.SetPolicy(session.Prompt)
	sess.Tooling().SetExactReplay(false)
	sess.Tooling().StartExercise(r.forPrompt(config))
	r.showOnPage(nil)
	return sess, nil
}

// forPrompt returns the exercise for sessions with the given configuration.
func (r *Rubric) forPrompt(config session.Config) *exercise.Exercise {
	// The tasks run on a cluster that has no terminal.
	config.Screen, config.Pause, config.Sourced, config.Progress = false, nil, nil, nil
	// sourceNote is the note on the latest saved answer that SOURCE has run. The script that SCORE grades has today's set-up.
	var sourceNote string
	return &exercise.Exercise{
		Name: r.File, Setup: r.setup,
		Assignment: strings.Join(append(r.Assignment(), "", Instructions(r)), "\n"),
		WithoutSetup: func(script []byte) (rest []byte, note string) {
			rest, note = r.withoutSetup(config, script)
			sourceNote = cmp.Or(note, sourceNote)
			return rest, note
		},
		Grade: func(script []byte) (*result.Table, string, error) {
			res, _, err := r.grade(config, "SCORE", script, session.ReadScript)
			if err != nil {
				return nil, "", err
			}
			if sourceNote != "" {
				res.Notes = append(res.Notes, sourceNote)
			}
			r.showOnPage(&res)
			tasks, remarks := r.scoreSheet(res)
			return tasks, remarks, nil
		},
	}
}

// scoreSheet returns a row for each task and one for the total, and why each failed task failed.
func (r *Rubric) scoreSheet(res Result) (*result.Table, string) {
	t := result.NewTable("score", "max", "task")
	t.Columns[0].Kind, t.Columns[1].Kind = result.Decimal, result.Decimal
	var remarks strings.Builder
	for _, line := range r.remarks(&res) {
		fmt.Fprintln(&remarks, line)
	}
	for i, task := range r.Tasks {
		t.Add(formatPoints(r.earned(res, i)), formatPoints(task.Points), task.Name)
		if !res.Tasks[i].Passed {
			fmt.Fprintf(&remarks, "Task %d: %s\n", i+1, res.Tasks[i].Output)
		}
		for _, message := range res.Tasks[i].Warnings {
			fmt.Fprintf(&remarks, "Task %d: warning: %s\n", i+1, message)
		}
	}
	t.Add(formatPoints(res.Score), formatPoints(r.MaxScore()), "total")
	return t, remarks.String()
}

// remarks returns a sentence for each warning about the rubric, and for each note of res, which may be nil.
func (r *Rubric) remarks(res *Result) (lines []string) {
	for _, warning := range r.warnings {
		lines = append(lines, "Warning: this exercise has a mistake, which can change your points. Tell its author: "+warning)
	}
	if res != nil {
		for _, note := range res.Notes {
			lines = append(lines, "Note: "+note+".")
		}
	}
	return lines
}

// preamble returns the comments of the set-up, and its statements, which it indents.
func (r *Rubric) preamble() (comments, setup []string) {
	for _, line := range splitLines(r.Source)[:r.markerLine-1] {
		line = strings.TrimRight(line, " \t\r")
		switch comment, isComment := strings.CutPrefix(line, "#"); {
		case strings.HasPrefix(line, "#!"), lang.IsRulesComment(line):
		case isComment:
			comments = append(comments, strings.TrimPrefix(comment, " "))
		case line != "":
			setup = append(setup, "  "+line)
		}
	}
	return comments, setup
}

// Assignment returns the lines that tell a student what to do: the comments of the set-up, its
// statements, and the tasks with their points.
func (r *Rubric) Assignment() []string {
	lines, setup := r.preamble()
	if setup != nil {
		lines = append(append(lines, "", "These statements run before yours:"), setup...)
	}
	lines = append(lines, "", "Points:")
	for _, task := range r.Tasks {
		lines = append(lines, fmt.Sprintf("  %s  %s", formatPoints(task.Points), task.Name))
	}
	if lines[0] == "" {
		return lines[1:]
	}
	return lines
}

// Statements returns the statements of the set-up, the prologue and the tasks, in order.
func (r *Rubric) Statements() []lang.Statement {
	stmts := slices.Concat(r.setup, r.prologue)
	for _, task := range r.Tasks {
		stmts = append(stmts, task.stmts...)
	}
	return stmts
}
