package explore

import (
	"fmt"
	"slices"

	"conclave/engine"
	"conclave/engine/protocol/nodename"
	"conclave/repl/lang"
	"conclave/util/text/phrase"
)

// transition is one step of the model checker. It is compact because the search stores one for
// every state.
type transition struct {
	kind        engine.TransitionKind // or runStatement
	thread      uint8                 // for runStatement: index of the session
	node        uint8                 // 2 for n2
	timer       uint8                 // index in timers, from 1
	txn         uint16                // for a timer: its transaction
	spendsDelay bool                  // see delays.go
	message     uint32
	crashAt     crashSite // crash point hit during the step, or 0
	tails       uint16    // for a crash: which unsynced records survive; see runner.chooseTails
	crashTarget uint8     // for a crash or the initial step: the node that may crash next, or 0
}

// runStatement is the kind of transition in which a session runs its next statement.
const runStatement engine.TransitionKind = 0

// isFault reports whether a run may never take the transition: it is a crash, a recovery, or the loss or
// duplication of a message.
func (tr transition) isFault() bool {
	switch tr.kind {
	case engine.TransitionDrop, engine.TransitionDup, engine.TransitionRecover:
		return true
	}
	return tr.crashes()
}

var pointNames = lang.Points()

// crashSite packs a node, a crash point and its occurrence number.
type crashSite uint32

func crashSiteOf(p point, names nodename.Table) crashSite {
	number := slices.Index(pointNames, p.name)
	return crashSite(nodeNumber(p.node, names))<<16 | crashSite(number)<<8 | crashSite(p.nth)
}

func (s crashSite) point(names nodename.Table) point {
	return point{names.Name(int(s.node())), pointNames[uint8(s>>8)], int(uint8(s)), 0}
}

func (s crashSite) node() uint8 { return uint8(s >> 16) }

// nodeNumber returns the number of a node that the engine has named. Node 0 would silently drop transitions from
// the search.
func nodeNumber(name string, names nodename.Table) uint8 {
	number := names.Number(name)
	if number == 0 {
		panic("explore: unknown node " + name)
	}
	return uint8(number)
}

// timers lists the names of all timers. An election timer has a range in place of a transaction.
var timers = append(lang.Timers(), election)

const election = "election"

// pack packs an engine transition.
func pack(m engine.Transition, names nodename.Table) transition {
	tr := transition{kind: m.Kind, message: uint32(m.Message), txn: uint16(m.Txn)}
	if m.Node != "" {
		tr.node = nodeNumber(m.Node, names)
	}
	tr.timer = uint8(slices.Index(timers, m.Timer) + 1)
	return tr
}

// unpack returns the engine's form of the transition.
func (tr transition) unpack(names nodename.Table) engine.Transition {
	m := engine.Transition{Kind: tr.kind, Message: uint64(tr.message), Txn: uint64(tr.txn)}
	if tr.node != 0 {
		m.Node = names.Name(int(tr.node))
	}
	if tr.timer != 0 {
		m.Timer = timers[tr.timer-1]
	}
	return m
}

// crashes reports whether the transition crashes a node.
func (tr transition) crashes() bool { return tr.kind == engine.TransitionKill || tr.crashAt != 0 }

// crashedNode returns the node that the transition crashes.
func (tr transition) crashedNode(names nodename.Table) string {
	if tr.crashAt != 0 {
		return names.Name(int(tr.crashAt.node()))
	}
	return names.Name(int(tr.node))
}

// statement returns the statement that performs an engine transition.
func statement(m engine.Transition) string {
	switch m.Kind {
	case engine.TransitionDeliver:
		return fmt.Sprintf("DELIVER m%d", m.Message)
	case engine.TransitionDrop:
		return fmt.Sprintf("DROP m%d", m.Message)
	case engine.TransitionDup:
		return fmt.Sprintf("DUP m%d", m.Message)
	case engine.TransitionStep:
		return "STEP " + m.Node
	case engine.TransitionTimer:
		if m.Timer == election {
			return fmt.Sprintf("STEP %s ELECTION r%d", m.Node, m.Txn)
		}
		return fmt.Sprintf("STEP %s %s %s", m.Node, m.Timer, phrase.Txn(m.Txn))
	case engine.TransitionKill:
		return "KILL " + m.Node
	}
	return "RECOVER " + m.Node
}
