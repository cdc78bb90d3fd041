package trace

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"conclave/engine/crashpoint"
	_ "conclave/engine/enginetest/steady" // fixes the seed of rapid
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/raft"
	"conclave/engine/internal/wal"
	"conclave/util/testutil/testsize"
)

// sampleEvents returns one event of each encoding.
func sampleEvents() []effect.Event {
	long := strings.Repeat("v", longEvent+1) // more than a page
	vote, value := &msg.Vote{Yes: true}, &msg.ReadReply{Found: true}
	vote.Txn, value.Version.Value.Data = 3, long
	return []effect.Event{
		{Node: 1, What: effect.TimestampIssued, Txn: 3, Facts: base.Facts{Status: "start_ts", TS: 4}},
		{Node: 1, What: effect.PointReached, Point: crashpoint.VotesIn, Txn: 3},
		{Node: 1, Peer: 98, What: effect.Sent, Txn: 3, ID: 1 << 40, Msg: vote},
		{Node: 1, Peer: 99, What: effect.Delivered, Txn: 3, ID: 1 << 40, Msg: vote},
		{Node: 1, What: effect.Appended, Txn: 3, LSN: 7, Record: &wal.End{Txn: 3}},
		{Node: 1, What: effect.Answered, Txn: 3, Facts: base.Facts{Status: "value", Value: "10"}},
		{Node: 1, What: effect.Healed},
		{Node: 1, Peer: 2, What: effect.Delivered, ID: 8, Msg: value},
		{Node: 1, What: effect.Submitted, Txn: 4, Facts: base.Facts{Value: long}},
	}
}

// addEvent adds e through the method that the engine uses for its kind.
func addEvent(r *Recorder, e *effect.Event) {
	switch h := (Header{e.Time, e.Node, e.What, e.Txn}); {
	case e.Msg != nil:
		r.AddMessage(h, e.Msg, e.ID, e.Peer)
	case e.Record != nil:
		r.AddRecord(h, e.LSN, e.Record.Type(), wal.AppendRecord(nil, e.Record))
	case e.What == effect.PointReached:
		r.AddPoint(h, e.Point)
	default:
		r.AddFacts(h, &e.Facts)
	}
}

func keptEvents(r *Recorder) (all []effect.Event) {
	r.Backward(nil, func(e *effect.Event) bool {
		e.Seq = 0
		all = append(all, *e)
		return true
	})
	slices.Reverse(all)
	return all
}

func TestReplyUsesReservedSlot(t *testing.T) {
	r := NewRecorder(10)
	committed := base.Facts{Status: "committed", TS: 400}
	r.ReserveReply()
	r.AddPoint(Header{0, 1, effect.PointReached, 3}, crashpoint.VotesIn)
	r.AddReply(Header{0, 1, effect.Answered, 3}, &committed)
	r.AddReply(Header{0, 1, effect.Answered, 4}, &committed)
	want := []effect.Event{
		{Node: 1, What: effect.Answered, Txn: 3, Facts: committed},
		{Node: 1, What: effect.PointReached, Point: crashpoint.VotesIn, Txn: 3},
		{Node: 1, What: effect.Answered, Txn: 4, Facts: committed},
	}
	if got := keptEvents(r); !reflect.DeepEqual(got, want) {
		t.Errorf("trace = %+v", got)
	}
}

func TestRecorderRoundTrip(t *testing.T) {
	const limit = slack + 7
	r, all := NewRecorder(limit), []effect.Event(nil)
	checkKept := func(kept int) {
		t.Helper()
		want := all[max(len(all)-kept, 0):]
		if got := keptEvents(r); !reflect.DeepEqual(got, want) {
			t.Fatalf("after %d events, the last %d differ from those added", len(all), kept)
		}
		at := len(all)
		r.Backward(func(h Header) bool { return h.Txn == 3 }, func(e *effect.Event) bool {
			for at--; all[at].Txn != base.TxnID(3); at-- {
			}
			e.Seq -= uint64(at + 1)
			if !reflect.DeepEqual(*e, all[at]) {
				t.Errorf("Backward returned the wrong event %+v", e)
			}
			return !t.Failed()
		})
	}
	for len(all) < testsize.PickExhaustive(3, 9)*limit {
		for _, e := range sampleEvents() {
			all = append(all, e)
			addEvent(r, &e)
		}
		checkKept(limit)
	}
	r.Resize(20)
	checkKept(20)
	// Raising the limit again does not bring back the events that were dropped.
	r.Resize(limit)
	checkKept(20)
	if r.Total() != uint64(len(all)) {
		t.Errorf("added %d events, but Total = %d", len(all), r.Total())
	}
}

