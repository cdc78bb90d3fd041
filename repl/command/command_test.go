package command

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"conclave/repl"
	"conclave/util/text/version"
)

// testTable returns a Table whose commands record their arguments and options in *ran.
func testTable(ran *string) Table {
	record := func(name string) func(*repl.Options, []string) int {
		return func(o *repl.Options, args []string) int {
			*ran = fmt.Sprintf("%s %q e=%q json=%t nodes=%d seed=%d split=%q color=%s", name, args,
				o.Exprs, o.JSON, o.Nodes, o.Seed, o.Splits, o.Colour)
			return 0
		}
	}
	return New(
		&Command{
			Help: "the program", Tail: "the end", Cluster: true,
			Flags: func(o *repl.Options, f *flag.FlagSet) {
				f.Func("e", "run `STATEMENTS`", func(v string) error {
					o.Exprs = append(o.Exprs, v)
					return nil
				})
				f.BoolVar(&o.JSON, "json", false, "JSON")
				f.BoolVar(&o.Echo, "echo", false, "echo")
				f.BoolVar(&o.KeepGoing, "keep-going", false, "run on")
			},
			Run: record("run"),
		},
		&Command{
			Name: "play", Summary: "plays", Usage: []string{"play NAME", "play FILE|LESSON"},
			Help:    "It plays.",
			Cluster: true,
			Flags: func(o *repl.Options, f *flag.FlagSet) {
				f.Bool("loud", false, "loudly")
				f.Int("speed", 1, "`N` times as fast")
				f.String("o", "", "write it to `FILE`")
				f.BoolVar(&o.JSON, "json", false, "JSON")
			},
			Run: record("play"),
		},
		&Command{Name: "judge", Summary: "judges", Usage: []string{"judge HISTORY ..."},
			Help: "It judges.", Run: record("judge")},
		&Command{Name: "look", Summary: "looks", Usage: []string{"look"}, Help: "It looks.",
			Run: record("look")},
	)
}

func TestCommandLines(t *testing.T) {
	for args, want := range map[string]string{
		"":                           `run [] `,
		"a.kv --json b.kv":           `run ["a.kv" "b.kv"] e=[] json=true`,
		"--nodes 5 --seed=7":         `run [] e=[] json=false nodes=5 seed=7`,
		"--split j,s":                `nodes=3 seed=0 split=["j" "s"]`,
		"--split j --split s":        `nodes=3 seed=0 split=["j" "s"]`,
		"-e GET --keep-going -e PUT": `run [] e=["GET" "PUT"]`,
		"-e play":                    `run [] e=["play"]`,
		"--color never -- --json":    `run ["--json"] e=[] json=false`,
		"-- play":                    `run ["play"]`,
		"a.kv play":                  `run ["a.kv" "play"]`,
		"-":                          `run ["-"]`,
		"play a b":                   `play ["a" "b"]`,
		"--seed 7 play a":            `play ["a"] e=[] json=false nodes=0 seed=7`,
		"--json play a --seed 7":     `play ["a"] e=[] json=true nodes=0 seed=7`,
		"--seed play --json":         "exit 2",
		"play --speed 3 a -- --x":    `play ["a" "--x"]`,
		"--loud play a":              `play ["a"]`,
		"--speed=3 play a":           `play ["a"]`,
		"play -o=-json a -o x":       `play ["a"]`,
		"play -o= a":                 `play ["a"]`,
		"-e -echo":                   `e=["-echo"]`,
		"__complete a":               `run ["__complete" "a"]`,
		"__completeNoDesc":           `run ["__completeNoDesc"]`,
		"play __complete a":          `play ["__complete" "a"]`,
		"look --color always":        `color=always`,
	} {
		var ran string
		code, _, stderr := runTable(t, testTable(&ran), strings.Fields(args))
		if want == "exit 2" {
			if code != 2 || ran != "" {
				t.Errorf("%q: exit code %d, ran %s", args, code, ran)
			}
			continue
		}
		if code != 0 || !strings.Contains(ran, want) {
			t.Errorf("%q: %s\n%s", args, ran, stderr)
		}
	}
}

