package tui

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"

	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/term"

	"conclave/repl"
	"conclave/repl/command"
	"conclave/repl/course/quiz"
	"conclave/repl/course/webpage"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/repl/session/crashreport"
	"conclave/repl/session/prompt"
	"conclave/repl/terminal"
	"conclave/tui/internal/drive"
	"conclave/tui/internal/style"
	"conclave/util/gctuning"
	"conclave/util/osfile/signals"
	"conclave/util/osfile/tty"
	"conclave/util/osfile/userfile"
	"conclave/util/text/linear"
)

type dashFlags struct {
	play, mouse bool
	holdClock   bool
	noPause     bool
	watch       bool
	speed       string
	theme       string
	step        int
	// given has all flags of the command line, in order.
	given []givenFlag
}

// Command returns the `conclave dash` command.
func Command() *command.Command {
	flags := &dashFlags{}
	return &command.Command{
		Name:    "dash",
		Summary: "open the dashboard: type statements, or step through a script",
		Usage:   []string{"dash [FILE | LESSON | lesson N]"},
		Help: `Shows the cluster full screen: the nodes with their MVCC versions, locks,
transactions and logs, the messages between them, and the last results.
Without a script, type statements at its prompt. A commit plays message by
message; space pauses it, and KILL n1 then crashes a node. Timeouts and
elections follow by themselves. ? explains the screen, and lists all keys.
To record a script as a GIF, see HELP RECORDING at the prompt.
If you quit in the middle of a script, it prints the command that continues.

If a script has the line "# steps: paragraphs", a step runs up to a blank line,
PAUSE or ASK, and a line that ends in "# hidden" runs without being shown.

A script can also be piped in. These keys move through a script:` + describePlaybackKeys(),
		// The command takes the flags that configure a cluster, and --data.
		Cluster: true,
		Data:    true,
		Flags: func(_ *repl.Options, f *flag.FlagSet) {
			f.BoolVar(&flags.play, "play", false, "play the script, up to each question, PAUSE or error")
			f.BoolVar(&flags.noPause, "no-pause", false, "play it to its end without any key, to record it")
			f.StringVar(&flags.speed, "speed", "", "playback speed, such as `2x` or 0.5")
			f.StringVar(&flags.theme, "theme", "",
				"`NAME` is one of "+strings.Join(style.Themes, ", "))
			f.IntVar(&flags.step, "step", 0, "start at step `N` of the script")
			f.BoolVar(&flags.mouse, "mouse", false,
				"click cards, arrows and faults; scroll with the wheel")
			f.BoolVar(&flags.holdClock, "hold-clock", false,
				"do not let time run after a statement at the prompt")
			f.BoolVar(&flags.watch, "watch", false, "reload FILE at each save, and stay at the same place")
			recordFlags(f, &flags.given)
		},
		Run: flags.run,
	}
}

// describePlaybackKeys returns a line for each key of playback that ? lists, each after a line break.
func describePlaybackKeys() string {
	var text strings.Builder
	for _, b := range playbackBindings(&model{}, beforeStep) {
		if b.help != "" {
			fmt.Fprintf(&text, "\n  %-7s %s", b.describe(b.help).Key, b.help)
		}
	}
	return text.String()
}

// run runs `conclave dash` and returns its exit code.
func (flags *dashFlags) run(o *repl.Options, args []string) int {
	w := &World{Play: flags.play, Mouse: flags.mouse, Lessons: o.Lessons, startStep: flags.step}
	w.holdsClock = flags.holdClock
	w.skipsPauses = flags.noPause
	w.Play = w.Play || flags.noPause
	var err error
	w.Speed, err = parseSpeed(flags.speed)
	if err != nil {
		return command.Usage(o, "dash", "%v", err)
	}
	if flags.theme != "" && !slices.Contains(style.Themes, flags.theme) {
		themes := strings.Join(style.Themes, ", ")
		return command.Usage(o, "dash", "--theme takes %s, not %s", themes, flags.theme)
	}
	w.applyThemeFlag(flags.theme, o.LookupEnv)
	if len(args) == 2 && args[0] == "lesson" {
		args = args[1:]
	}
	if len(args) > 1 {
		return command.Usage(o, "dash", "the dashboard shows one script at a time")
	}
	w.launch = newLaunch(o, flags, args)
	if flags.watch && o.Data != "" {
		return command.Usage(o, "dash", "--watch cannot be combined with --data: each reload would repeat the writes")
	}
	// A pipe is refused before it is read, which may take forever.
	if flags.watch && w.launch.main.kind == pipedScript {
		return command.Usage(o, "dash", "--watch needs the name of a regular file: conclave dash --watch talk.kv")
	}
	var isValid bool
	w.Script, isValid = loadScript(o, args)
	if !isValid {
		return exitUsage
	}
	if flags.watch && w.launch.main.kind == builtInLesson {
		return command.Usage(o, "dash", "--watch needs a file, but %s is a built-in lesson", args[0])
	}
	if err := checkStep(flags.step, w.Script); err != nil {
		return command.Usage(o, "dash", "%v", err)
	}
	if linear.IsRequested(o.LookupEnv) {
		fmt.Fprintln(o.Stderr, "conclave: the dashboard is a picture. For a screen reader, use conclave lesson.")
	}
	if isDumb := terminal.IsPlain(o.LookupEnv); isDumb {
		fmt.Fprintln(o.Stderr, "conclave: "+errDumbTerminal.Error())
		return exitUsage
	}
	closeTerminal, err := openTerminal(o, w)
	if err != nil {
		fmt.Fprintln(o.Stderr, "conclave: the dashboard needs a terminal, but none was found")
		return exitUsage
	}
	defer closeTerminal()
	return runWithNewSessions(o, w)
}

