package screen

import (
	"cmp"
	"math"

	"conclave/engine/view"
	"conclave/explain/sequence"
	"conclave/repl/diagram"
	"conclave/tui/internal/scene"
)

// The driver (package drive) builds a scene together with its facts. Another program can set only
// the public fields, which state some facts only by a tone: Good for success, Doubt for a wait or a
// risk, Bad for a failure, and Dim for what is idle. This file infers those facts. No other code of
// the screen may test a tone.

// facts returns the facts of the scene: the driver's, or else those that its public fields imply.
func (p *painter) facts() scene.Facts {
	s := p.s
	facts := s.Step.Facts
	if facts.IsFromDriver && isUpToDate(&facts, s) {
		return facts
	}
	inferStatuses(&facts, s)
	inferRejections(&facts, s)
	// The driver's tail is kept even if it is out of date, because it comes from the trace.
	if facts.Tail == nil {
		inferTail(&facts, s)
	}
	return facts
}

// isUpToDate reports whether the facts still match the scene, whose lists a program may have
// changed. Each of these lists of facts has one element for each element of a list in the scene.
func isUpToDate(facts *scene.Facts, s *scene.Scene) bool {
	matchesSaga := s.Saga == nil || len(facts.SagaStatus) == len(s.Saga.Steps)
	matchesRaft := s.Raft == nil || len(facts.IsRejection) == len(s.Raft.Finished)
	return matchesSaga && matchesRaft && len(facts.ResultStatus) == len(s.Step.Results)
}

var statusOfTone = map[diagram.Tone]scene.Status{
	diagram.Good: scene.Succeeded, diagram.Doubt: scene.Unresolved, diagram.Bad: scene.Failed,
}

func inferStatuses(facts *scene.Facts, s *scene.Scene) {
	facts.ResultStatus = nil
	for _, r := range s.Step.Results {
		facts.ResultStatus = append(facts.ResultStatus, statusOfTone[r.Tone])
	}
	facts.SessionStatus = make(map[string]scene.Status, len(s.Sessions))
	for _, session := range s.Sessions {
		facts.SessionStatus[session.Name] = statusOfTone[session.Tone]
	}
	facts.SagaStatus = nil
	if s.Saga != nil {
		if len(facts.SagaTexts) != len(s.Saga.Steps) {
			facts.SagaTexts = make([]scene.SagaStepText, len(s.Saga.Steps))
		}
		for _, step := range s.Saga.Steps {
			facts.SagaStatus = append(facts.SagaStatus, statusOfTone[step.Tone])
		}
	}
}

func inferRejections(facts *scene.Facts, s *scene.Scene) {
	facts.IsRejection = nil
	if s.Raft != nil {
		for _, m := range s.Raft.Finished {
			facts.IsRejection = append(facts.IsRejection, m.Tone == diagram.Bad)
		}
	}
}

// inferTail sets the tail, the latest events of the whole cluster for the sequence diagram, to the
// messages that the step has finished. They have no sequence numbers, so they get the largest, and
// follow all other events.
func inferTail(facts *scene.Facts, s *scene.Scene) {
	failures := map[string]sequence.Kind{
		scene.Lost:    sequence.Lost,
		scene.Refused: sequence.Refused,
	}
	facts.Tail = new(sequence.Tail)
	for _, m := range s.Network.Last {
		facts.Tail.Messages = append(facts.Tail.Messages, event{
			Subject: sequence.SubjectCluster,
			// The effect makes the diagram draw the message in its tone.
			Effect: sequence.EffectOfTone(m.Tone),
			Kind:   cmp.Or(failures[m.Fate], sequence.Message), Labels: []string{m.Words},
			From: m.From, To: m.To, Seq: math.MaxUint64, Time: m.At, EndTime: m.At,
		})
	}
}

// isHeartbeat reports whether a message is a Raft heartbeat. In another program's scene, any dim
// one counts.
func (p *painter) isHeartbeat(m *scene.Message) bool {
	if p.s.Step.Facts.IsFromDriver {
		return m.Kind == view.MsgHeartbeat
	}
	return m.Tone == diagram.Dim
}

// nodeFacts returns the facts of a node: the driver's, or else those that its public fields imply.
func (p *painter) nodeFacts(n *scene.Node) scene.NodeFacts {
	if facts, isKnown := p.s.Step.Facts.Nodes[n.Name]; isKnown {
		return facts
	}
	// Nothing but a disk fault gives a running node the tone Doubt.
	facts := scene.NodeFacts{HasDiskFault: n.State == view.NodeUp && n.Tone == diagram.Doubt}
	if phase := p.s.Step.Cards[n.Name].Phase; phase.Role != "" {
		facts.Phases = []scene.RolePhase{{Role: phase.Role, State: phase.State, Tone: phase.Tone}}
		facts.IsCoordinator = phase.Role == scene.Coordinator
	}
	for _, r := range n.Roles {
		// A role is dim until its transaction begins to commit.
		if r.Tone == diagram.Dim {
			facts.OpenTxns = append(facts.OpenTxns, r.Txn)
		}
	}
	return facts
}
