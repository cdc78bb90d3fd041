package screen

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"conclave/engine/view"
	"conclave/explain/sequence"
	"conclave/explain/why"
	"conclave/repl/diagram"
	"conclave/tui/internal/scene"
)

var (
	kindNames = map[string]sequence.Kind{
		"arrow": sequence.Message, "leaves": sequence.Send, "arrives": sequence.Arrival,
		"flying": sequence.InFlight,
		"lost":   sequence.Lost, "refused": sequence.Refused, "self": sequence.SelfMessage,
		"note":    sequence.Note,
		"written": sequence.Written, "synced": sequence.Synced, "gone": sequence.RecordLost,
		"point": sequence.CommitPoint,
		"crash": sequence.Crash, "restart": sequence.Restart, "blocked": sequence.Blocked,
		"repeats": sequence.RepeatCount, "partition": sequence.Partition, "heal": sequence.Heal,
	}
	subjectNames = map[string]sequence.Subject{
		"inquiry":       sequence.SubjectInquiry,
		"first-inquiry": sequence.SubjectRecoveryInquiry,
		"replay":        sequence.SubjectReplay,
		"leader":        sequence.SubjectNewLeader,
		"rollback":      sequence.SubjectRollback,
	}
	effectNames = map[string]sequence.Effect{
		"routine":   sequence.Routine,
		"success":   sequence.Success,
		"undecided": sequence.Undecided,
		"failure":   sequence.Failure,
	}
)

// parseEvents parses events of T1 that are separated by semicolons, and assigns their rounds:
//
//	1-2 n1>n2 PREPARE; 3 n2 PREPARED synced; 4-5 n2>n1 VOTE lost cause=1 step=2
//
// Each has its sequence numbers, its nodes ("*" for none), and attributes (see setAttribute).
func parseEvents(text string) (events []event) {
	for part := range strings.SplitSeq(text, ";") {
		words := strings.Fields(part)
		e := event{Txn: 1, Kind: sequence.Message}
		fmt.Sscanf(words[0], "%d-%d", &e.Seq, &e.EndSeq)
		e.Origin = e.Seq
		e.From, e.To, _ = strings.Cut(strings.Trim(words[1], "*"), ">")
		for _, word := range words[2:] {
			setAttribute(&e, word)
		}
		e.Labels = []string{cmp.Or(e.Status, words[2])}
		if e.Kind == sequence.InFlight {
			e.Txn, e.Type, e.FlightIndex = 0, "", len(events)
		}
		events = append(events, e)
	}
	sequence.AssignRounds(events)
	return events
}

// setAttribute sets a field. Any other word is a kind, a subject, an effect, or else TYPE or
// TYPE:STATUS.
func setAttribute(e *event, word string) {
	name, value, _ := strings.Cut(word, "=")
	n, _ := strconv.ParseUint(value, 10, 64)
	switch name {
	case "txn":
		e.Txn = n
	case "step":
		e.Steps |= 1 << n
	case "cause":
		e.Cause = n
	case "entry":
		e.Entry.Index = n
	case "at":
		e.Time = time.Duration(n) * time.Millisecond
		e.EndTime = e.Time
	case "until":
		e.EndTime = time.Duration(n) * time.Millisecond
	case "fault":
		e.EndsInListedFault = true
	case "in-crash":
		e.IsLostInCrash = true
	case "unforced":
		e.IsUnforced = true
	default:
		if kind, ok := kindNames[word]; ok {
			e.Kind = kind
		} else if subject, ok := subjectNames[word]; ok {
			e.Subject = subject
		} else if effect, ok := effectNames[word]; ok {
			e.Effect = effect
		} else {
			e.Type, e.Status, _ = strings.Cut(word, ":")
		}
	}
}

// addInFlight gives the scene a message for each event, so that those in flight find theirs.
func (p *painter) addInFlight(events []event) {
	for _, e := range events {
		if e.Kind == sequence.InFlight {
			p.s.Network.Messages = slices.Grow(p.s.Network.Messages, len(events))[:len(events)]
			p.s.Network.Messages[e.FlightIndex] = scene.Message{ID: e.Seq, Words: e.Labels[0]}
		}
	}
}

// diagramOf returns a diagram of n1 and n2 with the given events.
func diagramOf(txn uint64, events string) *diagram.Diagram {
	chart := &sequence.Chart{Txn: txn, Nodes: []string{"n1", "n2"}}
	for _, e := range parseEvents(events) {
		e.Txn = txn
		chart.Events = append(chart.Events, e)
	}
	return diagram.OfChart(chart)
}

func seqsOf(events []event) string {
	return joinEach(events, " ", func(e event) any { return e.Seq })
}

// accountOf returns an account of T1 whose steps describe the given trace events.
func accountOf(steps ...[]uint64) *why.Account {
	a := &why.Account{Txn: 1, Summary: "Summary."}
	for _, seqs := range steps {
		a.Steps = append(a.Steps, why.Step{Text: "Step.", Events: seqs})
	}
	return a
}

func TestSequenceHasTheDiagramsOfTheStep(t *testing.T) {
	p := painterWithCards()
	step := &p.s.Step
	p.s.Diagram = diagramOf(1, "1 n1 note")
	step.Diagrams = []*diagram.Diagram{diagramOf(2, "6 n1 note"), diagramOf(3, "5 n1 note")}
	step.Diagram = diagramOf(4, "7 n1 note")
	step.Facts.Account = accountOf()
	checkRule(t, "the transactions in focus", seqsOf(p.newSequence().Events), "5 6")
	p.ui.State.ShowsSteps = true
	checkRule(t, "listed steps need their own transaction", seqsOf(p.newSequence().Events), "7")
	step.Diagram = step.Diagrams[1]
	checkRule(t, "which may be in focus", seqsOf(p.newSequence().Events), "5 6")

	step.Facts.Tail.Messages = []event{
		{Kind: sequence.Message, Subject: sequence.SubjectCluster, From: "n1", To: "n2", Seq: 8, EndSeq: 9},
	}
	step.From = 6
	checkRule(t, "a step with a new event has no other messages", len(p.newSequence().Events), 2)
	step.From = 7
	checkRule(t, "a step with nothing else has them", len(p.newSequence().Events), 3)
}

func TestLifelineHasTheStateAfterEachEvent(t *testing.T) {
	s := &sequence.Merged{
		Events: parseEvents("4 n1 crash; 6 n1 restart; 7 n2 restart; 11 n1 crash"),
		Doubts: []sequence.Doubt{
			{Node: "n1", From: 2, To: 4},
			{Node: "n1", From: 6, To: 8},
			{Node: "n1", From: 7, To: 10},
		},
	}
	for want, n := range map[string]*scene.Node{
		"│║║┊┊║║║║│┊┊": {Name: "n1", State: view.NodeDown}, "┊┊┊┊┊┊││││││": {Name: "n2"},
	} {
		got := ""
		for seq := range uint64(12) {
			got += lifelineAt(s, n, seq+1).Text
		}
		checkRule(t, "lifeline of "+n.Name, got, want)
	}
}
