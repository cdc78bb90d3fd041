package screen

import (
	"fmt"
	"testing"

	"conclave/explain/sequence"
)

func TestTopicOfTheLastEvent(t *testing.T) {
	const restart = "5 n2 restart txn=0;"
	for want, cases := range map[topic][]string{
		topicFault: {"5 n1 crash", "5 n1 restart", "5 * partition", "5 * heal"},
		topicDecision: {
			"5 n1 point", "5 n1>n1 VOTE self failure", "5 n1 note failure step=1",
			"5 n1 ABORT synced failure", "5 n1 COMMIT synced success",
			"5 n2 termination.started note; 6 n2 ABORTED synced step=1",
			restart + "6 n2>n3 ASK; 7 n2 ABORTED synced step=1",
		},
		topicLoss:     {"5 n2>n1 ACK lost fault", "5 n1>n2 PRECOMMIT lost step=1"},
		topicTakeover: {"5 n2 termination.started note", "5 n2 note leader step=1"},
		topicOutcome: {
			"5 n2 ABORTED synced step=1", "5 n2>n2 COMMIT self; 6 n2 COMMITTED synced step=1",
			"5 n1>n2 OUTCOME failure", "5 n2>n1 INQUIRE first-inquiry",
			"5 n1>n2 COMMIT refused; 6 n1>n2 COMMIT",
			"4 n1>n2 COMMIT;" + restart + "6 n1>n2 COMMIT",
		},
		topicVoting:         {"1 n1>n2 PREPARE", "5 n1>n2 PRECOMMIT", "5 n2>n1 VOTE"},
		topicCause:          {"5 n1>n2 READ; 6 n1>n2 READ", "5 n2>n1 VOTE txn=2"},
		topicBlocking:       {"5 n2>n1 INQUIRE inquiry refused", "5 n1>n2 COMMIT refused"},
		topicPreparedRecord: {"5 n2 PREPARED synced"},
		topicDiagramRecord:  {"4 n1>n2 ABORT; 5 n2 ABORTED synced step=1"},
		topicContext:        {"1 n1>n2 READ", "1 n1>n2 PREPARE txn=2"},
		topicFurtherInquiry: {"5 n2>n1 INQUIRE inquiry; 6 n2>n3 ASK inquiry"},
		topicRepeat: {
			"5 n1>n2 PREPARE; 6 n1>n2 PREPARE", "5 n1>n2 COMMIT; 6 n3>n2 OUTCOME success",
		},
		topicRemark:      {"5 n1 END synced", "5 n1 note routine"},
		topicOwnVote:     {"5 n1>n1 VOTE self success"},
		topicSelfMessage: {"5 n1>n1 ACK self", "5 n1 point; 6 n1>n1 COMMIT self step=1"},
		topicAck:         {"5 n2>n3 PRECOMMIT; 6 n3>n2 STATE cause=5"},
	} {
		for _, text := range cases {
			c := classifier{events: parseEvents(text), statementStart: 5, subject: 1}
			checkRule(t, "topic of "+text, c.topicOf(len(c.events)-1), want)
		}
	}
}

func TestLaterEventsChangeATopic(t *testing.T) {
	for text, want := range map[string]topic{
		"5 n2 PREPARED synced; 6 n2 crash":                   topicCrashRecord,
		"5 n2 PREPARED synced; 6 n2>n1 VOTE; 7 n2 crash":     topicPreparedRecord,
		"5 n2 COMMITTED synced; 6 n2 crash; 7 n2 restart":    topicReplay,
		"5 n2 PREPARED synced; 6 n2 crash; 7 n2 note replay": topicPreparedRecord,
		"5 n1>n2 READ; 6 n1>n2 PREPARE":                      topicContext,
		"5 n1>n2 LOCK; 6 n1>n2 ONEPHASE":                     topicContext,
		"5 n1>n2 READ step=1; 6 n1>n2 PREPARE":               topicCause,
		"5 n1>n2 READ; 6 n1>n2 PREPARE txn=2":                topicCause,
		"5 n1>n2 PRECOMMIT; 6 n3 termination.started note":   topicDecision,
	} {
		c := classifier{events: parseEvents(text), statementStart: 5, subject: 1}
		checkRule(t, "topic of the first of "+text, c.topicOf(0), want)
	}
}

