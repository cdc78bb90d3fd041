package participant_test

import (
	"fmt"
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/commit"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/oracle"
	"conclave/engine/internal/participant"
	"conclave/engine/internal/ranges"
	"conclave/engine/internal/txn"
	"conclave/engine/internal/wal"
)

// cluster connects the state machines directly: an oracle, a directory, and the participants and
// coordinators of two nodes, with a list of messages as the network. The test chooses every event.
// There is no time and no disk. Of rule W4 it models only that replies to clients can be held until
// the next sync.
type cluster struct {
	shared       effect.Shared
	lastTxn      base.TxnID
	incarnations [nodes + 1]base.Incarnation
	participants []*host // in order of range ID
	coordinators []*host // in order of transaction ID
	network      []msg.Message
	slow         bool // replies to clients are held until the next sync
	ranked       bool // a clone has ranks in place of these timestamps

	handles uint64
	log     []byte // the effects of the last step
}

const nodes = 2

// host is a participant or a coordinator, with the state that a node keeps for it.
type host struct {
	part        *participant.Participant
	coordinator *commit.Coordinator
	open        bool // the client's transaction is open
	busy        bool // an operation is in progress
	appended    uint64
	durable     uint64
	held        []effect.Kind    // Answer, ReportWait and Forget effects not yet delivered
	timers      map[uint64]timer // by handle
}

type timer struct {
	kind uint8
	arg  uint64
}

func newCluster(settings base.Settings) *cluster {
	cl := &cluster{
		shared: effect.Shared{
			Oracle: oracle.New(), Directory: ranges.New([]string{"m"}), Settings: &settings,
		},
		incarnations: [nodes + 1]base.Incarnation{0, 1, 1},
	}
	for _, d := range cl.shared.Directory.All() {
		cl.participants = append(cl.participants, &host{
			part: participant.New(d.ID, d.Epoch, d.Span, d.Node, 1), timers: map[uint64]timer{},
		})
	}
	return cl
}

// append encodes the whole cluster except its settings.
func (cl *cluster) append(b []byte) []byte {
	b = cl.shared.Oracle.AppendState(b)
	b = cl.shared.Directory.AppendState(b)
	b = codec.AppendUint(codec.AppendBool(b, cl.slow), uint64(cl.lastTxn))
	for _, i := range cl.incarnations {
		b = codec.AppendUint(b, uint64(i))
	}
	b = codec.AppendList(b, cl.participants, appendHost)
	b = codec.AppendList(b, cl.coordinators, appendHost)
	return codec.AppendList(b, cl.network, msg.Append)
}

func appendHost(b []byte, h *host) []byte {
	b = codec.AppendBool(codec.AppendBool(b, h.open), h.busy)
	b = codec.AppendUint(codec.AppendUint(b, h.appended), h.durable)
	b = codec.AppendList(b, h.held, func(b []byte, k effect.Kind) []byte {
		return append(b, byte(k))
	})
	if h.part != nil {
		return h.part.AppendState(b)
	}
	return h.coordinator.AppendState(b)
}

func decodeKind(d *codec.Decoder) effect.Kind { return effect.Kind(d.Byte()) }

// decodeDirectory decodes the output of Directory.AppendState.
func decodeDirectory(d *codec.Decoder) *ranges.Directory {
	d.Uint() // the number of nodes, each of which has a range here
	nodes := codec.List(d, func(d *codec.Decoder) base.NodeID { return base.NodeID(d.Uint32()) })
	all := codec.List(d, func(d *codec.Decoder) ranges.Descriptor {
		lo, a := d.String(), codec.Addr(d)
		return ranges.Descriptor{
			ID: a.Range, Epoch: a.Epoch, Span: base.Span{Lo: lo}, Node: nodes[a.Range-1],
		}
	})
	for i := 1; i < len(all); i++ {
		all[i-1].Span.Hi = all[i].Span.Lo
	}
	return ranges.Restore(all, base.RangeID(len(nodes)+1))
}

