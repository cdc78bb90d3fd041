package drive

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/tooling"
	"conclave/engine/view"
	"conclave/explain/rafttable"
	"conclave/explain/recordtext"
	"conclave/explain/txntrace"
	"conclave/repl/diagram"
	"conclave/tui/internal/scene"
	"conclave/util/text/phrase"
)

func (k *cardInspection) checkRoles() {
	var roles []scene.Role
	queues := mapped(k.node.Locks, func(l engine.LockView) []string { return l.Waiters })
	queued := slices.Concat(queues...)
	for _, p := range k.node.Parts {
		switch {
		case p.Coordinator:
			role, _ := k.wantCoordinator(p)
			roles = append(roles, role)
		case p.Phase == view.PhasePrepared:
			roles = append(roles, k.wantPrepared(p, roles))
		case p.Phase == view.PhaseWaiting && !isOneOf(phrase.Txn(p.Txn), queued...):
			roles = append(roles, scene.Role{
				Txn:    p.Txn,
				Part:   "participant",
				Tone:   diagram.Doubt,
				Detail: p.Request + " " + literal(p.Key),
				Phase:  "waits for " + strings.Join(mapped(p.Holders, k.name), ", "),
			})
		default:
			k.lockUsers = append(k.lockUsers, p.Txn)
		}
	}

	subject := k.why(k.s.Step.Subject)
	uninformed := mapped(subject.Ending.Uninformed, func(p *txntrace.Participant) string {
		return p.Node
	})
	isInDoubt := subject.account.State == txntrace.InDoubt &&
		isOneOf(k.node.Node, uninformed...) && !k.isDown
	hasRole := slices.ContainsFunc(roles, func(r scene.Role) bool { return r.Txn == subject.ID })
	if isInDoubt && k.c.Replicas() > 1 && !hasRole {
		roles = append(roles, scene.Role{
			Txn:     subject.ID,
			Part:    "participant",
			Phase:   "PREPARED",
			Detail:  "no leader",
			InDoubt: true,
			Tone:    diagram.Doubt,
		})
	}
	isInFocus := func(r scene.Role) bool { return isOneOf(r.Txn, k.s.Step.Focus.Txns...) }
	want := where(roles, isInFocus)
	for _, tones := range [][]diagram.Tone{
		{diagram.Bad, diagram.Doubt},
		{diagram.Plain, diagram.Good},
		{diagram.Dim},
	} {
		want = append(want, where(roles, func(r scene.Role) bool {
			return !isInFocus(r) && isOneOf(r.Tone, tones...)
		})...)
	}
	for _, p := range k.prepared {
		if k.isDown && p.Coordinator == k.node.Node {
			role := scene.Role{Txn: p.Txn, Part: "coordinator", Tone: diagram.Bad}
			want = distinct(append(want, role))
		}
	}
	k.equal("the roles", withoutMarks(k.got.Roles), head(want, 6))
	k.equal("the hidden roles", k.got.RolesHidden, max(len(want)-6, 0))
}

