package e2e

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/engine/enginetest"
	_ "conclave/engine/enginetest/steady" // makes garbage collection less frequent
	"conclave/repl"
	"conclave/repl/explore"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/scripts"
	"conclave/util/testutil/golden"
	"conclave/util/testutil/testsize"
)

// TestScripts runs every script in engine/testdata. A script's name states a property of the
// language, and its EXPECTs check it. A script must also give the same results as a file, on
// standard input and with -e, and the same bytes on every run. If a golden file of the same name
// exists, the output must match it: .text for the text output, and .json for the JSON output
// without error messages. -update rewrites the existing golden files.
//
// A line that ends in `# fails CODE` must fail with that code, and no other line may fail. A script
// that does not parse is run only on standard input, where SYNTAX is an ordinary error. Directories
// whose name starts with _ are skipped.
func TestScripts(t *testing.T) {
	paths := scriptPaths(t, "engine/testdata")
	sample := testsize.EveryNth(t, paths, testsize.Pick(25, 5))
	for _, path := range paths {
		t.Run(strings.TrimPrefix(strings.TrimSuffix(path, ".kv"), "engine/"), func(t *testing.T) {
			t.Chdir(filepath.Dir(path))
			testScript(t, filepath.Base(path), slices.Contains(sample, path))
		})
	}
}

// TestLessons runs the lesson scripts, whose output must also fit in 80 columns. Each transcript is a
// golden file, so that a change in the product shows beside the caption that it may make false.
func TestLessons(t *testing.T) {
	transcripts, err := filepath.Abs("internal/e2e/testdata/lessons")
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range scriptPaths(t, "scripts") {
		t.Run(filepath.Base(path), func(t *testing.T) {
			t.Chdir(filepath.Dir(path))
			got := run(t, repl.Options{Names: []string{filepath.Base(path)}}, "")
			got.checkFailures(t, nil)
			name := strings.TrimSuffix(filepath.Base(path), ".kv")
			golden.Hold(t, filepath.Join(transcripts, name+".text"), got.stdout)
			checkEnd(t, filepath.Base(path))
			for line := range strings.Lines(got.stdout) {
				if n := len([]rune(strings.TrimSuffix(line, "\n"))); n > 80 {
					t.Errorf("%d columns: %s", n, line)
				}
			}
		})
	}
}

// testScript runs the checks of TestScripts on one script in the current directory. It compares
// repeated runs and input modes only if everyMode is set.
func testScript(t *testing.T, file string, everyMode bool) {
	src, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	marks := failMarks(string(src))
	options := repl.Options{KeepGoing: len(marks) > 0, Names: []string{file}}
	text := run(t, options, "")
	// Exit code 2 means that the script has a syntax error.
	parses := text.code != 2
	if !parses {
		if text.stdout != "" || !strings.Contains(text.stderr, ": SYNTAX: ") {
			t.Errorf("unexpected output for a script that does not parse: %s%s", text.stderr, text.stdout)
		}
		options.Names = nil
		text = run(t, options, string(src))
	}
	text.checkFailures(t, marks)
	checkEnd(t, file)
	checkGolden(t, strings.TrimSuffix(file, ".kv")+".text", text.stdout)

	goldenJSON := strings.TrimSuffix(file, ".kv") + ".json"
	if _, err := os.Stat(goldenJSON); err != nil && !everyMode {
		return // there is nothing to compare the JSON with
	}
	options.JSON = true
	first := run(t, options, stdinFor(options, src))
	checkGolden(t, goldenJSON, errorMessage.ReplaceAllString(first.stdout, `$1..."`))
	if !everyMode {
		return
	}
	if again := run(t, options, stdinFor(options, src)); again != first {
		t.Errorf("two runs differ:\n%s\n%s", first.stdout, again.stdout)
	}
	if parses {
		options.Names = nil
		checkSameResults(t, "standard input", first, run(t, options, string(src)))
		options.Exprs = []string{string(src)}
		checkSameResults(t, "-e", first, run(t, options, ""))
	}
}

// checkEnd applies enginetest.CheckEnd to the cluster that a script leaves. repl.Run does not return its
// cluster, so the script runs again, without output, EXPLORE or files that it writes.
func checkEnd(t *testing.T, file string) {
	t.Helper()
	src, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	discard := func(string, []byte) error { return nil }
	s, err := session.New(session.Config{Policy: session.KeepGoing, Lessons: scripts.Lessons, WriteFile: discard})
	if err != nil {
		t.Fatal(err)
	}
	stmts, _ := lang.ParseFile(file, src)
	for _, st := range stmts {
		s.Stream(st, session.Place{File: file}, func(*session.Result) {})
	}
	s.End()
	enginetest.CheckEnd(t, s.Cluster())
}

