package whytest

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/operation"
	"conclave/engine/protocol"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/view"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// reason selects the events that give one of the reasons, and have the details that the claim names.
func reason(reasons ...string) func(*claim) events {
	return func(c *claim) events { return c.scope.saying(reasons...).on(c.args["node"]).where(c.hasDetailsOf) }
}

// happened selects the events of a kind that have the details that the claim names.
func happened(kind engine.TraceKind) func(*claim) events {
	return func(c *claim) events { return c.scope.of(kind).on(c.whom.node).where(c.hasDetailsOf) }
}

func (c *claim) hasDetailsOf(v *event) bool {
	p := &v.Payload
	for name, value := range map[string]string{
		"key": kvtext.Quote(cmp.Or(p.Key, v.Key())), "txn": fmt.Sprint(v.Txn), "other": fmt.Sprint(p.Other), "range": p.Group,
		"version": timestamp.Format(p.Version), "snapshot": timestamp.Format(p.Snapshot),
		"time": phrase.Duration(v.Duration()),
	} {
		if c.has(name) && c.args[name] != value {
			return false
		}
	}
	return true
}

var txnName = regexp.MustCompile(`T\d+`)

func (c *claim) listsTxns(txns []uint64) bool {
	isNameOf := func(name string, txn uint64) bool { return name == namer.Short(txn) }
	return slices.EqualFunc(txnName.FindAllString(c.args["txns"], -1), txns, isNameOf)
}

