package lab

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"conclave/internal/lab/check"
	"conclave/internal/lab/labtest"
	"conclave/repl"
	"conclave/repl/command"
	"conclave/util/testutil/testsize"
	"conclave/util/text/shellword"
)

func TestMain(m *testing.M) {
	labtest.ServeIfAsked()
	m.Run()
}

// conclave runs `conclave lab`, and returns its exit code and all its output.
func conclave(t testing.TB, args ...string) (int, string) {
	t.Helper()
	out, err := os.Create(filepath.Join(t.TempDir(), "out"))
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	o := &repl.Options{Stdout: out, Stderr: out, LookupEnv: os.LookupEnv}
	code := command.New(command.Scripts(), Command()).Run(o, append([]string{"lab"}, args...))
	return code, read(t, out.Name())
}

func expect(t *testing.T, args []string, wantCode int, want string) {
	t.Helper()
	if code, out := conclave(t, args...); code != wantCode || !strings.Contains(out, want) {
		t.Errorf("%q: want exit code %d and %q, got %d and\n%s", args, wantCode, want, code, out)
	}
}

func read(t testing.TB, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func solve(options string, flags ...string) []string {
	return append(append(append([]string{"2pc"}, flags...), "--"), labtest.Command(options)...)
}

func TestCommandLine(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		args []string
		code int
		want string
	}{
		{nil, 0, "2pc   write two-phase commit"},
		{[]string{"2pc"}, 0, "RULES"},
		{[]string{"raft"}, 2, "there is no lab raft"},
		{[]string{"2pc", "--json"}, 2, "name your program"},
		{[]string{"2pc", "--start", "cobol"}, 2, "python, go, java or javascript"},
		{solve("", "--stage", "10"), 2, "from 1 to 9"},
		{solve("", "--stage", "1"), 0, "Stage 1 passes"},
		{solve("", "--stage", "3-1"), 2, "from 1 to 9"},
		{solve("", "--stage", "1-2"), 0, "The 2 chosen stages pass"},
		{solve("", "--csv"), 2, "need --class"},
		{solve("hangs", "--timeout", "1ms", "--json"), 1, `9 two transactions                 out of time`},
		{solve("syntax-error"), 2, "SyntaxError: line 3"},
	} {
		expect(t, c.args, c.code, c.want)
	}
}

func TestPrograms(t *testing.T) {
	testsize.NeedFull(t)
	t.Parallel()
	expect(t, solve(""), 0, "All 9 stages pass")
	expect(t, solve("reads-in-chunks", "--stage", "1"), 0, "Stage 1 passes")
	expect(t, solve("last-vote-decides"), 1, "no fault\nFAIL  2 abort")
	expect(t, solve("always-commits", "--json"), 1, `{"score":1,"max_score":9,`)
	expect(t, solve("to-for-send"), 1, `"to" instead of "send"`)
	expect(t, solve("joins-lines last-vote-decides"), 1, "Broken rule: consent")
	expect(t, solve("quotes-effect counts-votes", "--stage", "4-5", "--json"), 1, `{"score":1,`)
	expect(t, solve("state-first"), 1, "after its state")
	expect(t, solve("throws"), 1, `panic: \x1b[2J<b>no such key`)
}

func TestTaskFitsAndNamesTheStages(t *testing.T) {
	for line := range strings.SplitSeq(task, "\n") {
		if len(line) > 80 {
			t.Errorf("too long: %s", line)
		}
	}
	for _, s := range check.Stages {
		if !strings.Contains(task, "\n  "+string(rune('0'+s.Number))+" "+s.Name+"  ") {
			t.Errorf("the task lacks stage %d", s.Number)
		}
	}
}

func TestGrading(t *testing.T) {
	t.Parallel()
	junit, svg := filepath.Join(t.TempDir(), "junit.xml"), filepath.Join(t.TempDir(), "run.svg")
	code, out := conclave(t, solve("always-commits", "--stage", "2", "--json", "--junit", junit, "--svg", svg)...)
	var grade struct {
		Score    int
		MaxScore int `json:"max_score"`
		Tests    []struct{ Name, Status, Rule, Output string }
	}
	if err := json.Unmarshal([]byte(out), &grade); err != nil || code != 1 {
		t.Fatalf("exit code %d, %v\n%s", code, err, out)
	}
	if grade.Score != 0 || grade.MaxScore != 1 || grade.Tests[0].Status != "failed" || grade.Tests[0].Rule != "consent" {
		t.Errorf("the grade is %+v", grade)
	}
	if !strings.Contains(read(t, junit), `tests="1" failures="1"`) || !strings.Contains(read(t, svg), "Stage 2, abort.") {
		t.Error(read(t, junit), read(t, svg))
	}
	code, out = conclave(t, "2pc", "--json", "--", "no-such-program")
	if err := json.Unmarshal([]byte(out), &grade); err != nil || code != 2 || grade.Score != 0 || grade.MaxScore != 9 {
		t.Errorf("exit code %d, %v\n%s", code, err, out)
	}
}