// wantCoordinator returns the row of a coordinator, and its state for the first row of the card.
func (k *cardInspection) wantCoordinator(p engine.TxnRoleView) (role scene.Role, state string) {
	isOther := func(name string) bool { return name != k.node.Node }
	count, missing := fmt.Sprintf("%d/%d", p.Yes, p.All), strings.Join(where(p.Missing, isOther), ", ")
	// A request that is queued on the coordinator's own node waits for transactions.
	awaited := mapped(p.Missing, func(node string) string {
		queued := find(k.node.Parts, func(other engine.TxnRoleView) bool {
			return other.Txn == p.Txn && other.Phase == view.PhaseWaiting && node == k.node.Node
		})
		return cmp.Or(strings.Join(mapped(slices.Sorted(slices.Values(queued.Holders)), k.name), ", "), node)
	})
	awaited = where(awaited, isOther)
	waits := onlyIf(len(awaited) > 0, "waits for "+strings.Join(awaited, ", "))
	txn := k.unfinished(p.Txn)
	readsLatest := (txn.Mode == "locking" || txn.Isolation == engine.ReadCommitted.String()) &&
		p.Snapshot >= txn.StartTS
	atSnapshot := "open, snapshot " + timestamp.Format(p.Snapshot)
	open := cmp.Or(onlyIf(readsLatest || p.Snapshot == 0, "open"), atSnapshot)
	uncertainty := onlyIf(p.UncertaintyLimit != 0,
		"uncertain to "+timestamp.Format(p.UncertaintyLimit))
	want := map[string]struct {
		state, phase, detail string
		tone                 diagram.Tone
	}{
		view.PhaseActive:              {"ACTIVE", open, uncertainty, diagram.Dim},
		view.PhaseValidating:          {"VALIDATING", "validating", waits, diagram.Plain},
		view.PhaseOnePhase:            {"COMMITTING", "one phase", waits, diagram.Plain},
		view.PhaseNoProtocol:          {"COMMITTING", "no protocol", "", diagram.Plain},
		view.PhaseLoggingParticipants: {"PREPARING", "logs PREPARING", "", diagram.Plain},
		view.PhaseVoting:              {"votes " + count, "votes " + count, waits, diagram.Plain},
		view.PhasePrecommitting: {
			"PRECOMMIT", "precommit acks " + count, waits, diagram.Plain,
		},
		view.PhaseLoggingPrepare:   {"PREPARING", "logs PROMISED", "", diagram.Plain},
		view.PhaseAwaitingDecision: {"PREPARED", "prepared", "a client decides", diagram.Doubt},
		view.PhaseAwaitingOracle:   {"DECIDING", "asks oracle", "", diagram.Plain},
		view.PhaseAwaitingAnchor:   {"DECIDING", "awaits decision", "", diagram.Plain},
		view.PhaseCommitWait: {
			"COMMIT WAIT", "commit wait", rafttable.FormatLeft(p.CommitWait), diagram.Doubt,
		},
		view.PhaseLoggingCommit: {"DECIDING", "logs COMMIT", "", diagram.Plain},
		view.PhaseLoggingAbort:  {"ABORTING", "logs the abort", "", diagram.Plain},
		view.PhaseNotifying: {
			"COMMITTED", "committed " + timestamp.Format(p.CommitTS), "acks " + count, diagram.Good,
		},
		view.PhaseNotifyingAbort: {
			"ABORTED", "aborted", "needs " + phrase.Count(p.All-p.Yes, "ACK"), diagram.Bad,
		},
		view.PhaseQuerying: {
			"UNKNOWN", "outcome unknown", onlyIf(missing != "", "asks "+missing), diagram.Doubt,
		},
	}[p.Phase]
	writes := mapped(p.Unsent, func(w view.Write) string {
		value := cut(literal(w.Value), maxTextLen)
		return literal(w.Key) + cmp.Or(onlyIf(w.Deleted, " deleted"), "="+value)
	})
	writes = append(writes, onlyIf(p.MoreUnsent > 0, fmt.Sprint("and ", p.MoreUnsent, " more")))
	return scene.Role{
		Txn: p.Txn, Part: "coordinator", Phase: want.phase, Detail: want.detail, Tone: want.tone,
		IsVoting: p.Phase == view.PhaseVoting,
		Unsent:   onlyIf(p.Phase == view.PhaseActive, joined(" ", writes...)),
	}, want.state
}

