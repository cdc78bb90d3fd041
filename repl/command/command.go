package command

import (
	"cmp"
	"flag"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"conclave/repl"
	"conclave/repl/lang"
	"conclave/util/gctuning"
	"conclave/util/text/ascii"
	"conclave/util/text/synonym"
	"conclave/util/text/version"
)

// Command is one command of the program.
type Command struct {
	Name    string // "" for the root command, which runs when no command is named
	Summary string // one line, in lower case, without a full stop
	// Usage lists the command's synopses, each starting with its name: "test [FILE|FOLDER ...]".
	// Shell completion is derived from them: it expands FILE (a script), PATH (any file), FOLDER,
	// HISTORY, PROGRAM, RUBRIC, EXERCISE, LESSON, COURSE and COMMAND, and offers lower-case words literally.
	Usage []string
	Help  string // description, in lines of at most 80 columns
	Tail  string // optional text after the list of flags

	// Cluster adds --nodes, --replicas, --seed, --sites and --split, which are stored in
	// the Options.
	Cluster bool
	// Data adds --data, which is stored in the Options.
	Data bool
	// Flags declares the command's own flags, and may be nil. It may be called more than once; the
	// last call before Run receives the Options that Run does. A flag's usage string names its
	// value in back quotes.
	Flags func(o *repl.Options, f *flag.FlagSet)
	// Run runs the command with the positional arguments and returns the exit code.
	Run func(o *repl.Options, args []string) int

	program string // root command only: the program's name, if not conclave
	// complete is set in the command completion. A program without that command does not link it.
	complete func(t Table, o *repl.Options, request []string) int
}

// Table is the list of a program's commands. The first is the root command, which has no name,
// holds the program's help text, and runs scripts or the prompt.
type Table []*Command

// New returns a Table of the root command, the other commands in the order in which help lists
// them, and the built-in commands completion, man, help and version.
func New(root *Command, others ...*Command) Table {
	t := append(Table{root}, others...)
	t = append(t, t.completionCommand(), t.manCommand(), t.helpCommand(), versionCommand())
	return t
}

// Of is like New for a program with another name. The Table has no completion or man command.
func Of(program string, root *Command, others ...*Command) Table {
	root.program = program
	t := append(Table{root}, others...)
	t = append(t, t.helpCommand(), versionCommand())
	return t
}

// programName returns program, or "conclave" if it is empty.
func programName(program string) string { return cmp.Or(program, "conclave") }

// exitUsage is the exit code for an invalid command line.
const exitUsage = 2

// Run parses the command line, runs the command, and returns the exit code.
func (t Table) Run(o *repl.Options, args []string) int {
	if t.isCompletionRequest(args) {
		return t.lookup("completion").complete(t, o, args[1:])
	}
	c, rest := t.Find(args)
	o.Commands, o.Program = t.names(), t[0].program
	p, err := t.parse(c, o, rest)
	switch {
	case err != nil:
		return usageError(o, cmp.Or(c.Name, "flags"), err.Error())
	case p.help:
		return o.Print(t.Help(c))
	case p.version:
		return o.Print("conclave " + version.Name + "\n")
	}
	defer gctuning.Use(gctuning.Command)()
	return c.Run(o, p.args)
}

// aliases returns the other names of the command.
func (c *Command) aliases() []string {
	for _, e := range synonym.Entries(synonym.Command) {
		if e.Name == c.Name {
			return e.Others
		}
	}
	return nil
}

// Find returns the command that args select, and args without the command's name. Flags may come
// before the name. If the first positional argument is not a command, Find returns the root.
func (t Table) Find(args []string) (*Command, []string) {
	cmd, rest, _ := t.cobraTree().Find(args) // cannot fail: the root accepts any arguments
	if !cmd.HasParent() {
		return t[0], args
	}
	return t.lookup(cmd.Name()), rest
}