func writeTree(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o777), os.WriteFile(path, []byte(text), 0o666)); err != nil {
			t.Fatal(err)
		}
	}
}

// The run for one language does not lower what a program in another language has earned.
func TestClassInSeveralLanguages(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	class, roster := filepath.Join(dir, "class"), filepath.Join(dir, "roster.csv")
	writeTree(t, dir, map[string]string{
		"roster.csv":          "Username,Grade\nboth,2\nraised,0\none,2\n",
		"class/both/mine.txt": "always-commits", "class/both/mine.py": "", "class/both/Mine.java": "",
		"class/raised/mine.txt": "always-commits", "class/raised/mine.py": "", "class/raised/mine.js": "",
		"class/one/mine.txt": "always-commits", "class/one/mine.py": "", "class/one/report.pdf": "",
	})
	args := solve("mine.txt", "--class", class, "--stage", "1-2", "--roster", roster, "--column", "Grade")
	expect(t, args, 1, "both (line 2) has 2, and also code in another language")
	if got := read(t, roster); got != "Username,Grade\nboth,2\nraised,1\none,1\n" {
		t.Errorf("the roster is\n%s", got)
	}
}

func TestClass(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	class, roster := filepath.Join(dir, "my class"), filepath.Join(dir, "roster.csv")
	const students = "Username,Grade\nright,\nwrong,\nbroken,\nabsent,5\npdf,7\nother,\n"
	writeTree(t, dir, map[string]string{
		"my class/right/mine-1.txt": "", "my class/wrong/lab/mine.txt": "always-commits",
		"my class/broken/mine.txt": "syntax-error", "roster.csv": students,
		"my class/pdf/report.pdf": "", "my class/other/mine.js": "",
	})
	expect(t, []string{"2pc", "--class", class, "--roster", roster, "--", "no-such-program"}, 2, "no grade counts")
	if read(t, roster) != students {
		t.Error("a wrong command has changed the roster")
	}
	expect(t, solve("mine.txt", "--class", class, "--stage", "1-2", "--csv", "--roster", roster), 1, `wrong,1,2,1,0,"stage 2, consent`)
	if got := read(t, roster); got != "Username,Grade\nright,2\nwrong,1\nbroken,\nabsent,5\npdf,7\nother,\n" {
		t.Errorf("the roster is\n%s", got)
	}
	expect(t, solve("mine.txt", "--class", class, "--stage", "1"), 0, "broken: not graded: cannot run: SyntaxError: line 3")
	expect(t, solve("mine.txt", "--class", class, "--stage", "1", "--csv"), 0, "broken,,1,,cannot run")
	if _, out := conclave(t, solve("mine.txt", "--class", class, "--stage", "1")...); strings.Contains(out, " 0/1 ") {
		t.Errorf("a program that cannot start has a score:\n%s", out)
	}
	graded := read(t, roster)
	outOfTime := solve("mine.txt", "--class", class, "--timeout", "1ms", "--roster", roster, "--column", "Grade")
	expect(t, outOfTime, 1, "right (line 2), who keeps 2: stage 1: the limit of 1ms")
	if read(t, roster) != graded || read(t, roster+".1-before-lab-2pc-stages-1-2.bak") != students {
		t.Errorf("a time limit has changed the roster, or its backup:\n%s", read(t, roster))
	}
}

func TestStartOverwritesNothing(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "my lab")
	path := filepath.Join(dir, "mine.py")
	if code, out := conclave(t, "2pc", "--start", "python", dir); code != 0 || !strings.Contains(out, " "+shellword.Quote(filepath.ToSlash(path))) {
		t.Fatalf("exit code %d, and\n%s", code, out)
	}
	if err := os.WriteFile(path, []byte("mine"), 0o666); err != nil {
		t.Fatal(err)
	}
	if code, out := conclave(t, "2pc", "--start", "python", dir); code != 2 || read(t, path) != "mine" {
		t.Errorf("exit code %d, and\n%s", code, out)
	}
}

// languages has, for each starter, the texts between which its handlers are.
var languages = []struct{ name, file, begin, end, command string }{
	{"python", "mine.py", "class Coordinator", "def emit", "python3"},
	{"javascript", "mine.js", "/** Node c. */", "/**\n * Prints a line", "node"},
	{"go", "mine.go", "// Txn is what", "// Node is the helper", "go run"},
	{"java", "Mine.java", "/** What a node remembers of", "    /** The helper", "java"},
}

