package drive

import (
	"reflect"
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/session"
	"conclave/tui/internal/scene"
)

// A card lists only some of its node's keys, locks, roles and records. An item can enter such a list
// without having changed: a GET puts its key in focus, a commit makes room for other keys, or the
// terminal grows. So an item is compared with the earlier scene only if that scene has listed it, or
// has omitted nothing. For any other item, the LSNs and the events since that scene decide.

// sceneSource is the state from which a scene was built. It has the facts that the scene's lists omit.
type sceneSource struct {
	summaries []nodeSummary // parallel to Scene.Nodes
	ranges    []engine.RangeView
	clients   []session.ClientView
	maxKeys   int    // the limit of each summary
	nextSeq   uint64 // of the first trace event after the scene
	lastTS    uint64 // no version had a later timestamp
}

func (b *sceneBuilder) addSource(s *scene.Scene) {
	source := &sceneSource{
		summaries: b.summaries,
		ranges:    b.ranges,
		clients:   b.clients,
		maxKeys:   b.limits.Rows,
		nextSeq:   b.driver.nextSeq(),
		lastTS:    b.c.LastTS(),
	}
	s.Step.Facts.Source = func() any { return source }
}

func sourceOf(s *scene.Scene) *sceneSource { return s.Step.Facts.Source().(*sceneSource) }

// cardState is a node's card in one scene, with the summary that it was built from.
type cardState struct {
	*scene.Node
	scene   *scene.Scene
	source  *sceneSource
	summary *nodeSummary
}

func cardStateOf(s *scene.Scene, node int) cardState {
	source := sourceOf(s)
	return cardState{Node: &s.Nodes[node], scene: s, source: source, summary: &source.summaries[node]}
}

// hasRangeOf reports whether the node has the data of a key's range, as its leader or as a replica.
func (c *cardState) hasRangeOf(key string) bool {
	name := view.RangeOf(c.source.ranges, key).Range
	// A learner has committed nothing until its snapshot arrives.
	return c.summary.leads(name) || c.commitIndex(name) > 0
}

// commitIndex returns the commit index of the node's replica of a range, or 0 if it has none.
func (c *cardState) commitIndex(keyRange string) uint64 {
	g := find(c.scene.Groups, func(g scene.Group) bool { return g.Name == keyRange })
	if replica := g.On(c.Name); replica != nil {
		return replica.Committed
	}
	return 0
}

// rolesIn returns the node's roles in a transaction.
func (c *cardState) rolesIn(txn uint64, isCoordinator bool) (roles []engine.TxnRoleView) {
	for _, p := range c.summary.Parts {
		if p.Txn == txn && p.Coordinator == isCoordinator {
			roles = append(roles, p)
		}
	}
	return roles
}

// numRangesIn counts the node's ranges on which a transaction is in a phase.
func (c *cardState) numRangesIn(txn uint64, phase string) (n int) {
	for i := range c.summary.Parts {
		if p := &c.summary.Parts[i]; p.Txn == txn && p.Phase == phase {
			n++
		}
	}
	return n
}

// waitersAt returns the transactions whose requests are queued at a key, in the order of their IDs.
func (c *cardState) waitersAt(key string) (txns []uint64) {
	for i := range c.summary.Parts {
		if p := &c.summary.Parts[i]; p.Phase == view.PhaseWaiting && p.Key == key {
			txns = append(txns, p.Txn)
		}
	}
	slices.Sort(txns)
	return txns
}

// cardDiff decides which items of a card the last action has changed.
type cardDiff struct {
	b        *sceneBuilder
	now, old cardState
}

// events returns the events since the earlier scene. Of a very long action, it returns only the latest.
func (d *cardDiff) events() []engine.TraceView {
	b, start := d.b, d.old.source.nextSeq
	isInTail := len(b.trace) == 0 || b.trace[0].Seq <= start
	if isInTail || b.isLoadRunning {
		return b.traceFrom(start)
	}
	read := func(start uint64) []engine.TraceView { return readTraceFrom(b.c, start) }
	return b.driver.cache.derived.eventsSince.get(start, read)
}

