package tui

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	_ "conclave/engine/enginetest/steady"
	"conclave/repl"
	"conclave/repl/command"
	"conclave/repl/compare"
	"conclave/repl/explore"
	"conclave/repl/grade"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/repl/terminal"
	"conclave/scripts"
	"conclave/tui/internal/drive"
	"conclave/tui/internal/picture"
	"conclave/tui/internal/screen"
	"conclave/tui/internal/style"
)

// harness drives a model without a terminal. It runs commands synchronously and fakes timers.
type harness struct {
	// onUpdate, if not nil, is called after the model has handled a message, and before its command runs.
	onUpdate func(tea.Msg)

	t      testing.TB
	m      *model
	outer  tea.Model // wraps m, or is nil
	quit   bool
	delays []time.Duration // the delays that the model requested
	timer  tea.Msg         // the latest tick that the model requested
	ticks  int             // how many more ticks fire at once; later ones never fire
	last   *session.Result // of the last statement that is not narration

	isStalled bool // commands wait in stalled, as if the driver were slow
	stalled   []tea.Cmd

	skipsScenes bool // see withoutScenes

	numPictureChecks int // the calls of checkPictures
}

// newHarness returns a w by h dashboard for script, which may be empty.
func newHarness(t testing.TB, script string, w, h int) *harness {
	t.Helper()
	sess, err := session.New(session.Config{
		Screen: true, Lessons: os.DirFS("../scripts"), Explore: explore.Statement,
		Compare: compare.Scripts,
		Tooling: session.ToolingConfig{PassesErrors: true, Exercises: grade.BuiltIn{}},
	})
	if err != nil {
		t.Fatal(err)
	}
	world := &World{Sessions: sess, Profile: style.NoColour, Lessons: scripts.Lessons}
	world.Complete = repl.Completion(func() *session.Sessions { return sess }, nil)
	if script != "" {
		world.Script = parseScript(t, script)
	}
	s := &harness{t: t, m: newModel(world)}
	now := time.Now()
	// The clock is frozen, so keys always count as typed quickly.
	s.m.now = func() time.Time { return now }
	s.m.after = func(d time.Duration, next tea.Msg) tea.Cmd {
		s.delays = append(s.delays, d)
		s.timer = next
		if s.ticks--; s.ticks < 0 {
			return nil
		}
		return func() tea.Msg { return next }
	}
	s.send(tea.WindowSizeMsg{Width: w, Height: h})
	return s
}

// parseScript parses script, which is either the name of a lesson or source text.
func parseScript(t testing.TB, script string) *drive.Script {
	t.Helper()
	name, src := "test.kv", []byte(script)
	if !strings.ContainsAny(script, " \n") {
		var err error
		name = script + ".kv"
		if src, err = os.ReadFile(filepath.Join("../scripts", name)); err != nil {
			t.Fatal(err)
		}
	}
	parsed, errs := drive.Parse(name, src)
	if len(errs) > 0 {
		t.Fatal(errs[0])
	}
	return parsed
}

// root returns the model that the program would run.
func (s *harness) root() tea.Model {
	if s.outer != nil {
		return s.outer
	}
	return s.m
}

// withoutScenes makes a playing line run all the steps that are due in one job. It saves the scenes
// between them, for a test that reads none of those.
func (s *harness) withoutScenes() *harness {
	s.skipsScenes = true
	return s
}

func (s *harness) runDueSteps(d *drive.Driver) error {
	p := d.Player()
	for p.Step(); p.InFlight() && s.ticks > 0; s.ticks-- {
		p.Step()
	}
	return nil
}

func (s *harness) send(msg tea.Msg) {
	playsToEnd := s.m.playback.state == linePlaying && !s.m.lineProgress.pausesAtCommit
	if _, isTick := msg.(tick); isTick && s.skipsScenes && playsToEnd {
		s.runCmd(s.m.submit(s.runDueSteps))
		return
	}
	if done, is := msg.(jobResult); is {
		for i, r := range done.results {
			switch r.Stmt.(type) {
			case lang.Say, lang.Ask, lang.Pause, lang.Expect, lang.Use:
			default:
				s.last = &done.results[i]
			}
		}
	}
	_, cmd := s.root().Update(msg)
	if s.onUpdate != nil {
		s.onUpdate(msg)
	}
	s.runCmd(cmd)
}

func (s *harness) runCmd(cmd tea.Cmd) {
	if cmd == nil {
		return
	}
	if s.isStalled {
		s.stalled = append(s.stalled, cmd)
		return
	}
	switch msg := cmd().(type) {
	case nil:
	case tea.BatchMsg:
		for _, c := range msg {
			s.runCmd(c)
		}
	case tea.QuitMsg:
		s.quit = true
	default:
		s.send(msg)
	}
}

