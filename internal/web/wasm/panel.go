//go:build js

package main

import (
	"encoding/json"
	"os"

	"conclave/repl/course/webpage"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/osfile/signals"
)

// sender returns a function that sends a value to the page as JSON, unless the page has it already.
func sender[T any](messageType string) func(T) {
	var last string
	return func(value T) {
		text, _ := json.Marshal(value) // cannot fail on the types of package webpage
		if string(text) != last {
			last = string(text)
			worker.Call("send", message{"type": messageType, "json": last})
		}
	}
}

// awaitsLinkedLesson is true until the lesson of `conclave lesson` has started.
var awaitsLinkedLesson = len(os.Args) > 1 && os.Args[1] == "lesson"

// startLesson implements webpage.Page.StartLesson. A lesson that the user starts gets its own run of the
// program, so that it has an address, and does not replace the stored work.
func startLesson(name string, isTyped bool) bool {
	isLinked := awaitsLinkedLesson || !worker.Get("hasInput").Bool()
	awaitsLinkedLesson = false
	if isLinked || !isTyped && worker.Get("work").IsUndefined() {
		return true
	}
	leaveFor("lesson", name)
	return false
}

// saveAs runs SAVE, and returns its error or "".
func saveAs(file string) string {
	if signals.IsPolling() {
		return errRunning.Error()
	}
	if webpage.Current.IsRevisit {
		return "you have gone back into a commit. Press Enter or Resume first, to save the whole run."
	}
	if err := foreground.Look(lang.Save{File: file}).Error; err != nil {
		return err.Message
	}
	return ""
}

// graded is the revision of the work whose points the page has.
var graded *[3]uint64

// reportScore grades the work if it has changed, which sends the page its points. It returns false if it
// was cancelled.
func reportScore(s *session.Sessions) bool {
	revision, _ := s.Tooling().Revision()
	if graded != nil && *graded == revision {
		return true
	}
	err := s.Look(lang.Score{}).Error
	if isStoreCancelled {
		return false
	}
	graded = &revision
	if err != nil && err.Code != session.CodeUnsupported { // that code means that there is no exercise
		worker.Call("send", message{"type": "problem", "text": "Your points are out of date: " + err.Message})
	}
	return true
}
