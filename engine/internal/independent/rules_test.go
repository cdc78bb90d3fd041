package independent

import (
	"slices"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/ranges"
	"conclave/engine/view"
)

// world has the ranges r1 to r3 on n1 to n3, split at j and s. T1 is the transaction in question,
// and n1 is its coordinator.
type world struct {
	Future
	down, syncing base.NodeID
	own, other    fakeTxn // T1 and T2
	messages      []msg.Message
	part          fakeRange // serves every range
	numOthers     int       // unfinished transactions
	hasCompetitor bool
}

type access struct {
	txn    base.TxnID
	key    string
	writes bool
}

type fakeTxn struct {
	footprint                       Footprint
	accesses                        []access
	mayDraw, isDecided, mayHoldKeys bool
}

type fakeRange struct {
	held   []access
	queued []msg.Message
	newest base.TS
}

func (w *world) IsUp(n base.NodeID) bool              { return n != w.down }
func (w *world) LogDurable(n base.NodeID) bool        { return n != w.syncing }
func (w *world) NodeOf(r base.RangeID) base.NodeID    { return base.NodeID(r) }
func (w *world) UnfinishedTxns() int                  { return 1 + w.numOthers }
func (w *world) HasCompetingMessage(msg.Message) bool { return w.hasCompetitor }
func (w *world) Txn(base.NodeID, base.TxnID) Txn      { return w.own }
func (w *world) Range(base.RangeID) Range             { return w.part }
func (w *world) Ranges(fn func(Range))                { fn(w.part) }

func (w *world) Locate(key string) (base.RangeID, string) {
	d := ranges.New([]string{"j", "s"}).Locate(key)
	return d.ID, d.Span.Hi
}

func (w *world) Messages(fn func(msg.Message)) {
	for _, m := range w.messages {
		fn(m)
	}
}

func (w *world) Txns(fn func(base.TxnID, Txn)) {
	fn(2, w.other)
	fn(1, w.own)
}

func (t fakeTxn) Footprint(msg.Message) Footprint { return t.footprint }
func (t fakeTxn) MayDrawTimestamp() bool          { return t.mayDraw }
func (t fakeTxn) IsDecided() bool                 { return t.isDecided }
func (t fakeTxn) OnlyReads() bool                 { return !t.mayHoldKeys }

func (t fakeTxn) EachAccess(fn func(base.Span, bool)) {
	for _, a := range t.accesses {
		fn(base.KeySpan(a.key), a.writes)
	}
}

func (r fakeRange) UnchangedSince(_ string, ts base.TS) bool { return r.newest <= ts }

func (r fakeRange) EachAccess(fn func(base.TxnID, base.Span, bool)) {
	for _, a := range r.held {
		fn(a.txn, base.KeySpan(a.key), a.writes)
	}
}

func (r fakeRange) EachHolder(fn func(base.TxnID)) {
	for _, a := range r.held {
		fn(a.txn)
	}
}

func (r fakeRange) EachQueued(fn func(msg.Message)) {
	for _, m := range r.queued {
		fn(m)
	}
}

func (w world) rules() Rules { return Rules{&w, w.Future} }

// of makes m a message of a transaction, between n1 and r2.
func of(id base.TxnID, m msg.Message) msg.Message {
	*m.Head() = msg.Header{Txn: id, Node: 1, Range: base.Addr{Range: 2}}
	return m
}

func (a access) request() msg.Message {
	if a.writes {
		return of(a.txn, &msg.Lock{Key: a.key})
	}
	return of(a.txn, &msg.Read{Key: a.key})
}

func claiming(accesses ...access) (f Future) {
	for i, a := range accesses {
		f.Claims = append(f.Claims, view.KeyAccess{
			Txn: uint64(a.txn), Client: i, From: a.key, To: a.key + "\x00", Writes: a.writes,
		})
	}
	return f
}

