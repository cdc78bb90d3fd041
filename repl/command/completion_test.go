package command

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"conclave/repl"
	"conclave/util/testutil/testsize"
)

// TestMain runs the test binary as the program when a completion script calls it.
func TestMain(m *testing.M) {
	if os.Getenv("BE_CONCLAVE") != "" {
		o := repl.Process(fstest.MapFS{"alpha.kv": {}, "beta.kv": {}})
		os.Exit(testTable(new(string)).Run(o, os.Args[1:]))
	}
	os.Exit(m.Run())
}

// completionCases are command lines with the cursor at the end, and words that must and must not
// be offered.
var completionCases = []struct {
	line          string
	want, notWant []string
}{
	{"pl", []string{"play"}, []string{"look", "alpha"}},
	{"", []string{"play", "look", "completion", "man", "help", "alpha"}, []string{"--json"}},
	{"--", []string{"--json", "--nodes", "--version"}, []string{"--speed", "--loud", "--e", "play"}},
	{"play --", []string{"--speed", "--json", "--seed"}, []string{"--keep-going", "--version"}},
	{"--seed 3 pl", []string{"play"}, []string{"look"}},
	{"--seed 3 play --sp", []string{"--speed", "--split"}, []string{"--seed"}},
	{"help lo", []string{"look"}, []string{"play", "alpha"}},
	{"completion ", []string{"bash", "zsh", "fish"}, []string{"play"}},
	{"play al", []string{"alpha"}, []string{"beta", "play"}},
	{"play ", []string{"alpha", "beta"}, []string{"look"}},
	{"--color a", []string{"auto", "always"}, []string{"never", "alpha"}},
	{"--color=ne", []string{"never"}, []string{"auto"}},
	{"look ", nil, []string{"alpha", "play"}},
	{"play --speed ", nil, []string{"alpha", "play"}},
	{"my", []string{"my script.kv"}, []string{"my notes.txt"}},
	{"play REA", []string{"README"}, []string{"alpha"}},
	{"judge my", []string{"my run.jsonl", "my run.edn"}, []string{"my script.kv"}},
	{"play -o my", []string{"my script.kv", "my notes.txt"}, []string{"alpha"}},
}

// shellDrivers are scripts that load the completion and print the candidates for $LINE. Those for
// bash and zsh replace the builtins that work only during interactive completion.
var shellDrivers = map[string][]string{
	"bash": {"--norc", "-c", `source <(conclave completion bash)
		type() { echo builtin; }; compopt() { [[ $* == "+o default" ]] && nofiles=1; }
		read -ra COMP_WORDS <<<"${LINE//=/ = }"; [[ $LINE == *" " ]] && COMP_WORDS+=("")
		COMP_CWORD=$((${#COMP_WORDS[@]} - 1)) COLUMNS=80
		__start_conclave; printf '%s\n' "${COMPREPLY[@]%%  *}"
		[[ $nofiles ]] || compgen -f -- "${COMP_WORDS[COMP_CWORD]}"`},
	"zsh": {"-f", "-c", `compdef() { : }
		_describe() { print -rl -- ${completions%%:*}; (( $#completions )) }
		_arguments() { print -rl -- $words[-1]*(N) }
		source <(conclave completion zsh)
		words=("${(@s: :)LINE}"); CURRENT=$#words; _conclave`},
	"fish": {"--no-config", "-c", `conclave completion fish | source
		complete -C "$LINE" | string replace -r '\t.*' '' | string replace -r '.*=' ''`},
}

// TestCompletion runs the generated scripts in the shells that are installed.
func TestCompletion(t *testing.T) {
	testsize.NeedFull(t)
	testsize.NeedShell(t)
	dir, bin := t.TempDir(), t.TempDir()
	for _, f := range []string{"my script.kv", "my notes.txt", "my run.jsonl", "my run.edn", "README"} {
		if err := os.WriteFile(filepath.Join(dir, f), nil, 0o666); err != nil {
			t.Fatal(err)
		}
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(self, filepath.Join(bin, "conclave")); err != nil {
		t.Fatal(err)
	}
	env := append(os.Environ(), "BE_CONCLAVE=1", "HOME="+bin, "PATH="+bin+":"+os.Getenv("PATH"))
	for shell, driver := range shellDrivers {
		t.Run(shell, func(t *testing.T) {
			if _, err := exec.LookPath(shell); err != nil {
				t.Skipf("%s is not installed", shell)
			}
			for _, c := range completionCases {
				var stderr strings.Builder
				cmd := exec.Command(shell, driver...)
				cmd.Dir, cmd.Env, cmd.Stderr = dir, append(env, "LINE=conclave "+c.line), &stderr
				out, _ := cmd.Output() // the status is not zero if there are no candidates
				if stderr.Len() > 0 {
					t.Fatalf("%q: %s", c.line, &stderr)
				}
				got := strings.Split(strings.ReplaceAll(string(out), `\ `, " "), "\n")
				for _, w := range slices.Concat(c.want, c.notWant) {
					if want := slices.Contains(c.want, w); slices.Contains(got, w) != want {
						t.Errorf("%q: offers %q, want %q offered: %v", c.line, got, w, want)
					}
				}
			}
		})
	}
}

func TestUsageWords(t *testing.T) {
	for form, want := range map[string]string{
		"test [FILE|FOLDER ...]":                    "FILE FOLDER ",
		"diagram lesson LESSON [-o FILE] [--txn T]": "lesson LESSON",
		"fuzz [--seeds N] [--wide]":                 "",
		"look":                                      "",
	} {
		if got := strings.Join(usageWords(form), " "); got != want {
			t.Errorf("%s: %q", form, got)
		}
	}
}

// TestMan checks that the page lists every command and flag, and that groff accepts it without
// warnings.
func TestMan(t *testing.T) {
	var ran string
	tab := testTable(&ran)
	lessons := fstest.MapFS{"alpha.kv": {Data: []byte("# Lesson 1: .x\n")}}
	page := tab.man(&repl.Options{Lessons: lessons})
	for _, want := range []string{".SS conclave play\n", `\-\-speed N`, `\-\-keep\-going`, "GET key",
		"\n" + `\&.x`, ".SH EXIT STATUS"} {
		if !strings.Contains(page, want) {
			t.Errorf("%q is not in the page", want)
		}
	}
	if _, err := exec.LookPath("groff"); err != nil {
		t.Skip("groff is not installed")
	}
	cmd := exec.Command("groff", "-man", "-ww", "-Tascii", "-z")
	cmd.Stdin = strings.NewReader(page)
	if out, err := cmd.CombinedOutput(); err != nil || len(out) > 0 {
		t.Errorf("groff: %v\n%s", err, out)
	}
}