// TestSizes covers the limits that would need huge script files: of values, lines and logs.
func TestSizes(t *testing.T) {
	value := strings.Repeat("v", 1<<20)
	line := "PUT a 1 #" + strings.Repeat("x", 4<<20-len("PUT a 1 #"))
	grow := strings.Repeat("PUT a "+value+"\n", 5)
	for _, c := range []struct {
		name, script string
		code         int
		stderr       string // expected on standard error
	}{
		{"a value has up to 1 MiB",
			"PUT a " + value + " => OK\nGET a => " + value + "\nPUT b v" + value + " => ERROR LIMIT\n" +
				"CPUT b NIL v" + value + " => ERROR LIMIT\nGET b => NIL", 0, ""},
		{"a line has up to 4 MiB", line + "\nGET a => 1", 0, ""},
		{"the line ending does not count", line + "\r\nGET a => 1\r\n", 0, ""},
		{"a longer line is a parse error", "PUT a 1\nx" + line, 2, ":2:1: LIMIT: "},
		{"a log of 4 MiB is checkpointed", grow + "WAL n1 => ROWS 0 | ROWS 1", 0, ""},
		{"no checkpoint with checkpoint off", "SET checkpoint off\n" + grow + "WAL n1 => ROWS 5", 0, ""},
	} {
		got := run(t, repl.Options{Exprs: []string{c.script}}, "")
		if got.code != c.code || got.stderr == "" != (c.stderr == "") ||
			!strings.Contains(got.stderr, c.stderr) {
			t.Errorf("%s: exit code %d, %.200s", c.name, got.code, got.stderr)
		}
	}
}

// SOURCE finds its files when the script is run from another directory.
func TestSourceIsRelativeToTheSourcingFile(t *testing.T) {
	const file = "engine/testdata/source/shares_cluster_and_sessions.kv"
	if got := run(t, repl.Options{Names: []string{file}}, ""); got.code != 0 {
		t.Errorf("exit code %d\n%s", got.code, got.stderr)
	}
}

// stdinFor returns the script if it is to be read from standard input, and otherwise "".
func stdinFor(o repl.Options, src []byte) string {
	if len(o.Names) > 0 {
		return ""
	}
	return string(src)
}

// runResult is the output and the exit code of a run.
type runResult struct {
	stdout, stderr string
	code           int
}

// run runs the program with already parsed options.
func run(t *testing.T, o repl.Options, stdin string) runResult {
	t.Helper()
	dir := t.TempDir()
	open := func(name, text string) *os.File {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		f, err := os.OpenFile(path, os.O_RDWR, 0)
		if err != nil {
			t.Fatal(err)
		}
		return f
	}
	o.Stdin, o.Stdout, o.Stderr = open("in", stdin), open("out", ""), open("err", "")
	o.Colour = repl.ColourNever
	if o.LookupEnv == nil {
		o.LookupEnv = func(string) (string, bool) { return "", false }
	}
	o.Explore, o.Lessons = explore.Statement, scripts.Lessons
	code := repl.Run(&o)
	read := func(f *os.File) string {
		text, err := os.ReadFile(f.Name())
		if err != nil {
			t.Fatal(err)
		}
		f.Close()
		return string(text)
	}
	o.Stdin.Close()
	return runResult{read(o.Stdout), read(o.Stderr), code}
}

var failsMark = regexp.MustCompile(`# fails ([A-Z_]+)$`)

// failMarks returns the failures that a script declares, as "line CODE".
func failMarks(src string) []string {
	var marks []string
	no := 0
	for line := range strings.Lines(src) {
		no++
		if m := failsMark.FindStringSubmatch(strings.TrimRight(line, "\r\n")); m != nil {
			marks = append(marks, fmt.Sprintf("%d %s", no, m[1]))
		}
	}
	return marks
}

var failureLine = regexp.MustCompile(`(?m)^[^:\n]+:(\d+): ([A-Z_]+): .*$`)

// checkFailures compares the failures of a run with those that the script declares.
func (r runResult) checkFailures(t *testing.T, marks []string) {
	t.Helper()
	var failures []string
	for _, m := range failureLine.FindAllStringSubmatch(r.stderr, -1) {
		failures = append(failures, m[1]+" "+m[2])
	}
	code := min(1, len(marks))
	if strings.Join(failures, ", ") != strings.Join(marks, ", ") || r.code != code {
		t.Errorf("exit code %d; want failures [%s], got\n%s", r.code,
			strings.Join(marks, ", "), r.stderr)
	}
}

var fileKey = regexp.MustCompile(`(?m)^\{"file":"[^"]*",`)

// checkSameResults fails the test unless another input mode gives the same results, apart from the
// file name.
func checkSameResults(t *testing.T, mode string, want, got runResult) {
	t.Helper()
	a := fileKey.ReplaceAllString(want.stdout, "{")
	b := fileKey.ReplaceAllString(got.stdout, "{")
	if a != b || want.code != got.code {
		t.Errorf("%s differs: exit code %d\n%s\nwant %d\n%s", mode, got.code, b, want.code, a)
	}
}

// errorMessage matches the message of an error. Only error codes are stable, so golden files omit
// it.
var errorMessage = regexp.MustCompile(`("message":")(\\.|[^"\\])*"`)

// checkGolden compares got with a golden file, if that exists.
func checkGolden(t *testing.T, path, got string) {
	t.Helper()
	if _, err := os.Stat(path); err == nil {
		golden.Hold(t, path, got)
	}
}

