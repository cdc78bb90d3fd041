package msg

import (
	"fmt"
	"strings"

	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/protocol/nodename"
	"conclave/engine/view"
)

// These messages keep the nodes' routing caches up to date once the range directory has been placed
// on a node (rules X2 and X3 in protocol.md).

// Hint is what a node knows about a range.
type Hint struct {
	Addr     base.Addr   // the epoch is 0 if the hint says nothing about the range's bounds
	Span     base.Span   // the bounds at that epoch
	Leader   base.NodeID // 0 if unknown
	Term     uint64
	Replicas []base.NodeID
}

// Redirect (WRONG_RANGE) answers a request that reached a node which does not lead its range.
// Unlike WrongRange it says nothing about the transaction: the leader may have executed another
// copy of the request.
type Redirect struct {
	toCoordinator
	Hint Hint
	// RefusedOnePhase is true if the request was a ONEPHASE that the network did not duplicate.
	RefusedOnePhase bool
}

// Lookup asks the directory about Header.Range, on behalf of the node Header.Node.
type Lookup struct{ toCoordinator }

// LookupReply (ROUTE) answers Lookup.
type LookupReply struct {
	toCoordinator
	Hint Hint
}

// UsesRoutingCache reports whether m is sent along its node's cached route (rule X4).
func UsesRoutingCache(m Message) bool {
	switch m.(type) {
	case *Read, *Scan, *Lock, *Prepare, *OnePhase, *Validate:
		return true
	}
	return false
}

// ProvesRoute reports whether m shows that a request has reached the leader of its range.
func ProvesRoute(m Message) bool {
	switch m.(type) {
	case *ReadReply, *ScanReply, *LockReply, *Waiting, *Vote, *OnePhaseReply, *ValidateReply,
		*WrongRange:
		return true
	}
	return false
}

// The methods below implement Message and the encoding.

func (*Redirect) Kind() string    { return view.MsgWrongRange }
func (*Lookup) Kind() string      { return view.MsgLookup }
func (*LookupReply) Kind() string { return view.MsgRoute }

func (m *Redirect) Facts() base.Facts    { return hintFacts(m.Hint) }
func (m *Lookup) Facts() base.Facts      { return base.Facts{Text: m.Range.Range.String()} }
func (m *LookupReply) Facts() base.Facts { return hintFacts(m.Hint) }

func (m *Redirect) namedFacts(names nodename.Table) base.Facts {
	return namedHintFacts(names, m.Hint)
}

func (m *LookupReply) namedFacts(names nodename.Table) base.Facts {
	return namedHintFacts(names, m.Hint)
}

func (m *WrongRange) namedFacts(names nodename.Table) base.Facts {
	return namedHintFacts(names, m.Hints...)
}

func hintFacts(hints ...Hint) base.Facts { return namedHintFacts("", hints...) }

func namedHintFacts(names nodename.Table, hints ...Hint) base.Facts {
	texts := make([]string, len(hints))
	for i, h := range hints {
		texts[i] = fmt.Sprintf("%v is on %v", h.Addr.Range, h.Leader.Name(names))
		if h.Leader == 0 {
			texts[i] = fmt.Sprintf("%v: leader unknown", h.Addr.Range)
		}
	}
	return base.Facts{Text: strings.Join(texts, ", ")}
}

func (*Redirect) kind() kind    { return kindRedirect }
func (*Lookup) kind() kind      { return kindLookup }
func (*LookupReply) kind() kind { return kindLookupReply }

func (m *Redirect) append(b []byte) []byte {
	return codec.AppendBool(appendHint(b, m.Hint), m.RefusedOnePhase)
}

func (m *Redirect) decode(d *codec.Decoder) { m.Hint, m.RefusedOnePhase = decodeHint(d), d.Bool() }

func (*Lookup) append(b []byte) []byte { return b }
func (*Lookup) decode(*codec.Decoder)  {}

func (m *LookupReply) append(b []byte) []byte  { return appendHint(b, m.Hint) }
func (m *LookupReply) decode(d *codec.Decoder) { m.Hint = decodeHint(d) }

func appendHint(b []byte, h Hint) []byte {
	appendNode := func(b []byte, n base.NodeID) []byte { return codec.AppendUint(b, uint64(n)) }
	b = codec.AppendSpan(codec.AppendAddr(b, h.Addr), h.Span)
	return codec.AppendList(codec.AppendUint(appendNode(b, h.Leader), h.Term), h.Replicas, appendNode)
}

func decodeHint(d *codec.Decoder) Hint {
	decodeNode := func(d *codec.Decoder) base.NodeID { return base.NodeID(d.Uint32()) }
	return Hint{
		Addr: codec.Addr(d), Span: codec.Span(d), Leader: decodeNode(d), Term: d.Uint(),
		Replicas: codec.List(d, decodeNode),
	}
}
