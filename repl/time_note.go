package repl

import (
	"fmt"
	"slices"
	"time"

	"conclave/engine"
	"conclave/engine/tooling"
	"conclave/util/text/phrase"
)

// noteTime names ADVANCE when the cluster begins to need only time, which does not pass at the prompt.
func (p *promptLoop) noteTime() {
	c := p.sess.Load().Cluster()
	if c == nil || p.text == nil || p.tty.Ahead() { // in a paste, only the last line gets a note
		return
	}
	if !c.Auto() || c.Paused() {
		return
	}
	effect, after := effectOfTime(c)
	if effect != "" && effect != p.notedEffect {
		p.note(fmt.Sprintf("time stands still: ADVANCE %s lets %s", after, effect))
	}
	p.notedEffect = effect
}

// effectOfTime returns the first change that needs only time, or "", and a time that allows for it.
func effectOfTime(c *engine.Cluster) (effect string, after time.Duration) {
	var doubts []engine.InDoubtView
	for _, t := range c.Tooling().Pending().Timers {
		if !t.IsNeeded {
			continue
		}
		if doubts == nil {
			doubts = c.InDoubt()
		}
		if effect := effectOfTimer(c, t, doubts); effect != "" {
			const forReplies = time.Second
			return effect, time.Duration(t.Deadline-c.Now()).Round(time.Second) + forReplies
		}
	}
	return "", 0
}

// effectOfTimer says what a timer leads to. It returns "" for a retry that cannot succeed.
func effectOfTimer(c *engine.Cluster, t tooling.Timer, doubts []engine.InDoubtView) string {
	switch t.Purpose {
	case tooling.LockLease, tooling.LockTimeout, tooling.LockTTL:
		return fmt.Sprintf("the %s of %s expire", t.Purpose, phrase.Txn(t.Txn))
	case tooling.Election:
		g := groupOf(c, t.Range)
		if slices.Contains(g.Majority, t.Node) && !(g.Serves && slices.Contains(g.Majority, g.Leader)) {
			return t.Range + " elect a leader"
		}
		return ""
	}
	doubtOn := func(node string) int {
		return slices.IndexFunc(doubts, func(d engine.InDoubtView) bool { return d.Txn == t.Txn && d.Node == node })
	}
	i := doubtOn(t.Node)
	if i < 0 {
		return ""
	}
	d := &doubts[i]
	knows := func(peer string) bool { return c.Reaches(d.Node, peer) && doubtOn(peer) < 0 }
	canLearn := d.Reachable || slices.ContainsFunc(d.Others, knows)
	if d.Anchor != "" {
		canLearn = slices.Contains(groupOf(c, d.Anchor).Majority, d.Node)
	}
	if canDecide := d.Terminates && !d.WasDown; canLearn || canDecide {
		return d.Node + " resolve " + phrase.Txn(d.Txn)
	}
	return ""
}

// groupOf returns the Raft group of a range, or the zero value.
func groupOf(c *engine.Cluster, name string) engine.GroupView {
	for _, g := range c.Groups() {
		if g.Range == name {
			return g
		}
	}
	return engine.GroupView{}
}
