package participant

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/oracle"
	"conclave/engine/internal/ranges"
	"conclave/engine/internal/wal"
	"conclave/engine/protocol"
)

// percolatorRange is the range r1, at which T1 commits by Percolator. The other participant is r2.
type percolatorRange struct {
	*Participant
	settings base.Settings
	header   msg.Header
}

var here, there = base.Addr{Range: 1, Epoch: 1}, base.Addr{Range: 2, Epoch: 1}

func newPercolatorRange() *percolatorRange {
	r := &percolatorRange{Participant: New(1, 1, base.Span{}, 1, 1), header: head(1)}
	r.settings = base.Settings{Inquiry: 1, VoteTimeout: 2, LockTTL: 9}
	r.header.Protocol = protocol.Percolator
	return r
}

// prewrite returns the PREPARE for a role. T1 writes k, unless it only reads k or has no key.
func (r *percolatorRange) prewrite(role string) *msg.Prepare {
	m := &msg.Prepare{Participants: []base.Addr{there, here}}
	m.Header, m.Start, m.Writes = r.header, 5, []base.Write{{Key: "k", CheckTS: 5}}
	switch role {
	case "primary":
		slices.Reverse(m.Participants)
	case "reader":
		m.Writes, m.Reads = nil, []base.Read{{Span: base.Span{Lo: "k"}, Point: true}}
	case "empty":
		m.Writes = nil
	case "two-phase":
		m.Protocol = protocol.TwoPhase
	}
	return m
}

// handle takes one input, and returns its effects.
func (r *percolatorRange) handle(input string) []effect.Effect {
	out := effect.NewList(effect.Shared{
		Oracle: oracle.New(), Directory: ranges.New([]string{"m"}), Settings: &r.settings,
	})
	out.Tracing = true
	receive := func(m msg.Message) {
		*m.Head() = r.header
		r.Receive(m, out)
	}
	switch input {
	case "primary", "secondary", "reader", "empty", "two-phase":
		r.Receive(r.prewrite(input), out)
	case "replicated":
		r.settings.Replicated = true
	case "read":
		m := &msg.Read{Key: "k", ReadTS: 8, Seq: 1}
		m.Header = head(2)
		r.Receive(m, out)
	case "leave":
		r.locks.dequeue(r.locks.waiters.Get(2))
	case "ttl":
		r.HandleTimer(timerTTL, 1, out)
	case "timeout":
		r.HandleTimer(timerInquiry, 1, out)
	case "ask", "ask-expired":
		receive(&msg.PeerInquire{From: there, Start: 5, Expired: input != "ask"})
	case "pending", "committed", "aborted":
		status := map[string]msg.Status{"pending": msg.Pending, "committed": msg.Committed, "aborted": msg.Aborted}
		receive(&msg.Outcome{From: there, Status: status[input], CommitTS: 7})
	case "coordinator-aborted":
		receive(&msg.Outcome{Status: msg.Aborted})
	case "decide":
		receive(&msg.Decide{Start: 5, CommitTS: 7, Participants: []base.Addr{here, there}})
	case "abort":
		receive(&msg.Abort{Start: 5})
	case "overrule":
		t := r.txns.Get(1)
		r.abortPrepared(t, msg.AbortedByPeer, out)
		t.heuristic = true
	case "forget":
		r.txnWatermark = 6
	case "start":
		r.ResolveAll(out)
	default:
		panic(input)
	}
	return out.Effects
}

