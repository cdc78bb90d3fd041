package drive

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/protocol/repair"
	"conclave/engine/view"
	"conclave/explain/recordtext"
	"conclave/explain/txntrace"
	"conclave/tui/internal/scene"
	"conclave/util/text/phrase"
)

// addCardDetails adds what each card shows in addition to its scene.Node. A commit counts as
// unsettled, which slows playback down, until its coordinator has decided to commit, and while a
// participant is in doubt.
func (b *sceneBuilder) addCardDetails(s *scene.Scene) {
	facts := &s.Step.Facts
	facts.Nodes = map[string]scene.NodeFacts{}
	// Voting has begun once the subject has sent a PREPARE, or is about to; the loop checks the
	// latter.
	facts.HasVotingBegun = b.subject.HasAskedForVotes()
	facts.IsCommitting = b.subject.isPrepared
	facts.IsAutoOff = !b.c.Auto() && b.driver.active == nil
	if anchor := b.subject.Anchor; anchor != nil {
		facts.AnchorRange = anchor.Range
	}
	facts.IsCurrent = b.currentTxns()
	s.Step.Cards = map[string]scene.Card{}
	for i := range b.summaries {
		summary := &b.summaries[i]
		holds := func(key string) bool {
			r := view.RangeOf(b.ranges, key)
			isReplica := func(g scene.Group) bool {
				return g.Name == r.Range && g.On(summary.Node) != nil
			}
			return r.Node == summary.Node || slices.ContainsFunc(s.Groups, isReplica)
		}
		node := b.nodeFacts(summary, holds)
		for _, role := range summary.Parts {
			switch {
			case !role.Coordinator:
			case role.Phase == view.PhaseActive:
				node.OpenTxns = append(node.OpenTxns, role.Txn)
			default:
				// PhaseNotifying follows a decision to commit.
				isVotingOrAborting := role.Phase != view.PhaseNotifying
				facts.IsCommitting = facts.IsCommitting || role.Txn == b.subject.ID
				facts.Coordinators = append(facts.Coordinators, summary.Node)
				facts.HasUnsettledCommit = facts.HasUnsettledCommit || isVotingOrAborting
				asksForVotes := role.Phase == view.PhaseLoggingParticipants ||
					role.Phase == view.PhaseVoting
				isSubjectAsking := role.Txn == b.subject.ID && asksForVotes
				facts.HasVotingBegun = facts.HasVotingBegun || isSubjectAsking
			}
		}
		if slices.ContainsFunc(s.Nodes[i].Roles, func(r scene.Role) bool { return r.InDoubt }) {
			facts.HasUnsettledCommit = true
		}
		facts.Nodes[summary.Node] = node

		c := scene.Card{Checkpoint: summary.checkpoint, Reads: b.reads(summary)}
		// A node with both roles shows that of coordinator, which is last.
		for _, p := range node.Phases {
			c.Phase = scene.Phase{Role: p.Role, State: p.State, Tone: p.Tone}
		}
		c.WillVoteNo = b.c.Tooling().HasNoVote(summary.Node)
		c.NoVoteReason = b.c.Tooling().NoVoteReason(summary.Node)
		c.Reason = b.whySubjectIsUnfinished(summary, c.Phase)
		c.Service = b.subject.nonParticipantLabel(summary.Node)
		if side, isCutOff := b.partitionSideOf(summary.Node); isCutOff {
			c.Unreachable = b.describeUnreachable(side)
		}
		c.WaiterModes = b.waiterModes(summary.Node)
		s.Step.Cards[summary.Node] = c
	}
}