func (k *cardInspection) wantPrepared(p engine.TxnRoleView, earlier []scene.Role) scene.Role {
	phase := cmp.Or(onlyIf(p.CommitTS != 0, "PRECOMMITTED"), "PREPARED")
	want := scene.Role{Txn: p.Txn, Part: "participant", Phase: phase}
	if isOneOf(k.node.Node, k.inDoubtOn(p.Txn)...) {
		want.InDoubt = true
		want.Tone = diagram.Doubt
		want.Stage = map[string]string{
			view.StageAskingCoordinator: onlyIf(p.Home != k.node.Node, "asks "+p.Home),
			view.StageAskingPeers: cmp.Or(
				onlyIf(k.c.Replicas() > 1, "asks for outcome"), "asks peers",
			),
			view.StageBlocked:   "blocked",
			view.StageLeading:   "takes over",
			view.StageFollowing: "follows peer",
		}[p.Stage]
		age := time.Duration(k.c.Now() - p.Since)
		doubt := "in doubt" + onlyIf(p.Since >= 0 && age > 0, " "+phrase.Duration(age))
		want.Detail = joined(", ", doubt, want.Stage)
	}
	locks := where(k.c.PercolatorLocks(), func(l engine.PercolatorLockView) bool {
		return l.Txn == p.Txn && l.Node == k.node.Node
	})
	if locks != nil {
		// The node has one lock for each range.
		isOwnLock := func(r scene.Role) bool { return r.Txn == p.Txn && r.IsLock }
		lock := locks[len(where(earlier, isOwnLock))]
		want.IsLock = true
		want.InDoubt = false
		want.Phase = cmp.Or(onlyIf(lock.IsPrimary, "primary lock"), "secondary lock")
		ttl := rafttable.FormatLeft(lock.TTL)
		want.Detail = cmp.Or(onlyIf(lock.TTL == 0, "expired"), "ttl "+ttl)
	}
	return want
}

// involvement is what a node has had to do with the subject.
type involvement struct {
	txnModel
	asCoordinator, asParticipant engine.TxnRoleView // in its memory
	progress                     tooling.Progress
	received                     []string // kinds of message
	isAsked                      bool     // a request to lock or to commit was sent to it
	isAnswered                   bool     // the client has had its last reply
	isDecided                    bool
	leads                        bool // a range of the transaction
}

func (k *cardInspection) involvement() involvement {
	txn, node := k.s.Step.Subject, k.node.Node
	v := involvement{txnModel: k.why(txn)}
	v.asCoordinator = find(k.node.Parts, func(p engine.TxnRoleView) bool {
		return p.Txn == txn && p.Coordinator
	})
	v.asParticipant = find(k.node.Parts, func(p engine.TxnRoleView) bool {
		return p.Txn == txn && !p.Coordinator
	})
	v.isDecided = isOneOf(v.account.State, txntrace.Committed, txntrace.Aborted, txntrace.Split)
	v.isAnswered = isOneOf(k.lastReply(txn), "committed", "aborted", "rolled back", "unknown")
	isOfTxn := func(e *engine.TraceView) bool { return txn != 0 && e.Txn == txn }
	for _, e := range k.events(0, isOfTxn) {
		if e.EventKind() == engine.TraceDeliver && e.Node == node {
			v.received = append(v.received, e.MessageType())
		}
		isRequest := isOneOf(e.MessageType(), view.MsgPrepare, view.MsgOnePhase, view.MsgLock)
		if e.EventKind() == engine.TraceSend && e.Peer == node && isRequest {
			v.isAsked = true
		}
	}
	v.leads = slices.ContainsFunc(k.node.Ranges, func(r engine.RangeView) bool {
		return v.ByRange[r.Range] != nil && (v.isAsked || v.ByRange[r.Range].IsVoter)
	})
	led := mapped(k.node.Ranges, func(r engine.RangeView) string { return r.Range })
	for name, p := range k.c.Tooling().Progress(txn)[node] {
		v.progress = max(v.progress, onlyIf(!v.leads || isOneOf(name, led...), p))
	}
	return v
}

func (in *inspection) lastReply(txn uint64) string {
	replies := in.events(0, func(e *engine.TraceView) bool {
		return e.Txn == txn && e.EventKind() == engine.TraceReply
	})
	return lastOf(mapped(replies, func(e *engine.TraceView) string { return e.ReplyType() }))
}

