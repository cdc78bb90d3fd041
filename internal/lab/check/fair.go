package check

import (
	"math/bits"
	"slices"

	"conclave/internal/lab/wire"
	"conclave/util/text/phrase"
)

// maxDeliveries bounds the deliveries between two timeouts of a fair run. Nodes may answer each
// other without end, and time must pass even then.
const maxDeliveries = 4 * maxInFlight

// usualDeliveries is the number of deliveries after which a fair run looks for a cycle.
const usualDeliveries = 16

// fairRun continues a run without further faults, on one schedule: messages arrive in the order in
// which they were sent, and when none is left, the next node times out.
type fairRun struct {
	*model
	w       world
	faults  int
	moves   []move     // so far
	broken  *violation // if not nil, the run has ended
	isStuck bool       // the last round has changed nothing

	delayedNodes uint8 // has bit n while the messages of node n wait
}

func (r *fairRun) reset(w *world, faults int) {
	r.w = *w
	r.faults = faults
	r.moves = r.moves[:0]
	r.broken = nil
}

func (r *fairRun) do(mv move) {
	if r.broken == nil {
		r.moves = append(r.moves, mv)
		r.broken = r.apply(&r.w, mv, r.faults)
	}
}

// resume completes the setup, restarts the nodes that are down, and delivers the requests.
func (r *fairRun) resume() {
	for _, mv := range r.setup[r.w.setUp:] {
		r.do(mv)
	}
	for n := range r.Nodes() {
		if r.w.nodes[n].isDown {
			r.do(move{event: Restart, node: uint8(n)})
		}
	}
	for txn := range r.Txns {
		if r.w.requests&(1<<txn) != 0 {
			r.do(move{event: Request, arg: id(txn)})
		}
	}
}

// deliver delivers messages until none is left. Those to a node that is down are lost. It also
// stops if the messages go round in a cycle, which it finds by Brent's algorithm.
func (r *fairRun) deliver() {
	var earlier world
	for i := 0; i < maxDeliveries && r.w.numInFlight > 0 && r.broken == nil; i++ {
		if i >= usualDeliveries {
			now := r.w.withoutLogs()
			if now == earlier {
				return
			}
			if bits.OnesCount(uint(i)) == 1 {
				earlier = now
			}
		}
		oldest := id(r.w.inFlight[0])
		msg := &r.messages.values[oldest]
		mv := move{event: Deliver, node: msg.to, arg: oldest}
		if r.w.nodes[msg.to].isDown {
			mv.event = Lose
		} else if r.delayedNodes&(1<<msg.from|1<<msg.to) != 0 {
			mv.event = hold
		}
		r.do(mv)
	}
}

// round lets each node that is up time out once, and reports whether the world has changed.
func (r *fairRun) round(stopsWhenDecided bool) bool {
	before := r.w.withoutLogs()
	for n := range r.Nodes() {
		if stopsWhenDecided && r.countOwed(&r.w) == 0 {
			break
		}
		if !r.w.nodes[n].isDown {
			r.do(move{event: Timeout, node: uint8(n)})
			r.deliver()
		}
	}
	r.isStuck = r.w.withoutLogs() == before
	return !r.isStuck
}

// checkTermination runs until all nodes have decided. If they do not, r.moves ends with the first
// round after the last decision, since the later rounds show nothing new.
func (r *fairRun) checkTermination() *violation {
	r.resume()
	r.deliver()
	owed, shown := r.countOwed(&r.w), 0
	for range maxRounds {
		if owed == 0 || r.broken != nil {
			break
		}
		hasChanged := r.round(true)
		if now := r.countOwed(&r.w); now < owed {
			owed, shown = now, 0
		} else if shown == 0 {
			shown = len(r.moves)
		}
		if !hasChanged {
			break
		}
	}
	if owed == 0 || r.broken != nil {
		return r.broken
	}
	if shown > 0 {
		r.moves = r.moves[:shown]
	}
	return r.blameUndecided()
}

func (r *fairRun) blameUndecided() *violation {
	for txn := range r.Txns {
		var names []string
		for n, name := range r.Nodes() {
			if r.w.owesDecision(n, txn) {
				names = append(names, name)
			}
		}
		if len(names) > 0 {
			v := violate(Termination, txn, "%s not decided %s, even after %d more rounds of timeouts",
				phrase.Who(names, "has", "have"), txnNames[txn], maxRounds)
			v.node = slices.Index(r.Nodes(), names[0])
			return v
		}
	}
	return nil
}

// cost counts the effects of a fair run from an initial world, until all nodes have decided and
// the last messages have arrived.
func (m *model) cost(w world) (c Cost) {
	r := fairRun{model: m, w: w}
	r.checkTermination()
	for _, s := range m.replay(w, r.moves, 0).Run {
		for _, e := range s.Effects {
			c.Messages += int(bit(e.Kind == wire.Send))
			c.Records += int(bit(e.Kind == wire.Log))
		}
	}
	return c
}
