package screen

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
	"conclave/explain/sequence"
	"conclave/explain/why"
	"conclave/repl/diagram"
	"conclave/tui/internal/canvas"
	"conclave/tui/internal/scene"
	"conclave/util/testutil/testsize"
)

// These tests compare each shortened diagram with the events of the sequence model. They disregard
// the rounds that the model has assigned, which are under test too.

// randomCommit returns a cluster in which n1 has coordinated T1, with delays, a fault, and perhaps
// its repair.
func randomCommit(t *testing.T, seed int) *engine.Cluster {
	r := rand.New(rand.NewPCG(uint64(seed), 1))
	protocols := []engine.Protocol{
		engine.TwoPhase,
		engine.BasicTwoPhase,
		engine.ThreePhase,
		engine.Percolator,
		engine.NoProtocol,
	}
	options := engine.Options{Nodes: 3 + r.IntN(3), Seed: r.Uint64(), Trace: 1 << 12}
	options.Settings.Protocol = protocols[seed%len(protocols)]
	if options.Settings.Protocol == engine.TwoPhase && r.IntN(3) == 0 {
		options.Replicas = 3
	}
	if r.IntN(2) > 0 {
		options.Settings.LatencyMin, options.Settings.LatencyMax = time.Millisecond,
			9*time.Millisecond
	}
	c, err := engine.New(options)
	if err != nil {
		t.Fatal(err)
	}
	x, _ := c.Begin(engine.TxnOptions{Node: "n1"})
	for _, key := range []string{"bob", "joe", "pat", "zoe"}[r.IntN(2):] {
		x.Put(key, "1")
	}
	other := fmt.Sprint("n", 2+r.IntN(options.Nodes-1))
	crashes := [][2]string{
		{"n1", "prepare.sent"},
		{"n1", "votes.in"},
		{"n1", "decision.logged"},
		{"n1", "decision.sent.first"},
		{other, "prepare.logged"},
		{other, "vote.sent"},
		{other, "decision.received"},
		{other, "onephase.logged"},
	}
	crash := crashes[r.IntN(len(crashes))]
	c.KillAt(crash[0], crash[1], 1)
	switch r.IntN(6) {
	case 0:
		c.Drop(other, "n1", 1)
	case 1:
		c.Drop("n1", other, 1)
	case 2:
		c.Duplicate(other, "n1", 2)
	}
	c.Settle(x.Submit(engine.Op{Kind: engine.OpCommit}))
	c.Advance(300 * time.Millisecond)
	if r.IntN(4) > 0 {
		c.Recover(crash[0])
		c.Advance(time.Second)
	}
	return c
}

// endingScene returns the scene of the ending of T1.
func endingScene(c *engine.Cluster) *scene.Scene {
	s := sceneOf(len(c.NodeNames()))
	s.Diagram = diagram.Of(c.Trace(0), c.NodeNames(), 1)
	s.Step.IsEnding = true
	facts := &s.Step.Facts
	facts.Account = why.Of(c, 1, nil)
	facts.Tail = *sequence.ReadTail(c.Trace(0), c.Replicas() > 1)
	return s
}

func TestShortenedDiagramsAreTrue(t *testing.T) {
	for seed := range testsize.Seeds(t, testsize.Scale(10, 45, 600)) {
		w := []int{60, 80, 61 + seed%60}[seed/5%3]
		p := newPainter(endingScene(randomCommit(t, seed)), new(UI), w, 40, plainStyles)
		model := p.newSequenceDiagram(p.newSequence())
		for h := max(model.heights()[levelEssential], 1); h < 20; h++ {
			rows, omitted := model.fit(h)
			picture := canvas.New(w, h)
			p.drawSequence(picture.All(), model)
			faults := slices.Concat(roundFaults(model.Events, rows), orderFaults(rows))
			faults = append(faults, missingDecisiveEvents(model.Events, rows)...)
			if len(rows) < h && omitted > 0 && !omitsOnlyPeerInquiries(model.Events, omitted) {
				faults = append(faults, "a row is blank, and an event is omitted")
			}
			if len(rows) > h {
				faults = append(faults, "rows have scrolled off")
				rows = nil
			}
			for y, row := range rows {
				faults = append(faults, labelFaults(row, strings.Split(picture.Text(), "\n")[y])...)
			}
			if faults != nil {
				t.Errorf("seed %d at %dx%d: %q\n%s", seed, w, h, faults, picture.Text())
				break
			}
			if omitted == 0 {
				break
			}
		}
	}
}

// missingDecisiveEvents finds the faults, commit points and votes that no row shows.
func missingDecisiveEvents(all []event, rows [][]event) (faults []string) {
	drawn := slices.Concat(rows...)
	for _, e := range all {
		isVote := e.Type == view.MsgVote && e.From != e.To && e.Kind == sequence.Message
		isDecisive := e.IsFault() || e.Kind == sequence.CommitPoint || isVote
		showsIt := func(o event) bool {
			return o.From == e.From && o.Type == e.Type && (isVote || o.Seq == e.Seq)
		}
		if isDecisive && !slices.ContainsFunc(drawn, showsIt) {
			faults = append(faults, nameOf(&e)+" is missing")
		}
	}
	return faults
}

// omitsOnlyPeerInquiries reports whether the omitted events are one round in which three or more
// peers ask each other. That round can be taller than all the other rows together.
func omitsOnlyPeerInquiries(all []event, numOmitted int) bool {
	const messagesOfThreePeers = 12
	return numOmitted >= messagesOfThreePeers && slices.ContainsFunc(all, func(e event) bool {
		return e.Type == view.MsgAskPeer && len(e.Round.Events) == numOmitted
	})
}

