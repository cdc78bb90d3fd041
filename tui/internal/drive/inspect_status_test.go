package drive

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"conclave/engine"
	"conclave/engine/tooling"
	"conclave/engine/view"
	"conclave/tui/internal/scene"
	"conclave/util/text/phrase"
)

// statusWatch checks the notes and the timers at each stop of a line that plays.
type statusWatch struct {
	terms  map[string]uint64        // by range, when the clock started
	timers map[tooling.TimerID]bool // those of the earlier stops
	shown  []scene.Timer            // at the last stop
}

func newStatusWatch() *statusWatch { return &statusWatch{timers: map[tooling.TimerID]bool{}} }

func (w *statusWatch) check(run *randomRun) {
	run.readTrace()
	c, status := run.d.sess.Cluster(), run.d.Player().Status()
	pending := c.Tooling().Pending()
	if !run.d.UnderWay() {
		run.equal("the timers while nothing plays", len(run.d.shownTimers()), 0)
		if w.terms != nil && !status.NeedsTime {
			run.equal("why time has stopped", status.Note, w.wantStopped(run, pending))
		}
		return
	}
	if status.IsClockRunning && w.terms == nil {
		w.shown = nil
		w.terms = map[string]uint64{}
		for _, g := range c.Groups() {
			w.terms[g.Range] = g.Term
		}
	}
	requests := where(c.Messages(), func(m engine.MessageView) bool {
		return isOneOf(m.Kind, view.MsgPrepare, view.MsgOnePhase) &&
			!c.Tooling().HasNoVote(m.To)
	})
	voters := mapped(requests, func(m engine.MessageView) string { return m.To })
	run.equal("the nodes that can still vote no", status.Voters, voters)
	run.equal("the event that has stopped",
		[]any{status.IsMidEvent, status.Node}, []any{pending.IsMidEvent, pending.Node})
	if pending.Point != "" {
		run.equal("the note names the node", strings.Contains(status.Note, pending.Node+" "), true)
	} else if pending.Node != "" {
		note := strings.TrimPrefix(status.Note, "the decision is to abort: ")
		run.equal("the note within a decision", note, wantPartialSend(run, pending.Node))
	}
	checkStopSentence(run, status.Note)
	w.checkTimers(run, pending)
}

var (
	loggedClaim   = regexp.MustCompile(`(n\d+) has logged (?:the leader's )?([A-Z]+)`)
	inFlightClaim = regexp.MustCompile(`(n\d+) [^:]*is on its way to (n\d+)`)
	crashClaim    = regexp.MustCompile(`(n\d+) has crashed`)
	stopSentence  = regexp.MustCompile(
		`^(n\d+ (has|is|knows) |so far, |the |no node |[A-Za-z]+ from n)`,
	)
)

// checkStopSentence checks that a stop has a sentence, and compares its claims with the logs and
// the network.
func checkStopSentence(run *randomRun, sentence string) {
	c := run.d.sess.Cluster()
	run.equal("the stop has a sentence: "+sentence, stopSentence.MatchString(sentence), true)
	if claim := loggedClaim.FindStringSubmatch(sentence); claim != nil {
		recordType := strings.Replace(claim[2], "PREWRITE", view.RecordPrepared, 1)
		appends := run.events(0, func(e *engine.TraceView) bool {
			return e.Node == claim[1] && e.RecordType() == recordType
		})
		run.equal("the trace has the record: "+sentence, len(appends) > 0, true)
	}
	if claim := inFlightClaim.FindStringSubmatch(sentence); claim != nil {
		isClaimed := func(m engine.MessageView) bool {
			return m.From == claim[1] && m.To == claim[2]
		}
		isInFlight := slices.ContainsFunc(c.Messages(), isClaimed)
		run.equal("the message is in flight: "+sentence, isInFlight, true)
	}
	if claim := crashClaim.FindStringSubmatch(sentence); claim != nil {
		run.equal("the node is down: "+sentence, slices.Contains(c.LiveNodes(), claim[1]), false)
	}
}

func TestEachStopOfACommitHasItsSentence(t *testing.T) {
	const line = "BEGIN; PUT bob 1; PUT zoe 2; COMMIT"
	p := New(newSessions(t), nil).Player()
	var got []string
	for p.Enter(Line{Text: line, Stmts: mustParse(t, line).stmts}); p.InFlight(); p.Step() {
		got = append(got, p.Status().Note)
	}
	checkSame(t, "the sentences", strings.Join(got, "\n"),
		`n1 has begun COMMIT, and has sent PREPARE to itself and n3
n1 has logged PREPARED, and has not voted yet
n1 has logged PREPARED, and has sent its yes vote to itself as coordinator
n3 has logged PREPARED, and has not voted yet
n3 has logged PREPARED, and its yes vote is on its way to n1
n1 has received its own yes vote, and still waits for n3
n1 has all the votes, and has not decided yet
n1 is at the commit point: the decision is durable, and not yet sent
so far, n1 has sent COMMIT only to itself
n1 has logged COMMIT, and has sent COMMIT to itself and n3
n1 has logged COMMITTED, and has not acknowledged it yet
n1 has logged COMMITTED, and has sent its acknowledgement to itself
n3 has logged COMMITTED, and has not acknowledged it yet
n3 has logged COMMITTED, and its acknowledgement is on its way to n1
n1 has received its own acknowledgement, and still waits for n3`)
}

