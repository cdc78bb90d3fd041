package tui

import (
	"cmp"
	"io"
	"io/fs"
	"os"
	"runtime"
	"sync"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/colorprofile"

	"conclave/repl/course/quiz"
	"conclave/repl/course/webpage"
	"conclave/repl/session"
	"conclave/repl/session/live"
	"conclave/repl/terminal"
	"conclave/tui/internal/drive"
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

	In  io.Reader // nil if Terminal is set
	Out *os.File
	// Gate, if not nil, delivers the next key only when Next is called. Keys typed after the one
	// that quits are thus left for the next reader of the terminal.
	Gate interface{ Next() }
	// Terminal, if not nil, supplies the keys and Gate, and is handed to the shell on Ctrl-Z.
	Terminal *terminal.Terminal
	// Running, if not nil, is called with a function that restores the terminal, for use when the
	// process is terminated. It is called with nil before Run returns.
	Running func(restore func())
	// Quit, if not nil, is called with a function that makes Run return. It is called with nil
	// before Run returns.
	Quit func(quit func())

	// program is set while Run runs.
	program *program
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
	m, root := newProgramModel(w)
	m.ui.State.IsASCII = w.symbols == asciiSymbols
	adapter := &terminalModel{inner: root, world: w, state: &m.ui.State}
	recovering := &recoveringModel{inner: adapter, quit: func() { w.program.Quit() }}
	var output io.Writer = w.Out
	size, isClipped := windowSize(w.Out)
	if isClipped {
		// Bubble Tea would ask a file for its real size, and allocate all those cells.
		output = struct{ io.Writer }{w.Out}
	}
	p := tea.NewProgram(recovering,
		tea.WithInput(w.In), tea.WithOutput(output), tea.WithWindowSize(size.Width, size.Height),
		// The frames have the terminal's colour depth already, which this profile leaves as it is.
		tea.WithColorProfile(colorprofile.TrueColor),
		tea.WithFPS(maxFrameRate),
		// The caller handles signals, through w.Running and w.Quit.
		tea.WithoutSignalHandler())
	w.program = &program{Program: p}
	if w.Terminal != nil {
		keys, release := w.Terminal.Keys()
		defer release()
		w.Gate = keys
		adapter.startInput = func() { go forwardKeys(keys, p.Send) }
		// Shows registers a callback for a resize, and for the process being continued after a
		// stop.
		unregister := w.Terminal.Shows(func(resized bool) {
			if !resized {
				p.Send(processContinuedMsg{})
			} else if !hasResizeSignal || isClipped {
				newSize, _ := windowSize(w.Out)
				p.Send(newSize)
			}
		})
		defer unregister()
	}
	if w.Running != nil {
		w.Running(w.program.closeScreen)
		defer w.Running(nil)
	}
	if w.Quit != nil {
		w.Quit(p.Quit)
		defer w.Quit(nil)
	}
	stopForwarding := forwardWebPageActions(p)
	defer stopForwarding()
	_, err := p.Run()
	for m.isInCounterexample() {
		m.closeCounterexample()
	}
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

// Bubble Tea drops the WindowSizeMsg of a window that exceeds these limits.
const (
	maxWindowSide  = 4096
	maxWindowCells = 1 << 20
)

// windowSize returns the part of the terminal that the dashboard uses, and reports whether that is less than all.
func windowSize(out *os.File) (size tea.WindowSizeMsg, isClipped bool) {
	columns, rows := terminal.Size(out)
	size.Width = min(columns, maxWindowSide)
	size.Height = min(rows, maxWindowSide, maxWindowCells/size.Width)
	return size, size.Width < columns || size.Height < rows
}

// maxFrameRate is Bubble Tea's highest. A key's result often follows another frame, and so waits for up to
// one period. The renderer does not tick while nothing changes.
const maxFrameRate = 120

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

// program is the running Bubble Tea program.
type program struct {
	*tea.Program

	// mu is held while the program gives up the terminal, or has lent it to the shell.
	mu sync.Mutex
	// isClosed means that the program has given up the terminal for good.
	isClosed bool
}

// leaveScreen shows the shell's screen while run runs. It then sets the terminal up again, and redraws.
func (p *program) leaveScreen(run func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.isClosed {
		return
	}
	// These calls fail only if the terminal is gone, and the end of its input then quits the program.
	_ = p.ReleaseTerminal()
	run()
	_ = p.RestoreTerminal()
}

// closeScreen restores the terminal of a process that a signal is about to end.
func (p *program) closeScreen() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.isClosed = true
	_ = p.ReleaseTerminal()
}

// suspend restores the terminal and stops the process until the shell continues it. Bubble Tea's own
// command would not restore the terminal's mode, which belongs to w.Terminal.
func (w *World) suspend() {
	if w.Terminal != nil {
		w.program.leaveScreen(w.Terminal.Suspend)
	}
}

func redraw() tea.Cmd { return tea.Batch(tea.ClearScreen, tea.RequestWindowSize) }
