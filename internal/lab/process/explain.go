package process

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"time"

	"conclave/internal/lab/wire"
	"conclave/internal/server/child"
	"conclave/util/osfile/paths"
)

// FlushAdvice is for a program that seems to keep its answer in a buffer.
const FlushAdvice = "Read one line at a time, and flush after the state: print(..., flush=True) in Python, " +
	"Flush of a bufio.Writer in Go, fflush(stdout) in C."

func misuse(advice, format string, args ...any) *wire.Failure {
	return &wire.Failure{Kind: wire.Misuse, What: fmt.Sprintf(format, args...), Advice: advice}
}

// explainExit explains a process that has exited in the middle of a step. If the program has never
// answered, and fails without any input too, then the fault is not in a handler.
func (s *stepReader) explainExit() *wire.Failure {
	code := child.ExitCode(s.cmd.ProcessState)
	s.isClean = code == 0
	if s.isClean {
		if s.badState {
			return s.explainMissingState()
		}
		return misuse("It must read lines until its input ends, and answer each with a line "+
			`{"state":...}.`, "ended without printing a state")
	}
	f := &wire.Failure{
		Kind: wire.Exception, What: fmt.Sprintf("ended with exit code %d", code),
		Advice: "Find the cause in the program's trace. No input that a run can produce may end the program.",
	}
	if s.mayProbe && !s.hasAnswered.Load() {
		p := s.start(s.ctx, s.seed)
		defer p.Stop()
		if !p.askLast("").isClean {
			f.Kind, f.What = wire.CannotRun, f.What+" before its first answer"
			f.Advice = s.adviseOnCommand("Correct the error that it reports, and run the lab again.")
		}
	}
	return f
}

// explainSilence explains a process that does not answer, given a probe that has ended. It returns
// nil if the probe shows nothing.
func (s *stepReader) explainSilence(probe *stepReader) *wire.Failure {
	switch {
	case probe.answer.Failure == nil:
		return misuse("Its output is not flushed, or it reads all input before it answers. "+FlushAdvice,
			"answered only after its input was closed")
	case probe.isClean:
		s.prints = probe.prints // which the process itself may not have flushed
		return probe.explainMissingState()
	}
	return nil
}

func (s *stepReader) explainMissingState() *wire.Failure {
	if s.answer.Hint != "" && !s.badState {
		return misuse(s.answer.Hint, "printed no line with its state")
	}
	if s.badState {
		return misuse(`Print {"state":...} as JSON, on a line of its own and with no other key. Use `+
			"json.dumps, json.Marshal or JSON.stringify. JSON has no sets and no NaN.",
			"printed a state that is not JSON of the right form")
	}
	return misuse(`End every step with a line {"state":...} on standard output, also if the state has `+
		"not changed.", "printed no state")
}

func (s *stepReader) explainTimeout(limit time.Duration) *wire.Failure {
	s.prints[0].keepStart()
	s.prints[1].keepStart()
	advice := "Look for an endless loop. A handler must not wait or sleep: it returns, and the next " +
		"message or timeout is a new step. Flush the output after the state."
	if s.steps == 0 {
		advice += " If the program is only slow to start, compile it first."
	}
	return misuse(advice, "did not answer within %v", limit)
}

func (p *process) explainStartError() *wire.Failure {
	name, cause := p.Words[0], paths.Cause(p.err)
	what, advice := fmt.Sprintf("%s cannot be started: %v", name, cause), "Check the command after --."
	if info, err := os.Stat(p.resolve(name)); err == nil && !info.IsDir() {
		advice = "Put its interpreter first, as in -- python3 mine.py, or make it executable and give " +
			"its path, as in -- ./mine."
	}
	if errors.Is(p.err, exec.ErrNotFound) {
		what = name + " was not found on the PATH"
	}
	return &wire.Failure{Kind: wire.CannotRun, What: what, Advice: p.adviseOnCommand(advice)}
}

// adviseOnCommand looks for mistakes whose error messages mislead, and otherwise returns fallback.
func (p *Program) adviseOnCommand(fallback string) string {
	if file, err := os.Open(p.resolve(p.Words[0])); err == nil {
		defer file.Close()
		start, _ := io.ReadAll(io.LimitReader(file, 200))
		first, _, _ := strings.Cut(string(start), "\n")
		if strings.HasPrefix(first, "#!") && strings.HasSuffix(first, "\r") {
			return "Its #! line ends in CRLF. Save the file with LF line endings, or put its interpreter first."
		}
	}
	for first := range p.Words {
		for end := first + 2; end <= len(p.Words); end++ {
			path := strings.Join(p.Words[first:end], " ")
			if _, err := os.Stat(p.resolve(path)); err == nil {
				return `Put quotes around a path with spaces: "` + path + `".`
			}
		}
	}
	return fallback
}
