package msg

import "conclave/engine/internal/base"

// EachAccess calls fn for each span that a request would read or write at its participant.
func EachAccess(m Message, fn func(s base.Span, writes bool)) {
	switch m := m.(type) {
	case *Read:
		fn(base.KeySpan(m.Key), false)
	case *Scan:
		if m.Keys == nil {
			fn(m.Span, false)
		}
		for _, key := range m.Keys {
			fn(base.KeySpan(key), false)
		}
	case *Lock:
		fn(base.KeySpan(m.Key), true)
	case *Prepare:
		m.EachAccess(fn)
	case *OnePhase:
		m.EachAccess(fn)
	case *Validate:
		m.EachAccess(fn)
	}
}

// EachAccess calls fn for each span that the batch writes, has read or has locked.
func (b *Batch) EachAccess(fn func(s base.Span, writes bool)) {
	for i := range b.Writes {
		fn(base.KeySpan(b.Writes[i].Key), true)
	}
	for _, r := range b.Reads {
		fn(r.AsSpan(), false)
	}
	for _, l := range b.Locks {
		fn(base.KeySpan(l.Key), true)
	}
}

// MayHoldKeys reports whether a request may acquire locks or intents at its participant.
func MayHoldKeys(m Message) bool {
	switch m.(type) {
	case *Prepare, *OnePhase, *Lock:
		return true
	}
	return false
}

// MayDrawTimestamp reports whether a request may make its participant allocate a timestamp.
func MayDrawTimestamp(m Message) bool {
	_, is := m.(*OnePhase)
	return is
}
