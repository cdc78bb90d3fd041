package tui

import (
	"cmp"
	"fmt"
	"slices"

	tea "charm.land/bubbletea/v2"

	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/tui/internal/drive"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/screen"
)

// A pause shows buttons for the faults of one node and of one message, such as [KILL n1]. Each
// button is a statement, which the user can type, click, or run with its single key.

// resumeButton lets a user who has only a mouse end the pause. It is the only button without a
// statement.
var resumeButton = screen.Button{
	Label: "▶ resume", Statement: resumeStatement, Description: "Resume",
}

const resumeStatement = ""

// pressButton runs the statement of a button, or resumes.
func (m *model) pressButton(statement string) tea.Cmd {
	if statement == resumeStatement {
		m.clearSelection()
		return m.togglePause()
	}
	return m.runText(statement)
}

// faultButtons returns the buttons of a paused line, or those of the item that the user has
// clicked.
func (m *model) faultButtons() (groups []screen.ButtonGroup) {
	isPaused := m.playback.state == linePaused
	isOnMessage := m.ui.Focus.Panel == screen.Wire
	isClicked := m.world.Mouse && (isOnMessage || m.selectedCard() >= 0)
	if !isPaused && !isClicked {
		return nil
	}
	menu := m.faultMenu()
	if i := menu.targetNode(); i >= 0 {
		groups = append(groups, menu.nodeButtons(&m.scene.Nodes[i]))
	}
	if i := menu.targetMessage(); i >= 0 && (isPaused || isOnMessage) {
		groups = append(groups, menu.messageButtons(&m.scene.Network.Messages[i]))
	}
	if m.world.Mouse && (isPaused || m.playback.state == scriptPaused) {
		groups = append(groups, screen.ButtonGroup{Buttons: []screen.Button{resumeButton}})
	}
	return groups
}

// faultMenu chooses the node and the message that faults apply to, and builds their statements.
type faultMenu struct {
	scene  *scene.Scene
	status *drive.Status
	focus  screen.Focus
	// ignoresFocus is set if the prompt is open and no card is selected. The focused card is then
	// not the user's choice.
	ignoresFocus bool
	// isEditing is set while letters are text. A button then shows its statement, and not its
	// single key.
	isEditing bool
}

func (m *model) faultMenu() faultMenu {
	return faultMenu{
		scene: m.scene, status: &m.status, focus: m.ui.Focus,
		ignoresFocus: m.prompt.isOpen && !m.ui.State.IsCardSelected(), isEditing: m.isEditing(),
	}
}

// button labels a button with keyLabel, its single key and a verb such as "K kill", or else with
// its statement.
func (f faultMenu) button(keyLabel, statement, description string) screen.Button {
	label := ifElse(f.isEditing, statement, keyLabel)
	return screen.Button{Label: label, Statement: statement, Description: description}
}

func (f faultMenu) nodeButtons(n *scene.Node) (g screen.ButtonGroup) {
	// A single key's label does not name the node.
	if !f.isEditing {
		g.Subject = n.Name
	}
	kill := f.button("K kill", "KILL "+n.Name, "Crash "+n.Name)
	switch n.State {
	case view.NodeDown:
		g.Buttons = []screen.Button{f.button("R recover", recoverStatement(n), "Restart "+n.Name)}
	case scene.Isolated:
		g.Buttons = []screen.Button{kill, f.button("P heal", "HEAL", "Heal the network")}
	default:
		isolate := f.button("P isolate", "PARTITION "+n.Name, "Cut "+n.Name+" off")
		g.Buttons = []screen.Button{kill, isolate}
	}
	if voter := f.voterFor(n.Name); voter != "" {
		keyLabel := ifElse(voter == n.Name, "! vote no", "! "+voter+" votes no")
		voteNo := f.button(keyLabel, f.voteStatement(n), "Make "+voter+" vote no")
		g.Buttons = append(g.Buttons, voteNo)
	}
	return g
}

func (f faultMenu) messageButtons(msg *scene.Message) screen.ButtonGroup {
	g := screen.ButtonGroup{Subject: msg.From + "→" + msg.To}
	name := messageName(msg)
	// An example is: “PREPARE T4” from n1 to n2.
	words := fmt.Sprintf("“%s” from %s to %s", msg.Words, msg.From, msg.To)
	if canBeLost := msg.From != msg.To; canBeLost {
		g.Buttons = append(g.Buttons, f.button("D drop", "DROP "+name, "Lose "+words))
	}
	g.Buttons = append(g.Buttons,
		f.button("* dup", "DUP "+name, "Duplicate "+words),
		f.button("> deliver", "DELIVER "+name, "Deliver "+words))
	return g
}

