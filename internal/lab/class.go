package lab

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"conclave/internal/lab/check"
	"conclave/internal/lab/report"
	"conclave/repl/grade/class"
	"conclave/repl/grade/gradebook"
	"conclave/util/text/kvtext"
)

// gradeClass prints a row for each student, fills in the roster, and returns the exit code. The
// students run one at a time, so that each has the machine's time and memory alone.
func (r *runner) gradeClass(ctx context.Context) int {
	roster, err := r.book.OpenRoster()
	if err != nil {
		return printError(r.out, err)
	}
	r.files = &class.Reader{Encoding: r.book.Encoding}
	defer r.files.Close()
	found, err := class.Find([]string{r.class}, class.Options{Reader: r.files, IsListed: roster.Lister()})
	if err != nil {
		return printError(r.out, err)
	}
	found.Report(r.out.Stderr)
	if len(found.Students) == 0 {
		return printError(r.out, fmt.Errorf("no submissions in %s: each student needs a folder or a zip archive", r.class))
	}
	table := report.ClassTable{Stages: r.stages, IsCSV: r.book.CSV}
	r.show(table.Header())
	var grades []gradebook.Grade
	hasAnyRun := false
	for i, s := range found.Students {
		r.line.Prefix = fmt.Sprintf("student %d of %d: ", i+1, len(found.Students))
		best, err := r.gradeStudent(ctx, s)
		if ctx.Err() != nil {
			return exitFailed
		} else if err != nil {
			return printError(r.out, err)
		}
		hasRun := exitCodeOf(best.results) != exitCannotRun
		r.show(table.Row(s.Path, best.results, hasRun && best.notStarted == ""))
		ungraded := cmp.Or(best.limit, best.notStarted)
		if ungraded != "" && roster == nil { // a roster's report lists it
			fmt.Fprintln(r.out.Stderr, kvtext.Escape("conclave: "+s.Path+": not graded: "+ungraded))
		}
		hasAnyRun = hasAnyRun || hasRun
		grades = append(grades, gradebook.Grade{
			Student: s.Identity, Path: s.Path, Score: float64(report.Score(best.results)),
			Feedback: report.Feedback(best.results), Ungraded: ungraded,
			HasSeveralLanguages: hasSeveralLanguages(s),
		})
	}
	assignment := gradebook.Assignment{Name: r.assignmentName(), MaxScore: float64(len(r.stages))}
	switch {
	case !hasAnyRun:
		return printError(r.out, errors.New("no student's program starts, so no grade counts. Check the command after --"))
	case roster != nil && !roster.Write(assignment, grades, r.out.Stderr):
		return exitFailed
	}
	return 0
}

// assignmentName names the lab, and the stages if they are only a part of it.
func (r *runner) assignmentName() string {
	name := "lab-" + labName
	if len(r.stages) == len(check.Stages) {
		return name
	}
	name += "-stages"
	for _, stage := range r.stages {
		name += fmt.Sprint("-", stage.Number)
	}
	return name
}

// sourceExtensions has the extensions of source files, apart from headers and shell scripts.
var sourceExtensions = strings.Fields(`.c .cc .clj .cpp .cs .dart .erl .ex .exs .fs .go .hs .java .jl .js .cjs .mjs
	.kt .lua .ml .php .pl .py .rb .rkt .rs .scala .swift .ts .zig`)

// hasSeveralLanguages reports whether a student's attempts have more than one type of source file,
// such as a solution in Java and the unchanged starter in Python.
func hasSeveralLanguages(s *class.Student) bool {
	found := map[string]bool{}
	for _, attempt := range s.Attempts {
		for _, file := range attempt.Files {
			extension := strings.ToLower(path.Ext(file.Name))
			if slices.Contains(sourceExtensions, extension) {
				found[extension] = true
			}
		}
	}
	return len(found) > 1
}

// outcome is the result of an attempt. Its score is a grade only if notStarted and limit are "".
type outcome struct {
	results    []check.Result
	notStarted string // says why no program has started, which may be the fault of the grader's machine
	hasProgram bool   // the command names a file of the attempt
	limit      string // says which limit may have cost points
}

