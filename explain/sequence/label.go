package sequence

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/protocol/keyspan"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/view"
	"conclave/explain/recordtext"
	"conclave/explain/txntrace"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// MessageLabels returns the labels for the arrow of a message, longest first. name gives the names of
// transactions.
func MessageLabels(v *engine.TraceView, name func(uint64) string) []string {
	typ := v.MessageType()
	if protocol.IsRaft(typ) {
		return raftLabels(v)
	}
	detail, reason := kvtext.Escape(v.Content()), v.Reason()
	if reason == view.ReasonVotedNo {
		reason = cmp.Or(kvtext.Escape(v.NoVoteReason()), "injected fault")
		detail = v.Status() + ": " + reason
	}
	switch typ {
	case view.MsgVote:
		if reason != "" {
			return []string{"NO: " + reason, "NO"}
		}
		return []string{"YES"}
	case view.MsgInquire:
		return []string{"outcome of " + name(v.Txn) + "?", name(v.Txn) + "?"}
	case view.MsgAskPeer:
		return []string{"ASK " + name(v.Txn) + "?", name(v.Txn) + "?"}
	case view.MsgOutcome:
		return []string{detail, v.Status(), cmp.Or(shortOutcomes[v.Status()], v.Status())}
	case view.MsgStateReply:
		return []string{"STATE " + detail, detail, v.Status(), "STATE"}
	case view.MsgWaiting:
		return WaitingLabels(v, joinNames(view.Items(v.Payload.Holders), name, ", "))
	case view.MsgProbe, view.MsgDeadlockProbe, view.MsgVictim:
		if path := view.Items(v.Payload.Path); len(path) > 0 {
			return []string{typ + " " + joinNames(path, name, PathArrow), typ}
		}
	case view.MsgWound:
		if older := v.Payload.Other; older != 0 {
			return []string{typ + " " + kvtext.Escape(v.Key()) + " by " + name(older), typ}
		}
	case view.MsgOnePhaseReply:
		return slices.Compact([]string{detail, v.Status()})
	case view.MsgOnePhase:
		return []string{"one-phase COMMIT " + detail, "one-phase COMMIT", "COMMIT"}
	case view.MsgScan:
		return scanLabels(&v.Payload)
	case view.MsgPairs:
		if n := v.Payload.NumPairs; v.Status() == "" {
			return []string{phrase.Count(n, "key") + " found", phrase.Count(n, "key")}
		}
		return []string{"SCAN failed: " + detail, "SCAN failed", "failed"}
	case view.MsgWrongRange:
		if detail != "" {
			return []string{"WRONG_RANGE: " + detail, "WRONG_RANGE", "WRONG"}
		}
		return []string{"WRONG_RANGE", "WRONG"}
	}
	typ = recordtext.TypeName(typ, protocol.ID(v.Payload.Protocol))
	long := typ // "COMMIT @7"
	if detail != "" {
		long += " " + detail
	}
	return slices.Compact([]string{long, strings.TrimSuffix(long, timestampSuffix(v.Timestamp())), typ})
}

// ShortLabels is like MessageLabels, for a message that is listed outside its chart. The labels are short,
// and name the transaction: "PREPARE bob T4", "PREPARE T4" and "PREPARE".
func ShortLabels(v *engine.TraceView, name func(uint64) string) (labels []string) {
	all := MessageLabels(v, name)
	maxWidth := 18
	if protocol.IsRaft(v.MessageType()) { // its range must be shown, however long its name is
		maxWidth += len(protocol.MessageName(v.MessageType()))
	}
	namesTxns := slices.Contains([]string{view.MsgInquire, view.MsgAskPeer, view.MsgWaiting}, v.MessageType())
	for i, label := range all {
		isOnPath := i == 0 && slices.Contains(view.Items(v.Payload.Path), v.Txn) // as in "PROBE T1 → T2"
		switch {
		case phrase.Width(label) > maxWidth:
		case v.Txn == 0 || namesTxns || isOnPath:
			labels = append(labels, label)
		default:
			labels = append(labels, label+" "+name(v.Txn))
		}
	}
	return append(labels, all[len(all)-1])
}

var shortOutcomes = map[string]string{"committed": "commit", "aborted": "abort"}

// WaitingLabels names the transactions that a request waits for. The request's own arrow shows the
// key.
func WaitingLabels(v *engine.TraceView, names string) []string {
	switch {
	case names == "":
		return []string{"WAITING"}
	case v.Status() == view.StatusInDoubt:
		return []string{"WAITING, " + names + " in doubt", "WAITING for " + names, "WAITING"}
	}
	return []string{"WAITING for " + names, "WAITING"}
}

// PathArrow separates the transactions of a path in the wait-for graph.
const PathArrow = " → "

// HasPath reports whether the labels of a type of message show such a path.
func HasPath(messageType string) bool {
	return messageType == view.MsgProbe || messageType == view.MsgDeadlockProbe || messageType == view.MsgVictim
}

func joinNames(txns []uint64, name func(uint64) string, separator string) string {
	return strings.Join(namesOf(txns, name), separator)
}

func namesOf(txns []uint64, name func(uint64) string) []string {
	names := make([]string, len(txns))
	for i, txn := range txns {
		names[i] = name(txn)
	}
	return names
}

