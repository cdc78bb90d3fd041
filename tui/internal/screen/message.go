package screen

import (
	"fmt"
	"slices"
	"time"

	"conclave/engine/view"
	"conclave/tui/internal/canvas"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/util/text/phrase"
)

// This file draws a message as an arrow whose head moves while the message is in flight. Words is
// its full label, and Labels has shorter ones. It is sent at Sent and due at At. Its Fate is ""
// while it is in flight; it is lost if the network drops it, and refused if its receiver is down.

// message is a scene.Message with its drawing state.
type message struct {
	*scene.Message
	isSelected bool   // by the user
	isListed   bool   // the latest statement is MESSAGES, and its table has this message
	isFinished bool   // delivered, refused or lost in the last step
	progress   int    // the distance travelled, from 0 to fullProgress
	prefix     string // names the sender or receiver if it has no card
}

// isHeartbeat reports whether m is a Raft heartbeat, which is dim even when it is new.
func (m *message) isHeartbeat() bool { return m.Kind == view.MsgHeartbeat }

// fullProgress is the progress of a message that has reached its receiver.
const fullProgress = 1000

// messageInFlight returns the message with an index in scene.Network.Messages.
func (p *painter) messageInFlight(i int) message {
	m := &p.s.Network.Messages[i]
	mark := scene.Mark{Kind: scene.MarkMessage, Name: fmt.Sprint("m", m.ID)}
	return message{
		Message: m, isSelected: p.ui.Focus == Focus{Wire, i}, progress: p.progressOf(m),
		isListed: slices.Contains(p.s.Step.Marks, mark),
	}
}

// hasFailed reports whether the message was lost or refused.
func (m message) hasFailed() bool { return m.Fate == scene.Lost || m.Fate == scene.Refused }

// drawMessage draws a message on an arrow. Its label moves with the arrowhead:
//
//	├─────────── PREPARE ─▸╌╌╌╌╌╌│
//	 └travelled┘└ moving ─┘
func drawMessage(a canvas.Area, y int, ar arrow, m message) {
	if m.isListed {
		a.Put(0, y, listedMark, style.Accent)
	}
	if ar.from == ar.to {
		drawSelfMessage(a, y, ar.from, m)
		return
	}
	joint, head := ar.symbols()
	if m.hasFailed() {
		head = "✗"
	}
	start, room := ar.shaft()
	end := start + room
	// One dash always remains, or the message would look delivered.
	if !m.isFinished {
		room--
	}
	label := padded(m.label(room - arrowheadWidth - labelPadding))
	moving := phrase.Width(label) + arrowheadWidth
	travelled := (room - moving) * m.shownProgress() / fullProgress
	// The line of a lost message ends at the cross.
	if m.Fate == scene.Lost {
		a.Across(start, end, y, " ", style.Text)
	} else {
		a.Across(start, end, y, "╌", style.Line)
	}
	if ar.from < ar.to {
		a.Across(start, start+travelled, y, "─", style.Dim)
		a.Put(start+travelled, y, label+"─"+head, m.ink())
	} else {
		a.Across(end-travelled, end, y, "─", style.Dim)
		a.PutRight(end-travelled, y, head+"─"+label, m.ink())
	}
	putJoint(a, ar.from, y, joint, style.Line)
}

// drawSelfMessage draws a message from a node to itself.
func drawSelfMessage(a canvas.Area, y, x int, m message) {
	putJoint(a, x, y, "├", style.Line)
	if text := "↺ " + m.fullLabel(); x+1+phrase.Width(text) > a.W {
		a.PutRight(x, y, text, m.ink())
	} else {
		a.Put(x+1, y, text, m.ink())
	}
}

// suffix returns what follows the label: the message's fate, unless it has simply arrived.
func (m message) suffix() string {
	switch m.Fate {
	case "", scene.Arrived:
		return ""
	case scene.Refused:
		// The word "refused" would read as a no vote.
		return ", " + m.To + " is down"
	}
	return ", " + m.Fate
}

func (m message) fullLabel() string {
	text := m.prefix + m.Words + m.suffix()
	if m.isSelected {
		text = "[" + text + "]"
	}
	return text
}

// label returns the longest label that fits in w cells. The message's fate is the last part to be
// dropped. A label with brackets or a prefix is cut instead, because the shorter labels lack those.
func (m message) label(w int) string {
	all := m.fullLabel()
	if phrase.Width(all) <= w || m.isSelected || m.prefix != "" {
		return phrase.Cut(all, w)
	}
	labels := view.Items(m.Labels)
	withFate := affix("", labels, m.suffix())
	return longestFit(w, slices.Concat(withFate, labels, []string{phrase.Cut(all, w)})...)
}

func (m message) ink() style.Ink {
	switch {
	case m.isSelected || m.isListed:
		return style.BandAccent
	case m.hasFailed():
		return style.Bad
	case m.isHeartbeat():
		return style.Dim
	}
	return highlight(inkOf(m.Tone), m.Changed || m.isFinished)
}

// shownProgress returns the progress of the arrowhead. That of a lost message stops a little past
// halfway.
func (m message) shownProgress() int {
	switch {
	case m.Fate == scene.Lost:
		return fullProgress * 6 / 10
	case m.isFinished:
		return fullProgress
	}
	return m.progress
}

// progressOf returns how far a message in flight has travelled. A message with no
// latency stays at its sender until the animation moves it.
func (p *painter) progressOf(m *scene.Message) int {
	now, anim := p.displayTime(), p.ui.Ahead
	isInstant := m.At <= m.Sent
	switch {
	case isInstant && anim != nil && slices.Contains(anim.Arriving, m.ID):
		return int(fullProgress * anim.Part)
	case isInstant || now <= m.Sent:
		return 0
	case now >= m.At:
		return fullProgress
	}
	return int((now - m.Sent) * fullProgress / (m.At - m.Sent))
}

// displayTime returns the virtual time to display, interpolated during an animation. UI.Ahead is
// the animation, or nil: its Now is the time of the next scene, and its Part, from 0 to 1, says how
// far it has got.
func (p *painter) displayTime() time.Duration {
	anim := p.ui.Ahead
	if anim == nil || anim.Now <= p.s.Now {
		return p.s.Now
	}
	return p.s.Now + time.Duration(anim.Part*float64(anim.Now-p.s.Now))
}

// withWords returns a copy of m with another full label. The scene's message stays as it is.
func (m message) withWords(words string) message {
	relabelled := *m.Message
	relabelled.Words = words
	m.Message = &relabelled
	return m
}

// withSuffix returns a copy of m with text after each of its labels.
func (m message) withSuffix(text string) message {
	m = m.withWords(m.Words + text)
	m.Labels = view.ListOf(affix("", view.Items(m.Labels), text)...)
	return m
}