// gradeStudent returns the outcome of a student's best attempt.
func (r *runner) gradeStudent(ctx context.Context, s *class.Student) (best outcome, err error) {
	limit := ""
	for i, attempt := range s.Attempts {
		next, err := r.gradeAttempt(ctx, attempt)
		if err != nil {
			return best, fmt.Errorf("cannot make a folder for %s: %w", s.Path, err)
		}
		isBetter := next.notStarted == "" && report.Score(next.results) >= report.Score(best.results)
		if i == 0 || isBetter {
			best = next
		}
		limit = cmp.Or(limit, next.limit)
		if i == len(s.Attempts)-1 && next.hasProgram { // a later attempt replaces one that does not start
			limit = cmp.Or(limit, next.notStarted)
		}
	}
	if report.FirstFailure(best.results) >= 0 {
		best.limit = limit // that attempt might have been the best
	}
	return best, nil
}

// gradeAttempt runs the stages in a temporary copy of an attempt.
func (r *runner) gradeAttempt(ctx context.Context, attempt *class.Attempt) (outcome, error) {
	parent, err := os.MkdirTemp("", "conclave-lab-")
	if err != nil {
		return outcome{}, err
	}
	defer os.RemoveAll(parent)
	// The command may change to another user. So the copy is open to all, but its name is secret.
	root := filepath.Join(parent, rand.Text())
	if err := errors.Join(os.Chmod(parent, 0o711), os.Mkdir(root, 0o755)); err != nil {
		return outcome{}, err
	}
	attempt.UndoRenames(r.commandWords())
	innermost, err := attempt.Extract(root, r.files)
	if err != nil {
		failure := &check.Failure{Rule: check.Program, Summary: err.Error(), CannotRun: true}
		return outcome{results: failAll(r.stages, failure), limit: err.Error()}, nil
	}
	folder := r.workingFolder(root, innermost)
	if err := errors.Join(os.Chmod(folder, 0o777), r.restoreName(folder)); err != nil {
		return outcome{}, err
	}
	o := outcome{hasProgram: r.namesFileIn(folder)}
	o.results = r.runStages(ctx, folder)
	for _, result := range o.results {
		f := result.Failure
		if f == nil {
			continue
		}
		for i, line := range f.Output {
			f.Output[i] = strings.ReplaceAll(line, folder, ".") // the folder's name is random
		}
		failsToBoot := f.Rule == check.Program && f.Run == nil
		switch {
		case f.IsLimit:
			o.limit = cmp.Or(o.limit, fmt.Sprintf("stage %d: %s", result.Stage.Number, f.Summary))
		case failsToBoot && !o.hasProgram:
			o.notStarted = "the command names none of the student's files; " + report.Feedback(o.results)
		case f.CannotRun:
			o.notStarted = report.Feedback(o.results)
		}
	}
	return o, nil
}

// commandWords returns the arguments of the command, and the words of those that are lines for a shell.
func (r *runner) commandWords() []string {
	return slices.Concat(r.words, strings.Fields(strings.Join(r.words, " ")))
}

// namesFileIn reports whether a word of the command, such as mine.py or *.java, names a file in folder.
func (r *runner) namesFileIn(folder string) bool {
	return slices.ContainsFunc(r.commandWords(), func(word string) bool {
		matches, _ := fs.Glob(os.DirFS(folder), path.Clean(word))
		return slices.ContainsFunc(matches, func(name string) bool {
			info, err := os.Stat(filepath.Join(folder, name))
			return err == nil && !info.IsDir()
		})
	})
}

// restoreName gives a file that is the only one of its type the name in the command. A browser turns
// a second download of mine.py into "mine (1).py".
func (r *runner) restoreName(folder string) error {
	entries, err := os.ReadDir(folder)
	for word := range strings.FieldsSeq(strings.Join(r.words, " ")) {
		extension := filepath.Ext(word)
		isFileName := len(extension) > 1 && !strings.ContainsAny(word, `/\*?`)
		alike := slices.DeleteFunc(slices.Clone(entries), func(e os.DirEntry) bool {
			return e.IsDir() || filepath.Ext(e.Name()) != extension
		})
		if isFileName && len(alike) == 1 {
			return os.Rename(filepath.Join(folder, alike[0].Name()), filepath.Join(folder, word))
		}
	}
	return err
}

// workingFolder returns the folder between innermost and root in which a word of the command names
// a file, as src/mine.py does above src. The default is innermost.
func (r *runner) workingFolder(root, innermost string) string {
	for folder := innermost; len(folder) >= len(root); folder = filepath.Dir(folder) {
		exists := func(word string) bool {
			_, err := os.Stat(filepath.Join(folder, word))
			return err == nil
		}
		if slices.ContainsFunc(r.words, exists) {
			return folder
		}
	}
	return innermost
}

func failAll(stages []check.Stage, f *check.Failure) (results []check.Result) {
	for _, stage := range stages {
		results = append(results, check.Result{Stage: stage, Failure: f})
	}
	return results
}
