package whytest

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"conclave/engine"
	"conclave/engine/operation"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/view"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// snapshotPattern is the moment at which a read has chosen its version.
const snapshotPattern = "(at $self's snapshot $snapshot|when the statement ran)"

// readForms has the phrases on what a statement has read.
var readForms = []form{
	{"$self", func(c *claim) events { return fact(true) }}, // the subject of those below
	{"read its own write of $key", func(c *claim) events {
		get := c.own.of(engine.TraceSubmit, "GET").last()
		return fact(get.Key() == c.args["key"] && c.hasWritten(c.txn, get.Key()) && !c.own.sends("READ").after(get).exist())
	}},
	{"read the version $version of $key, which ($other|another transaction) wrote, because that was the newest " + snapshotPattern,
		readOf(func(c *claim, reply *event) bool {
			return reply.Status() != view.StatusNoValue && timestamp.Format(reply.Timestamp()) == c.args["version"] &&
				(!c.has("other") || c.hasVersion(false))
		})},
	{"read the initial value of $key, because that was the newest " + snapshotPattern,
		readOf(func(c *claim, reply *event) bool {
			return reply.Status() != view.StatusNoValue && reply.Timestamp() == 1
		})},
	{"found no value of $key, because (none existed|$other had deleted it $version, and that was the newest version) " + snapshotPattern,
		readOf(func(c *claim, reply *event) bool {
			return reply.Status() == view.StatusNoValue && (!c.has("other") || c.hasVersion(true))
		})},
	{`(found no value|read the version (?P<seen>\S+)) of $key, because $node did not have the newer version $version, which $other wrote`,
		func(c *claim) events {
			return c.readsOf(c.txn, c.args["key"]).where(func(request *event) bool {
				reply := c.own.sends("VALUE").on(c.args["node"]).after(request).first()
				isSeen := c.args["seen"] == timestamp.Format(reply.Timestamp()) || (!c.has("seen") && reply.Status() == view.StatusNoValue)
				return isSeen && !c.isNewestOfSnapshot(request, reply) && (c.hasVersion(false) || c.hasVersion(true))
			}).asFact()
		}},
	{`found (?P<count>\d+) keys? in a scan of the versions that the leaseholder had ` + snapshotPattern, func(c *claim) events {
		return c.own.of(engine.TraceLeaseRead).where(func(read *event) bool {
			return uint64(c.own.of(engine.TraceReply).after(read).first().Payload.NumPairs) == c.number("count")
		}).asFact()
	}},
	{`found (no key in a scan, because none existed|(?P<count>\d+) keys? in a scan, ((each )?in the version that was|` +
		`(?P<own>which shows its own writes) and otherwise the versions that were) newest) ` + snapshotPattern, func(c *claim) events {
		return c.own.of(engine.TraceSubmit, "SCAN").where(func(scan *event) bool {
			reply := c.own.of(engine.TraceReply).after(scan).first()
			request := c.own.sends("SCAN").after(scan).before(reply).last()
			ownWrites := c.own.where(c.isWrite).before(scan).where(func(v *event) bool {
				return scan.Payload.From <= v.Key() && (scan.Payload.To == "" || v.Key() < scan.Payload.To)
			})
			hasCount := uint64(reply.Payload.NumPairs) == c.number("count")
			// A restart after an uncertain read discards the earlier requests.
			requests := c.own.sends("SCAN").where(func(v *event) bool { return v.Payload.Snapshot == request.Payload.Snapshot })
			isNewest := c.has("snapshot") || !requests.where(c.missesReportedCommit).exist()
			isOfSnapshot := isNewest && c.hasSnapshotOf(request)
			return hasCount && isOfSnapshot && c.has("own") == ownWrites.exist()
		}).asFact()
	}},
	{"did not see the write of $key by $other, because $txn had (not committed|(?P<aborted>aborted))", func(c *claim) events {
		writer := newFacts(c.cluster, c.all, c.number("other"))
		return c.readsOf(c.txn, c.args["key"]).where(func(request *event) bool {
			read := c.own.of(engine.TraceReply).after(request).first()
			isUncommitted := writer.commitPoint() == noEvent || (writer.commitPoint().Seq > read.Seq && !c.has("aborted"))
			hasEnded := writer.own.of(engine.TraceReply, view.ReplyAborted, view.ReplyRolledBack).before(read).exist()
			isStateRight := c.has("aborted") || !hasEnded
			isWritten := read != noEvent && c.writesOf(writer.txn, c.args["key"]).before(read).exist()
			return isWritten && isUncommitted && isStateRight
		}).asFact()
	}},
}