// namedKeys maps key names to the keys that are not runes.
var namedKeys = map[string]tea.KeyPressMsg{
	"enter":     {Code: tea.KeyEnter},
	"tab":       {Code: tea.KeyTab},
	"esc":       {Code: tea.KeyEsc},
	"up":        {Code: tea.KeyUp},
	"down":      {Code: tea.KeyDown},
	"left":      {Code: tea.KeyLeft},
	"right":     {Code: tea.KeyRight},
	"backspace": {Code: tea.KeyBackspace},
	"ctrl+c":    ctrlKey('c'),
	"space":     {Code: tea.KeySpace, Text: " "},
	"pgup":      {Code: tea.KeyPgUp},
	"pgdown":    {Code: tea.KeyPgDown},
	"home":      {Code: tea.KeyHome},
	"end":       {Code: tea.KeyEnd},
	"shift+tab": {Code: tea.KeyTab, Mod: tea.ModShift},
}

// press sends keys. Each argument is a key name, or text to be typed rune by rune.
func (s *harness) press(keys ...string) *harness {
	for _, name := range keys {
		if key, ok := namedKeys[name]; ok {
			s.send(key)
			continue
		}
		for _, r := range name {
			s.send(keyOf(string(r)))
		}
	}
	return s
}

// pressUntil presses key until the screen contains text.
func (s *harness) pressUntil(key, text string) *harness {
	s.t.Helper()
	for range 300 {
		if strings.Contains(s.screen(), text) {
			return s
		}
		s.press(key)
	}
	s.t.Fatalf("pressing %s never showed %q:\n%s", key, text, s.screen())
	return s
}

func (s *harness) screen() string { return s.root().View().Content }

// svg returns the screen in colour.
func (s *harness) svg(title string) string {
	st := style.New(s.m.styles.Name, style.True)
	return picture.SVG(screen.Paint(s.m.displayedScene(), &s.m.ui, s.m.w, s.m.h, st), st, title)
}

// shows checks that the screen contains each of texts.
func (s *harness) shows(texts ...string) *harness {
	s.t.Helper()
	shown := s.screen()
	for _, text := range texts {
		if !strings.Contains(shown, text) {
			s.t.Errorf("the screen lacks %q:\n%s", text, shown)
		}
	}
	return s
}

func (s *harness) hides(texts ...string) *harness {
	s.t.Helper()
	shown := s.screen()
	for _, text := range texts {
		if strings.Contains(shown, text) {
			s.t.Errorf("the screen should not contain %q:\n%s", text, shown)
		}
	}
	return s
}

func newHistory(t testing.TB) *terminal.History {
	path := filepath.Join(t.TempDir(), "history")
	h, warning := terminal.OpenHistory(func(name string) (string, bool) {
		return path, name == "CONCLAVE_HISTORY"
	})
	if warning != "" {
		t.Fatal(warning)
	}
	return h
}

// keyOf returns a key of namedKeys, or the key of one character.
func keyOf(name string) tea.KeyPressMsg {
	if key, ok := namedKeys[name]; ok {
		return key
	}
	return tea.KeyPressMsg{Code: []rune(name)[0], Text: name}
}

func ctrlKey(letter rune) tea.KeyPressMsg { return tea.KeyPressMsg{Code: letter, Mod: tea.ModCtrl} }

// timeout is how long a test waits for another process or goroutine.
const timeout = time.Minute

// TestMain acts as the conclave program if BE_CONCLAVE is set, so that tests can start it on a pty.
func TestMain(m *testing.M) {
	switch os.Getenv("BE_CONCLAVE") {
	case "":
		flag.Parse()
		os.Exit(m.Run())
	case "panic":
		os.Exit(runPanickingDashboard())
	}
	o := &repl.Options{
		Colour: repl.ColourAuto, Dashboard: Dashboard, Lessons: os.DirFS("../scripts"),
		Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr, LookupEnv: os.LookupEnv,
	}
	repl.Exit(command.New(command.Scripts(), Command()).Run(o, os.Args[1:]))
}

// runPanickingDashboard runs a dashboard that panics in Update on tab, and in a job on SOURCE.
func runPanickingDashboard() int {
	sess, _ := session.New(session.Config{ReadFile: func(string) ([]byte, error) {
		panic("in a job")
	}})
	tty, _ := terminal.Open(os.Stdin, os.Stdout, os.LookupEnv)
	w := &World{Sessions: sess, Terminal: tty, Out: os.Stdout, Profile: style.NoColour}
	w.Complete = func(string, int) (string, []string, string) { panic("in Update") }
	if _, err := Run(w); err != nil {
		return 7
	}
	return 0
}