// decodeCluster decodes a cluster and registers its running timers.
func decodeCluster(d *codec.Decoder, settings base.Settings) *cluster {
	cl := &cluster{shared: effect.Shared{
		Oracle: oracle.DecodeState(d), Directory: decodeDirectory(d), Settings: &settings,
	}}
	cl.slow, cl.lastTxn = d.Bool(), base.TxnID(d.Uint())
	for i := range cl.incarnations {
		cl.incarnations[i] = base.Incarnation(d.Uint32())
	}
	host := func(coordinator bool) func(*codec.Decoder) *host {
		return func(d *codec.Decoder) *host {
			h := &host{
				open: d.Bool(), busy: d.Bool(), appended: d.Uint(), durable: d.Uint(),
				held:   codec.List(d, decodeKind),
				timers: map[uint64]timer{},
			}
			if coordinator {
				h.coordinator = new(commit.Coordinator)
				h.coordinator.DecodeState(d)
			} else {
				h.part = participant.DecodeState(d)
			}
			h.eachTimer(func(kind uint8, arg uint64, t *effect.Timer) {
				cl.handles++
				t.Handle = cl.handles
				h.timers[t.Handle] = timer{kind, arg}
			})
			return h
		}
	}
	cl.participants = codec.List(d, host(false))
	cl.coordinators = codec.List(d, host(true))
	cl.network = codec.List(d, msg.Decode)
	return cl
}

func (h *host) eachTimer(fn func(kind uint8, arg uint64, t *effect.Timer)) {
	if h.part != nil {
		h.part.Timers(fn)
	} else {
		h.coordinator.Timers(fn)
	}
}

// running returns the timers that the host's state machine lists.
func (h *host) running() (list []timer) {
	h.eachTimer(func(kind uint8, arg uint64, _ *effect.Timer) {
		list = append(list, timer{kind, arg})
	})
	return list
}

func (cl *cluster) hosts() []*host { return slices.Concat(cl.participants, cl.coordinators) }

func (cl *cluster) coordinator(id base.TxnID) *host {
	for _, h := range cl.coordinators {
		if h.coordinator.ID == id {
			return h
		}
	}
	return nil
}

func (cl *cluster) participant(id base.RangeID) *host {
	for _, h := range cl.participants {
		if h.part.ID == id {
			return h
		}
	}
	return nil
}

func (cl *cluster) list() *effect.List {
	l := effect.NewList(cl.shared)
	l.Tracing = true
	return l
}

// apply logs and applies the effects of a step of h.
func (cl *cluster) apply(h *host, l *effect.List) {
	for i := range l.Effects {
		e := &l.Effects[i]
		cl.logEffect(e)
		switch e.Kind {
		case effect.Append:
			h.appended++
		case effect.Send:
			cl.network = append(cl.network, e.Msg)
		case effect.Answer, effect.ReportWait, effect.Forget:
			h.held = append(h.held, e.Kind)
			if !cl.slow {
				cl.flushHeld(h)
			}
		case effect.SetTimer:
			delete(h.timers, e.Timer.Handle)
			cl.handles++
			e.Timer.Handle = cl.handles
			h.timers[e.Timer.Handle] = timer{e.TimerKind, e.Arg}
		case effect.StopTimer:
			delete(h.timers, e.Timer.Handle)
			e.Timer.Handle = 0
		}
	}
}

// flushHeld delivers the held effects of a coordinator to its client.
func (cl *cluster) flushHeld(h *host) {
	for _, k := range h.held {
		switch k {
		case effect.Answer:
			reply := h.coordinator.Reply
			cl.logf("%+v", reply)
			h.coordinator.ReplyDelivered()
			h.busy, h.open = false, h.open && !reply.Aborted && !reply.Committed
		case effect.ReportWait:
			cl.logf("%+v", h.coordinator.Wait)
		case effect.Forget:
			cl.coordinators = slices.DeleteFunc(cl.coordinators, func(o *host) bool { return o == h })
		}
	}
	h.held = nil
}

func (cl *cluster) logEffect(e *effect.Effect) {
	cl.logf("%d %v %v %v ", e.Kind, e.Point, e.Decision, e.Background)
	cl.logf("%d %d %v %d %v %+v ", e.TimerKind, e.Arg, e.Txn, e.Delay, e.What, e.Facts)
	if e.Msg != nil {
		cl.logf("%s %x", msg.Text(e.Msg, ""), msg.Append(nil, e.Msg))
	}
	if e.Record != nil {
		cl.logf("%v %x", e.Record.Type(), wal.AppendRecord(nil, e.Record))
	}
	cl.logf("\n")
}

func (cl *cluster) logf(format string, args ...any) {
	cl.log = fmt.Appendf(cl.log, format, args...)
}

// deliver passes a message to its recipient.
func (cl *cluster) deliver(m msg.Message) {
	l := cl.list()
	var h *host
	switch {
	case m.ToParticipant():
		if h = cl.participant(m.Head().Range.Range); h == nil {
			return
		}
		h.part.Receive(m, l)
	default:
		if h = cl.coordinator(m.Head().Txn); h == nil {
			commit.HandleUnknownTxn(m, l)
			h = new(host)
			break
		}
		h.coordinator.Receive(m, l)
	}
	cl.apply(h, l)
}

