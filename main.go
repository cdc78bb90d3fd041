// Conclave simulates a distributed transactional database in one process. It has a prompt, a script
// runner and a dashboard, and shows every message, log record and crash of a commit.
//
// This file only lists the commands. See `conclave --help`.
package main

import (
	"os"

	"conclave/repl"
	"conclave/repl/bench"
	"conclave/repl/check"
	"conclave/repl/command"
	"conclave/repl/explore"
	"conclave/repl/fuzz"
	"conclave/scripts"
	"conclave/tui"
)

func main() {
	o := repl.Process(scripts.Lessons)
	o.Dashboard, o.Explore = tui.Dashboard, explore.Statement
	repl.Exit(commands().Run(o, os.Args[1:]))
}

// commands returns the program's commands, in the order in which help lists them.
func commands() command.Table {
	return command.New(
		command.Scripts(),
		command.Lesson(),
		tui.Command(),
		command.Serve(),
		command.Inspect(),
		command.Test(),
		command.Exercise(),
		command.Grade(),
		command.Diagram(),
		command.Compare(),
		check.Command(),
		command.Schedule(),
		fuzz.Command(),
		explore.Command(),
		command.Load(),
		command.Changes(),
		bench.Command(),
	)
}