var conflictForms = []form{
	{"$txn (had to wait for|(?P<needed>needed)|(?P<skipped>skipped)) $key on $whom, " +
		"(which $txns held|behind a waiting writer)", func(c *claim) events {
		return happened(engine.TraceWait)(c).where(c.describesWait)
	}},
	{"until $other wounded it", func(c *claim) events {
		wait := c.previous.last()
		wounds := c.all.of(engine.TraceWounded).forKey(wait.Key()).where(c.hasDetailsOf)
		return fact(wounds.where(func(v *event) bool { return slices.Contains(view.Items(wait.Payload.Holders), v.Txn) }).exist())
	}},
	{"with a shared lock", func(c *claim) events {
		wait := c.previous.last()
		return c.previous.provided(c.hasSharedLock(view.Items(wait.Payload.Holders)[0], wait))
	}},
	{"$txn wanted to upgrade its own lock to exclusive", func(c *claim) events {
		return c.scope.of(engine.TraceWait).where(c.hasDetailsOf).where(func(v *event) bool { return c.hasSharedLock(v.Txn, v) })
	}},
	{"$self then read it again", func(c *claim) events {
		wait := c.own.of(engine.TraceWait).last()
		reads := c.readsOf(c.txn, wait.Key())
		return fact(!c.isSkipped(wait) && reads.before(wait).exist() && reads.after(wait).exist())
	}},
	{"$self rolled back to a savepoint, which (undid only|(?P<unlocks>gave up locks) and undid) its later writes? of (?P<keys>[^.]+)", func(c *claim) events {
		key, _, _ := strings.Cut(strings.ReplaceAll(c.args["keys"], ",", ""), " ")
		rollbacks := c.scope.of(engine.TraceSubmit, "ROLLBACK TO")
		hasUnlocked := c.unlocksAtRollbacks(c.txn).after(rollbacks.last()).exist()
		return rollbacks.provided(c.writesOf(c.txn, key).exist() && c.has("unlocks") == hasUnlocked)
	}},
	{"$txn needed $key on $whom, and wounded the younger $txns", woundingWaits},
	{"it wounded the younger $txns at $key", woundingWaits},
	{"it took $key from the younger $txns", func(c *claim) events {
		return woundingWaits(c).where(func(wait *event) bool { return wait.Payload.Other == 0 && c.answerTo(wait) != noEvent })
	}},
	{"$txns ((?P<released>had released)|no longer blocked it at) $key", func(c *claim) events {
		wait := c.own.of(engine.TraceWait).last()
		holders := view.Items(wait.Payload.Holders)
		served := c.own.after(wait).on(wait.Node).where(func(v *event) bool {
			return v.EventKind() == engine.TraceGrant || slices.Contains(c.records, v)
		}).first()
		for _, grant := range c.all.of(engine.TraceGrant).forKey(wait.Key()).after(wait).before(served) {
			ends := c.all.ofTxn(grant.Txn).after(grant).before(served)
			hasEnded := ends.of(engine.TraceUnlock).forKey(wait.Key()).exist() || ends.appends().exist()
			isRead := wait.WaitingRequest() == view.MsgRead || wait.WaitingRequest() == view.MsgScan
			if hasEnded && !isRead && !slices.Contains(holders, grant.Txn) {
				holders = append(holders, grant.Txn)
			}
		}
		isKept := slices.ContainsFunc(holders, func(holder uint64) bool { return !c.hasReleased(holder, wait) })
		hasWaited := !c.isSkipped(wait) && c.woundedBy(wait) == nil
		return events{wait}.forKey(c.args["key"]).provided(c.listsTxns(holders) && hasWaited && c.has("released") != isKept)
	}},
	{`it (was the youngest|(?P<priority>had the lowest priority)) in the wait-for cycle ($txns|of (?P<count>\d+) transactions)`,
		func(c *claim) events { return c.scope.of(engine.TraceDeadlock).where(c.describesCycle) }},
	{"which had already ended", func(c *claim) events { return fact(len(c.formerWaiters()) > 0) }},
	{"$txns stopped waiting while the probes were in flight, but $self was still the victim", func(c *claim) events {
		return happened(engine.TraceDeadlock)(c).provided(c.listsTxns(c.formerWaiters()))
	}},
	{"that (closed|wait was part of) the cycle, and $self was the victim", happened(engine.TraceDeadlock)},
	{"$self then found the older $other in its way, so it died", happened(engine.TraceDied)},
	{"$self was ahead of the older $other in the queue for $key, so it was aborted", func(c *claim) events {
		wait := c.own.of(engine.TraceWait).forKey(c.args["key"]).last()
		return happened(engine.TraceWounded)(c).where(func(wound *event) bool {
			return wait != noEvent && !c.own.arrivals(view.MsgGranted).after(wait).before(wound).exist()
		})
	}},
	{"$self is younger than $other, so it died instead of waiting", happened(engine.TraceDied)},
	{"under wait-die it may not wait for the older $other at $key", happened(engine.TraceDied)},
	{"$self blocked the older $other at $key(?P<shared> with a shared lock)?, so it was aborted and lost its locks", func(c *claim) events {
		return happened(engine.TraceWounded)(c).where(func(v *event) bool {
			hasHeld := c.own.of(engine.TraceGrant).forKey(v.Key()).exist() || c.records.exist()
			return hasHeld && c.has("shared") == c.hasSharedLock(c.txn, v)
		})
	}},
	{"the older $other needed $key, and wounded it", happened(engine.TraceWounded)},
	{"the {lock|locks} on $whom expired .lock-ttl.", happened(engine.TraceLockExpired)},
	{"$txn found the lock on $key expired", func(c *claim) events {
		waits := c.all.ofTxn(c.number("txn")).of(engine.TraceWait).forKey(c.args["key"])
		return c.scope.of(engine.TraceLockExpired).on(waits.last().Node).provided(waits.exist())
	}},
	{"released the locks of $self, whose coordinator had not replied for lock-lease", did(engine.TraceLeaseExpired)},
	{"had to wait $time, until it was sure that commit_ts had passed in true time .commit wait.", func(c *claim) events {
		return happened(engine.TraceCommitWait)(c).provided(c.own.of(engine.TraceCommitWaitOver).exist())
	}},
	{"began a wait of $time for commit_ts to pass in true time .commit wait.", happened(engine.TraceCommitWait)},
	{"served a read without asking a quorum: by its own clock, its lease of $range had $time left", happened(engine.TraceLeaseRead)},
	{"$self found a version of $key in its uncertainty interval[^.]*. (It|(?P<statement>The statement)) had " +
		"((?P<first>read nothing)|already read)[^.]*", func(c *claim) events {
		return happened(engine.TraceUncertainRead)(c).where(func(v *event) bool {
			earlier := c.own.before(c.own.of(engine.TraceSubmit).before(v).last())
			hasRead := earlier.arrivals("VALUE").exist()
			isFirst := c.has("statement") || !hasRead
			return c.has("first") == (isFirst && v.Status() == view.UncertainRestart)
		})
	}},

	{"$other had committed $key $version, (after $self's|(?P<span>in a span) that $self had scanned at its) snapshot $snapshot",
		func(c *claim) events {
			return reason(view.ReasonWriteConflict)(c).provided(c.has("span") == c.isOnlyScanned(c.args["key"]) && !c.isReadCommitted())
		}},
	{"$other had committed $key $version, in a span that $self had scanned before", func(c *claim) events {
		return reason(view.ReasonWriteConflict)(c).provided(c.isOnlyScanned(c.args["key"]) && c.isLocking())
	}},
	{"$other had committed $key $version, after $self had read it in order to write it", func(c *claim) events {
		isConditional := func(v *event) bool { return operation.Named(v.Statement()).IsReadModifyWrite() }
		reads := slices.Concat(c.readsOf(c.txn, c.args["key"]), c.writesOf(c.txn, c.args["key"]).where(isConditional))
		reads = reads.before(c.reportOf(c.number("other")))
		return reason(view.ReasonWriteConflict)(c).provided(c.isReadCommitted() && reads.exist())
	}},
	{"$other had committed $key $version, and the clock of $whom showed only $snapshot", func(c *claim) events {
		return reason(view.ReasonWriteConflict)(c).provided(c.whom.node == c.coordinator && strings.Contains(c.args["snapshot"], "n"))
	}},
	{"$self had read $key at its snapshot $snapshot, and $other had changed that key $version", func(c *claim) events {
		key := c.args["key"]
		return reason(view.ReasonWriteConflict)(c).provided(c.readsOf(c.txn, key).exist() && !c.hasWritten(c.txn, key))
	}},
	{"$other had meanwhile committed $key $version, because read committed lets the last writer win", func(c *claim) events {
		commits := c.all.ofTxn(c.number("other")).appends("COMMIT", "COMMITTED").after(c.own.first())
		hasBothWrites := c.hasWritten(c.txn, c.args["key"]) && c.hasWritten(c.number("other"), c.args["key"])
		return fact(c.isReadCommitted() && hasBothWrites && commits.exist())
	}},
	{"$other had prepared a write of $key, which $self had read", reason(view.ReasonReadConflict)},
	{"the version $version of $key by $other was in $self's uncertainty interval", reason(view.ReasonUncertain)},
	{"(it|$node) had found a conflict", reason(view.ReasonWriteConflict, view.ReasonReadConflict)},
	{"($self had lost its lock on $key|it had lost a lock)", reason(view.ReasonLockLost)},
	{"which cost $self a lock", reason(view.ReasonLockLost)},
	{"(its disk|the disk of $node) was full", reason(view.ReasonDiskFull)},
	{"as VOTE had ordered", reason(view.ReasonVotedNo)},
	{"(it had already aborted|a participant had already aborted it)", reason(view.ReasonAbortedByPeer, view.ReasonRolledBack, "")},
	{"an operator had aborted it on a participant", reason(view.ReasonHeuristicAbort)},
	{"the key was locked, and NOWAIT does not wait", reason(view.ReasonLocked)},
	{"it waited for a lock until the lock-timeout", reason(view.ReasonLockTimeout)},
	{"its request was too old to be checked", reason(view.ReasonBelowWatermark)},
	{"the versions of its snapshot had been garbage-collected", reason(view.ReasonSnapshotTooOld)},
	{"CPUT did not find the expected value", reason(view.ReasonConditionFailed)},
	{"INCR found no 64-bit integer, or the sum would overflow", reason(view.ReasonNotInteger)},
	{"the savepoint does not exist", reason(view.ReasonNoSavepoint)},
	{"(the|a|its last) statement failed", func(c *claim) events { return c.scope.of(engine.TraceReply, view.ReplyError) }},

	{"did not see the write of $key by $other, because that write was committed $version, after $self's snapshot $snapshot", hiddenVersion},
	{"did not see the write of $key by $other, because that write was committed only after the read", laterVersion},
	{"$other committed $key $version, which $self had read earlier", laterVersion},
	{"$txn in turn missed the write of $key by $other", func(c *claim) events {
		return fact(c.readsOf(c.number("txn"), c.args["key"]).exist() && c.hasWritten(c.number("other"), c.args["key"]))
	}},
	{"saw $key ((?P<change>change) between two reads .a non-repeatable read|(?P<gone>dis)?appear between two scans .a phantom)., " +
		"because $other committed it $version (in between|(?P<skew>between their snapshots))",
		func(c *claim) events {
			reads := c.readsOf(c.txn, c.args["key"])
			commit := c.all.ofTxn(c.number("other")).saying(view.TimestampCommit).last()
			hasVersion := c.hasVersion(c.has("gone")) || (c.has("change") && c.hasVersion(true))
			return fact((c.has("skew") || reads.before(commit).exist()) && reads.after(commit).exist() && hasVersion)
		}},
	{"did not see the write of $key that $other had committed before $self began, because the clock of $node was behind that of $nodes",
		func(c *claim) events {
			writer := c.all.ofTxn(c.number("other"))
			hasEnded := writer.of(engine.TraceReply, view.ReplyCommitted).before(c.own.first()).exist()
			isOfClocks := c.args["node"] == c.coordinator && writer.saying(view.TimestampCommit).on(c.args["nodes"]).exist()
			return hiddenVersion(c).provided(hasEnded && isOfClocks)
		}},
	{"$self read at its snapshot $snapshot, so it did not see the newer version $version of $key, which $other wrote",
		func(c *claim) events { return hiddenVersion(c).provided(c.hasReadAfterCommit()) }},
	{"is part of a non-repeatable read, because read committed let $txn read $key both before and after the write by $other",
		func(c *claim) events {
			reads := c.readsOf(c.number("txn"), c.args["key"])
			return fact(len(reads) > 1 && c.hasWritten(c.number("other"), c.args["key"]))
		}},
	{"is part of a [^,]+(, in which [^,]+)?, because (?P<level>[a-zA-Z ]+) did not check " +
		"(the read of $key by $txn, which missed the write|(?P<scan>a scan) by $txn, which missed the write of $key) by $other",
		func(c *claim) events {
			statement := c.all.ofTxn(c.number("txn")).of(engine.TraceSubmit).last()
			level := strings.ReplaceAll(statement.Payload.Isolation, "-", " ")
			if level != "serializable" && statement.Payload.Mode == "locking" {
				level = "the mode LOCKING"
			}
			hasLevel := strings.HasPrefix(c.args["level"], level)
			reads := c.readsOf(c.number("txn"), c.args["key"])
			hasRead := reads.sends("SCAN").exist() || (reads.exist() && !c.has("scan"))
			return fact(hasLevel && hasRead && c.hasWritten(c.number("other"), c.args["key"]))
		}},
}