// run returns the messages, records and trace events of the last input, and then the state of T1.
func (r *percolatorRange) run(inputs string) string {
	var effects []effect.Effect
	for input := range strings.FieldsSeq(inputs) {
		effects = r.handle(input)
	}
	var words []string
	for _, e := range effects {
		switch m := e.Msg.(type) {
		case *msg.PeerInquire:
			words = append(words, fmt.Sprint("ASK ", m.Range.Range, map[bool]string{true: " expired"}[m.Expired]))
		case *msg.Outcome:
			words = append(words, fmt.Sprint(m.Status, " to ", m.Range.Range, " at ", m.CommitTS))
		case *msg.AnchorAck, *msg.AnchorCommit:
			words = append(words, fmt.Sprint(m.Kind(), " ", m.Head().Txn, " to ", m.Head().Range.Range))
		case *msg.Waiting:
			words = append(words, fmt.Sprint("WAITING", map[bool]string{true: " for ttl"}[m.UntilTTL]))
		case *msg.Vote:
			words = append(words, fmt.Sprint("VOTE ", m.Yes))
		case nil:
		default:
			words = append(words, m.Kind())
		}
		// No statement waits for a lock's timer, and a lock's resolution knows no watermark.
		if e.Kind == effect.SetTimer && e.TimerKind == timerTTL && !e.Background {
			words = append(words, "foreground timer")
		}
		if c, is := e.Record.(*wal.Committed); is && c.LowWatermark+c.TxnWatermark != 0 {
			words = append(words, "watermark")
		}
		if e.Kind == effect.Trace && e.What == effect.RolledBack && e.Facts.TS != 0 {
			words = append(words, "commit timestamp")
		}
		if e.Record != nil {
			words = append(words, fmt.Sprint("log ", e.Record.Type()))
		}
		if f := e.Facts; e.Kind == effect.Trace && f.Key != "" && e.Txn == 1 {
			words = append(words, strings.TrimSpace(fmt.Sprint(e.What, " ", f.Key, " ", f.Status, f.Who)))
		}
	}
	return strings.Join(words, ", ") + "; " + describeLock(r.Participant)
}

// describeLock returns the stage of T1's inquiry and its timers, or "gone".
func describeLock(p *Participant) string {
	t := p.txns.Get(1)
	if t == nil || t.phase != prepared {
		return "gone"
	}
	text := t.inquiry.stage.String()
	for i, isSet := range []bool{t.age.timer.Running, t.age.expired, t.inquiry.timer.Running, p.isResolving(1)} {
		if isSet {
			text += []string{", young", ", expired", ", timer", ", resolving"}[i]
		}
	}
	return text
}

// percolatorTransitions has the arguments and the results of run.
var percolatorTransitions = [][2]string{
	// A prewrite starts the time to live. Nothing is asked until a request meets the lock.
	{"primary", "prewrite k primary, log PREPARED, VOTE true; quiet, young"},
	{"secondary", "prewrite k secondary, log PREPARED, VOTE true; quiet, young"},
	{"reader", "prewrite k secondary, log PREPARED, VOTE true; quiet, young"},
	{"empty", "log PREPARED, VOTE true; quiet, young"},
	{"secondary secondary", "VOTE true; quiet, young"},
	{"secondary ttl", "ttl over k; quiet, expired"},
	{"reader ttl", "ttl over k; quiet, expired"},
	{"empty ttl", "ASK r2 expired; asking the others, expired, timer, resolving"},
	{"empty timeout", "; quiet, young"},

	// A request makes the participant ask the primary.
	{"secondary read", "ASK r2, WAITING; asking the others, young, timer, resolving"},
	{"primary read", "ASK r1, WAITING; asking the others, young, timer, resolving"},
	{"secondary ttl read", "ASK r2 expired, WAITING; asking the others, expired, timer, resolving"},
	{"secondary read pending", "WAITING for ttl; pending, young"},
	{"secondary read pending pending", "; pending, young"},
	{"secondary read timeout pending", "; blocked, young, timer"},
	{"secondary read ttl", "ttl over k; asking the others, expired, timer, resolving"},
	{"secondary read ttl pending", "ASK r2 expired; asking the others, expired, timer, resolving"},
	{"secondary read pending ttl", "ttl over k, ASK r2 expired; asking the others, expired, timer, resolving"},
	{"secondary read committed", "roll-forward k r2, log COMMITTED, ACK T1 to r2, VALUE; gone"},
	{"secondary read aborted", "roll-back k r2, VALUE; gone"},
	{"secondary read coordinator-aborted", "; asking the others, young, timer, resolving"},

	// The primary does not answer.
	{"secondary read timeout", "WAITING; blocked, young, timer"},
	{"secondary read timeout timeout", "ASK r2; asking the others, young, timer, resolving"},
	{"secondary read timeout timeout pending", "WAITING for ttl; pending, young"},
	{"secondary read timeout timeout pending ttl timeout", "WAITING; blocked, expired, timer"},
	{"secondary read timeout leave ttl", "ttl over k; quiet, expired"},
	{"secondary read timeout ttl", "ttl over k, ASK r2 expired; asking the others, expired, timer, resolving"},
	{"secondary start timeout timeout", "; quiet, expired"},
	{"replicated secondary read timeout", "ASK r2; asking the others, young, timer, resolving"},
	{"replicated secondary read timeout timeout", "WAITING; blocked, young, timer"},
	{"replicated secondary read timeout timeout timeout timeout",
		"ASK r2; asking the others, young, timer, resolving"},

	// The primary answers.
	{"primary ask", "pending to r2 at @0; quiet, young"},
	{"primary ask-expired", "roll-back k r1, log ABORTED, aborted to r2 at @0; gone"},
	{"ask", "pending to r2 at @0; gone"},
	{"ask-expired", "log ABORTED, aborted to r2 at @0; gone"},
	{"ask-expired primary", "VOTE false; gone"},
	{"ask-expired ask", "aborted to r2 at @0; gone"},
	{"primary abort ask", "log ABORTED, aborted to r2 at @0; gone"},
	{"primary abort ask-expired", "log ABORTED, aborted to r2 at @0; gone"},
	{"primary overrule ask", "pending to r2 at @0; gone"},
	{"primary overrule ask-expired", "log ABORTED, aborted to r2 at @0; gone"},
	{"forget ask", "aborted to r2 at @0; gone"},
	{"forget ask-expired", "aborted to r2 at @0; gone"},
	{"primary decide", "log COMMIT, DECIDED; gone"},
	{"primary decide ask-expired", "committed to r2 at @7; gone"},

	// A cluster starts from its data folder.
	{"secondary start", "ASK r2 expired; asking the others, expired, timer, resolving"},
	{"secondary read start", "; asking the others, young, timer, resolving"},
	{"two-phase start", "; quiet, timer"},
	{"two-phase read", "INQUIRE, WAITING; asking the coordinator, timer"},
	{"two-phase read pending", "WAITING; pending, timer"},
	{"primary decide start", "COMMIT T1 to r2; gone"},
}

