package drive

import (
	"cmp"
	"slices"
	"time"

	"conclave/engine"
	"conclave/explain/sequence"
	"conclave/repl/lang/play"
	"conclave/repl/load"
	"conclave/repl/session"
	"conclave/tui/internal/focus"
	"conclave/tui/internal/scene"
)

// Room holds the size limits of a scene, which match what the screen can show.
type Room struct {
	Rows   int // maximum number of keys, and of log records, per node
	Script int // script lines on each side of the next statement
}

// Scene returns a snapshot of the current state for display. The driver keeps it, to mark the
// changes of the next action.
func (d *Driver) Scene(limits Room) *scene.Scene { return d.newSceneBuilder(limits).build() }

func (b *sceneBuilder) build() *scene.Scene {
	d := b.driver
	if b.limits.Rows != d.cache.limits.Rows {
		clear(d.cache.downSummaries)
	}
	b.readState()
	s := &scene.Scene{
		Seed: d.sess.Seed(), Names: b.c.Tooling().Names(),
		Now: time.Duration(b.now), Mode: d.mode(), Speed: 1,
		Notice:  cmp.Or(d.action.pauseNotice, d.action.notice),
		Caption: b.caption, Waits: d.isAtPauseStmt, NewFrom: d.action.firstSeq, Load: d.chart,
	}
	// The order matters: a function that takes s may read what the lines before it have added.
	for i := range b.summaries {
		s.Nodes = append(s.Nodes, b.node(&b.summaries[i]))
	}
	b.addNodeClocks(s.Nodes)
	s.Groups = b.raftGroups()
	b.addTopology(s)
	s.Network = b.network()
	s.Events = d.action.markNew(slices.Clone(d.cache.events))
	if len(s.Events) > 0 {
		s.Earlier = int(s.Events[0].Seq - 1)
	}
	s.Script = b.script()
	s.Step, s.Txn = b.step(s), b.focus.Txn()
	s.Diagram = b.diagram(s.Txn)
	b.addTraceTail(&s.Step)
	b.addSessions(s)
	b.addCardDetails(s)
	b.addVotes(s)
	b.addSettings(s)
	b.addPictures(s)
	s.OffScript = d.intervened && d.Scripted()
	if d.lessonToReplay != nil {
		s.Offered = baseName(d.lessonToReplay.Name)
	}
	s.Alarms = b.alarms(s.Nodes)
	b.addAccount(s)
	b.addWarnings(s)
	b.omitSummaryShownByWhy(s)
	b.addQuestionAlarms(s)
	b.addStop(s)
	b.addScriptFacts(&s.Step.Facts)
	b.addTxnNames(s)
	b.addSource(s)
	b.markChanges(s, d.action.before)
	b.addFirstFrame(s)
	b.addLayout(s)
	d.cache.lastScene = s
	d.cache.limits = b.limits
	// A later scene compares with these, to report each replica that has finished moving to another
	// node.
	d.cache.replicaMoves = replicaMoves(b.c)
	return s
}

// readState reads the cluster, and decides what the scene is about: the focus follows from the
// caption and the cluster, and the subject from the focus.
func (b *sceneBuilder) readState() {
	derived := &b.driver.cache.derived
	if derived.traceDigest == nil {
		derived.traceDigest = sequence.ReadTail(b.trace, b.c.Replicas() > 1)
	}
	b.traceDigest = derived.traceDigest
	b.chooseCaption()
	b.clients = b.driver.sess.Clients()
	b.readNodes()
	b.lockRequests = b.c.Waits()
	b.play = b.driver.shownPlay()
	b.victims = b.readVictims()
	b.findFocus()
	b.subject = b.subjectOf(b.subjectTxn())
	// A step without a transaction must not hide one in doubt.
	if len(b.focus.Txns) == 0 && b.subject.isInDoubt() {
		b.focus.Txns = []uint64{b.subject.ID}
	}
}

// addQuestionAlarms selects the alarms that stay on the screen while a question is open. A fault is the
// premise of a question, whereas its consequences may be the answer.
func (b *sceneBuilder) addQuestionAlarms(s *scene.Scene) {
	if _, _, isAsking := b.driver.Question(); !isAsking {
		return
	}
	var faults alarmList
	b.addFaultAlarms(&faults, false)
	for _, alarm := range s.Alarms {
		if s.Mode == scene.ScriptFailed || slices.Contains(faults, alarm) {
			s.QuestionAlarms = append(s.QuestionAlarms, alarm)
		}
	}
}

