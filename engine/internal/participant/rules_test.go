package participant

import (
	"fmt"
	"slices"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/oracle"
	"conclave/engine/internal/ranges"
	"conclave/engine/protocol"
	"conclave/util/testutil/rulefile"
)

func TestRules(t *testing.T) {
	rulefile.Run(t, "testdata/rules.txt", func(*testing.T) rulefile.Machine { return newRuleRange() })
}

// The model checker takes states with equal encodings for equal, so the encoding must have all that
// a rule depends on.
func TestRulesAfterDecoding(t *testing.T) {
	rulefile.Run(t, "testdata/rules.txt", func(*testing.T) rulefile.Machine {
		return decodedRange{newRuleRange()}
	})
}

// decodedRange is encoded and decoded before each input.
type decodedRange struct{ *ruleRange }

func (r decodedRange) Handle(in rulefile.Input, out *rulefile.Output) {
	d := codec.NewDecoder(r.AppendState(nil))
	records := base.Values(&r.txnRecords)
	r.Participant = DecodeState(d)
	for _, old := range records { // the encoding has only the durable part of a transaction record
		r.txnRecords.Get(old.txn).backoff = old.backoff
	}
	if err := d.Done(); err != nil {
		panic(err)
	}
	r.ruleRange.Handle(in, out)
}

func newRuleRange() *ruleRange {
	shared := effect.Shared{
		Oracle: oracle.New(), Directory: ranges.New([]string{"j", "s", "w"}),
		Settings: &base.Settings{Inquiry: 10, VoteTimeout: 20, LockLease: 90},
	}
	return &ruleRange{Participant: New(2, 1, base.Span{}, 2, 1), list: effect.NewList(shared), txn: 1}
}

// noOtherRanges is a node on which no other range has voted.
type noOtherRanges struct{}

func (noOtherRanges) VoteOf(base.NodeID, base.TxnID) (isPrepared, isRefused bool) {
	return false, false
}

type ruleRange struct {
	*Participant
	list     *effect.List
	protocol protocol.ID
	txn      base.TxnID // the subject of the inputs
}

func (r *ruleRange) Handle(in rulefile.Input, out *rulefile.Output) {
	l := r.list
	if m := r.message(in); m != nil {
		*m.Head() = r.head(r.txn, 1)
		m.Head().Protocol = r.protocol
		r.Receive(m, l)
		r.report(out)
		return
	}
	map[string]func(){
		"as":           func() { r.txn = base.TxnID(in.Number(1)) },
		"basic":        func() { r.protocol = protocol.Basic },
		"three-phase":  func() { r.protocol = protocol.ThreePhase },
		"anchored":     func() { r.protocol = protocol.Anchored; r.ID = base.RangeID(in.Number(1)); r.BecomeLeader(1) },
		"wait-die":     func() { l.Settings.Deadlock = base.WaitDie },
		"wound-wait":   func() { l.Settings.Deadlock = base.WoundWait },
		"disk-full":    func() { l.DiskFull = true },
		"vote-no":      func() { l.NoVotes = &effect.NoVotes{Armed: map[base.NodeID]bool{2: true}, Nodes: noOtherRanges{}} },
		"timeout":      func() { r.HandleTimer(timerInquiry, uint64(r.txn), l) },
		"holder-timer": func() { r.HandleTimer(timerHolder, uint64(r.txn), l) },
		"lease-ends":   func() { r.HandleTimer(timerLease, uint64(r.txn), l) },
		"notify-timer": func() { r.HandleTimer(TimerNotify, uint64(r.txn), l) },
		"new-leader":   func() { r.HandleNewLeader(base.RangeID(in.Number(1)), l) },
		"resolve":      func() { r.Resolve(r.txn, in[1] == "commit", l) },
		"forget":       func() { r.advanceWatermark(6) },
		"split":        func() { r.InquireAboutHolders(l) },
		"abort-record": func() { l.Settings.AbortRecord = true },
		"refused":      func() { r.coordinatorUnreachable(r.txn, l) },
		"heal":         func() { r.Resend(l) },
		"restart": func() {
			r.Participant = DecodeSnapshot(codec.NewDecoder([]byte(r.Snapshot())), 2)
			r.SetIncarnation(2)
			r.Resend(l)
		},
	}[in[0]]()
	r.report(out)
}