// A large message or record takes little space, and is described like the original.
func TestLargeEventsAreAbridged(t *testing.T) {
	writes := slices.Repeat([]base.Write{{Key: "key", Value: base.Value{Data: "value"}}}, 5000)
	prepare, pairs := &msg.Prepare{Writes: writes}, &msg.ScanReply{}
	prepare.Range.Range, pairs.Pairs = 7, make([]msg.Pair, 5000)
	entry := &wal.RaftEntry{Range: 7, Term: 2, Index: 9, Record: &wal.Prepared{Writes: writes}}
	snapshot := &wal.Snapshot{Index: 9, State: strings.Repeat("s", 5000)}
	snapshot.Members.Voters = []base.NodeID{1}
	events := []effect.Event{
		{What: effect.Sent, ID: 1, Msg: prepare},
		{What: effect.Delivered, ID: 1, Msg: prepare},
		{What: effect.Sent, ID: 2, Msg: pairs},
		{What: effect.Sent, ID: 3, Msg: &msg.OnePhase{Batch: prepare.Batch}},
		{What: effect.Sent, ID: 4, Msg: &raft.AppendEntries{Entries: []*wal.RaftEntry{entry}}},
		{What: effect.Sent, ID: 5, Msg: &raft.InstallSnapshot{Snapshot: snapshot}},
		{What: effect.Appended, Record: entry},
		{What: effect.Appended, Record: snapshot},
		{What: effect.Appended, Record: &wal.Committed{Range: 7, OnePhase: true, Writes: writes}},
	}
	r := NewRecorder(100)
	for _, e := range events {
		if e.Msg != nil {
			addEvent(r, &e)
		} else if IsLarge(e.Record) {
			r.AddRareRecord(Header{What: e.What}, 0, e.Record, nil)
		}
	}
	kept := keptEvents(r)
	if len(kept) != len(events) || r.events.Bytes() > 2000 {
		t.Fatalf("%d events in %d bytes", len(kept), r.events.Bytes())
	}
	for i, want := range events {
		got, gotFacts, wantFacts := kept[i], kept[i].Details(), want.Details()
		if gotFacts != wantFacts || got.Text(&gotFacts) != want.Text(&wantFacts) ||
			got.Range() != want.Range() {
			t.Errorf("event %d is %q, want %q", i, got.Text(&gotFacts), want.Text(&wantFacts))
		}
	}
}

func TestScanRepliesAreDescribedLikeTheOriginals(t *testing.T) {
	for _, reply := range []*msg.ScanReply{
		{}, {Pairs: make([]msg.Pair, 1)}, {Pairs: make([]msg.Pair, 200), More: true},
		{Failure: msg.Reason{Code: msg.Uncertain, TS: 9}},
	} {
		reply.Range.Range = 7
		r := NewRecorder(10)
		want := effect.Event{ID: 1, Msg: reply}
		for _, want.What = range []effect.What{effect.Sent, effect.Delivered} {
			addEvent(r, &want)
			got := r.Event(r.Total())
			if got.Details() != want.Details() || got.Range() != want.Range() {
				t.Errorf("got %+v in %v, want %+v", got.Details(), got.Range(), want.Details())
			}
		}
	}
}

func TestLongValuesDoNotFillMemory(t *testing.T) {
	testsize.NeedFull(t)
	r, long := NewRecorder(100_000), &base.Facts{Value: strings.Repeat("v", 1<<20)}
	for range 100 {
		for _, e := range sampleEvents() {
			addEvent(r, &e)
		}
		r.ReserveReply()
		r.AddFacts(Header{What: effect.Submitted}, long)
		r.AddReply(Header{What: effect.Answered}, long)
		if size := r.events.Bytes(); size > maxBytes || len(keptEvents(r)) != r.Len() {
			t.Fatalf("%d events take %d bytes", r.Len(), size)
		}
	}
}
