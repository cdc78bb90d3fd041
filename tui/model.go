package tui

import (
	"cmp"
	"fmt"
	"time"

	tea "charm.land/bubbletea/v2"

	"conclave/repl/lang/input"
	"conclave/repl/terminal"
	"conclave/tui/internal/drive"
	"conclave/tui/internal/layout"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/screen"
	"conclave/tui/internal/style"
)

// model is the dashboard's tea.Model. On a server and in a browser, another model wraps it.
type model struct {
	world  *World
	server *servedModel // nil unless the dashboard is that of a server

	runState
	// suspended is nil unless the run is that of a counterexample (explore.go).
	suspended *suspendedRun

	jobs       jobQueue
	load       *runningLoad // nil unless the running job is in a LOAD
	isQuitting bool         // the dashboard quits when the running job returns
	isSeeking  bool         // the running job takes the script to World.startStep
	// search is nil unless the running job is in an EXPLORE that has reported its progress.
	search *searchProgress

	// The last job has returned these. Unlike the driver, they may be read at any time.
	scene  *scene.Scene
	status drive.Status
	place  *drive.Place // the position in the run, to which Driver.Undo can return

	playback       playback
	lineProgress   lineProgress
	faultTimeLimit faultTimeLimit
	animation      *animation // nil unless a job's result waits for the messages to arrive
	isClockHeld    bool
	mayRedo        bool // a step back has undone a typed statement, and the run has not moved since
	questions      questionState

	// These own the state of the input modes (mode.go).
	prompt      promptLine
	command     commandLine
	editor      lineEditor
	filter      listFilter
	resultList  resultList
	singleKeys  singleKeys
	answerInput answerInput

	ui          screen.UI     // what the user has selected, opened, scrolled and typed
	overlays    *overlayStack // points to ui.Overlays
	w, h        int           // the size of the screen
	styles      *style.Styles
	chosenTheme string        // the theme that the user has switched to, or ""
	profile     style.Profile // the terminal's colour depth
	// hasNewResult means that a job has changed the results since the last key.
	hasNewResult  bool
	isWelcomePage bool
	liveView      liveView
	extendedCard  extendedCard // the selected card, with more rows than sceneLimits allows
	screenshots   screenshots

	// Tests replace these, so that they need not wait.
	after func(time.Duration, tea.Msg) tea.Cmd
	now   func() time.Time
}

// runState is the part of the model that is valid only for one run. When --watch reloads a script,
// replaceDriver replaces it whole.
type runState struct {
	driver *drive.Driver
	notice string // overrides the scene's notice

	killDialog killDialog
	quitDialog quitDialog

	// Each detector holds a place in the run, to which it may return.
	detector    statementDetector // notices that single keys spell a statement
	sessionName sessionNameDetector
}

func newRunState(m *model, d *drive.Driver) runState {
	return runState{
		driver:      d,
		killDialog:  killDialog{m: m},
		quitDialog:  quitDialog{m: m},
		detector:    statementDetector{m: m},
		sessionName: sessionNameDetector{m: m},
	}
}

// isEditing reports whether keys edit the command line or the filter, and so are not shortcuts.
func (m *model) isEditing() bool { return m.ui.Command.Open || m.filter.isOpen() }

// hasScript reports whether space has a script or a lesson to play.
func (m *model) hasScript() bool {
	numStatements := m.scene.Script.All
	return numStatements > 0 || m.hasLessonToReplay()
}

// hasLessonToReplay reports whether the user has typed LESSON and then DASHBOARD at the plain
// prompt, and has changed nothing since. Space then plays that lesson again.
func (m *model) hasLessonToReplay() bool { return m.scene.Offered != "" }

// newModel returns the model for w. The screen size is unknown until the first WindowSizeMsg.
func newModel(w *World) *model {
	if w.History == nil {
		w.History = &terminal.History{}
	}
	m := &model{
		world: w, profile: w.Profile,
		after: after, now: time.Now,
		playback: playback{speed: 1, pause: new(linePause)},
	}
	m.runState = newRunState(m, drive.New(w.Sessions, w.Script))
	m.chooseTheme(w.startTheme)
	m.driver.Offer(w.lessonToReplay)
	if w.holdsClock {
		m.isClockHeld = true
		m.driver.Player().HoldClock(true)
	}
	m.overlays = (*overlayStack)(&m.ui.Overlays)
	m.command = commandLine{m: m}
	m.prompt = promptLine{m: m, reader: input.NewPrompt()}
	m.editor = lineEditor{
		field: textField{Input: &m.ui.Command.Input}, line: &m.ui.Command, world: w, jobs: &m.jobs,
	}
	// Closing sets noChoice, whereas the zero screen.Command selects the first completion.
	m.editor.close()
	m.filter = listFilter{m: m}
	m.resultList = resultList{m: m}
	if w.served != nil {
		m.resultList.observeServer(w.served)
	}
	m.singleKeys = singleKeys{m: m}
	m.answerInput = answerInput{m: m}
	m.place = m.driver.Place()
	m.questions = questionState{script: m.driver.Script(), answers: map[int]string{}}
	if w.Speed > 0 {
		m.playback.speed = w.Speed
	}
	m.refreshScene()
	w.hasTxnFromREPL = w.returnsToREPL && hasRunTxn(w.Sessions)
	w.hasDataDir = w.Sessions.Tooling().DataDir() != ""
	if w.Script == nil && !w.returnsToREPL && w.served == nil {
		// There is nothing to watch until the user types.
		m.prompt.isInUse = true
		m.prompt.open("")
	}
	// A screen without results says how to begin.
	if w.returnsToREPL && len(m.scene.Step.Results) > 0 && !m.hasLessonToReplay() {
		m.notice = "you can type statements here too; q returns to the plain prompt"
	}
	return m
}

