package tui

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"conclave/repl"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/repl/session/live"
	"conclave/tui/internal/drive"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/screen"
)

// servedModel is the dashboard of `conclave serve --dash`. Clients change the cluster at any time,
// so it wraps the ordinary model: it holds the server's lock during each Update, takes a new scene
// a few times a second, and replaces the playback keys by pause and step.
type servedModel struct {
	dash        *model
	server      *live.Server
	connections []live.Connection // the most recently active first
	txnEnds     map[string]string // by session: its last statement, if that is COMMIT or ROLLBACK
	isPaused    bool              // as of the last Update, for View
	// hasBegun means that the cluster has had a transaction or a key.
	hasBegun bool
	// splitHint is advice to split a SQL table, so that its commits have votes to watch, or "".
	splitHint string
	// traffic charts the clients' commits, aborts and latencies. It can replace the picture.
	traffic trafficView
	// stop is nil unless the server is about to stop.
	stop *stopCountdown
	// invitation says how to open a terminal. It is as of the start, or of the last opening of the help.
	invitation []string
	// hasNewTerminal means that a terminal has joined since the dashboard's last statement.
	hasNewTerminal bool
}

// refreshInterval is the time between two scenes. A shorter one would be unreadable under load.
const refreshInterval = 200 * time.Millisecond

type refreshTick struct{}

// serveDashboard runs the dashboard of a server until the user quits or a signal arrives.
func serveDashboard(s *repl.Screen) error {
	w := &World{Theme: defaultTheme(s.LookupEnv), served: s.Served, followsBackground: true}
	w.applyColourFlag(s.Colour, s.LookupEnv)
	w.symbols = chooseSymbols(s.LookupEnv)
	closeTerminal, err := openTerminal(
		&repl.Options{Stdin: s.Served.Stdin, Stdout: s.Out, LookupEnv: s.LookupEnv}, w)
	if err != nil {
		return errors.New("the dashboard needs a terminal, but none was found")
	}
	defer closeTerminal()
	w.Complete = repl.Completion(func() *session.Sessions { return w.Sessions }, nil)
	quitOnSignal(w, s.Served.Signals)
	_, err = Run(w)
	return err
}

func (s *servedModel) Init() tea.Cmd {
	s.invitation = live.Invite(s.server)
	return func() tea.Msg { return refreshTick{} }
}

func (s *servedModel) Update(msg tea.Msg) (_ tea.Model, cmd tea.Cmd) {
	sess := s.server.Lock()
	defer s.server.Unlock()
	if isClusterReplaced := sess != s.dash.world.Sessions; isClusterReplaced {
		s.dash.world.Sessions = sess
		s.dash.driver = drive.New(sess, nil)
	}
	switch msg := msg.(type) {
	case resetDone:
		s.dash.notice = msg.notice()
	case refreshTick:
		if s.stop != nil && s.stop.timeLeft() <= 0 {
			return s, s.dash.quit()
		}
		s.refreshScene()
		s.traffic.report = s.server.Traffic()
		cmd = after(refreshInterval, refreshTick{})
	default:
		wasHelpOpen := s.dash.overlays.isTop(screen.HelpKeys)
		_, cmd = s.dash.Update(msg)
		if !wasHelpOpen && s.dash.overlays.isTop(screen.HelpKeys) {
			// The machine may have moved to another network.
			s.invitation = live.Invite(s.server)
		}
	}
	s.splitHint = splitHint(sess.Cluster())
	s.refreshConnections()
	s.txnEnds = txnEndsOf(sess)
	s.hasBegun = s.hasBegun || hasRunTxn(sess) || len(sess.Keys("", 1)) > 0
	s.isPaused = isClusterPaused(sess)
	return s, cmd
}

// refreshScene shows what the clients have changed, unless a job is about to bring the next scene.
func (s *servedModel) refreshScene() {
	if !s.dash.isDriverAhead() {
		s.dash.driver.Refresh()
		s.dash.refreshScene()
		s.dash.keepLayout()
	}
}