// describesWait reports whether the claim has the holders of a wait, and says "needed" only if the request failed
// at once. The wait of another transaction must be its last before the deadlock.
func (c *claim) describesWait(wait *event) bool {
	later := c.all.ofTxn(wait.Txn).after(wait)
	if wait.Txn != c.txn && later.before(c.own.of(engine.TraceDeadlock).first()).of(engine.TraceWait).exist() {
		return false
	}
	reply := later.of(engine.TraceReply).first()
	death := later.before(reply).of(engine.TraceDied).first()
	isOfFirstBlocker := slices.Contains(blockersOf(wait), death.Payload.Other)
	notices := later.before(death).arrivals(view.MsgWaiting).forKey(wait.Key())
	hasDiedAtOnce := death != noEvent && (isOfFirstBlocker || len(notices) <= 1)
	isRefused := reply.Reason() == view.ReasonLocked || hasDiedAtOnce
	if c.woundedBy(wait) != nil || c.has("skipped") != c.isSkipped(wait) {
		return false
	}
	if wait.Payload.Other != 0 {
		return c.has("needed") == isRefused && !c.has("txns")
	}
	return c.has("needed") == isRefused && c.listsTxns(view.Items(wait.Payload.Holders))
}

// answerTo returns the arrival of the reply that served the request of a wait event.
func (f *facts) answerTo(wait *event) *event {
	later := f.all.ofTxn(wait.Txn).after(wait)
	later = later.before(later.of(engine.TraceReply).first()).before(later.sends(view.MsgUnlock).first())
	return later.arrivals(replyKinds[wait.WaitingRequest()]).first()
}

