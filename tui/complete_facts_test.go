package tui

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/repl/saga"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// This file lists the facts of the node table and of the text. They come from the engine and the
// sessions. The dashboard is asked only what is in focus.

// factLevel is a level of importance. The test states the levels independently of the layout.
type factLevel int

const (
	essential factLevel = iota + 1
	supporting
	background
	optional
	blank
)

// place is a part of a node's card, or a region of the screen.
type place struct{ node, part string }

var (
	inDiagram      = place{part: "diagram"}
	inOtherPicture = place{part: "other picture"}
	inText         = place{part: "text"}
)

// lectureFact is something that a screen should show.
type lectureFact struct {
	place
	otherPlace place // where it may be instead
	kind       string
	level      factLevel
	text       string // a plain wording, which gives the room that the fact needs

	// The fact is shown if the text of its place matches pattern, or if the diagram has items in
	// this order. It is cut if the text matches only beginning.
	pattern, beginning string
	items              []func(item) bool

	// outcomes has the records of which one must be shown with this record.
	outcomes []*lectureFact
	heading  *lectureFact // of a record that may be cut, or nil

	// levelIfShown is set for a fact that may be more important than level in some states, which the
	// test does not tell apart. It is due by level, and gives way only by levelIfShown.
	levelIfShown factLevel

	// numRoundRows is the height of a round of messages that cannot share a row, or 0.
	numRoundRows int

	// mayBeCut means that the beginning is shown alone if the rest has no room.
	mayBeCut bool

	// series names a list that is shown from its newest entry on, without gaps: a key or a log.
	series string
	// mayFollowGap means that the fact is due even if a newer entry of its series has no room.
	mayFollowGap bool
}

// lectureMark is the state of a lecture before a line.
type lectureMark struct {
	seq    uint64
	result *session.Result
}

func (s *harness) markLecture() lectureMark {
	mark := lectureMark{result: s.last}
	for _, v := range s.m.driver.Sessions().Cluster().Trace(1) {
		mark.seq = v.Seq
	}
	return mark
}

// expectation collects the facts of one screen.
type expectation struct {
	c           *engine.Cluster
	before      lectureMark
	ranges      []engine.RangeView
	trace       []engine.TraceView
	facts       []*lectureFact
	isPaused    bool   // a statement is in flight
	isSaga      bool   // a saga is in focus, so the cards single out no transaction
	actionStart uint64 // the first event of the last key press
	// related has the transactions that share the focus, such as one that has blocked txn.
	related     []uint64
	relatedKeys []string

	// The other fields describe the transaction in focus.
	txn          uint64
	events       []*engine.TraceView
	coordinator  string
	backups      []string // the nodes that have decided it as backup coordinator
	protocol     protocol.ID
	keys         []string
	seen         map[keyVersion]bool // the versions that it has read or conflicted with
	firstPrepare uint64              // a sequence number, or never
}

type keyVersion struct {
	key      string
	commitTS uint64
}

func (s *harness) expectFacts(before lectureMark, p *page) *expectation {
	sess := s.m.driver.Sessions()
	e := &expectation{
		c: sess.Cluster(), before: before, trace: sess.Cluster().Trace(maxCheckedEvents),
		txn: s.m.displayedScene().Step.Subject, seen: map[keyVersion]bool{}, firstPrepare: never,
	}
	e.related = s.m.displayedScene().Step.Focus.Txns
	e.isPaused = s.m.hasLineInFlight()
	e.isSaga = s.m.scene.Saga != nil
	e.actionStart = s.m.scene.Step.From
	e.relatedKeys = s.m.scene.Step.Focus.Keys
	e.ranges = e.c.RangeViews()
	e.readTxn()
	if e.protocol == protocol.ThreePhase {
		for _, r := range txntrace.Of(e.c, e.txn).Records {
			if r.Backup != nil {
				e.backups = append(e.backups, r.Node)
			}
		}
	}
	for _, node := range e.c.NodeNames() {
		summary, _ := e.c.NodeSummary(node, engine.SummaryLimits{Keys: 100, Versions: 100})
		log, _ := e.c.Records(node, 0)
		e.expectPhases(&summary, log)
		// While a range has no leader, the summary of one follower stands in for it.
		leads := func(key string) bool { return view.RangeOf(e.ranges, key).Node == node }
		for _, key := range summary.Keys {
			switch {
			case !leads(key.Key):
			case isSagaKey(key.Key):
				e.expectSagaState(place{node, "versions"}, key)
			default:
				e.expectVersions(place{node, "versions"}, key, log)
			}
		}
		for _, lock := range summary.Locks {
			if leads(lock.Key) && !e.hasSteppedDown(node, lock.Key) {
				e.expectLock(lock)
			}
		}
		e.expectLog(log)
	}
	if p.isSequence {
		e.expectDiagram()
		if s.m.scene.Step.IsEnding {
			e.rankFailedMessages()
		}
	}
	text, _ := p.at(inText)
	e.expectText(sess, s.last, len(text))
	return e
}

