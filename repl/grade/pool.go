//go:build !js

package grade

import (
	"bytes"
	"encoding/gob"
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"conclave/repl/grade/class"
	"conclave/repl/session"
	"conclave/util/gctuning"
	"conclave/util/osfile/paths"
)

// A submission is a student's script, and the rubric is the teacher's: a set-up, and tasks that
// earn points. Submissions are untrusted, so they run in worker processes that can be killed. This
// file is the parent's side; worker.go is the worker's.

// Default limits of one submission, including the rubric's set-up and tasks.
const (
	DefaultTimeout = 10 * time.Second
	DefaultMemory  = 512 // MiB
)

// stallFactor is how many times its timeout the parent waits for a worker. A worker enforces the timeout itself, in
// processor time, so it takes this long only if it gets almost none.
const stallFactor = 30

// maxWorkers bounds the memory of all workers together.
const maxWorkers = 4

// Grader grades submissions in worker processes.
type Grader struct {
	Rubric  *Rubric
	Cluster session.Config // only Nodes, Replicas, Seed, Sites, Names and Splits are used
	Timeout time.Duration  // of processor time
	Memory  int            // in MiB
	Events  bool           // each Result includes the event log
	Files   *class.Reader  // that has listed the submissions
	Allowed []string       // the files that every submission may read
	Args    []string       // the arguments that make this program call Work if IsWorker
}

// Run grades the submissions in parallel, and calls report for each result in their order. It stops
// early if report returns false. If the rubric's set-up fails, it grades nothing and returns that
// error.
func (g *Grader) Run(submissions []Submission, report func(Result) bool) error {
	first, err := g.startWorker()
	if err != nil {
		return err
	}
	results := make([]chan Result, len(submissions))
	for i := range results {
		results[i] = make(chan Result, 1)
	}
	var next atomic.Int64
	var running sync.WaitGroup
	for range min(runtime.GOMAXPROCS(0), maxWorkers) {
		// One goroutine takes the worker that has tried the set-up. The others start their own.
		w := first
		first = nil
		running.Go(func() {
			for i := next.Add(1) - 1; i < int64(len(submissions)); i = next.Add(1) - 1 {
				var result Result
				result, w = g.gradeBest(w, submissions[i])
				results[i] <- result
			}
			w.stop()
		})
	}
	for _, result := range results {
		if !report(<-result) {
			next.Store(int64(len(submissions))) // no further submission is started
			break
		}
	}
	running.Wait()
	return nil
}

// gradeBest grades each script of a submission like gradeOn, and returns the best result.
func (g *Grader) gradeBest(w *worker, s Submission) (best Result, _ *worker) {
	best = g.Rubric.zeroScore(s.Path, s.Problem)
	best.Ungraded = s.isUnreadable
	limit := ""
	for i, file := range s.Scripts {
		var result Result
		result, w = g.gradeOn(w, readPolicy{files: g.Files, script: file, own: s.Files})
		if result.Ungraded { // it might have been the best
			return result, w
		}
		if i == 0 || result.Score > best.Score {
			best = result
		}
		if doubt := result.Doubt(); doubt != "" {
			limit = filepath.Base(file) + ": " + doubt
		}
	}
	if len(s.Scripts) > 1 && best.Score < g.Rubric.MaxScore() {
		best.Limit = limit // that script might have been the best
	}
	best.NumScripts = len(s.Scripts)
	return best, w
}

// gradeOn grades the script of a policy on w, or on a new worker if w is nil. It also returns the worker for the
// next file, which is nil if this one has died.
func (g *Grader) gradeOn(w *worker, policy readPolicy) (result Result, _ *worker) {
	file := policy.script
	src, err := policy.read(file)
	if err != nil {
		return g.Rubric.unreadable(file, err), w
	}
	if w == nil {
		if w, err = g.startWorker(); err != nil {
			return g.Rubric.ungraded(file, err), nil
		}
	}
	exchange := func() (err error) {
		result, err = w.grade(delivery{Path: file, Contents: src}, policy)
		return err
	}
	err = g.call(w, exchange, g.Timeout)
	switch {
	case errors.Is(err, errStalled):
		return g.Rubric.ungraded(file, err), nil
	case err != nil:
		return g.Rubric.zeroScore(file, err.Error()), nil
	}
	return result, w
}

