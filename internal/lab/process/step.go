package process

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"conclave/internal/lab/wire"
	"conclave/internal/text/lazy"
	"conclave/internal/text/phrase"
)

// stepReader reads the answer to one step.
type stepReader struct {
	*process
	input    string
	mayProbe bool

	answer   wire.Answer
	prints   [2]excerpt // of standard output and standard error
	bytes    int
	badState bool // a line looked like a state, but was not one
	isClean  bool // the process has exited with code 0
}

// read reads until the step has ended or failed.
//
// A silent program may be slow, in a loop, or waiting for input because it believes that it has
// answered. To tell the last case from the others, a probe runs the same step in a new process whose
// input then ends. If the probe exits, and this process stays silent for longer than the probe took,
// it is waiting.
func (s *stepReader) read() wire.Answer {
	limit := s.StepTime
	if s.steps == 0 {
		limit = s.StartTime
	}
	deadline, patience := time.After(limit), time.After(limit/10)
	var probed chan *stepReader
	var probe *stepReader
	var probeStart time.Time
	var graceEnd <-chan time.Time
	var exited chan struct{}
	for stdout := s.stdout; s.answer.State == "" && s.answer.Failure == nil; {
		select {
		case line, isOpen := <-stdout:
			if isOpen {
				s.addOutput(line)
			} else {
				stdout, exited = nil, s.exited
			}
		case line := <-s.stderr:
			s.addPrint(1, line)
		case <-exited:
			s.answer.Failure = s.explainExit()
		case <-patience:
			if s.mayProbe {
				p := s.start(s.ctx, s.seed)
				defer p.Stop()
				probed, probeStart = make(chan *stepReader, 1), time.Now()
				go func() { probed <- p.askLast(s.input + "\n") }()
			}
		case probe = <-probed:
			graceEnd = time.After(max(limit/5, 2*time.Since(probeStart)))
		case <-graceEnd:
			s.answer.Failure = s.explainSilence(probe)
		case <-deadline:
			s.answer.Failure = s.explainTimeout(limit, probe)
		case <-s.memoryTicker.C:
			if residentBytes(s.cmd.Process.Pid) > s.MaxMemory {
				s.fail("Look for a loop that adds to a list without end.", "used more than %d MB of memory", s.MaxMemory>>20)
			}
		case <-s.ctx.Done():
			s.fail("", "was interrupted")
		}
	}
	s.drainStderr(deadline)
	s.answer.Prints = append(s.prints[0].lines(), s.prints[1].lines()...)
	return s.answer
}

// drainStderr reads what the process has written to its standard error so far.
func (s *stepReader) drainStderr(deadline <-chan time.Time) {
	if f := s.answer.Failure; f != nil && f.Kind == wire.Misuse {
		s.tree.Kill()
	}
	go io.WriteString(s.stderrWriter, endOfStep+"\n")
	for s.bytes <= wire.MaxOutput {
		select {
		case line := <-s.stderr:
			text, isLast := strings.CutSuffix(line, endOfStep)
			if text != "" || !isLast {
				s.addPrint(1, text)
			}
			if isLast {
				return
			}
		case <-deadline:
			return
		case <-s.ctx.Done():
			return
		}
	}
}

func (s *stepReader) fail(advice, format string, args ...any) {
	if s.answer.Failure == nil {
		s.answer.Failure = misuse(advice, format, args...)
	}
}

// mentionsState matches the attempts at a state line of which the JSON is wrong, such as Python's
// print of a dict, or console.log of an object.
var mentionsState = lazy.Regexp(`(\{\s*|map\[)["']?[sS]tate["']?\s*[:=]`)

// addOutput takes a line of standard output.
func (s *stepReader) addOutput(line string) {
	e, err := wire.Parse(line)
	switch {
	case len(line) > wire.MaxOutput || err == nil && e.Kind == wire.Debug:
		s.badState = s.badState || mentionsState().MatchString(line[:min(len(line), maxLineBytes)])
		s.addPrint(0, line)
	case err != nil:
		s.addPrint(0, line)
		s.fail("The line "+phrase.Cut(line[:min(len(line), maxLineBytes)], 60)+" is wrong: "+err.Error()+".",
			"printed a malformed effect or state")
	case e.Kind == wire.State:
		s.answer.State = e.Value
	case len(s.answer.Effects) == wire.MaxEffects:
		s.fail(endlessAdvice, "printed more than %d effects", wire.MaxEffects)
	default:
		s.answer.Effects = append(s.answer.Effects, e)
		s.count(line)
	}
}

func (s *stepReader) addPrint(stream int, line string) {
	s.prints[stream].add(line)
	s.count(line)
}

const endlessAdvice = "Look for an endless loop that prints."

func (s *stepReader) count(line string) {
	if s.bytes += len(line) + 1; s.bytes > wire.MaxOutput {
		s.fail(endlessAdvice, "printed more than %d MB", wire.MaxOutput>>20)
		s.prints[0].keepStart()
		s.prints[1].keepStart()
	}
}

// The size of an excerpt.
const (
	keptLines    = 15 // at each end
	maxLineBytes = 1000
)

// excerpt keeps the start and the end of some output, since languages differ in where a trace has
// its cause.
type excerpt struct {
	kept    []string
	omitted int
}

func (e *excerpt) add(line string) {
	if len(line) > maxLineBytes {
		line = strings.ToValidUTF8(line[:maxLineBytes], "") + "…"
	}
	if len(e.kept) == 2*keptLines {
		e.kept, e.omitted = slices.Delete(e.kept, keptLines, keptLines+1), e.omitted+1
	}
	e.kept = append(e.kept, line)
}

// keepStart drops the part of an endless output that depends on when it was stopped.
func (e *excerpt) keepStart() { e.kept, e.omitted = e.kept[:min(len(e.kept), 3)], 0 }

func (e *excerpt) lines() []string {
	if e.omitted == 0 {
		return e.kept
	}
	return slices.Insert(e.kept, keptLines, fmt.Sprintf("(%d more lines)", e.omitted))
}