// hasSteppedDown reports whether a node's replica of a key is no leader, and so has no lock table.
func (e *expectation) hasSteppedDown(node, key string) bool {
	return e.c.Replicas() > 1 && slices.ContainsFunc(e.c.ReplicaViews(key), func(r engine.ReplicaView) bool {
		return r.Node == node && r.Role != view.RoleLeader
	})
}

func (e *expectation) readTxn() {
	var readKey string
	for i := range e.trace {
		v := &e.trace[i]
		if v.Txn != e.txn || e.txn == 0 {
			continue
		}
		e.events = append(e.events, v)
		switch {
		case v.EventKind() == engine.TraceSubmit:
			e.coordinator = v.Node
			e.protocol = protocol.ID(v.Payload.Protocol)
			if v.Key() != "" && !slices.Contains(e.keys, v.Key()) {
				e.keys = append(e.keys, v.Key())
			}
		case v.MessageType() == view.MsgRead:
			readKey = v.Key()
		case v.MessageType() == view.MsgValue:
			e.seen[keyVersion{readKey, v.Timestamp()}] = true
		case v.MessageType() == view.MsgPrepare:
			e.firstPrepare = min(e.firstPrepare, v.Seq)
		case v.Payload.Version != 0:
			e.seen[keyVersion{v.Payload.Key, v.Payload.Version}] = true
		}
	}
}

// isSmallTxn reports whether rule 1 applies on a screen of the given height. On 24 rows it covers
// one crash in two-phase commit, with two keys, or with three short ones on three nodes.
func (e *expectation) isSmallTxn(height int) bool {
	if height > 24 {
		return len(e.keys) <= 3
	}
	if e.c.Replicas() > 1 || slices.ContainsFunc(e.trace, isPartition) {
		return false
	}
	const maxShortKey = 5
	hasShortKey := map[string]bool{}
	for _, key := range e.keys {
		if len(key) <= maxShortKey {
			hasShortKey[view.RangeOf(e.ranges, key).Node] = true
		}
	}
	numCrashes := 0
	for i := range e.trace {
		if e.trace[i].EventKind() == engine.TraceCrash && e.trace[i].Seq > e.firstPrepare {
			numCrashes++
		}
	}
	// Each message in flight takes a row too. After a crash, there is room for those of a
	// two-phase commit of two keys, but not for the inquiries and answers of a later statement.
	if e.isPaused && numCrashes > 0 {
		isInCommit := e.firstPrepare > e.before.seq
		if !isInCommit || len(e.keys) > 2 || e.protocol.Describe().UsesAnchor {
			return false
		}
	}
	hasFewKeys := len(e.keys) <= 2 || (len(e.keys) == 3 && len(hasShortKey) == 3)
	isThreePhase := e.protocol == protocol.ThreePhase
	return hasFewKeys && (numCrashes == 0 || (numCrashes == 1 && !isThreePhase))
}

func (e *expectation) add(at place, kind string, l factLevel, text, pattern string) *lectureFact {
	f := &lectureFact{place: at, kind: kind, level: l, text: text, pattern: pattern}
	e.facts = append(e.facts, f)
	return f
}

// addRank adds a fact that is never due, but has the given level if the screen shows it.
func (e *expectation) addRank(at place, l factLevel) *lectureFact {
	f := e.add(at, "", blank, "", "")
	f.levelIfShown = l
	return f
}

func essentialIf(isInFocus bool, otherwise factLevel) factLevel {
	if isInFocus {
		return essential
	}
	return otherwise
}

