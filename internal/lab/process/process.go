// Package process runs a student's program, and turns each way in which it can misbehave into a
// wire.Failure that names the cause.
package process

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"conclave/internal/lab/wire"
	"conclave/internal/server/child"
	"conclave/util/osfile/proctree"
)

// Program is a command that speaks the lab's protocol.
type Program struct {
	Words []string // the command and its arguments, or one line for the shell
	Dir   string   // where it runs; "" for the working directory
	// StepTime limits a step, and StartTime the first step of a process.
	StepTime, StartTime time.Duration
	MaxMemory           int64 // in bytes, of all its processes together; enforced on Linux only
	// OnSlowStart, if not nil, is called when the program's very first step has taken StepTime.
	OnSlowStart func()

	// A joined line has debug output and then an effect or a state, as after a print without a newline.
	// All of it is debug output unless SplitsJoinedLines is set.
	HasJoinedLines, SplitsJoinedLines atomic.Bool

	hasAnswered atomic.Bool
	memory      atomic.Int64 // the sum of process.usage.Memory
}

// defaultMemory leaves enough of Gradescope's default container, 768 MB, for the lab itself.
const defaultMemory = 450 << 20

// New returns a program with the documented limits. Any command may compile before it starts.
func New(words []string) *Program {
	return &Program{Words: words, StepTime: 5 * time.Second, StartTime: 2 * time.Minute, MaxMemory: defaultMemory}
}

// javaOptions keep a JVM's garbage from growing with the machine's memory, and spare it the
// optimizing compiler. The JVM echoes them on standard error, as javaEcho.
const (
	javaOptions = "-Xmn16m -XX:TieredStopAtLevel=1"
	javaEcho    = "Picked up JAVA_TOOL_OPTIONS: " + javaOptions
)

// command returns the command. Python orders its sets by the seed, so that a program which depends
// on that order gets the same report in every run.
func (p *Program) command(seed int) *exec.Cmd {
	env := append([]string{"JAVA_TOOL_OPTIONS=" + javaOptions}, os.Environ()...) // the last value counts
	env = append(env, fmt.Sprint("PYTHONHASHSEED=", seed), "PYTHONIOENCODING=utf-8:backslashreplace")
	cmd := child.Command(p.Words, env)
	if _, err := os.Stat(p.resolve(cmd.Path)); err != nil && len(p.Words) == 1 && strings.Contains(p.Words[0], " ") {
		cmd = child.Command(child.Shell(p.Words[0]), env)
	}
	cmd.Dir = p.Dir
	return cmd
}

// resolve returns the file that a path means to the program.
func (p *Program) resolve(path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(p.Dir, path)
}

// process implements wire.Process.
type process struct {
	*Program
	ctx    context.Context // ends at Stop
	cancel context.CancelFunc
	seed   int
	err    error // if not nil, the process did not start, and the fields below are not set

	cmd            *exec.Cmd
	tree           *proctree.Tree
	stdin          *os.File
	stdout, stderr chan string   // of lines; stdout is closed at its end
	stderrWriter   *os.File      // for writing endOfStep
	exited         chan struct{} // closed when cmd.ProcessState is set
	ticker         *time.Ticker
	steps          int // that have been answered
	isPipelined    bool
	usage          proctree.Usage // at the last tick
}

// endOfStep is written to the standard error of a process after each step. All that precedes it in
// that pipe belongs to the step.
const endOfStep = "\x00end of step"

// Start starts a process. If that fails, its first answer says why.
func (p *Program) Start(ctx context.Context, seed int) wire.Process { return p.start(ctx, seed) }

