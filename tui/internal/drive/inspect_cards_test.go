package drive

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/protocol/keyspan"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/view"
	"conclave/explain/recordtext"
	"conclave/repl/diagram"
	"conclave/tui/internal/scene"
	"conclave/util/text/phrase"
)

// cardInspection compares one card with its node.
type cardInspection struct {
	*inspection
	node        engine.NodeSummary
	got         scene.Node
	card        scene.Card
	isDown      bool
	maxVersions int
	// lockUsers lists the transactions that only hold or await locks on the node. checkRoles sets it.
	lockUsers []uint64
}

func (in *inspection) checkCards() {
	names := in.c.NodeNames()
	in.equal("the cards", mapped(in.s.Nodes, func(n scene.Node) string { return n.Name }), names)
	limits := engine.SummaryLimits{
		Keys:     in.room.Rows,
		Records:  in.room.Rows,
		Versions: min(max(36/len(names), 4), 12),
	}
	for i, name := range names {
		node, checkpoint := in.c.Tooling().ReplicaSummary(name, limits)
		in.records = append(in.records, node.Log...)
		for _, v := range node.Keys {
			in.keys[v.Key] = true
		}
		isDown := node.State == view.NodeDown
		k := cardInspection{
			inspection: in, node: node, got: in.s.Nodes[i], card: in.s.Step.Cards[name],
			isDown: isDown, maxVersions: limits.Versions,
		}
		k.equal("the checkpoint", k.card.Checkpoint, checkpoint)
		k.checkTitle()
		k.checkState()
		k.checkClock()
		k.checkKeys()
		k.checkReads()
		k.checkLocks()
		k.checkLog()
		k.checkRoles()
		k.checkPhase()
	}
}

func (k *cardInspection) equal(what string, got, want any) {
	k.inspection.equal(k.node.Node+": "+what, got, want)
}

// isOfOverlay reports whether k checks an overlay, whose records have all their writes with whole values.
func (k *cardInspection) isOfOverlay() bool { return k.got.Name == "" }

func (k *cardInspection) serves(key string) bool { return k.rangeOf(key).Node == k.node.Node }

// leads reports whether the node has a range or, with replicas, is its latest leader and still acts as one.
func (k *cardInspection) leads(r engine.RangeView) bool {
	if k.c.Replicas() == 1 {
		return r.Node == k.node.Node
	}
	g := find(k.c.Groups(), func(g engine.GroupView) bool { return g.Range == r.Range })
	own := find(g.Copies, func(c engine.ReplicaView) bool { return c.Node == k.node.Node })
	isSuccessor := func(c engine.ReplicaView) bool { return c.Role == view.RoleLeader && c.Term > own.Term }
	return own.Role == view.RoleLeader && own.Term >= g.Term && !slices.ContainsFunc(g.Copies, isSuccessor)
}

func (k *cardInspection) checkTitle() {
	var title, span string
	siteKeys := k.c.Tooling().SiteKeys()
	isNamed := k.leads
	isFormerLeader := k.c.Replicas() > 1 && !slices.ContainsFunc(k.c.RangeViews(), k.leads)
	if isFormerLeader {
		isNamed = func(r engine.RangeView) bool { return r.Node == k.node.Node }
	}
	k.equal("is a former leader", k.s.Step.Facts.Nodes[k.node.Node].IsFormerLeader, isFormerLeader)
	isItem := func(key string) bool { return isNamed(k.rangeOf(key)) }
	items := strings.Join(mapped(where(siteKeys, isItem), literal), ", ")
	ranges := where(k.c.RangeViews(), isNamed)
	switch {
	case items != "":
		title = "has " + items
	case ranges != nil:
		others := onlyIf(len(ranges) > 1, ", +"+phrase.Count(len(ranges)-1, "range"))
		long, short := formatSpan(ranges[0].From, ranges[0].To)
		title, span = long+others, short+others
	default:
		title = cmp.Or(
			onlyIf(siteKeys != nil && k.node.Node == "n1", "coordinator"),
			onlyIf(k.c.Replicas() == 1, "no range"),
		)
	}
	k.equal("the title",
		[]string{k.got.Range, k.got.Span, k.got.Items},
		[]string{title, span, items})

	oracle, directory := k.c.Services()
	services := joined(" ",
		onlyIf(oracle == k.node.Node, "oracle"),
		onlyIf(directory == k.node.Node, "directory"))
	k.equal("the services", strings.Join(k.got.Services, " "), services)
	routes, _ := k.c.Routes(k.node.Node)
	stale := where(routes, func(r engine.RouteView) bool { return r.Stale })
	k.equal("the stale routes", k.got.StaleRoutes, onlyIf(directory != "", len(stale)))
}

