package tui

import (
	"cmp"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"conclave/repl/course/webpage"
	"conclave/repl/result"
	"conclave/tui/internal/layout"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/screen"
)

// pageModel is the dashboard in a browser. The HTML panel displays a webpage.View, and sends a
// webpage.Action for each press of a button. The panel has the title page, the captions and the
// questions, so the screen omits them.
type pageModel struct {
	dash    *model
	page    *webpage.Page
	welcome *welcome // nil on the other pages

	// revision is that of webpage.View, and batch changes when the results are those of another step. The
	// fields below are what they have last counted.
	revision, batch int
	results         []*result.Result
	lastTable       *result.Result
	jobState        string

	// shownRevision is the revision of the latest view.
	shownRevision int
}

func newPageModel(m *model, page *webpage.Page) *pageModel {
	// The page stores the run of the foreground sessions.
	page.SetForeground(m.world.Sessions)
	m.world.Mouse = true
	if m.world.Script != nil {
		beforeReload := page.TakePlace()
		numSteps := m.scene.Step.Count
		m.world.startStep = cmp.Or(min(beforeReload.Step, numSteps), m.world.startStep)
		m.questions.answers = beforeReload.Answers
	}
	p := &pageModel{dash: m, page: page}
	if page.IsWelcome {
		p.welcome = &welcome{
			m: m, skipsOpeningDelays: page.ReducesMotion, skipsEndingDelays: page.ReducesMotion,
		}
		m.isWelcomePage = true
	}
	return p
}

func (p *pageModel) Init() tea.Cmd {
	if p.welcome != nil {
		return p.welcome.start()
	}
	return p.dash.Init()
}

// forwardWebPageActions sends the actions of the web page, if there is one, to program until stop
// is called.
func forwardWebPageActions(program *tea.Program) (stop func()) {
	page, stopped := webpage.Current, make(chan struct{})
	if page == nil {
		return func() {}
	}
	go func() {
		for {
			select {
			case action := <-page.Actions:
				program.Send(action)
			case <-stopped:
				return
			}
		}
	}()
	return func() {
		close(stopped)
		// Closing the dashboard ends a revisit, so the page may store the run again. It also
		// empties the panel.
		page.IsRevisit = false
		page.Show(webpage.View{})
	}
}

func (p *pageModel) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	// The page enlarges a small terminal as soon as the dashboard opens, so another size follows.
	size, isSize := msg.(tea.WindowSizeMsg)
	if isSize && (size.Width < layout.LeastWidth || size.Height < layout.LeastHeight) {
		return p, nil
	}
	var cmd tea.Cmd
	if p.welcome != nil {
		p.welcome.observeInput(msg)
	}
	if action, isAction := msg.(webpage.Action); isAction {
		cmd = tea.Batch(p.dash.finishAnimation(), p.handleAction(action))
	} else {
		_, cmd = p.dash.Update(msg)
	}
	// The overlay of a refused paste may replace one with the same text.
	if _, isPaste := msg.(tea.PasteMsg); isPaste && p.dash.overlays.isOpen() {
		p.revision++
	}
	if p.welcome != nil {
		cmd = tea.Batch(cmd, p.welcome.afterUpdate())
	}
	if result, isResult := msg.(jobResult); isResult && !p.dash.isInCounterexample() {
		// The page must not store a run that lacks its end.
		p.page.IsRevisit = result.status.IsRevisit
	}
	p.dash.prompt.copyToScreen()
	prompt := &p.dash.ui.State.Prompt
	// The panel has the fault buttons too. The screen keeps them only where they teach a single
	// key, as in [K kill].
	if p.dash.isEditing() {
		prompt.Buttons = nil
	} else if p.welcome != nil {
		// The welcome hides the prompt, and suggests no first statement.
		*prompt = screen.Prompt{HidesExample: true}
	}
	return p, cmd
}

// actionKeys has the single key for each action that moves through a script. "return" undoes the
// user's changes.
var actionKeys = map[string]rune{"next": ' ', "back": 'B', "play": 'p', "return": 'u'}

