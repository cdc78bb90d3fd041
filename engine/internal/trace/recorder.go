package trace

import (
	"encoding/binary"
	"fmt"

	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/raft"
	"conclave/engine/internal/wal"
	"conclave/engine/protocol/nodename"
)

// Recorder keeps the most recent trace events. It encodes them, so that messages, records and
// transactions can be recycled and the garbage collector has few pointers to scan. A single
// autocommit PUT produces 18 events.
type Recorder struct {
	// Names is given to each event that is decoded.
	Names nodename.Table
	// settings has each change of the settings, oldest first.
	settings []settingsChange

	events   window // the latest events; the sequence number of each is its index plus one
	limit    int    // number of events that readers can see
	sent     uint64 // ID of the last message that was encoded
	sentAt   int    // index of that message's event
	reserved int    // index plus one of the slot reserved for a reply; 0 for none
	scratch  []byte // scratch buffer for encoding a reply

	scanReply msg.ScanReply // scratch space of appendScanReply

	first  int // index of the oldest event that has not left the window
	trimAt int // trim runs when the list ends at this index

	archive *archive // the older events; nil unless the trace has been full during a wait
	wait    waitMeter
}

// slack is the number of events kept beyond the limit, because a visible event may refer back to
// the message in an older one.
const slack = 256

// NewRecorder returns a Recorder that keeps the last limit events.
func NewRecorder(limit int) *Recorder { return &Recorder{limit: limit} }

// Header holds the fields that all events have.
type Header struct {
	Time base.Time
	Node base.NodeID
	What effect.What
	Txn  base.TxnID
}

// AddFacts adds an event that is described by f.
func (r *Recorder) AddFacts(h Header, f *base.Facts) {
	if beginsWait(h.What) {
		r.NoteWait()
	}
	r.close(appendFacts(r.open(h), f))
}

// AddPoint adds the event that a node reached a crash point.
func (r *Recorder) AddPoint(h Header, at crashpoint.ID) { r.close(append(r.open(h), byte(at))) }

// AddSync adds the event that a log became durable up to an LSN.
func (r *Recorder) AddSync(h Header, upTo base.LSN) {
	r.close(codec.AppendUint(r.open(h), uint64(upTo)))
}

// AddRecord adds the event that a record was appended. payload is its log encoding.
func (r *Recorder) AddRecord(h Header, lsn base.LSN, t wal.Type, payload []byte) {
	b := codec.AppendUint(r.open(h), uint64(lsn))
	r.close(append(append(b, byte(t)), payload...))
}

// AddRareRecord is AddRecord for a record of which IsLarge is true, or that begins a repair of a
// Raft log. repair is otherwise nil.
func (r *Recorder) AddRareRecord(h Header, lsn base.LSN, rec wal.Record, repair *base.Repair) {
	payload := appendRepair(wal.AppendRecord(nil, abridgeRecord(rec)), repair)
	if IsLarge(rec) {
		payload = appendOriginal(payload, &effect.Event{Record: rec})
	}
	r.AddRecord(h, lsn, rec.Type(), payload)
}

// AddMessage adds an event about a message. A message that is delivered soon after it was sent is
// encoded only once: the second event stores its distance from the first, and the first stores 0.
func (r *Recorder) AddMessage(h Header, m msg.Message, id uint64, peer base.NodeID) {
	b := codec.AppendUint(append(r.open(h), byte(peer)), id)
	at := r.events.End()
	if distance := at - r.sentAt; id == r.sent && distance < slack {
		r.close(codec.AppendUint(b, uint64(distance)))
		return
	}
	r.sent, r.sentAt = id, at
	if reply, is := m.(*msg.ScanReply); is && reply.Failure.Code == msg.None {
		r.close(r.appendScanReply(append(b, 0), reply))
		return
	}
	if short := abridgeMessage(m); short != nil {
		r.close(appendOriginal(raft.AppendAny(append(b, 0), short), &effect.Event{Msg: m}))
		return
	}
	b = raft.AppendAny(append(b, 0), m)
	if reply, is := m.(*raft.RequestVoteReply); is && reply.VotedFor != 0 {
		b = append(b, byte(reply.VotedFor))
	}
	r.close(b)
}

