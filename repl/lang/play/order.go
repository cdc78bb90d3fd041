package play

import (
	"cmp"
	"slices"
)

// Effect is a step that has taken effect.
type Effect struct {
	Step
	TxnID uint64 // the engine's ID of its transaction
	Event uint64 // the sequence number of the trace event at which it took effect

	id EffectID
}

// EffectID identifies an effect of an Order, wherever Settle moves it.
type EffectID int

// NoEffect is the ID of no effect.
const NoEffect EffectID = 0

// Order lists the steps that have succeeded, and the other commits and aborts, as they took effect.
type Order struct {
	effects    []Effect
	numSettled int
}

// Add appends an effect. It gets its place in the next call of Settle.
func (o *Order) Add(e Effect) {
	e.id = EffectID(len(o.effects) + 1)
	o.effects = append(o.effects, e)
}

// JustAdded returns the last effect since Settle if it is of the transaction with the given number,
// or else NoEffect.
func (o *Order) JustAdded(txn int) EffectID {
	last := len(o.effects) - 1
	if last < o.numSettled || o.effects[last].Txn != txn {
		return NoEffect
	}
	return o.effects[last].id
}

// Position returns the index of an effect in the order, or -1 for NoEffect.
func (o *Order) Position(id EffectID) int {
	if id == NoEffect {
		return -1
	}
	i := len(o.effects) - 1
	for o.effects[i].id != id {
		i--
	}
	return i
}

// Settle is called when the cluster is idle, and sorts the effects by their events. endEvent gives
// the event of a commit or an abort.
func (o *Order) Settle(endEvent func(Effect) uint64) {
	if o.numSettled == len(o.effects) {
		return
	}
	for i := o.numSettled; i < len(o.effects); i++ {
		if e := &o.effects[i]; e.Ends() {
			e.Event = max(endEvent(*e), lastEvent(o.effects[:i], e.TxnID))
		}
	}
	slices.SortStableFunc(o.effects, func(a, b Effect) int { return cmp.Compare(a.Event, b.Event) })
	o.numSettled = len(o.effects)
}

// lastEvent returns the event of the last effect of a transaction, or 0.
func lastEvent(effects []Effect, txnID uint64) uint64 {
	for _, e := range slices.Backward(effects) {
		if e.TxnID == txnID {
			return e.Event
		}
	}
	return 0
}

// String returns the order in the notation of a schedule.
func (o *Order) String() string {
	steps := make([]Step, len(o.effects))
	for i, e := range o.effects {
		steps[i] = e.Step
	}
	return Format(steps)
}