func scanLabels(p *view.Payload) []string {
	scan := "SCAN " + kvtext.Escape(keyspan.Describe(p.From, p.To))
	if p.NumKeys > 0 {
		scan = "SCAN batch of " + phrase.Count(p.NumKeys, "key")
		return []string{scan + timestampSuffix(p.Snapshot), scan, "SCAN batch", "SCAN"}
	}
	if p.IsReverse {
		scan = "reverse " + scan
	}
	long := scan + timestampSuffix(p.Snapshot)
	if p.Limit > 0 {
		long += fmt.Sprint(" limit ", p.Limit)
	}
	if p.IsReverse {
		return []string{long, scan, "reverse SCAN", "SCAN"}
	}
	return []string{long, scan, "SCAN"}
}

// raftLabels returns the labels of a Raft message, longest first. The message has its name from the
// Raft paper; a reply whose name does not fit is labelled "Reply".
func raftLabels(v *engine.TraceView) []string {
	kind := v.MessageType()
	name, group, detail := protocol.MessageName(kind), " "+v.Payload.Group, ""
	switch {
	case v.Status() != "":
		detail = " " + v.Status()
	case v.EntryIndex() != 0:
		detail = fmt.Sprint(" #", v.EntryIndex())
	case kind == view.MsgPreVote || kind == view.MsgRequestVote:
		detail = fmt.Sprint(" t", v.Term())
	}
	if protocol.IsRaftReply(kind) {
		return slices.Compact([]string{
			name + group + detail, name + detail, "Reply" + group + detail, "Reply" + detail, "Reply",
		})
	}
	return slices.Compact([]string{name + group + detail, name + group, name})
}

// recordLabels returns the labels for a log record, longest first. The writes are dropped before
// the timestamp.
func (col *collector) recordLabels(r *txntrace.Record) []string {
	p := &r.Payload
	timed := col.recordName(r)
	if p.CommitTS != 0 {
		timed += timestampSuffix(p.CommitTS)
	}
	words := []string{timed, recordtext.Shorten(p.Name)}
	switch {
	case p.IsHeuristic:
		words = append(words, "by an operator")
	case p.IsOnePhase:
		words = append(words, "one phase")
	case r.Status() == view.VoteNo:
		words = append(words, "vote no")
	case r.By.Range == "" && r.RecordType() != view.RecordCommit: // a coordinator's record lists the participants
		words = append(words, col.nodeList(view.Items(p.Ranges)))
	}
	words = slices.DeleteFunc(append(words, recordtext.Data(p)), func(w string) bool { return w == "" })
	return slices.Compact([]string{kvtext.Escape(strings.Join(words, " ")), timed, col.recordName(r)})
}

func (col *collector) recordName(r *txntrace.Record) string {
	return recordtext.TypeName(r.RecordType(), col.model.Protocol)
}

// nodeList lists the nodes of ranges, because nodes head the lifelines. It returns "" if one is unknown.
func (col *collector) nodeList(ranges []string) string {
	isUnknown := func(rng string) bool { return col.model.ByRange[rng] == nil || col.model.ByRange[rng].Node == "" }
	if slices.ContainsFunc(ranges, isUnknown) {
		return ""
	}
	return recordtext.List(ranges, len(ranges), func(rng string) string { return col.model.ByRange[rng].Node })
}

func timestampSuffix(ts uint64) string { return " " + timestamp.Format(ts) }

// FormatTime formats a time with three significant digits: 12.4ms, 1.76s, 100ms.
func FormatTime(ns int64) string {
	d, unit := time.Duration(ns), time.Nanosecond
	for d >= 1000*unit && unit < time.Second {
		unit *= 10
	}
	if d = d.Round(unit); d >= time.Minute {
		return strconv.FormatFloat(d.Seconds(), 'f', -1, 64) + "s"
	}
	return phrase.Duration(d)
}

// secondShortest returns the shortest label that still has a detail: "COMMIT @7" rather than "COMMIT".
func secondShortest(labels []string) string { return labels[max(len(labels)-2, 0)] }

// BriefLabels returns the labels of a message without the details in which the messages of one round may differ,
// longest first. They keep the status of a reply: "STATE prepared" and "prepared".
func (e *Event) BriefLabels() []string {
	name := e.ShortestLabel()
	switch {
	case e.Status == "":
	case e.Type == view.MsgStateReply, e.Type == view.MsgPrecommitAck:
		return []string{name + " " + e.Status, e.Status}
	case protocol.IsRaftReply(e.Type) && e.Status == view.VoteNo:
		return []string{name + " " + e.Status}
	}
	return []string{name}
}

// FanLabels returns the labels of equal messages from or to a hub that share a line:
// "YES from n2, n3", "YES ×2" and "YES".
func FanLabels(messages []Event, hub string) []string {
	direction := " from "
	if messages[0].From == hub {
		direction = " to "
	}
	var nodes []string
	for i := range messages {
		nodes = append(nodes, messages[i].OtherEnd(hub))
	}
	names := messages[0].BriefLabels()
	var labels []string
	for _, name := range names {
		labels = append(labels, name+direction+strings.Join(nodes, ", "))
	}
	shortest := names[len(names)-1]
	return append(labels, fmt.Sprint(shortest, " ×", len(messages)), shortest)
}

// Suffix returns what follows the label of a message that has not simply arrived, or of a record that
// is not durable.
func (e *Event) Suffix() string {
	switch {
	case e.Kind == Send:
		return ", sent"
	case e.Kind == Lost, e.IsLostInCrash:
		return ", lost"
	case e.Kind == Refused && e.IsInquiry(): // its labels are questions
		return " " + e.To + " is down"
	case e.Kind == Refused:
		return ", " + e.To + " is down"
	case e.Kind == Written:
		return ", not synced"
	case e.Kind == Synced && e.IsUnforced:
		return ", not forced"
	case e.Kind == Arrival && e.Seq != e.EndSeq: // its send has a row too
		return " arrives"
	}
	return ""
}
