//go:build unix

package e2e

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"conclave/repl/course/lesson"
	"conclave/repl/repltest"
	"conclave/scripts"
)

// These tests run the Windows program under Wine; step_windows in .ci/run prepares both. Wine's
// console does not interpret escape sequences, so they check what keys do, and not the layout.

// windowsProgram returns the path of conclave.exe, and changes to an empty directory.
func windowsProgram(t *testing.T) string {
	exe := os.Getenv("CONCLAVE_TEST_WINDOWS")
	if exe == "" {
		t.Skip("set CONCLAVE_TEST_WINDOWS to conclave.exe, to run it under Wine")
	}
	t.Chdir(t.TempDir())
	return exe
}

func outputOf(t *testing.T, words ...string) string {
	t.Helper()
	out, err := exec.Command(words[0], words[1:]...).Output()
	if failed, ok := err.(*exec.ExitError); ok {
		t.Fatalf("%q: %v\n%s%s", words, err, out, failed.Stderr)
	} else if err != nil {
		t.Fatal(err)
	}
	return string(out)
}

func TestWindowsLessons(t *testing.T) {
	exe, names := windowsProgram(t), lesson.Names(lesson.Course(scripts.Lessons))
	got := outputOf(t, append([]string{"wine", exe}, names...)...)
	if want := outputOf(t, append([]string{"conclave"}, names...)...); got != want || want == "" {
		t.Errorf("the lessons print %d bytes on Windows that differ from the %d here", len(got), len(want))
	}
}

func TestWindowsCommands(t *testing.T) {
	exe := windowsProgram(t)
	solution := outputOf(t, "conclave", "exercise", "write-skew", "--solution")
	if err := os.WriteFile("ANN.KV", []byte(solution), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		args []string
		want string
	}{
		{[]string{"--data", "d", "-e", "PUT a kept"}, "committed"},
		{[]string{"--data", "d", "-e", "GET a"}, "kept"},
		{[]string{"grade", "--rubric", "write-skew", "*.kv"}, `ANN.KV.* 10/10`},
		{[]string{"serve", "--setup", `echo "a b" %PGUSER%> "c d.txt"`, "--", "cmd", "/c", "type", "c d.txt"},
			`"a b" conclave`},
	} {
		got := outputOf(t, append([]string{"wine", exe}, c.args...)...)
		if !regexp.MustCompile(c.want).MatchString(got) {
			t.Errorf("%q prints %q, want %q", c.args, got, c.want)
		}
	}
}

// The empty Go starter is checked in a folder with a space. The flags are those of crossbuild in
// .ci/run, whose packages are in the build cache.
func TestWindowsLab(t *testing.T) {
	exe := windowsProgram(t)
	outputOf(t, "wine", exe, "lab", "2pc", "--start", "go", "my lab")
	outputOf(t, "env", "GOOS=windows", "GOARCH=amd64", "go", "build", "-gcflags=all=-N -l -dwarf=false",
		"-o", "my lab/mine.exe", "my lab/mine.go")
	out, _ := exec.Command("wine", exe, "lab", "2pc", "--", `my lab\mine.exe`).CombinedOutput()
	if !regexp.MustCompile(`Broken rule: termination`).Match(out) {
		t.Errorf("the lab prints %s", out)
	}
}

// windowsConsole starts the program without TERM, as Windows does.
func windowsConsole(t *testing.T, args string) *repltest.Tmux {
	exe := windowsProgram(t)
	return repltest.NewTmux(t, 120, 40, []string{"-u", "TERM", "LC_ALL=C.UTF-8", "CONCLAVE_HISTORY=history"},
		"sh", "-c", `trap : INT; wine "$0" `+args+`; printf '\033c%s\n' "exit code $?"; read line`, exe)
}

func TestWindowsPrompt(t *testing.T) {
	x := windowsConsole(t, "")
	x.Shows("kv>")
	for _, step := range []struct{ typed, want string }{
		{"typo\r", "SYNTAX"},
		{"PUT é 7\r", "T1 committed"},
		{"\x1b[A7\r", "T2 committed"}, // Up recalls the line
		{"ROLLB\t", "ROLLBACK"},
		{"\x03", "^C"},                                        // discards the line
		{"BEGIN\rPUT a 1\rPUT z 2\rCOMMIT\r", "committed @6"}, // a paste
		{"", "HELP explains"},                                 // editing has not moved the cursor up
		{"LESSON hello\r", "-- "},
		{"\x03", "interrupted"}, // a signal, while the program waits for a key
		{"SELECT 6 * 7000;\r", "42000"},
		{"\x04", "exit code 0"},
	} {
		x.Type(step.typed)
		x.Shows(step.want)
	}
	if history, err := os.ReadFile("history"); !strings.Contains(string(history), "PUT é 77\n") {
		t.Errorf("the history is %q, %v", history, err)
	}
}

func TestWindowsExercise(t *testing.T) {
	x := windowsConsole(t, "exercise in-doubt --start")
	x.Shows("kv>")
	x.Type("KILL n3 AT decision.logged\ralice: COMMIT\rSCORE\r")
	x.Shows("10   10  total")
}

func TestWindowsDashboard(t *testing.T) {
	x := windowsConsole(t, "dash")
	x.Shows("──")
	x.Type(":")
	x.Type("PUT ü 日本; SAVE run.kv; QUIT\r")
	x.Shows("exit code 0")
	if saved, err := os.ReadFile("run.kv"); !strings.Contains(string(saved), "PUT ü 日本") {
		t.Errorf("the saved run is %q, %v", saved, err)
	}
}
