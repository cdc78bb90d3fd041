package certify

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"conclave-stores/internal/rpc"
	"conclave/util/osfile/freeport"
	"conclave/util/osfile/proctree"
)

// pollInterval is the pause between two attempts to connect.
const pollInterval = 10 * time.Millisecond

// process is the participant under test. It keeps its port across restarts.
type process struct {
	config  Config
	address string
	client  *rpc.Client

	tree   *proctree.Tree // nil once it has been killed
	exited chan struct{}  // closed when the command has ended
	output *tail          // of the latest start; it may be read once exited is closed
}

// newProcess chooses a free port.
func newProcess(config Config) (*process, error) {
	address, err := freeport.Address()
	if err != nil {
		return nil, err
	}
	p := &process{config: config, address: address.String()}
	p.client, err = rpc.NewClient(p.address)
	return p, err
}

// start kills the participant if it is running, starts it, and waits until it listens.
func (p *process) start(ctx context.Context) error {
	p.kill()
	p.output = new(tail)
	// A child of the command, such as the program that go run builds, may take a moment to die.
	if !poll(ctx, p.config.CallTimeout, func() bool { return !p.isListening() }) {
		return fmt.Errorf("%s still accepts connections after SIGKILL: the participant must not "+
			"leave its process group", p.address)
	}
	_, port, _ := net.SplitHostPort(p.address)
	cmd := exec.Command(p.config.Command[0], p.config.Command[1:]...)
	cmd.Env = append(os.Environ(), "PORT="+port)
	cmd.Stdout, cmd.Stderr = p.output, p.output
	cmd.WaitDelay = time.Second // a child that outlives the command keeps the output open
	tree, err := proctree.Start(cmd)
	if err != nil {
		return err
	}
	exited := make(chan struct{})
	p.tree, p.exited = tree, exited
	go func() {
		_ = tree.Wait() // cmd.ProcessState has the result
		close(exited)
	}()
	isUp := poll(ctx, p.config.StartTimeout, func() bool { return p.hasExited() || p.isListening() })
	switch {
	case p.hasExited():
		return fmt.Errorf("the participant ended (%v) before it listened on %s", cmd.ProcessState,
			p.address)
	case !isUp:
		p.kill()
		return fmt.Errorf("the participant did not listen on %s within %v: it must take its port "+
			"from the environment variable PORT", p.address, p.config.StartTimeout)
	}
	return nil
}

// kill sends SIGKILL to the participant and its children, and waits for it.
func (p *process) kill() {
	if p.tree != nil {
		p.tree.Kill()
		<-p.exited
		p.tree = nil
	}
	p.client.Close()
}

func (p *process) hasExited() bool {
	select {
	case <-p.exited:
		return true
	default:
		return p.tree == nil
	}
}

func (p *process) isListening() bool {
	conn, err := net.DialTimeout("tcp", p.address, time.Second)
	if err != nil {
		return false
	}
	defer conn.Close()
	// If nothing listens and the kernel picks the same port as the source, TCP connects to itself.
	return conn.LocalAddr().String() != p.address
}

// poll waits until cond is true. It returns false after the limit, or when ctx ends.
func poll(ctx context.Context, limit time.Duration, cond func() bool) bool {
	for deadline := time.After(limit); !cond(); {
		select {
		case <-time.After(pollInterval):
		case <-deadline:
			return false
		case <-ctx.Done():
			return false
		}
	}
	return true
}

// tail is a writer that keeps the end of what is written to it.
type tail struct{ text []byte }

func (t *tail) Write(b []byte) (int, error) {
	const maxBytes = 4096
	t.text = append(t.text, b...)
	t.text = t.text[max(0, len(t.text)-maxBytes):]
	return len(b), nil
}

func (t *tail) lastLines() string {
	const maxLines = 12
	lines := slices.Collect(strings.Lines(string(t.text)))
	return strings.Join(lines[max(0, len(lines)-maxLines):], "")
}
