package sequence

import (
	"fmt"
	"slices"
	"strings"

	"conclave/explain/why"
)

// StepSet is a set of steps of the account: bit n stands for step n, counted from 1.
type StepSet uint16

// stepAt returns the set of the one step that has index i in Account.Steps.
func stepAt(i int) StepSet { return 1 << (i + 1) }

// IsEmpty reports whether the set has no step.
func (s StepSet) IsEmpty() bool { return s == 0 }

// stepsOf returns the steps that describe any of the trace events with the given sequence numbers.
func stepsOf(a *why.Account, seqs ...uint64) (set StepSet) {
	if a == nil {
		return 0
	}
	for i, step := range a.Steps {
		if slices.ContainsFunc(seqs, func(seq uint64) bool { return slices.Contains(step.Events, seq) }) {
			set |= stepAt(i)
		}
	}
	return set
}

// StepsIn returns the steps that describe any of the events.
func StepsIn(events []Event) (set StepSet) {
	for i := range events {
		set |= events[i].Steps
	}
	return set
}

// Has reports whether the set has the step with number n.
func (s StepSet) Has(n int) bool { return s&(1<<n) != 0 }

// With returns the set and the step with number n.
func (s StepSet) With(n int) StepSet { return s | 1<<n }

// Numbers returns the numbers of the steps in ascending order.
func (s StepSet) Numbers() (numbers []int) {
	for n := 1; s>>n != 0; n++ {
		if s.Has(n) {
			numbers = append(numbers, n)
		}
	}
	return numbers
}

// String returns the numbers of the steps, such as "3" or "3,4".
func (s StepSet) String() string {
	var numbers []string
	for _, n := range s.Numbers() {
		numbers = append(numbers, fmt.Sprint(n))
	}
	return strings.Join(numbers, ",")
}

// markSteps relates each event to the account.
func (m *Merged) markSteps(a *why.Account) {
	if a == nil {
		return
	}
	var failed StepSet // the steps that cite a refused send; the arrival of a later attempt must not get their numbers
	for _, e := range m.Events {
		if e.Kind == Refused {
			failed |= stepsOf(a, e.Seq)
		}
	}
	restarts := map[string]Event{} // the latest of each node
	for i := range m.Events {
		e := &m.Events[i]
		e.Steps |= stepsOf(a, e.Seq)
		if !e.IsLostInCrash { // the crash is an event of its own
			atEnd := stepsOf(a, e.EndSeq)
			if e.Kind == Message && e.Steps != 0 {
				atEnd &^= failed
			}
			e.Steps |= atEnd
			e.EndsInListedFault = slices.Contains(a.Faults, e.EndSeq)
		}
		switch {
		case e.Kind == Restart:
			restarts[e.From] = *e
		case e.Subject == SubjectReplay:
			e.Steps |= restarts[e.From].Steps
			e.RestartSeq = restarts[e.From].Seq
		}
	}
}

// addMissingSteps adds the note of each step of the account that has no event yet, such as a wait for a lock.
func (m *Merged) addMissingSteps(notes []Event) {
	drawn := StepsIn(m.Events)
	for i, note := range notes {
		note.Steps = stepAt(i)
		if drawn&note.Steps == 0 && note.From != "" {
			m.Events = append(m.Events, note)
		}
	}
	slices.SortStableFunc(m.Events, BySeq)
}
