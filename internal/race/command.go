package race

import (
	"errors"
	"flag"
	"strconv"

	"conclave/internal/race/search"
	"conclave/repl"
	"conclave/repl/command"
	"conclave/util/text/flagvalue"
)

// Command returns the command `conclave race`.
func Command() *command.Command {
	opts := new(Options)
	return &command.Command{
		Name:    "race",
		Summary: "find races and unsafe retries in a PostgreSQL application",
		Usage:   []string{"race PROGRAM [PROGRAM [PROGRAM]]", "race --suite FILE [NAME ...]"},
		Help: `Runs shell commands in many orders of their SQL statements, and each alone under
every commit fault. It reports an outcome (exit codes, stdout and rows) that no
serial run has. A single command races with a copy of itself. The commands find
the database in DATABASE_URL and the PG* variables. Quote each whole command:
  conclave race --init schema.sql 'python withdraw.py 60'
A suite is a TOML file whose keys are the flags below, with a table [commands]
of names and shell commands. Each pair of the named commands is raced.`,
		Tail: `Exit code: 1 for a race, fault or invariant. 2 for no verdict, as for a warning
that may hide damage: partial, overwrite, queue, order, or answer after a retry.`,
		Flags: func(_ *repl.Options, f *flag.FlagSet) { declareFlags(opts, f) },
		Run: func(o *repl.Options, args []string) int {
			opts.Commands = args
			if err := opts.Prepare(); err != nil {
				return command.Usage(o, "race", "%v", err)
			}
			return Run(o, *opts)
		},
	}
}

func declareFlags(opts *Options, f *flag.FlagSet) {
	*opts = Options{}
	f.StringVar(&opts.Suite, "suite", "", "take the flags and the commands from the TOML `FILE`")
	f.Func("init", "run a .sql or .kv `FILE` once, first; repeatable", flagvalue.List(&opts.Init))
	f.Func("setup", "then run a shell `COMMAND`, such as migrations; repeatable", flagvalue.List(&opts.Setup))
	f.StringVar(&opts.App, "app", "", "start a server with `COMMAND`, for the commands to call")
	f.StringVar(&opts.Ready, "ready", "", "repeat `COMMAND` until it says that the server is ready")
	f.Func("upstream", "use a scratch database of the PostgreSQL at `URL`", func(v string) error {
		opts.Upstream = &v
		return nil
	})
	f.Func("only", "run one `SEARCH`: races or faults (default both)", func(v string) error {
		opts.Only = v
		if v != "races" && v != "faults" {
			return errors.New("takes races or faults")
		}
		return nil
	})
	f.Func("invariant", "`SQL` that must return true after every run; repeatable",
		flagvalue.List(&opts.Invariants))
	f.Func("ignore", "do not compare `NAME`: table.column or stdout; repeatable", flagvalue.List(&opts.Ignore))
	f.Func("replay", "run a report's schedule `S`; if it passes, search on", func(v string) error {
		schedule, err := search.Parse(v)
		opts.Replay = &schedule
		return err
	})
	f.StringVar(&opts.Save, "save", "", "write the first finding to `FILE`, for conclave dash")
	f.Func("timeout", "give one run of a command the time `T` (default 30s)", flagvalue.Duration(&opts.Timeout))
	f.Func("time-limit", "end a search after the time `T` (default 1m)", flagvalue.Duration(&opts.TimeLimit))
	f.Func("run-limit", "try nothing new after `N` runs; replaces the default time", func(v string) (err error) {
		opts.RunLimit, err = strconv.Atoi(v)
		if err != nil || opts.RunLimit < 1 {
			return errors.New("takes a whole number of 1 or more")
		}
		return nil
	})
	f.Func("preemptions", "at most `N` preemptions in a schedule (default 2)", func(v string) error {
		n, err := strconv.Atoi(v)
		if opts.Preemptions = &n; err != nil || n < 0 || n > 1000 {
			return errors.New("takes a number from 0 to 1000")
		}
		return nil
	})
	f.BoolVar(&opts.InvariantsOnly, "invariants-only", false, "judge by --invariant alone")
	f.Func("accept", "the finding with this `ID` passes; repeatable", flagvalue.List(&opts.Accept))
	f.Func("expect-failure", "command `NAME` (or A, B, C) is meant to fail; repeatable", flagvalue.List(&opts.ExpectFailure))
	f.Func("fail-on", "exit with 1 for these `KINDS` of warning, or for incomplete", opts.AddFailOn)
	f.BoolVar(&opts.AllowsIncomplete, "allow-incomplete", false, "an incomplete search without a finding passes")
	f.BoolVar(&opts.Strict, "strict", false, "exit with 1 for every warning")
	f.StringVar(&opts.JUnit, "junit", "", "write a JUnit XML report to `FILE`")
	f.BoolVar(&opts.JSON, "json", false, "print the report as one JSON object")
}
