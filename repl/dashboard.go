package repl

import (
	"errors"
	"io/fs"
	"os"

	"conclave/repl/course/syllabus"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/session"
	"conclave/repl/session/crashreport"
	"conclave/repl/session/live"
	"conclave/repl/terminal"
)

// Screen is what the prompt hands to the dashboard while it is open: the terminal and the sessions.
// The prompt continues with the same sessions afterwards.
type Screen struct {
	Sessions  *session.Sessions
	Terminal  *terminal.Terminal
	Out       *os.File
	Lessons   fs.FS
	Lesson    string // the argument of the latest LESSON, if the user has changed nothing since
	Colour    Colour
	LookupEnv func(string) (string, bool)
	// Running registers a function that restores the screen if the process receives a fatal signal.
	// The dashboard calls it with nil when it closes.
	Running func(restore func())
	// Served is set by `conclave serve --dash`, in place of Sessions and Terminal.
	Served *live.Server
}

var errNoDashboard = errors.New("this program has no dashboard")

// trackLesson maintains Screen.Lesson. It is called before each statement that the user types.
func (r *runner) trackLesson(st lang.Stmt) {
	if l, ok := st.(lang.Lesson); ok && !syllabus.IsList(l.Name) && r.opts.Data == "" {
		r.lastLesson = l.Name
	} else if r.lastLesson != "" && !lang.RowOf(st).Does.Has(trait.Inspects) {
		r.lastLesson = ""
	}
}

// keptResults has results, each with the length of the journal after it.
type keptResults struct {
	results     []session.Result
	journalLens []int
}

// keepForDashboard remembers a result, so that DASHBOARD can show the latest ones.
func (r *runner) keepForDashboard(res *session.Result) {
	const maxResults = 24
	if _, opensDashboard := res.Stmt.(lang.Dashboard); opensDashboard {
		return
	}
	latest := &r.latestResults
	first := max(len(latest.results)-maxResults+1, 0)
	latest.results = append(latest.results[first:], *res)
	latest.journalLens = append(latest.journalLens[first:], r.sess.Load().Entered())
}

// runDashboard runs the dashboard until the user leaves it.
func (r *runner) runDashboard() {
	r.out.flush()
	r.inDashboard.Store(true)
	sess := r.sess.Load()
	policy := sess.SetPolicy(session.Prompt)
	sess.Tooling().SetPromptResults(r.latestResults.results)
	sess.Tooling().SetPromptJournalLens(r.latestResults.journalLens)
	err := errNoDashboard
	if show := r.opts.Dashboard; show != nil {
		err = show(&Screen{
			Sessions: sess, Terminal: r.tty, Out: r.screen.f, Lessons: r.opts.Lessons,
			Colour: r.opts.Colour, LookupEnv: r.opts.LookupEnv, Lesson: r.lastLesson,
			Running: func(restore func()) { r.restore.Store(&restore) },
		})
	}
	if caught, isPanic := err.(*crashreport.Panic); isPanic {
		panic(caught) // the prompt must not continue on this cluster
	}
	sess.SetPolicy(policy)
	// The dashboard may have undone those statements.
	r.latestResults = keptResults{}
	sess.Tooling().SetPromptResults(nil)
	r.lastLesson = ""
	r.fix = ""
	sess.Tooling().SetPaste(0)
	r.inDashboard.Store(false)
	if err != nil {
		r.printError("conclave: " + lang.Escape(err.Error()))
	}
}