func (k *cardInspection) checkState() {
	name := k.node.Node
	var side, unreachable string
	sides, _ := k.c.Network()
	for i, nodes := range sides {
		others := where(k.c.NodeNames(), func(other string) bool {
			return !isOneOf(other, nodes...)
		})
		if isOneOf(name, nodes...) && others != nil {
			side = scene.SideName(i)
			count := onlyIf(len(others) > 4, fmt.Sprint(len(others), " nodes"))
			unreachable = "cannot reach " + cmp.Or(count, strings.Join(others, ", "))
		}
	}
	want := []any{"up", diagram.Good, ""}
	switch {
	case k.isDown:
		crashPoint := onlyIf(k.node.CrashPoint != "", "crashed at "+k.node.CrashPoint)
		want = []any{"down", diagram.Bad, cmp.Or(crashPoint, k.node.Fell)}
	case side != "":
		want = []any{"cut off", diagram.Doubt, side + ": " + unreachable}
	case k.node.State == view.NodeRecovering:
		want = []any{"recovering", diagram.Doubt, ""}
	case k.node.Disk != "":
		want = []any{"up", diagram.Doubt, "disk is " + k.node.Disk}
	}
	k.equal("the state", []any{k.got.State, k.got.Tone, k.got.Reason}, want)
	k.equal("the unreachable nodes", k.card.Unreachable, unreachable)
	k.equal("the armed crash points", k.got.Armed, k.node.Armed)
	k.equal("will vote no", k.card.WillVoteNo, k.c.Tooling().HasNoVote(name))
	k.equal("the reason of the no vote", k.card.NoVoteReason, k.c.Tooling().NoVoteReason(name))
	k.equal("is draining", k.got.Draining, !isOneOf(name, k.c.ActiveNodes()...))
}

func (k *cardInspection) checkClock() {
	source, clocks := k.c.Clocks()
	own := find(clocks, func(c engine.ClockView) bool { return c.Node == k.node.Node })
	maxOffset, _ := time.ParseDuration(k.d.sess.Setting("max-offset"))
	isAhead := own.Logical > own.Physical+100*time.Microsecond
	want := scene.Clock{
		Shown:    true,
		Rate:     own.Rate,
		Physical: own.Physical,
		Logical:  own.Logical,
		Offset:   own.Offset,
		Jumped:   onlyIf(source == engine.HybridClocks && isAhead, own.Logical),
		Error:    onlyIf(source == engine.TrueTime, maxOffset/2),
	}
	if source == engine.Oracle {
		drifts := func(c engine.ClockView) bool { return c.Rate != 100 }
		matters := slices.ContainsFunc(clocks, drifts)
		want = onlyIf(matters, scene.Clock{Shown: true, Rate: own.Rate})
	}
	want.Changed = k.got.Clock.Changed
	k.equal("the clock", k.got.Clock, want)
}

// undurable returns the latest record of a type that the node has written for one of its own
// ranges, if a crash can still lose it. Otherwise it returns the zero value.
func (k *cardInspection) undurable(txn uint64, typ string) (latest engine.RecordView) {
	led := mapped(k.node.Ranges, func(r engine.RangeView) string { return r.Range })
	latest = lastOf(where(k.node.Log, func(r engine.RecordView) bool {
		return r.Txn == txn && r.Type == typ && isOneOf(r.Range, led...)
	}))
	return onlyIf(!latest.Synced || latest.Uncommitted, latest)
}

// isDeciding reports whether the node has written the record that commits a transaction, and can
// still lose it.
func (k *cardInspection) isDeciding(txn uint64) bool {
	return k.undurable(txn, view.RecordCommitted).Payload.IsOnePhase ||
		k.undurable(txn, view.RecordCommit).LSN != 0
}