func (s *servedModel) refreshConnections() {
	previous := s.connections
	s.connections = s.server.Connections()
	if len(s.connections) > 0 {
		latest := s.connections[0]
		hasJoined := latest.IsTerminal && !slices.Contains(previous, latest)
		s.hasNewTerminal = s.hasNewTerminal || hasJoined
	}
}

func (s *servedModel) numTerminals() (n int) {
	for _, c := range s.connections {
		if c.IsTerminal {
			n++
		}
	}
	return n
}

func txnEndsOf(sess *session.Sessions) map[string]string {
	txnEnds := map[string]string{}
	for _, client := range sess.Clients() {
		if client.Last == nil {
			continue
		}
		switch st := client.Last.Stmt.(type) {
		case lang.Commit, lang.Rollback:
			txnEnds[client.Name] = lang.Keyword(st)
		}
	}
	return txnEnds
}

// isClusterPaused reports whether the cluster runs events only on STEP or RUN: after AUTO OFF, or
// at a breakpoint.
func isClusterPaused(sess *session.Sessions) bool {
	return !sess.Cluster().Auto() || sess.Cluster().Paused()
}

// mode takes the place of the playback mode.
func (s *servedModel) mode() mode {
	m := s.dash
	// An overlay needs the footer for its own keys.
	showsHints := !m.overlays.isOpen()
	return mode{name: "playback", bindings: []binding{
		{keys: "space . p g", do: m.overlays.close, cmd: s.togglePause,
			hint: onlyIf(showsHints, ifElse(s.isPaused, "resume", "pause")),
			help: "pause or resume"},
		{keys: "n", do: m.overlays.close, cmd: s.pauseOrStep,
			hint: onlyIf(showsHints && s.isPaused, "step"), help: "pause, then next event"},
		// These keys would go back, or change the speed.
		{keys: "b B + = - _", do: s.refuseKey},
		hintRow("e", onlyIf(showsHints, "why")),
		{keys: "v", cmd: func() tea.Cmd { return s.switchView(forward) },
			hint: onlyIf(showsHints, "view")},
		{keys: "V", cmd: func() tea.Cmd { return s.switchView(backward) }},
	}}
}

func (s *servedModel) refuseKey() {
	s.dash.overlays.close()
	s.dash.notice = "a server follows the wall clock: it can only pause and step"
}

func (s *servedModel) pauseOrStep() tea.Cmd {
	if !isClusterPaused(s.dash.world.Sessions) {
		return s.togglePause()
	}
	return s.dash.submit(func(d *drive.Driver) error {
		if hasRunEvent := d.Step(); !hasRunEvent {
			return noticeError("nothing is in flight: waiting for a client")
		}
		return nil
	})
}

func (s *servedModel) togglePause() tea.Cmd {
	return s.dash.submit(func(d *drive.Driver) error {
		sess := d.Sessions()
		resumes := isClusterPaused(sess)
		// The clients whose statements end meanwhile must get their results.
		deliver := func(r *session.Result) { s.server.Deliver(r) }

		// AUTO OFF pauses the cluster, and AUTO ON resumes it. A breakpoint also needs RUN.
		sess.Control(lang.Auto{On: resumes}, deliver)
		if resumes && sess.Cluster().Paused() {
			sess.Control(lang.Run{}, deliver)
		}
		return nil
	})
}

// runJob runs a job at once, because only Update holds the server's lock. The results of the
// connections' statements go to the server, and the others to the screen.
func (s *servedModel) runJob(j job) tea.Cmd {
	m := s.dash
	s.hasNewTerminal = false
	err := j(m.driver)
	done := jobResult{scene: m.driver.Scene(sceneLimits(m.h)), place: m.driver.Place(), err: err}
	for _, r := range m.driver.TakeResults() {
		if isDelivered := s.server.Deliver(&r); !isDelivered {
			done.results = append(done.results, r)
		}
	}
	return func() tea.Msg { return done }
}

