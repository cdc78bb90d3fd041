//go:build unix

package proctree

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync"
	"syscall"
)

// group is a process group. Its ID is that of its leader.
type group struct {
	leader *os.Process
	nested map[int]*group // the groups that descendants have started, by ID
}

// startGroup gives the command a session of its own. Without a terminal, a command that asks for a
// password fails instead of being stopped.
func startGroup(cmd *exec.Cmd) (*group, error) {
	if cmd.SysProcAttr == nil {
		cmd.SysProcAttr = &syscall.SysProcAttr{}
	}
	cmd.SysProcAttr.Setsid = true
	watchdog.input() // the command must not run unwatched while the shell starts
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	watchdog.watch(cmd.Process.Pid, true)
	return &group{leader: cmd.Process, nested: map[int]*group{}}, nil
}

// terminate leaves the nested groups to their parents, which pass the signal on.
func (g *group) terminate() {
	g.observe()
	g.signal(syscall.SIGTERM)
}

func (g *group) kill() {
	g.observe()
	for _, nested := range g.nested {
		nested.signal(syscall.SIGKILL)
	}
	g.signal(syscall.SIGKILL)
}

func (g *group) isEmpty() bool {
	g.dropEmptyNested()
	return !g.signal(0) && len(g.nested) == 0
}

func (g *group) release() {
	watchdog.watch(g.leader.Pid, false)
	for _, nested := range g.nested {
		nested.release()
	}
}

func (g *group) observe() (usage Usage) {
	g.dropEmptyNested()
	if g.hasLeaderEnded() {
		return usage
	}
	usage.add(g.leader.Pid, func(id int) {
		// A dying process has the group 0 or -1, and kill(2) gives the IDs up to 1 other meanings.
		if id > 1 && id != g.leader.Pid && g.nested[id] == nil {
			leader, _ := os.FindProcess(id) // cannot fail on Unix
			g.nested[id] = &group{leader: leader}
			watchdog.watch(id, true)
		}
	})
	return usage
}

func (g *group) dropEmptyNested() {
	for id, nested := range g.nested {
		if nested.isEmpty() {
			nested.release()
			delete(g.nested, id)
		}
	}
}

func (g *group) hasLeaderEnded() bool {
	return errors.Is(g.leader.Signal(syscall.Signal(0)), os.ErrProcessDone)
}

// signal sends a signal to the group, and reports whether any process received it.
func (g *group) signal(s syscall.Signal) bool {
	// An ID is not reused while its group has members. So if a new process has the leader's ID, our
	// group is empty, and a group with that ID belongs to another program.
	if g.hasLeaderEnded() && syscall.Kill(g.leader.Pid, 0) != syscall.ESRCH {
		return false
	}
	return syscall.Kill(-g.leader.Pid, s) == nil
}

// watchdogScript reads lines that each list all live groups. The end of its input means that this
// process has ended, and it then kills the groups of the last line.
const watchdogScript = `while read -r line; do groups=$line; done
for id in $groups; do kill -s KILL -- "-$id"; done`

// watchdog is a shell that kills the remaining groups when this process ends.
var watchdog = watchdogProcess{input: sync.OnceValue(startWatchdog), groups: map[int]bool{}}

type watchdogProcess struct {
	mu     sync.Mutex
	input  func() io.Writer // its first call starts the shell
	groups map[int]bool
}

// watch adds a group to the watchdog's list, or removes it. It ignores errors, because Kill works
// without the watchdog.
func (w *watchdogProcess) watch(id int, isLive bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if isLive {
		w.groups[id] = true
	} else {
		delete(w.groups, id)
	}
	var line []byte
	for id := range w.groups {
		line = fmt.Append(line, id, " ")
	}
	_, _ = w.input().Write(append(line, '\n'))
}

// startWatchdog starts the shell, and returns its input.
func startWatchdog() io.Writer {
	shell := exec.Command("/bin/sh", "-c", watchdogScript)
	shell.Dir, shell.Env = "/", []string{}
	shell.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // so that Ctrl-C does not end it
	input, err := shell.StdinPipe()
	if err != nil || shell.Start() != nil {
		return io.Discard
	}
	return input
}