func (k *cardInspection) checkKeys() {
	keys := slices.Clone(k.node.Keys)
	numKeys := max(k.node.AllKeys, len(k.node.Keys)+k.node.MoreBusy)
	for _, key := range k.keysInFocus() {
		isListed := slices.ContainsFunc(keys, func(v engine.KeyView) bool { return v.Key == key })
		if !k.serves(key) || isListed {
			continue
		}
		versions := k.c.VersionViews(key)
		slices.Reverse(versions)
		if len(versions) > 0 {
			keys = append(keys, engine.KeyView{
				Key:      key,
				Versions: head(versions, k.maxVersions),
				Older:    max(len(versions)-k.maxVersions, 0),
			})
		} else if k.isDown && k.s.Caption != nil {
			// The caption may name the key.
			keys = append(keys, engine.KeyView{Key: key})
			numKeys++
		}
	}
	k.equal("the numbers of shown and hidden keys",
		[]int{len(k.got.Keys), k.got.KeysHidden},
		[]int{len(keys), max(numKeys-len(keys), 0)})
	for i, got := range withoutMarks(k.got.Keys) {
		want := k.wantKey(keys[i])
		k.equal("the intent on "+want.Name, got.Intent, want.Intent)
		k.equal("a key", got, want)
	}
}

func (k *cardInspection) wantKey(v engine.KeyView) scene.Key {
	want := scene.Key{Name: literal(v.Key), Older: v.Older}
	setIntent := func(txn uint64, value string, isDeleted bool) {
		want.Intent = &scene.Intent{
			Txn:     txn,
			TxnName: k.name(txn),
			Value:   cut(value, maxTextLen),
			Deleted: isDeleted,
		}
	}
	for _, version := range slices.Backward(v.Versions) {
		value := shownValue(v.Key, version.Value)
		if k.isDeciding(version.Txn) {
			setIntent(version.Txn, value, version.Deleted)
		} else {
			shown := scene.Version{Value: value, Deleted: version.Deleted, TS: version.CommitTS}
			want.Versions = slices.Insert(want.Versions, 0, shown)
		}
	}
	read := lastOf(where(k.node.Locks, func(l engine.LockView) bool {
		return l.Key == v.Key && l.Mode == view.LockReadIntent
	}))
	if holder := cmp.Or(v.Intent, read.Txn); holder != 0 {
		setIntent(holder, onlyIf(v.Intent != 0, shownValue(v.Key, v.Value)), v.Deleted)
		want.Intent.Read = v.Intent == 0
		want.Intent.InDoubt = isOneOf(k.node.Node, k.inDoubtOn(holder)...) &&
			!k.usesPercolator(holder)
	}
	return want
}

func shownValue(key, value string) string {
	return cmp.Or(describeSaga(key, value), cut(literal(value), maxDetailLen))
}

// checkReads follows the read requests of the transaction in focus that the node has answered in
// this step.
func (k *cardInspection) checkReads() {
	want := map[string]scene.Read{}
	// requests has the latest request of each range.
	requests := map[string]*engine.TraceView{}
	isOwn := func(e *engine.TraceView) bool { return e.Txn == k.s.Txn && e.Node == k.node.Node }
	for _, e := range k.events(0, isOwn) {
		isRead := isOneOf(e.MessageType(), view.MsgRead, view.MsgScan)
		if e.EventKind() == engine.TraceDeliver && isRead {
			requests[e.Range] = e
		}
		isReadReply := isOneOf(e.MessageType(), view.MsgValue, view.MsgPairs)
		hasData := e.EventKind() == engine.TraceSend && isReadReply && e.Status() == ""
		if !hasData || e.Seq < k.s.Step.Start {
			continue
		}
		request := requests[e.Range].Payload
		for _, key := range k.keysInFocus() {
			isRequested := request.From <= key && key < cmp.Or(request.To, "\xff") &&
				k.rangeOf(key).Range == e.Range
			versions := k.c.VersionViews(key)
			seen := lastOf(where(versions, func(v engine.VersionView) bool {
				return v.CommitTS <= request.Snapshot
			}))
			isWorthMarking := len(versions) > 1 && lastOf(versions).Txn != k.s.Txn
			if isRequested && isWorthMarking && seen.CommitTS != 0 {
				want[literal(key)] = scene.Read{
					Value:   shownValue(key, seen.Value),
					Deleted: seen.Deleted,
					TS:      seen.CommitTS,
				}
			}
		}
	}
	k.equal("the versions that were read", k.card.Reads, want)
}

