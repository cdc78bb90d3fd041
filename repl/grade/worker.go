//go:build !js

package grade

import (
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"conclave/engine/protocol/nodename"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/gctuning"
	"conclave/util/osfile/paths"
)

// A worker is a child process that grades submissions (students' scripts) against a rubric, one at
// a time. Its parent (pool.go) sends gob values to its standard input. The worker exits at a limit of
// memory or processor time.

// workerVariable is set in the environment of a worker process.
const workerVariable = "CONCLAVE_GRADE_WORKER"

// The exit codes of a worker that has exceeded a limit.
const (
	exitMemory  = 3
	exitTimeout = 4
)

// assignment is the first value that a worker receives. It replies with the error of the rubric's
// set-up, or "". After that it receives submissions, and sends replies.
type assignment struct {
	RubricFile   string
	RubricSource []byte
	Memory       uint64 // in bytes
	Timeout      time.Duration
	Events       bool
	Allowed      []string

	Nodes, Replicas int
	Seed            uint64
	Splits          []string
	Sites           lang.Sites
	Names           nodename.Table
}

// setupTimeout returns the timeout of the rubric's set-up alone.
func (a *assignment) setupTimeout() time.Duration { return max(a.Timeout, DefaultTimeout) }

// delivery is a file that the parent has read for a worker: a submission, or a file that the worker has
// asked for. So a worker opens no archive, and its memory does not depend on the size of the class.
type delivery struct {
	Path     string
	Contents []byte
	Problem  string // why the file cannot be read, or ""
}

// reply is a worker's Result of a submission or, if that is nil, asks for a file that the submission reads.
type reply struct {
	Result *Result
	Wanted string
}

// IsWorker reports whether this process was started to call Work.
func IsWorker(lookupEnv func(string) (string, bool)) bool {
	_, isSet := lookupEnv(workerVariable)
	return isSet
}

// Work is the main loop of a worker process. It exits the process when in is closed, even during a
// submission, so that no worker outlives its parent.
func Work(config session.Config, in io.Reader, out io.Writer) error {
	decoder, encoder := gob.NewDecoder(in), gob.NewEncoder(out)
	var job assignment
	if err := decoder.Decode(&job); err != nil {
		return err
	}
	files := make(chan delivery)
	go func() {
		for {
			var file delivery
			if decoder.Decode(&file) != nil {
				os.Exit(0)
			}
			files <- file
		}
	}()
	go limitMemory(job.Memory)

	config.Nodes = job.Nodes
	config.Replicas = job.Replicas
	config.Seed = job.Seed
	config.Splits = job.Splits
	config.Sites, config.Names = job.Sites, job.Names
	rubric, err := ParseRubricFor(job.RubricFile, job.RubricSource, job.Names)
	if err == nil {
		rubric.listsEvents = job.Events
		rubric.allowed = job.Allowed
		limitTime(job.setupTimeout(), func() { _, err = rubric.start(config) })
	}
	if err != nil {
		return encoder.Encode(err.Error())
	}
	readFile := func(path string) ([]byte, error) {
		if err := encoder.Encode(reply{Wanted: path}); err != nil {
			return nil, err
		}
		file := <-files
		if file.Problem != "" {
			return nil, errors.New(file.Problem)
		}
		return file.Contents, nil
	}
	// The empty string tells the parent that the set-up has succeeded.
	for err = encoder.Encode(""); err == nil; {
		script := <-files
		var result Result
		limitTime(job.Timeout, func() { result = rubric.gradeScript(config, script, readFile) })
		if memoryInUse() > job.Memory/8 { // the next submission must not pay for this one's garbage
			debug.FreeOSMemory()
		}
		err = encoder.Encode(reply{Result: &result})
	}
	return err
}

// gradeScript grades one submission in this process.
func (r *Rubric) gradeScript(config session.Config, script delivery, readFile func(string) ([]byte, error)) Result {
	result, _, err := r.grade(config, script.Path, script.Contents, readFile)
	if err != nil {
		return r.ungraded(script.Path, err)
	}
	return result
}

// unreadable returns the result of a submission that cannot be read.
func (r *Rubric) unreadable(file string, err error) Result {
	result := r.zeroScore(file, fmt.Sprintf("cannot read it: %v", paths.Cause(err)))
	result.Ungraded = errors.Is(err, fs.ErrPermission) || errors.Is(err, fs.ErrNotExist)
	return result
}

// ungraded returns the result of a submission that could not be run.
func (r *Rubric) ungraded(file string, err error) Result {
	result := r.zeroScore(file, "not graded: "+err.Error())
	result.Ungraded = true
	return result
}

// limitTime runs work, and exits the process once that has used limit of processor time, so that the load of the
// machine changes no grade. The garbage collector's threads count too, so work may also take limit of elapsed time.
func limitTime(limit time.Duration, work func()) {
	const minInterval = 5 * time.Millisecond
	start, done := processorTime(), make(chan struct{})
	defer close(done)
	go func() {
		for left := limit; left > 0; left = limit - (processorTime() - start) {
			select {
			case <-done:
				return
			case <-time.After(max(left, minInterval)):
			}
		}
		os.Exit(exitTimeout)
	}()
	work()
}

// limitMemory exits the process once it uses more than limit bytes. The garbage collector's own
// limit is lower, so that garbage alone does not reach this one.
func limitMemory(limit uint64) {
	defer gctuning.LimitMemory(int64(limit / 4 * 3))()
	for range time.Tick(5 * time.Millisecond) {
		if memoryInUse() > limit {
			os.Exit(exitMemory)
		}
	}
}

// memoryInUse returns the bytes that the Go runtime has mapped and not returned to the system.
func memoryInUse() uint64 {
	samples := []metrics.Sample{
		{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"},
	}
	metrics.Read(samples)
	return samples[0].Value.Uint64() - samples[1].Value.Uint64()
}