func (d *cardDiff) hasEvent(kind engine.TraceKind, txn uint64, matches func(*engine.TraceView) bool) bool {
	events := d.events()
	for i := range events {
		if e := &events[i]; e.Txn == txn && e.EventKind() == kind && e.Node == d.now.Name && matches(e) {
			return true
		}
	}
	return false
}

func (d *cardDiff) hasRoleChanged(role scene.Role) bool {
	isListed := false
	for _, old := range d.old.Roles {
		// Compare all other fields.
		old.Changed = role.Changed
		if old == role {
			return false
		}
		isListed = isListed || (old.Txn == role.Txn && old.Part == role.Part)
	}
	if isListed {
		return true
	}
	isCoordinator := role.Part == scene.Coordinator
	inMemory, wasInMemory := d.now.rolesIn(role.Txn, isCoordinator), d.old.rolesIn(role.Txn, isCoordinator)
	if inMemory != nil || wasInMemory != nil {
		return !reflect.DeepEqual(inMemory, wasInMemory)
	}
	// The role is inferred. That of a replica without a leader is listed only for the subject.
	return d.old.RolesHidden == 0 && (isCoordinator || d.old.scene.Step.Subject == role.Txn)
}

// hasKeyChanged reports whether the card's key number i has other versions, or another intent.
func (d *cardDiff) hasKeyChanged(i int) bool {
	key := &d.now.Keys[i]
	at := slices.IndexFunc(d.old.Keys, func(old scene.Key) bool { return old.Name == key.Name })
	// The keys after those of the summary are listed because they are in focus, and lack their intents.
	isInSummary, wasInSummary := i < len(d.now.summary.Keys), at >= 0 && at < len(d.old.summary.Keys)
	hasData := len(key.Versions) > 0 || key.Intent != nil
	hadAllKeys := len(d.old.summary.Keys) < d.old.source.maxKeys
	switch {
	case at >= 0 && !haveSameVersions(key, &d.old.Keys[at]):
		return true
	case isInSummary && wasInSummary, at >= 0 && key.Intent != nil && d.old.Keys[at].Intent != nil:
		return !isSameIntent(key.Intent, d.old.Keys[at].Intent)
	case !hasData:
		// The key has lost its intent, unless the summary omits some keys that have one.
		return at >= 0 && d.old.Keys[at].Intent != nil && d.now.summary.MoreBusy == 0
	case at < 0 && hadAllKeys:
		return true
	}
	v := d.keyView(i)
	if at < 0 && !d.old.hasRangeOf(v.Key) {
		// The key has moved to this node.
		return true
	}
	if len(v.Versions) > 0 && d.isNewVersion(v.Key, &v.Versions[0]) {
		return true
	}
	// A card also shows a version that is not durable yet as an intent.
	isPrepared := key.Intent != nil && (v.Intent != 0 || key.Intent.Read)
	hadAllIntents := d.old.summary.MoreBusy == 0
	return isPrepared && (hadAllIntents || d.isNewIntent(v.Key, key.Intent.Txn))
}

// keyView returns the card's key number i, with at least its newest version.
func (d *cardDiff) keyView(i int) engine.KeyView {
	if i < len(d.now.summary.Keys) {
		return d.now.summary.Keys[i]
	}
	isListed := func(key string) bool { return formatData(key) == d.now.Keys[i].Name }
	v := engine.KeyView{Key: find(d.b.focus.Keys, isListed)}
	if newest, exists := d.b.c.NewestVersion(v.Key); exists {
		v.Versions = append(v.Versions, newest)
	}
	return v
}

// haveSameVersions reports whether a key is unchanged. Two cards may list different numbers of its versions.
func haveSameVersions(a, b *scene.Key) bool {
	n := min(len(a.Versions), len(b.Versions))
	return len(a.Versions)+a.Older == len(b.Versions)+b.Older && slices.Equal(a.Versions[:n], b.Versions[:n])
}

func isSameIntent(a, b *scene.Intent) bool {
	if a == nil || b == nil {
		return a == b
	}
	renamed := *b
	renamed.TxnName = a.TxnName
	return *a == renamed
}

