// Package proctree starts a command so that it can be stopped together with all the processes that
// it starts, including those that go into the background.
//
//	tree, err := proctree.Start(cmd)
//	go func() { exited <- tree.Wait() }()
//	...
//	tree.Kill()
//
// A tree is a process group on Unix, and a job object on Windows. Whatever is left of it is killed
// when this process ends, even by SIGKILL. On Unix, a process can start a group of its own, as
// under su and timeout. On Linux, that group joins the tree when Observe, Terminate or Kill finds it
// among the command's descendants. A daemon whose parent has ended before then leaves the tree.
//
// Ctrl-C at the terminal does not reach a tree, and its processes must not read from the terminal.
package proctree

import (
	"os/exec"
	"sync"
)

// Tree is a running command and its descendants. Its methods are safe for concurrent use.
type Tree struct {
	cmd *exec.Cmd

	mu    sync.Mutex
	group *group // nil once no process is left, because the system may then reuse its ID
}

// Start is cmd.Start for a tree. The caller must call Wait on the tree instead of on cmd, and Kill
// when it no longer needs the tree.
func Start(cmd *exec.Cmd) (*Tree, error) {
	g, err := startGroup(cmd)
	if err != nil {
		return nil, err
	}
	return &Tree{cmd: cmd, group: g}, nil
}

// Wait is cmd.Wait. It does not wait for background processes, which Kill can still end. If they
// may inherit the command's output, set cmd.WaitDelay.
func (t *Tree) Wait() error {
	err := t.cmd.Wait()
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.group != nil && t.group.isEmpty() {
		t.group.release()
		t.group = nil
	}
	return err
}

// Usage is what the processes of a tree use. It is zero on a system without Linux's /proc.
type Usage struct {
	Memory  int64 // the resident bytes, without those of mapped files
	Largest int64 // the most that one process adds to Memory
	Ticks   int64 // of processor time
}

// Observe returns what the command and its descendants use, and adds their groups to the tree.
func (t *Tree) Observe() Usage {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.group == nil {
		return Usage{}
	}
	return t.group.observe()
}

// Terminate asks all processes to end, with SIGTERM. Windows has no such signal, so there it ends
// them at once. Call Kill afterwards.
func (t *Tree) Terminate() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.group != nil {
		t.group.terminate()
	}
}

// Kill ends all processes at once, and does not wait for them. It may be called repeatedly, and
// after Wait.
func (t *Tree) Kill() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.group != nil {
		t.group.kill()
		t.group.release()
		t.group = nil
	}
}