func TestStopsOfAReadNameWhatItWaitsForAndWhoIsAsked(t *testing.T) {
	const line = "; KILL n3 AT votes.in; BEGIN ON n3; MSET bob 1 joe 1 zoe 1; COMMIT => ERROR OUTCOME_UNKNOWN; c: GET zoe"
	for setup, asked := range map[string]string{
		"CLUSTER NODES 4":                          "the other participants",
		"CLUSTER NODES 4 REPLICAS 3":               "the anchor range",
		"CLUSTER NODES 4; SET protocol percolator": "the range of the primary lock",
	} {
		p := New(newSessions(t), nil).Player()
		notes := ""
		for p.Enter(Line{Text: setup + line, Stmts: mustParse(t, setup+line).stmts}); p.InFlight(); p.Step() {
			notes += p.Status().Note + "\n"
		}
		numRight := strings.Count(notes, "has asked "+asked)
		if numRight == 0 || numRight != strings.Count(notes, "has asked ") || strings.Contains(notes, "for a lock") {
			t.Errorf("after %s, want only %q, and no wait for a lock:\n%s", setup, asked, notes)
		}
	}
}

func wantPartialSend(run *randomRun, node string) string {
	var told []string
	last := new(engine.TraceView)
	isOwnSend := func(e *engine.TraceView) bool {
		return e.EventKind() == engine.TraceSend && e.Node == node
	}
	for _, e := range run.events(0, isOwnSend) {
		isSameDecision := e.MessageType() == last.MessageType() &&
			e.Txn == last.Txn && e.Time == last.Time
		receiver := cmp.Or(onlyIf(e.Peer == node, "itself"), e.Peer)
		told = append(onlyIf(isSameDecision, told), receiver)
		last = e
	}
	if last.MessageType() == view.MsgAbort {
		return node + " has sent ABORT to " + phrase.And(distinct(told))
	}
	receivers := phrase.And(distinct(told))
	return "so far, " + node + " has sent " + last.MessageType() + " only to " + receivers
}

// checkTimers checks that only the timers that react to a fault count down, and that each does in
// its first round.
func (w *statusWatch) checkTimers(run *randomRun, pending tooling.Pending) {
	c, shown := run.d.sess.Cluster(), run.d.shownTimers()
	for _, txn := range c.TxnViews() {
		if deadline, ok := run.d.sess.Tooling().Keepalives()[txn.Txn]; ok {
			id := tooling.TimerID{Node: txn.Coordinator, Purpose: "keepalive", Txn: txn.Txn}
			timer := tooling.Timer{TimerID: id, Deadline: int64(deadline), IsNeeded: true}
			pending.Timers = append(pending.Timers, timer)
		}
	}
	slices.SortStableFunc(pending.Timers, func(a, b tooling.Timer) int {
		return cmp.Compare(a.Deadline, b.Deadline)
	})
	var want []scene.Timer
	for _, t := range pending.Timers {
		timer := scene.Timer{
			Node:     t.Node,
			Label:    joined(" ", t.Purpose, t.Range),
			Txn:      t.Txn,
			Deadline: time.Duration(t.Deadline),
		}
		isSame := func(other scene.Timer) bool {
			other.Started = 0
			return other == timer
		}
		got, isNew := find(shown, isSame), !w.timers[t.TimerID]
		timer.Started = min(cmp.Or(find(w.shown, isSame), got).Started, time.Duration(c.Now()))
		mayCountDown := t.IsNeeded && (!pending.IsMidEvent || t.Range != "")
		if mayCountDown && (isNew || got.Deadline != 0) {
			want = append(want, timer)
		}
		w.timers[t.TimerID] = true
	}
	run.equal("the timers", shown, want)
	if status := run.d.Player().Status(); status.IsCountdown {
		run.equal("the countdown",
			[]time.Duration{status.Started, status.Deadline},
			[]time.Duration{want[0].Started, want[0].Deadline})
	}
	w.shown = shown
}

func (w *statusWatch) wantStopped(run *randomRun, pending tooling.Pending) string {
	c := run.d.sess.Cluster()
	retry := find(pending.Timers, func(t tooling.Timer) bool { return t.IsNeeded })
	if retry.IsNeeded {
		blocked := find(c.InDoubt(), func(p engine.InDoubtView) bool {
			return !p.Reachable || p.Stage == view.StageBlocked
		}).Txn
		return onlyIf(blocked != 0, run.d.namer().Short(blocked)+" is blocked, and ") +
			"time has stopped: " + retry.Node + " would only retry, and get no answer"
	}
	elections := mapped(c.Groups(), func(g engine.GroupView) string {
		return onlyIf(g.Serves && g.Term > w.terms[g.Range], g.Leader+" now leads "+g.Range)
	})
	summary := joined(", ", elections...)
	return "time has stopped: " + joined(", and ", summary, "nothing more can change")
}
