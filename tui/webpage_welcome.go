package tui

import (
	"cmp"
	"fmt"
	"slices"
	"unicode"

	tea "charm.land/bubbletea/v2"

	"conclave/explain/txntrace"
	"conclave/explain/why"
	"conclave/repl/course/webpage"
	"conclave/repl/lang"
	"conclave/tui/internal/drive"
	"conclave/tui/internal/scene"
)

// welcome leads a visitor of the web site's first page through one transfer, which plays like a
// line from the prompt. Each choice is a statement, and the HTML panel shows the account of the
// real run.
//
//	opening plays ─▸ pause, votes in flight ─ choice ─▸ ending plays ─▸ time stops
//	                      ▲                                 ▲             │   │
//	                      │                                 └─ recovery ──┘   │
//	                      └──────────────────── another try ──────────────────┘
type welcome struct {
	m *model
	// isInOpening is set until the transfer reaches its pause, or the visitor intervenes.
	isInOpening bool

	// A skipped part runs without delays. Another try skips the opening, and a browser that asks
	// for reduced motion skips both.
	skipsOpeningDelays, skipsEndingDelays bool
}

// The nodes of webpage.WelcomeTransfer.
const (
	welcomeCoordinator = "n1"
	welcomePayer       = "n2"
	welcomePayee       = "n3"

	welcomeVoters = 2 // the payer and the payee
)

var welcomeNodeNames = map[string]string{
	welcomeCoordinator: "the coordinator", welcomePayer: "Bob's node", welcomePayee: "Joe's node",
}

// The speeds before and after the pause; 1 is normal. The opening is slow, because the visitor is
// also reading the caption.
const (
	openingSpeed = 0.25
	endingSpeed  = 1
)

const welcomeIntro = "Bob pays Joe 7 of his 10 coins, in transaction T1. " +
	"Their coins are on nodes n2 and n3. Both must change, or neither."

// start plays the transfer, whose first statement creates a new cluster.
func (w *welcome) start() tea.Cmd {
	w.isInOpening = true
	w.m.closeCommand()
	w.m.playback.speed = openingSpeed
	return w.play(webpage.WelcomeTransfer)
}

// observeInput sees each message before the dashboard handles it. A letter or a paste opens the prompt. A
// visitor who enters or pastes a line has taken over, so the transfer then no longer pauses for a
// choice.
func (w *welcome) observeInput(msg tea.Msg) {
	key, _ := msg.(tea.KeyPressMsg)
	_, isPaste := msg.(tea.PasteMsg)
	isLetter := unicode.IsLetter(firstRune(key))
	if (isLetter || isPaste) && !w.m.isEditing() {
		w.m.prompt.open("")
	}
	entersLine := key.String() == "enter" && !w.m.prompt.isEmpty()
	if entersLine || isPaste {
		w.endOpening()
	}
}

func (w *welcome) endOpening() {
	w.isInOpening = false
	w.m.playback.speed = endingSpeed
}

// intervene plays a fault or a repair of the visitor. The transfer then no longer pauses for a
// choice.
func (w *welcome) intervene(statement string) tea.Cmd {
	w.endOpening()
	return w.play(statement)
}

// play plays statements like a line from the prompt. If they are a fault, the paused transfer then
// resumes.
func (w *welcome) play(text string) tea.Cmd {
	// The text is the program's own, so it has no syntax error.
	stmts, _ := lang.ParseLine(text, firstLineNumber)
	w.m.clearSelection()
	return w.m.playLine(drive.Line{Text: text, Stmts: stmts})
}

// afterUpdate pauses the transfer once both votes are in flight. It also runs the parts that are
// skipped.
func (w *welcome) afterUpdate() tea.Cmd {
	m := w.m
	if m.playback.state != linePlaying || m.jobs.isBusy {
		return nil
	}
	switch {
	case w.isInOpening && len(w.votes()) == welcomeVoters:
		w.endOpening()
		m.pause()
	case !w.isInOpening && w.skipsEndingDelays:
		return m.finishLine()
	case w.isInOpening && w.skipsOpeningDelays:
		// Each job runs one step, so that the transfer can stop at the votes.
		return m.submit(func(d *drive.Driver) error {
			d.Player().Step()
			return nil
		})
	}
	return nil
}

// votes returns the messages that are in flight to the coordinator. Before its decision, they are
// votes.
func (w *welcome) votes() []scene.Message {
	inFlight := slices.Clone(w.m.scene.Network.Messages)
	return slices.DeleteFunc(inFlight, func(msg scene.Message) bool {
		return msg.To != welcomeCoordinator
	})
}

// choose handles a button of the panel. It ignores one that is not among the choices, as after a
// second tap.
func (w *welcome) choose(action webpage.Action) tea.Cmd {
	isChoice := slices.ContainsFunc(w.choices(), func(b webpage.Button) bool {
		return b.Action == action
	})
	switch {
	case !isChoice || w.m.jobs.isBusy:
		return nil
	case action.Text == resumeStatement:
		return w.m.pressButton(resumeStatement)
	case action.Text == webpage.WelcomeTransfer:
		w.skipsOpeningDelays = true
		return w.start()
	}
	return w.intervene(action.Text)
}

