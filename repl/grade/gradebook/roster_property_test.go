package gradebook_test

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"conclave/repl/grade/class"
	"conclave/repl/grade/gradebook"
	"conclave/util/testutil/coursetest"
	"conclave/util/testutil/testsize"
)

// rosterShapes are headers, in which each assignment N has a column of grades and perhaps one of feedback.
var rosterShapes = []struct{ first, grade, feedback, last string }{
	{"Username", "HW%d", "Feedback HW%d", ""},
	{"NetID", "HW%d (100)", "HW%d feedback", ""},
	{"Username", "HW%d", "Comments", ""},
	{"Username", "HW%d", "", ""},
	{"Username", "HW%[1]d [Total Pts: 10 Score] |%[1]d", "Feedback to Learner", ""},
	{"Username", "HW%d Points Grade <Numeric MaxPoints:10>", "", "End-of-Line Indicator"},
}

const rosterStudents = 4

// generateRoster returns rows, and for each column the title of its assignment, or "".
func generateRoster(random *rand.Rand) (rows [][]string, owners []string) {
	shape := rosterShapes[random.IntN(len(rosterShapes))]
	rows = make([][]string, 1+rosterStudents)
	addColumn := func(header, owner string, cells ...string) {
		if header == "" {
			return
		}
		owners = append(owners, owner)
		rows[0] = append(rows[0], header)
		for i := 1; i < len(rows); i++ {
			rows[i] = append(rows[i], strings.ReplaceAll(cells[random.IntN(len(cells))], "$i", fmt.Sprint(i)))
		}
	}
	addColumn(shape.first, "", "s$i")
	for n := 1; n <= 1+random.IntN(2); n++ {
		title := fmt.Sprint("HW", n)
		addColumn(fmt.Sprintf(shape.grade, n), title, "", "", "", "Needs Grading", "0", "1", "7.50", "EX", "B+", "=B1*2")
		addColumn(strings.ReplaceAll(shape.feedback, "%d", fmt.Sprint(n)), title, "", "Good.", "=C1", "[conclave: old]")
	}
	addColumn(shape.last, "", "#")
	return rows, owners
}

func readRows(t *testing.T, file string) (src []byte, rows [][]string) {
	t.Helper()
	src, err := os.ReadFile(file)
	if err == nil {
		rows, err = csv.NewReader(bytes.NewReader(src)).ReadAll()
	}
	if err != nil {
		t.Fatal(err)
	}
	return src, rows
}

// rosterRun is one run of the grader, with the grades by row.
type rosterRun struct {
	column string
	grades map[int]gradebook.Grade
	report string
	ok     bool
}

func runOnRoster(random *rand.Rand, file string) rosterRun {
	run := rosterRun{column: []string{"", "", "HW1", "HW2", "HW3"}[random.IntN(5)], grades: map[int]gradebook.Grade{}}
	var grades []gradebook.Grade
	for _, i := range random.Perm(rosterStudents)[:1+random.IntN(rosterStudents)] {
		g := gradebook.Grade{Score: float64(random.IntN(2)), Feedback: fmt.Sprint(random.Int())}
		g.Student = class.Identity{Layout: class.Plain, Names: []string{fmt.Sprint("s", i+1)}}
		if random.IntN(5) == 0 {
			g.Ungraded = "timeout"
		}
		run.grades[i+1] = g
		grades = append(grades, g)
	}
	var report strings.Builder
	if roster, err := (gradebook.Options{Roster: file, Column: run.column}).OpenRoster(); err == nil {
		run.ok = roster.Write(gradebook.Assignment{Name: fmt.Sprint("hw", random.IntN(2)), MaxScore: 10}, grades, &report)
	}
	run.report = report.String()
	return run
}

var (
	enteredColumn = regexp.MustCompile(`entered .* in column (\d+)`)
	namedBackup   = regexp.MustCompile(`is kept as (.*)`)
)