func requestMode(request string, isShared bool) string {
	isExclusive := isOneOf(request, view.MsgLock, view.MsgPrepare, view.MsgOnePhase)
	return cmp.Or(onlyIf(isShared, "S"), onlyIf(isExclusive, "X"), "read")
}

func (k *cardInspection) checkLocks() {
	want := mapped(head(k.node.Locks, 12), func(l engine.LockView) scene.Lock {
		more := onlyIf(len(l.Waiters) > 6, []string{fmt.Sprint(len(l.Waiters)-6, " more")})
		waiters := slices.Concat(head(l.Waiters, 6), more)
		return scene.Lock{Key: literal(l.Key), Holder: l.Txn, Mode: l.Mode, Waiters: waiters}
	})
	k.equal("the locks", withoutMarks(k.got.Locks), want)
	k.equal("the hidden locks", k.got.LocksHidden, len(k.node.Locks)-len(want))
	modes := map[scene.Waiter]string{}
	isOnNode := func(r engine.WaitView) bool { return r.Node == k.node.Node }
	for _, r := range where(k.c.Waits(), isOnNode) {
		waiter := scene.Waiter{Txn: phrase.Txn(r.Txn), Key: literal(r.Key)}
		modes[waiter] = requestMode(r.Request, r.Shared)
	}
	k.equal("the modes of the queued requests", k.card.WaiterModes, modes)
}

func (k *cardInspection) wantLog() (want []scene.Record) {
	for i, r := range k.node.Log {
		if k.c.Replicas() == 1 && isOneOf(r.Type, "TERM", "EMPTY", "MEMBERS") {
			continue
		}
		record := k.wantRecord(r)
		if r.Uncommitted && k.hasDropped(i) {
			record.Detail += onlyIf(record.Type != "ENTRY", "; was "+record.Type)
			record.Type = "overwritten"
		}
		isDecision := isOneOf(r.Type, view.RecordCommitted, view.RecordAborted) &&
			!r.Uncommitted && !r.Heuristic
		isContradicted := slices.ContainsFunc(k.node.Log[:i], func(earlier engine.RecordView) bool {
			isContrary := earlier.Heuristic && !earlier.Uncommitted && earlier.Type != r.Type
			return isContrary && earlier.Txn == r.Txn && earlier.Range == r.Range
		})
		record.IsUnapplied = isDecision && isContradicted
		record.Detail = joined(" ", onlyIf(record.IsUnapplied, "not applied"), record.Detail)
		want = append(want, record)
	}
	return want
}

// hasDropped replays the WAL from its i-th record, and reports whether the Raft log then lacks that entry.
func (k *cardInspection) hasDropped(i int) bool {
	entry := k.node.Log[i]
	var log []view.Payload
	for _, r := range k.node.Log[i:] {
		if r.Range == entry.Range && r.Payload.Index != 0 {
			isKept := func(p view.Payload) bool { return p.Index < r.Payload.Index && r.Type != "SNAPSHOT" }
			log = append(where(log, isKept), r.Payload)
		}
	}
	return log[0].Term != entry.Payload.Term
}