func nameOf(e *event) string {
	return fmt.Sprint(e.ShortestLabel(), " ", e.From, ">", e.To, " #", e.Seq)
}

var requestTypes = map[string][]string{
	view.MsgVote:         {view.MsgPrepare},
	view.MsgPrecommitAck: {view.MsgPrecommit},
	view.MsgAck:          {view.MsgCommit, view.MsgAbort},
	view.MsgStateReply:   {view.MsgAskPeer, view.MsgStateRequest, view.MsgPrecommit},
}

// roundFaults finds the parts of rounds: a broadcast without one of its messages, a vote without
// the others, a reply without its request, and an inquiry without its answer.
func roundFaults(all []event, rows [][]event) (faults []string) {
	var drawn []event
	for _, row := range rows {
		drawn = append(drawn, row...)
	}
	for _, e := range all {
		isDrawn := slices.ContainsFunc(drawn, func(o event) bool {
			return o.Seq == e.Seq && o.To == e.To
		})
		isPeer := func(o event) bool {
			isTogether := o.Time == e.Time && e.Cause == 0 && o.Subject == e.Subject &&
				o.Txn == e.Txn
			isBroadcast := isTogether && (o.From == e.From || e.IsInquiry()) &&
				!protocol.IsRaft(e.Type)
			isVote := e.Type == view.MsgVote && o.Cause != e.Cause &&
				requestAt(all, &o) == requestAt(all, &e)
			return o.IsMessage() && o.Kind != sequence.Arrival && o.From != o.To &&
				o.Type == e.Type && (isBroadcast || isVote)
		}
		isRequest := func(o event) bool {
			isReverse := o.From == e.To && o.To == e.From && o.Seq < e.Seq
			return isReverse && (o.Seq == e.Cause || slices.Contains(requestTypes[e.Type], o.Type))
		}
		isItsInquiry := func(o event) bool { return o.IsInquiry() && o.Origin == e.Cause }
		switch {
		case !e.IsMessage() || e.From == e.To, e.Kind == sequence.Arrival:
			// A duplicate adds nothing to its round.
		case !isDrawn && e.Subject == sequence.SubjectRecoveryInquiry:
			faults = append(faults, nameOf(&e)+" is missing after the restart")
		case !isDrawn && slices.ContainsFunc(drawn, isPeer):
			faults = append(faults, nameOf(&e)+" is missing from its round")
		case !isDrawn && slices.ContainsFunc(drawn, isItsInquiry):
			faults = append(faults, nameOf(&e)+" is missing, and its inquiry is drawn")
		case isDrawn && e.Cause != 0 && !slices.ContainsFunc(drawn, isRequest):
			faults = append(faults, nameOf(&e)+" has no request")
		}
	}
	return faults
}

// requestAt returns the time at which the request of a reply was sent.
func requestAt(all []event, reply *event) time.Duration {
	if i := slices.IndexFunc(all, func(e event) bool { return e.Origin == reply.Cause }); i >= 0 {
		return all[i].Time
	}
	return -1
}

// orderFaults finds an effect above its cause, and an event on the wrong side of a mark on its own
// lifeline.
func orderFaults(rows [][]event) (faults []string) {
	for y, upper := range rows {
		for _, lower := range rows[y+1:] {
			for _, a := range upper {
				for _, b := range lower {
					if isAboveItsRequest := a.IsMessage() && b.IsMessage() &&
						a.Cause == b.Seq; isAboveItsRequest {
						faults = append(faults, nameOf(&a)+" is above its request")
					}
					for _, node := range []string{a.From, a.To} {
						seqOfA, seqOfB := seqOn(node, &a), seqOn(node, &b)
						// Two arrows may cross.
						hasMark := !upper[0].IsMessage() || !lower[0].IsMessage()
						if hasMark && seqOfB != 0 && seqOfB < seqOfA {
							faults = append(faults, nameOf(&a)+" is above "+nameOf(&b))
						}
					}
				}
			}
		}
	}
	return faults
}

// seqOn returns the trace event at which a row shows e on the lifeline of a node, or 0.
func seqOn(node string, e *event) uint64 {
	switch {
	case node == "" || !e.Touches(node) || e.IsNetworkChange():
		return 0
	case e.To == node:
		return e.EndSeq
	}
	return e.Seq
}

var (
	namedEnds = regexp.MustCompile(`(to|from|on) (n\d+(?:, n\d+)*)`)
	downNode  = regexp.MustCompile(`, n\d+ is down`)
)

// labelFaults checks that a row has a label in one piece, and that each node which it names is the
// end of a message, or the place of a mark.
func labelFaults(row []event, text string) (faults []string) {
	e := &row[0]
	isWhole := slices.ContainsFunc(e.Labels, func(label string) bool {
		return strings.Contains(text, label)
	})
	isCut := strings.Contains(string([]rune(text)[3:]), "…")
	if !isWhole && !isCut && e.Subject != sequence.SubjectInquiry &&
		e.Subject != sequence.SubjectRecoveryInquiry {
		faults = append(faults, fmt.Sprintf("no label of %q is in one piece", e.Labels))
	}
	if len(row) == 1 {
		return faults
	}
	for _, m := range namedEnds.FindAllStringSubmatch(downNode.ReplaceAllString(text, ""), -1) {
		nodes := strings.Split(m[2], ", ")
		for i, node := range nodes {
			isItsEnd := func(o event) bool {
				return (m[1] == "to" && o.To == node) || (m[1] != "to" && o.From == node)
			}
			if !slices.ContainsFunc(row, isItsEnd) || slices.Contains(nodes[:i], node) {
				faults = append(faults, fmt.Sprintf("%q has the wrong ends", m[0]))
			}
		}
	}
	return faults
}