// lookup returns the command with the given name or alias, or nil.
func (t Table) lookup(name string) *Command {
	for _, c := range t[1:] {
		if c.Name == name || slices.Contains(c.aliases(), name) {
			return c
		}
	}
	return nil
}

// names returns the names of all commands except the root.
func (t Table) names() []string {
	var names []string
	for _, c := range t[1:] {
		names = append(names, c.Name)
	}
	return names
}

// Usage prints a command-line error and a pointer to the help of the named command. It returns the
// exit code.
func Usage(o *repl.Options, name, format string, args ...any) int {
	return usageError(o, name, lang.Escape(fmt.Sprintf(format, args...)))
}

func usageError(o *repl.Options, name, message string) int {
	if name == "" {
		name = "--help"
	} else {
		name = "help " + name
	}
	fmt.Fprintf(o.Stderr, "conclave: %s\nSee %s %s.\n", message, programName(o.Program), name)
	return exitUsage
}

// helpCommand returns the command `conclave help`.
func (t *Table) helpCommand() *Command {
	return &Command{
		Name:    "help",
		Summary: "show this help, or the help for a command or a topic",
		Usage:   []string{"help [COMMAND]", "help flags", "help TOPIC"},
		Help: `Lists the commands, or describes one command and its flags. conclave help flags
lists the flags for the prompt and for scripts. For any other word, it shows
what HELP does at the prompt. conclave help index lists the topics.`,
		Run: func(o *repl.Options, args []string) int {
			if len(args) == 0 {
				return o.Print(t.Help((*t)[0]))
			}
			if strings.EqualFold(args[0], "flags") {
				return o.Print(flagsHelp((*t)[0]))
			}
			if c := t.lookup(args[0]); c != nil {
				return o.Print(t.Help(c))
			}
			return t.helpOnTopic(o, args)
		},
	}
}

// helpOnTopic prints what HELP shows for words, which name no command. HELP searches its text for a word
// that is no topic; a command that may have been meant takes precedence over that search.
func (t *Table) helpOnTopic(o *repl.Options, words []string) int {
	if meant := synonym.CommandFor(words[0], t.names()); meant != "" {
		return Usage(o, meant, "unknown command %s: did you mean %s?", words[0], meant)
	}
	topic := parseTopic(words)
	if near := Near(words[0], t.names()); near != "" && !slices.Contains(lang.Topics(), topic) {
		return Usage(o, "", "unknown command %s%s", words[0], near)
	}
	if topic == "" {
		return Usage(o, "", "unknown command or topic %s%s", strings.Join(words, " "), Near(words[0], lang.Topics()))
	}
	text, _ := lang.Help(topic)
	return o.Print(ascii.ReplaceIfOn(o.LookupEnv, text) + "\n")
}

// parseTopic returns the argument of the statement HELP with the given words, or "" if HELP refuses them.
func parseTopic(words []string) string {
	line := "HELP"
	for word := range strings.FieldsSeq(strings.Join(words, " ")) {
		line += " " + strconv.Quote(word)
	}
	stmts, _ := lang.ParseLine(line, 1)
	help, _ := stmts[0].Node.(lang.HelpOn)
	return help.Word
}

// versionCommand returns the command `conclave version`.
func versionCommand() *Command {
	var isVerbose bool
	return &Command{
		Name:    "version",
		Summary: "print the version",
		Usage:   []string{"version [--verbose]"},
		Help:    "Prints the version, as conclave --version does.",
		Flags: func(_ *repl.Options, f *flag.FlagSet) {
			f.BoolVar(&isVerbose, "verbose", false, "add the commit, its date, the Go version and the platform")
		},
		Run: func(o *repl.Options, _ []string) int {
			if isVerbose {
				return o.Print(version.Verbose())
			}
			return o.Print("conclave " + version.Name + "\n")
		},
	}
}

// Near returns ": did you mean X?" for the entry of words that is most like word, or "" if none is
// similar.
func Near(word string, words []string) string {
	if near := lang.Nearest(word, words); near != "" {
		return ": did you mean " + near + "?"
	}
	return ""
}