func (p *Program) start(ctx context.Context, seed int) *process {
	proc := &process{Program: p, seed: seed, cmd: p.command(seed), exited: make(chan struct{})}
	proc.ctx, proc.cancel = context.WithCancel(ctx)
	stdin, stdinWriter, err1 := os.Pipe()
	stdout, stdoutWriter, err2 := os.Pipe()
	stderr, stderrWriter, err3 := os.Pipe()
	proc.cmd.Stdin, proc.cmd.Stdout, proc.cmd.Stderr = stdin, stdoutWriter, stderrWriter
	if proc.err = errors.Join(err1, err2, err3); proc.err == nil {
		proc.tree, proc.err = proctree.Start(proc.cmd)
	}
	closeAll(stdin, stdoutWriter)
	if proc.err != nil {
		closeAll(stdinWriter, stdout, stderr, stderrWriter)
		return proc
	}
	proc.stdin, proc.stderrWriter = stdinWriter, stderrWriter
	proc.stdout, proc.stderr = proc.readLines(stdout), proc.readLines(stderr)
	proc.ticker = time.NewTicker(tickTime)
	go func() {
		_ = proc.tree.Wait() // ProcessState has the outcome
		proc.tree.Kill()     // a child in the background would keep the output open
		close(proc.exited)
	}()
	return proc
}

func closeAll(files ...*os.File) {
	for _, f := range files {
		_ = f.Close() // of a pipe, which may be nil or closed
	}
}

// readLines returns the lines of a pipe. A line over the limit is split, after exceeding the limit.
func (p *process) readLines(pipe *os.File) chan string {
	lines := make(chan string, 16)
	go func() {
		defer pipe.Close()
		defer close(lines)
		scanner := bufio.NewScanner(pipe)
		scanner.Buffer(nil, 4*wire.MaxOutput)
		scanner.Split(func(data []byte, atEOF bool) (int, []byte, error) {
			if whole := len(data) - len(endOfStep); whole > wire.MaxOutput && !bytes.ContainsRune(data, '\n') {
				return whole, data[:whole], nil // the rest can be the start of endOfStep
			}
			return bufio.ScanLines(data, atEOF)
		})
		for scanner.Scan() {
			select {
			case lines <- strings.TrimPrefix(scanner.Text(), "\ufeff"):
			case <-p.ctx.Done():
				return
			}
		}
	}()
	return lines
}

// Ask implements wire.Process.
func (p *process) Ask(input string) wire.Answer {
	if p.err != nil {
		return wire.Answer{Failure: p.explainStartError()}
	}
	if !p.isPipelined {
		go io.WriteString(p.stdin, input+"\n") // it blocks if the program does not read
	}
	s := &stepReader{process: p, input: input, mayProbe: true}
	answer := s.read()
	if answer.Failure == nil {
		p.steps++
		p.hasAnswered.Store(true)
	}
	return answer
}

// Pipeline implements wire.Process.
func (p *process) Pipeline(inputs []string) {
	p.isPipelined = true
	go io.WriteString(p.stdin, strings.Join(inputs, "\n")+"\n")
}

// askLast writes the last input, closes the input, and returns the reader of the next answer.
func (p *process) askLast(input string) *stepReader {
	s := &stepReader{process: p}
	if p.err == nil {
		go func() {
			_, _ = io.WriteString(p.stdin, input) // the answer shows whether it was read
			closeAll(p.stdin)
		}()
		s.read()
	}
	return s
}

// Finish implements wire.Process.
func (p *process) Finish() string {
	s := p.askLast("")
	if len(s.answer.Effects) == 0 && s.answer.State == "" {
		return ""
	}
	s.answer.Failure = nil
	return s.answer.Lines()[0]
}

// setUsage records what the process uses, and returns the memory of all the program's processes.
func (p *process) setUsage(now proctree.Usage) int64 {
	growth := now.Memory - p.usage.Memory
	p.usage = now
	return p.memory.Add(growth)
}

// Stop implements wire.Process.
func (p *process) Stop() {
	p.cancel()
	if p.err == nil {
		p.tree.Kill()
		<-p.exited
		p.ticker.Stop()
		p.setUsage(proctree.Usage{})
		closeAll(p.stdin, p.stderrWriter)
	}
}
