package grade

import (
	"encoding/gob"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"conclave/repl/session"
)

// workerKinds holds what the test binary can be in place of the tests, by its first argument.
var workerKinds = map[string]func(args []string){
	"worker": func([]string) {
		if IsWorker(os.LookupEnv) {
			_ = Work(session.Config{}, os.Stdin, os.Stdout)
		}
	},
	"worker-without-gc": func([]string) {
		debug.SetGCPercent(-1)
		_ = Work(session.Config{}, os.Stdin, os.Stdout)
	},
	"exit-at-once":        func([]string) {},
	"crash-at-submission": func(args []string) { crashingWorker(args[0]) },
	"logger":              func(args []string) { loggingWorker(args[0]) },
}

func TestMain(m *testing.M) {
	if len(os.Args) > 1 && workerKinds[os.Args[1]] != nil {
		workerKinds[os.Args[1]](os.Args[2:])
		os.Exit(2)
	}
	os.Exit(m.Run())
}

// crashingWorker accepts the rubric, and prints a message in place of its first result.
func crashingWorker(message string) {
	in := gob.NewDecoder(os.Stdin)
	_ = in.Decode(new(assignment))
	_ = gob.NewEncoder(os.Stdout).Encode("")
	_ = in.Decode(new(delivery))
	fmt.Fprint(os.Stderr, message)
}

// oneEach returns a submission for each file.
func oneEach(files ...string) (list []Submission) {
	for _, file := range files {
		list = append(list, Submission{Path: file, Scripts: []string{file}})
	}
	return list
}

func newGrader(t *testing.T, rubric string) *Grader {
	return &Grader{
		Rubric: parse(t, rubric), Timeout: time.Minute, Memory: DefaultMemory,
		Args: []string{"worker"}, Files: findOptions(t).Reader,
	}
}

func TestWorkersGradeInOrder(t *testing.T) {
	g := newGrader(t, "# submission\n# task (1 point): x\nGET a => 1\n"+
		"# task (2 points): the cluster\nNODES => ROWS 2\nRANGES => from=b")
	g.Cluster = session.Config{Nodes: 2, Splits: []string{"b"}}
	var files []string
	dir := t.TempDir()
	for i, text := range []string{"PUT a 1", "", "SOURCE 0", "PUT a 1", "PUT a 2", "PUT a 1"} {
		files = append(files, writeFile(t, filepath.Join(dir, fmt.Sprint(i)), text))
	}
	for count, want := range map[int]string{len(files): "[3 2 2 3 2 3]", 2: "[3 2]"} {
		var scores []float64
		err := g.Run(oneEach(files...), func(res Result) bool {
			scores = append(scores, res.Score)
			return len(scores) < count
		})
		if err != nil || fmt.Sprint(scores) != want {
			t.Errorf("got %v and %v, want %s", scores, err, want)
		}
	}
}

func TestWorkersThatFail(t *testing.T) {
	g := newGrader(t, "# submission\n# task (1 point): x\nGET a => NIL")
	file := writeFile(t, filepath.Join(t.TempDir(), "a.kv"), "")
	for stderr, want := range map[string]string{
		"panic: x\ngoroutine 1":      "crashed (exit status 2): panic: x",
		"":                           "crashed (exit status 2)",
		"fatal error: out of memory": "memory limit: the system has no more",
	} {
		g.Args = []string{"crash-at-submission", stderr}
		if got, next := g.gradeOn(nil, newPolicy(t, file)); got.Reason != want || got.Ungraded ||
			next != nil {
			t.Errorf("%q: %+v", stderr, got)
		}
	}

	// A worker that does not start is not the student's fault.
	g.Args = []string{"worker"}
	g.Rubric.Source = []byte("no rubric")
	if got, _ := g.gradeOn(nil, newPolicy(t, file)); !got.Ungraded ||
		!strings.Contains(got.Reason, "r.kv:1") {
		t.Errorf("%+v", got)
	}
	g.Args = []string{"worker", "\x00"}
	if err := g.Run(nil, nil); err == nil ||
		!strings.HasPrefix(err.Error(), "cannot start a worker") {
		t.Errorf("got %v", err)
	}
}
