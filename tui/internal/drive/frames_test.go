package drive

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/tui/internal/scene"
	"conclave/util/testutil/testsize"
)

// frameRun checks every frame of a run against the nodes' logs and against the run's end. Unlike the
// files inspect*_test.go, it knows nothing of how a card is built.
type frameRun struct {
	*randomRun
	records        []engine.RecordView // of all nodes, at the latest frame
	decisions      map[decision]string // where each was first shown
	hasOverwritten bool                // a card has shown an entry that a new leader has replaced
}

// decision is an outcome that a card has shown.
type decision struct {
	txn         uint64
	isCommitted bool
}

var (
	// Each of these keys has at most one writer in a run.
	disturbedKeys = []string{"b0", "b1", "l0", "l1", "u0", "u1"}

	frameSetups = []string{
		"CLUSTER REPLICAS 3; SET sync 1ms",
		"SET sync 1ms; SET protocol {two-phase / basic}",
		"CLUSTER REPLICAS 3; SET latency 1ms 4ms",
		"CLUSTER NODES 4 REPLICAS 3; SET sync 2ms",
		"SET sync 1ms; SET protocol percolator",
	}
	frameBreakpoints = []string{
		"prepare.sent", "vote.sent", "votes.in", "decision.appended", "decision.logged", "entry.committed",
	}
	frameFaults = []string{
		"KILL $a", "KILL $a", "PARTITION $a", "PARTITION $a", "DROP $a $b 2", "VOTE $a NO", "RECOVER ALL", "HEAL",
		"KILL $a AT {vote.sent / votes.in / decision.appended / decision.logged}",
	}
)

func TestEveryFrameIsTrue(t *testing.T) {
	t.Parallel()
	for seed := range testsize.Seeds(t, testsize.Scale(10, 30, 400)) {
		t.Run(fmt.Sprint("seed_", seed), func(t *testing.T) {
			t.Parallel()
			run := newFrameRun(t, seed)
			run.enter(randomLine(run.r, frameSetups[seed%len(frameSetups):][:1]))
			run.enter("[3 MSET a 0 k 0 t 0]")
			for i := range 2 {
				run.commitWithFaults(i)
			}
			run.checkDecisions()
		})
	}
}

// The leader of a range is cut off, or crashes, at various steps after it has been sent the decision.
// The next leader then either commits its entry or overwrites it.
func TestEveryFrameIsTrueAcrossALeaderChange(t *testing.T) {
	t.Parallel()
	hasOverwritten := false
	for _, writes := range []string{"PUT b1 1", "MSET b1 1 l1 1"} {
		for _, fault := range []string{"PARTITION n1", "KILL n1"} {
			// n1 leads the range of b1, which has the transaction record.
			for delay := range testsize.Pick(4, 12) {
				run := newFrameRun(t, delay)
				run.enter("CLUSTER REPLICAS 3; SET sync 1ms; [3 PUT a 0]")
				// The coordinator is on the leader's node, or on another.
				run.enter(fmt.Sprintf("BEGIN ON n%d; %s", 1+delay%2, writes))
				run.start("COMMIT")
				run.stepUntil(func() bool { return run.isInFlightTo("n1", view.MsgDecide, view.MsgOnePhase) })
				run.step(3 * delay)
				run.start("x: " + fault)
				run.step(testsize.Pick(25, 200))
				run.checkDecisions()
				hasOverwritten = hasOverwritten || run.hasOverwritten
			}
		}
	}
	if !hasOverwritten {
		t.Error("no run has shown an overwritten entry")
	}
}

// A leader that is cut off votes no, but its successor votes yes.
func TestRefusalOfAStaleLeaderIsNoDecision(t *testing.T) {
	t.Parallel()
	for _, fault := range []string{"x: NODES", "x: KILL n2"} {
		run := newFrameRun(t, 0)
		run.enter("CLUSTER REPLICAS 3; SET sync 1ms; VOTE n2 NO; BEGIN ON n1; MSET b1 1 l1 1")
		run.start("COMMIT")
		run.stepUntil(func() bool { return run.isInFlightTo("n2", view.MsgPrepare) })
		run.start("x: PARTITION n2")
		run.stepUntil(func() bool {
			log, _ := run.d.sess.Cluster().Records("n2", 0)
			return lastOf(log).Synced
		})
		run.start(fault)
		run.step(5)
		run.checkDecisions()
		_, hasCommitted := run.d.sess.Cluster().NewestVersion("l1")
		run.equal("the transaction has committed", hasCommitted, true)
	}
}

