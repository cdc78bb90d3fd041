package command

import (
	"flag"
	"fmt"
	"strings"

	"conclave/repl"
)

// Help returns the help text for c.
func (t Table) Help(c *Command) string {
	var b strings.Builder
	for _, u := range c.Usage {
		b.WriteString(programName(t[0].program) + " " + u + "\n")
	}
	if len(c.Usage) > 0 {
		b.WriteString("\n")
	}
	b.WriteString(strings.Trim(c.Help, "\n") + "\n")
	if c.Name == "" {
		b.WriteString("\nCommands (" + programName(t[0].program) + " help NAME for details):\n")
		for _, c := range t[1:] {
			fmt.Fprintf(&b, "  %-16s %s\n", c.Name, c.Summary)
		}
	}
	also := ""
	if c.Name == "" { // the list of commands already has help and version
		also = " (also --help and --version)"
	}
	b.WriteString("\nFlags, before or after the arguments" + also + ":\n")
	c.flags(&repl.Options{}).VisitAll(func(f *flag.Flag) {
		if also != "" && (f.Name == "help" || f.Name == "version") {
			return
		}
		value, usage := flagHelp(f)
		fmt.Fprintf(&b, "  %-16s %s\n", strings.TrimSpace(spelling(f.Name)+" "+value), usage)
	})
	if c.Tail != "" {
		if c.Name != "" { // the root's help has no line to spare
			b.WriteString("\n")
		}
		b.WriteString(strings.Trim(c.Tail, "\n") + "\n")
	}
	return b.String()
}

// flagHelp returns the name of f's value, which is "" for a boolean flag, and its description.
func flagHelp(f *flag.Flag) (value, usage string) {
	value, usage = flag.UnquoteUsage(f)
	if isBoolFlag(f) {
		value = ""
	}
	return value, usage
}
