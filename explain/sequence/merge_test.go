package sequence

import (
	"fmt"
	"strings"
	"testing"

	"conclave/engine/view"
	"conclave/explain/why"
)

// accountOf returns an account of T1 whose steps describe the given trace events.
func accountOf(steps ...[]uint64) *why.Account {
	a := &why.Account{Txn: 1}
	for _, seqs := range steps {
		a.Steps = append(a.Steps, why.Step{Events: seqs})
	}
	return a
}

func chartOf(events string) *Chart { return &Chart{Txn: 1, Events: parseEvents(events)} }

func TestChartsAreMerged(t *testing.T) {
	for _, c := range []struct{ rule, first, second, want string }{
		{"a crash and a probe are drawn once", "1 n1 crash; 2 n2>n1 PROBE", "1 n1 crash; 2 n2>n1 PROBE txn=2", "1 2"},
		{"one sync covers a record of each transaction", "3 n1 synced", "3 n1 synced txn=2", "3 3"},
		{"a sync replaces only its own write", "1 n1 written; 2 n1 written; 3 n1 synced cause=1", "4 n1 written", "2 3 4"},
		{"so does a loss", "1 n1 written; 3 n1 gone cause=1", "4 n1 written", "3 4"},
		{"the client has no lifeline", "1 client>n1 PUT; 2 n1>client ok", "3 n1>n2 READ", "3"},
		{"but its ROLLBACK is a note", "1 client>n1 rollback", "3 n1>n2 READ", "1 3"},
		{"a message to itself is at its arrival", "1-5 n1>n1 self", "2-6 n1>n1 in-crash", "5"},
		{"the input has what is in flight", "1 n1>n2 flying", "2-6 n1>n2 in-crash", "2"},
	} {
		m := new(Merged)
		m.addChart(chartOf(c.first), nil)
		m.addChart(chartOf(c.second), nil)
		checkRule(t, c.rule, seqsOf(m.Events), c.want)
	}
	m := new(Merged)
	for _, events := range []string{"1 n1 written; 2 n1 synced cause=1; 3 n1 crash", "3 n1 votes.in crash", "3 n1 crash"} {
		m.addChart(chartOf(events), accountOf([]uint64{1}))
	}
	checkRule(t, "a sync has the steps of its write", m.Events[0].Steps, "1")
	checkRule(t, "a crash keeps its crash point", m.Events[1].Labels, "[votes.in]")
}

func TestCommitPointOfASingleNodeNeedsAFault(t *testing.T) {
	for _, c := range []struct {
		participants string
		account      *why.Account
		want         bool
	}{
		{"n1", nil, false},
		{"n2", nil, true},
		{"n1 n2", nil, true},
		{"n1", &why.Account{Txn: 1}, false},
		{"n1", &why.Account{Txn: 1, Faults: []uint64{3}}, true},
		{"n1", &why.Account{Txn: 2, Faults: []uint64{3}}, false},
	} {
		m, chart := new(Merged), chartOf("1 n1 point")
		chart.Participants = strings.Fields(c.participants)
		m.addChart(chart, c.account)
		checkRule(t, fmt.Sprint(c.participants, c.account), len(m.Events) == 1, c.want)
	}
}

func TestLongChartKeepsItsDecisiveEvents(t *testing.T) {
	const early = "1 n1 note; 2 n1 point; 3 n1 note; 5 n1 synced cause=4; 6 n1>n2 ASK; 7 n2>n1 ASK cause=6;" +
		"8 n1>n2 ASK; 9 n2>n1 STATE cause=8; 10 n1>n2 STATE cause=7"
	events := chartOf(early + strings.Repeat("; 11 n1 note", 199)).recentEvents(accountOf([]uint64{3, 4}))
	checkRule(t, "the commit point, the account, and a chain of requests", seqsOf(events[:7]), "2 3 5 6 7 10 11")
}

func TestElectionsComeFromTheTail(t *testing.T) {
	for _, c := range []struct{ rule, trace, want string }{
		{"an earlier message is not drawn", "send1 deliver1 send2", ""},
		{"a message that ends in the action is drawn", "sync send1 deliver1", "2-3 n1>n2 arrow"},
		{"a duplicate is not drawn", "send1 send2 deliver2 deliver2", "2-3 n1>n2 arrow"},
		{"nor is the duplicate of an earlier message", "send1 deliver1 deliver1", ""},
		{"a message keeps its fate", "send1 send2 lose2 refuse1", "2-3 n1>n2 lost; 1-4 n1>n2 refused"},
		{"a change of role is a note", "campaign campaign campaign", "3 n1 note"},
	} {
		m := new(Merged)
		isFound := m.addElections(ReadTail(traceOf(c.trace, view.MsgRequestVote), true), 3)
		checkRule(t, c.rule, fmt.Sprint(formatEvents(m.Events), isFound), fmt.Sprint(c.want, c.want != ""))
		for _, e := range m.Events {
			checkRule(t, "times of the ends", fmt.Sprint(int(e.Time), int(e.EndTime)), fmt.Sprint(e.Seq, max(e.Seq, e.EndSeq)))
		}
	}
	m := &Merged{Events: parseEvents("1 n2 note; 1 n2 point; 2 n2 note")}
	m.addElections(ReadTail(traceOf("campaign", ""), true), 1)
	checkRule(t, "it replaces only the note of its event", formatEvents(m.Events), "1 n2 point; 2 n2 note; 1 n1 note")
	checkRule(t, "elections without replicas", len(ReadTail(traceOf("campaign", ""), false).Elections), 0)
}

