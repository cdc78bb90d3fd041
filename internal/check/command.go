package check

import (
	"flag"
	"fmt"
	"strings"

	"conclave/explain/verdict"
	"conclave/internal/check/jepsen"
	"conclave/repl"
	"conclave/repl/command"
	"conclave/repl/lang"
)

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
		Tail: "The exit code is 1 if there is an anomaly, or else 2 if a file has no verdict.",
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

// checkFiles checks each file and returns the exit code of the verdict on all.
func checkFiles(o *repl.Options, names []string, level string, asJSON bool) int {
	worst := verdict.Pass
	var b strings.Builder
	for _, name := range names {
		rep, err := checkFile(o, name, level)
		if err != nil {
			fmt.Fprintf(o.Stderr, "conclave: %s: %s\n", lang.Escape(name), lang.Escape(err.Error()))
			worst = max(worst, verdict.None)
			continue
		}
		rep.File = text(name)
		if asJSON {
			b.Write(rep.json())
		} else {
			b.WriteString(rep.text(o.LookupEnv))
		}
		worst = max(worst, rep.verdict())
	}
	return max(worst.ExitCode(), o.Print(b.String()))
}
