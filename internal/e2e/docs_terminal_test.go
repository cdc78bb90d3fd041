//go:build unix

package e2e

import (
	"strings"
	"testing"

	"conclave/repl/repltest"
)

// TestReadmeOnTerminal runs the README's commands that need a terminal.
func TestReadmeOnTerminal(t *testing.T) {
	t.Parallel()
	start := func(command string) *repltest.Screen {
		if !strings.Contains(pages(t)["README.md"], "\n"+command+"  ") {
			t.Fatalf("the README does not have the command %q", command)
		}
		s := repltest.NewScreen(t, []string{"CONCLAVE_HISTORY="}, strings.Fields(command)[3:])
		s.Cmd.Args[0] = "conclave" // testscript.Main then runs main
		return s.Start()
	}
	start("go run .").TypedAt("kv> ", "LESSON 1").Expect("Three machines").Typed("\x03").
		TypedAt("kv> ", "QUIT").Ends(0)
	start("go run . dash").Shows("enter plays it").Typed("\t\r ").Shows("resume").Typed("KILL n1\r").
		Shows("T1 is in doubt").Typed("\x04").Shows("without saving?").Typed("y").Ends(0)
	start("go run . dash in-doubt").Shows("step 0 of").Typed(" ").Shows("coordinator").Typed("q").Ends(0)
}