// runWithNewSessions opens the sessions and the history of w, and shows the dashboard until it ends.
func runWithNewSessions(o *repl.Options, w *World) int {
	config := o.Config()
	config.Tooling.PassesErrors = true
	// As at the plain prompt, an error does not end the run, and a terminal is available.
	config.Policy = session.Prompt
	config.Screen = true
	// Notes on the backups of overwritten files are printed when the screen has closed.
	var backups strings.Builder
	config.BackedUp = userfile.Reporter(&backups)
	defer func() { fmt.Fprint(o.Stderr, backups.String()) }()
	var err error
	w.Sessions, err = w.launch.newSessions(config, w.Script)
	if err != nil {
		return command.Usage(o, "dash", "%v", err)
	}
	// In a browser, restore the run from before the page was reloaded.
	for _, st := range webpage.Current.TakeStoredWork() {
		w.Sessions.Execute(st, session.Place{File: stdinName})
	}
	if recoveryReport := w.Sessions.Tooling().Recovered(); recoveryReport != "" {
		fmt.Fprintln(o.Stderr, "conclave: "+lang.Escape(recoveryReport))
	}
	var warning string
	w.History, warning = terminal.OpenHistory(o.LookupEnv)
	if warning != "" {
		// The dashboard would cover the warning, so it is printed afterwards.
		defer fmt.Fprintln(o.Stderr, "conclave: "+warning)
	} else {
		w.historyPath = terminal.HistoryPath(o.LookupEnv)
	}
	w.Complete = repl.Completion(func() *session.Sessions { return w.Sessions }, o.Lessons)
	w.applyColourFlag(o.Colour, o.LookupEnv)
	w.symbols = chooseSymbols(o.LookupEnv)
	w.finishedLessons = quiz.OpenProgress(o.LookupEnv)
	return runUntilExit(o, w)
}

// checkStep checks the value of --step against the script, which may be nil. Step 0 is the start,
// and the default.
func checkStep(step int, script *drive.Script) error {
	if step == 0 {
		return nil
	}
	if script == nil {
		return errors.New("--step needs a script or a lesson")
	}
	sess, err := session.New(session.Config{})
	if err != nil {
		return err
	}
	// The number of steps does not depend on the size of the scene.
	numSteps := drive.New(sess, script).Scene(drive.Room{}).Step.Count
	if step < 0 || step > numSteps {
		return fmt.Errorf("--step takes a number from 0 to %d for this script, not %d",
			numSteps, step)
	}
	return nil
}

var errDumbTerminal = errors.New(
	"the dashboard needs a terminal with cursor control, but TERM says that this one has none. " +
		"conclave lesson works on any terminal")

// stdinName is the file name of standard input, and so of every typed statement.
const stdinName = "-"

// exitUsage is the exit code for a usage error or a missing terminal.
const exitUsage = 2