// addPictures adds the pictures that can replace the sequence diagram of the transaction in focus.
func (b *sceneBuilder) addPictures(s *scene.Scene) {
	b.addRaftView(s)
	b.addSagaView(s)
	s.Step.WaitGraph = b.waitGraph()
	if g := s.Step.WaitGraph; g != nil {
		s.WaitFor = g.Waits
	}
	s.Timeline = b.timelineView(s)
}

type sceneBuilder struct {
	driver        *Driver
	c             *engine.Cluster
	limits        Room
	trace         []engine.TraceView // the tail of the trace
	traceDigest   *sequence.Tail     // the faults, sends and unsynced records among those events
	now           int64
	focus         focus.Focus
	txns          []engine.TxnView // the unfinished transactions
	summaries     []nodeSummary
	clients       []session.ClientView
	partitions    [][]string // the nodes on each side of a network partition
	isLoadRunning bool       // the scene is a glimpse into the middle of a LOAD

	// caption is the driver's caption, or nil if accountReplacesCaption.
	caption []string
	// accountReplacesCaption is set if the subject's account replaces a caption that the user's
	// changes have made false.
	accountReplacesCaption bool

	subject         *subject
	prepared        []preparedTxn
	ranges          []engine.RangeView
	leaders         map[string]string   // the result of currentLeaders
	lockRequests    []engine.WaitView   // those that are queued in the lock table
	play            *play.View          // nil unless a PLAY is shown
	victims         []*engine.TraceView // the events that have aborted the latest step's victims
	percolatorLocks []engine.PercolatorLockView
}

// newSceneBuilder brings the cache up to date with the cluster, and returns a builder that reads
// it.
func (d *Driver) newSceneBuilder(limits Room) *sceneBuilder {
	c := d.sess.Cluster()
	d.cache.setCluster(c)
	// The action may have been a BACK, which shortens the trace.
	d.action.firstSeq = min(d.action.firstSeq, d.nextSeq())
	// Going back empties the cache.
	mayHaveGoneBack := d.cache.trace == nil
	// TraceOf also returns crashes and syncs.
	isPinned := func(e engine.TraceView) bool { return e.Txn == d.pinnedTxn }
	if mayHaveGoneBack && d.hasPinnedTxn() &&
		!slices.ContainsFunc(c.TraceOf(d.pinnedTxn), isPinned) {
		// The pinned transaction has been undone.
		d.pinnedTxn = 0
	}
	d.cache.readTrace(c)
	return &sceneBuilder{driver: d, c: c, limits: limits, trace: d.cache.trace, now: c.Now()}
}

// find returns the first item that matches, or the zero value.
func find[T any](items []T, matches func(T) bool) (item T) {
	if i := slices.IndexFunc(items, matches); i >= 0 {
		item = items[i]
	}
	return item
}

// firstN and lastN return at most n items, without copying them.
func firstN[T any](items []T, n int) []T { return items[:min(len(items), n)] }
func lastN[T any](items []T, n int) []T  { return items[max(len(items)-n, 0):] }

// mode returns the mode for the header. Held means at a breakpoint, and Free without a script.
func (d *Driver) mode() scene.Mode {
	switch {
	case d.shownFailure() != nil:
		return scene.ScriptFailed
	case d.atBreakpoint():
		return scene.Held
	case len(d.script.stmts) == 0:
		return scene.Free
	case d.Ended():
		return scene.Ended
	}
	return scene.Paused
}

// Glimpse returns the scene in the middle of a LOAD, whose progress is r. limits bounds the scene's
// lists.
func (d *Driver) Glimpse(limits Room, r *load.Report) *scene.Scene {
	d.chart = r.SoFar()
	// A statement scheduled with AFTER may have changed the disk of a down node.
	clear(d.cache.downSummaries)
	b := d.newSceneBuilder(limits)
	b.isLoadRunning = true
	s := b.build()
	// An earlier result's table, or its marks on the cards, would hide the LOAD.
	s.Step.Tables, s.Step.Marks = nil, nil
	return s
}