// message returns the message that an input names, or nil. Without a range, the coordinator sends it.
func (r *ruleRange) message(in rulefile.Input) msg.Message {
	has := func(word string) bool { return slices.Contains(in, word) }
	from := base.Addr{Range: base.RangeID(in.Number(1))}
	all := []base.Addr{{Range: 1}, {Range: 2}, {Range: 3}, {Range: 4}}
	batch := msg.Batch{Start: 5, Writes: []base.Write{{Key: "k", CheckTS: 5}}}
	return map[string]msg.Message{
		"prepare":   &msg.Prepare{Batch: batch, Participants: all},
		"one-phase": &msg.OnePhase{Batch: batch},
		"withdraw":  &msg.Withdraw{Start: 5},
		"lock": &msg.Lock{
			Seq: 1, Key: "k", CheckTS: base.Unchecked, Shared: has("shared"), NoWait: has("nowait"),
		},
		"release":   &msg.Release{},
		"commit":    &msg.Commit{CommitTS: 7},
		"abort":     &msg.Abort{Start: 5, NeedsAck: r.protocol == protocol.Basic},
		"ask":       &msg.PeerInquire{From: from, Start: 5},
		"pending":   &msg.Outcome{Status: msg.Pending, AwaitsClient: has("client")},
		"committed": &msg.Outcome{From: from, Status: msg.Committed, CommitTS: 7},
		"aborted":   &msg.Outcome{From: from, Status: msg.Aborted},
		"in-doubt":  &msg.Outcome{From: from, Status: msg.InDoubt},
		"unknown":   &msg.Outcome{From: from, Status: msg.NoRecord},
		"precommit": &msg.Precommit{From: from, CommitTS: 7},
		"poll":      &msg.Poll{From: from, Start: 5},
		"state": &msg.State{
			From: from, CommitTS: base.TS(in.Number(2)),
			WasDown: has("crashed"), Polled: has("polled"), Pending: has("pending"),
		},
		"decide":        &msg.Decide{Start: 5, CommitTS: 7, Participants: all},
		"anchor-commit": &msg.AnchorCommit{From: from, CommitTS: 7},
		"ack":           &msg.AnchorAck{From: from},
	}[in[0]]
}

func (r *ruleRange) report(out *rulefile.Output) {
	for _, e := range r.list.Effects {
		switch {
		case e.Kind == effect.Send:
			reportMessage(e.Msg, out)
		case e.Kind == effect.Append:
			out.Add("log %v", e.Record.Type())
		case e.Kind == effect.SetTimer && e.TimerKind == timerLease:
			out.Add("lease %d", e.Delay)
		case e.Kind == effect.SetTimer:
			out.Add("timer %d", e.Delay)
		}
	}
	r.list.Effects = nil
}

func reportMessage(m msg.Message, out *rulefile.Output) {
	to, txn := m.Head().Range.Range, m.Head().Txn
	switch m := m.(type) {
	case *msg.Vote:
		out.Add("VOTE(%s)", map[bool]string{true: "yes", false: m.Reason.Code.String()}[m.Yes])
	case *msg.OnePhaseReply:
		out.Add("RESULT(%v)", m.Reason.Code)
	case *msg.Outcome:
		out.AddFor(fmt.Sprintf("OUTCOME(%v)", m.Status), to)
	case *msg.DecideReply:
		out.Add("DECIDED(%v)", m.Status)
	case *msg.PreAck:
		out.Add("PREACK(aborted=%t)", m.Aborted)
	case *msg.State:
		out.Add("STATE(%v crashed=%t) %v", m.CommitTS, m.WasDown, to)
	case *msg.Waiting:
		if m.Older != 0 {
			out.AddFor(fmt.Sprintf("WAITING(for older %v)", m.Older), txn)
		} else {
			out.AddFor(m.Kind(), txn)
		}
	case *msg.Inquire, *msg.LockReply, *msg.Wound, *msg.Ack:
		out.AddFor(m.Kind(), txn)
	default:
		out.AddFor(m.Kind(), to)
	}
}