// expectPhases expects a phase for each role. The tests of truth check its words.
func (e *expectation) expectPhases(n *engine.NodeSummary, log []engine.RecordView) {
	if e.txn == 0 || e.isSaga {
		return
	}
	at, name := place{n.Node, "phase"}, phrase.Txn(e.txn)
	isParticipant := slices.ContainsFunc(log, func(r engine.RecordView) bool {
		return r.Txn == e.txn && r.Range != "" && !e.isOnFollower(r)
	})
	isCoordinator := n.Node == e.coordinator
	phase := name + ` \w+`
	if isCoordinator || isParticipant {
		e.add(at, "phase", essential, name+" committed", phase)
	}
	hasBothRoles := isCoordinator && isParticipant && e.firstPrepare != never
	if hasBothRoles && n.State != view.NodeDown {
		e.add(at, "second role", essential, name+" committed", phase+`(?s:.*?)`+phase)
	}
	for _, role := range n.Parts {
		if role.Txn == e.txn {
			for _, w := range role.Unsent {
				e.add(at, "buffered write", essential, writeText(w), writePattern(w))
			}
		}
	}
}

func writeText(w view.Write) string {
	if w.Deleted {
		return w.Key + " deleted"
	}
	return w.Key + "=" + w.Value
}

func keyPattern(key string) string { return `\b` + key + `[=\s]\s*` }

func valuePattern(w view.Write) string {
	if w.Deleted {
		return `\(?deleted\)?`
	}
	return w.Value + `\b`
}

func writePattern(w view.Write) string { return keyPattern(w.Key) + valuePattern(w) }

func (e *expectation) expectVersions(at place, k view.Key, log []engine.RecordView) {
	const uncommitted = `( by T\d+,)? uncommitted`
	isInFocus := slices.Contains(e.keys, k.Key) || slices.Contains(e.relatedKeys, k.Key)
	if k.Intent != 0 {
		w := view.Write{Key: k.Key, Value: k.Value, Deleted: k.Deleted}
		f := e.add(at, "uncommitted value", essentialIf(k.Intent == e.txn, supporting),
			writeText(w)+" uncommitted", writePattern(w)+uncommitted)
		f.levelIfShown = essentialIf(isInFocus, 0)
		f.series = k.Key // without it, the newest version would seem to be the key's whole state
	}
	for i, v := range k.Versions {
		w := view.Write{Key: k.Key, Value: v.Value, Deleted: v.Deleted}
		stamp := fmt.Sprint(" @", v.CommitTS)
		// Newer versions may come between the key and the value, but no other key.
		pattern := keyPattern(k.Key) + `([^=]*? )?` + valuePattern(w) + `( committed)?` + stamp +
			`\b`
		// A version in memory is uncommitted until its record is durable.
		isPending := func(r engine.RecordView) bool { return r.Txn == v.Txn && r.Uncommitted }
		if e.isPaused && (v.Txn == e.txn || slices.ContainsFunc(log, isPending)) {
			pattern += "|" + writePattern(w) + uncommitted
		}
		value := cmp.Or(textIf(v.Deleted, "(deleted)"), v.Value)
		f := e.add(at, "newest version", essential, k.Key+"="+value+stamp, pattern)
		switch {
		case i == 0:
			f.level = essentialIf(slices.Contains(e.keys, k.Key), supporting)
			f.levelIfShown = essentialIf(isInFocus, 0)
			f.beginning = writePattern(w) + `( committed)?…?\n(\S|\n|$)`
		case e.seen[keyVersion{k.Key, v.CommitTS}] && slices.Contains(e.related, e.txn):
			f.kind = "version that was read"
		default:
			f.kind = "older version"
			f.level = background
			f.text = " was " + f.text[len(k.Key+"="):]
		}
		// Below a version that is not durable yet, this is the committed value.
		if i == 1 && e.isPaused {
			e.addRank(at, essential).pattern = writePattern(w) + `( committed)?` + stamp
		}
		if hasOlder := i+1 < len(k.Versions); hasOlder {
			f.text += "…"
		}
		f.series = k.Key
	}
}

func isSagaKey(key string) bool { return strings.HasPrefix(key, saga.Key("")) }

// expectSagaState expects the current value of a saga's key, and none of its history.
func (e *expectation) expectSagaState(at place, k view.Key) {
	if len(k.Versions) > 0 {
		text := k.Key + "=(open, 1 step committed) @100…"
		e.add(at, "state of a saga", supporting, text, keyPattern(k.Key)).levelIfShown = essential
	}
}

