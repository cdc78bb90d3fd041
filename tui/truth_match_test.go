package tui

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
	"conclave/explain/sequence"
	"conclave/repl/diagram"
	"conclave/util/text/phrase"
)

// never is a sequence number after all events.
const never = math.MaxUint64

// form is what a reader takes an item of a picture for.
type form string

const (
	whole     form = "message" // from its send to its arrival
	leaving   form = "send"
	arriving  form = "arrival"
	failed    form = "lost or refused message"
	losing    form = "loss" // in a crash, below its send
	flying    form = "message in flight"
	self      form = "message to itself" // at its arrival
	crash     form = "crash"
	recovery  form = "recovery"
	synced    form = "synced record"
	committed form = "commit point"
)

// item is a message or a mark, as read from a picture.
type item struct {
	form     form
	from, to string // to is "" for a mark
	label    string
	// numBeside counts the items to its left in its row. The items of one row have no order.
	numBeside int
}

// reading is a picture's items from top to bottom, and what it says about the rest.
type reading struct {
	items      []item
	omitted    int  // the events that it counts as left out
	isScrolled bool // it has a mark for rows that are out of view, or for an unknown number
}

// fact is a message or another event of the trace. Sequence numbers are 0 for what has not
// happened.
type fact struct {
	*engine.TraceView        // its send, for a message
	arrival, failure  uint64 // a duplicated message is a fact for each arrival
	crash             uint64 // of its receiver, while it was in flight
	isDuplicate       bool
	sync              uint64 // of a record

	firstWords []string // of the labels that a message may have; isNamed computes them
}

// truth holds the facts that a picture may show: those of some transactions, and those of the step.
type truth struct {
	facts []*fact
	txns  []uint64
	from  uint64 // the step's first event

	drawn []match // what the items of the last picture are
}

func newTruth(trace []engine.TraceView, txns []uint64, from uint64) *truth {
	t := &truth{txns: txns, from: from}
	sent, unsynced := map[uint64]*fact{}, map[string][]*fact{}
	recovered := map[string]uint64{}
	for i := range trace {
		v := &trace[i]
		m := sent[v.Message]
		switch {
		case v.EventKind() == engine.TraceSend:
			sent[v.Message] = &fact{TraceView: v}
			t.facts = append(t.facts, sent[v.Message])
		case m != nil && v.EventKind() == engine.TraceDeliver && m.arrival != 0:
			t.facts = append(t.facts,
				&fact{TraceView: m.TraceView, arrival: v.Seq, isDuplicate: true})
		case m != nil && v.EventKind() == engine.TraceDeliver:
			m.arrival = v.Seq
		case m != nil &&
			(v.EventKind() == engine.TraceLost || v.EventKind() == engine.TraceRefused):
			m.failure = v.Seq
		case v.EventKind() == engine.TraceAppend:
			r := &fact{TraceView: v}
			t.facts, unsynced[v.Node] = append(t.facts, r), append(unsynced[v.Node], r)
		case v.EventKind() == engine.TraceSync:
			unsynced[v.Node] = slices.DeleteFunc(unsynced[v.Node], func(r *fact) bool {
				if r.LSN <= v.LSN {
					r.sync = v.Seq
				}
				return r.sync != 0
			})
		case v.EventKind() == engine.TraceCrash, v.EventKind() == engine.TraceRecover:
			t.facts = append(t.facts, &fact{TraceView: v})
			unsynced[v.Node] = nil
			if v.EventKind() == engine.TraceRecover {
				recovered[v.Node] = v.Seq
				continue
			}
			for _, m := range sent {
				if m.Peer == v.Node && m.Seq > recovered[v.Node] &&
					m.arrival+m.failure+m.crash == 0 {
					m.crash = v.Seq
				}
			}
		}
	}
	return t
}

// mayShow reports whether a fact belongs in the picture. Probes and inquiries are also sent on
// behalf of a transaction that waits.
func (t *truth) mayShow(f *fact) bool {
	borrowed := []string{
		view.MsgProbe,
		view.MsgDeadlockProbe,
		view.MsgVictim,
		view.MsgInquire,
		view.MsgAskPeer,
		view.MsgOutcome,
	}
	return slices.Contains(t.txns, f.Txn) || t.isNew(f) || f.Txn == 0 ||
		slices.Contains(borrowed, typeOf(f.TraceView)) ||
		t.from != never && f.arrival == 0 && f.failure == 0
}

func (t *truth) isNew(f *fact) bool { return max(f.Seq, f.arrival, f.failure) >= t.from }

// mustShow reports whether a fact is a message that must be drawn or counted.
func (t *truth) mustShow(f *fact) bool {
	if t.from == never {
		return f.Message != 0 && !f.isDuplicate && slices.Contains(t.txns, f.Txn)
	}
	return max(f.arrival, f.failure) >= t.from
}

var firstWord = regexp.MustCompile(`[A-Za-z_]+`)