// Init goes to the step of the script that --step names, and starts playback if World.Play is set.
func (m *model) Init() tea.Cmd {
	if cmd := m.maybeOpenCounterexample(); cmd != nil {
		m.suspended.isOnlyForCounterexample = true
		return cmd
	}
	if m.world.startStep > 0 {
		m.isSeeking = true
		cmd := m.seek(m.world.startStep)
		if m.world.Play {
			// Playback starts when the job of seek returns.
			m.playback.state = scriptPlaying
		}
		return cmd
	}
	if m.world.skipsPauses && m.titlePage() != nil {
		m.playback.state = scriptPlaying
		return m.startSceneTimer()
	}
	if m.world.Play {
		return m.toggleAutoplay()
	}
	return nil
}

func (m *model) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	var cmd tea.Cmd
	previous := m.scene
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		cmd = m.finishAnimation()
		m.w, m.h = msg.Width, msg.Height
		m.refreshScene()
	case jobResult:
		m.hasNewResult = m.hasNewResult || len(msg.results) > 0
		cmd = m.handleResult(msg)
		if m.isSeeking {
			m.isSeeking = false
			// An animation would still show the title page.
			cmd = tea.Batch(cmd, m.finishAnimation())
		}
	case loadUpdate:
		cmd = m.handleLoadUpdate(msg)
	case searchProgress:
		cmd = m.handleSearchProgress(msg)
	case searchPreview:
		cmd = m.showPreview(msg)
	case counterexampleQuit:
		m.handleCounterexampleQuit()
	case loadTick:
		if m.load != nil {
			cmd = m.load.resume()
		}
	case tick:
		if isHeld := m.resultList.maybeHold(msg); !isHeld {
			cmd = m.handleTick(msg)
		}
	case animationTick:
		cmd = m.handleAnimationTick(msg)
	case backgroundMsg:
		m.handleBackground(msg)
	case processContinuedMsg:
		m.world.program.leaveScreen(func() {})
	case tea.KeyPressMsg:
		cmd = tea.Batch(m.finishAnimation(), m.handleKey(msg))
		m.requestNextKey()
	case tea.PasteMsg:
		cmd = tea.Batch(m.finishAnimation(), m.handlePaste(msg.Content))
		m.requestNextKey()
	case tea.MouseMsg:
		cmd = m.handleMouse(msg)
		m.requestNextKey()
	}
	// Any message may have changed the selection or the scene.
	m.fetchRowsOfSelectedCard()
	m.uncoverNewTable(previous)
	m.updateLiveView()
	m.updateMayRedo()
	m.prompt.copyToScreen()
	m.updateFeedback()
	if m.scene != previous {
		m.keepLayout()
	}
	return m, tea.Batch(cmd, m.resultList.update())
}

// updateFeedback tells the screen what to repeat below an overlay that covers the results.
func (m *model) updateFeedback() {
	// The list of results shows a new result itself.
	showsResult := m.hasNewResult && !m.resultList.isOpen()
	notice := cmp.Or(m.notice, onlyIf(showsResult, m.scene.Notice))
	m.ui.State.Feedback = screen.Feedback{Notice: notice, ShowsResult: showsResult}
}

// keepLayout makes the next scene start from the heights of a new one.
func (m *model) keepLayout() {
	screen.KeepLayout(m.displayedScene(), &m.ui, m.w, m.h, m.styles)
}

// requestNextKey lets the gate, which holds input back until the previous key has been handled,
// deliver the next key. While quitting it does not, so that later input is left for the plain
// prompt.
func (m *model) requestNextKey() {
	if m.world.Gate != nil && !m.isQuitting {
		m.world.Gate.Next()
	}
}