// isSkipped reports whether the request of a wait event was never served, although its statement went on.
func (f *facts) isSkipped(wait *event) bool {
	later := f.all.ofTxn(wait.Txn).after(wait)
	reply := later.of(engine.TraceReply).first()
	isCancelled := later.before(reply).sends(view.MsgUnlock).exist() && f.answerTo(wait) == noEvent
	return isCancelled && reply.Reason() != view.ReasonLocked && reply.Reason() != view.ReasonLockTimeout
}

// hasReleased reports whether a holder gave up the key of a wait before the waiting statement ended.
func (f *facts) hasReleased(holder uint64, wait *event) bool {
	past := f.all.ofTxn(holder).on(wait.Node).before(f.own.of(engine.TraceReply).after(wait).first())
	ends := slices.Concat(past.after(wait).of(engine.TraceUnlock).forKey(wait.Key()), past.arrivals("ABORT"),
		past.appends("COMMIT", "COMMITTED", "ABORTED"), past.arrivals("OUTCOME").saying(view.StatusAborted))
	return ends.exist() && !past.of(engine.TraceLeaseExpired).exist()
}

// reportOf returns the reply that told a client of its commit.
func (f *facts) reportOf(txn uint64) *event {
	return f.all.ofTxn(txn).of(engine.TraceReply, view.ReplyCommitted).first()
}

