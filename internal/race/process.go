package race

import (
	"strings"
	"sync"
	"time"

	"conclave/internal/server/child"
	"conclave/util/osfile/proctree"
)

// The limits on what is kept of a process's output.
const (
	maxStdout = 4 << 20
	maxStderr = 4 << 10
)

// process is a shell command that has been started, with its children.
type process struct {
	tree           *proctree.Tree
	stdout, stderr output
	done           chan struct{} // closed when it has ended; then the next two fields are set
	code           int
	endedAt        time.Time
}

// start starts a command. If mergesOutput is set, its standard output is kept with stderr.
func (e *environment) start(line string, endpoint child.Endpoint, mergesOutput bool) (*process, error) {
	p := &process{done: make(chan struct{})}
	cmd := endpoint.Command(child.Shell(line))
	cmd.Dir = e.opts.Dir
	p.stdout.limit, p.stderr.limit = maxStdout, maxStderr
	cmd.Stdout, cmd.Stderr = &p.stdout, &p.stderr
	if mergesOutput {
		cmd.Stdout = &p.stderr
	}
	cmd.WaitDelay = time.Second // a child in the background can keep the pipes open
	tree, err := proctree.Start(cmd)
	if err != nil {
		return nil, err
	}
	p.tree = tree
	go func() {
		_ = tree.Wait() // ProcessState has the outcome
		p.code, p.endedAt = child.ExitCode(cmd.ProcessState), time.Now()
		close(p.done)
	}()
	return p, nil
}

func (p *process) hasEnded() bool {
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}

// kill ends the process and its children at once.
func (p *process) kill() {
	p.tree.Kill()
	<-p.done
}

// stop is like kill, but gives a server a moment to shut down, and to remove its PID file.
func (p *process) stop() {
	p.tree.Terminate()
	select {
	case <-p.done:
	case <-time.After(2 * time.Second):
	}
	p.kill()
}

// lastLines returns the end of what the process has written to stderr, indented, for an error message.
func (p *process) lastLines() string {
	lines := strings.Split(strings.TrimSpace(p.stderr.String()), "\n")
	if lines[0] == "" {
		return ""
	}
	return "\n  " + strings.Join(lines[max(len(lines)-12, 0):], "\n  ")
}

// output keeps the last limit bytes that are written to it.
type output struct {
	mu    sync.Mutex
	limit int
	data  []byte
}

func (o *output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.data = append(o.data, p...)
	o.data = o.data[max(len(o.data)-o.limit, 0):]
	return len(p), nil
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return string(o.data)
}