// checkCells returns the first cell that the run should not have changed, or has not filled.
func (run rosterRun) checkCells(before, after [][]string, owners []string) error {
	column := -1
	if m := enteredColumn.FindStringSubmatch(run.report); m != nil {
		number, _ := strconv.Atoi(m[1])
		column = number - 1
	}
	for i := range after {
		g, hasGrade := run.grades[i]
		isGraded := hasGrade && g.Ungraded == "" && column >= 0
		for c, cell := range after[i] {
			old := append(slices.Clone(before[i]), "")[c]
			points, notNumber := strconv.ParseFloat(old, 64)
			isReplaceable := notNumber == nil && run.column != "" && points != g.Score
			isFillable := old == "" || old == "Needs Grading" || isReplaceable
			isRight := cell == old
			switch {
			case i == 0 && c == len(before[0]): // the header of a new column
				isRight = c == column
			case !isGraded:
			case c == column && isFillable:
				isRight = cell == fmt.Sprint(g.Score) && (run.column == "" || run.column == owners[c])
			case c != column && owners[c] == owners[column] && !strings.HasPrefix(old, "="):
				teachers, _, _ := strings.Cut(old, "[conclave")
				isRight = strings.HasPrefix(cell, teachers)
			}
			if !isRight {
				return fmt.Errorf("row %d, column %d: %q has become %q", i+1, c+1, old, cell)
			}
		}
		if hasGrade && run.ok {
			if points, err := strconv.ParseFloat(after[i][column], 64); err != nil || points != g.Score {
				return fmt.Errorf("row %d lacks its grade, but the run has succeeded", i+1)
			}
		}
	}
	return nil
}

// In any sequence of runs, only cells of the run's assignment change, and each old version of the
// file stays in the backup that the report names.
func TestNoRunLosesACell(t *testing.T) {
	t.Parallel()
	for seed := range testsize.Scale(10, 60, 400) {
		random := rand.New(rand.NewPCG(uint64(seed), 0))
		rows, owners := generateRoster(random)
		var text strings.Builder
		_ = csv.NewWriter(&text).WriteAll(rows)
		file := coursetest.WriteFile(t, filepath.Join(t.TempDir(), "r.csv"), text.String())
		backups := map[string][]byte{}
		for range 4 {
			oldSrc, before := readRows(t, file)
			run := runOnRoster(random, file)
			src, after := readRows(t, file)
			if len(after[0]) > len(owners) {
				owners = append(owners, after[0][len(owners)])
			}
			if err := run.checkCells(before, after, owners); err != nil {
				t.Fatalf("seed %d, --column %q: %v\n%s\n%s\n%s", seed, run.column, err, oldSrc, src, run.report)
			}
			if m := namedBackup.FindStringSubmatch(run.report); m != nil && backups[m[1]] == nil {
				backups[m[1]] = oldSrc
			} else if !bytes.Equal(src, oldSrc) {
				t.Fatalf("seed %d: the file has changed without a new backup:\n%s", seed, run.report)
			}
		}
		for name, want := range backups {
			if got, _ := readRows(t, name); !bytes.Equal(got, want) {
				t.Fatalf("seed %d: %s has\n%s\nwant\n%s", seed, name, got, want)
			}
		}
	}
}

// Equal points do not show that a list's column is another assignment's, but the backups do.
func TestSecondAssignmentNeedsItsOwnColumn(t *testing.T) {
	t.Chdir(t.TempDir())
	coursetest.WriteFile(t, "r.csv.1-before-other.bak", "Username\njo\nal\n")
	coursetest.WriteFile(t, "r.csv.2-before-hw.bak", "Username,grade\njo,2.5\nal,\n") // that run had a --column
	const roster = "Username,grade\njo,2.5\nal,\n"
	if got, report, ok := fillRoster(t, roster, gradebook.Options{}, "jo.kv|al.kv"); got != roster || ok || !strings.Contains(report, "--column") {
		t.Errorf("%s\n%s", got, report)
	}
}

func TestConcurrentRunsKeepEachOthersGrades(t *testing.T) {
	t.Parallel()
	const runs = 4
	file := coursetest.WriteFile(t, filepath.Join(t.TempDir(), "r.csv"), "Username\njo\n")
	grades := []gradebook.Grade{{Student: class.Identity{Layout: class.Plain, Names: []string{"jo"}}, Score: 1}}
	var group sync.WaitGroup
	for n := range runs {
		name := fmt.Sprint("HW", n)
		roster, err := gradebook.Options{Roster: file, Column: name}.OpenRoster()
		if err != nil {
			t.Fatal(err)
		}
		group.Go(func() { roster.Write(gradebook.Assignment{Name: name}, grades, io.Discard) })
	}
	group.Wait()
	if src, _ := readRows(t, file); !strings.HasSuffix(string(src), "jo"+strings.Repeat(",1", runs)+"\n") {
		t.Errorf("the roster is\n%s", src)
	}
}