// handleAction handles a button. Unlike a key, it has the same effect whatever is open or selected.
func (p *pageModel) handleAction(action webpage.Action) tea.Cmd {
	p.dash.notice = ""
	p.dash.killDialog.close()
	switch action.Name {
	case "quit":
		return p.dash.quit()
	case "restart":
		return p.dash.seek(0)
	case "choose":
		if p.welcome == nil {
			return nil
		}
		return p.welcome.choose(action)
	case "run":
		return p.pressFaultButton(action.Text)
	case "revisit":
		if p.dash.hasLineInFlight() {
			// An earlier tap has already gone back into the last commit.
			return nil
		}
		return p.dash.stepLineBack()
	case "answer":
		if q := p.dash.questions.unanswered(); q != nil {
			p.dash.questions.answers[q.index] = strings.TrimSpace(action.Text)
		}
		return nil
	}
	// The remaining actions are those of actionKeys.
	if p.dash.playback.state == scriptPaused {
		// In a pause, "next" would resume playing instead of running one step.
		p.dash.playback.state = manual
	}
	// An unused prompt gives its row back to the script.
	if p.dash.prompt.isEmpty() {
		p.dash.closeCommand()
	}
	character := actionKeys[action.Name]
	key := tea.KeyPressMsg{Code: character, Text: string(character)}
	// The key bypasses the modes that could take it for text.
	return p.dash.singleKeys.shortcutModes().handleKey(key)
}

// pressFaultButton runs the statement of a fault button, or resumes the paused line.
func (p *pageModel) pressFaultButton(statement string) tea.Cmd {
	switch {
	case statement == resumeStatement && p.dash.playback.state != linePaused:
		// An earlier tap has resumed the line.
		return nil
	case statement != resumeStatement && p.welcome != nil:
		return p.welcome.intervene(statement)
	}
	return p.dash.pressButton(statement)
}

// countNewResults advances the revision if a statement has run since the last call, or a LOAD or a search has
// changed its state. It advances the batch if the results that it has counted belong to another step.
func (p *pageModel) countNewResults(s *scene.Scene) {
	// A typed line plays for a few seconds only, so its results count when it pauses or ends.
	if s.Mode == scene.Playing && p.dash.hasLineInFlight() && p.dash.load == nil {
		return
	}
	var results []*result.Result
	if s.Step.Facts.StepResults != nil {
		results = s.Step.Facts.StepResults()
	}
	isCounted := func(r *result.Result) bool { return slices.Contains(p.results, r) }
	if len(p.results) > 0 && !slices.ContainsFunc(results, isCounted) {
		p.batch++
	}
	table, jobState := lastResultOf(s.Step.Tables), cmp.Or(p.describeLoad(), p.dash.describeSearch())
	hasNewResult := len(results) > 0 && lastResultOf(results) != lastResultOf(p.results)
	hasNewTable := table != nil && table != p.lastTable
	if hasNewResult || hasNewTable || jobState != p.jobState {
		p.revision++
	}
	p.results = results
	p.lastTable = table
	p.jobState = jobState
}

// lastResultOf returns the last of results, or nil.
func lastResultOf(results []*result.Result) *result.Result {
	if len(results) == 0 {
		return nil
	}
	return results[len(results)-1]
}

// View sends the panel its content, and renders the rest.
func (p *pageModel) View() tea.View {
	// The welcome draws nothing before its transfer has begun, or an empty cluster would flash up.
	isTransferStarting := p.welcome != nil && p.welcome.txnAccount() == nil && p.dash.jobs.isBusy
	if p.dash.w == 0 || p.dash.h == 0 || isTransferStarting {
		return tea.View{}
	}
	if p.dash.isSeeking {
		// The panel gets no view meanwhile, because the page would store the title page as the student's place.
		return p.dash.View()
	}
	p.dash.ui.State.HidesCaption = p.showsScript()
	s := p.dash.displayedScene()
	p.countNewResults(s)
	view := p.panelView(s)
	p.addResults(&view, s)
	if p.dash.isInCounterexample() && view.Lesson != nil {
		view.Lesson.Counterexample = p.dash.suspended.script
		back := webpage.Button{Label: "Return to your cluster", Action: webpage.Action{Name: "quit"}}
		view.Buttons = append(view.Buttons, back)
	}
	p.page.Show(view)
	p.dash.ui.Hints = p.dash.hints()
	if view.IsWelcome {
		p.dash.ui.Hints = []screen.Hint{
			{Key: "click", Words: "a node"},
			{Key: "type", Words: "a statement"},
		}
	}
	return tea.NewView(screen.Screen(s, &p.dash.ui, p.dash.w, p.dash.h, p.dash.styles))
}
