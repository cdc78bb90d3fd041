package tui

import (
	"cmp"
	"io"
	"io/fs"
	"os"
	"runtime"
	"sync"

	tea "github.com/charmbracelet/bubbletea"

	"conclave/repl/course/quiz"
	"conclave/repl/course/webpage"
	"conclave/repl/session"
	"conclave/repl/session/live"
	"conclave/repl/terminal"
	"conclave/tui/internal/drive"
	_ "conclave/tui/internal/quiet" // must be initialised before Bubble Tea
	"conclave/tui/internal/style"
)

// World configures the dashboard: what it shows, and on which terminal.
type World struct {
	Sessions *session.Sessions
	Script   *drive.Script // nil if the user types all statements

	Lessons  fs.FS
	History  *terminal.History // nil for a history that starts empty and is not saved
	Complete terminal.Completer

	Play    bool    // start automatic playback
	Speed   float64 // 0 means 1
	Theme   string  // "" means dark
	Profile style.Profile
	Mouse   bool

	In  io.Reader
	Out *os.File
	// Gate, if not nil, delivers the next key only when Next is called. Keys typed after the one
	// that quits are thus left for the next reader of the terminal.
	Gate interface{ Next() }
	// Terminal, if not nil, supplies In and Gate, and is handed to the shell on Ctrl-Z.
	Terminal *terminal.Terminal
	// Running, if not nil, is called with a function that restores the terminal, for use when the
	// process is terminated. It is called with nil before Run returns.
	Running func(restore func())
	// Quit, if not nil, is called with a function that makes Run return. It is called with nil
	// before Run returns.
	Quit func(quit func())

	// output wraps Out while Run runs.
	output *sharedOutput
	// launch is nil unless `conclave dash` has opened the dashboard.
	launch *launch
	// startStep is the step of Script to start at, counted from 1. Step 0 is before the first.
	startStep int
	// finishedLessons is kept from one start of the program to the next.
	finishedLessons quiz.Progress
	// lessonToReplay is the lesson that the plain prompt has just run, which space plays again.
	lessonToReplay *drive.Script
	// served is the server of `conclave serve --dash`, whose clients share the sessions, or nil.
	served *live.Server

	returnsToREPL  bool // DASHBOARD has opened it, so quitting loses nothing
	hasTxnFromREPL bool // the plain prompt had run a transaction before DASHBOARD
	holdsClock     bool // --hold-clock
	skipsPauses    bool // --no-pause
	hasDataDir     bool // --data

	// hasUserRun is set when Run returns, if the user has entered statements, and none is still running.
	hasUserRun  bool
	historyPath string // the file that keeps the typed lines, or ""
	// replayReport is set when Run returns, if the script is a saved run whose results have differed.
	replayReport []string
	// passedErrors and stopAdvice are set when Run returns. They are the unexpected errors after which
	// the script has gone on, and how to go on after its failure.
	passedErrors []session.Failure
	stopAdvice   string

	followsBackground bool   // Theme is a guess, which the terminal's answer replaces
	startTheme        string // the theme to start with in place of Theme, or ""
	// keepsAttributes means that the screen uses bold, faint and reverse video even if Profile is NoColour.
	keepsAttributes bool
	symbols         symbolChoice
}

// Run shows the dashboard until the user quits. It returns the script's failure if the script is in
// a failed state at that point.
func Run(w *World) (*session.Failure, error) {
	// The closures below use p only once it runs.
	var p *tea.Program
	if w.Terminal != nil {
		keys, release := w.Terminal.Keys()
		defer release()
		w.In = quitAtEnd{keys: keys, quit: func() { p.Quit() }}
		w.Gate = keys
	}
	// On Windows, Bubble Tea would garble input that is not ASCII.
	if w.Terminal != nil && runtime.GOOS == "windows" {
		w.In = &asciiKeys{keys: w.In, send: func(msg tea.Msg) { p.Send(msg) }}
	}
	w.output = &sharedOutput{File: w.Out}
	m, root := newProgramModel(w)
	m.ui.State.IsASCII = w.symbols == asciiSymbols
	root = &terminalModel{
		inner: root, state: &m.ui.State, query: func() { w.queryTerminal(p) },
		isNative: w.Terminal != nil && webpage.Current == nil,
	}
	options := []tea.ProgramOption{
		tea.WithInput(w.In), tea.WithOutput(w.output), tea.WithAltScreen(), tea.WithFPS(30),
		tea.WithFilter(filterSize),
	}
	if w.Mouse {
		options = append(options, tea.WithMouseCellMotion())
	}
	recovering := &recoveringModel{inner: root, quit: func() { p.Quit() }}
	// The caller handles signals, through w.Running and w.Quit.
	p = tea.NewProgram(recovering, append(options, tea.WithoutSignalHandler())...)
	if w.Running != nil {
		w.Running(func() { _ = p.ReleaseTerminal() })
		defer w.Running(nil)
	}
	if w.Terminal != nil {
		// Shows registers a callback for a resize, and for the process being continued after a
		// stop.
		unregister := w.Terminal.Shows(func(resized bool) {
			if !resized {
				p.Send(processContinuedMsg{})
			} else if !hasResizeSignal {
				p.Send(tea.WindowSize()())
			}
		})
		defer unregister()
	}
	if w.Quit != nil {
		w.Quit(p.Quit)
		defer w.Quit(nil)
	}
	stopForwarding := forwardWebPageActions(p)
	defer stopForwarding()
	_, err := p.Run()
	// A panic in leaveRun is returned as an error too.
	recovering.try(m.leaveRun)
	if caught := recovering.caught.Load(); caught != nil {
		return nil, caught
	}
	w.hasUserRun = !m.jobs.isBusy && (m.prompt.hasEnteredLine() || !m.hasScript() || w.Sessions.Quit())
	report := w.Sessions.Tooling().ScriptReport()
	w.replayReport = report.DescribeReplay(!m.driver.Ended())
	w.passedErrors = report.PassedErrors()
	w.stopAdvice = m.scene.Step.Facts.StopAdvice
	if w.launch != nil {
		w.launch.noteQuit(m)
	}
	// The user may have left a saved run between a difference and its end.
	return cmp.Or(m.driver.Failed(), report.FirstDifference), err
}

