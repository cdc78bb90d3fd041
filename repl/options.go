package repl

import (
	"fmt"
	"io/fs"
	"os"
	"time"

	"conclave/engine/protocol/nodename"
	"conclave/repl/compare"
	"conclave/repl/grade"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/repl/session/remote"
	"conclave/util/gctuning"
	"conclave/util/osfile/signals"
	"conclave/util/osfile/tty"
)

// Exit codes. A fatal signal exits with 128 plus its number.
const (
	exitOK          = 0
	exitFailed      = 1   // a script failed, or the results could not be written
	exitUsage       = 2   // usage error, syntax error or missing file
	exitPanic       = 2   // as the Go runtime exits
	exitInterrupted = 130 // Ctrl-C
	exitPipe        = 141 // standard output is a closed pipe
)

// Options holds the command-line settings and the process's environment.
type Options struct {
	Names    []string // files and lessons; for Test, files and directories
	Exprs    []string // -e
	First    string   // lines to run before the first prompt, or ""
	Commands []string // the names of all commands, for spelling suggestions
	Program  string   // the program's name; "" means conclave

	JSON      bool
	KeepGoing bool
	Echo      bool // print each statement before its result
	Raw       bool // print values without quotes or escapes
	Stay      bool // after Names or Exprs, open the prompt or read standard input on their cluster
	Colour    Colour
	Nodes     int
	Seed      uint64
	Splits    []string
	Replicas  int
	Sites     lang.Sites
	NodeNames nodename.Table // of the sites
	Data      string         // the folder that keeps the cluster, or ""

	// For Test only: the time limit of each script, or 0, and the file of a JUnit report, or "".
	Timeout time.Duration
	JUnit   string

	// Exercise, if not nil, is the rubric of `conclave exercise --start`.
	Exercise *grade.Rubric

	// Changes, if not nil, prints committed writes instead of results.
	Changes *Changes
	// Hides, if not nil, reports whether a result should be left out.
	Hides func(*session.Result) bool

	// Dashboard runs the dashboard until the user leaves it. It is nil if there is no dashboard.
	Dashboard func(*Screen) error

	// Explore runs the model checker for EXPLORE. It is nil if there is no model checker.
	Explore func(lang.Explore, []byte, session.Config, func() bool) session.Explored

	// NewCoordinator enables ENLIST; see session.Config. It is nil in conclave itself.
	NewCoordinator func(isEmpty bool) session.Coordinator

	// Connect connects to an external database, once per script. If nil, the built-in engine is
	// used.
	Connect func() (session.Server, error)

	Lessons               fs.FS // NAME.kv for each lesson
	Stdin, Stdout, Stderr *os.File
	LookupEnv             func(string) (string, bool)

	// IsLesson is set for `conclave lesson`, whose script goes on after an error such as CONFLICT.
	IsLesson bool

	// Remote, if not nil, is the connection of `conclave connect`, on which Run runs its statements.
	Remote remote.Conn
}

// Process returns the default Options for this process, before flags are parsed.
func Process(lessons fs.FS) *Options {
	return &Options{
		Colour: ColourAuto, Lessons: lessons,
		Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr, LookupEnv: tty.LookupEnv,
	}
}

// Config returns the session configuration for a script.
func (o *Options) Config() session.Config {
	policy := session.Stop
	if o.KeepGoing {
		policy = session.KeepGoing
	}
	return session.Config{
		NewCoordinator: o.NewCoordinator,

		Nodes: o.Nodes, Seed: o.Seed, Splits: o.Splits, Sites: o.Sites, Names: o.NodeNames,
		Policy: policy, Lessons: o.Lessons,
		Replicas: o.Replicas, Explore: o.Explore, Compare: compare.Scripts, Connect: o.Connect,
		Dir:     o.Data,
		Tooling: session.ToolingConfig{Exercises: grade.BuiltIn{}, OwnsCluster: true, TuneGC: gctuning.Use},
	}
}

// IgnoreClusterFlags clears the flags such as --nodes, for a built-in lesson or exercise, and says so if
// there are any.
func (o *Options) IgnoreClusterFlags(name string) {
	hasCounts := o.Nodes != 0 || o.Replicas != 0
	hasLayout := o.Splits != nil || o.Sites != nil
	if !hasCounts && !hasLayout && o.Seed == 0 {
		return
	}
	fmt.Fprintf(o.Stderr, "conclave: %s runs on its own cluster, so flags such as --nodes do not apply to it\n",
		lang.Escape(name))
	o.Nodes = 0
	o.Seed = 0
	o.Splits = nil
	o.Replicas = 0
	o.Sites = nil
	o.NodeNames = ""
}

// interruptGrace is how long a statement may take to stop after Ctrl-C before a script exits
// without waiting for it.
const interruptGrace = 150 * time.Millisecond

// Print writes text such as help to standard output, and returns the exit code.
func (o *Options) Print(text string) int {
	signals.IgnoreClosedPipes() // the exit code is still 141, but the terminal is restored first
	out := newOutput(o.Stdout)
	out.lines(func(dst []byte) []byte { return append(dst, text...) })
	return (&runner{opts: o, out: out}).exitCode()
}