// checkPhase checks the first row of a card, as the manual of the dashboard describes it.
func (k *cardInspection) checkPhase() {
	v, node := k.involvement(), k.node.Node
	coordinates := v.asCoordinator.Txn != 0 || v.Coordinator.Node == node
	wasNeverReached := k.c.Replicas() == 1 && v.HasBegun && v.received == nil
	// A node can inherit an outcome through SPLIT or MOVE.
	isInherited := wasNeverReached && isOneOf(v.progress, tooling.Committed, tooling.Aborted)
	hasProgress := v.progress != tooling.NoProgress && !isInherited
	hasState := v.asParticipant.Txn != 0 || hasProgress || len(v.RecordsOn(node)) > 0
	var want scene.Phase
	switch {
	case !coordinates && !hasState && !v.isAsked:
	case k.isDown:
		want = scene.Phase{Role: "on disk:", State: k.wantOnDisk(v)}
	case coordinates:
		want = scene.Phase{Role: "coordinator", State: k.wantCoordinatorState(v)}
	default:
		follows := k.c.Replicas() > 1 && v.asParticipant.Txn == 0 && !v.leads
		role := cmp.Or(onlyIf(follows, "replica"), "participant")
		want = scene.Phase{Role: role, State: k.wantParticipantState(v)}
	}
	switch {
	case want.Role == "on disk:", want.State == "COMMITTED" && len(v.Records) == 0:
		want.Tone = diagram.Dim
	case want.State == "COMMITTED":
		want.Tone = diagram.Good
	case isOneOf(want.State, "ABORTED", "PARTIAL"):
		want.Tone = diagram.Bad
	case isOneOf(want.State, "PREPARED", "PRECOMMITTED", "WAITING", "UNKNOWN",
		"HEURISTIC COMMIT", "HEURISTIC ABORT"):
		want.Tone = diagram.Doubt
	}
	want.State = recordtext.TypeName(want.State, v.Protocol)
	k.equal("the phase", k.card.Phase, want)
	k.checkPhaseAgainstLog(v.Protocol)
	k.checkFacts(v, coordinates)
	wasRead := isOneOf(view.MsgRead, v.received...) || isOneOf(view.MsgScan, v.received...)
	k.equal("the service to the subject", k.card.Service, cmp.Or(
		onlyIf(wasRead, "read by"),
		onlyIf(isOneOf(view.MsgGetTimestamp, v.received...), "oracle for"),
		onlyIf(isOneOf(view.MsgLookup, v.received...), "directory for"),
	))

	reason := ""
	switch want.Role + " " + want.State {
	case "participant ACTIVE":
		isAbandoned := v.isDecided || v.isAnswered || !k.c.Reaches(node, v.Coordinator.Node)
		usesLock := isOneOf(v.ID, k.lockUsers...)
		mayAbort := isAbandoned && v.account.State != txntrace.Committed && usesLock
		reason = onlyIf(mayAbort, "not voted: aborts alone if its lock is needed")
	case "coordinator UNKNOWN":
		others := cmp.Or(onlyIf(v.isDecided, "others decided"), "the others decide")
		reason = onlyIf(v.Protocol == protocol.ThreePhase && v.HasAskedForVotes(),
			"does not ask: "+others+" without it")
	}
	for _, p := range k.node.Parts {
		isOrphan := p.Phase == view.PhaseHoldingLocks && p.Txn != v.ID && !k.c.Reaches(node, p.Home)
		lockStays := k.name(p.Txn) + "'s lock stays until another needs it"
		reason = cmp.Or(reason, onlyIf(isOrphan, lockStays))
	}
	k.equal("why the subject is unfinished", lastOf(k.card.Reason), reason)
}

