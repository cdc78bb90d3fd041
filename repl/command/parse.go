package command

import (
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"conclave/repl"
	"conclave/repl/lang"
)

// cobraCommand returns the cobra command for c, with flags that write to o.
func (t Table) cobraCommand(c *Command, o *repl.Options) *cobra.Command {
	cmd := &cobra.Command{
		Use: c.Name, Aliases: c.aliases(), Short: c.Summary, Args: cobra.ArbitraryArgs,
		Run: func(*cobra.Command, []string) {}, // cobra completes only runnable commands
	}
	if c.Name == "" {
		cmd.Use = programName(t[0].program)
	}
	c.flags(o).VisitAll(func(f *flag.Flag) {
		pf := pflag.PFlagFromGoFlag(f)
		_, pf.Usage = flagHelp(f)
		if f.Name == "help" {
			pf.Shorthand = "h"
		}
		cmd.Flags().AddFlag(pf)
	})
	return cmd
}

// cobraTree returns the root command with all others below it, for finding a command and for
// completion. Its flags write to scratch Options, so one command's defaults cannot affect another.
func (t Table) cobraTree() *cobra.Command {
	root := t.cobraCommand(t[0], &repl.Options{})
	root.CompletionOptions.DisableDefaultCmd = true
	for _, c := range t[1:] {
		cmd := t.cobraCommand(c, &repl.Options{})
		root.AddCommand(cmd)
		if c.Name == "help" {
			root.SetHelpCommand(cmd)
		}
		// cobra assumes that a flag it does not know takes a value, so in `--check load` it would
		// skip the command's name.
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if f.NoOptDefVal != "" && root.Flags().Lookup(f.Name) == nil {
				hidden := *f
				hidden.Hidden = true
				root.Flags().AddFlag(&hidden)
			}
		})
	}
	return root
}

// parsed holds the parts of a command line that are not stored in the Options.
type parsed struct {
	args          []string // positional arguments
	help, version bool
}

// parse parses the flags of c into o.
func (t Table) parse(c *Command, o *repl.Options, args []string) (parsed, error) {
	cmd := t.cobraCommand(c, o)
	flags := cmd.Flags()
	args, err := t.checkSpelling(c, flags, args)
	if err != nil {
		return parsed{}, err
	}
	if err := cmd.ParseFlags(args); err != nil {
		return parsed{}, explainFlagError(c, err)
	}
	p := parsed{args: flags.Args(), help: flags.Changed("help"),
		version: c.Name == "" && flags.Changed("version")}
	if p.help || p.version {
		return p, nil
	}
	return p, checkCluster(o)
}

// checkSpelling rejects unknown flags, and spellings that pflag accepts but that are usually
// mistakes: it would read -echo as -e cho, and -output as -o utput. It returns the arguments in the
// form that pflag needs. A flag has a NoOptDefVal if it is boolean.
func (t Table) checkSpelling(c *Command, flags *pflag.FlagSet, args []string) ([]string, error) {
	args = slices.Clone(args)
	for i := 0; i < len(args) && args[i] != "--"; i++ {
		if len(args[i]) < 2 || args[i][0] != '-' || args[i] == "-h" {
			continue
		}
		name, _, hasValue := strings.Cut(args[i], "=")
		f := flags.Lookup(strings.TrimLeft(name, "-"))
		switch {
		case f == nil && strings.HasPrefix(name, "-e") && name != "-e", name == "-e" && hasValue:
			return nil, errors.New("-e takes its statements as the next argument: -e 'PUT a 1'")
		case f == nil || spelling(f.Name) != name:
			return nil, t.unknownFlag(c, flags, name)
		// --strict is the only boolean flag that can be on by default, so it takes =false.
		case f.NoOptDefVal != "" && hasValue && f.Name != "strict":
			return nil, fmt.Errorf("%s takes no value", name)
		case hasValue:
			args[i] = "--" + strings.TrimLeft(args[i], "-") // pflag reads -o= as the value "="
		case f.NoOptDefVal == "":
			i++ // the next argument is the value
			if i < len(args) {
				if err := checkPathValue(c, f.Name, args[i]); err != nil {
					return nil, err
				}
			}
		}
	}
	return args, nil
}

// pathValues has the names that the help gives to a flag's value if that is a file or a folder.
var pathValues = []string{"FILE", "DIR", "FOLDER", "RUBRIC"}

// checkPathValue refuses a separate value that looks like a flag, if the flag name takes a file or a folder. Otherwise
// `--data --json` would create a folder called --json.
func checkPathValue(c *Command, name, value string) error {
	if len(value) < 2 || value[0] != '-' {
		return nil
	}
	valueName, _ := flagHelp(c.flags(&repl.Options{}).Lookup(name))
	if !slices.Contains(pathValues, valueName) {
		return nil
	}
	return fmt.Errorf("%[1]s needs a value: %[1]s %[2]s. If %[3]s is the name, write ./%[3]s",
		spelling(name), valueName, lang.Escape(value))
}

// unknownFlag returns the error for a flag that c does not take, with a suggestion if possible.
func (t Table) unknownFlag(c *Command, flags *pflag.FlagSet, name string) error {
	bare := strings.TrimLeft(name, "-")
	if c.Name != "" && flags.Lookup(bare) == nil && t[0].flags(&repl.Options{}).Lookup(bare) != nil {
		return fmt.Errorf("%s does not take %s", c.Name, name)
	}
	if name == "--store" {
		return errors.New("--store needs the program conclave-stores: in conclave's folder, " +
			"run go run -C repl/stores . --store URL")
	}
	if name == "--participant" && t[0].program == "" {
		return errors.New("--participant needs the program conclave-stores: in conclave's folder, " +
			"run go run -C repl/stores . --participant NAME=ADDRESS")
	}
	var known []string
	flags.VisitAll(func(f *pflag.Flag) { known = append(known, f.Name) })
	suggestion := ""
	if nearest := lang.Nearest(bare, known); nearest != "" {
		suggestion = ": did you mean " + spelling(nearest) + "?"
	}
	return fmt.Errorf("unknown flag %s%s", lang.Escape(name), suggestion)
}

// explainFlagError rewords pflag's errors for a missing or invalid value. A flag's Set function
// describes its valid values by returning an error that starts with "takes ".
func explainFlagError(c *Command, err error) error {
	var missing *pflag.ValueRequiredError
	var invalid *pflag.InvalidValueError
	switch {
	case errors.As(err, &missing):
		name := missing.GetFlag().Name
		value, _ := flagHelp(c.flags(&repl.Options{}).Lookup(name))
		return fmt.Errorf("%[1]s needs a value: %[1]s %[2]s", spelling(name), value)
	case errors.As(err, &invalid):
		name, value := spelling(invalid.GetFlag().Name), lang.Escape(invalid.GetValue())
		if cause := invalid.Unwrap(); strings.HasPrefix(cause.Error(), "takes ") {
			return fmt.Errorf("%s %v, not %s", name, cause, value)
		}
		return fmt.Errorf("invalid value %s for %s", value, name)
	}
	return errors.New(lang.Escape(err.Error()))
}
