package tui

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/bubbles/key"
	tea "github.com/charmbracelet/bubbletea"

	"conclave/internal/course/webpage"
	"conclave/internal/sessionapi/live"
	"conclave/repl"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/repl/terminal"
	"conclave/tui/drive"
	"conclave/tui/internal/screen"
	"conclave/tui/scene"
)

// servedModel is the dashboard of `conclave serve --dash`. Clients change the cluster at any time,
// so it wraps the ordinary model: it holds the server's lock during each Update, takes a new scene
// a few times a second, and replaces the playback keys by pause and step.
type servedModel struct {
	dash        *model
	server      *live.Server
	connections []live.Connection
	isPaused    bool
	splitHint   string
	traffic     trafficView
}

// refreshInterval is the time between two scenes. A shorter one would be unreadable under load.
const refreshInterval = 200 * time.Millisecond

type refreshTick struct{}

// serveDashboard runs the dashboard of a server until the user quits or a signal arrives.
func serveDashboard(s *repl.Screen) error {
	w := &World{
		Theme: defaultTheme(s.LookupEnv), Profile: colourProfile(s.Colour, s.LookupEnv),
		served: s.Served,
	}
	closeTerminal, err := openTerminal(
		&repl.Options{Stdin: s.Served.Stdin, Stdout: s.Out, LookupEnv: s.LookupEnv}, w)
	if err != nil {
		return errors.New("the dashboard needs a terminal, but none was found")
	}
	defer closeTerminal()
	w.History = &terminal.History{}
	w.Complete = repl.Completion(func() *session.Sessions { return w.Sessions }, nil)
	w.Quit = func(quit func()) {
		if quit != nil {
			go func() {
				<-s.Served.Signals
				quit()
			}()
		}
	}
	_, err = Run(w)
	return err
}

// newProgramModel returns the model for w, and the tea.Model that runs it.
func newProgramModel(w *World) (*model, tea.Model) {
	if w.served == nil {
		m := newModel(w)
		if webpage.Current != nil {
			return m, newPageModel(m, webpage.Current)
		}
		return m, m
	}
	w.Sessions = w.served.Lock()
	defer w.served.Unlock()
	m := newModel(w)
	return m, &servedModel{dash: m, server: w.served}
}

func (s *servedModel) Init() tea.Cmd { return func() tea.Msg { return refreshTick{} } }

func (s *servedModel) Update(msg tea.Msg) (_ tea.Model, cmd tea.Cmd) {
	sess := s.server.Lock()
	defer s.server.Unlock()
	if sess != s.dash.world.Sessions { // after RESET
		s.dash.world.Sessions = sess
		s.dash.driver = drive.New(sess, nil)
	}
	pressed, isKey := msg.(tea.KeyMsg)
	isKeystroke := isKey && !pressed.Paste
	isShortcut := isKeystroke && !s.dash.isEditing() && s.dash.killTarget == ""
	_, isRefresh := msg.(refreshTick)
	switch {
	case isRefresh:
		if s.dash.playback.animation == nil && !s.dash.playback.busy {
			s.dash.driver.Refresh()
			s.dash.refreshScene()
		}
		s.traffic.report = s.server.Traffic()
		cmd = tea.Tick(refreshInterval, func(time.Time) tea.Msg { return refreshTick{} })
	case isShortcut && key.Matches(pressed, keys.Next, keys.Play, keys.Step, keys.End, keys.Back,
		keys.BackStatement, keys.Faster, keys.Slower):
		cmd = tea.Batch(s.dash.finishAnimation(), s.handleTimeKey(pressed))
		s.dash.requestNextKey()
	case isShortcut && key.Matches(pressed, keys.View) && s.switchTraffic(pressed.String() == "v"):
		s.dash.requestNextKey()
	default:
		_, cmd = s.dash.Update(msg)
	}
	s.splitHint = splitHint(sess.Cluster())
	s.connections, s.isPaused = s.server.Connections(), isHeld(sess)
	return s, cmd
}

// isHeld reports whether the cluster runs events only on STEP or RUN.
func isHeld(sess *session.Sessions) bool {
	return !sess.Cluster().Auto() || sess.Cluster().Paused()
}

