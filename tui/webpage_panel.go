package tui

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/repl/course/lesson"
	"conclave/repl/course/quiz"
	"conclave/repl/course/syllabus"
	"conclave/repl/course/webpage"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/tui/internal/drive"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/screen"
	"conclave/util/text/phrase"
)

// This file builds the content of the web page's panel, the HTML beside the terminal. The panel has
// the captions, the questions and the buttons, and repeats the screen in sentences for a screen
// reader.

// showsScript reports whether there is a script with any steps, whose captions the panel shows.
func (p *pageModel) showsScript() bool { return p.dash.scene.Step.Count > 0 }

// panelView returns what the panel shows beside s, which is p.dash.scene with the notice and the
// question added.
func (p *pageModel) panelView(s *scene.Scene) webpage.View {
	hasSelection := p.dash.selectedCard() >= 0 || p.dash.ui.Focus != defaultFocus
	// The welcome plays a line of its own.
	hasUserLineInFlight := p.dash.hasLineInFlight() && p.welcome == nil
	view := webpage.View{
		Nodes:       describeNodes(s),
		Overlay:     p.describeOverlay(),
		Revision:    p.revision,
		IsDashboard: true,
		IsPlaying:   s.Mode == scene.Playing,
		// Unless the dashboard uses tab, that key moves the browser's focus.
		UsesTab: p.dash.isEditing() || hasSelection || hasUserLineInFlight,
	}
	// Without a selection, the welcome offers only its own choices.
	if p.welcome == nil || hasSelection {
		view.Buttons = p.panelButtons()
	}
	account := s.Step.Facts.Account
	switch {
	case p.welcome != nil:
		// Typing leaves the guided transfer for the prompt.
		view.IsWelcome = !p.dash.isEditing()
		p.welcome.addTo(&view)
	case p.showsScript():
		// Unlike s.Caption, this caption does not include the question.
		caption := p.dash.scene.Caption
		// The account replaces a script's caption that no longer applies.
		isReplaced := s.Step.Facts.IsCaptionOfAccount
		isUnexplained := len(caption) == 0 && p.dash.scene.OffScript
		if isReplaced || (account != nil && isUnexplained) {
			view.Account = webpage.AccountOf(account)
			caption = nil
		}
		view.Lesson = p.lessonView(p.dash.questions.script, caption)
	case account != nil:
		view.Account = webpage.AccountOf(account)
	}
	if q := p.dash.questions.current; q != nil {
		view.Question = quiz.ForPage(q.Ask, p.dash.questions.answers[q.index])
		view.Question.Picked = p.dash.questions.picked
	}
	return view
}

// describeLoad returns the state of the LOAD in progress, which has no result yet, or "" if there is none.
func (p *pageModel) describeLoad() string {
	load := p.dash.load
	switch {
	case load == nil:
		return ""
	case load.isWaiting():
		return "The LOAD is paused."
	}
	return "The LOAD is running. Space pauses it."
}

// describeOverlay returns the text of the top overlay if that is the help or a message, and otherwise nil.
func (p *pageModel) describeOverlay() (list []string) {
	overlays, ui := p.dash.overlays, &p.dash.ui
	addHints := func(hints []screen.Hint) {
		for _, hint := range hints {
			list = append(list, sentence(keyNames.Replace(hint.Key)+": "+hint.Words))
		}
	}
	switch {
	case overlays.isTop(screen.Words):
		list = append([]string{sentence(overlays.top().Title)}, overlays.top().Text...)
	case overlays.isTop(screen.HelpKeys):
		list = []string{"Help."}
		addHints(ui.State.Terms)
		for _, group := range ui.Help {
			list = append(list, sentence(group.Title))
			addHints(group.Keys)
		}
	default:
		return nil
	}
	return append(list, "Escape closes this.")
}

// keyNames names the keys that the help has as symbols.
var keyNames = strings.NewReplacer("↑", " up arrow ", "↓", " down arrow ", "←", " left arrow ", "→", " right arrow ")

// panelButtons returns the panel's buttons for the faults that apply now, such as KILL n1, and for
// going back.
func (p *pageModel) panelButtons() (buttons []webpage.Button) {
	for _, group := range p.dash.faultButtons() {
		for _, button := range group.Buttons {
			action := webpage.Action{Name: "run", Text: button.Statement}
			buttons = append(buttons, webpage.Button{Label: button.Description, Action: action})
		}
	}
	status := &p.dash.status
	isIdlePrompt := p.dash.prompt.isInUse && !p.dash.hasLineInFlight() && p.welcome == nil
	// Going back needs a button, because a phone has no arrow keys.
	if isIdlePrompt && status.HasCommit && status.CanGoBack {
		revisit := webpage.Action{Name: "revisit"}
		buttons = append(buttons, webpage.Button{Label: "Go back into the commit", Action: revisit})
	}
	return buttons
}