// checkFacts checks the phase of a coordinator that is a participant too, and the other facts of
// the node table.
func (k *cardInspection) checkFacts(v involvement, coordinates bool) {
	facts := k.s.Step.Facts.Nodes[k.node.Node]
	k.equal("is the coordinator", facts.IsCoordinator, coordinates)
	k.equal("has a disk fault", facts.HasDiskFault, k.node.Disk != "")
	open := where(k.node.Parts, func(p engine.TxnRoleView) bool {
		return p.Coordinator && p.Phase == view.PhaseActive
	})
	openTxns := mapped(open, func(p engine.TxnRoleView) uint64 { return p.Txn })
	k.equal("the open transactions", facts.OpenTxns, openTxns)
	if coordinates && !k.isDown && v.asParticipant.Phase == view.PhasePrepared && v.HasBegun {
		k.equal("the phases of a prepared coordinator", len(facts.Phases), 2)
	}
	if len(facts.Phases) == 2 {
		state := recordtext.TypeName(k.wantParticipantState(v), v.Protocol)
		k.equal("its phase as participant", facts.Phases[0].State, state)
	}
}

// checkPhaseAgainstLog compares the first row of a card with the node's own log. Unlike checkPhase,
// it shares no model of the transaction with the dashboard.
func (k *cardInspection) checkPhaseAgainstLog(id protocol.ID) {
	log, _ := k.c.Records(k.node.Node, 0)
	phase, txn := k.card.Phase, k.s.Step.Subject
	durable := mapped(where(log, func(r engine.RecordView) bool {
		return txn != 0 && r.Txn == txn && r.Synced && r.Type != view.RecordEnd
	}), func(r engine.RecordView) string { return recordtext.TypeName(r.Type, id) })
	isWhole := k.card.Checkpoint == 0 && !slices.ContainsFunc(log, func(r engine.RecordView) bool {
		return r.Type == view.RecordDamaged
	})
	switch {
	case !isWhole:
	case phase.Role == "", phase.State == "NO RECORD", phase.State == "READ ONLY":
		k.equal("the records of a node that is said to have none", durable, []string{})
	case phase.State == "ENTRY":
		isOutcome := isOneOf(lastOf(durable), "COMMIT", "COMMITTED", "ABORTED")
		k.equal("ENTRY stands for the record of an outcome", isOutcome, true)
	case k.isDown:
		k.equal("the last record on the disk", phase.State, cmp.Or(lastOf(durable), "no record"))
	case phase.Role == "participant" && phase.State == "PREPARED":
		k.equal("a prepared participant has its record", isOneOf("PREPARED", durable...), true)
	}
}

func (k *cardInspection) wantOnDisk(v involvement) string {
	state := "no record"
	log, _ := k.c.Records(k.node.Node, 0)
	intact := lastOf(where(log, func(r engine.RecordView) bool {
		return r.Synced && r.Type != view.RecordDamaged
	}))
	for _, r := range v.Records {
		lsn := r.LSNOn[k.node.Node]
		inLog := find(log, func(own engine.RecordView) bool { return own.LSN == lsn })
		isGone := r.IsLost && inLog.Txn != v.ID
		isOnDisk := lsn != 0 && !isGone && lsn <= max(intact.LSN, k.card.Checkpoint)
		if isOnDisk && r.RecordType() != view.RecordEnd {
			isCommit := strings.HasPrefix(r.RecordType(), "COMMIT")
			isOpenAbort := r.RecordType() == "ABORTED" && v.account.State != txntrace.Aborted
			state = cmp.Or(onlyIf((isCommit || isOpenAbort) && r.IsEntry() && !r.IsDurable, "ENTRY"), r.RecordType())
		}
	}
	return state
}