func (m *model) View() tea.View {
	if m.w == 0 || m.h == 0 {
		return tea.View{}
	}
	if m.isSeeking {
		return tea.NewView(fmt.Sprintf("Running the script up to step %d…", m.world.startStep))
	}
	m.ui.Hints = m.hints()
	m.ui.Opening = m.titlePage()
	return tea.NewView(screen.Screen(m.displayedScene(), &m.ui, m.w, m.h, m.styles))
}

// displayedScene returns a copy of the scene with the model's playback state and notice added.
func (m *model) displayedScene() *scene.Scene {
	s := *m.scene
	s.Speed = m.playback.speed
	s.Mode = m.headerMode()
	s.Waits = s.Waits || m.playback.isPausedByError
	// Waits announces that space ends the script's PAUSE, but space acts on a line in flight
	// instead. At a breakpoint, space still belongs to the script.
	if m.hasLineInFlight() && !isAtBreakpoint(m.scene) {
		s.Waits = false
	}
	// The displayed time advances between two events, so that the messages move.
	s.Now += m.playback.timeOffset
	s.Notice = cmp.Or(m.notice, s.Notice, m.status.Warning)
	m.showQuestion(&s)
	if s.Notice == "" && s.Step.Facts.HasHiddenCaption {
		s.Notice = "captions that may no longer fit are hidden: u undoes your change"
	}
	m.showSearch(&s)
	return &s
}

// headerMode returns the state of the run that the header shows. The driver has set the scene's
// Mode without knowing whether anything is playing. A breakpoint (BREAK) stops the cluster until
// RUN, so the header keeps showing it, although a line that is typed there counts as playing until
// its job returns.
func (m *model) headerMode() scene.Mode {
	state := m.playback.state
	if mode, ok := m.modeWithoutPauses(); ok {
		return mode
	}
	switch {
	case m.load != nil && m.load.isWaiting():
		return scene.Paused
	case m.load != nil:
		return scene.Playing
	case state == scriptPlaying && (m.scene.Mode == scene.Paused || isAtBreakpoint(m.scene)):
		// Unlike a line, a script plays on at a breakpoint, with its next statement.
		return scene.Playing
	case state == linePaused && !isAtBreakpoint(m.scene):
		return scene.Paused
	case state == linePlaying && !isAtBreakpoint(m.scene):
		return scene.Playing
	}
	return m.scene.Mode
}

func isAtBreakpoint(s *scene.Scene) bool { return s.Mode == scene.Held }

// isDriverAhead reports whether the driver is ahead of the scene: a job is running, or its result
// is being animated.
func (m *model) isDriverAhead() bool { return m.jobs.isBusy || m.animation != nil }

// refreshScene takes a new scene from the driver, unless the driver is busy.
func (m *model) refreshScene() {
	if m.jobs.isBusy {
		return
	}
	m.scene = m.driver.Scene(sceneLimits(m.h))
	m.prompt.updateFromSessions(m.driver.Sessions())
	// The focused node may have been removed.
	if f := &m.ui.Focus; f.Panel == screen.Cards {
		f.Item = min(f.Item, len(m.scene.Nodes)-1)
	}
	m.fetchRowsOfSelectedCard()
	m.updateLiveView()
}

// sceneLimits returns how much a scene needs to hold for a screen of the given height.
func sceneLimits(height int) drive.Room {
	// These limit the keys and the log records of a card, which gets about half the screen.
	const minRows, maxRows = 12, 40
	const scriptLines = 100 // on each side of the next statement
	// On a tall screen, a log can have all but these rows.
	const otherRows = 20
	return drive.Room{Rows: min(max(height/2, height-otherRows, minRows), maxRows), Script: scriptLines}
}

// isTooSmall reports whether the screen is too small for the dashboard. Only quitting and
// suspending work then.
func (m *model) isTooSmall() bool {
	return m.w > 0 && (m.w < layout.LeastWidth || m.h < layout.LeastHeight)
}

// handlePaste never treats text as shortcuts.
func (m *model) handlePaste(text string) tea.Cmd {
	m.sessionName.reset()
	return m.modes().handlePaste(text)
}

func (m *model) handleKey(msg tea.KeyPressMsg) tea.Cmd {
	m.notice = ""
	m.hasNewResult = false
	// A later key cancels a tab that waits for a job.
	m.editor.awaitsCompletion = false
	if cmd, handled := m.sessionName.handleKey(msg); handled {
		return cmd
	}
	return m.modes().handleKey(msg)
}

// quit exits the dashboard, after interrupting a running job.
func (m *model) quit() tea.Cmd {
	m.isQuitting = true
	if m.jobs.isBusy {
		m.driver.Interrupt()
		// applyResult quits when the job returns.
		return nil
	}
	return m.exit()
}

// mustQuit reports whether the user has asked to quit during the last job, or the job has run a
// QUIT statement.
func (m *model) mustQuit() bool { return m.isQuitting || m.driver.Sessions().Quit() }