// Rules E2 to E5 of protocol.md, one transition at a time.
func TestPercolatorTransitions(t *testing.T) {
	for _, c := range percolatorTransitions {
		r := newPercolatorRange()
		if got := r.run(c[0]); got != c[1] {
			t.Errorf("%s\n got %s\nwant %s", c[0], got, c[1])
		}
		decoded := DecodeState(codec.NewDecoder(r.AppendState(nil)))
		if got, want := describeLock(decoded), describeLock(r.Participant); got != want {
			t.Errorf("%s: the state is %s, but is decoded as %s", c[0], want, got)
		}
	}
}

// The model checker fires a timer only if a request waits for an abandoned lock, or an inquiry was lost.
func TestUsefulTimersOfPercolator(t *testing.T) {
	views := []ClusterView{{}, {AnchorUp: true}, {AnchorUp: true, CoordinatorKnows: true}}
	for inputs, want := range map[string]string{ // for each view: the lock's timer, and the inquiry's
		"secondary":              "-- -- --",
		"secondary read":         "TI TI -I",
		"secondary read pending": "T- TI --",
		"secondary read timeout": "T- TI --",
	} {
		r := newPercolatorRange()
		r.run(inputs)
		var got []string
		for _, view := range views {
			useful := []byte("--")
			for i, kind := range []uint8{timerTTL, timerInquiry} {
				if r.TimerIsUseful(kind, 1, view) {
					useful[i] = "TI"[i]
				}
			}
			got = append(got, string(useful))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %v, want %s", inputs, got, want)
		}
	}
}

// The pause between inquiries doubles while the primary is silent, and starts again after an answer.
func TestBackoffOfPercolator(t *testing.T) {
	for inputs, want := range map[string]base.Time{
		"timeout": 1, "timeout timeout timeout": 2, "timeout timeout pending ttl timeout": 1,
	} {
		r := newPercolatorRange()
		if r.run("secondary read " + inputs); r.txns.Get(1).inquiry.backoff != want {
			t.Errorf("%s: got %v", inputs, r.txns.Get(1).inquiry.backoff)
		}
	}
}