// A breakpoint stops n3 after it has prepared a waiting transaction in memory, and before it has logged that.
func TestUnloggedPrepareIsNotPrepared(t *testing.T) {
	t.Parallel()
	run := newFrameRun(t, 0)
	run.play(
		"a: BEGIN; PUT joe 1; PUT zoe 1; PREPARE p",
		"b: BEGIN READ COMMITTED; PUT zoe 2; PUT bob 2; COMMIT",
		"c: BREAK n3 decision.applied; COMMIT PREPARED p",
		"c: STATUS T2",
	)
	run.equal("the subject", run.last.Step.Subject, uint64(2))
	run.equal("the states of T2 on n3", run.statesOn("n3"), []string{scene.StatePreparing})
}

// A writer has had the anchor on n1 abort an expired lock, but the entry of that abort has no majority.
func TestUncommittedAbortOfOwnAnchorIsNoDecision(t *testing.T) {
	t.Parallel()
	run := newFrameRun(t, 0)
	run.play(
		"CLUSTER REPLICAS 3; SET protocol percolator; SET lock-ttl 10ms; DELAY n3 n1 40ms; AUTO OFF",
		"a: BEGIN; PUT bob 1; PUT zoe 2; COMMIT",
		"x: ADVANCE 20ms",
		"x: DROP n1 n2 6; DROP n1 n3 6",
		"b: PUT bob 7",
		"x: ADVANCE 5ms",
		"x: ADVANCE 17ms",
	)
	run.equal("the subject", run.last.Step.Subject, uint64(1))
	run.equal("the states of T1 on n1", run.statesOn("n1"), []string{scene.StateAborting, stateDeciding})
}

// play checks each frame of some lines, which run one after the other.
func (run *frameRun) play(lines ...string) {
	for _, line := range lines {
		run.start(line)
		run.step(1000)
	}
}

// statesOn returns the states that the card of a node shows for the subject.
func (run *frameRun) statesOn(node string) []string {
	return mapped(run.last.Step.Facts.Nodes[node].Phases, func(p scene.RolePhase) string { return p.State })
}

func (run *frameRun) isInFlightTo(node string, kinds ...string) bool {
	return slices.ContainsFunc(run.d.sess.Cluster().Messages(), func(m engine.MessageView) bool {
		return m.To == node && isOneOf(m.Kind, kinds...)
	})
}

// Statements can change the disk, the crash points and the ranges of a node that is down.
func TestCardOfADownNodeIsCurrent(t *testing.T) {
	t.Parallel()
	for _, change := range []string{
		"CORRUPT n1 8", "AFTER 1ms CORRUPT n1 8; ADVANCE 2ms", "RECOVER n1; PUT a 1; KILL n1",
		"KILL n1 AT vote.sent",
	} {
		run := newFrameRun(t, 0)
		run.enter("[9 PUT a #]; KILL n1")
		before := describeCard(run.last, run.last.Nodes[0])
		run.enter(change)
		run.equal("the card has changed", describeCard(run.last, run.last.Nodes[0]) != before, true)
		for _, rows := range []int{6, 2, 20} {
			run.room.Rows = rows
			run.checkFrame()
		}
	}
}

func newFrameRun(t *testing.T, seed int) *frameRun {
	r := rand.New(rand.NewPCG(uint64(seed), 4))
	// With so few rows, the cards of crashed nodes are cached.
	room := Room{Rows: 4}
	return &frameRun{
		randomRun: &randomRun{t: t, r: r, d: New(newSessions(t), nil), room: room},
		decisions: map[decision]string{},
	}
}

func (run *frameRun) enter(line string) {
	line = randomLine(run.r, []string{line})
	run.script = append(run.script, line)
	enter(run.t, run.d, line)
	run.checkFrame()
}

func (run *frameRun) start(line string) {
	run.script = append(run.script, "play "+line)
	typeAtPrompt(run.t, run.d, line)
	run.checkFrame()
}

// step runs at most n steps of what is in flight.
func (run *frameRun) step(n int) {
	run.stepUntil(func() bool { n--; return n < 0 })
}

func (run *frameRun) stepUntil(isDone func() bool) {
	n := 0
	for ; run.d.Player().InFlight() && !isDone(); n++ {
		run.d.Player().Step()
		run.checkFrame()
	}
	run.script = append(run.script, fmt.Sprint("  ", n, " steps"))
}

