//go:build js

// Wasm is conclave for a browser. It has the commands that need no network, no other process and
// no second processor. ../build compiles it, and ../page/worker.js runs it.
package main

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"

	"conclave/internal/check"
	"conclave/repl"
	"conclave/repl/command"
	"conclave/repl/course/webpage"
	"conclave/repl/explore"
	"conclave/repl/lang"
	"conclave/scripts"
	"conclave/tui"
)

func main() {
	webpage.Current = newPage()
	connectWorker(webpage.Current)
	commands := []*command.Command{
		command.Lesson(), tui.Command(), resume(), command.Test(), command.Exercise(), command.Diagram(),
		command.Compare(), check.Command(), command.Schedule(), explore.Command(), command.Load(),
		command.Changes(),
	}
	for _, name := range []string{"serve", "connect", "race", "lab", "grade", "inspect", "link", "fuzz", "bench"} {
		commands = append(commands, &command.Command{
			Name: name, Summary: "not available in a browser",
			Run: func(*repl.Options, []string) int { return refuse(name) },
		})
	}
	if slices.ContainsFunc(os.Args, func(arg string) bool { return strings.HasPrefix(arg, "--data") }) {
		os.Exit(refuse("--data"))
	}
	o := repl.Process(scripts.Lessons)
	o.Dashboard, o.Explore = tui.Dashboard, explore.Statement
	o.LookupEnv = withTheme(o.LookupEnv)
	code := command.Of("", command.Scripts(), commands...).Run(o, os.Args[1:])
	reportWork() // for the statements on the line of a QUIT
	os.Exit(code)
}

// resume returns the command that the page's "Copy link" puts into a link.
func resume() *command.Command {
	var opensDashboard bool
	return &command.Command{
		Name:    "resume",
		Summary: "run a saved session, and continue it",
		Usage:   []string{"resume FILE [--dash] [-- exercise NAME --start]"},
		Flags: func(_ *repl.Options, f *flag.FlagSet) {
			f.BoolVar(&opensDashboard, "dash", false, "continue on the dashboard")
		},
		Run: func(o *repl.Options, args []string) int {
			if len(args) == 0 {
				return command.Usage(o, "resume", "resume takes a file")
			}
			var first []string
			if webpage.Current.StoredWork == "" { // stored work includes the statements of the file
				first = append(first, "SOURCE "+lang.Quote(args[0]))
			}
			if opensDashboard {
				first = append(first, "DASHBOARD")
			}
			// On one line, a result that differs from the saved one would skip DASHBOARD.
			o.First = strings.Join(first, "\n")
			return command.Of("", command.Scripts(), command.Exercise()).Run(o, args[1:])
		},
	}
}

func refuse(what string) (exitCode int) {
	fmt.Fprintf(os.Stderr, "conclave: %s is not available in a browser: install conclave\n", what)
	return 2
}
