package session

import (
	"slices"

	"conclave/repl/lang/play"
)

// resultBuffer holds the results that one step or statement causes during a PLAY, and emits them in
// the order of their effects. So a victim's abort precedes the steps that have got its locks.
// Each session has already received its results, so EXPECT does not depend on this order.
type resultBuffer struct {
	order   *play.Order
	emit    func(*Result)
	results []bufferedResult
}

type bufferedResult struct {
	Result
	effect play.EffectID // play.NoEffect for a wait, an implicit BEGIN or a statement of the user
}

func newResultBuffer(ps *playState, emit func(*Result)) *resultBuffer {
	return &resultBuffer{order: &ps.queue.Order, emit: emit}
}

// add keeps a copy of a result that has just been delivered.
func (b *resultBuffer) add(r *Result) {
	effect := play.NoEffect
	if isPlayedStep(r) {
		effect = b.order.JustAdded(numberOf(r.Session))
	}
	b.results = append(b.results, bufferedResult{*r, effect})
}

// flush emits the results. Each moves ahead of the results that took effect later, but never ahead
// of a result of its own session.
func (b *resultBuffer) flush() {
	type placed struct {
		result   *Result
		position int
	}
	var sorted []placed
	for i := range b.results {
		r := &b.results[i]
		position := b.order.Position(r.effect)
		at := len(sorted)
		for k, other := range slices.Backward(sorted) {
			if r.effect == play.NoEffect || other.result.Session == r.Session {
				break
			}
			if other.position > position {
				at = k
			}
		}
		sorted = slices.Insert(sorted, at, placed{&r.Result, position})
	}
	b.results = nil
	for _, p := range sorted {
		b.emit(p.result)
	}
}