// runUntilExit runs the dashboard and returns the exit code: 128 plus the signal number after a
// signal, 1 after an error or a failed script, and otherwise 0.
func runUntilExit(o *repl.Options, w *World) int {
	received := make(chan os.Signal, 1)
	defer close(received)
	signals.NotifyFatal(received)
	defer signals.Stop(received)
	caughtSignal := quitOnSignal(w, received)
	defer gctuning.Use(gctuning.Dashboard)()
	failed, err := Run(w)
	w.launch.stopPolling()
	if caught, isPanic := err.(*crashreport.Panic); isPanic {
		caught.Save(w.Sessions, o.Stderr)
		return 1
	}
	if notice := w.Sessions.Tooling().ClosingGCNotice(); notice != "" {
		fmt.Fprintln(o.Stderr, "conclave: "+lang.Escape(notice))
	}
	if w.hasUserRun && caughtSignal.Load() == 0 && webpage.Current == nil {
		err = cmp.Or(err, w.endRun())
	}
	err = cmp.Or(err, w.Sessions.Tooling().CloseDir())
	signalNumber := int(caughtSignal.Load())
	switch {
	case signalNumber != 0:
		return 128 + signalNumber
	case err != nil:
		fmt.Fprintln(o.Stderr, "conclave: "+lang.Escape(err.Error()))
		return 1
	case failed != nil || len(w.passedErrors) > 0:
		w.reportFailures(o.Stderr, failed)
		return 1
	}
	if resume := w.launch.resumeCommand; resume != "" {
		fmt.Fprintln(o.Stderr, "conclave: to continue there, run\n  "+resume)
	}
	return 0
}

// reportFailures prints the errors that the script has passed, and then its failure, which may be nil.
func (w *World) reportFailures(stderr io.Writer, failed *session.Failure) {
	failures := w.passedErrors
	if failed != nil {
		failures = append(failures, *failed)
	}
	for _, f := range failures {
		fmt.Fprintln(stderr, lang.Escape(fmt.Sprintf("%s:%d: %s: %s", f.File, f.Line, f.Code, f.Message)))
	}
	if advice := cmp.Or(lang.Escape(strings.Join(w.replayReport, " ")), w.stopAdvice); advice != "" {
		fmt.Fprintln(stderr, "conclave: "+advice)
	}
}

// endRun rolls back what is open, and prints the plain prompt's closing notes below the closed screen.
// It returns the error of closing the data folder.
func (w *World) endRun() error {
	if note := prompt.UnsavedNote(w.Sessions, w.historyPath); note != "" {
		fmt.Fprintln(w.Out, note)
	}
	w.Sessions.SetPolicy(session.Prompt)
	numFailures := len(w.Sessions.Failures())
	ending := w.Sessions.End()
	for _, note := range ending.Notes {
		fmt.Fprintln(w.Out, "note          "+lang.Escape(note))
	}
	if ofFolder := w.Sessions.Failures()[numFailures+len(ending.Failures):]; len(ofFolder) > 0 {
		return errors.New(ofFolder[0].Message)
	}
	return nil
}

// quitOnSignal makes Run return at the first signal, so that the terminal is restored before the
// process exits. The result holds 0 until then, and afterwards the signal's number.
func quitOnSignal(w *World, received <-chan os.Signal) *atomic.Int32 {
	caught := new(atomic.Int32)
	// Run passes the function that ends it, and nil just before it returns.
	w.Quit = func(quit func()) {
		if hasRunEnded := quit == nil; hasRunEnded {
			return
		}
		go func() {
			// The number is 0 if the channel is closed.
			number, _ := (<-received).(syscall.Signal)
			caught.Store(int32(number))
			quit()
		}()
	}
	return caught
}

// Dashboard implements the DASHBOARD statement of the plain prompt, whose sessions, history and
// terminal it uses.
func Dashboard(s *repl.Screen) error {
	if isDumb := terminal.IsPlain(s.LookupEnv); isDumb {
		return errDumbTerminal
	}
	if isServer := s.Served != nil; isServer {
		return serveDashboard(s)
	}
	w := &World{
		Sessions: s.Sessions, Lessons: s.Lessons, History: s.Terminal.History,
		Out: s.Out, Terminal: s.Terminal, followsBackground: true,
		Theme:         defaultTheme(s.LookupEnv),
		returnsToREPL: true,
		// Through Running, the REPL restores the terminal on a signal.
		Running: s.Running,
	}
	w.applyColourFlag(s.Colour, s.LookupEnv)
	w.symbols = chooseSymbols(s.LookupEnv)
	w.Complete = repl.Completion(func() *session.Sessions { return w.Sessions }, s.Lessons)
	w.finishedLessons = quiz.OpenProgress(s.LookupEnv)
	if s.Lesson != "" {
		// The plain prompt has run the lesson, and has reported any error.
		w.lessonToReplay, _ = openLesson(s.Lessons, s.Lesson)
	}
	defer s.Sessions.Tooling().PassErrors()()
	defer gctuning.Use(gctuning.Dashboard)()
	_, err := Run(w)
	return err
}