func (p *pageModel) lessonView(script *drive.Script, caption []string) *webpage.Lesson {
	heading := lesson.Of(script.Name, script.Source())
	step := &p.dash.scene.Step
	l := &webpage.Lesson{
		Step: step.Number, Answers: p.dash.questions.answers,
		Number: heading.Number, Title: cmp.Or(heading.Title, heading.Name), Steps: step.Count,
		HasEnded: p.dash.questions.isFinished(), IsOffScript: p.dash.scene.OffScript,
	}
	l.AddCaption(caption...)
	// The statements that a lesson's last caption suggests stay available after the user has tried
	// one.
	if l.HasEnded && l.IsOffScript && webpage.Suggestions(caption) == nil {
		l.AddCaption(webpage.Suggestions(captionsOf(script))...)
	}
	isTitlePage, isInCourse := step.Number == 0, heading.Number > 0
	if isTitlePage && isInCourse {
		l.AddCaption(syllabus.Summary(heading.Name))
	}
	if score := p.dash.questions.score(); l.HasEnded && score != (quiz.Score{}) {
		l.Score = score.String()
	}
	return l
}

func captionsOf(script *drive.Script) (lines []string) {
	for _, st := range script.Statements() {
		if say, isSay := st.Node.(lang.Say); isSay {
			lines = append(lines, say.Text)
		}
	}
	return lines
}

// DescribeNodes returns a paragraph for each node of the sessions' cluster, with what its card
// shows.
func DescribeNodes(s *session.Sessions) []string {
	const maxKeysPerNode = 12
	return describeNodes(drive.New(s, nil).Scene(drive.Room{Rows: maxKeysPerNode}))
}

// sentence joins the clauses that are not empty.
func sentence(clauses ...string) string {
	clauses = slices.DeleteFunc(clauses, func(c string) bool { return c == "" })
	return strings.TrimSuffix(strings.TrimSpace(strings.Join(clauses, ", ")), ".") + "."
}

// describeMissingRule returns a sentence on the rule that the cluster leaves out, or nil.
func describeMissingRule(s *scene.Scene) []string {
	if s.Step.MissingRule == "" {
		return nil
	}
	return []string{"The rule " + s.Step.MissingRule + " is left out."}
}

// describeNodes returns a paragraph for each node, after one for the rule that they all leave out, if any.
func describeNodes(s *scene.Scene) []string {
	list := describeMissingRule(s)
	for i := range s.Nodes {
		n := &s.Nodes[i]
		text := []string{sentence(n.Name+" is "+n.State, n.Reason)}
		for _, g := range s.Groups {
			if replica := g.On(n.Name); replica != nil {
				text = append(text,
					fmt.Sprintf("In %s it is %s, in term %d.", g.Name, replica.Role, replica.Term))
			}
		}
		text = slices.Concat(text, describeRoles(n, &s.Step), describeData(n, &s.Step))
		list = append(list, strings.Join(text, " "))
	}
	return list
}

// describeRoles returns sentences about a node's open transactions, and about the outcome of
// step.Subject, the transaction that the cards follow, if that is no longer open on the node.
func describeRoles(n *scene.Node, step *scene.Step) (text []string) {
	phase := step.Cards[n.Name].Phase
	// If the node is down, only its log tells the outcome, and describeData covers the log.
	isNodeDown := phase.Role == scene.OnDisk
	isInSubject := phase.State != ""
	needsOutcome := isInSubject && !isNodeDown
	for _, r := range n.Roles {
		// Part is "coordinator" or "participant".
		text = append(text, sentence("It is "+r.Part+" of "+step.TxnName(r.Txn), r.Phase, r.Detail))
		needsOutcome = needsOutcome && r.Txn != step.Subject
	}
	if needsOutcome {
		role := "It is " + phase.Role + " of " + step.TxnName(step.Subject)
		text = append(text, sentence(role, phase.State))
	}
	return text
}

// describeData returns sentences about the keys, the locks and the log of a node.
func describeData(n *scene.Node, step *scene.Step) (text []string) {
	valueOf := func(value string, isDeleted bool) string {
		return ifElse(isDeleted, "deleted", value)
	}
	for _, k := range n.Keys {
		if len(k.Versions) > 0 {
			newest := k.Versions[0]
			value := valueOf(newest.Value, newest.Deleted)
			text = append(text, sentence("Key "+k.Name+" is "+value))
		}
		// An intent with Read set is only the lock of a prepared read, and not a write.
		if in := k.Intent; in != nil && !in.Read {
			text = append(text, fmt.Sprintf("%s has an intent on %s: %s.", in.TxnName, k.Name,
				valueOf(in.Value, in.Deleted)))
		}
	}
	if n.KeysHidden > 0 {
		text = append(text, sentence("It has "+phrase.Count(n.KeysHidden, "more key")))
	}
	for _, l := range n.Locks {
		var names []string
		for _, id := range l.Waiters {
			names = append(names, step.NameOfID(id))
		}
		waiters := onlyIf(names != nil, "for which "+phrase.Who(names, "waits", "wait"))
		text = append(text, sentence(step.TxnName(l.Holder)+" has locked "+l.Key, waiters))
	}
	if len(n.Log) > 0 {
		last, state := n.Log[len(n.Log)-1], ""
		if hasTxn := last.Txn != 0; hasTxn {
			last.Type += " of " + last.TxnName
		}
		if last.Lost {
			state = "lost in the crash"
		} else if !last.Synced {
			state = "not synced"
		}
		text = append(text, sentence("Its last log record is "+last.Type, state))
	}
	return text
}
