//go:build unix

package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"conclave/repl/repltest"
	"conclave/repl/tape"
	"conclave/util/testutil/testsize"
)

// TestReplayDemo types the keys of demo.tape into the real program in tmux and waits for the same
// screens as vhs, so that the tape cannot go stale. It also replays the tape for recording
// a script.
func TestReplayDemo(t *testing.T) {
	testsize.NeedFull(t)
	bin := t.TempDir()
	build := exec.Command("go", "build", "-o", filepath.Join(bin, "conclave"), ".")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	// The tapes mostly wait, so both play at once, whatever the limit on parallel tests is.
	var group sync.WaitGroup
	defer group.Wait()
	for _, path := range []string{"demo.tape", "examples/record.tape"} {
		group.Go(func() {
			t.Run(filepath.Base(path), func(t *testing.T) { replayTape(t, path, bin) })
		})
	}
}

func replayTape(t *testing.T, path, bin string) {
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	script, err := tape.Parse(string(text))
	if err != nil {
		t.Fatal(err)
	}
	x := startShell(t, script, bin)
	for _, step := range script.Steps {
		switch {
		case step.Type != "":
			x.Type(step.Type)
		case step.Key != "":
			x.Key(tmuxKey(step.Key))
		case step.Wait != nil:
			// record.tape allows an hour, for a long script.
			limit := max(min(step.Limit, 2*time.Minute), repltest.Patience)
			if screen, matched := x.Await(step.Wait, limit); !matched {
				t.Fatalf("%s:%d: /%v/ did not match the screen:\n%s", path, step.Line, step.Wait, screen)
			}
		} // Sleep is only for viewers
	}
}

// startShell starts a shell in tmux with the folder bin on the PATH.
func startShell(t *testing.T, script *tape.Tape, bin string) *repltest.Tmux {
	t.Helper()
	columns, rows := script.Size()
	env := []string{"PATH=" + bin + ":" + os.Getenv("PATH"), "HOME=" + t.TempDir(), "PS1=> ", "LANG=C.UTF-8"}
	// Otherwise bash writes its history as it exits, while the test removes that folder.
	env = append(env, "HISTFILE="+os.DevNull)
	for _, e := range script.Env {
		env = append(env, e[0]+"="+e[1])
	}
	return repltest.NewTmux(t, columns, rows, env, "bash", "--norc", "--noprofile")
}

// tmuxKey converts a vhs key name to tmux's.
func tmuxKey(key string) string {
	switch {
	case key == "Backspace":
		return "BSpace"
	case strings.HasPrefix(key, "Ctrl+"):
		return "C-" + strings.ToLower(strings.TrimPrefix(key, "Ctrl+"))
	}
	return key
}
