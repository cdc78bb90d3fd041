//go:build unix

package difftest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"conclave/util/testutil/golden"
)

// An .answers file has PostgreSQL's answers to some test cases, which empty lines separate:
//
//	# the name of the case
//	a: UPDATE t SET v = 1	=> a: [] 1
//	b: UPDATE t SET v = 2	=> b: waits
//
// An answer has the rows in brackets, and then their count or the command's tag.
const answerSeparator = "\t=> "

// recording is one case of an .answers file.
type recording struct {
	name  string
	steps []recordedStep
}

type recordedStep struct {
	statement string // as oneLine returns it
	answer    string
}

func (r *recording) add(statement, answer string) {
	r.steps = append(r.steps, recordedStep{oneLine(statement), answer})
}

// answer returns the answer of step i. It fails the test if that step has another statement.
func (r *recording) answer(t *testing.T, i int, statement string) string {
	if i >= len(r.steps) || r.steps[i].statement != oneLine(statement) {
		t.Fatalf("the recording of %s is out of date at step %d: %s\n%s", r.name, i+1, statement, howToRecord)
	}
	return r.steps[i].answer
}

const howToRecord = "record it with CONCLAVE_TEST_POSTGRES=1 and -update"

var commentLine = regexp.MustCompile(`(?m)^\s*--.*$`)

// oneLine removes the comment lines of a statement, and replaces each run of white space by a space.
func oneLine(statement string) string {
	return strings.Join(strings.Fields(commentLine.ReplaceAllString(statement, "")), " ")
}

// readRecordings returns the cases of a file in testdata.
func readRecordings(t *testing.T, file string) (cases []recording) {
	text, err := os.ReadFile(filepath.Join("testdata", file))
	if err != nil {
		t.Fatalf("%v: %s", err, howToRecord)
	}
	for part := range strings.SplitSeq(strings.TrimSuffix(string(text), "\n"), "\n\n") {
		lines := strings.Split(part, "\n")
		r := recording{name: strings.TrimPrefix(lines[0], "# ")}
		for _, line := range lines[1:] {
			statement, answer, _ := strings.Cut(line, answerSeparator)
			r.steps = append(r.steps, recordedStep{statement, answer})
		}
		cases = append(cases, r)
	}
	return cases
}

// checkRecordings compares a file in testdata with what PostgreSQL has just answered.
func checkRecordings(t *testing.T, file string, cases ...recording) {
	var text strings.Builder
	for i, r := range cases {
		if i > 0 {
			text.WriteString("\n")
		}
		fmt.Fprintf(&text, "# %s\n", r.name)
		for _, step := range r.steps {
			fmt.Fprintln(&text, step.statement+answerSeparator+step.answer)
		}
	}
	golden.Hold(t, filepath.Join("testdata", file), text.String())
}