// permit returns why the dashboard may not run stmts on the server, or nil.
func (s *servedModel) permit(stmts []lang.Statement) (err error) {
	for _, st := range stmts {
		err = cmp.Or(err, s.server.Permit(st))
	}
	return err
}

// View renders the latest scene. It does not hold the lock, so it must not use the driver.
func (s *servedModel) View() tea.View {
	if s.dash.w == 0 || s.dash.h == 0 {
		return tea.View{}
	}
	shown := s.dash.displayedScene()
	shown.Isolation = "per-connection"
	if !isAtBreakpoint(shown) {
		shown.Mode = scene.Playing
		if s.isPaused {
			shown.Mode = scene.Paused
		}
	}
	shown.Sessions = s.connectionRows(shown.Sessions)
	s.applyAliases(shown.Sessions, shown.Step.Facts.SessionStatus)
	if s.hasNewTerminal {
		// The results of the dashboard's own statements would hide the rows of the connections.
		shown.Step.Results = nil
	}
	s.dash.ui.State.NumTerminals = s.numTerminals()
	s.dash.ui.State.Banner = ""
	if s.stop != nil {
		s.dash.ui.State.Banner = s.stop.warning()
	}
	joinHelp := append([]string{"Connect to " + s.server.URL}, s.invitation...)
	s.dash.ui.State.JoinHelp = joinHelp
	if len(s.connections) == 0 {
		shown.Caption = joinHelp
	}
	if s.traffic.isShown(s.isPaused) {
		shown.Traffic = s.traffic.report
		// The charts replace the picture of concurrent statements too.
		shown.Timeline = nil
	} else {
		shown.Notice = cmp.Or(shown.Notice, s.traffic.summary(s.isPaused), s.splitHint)
	}
	s.dash.ui.Hints = s.dash.hints()
	if s.hasBegun { // the prompt learns only of its own statements
		s.dash.ui.State.Prompt.HidesExample = true
	}
	return tea.NewView(screen.Screen(shown, &s.dash.ui, s.dash.w, s.dash.h, s.dash.styles))
}

// connectionRows keeps the sessions that belong to connections, and gives each its connection's
// latest SQL, because the session's own last statement is often just the COMMIT of an implicit
// transaction.
func (s *servedModel) connectionRows(sessions []scene.Session) (rows []scene.Session) {
	for _, row := range sessions {
		rank := slices.IndexFunc(s.connections, func(c live.Connection) bool {
			return c.Session == row.Name
		})
		if rank < 0 {
			continue
		}
		connection := s.connections[rank]
		if connection.Query != "" {
			row.Statement = lang.Escape(strings.Join(strings.Fields(connection.Query), " "))
			if ending := s.txnEnds[row.Name]; ending != "" {
				// The server does not record COMMIT or ROLLBACK as a Query.
				row.Statement = ending + " after " + row.Statement
			}
		}
		// The screen leaves out a row without a statement.
		if connection.IsTerminal && row.Statement == "" {
			row.Statement = "connected"
			row.Answer = "no statement yet"
			// The screen has room for a new result even if many sessions are waiting.
			row.Changed = rank == 0
		}
		// Ago is the row's rank by recency, which is the order of s.connections. The driver cannot
		// set it, because it has not run the clients' statements.
		row.Ago = rank
		rows = append(rows, row)
	}
	return rows
}

// applyAliases renames the results of connectionRows whose session has an alias. statuses is by name, so it
// gains an entry for each of those.
func (s *servedModel) applyAliases(rows []scene.Session, statuses map[string]scene.Status) {
	for i, row := range rows {
		if alias := s.connections[row.Ago].Alias; alias != "" {
			rows[i].Name = alias
			statuses[alias] = statuses[row.Name]
		}
	}
}
