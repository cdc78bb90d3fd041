package process

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"conclave/internal/lab/wire"
	"conclave/util/text/lazy"
	"conclave/util/text/phrase"
)

// stepReader reads the answer to one step.
type stepReader struct {
	*process
	input    string
	mayProbe bool
	probe    *probe
	waited   time.Duration
	idle     time.Duration // since the process last used the processor, as far as the system tells

	answer   wire.Answer
	prints   [2]excerpt // of standard output and standard error
	bytes    int
	lines    int
	badState bool // a line looked like a state, but was not one
	isClean  bool // the process has exited with code 0
}

// read reads until the step has ended or failed.
func (s *stepReader) read() wire.Answer {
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
			s.addStderr(line)
		case <-exited:
			s.answer.Failure = s.explainExit()
		case <-s.ticker.C:
			s.tick()
		case <-s.ctx.Done():
			s.fail("", "was interrupted")
		}
	}
	if s.probe != nil {
		s.probe.cancel()
		if s.probe.result == nil {
			<-s.probe.done
		}
		s.probe.Stop()
	}
	if !s.isPipelined {
		s.drainStderr()
	}
	s.answer.Prints = append(s.prints[0].lines(), s.prints[1].lines()...)
	return s.answer
}

// tickTime is the unit in which a step is timed. Ticks are counted instead of reading the clock, so
// that the time during which the lab itself is suspended or starved does not count.
const tickTime = 50 * time.Millisecond

// probe runs the step of a silent process in a new process, whose input then ends.
//
// A silent process may be slow, in a loop, or waiting for input because it believes that it has
// answered. If the probe exits, and the first process stays silent for much longer than the probe
// took, then it is waiting.
type probe struct {
	*process
	done    chan *stepReader
	result  *stepReader   // nil until the probe has ended
	began   time.Duration // the waiting time at its start
	verdict time.Duration // the waiting time at which the result is believed
}

// tick enforces the limits of time and memory.
func (s *stepReader) tick() {
	limit, patience := s.StepTime, s.StepTime/20
	usage := s.tree.Observe()
	if s.steps == 0 {
		limit, patience = s.StartTime, s.StepTime/5
		usage.Memory = usage.Largest // a build runs as many compilers as the machine has cores
	}
	s.waited += tickTime
	s.idle += tickTime
	if usage.Ticks != s.usage.Ticks {
		s.idle = 0
	}
	memory := s.setUsage(usage)
	isFirstStep := s.mayProbe && !s.hasAnswered.Load()
	if isFirstStep && s.OnSlowStart != nil && s.waited == s.StepTime.Truncate(tickTime) {
		s.OnSlowStart()
	}
	p := s.probe
	needsProbe := s.mayProbe && !s.isKnownToStart()
	switch {
	case memory > s.MaxMemory:
		s.fail("Look for a loop that adds to a list without end. --memory raises the limit.",
			"used more than %d MB of memory", s.MaxMemory>>20)
		s.answer.Failure.IsLimit = true
	case s.waited > limit:
		s.answer.Failure = s.explainTimeout(limit)
		s.answer.Failure.IsLimit = true
	case p == nil && s.idle > patience && needsProbe:
		p = &probe{process: s.start(s.ctx, s.seed), done: make(chan *stepReader, 1), began: s.waited}
		go func() { p.done <- p.askLast(s.input + "\n") }()
		s.probe = p
	case p != nil && len(p.done) > 0:
		probeTime := s.waited - p.began
		p.result = <-p.done
		p.verdict = s.waited + max(2*probeTime, s.StepTime/8)
	case p != nil && p.result != nil && s.waited > p.verdict:
		s.answer.Failure = s.explainSilence(p.result)
	}
}

// isKnownToStart reports whether this is the start of a program that has answered before.
func (s *stepReader) isKnownToStart() bool { return s.steps == 0 && s.hasAnswered.Load() }

// drainStderr reads what the process has written to its standard error so far.
func (s *stepReader) drainStderr() {
	if f := s.answer.Failure; f != nil && f.Kind == wire.Misuse {
		defer s.prints[1].keepStart()
		s.tree.Kill()
	}
	go io.WriteString(s.stderrWriter, endOfStep+"\n") // it blocks while the pipe is full
	for {
		select {
		case line := <-s.stderr:
			text, isLast := strings.CutSuffix(line, endOfStep)
			if text != "" || !isLast {
				s.addStderr(text)
			}
			if isLast {
				return
			}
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

// joinedLine matches debug output followed by an effect or a state; see Program.
var joinedLine = lazy.Regexp(`^(.+?)(\{"(?:log|send|decide|state)":.*)`)

// addOutput takes a line of standard output.
func (s *stepReader) addOutput(line string) {
	e, err := wire.Parse(line)
	if e.Kind == wire.Debug && len(line) <= wire.MaxOutput {
		if parts := joinedLine().FindStringSubmatch(line); parts != nil {
			s.HasJoinedLines.Store(true)
			if s.SplitsJoinedLines.Load() {
				s.addPrint(parts[1])
				line = parts[2]
				e, err = wire.Parse(line)
			}
		}
	}
	switch {
	case len(line) > wire.MaxOutput || (err == nil && e.Kind == wire.Debug):
		s.badState = s.badState || mentionsState().MatchString(line[:min(len(line), maxLineBytes)])
		s.answer.Hint = cmp.Or(s.answer.Hint, wire.Hint(line))
		s.addPrint(line)
	case err != nil:
		s.addPrint(line)
		s.fail("conclave lab 2pc prints the forms of the effects, and the limits.", "printed a malformed line: %v", err)
	case e.Kind == wire.State:
		s.answer.State = e.Value
	case len(s.answer.Effects) == wire.MaxEffects:
		s.fail(endlessAdvice, "printed more than %d effects", wire.MaxEffects)
	default:
		s.answer.Effects = append(s.answer.Effects, e)
		s.count(line)
	}
}

// addStderr takes a line of standard error. That has no limit, so that it cannot change a grade.
func (s *stepReader) addStderr(line string) {
	if line != javaEcho {
		s.prints[1].add(line)
	}
}

func (s *stepReader) addPrint(line string) {
	s.prints[0].add(line)
	s.count(line)
}

const endlessAdvice = "Look for an endless loop that prints."

func (s *stepReader) count(line string) {
	s.bytes, s.lines = s.bytes+len(line), s.lines+1
	if s.bytes > wire.MaxOutput || s.lines > wire.MaxLines {
		s.fail(endlessAdvice, "printed more than %s lines or %d MB", phrase.Number(wire.MaxLines), wire.MaxOutput>>20)
		s.prints[0].keepStart()
		s.prints[1].keepStart()
	}
}

// The size of an excerpt.
const (
	keptLines    = 15 // at each end
	maxLineBytes = 400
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