// hasSharedLock reports whether a transaction had a shared lock on the key of an event, and no prepared write of it.
func (f *facts) hasSharedLock(txn uint64, at *event) bool {
	past := f.all.ofTxn(txn).before(at)
	locks := past.forKey(at.Key())
	grant := locks.of(engine.TraceGrant).last()
	intents := past.appends().where(func(v *event) bool {
		return slices.ContainsFunc(view.Items(v.Payload.Writes), func(w view.Write) bool { return w.Key == at.Key() })
	})
	ends := slices.Concat(locks.of(engine.TraceUnlock), f.shared.crashes(grant.Node), intents).after(grant).before(at)
	isDowngraded := locks.arrivals(view.MsgUnlock).after(grant).exist()
	isShared := isDowngraded || locks.sends("LOCK").before(grant).last().Value() == view.LockShared
	return grant != noEvent && isShared && !ends.exist()
}

func blockersOf(wait *event) []uint64 {
	if wait.Payload.Other != 0 {
		return []uint64{wait.Payload.Other}
	}
	return view.Items(wait.Payload.Holders)
}

// woundingWaits selects the requests for the key that have wounded the transactions of the claim.
func woundingWaits(c *claim) events {
	waits := c.scope.of(engine.TraceWait).forKey(c.args["key"])
	return waits.where(func(wait *event) bool { return c.listsTxns(c.woundedBy(wait)) })
}

// woundedBy returns the holders that a request has wounded.
func (f *facts) woundedBy(wait *event) (txns []uint64) {
	for _, holder := range blockersOf(wait) {
		wounds := f.all.ofTxn(holder).of(engine.TraceWounded).forKey(wait.Key())
		if wounds.exist() && wounds.last().Payload.Other == wait.Txn {
			txns = append(txns, holder)
		}
	}
	return txns
}

func (c *claim) describesCycle(deadlock *event) bool {
	cycle := view.Items(deadlock.Payload.Path)
	for range slices.Index(cycle, c.txn) {
		cycle = append(cycle[1:], cycle[0])
	}
	hasCycle := c.listsTxns(append(cycle, c.txn)) || c.number("count") == uint64(len(cycle))
	return hasCycle && c.has("priority") == (deadlock.Reason() == protocol.VictimByPriority)
}

// laterVersion is like hiddenVersion, if a read has preceded the commit of that version.
func laterVersion(c *claim) events {
	commit := c.all.ofTxn(c.number("other")).saying(view.TimestampCommit).last()
	return hiddenVersion(c).provided(c.readsOf(c.txn, c.args["key"]).before(commit).exist())
}

// hasReadAfterCommit reports whether a read of the key has been answered after the commit of the other transaction.
func (c *claim) hasReadAfterCommit() bool {
	commit := c.all.ofTxn(c.number("other")).saying(view.TimestampCommit).first()
	return c.own.sends("VALUE", "PAIRS").after(commit).exist()
}

// hiddenVersion selects the reads of the key after whose snapshot the named version is the first of another writer.
func hiddenVersion(c *claim) events {
	versions := c.cluster.VersionViews(c.args["key"])
	slices.SortFunc(versions, func(a, b engine.VersionView) int { return cmp.Compare(a.CommitTS, b.CommitTS) })
	return fact(c.readsOf(c.txn, c.args["key"]).where(func(read *event) bool {
		snapshot := read.Payload.Snapshot
		for _, v := range versions {
			if v.CommitTS > snapshot && v.Txn != c.txn {
				return c.hasDetailsOf(&event{Payload: view.Payload{Key: v.Key, Other: v.Txn, Version: v.CommitTS, Snapshot: snapshot}})
			}
		}
		return false
	}).exist())
}

// formerWaiters returns the other transactions of the cycle that had a result, or had lost their coordinator, between
// their last wait and the abort of the victim.
func (f *facts) formerWaiters() []uint64 {
	deadlock := f.own.of(engine.TraceDeadlock).first()
	return slices.DeleteFunc(view.Items(deadlock.Payload.Path), func(txn uint64) bool {
		past := f.all.ofTxn(txn).before(deadlock)
		crashes := f.shared.crashes(past.of(engine.TraceSubmit).last().Node).after(past.first()).before(deadlock)
		hasResult := past.after(past.of(engine.TraceWait).last()).of(engine.TraceReply).exist()
		return txn == f.txn || !(hasResult || crashes.exist())
	})
}
