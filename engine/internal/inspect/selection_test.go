package inspect_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/inspect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/scheduler"
	"conclave/engine/internal/trace"
	"conclave/engine/internal/wal"
	"conclave/engine/view"
)

var (
	messagesByName = map[string]msg.Message{
		"READ": &msg.Read{}, "ABORT": &msg.Abort{}, "RELEASE": &msg.Release{}, "PROBE": &msg.Probe{},
		"CHASE": &msg.HolderProbe{}, "VICTIM": &msg.Victim{}, "INQUIRE": &msg.Inquire{},
		"ASK": &msg.PeerInquire{}, "OUTCOME": &msg.Outcome{},
	}
	recordsByName = map[string]wal.Record{
		"START": &wal.Start{}, "PREPARED": &wal.Prepared{}, "COMMITTED": &wal.Committed{},
		"ABORTED": &wal.Aborted{}, "COMMIT": &wal.RaftEntry{Record: &wal.AnchorCommit{}},
	}
)

// addEvent adds an event that is written as its name, its transaction and its node: "sync 0 2".
func (h handTrace) addEvent(text string) {
	var name string
	var header trace.Header
	_, _ = fmt.Sscan(text, &name, &header.Txn, &header.Node) // the numbers are optional
	isNamed := func(kind base.TraceKindInfo) bool { return kind.Name == strings.ReplaceAll(name, "_", " ") }
	header.What = effect.What(slices.IndexFunc(base.TraceKinds[:], isNamed))
	switch {
	case recordsByName[name] != nil:
		h.addRecord(header, recordsByName[name])
	case messagesByName[name] != nil:
		header.What = effect.Sent
		h.AddMessage(header, messagesByName[name], h.Total()+1, 1)
	case header.What.Moves():
		h.AddMessage(header, &msg.Read{}, h.Total()+1, 1)
	case name == "sync":
		h.AddSync(header, 1)
	case name == "point":
		header.What = effect.PointReached
		h.AddPoint(header, crashpoint.PrepareQueued)
	case name == "BEGIN" || name == "GET":
		header.What = effect.Submitted
		h.AddFacts(header, &view.Facts{Request: name})
	case name == "start_ts" || name == "commit_ts":
		header.What = effect.TimestampIssued
		h.AddFacts(header, &view.Facts{Status: name})
	default:
		h.AddFacts(header, &view.Facts{})
	}
}

// checkSelection checks the events that are selected for T1. Those in parentheses must be omitted.
func checkSelection(
	t *testing.T, selectEvents func(*scheduler.Scheduler, uint64) []view.Trace, cases [][2]string,
) {
	for _, test := range cases {
		h := newHandTrace()
		var got, want []uint64
		for text := range strings.SplitSeq(test[1], ", ") {
			h.addEvent(strings.Trim(text, "()"))
			if text[0] != '(' {
				want = append(want, h.Total())
			}
		}
		for _, v := range selectEvents(h.sched, 1) {
			got = append(got, v.Seq)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got the events %v of %s", test[0], got, test[1])
		}
	}
}

func TestWhatTxnEventsSelects(t *testing.T) {
	checkSelection(t, inspect.TxnEvents, [][2]string{
		{"it starts at BEGIN", "(crash), BEGIN 1, start_ts 1, (BEGIN 2), crash, GET 1"},
		{"autocommit starts at start_ts", "(crash), (GET 2), start_ts 1, (GET 2), commit_ts 1"},
		{"a placed oracle is asked later", "BEGIN 1, (GET 2), deliver 1, start_ts 1"},
		{"a lost message needs earlier faults", "drop, (START), (lost), BEGIN 1, lost 1, GET 1"},
		{"a refusal needs earlier faults", "crash, recover, crash, BEGIN 1, refused 1"},
		{"a timeout needs earlier faults", "delay, BEGIN 1, timeout 1"},
		{"another's failure needs none", "(crash), BEGIN 1, (lost 2), (timeout 2), GET 1"},
		{"faults and repairs count", "BEGIN 1, sync_failed, partition, heal, corrupt"},
		{"new leaders count", "BEGIN 1, (stands), elected, leads, steps_down"},
		{"a record has two syncs of its node",
			"(sync 0 1), PREPARED 1 1, (sync 0 2), sync 0 1, sync 0 1, (sync 0 1)"},
		{"a shared sync appears once", "PREPARED 1 1, COMMITTED 1 1, sync 0 1"},
		{"a node's own records count", "BEGIN 1, START, (PREPARED 2), (sync)"},
		{"a wait may cause the next inquiry", "(waits 3), waits 2, (point 2), INQUIRE 1"},
		{"other waits do not count", "(waits 2), deliver 1, (waits 2), (INQUIRE 3)"},
		{"Raft's losses count until the last event", "BEGIN 1, lost, GET 1, (lost)"},
	})
}

func traceOf(omitsEarlierWork bool) func(*scheduler.Scheduler, uint64) []view.Trace {
	return func(sched *scheduler.Scheduler, txn uint64) []view.Trace {
		return inspect.TraceOf(sched, txn, omitsEarlierWork)
	}
}

func TestWhatTraceOfSelects(t *testing.T) {
	checkSelection(t, traceOf(true), [][2]string{
		{"only earlier faults count", "crash, (COMMIT 2), (sync), READ 1, COMMIT 3, sync"},
	})
	checkSelection(t, traceOf(false), [][2]string{
		{"earlier work counts", "crash, COMMIT 2, sync, READ 1"},
		{"the work of others is omitted", "READ 1, (READ 2), (PREPARED 2), (waits 2), (lost), waits 1"},
		{"the events of nodes count", "crash, recover, START, sync"},
		{"the ends of others count", "ABORT 2, RELEASE 2, COMMITTED 2, ABORTED 2, COMMIT 2"},
		{"resolved locks count", "roll-forward 2, roll-back 2"},
		{"deadlocks count", "PROBE 2, CHASE 2, VICTIM 2, deadlock 2"},
		{"inquiries count", "INQUIRE 2, ASK 2, OUTCOME 2"},
	})
}