// parseSpeed parses the value of --speed, such as "2x" or "0.5". The empty string means 1.
func parseSpeed(text string) (float64, error) {
	if text == "" {
		return 1, nil
	}
	v, err := strconv.ParseFloat(strings.TrimSuffix(text, "x"), 64)
	if err != nil || math.IsNaN(v) || v < speeds[0] || v > speeds[len(speeds)-1] {
		return 0, fmt.Errorf("--speed takes a number from %gx to %gx, not %s", speeds[0],
			speeds[len(speeds)-1], text)
	}
	return v, nil
}

// loadScript reads and parses the script that args names, or else the one on standard input. script
// is nil if there is none. On failure it prints every error.
func loadScript(o *repl.Options, args []string) (script *drive.Script, isValid bool) {
	name := "stdin"
	var src []byte
	var err error
	isNamed := len(args) > 0 && args[0] != stdinName
	if isNamed {
		name, src, err = o.ReadScript(args[0])
	} else {
		src, err = readPiped(o.Stdin)
	}
	if err != nil {
		fmt.Fprintln(o.Stderr, "conclave: "+lang.Escape(err.Error()))
		return nil, false
	}
	if !isNamed && len(src) == 0 {
		return nil, true
	}
	isLesson := isNamed && o.NamesLesson(args[0])
	if isLesson {
		o.IgnoreClusterFlags(args[0])
	}
	script, errs := drive.ParseFor(name, src, o.NodeNames)
	for _, e := range errs {
		fmt.Fprintln(o.Stderr, e.Error())
	}
	if script == nil {
		return nil, false
	}
	script.IsLesson = isLesson
	return script, true
}

// readPiped returns all of standard input if that is a pipe or a file, and otherwise nothing.
func readPiped(stdin *os.File) ([]byte, error) {
	const limit = 64 << 20
	info, err := stdin.Stat()
	if err != nil || term.IsTerminal(stdin.Fd()) || info.Mode()&os.ModeCharDevice != 0 {
		return nil, nil
	}
	src, err := io.ReadAll(io.LimitReader(stdin, limit+1))
	switch {
	case err != nil:
		return nil, fmt.Errorf("cannot read the script from standard input: %w", err)
	case len(src) > limit:
		return nil, fmt.Errorf("the script on standard input is larger than %d MiB", limit>>20)
	}
	return src, nil
}

// openTerminal opens the terminal for input and output. It uses standard input and output, and
// falls back to the process's terminal for either one that is redirected.
func openTerminal(o *repl.Options, w *World) (closeTerminal func(), err error) {
	var opened []*os.File
	closeTerminal = func() {
		for _, f := range opened {
			f.Close()
		}
	}
	orTerminal := func(f *os.File, device string) (*os.File, error) {
		if term.IsTerminal(f.Fd()) {
			return f, nil
		}
		f, err := os.OpenFile(device, os.O_RDWR, 0)
		opened = append(opened, f)
		return f, err
	}
	in, errIn := orTerminal(o.Stdin, tty.InputName)
	out, errOut := orTerminal(o.Stdout, tty.OutputName)
	if err := cmp.Or(errIn, errOut); err != nil {
		return closeTerminal, err
	}
	w.Out = out
	w.Terminal, err = terminal.Open(in, out, o.LookupEnv)
	return closeTerminal, err
}

// colourProfile returns the terminal's colour depth, judged from the environment and the colour
// flag alone.
func colourProfile(c repl.Colour, lookup func(string) (string, bool)) style.Profile {
	var env []string
	for _, name := range []string{"TERM", "COLORTERM", "NO_COLOR", "TERM_PROGRAM", "WT_SESSION"} {
		if v, set := lookup(name); set {
			env = append(env, name+"="+v)
		}
	}
	// The output is known to be a terminal.
	found := colorprofile.Env(append(env, "TTY_FORCE=1"))
	noColor, _ := lookup("NO_COLOR")
	if c == repl.ColourNever || (noColor != "" && c != repl.ColourAlways) {
		return style.NoColour
	}
	switch found {
	case colorprofile.TrueColor:
		return style.True
	case colorprofile.ANSI256:
		return style.Many
	case colorprofile.ANSI:
		return style.Sixteen
	}
	if c == repl.ColourAlways {
		return style.Sixteen
	}
	return style.NoColour
}