func (k *cardInspection) checkLog() {
	var story []string
	var lost []scene.Record
	for _, e := range k.recent(0, func(e *engine.TraceView) bool { return e.Node == k.node.Node }) {
		isInStep := e.Seq >= k.s.Step.Start
		switch {
		case e.EventKind() == engine.TraceRecover:
			lost = nil
		case e.EventKind() == engine.TraceAppend && k.isDown &&
			e.LSN > max(lastOf(k.node.Log).LSN, k.card.Checkpoint):
			record := k.wantRecord(engine.RecordView{
				LSN:         e.LSN,
				Range:       e.Range,
				Type:        e.RecordType(),
				Txn:         e.Txn,
				Forced:      e.Forced,
				Payload:     e.Payload,
				Content:     e.Value(),
				Uncommitted: e.Payload.Index != 0,
			})
			record.Lost = true
			lost = append(lost, record)
		case isInStep && e.RecordType() == view.RecordStart && e.LSN > k.card.Checkpoint:
			replayed := phrase.Count(int(e.LSN-1-k.card.Checkpoint), "log record")
			loaded := onlyIf(k.card.Checkpoint > 0, "loaded checkpoint, ")
			story = append(story, loaded+"replayed "+replayed)
		case isInStep && e.EventKind() == engine.TraceTornTail:
			story = append(story, e.Detail)
		}
	}
	if k.isDown {
		unsynced := onlyIf(lost != nil, phrase.Count(len(lost), "record")+" not synced: lost")
		story = []string{"memory lost", unsynced}
	}
	k.equal("the log", withoutMarks(k.got.Log), append(k.wantLog(), lost...))
	k.equal("the earlier records", k.got.LogBefore, int(k.node.LogBefore))
	k.equal("the notes on a crash", strings.Join(k.got.Story, "; "), joined("; ", story...))
}

func (k *cardInspection) wantRecord(r engine.RecordView) scene.Record {
	p := r.Payload
	shown := recordtext.Shown(view.Items(p.Writes), p.NumWrites)
	if k.isOfOverlay() {
		shown = view.Items(p.Writes)
	}
	writes := mapped(shown, func(w view.Write) view.Write {
		w.Value = cmp.Or(onlyIf(strings.HasPrefix(w.Key, "saga/"), "…"), w.Value, `""`)
		if w.Value == "NIL" {
			w.Value = `"NIL"`
		}
		return w
	})
	p.Writes = view.ListOf(writes...)
	data, ts := recordtext.Data(&p), onlyIf(p.CommitTS != 0, timestamp.Format(p.CommitTS))
	names := distinct(mapped(view.Items(p.Ranges), func(name string) string {
		hasName := func(r engine.RangeView) bool { return r.Range == name }
		node := find(k.c.RangeViews(), hasName).Node
		return cmp.Or(onlyIf(k.c.Replicas() == 1, node), name)
	}))
	ranges := recordtext.List(names, len(names), func(name string) string { return name })
	ranges = onlyIf(ranges != "" && k.c.Replicas() > 1, "for ") + ranges
	texts := mapped(writes, recordtext.Write)
	for i, w := range writes {
		if k.isOfOverlay() && !w.Deleted {
			texts[i] = w.Key + "=" + w.Value
		}
	}
	if k.isOfOverlay() {
		p.NumWrites = 0
		data = joined("; ", strings.Join(texts, ", "), recordtext.Data(&p))
	}
	text := data
	if r.Type != view.RecordPrepared {
		text = joined(" ", data, cmp.Or(
			onlyIf(r.Type == view.RecordStart, "(restart)"), onlyIf(p.IsOnePhase, ts+" one phase"),
			onlyIf(ranges != "", joined(" ", p.Name, ts, ranges)),
			onlyIf(p.From != "", keyspan.Describe(p.From, p.To)), r.Content, ts,
		))
	}
	// The writes come first, because a card may cut the end.
	if k.c.Replicas() > 1 {
		position := onlyIf(p.Index != 0, fmt.Sprintf("term %d #%d", p.Term, p.Index))
		if text == "" || data != "" {
			text = joined("; ", text, joined(" ", r.Range, position))
		} else {
			text = joined("; ", joined(" ", onlyIf(ranges != "" && r.Range != "", "in"), r.Range, text), position)
		}
	}
	isEntry := r.Uncommitted && strings.HasPrefix(r.Type, "COMMIT")
	typeName := recordtext.TypeName(r.Type, protocol.ID(p.Protocol))
	return scene.Record{
		LSN:       r.LSN,
		Type:      cmp.Or(onlyIf(isEntry, "ENTRY"), typeName),
		Txn:       r.Txn,
		TxnName:   k.name(r.Txn),
		Detail:    text,
		Synced:    r.Synced,
		Unforced:  !r.Forced,
		Writes:    view.ListOf(texts...),
		NumWrites: r.Payload.NumWrites,
	}
}
