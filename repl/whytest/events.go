package whytest

import (
	"cmp"
	"slices"
	"strings"

	"conclave/engine"
)

type event = engine.TraceView

// events is a selection from the trace, in order. Its methods narrow the selection.
type events []*event

// noEvent stands for an event that does not exist. Its Seq is 0.
var noEvent = &event{}

// actor is a node, or one of its ranges. An empty field matches anything.
type actor struct{ node, rng string }

func (a actor) matches(node, rng string) bool {
	return cmp.Or(a.node, node) == node && cmp.Or(a.rng, rng) == rng
}

func (es events) where(matches func(*event) bool) (found events) {
	for _, v := range es {
		if matches(v) {
			found = append(found, v)
		}
	}
	return found
}

// of selects the events of a kind and, if words are given, of those types of message, record or statement.
func (es events) of(kind engine.TraceKind, words ...string) events {
	return es.where(func(v *event) bool {
		return v.EventKind() == kind && (words == nil || slices.Contains(words, typeOf(v)))
	})
}

func (es events) sends(kinds ...string) events    { return es.of(engine.TraceSend, kinds...) }
func (es events) arrivals(kinds ...string) events { return es.of(engine.TraceDeliver, kinds...) }
func (es events) appends(types ...string) events  { return es.of(engine.TraceAppend, types...) }
func (es events) crashes(node string) events      { return es.of(engine.TraceCrash).on(node) }
func (es events) on(node string) events           { return es.by(actor{node: node}) }
func (es events) in(rng string) events {
	return es.where(func(v *event) bool { return v.Range == rng })
}
func (es events) ofTxn(txn uint64) events {
	return es.where(func(v *event) bool { return v.Txn == txn })
}
func (es events) forKey(key string) events {
	return es.where(func(v *event) bool { return v.Key() == key })
}
func (es events) after(e *event) events {
	return es.where(func(v *event) bool { return v.Seq > e.Seq })
}
func (es events) exist() bool { return len(es) > 0 }

// before selects all events if e does not exist.
func (es events) before(e *event) events {
	return es.where(func(v *event) bool { return e == noEvent || v.Seq < e.Seq })
}

func (es events) by(a actor) events {
	return es.where(func(v *event) bool { return a.matches(v.Node, cmp.Or(v.Payload.Sender, v.Range)) })
}

// to selects the sends to an actor, and the arrivals from it.
func (es events) to(a actor) events {
	return es.where(func(v *event) bool { return a.matches(v.Peer, v.Range) })
}

func (es events) named(names ...string) events {
	return es.where(func(v *event) bool { return slices.Contains(names, v.Event) })
}

// saying selects the events that have one of the words as their status or their reason.
func (es events) saying(words ...string) events {
	return es.where(func(v *event) bool {
		return slices.Contains(words, v.Status()) || slices.Contains(words, v.Reason())
	})
}

func (es events) ofMessage(e *event) events {
	return es.where(func(v *event) bool { return v.Message == e.Message })
}

func (es events) provided(holds bool) events { return es.where(func(*event) bool { return holds }) }

func (es events) first() *event {
	if len(es) == 0 {
		return noEvent
	}
	return es[0]
}

func (es events) last() *event { return es[max(len(es)-1, 0):].first() }

func (es events) nodes() []string  { return es.names(func(v *event) string { return v.Node }) }
func (es events) peers() []string  { return es.names(func(v *event) string { return v.Peer }) }
func (es events) ranges() []string { return es.names(func(v *event) string { return v.Range }) }

func (es events) names(field func(*event) string) (names []string) {
	for _, v := range es {
		names = append(names, field(v))
	}
	return sortedSet(names)
}

// sortedSet orders names by their numbers, and removes repetitions.
func sortedSet(names []string) []string {
	byNumber := func(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) }
	return slices.Compact(slices.SortedFunc(slices.Values(names), byNumber))
}

// typeOf returns the type of an event's message, record, statement or reply.
func typeOf(v *event) string {
	return cmp.Or(v.MessageType(), v.RecordType(), v.Statement(), v.ReplyType())
}