// Two accesses conflict if they belong to different transactions, share a key, and one writes. The
// other access may be anywhere, and a harmless one may follow it.
func TestConflicts(t *testing.T) {
	harmless := access{2, "z", true}
	for _, test := range []struct {
		own, other access
		isFree     bool
	}{
		{access{1, "k", false}, access{2, "k", false}, true},
		{access{1, "k", false}, access{2, "k", true}, false},
		{access{1, "k", true}, access{2, "k", false}, false},
		{access{1, "k", true}, access{2, "k\x00", true}, true},
		{access{1, "k", true}, access{1, "k", true}, true},
	} {
		others := []access{harmless, test.other, harmless}
		worlds := map[string]world{
			"a future statement": {Future: claiming(others...)},
			"a message":          {messages: []msg.Message{test.other.request(), harmless.request()}},
			"a range":            {part: fakeRange{held: others}},
		}
		if test.other.txn == 2 {
			worlds["a coordinator"] = world{other: fakeTxn{accesses: others}}
		}
		for place, w := range worlds {
			w.own.accesses = []access{test.own, {1, "l", true}}
			w.part.held = slices.Concat(w.part.held, w.own.accesses)
			for _, keys := range []KeySet{NoKeys, NamedKeys, HeldKeys, AllKeys} {
				w.own.footprint = Footprint{Known: true, Touches: keys}
				got := w.rules().DeliveryIndependent(1, 2, test.own.request())
				if got != (test.isFree || keys == NoKeys) {
					t.Errorf("%+v in %s, key set %d: independent is %t", test, place, keys, got)
				}
			}
		}
	}
}

func TestIndependentDeliveries(t *testing.T) {
	logs := fakeTxn{footprint: Footprint{Known: true, Logs: true}}
	spread := fakeTxn{
		footprint: Footprint{Known: true, Touches: AllKeys}, accesses: []access{{key: "z"}, {key: "k"}},
	}
	writer := fakeTxn{mayHoldKeys: true}
	commit, probe, lock := of(1, &msg.Commit{}), of(1, &msg.Probe{}), of(1, &msg.Lock{})
	for _, test := range []struct {
		rule string
		m    msg.Message
		w    world
		want bool
	}{
		{"an unknown footprint", commit, world{}, false},
		{"a record in a durable log", commit, world{own: logs, syncing: 1, down: 3}, true},
		{"a record that shares a sync", commit, world{own: logs, syncing: 2}, false},
		{"no record during a sync", commit, world{own: spread, syncing: 2}, true},
		{"a sender that is down", commit, world{own: logs, down: 4}, false},
		{"a coordinator that may crash", commit, world{own: logs, MayCrash: 1}, false},
		{"a recipient that may crash", commit, world{own: logs, MayCrash: 2}, false},
		{"another participant that may crash", commit, world{own: spread, MayCrash: 3},
			false},
		{"a competing message", commit, world{own: logs, hasCompetitor: true}, false},
		{"a lock of the only writer", lock, world{OneWriter: true}, true},
		{"a commit of the only writer", commit, world{OneWriter: true}, false},
		{"a probe with one holder", probe, world{own: writer, messages: []msg.Message{lock}}, true},
		{"a probe with two writers", probe, world{own: writer, other: writer}, false},
		{"a probe with a decided writer", probe,
			world{own: writer, other: fakeTxn{mayHoldKeys: true, isDecided: true}}, true},
		{"a probe with two holders", probe,
			world{own: writer, part: fakeRange{held: []access{{txn: 2}, {txn: 1}}}}, false},
		{"a probe with a PREPARE in flight", probe,
			world{own: writer, messages: []msg.Message{of(2, &msg.Prepare{})}}, false},
		{"a probe with a future reader", probe,
			world{own: writer, Future: claiming(access{txn: 2}, access{})}, true},
		{"a probe with its own future write", probe,
			world{own: writer, Future: claiming(access{1, "k", true})}, true},
		{"a probe with two future writers", probe,
			world{Future: claiming(access{writes: true}, access{writes: true})}, false},
	} {
		if got := test.w.rules().DeliveryIndependent(4, 2, test.m); got != test.want {
			t.Errorf("%s: independent is %t", test.rule, got)
		}
	}
	r := world{MayCrash: 1}.rules()
	if !r.SendIndependent(1, commit) || r.SendIndependent(2, commit) ||
		r.SendIndependent(2, of(1, &msg.Ack{})) {
		t.Error("only a send to another node that stays up is independent whatever its delivery does")
	}
}

