package command

import (
	"flag"
	"fmt"
	"slices"
	"strings"

	"conclave/repl"
	"conclave/util/text/phrase"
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
		b.WriteString(t.commandList())
	}
	// conclave has so many commands that its flags would push them off a screen of 24 lines.
	if c.Name == "" && c.program == "" {
		return b.String() + "conclave help flags lists the flags, environment variables and exit codes.\n"
	}
	return b.String() + "\n" + flagsHelp(c)
}

// flagsHelp returns the list of c's flags, and the text that follows it.
func flagsHelp(c *Command) string {
	var b strings.Builder
	b.WriteString("Flags, before or after the arguments:\n")
	c.flags(&repl.Options{}).VisitAll(func(f *flag.Flag) {
		isAlsoCommand := f.Name == "help" || f.Name == "version"
		if c.Name == "" && isAlsoCommand {
			return
		}
		value, usage := flagHelp(f)
		fmt.Fprintf(&b, "  %-16s %s\n", strings.TrimSpace(spelling(f.Name)+" "+value), usage)
	})
	if c.Tail != "" {
		b.WriteString("\n" + strings.Trim(c.Tail, "\n") + "\n")
	}
	return b.String()
}

// audiences groups conclave's commands by who needs them.
var audiences = []struct{ heading, commands string }{
	{"For students and teachers:", "lesson dash connect exercise grade lab schedule diagram compare link"},
	{"For developers of applications and protocols:", "race serve test check fuzz explore load"},
}

// minorCommands are the commands of which the list gives only the names.
var minorCommands = []string{"bench", "changes", "inspect", "completion", "man", "help", "version"}

// commandList returns the part of the root command's help that lists the other commands.
func (t Table) commandList() string {
	var b strings.Builder
	rest := t.names()
	list := func(heading string, names []string) {
		for _, name := range names {
			if slices.Contains(rest, name) && !slices.Contains(minorCommands, name) {
				fmt.Fprintf(&b, "%s  %-16s %s\n", heading, name, t.lookup(name).Summary)
				heading, rest = "", slices.DeleteFunc(rest, func(n string) bool { return n == name })
			}
		}
	}
	if t[0].program == "" {
		for _, a := range audiences {
			list(a.heading+"\n", strings.Fields(a.commands))
		}
	}
	list("Commands:\n", t.names())
	b.WriteString("Also " + strings.Replace(phrase.And(rest), "help", "help NAME", 1) + ".\n")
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