// TestInvalidCommandLines checks that nothing runs, the exit code is 2, and the message points to
// the help.
func TestInvalidCommandLines(t *testing.T) {
	for args, hint := range map[string]string{
		"--jsn":                       "unknown flag --jsn: did you mean --json?",
		"--nodes":                     "--nodes needs a value: --nodes N",
		"--nodes 0":                   "--nodes takes a number from 1 to 99, not 0",
		"--nodes 2.5":                 "1 to 99",
		"--seed -1":                   "whole number",
		"--json=yes":                  "takes no value",
		"-json":                       "unknown flag -json: did you mean --json?",
		"--color sometimes":           "auto, always or never",
		"--nodes 2 --split a,b":       "one key fewer",
		"-eGET":                       "as the next argument",
		"--x\x1b[2J":                  `unknown flag --x\x1b[2J`,
		"--nodes 2 --split a --nodes": "--nodes needs a value",
		"play --speed fast":           "invalid value fast for --speed",
		"play --keep-going":           "play does not take --keep-going",
		"play --spee 2":               "did you mean --speed?",
		"--keep-going play":           "play does not take --keep-going",
		"look --nodes 2":              "look does not take --nodes",
		"look --speed 2":              "unknown flag --speed",
		"-echo":                       "unknown flag -echo: did you mean --echo?",
		"--e GET":                     "unknown flag --e",
		"-test.v":                     "unknown flag -test.v",
		"---json":                     "unknown flag ---json",
		"--loud":                      "unknown flag --loud",
		"play -output x":              "unknown flag -output",
		"play -o":                     "-o needs a value: -o FILE",
		"help plya":                   "unknown command plya: did you mean play?",
	} {
		var ran string
		code, stdout, stderr := runTable(t, testTable(&ran), strings.Fields(args))
		if code != 2 || ran != "" || stdout != "" || !strings.Contains(stderr, hint) ||
			!strings.HasPrefix(stderr, "conclave: ") || !strings.Contains(stderr, "\nSee conclave ") {
			t.Errorf("%q: exit code %d, %q, %q, %q", args, code, ran, stdout, stderr)
		}
	}
}

// TestHelp checks each way to ask for help or the version, and that none runs the command.
func TestHelp(t *testing.T) {
	for args, want := range map[string]string{
		"--help":             "the program",
		"help":               "the program",
		"-h a.kv":            "the program",
		"a.kv --json --help": "  play             plays\n",
		"help play":          "conclave play FILE|LESSON\n\nIt plays.\n",
		"play --help":        "  --speed N        N times as fast\n",
		"--help play":        "It plays.",
		"play a -h":          "It plays.",
		"help flags":         "  --keep-going     run on\n",
		"help FLAGS":         "the end",
		"help help":          "conclave help [COMMAND]",
		"--version":          "conclave " + version.Default,
		"version":            "conclave " + version.Default,
	} {
		var ran string
		code, stdout, stderr := runTable(t, testTable(&ran), strings.Fields(args))
		if code != 0 || ran != "" || stderr != "" || !strings.Contains(stdout, want) {
			t.Errorf("%q: exit code %d, %q, %q, %q", args, code, ran, stdout, stderr)
		}
	}
}

// runTable runs a command line and returns its exit code and output.
func runTable(t *testing.T, table Table, args []string) (code int, stdout, stderr string) {
	t.Helper()
	dir := t.TempDir()
	open := func(name string) *os.File {
		f, err := os.Create(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		return f
	}
	out, err := open("out"), open("err")
	defer out.Close()
	defer err.Close()
	code = table.Run(&repl.Options{Stdout: out, Stderr: err, LookupEnv: os.LookupEnv}, args)
	read := func(name string) string {
		text, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	return code, read("out"), read("err")
}
