//go:build js

package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"path"
	"syscall/js"

	"conclave/repl/course/webpage"
	"conclave/repl/lang/saveformat"
	"conclave/repl/session"
	"conclave/tui"
	"conclave/util/osfile/signals"
	"conclave/util/text/lazy"
)

// worker is the global object of ../page/worker.js.
var worker = js.Global().Get("conclave")

// message is a FromWorker of ../page/types.d.ts.
type message = map[string]any

const sessionFile = "session.kv" // the page uses the same name

// newPage returns the program's connection to the page.
func newPage() *webpage.Page {
	page := &webpage.Page{
		IsWelcome:      worker.Get("isWelcome").Truthy(),
		ReducesMotion:  worker.Get("reducesMotion").Truthy(),
		OriginalFolder: worker.Get("originalFolder").String(),
		Actions:        make(chan webpage.Action),
		SetForeground:  func(sessions any) { foreground = sessions.(*session.Sessions) },
		DescribeNodes:  func() []string { return tui.DescribeNodes(foreground) },
		Show:           sender[webpage.View]("view"),
		ShowExercise:   sender[webpage.Exercise]("exercise"),
		StoreWork:      func() { reportWork() },
		StartLesson:    startLesson,
		SwitchExercise: func(name string) { leaveFor("exercise", name) },
	}
	_ = json.Unmarshal([]byte(worker.Get("place").String()), &page.Place) // without one, a lesson starts anew
	page.LinkFiles, page.LinkFormat = readLink()
	if stored := worker.Get("work"); !stored.IsUndefined() {
		page.StoredWork = stored.String()
	}
	return page
}

// readLink returns the paths of the files that the page's link has brought, and its format.
func readLink() (files map[string]bool, format saveformat.Number) {
	var link struct {
		Files  []string          `json:"files"`
		Format saveformat.Number `json:"format"`
	}
	_ = json.Unmarshal([]byte(worker.Get("link").String()), &link) // the page has checked the link
	files = map[string]bool{}
	for _, name := range link.Files {
		files[path.Join("/", name)] = true
	}
	return files, cmp.Or(link.Format, saveformat.Unnumbered)
}

// connectWorker gives the worker the functions with which it calls the program.
func connectWorker(page *webpage.Page) {
	provide("act", func(args []js.Value) {
		page.Actions <- webpage.Action{Name: args[0].String(), Text: args[1].String()}
	})
	provide("saveAs", func(args []js.Value) {
		var problem string
		page.ReadSessions(func() { problem = saveAs(args[0].String()) }, nil)
		args[1].Invoke(problem)
	})
	provide("save", func(args []js.Value) {
		var files map[string]any
		var err error
		page.ReadSessions(func() { files, err = saveSession() }, nil)
		if err != nil {
			args[0].Invoke(nil, err.Error())
		} else {
			args[0].Invoke(files, "")
		}
	})
	provide("store", func(args []js.Value) { args[0].Invoke(reportWorkIfIdle()) })
	provide("cancelStore", func([]js.Value) { page.CancelReader() })
	provide("stay", func([]js.Value) { stay <- struct{}{} })
}

var stay = make(chan struct{})

// leaveFor asks the page to open a lesson or an exercise. It returns only if the user prefers to stay.
func leaveFor(kind, name string) {
	reportWork()
	worker.Call("send", message{"type": "open", "kind": kind, "name": name})
	<-stay
}

// provide sets a function of the worker. It runs in a goroutine, since a callback must not block.
func provide(name string, f func(args []js.Value)) {
	worker.Set(name, js.FuncOf(func(_ js.Value, args []js.Value) any {
		go f(args)
		return nil
	}))
}

// withTheme adds the variable from which the dashboard learns of a light background.
func withTheme(lookupEnv func(string) (string, bool)) func(string) (string, bool) {
	return func(name string) (string, bool) {
		if name == "COLORFGBG" && worker.Get("isLight").Bool() {
			return "0;15", true
		}
		return lookupEnv(name)
	}
}

// waitsForKey matches the lines of a lesson that would keep resume from reaching the end.
var waitsForKey = lazy.Regexp(`(?m)^(ASK|PAUSE)( .*)?\n`)

var errRunning = errors.New("a statement is running. Wait for it, or press Ctrl-C.")

// saveSession returns the files that SAVE would write, by name.
func saveSession() (map[string]any, error) {
	s := foreground
	switch {
	case s == nil:
		return nil, nil
	case signals.IsPolling():
		return nil, errRunning
	}
	saved, err := s.Tooling().SavedFiles(sessionFile)
	return toPage(saved), err
}

func toPage(saved map[string]string) map[string]any {
	files := map[string]any{}
	for name, text := range saved {
		if name == sessionFile {
			text = waitsForKey().ReplaceAllString(text, "")
		}
		files[name] = text
	}
	return files
}

// WebAssembly has one thread and no preemption, so these variables need no lock.
var (
	foreground *session.Sessions // the sessions that the terminal shows, or nil
	reported   [3]uint64         // the revision of the work that the page has

	// isStoreCancelled means that a key or a job of the dashboard waits for reportWorkIfIdle to return.
	isStoreCancelled bool
)

// reportWorkIfIdle is reportWork for a moment that the worker has chosen. It returns false if the
// worker should try again.
func reportWorkIfIdle() (isDone bool) {
	s := foreground
	if s == nil || signals.IsPolling() {
		return false
	}
	if _, isRunning := s.Tooling().Revision(); isRunning {
		return true // a lesson or a pager waits for a key, after which there is output again
	}
	signals.StartSlice()
	cancel := func() {
		isStoreCancelled = true
		s.Interrupt()
	}
	webpage.Current.ReadSessions(func() { isDone = reportWork() }, cancel)
	isStoreCancelled = false
	return isDone
}

// reportWork sends the page the work, if it has changed, and then its score. It returns false if it
// was cancelled.
func reportWork() bool {
	s := foreground
	if s == nil || worker.Get("work").IsUndefined() || webpage.Current.IsRevisit {
		return true
	}
	revision, _ := s.Tooling().Revision()
	if revision == reported || !worker.Get("hasInput").Bool() {
		return reportScore(s)
	}
	saved, err := s.Tooling().SavedWork(sessionFile)
	if err != nil && isStoreCancelled {
		return false
	}
	reported = revision
	work := message{"type": "work", "files": toPage(saved), "error": ""}
	if err != nil {
		work["error"] = err.Error()
	}
	worker.Call("send", work)
	return reportScore(s)
}