// txnAccount returns the account of the transfer, or nil before it has begun.
func (w *welcome) txnAccount() *why.Account { return w.m.scene.Step.Facts.Account }

// isUndisturbed reports whether the transfer is undecided, and has met no fault.
func (w *welcome) isUndisturbed() bool {
	a := w.txnAccount()
	s := w.m.scene
	if a == nil {
		return true
	}
	hasPartition := len(s.Network.Cuts) > 0
	hasFault := len(a.Faults) > 0 || slices.ContainsFunc(s.Nodes, isDown) || hasPartition
	return !hasFault && (a.State == txntrace.Open || a.State == txntrace.Committing)
}

// isAtChoice reports whether the transfer is paused with both votes in flight.
func (w *welcome) isAtChoice() bool {
	return w.m.playback.state == linePaused && w.isUndisturbed() && len(w.votes()) == welcomeVoters
}

// choices returns the large buttons of the panel.
func (w *welcome) choices() (buttons []webpage.Button) {
	add := func(label, statement string) {
		action := webpage.Action{Name: "choose", Text: statement}
		buttons = append(buttons, webpage.Button{Label: label, Action: action})
	}
	switch {
	case w.m.playback.state == linePlaying:
		// There is no choice until the line stops.
	case w.isAtChoice():
		add("Crash the coordinator", "KILL "+welcomeCoordinator)
		lastVote := &w.votes()[welcomeVoters-1]
		add("Lose a vote", "DROP "+messageName(lastVote))
		add("Crash Joe's node", "KILL "+welcomePayee)
		add("Let it commit", resumeStatement)
	case w.m.playback.state == linePaused:
		add("Go on", resumeStatement)
	case w.txnAccount() == nil:
		// The visitor has replaced the cluster.
		add("Try another ending", webpage.WelcomeTransfer)
	default:
		for _, node := range w.m.scene.Nodes {
			if isDown(node) {
				add("Restart "+cmp.Or(welcomeNodeNames[node.Name], node.Name), "RECOVER "+node.Name)
			}
		}
		hasPartition := len(w.m.scene.Network.Cuts) > 0
		// Healing matters only while a node still waits for the outcome.
		if hasPartition && !w.txnAccount().IsSettled {
			add("Heal the network", "HEAL")
		}
		add("Try another ending", webpage.WelcomeTransfer)
	}
	return buttons
}

// addTo adds the welcome to what the panel shows.
func (w *welcome) addTo(v *webpage.View) {
	v.Welcome = &webpage.Welcome{Choices: w.choices()}
	switch {
	case w.isAtChoice():
		v.Welcome.Caption = []string{welcomeIntro,
			"Both nodes have sent a yes vote to the coordinator, n1. What happens next?"}
	case w.isUndisturbed() && w.isInOpening:
		v.Welcome.Caption = []string{welcomeIntro, "So the coordinator, n1, asks both to vote."}
	case w.txnAccount() != nil:
		v.Account = webpage.AccountOf(w.txnAccount())
		v.Welcome.HasStopped = !w.m.hasLineInFlight()
		v.Welcome.Balances = w.balances()
	}
}

// balances says what the run has done to the coins. It returns "" until the line and its clock have
// ended.
func (w *welcome) balances() string {
	if w.m.hasLineInFlight() {
		return ""
	}
	// coins has only the usable balances: on a live node, and without an undecided write.
	coins, isDeleted := map[string]string{}, map[string]bool{}
	for _, n := range w.m.scene.Nodes {
		for _, k := range n.Keys {
			if !isDown(n) && k.Intent == nil && len(k.Versions) > 0 {
				newest := k.Versions[0]
				coins[k.Name] = newest.Value
				isDeleted[k.Name] = newest.Deleted
			}
		}
	}
	describe := func(key, owner string) string {
		switch {
		case isDeleted[key]:
			return owner + "'s account is deleted."
		case coins[key] == "":
			return "No one can use " + owner + "'s coins for now."
		}
		return owner + " has " + coins[key] + " coins."
	}
	bob, joe := coins["bob"], coins["joe"]
	switch {
	case isDeleted["bob"] || isDeleted["joe"]:
		return describe("bob", "Bob") + " " + describe("joe", "Joe")
	case bob != "" && joe != "" && w.txnAccount().State == txntrace.Committed:
		return fmt.Sprintf("Bob now has %s coins, and Joe has %s.", bob, joe)
	case bob != "" && joe != "":
		return fmt.Sprintf("Bob still has %s coins, and Joe has %s.", bob, joe)
	case bob != "":
		return fmt.Sprintf("Bob has %s coins. No one can use Joe's for now.", bob)
	case joe != "":
		return fmt.Sprintf("Joe has %s coins. No one can use Bob's for now.", joe)
	}
	return "No one can use Bob's or Joe's coins for now."
}