// filterSize gives the default size to Bubble Tea's renderer too. Without a width, the renderer does not
// erase the rest of a line that has become shorter.
func filterSize(_ tea.Model, msg tea.Msg) tea.Msg {
	if size, isSize := msg.(tea.WindowSizeMsg); isSize {
		size.Width, size.Height = withDefaultSize(size)
		return size
	}
	return msg
}

// newProgramModel returns the model for w, and the tea.Model that runs it.
func newProgramModel(w *World) (*model, tea.Model) {
	if w.served == nil {
		m := newModel(w)
		if isInBrowser := webpage.Current != nil; isInBrowser {
			return m, newPageModel(m, webpage.Current)
		}
		if w.launch != nil && w.launch.files != nil {
			return m, newWatchModel(m, w.launch.files)
		}
		return m, m
	}
	w.Sessions = w.served.Lock()
	defer w.served.Unlock()
	m := newModel(w)
	m.server = &servedModel{dash: m, server: w.served}
	return m, m.server
}

// leaveRun ends a revisit, and then the line in flight, when the dashboard closes. It does neither
// while a job is running, because only that job may use the driver.
func (m *model) leaveRun() {
	webpage.Current.AwaitReader()
	if m.status.IsRevisit && !m.jobs.isBusy {
		// Skip restores the run that the user has left.
		m.driver.Player().Skip()
	}
	if m.hasLineInFlight() && !m.jobs.isBusy {
		// The REPL must not inherit half a statement.
		m.driver.Player().Finish()
	}
}

// hasResizeSignal reports whether the system has SIGWINCH, from which Bubble Tea learns of a
// resize.
const hasResizeSignal = runtime.GOOS != "windows" && runtime.GOOS != "js"

// processContinuedMsg reports that the process was stopped and continued, so the screen must be set
// up again.
type processContinuedMsg struct{}

// screenOn enters the alternate screen, hides the cursor and enables bracketed paste. screenOff
// reverses that and disables mouse reporting, which redraw enables again.
const (
	screenOff = "\x1b[?1002l\x1b[?1006l\x1b[?2004l\x1b[?25h\x1b[?1049l"
	screenOn  = "\x1b[?1049h\x1b[?25l\x1b[?2004h"
)

// sharedOutput is the terminal, with a lock. Bubble Tea writes frames from a goroutine of its own,
// so a frame can still be due when Update hands the terminal to the shell. Program.ReleaseTerminal
// would stop that goroutine, but it cannot cancel our reader, and so it would wait and then lose a
// key.
type sharedOutput struct {
	*os.File
	mu sync.Mutex
}

func (o *sharedOutput) Write(b []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.File.Write(b)
}

func (o *sharedOutput) WriteString(s string) (int, error) { return o.Write([]byte(s)) }

// leaveScreen shows the shell's screen while run runs, and holds back all frames meanwhile.
func (o *sharedOutput) leaveScreen(run func()) {
	o.mu.Lock()
	defer o.mu.Unlock()
	_, _ = o.File.WriteString(screenOff)
	run()
	_, _ = o.File.WriteString(screenOn)
}

// suspend restores the terminal and stops the process until the shell continues it.
func (w *World) suspend() tea.Cmd {
	if w.Terminal == nil {
		return nil
	}
	w.output.leaveScreen(w.Terminal.Suspend)
	return w.redraw()
}

// restoreScreen sets the terminal up again after a signal has stopped the process, and redraws.
func (w *World) restoreScreen() tea.Cmd {
	_, _ = w.output.WriteString(screenOn)
	return w.redraw()
}

func (w *World) redraw() tea.Cmd {
	cmds := []tea.Cmd{tea.ClearScreen, tea.WindowSize()}
	if w.Mouse {
		cmds = append(cmds, tea.EnableMouseCellMotion)
	}
	return tea.Batch(cmds...)
}
