package check

import (
	"flag"
	"fmt"
	"strings"

	"conclave/internal/check/jepsen"
	"conclave/repl"
	"conclave/repl/command"
	"conclave/repl/lang"
)

// exitUsage is the exit code when a history cannot be read or the result is unknown.
const exitUsage = 2

// Command returns the command `conclave check`.
func Command() *command.Command {
	var level string
	var asJSON bool
	return &command.Command{
		Name:    "check",
		Summary: "check a transaction history for isolation anomalies",
		Usage:   []string{"check [--level LEVEL] [--json] HISTORY ..."},
		Help: `Reads a history and prints each anomaly in it: its name, and the shortest cycle
that proves it. The file name - means standard input. There are two formats:

- a Jepsen list-append or rw-register history, checked as Elle does, in EDN,
  in JSON, or in the tab-separated form of history.txt:

  {:type :ok, :process 0, :f :txn, :value [[:append :x 1] [:r :y [2]]]}

- JSON Lines, from SAVE HISTORY or any other tool. Timestamps are optional;
  versions without an install line are ordered by "commit":

  {"txn":"T1","answer":"committed","commit":7,"ops":[
    {"read":"x","value":"0","from":"T2"},{"write":"y","value":"1"}]}
  {"install":"y","node":"n1","value":"1","txn":"T1"}

The levels are read-committed, snapshot, serializable, and strict-serializable
(the default for Jepsen), which also requires real-time order.
Elle's names work too, such as strong-serializable, repeatable-read and
strong-session-snapshot-isolation.`,
		Tail: "The exit code is 1 if there is an anomaly, and 2 if a file cannot be checked.",
		Flags: func(_ *repl.Options, f *flag.FlagSet) {
			f.StringVar(&level, "level", "", "check all transactions against `LEVEL`, not their own")
			f.BoolVar(&asJSON, "json", false, "print one line of JSON per history")
		},
		Run: func(o *repl.Options, args []string) int {
			levelName := canonicalLevel(level)
			switch _, isNative := levels[levelName]; {
			case !isNative && jepsenLevel(levelName) < 0:
				return command.Usage(o, "check", "unknown level %s: "+
					"choose one of own, %s", level, strings.Join(jepsen.Levels, ", "))
			case len(args) == 0:
				return command.Usage(o, "check", "check takes at least one history file")
			}
			return checkFiles(o, args, levelName, asJSON)
		},
	}
}

// checkFiles checks each file and returns the highest exit code.
func checkFiles(o *repl.Options, names []string, level string, asJSON bool) (code int) {
	var b strings.Builder
	for _, name := range names {
		rep, err := checkFile(o, name, level)
		if err != nil {
			fmt.Fprintf(o.Stderr, "conclave: %s: %s\n", lang.Escape(name), lang.Escape(err.Error()))
			code = exitUsage
			continue
		}
		rep.File = text(name)
		if asJSON {
			b.Write(rep.json())
		} else {
			b.WriteString(rep.text())
		}
		code = max(code, rep.exitCode())
	}
	return max(code, o.Print(b.String()))
}