// commitWithFaults plays a commit of keys that no other writes, and disturbs it.
func (run *frameRun) commitWithFaults(number int) {
	writes := pick(run.r, "MSET b# 1 l# 1", "MSET b# 1 l# 1 u# 1", "MSET l# 1 u# 1", "PUT l# 1")
	run.enter(fmt.Sprintf("w%d: BEGIN ON $a; %s", number, strings.ReplaceAll(writes, "#", fmt.Sprint(number))))
	hasBreakpoint := run.r.IntN(2) == 0
	if hasBreakpoint {
		run.enter("x: BREAK " + pick(run.r, frameBreakpoints...))
	}
	run.start(fmt.Sprintf("w%d: COMMIT", number))
	replicas := run.d.sess.Cluster().Replicas()
	for range 2 {
		run.step(run.r.IntN(15 * replicas))
		run.start("x: " + randomLine(run.r, frameFaults))
	}
	for run.d.sess.Cluster().Paused() && run.r.IntN(8) > 0 {
		run.enter("x: STEP")
	}
	if hasBreakpoint {
		run.enter("x: BREAK CLEAR; RUN")
	}
	run.step(20 * replicas)
	run.d.Player().Finish()
	run.enter("x: ADVANCE 400ms")
	run.start("x: HEAL; RECOVER ALL")
	run.step(15)
	run.d.Player().Finish()
	run.checkFrame()
}

func (run *frameRun) checkFrame() {
	run.last = run.d.Scene(run.room)
	run.checkCache()
	run.records = nil
	for _, n := range run.last.Nodes {
		log, _ := run.d.sess.Cluster().Records(n.Name, 0)
		run.records = append(run.records, log...)
	}
	for i := range run.last.Nodes {
		n := &run.last.Nodes[i]
		log := where(run.records, func(r engine.RecordView) bool { return r.Node == n.Name })
		for _, phase := range run.last.Step.Facts.Nodes[n.Name].Phases {
			run.checkPhase(n.Name, phase, log)
		}
		run.noteDecisions(n)
	}
}

// checkCache compares the cards with those that a driver builds from nothing.
func (run *frameRun) checkCache() {
	d, cached := run.d, run.last
	cache, layout := d.cache, d.layout
	d.cache = sceneCache{downSummaries: map[string]nodeSummary{}}
	fresh := d.Scene(run.room)
	d.cache, d.layout = cache, layout
	for i, n := range cached.Nodes {
		run.equal("the cached card", describeCard(cached, n), describeCard(fresh, fresh.Nodes[i]))
	}
}

func describeCard(s *scene.Scene, n scene.Node) string {
	keys := mapped(n.Keys, func(k scene.Key) string { return fmt.Sprint(k.Name, k.Versions, k.Older, k.Intent) })
	n.Keys = nil
	return fmt.Sprint(n, keys, s.Step.Cards[n.Name], s.Step.Facts.Nodes[n.Name])
}

// noteDecisions records the outcomes that a card shows: in a phase, a role, a record or a version.
func (run *frameRun) noteDecisions(n *scene.Node) {
	note := func(txn uint64, word string, item any) {
		isCommitted := isOneOf(word, "COMMIT", "COMMITTED")
		d := decision{txn, isCommitted}
		if _, isKnown := run.decisions[d]; !isKnown && (isCommitted || isOneOf(word, "ABORT", "ABORTED")) {
			run.decisions[d] = fmt.Sprintf("%+v on %s, after line %d", item, n.Name, len(run.script))
		}
	}
	for _, phase := range run.last.Step.Facts.Nodes[n.Name].Phases {
		note(run.last.Step.Subject, phase.State, phase)
	}
	for _, role := range n.Roles {
		word, _, _ := strings.Cut(role.Phase, " ")
		note(role.Txn, strings.ToUpper(word), role)
	}
	for _, r := range n.Log {
		run.hasOverwritten = run.hasOverwritten || r.Type == scene.OverwrittenEntry
		// A card lists a Raft entry by its type, ABORTED too, until a new leader overwrites it.
		if isEntry := r.Type == "ABORTED" && run.last.Groups != nil; r.Synced && !isEntry {
			note(r.Txn, r.Type, r)
		}
	}
	for _, k := range n.Keys {
		// At a breakpoint, a node may have a version whose record it has yet to append.
		if txn := run.writerOf(k.Name); isOneOf(k.Name, disturbedKeys...) && k.Versions != nil && txn != 0 {
			note(txn, "COMMITTED", k)
		}
	}
}

// writerOf returns the transaction that has logged a write of one of disturbedKeys.
func (run *frameRun) writerOf(key string) uint64 {
	writesKey := func(r engine.RecordView) bool {
		return slices.ContainsFunc(view.Items(r.Payload.Writes), func(w view.Write) bool { return w.Key == key })
	}
	return find(run.records, writesKey).Txn
}