// writeSolution writes a starter with the handlers from testdata, and with one text replaced. It
// returns the arguments that check it.
func writeSolution(t testing.TB, language int, dir, old, new string) []string {
	l := languages[language]
	conclave(t, "2pc", "--start", l.name, dir)
	path := filepath.Join(dir, l.file)
	source, handlers := read(t, path), read(t, "testdata/handlers/"+l.name+".txt")
	source = source[:strings.Index(source, l.begin)] + handlers + source[strings.Index(source, l.end):]
	if !strings.Contains(source, old) {
		t.Fatalf("%s lacks %q", l.file, old)
	}
	if err := os.WriteFile(path, []byte(strings.Replace(source, old, new, 1)), 0o666); err != nil {
		t.Fatal(err)
	}
	return append(append([]string{"2pc", "--"}, strings.Fields(l.command)...), path)
}

// TestLanguages runs each starter as it is, solved, and with mistakes that are typical of its
// language. It leaves the solutions in the folder CONCLAVE_TEST_LAB, for the linters.
func TestLanguages(t *testing.T) {
	kept := os.Getenv("CONCLAVE_TEST_LAB")
	if kept == "" {
		t.Skip("set CONCLAVE_TEST_LAB to an empty folder; needs python3, node, go and java")
	}
	t.Setenv("PYTHONIOENCODING", "cp1252") // as in a pipe on Windows
	t.Setenv("PYTHONUNBUFFERED", "")
	for i, l := range languages {
		args, dir := writeSolution(t, i, kept, "", ""), t.TempDir()
		expect(t, args, 0, "All 9 stages pass")
		conclave(t, "2pc", "--start", l.name, dir)
		args[len(args)-1] = filepath.Join(dir, l.file)
		expect(t, args, 1, "Broken rule: termination")
	}
	const python, javascript, golang, java = 0, 1, 2, 3
	for _, c := range []struct {
		language int
		old, new string
		code     int
		want     string
	}{
		{python, "def main()", "def main(", 2, "SyntaxError"},
		{python, `.get(txn, {"phase": "abort"})`, "[txn]", 1, "KeyError: 'T1'"},
		{python, ", flush=True", "", 1, "not flushed"},
		{python, "for p in self.participants:", "for p in set(self.participants):", 1, "only in their order"},
		{python, `= "working"`, `= {"working"}`, 1, "Use a sorted list"},
		{javascript, "onWork(txn, ok) {", "onWork(txn, ok) {{", 2, "SyntaxError"},
		{javascript, `= "working"`, "= new Set()", 1, "not a Set or a Map"},
		{python, `= "working"`, `= "working"; print('{"log":\n' * 20000, "→" * 2**20, end=" ")`, 0, "stages pass"},
		{javascript, `= "working"`, `= "working"; console.log('{"log":'); process.stdout.write("→")`, 0, "stages pass"},
		{golang, "switch e.Event {", `os.Stdout.WriteString("→"); switch e.Event {`, 0, "stages pass"},
		{java, "next.status = status;", `next.status = status; System.out.print("x");`, 0, "stages pass"},
		{java, "Status status;", "Status status; Random random = new Random();", 1, "Random cannot"},
		{java, "Status status;", "Status status; int[][] a = {{1}}; char c = 'y'; Vector<String> v = new Vector<>(); " +
			`Hashtable<String, Float> h = new Hashtable<>(Map.of("a", 1f));`, 0, "stages pass"},
		{golang, "func emit(", "func emit((", 2, "syntax error"},
		{golang, "for _, p := range c.Participants {", `for p := range map[string]bool{"p1": true, "p2": true} {`, 1, "only in their order"},
	} {
		args := writeSolution(t, c.language, t.TempDir(), c.old, c.new)
		expect(t, slices.Insert(args, 1, "--stage", "1-2"), c.code, c.want)
	}
}

// BenchmarkPython measures the check of a right solution, and of one that fails in stage 6.
func BenchmarkPython(b *testing.B) {
	const logs, decides = `self.log("commit", txn)`, `self.decide("commit", txn)`
	for name, replacement := range map[string]string{"pass": logs, "fail": decides + "; " + logs} {
		b.Run(name, func(b *testing.B) {
			args := writeSolution(b, 0, b.TempDir(), logs, replacement)
			for b.Loop() {
				if code, out := conclave(b, args...); (code == 0) != (name == "pass") || code > 1 {
					b.Fatal(out)
				}
			}
		})
	}
}
