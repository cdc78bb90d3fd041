package cli

import (
	"flag"
	"fmt"

	"conclave/internal/server/connect"
	"conclave/repl"
	"conclave/repl/command"
	"conclave/repl/lang"
)

// exitNoServer is the exit code of a terminal that cannot connect, as of a server that cannot start.
const exitNoServer = 2

// connectCommand returns the command `conclave connect`.
func connectCommand() *command.Command {
	var name string
	return &command.Command{
		Name:    "connect",
		Summary: "open the prompt as one of several terminals of conclave serve",
		Usage:   []string{"connect [--as NAME] [URL]"},
		Help: `Opens the prompt as one session of a running conclave serve, by default the one
at 127.0.0.1:5433. The terminals share its cluster, and each has its own
transaction. In three windows, run:

  conclave serve --dash
  conclave connect --as ann
  conclave connect --as bob

A statement that must wait says for what, and blocks. Ctrl-C ends the wait, and
rolls the transaction back unless it has been decided. Leaving rolls it back
too. Piped statements run in order, and stop at the first error.

SQL, session prefixes, expectations, PREPARE, sagas, services, BACK, lessons
and files are not available.
The faults of serve --fault hit only SQL connections: here, use KILL or DROP.`,
		Tail: `The password comes from the URL, PGPASSWORD, ~/.pgpass or CONCLAVE_PASSWORD (for
admin, CONCLAVE_ADMIN_PASSWORD), and is sent only by SCRAM. If the server has
one, only admin may write or lock keys, unless it has --allow-key-writes.
--as grants nothing: to be admin, run conclave connect admin@HOST:PORT. That
user's KILL ann ends the terminal ann.
Exit code: 0 ok, 1 failure or lost connection, 2 cannot connect, 130 Ctrl-C`,
		Flags: func(_ *repl.Options, f *flag.FlagSet) {
			f.StringVar(&name, "as", "", "the `NAME` by which the dashboard and WHY call this terminal")
		},
		Run: func(o *repl.Options, args []string) int { return runConnect(o, name, args) },
	}
}

func runConnect(o *repl.Options, name string, args []string) int {
	if len(args) > 1 {
		return command.Usage(o, "connect", "connect takes one URL: to run a file, write conclave connect < FILE")
	}
	if name != "" && !lang.ValidName(name) {
		return command.Usage(o, "connect", "--as takes a letter, then letters, digits, _ or -, not %s", name)
	}
	target := ""
	if len(args) == 1 {
		target = args[0]
	}
	conn, err := connect.Dial(target, name, o.LookupEnv)
	if err != nil {
		fmt.Fprintln(o.Stderr, "conclave: "+lang.Escape(err.Error()))
		return exitNoServer
	}
	defer conn.Close()
	o.Remote = conn
	return repl.Run(o)
}