// checkDecisions repairs the cluster, and compares the decisions that were shown with its data.
func (run *frameRun) checkDecisions() {
	run.d.Player().Finish()
	run.enter("y: BREAK CLEAR; HEAL; RECOVER ALL; ADVANCE 1s")
	// A crash point may have been reached meanwhile. A reader resolves the locks of Percolator.
	run.enter("y: RECOVER ALL; ADVANCE 1s; SCAN")
	c := run.d.sess.Cluster()
	hasCommitted := map[uint64]bool{}
	for _, key := range append([]string{"a"}, disturbedKeys...) {
		for _, v := range c.VersionViews(key) {
			hasCommitted[v.Txn] = true
		}
	}
	scan := run.d.client("y").LastTxn
	for d := range run.decisions {
		if d.txn != scan {
			run.equal(fmt.Sprintf("T%d has committed; a card had %s", d.txn, run.decisions[d]),
				hasCommitted[d.txn], d.isCommitted)
		}
	}
}

// checkPhase compares a node's phase in the subject with the node's log.
func (run *frameRun) checkPhase(node string, phase scene.RolePhase, log []engine.RecordView) {
	c, txn := run.d.sess.Cluster(), run.last.Step.Subject
	isOfTxn := func(r engine.RecordView) bool { return r.Txn == txn && r.Type != view.RecordEnd }
	log = where(log, isOfTxn)
	// A committed Raft entry is durable on a majority, even if this node has yet to sync it.
	isDurable := func(r engine.RecordView) bool { return (r.Synced || r.Payload.Index != 0) && !r.Uncommitted }
	has := func(records []engine.RecordView, types ...string) bool {
		return slices.ContainsFunc(records, func(r engine.RecordView) bool { return isOneOf(r.Type, types...) })
	}
	durable := where(log, isDurable)
	// A node with several ranges has finished once each has logged the outcome.
	hasFinished := has(durable, "COMMITTED", "ABORTED") && !slices.ContainsFunc(log, func(r engine.RecordView) bool {
		ofRange := where(durable, func(other engine.RecordView) bool { return other.Range == r.Range })
		return r.Type == "PREPARED" && !has(ofRange, "COMMITTED", "COMMIT", "ABORTED")
	})
	state, agrees := strings.Replace(phase.State, "PREWRITE", "PREPARED", 1), true
	switch {
	case phase.Role == scene.OnDisk:
		last := lastOf(where(log, func(r engine.RecordView) bool { return r.Synced }))
		isEntry := last.Uncommitted && isOneOf(last.Type, "COMMIT", "COMMITTED")
		agrees = state == cmp.Or(onlyIf(isEntry, "ENTRY"), last.Type, "no record")
		// An abort without a quorum is an ENTRY too, unless the transaction has aborted anyway.
		agrees = agrees || (state == "ENTRY" && last.Uncommitted && last.Type == "ABORTED")
	case phase.Role == scene.Coordinator:
		isOwn := func(r engine.RecordView) bool { return r.Range == "" }
		if own := where(log, isOwn); has(own, "COMMIT") {
			agrees = (state == "COMMITTED") == has(where(own, isDurable), "COMMIT")
		} else if ofAllNodes := where(run.records, isOfTxn); state == "COMMITTED" && ofAllNodes != nil {
			agrees = has(where(ofAllNodes, isDurable), "COMMIT", "COMMITTED")
		}
	case state == "PREPARED":
		// A replica applies an entry only when it learns that the entry is committed. So does a leader
		// that has restarted, and that does not serve yet.
		isServed := slices.ContainsFunc(c.InDoubt(), func(p engine.InDoubtView) bool {
			return p.Txn == txn && p.Node == node
		})
		mayLag := c.Replicas() > 1 && !isServed
		agrees = has(durable, "PREPARED") && (!hasFinished || mayLag)
	case state == "PREPARING":
		agrees = c.Replicas() > 1 || !has(durable, "PREPARED")
	case state == "COMMITTING":
		agrees = c.Replicas() > 1 || !has(durable, "COMMITTED")
	case state == "COMMITTED":
		agrees = has(durable, "PREPARED", "COMMITTED", "COMMIT") && !has(durable, "ABORTED")
	case state == "ABORTED":
		agrees = !has(durable, "COMMITTED", "COMMIT")
	case isOneOf(state, "ACTIVE", "NO RECORD", "READ ONLY"):
		// A participant's phase is that of the ranges that it leads.
		isOfRole := func(r engine.RecordView) bool {
			isLed := slices.ContainsFunc(c.RangeViews(), func(v engine.RangeView) bool {
				return v.Range == r.Range && v.Node == node
			})
			return isLed || phase.Role == scene.Replica
		}
		agrees = !slices.ContainsFunc(durable, isOfRole)
	}
	if !agrees {
		records := mapped(log, func(r engine.RecordView) string {
			return fmt.Sprintf("%s %s (synced: %v, uncommitted: %v)", r.Range, r.Type, r.Synced, r.Uncommitted)
		})
		run.equal(fmt.Sprintf("the phase of T%d on %s, and its log", txn, node), phase, records)
	}
}