// isNewVersion reports whether the node has installed a version since the earlier scene, or has made
// it durable.
func (d *cardDiff) isNewVersion(key string, v *engine.VersionView) bool {
	// A version that is not durable yet looks like the intent that it replaces.
	wasUndurable := hasUndurableCommit(d.old.summary, v.Txn)
	if hasUndurableCommit(d.now.summary, v.Txn) {
		return !wasUndurable && d.old.numRangesIn(v.Txn, view.PhasePrepared) == 0
	}
	if wasUndurable || v.CommitTS > d.old.source.lastTS {
		return true
	}
	// RecordCommit is the decision in the anchor's range.
	return d.hasAppliedRecord(key, v.Txn, view.RecordCommitted, view.RecordCommit)
}

// isNewIntent reports whether a transaction has been prepared on a key's range since the earlier scene.
func (d *cardDiff) isNewIntent(key string, txn uint64) bool {
	keyRange := view.RangeOf(d.old.source.ranges, key).Range
	if d.old.summary.leads(keyRange) {
		// A leader has its intents before it appends their record.
		return d.isNewlyPrepared(txn)
	}
	return d.hasAppliedRecord(key, txn, view.RecordPrepared)
}

// isNewlyPrepared reports whether a transaction is prepared on more of the ranges that the node leads.
func (d *cardDiff) isNewlyPrepared(txn uint64) bool {
	return d.now.numRangesIn(txn, view.PhasePrepared) > d.old.numRangesIn(txn, view.PhasePrepared)
}

// hasAppliedRecord reports whether a transaction's record in a key's range has taken effect since the
// earlier scene, given that it has now. A leader applies a record as it appends it, and a follower once
// its commit index has reached it.
func (d *cardDiff) hasAppliedRecord(key string, txn uint64, types ...string) bool {
	keyRange := view.RangeOf(d.now.source.ranges, key).Range
	isAppend := func(e *engine.TraceView) bool {
		return e.Range == keyRange && slices.Contains(types, e.RecordType())
	}
	wasUnapplied := func(r engine.RecordView) bool {
		isOwn := r.Txn == txn && r.Range == keyRange && slices.Contains(types, r.Type)
		return isOwn && r.Payload.Index > d.old.commitIndex(keyRange) && !d.old.summary.leads(keyRange)
	}
	return d.hasEvent(engine.TraceAppend, txn, isAppend) || slices.ContainsFunc(d.old.summary.Log, wasUnapplied)
}

// hasLockChanged reports whether the card's lock number i is new, or has another mode or queue.
func (d *cardDiff) hasLockChanged(i int) bool {
	lock, old := &d.now.summary.Locks[i], d.old.summary
	// A summary has all the locks of its keys.
	hadKey := slices.ContainsFunc(old.Keys, func(k engine.KeyView) bool { return k.Key == lock.Key })
	if hadKey || old.MoreBusy == 0 {
		return !slices.ContainsFunc(old.Locks, func(l engine.LockView) bool {
			isSameHold := l.Key == lock.Key && l.Txn == lock.Txn && l.Mode == lock.Mode
			return isSameHold && slices.Equal(l.Waiters, lock.Waiters)
		})
	}
	if !slices.Equal(d.now.waitersAt(lock.Key), d.old.waitersAt(lock.Key)) {
		return true
	}
	if lock.Mode == view.LockIntent || lock.Mode == view.LockReadIntent {
		return d.isNewlyPrepared(lock.Txn)
	}
	isOfKey := func(e *engine.TraceView) bool { return e.Key() == lock.Key }
	heldNoLock := d.old.numRangesIn(lock.Txn, view.PhaseHoldingLocks) == 0
	return heldNoLock || d.hasEvent(engine.TraceGrant, lock.Txn, isOfKey)
}

func (d *cardDiff) hasRecordChanged(r *scene.Record) bool {
	if r.LSN <= d.old.summary.numOmittedRecords() {
		return false
	}
	return !slices.ContainsFunc(d.old.Log, func(old scene.Record) bool {
		return old.LSN == r.LSN && old.Type == r.Type && old.Synced == r.Synced && old.Lost == r.Lost
	})
}
