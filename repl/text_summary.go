package repl

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine/protocol/nodename"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// commitSummary describes a commit: `committed @7 in two phases: n1 yes, n3 yes`.
func commitSummary(ts uint64, phases int, participants []result.Participant) string {
	var buf [80]byte
	return string(appendCommitSummary(buf[:0], ts, phases, participants))
}

// appendCommitSummary is commitSummary without the allocation, for the hot path of piped scripts.
func appendCommitSummary(dst []byte, ts uint64, phases int,
	participants []result.Participant) []byte {
	if ts == 0 && phases == 1 && participants == nil { // an external database has no timestamp
		return append(dst, "committed"...)
	}
	if ts == 0 {
		return append(dst, "committed, nothing written"...)
	}
	dst = timestamp.Append(append(dst, "committed "...), ts)
	return appendPhases(dst, phases, participants)
}

// phasesSummary describes the commit protocol used: ` in one phase on n1`.
func phasesSummary(phases int, participants []result.Participant) string {
	return string(appendPhases(nil, phases, participants))
}

func appendPhases(dst []byte, phases int, participants []result.Participant) []byte {
	switch {
	case phases == 1 && len(participants) > 1:
		return append(append(dst, " without a protocol: "...), formatParts(participants)...)
	case phases == 1 && len(participants) > 0:
		return append(append(dst, " in one phase on "...), lang.Escape(participants[0].Replica)...)
	case phases == 1:
		return append(dst, " in one phase"...)
	case phases > 1 && len(participants) > 0:
		return append(append(dst, " in "+phrase.Phases(phases)+": "...), formatVotes(participants)...)
	case phases > 1:
		return append(dst, " in "+phrase.Phases(phases)...)
	}
	return dst
}

// hasReceivedVote reports whether a vote on the transaction of r has reached its coordinator. The reply to
// a one-phase commit is an outcome, and not a vote.
func hasReceivedVote(r *session.Result) bool {
	hasVoted := func(p result.Participant) bool { return p.Vote != view.VoteNone }
	return r.Phases != 1 && slices.ContainsFunc(r.Participants, hasVoted)
}

// maxNamedRanges is how many ranges of one node formatVotes names. It counts any more.
const maxNamedRanges = 8

// formatVotes formats the votes by node, and names the ranges of a node that has several:
// `n1 yes (r1, r4), n3 no`.
func formatVotes(participants []result.Participant) string {
	parts := make([]string, 0, len(participants))
	ranges := map[string][]string{}
	for _, p := range participants {
		vote := lang.Escape(p.Replica + " " + p.Vote)
		if r, nodeVote, hasRange := strings.Cut(vote, "@"); hasRange {
			vote = nodeVote
			ranges[vote] = append(ranges[vote], r)
		}
		if len(ranges[vote]) <= 1 {
			parts = append(parts, vote)
		}
	}
	for i, vote := range parts {
		if n := len(ranges[vote]); n > maxNamedRanges {
			parts[i] += " (" + phrase.Count(n, "range") + ")"
		} else if n > 0 {
			parts[i] += " (" + strings.Join(ranges[vote], ", ") + ")"
		}
	}
	return strings.Join(parts, ", ")
}

// formatParts is formatVotes for a commit without a vote, in which each participant has decided alone.
func formatParts(participants []result.Participant) string {
	outcomes := map[string]string{view.VoteYes: "committed", view.VoteNo: "refused", view.VoteNone: "unknown"}
	participants = slices.Clone(participants)
	for i := range participants {
		participants[i].Vote = outcomes[participants[i].Vote]
	}
	return formatVotes(participants)
}

// valueLabel returns the label for the value that GET, INCR or CPUT returned.
func valueLabel(v result.Optional) label {
	if v.Null {
		return label{dim, "NIL"}
	}
	return label{bold, quoteData(v.S)}
}

// describeEmpty says why a SCAN or an MGET has returned no pairs.
func describeEmpty(st lang.Stmt) string {
	if scan, isScan := st.(lang.Scan); isScan && scan.Skip {
		return "no unlocked keys in that range"
	}
	mget, isMGet := st.(lang.MGet)
	if !isMGet {
		return "no keys in that range"
	}
	var keys []string
	for _, key := range mget.Keys {
		keys = append(keys, quoteData(key))
	}
	return "no value for " + phrase.Clip(phrase.Or(keys))
}

// Summary returns the sentences with which Text follows "ok", in one line. It returns "" if Text only repeats
// the statement.
func Summary(r *session.Result) string {
	if len(r.Told) == 0 && describesItself(r.Stmt) {
		return ""
	}
	if len(r.Told) > 1 {
		return lang.Escape(strings.Join(strings.Fields(strings.Join(r.Told, " ")), " "))
	}
	return string(appendSummary(nil, r))
}

