package tui

import (
	"bytes"
	"io/fs"
	"path/filepath"
	"time"

	tea "charm.land/bubbletea/v2"

	"conclave/engine/protocol/nodename"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/tui/internal/drive"
	"conclave/tui/internal/watch"
	"conclave/util/text/phrase"
	"conclave/util/text/textfile"
)

// pollInterval is the time between two looks at the files.
const pollInterval = 100 * time.Millisecond

// fileWatcher reports the saves of the script's file and, under --watch, of the files that it runs.
type fileWatcher struct {
	path    string
	names   nodename.Table // of the nodes, at the start of the script
	lessons fs.FS
	done    chan struct{}
	// reloader is nil without --watch.
	reloader *reloader

	// Only the running awaitSave may use these fields. latest is the version that it has reported last.
	poller watch.Poller
	latest *watch.Version
	source []byte // takes the place of latest without --watch
}

// versionMsg reports a save under --watch.
type versionMsg struct{ version *watch.Version }

// sourceMsg reports a save without --watch. It has the file's text.
type sourceMsg []byte

// start notes the script as it was read, and returns the configuration for its sessions.
func (f *fileWatcher) start(config session.Config, script *drive.Script) session.Config {
	f.poller.Paths = []string{f.path}
	f.source = script.Source()
	if r := f.reloader; r != nil {
		f.latest = watch.Of(script, f.lessons)
		f.poller.Paths = f.latest.Paths()
		config.ReadFile = r.readFile
		r.config = config
		r.shown = f.latest
	}
	return config
}

// awaitSave is a tea.Cmd. It returns only when a file's content has changed, so that polling costs no frames.
func (f *fileWatcher) awaitSave() tea.Msg {
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()
	for {
		select {
		case <-f.done:
			return nil
		case now := <-ticker.C:
			if !f.poller.Look(now) {
				continue
			}
			if msg := f.readChange(); msg != nil {
				return msg
			}
		}
	}
}

// readChange reads the files, and returns the message for their change, or nil if there is none.
func (f *fileWatcher) readChange() tea.Msg {
	if f.reloader == nil {
		src, err := session.ReadScript(f.path)
		src = textfile.Decode(src)
		if err != nil || bytes.Equal(src, f.source) {
			return nil
		}
		f.source = src
		return sourceMsg(src)
	}
	v := watch.Read(f.path, f.names, f.lessons)
	if v.Equal(f.latest) {
		return nil
	}
	f.latest = v
	f.poller.Paths = v.Paths()
	return versionMsg{v}
}

// watchModel is the dashboard of a script that is a file.
type watchModel struct {
	dash  *model
	files *fileWatcher
	// news is about the latest save. Like a notice, it lasts until the next key, but it is in the footer,
	// so that the rest of the screen stays as the class will see it.
	news string
}

func newWatchModel(m *model, files *fileWatcher) *watchModel {
	if files.reloader != nil {
		files.reloader.m = m
	}
	return &watchModel{dash: m, files: files}
}

func (w *watchModel) Init() tea.Cmd { return tea.Batch(w.dash.Init(), w.files.awaitSave) }

func (w *watchModel) View() tea.View { return w.dash.View() }

func (w *watchModel) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	m := w.dash
	var cmd tea.Cmd
	switch msg := msg.(type) {
	case sourceMsg:
		w.news = w.describeChange(msg)
		cmd = w.files.awaitSave
	case versionMsg:
		w.news = ""
		w.files.reloader.pending = msg.version
		cmd = w.files.awaitSave
	case tea.KeyPressMsg, tea.PasteMsg:
		// A user who is typing may not have looked up.
		if key, _ := msg.(tea.KeyPressMsg); !m.isEditing() || key.Code == tea.KeyEnter {
			w.news = ""
		}
		_, cmd = m.Update(msg)
	default:
		_, cmd = m.Update(msg)
	}
	m.ui.State.FooterNotice = w.news
	// A reload waits for the end of a counterexample.
	if w.files.reloader == nil || m.isInCounterexample() {
		return w, cmd
	}
	return w, tea.Batch(cmd, w.files.reloader.update(&w.news))
}

// describeChange returns the news of a save without --watch, or "" if the screen shows that text or another script.
func (w *watchModel) describeChange(source []byte) string {
	world, script := w.dash.world, w.dash.questions.script
	from, _ := world.launch.originOf(script)
	if !from.isSameFile(world.launch.main) || bytes.Equal(source, script.Source()) {
		return ""
	}
	return shortName(w.files.path) + " has changed: --watch would reload it" + onlyIf(world.hasDataDir, ", without --data")
}

// shortName returns a name for a file that leaves room for a sentence in the footer of 80 columns.
func shortName(path string) string {
	const maxWidth = 24
	return phrase.Cut(lang.Escape(filepath.Base(path)), maxWidth)
}