// isNamed reports whether a label may stand for a message.
func (f *fact) isNamed(label string) bool {
	if f.firstWords == nil {
		names := sequence.MessageLabels(f.TraceView, phrase.Txn)
		name := protocol.MessageName(f.MessageType())
		names = append(names, name, strings.Replace(name, "Entries", "", 1),
			strings.TrimPrefix(name, "Request"))
		for _, name := range names {
			f.firstWords = append(f.firstWords, firstWord.FindString(name))
		}
	}
	word := firstWord.FindString(label)
	return word == "again" || slices.ContainsFunc(f.firstWords, func(name string) bool {
		return name == word || strings.Contains(label, "…") && strings.HasPrefix(name, word)
	})
}

// match is one way to explain an item: its events on the lifelines of its two ends, or 0.
type match struct {
	*fact
	atFrom, atTo uint64
}

// explain returns the ways in which the trace explains an item, the latest first.
func (t *truth) explain(it item) (list []match) {
	for _, f := range slices.Backward(t.facts) {
		if f.Node != it.from && it.from != "" || f.Peer != it.to || !t.mayShow(f) ||
			f.Message != 0 && !f.isNamed(it.label) {
			continue
		}
		isCommit := f.RecordType() == view.RecordCommit || f.RecordType() == view.RecordCommitted
		switch hasArrived := f.arrival != 0; {
		case it.form == whole && hasArrived && !f.isDuplicate:
			list = append(list, match{f, f.Seq, f.arrival})
		case (it.form == arriving || it.form == self) && hasArrived:
			list = append(list, match{f, 0, f.arrival})
		case it.form == losing && f.crash != 0:
			list = append(list, match{fact: f})
		case (it.form == leaving || it.form == flying) && f.crash != 0 && !hasArrived:
			// The item is the original message, not its retransmission.
			list = slices.Insert(list, 0, match{f, f.Seq, 0})
		case it.form == leaving && !f.isDuplicate,
			it.form == failed && (!hasArrived || f.failure != 0),
			// The duplicate of a message in flight may have arrived.
			it.form == flying && !f.isDuplicate,
			it.form == crash && f.EventKind() == engine.TraceCrash,
			it.form == recovery && f.EventKind() == engine.TraceRecover:
			list = append(list, match{f, f.Seq, 0})
		case it.form == synced && f.sync != 0 && slices.Contains(t.txns, f.Txn) &&
			f.isRecord(it.label):
			list = append(list, match{f, f.sync, 0}, match{f, f.Seq, 0})
		case it.form == committed && isCommit && slices.Contains(t.txns, f.Txn):
			list = append(list, match{fact: f})
		}
	}
	// What must be shown is tried first, so that it is not taken for an equal message that need not
	// be.
	isOptional := func(m match) bool { return !t.mustShow(m.fact) }
	required := slices.DeleteFunc(slices.Clone(list), isOptional)
	return append(required,
		slices.DeleteFunc(list, func(m match) bool { return !isOptional(m) })...)
}

// isRecord reports whether a label may stand for a record. An uncommitted Raft entry has no type
// yet.
func (f *fact) isRecord(label string) bool {
	word := strings.Replace(firstWord.FindString(label), "PREWRITE", "PREPARED", 1)
	isCut := strings.Contains(label, "…") && strings.HasPrefix(typeOf(f.TraceView), word)
	return word == typeOf(f.TraceView) || isCut ||
		f.EntryIndex() != 0 && (word == "entry" || strings.HasPrefix(label, "#"))
}

// search assigns a fact to each item, by backtracking.
type search struct {
	reading
	options     [][]match
	chosen      []match
	furthest    int // the first item that no assignment has explained
	budget      int
	showsCopies bool // each copy of a duplicated message that is in flight has a row
}

// assign explains the items from i on. last holds the latest event drawn on each lifeline,
// and above holds the latest event above the row of the previous item.
func (s *search) assign(i int, last, above map[string]uint64) bool {
	if s.furthest = max(s.furthest, i); i == len(s.items) {
		return true
	}
	it := s.items[i]
	if it.numBeside == 0 {
		above = last
	}
	for _, m := range s.options[i] {
		isSentInOrder := m.atFrom == 0 || m.atFrom >= above[it.from] || s.onlyCrosses(i, m)
		isInOrder := isSentInOrder && (m.atTo == 0 || m.atTo > above[it.to])
		if s.budget--; s.budget < 0 || !isInOrder || !s.fits(i, m) {
			continue
		}
		next := maps.Clone(last)
		next[it.from] = max(next[it.from], m.atFrom)
		next[it.to] = max(next[it.to], m.atTo)
		if s.chosen = append(s.chosen[:i], m); s.assign(i+1, next, above) {
			return true
		}
	}
	return false
}