// ReserveReply reserves a slot for the next AddReply. A reply to a client must appear in the trace
// where it was emitted, but its content is known only at the end of the node's step.
func (r *Recorder) ReserveReply() {
	r.events.Close(r.events.Open())
	r.reserved = r.events.End()
}

// AddReply is like AddFacts, but uses the reserved slot if there is one.
func (r *Recorder) AddReply(h Header, f *base.Facts) {
	if r.reserved == 0 {
		r.AddFacts(h, f)
		return
	}
	r.scratch = appendFacts(appendHeader(r.scratch[:0], h), f)
	r.events.Set(r.reserved-1, r.scratch)
	r.reserved = 0
	if len(r.scratch) > longEvent {
		r.limitBytes()
	}
}

// open starts an event. The caller appends its body and passes the result to close.
func (r *Recorder) open(h Header) []byte { return appendHeader(r.events.Open(), h) }

func (r *Recorder) close(b []byte) {
	r.events.Close(b)
	if r.events.End() >= r.trimAt {
		r.trim()
	}
	if len(b) > longEvent {
		r.limitBytes()
	}
}

// appendHeader appends h as two fixed-size words, which is faster than varints.
func appendHeader(b []byte, h Header) []byte {
	return appendIdentity(binary.LittleEndian.AppendUint64(b, uint64(h.Time)), h)
}

// appendIdentity appends h without its time.
func appendIdentity(b []byte, h Header) []byte {
	return binary.LittleEndian.AppendUint64(b, uint64(h.Txn)<<16|uint64(h.Node)<<8|uint64(h.What))
}

// headerSize is the size of an encoded Header.
const headerSize = 16

func readHeader(b []byte) Header {
	word := binary.LittleEndian.Uint64(b[8:])
	return Header{
		Time: base.Time(binary.LittleEndian.Uint64(b)), Txn: base.TxnID(word >> 16),
		Node: base.NodeID(word >> 8 & 0xff), What: effect.What(word & 0xff),
	}
}

// hasIndexBit is set in the mask of facts that have an Index, as few have.
const hasIndexBit = 128

// appendFacts appends a bit mask of the non-empty strings of f, those strings, and the numbers.
func appendFacts(b []byte, f *base.Facts) []byte {
	maskAt := len(b)
	b = append(b, 0)
	b = appendOptional(b, maskAt, 1, f.Request)
	b = appendOptional(b, maskAt, 2, f.Key)
	b = appendOptional(b, maskAt, 4, f.Value)
	b = appendOptional(b, maskAt, 8, f.Who)
	b = appendOptional(b, maskAt, 16, f.Status)
	b = appendOptional(b, maskAt, 32, f.Why)
	b = appendOptional(b, maskAt, 64, f.Text)
	if f.Index != 0 {
		b[maskAt] |= hasIndexBit
		b = codec.AppendUint(b, f.Index)
	}
	return codec.AppendUint(codec.AppendUint(b, f.TS), f.Count)
}

func appendOptional(b []byte, maskAt int, bit byte, text string) []byte {
	if text == "" {
		return b
	}
	b[maskAt] |= bit
	return codec.AppendString(b, text)
}

func readFacts(d *codec.Decoder) (f base.Facts) {
	mask := d.Byte()
	for i, s := range [...]*string{
		&f.Request, &f.Key, &f.Value, &f.Who, &f.Status, &f.Why, &f.Text,
	} {
		if mask&(1<<i) != 0 {
			*s = d.String()
		}
	}
	if mask&hasIndexBit != 0 {
		f.Index = d.Uint()
	}
	f.TS, f.Count = d.Uint(), d.Uint()
	return f
}

// Len returns the number of events that are kept.
func (r *Recorder) Len() int { return r.archive.len() + r.events.End() - r.oldest() }

// oldest returns the index of the oldest event of the window that readers can see.
func (r *Recorder) oldest() int {
	if r.archive != nil {
		return r.first
	}
	return max(r.first, r.events.End()-r.limit)
}

// Bytes estimates the memory use of the decoded events: 144 bytes for each, and as much again for
// the data that it points to. The estimate is the same on every machine.
func (r *Recorder) Bytes() int64 { return int64(r.Len()) * 2 * 144 }