func (e *expectation) expectLock(l engine.LockView) {
	at, holder := place{l.Node, "locks"}, phrase.Txn(l.Txn)
	isUsedBy := func(txn uint64) bool {
		return l.Txn == txn || slices.Contains(l.Waiters, phrase.Txn(txn))
	}
	level := essentialIf(isUsedBy(e.txn) || (len(e.related) > 0 && isUsedBy(e.related[0])), supporting)
	// One entry may list several keys, and several holders.
	pattern := `\b` + l.Key + `(, [\w/]+)* (\S+ )?by (T\d+, )*` + holder + `\b`
	mode := " X-locked by "
	if l.Mode == view.LockIntent {
		mode = " held by "
	}
	series := "lock of " + l.Key
	e.add(at, "lock", level, l.Key+mode+holder, pattern).series = series
	for _, waiter := range l.Waiters {
		e.add(at, "waiter", level, waiter+" waits", pattern+`(?s:.*?)`+waiter+`\b`).series = series
	}
}

// isOnFollower reports whether a record is a Raft entry of a range that its node does not lead.
func (e *expectation) isOnFollower(r engine.RecordView) bool {
	if e.c.Replicas() == 1 || r.Range == "" {
		return false
	}
	isLeader := func(v engine.RangeView) bool { return v.Range == r.Range && v.Node == r.Node }
	return !slices.ContainsFunc(e.ranges, isLeader) || !slices.Contains(e.c.LiveNodes(), r.Node)
}

func (e *expectation) expectLog(log []engine.RecordView) {
	if len(log) == 0 {
		return
	}
	var lastWriter uint64
	for _, record := range log {
		if record.Payload.NumWrites > 0 && e.c.Replicas() == 1 {
			lastWriter = record.Txn
		}
	}
	facts := make([]*lectureFact, len(log))
	for i, r := range slices.Backward(log) {
		facts[i] = e.expectRecord(r, log[i+1:], lastWriter)
	}
	e.expectRecovery(log, facts)
	if e.isSaga {
		e.add(place{log[0].Node, "WAL"}, "any record beside a saga", essential, "●", `[●○·] \w+`)
	}
	for i, r := range log {
		for k, o := range log {
			isDecision := o.Type == view.RecordCommit || o.Type == view.RecordAbort
			suffices := isDecision || (isOutcomeType(o.Type) && r.Type != view.RecordEnd)
			if o.Txn == r.Txn && suffices && !isOutcomeType(r.Type) {
				facts[i].outcomes = append(facts[i].outcomes, facts[k])
			}
		}
		if heading := facts[i].heading; heading != nil {
			heading.outcomes = facts[i].outcomes
		}
	}
}

// recordHeading returns a record without its writes, and a pattern for that.
func recordHeading(r engine.RecordView) (text, pattern string) {
	text = "● " + r.Type
	pattern = strings.Replace(r.Type, view.RecordPrepared, "(PREPARED|PREWRITE)", 1)
	// An entry has no outcome until Raft has committed it.
	if r.Uncommitted && (r.Type == view.RecordCommit || r.Type == view.RecordCommitted) {
		pattern = "(ENTRY|" + r.Type + ")"
	}
	// The tests of package drive check which of these entries a new leader has replaced.
	if r.Uncommitted {
		pattern = "(?:overwritten|" + pattern + ")"
	}
	if r.Txn != 0 {
		text += " " + phrase.Txn(r.Txn)
		pattern += " " + phrase.Txn(r.Txn) + `\b`
	}
	return text, pattern
}

func (e *expectation) expectRecord(
	r engine.RecordView, later []engine.RecordView, lastWriter uint64,
) *lectureFact {
	heading, beginning := recordHeading(r)
	text, pattern := heading, beginning
	for _, w := range view.Items(r.Payload.Writes) {
		if isSagaKey(w.Key) {
			text += " " + w.Key + "=…,"
			pattern += `[^●○·]*?` + keyPattern(w.Key)
			continue
		}
		text += " " + writeText(w) + ","
		pattern += `[^●○·]*?` + writePattern(w)
	}
	f := e.add(place{r.Node, "WAL"}, "record", supporting, strings.TrimSuffix(text, ","), pattern)
	// With replication, a log has equal headings for several ranges.
	if e.c.Replicas() == 1 {
		f.beginning = beginning
	} else if pattern != beginning {
		f.text += "…"
	}
	f.mayBeCut = len(later) == 0
	e.rankRecord(f, r, later, lastWriter)
	// An essential record needs only one row to appear.
	if f.level == essential && pattern != beginning {
		f.mayBeCut = true
		f.heading = e.add(f.place, "heading of a "+f.kind, essential, heading+"…", beginning)
	}
	return f
}