func (s *servedModel) handleTimeKey(msg tea.KeyMsg) tea.Cmd {
	s.dash.notice = ""
	s.dash.closeOverlays()
	switch {
	case key.Matches(msg, keys.Back, keys.BackStatement, keys.Faster, keys.Slower):
		s.dash.notice = "a server follows the wall clock: it can only pause and step"
		return nil
	case key.Matches(msg, keys.Step) && isHeld(s.dash.world.Sessions):
		return s.dash.submit(func(d *drive.Driver) error {
			if !d.Step() {
				return noticeError("nothing is in flight: waiting for a client")
			}
			return nil
		})
	}
	return s.dash.submit(func(d *drive.Driver) error {
		sess := d.Sessions()
		resumes := isHeld(sess)
		deliver := func(r *session.Result) { s.server.Deliver(r) }
		sess.Control(lang.Auto{On: resumes}, deliver)
		if resumes && sess.Cluster().Paused() { // at a breakpoint
			sess.Control(lang.Run{}, deliver)
		}
		return nil
	})
}

// runServed runs a job at once, because only Update holds the server's lock. The results of the
// connections' statements go to the server, and the others to the screen.
func (m *model) runServed(j job) tea.Cmd {
	err := j(m.driver)
	results := slices.DeleteFunc(m.driver.TakeResults(), func(r session.Result) bool {
		return m.world.served.Deliver(&r)
	})
	done := jobResult{
		scene: m.driver.Scene(m.sceneLimits()), results: results, place: m.driver.Place(), err: err,
	}
	return func() tea.Msg { return done }
}

// permits reports whether the statements may run. If not, it sets a notice.
func (m *model) permits(stmts []lang.Statement) bool {
	for i := 0; i < len(stmts) && m.world.served != nil; i++ {
		if err := m.world.served.Permit(stmts[i]); err != nil {
			m.notice = err.Error()
			return false
		}
	}
	return true
}

// View renders the latest scene. It does not hold the lock, so it must not use the driver.
func (s *servedModel) View() string {
	if s.dash.w == 0 || s.dash.h == 0 {
		return ""
	}
	shown := s.dash.displayedScene()
	shown.Isolation = "per-connection"
	if shown.Mode != scene.Held {
		shown.Mode = scene.Playing
		if s.isPaused {
			shown.Mode = scene.Paused
		}
	}
	shown.Sessions = s.connectionRows(shown.Sessions)
	if len(s.connections) == 0 {
		shown.Caption = []string{"Connect to " + s.server.URL}
	}
	if s.traffic.isShown(s.isPaused) {
		shown.Traffic, shown.Timeline = s.traffic.report, nil
	} else {
		shown.Notice = cmp.Or(shown.Notice, s.traffic.summary(s.isPaused), s.splitHint)
	}
	s.dash.ui.Hints = s.servedHints()
	return screen.Screen(shown, &s.dash.ui, s.dash.w, s.dash.h, s.dash.styles)
}

// connectionRows keeps the sessions that belong to connections, and gives each its latest SQL. The
// session's own last statement is often just the COMMIT of an implicit transaction.
func (s *servedModel) connectionRows(sessions []scene.Session) (rows []scene.Session) {
	for _, row := range sessions {
		row.Ago = slices.IndexFunc(s.connections, func(c live.Connection) bool {
			return c.Session == row.Name
		})
		if row.Ago < 0 {
			continue
		}
		query := lang.Escape(strings.Join(strings.Fields(s.connections[row.Ago].Query), " "))
		if row.Statement == "COMMIT" || row.Statement == "ROLLBACK" {
			query = row.Statement + " after " + query
		}
		row.Statement = query
		rows = append(rows, row)
	}
	return rows
}

func (s *servedModel) servedHints() []screen.Hint {
	if s.dash.isEditing() || !s.dash.isCaptionInFront() {
		return s.dash.hints()
	}
	h := []screen.Hint{{Key: "space", Words: "pause"}}
	if s.isPaused {
		h = []screen.Hint{{Key: "space", Words: "resume"}, hint(keys.Step, "step")}
	}
	h = append(h, hint(keys.Why, "why"), hint(keys.View, "view"), hint(keys.Command, "command"),
		hint(keys.Help, "keys"))
	return append(append(h, s.dash.focusHints()...), hint(keys.Quit, "stop the server"))
}
