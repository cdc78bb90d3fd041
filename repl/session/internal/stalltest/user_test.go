package stalltest

import (
	"fmt"
	"strings"
	"testing"

	"conclave/engine/tooling"
	"conclave/repl/lang"
	"conclave/repl/session"
)

const (
	// maxEvents bounds the events of one statement.
	maxEvents = 4_000_000
	// fewEvents replaces the million events of the limit on waiting, to make stalls cheap.
	fewEvents = 5_000

	stallNote = "stopped waiting for a cluster that makes no progress"
)

// user enters statements, and keeps a transcript for the report of a failure.
type user struct {
	t          *testing.T
	sessions   *session.Sessions
	transcript []string
	numStalls  int
}

// newUser returns a user whose waits let stallEvents pass without progress. 0 means the real limit.
func newUser(t *testing.T, stallEvents uint64) *user {
	config := session.Config{Tooling: session.ToolingConfig{Tuning: tooling.Tuning{StallEvents: stallEvents}}}
	sessions, err := session.New(config)
	if err != nil {
		t.Fatal(err)
	}
	return &user{t: t, sessions: sessions}
}

func (u *user) fail(format string, args ...any) {
	u.t.Helper()
	u.t.Fatalf("%s\n%s", fmt.Sprintf(format, args...), strings.Join(u.transcript, "\n"))
}

// enter runs lines, which " / " separates. It returns the last result, with its error and notes as text.
func (u *user) enter(lines string) (last session.Result, text string) {
	u.t.Helper()
	for line := range strings.SplitSeq(lines, " / ") {
		statements, err := lang.ParseLine(line, len(u.transcript)+1)
		if err != nil {
			u.fail("%s: %v", line, err)
		}
		for _, st := range statements {
			last, text = u.execute(st)
		}
	}
	return last, text
}

// execute runs a statement, and fails the test if that takes maxEvents.
func (u *user) execute(st lang.Statement) (own session.Result, text string) {
	u.t.Helper()
	cluster := u.sessions.Cluster()
	bound := cluster.EventCount() + maxEvents
	// Each stop ends one wait, and a statement can have several.
	cluster.StopAt(bound, bound, bound, bound)
	for _, r := range u.sessions.Execute(st, session.Place{File: "-"}) {
		if !r.Resumed && r.Statement == st.Canonical() {
			own = r
		}
	}
	text = own.Text + strings.Join(own.Notes, ". ")
	if own.Error != nil {
		text = own.Error.Error() + " " + text
	}
	u.transcript = append(u.transcript, fmt.Sprintf("%s: %s # %s %s", own.Session, st.Canonical(), own.Status, text))
	if strings.Contains(text, stallNote) {
		u.numStalls++
		if !strings.Contains(text, "cannot keep a leader") {
			u.fail("the last statement does not say why it has stopped waiting")
		}
	}
	if cluster.EventCount() >= bound {
		u.fail("the last statement has not returned within %d events", maxEvents)
	}
	return own, text
}
