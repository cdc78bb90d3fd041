package rulefile

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"testing"
)

// Input is the words of an input. The first is its verb.
type Input []string

// Number returns word i as a number, without the prefix of a node, range, transaction or timestamp.
// It returns 0 if there is no such number.
func (in Input) Number(i int) (n int) {
	if i < len(in) {
		n, _ = strconv.Atoi(strings.TrimLeft(in[i], "nrT@"))
	}
	return n
}

// Output lists the effects of an input.
type Output struct {
	items    []string
	lastWhat string
}

// Add appends an item.
func (o *Output) Add(format string, args ...any) {
	o.items = append(o.items, fmt.Sprintf(format, args...))
	o.lastWhat = ""
}

// AddFor appends an item with its subject, such as a message with its recipient. Equal items in a row
// share a list of subjects.
func (o *Output) AddFor(what string, subject any) {
	if what != o.lastWhat {
		o.items = append(o.items, what)
	}
	o.items[len(o.items)-1] += fmt.Sprint(" ", subject)
	o.lastWhat = what
}

// Machine drives the code under test. It panics on an unknown verb.
type Machine interface{ Handle(Input, *Output) }

// Run checks each rule of the files that match a pattern on a new state machine. A line has inputs,
// separated by semicolons. After => comes the expected output of the line's last input:
//
//	# C2: the last yes vote decides.
//	begin two-phase; put a z; commit => PREPARE r1 r3
//	yes r1 => nothing
//	yes r3 => log COMMIT
func Run(t *testing.T, pattern string, newMachine func(*testing.T) Machine) {
	t.Helper()
	Each(t, pattern, nil, func(t *testing.T, rule Rule) {
		m := newMachine(t)
		for _, line := range rule.Lines {
			inputs, want, isChecked := strings.Cut(line.Text, " => ")
			if strings.Contains(inputs, "=>") || strings.Contains(inputs, " -> ") {
				t.Fatalf(`%s: write " => " before the expected output`, line.Place)
			}
			if got := lastOutput(m, inputs); isChecked && got != want {
				t.Errorf("%s: %s\n%s\n got: %s\nwant: %s", line.Place, line.Heading, inputs, got, want)
			}
		}
	})
}

func lastOutput(m Machine, inputs string) string {
	var out Output
	for input := range strings.SplitSeq(inputs, ";") {
		out = Output{}
		m.Handle(strings.Fields(input), &out)
	}
	return cmp.Or(strings.Join(out.items, ", "), "nothing")
}
