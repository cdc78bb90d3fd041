package child

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// With this variable, the test program prints its arguments.
const printsVariable = "CHILD_TEST_PRINTS"

func TestMain(m *testing.M) {
	if os.Getenv(printsVariable) != "" {
		fmt.Printf("%q", os.Args[1:])
		return
	}
	m.Run()
}

// The batch file passes its arguments on, as npm.cmd and mvnw.cmd do.
func TestArgumentsOfABatchFileStayData(t *testing.T) {
	program, _ := os.Executable()
	dir, _ := os.MkdirTemp("", "child") // under Wine 8, t.TempDir fails to clean up
	t.Cleanup(func() { os.RemoveAll(dir) })
	t.Chdir(dir)
	if err := os.WriteFile("t.bat", []byte(`@"`+program+`" %*`+"\r\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	env := append(os.Environ(), printsVariable+"=1")
	check := func(name string, args ...string) {
		out, err := Command(append([]string{name}, args...), env).CombinedOutput()
		if want := fmt.Sprintf("%q", args); err != nil || string(out) != want {
			t.Errorf("%s got %s, %v; want %s", name, out, err, want)
		}
	}
	for _, name := range []string{"t.bat", "t", `.\t.bat`, `.\T`, "./t.BAT"} {
		check(name, "x&echo y", "x&y")
	}
	check("t.bat", "plain", "", "a b", "x|y", "a>b", "(^)", "!OS!", `dir\`, `a b\`, "é=1,2")
	for _, arg := range []string{"a\nb", "%os%", "1%%PATH:~0,1%", "%CmdCmdLine%"} {
		if err := Command([]string{"t.bat", arg}, env).Run(); !strings.Contains(fmt.Sprint(err), "cannot have") {
			t.Errorf("%q: got %v", arg, err)
		}
	}
	// Go reads a doubled quote by an older rule than the C library does, so the text is not compared.
	out, err := Command([]string{"t.bat", `"&echo y&"`}, env).CombinedOutput()
	if err != nil || !strings.HasSuffix(string(out), "]") {
		t.Errorf("an argument with quotes has run as a command: %s, %v", out, err)
	}
}

func TestQuoteForBatch(t *testing.T) {
	got, _ := quoteForBatch([]string{"t.bat", `"&y`, `a\"b`, "%20a%20"}, nil)
	if want := `"t.bat" """&y" "a\\""b" "%20a%20"`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestShellRunsEveryLine(t *testing.T) {
	for text, want := range map[string]string{
		"echo a\necho b":           "a b <nil>",
		"\r\necho a\r\n\r\nexit 3": "a exit status 3",
		"echo a\nif 1==1 echo b\n": "a b <nil>",
		"if 1==2 echo a\necho b":   "a .bat file",
		"rem a\necho b":            "a .bat file",
		"set A=1\necho %A%":        "a .bat file",
		"echo \"a\necho b":         "a .bat file",
	} {
		out, err := Command(Shell(text), os.Environ()).Output()
		if got := strings.Join(strings.Fields(fmt.Sprint(string(out), err)), " "); !strings.HasSuffix(got, want) {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestVariablesAreRemovedInAnyCase(t *testing.T) {
	t.Setenv("pghostaddr", "other")
	t.Setenv("PgService", "other")
	t.Setenv("pghost", "other")
	out, err := Endpoint{Host: "here"}.Command(Shell("set PG")).Output()
	if err != nil || strings.Contains(string(out), "other") || !strings.Contains(string(out), "=here") {
		t.Errorf("got %s, %v", out, err)
	}
}