// scriptPaths returns the .kv files under dir, skipping directories whose name starts with _.
func scriptPaths(t *testing.T, dir string) []string {
	t.Helper()
	var paths []string
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && strings.HasPrefix(d.Name(), "_"):
			return filepath.SkipDir
		case filepath.Ext(path) == ".kv":
			paths = append(paths, path)
		}
		return nil
	})
	if err != nil || len(paths) == 0 {
		t.Fatal("no scripts in "+dir, err)
	}
	return paths
}

// TestDocScripts runs the scripts that the pages of docs show.
func TestDocScripts(t *testing.T) {
	count := 0
	for path, page := range pages(t) {
		if path == "README.md" {
			continue // TestPageCommands runs its scripts
		}
		for _, script := range blocks(page, "kv") {
			count++
			t.Run(filepath.Base(path), func(t *testing.T) {
				t.Chdir(t.TempDir())
				run(t, repl.Options{Exprs: []string{script}}, "").checkFailures(t, nil)
			})
		}
	}
	if count < 2 {
		t.Errorf("%d scripts", count)
	}
}

var (
	promptLine      = regexp.MustCompile(`^(kv.*?> )(.*)$`)
	beginsWithReset = regexp.MustCompile(`^kv[^>]*> RESET\b`)
)

// TestPages replays the console transcripts of the README and of docs. Each input line must have
// the prompt and produce the output shown there. -update rewrites both. A block that begins with
// RESET continues the session of the previous block, as it does for a reader.
func TestPages(t *testing.T) {
	pages, err := filepath.Glob("docs/*/*.md")
	if err != nil || len(pages) < 5 {
		t.Fatalf("%d pages: %v", len(pages), err)
	}
	sessions := 0
	for _, path := range append(pages, "README.md") {
		page, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		blocks := strings.Split(string(page), "```console\n")
		earlier := "" // the transcript of the session so far
		for i, rest := range blocks[1:] {
			block, after, closed := strings.Cut(rest, "```\n")
			if !closed {
				t.Fatal("unterminated console block: ", path)
			}
			if !beginsWithReset.MatchString(block) {
				earlier = ""
			}
			t.Run(fmt.Sprint(filepath.Base(path), i+1), func(t *testing.T) {
				block = strings.TrimPrefix(replayTranscript(t, earlier+block), earlier)
			})
			blocks[i+1] = block + "```\n" + after
			earlier += block
			sessions++
		}
		if *golden.Update {
			err = os.WriteFile(path, []byte(strings.Join(blocks, "```console\n")), 0o666)
		}
		if err != nil {
			t.Error(err)
		}
	}
	if sessions < 5 {
		t.Errorf("%d sessions", sessions)
	}
}

// whyHintLine matches the note that suggests WHY. The runner prints it, so it is in no session's result.
var whyHintLine = regexp.MustCompile(`^note +WHY .*\n`)

// replayTranscript runs the input lines of a transcript, interactively and through a pipe, and
// returns the current transcript.
func replayTranscript(t *testing.T, block string) string {
	sess, err := session.New(session.Config{})
	if err != nil {
		t.Fatal(err)
	}
	var typed []string
	var transcript, output strings.Builder
	for line := range strings.Lines(block) {
		if m := promptLine.FindStringSubmatch(strings.TrimSuffix(line, "\n")); m != nil {
			typed = append(typed, m[2]+"\n")
		} else {
			output.WriteString(line)
		}
	}
	piped := run(t, repl.Options{KeepGoing: true}, strings.Join(typed, ""))
	unread := piped.stdout
	for i, line := range typed {
		transcript.WriteString(prompt(sess.Standing()) + line)
		stmts, errs := lang.ParseLine(strings.TrimSuffix(line, "\n"), i+1)
		if len(errs) > 0 {
			t.Fatal(errs[0])
		}
		var text repl.Text
		for _, st := range stmts {
			sess.Stream(st, session.Place{File: "-"}, func(r *session.Result) {
				printed := string(text.Append(nil, r))
				unread = strings.TrimPrefix(unread, printed)
				hint := whyHintLine.FindString(unread)
				unread = unread[len(hint):]
				transcript.WriteString(printed + hint)
			})
		}
	}
	if got := transcript.String(); got != block && !*golden.Update {
		t.Errorf("the transcript is now\n%s", got)
	}
	if piped.stdout != output.String() && !*golden.Update {
		t.Errorf("through a pipe the output is\n%s%s", piped.stdout, piped.stderr)
	}
	return transcript.String()
}

// prompt builds the expected prompt: the session, the transaction, whether it has written or
// failed, and the number of live nodes if any is down.
func prompt(at session.Standing) string {
	s := "kv"
	if at.Session != "main" {
		s += " " + at.Session
	}
	switch {
	case at.Failed:
		s += "[" + at.Txn + "!]"
	case at.Written:
		s += "[" + at.Txn + "*]"
	case at.Txn != "":
		s += "[" + at.Txn + "]"
	}
	if at.Up < at.All {
		s += fmt.Sprintf("(%d/%d)", at.Up, at.All)
	}
	return s + "> "
}