func TestIndependentSteps(t *testing.T) {
	ends, draws := Footprint{Ends: true}, Footprint{TakesTimestamp: true}
	sends := func(requests ...Request) Footprint { return Footprint{Requests: requests} }
	local, remote := base.KeySpan("a"), base.KeySpan("k")
	willDraw := Future{TakesTimestamp: true}
	onePhase := []msg.Message{of(2, &msg.OnePhase{}), of(1, &msg.OnePhase{})}
	reader := fakeTxn{accesses: []access{{2, "a", false}, {2, "k", false}}}
	for _, test := range []struct {
		rule string
		step Footprint
		w    world
		want bool
	}{
		{"an end after all allocations", ends,
			world{numOthers: 1, own: fakeTxn{mayDraw: true}, messages: onePhase[1:]}, true},
		{"an end before a statement's allocation", ends, world{Future: willDraw}, false},
		{"an end before a coordinator's allocation", ends, world{other: fakeTxn{mayDraw: true}}, false},
		{"an end before a ONEPHASE arrives", ends, world{messages: onePhase}, false},
		{"an end before a queued ONEPHASE", ends, world{part: fakeRange{queued: onePhase}}, false},
		{"an end with one writer", ends, world{TakesTimestamp: true, OneWriter: true},
			true},
		{"the last transaction's allocation", draws, world{}, true},
		{"an allocation before another's end", draws, world{numOthers: 1}, false},
		{"two allocations", draws, world{Future: willDraw}, false},
		{"two allocations with one writer", draws,
			world{TakesTimestamp: true, OneWriter: true}, false},
		{"a remote request is a separate event",
			sends(Request{Span: remote, Writes: true, IsLast: true}),
			world{other: reader, Future: willDraw}, true},
		{"a local request meets its conflicts",
			sends(Request{Span: remote}, Request{Span: local, Writes: true}), world{other: reader}, false},
		{"the only writer's lock meets none", sends(Request{Span: local, Writes: true}),
			world{other: reader, OneWriter: true}, true},
		{"a local request that must be remote", sends(Request{Span: local, MustBeRemote: true}),
			world{}, false},
		{"a last local request ends it",
			sends(Request{Span: local, IsLast: true}, Request{Span: remote}), world{Future: willDraw},
			false},
		{"a scan ends at the range's bound", sends(Request{Span: base.Span{Hi: "j"}}), world{down: 2},
			true},
		{"a scan goes on to the next range", sends(Request{}), world{down: 2}, false},
		{"a scan stops at a remote range", sends(Request{}), world{down: 3}, true},
		{"a parallel request needs all ranges",
			sends(Request{Span: base.Span{Lo: "j"}, MustBeRemote: true}), world{down: 3}, false},
		{"a lock without a newer version", sends(Request{Span: local, ConflictTS: 5}),
			world{Future: willDraw, part: fakeRange{newest: 5}}, true},
		{"a lock that fails ends it", sends(Request{Span: local, ConflictTS: 5}),
			world{Future: willDraw, part: fakeRange{newest: 6}}, false},
	} {
		test.step.Known = true
		if got := test.w.rules().StepIndependent(1, 1, test.step); got != test.want {
			t.Errorf("%s: independent is %t", test.rule, got)
		}
	}
}