func TestMessagesOfNoTransactionAreDrawnAndOthersCounted(t *testing.T) {
	trace := traceOf("send1 send2 send3 send4 deliver1 deliver1 lose2 refuse3 deliver4 deliver5 deliver1", view.MsgAck)
	trace[3].Txn, trace[8].Txn = 7, 7
	m := &Merged{Events: ReadTail(trace, false).Messages}
	checkRule(t, "events", formatEvents(m.Events),
		"1-5 n1>n2 arrow; 6-6 n1>n2 arrives; 2-7 n1>n2 lost; 3-8 n1>n2 refused; 11-11 n1>n2 arrives")
	checkRule(t, "times", joinEach(m.Events, " ", func(e Event) any { return int(e.Time) }), seqsOf(m.Events))
	for _, c := range []struct {
		rule             string
		first, from, txn uint64
		want             string
	}{
		{"the fates of the action are counted", 1, 0, 1, "2"},
		{"including its first event", 1, 10, 1, "1"},
		{"and those of the transactions in focus", 1, 11, 7, "1"},
		{"the tail reaches the action", 5, 5, 1, "2"},
		{"the action began before the tail", 5, 4, 1, "2+"},
	} {
		m.NumOmitted = 0
		m.countOmitted(&Input{Tail: ReadTail(trace[c.first-1:], false), ActionStart: c.from, Txns: []uint64{9, c.txn}})
		checkRule(t, c.rule, fmt.Sprint(m.NumOmitted, textIf(m.IsLowerBound, "+")), c.want)
	}
}

func TestMergeAddsTheEventsOfTheCluster(t *testing.T) {
	in := &Input{
		Charts:      []*Chart{chartOf("5 n1 note; 6 n1 crash")},
		Tail:        ReadTail(traceOf("send1 crash deliver1 send2 sync crash send3 deliver3", view.MsgAck)[1:], false),
		InFlight:    []Flight{{ID: 2}, {ID: 1}},
		ActionStart: 6,
	}
	checkRule(t, "a message in flight is at its send, or before the tail", seqsOf(Merge(in).Events), "1 4 5 6")
	in.ActionStart = 7
	checkRule(t, "an action with nothing else has other messages", seqsOf(Merge(in).Events), "1 4 5 6 7")
	in.StatementStart = 2
	checkRule(t, "a fault stays while its statement plays", seqsOf(Merge(in).Events), "1 2 4 5 6 7")
	in.StatementStart = 0
	in.Charts = append(in.Charts, chartOf("1 n1 note"))
	checkRule(t, "a fault after the first event is added", seqsOf(Merge(in).Events), "1 1 2 4 5 6 7")
}

func TestEventsGetTheStepsThatDescribeThem(t *testing.T) {
	a := accountOf([]uint64{1, 3}, []uint64{2, 5}, []uint64{7})
	a.Faults = []uint64{2}
	for _, c := range []struct{ rule, events, want string }{
		{"a message has the steps of both ends", "1-7 n1>n2 COMMIT", "1,3"},
		{"a loss is a fault", "1-2 n1>n2 COMMIT lost", "1,2 fault"},
		{"a crash is not a part of the message that it loses", "1-2 n1>n2 COMMIT in-crash", "1"},
		{"an arrival does not stand for a refusal", "1-5 n1>n2 COMMIT; 2-4 n1>n3 COMMIT refused", "1|2"},
		{"unless it has no other step", "2-9 n1>n3 COMMIT refused; 4-5 n1>n2 COMMIT", "2|2"},
		{"a replay has the steps of its node's latest restart", "1 n1 restart; 2 n1 restart; 7 n2 restart; 8 n1 note replay", "1|2|3|2"},
	} {
		s := &Merged{Events: parseEvents(c.events)}
		s.markSteps(a)
		checkRule(t, c.rule, joinEach(s.Events, "|", func(e Event) any {
			return e.Steps.String() + textIf(e.EndsInListedFault, " fault")
		}), c.want)
	}
	s := &Merged{Events: parseEvents("5 n1 crash step=2")}
	s.addMissingSteps(parseEvents("2 n2 note; 4 n1 note; 6 * note; 8 n3 note"))
	checkRule(t, "a step without an event gets a note", formatEvents(s.Events), "2 n2 note; 5 n1 crash; 8 n3 note")
	checkRule(t, "steps with a row", StepsIn(s.Events), "1,2,4")
}

func TestPartitionExplainsAMessageThatCrossesIt(t *testing.T) {
	for events, want := range map[string]int{
		"1-4 n1>n2 VOTE; 2 n1 note; 3 * partition":      1,
		"1 n1>n2 flying; 2 * partition; 3 * partition":  2,
		"1-2 n1>n2 VOTE; 3 * partition; 4-5 n1>n3 VOTE": 0,
		"1 n1>n1 flying; 2-4 n1>n2 lost; 3 * partition": 0,
		"1-4 n1>n2 VOTE; 2 n3 crash failure; 3 * heal":  0,
	} {
		s := &Merged{Events: parseEvents(events)}
		s.explainCrossings()
		labels := joinEach(s.Events, "|", func(e Event) any { return e.Labels[0] })
		checkRule(t, events, strings.Count(labels, "already sent"), want)
	}
}