// operationPattern matches one operation of a schedule.
const operationPattern = `(?:(?:read|wrote|changed) [^ ]+ (?:=|to) (?:"(?:[^"\\]|\\.)*"|'[^']*'|[^ ,]*[^ ,.])|(?:found no|deleted) [^ ,.]+|` +
	`found \d+ keys? in a scan (?:of all keys|(?:of the prefix|from [^ ]+ up to|from|for|up to) [^ ]*[^ ,.])|` +
	`read [^ ]+ in a failed [A-Z]+|committed(?: @[\d.n]*\d)?|rolled back|aborted|tried to commit)`

// schedulePattern matches a step of a schedule, which checkSchedule checks.
const schedulePattern = `T0(\d+) (` + operationPattern + `(?:(?:, and |, | and )` + operationPattern + `)*)\.(?: |$)`

var (
	operationPhrase = regexp.MustCompile(operationPattern)
	scheduleStep    = regexp.MustCompile(`(?:^| )` + schedulePattern)
)

// checkSchedule checks that the operations in the text of a step have happened, each after the one before. It
// returns the rest of the text.
func (r *review) checkSchedule(text string) (rest string) {
	for match := scheduleStep.FindStringSubmatch(text); match != nil; match = scheduleStep.FindStringSubmatch(text) {
		txn, _ := strconv.ParseUint(match[1], 10, 64)
		f := newFacts(r.cluster, r.all, txn)
		for _, words := range operationPhrase.FindAllString(match[2], -1) {
			found := f.own.after(r.schedule.last()).where(func(v *event) bool { return f.isOperation(v, words) })
			r.require(found.exist(), "T0%d has not %s at that point", txn, words)
			r.schedule = append(r.schedule, found.first())
		}
		text = strings.TrimSpace(strings.Replace(text, match[0], " ", 1))
	}
	return text
}

// isOperation reports whether an event completes the operation that some words describe.
func (f *facts) isOperation(v *event, words string) bool {
	statement := f.own.of(engine.TraceSubmit).before(v).last()
	key := kvtext.Quote(statement.Key())
	value := phrase.Cut(kvtext.Quote(cmp.Or(v.Value(), statement.Value())), 40)
	words = strings.Replace(words, "("+value+")", value, 1) // an SQL row
	switch {
	case words == "tried to commit":
		return v == f.requests.first()
	case strings.HasPrefix(words, "committed @"):
		return v == f.commitPoint() && words == "committed "+timestamp.Format(v.Payload.CommitTS)
	case words == "committed":
		return v.ReplyType() == view.ReplyCommitted
	case words == "rolled back":
		return v.ReplyType() == view.ReplyRolledBack
	case words == "aborted":
		return v.ReplyType() == view.ReplyAborted || v.MessageType() == "ABORT" || v.EventKind() == engine.TraceWounded
	case operation.HasRejectedValue(v):
		return words == "read "+key+" in a failed "+statement.Statement()
	case v.ReplyType() != view.ReplyOK && v.ReplyType() != view.ReplyValue:
		return false
	case operation.Named(statement.Statement()).IsReadModifyWrite():
		written := operation.Written(operation.Submitted(statement), operation.Returned(v))
		if !written.Exists {
			return words == "deleted "+key
		}
		return words == "changed "+key+" to "+phrase.Cut(kvtext.Quote(written.Data), 40)
	}
	return slices.Contains(map[string][]string{
		"GET":    {"read " + key + " = " + value, "found no " + key + v.Value()},
		"SCAN":   scanPhrases(statement, v),
		"PUT":    {"wrote " + key + " = " + value},
		"DELETE": {"deleted " + key},
	}[statement.Statement()], words)
}

func (es events) asFact() events { return fact(es.exist()) }

