package tui

import (
	"fmt"
	"slices"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/screen"
)

// firstCommit is the commit that a cluster suggests while it has run no transaction.
type firstCommit struct {
	line       string
	invitation []screen.Invitation // describes it on the empty screen
}

func (f *firstCommit) exists() bool { return f.line != "" }

// maxExampleNodes limits the nodes that the suggested commit writes to.
const maxExampleNodes = 3

// suggestCommit returns a commit that writes to several nodes of the cluster, or the zero
// value if the cluster has data, has run a transaction, or is set up by EXERCISE.
func suggestCommit(sess *session.Sessions) (f firstCommit) {
	if hasRunTxn(sess) || sess.Tooling().IsInExercise() {
		return f
	}
	c := sess.Cluster()
	siteKeys := c.Tooling().SiteKeys()
	// CLUSTER SITES places its keys with initial values, as in a textbook.
	hasSites := siteKeys != nil
	const anyPrefix, maxKeys = "", 1
	hasData := len(c.Keys(anyPrefix, maxKeys)) > 0
	if hasData && !hasSites {
		return f
	}
	keys := exampleKeys(c.RangeViews(), siteKeys)
	// T1 is a session that is named like a textbook's transaction.
	f.line = ifElse(hasSites, "T1: BEGIN; ", "BEGIN; ")
	for i, key := range keys {
		f.line += fmt.Sprintf("PUT %s %d; ", lang.Quote(key), i+1)
	}
	f.line += "COMMIT"

	pause := "It pauses at its commit point. Crash the coordinator with "
	then := "The other nodes are then in doubt, until you type "
	protocolName := sess.Setting("protocol")
	// A cluster of sites uses two phases even for one participant.
	isOnePhase := len(keys) == 1 && !hasSites
	majoritySurvivesCrash := c.Replicas() >= 3
	switch {
	case isOnePhase || protocolName == protocol.None.String():
		// There are no votes, and no decision to pause at.
		pause = "Space pauses it. Crash a node with "
		then = "Restart the node from its log with "
	case protocolName == protocol.Percolator.String():
		then = "Its locks stay until a reader needs them. Then type "
	case majoritySurvivesCrash:
		then = "The others elect a leader, and commit. Then type "
	case protocolName == protocol.ThreePhase.String():
		then = "The other nodes then commit without it. Restart it with "
	}
	coordinator := c.Tooling().Names().Name(1) // the default of every session
	f.invitation = []screen.Invitation{
		{Key: "tab", Text: " types this, enter plays it: ", Statement: f.line},
		{Text: pause, Statement: "KILL " + coordinator},
		{Text: then, Statement: "RECOVER " + coordinator},
	}
	// A data folder's cluster cannot be replaced.
	if !hasSites && sess.Tooling().DataDir() == "" {
		f.invitation = append(f.invitation, screen.Invitation{
			Text:      "For a textbook's example, begin with ",
			Statement: "CLUSTER SITES A=100 | B=50",
		})
	}
	return f
}

func hasRunTxn(sess *session.Sessions) bool {
	return slices.ContainsFunc(sess.Clients(), func(c session.ClientView) bool {
		return c.LastTxn != 0
	})
}

// exampleKeys returns one key on each of at most maxExampleNodes nodes. It picks them from
// candidates or, if that is nil, from the keys that the lessons use and the first keys of the
// ranges.
func exampleKeys(ranges []engine.RangeView, candidates []string) (keys []string) {
	if candidates == nil {
		candidates = []string{"bob", "joe", "zoe"}
		for _, r := range ranges[1:] {
			candidates = append(candidates, r.From)
		}
		// These are for the first range, whose first key is empty.
		candidates = append(candidates, "a", "A", "0")
	}
	isUsed := map[string]bool{}
	for _, key := range candidates {
		if r := view.RangeOf(ranges, key); !isUsed[r.Node] && len(keys) < maxExampleNodes {
			keys = append(keys, key)
			isUsed[r.Node] = true
		}
	}
	slices.Sort(keys)
	return keys
}

// suggestion returns the line that tab types on an empty line, and what it is for. That is the fix on
// the screen, or else the next statement of the guided commit.
func (p *promptLine) suggestion() (line, purpose string) {
	if p.followsRefusal {
		return "", ""
	}
	if fix := p.m.scene.Step.Facts.Fix; fix != "" {
		return fix, ""
	}
	if line := p.m.scene.Step.Facts.Suggestion; line != "" {
		return line, "shows this commit with votes"
	}
	return p.guidedStatement()
}

// guidedStatement returns a statement to suggest, or "", and what it is for. The
// suggestions lead through a commit, the crash of its coordinator, and the recovery. In a paused
// commit, the suggestion crashes or restarts the node that the fault buttons are for.
func (p *promptLine) guidedStatement() (statement, purpose string) {
	m, nodes := p.m, p.m.scene.Nodes
	menu := m.faultMenu()
	isInCommit := m.playback.state == linePaused && slices.ContainsFunc(nodes, menu.isCoordinating)
	facts := m.scene.Step.Facts.Nodes
	if i := menu.targetNode(); isInCommit && i >= 0 {
		return menu.suggestFault(nodes[i], facts[nodes[i].Name].Restart)
	}
	down := slices.IndexFunc(nodes, func(n scene.Node) bool { return facts[n.Name].Restart != "" })
	// The clock counts as part of the line.
	haveStatementsEnded := !m.hasLineInFlight() || m.status.IsClockRunning
	switch {
	case isAtBreakpoint(m.scene) && !m.hasScript() && !m.hasLineInFlight():
		return "RUN", "continues from the breakpoint"
	case down >= 0 && haveStatementsEnded:
		return menu.suggestFault(nodes[down], facts[nodes[down].Name].Restart)
	case m.hasScript() || m.hasLineInFlight() || slices.ContainsFunc(nodes, isDown):
		return "", ""
	}
	return p.firstCommit.line, ""
}

// suggestFault returns the statement that crashes or restarts a node, and what it is for.
func (f faultMenu) suggestFault(n scene.Node, restart string) (statement, purpose string) {
	switch {
	case isDown(n):
		return restart, "restarts it from its log"
	case f.isCoordinating(n):
		return "KILL " + n.Name, "crashes the coordinator"
	}
	return "KILL " + n.Name, "crashes that node"
}

func isDown(n scene.Node) bool { return n.State == view.NodeDown }