// Total returns the number of events ever added.
func (r *Recorder) Total() uint64 { return uint64(r.events.End()) }

// NumKept returns how many of the last n events are kept.
func (r *Recorder) NumKept(n uint64) int {
	numBefore := r.Total() - min(n, r.Total())
	numArchived := r.archive.len() - r.archive.numBefore(numBefore+1)
	return numArchived + r.events.End() - max(int(numBefore), r.oldest())
}

// storedEvent is an encoded event, and where it is kept.
type storedEvent struct {
	position
	in      *window
	index   int
	encoded []byte
}

// stored yields the kept events, newest first.
func (r *Recorder) stored(yield func(storedEvent) bool) {
	oldest := r.oldest()
	for i, b := range r.events.Backward {
		if i < oldest {
			break
		}
		if !yield(storedEvent{position{seq: uint64(i) + 1}, &r.events, i, b}) {
			return
		}
	}
	if a := r.archive; a != nil {
		for i, b := range a.events.Backward {
			if !yield(storedEvent{a.positions[i-a.events.First()], &a.events, i, b}) {
				return
			}
		}
	}
}

// Backward calls fn for the kept events, newest first, until fn returns false. An event is valid
// only during the call. If wanted is not nil, only the events that it accepts are decoded.
func (r *Recorder) Backward(wanted func(Header) bool, fn func(*effect.Event) bool) {
	var e effect.Event
	var d codec.Decoder
	for s := range r.stored {
		if wanted != nil && !wanted(readHeader(s.encoded)) {
			continue
		}
		if e = s.decode(&d, r); !fn(&e) {
			return
		}
	}
}

// Headers yields the sequence numbers and headers of the kept events, newest first.
func (r *Recorder) Headers(yield func(uint64, Header) bool) {
	for s := range r.stored {
		if !yield(s.seq, readHeader(s.encoded)) {
			return
		}
	}
}

// Event decodes the kept event with a sequence number.
func (r *Recorder) Event(seq uint64) effect.Event {
	s := r.find(seq)
	var d codec.Decoder
	return s.decode(&d, r)
}

// MessageKind returns the Kind of the message of a kept event, without decoding it,
// or "" for a Raft message.
func MessageKind(r *Recorder, seq uint64) string {
	s := r.find(seq)
	_, _, encoded := s.in.readMessage(s.index, s.encoded)
	return msg.KindOf(encoded)
}

// find returns the kept event with a sequence number.
func (r *Recorder) find(seq uint64) storedEvent {
	s := storedEvent{seq: seq, in: &r.events, index: int(seq - 1)}
	if a := r.archive; s.index < r.first {
		at := a.numBefore(seq)
		s = storedEvent{position: a.positions[at], in: &a.events, index: a.events.First() + at}
	}
	s.encoded = s.in.At(s.index)
	return s
}

// decode decodes the event, using d as scratch space.
func (s *storedEvent) decode(d *codec.Decoder, r *Recorder) effect.Event {
	b := s.encoded
	h := readHeader(b)
	e := effect.Event{
		Seq: s.seq, Time: h.Time, Node: h.Node, What: h.What, Txn: h.Txn,
		Repeats: s.repeats, RepeatedUntil: s.repeatedUntil,
		Names: r.Names, Settings: r.settingsAt(s.seq),
	}
	*d = *codec.NewDecoder(b[headerSize:])
	switch {
	case e.What == effect.PointReached:
		e.Point = crashpoint.ID(d.Byte())
	case e.What.Moves():
		var encoded []byte
		e.Peer, e.ID, encoded = s.in.readMessage(s.index, b)
		*d = *codec.NewDecoder(encoded)
		e.Msg = raft.DecodeAny(d)
	case e.What == effect.Appended:
		e.LSN, e.Record = base.LSN(d.Uint()), wal.ReadRecord(d, wal.Type(d.Byte()))
	case e.What == effect.Synced:
		e.LSN = base.LSN(d.Uint())
	default:
		e.Facts = readFacts(d)
	}
	if d.Remaining() > 0 {
		readPayload(d, &e)
	}
	if err := d.Done(); err != nil {
		panic(fmt.Sprintf("trace: cannot decode event %x: %v", b, err))
	}
	return e
}