// onlyCrosses reports whether item i is a message in one row whose being in flight does not matter:
// what its sender does above it, but after the send, is to exchange inquiries or to send the same
// kind of message.
func (s *search) onlyCrosses(i int, m match) bool {
	for k, above := range s.chosen[:i-s.items[i].numBeside] {
		isSentLater := s.items[k].from == m.Node && above.atFrom > m.Seq
		isReceivedLater := s.items[k].to == m.Node && above.atTo > m.Seq
		tone := sequence.MessageEffect(above.TraceView).Tone()
		isBroadcast := above.Node == m.Node && above.MessageType() == m.MessageType() &&
			above.Time == m.Time
		commutes := above.Message != 0 && (tone == diagram.Doubt || isBroadcast)
		if (isSentLater || isReceivedLater) && !commutes {
			return false
		}
	}
	form := s.items[i].form
	// Only the SVG has slanted lines.
	isSlantedLine := form == leaving && i+1 < len(s.items) && s.items[i+1].form == arriving
	isLostInCrash := form == failed && m.crash != 0
	hasOneLine := form == whole || isSlantedLine || isLostInCrash
	return m.Txn != 0 && hasOneLine
}

// fits reports whether item i can be the fact of m, given the items above it: nothing is drawn
// twice, a message arrives below its send, no loss is above the crash that caused it, and nothing
// that followed the commit point is above it.
func (s *search) fits(i int, m match) bool {
	form := s.items[i].form
	isSent := s.isScrolled || m.isDuplicate
	for k, above := range s.chosen[:i] {
		switch formAbove := s.items[k].form; {
		case form == committed && m.EntryIndex() == 0 && above.Message != 0 && above.Seq > m.Seq &&
			above.Seq > m.sync && m.sync != 0 && above.Txn == m.Txn:
			return false
		case form == crash && (formAbove == failed || formAbove == losing) && above.crash == m.Seq:
			return false
		case above.fact != m.fact || form == committed || formAbove == committed:
		case (form == arriving || form == losing) && formAbove == leaving:
			isSent = true
		case !s.showsCopies || form != flying && formAbove != flying:
			return false
		}
	}
	return form != arriving || isSent
}

// faults checks the property: each item is one event of the trace, each lifeline has its events in
// their real order (but see onlyCrosses), and each message that is left out is counted or marked.
func (t *truth) faults(p reading) []string {
	s := &search{reading: p, budget: 2_000_000, showsCopies: t.from != never}
	for _, it := range p.items {
		s.options = append(s.options, t.explain(it))
	}
	// No item can be later than those below it. Without this bound, the search would not end.
	latest := map[string]uint64{}
	// below is latest without the items of the current row.
	var below map[string]uint64
	for i, it := range slices.Backward(p.items) {
		limitFrom, limitTo := cmp.Or(below[it.from], never), cmp.Or(below[it.to], never)
		s.options[i] = slices.DeleteFunc(s.options[i], func(m match) bool {
			return m.atFrom > limitFrom || m.atTo > limitTo
		})
		if len(s.options[i]) == 0 {
			return []string{fmt.Sprintf("the trace has no %+v before what is drawn below it", it)}
		}
		var atFrom, atTo uint64
		for _, m := range s.options[i] {
			atFrom, atTo = max(atFrom, m.atFrom), max(atTo, m.atTo)
		}
		// The message's send may be drawn late; see onlyCrosses.
		if it.form == whole || it.form == failed || it.form == leaving {
			atFrom = 0
		}
		// A sync or a message in flight can share its event with another item.
		if it.form != synced && it.form != flying && atFrom != 0 {
			atFrom--
		}
		latest[it.from] = cmp.Or(atFrom, latest[it.from])
		if atTo != 0 {
			latest[it.to] = atTo - 1
		}
		if it.numBeside == 0 {
			below = maps.Clone(latest)
		}
	}
	if !s.assign(0, map[string]uint64{}, nil) {
		return []string{fmt.Sprintf("%+v is out of order, or drawn twice", p.items[s.furthest])}
	}
	t.drawn = s.chosen
	var missing []string
	for _, f := range t.facts {
		isDrawn := func(m match) bool { return m.fact == f && (m.atTo != 0 || f.arrival == 0) }
		if t.mustShow(f) && !slices.ContainsFunc(s.chosen, isDrawn) {
			missing = append(missing, f.Detail)
		}
	}
	if len(missing) > p.omitted && !p.isScrolled {
		return []string{
			fmt.Sprintf("%d messages are counted, but it leaves out %q", p.omitted, missing),
		}
	}
	return nil
}

// raftFaults checks that each arrow of the Raft view is a message between the nodes that it names,
// and that no node's messages are out of the order in which it sent them.
func (t *truth) raftFaults(screen string) []string {
	last := map[string]uint64{}
	for _, row := range readRaftArrows(screen) {
		reached := maps.Clone(last)
		for _, it := range row {
			first := uint64(never)
			for _, f := range t.facts {
				if f.Message != 0 && f.Node == it.from && f.Peer == it.to &&
					f.Seq >= last[it.from] &&
					(f.isNamed(it.label) ||
						strings.HasSuffix(protocol.MessageName(f.MessageType()), "Reply") ||
						strings.HasPrefix(it.label, "Append ") &&
							f.MessageType() == view.MsgAppendEntries) {
					first = min(first, f.Seq)
				}
			}
			if first == never {
				return []string{
					fmt.Sprintf("the trace has no %+v after what is drawn above it", it),
				}
			}
			if reached[it.from] == last[it.from] || first < reached[it.from] {
				reached[it.from] = first
			}
		}
		last = reached
	}
	return nil
}
