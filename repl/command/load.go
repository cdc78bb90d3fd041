package command

import (
	"flag"
	"strings"

	"conclave/explain/verdict"
	"conclave/repl"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/osfile/userfile"
)

// loadCmd holds the flags of `conclave load`, translated into statements.
type loadCmd struct {
	workload string
	before   []string          // SET and AFTER statements to run before LOAD
	options  map[string]string // clauses of LOAD, by flag name
	flagOf   map[string]string // the flag that has added a statement to before, by its canonical text
	check    bool
	compared compareCmd // the configurations of --under
	quiet    bool       // the chart is written to a file
}

// loadFlags lists the flags that become a clause of LOAD (option) or a statement before it.
var loadFlags = []struct{ name, option, statement, usage string }{
	{"clients", "CLIENTS", "", "`N` clients (8)"},
	{"keys", "KEYS", "", "`N` keys (100)"},
	{"for", "FOR", "", "run for this much virtual `TIME` (10s)"},
	{"retry", "RETRY", "", "retry up to `N` times (0)"},
	{"backoff", "BACKOFF", "", "`TIME` before the first retry; doubles each time"},
	{"breaker", "BREAKER", "", "circuit breaker: skip a node for 1s after `N` failures"},
	{"think", "THINK", "", "mean `TIME` between a client's transactions (20ms)"},
	{"o", "TO", "", "write the chart to `FILE`: .svg or .txt"},
	{"protocol", "", "SET protocol", "`NAME` of the commit protocol (two-phase)"},
	{"latency", "", "SET latency", "`TIME` a message takes: 1ms, or '1ms 3ms' (0s)"},
	{"sync", "", "SET sync", "`TIME` a disk sync takes (0s)"},
	{"mode", "", "SET mode", "`NAME`: optimistic, pessimistic or locking (optimistic)"},
	{"set", "", "SET", "any other `SETTING`: 'deadlock wait-die'"},
	{"after", "", "AFTER", "schedule `WHAT` during the run: '3s KILL n2'; repeatable"},
}

// Load returns the command `conclave load`.
func Load() *Command {
	l := new(loadCmd)
	return &Command{
		Name:    "load",
		Summary: "run a workload in virtual time and chart the effect of faults",
		Usage:   []string{"load [" + strings.Join(lang.Workloads(), "|") + "]"},
		Help: `Runs the LOAD statement on a fresh cluster, and prints a chart of commits and
latency over time, and a table. The same seed gives the same numbers. Ctrl-C
stops the run and prints the table so far. To crash and recover a node:

  conclave load --latency 2ms --after '3s KILL n2' --after '6s RECOVER n2'

With --under it prints one row for each configuration, as conclave compare does:

  conclave load hot --latency 2ms --under optimistic,pessimistic,locking`,
		Cluster: true,
		Flags:   l.flags,
		Run:     l.run,
	}
}

func (l *loadCmd) flags(o *repl.Options, f *flag.FlagSet) {
	*l = loadCmd{options: map[string]string{}, flagOf: map[string]string{}}
	for _, fl := range loadFlags {
		f.Func(fl.name, fl.usage, func(v string) error {
			if fl.option != "" {
				l.options[fl.name] = " " + fl.option + " " + lang.Quote(v)
			} else {
				l.addStatement(fl.statement+" "+v, "--"+fl.name)
			}
			return nil
		})
	}
	f.StringVar(&l.workload, "workload", "transfer", "`NAME` of the workload, as for bench (transfer)")
	f.Func("under", "compare these comma-separated configuration `NAMES`", l.compared.setUnder)
	f.BoolVar(&l.check, "check", false, "run CHECK afterwards")
	f.BoolVar(&o.JSON, "json", false, "print JSON: 20 intervals in rows, the whole run in total")
}

// addStatement adds the statement of a flag. run reports its syntax errors.
func (l *loadCmd) addStatement(text, flagName string) {
	l.before = append(l.before, text)
	if stmts, syntaxErrs := lang.ParseLine(text, 1); len(syntaxErrs) == 0 {
		l.flagOf[stmts[0].Canonical()] = flagName
	}
}

func (l *loadCmd) run(o *repl.Options, args []string) int {
	if len(args) > 0 {
		l.workload = strings.Join(args, " ") // may include clauses of LOAD
	}
	statement := "LOAD " + l.workload
	for _, fl := range loadFlags {
		statement += l.options[fl.name]
	}
	o.Exprs, o.Hides = append(l.before, statement), l.hides
	l.quiet = l.options["o"] != "" && !o.JSON
	if l.check {
		o.Exprs = append(o.Exprs, "CHECK")
	}
	var script session.Script
	for _, text := range o.Exprs {
		stmts, syntaxErrs := lang.ParseLineFor(text, 1, o.NodeNames)
		if len(syntaxErrs) > 0 {
			return Usage(o, "load", "%s: %s", text, syntaxErrs[0].Message)
		}
		if problem := lang.CheckLimits(stmts[0].Node); problem != "" {
			return Usage(o, "load", "%s", problem)
		}
		load, _ := stmts[0].Node.(lang.Load)
		if err := userfile.CheckReport("-o", load.File); err != nil {
			return Usage(o, "load", "%v", err)
		}
		script.Stmts = append(script.Stmts, stmts...)
	}
	switch {
	case l.compared.names == nil:
		return repl.Run(o)
	case l.options["o"] != "":
		return Usage(o, "load", "--under prints a table, and has no chart for -o")
	}
	found := l.compared.compare(o.Config(), script)
	for i, limit := range found.limits {
		if override, is := limit.(verdict.OverriddenRows); is {
			override.Flag = l.flagOf[override.By.Text]
			found.limits[i] = override
		}
	}
	return found.print(o, "COMPARE")
}

// hides reports whether a result should not be printed. Plain is a success with no data to show,
// such as that of a SET, which would only repeat the command line. The result of LOAD is Plain too,
// but is hidden only if its chart goes to a file.
func (l *loadCmd) hides(r *session.Result) bool {
	return r.Plain() && (r.Load == nil || l.quiet)
}
