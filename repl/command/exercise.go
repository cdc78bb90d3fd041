package command

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"conclave/repl"
	"conclave/repl/course/exercise"
	"conclave/repl/grade"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/osfile/paths"
)

// exerciseFlags holds the flags of `conclave exercise`.
type exerciseFlags struct{ start, rubric, solution bool }

// Exercise returns the command `conclave exercise`.
func Exercise() *Command {
	e := &exerciseFlags{}
	return &Command{
		Name:    "exercise",
		Summary: "list the exercises, or solve one at the prompt",
		Usage:   []string{"exercise [EXERCISE | FILE] [--start] [--rubric] [--solution]"},
		Help: `Without an argument, lists the built-in exercises. An exercise is selected by
name or number, or is a rubric file of your own.

With --start, runs the set-up and opens the prompt. There SCORE shows the points
so far, and SAVE writes the file to hand in:

  conclave exercise write-skew --start

Without a flag, prints the task as comments, to write the answer in an editor:

  conclave exercise write-skew > write-skew.kv
  conclave grade --rubric write-skew write-skew.kv`,
		Cluster: true,
		Flags: func(o *repl.Options, f *flag.FlagSet) {
			f.BoolVar(&e.start, "start", false, "run the set-up, and open the prompt")
			f.BoolVar(&e.rubric, "rubric", false, "print the rubric, to adapt it")
			f.BoolVar(&e.solution, "solution", false, "print a solution that earns all points")
			f.BoolVar(&o.JSON, "json", false, "with --start: print each result as one line of JSON")
		},
		Run: e.run,
	}
}

func (e *exerciseFlags) run(o *repl.Options, args []string) int {
	switch {
	case o.JSON && !e.start:
		return Usage(o, "exercise", "exercise takes --json only with --start")
	case len(args) == 0 && *e == exerciseFlags{}:
		return o.Print(exercise.Table(grade.BuiltIn{}.List()))
	case len(args) != 1 || e.solution && (e.rubric || e.start):
		return Usage(o, "exercise", "give one exercise, and at most one of --start, --rubric and "+
			"--solution")
	}
	chosen, isBuiltIn := grade.FindExercise(args[0])
	if isBuiltIn {
		o.IgnoreClusterFlags(chosen.Name)
	} else {
		if _, err := os.Stat(args[0]); err != nil {
			return Usage(o, "exercise", "there is no exercise %s%s", args[0], nearExercise(args[0]))
		}
		rubric, err := loadRubric(o, args[0])
		if err != nil {
			return fail(o, err)
		}
		chosen = grade.Exercise{Name: args[0], Rubric: rubric}
	}
	switch {
	case e.start: // `--start --rubric FILE`, as for grade, also gets here
		o.Exercise = chosen.Rubric
		return repl.Run(o)
	case e.rubric:
		return o.Print(string(chosen.Rubric.Source))
	case e.solution && !isBuiltIn:
		return Usage(o, "exercise", "only the built-in exercises have a solution")
	case e.solution:
		return o.Print(chosen.Solution)
	}
	return o.Print(chosen.Text())
}

// loadRubric reads the file called name or, failing that, the rubric of the built-in exercise.
func loadRubric(o *repl.Options, name string) (*grade.Rubric, error) {
	src, err := session.ReadScript(name)
	if err == nil {
		return grade.ParseRubricFor(name, src, o.NodeNames)
	}
	if info, statErr := os.Stat(name); statErr != nil || info.IsDir() {
		if e, found := grade.FindExercise(name); found {
			o.IgnoreClusterFlags(e.Name)
			return e.Rubric, nil
		}
	}
	if errors.Is(err, fs.ErrNotExist) {
		err = errors.New("no such file or exercise" + nearExercise(name))
	}
	return nil, fmt.Errorf("%s: %w", name, err)
}

func nearExercise(name string) string {
	var names []string
	for _, e := range grade.Exercises() {
		names = append(names, e.Name)
	}
	return Near(name, names)
}

// fail prints an error in the input files, and returns the exit code.
func fail(o *repl.Options, err error) int {
	if pathErr, is := err.(*fs.PathError); is {
		err = fmt.Errorf("%s: %w", pathErr.Path, paths.Cause(err))
	}
	for line := range strings.SplitSeq(err.Error(), "\n") {
		fmt.Fprintln(o.Stderr, "conclave: "+lang.Escape(line))
	}
	return exitUsage
}
