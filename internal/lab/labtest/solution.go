// Package labtest has solutions of the two-phase commit lab, right and buggy. Only tests import it.
package labtest

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"conclave/internal/lab/wire"
)

// Solution is two-phase commit with presumed abort, in which participants poll and the coordinator
// also resends. Options change its design or add a bug. It implements wire.Process.
type Solution struct {
	options []string
	seed    int

	// Only buggy solutions use these, as their global variables.
	global   string
	requests int

	in    input
	lines []string
}

// New returns a solution with options that are separated by spaces.
func New(options string, seed int) *Solution {
	return &Solution{options: strings.Fields(options), seed: seed}
}

func (s *Solution) has(option string) bool { return slices.Contains(s.options, option) }

type payload struct {
	Type string `json:"type"`
	Txn  string `json:"txn,omitempty"`
}

type txnState struct {
	Status string   `json:"status"`
	Nodes  []string `json:"nodes,omitempty"` // at c: those that have voted yes, or have acknowledged
	Waited int      `json:"waited,omitempty"`
}

type input struct {
	Node, Event, Txn, From string
	Nodes                  []string
	Log                    []payload
	OK                     bool
	Body                   payload
	State                  struct {
		Txns  map[string]*txnState `json:"txns"`
		Votes []string             `json:"votes,omitempty"`
		Seen  []string             `json:"seen,omitempty"`
		Ticks int                  `json:"ticks,omitempty"`
	}
}

// Step returns the lines of output for a line of input. A buggy solution may panic.
func (s *Solution) Step(line string) []string {
	s.in, s.lines = input{}, nil
	s.in.State.Txns = map[string]*txnState{}
	if err := json.Unmarshal([]byte(line), &s.in); err != nil {
		panic(err)
	}
	if s.has("prints") {
		s.lines = append(s.lines, s.in.Event+" "+s.in.Body.Type)
	}
	if s.has("counts-events") {
		s.in.State.Ticks++
	}
	if s.in.Node == "c" {
		s.coordinate()
	} else {
		s.participate()
	}
	s.emit(map[string]any{"state": s.in.State})
	return s.lines
}

// Ask implements wire.Process.
func (s *Solution) Ask(line string) (a wire.Answer) {
	defer func() {
		if cause := recover(); cause != nil {
			a = wire.Answer{Prints: []string{fmt.Sprint(cause)}, Failure: &wire.Failure{What: "panicked"}}
		}
	}()
	for _, out := range s.Step(line) {
		switch e, _ := wire.Parse(out); e.Kind {
		case wire.Debug:
			a.Prints = append(a.Prints, out)
		case wire.State:
			a.State = e.Value
		default:
			a.Effects = append(a.Effects, e)
		}
	}
	return a
}

// Pipeline implements wire.Process.
func (s *Solution) Pipeline([]string) {}

// Finish implements wire.Process.
func (s *Solution) Finish() string { return "" }

// Stop implements wire.Process.
func (s *Solution) Stop() {}

func (s *Solution) emit(line map[string]any) { s.lines = append(s.lines, wire.Encode(line)) }

func (s *Solution) log(kind, txn string) { s.emit(map[string]any{"log": payload{kind, txn}}) }

func (s *Solution) send(to, kind, txn string) {
	s.emit(map[string]any{"send": to, "body": payload{kind, txn}})
}

func (s *Solution) decide(outcome, txn string) { s.emit(map[string]any{"decide": outcome, "txn": txn}) }

func (s *Solution) txns() []string { return slices.Sorted(maps.Keys(s.in.State.Txns)) }

func (s *Solution) status(txn string) string {
	if t := s.in.State.Txns[txn]; t != nil {
		return t.Status
	}
	return ""
}

func (s *Solution) set(txn, status string) { s.in.State.Txns[txn] = &txnState{Status: status} }

// hasWaited counts a timeout, and reports whether it is the nth.
func (s *Solution) hasWaited(txn string, n int) bool {
	t := s.in.State.Txns[txn]
	t.Waited = min(t.Waited+1, n)
	return t.Waited >= n
}

func addSorted(list []string, name string) []string {
	return slices.Compact(slices.Sorted(slices.Values(append(list, name))))
}