// refuse returns a message to its sender, as if the destination node were down.
func (cl *cluster) refuse(m msg.Message) {
	l := cl.list()
	var h *host
	switch inquiry, isInquiry := m.(*msg.PeerInquire); {
	case isInquiry:
		h = cl.participant(inquiry.From.Range)
	case !m.ToParticipant():
		h = cl.participant(m.Head().Range.Range)
	default:
		if _, isOutcome := m.(*msg.Outcome); !isOutcome {
			h = cl.coordinator(m.Head().Txn)
		}
	}
	switch {
	case h == nil:
		return
	case h.part != nil:
		h.part.HandleRefused(m, l)
	default:
		h.coordinator.HandleRefused(m, l)
	}
	cl.apply(h, l)
}

// fire expires a timer.
func (cl *cluster) fire(h *host, t timer) {
	for handle, o := range h.timers {
		if o == t {
			delete(h.timers, handle)
		}
	}
	l := cl.list()
	if h.part != nil {
		h.part.HandleTimer(t.kind, t.arg, l)
	} else {
		h.coordinator.HandleTimer(t.kind, t.arg, l)
	}
	cl.apply(h, l)
}

// sync makes all of h's records durable, and delivers the held effects.
func (cl *cluster) sync(h *host) {
	l := cl.list()
	h.durable = h.appended
	if h.part != nil {
		h.part.HandleDurable(h.durable, l)
	} else {
		h.coordinator.HandleDurable(l)
	}
	cl.apply(h, l)
	cl.flushHeld(h)
}

// syncOne makes the next record of a participant durable.
func (cl *cluster) syncOne(h *host) {
	l := cl.list()
	h.durable = min(h.durable+1, h.appended)
	h.part.HandleDurable(h.durable, l)
	cl.apply(h, l)
}

// split splits a range unless it is in use. Both halves stay on the node.
func (cl *cluster) split(h *host, at string) {
	r, d := h.part, cl.shared.Directory
	if r.InUse() || at <= r.Span.Lo || !r.Span.Contains(at) {
		return
	}
	rec := &wal.Split{
		Range: r.ID, Epoch: r.Epoch + 1, At: at, Right: d.NextID(), RightEpoch: 1, To: r.Node,
	}
	right := r.Split(rec)
	d.Split(rec.Range, rec.Epoch, rec.At, rec.Right, rec.RightEpoch, rec.To)
	cl.participants = append(cl.participants, &host{part: right, timers: map[uint64]timer{}})
}

// crash discards the volatile state of a node. All appended records count as durable.
func (cl *cluster) crash(n base.NodeID) {
	cl.incarnations[n]++
	cl.network = slices.DeleteFunc(cl.network, func(m msg.Message) bool {
		if m.ToParticipant() {
			return cl.shared.Directory.NodeOf(m.Head().Range.Range) == n
		}
		return m.Head().Node == n
	})
	for _, h := range cl.participants {
		if h.part.Node == n {
			d := codec.NewDecoder(h.part.AppendDurable(nil, nil))
			recovered := participant.DecodeDurable(d, n, cl.incarnations[n])
			*h = host{part: recovered, timers: map[uint64]timer{}}
			if err := d.Done(); err != nil {
				panic(err)
			}
		}
	}
	left := cl.coordinators[:0:0]
	for _, h := range cl.coordinators {
		switch c := h.coordinator; {
		case c.Node != n:
			left = append(left, h)
		case c.IsDecided():
			rec := *c.Decision()
			recovered := &host{coordinator: new(commit.Coordinator), timers: map[uint64]timer{}}
			recovered.coordinator.Recover(&rec, n)
			left = append(left, recovered)
		default:
			c.HandleCrash(&cl.shared)
			cl.shared.Oracle.EndTxn(c.Start)
		}
	}
	cl.coordinators = left
}

func (cl *cluster) resend() {
	for _, h := range cl.hosts() {
		l := cl.list()
		if h.part != nil {
			h.part.Resend(l)
		} else {
			h.coordinator.Resend(l)
		}
		cl.apply(h, l)
	}
}

func (cl *cluster) begin(n base.NodeID, o txn.Options) {
	cl.lastTxn++
	h := &host{coordinator: new(commit.Coordinator), open: true, timers: map[uint64]timer{}}
	cl.coordinators = append(cl.coordinators, h)
	l := cl.list()
	h.coordinator.Init(cl.lastTxn, n, o, l)
	cl.apply(h, l)
}

// client starts an operation for the client of h.
func (cl *cluster) client(h *host, op func(*commit.Coordinator, *effect.List)) {
	h.busy = true
	l := cl.list()
	op(h.coordinator, l)
	cl.apply(h, l)
}
