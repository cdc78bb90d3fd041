package command

import (
	"flag"
	"fmt"
	"path/filepath"
	"strings"

	"conclave/internal/osfile/userfile"
	"conclave/internal/text/phrase"
	"conclave/internal/text/synonym"
	"conclave/repl"
	"conclave/repl/compare"
	"conclave/repl/internal/extension"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session"
)

// Compare returns the command `conclave compare`.
func Compare() *Command {
	c := &compareCmd{}
	return &Command{
		Name:    "compare",
		Summary: "run one script under several protocols, side by side",
		Usage: []string{
			"compare FILE|LESSON [--under NAMES] [--json]",
			"compare --crash-table [--under NAMES] [-o FILE]",
		},
		Help: `Runs a script once per configuration, each time on a fresh cluster. A table
counts commits, waits and costs, and a summary lists the results that differ.
Expectations in the script are not checked.

` + describeConfigurations() + `

--crash-table needs no script. For each configuration it kills the coordinator
of one transfer at each crash point, and reports the transfer's outcome.`,
		Cluster: true,
		Flags: func(o *repl.Options, f *flag.FlagSet) {
			f.Func("under", "compare these comma-separated configuration `NAMES`", c.setUnder)
			f.BoolVar(&o.JSON, "json", false, "print the result as one JSON object")
			f.BoolVar(&c.crashes, "crash-table", false, "crash the coordinator at each crash point")
			f.StringVar(&c.file, "o", "", "write the crash table to `FILE` (.svg)")
		},
		Run: c.run,
	}
}

// describeConfigurations returns the paragraph of the help that lists the names of --under.
func describeConfigurations() string {
	names := lang.UnderNames()
	text := fmt.Sprintf("The default configurations are %s. --under also accepts %s.",
		phrase.And(names[:extension.NumDefaultConfigs]), phrase.And(names[extension.NumDefaultConfigs:]))
	return strings.Join(phrase.Wrap(text, 79), "\n")
}

// compareCmd holds the flags of `conclave compare`.
type compareCmd struct {
	names   []string
	crashes bool
	file    string
}

func (c *compareCmd) setUnder(list string) error {
	for typed := range strings.SplitSeq(list, ",") {
		name := synonym.Resolve(strings.TrimSpace(typed), lang.UnderNames())
		if name == "" {
			return fmt.Errorf("takes one or more of %s", strings.Join(lang.UnderNames(), ", "))
		}
		c.names = append(c.names, name)
	}
	return nil
}

func (c *compareCmd) run(o *repl.Options, args []string) int {
	switch {
	case c.crashes && o.Sites != nil:
		return Usage(o, "compare", "--crash-table runs its own script, and excludes --sites")
	case c.crashes && (len(args) > 0 || o.Nodes != 0 && o.Nodes != 3 || o.Splits != nil):
		return Usage(o, "compare", "--crash-table runs its own script on three nodes")
	case c.file != "" && !c.crashes:
		return Usage(o, "compare", "-o requires --crash-table")
	case c.file != "" && !strings.EqualFold(filepath.Ext(c.file), ".svg"):
		return Usage(o, "compare", "%s is not an .svg file", c.file)
	case c.crashes:
		return c.crashTable(o)
	case len(args) != 1 && (len(args) != 2 || args[0] != "lesson"):
		return Usage(o, "compare", "compare takes one script, or --crash-table")
	}
	script, err := loadScript(o, args)
	if err != nil {
		return Usage(o, "compare", "%v", err)
	}
	st := lang.Compare{File: args[len(args)-1], Under: c.names}
	rows, text := compare.Scripts(compare.Script{File: script.File, Stmts: script.Stmts}, c.names,
		o.Config(), func() bool { return false })
	return printComparison(o, lang.Canonical(st), rows, text)
}

func (c *compareCmd) crashTable(o *repl.Options) int {
	if err := userfile.CheckReport("-o", c.file); err != nil {
		return Usage(o, "compare", "%v", err)
	}
	crashes := compare.Crashes(c.names, o.Seed)
	if c.file == "" {
		rows, text := crashes.Rows()
		return printComparison(o, "COMPARE", rows, text)
	}
	return writeFile(o, c.file, crashes.SVG())
}

// printComparison prints the table in the format of the COMPARE statement.
func printComparison(o *repl.Options, statement string, rows *result.Table, text string) int {
	return printResult(o, &session.Result{
		File: "-", Line: 1, Session: "main", Statement: statement, Stmt: lang.Compare{},
		Status: session.OK, Rows: rows, Text: text,
	})
}

// printResult prints a result as the prompt would, and returns the exit code.
func printResult(o *repl.Options, r *session.Result) int {
	var printer repl.Printer = &repl.Text{}
	if o.JSON {
		printer = repl.JSON{}
	}
	return o.Print(string(printer.Append(nil, r)))
}