// nodeFacts describes a node. holds reports whether it has a key's range, or a replica of it.
func (b *sceneBuilder) nodeFacts(
	summary *nodeSummary, holds func(key string) bool,
) scene.NodeFacts {
	s := b.subject
	facts := scene.NodeFacts{Phases: b.phases(summary), IsCoordinator: s.isCoordinatedBy(summary)}
	facts.HasDiskFault = summary.Disk != ""
	if summary.State == view.NodeDown {
		facts.Restart = b.c.Tooling().PlanRepair(repair.Need{Coordinator: summary.Node}).Line()
	}
	ranges, isFormerLeader := b.rangesInTitle(summary)
	facts.RangeStart = describeRangeStart(ranges)
	facts.CompactSpan = compactSpan(ranges)
	facts.IsFormerLeader = isFormerLeader
	facts.IsReplicated = b.c.Replicas() > 1
	facts.SchemaKeys = schemaKeys(summary)
	facts.SagaKeys = sagaKeys(summary)
	facts.HasFailed = slices.ContainsFunc(s.Participants, func(p *txntrace.Participant) bool {
		return p.Node == summary.Node &&
			(p.HasRejected() || s.HasCrashedBetween(p.Node, 0, txntrace.Now))
	})
	isOfBackup := func(r *txntrace.Record) bool { return r.Backup != nil }
	facts.HasDecidedAsBackup = slices.ContainsFunc(s.RecordsOn(summary.Node), isOfBackup)
	for _, l := range b.percolatorLocks {
		isOwn := l.Txn == s.ID && l.Node == summary.Node
		if isOwn && !l.IsPrimary && l.PrimaryKey != "" {
			facts.PrimaryKey = formatData(l.PrimaryKey)
		}
	}
	leads := func(key string) bool { return summary.leads(view.RangeOf(b.ranges, key).Range) }
	isWritten := map[string]bool{}
	for _, e := range s.writes {
		if !holds(e.Key()) {
			continue
		}
		w := view.Write{Key: e.Key(), Value: e.Value(), Deleted: e.Statement() == "DELETE"}
		isWritten[w.Key] = true
		facts.Writes = append(facts.Writes, scene.Write{
			Key: formatData(w.Key), Value: formatStored(w.Key, w.Value, maxDetailLen),
			InRecord: b.describeWrite(w, s.ID),
			IsDelete: w.Deleted, IsLeader: leads(w.Key),
		})
	}
	locksReads := b.txnView(s.ID).Isolation == engine.Serializable.String()
	for _, key := range s.keys {
		if holds(key) {
			facts.Keys = append(facts.Keys, formatData(key))
		}
		if locksReads && leads(key) && !isWritten[key] {
			facts.ReadIntents = append(facts.ReadIntents, formatData(key))
		}
	}
	for _, key := range s.anomalyKeys {
		if holds(key) {
			facts.Keys = append(facts.Keys, formatData(key))
		}
	}
	facts.Reads = map[string][]scene.Read{}
	for key, timestamps := range b.readTimestamps(summary, s.ID, 0) {
		name, versions := formatData(key), b.c.VersionViews(key)
		for _, ts := range lastN(slices.Compact(timestamps), b.maxVersions()) {
			if read, ok := versionAt(versions, ts); ok {
				facts.Reads[name] = append(facts.Reads[name], read)
			}
		}
	}
	facts.Records = b.recordFacts(summary)
	return facts
}

// recordFacts describes the records of a node's log, by LSN.
func (b *sceneBuilder) recordFacts(summary *nodeSummary) map[uint64]scene.RecordFacts {
	facts := map[uint64]scene.RecordFacts{}
	for i := range summary.Log {
		r := &summary.Log[i]
		group := ""
		if b.c.Replicas() > 1 {
			group = r.Range
		}
		shortDetail := ""
		if group != "" && r.Type == view.RecordCommit {
			shortDetail = sanitize(withRaftPosition(r, b.describeRest(r)))
		}
		facts[r.LSN] = scene.RecordFacts{
			CommitTS:     r.Payload.CommitTS,
			Participants: sanitize(b.describeParticipants(&r.Payload)),
			RaftGroup:    group,
			ShortDetail:  shortDetail,
			IsOnFollower: group != "" && !summary.leads(group),
		}
	}
	return facts
}

// describeRangeStart names the lower bound of a node's first range. An ellipsis stands for any
// other ranges.
func describeRangeStart(ranges []engine.RangeView) string {
	if len(ranges) == 0 || ranges[0].From == "" {
		return ""
	}
	text := "from " + formatData(ranges[0].From)
	if len(ranges) > 1 {
		text += "…"
	}
	return text
}

// compactSpan names the keys of the first of several ranges, and counts the others.
func compactSpan(ranges []engine.RangeView) string {
	if len(ranges) < 2 {
		return ""
	}
	_, first := formatSpan(ranges[0].From, ranges[0].To)
	return fmt.Sprintf("%s, +%d", first, len(ranges)-1)
}

// schemaKeys returns a node's keys that hold the definition of an SQL table.
func schemaKeys(summary *nodeSummary) (keys []string) {
	for _, k := range summary.Keys {
		if len(k.Versions) > 0 && strings.HasPrefix(k.Versions[0].Value, "CREATE TABLE ") {
			keys = append(keys, formatData(k.Key))
		}
	}
	return keys
}

