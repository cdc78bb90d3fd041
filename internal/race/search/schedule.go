package search

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"conclave/util/text/lazy"
)

// Segment gives a command some consecutive turns. In a turn, a command runs one statement, or gets
// the reply to one that has waited.
type Segment struct {
	Command int
	Turns   int // 0 for as many as it can take: until it ends, or waits for a lock
}

// Schedule prescribes a run. When its segments are used up, the first command that can run does.
type Schedule struct {
	Segments []Segment
	// If Fault is set, a fault of that kind hits the Nth transaction that writes.
	Fault string
	Nth   int
}

// Name returns the name of a command: A, B or C.
func Name(command int) string { return string(rune('A' + command)) }

// Serial returns the schedule that runs commands one after another.
func Serial(order ...int) (s Schedule) {
	for _, command := range order {
		s.Segments = append(s.Segments, Segment{Command: command})
	}
	return s
}

// String returns the form that Parse reads, such as A1,B,A or A:conflict@1.
func (s Schedule) String() string {
	var parts []string
	for _, segment := range s.Segments {
		part := Name(segment.Command)
		if segment.Turns > 0 {
			part += strconv.Itoa(segment.Turns)
		}
		parts = append(parts, part)
	}
	if s.Fault != "" {
		return fmt.Sprintf("%s:%s@%d", strings.Join(parts, ","), s.Fault, s.Nth)
	}
	return strings.Join(parts, ",")
}

// syntax matches the segments of a schedule, or one command with a fault.
var syntax = lazy.Regexp(`^(?:([A-Z](?:0*[1-9]\d*)?(?:,[A-Z](?:0*[1-9]\d*)?)*)|([A-Z]):([^@]+)@(0*[1-9]\d*))$`)

// Parse reads a schedule. It does not check the kind of the fault.
func Parse(text string) (s Schedule, err error) {
	m := syntax().FindStringSubmatch(strings.TrimSpace(text))
	if m == nil {
		return s, errors.New("takes a schedule from a report, such as A1,B,A or A:conflict@1")
	}
	for part := range strings.SplitSeq(m[1]+m[2], ",") {
		turns, _ := strconv.Atoi(part[1:]) // 0 if there is no number
		s.Segments = append(s.Segments, Segment{int(part[0] - 'A'), turns})
	}
	s.Fault = m[3]
	s.Nth, _ = strconv.Atoi(m[4])
	return s, nil
}

// Set is a set of commands.
type Set uint8

// Has reports whether a command is in the set.
func (s Set) Has(command int) bool { return s&(1<<command) != 0 }

// With returns the set with one more command.
func (s Set) With(command int) Set { return s | 1<<command }

// Commands returns the commands that the schedule names.
func (s Schedule) Commands() (all Set) {
	for _, segment := range s.Segments {
		all = all.With(segment.Command)
	}
	return all
}

// Turn is one turn of a run.
type Turn struct {
	Command   int
	Enabled   Set    // the commands that could have taken it
	IsForced  bool   // the previous command had to give way, because it was polling
	Shape     string // of its statement; equal in all runs that agree up to here
	Footprint Footprint
}

// ScheduleOf returns the schedule that repeats a run.
func ScheduleOf(turns []Turn) (s Schedule) {
	count := 0
	for i, t := range turns {
		count++
		if i+1 < len(turns) && turns[i+1].Command == t.Command {
			continue
		}
		if i+1 == len(turns) || !turns[i+1].Enabled.Has(t.Command) {
			count = 0
		}
		s.Segments, count = append(s.Segments, Segment{t.Command, count}), 0
	}
	return s
}
