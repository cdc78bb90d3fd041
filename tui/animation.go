package tui

import (
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"conclave/engine/view"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/screen"
	"conclave/tui/internal/style"
)

// After a job, the messages on the screen first move to their new positions, and only then is the
// new scene shown. A card therefore never shows the effect of a message that has not visibly
// arrived. Any key ends the animation at once.
const (
	// An animation lasts between these bounds of real time, even if no virtual time passes.
	minAnimation   = 260 * time.Millisecond
	maxAnimation   = 900 * time.Millisecond
	animationFrame = 40 * time.Millisecond // interval between frames
)

// animation is the transition from the current scene to the result of a job.
type animation struct {
	result jobResult
	// partPerFrame is added in each frame to ui.Ahead.Part, the progress from 0 to 1.
	partPerFrame float64
}

// animationTick triggers the next frame of an animation.
type animationTick struct{ animation *animation }

// isAnimated reports whether messages move across the screen. A user who wants no colours gets no
// motion.
func (m *model) isAnimated() bool { return m.profile != style.NoColour && m.styles.Name != "plain" }

// startAnimation starts moving the messages to their positions in result. It returns nil if there
// is nothing to animate.
func (m *model) startAnimation(result jobResult) tea.Cmd {
	p, shown, next := &m.playback, m.scene, result.scene
	// An animation would delay the next job.
	hasNextJob := len(m.jobs.queue) > 0 || p.state == runningToEnd
	showsLoadChart := shown.Load != nil
	areMessagesHidden := m.isTooSmall() || m.overlays.isOpen() || showsLoadChart
	if m.mustQuit() || hasNextJob || areMessagesHidden {
		return nil
	}
	// An error is a notice, which is shown at once.
	if !m.isAnimated() || result.err != nil {
		return nil
	}
	arriving, anyMoves := arrivingMessages(shown, next)
	// Playback has moved the messages during its wait for this event: always for a line, and for a
	// script if the event takes virtual time.
	isAlreadyShown := p.state == linePlaying || (p.state == scriptPlaying && next.Now > shown.Now)
	if isAlreadyShown || (!anyMoves && !timersCountDown(shown, next)) {
		return nil
	}
	virtualTime := next.Now - shown.Now
	realTime := virtualTime * realPerVirtualTime
	duration := min(max(realTime, minAnimation), maxAnimation)
	if p.state.isAutoplay() {
		duration = p.atSpeed(duration)
	}
	partPerFrame := float64(animationFrame) / float64(max(duration, animationFrame))
	m.animation = &animation{result: result, partPerFrame: partPerFrame}
	m.ui.Ahead = &screen.Ahead{Now: next.Now, Arriving: arriving, Part: partPerFrame}
	return after(animationFrame, animationTick{m.animation})
}

// timersCountDown reports whether time passes while the Raft view shows an election timer.
func timersCountDown(shown, next *scene.Scene) bool {
	hasTimer := func(r view.RaftReplica) bool { return r.Deadline != 0 }
	showsTimer := shown.Raft != nil && slices.ContainsFunc(shown.Raft.Table.Replicas, hasTimer)
	return showsTimer && next.Now > shown.Now
}

// arrivingMessages returns the messages that are in flight in shown and have been delivered or lost
// in next, and reports whether any message moves. A node's message to itself moves only if time
// passes.
func arrivingMessages(shown, next *scene.Scene) (ids []uint64, anyMoves bool) {
	if hasGoneBack := next.Now < shown.Now; hasGoneBack {
		return nil, false
	}
	timePasses := next.Now > shown.Now
	deliveredOrLost, stillInFlight := next.Network.Last, next.Network.Messages
	for _, sent := range shown.Network.Messages {
		sameID := func(m scene.Message) bool { return m.ID == sent.ID }
		switch {
		case slices.ContainsFunc(deliveredOrLost, sameID):
			ids = append(ids, sent.ID)
			anyMoves = anyMoves || timePasses || sent.From != sent.To
		case timePasses && slices.ContainsFunc(stillInFlight, sameID):
			anyMoves = true
		}
	}
	return ids, anyMoves
}

// handleAnimationTick advances the animation, and finishes it after the last frame.
func (m *model) handleAnimationTick(t animationTick) tea.Cmd {
	if t.animation != m.animation {
		// A key has ended that animation.
		return nil
	}
	m.ui.Ahead.Part += m.animation.partPerFrame
	if m.ui.Ahead.Part < 1 {
		return after(animationFrame, animationTick{m.animation})
	}
	return m.finishAnimation()
}

// finishAnimation ends the animation, if there is one, and shows its target scene.
func (m *model) finishAnimation() tea.Cmd {
	anim := m.animation
	if anim == nil {
		return nil
	}
	m.animation = nil
	m.ui.Ahead = nil
	return m.applyResult(anim.result)
}