// readOf selects the reads of the key at the snapshot of the claim, by their replies.
func readOf(holds func(c *claim, reply *event) bool) func(*claim) events {
	return func(c *claim) events {
		return c.readsOf(c.txn, c.args["key"]).sends("READ").where(func(request *event) bool {
			reply := c.own.sends("VALUE").after(request).first()
			isNewest := c.isNewestOfSnapshot(request, reply) && (c.has("snapshot") || !c.missesReportedCommit(request))
			return c.hasSnapshotOf(request) && isNewest && holds(c, reply)
		}).asFact()
	}
}

// isNewestOfSnapshot reports whether the store has no version above the one in a reply, and within the snapshot.
func (f *facts) isNewestOfSnapshot(request, reply *event) bool {
	isNewest := true
	for _, v := range f.cluster.VersionViews(request.Payload.From) {
		if v.CommitTS <= request.Payload.Snapshot {
			isNewest = v.CommitTS <= reply.Timestamp() || (v.Deleted && reply.Status() == view.StatusNoValue)
		}
	}
	return isNewest
}

// missesReportedCommit reports whether the snapshot of a statement's last read hides a write of its span whose client
// already knew of the commit.
func (f *facts) missesReportedCommit(request *event) bool {
	span := &request.Payload
	statement := f.own.of(engine.TraceSubmit).before(request).last()
	return f.all.appends().before(statement).where(func(v *event) bool {
		isInSpan := func(w view.Write) bool { return span.From <= w.Key && (span.To == "" || w.Key < span.To) }
		if !slices.ContainsFunc(view.Items(v.Payload.Writes), isInSpan) {
			return false
		}
		report := f.reportOf(v.Txn)
		// Under the protocol none, each part has its own timestamp.
		version := cmp.Or(v.Payload.CommitTS, report.Timestamp())
		return version > span.Snapshot && report != noEvent && report.Seq < statement.Seq
	}).exist()
}

// hasSnapshotOf reports whether the claim has the snapshot of a request. It may omit one that lasts for one statement.
func (c *claim) hasSnapshotOf(request *event) bool {
	if !c.has("snapshot") {
		return c.isLocking() || c.isReadCommitted()
	}
	return c.args["snapshot"] == timestamp.Format(request.Payload.Snapshot)
}

func (f *facts) isLocking() bool {
	return f.own.of(engine.TraceSubmit).last().Payload.Mode == view.ModeLocking
}

// hasVersion reports whether the store has the version that the claim names.
func (c *claim) hasVersion(isDeleted bool) bool {
	return slices.ContainsFunc(c.cluster.VersionViews(c.args["key"]), func(v engine.VersionView) bool {
		return timestamp.Format(v.CommitTS) == c.args["version"] && v.Txn == c.number("other") && v.Deleted == isDeleted
	})
}

func (f *facts) isReadCommitted() bool {
	return f.own.of(engine.TraceSubmit).last().Payload.Isolation == engine.ReadCommitted.String()
}

// isPhantom reports whether a rejection is due to a key that has appeared in a scanned span, or has left it.
func (f *facts) isPhantom(rejection *event) bool {
	p := &rejection.Payload
	existsAt := func(ts uint64) (exists bool) {
		for _, v := range f.cluster.VersionViews(p.Key) {
			if v.CommitTS <= ts {
				exists = !v.Deleted
			}
		}
		return exists
	}
	return f.isOnlyScanned(p.Key) && existsAt(p.Snapshot) != existsAt(p.Version)
}

// scanPhrases returns the true descriptions of a scan.
func scanPhrases(statement, reply *event) []string {
	found := "found " + phrase.Count(reply.Payload.NumPairs, "key") + " in a scan "
	span := statement.Payload
	from := kvtext.Quote(span.From)
	to := kvtext.Quote(span.To)
	switch {
	case span.From == "" && span.To == "":
		return []string{found + "of all keys"}
	case span.From == "":
		return []string{found + "up to " + to}
	case span.To == span.From+"\x00":
		return []string{found + "for " + from}
	case span.To == "":
		return []string{found + "from " + from}
	}
	afterPrefix := []byte(span.From)
	afterPrefix[len(afterPrefix)-1]++
	if span.To == string(afterPrefix) {
		return []string{found + "of the prefix " + from}
	}
	return []string{found + "from " + from + " up to " + to}
}