func (k *cardInspection) wantCoordinatorState(v involvement) string {
	hasDecided := slices.ContainsFunc(v.RecordsOn(k.node.Node), func(r *txntrace.Record) bool {
		return r.RecordType() == view.RecordCommit && r.IsDurable && !r.IsEntry()
	})
	// Without these rules, the coordinator can forget a commit that a participant has lost, or has not received.
	mayForgetEarly := isOneOf(k.c.Tooling().Without(), engine.AllAcks, engine.ForcedCommit)
	switch {
	case hasDecided && mayForgetEarly && v.asCoordinator.Txn == 0 && v.account.IsHarmed:
		return "FORGOTTEN"
	case hasDecided:
		return "COMMITTED"
	case v.asCoordinator.Txn != 0:
		_, state := k.wantCoordinator(v.asCoordinator)
		return state
	case v.Protocol == protocol.ThreePhase && v.progress == tooling.Aborted:
		return "ABORTED"
	case !v.isDecided || v.IsCoordinatorUninformed():
		return "UNKNOWN"
	case v.account.State != txntrace.Split:
		return cmp.Or(onlyIf(v.account.State == txntrace.Committed, "COMMITTED"), "ABORTED")
	}
	return cmp.Or(
		onlyIf(v.Protocol == protocol.None, "PARTIAL"),
		onlyIf(v.HasLostDecision(), "ABORTED"),
		onlyIf(v.Ending.Commit != nil, "COMMITTED"),
		onlyIf(v.Ending.Abort != nil, "ABORTED"),
		"UNKNOWN",
	)
}

func (k *cardInspection) wantParticipantState(v involvement) string {
	hasRecord, hasRole := len(v.RecordsOn(k.node.Node)) > 0, v.asParticipant.Txn != 0
	isAboutToLog := v.isAsked && !hasRecord && !v.isAnswered
	isPreparing := isAboutToLog || (hasRole && k.undurable(v.ID, view.RecordPrepared).LSN != 0)
	waiting := onlyIf(v.asParticipant.Phase == view.PhaseWaiting, "WAITING")
	isAbortOpen := k.c.Replicas() > 1 && v.account.State != txntrace.Aborted &&
		!slices.ContainsFunc(v.RecordsOn(k.node.Node), func(r *txntrace.Record) bool {
			return r.RecordType() == "ABORTED" && r.IsDurable
		})
	inMemory := map[tooling.Progress]string{
		tooling.HeuristicCommit: "HEURISTIC COMMIT",
		tooling.HeuristicAbort:  "HEURISTIC ABORT",
		tooling.Prepared: cmp.Or(
			onlyIf(isPreparing, "PREPARING"),
			onlyIf(v.asParticipant.CommitTS != 0, "PRECOMMITTED"),
			"PREPARED",
		),
		tooling.Committed: cmp.Or(
			waiting,
			onlyIf(isAboutToLog || k.isDeciding(v.ID), "COMMITTING"),
			"COMMITTED",
		),
		tooling.Aborted:    cmp.Or(waiting, onlyIf(isAbortOpen, "ABORTING"), "ABORTED"),
		tooling.NoProgress: cmp.Or(waiting, onlyIf(hasRole, "ACTIVE")),
	}[v.progress]
	if entry := v.UnappliedEntry(k.node.Node); entry != nil {
		return cmp.Or(
			inMemory,
			onlyIf(entry.RecordType() == "PREPARED", "PREPARING"),
			onlyIf(entry.RecordType() == "ABORTED", "ABORTING"),
			"COMMITTING",
		)
	}
	isOpen := !v.isDecided && !v.isAnswered && !v.IsLostOn(k.node.Node)
	hasCommitted := v.account.State == txntrace.Committed
	knowsOutcome := v.hasLearnedOutcome(k.node.Node)
	remembersRead := v.received != nil && !v.IsLostOn(k.node.Node)
	return cmp.Or(
		inMemory,
		onlyIf(v.received != nil && isOpen, "ACTIVE"),
		onlyIf(knowsOutcome && v.account.State == txntrace.Aborted, "ABORTED"),
		onlyIf(remembersRead && !hasRecord && hasCommitted, "READ ONLY"),
		onlyIf(!hasRecord, "NO RECORD"),
		onlyIf(knowsOutcome && hasCommitted, "COMMITTED"),
		"UNKNOWN",
	)
}
