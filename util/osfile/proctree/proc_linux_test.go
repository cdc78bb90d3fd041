package proctree

import (
	"syscall"
	"testing"
)

func init() { newSession = &syscall.SysProcAttr{Setsid: true} }

func TestKillEndsNestedSession(t *testing.T) {
	tree, leaf := start(t, "detaches waits echoes")
	tree.Kill()
	mustEnd(t, leaf)
	_ = tree.Wait()
}

func TestObservedSessionStaysInTheTree(t *testing.T) {
	tree, leaf := start(t, "detaches echoes")
	if u := tree.Observe(); u.Largest <= 0 || u.Memory <= u.Largest {
		t.Errorf("two processes use %+v", u)
	}
	_ = tree.cmd.Process.Kill()
	_ = tree.Wait()
	mustAnswer(t, leaf)
	tree.Kill()
	mustEnd(t, leaf)
}