// rankRecord sets the kind and the level of a record's fact.
func (e *expectation) rankRecord(
	f *lectureFact, r engine.RecordView, later []engine.RecordView, lastWriter uint64,
) {
	resolves := func(o engine.RecordView) bool { return o.Txn == r.Txn && isOutcomeType(o.Type) }
	isInFocus := r.Txn != 0 && (r.Txn == e.txn || slices.Contains(e.related, r.Txn))
	switch {
	case e.isSaga:
		f.kind = "record beside a saga"
		f.level = optional
		f.series = "log of " + r.Node
	case isInFocus && e.isOnFollower(r):
		f.kind = "record on a follower"
		// A node that is down may have been the leader.
		f.levelIfShown = essentialIf(!slices.Contains(e.c.LiveNodes(), r.Node), 0)
		f.level = background
		f.series = "log of " + r.Node
	case r.Txn != e.txn && slices.Contains(e.related, r.Txn):
		f.kind = "record of a related transaction"
		// The statement's own transaction may wait for the one on the cards.
		if r.Txn == e.related[0] {
			f.levelIfShown = essential
			f.mayBeCut = true
		}
	case r.Txn != e.txn && r.Txn == lastWriter && r.Txn != 0:
		f.kind = "record of the last write"
		f.level = background
		f.series = "log of " + r.Node
		f.mayFollowGap = true
	case r.Txn != e.txn || r.Txn == 0:
		f.kind = "older record"
		f.level = optional
		f.series = "log of " + r.Node
		if len(later) == 0 {
			f.kind = "newest record"
			f.level = background
		}
	case r.Type == view.RecordPrepared && e.c.Replicas() > 1 && slices.ContainsFunc(later, resolves):
		f.kind = "resolved PREPARED entry"
		f.levelIfShown = essential
	case r.Type == view.RecordPrepared:
		f.kind = "PREPARED record"
		f.level = essential
	case r.Uncommitted && r.Type == view.RecordCommit:
		f.kind = "entry that is no decision yet"
	case r.Type == view.RecordCommit, r.Type == view.RecordAbort, r.Payload.IsOnePhase,
		slices.Contains(e.backups, r.Node):
		f.kind = "decision"
		f.level = essential
	}
}

func (e *expectation) expectText(sess *session.Sessions, last *session.Result, numRows int) {
	// A long statement may be cut after its keyword.
	resultPattern := func(statement string) string {
		return regexp.QuoteMeta(strings.Fields(statement)[0]) + `.*→ \S`
	}
	e.add(inText, "prompt", essential, "kv>", `kv\S*>`)
	e.add(inText, "last result", essential, last.Statement, resultPattern(last.Statement))
	if r := e.before.result; r != nil {
		f := e.add(inText, "earlier result", background, r.Statement, resultPattern(r.Statement))
		// The divider, four rows of results, the footer and the prompt are enough text.
		const enoughRows = 7
		if numRows >= enoughRows {
			f.level = optional
		}
	}
	for _, client := range sess.Clients() {
		for _, w := range client.Waits {
			pattern := client.Name + ` .*` + resultPattern(w.Statement)
			e.add(inText, "waiting session", supporting, client.Name, pattern)
		}
	}
}

// expectRecovery expects what a node has read, if the last line has restarted it: its checkpoint,
// and the number of the records before its START. facts has the fact of each record.
func (e *expectation) expectRecovery(log []engine.RecordView, facts []*lectureFact) {
	first := log[0]
	for i := range e.trace {
		v := &e.trace[i]
		if v.Seq <= e.before.seq || v.RecordType() != view.RecordStart || v.Node != first.Node {
			continue
		}
		if first.LSN > 1 {
			e.add(place{v.Node, "WAL"}, "loaded checkpoint", essential, "● checkpoint", "● checkpoint")
			facts[0].mayBeCut = true
		}
		if v.LSN > 1 && !e.isPaused {
			text := fmt.Sprint("replayed ", v.LSN-first.LSN)
			f := e.add(inText, "replayed records", supporting, text, text+`\b`)
			f.otherPlace = place{v.Node, "notes"}
		}
	}
}