func recoverStatement(n *scene.Node) string { return "RECOVER " + n.Name }

// partitionStatement isolates a node, or heals the network if the node is already isolated.
func partitionStatement(n *scene.Node) string {
	return ifElse(n.State == scene.Isolated, "HEAL", "PARTITION "+n.Name)
}

// voteStatement makes a node vote no on the commit in flight. If all have voted, it applies to the
// next vote of n.
func (f faultMenu) voteStatement(n *scene.Node) string {
	return "VOTE " + cmp.Or(f.voterFor(n.Name), n.Name) + " NO"
}

// voterFor returns the node for VOTE NO: the given node if it has yet to vote, or else any other
// node that has yet to vote. It returns "" if all have voted.
func (f faultMenu) voterFor(node string) string {
	yetToVote := f.status.Voters
	switch {
	case len(yetToVote) == 0:
		return ""
	case !slices.Contains(yetToVote, node):
		return yetToVote[len(yetToVote)-1]
	}
	return node
}

func messageName(msg *scene.Message) string { return fmt.Sprint("m", msg.ID) }

// targetNode returns the index of the node that the buttons are for, or -1. If no card
// is selected at the prompt, that is the node at which the run has paused, or else one that is
// down, or else the coordinator.
func (f faultMenu) targetNode() int {
	focus, nodes := f.focus, f.scene.Nodes
	switch {
	case focus.Panel != screen.Cards || focus.Item >= len(nodes):
		return -1
	case !f.ignoresFocus:
		return focus.Item
	}
	isPausedAt := func(n scene.Node) bool { return n.Name == f.status.Node }
	for _, isTarget := range []func(scene.Node) bool{isPausedAt, isDown, f.isCoordinating} {
		if i := slices.IndexFunc(nodes, isTarget); i >= 0 {
			return i
		}
	}
	return focus.Item
}

// isCoordinating reports whether a node coordinates a transaction that has begun to commit.
func (f faultMenu) isCoordinating(n scene.Node) bool {
	return slices.Contains(f.scene.Step.Facts.Coordinators, n.Name)
}

// targetMessage returns the index of the selected message, or else of the first one that crosses a
// partition, or else of the first one between two nodes. It returns -1 if there is none.
func (f faultMenu) targetMessage() int {
	inFlight := f.scene.Network.Messages
	if f.focus.Panel == screen.Wire {
		// There may be fewer messages now than when the user selected one.
		return min(f.focus.Item, len(inFlight)-1)
	}
	if i := slices.IndexFunc(inFlight, f.crossesPartition); i >= 0 {
		return i
	}
	return slices.IndexFunc(inFlight, func(msg scene.Message) bool { return msg.From != msg.To })
}

// crossesPartition reports whether exactly one end of msg is in a cut, a set of nodes that
// PARTITION has cut off.
func (f faultMenu) crossesPartition(msg scene.Message) bool {
	return slices.ContainsFunc(f.scene.Network.Cuts, func(side scene.Cut) bool {
		return slices.Contains(side.Nodes, msg.From) != slices.Contains(side.Nodes, msg.To)
	})
}

const firstLineNumber = 1

// runText runs the statement that a shortcut key or a click stands for.
func (m *model) runText(text string) tea.Cmd {
	stmts, errs := lang.ParseLineFor(text, firstLineNumber, m.scene.Names)
	if len(errs) > 0 {
		m.notice = lang.Escape(errs[0].Message)
		return nil
	}
	// If the user works at the prompt, the statement plays event by event, like a typed line.
	if m.prompt.isInUse {
		return m.playShortcut(drive.Line{Text: text, Stmts: stmts})
	}
	return m.runAtOnce(stmts)
}

const noNodeNotice = "select a node first, with 1 to 9 or tab"

// runOnNode runs the statement for the focused node, if there is one.
func (m *model) runOnNode(statement func(*scene.Node) string) tea.Cmd {
	node := m.focusedNode()
	if node == nil {
		m.notice = noNodeNotice
		return nil
	}
	return m.runText(statement(node))
}

// runOnMessage runs DROP, DUP or DELIVER on the selected message, or else on one between two nodes.
func (m *model) runOnMessage(keyword string) tea.Cmd {
	i := m.faultMenu().targetMessage()
	if i < 0 {
		m.notice = "no message is in flight between two nodes: press n until one is"
		return nil
	}
	return m.runText(keyword + " " + messageName(&m.scene.Network.Messages[i]))
}
