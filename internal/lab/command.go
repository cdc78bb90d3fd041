// Package lab is the command `conclave lab`, in which students write two-phase commit in any
// language, and get the shortest run that breaks it.
//
//	wire     the protocol between the lab and a student's program
//	process  runs the program, and explains its misbehaviour
//	check    the model checker: stages, rules and search
//	report   the results as text, SVG, JSON, JUnit and the table of a class
//	starter  the programs that students begin with
package lab

import (
	_ "embed"
	"flag"
	"fmt"

	"conclave/internal/lab/starter"
	"conclave/repl"
	"conclave/repl/command"
	"conclave/repl/grade/gradebook"
	"conclave/util/text/kvtext"
	"conclave/util/text/shellword"
)

const labName = "2pc"

const labList = `2pc   write two-phase commit in any language, and see the shortest run that
      breaks it

conclave lab 2pc prints the task.
`

//go:embed task.txt
var task string

// The exit codes.
const (
	exitFailed    = 1
	exitCannotRun = 2
)

// Command returns the command `conclave lab`.
func Command() *command.Command {
	opts := new(options)
	return &command.Command{
		Name:    "lab",
		Summary: "write two-phase commit, and see the run that breaks it",
		Usage: []string{
			"lab [2pc]", "lab 2pc --start LANGUAGE [FOLDER]", "lab 2pc -- PROGRAM [ARGUMENT ...]",
			"lab 2pc --class FOLDER -- PROGRAM [ARGUMENT ...]",
		},
		Help: `Lists the labs, prints the task of one, writes a starter, or checks a solution.
A solution is a program in any language. The lab searches its runs in nine
stages, up to the first that fails, and draws the shortest failing run.

  conclave lab 2pc --start python
  conclave lab 2pc -- python3 mine.py
  conclave lab 2pc --class handins --csv -- python3 mine.py`,
		Tail: `The exit code is 1 if a stage fails, and 2 if the program cannot be run. With
--class, it is 1 only if a grade could not be entered in the roster.
The program runs with your rights: check the code of others in a container.`,
		Flags: func(_ *repl.Options, f *flag.FlagSet) { opts.declare(f) },
		Run:   opts.run,
	}
}

func (opts *options) run(o *repl.Options, args []string) int {
	hasCheckFlag := *opts != options{language: opts.language}
	switch {
	case len(args) == 0 && *opts == options{}:
		return o.Print(labList)
	case len(args) == 0:
		return command.Usage(o, "lab", "name the lab: conclave lab %s", labName)
	case args[0] != labName:
		return command.Usage(o, "lab", "there is no lab %s. The only one is %s", args[0], labName)
	case opts.language != "" && (hasCheckFlag || len(args) > 2):
		return command.Usage(o, "lab", "--start takes a language and a folder, and no program or other flag")
	case opts.language != "":
		return opts.writeStarter(o, append(args, ".")[1])
	case opts.class == "" && opts.book != gradebook.Options{}:
		return command.Usage(o, "lab", "--csv, --roster, --column, --keep-grades and --encoding need --class FOLDER")
	case opts.class != "" && (opts.isJSON || opts.junit != "" || opts.svg != ""):
		return command.Usage(o, "lab", "--json, --junit and --svg are for one program; --class takes --csv")
	case len(args) > 1:
		if err := opts.checkOutputs(args[1:]); err != nil {
			return command.Usage(o, "lab", "%v", err)
		}
		return opts.check(o, args[1:])
	case hasCheckFlag:
		return command.Usage(o, "lab", "name your program: conclave lab %s -- python3 mine.py", labName)
	}
	return o.Print(task)
}

func (opts *options) writeStarter(o *repl.Options, folder string) int {
	path, commandLine, err := starter.Write(opts.language, folder)
	if err != nil {
		return printError(o, err)
	}
	text := fmt.Sprintf("Wrote %s. Read the task, fill in the handlers, and check them:\n\n"+
		"  conclave lab %s\n", kvtext.Escape(path), labName)
	if shellword.CanPaste(commandLine) {
		text += fmt.Sprintf("  conclave lab %s -- %s\n", labName, kvtext.Escape(commandLine))
	}
	return o.Print(text)
}

func printError(o *repl.Options, err error) int {
	fmt.Fprintf(o.Stderr, "conclave: %s\n", kvtext.Escape(err.Error()))
	return exitCannotRun
}
