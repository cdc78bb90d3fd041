//go:build js

// Wasm is conclave for a browser. It has the commands that need no network, no other process and
// no second processor. ../build compiles it, and ../page/worker.js runs it.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall/js"

	"conclave/internal/osfile/signals"
	"conclave/internal/sessionapi/sessionhook"
	"conclave/internal/text/lazy"
	"conclave/repl"
	"conclave/repl/check"
	"conclave/repl/command"
	"conclave/repl/explore"
	"conclave/repl/lang"
	"conclave/scripts"
	"conclave/tui"
)

func main() {
	js.Global().Get("conclave").Set("save", js.FuncOf(func(_ js.Value, args []js.Value) any {
		done := args[0]
		go func() { // a callback must not block
			if files, err := saveSession(); err != nil {
				done.Invoke(nil, err.Error())
			} else {
				done.Invoke(files, "")
			}
		}()
		return nil
	}))
	commands := []*command.Command{
		command.Lesson(), tui.Command(), resume(), command.Test(), command.Exercise(), command.Diagram(),
		command.Compare(), check.Command(), command.Schedule(), explore.Command(), command.Load(),
		command.Changes(),
	}
	for _, name := range []string{"serve", "race", "lab", "grade", "inspect", "link", "fuzz", "bench"} {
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
	os.Exit(command.Of("", command.Scripts(), commands...).Run(o, os.Args[1:]))
}

const sessionFile = "session.kv" // page.js uses the same name

// waitsForKey matches the lines of a lesson that would keep resume from reaching the end.
var waitsForKey = lazy.Regexp(`(?m)^(ASK|PAUSE)( .*)?\n`)

// saveSession returns the files that SAVE would write, by name.
func saveSession() (map[string]any, error) {
	s := sessionhook.Foreground.Load()
	switch {
	case s == nil:
		return nil, nil
	case signals.IsPolling():
		return nil, errors.New("a statement is running. Wait for it, or press Ctrl-C.")
	}
	saved, err := sessionhook.Sessions.SavedFiles(s, sessionFile)
	files := map[string]any{}
	for name, text := range saved {
		if name == sessionFile {
			text = waitsForKey().ReplaceAllString(text, "")
		}
		files[name] = text
	}
	return files, err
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
			o.First = "SOURCE " + lang.Quote(args[0])
			if opensDashboard {
				o.First += "; DASHBOARD"
			}
			return command.Of("", command.Scripts(), command.Exercise()).Run(o, args[1:])
		},
	}
}

func refuse(what string) (exitCode int) {
	fmt.Fprintf(os.Stderr, "conclave: %s is not available in a browser: install conclave\n", what)
	return 2
}
