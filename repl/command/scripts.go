package command

import (
	"flag"
	"strings"

	"conclave/repl"
	"conclave/repl/course/lesson"
	"conclave/repl/course/quiz"
	"conclave/repl/course/syllabus"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/text/ascii"
	"conclave/util/text/flagvalue"
	"conclave/util/text/linear"
)

// Scripts returns the root command, which runs scripts, standard input or the prompt.
func Scripts() *Command {
	return &Command{
		Help: `conclave: a whole transactional cluster in one process. At its prompt, try HELP.
  conclave [NAME ... | < FILE]  open the prompt, or run .kv files or lessons`,
		Tail: `Env: CONCLAVE_ACCESSIBLE, CONCLAVE_ASCII, CONCLAVE_HISTORY, CONCLAVE_EDITOR_MODE
     NO_COLOR, GOGC, GOMEMLIMIT; conclave man explains them
Exit code: 0 ok, 1 failure, 2 bad input or no verdict, 130 Ctrl-C, 141 SIGPIPE`,
		Cluster: true,
		Data:    true,
		Flags: func(o *repl.Options, f *flag.FlagSet) {
			f.Func("e", "run `STATEMENTS`: 'PUT a 1; GET a'; several -e share a cluster", flagvalue.List(&o.Exprs))
			f.BoolVar(&o.JSON, "json", false, "print each result as one line of JSON")
			f.BoolVar(&o.Echo, "echo", false, "print each statement before its result")
			f.BoolVar(&o.Stay, "i", false, "stay at the prompt after the files or -e, on their cluster")
			f.BoolVar(&o.Raw, "raw", false, "print values without quotes or escapes")
			f.BoolVar(&o.KeepGoing, "keep-going", false, "continue after a failure")
		},
		Run: func(o *repl.Options, args []string) int {
			if len(args) > 0 && len(o.Exprs) > 0 {
				return Usage(o, "",
					"give files or -e, not both: each file runs on its own cluster")
			}
			if o.Raw && o.JSON {
				return Usage(o, "", "give --raw or --json, not both")
			}
			o.Names = args
			return repl.Run(o)
		},
	}
}

// Test returns the command `conclave test`.
func Test() *Command {
	return &Command{
		Name:    "test",
		Summary: "run the scripts in files and folders and report failures",
		Usage:   []string{"test [FILE|FOLDER ...]"},
		Help: `Runs the given .kv files, and all .kv files under the given folders (default:
the current folder), each on a fresh cluster. Prints "ok PATH" or
"FAIL PATH: file:line: CODE: message" for each. The exit code is 1 if any script
fails, times out or cannot be parsed, or if there is no script. Otherwise it is
2 if a script has no verdict; its line starts with UNKNOWN.`,
		Cluster: true,
		Flags: func(o *repl.Options, f *flag.FlagSet) {
			f.BoolVar(&o.JSON, "json", false, "print one line of JSON for each script")
			f.StringVar(&o.JUnit, "junit", "", "also write a JUnit XML report to `FILE`")
			f.Func("timeout", "`TIME` limit of each script (default none)", flagvalue.Duration(&o.Timeout))
		},
		Run: func(o *repl.Options, args []string) int {
			o.Names = args
			return repl.Test(o)
		},
	}
}

// Lesson returns the command `conclave lesson`.
func Lesson() *Command {
	return &Command{
		Name:    "lesson",
		Summary: "list the lessons, or run one",
		Usage:   []string{"lesson [LESSON | FILE | COURSE | all]"},
		Help: `Without an argument, lists the lessons by course. Given a course, such as raft,
or all, lists their titles. Given a number, a name or a prefix of a name, runs
that lesson step by step. In a terminal it waits for a key at each question, and
then opens the prompt on the lesson's cluster. A .kv file of your own runs in
the same way.`,
		Run: func(o *repl.Options, args []string) int {
			if len(args) > 1 {
				return Usage(o, "lesson", "lesson takes one lesson, not %d", len(args))
			}
			if name := strings.Join(args, ""); syllabus.IsList(name) {
				list := quiz.OpenProgress(o.LookupEnv).List(lesson.Course(o.Lessons), name)
				if linear.IsRequested(o.LookupEnv) {
					return o.Print(list.Words())
				}
				return o.Print(ascii.ReplaceIfOn(o.LookupEnv, list.Text()))
			}
			l, err := lesson.Open(o.Lessons, args[0], session.ReadScript)
			if err != nil {
				return Usage(o, "lesson", "%v", err)
			}
			name := l.Name
			if l.File() == args[0] {
				name = args[0]
				if !repl.CheckSyntax(*o, name) {
					return exitUsage
				}
			}
			o.IsLesson = true
			return repl.Begin(o, "LESSON "+lang.Quote(name))
		},
	}
}
