package tui

import (
	"cmp"
	"flag"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"

	"conclave/repl"
	"conclave/repl/course/lesson"
	"conclave/repl/course/webpage"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/tui/internal/drive"
	"conclave/tui/internal/watch"
	"conclave/util/text/shellword"
)

// launch is how `conclave dash` was started. It tells what a restart would show, and which command
// continues the run.
type launch struct {
	program string
	flags   []givenFlag
	// main is the origin of World.Script, and lessons has that of each script which LESSON has loaded.
	main    origin
	lessons map[*drive.Script]origin
	// files is nil unless the main script is a file.
	files *fileWatcher
	// resumeCommand is set when Run returns, if the user has quit in the middle of a script.
	resumeCommand string
}

// origin is where a script is from.
type origin struct {
	kind originKind
	// argument makes `conclave dash` open the script.
	argument string
}

type originKind uint8

const (
	pipedScript originKind = iota // or no script at all
	scriptFile
	builtInLesson
)

// isSameFile reports whether both scripts are from one file.
func (o origin) isSameFile(other origin) bool {
	if o.kind != scriptFile || other.kind != scriptFile {
		return false
	}
	a, _ := os.Stat(o.argument)
	b, _ := os.Stat(other.argument)
	return o == other || os.SameFile(a, b)
}

func newLaunch(o *repl.Options, flags *dashFlags, args []string) *launch {
	l := &launch{program: cmp.Or(o.Program, "conclave"), flags: flags.given, lessons: map[*drive.Script]origin{}}
	if len(args) > 0 && args[0] != stdinName {
		l.main = originOf(args[0], o.Stdin)
	}
	if l.main.kind == scriptFile && webpage.Current == nil {
		l.files = &fileWatcher{path: l.main.argument, names: o.NodeNames, lessons: o.Lessons, done: make(chan struct{})}
		if flags.watch {
			l.files.reloader = &reloader{path: l.main.argument}
		}
	}
	return l
}

// originOf returns the origin of the script that the command line names, if that script exists.
func originOf(argument string, stdin *os.File) origin {
	info, err := os.Stat(argument)
	if err != nil || info.IsDir() {
		return origin{builtInLesson, argument}
	}
	// /dev/stdin names a regular file if standard input is one.
	stdinInfo, _ := stdin.Stat()
	if !info.Mode().IsRegular() || os.SameFile(info, stdinInfo) {
		return origin{kind: pipedScript}
	}
	return origin{scriptFile, argument}
}

// lessonOrigin returns the origin of the script that `LESSON name` has loaded.
func lessonOrigin(lessons fs.FS, name string) origin {
	if _, err := lesson.Open(nil, name, session.ReadScript); err == nil {
		return origin{scriptFile, name}
	}
	if l, err := lesson.Open(lessons, name, nil); err == nil {
		name = l.Name
	}
	return origin{builtInLesson, name}
}

// originOf returns the origin of a driver's script. isLesson means that LESSON has loaded it.
func (l *launch) originOf(script *drive.Script) (o origin, isLesson bool) {
	if o, isLesson = l.lessons[script]; isLesson {
		return o, true
	}
	return l.main, false
}

// newSessions returns the first sessions of the dashboard.
func (l *launch) newSessions(config session.Config, script *drive.Script) (*session.Sessions, error) {
	if l.files != nil {
		config = l.files.start(config, script)
	}
	return session.New(config)
}

func (l *launch) stopPolling() {
	if l.files != nil {
		close(l.files.done)
	}
}

// givenFlag is a flag as the user has given it.
type givenFlag struct {
	name, value string
	isBool      bool
}

// recordedValue is the value of a flag, and adds each use of the flag to a list.
type recordedValue struct {
	flag.Value
	name  string
	given *[]givenFlag
}

func (v recordedValue) Set(value string) error {
	*v.given = append(*v.given, givenFlag{v.name, value, v.IsBoolFlag()})
	return v.Value.Set(value)
}

func (v recordedValue) IsBoolFlag() bool {
	b, hasMethod := v.Value.(interface{ IsBoolFlag() bool })
	return hasMethod && b.IsBoolFlag()
}

// recordFlags makes the parsing of the flags in set list them in given.
func recordFlags(set *flag.FlagSet, given *[]givenFlag) {
	*given = nil
	set.VisitAll(func(f *flag.Flag) { f.Value = recordedValue{f.Value, f.Name, given} })
}

// clusterFlags configure the cluster, which LESSON replaces.
var clusterFlags = []string{"nodes", "replicas", "seed", "sites", "split"}

// noteQuit sets resumeCommand, unless no command would continue at the place where m has quit.
func (l *launch) noteQuit(m *model) {
	if m.jobs.isBusy || m.world.hasDataDir || webpage.Current != nil {
		return
	}
	d := m.driver
	from, isLesson := l.originOf(d.Script())
	if from.kind == pipedScript || d.Ended() || d.Player().HasScriptQuit() {
		return
	}
	step := stepAfterRestart(d, from)
	if step == 0 {
		return
	}
	// Neither a flag nor standard input must be taken for a file whose name starts with a dash.
	prefix := onlyIf(strings.HasPrefix(from.argument, "-"), "./")
	words := []string{l.program, "dash", shellword.Quote(prefix + from.argument)}
	for _, f := range l.flags {
		isReplaced := f.name == "step" || (isLesson && slices.Contains(clusterFlags, f.name))
		if isReplaced || (f.name == "watch" && from.kind != scriptFile) {
			continue
		}
		words = append(words, "--"+f.name)
		if !f.isBool {
			words = append(words, shellword.Quote(f.value))
		}
	}
	command := strings.Join(append(words, "--step", strconv.Itoa(step)), " ")
	// A name with control characters cannot be printed both safely and exactly.
	if lang.Escape(command) == command && shellword.CanPaste(command) {
		l.resumeCommand = command
	}
}

// stepAfterRestart returns the value of --step for the position of d. If the script's file has been
// edited since it was read, that is the step which has the same statement.
func stepAfterRestart(d *drive.Driver, from origin) int {
	here := bookmarkOf(d)
	if from.kind != scriptFile {
		return here.Outline.StepAt(here.Position)
	}
	src, _ := session.ReadScript(from.argument)
	edited, _ := drive.Parse(from.argument, src)
	sess, err := session.New(session.Config{})
	if err != nil || edited == nil || len(edited.Statements()) == 0 {
		return here.Outline.StepAt(here.Position)
	}
	outline := watch.Outline(drive.New(sess, edited).Player().Outline())
	position, _ := here.Find(outline, false)
	return outline.StepAt(position)
}
