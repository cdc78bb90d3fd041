// Package cli assembles the program from its commands. It is apart from package main so that the
// end-to-end tests can run it.
package cli

import (
	"os"
	"runtime"

	"conclave/internal/check"
	"conclave/internal/fuzz"
	"conclave/internal/lab"
	"conclave/internal/race"
	"conclave/internal/server"
	"conclave/internal/web/link"
	"conclave/repl"
	"conclave/repl/bench"
	"conclave/repl/command"
	"conclave/repl/explore"
	"conclave/scripts"
	"conclave/tui"
	"conclave/util/osfile/paths"
)

// Main runs the command that os.Args names, and exits.
func Main() {
	o := repl.Process(scripts.Lessons)
	o.Dashboard, o.Explore = tui.Dashboard, explore.Statement
	args := os.Args[1:]
	if runtime.GOOS == "windows" {
		args = paths.ExpandWildcards(args)
	}
	repl.Exit(Commands().Run(o, args))
}

// Commands returns the program's commands, in the order in which help lists them.
func Commands() command.Table {
	return command.New(
		command.Scripts(),
		command.Lesson(),
		tui.Command(),
		race.Command(),
		server.Command(),
		connectCommand(),
		command.Inspect(),
		command.Test(),
		command.Exercise(),
		command.Grade(),
		lab.Command(),
		command.Diagram(),
		command.Compare(),
		link.Command(),
		check.Command(),
		command.Schedule(),
		fuzz.Command(),
		explore.Command(),
		command.Load(),
		command.Changes(),
		bench.Command(),
	)
}