func TestDiagramTakesRoundsByImportance(t *testing.T) {
	events := parseEvents("1-2 n1>n2 PREPARE; 3-4 n1>n3 PREPARE; 5 n2 PREPARED synced;" +
		"6-7 n2>n1 VOTE cause=1; 8-9 n3>n1 VOTE cause=3; 10 n1 point; 11 n1 crash; 12 n1 restart;" +
		"13-14 n1>n2 COMMIT; 15-16 n2>n1 ACK cause=13; 17 n1 END synced")
	d := painterWithCards().newSequenceDiagram(&sequence.Merged{Events: events})
	checkRule(t, "heights", d.heights(), levelRows{6, 8, 8, 8, 8, 11})
	for h, want := range map[int]string{
		3:  "10|11|12 +8",
		6:  "1 3|6 8|10|11|12|13 +3",
		7:  "1 3|6 8|10|11|12|13|15 +2",
		8:  "1 3|5|6 8|10|11|12|13|15 +1",
		9:  "1 3|5|6 8|10|11|12|13|15|17 +0",
		11: "1|3|5|6|8|10|11|12|13|15|17 +0",
	} {
		rows, numOmitted := d.fit(h)
		checkRule(t, fmt.Sprint(h, " rows"), fmt.Sprint(formatRows(rows), " +", numOmitted), want)
	}
}

func TestShortRoundClaimsTheRowThatALongOneCannotUse(t *testing.T) {
	events := parseEvents("1-2 n2>n1 INQUIRE inquiry; 3-4 n1>n2 OUTCOME cause=1; 5-6 n2>n1 ACK")
	d := painterWithCards().newSequenceDiagram(&sequence.Merged{Events: events})
	least, _ := d.claim(d.heights()).next(levelSupporting, 0)
	checkRule(t, "least height", least, 1)
}

func TestDiagramFollowsTheUser(t *testing.T) {
	const events = "1-2 n1>n2 COMMIT refused; 3 n2 END synced step=1; 4-5 n2>n1 ACK"
	for want, setUp := range map[string]func(*painter){
		"1":     func(*painter) {},
		"4":     func(p *painter) { p.s.Step.IsRunning = true },
		"3":     func(p *painter) { p.ui.State.ShowsSteps = true },
		"1|3|4": func(p *painter) { p.ui.Focus.Panel = Diagram },
	} {
		p := painterWithCards()
		p.s.Step.Facts.Account = accountOf()
		setUp(p)
		rows, _ := p.newSequenceDiagram(&sequence.Merged{Events: parseEvents(events)}).fit(1)
		checkRule(t, "rows", formatRows(rows), want)
	}
}

func TestRestartHasItsLastOmittedReplay(t *testing.T) {
	events := parseEvents("1 n1 restart; 2 n1 A note replay; 3 n1 B note replay")
	in := sequence.Input{
		Charts: []*sequence.Chart{{Events: events}}, Tail: new(sequence.Tail), Account: accountOf(),
	}
	d := painterWithCards().newSequenceDiagram(sequence.Merge(&in))
	label := func(row []event) any { return row[0].Labels[0] }
	for h, want := range map[int]string{1: "restart, B", 2: "restart, A|B", 3: "restart|A|B"} {
		rows, _ := d.fit(h)
		checkRule(t, "labels", joinEach(rows, "|", label), want)
	}
}

func TestStepNumbersAscend(t *testing.T) {
	for events, want := range map[string]string{
		"1 n1 note step=1; 2 n1 note step=1; 3 n1 note step=2":        "[1  2]",
		"1 n1 note step=2; 2 n1 note step=1; 3 n1 note step=2":        "[ 1 2]",
		"1 n1 note step=1; 2 n1 note step=2 step=4; 3 n1 note step=3": "[1 2,3,4 ]",
	} {
		rows := painterWithCards().arrangeRows(parseEvents(events), separateRows)
		checkRule(t, events, stepNumbers(rows), want)
	}
}
