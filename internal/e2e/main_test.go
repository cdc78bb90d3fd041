package e2e

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"conclave/internal/cli"
	"conclave/repl/lang"
	"conclave/util/testutil/golden"
	"conclave/util/testutil/testsize"
)

var update = golden.Update

func TestMain(m *testing.M) {
	testscript.Main(inRoot{m}, map[string]func(){"conclave": cli.Main, "sqlclient": sqlClient})
}

// inRoot runs the tests in the root of the repository.
type inRoot struct{ *testing.M }

func (m inRoot) Run() int {
	if err := os.Chdir("../.."); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return m.M.Run()
}

// TestCommandLine runs the testscript files in testdata/cli against the program.
func TestCommandLine(t *testing.T) {
	testscript.Run(t, testscript.Params{
		Dir:           "internal/e2e/testdata/cli",
		UpdateScripts: *update,
		Setup: func(env *testscript.Env) error {
			env.Setenv("RLO", "\u202e") // right-to-left override, which every system allows in a file name
			return nil
		},
		Condition: func(cond string) (bool, error) {
			if cond == "full" {
				return testsize.IsFull(), nil
			}
			return cond == "root" && os.Geteuid() == 0, nil // root can read any file
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"exits": exits, "bytes": writeBytes, "repeat": repeat, "safe": safe, "atmost": atMost,
			"broken": brokenPipe, "slashes": slashes, "stops": stops,
		},
	})
}

// exits implements `exits N command...`, which runs a command and requires exit code N.
func exits(ts *testscript.TestScript, _ bool, args []string) {
	code := 0
	var failed *exec.ExitError
	if err := ts.Exec(args[1], args[2:]...); errors.As(err, &failed) {
		code = failed.ExitCode()
	} else if err != nil {
		ts.Fatalf("%v", err)
	}
	if strconv.Itoa(code) != args[0] {
		ts.Fatalf("exit code %d, want %s", code, args[0])
	}
}

// slashes implements `slashes`, which replaces the path separators in the last standard output, also
// those that JSON has escaped, with slashes.
func slashes(ts *testscript.TestScript, _ bool, _ []string) {
	stdout, stderr := ts.ReadFile("stdout"), ts.ReadFile("stderr")
	fmt.Fprint(ts.Stdout(), filepath.ToSlash(strings.ReplaceAll(stdout, `\\`, `\`)))
	fmt.Fprint(ts.Stderr(), stderr)
}

// writeBytes implements `bytes FILE TEXT`, which writes TEXT with its Go escapes expanded.
func writeBytes(ts *testscript.TestScript, _ bool, args []string) {
	text, err := strconv.Unquote(`"` + args[1] + `"`)
	ts.Check(err)
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(text), 0o666))
}

// repeat implements `repeat FILE N TEXT`, which appends TEXT to FILE N times.
func repeat(ts *testscript.TestScript, _ bool, args []string) {
	n, err := strconv.Atoi(args[1])
	ts.Check(err)
	text, err := strconv.Unquote(`"` + args[2] + `"`)
	ts.Check(err)
	f, err := os.OpenFile(ts.MkAbs(args[0]), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o666)
	ts.Check(err)
	_, err = f.WriteString(strings.Repeat(text, n))
	ts.Check(errors.Join(err, f.Close()))
}

// safe implements `safe FILE...`, which requires that the files contain no control characters or
// bidirectional overrides.
func safe(ts *testscript.TestScript, _ bool, args []string) {
	for _, name := range args {
		for line := range strings.Lines(ts.ReadFile(name)) {
			if line = strings.TrimSuffix(line, "\n"); lang.Escape(line) != line {
				ts.Fatalf("%s has unescaped characters: %q", name, line)
			}
		}
	}
}

// atMost implements `atmost N FILE`, which requires at most N lines of at most 80 columns.
func atMost(ts *testscript.TestScript, _ bool, args []string) {
	n, err := strconv.Atoi(args[0])
	ts.Check(err)
	lines := strings.Split(strings.TrimSuffix(ts.ReadFile(args[1]), "\n"), "\n")
	if len(lines) > n {
		ts.Fatalf("%d lines", len(lines))
	}
	for _, l := range lines {
		if len(l) > 80 {
			ts.Fatalf("wider than 80: %q", l)
		}
	}
}

// brokenPipe implements `broken FILE command...`. It runs a command with FILE as its input and a
// closed pipe as its output, and requires exit code 141 and no message.
func brokenPipe(ts *testscript.TestScript, _ bool, args []string) {
	r, w, err := os.Pipe()
	ts.Check(err)
	ts.Check(r.Close())
	var stderr bytes.Buffer
	cmd := commandOnFile(ts, args)
	cmd.Stdout, cmd.Stderr = w, &stderr
	err = cmd.Run()
	w.Close()
	if failed, ok := errors.AsType[*exec.ExitError](err); !ok || failed.ExitCode() != 141 || stderr.Len() > 0 {
		ts.Fatalf("%v, %q", err, stderr.String())
	}
}

// stops implements `stops FILE command...`, which requires exit code 1. Unlike stdin, it passes the file
// itself: the statements that are left in a pipe are counted only for a limited time.
func stops(ts *testscript.TestScript, _ bool, args []string) {
	cmd := commandOnFile(ts, args)
	cmd.Stdout, cmd.Stderr = ts.Stdout(), ts.Stderr()
	if err := cmd.Run(); cmd.ProcessState.ExitCode() != 1 {
		ts.Fatalf("want exit code 1, got %v", err)
	}
}

// commandOnFile returns the command args[1:], with the file args[0] as its standard input.
func commandOnFile(ts *testscript.TestScript, args []string) *exec.Cmd {
	in, err := os.Open(ts.MkAbs(args[0]))
	ts.Check(err)
	ts.Defer(func() { in.Close() })
	exe, err := exec.LookPath(args[1])
	if err != nil {
		exe = filepath.Join(filepath.SplitList(ts.Getenv("PATH"))[0], args[1])
	}
	cmd := exec.Command(exe, args[2:]...)
	cmd.Dir = ts.MkAbs(".")
	cmd.Stdin = in
	return cmd
}

// TestHelpFitsScreen checks that each command's help has at most 40 lines of at most 80 columns,
// and that its usage lines start with its name. The list of commands and the next prompt fit 24 lines.
func TestHelpFitsScreen(t *testing.T) {
	table := cli.Commands()
	overview := table.Help(table[0])
	if n := strings.Count(overview, "\n"); n > 23 {
		t.Errorf("--help has %d lines", n)
	}
	for _, c := range table {
		if !strings.Contains(overview, " "+c.Name) {
			t.Errorf("--help does not name %s", c.Name)
		}
		text := table.Help(c)
		lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
		if len(lines) > 40 {
			t.Errorf("help %s has %d lines", c.Name, len(lines))
		}
		for _, l := range lines {
			if len(l) > 80 || strings.TrimRight(l, " ") != l {
				t.Errorf("help %s: line is too long or has trailing spaces: %q", c.Name, l)
			}
		}
		if topic, _ := lang.Help("conclave " + c.Name); c.Name != "" && !strings.HasPrefix(topic, "In a shell") {
			t.Errorf("repl/lang/help/notes.txt lacks the command %s", c.Name)
		}
		for _, u := range c.Usage {
			if u != c.Name && !strings.HasPrefix(u, c.Name+" ") {
				t.Errorf("%s has the usage line %q", c.Name, u)
			}
		}
		if c.Name != "" && (c.Summary == "" || len(c.Usage) == 0 || c.Help == "") {
			t.Errorf("%s lacks a summary, usage or help", c.Name)
		}
	}
}
