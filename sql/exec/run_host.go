package exec

import (
	"conclave/sql/bind"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// Host is the Poller of a statement that shares a server with others.
type Host interface {
	Poller
	// Hold sets the memory that the statement uses, or fails if the server lacks it.
	Hold(bytes int) *sqlerr.Error
	// Unlock lets the other statements run until Lock. Meanwhile this one uses nothing shared.
	Unlock()
	Lock()
}

const (
	// holdStep is the unit in which a statement asks its Host for memory.
	holdStep = 64 << 10
	// rowOverhead is what a held row takes besides its values: its slice, in a list that grows.
	rowOverhead = 48
	// longValues is the total length above which a list of values gets the care of computeLong and
	// canCopy.
	longValues = 4 << 10
)

// isOnServer reports whether conclave's own server runs the statement. A program that embeds a
// session can also set Env.IsClient.
func (r *Executor) isOnServer() bool {
	_, hasPeers := r.Poller.(Peers)
	return hasPeers
}

func totalLength(values []types.Value) (n int) {
	for i := range values {
		n += len(values[i].S)
	}
	return n
}

// canCopy reports whether the statement has the memory to encode values into one string, and
// otherwise fails it. Many values may share one long string, so they can be far larger than all that
// the statement holds.
func (r *Executor) canCopy(values []types.Value) bool {
	if n := totalLength(values); n > longValues {
		r.chargeMemory(0, 3*n) // a growing buffer, and its copy
		r.chargeMemory(0, -3*n)
	}
	return !r.halted
}

// computeLong is compute for long arguments, on which a function may take seconds. One that is not
// volatile depends only on them, so other statements run meanwhile.
func (r *Executor) computeLong(e *bind.Expr, args []types.Value) (types.Value, *sqlerr.Error) {
	decoded := 0
	for _, v := range args {
		if e.Type.Kind == types.Array && e.Func != nil && v.Type.IsString() {
			decoded += 2 * valueSize * len(v.S) // each character may become an element
		} else if isComposite(v.Type) || isComposite(e.Type.Kind) {
			decoded += types.DecodedSize(v.S)
		}
	}
	r.chargeMemory(0, decoded)
	defer r.chargeMemory(0, -decoded)
	if !r.canCopy(args) {
		return null, nil
	}
	if r.host != nil && (e.Func == nil || !e.Func.Volatile) {
		r.host.Unlock()
		defer r.host.Lock()
	}
	return r.compute(e, args)
}

func isComposite(k types.Kind) bool { return k == types.Array || k == types.JSON || k == types.JSONB }

// elementsOf returns the elements of an array, or nil if the statement lacks the memory. They count
// as held until the caller releases that many values.
func (r *Executor) elementsOf(array types.Value) []types.Value {
	decoded := types.DecodedSize(array.S)
	r.chargeMemory(0, decoded)
	if r.halted {
		return nil
	}
	elements := array.Elements()
	r.chargeMemory(0, valueSize*len(elements)-decoded)
	return elements
}

// noLongWork is the Poller of a filter. CHECK evaluates that later, and need not get an answer.
type noLongWork struct{}

func (noLongWork) Poll() error { return sqlerr.New(sqlerr.QueryCanceled, "the filter is too slow") }
