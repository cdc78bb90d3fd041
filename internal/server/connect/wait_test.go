package connect

import (
	"strings"
	"testing"

	"conclave/internal/server/database"
	"conclave/internal/server/pgwire"
	"conclave/repl/session/remote"
)

// stream sends a request, and returns a channel with the text of each reply. It is closed after the last one.
func (x *terminal) stream(request remote.Request) <-chan string {
	texts := make(chan string, 100)
	go func() {
		defer close(texts)
		x.Exchange(&request, func(r *remote.Reply) {
			if r.Text != "" {
				texts <- strings.Join(strings.Fields(r.Text), " ")
			}
		})
	}()
	return texts
}

func TestOnlyAScreenLearnsTheNewHolder(t *testing.T) {
	s := startServer(t, serverOptions{})
	ann, bob := s.terminal("ann"), s.terminal("bob")
	ann.run("BEGIN; LOCK k")
	bobHasLock := bob.block("BEGIN; LOCK k")
	join := func(name string, isTyped bool, width int) <-chan string {
		x := s.terminal(name)
		x.run("BEGIN")
		texts := x.stream(remote.Request{
			Kind: remote.Run, Line: []byte("LOCK k; COMMIT"), IsTyped: isTyped, Display: remote.Display{Width: width},
		})
		checkMatch(t, name, <-texts, "^waiting for k: T1 of ann holds it$")
		return texts
	}
	pipedOut, pipedIn, screen := join("out", true, 0), join("in", false, 80), join("screen", true, 80)
	ann.run("COMMIT")
	<-bobHasLock
	checkMatch(t, "the screen", <-screen, "^waiting for k: T2 of bob holds it$")
	bob.run("COMMIT")
	checkMatch(t, "piped output", <-pipedOut, "^resumed")
	checkMatch(t, "piped input", <-pipedIn, "^resumed")
	for text := range screen {
		if strings.Contains(text, "of bob") {
			t.Errorf("the screen repeats %s", text)
		}
	}
}

func TestStudentLearnsThatTheClusterIsPaused(t *testing.T) {
	s := startServer(t, serverOptions{
		wire: pgwire.Config{Password: "sesame", AdminPassword: "chalk"}, database: database.Config{AllowsKeyWrites: true},
	})
	teacher, ann := s.terminalAt("admin:chalk@"+s.address, "teacher"), s.terminalAt(":sesame@"+s.address, "ann")
	for _, c := range [][2]string{{"AUTO OFF", "AUTO ON"}, {"BREAK votes.in", "RUN"}} {
		teacher.run(c[0])
		printed := ann.block("MSET bob 1 zoe 1")
		teacher.run(c[1])
		checkMatch(t, c[0], <-printed, "STEP or RUN .*the cluster is paused: this goes on when admin resumes it resumed")
	}
}