// sagaKeys returns a node's keys that hold the state of a saga.
func sagaKeys(summary *nodeSummary) (keys []string) {
	for _, k := range summary.Keys {
		if len(k.Versions) > 0 && describeSaga(k.Key, k.Versions[0].Value) != "" {
			keys = append(keys, formatData(k.Key))
		}
	}
	return keys
}

// isLongRow reports whether a value is an SQL row that a record cannot show whole.
func isLongRow(value string) bool {
	return recordtext.Shorten(value) != value && scene.IsRow(value)
}

// abridge reduces a write of a long SQL row to the columns that it changes. That needs the key's
// history, which is too slow to read for each frame of a LOAD.
func (b *sceneBuilder) abridge(w view.Write, txn uint64) view.Write {
	if b.isLoadRunning {
		return w
	}
	return keepChangedColumns(b.c, w, txn)
}

// keepChangedColumns is like abridge, but reads the key's history even during a LOAD.
func keepChangedColumns(c *engine.Cluster, w view.Write, txn uint64) view.Write {
	if !isLongRow(w.Value) {
		return w
	}
	previous := ""
	for _, v := range c.VersionViews(w.Key) {
		if v.Txn == txn {
			break
		}
		previous = v.Value
	}
	w.Value = scene.ChangedColumns(w.Value, previous)
	return w
}

// lockUsers returns the transactions that only hold or await locks on a node. A prepared one has a
// role instead.
func lockUsers(summary *nodeSummary) (txns []uint64) {
	for i := range summary.Parts {
		if p := &summary.Parts[i]; onlyHoldsOrAwaitsLocks(p, summary) {
			txns = append(txns, p.Txn)
		}
	}
	slices.Sort(txns)
	return slices.Compact(txns)
}

// waiterModes returns the mode of each request that is queued on a node.
func (b *sceneBuilder) waiterModes(node string) map[scene.Waiter]string {
	modes := map[scene.Waiter]string{}
	for i := range b.lockRequests {
		if r := &b.lockRequests[i]; r.Node == node {
			waiter := scene.Waiter{Txn: phrase.Txn(r.Txn), Key: formatData(r.Key)}
			modes[waiter] = modeOf(r.Request, r.Shared)
		}
	}
	return modes
}

// reads returns the versions that the transaction in focus has read from a node in this step, for
// the keys in focus that have several versions and that it has not written.
func (b *sceneBuilder) reads(summary *nodeSummary) map[string]scene.Read {
	txn := b.focus.Txn()
	reads := map[string]scene.Read{}
	for key, timestamps := range b.readTimestamps(summary, txn, b.driver.stepStart) {
		versions := b.c.VersionViews(key)
		if len(versions) <= 1 || versions[len(versions)-1].Txn == txn {
			continue
		}
		if read, ok := versionAt(versions, timestamps[len(timestamps)-1]); ok {
			reads[formatData(key)] = read
		}
	}
	return reads
}

// readTimestamps returns the keys in focus that txn has read from a node since trace event
// fromSeq. Each read saw the newest version up to its timestamp.
func (b *sceneBuilder) readTimestamps(
	summary *nodeSummary, txn, fromSeq uint64,
) map[string][]uint64 {
	readTS := map[string][]uint64{}
	for _, m := range b.model(txn).Messages {
		// A message has data if it answers a read without an error.
		hasData := m.Request.Is(view.MsgRead, view.MsgScan) && m.Status() == ""
		if !hasData || m.From.Node != summary.Node || m.Sent.Seq < fromSeq {
			continue
		}
		request := m.Request.Sent
		for _, key := range b.focus.Keys {
			isScanReply := m.Is(view.MsgPairs)
			switch {
			case m.Is(view.MsgValue) && key == request.Key():
				// The reply to a read has the version's timestamp.
				readTS[key] = append(readTS[key], m.Sent.Timestamp())
			case isScanReply && request.Payload.ReadsKey(key) && view.RangeOf(b.ranges, key).Range == m.From.Range:
				// The trace lacks the versions that a scan has returned.
				readTS[key] = append(readTS[key], request.Timestamp())
			}
		}
	}
	return readTS
}

// versionAt returns the newest of a key's versions up to timestamp ts. They are the oldest first.
func versionAt(versions []engine.VersionView, ts uint64) (read scene.Read, ok bool) {
	for _, v := range slices.Backward(versions) {
		if v.CommitTS <= ts {
			value := formatStored(v.Key, v.Value, maxDetailLen)
			return scene.Read{Value: value, Deleted: v.Deleted, TS: v.CommitTS}, true
		}
	}
	return scene.Read{}, false
}
