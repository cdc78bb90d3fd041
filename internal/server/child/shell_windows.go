package child

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
)

// Shell returns the words that run a line in the system's shell. /D skips the AutoRun commands of
// the registry, and /S removes exactly the outer quotes that setCommandLine adds.
func Shell(line string) []string {
	return []string{cmp.Or(os.Getenv("ComSpec"), "cmd.exe"), "/D", "/S", "/C", line}
}

// setCommandLine writes the command line for cmd.exe, which also runs batch files. Package exec
// quotes by the rules of other programs, and cmd.exe would take a part of an argument for a command.
func setCommandLine(cmd *exec.Cmd) {
	last := cmd.Args[len(cmd.Args)-1]
	program, _ := exec.LookPath(cmd.Path) // adds the extension
	extension := strings.ToLower(filepath.Ext(strings.TrimRight(program, ". ")))
	switch {
	case cmd.Err != nil:
	case slices.Equal(cmd.Args, Shell(last)):
		line, err := joinLines(last)
		runInShell(cmd, "", line, err)
	case extension == ".bat" || extension == ".cmd":
		line, err := quoteForBatch(append([]string{filepath.Clean(program)}, cmd.Args[1:]...), cmd.Env)
		runInShell(cmd, " /V:OFF", line, err) // so that ! is an ordinary character
	}
}

// runInShell makes cmd pass a line to cmd.exe unchanged, or fail with err.
func runInShell(cmd *exec.Cmd, options, line string, err error) {
	shell, lookErr := exec.LookPath(Shell("")[0])
	cmd.Path, cmd.Err = shell, cmp.Or(err, lookErr)
	cmd.SysProcAttr = &syscall.SysProcAttr{
		CmdLine: syscall.EscapeArg(shell) + options + ` /D /S /C "` + line + `"`,
	}
}

var (
	plainWord       = regexp.MustCompile(`^[\pL\pN#$*+./:?@\\_-]+$`)
	beforeQuotation = regexp.MustCompile(`(\\*)("|$)`)
	builtInVariable = regexp.MustCompile(`(?i)^(=.*|__.*__|cd|cmd.*|date|errorlevel|random|time)$`)
)

// quoteForBatch returns the command line for a batch file and its arguments. A quote is doubled, so
// that cmd.exe stays inside the quotation. The backslashes before one are doubled for the program to
// which the batch file passes the argument.
func quoteForBatch(words, env []string) (string, error) {
	var quoted []string
	for i, word := range words {
		if strings.ContainsAny(word, "\r\n") {
			return "", errors.New("an argument of a batch file cannot have a line break")
		}
		if i == 0 || !plainWord.MatchString(word) {
			word = `"` + beforeQuotation.ReplaceAllString(word, "$1$1$2$2") + `"`
		}
		quoted = append(quoted, word)
	}
	line := strings.Join(quoted, " ")
	if name := findVariable(line, env); name != "" {
		return "", fmt.Errorf("an argument of a batch file cannot have %%%s%%, which cmd.exe would expand", name)
	}
	return line, nil
}

// findVariable returns the name of a variable that cmd.exe would expand in a line, or "". It does so
// even inside quotes, and a command line has no escape for the percent sign.
func findVariable(line string, env []string) string {
	parts := strings.Split(line, "%")
	for i := 1; i < len(parts)-1; i++ {
		name, _, _ := strings.Cut(parts[i], ":") // as in %PATH:~0,1%
		defines := func(v string) bool { return strings.HasPrefix(strings.ToUpper(v), strings.ToUpper(name)+"=") }
		if name != "" && (builtInVariable.MatchString(name) || slices.ContainsFunc(env, defines)) {
			return name
		}
	}
	return ""
}

var (
	// takesRest matches a line that would take the commands after an & for a part of itself.
	takesRest = regexp.MustCompile(`(?i)(^|[&|(])\s*@?(if|for|rem)\s|^:|[(^&|]$`)
	// changesVariables matches a line that changes a variable. All are expanded before the first runs.
	changesVariables = regexp.MustCompile(`(?i)(^|[&|(])\s*@?(set|call)\s`)
	dynamicVariable  = regexp.MustCompile(`(?i)%(cd|errorlevel)%`)
)

// joinLines joins the lines of a command with &, because cmd.exe would run only the first. It fails
// where that could change their meaning.
func joinLines(text string) (string, error) {
	var lines []string
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" {
			lines = append(lines, line)
		}
	}
	for i := 0; i < len(lines)-1; i++ {
		line, rest := lines[i], strings.Join(lines[i+1:], "&")
		hasOpenQuote := strings.Count(line, `"`)%2 == 1
		expandsTooEarly := dynamicVariable.MatchString(rest) ||
			changesVariables.MatchString(line) && strings.Contains(rest, "%")
		if hasOpenQuote || expandsTooEarly || takesRest.MatchString(line) {
			return "", fmt.Errorf("cmd.exe cannot run the lines after %q in the same command: "+
				"put them all in a .bat file", line)
		}
	}
	return strings.Join(lines, "&"), nil
}
