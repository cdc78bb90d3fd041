package sequence

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"conclave/engine"
	"conclave/engine/view"
)

var (
	kindNames = map[string]Kind{
		"arrow": Message, "leaves": Send, "arrives": Arrival, "flying": InFlight,
		"lost": Lost, "refused": Refused, "self": SelfMessage, "note": Note,
		"written": Written, "synced": Synced, "gone": RecordLost, "point": CommitPoint,
		"crash": Crash, "restart": Restart, "blocked": Blocked,
		"repeats": RepeatCount, "partition": Partition, "heal": Heal,
	}
	subjectNames = map[string]Subject{
		"inquiry": SubjectInquiry, "first-inquiry": SubjectRecoveryInquiry,
		"replay": SubjectReplay, "leader": SubjectNewLeader, "rollback": SubjectRollback,
	}
	effectNames = map[string]Effect{
		"routine": Routine, "success": Success, "undecided": Undecided, "failure": Failure,
	}
)

// parseEvents parses events of T1 that are separated by semicolons, and assigns their rounds:
//
//	1-2 n1>n2 PREPARE; 3 n2 PREPARED synced; 4-5 n2>n1 VOTE lost cause=1 step=2
//
// Each has its sequence numbers, its nodes ("*" for none), and attributes (see setAttribute).
func parseEvents(text string) (events []Event) {
	for part := range strings.SplitSeq(text, ";") {
		words := strings.Fields(part)
		e := Event{Txn: 1, Kind: Message}
		fmt.Sscanf(words[0], "%d-%d", &e.Seq, &e.EndSeq)
		e.Origin = e.Seq
		e.From, e.To, _ = strings.Cut(strings.Trim(words[1], "*"), ">")
		for _, word := range words[2:] {
			setAttribute(&e, word)
		}
		e.Labels = []string{cmp.Or(e.Status, words[2])}
		if e.Kind == InFlight {
			e.Txn, e.Type, e.FlightIndex = 0, "", len(events)
		}
		events = append(events, e)
	}
	AssignRounds(events)
	return events
}

// setAttribute sets a field. Any other word is a kind, a subject, an effect, or else TYPE or TYPE:STATUS.
func setAttribute(e *Event, word string) {
	name, value, _ := strings.Cut(word, "=")
	n, _ := strconv.ParseUint(value, 10, 64)
	switch name {
	case "txn":
		e.Txn = n
	case "step":
		e.Steps |= 1 << n
	case "cause":
		e.Cause = n
	case "at":
		e.Time = time.Duration(n) * time.Millisecond
		e.EndTime = e.Time
	case "until":
		e.EndTime = time.Duration(n) * time.Millisecond
	case "in-crash":
		e.IsLostInCrash = true
	default:
		if kind, ok := kindNames[word]; ok {
			e.Kind = kind
		} else if subject, ok := subjectNames[word]; ok {
			e.Subject = subject
		} else if effect, ok := effectNames[word]; ok {
			e.Effect = effect
		} else {
			e.Type, e.Status, _ = strings.Cut(word, ":")
		}
	}
}

// formatEvents formats the places and the kinds of events in the notation of parseEvents.
func formatEvents(events []Event) string {
	return joinEach(events, "; ", func(e Event) any {
		text := fmt.Sprint(e.Seq, " ", e.From)
		if e.To != "" {
			text = fmt.Sprint(e.Seq, "-", e.EndSeq, " ", e.From, ">", e.To)
		}
		for name, kind := range kindNames {
			text += textIf(kind == e.Kind, " "+name)
		}
		return text
	})
}

func seqsOf(events []Event) string { return joinEach(events, " ", func(e Event) any { return e.Seq }) }

func joinEach(events []Event, separator string, format func(Event) any) string {
	var texts []string
	for _, e := range events {
		texts = append(texts, fmt.Sprint(format(e)))
	}
	return strings.Join(texts, separator)
}

func textIf(holds bool, text string) string {
	if holds {
		return text
	}
	return ""
}

func checkRule(t *testing.T, rule string, got, want any) {
	t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("%s:\n got %v\nwant %v", rule, got, want)
	}
}

// traceOf returns a trace of messages from n1 to n2, such as "send1 deliver1 crash", numbered from 1.
func traceOf(text, messageType string) (trace []engine.TraceView) {
	kinds := map[string]engine.TraceKind{
		"send": engine.TraceSend, "deliver": engine.TraceDeliver, "lose": engine.TraceLost, "refuse": engine.TraceRefused,
		"campaign": engine.TraceCampaign, "crash": engine.TraceCrash, "sync": engine.TraceSync,
	}
	for i, word := range strings.Fields(text) {
		name := strings.TrimRight(word, "0123456789")
		v := engine.TraceView{Seq: uint64(i + 1), Time: int64(i + 1), Node: "n1", Peer: "n2", Event: name}
		v.RawKind, v.RawWord = kinds[name], messageType
		v.Message, _ = strconv.ParseUint(word[len(name):], 10, 64)
		if name == "deliver" {
			v.Node, v.Peer = v.Peer, v.Node
		}
		trace = append(trace, v)
	}
	return trace
}

func TestMessageGetsItsFate(t *testing.T) {
	for trace, want := range map[string]string{
		"send1":                           "1-0 n1>n2 flying",
		"send1 deliver1":                  "1-2 n1>n2 arrow",
		"send1 lose1":                     "1-2 n1>n2 lost",
		"send1 refuse1":                   "1-2 n1>n2 refused",
		"send1 lose1 deliver1":            "1-3 n1>n2 arrow",
		"send1 deliver1 refuse1 deliver1": "1-2 n1>n2 arrow; 4-4 n1>n2 arrives",
	} {
		all := traceOf(trace, view.MsgAck)
		m := newMessage(&all[0], []string{"ACK"})
		var duplicates []Event
		for i := range all[1:] {
			if e := m.end(&all[i+1]); e != nil {
				duplicates = append(duplicates, *e)
			}
		}
		checkRule(t, trace, formatEvents(append([]Event{*m}, duplicates...)), want)
	}
}

func TestSplitPutsBothEndsInOrder(t *testing.T) {
	for events, want := range map[string]string{
		"1-3 n1>n2 ACK; 2 n3 note; 3 n2 note": "1-3 n1>n2 leaves; 2 n3 note; 1-3 n1>n2 arrives; 3 n2 note",
		"1-2 n1>n2 in-crash; 2 n2 crash":      "1-2 n1>n2 leaves; 2 n2 crash; 1-2 n1>n2 arrives",
		"1-3 n1>n1 self; 2-4 n1>n2 lost":      "1-3 n1>n1 leaves; 2-4 n1>n2 lost; 3-3 n1>n1 self",
	} {
		checkRule(t, events, formatEvents(Split(parseEvents(events))), want)
	}
}

func TestFormatTime(t *testing.T) {
	for ns, want := range map[int64]string{
		0: "0", 1: "1ns", 999: "999ns", 1500: "1.5µs", 12_400_000: "12.4ms", 1_755_912: "1.76ms",
		100e6: "100ms", 1e9: "1s", 61.25e9: "61.3s", 3600e9: "3600s", 999_999: "1ms",
	} {
		if got := FormatTime(ns); got != want {
			t.Errorf("%d is %s, want %s", ns, got, want)
		}
	}
}
