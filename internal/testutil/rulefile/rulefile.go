// Package rulefile tests a state machine against a file of rules. Each paragraph starts with a new
// machine. A comment states a rule, and the following lines have inputs, separated by semicolons.
// After => comes the expected output of the line's last input:
//
//	# C2: the last yes vote decides.
//	begin two-phase; put a z; commit => PREPARE r1 r3
//	yes r1 => nothing
//	yes r3 => log COMMIT
//
// The outputs are written from the specification, so no flag regenerates them.
package rulefile

import (
	"cmp"
	"fmt"
	"os"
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

// Run checks all rules in a file.
func Run(t *testing.T, path string, newMachine func() Machine) {
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	m := newMachine()
	var rule string
	for i, line := range strings.Split(string(text), "\n") {
		line = strings.TrimSpace(line)
		switch {
		case line == "":
			m = newMachine()
		case strings.HasPrefix(line, "#"):
			rule = line
		default:
			inputs, want, isChecked := strings.Cut(line, " => ")
			if got := lastOutput(m, inputs); isChecked && got != want {
				t.Errorf("%s:%d: %s\n%s\n got: %s\nwant: %s", path, i+1, rule, inputs, got, want)
			}
		}
	}
}

func lastOutput(m Machine, inputs string) string {
	var out Output
	for input := range strings.SplitSeq(inputs, ";") {
		out = Output{}
		m.Handle(strings.Fields(input), &out)
	}
	return cmp.Or(strings.Join(out.items, ", "), "nothing")
}