// appendSummary appends a short description of what a successful statement did.
func appendSummary(dst []byte, r *session.Result) []byte {
	switch {
	case r.Begun != nil:
		return append(dst, beginSummary(r)...)
	case len(r.Told) > 0:
		return append(dst, lang.Escape(r.Told[0])...)
	// The statement committed its own autocommit transaction. An external database (Real) may
	// report no timestamp.
	case r.Auto.CommitTS != 0, r.Real && r.Auto.Phases != 0:
		dst = append(append(dst, lang.Escape(r.Txn)...), ' ')
		return appendCommitSummary(dst, r.Auto.CommitTS, r.Auto.Phases, r.Auto.Participants)
	case r.Outcome == "rolledback" && isOfPlay(r): // the schedule names a transaction after its session
		return append(dst, lang.Escape(r.Session)+" has changed nothing"...)
	case r.Outcome == "rolledback" && r.Txn != "":
		return append(dst, lang.Escape(r.Txn)+" has changed nothing"...)
	case r.Anomalies != nil:
		return append(dst, "no anomaly"...)
	}
	return append(dst, lang.Escape(describeStatement(r.Stmt, r.Names))...)
}

func beginSummary(r *session.Result) string {
	b := r.Begun
	s := lang.Escape(r.Txn) + " began"
	if b.AsOf != 0 {
		s += ", reads as of " + timestamp.Format(b.AsOf)
	} else if b.StartTS != 0 {
		s += " at " + timestamp.Format(b.StartTS)[1:]
	}
	if b.Node != "" {
		s += ", " + lang.Escape(b.Node) + " coordinates"
	}
	return s
}

// describesItself reports whether a statement is the best description of its own effect.
func describesItself(s lang.Stmt) bool {
	switch s.(type) {
	case lang.Set, lang.Cluster, lang.Reset, lang.Split:
		return true
	}
	return false
}

// describeStatement describes the effect of a statement from its syntax alone. It returns "" if the
// effect depends on the cluster's state.
func describeStatement(s lang.Stmt, names nodename.Table) string {
	if describesItself(s) {
		return lang.CanonicalFor(s, names)
	}
	switch s := s.(type) {
	case lang.Use:
		if s.HasNode {
			return "session " + s.Session + " on " + s.Node.Name(names)
		}
		return "session " + s.Session
	case lang.Expect:
		return strings.Replace(lang.Canonical(s), "EXPECT ", "=> ", 1)
	}
	return describeFault(s, names)
}

// describeFault is describeStatement for fault injection, breakpoints and stepping.
func describeFault(s lang.Stmt, names nodename.Table) string {
	switch s := s.(type) {
	case lang.Kill:
		if s.Point != "" || s.Coordinator || s.All || s.Others != "" {
			return ""
		}
		return s.Node.Name(names) + " is down"
	case lang.KillClear:
		return "no crash point is armed"
	case lang.Drop:
		return fmt.Sprintf("%s from %v to %v will be lost", phrase.Next(s.N.V, "message"), s.From.Name(names),
			s.To.Name(names))
	case lang.Dup:
		return fmt.Sprintf("%s from %v to %v will arrive twice", phrase.Next(s.N.V, "message"),
			s.From.Name(names), s.To.Name(names))
	case lang.Delay:
		if s.By.D == 0 {
			return fmt.Sprintf("messages from %v to %v are no longer delayed", s.From.Name(names), s.To.Name(names))
		}
		return fmt.Sprintf("messages from %v to %v take %v longer", s.From.Name(names), s.To.Name(names), s.By.D)
	case lang.Latency:
		if s.Max.D == s.Min.D {
			return fmt.Sprintf("a message takes %v", s.Min.D)
		}
		return fmt.Sprintf("a message takes %v to %v", s.Min.D, s.Max.D)
	case lang.Disk:
		return fmt.Sprintf(diskMessages[s.State], s.Node.Name(names))
	case lang.Corrupt:
		return fmt.Sprintf("a bit of LSN %s is flipped: that record of %v is now corrupt", s.LSN, s.Node.Name(names))
	case lang.Resolve:
		outcome := "aborted"
		if s.Commit {
			outcome = "committed"
		}
		return fmt.Sprintf("%v now treats %v as %s: a heuristic decision", s.Node.Name(names), s.Txn, outcome)
	case lang.Auto:
		if s.On {
			return "a statement runs until it ends or waits"
		}
		return "nothing happens without STEP or RUN"
	case lang.Break:
		if s.HasNode {
			return fmt.Sprintf("the cluster will pause when %v reaches %s", s.Node.Name(names), s.Point)
		}
		return fmt.Sprintf("the cluster will pause when a node reaches %s", s.Point)
	case lang.BreakClear:
		return "no breakpoint is set"
	}
	return ""
}

// diskMessages describes each state that DISK can set.
var diskMessages = map[lang.DiskState]string{
	lang.DiskFull: "the disk of %v is full: it votes no, but still logs decisions",
	lang.DiskFail: "each sync on %v will fail and crash the node",
	lang.DiskOK:   "the disk of %v works again",
}