// worker is the parent's end of a worker process.
type worker struct {
	cmd     *exec.Cmd
	encoder *gob.Encoder
	decoder *gob.Decoder
	stderr  bytes.Buffer // written only by a crash
}

// send sends a request, and decodes the reply.
func (w *worker) send(request, reply any) error {
	if err := w.encoder.Encode(request); err != nil {
		return err
	}
	return w.decoder.Decode(reply)
}

// grade sends a submission, and then each file that it reads, until the result arrives.
func (w *worker) grade(file delivery, policy readPolicy) (Result, error) {
	for {
		var r reply
		if err := w.send(file, &r); err != nil {
			return Result{}, err
		}
		if r.Result != nil {
			return *r.Result, nil
		}
		contents, err := policy.readFile(r.Wanted)
		file = delivery{Path: r.Wanted, Contents: contents}
		if err != nil {
			file.Problem = paths.Cause(err).Error()
		}
	}
}

// startWorker starts a worker, and waits until it has tried the rubric's set-up.
func (g *Grader) startWorker() (*worker, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	w := &worker{cmd: exec.Command(program, g.Args...)}
	w.cmd.Args[0] = os.Args[0]
	// The collector's settings change the time and memory of a submission, and so could change its score.
	w.cmd.Env = append(gctuning.ClearSettings(os.Environ()), workerVariable+"=1")
	w.cmd.Stderr = &w.stderr
	in, inErr := w.cmd.StdinPipe()
	out, outErr := w.cmd.StdoutPipe()
	if err = errors.Join(inErr, outErr); err == nil {
		err = w.cmd.Start()
	}
	if err != nil {
		return nil, fmt.Errorf("cannot start a worker process: %w", err)
	}
	w.encoder, w.decoder = gob.NewEncoder(in), gob.NewDecoder(out)
	job := assignment{
		RubricFile: g.Rubric.File, RubricSource: g.Rubric.Source, Timeout: g.Timeout,
		Memory: uint64(g.Memory) << 20, Nodes: g.Cluster.Nodes, Replicas: g.Cluster.Replicas,
		Seed: g.Cluster.Seed, Splits: g.Cluster.Splits, Sites: g.Cluster.Sites, Names: g.Cluster.Names,
		Events:  g.Events,
		Allowed: g.Allowed,
	}
	var setupErr string
	exchange := func() error { return w.send(job, &setupErr) }
	if err := g.call(w, exchange, job.setupTimeout()); err != nil {
		return nil, fmt.Errorf("%s: the set-up fails: %w", g.Rubric.File, err)
	}
	if setupErr != "" {
		w.stop()
		return nil, errors.New(setupErr)
	}
	return w, nil
}

// errStalled means that a worker has not ended, although it has processor time left.
var errStalled = errors.New("it got too little processor time; grade it again when the machine is less busy")

// call runs an exchange with w, for which w has the given timeout. If the exchange fails or stalls, w is stopped, and
// call returns the reason.
func (g *Grader) call(w *worker, exchange func() error, timeout time.Duration) error {
	maxWait := min(max(timeout, time.Second), math.MaxInt64/stallFactor) * stallFactor
	timer := time.AfterFunc(maxWait, func() { _ = w.cmd.Process.Kill() })
	err := exchange()
	hasStalled := !timer.Stop()
	if err == nil && !hasStalled {
		return nil
	}
	w.stop()
	crash, _, _ := strings.Cut(w.stderr.String(), "\n")
	switch {
	case w.cmd.ProcessState.ExitCode() == exitTimeout:
		return fmt.Errorf("timeout: it ran for more than %s", timeout)
	case w.cmd.ProcessState.ExitCode() == exitMemory:
		return fmt.Errorf("memory limit: it needs more than %d MB", g.Memory)
	case hasStalled:
		return errStalled
	case strings.Contains(crash, "memory"): // the Go runtime's "out of memory"
		return errors.New("memory limit: the system has no more")
	}
	return errors.New(strings.TrimSuffix(fmt.Sprintf("crashed (%s): %s", w.cmd.ProcessState, crash), ": "))
}

// stop ends the process and waits for it. w may be nil.
func (w *worker) stop() {
	if w != nil {
		_ = w.cmd.Process.Kill() // it may have exited already
		_ = w.cmd.Wait()         // the caller reads ProcessState
	}
}
