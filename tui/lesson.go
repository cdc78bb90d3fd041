package tui

import (
	"fmt"
	"io/fs"

	tea "charm.land/bubbletea/v2"

	"conclave/repl/course/lesson"
	"conclave/repl/course/syllabus"
	"conclave/repl/course/webpage"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/tui/internal/drive"
	"conclave/tui/internal/screen"
	"conclave/util/text/phrase"
)

// titlePage returns the title page of a lesson in which nothing has happened yet, and otherwise
// nil.
func (m *model) titlePage() *screen.Opening {
	hasRunStatement := m.scene.Script.Done > 0
	isUntouched := !hasRunStatement && len(m.scene.Events) == 0 && !m.scene.OffScript
	hasSelection := m.ui.State.IsCardSelected() || m.ui.Focus != defaultFocus
	isInspecting := hasSelection || m.scene.Step.Tables != nil
	if !isUntouched || isInspecting {
		return nil
	}
	// View must not ask the driver for the script, because a job may be using the driver.
	script := m.questions.script
	l := lesson.Of(script.Name, script.Source())
	if isNumberedLesson := l.Number > 0; !isNumberedLesson {
		return nil
	}
	lessonSize := phrase.Count(m.scene.Step.Count, "step")
	questions := 0
	for _, st := range script.Statements() {
		if _, is := st.Node.(lang.Ask); is {
			questions++
		}
	}
	if questions > 0 {
		lessonSize += ", " + phrase.Count(questions, "question")
	}
	return &screen.Opening{
		Heading: fmt.Sprintf("Lesson %d · %s", l.Number, lessonSize),
		Title:   lang.Escape(l.Title), Summary: syllabus.Summary(l.Name),
	}
}

// lessonNamed returns the lesson to start if stmts, which must not be empty, are a single LESSON.
// It reports false for a LESSON that only lists the lessons, and where a lesson must not replace
// the cluster. Those run as ordinary statements, which print the list or an error.
func (m *model) lessonNamed(stmts []lang.Statement) (name string, ok bool) {
	l, isLesson := stmts[0].Node.(lang.Lesson)
	mayReplaceCluster := !m.world.hasDataDir && m.server == nil
	return l.Name, isLesson && len(stmts) == 1 && !syllabus.IsList(l.Name) && mayReplaceCluster
}

// startLesson implements LESSON by making the lesson the dashboard's script.
func (m *model) startLesson(name string) tea.Cmd {
	script, err := openLesson(m.world.Lessons, name)
	if err != nil {
		m.notice = lang.Escape(err.Error())
		return nil
	}
	// A web page may open the lesson separately, to keep the user's work.
	if page := webpage.Current; page != nil {
		const isTyped = true
		if mayReplaceCluster := page.StartLesson(name, isTyped); !mayReplaceCluster {
			return nil
		}
	}
	if m.world.launch != nil {
		m.world.launch.lessons[script] = lessonOrigin(m.world.Lessons, name)
	}
	m.overlays.close()
	m.closeCommand()
	// A lesson is played with the single keys.
	m.prompt.isInUse = false
	return m.submit(func(d *drive.Driver) error {
		// A line may still be in flight.
		d.Player().Finish()
		d.Load(script)
		return nil
	})
}

// openLesson returns the script that LESSON runs for name.
func openLesson(lessons fs.FS, name string) (*drive.Script, error) {
	l, err := lesson.Open(lessons, name, session.ReadScript)
	if err != nil {
		return nil, err
	}
	script, errs := drive.Parse(l.File(), l.Source)
	if len(errs) > 0 {
		return nil, errs[0]
	}
	return script, nil
}
