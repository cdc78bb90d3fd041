package lang

import (
	"strings"

	"conclave/engine/crashpoint"
	"conclave/engine/errcode"
	"conclave/engine/protocol"
	"conclave/engine/protocol/anomaly"
	"conclave/engine/protocol/defaults"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/safety"
)

// Timers returns the names of the settings that STEP accepts as timers.
func Timers() []string {
	return []string{"vote-timeout", "inquiry", "lock-lease", "lock-timeout", "lock-ttl"}
}

// Setting is a setting of SET and SHOW.
type Setting struct {
	Name    string
	Default string
	Values  []string // its keyword values; empty for a duration
	Max     bool     // a second duration may follow
	Count   bool     // it also accepts an integer
	Bound   bool     // a rarely used limit, which SHOW omits while it has its default value
	Summary string
}

// describeValues describes the valid values, for an error message.
func (s Setting) describeValues() string {
	if s.Count {
		return orList(append(append([]string(nil), s.Values...), "an integer"))
	}
	return orList(s.Values)
}

var onOff = []string{"on", "off"}

var settings = []Setting{
	{Name: "isolation", Default: "snapshot",
		Values:  []string{string(Snapshot), string(Serializable), string(ReadCommitted)},
		Summary: "the default isolation level of BEGIN and autocommit"},
	{Name: "mode", Default: "optimistic",
		Values:  []string{string(Optimistic), string(Pessimistic), string(TwoPhaseLocking)},
		Summary: "the default locking mode of BEGIN and autocommit"},
	{Name: "deadlock", Default: "detect", Values: []string{"detect", "wait-die", "wound-wait"},
		Bound: true,
		Summary: "detect: abort one transaction of each wait-for cycle; wait-die: abort one that " +
			"would wait for an older one; wound-wait: abort one for which an older one would wait"},
	{Name: "dialect", Default: "conclave", Values: []string{"conclave", "postgres"}, Bound: true,
		Summary: "postgres: SQL behaves as in PostgreSQL; it also sets isolation and mode"},
	{Name: "one-phase", Default: "on", Values: onOff, Summary: "off: single-range transactions " +
		"also use both phases, except under protocol none"},
	{Name: "abort-record", Default: "off", Values: onOff, Bound: true,
		Summary: "on: a prepared participant appends ABORTED when it aborts, without forcing it"},
	{Name: "protocol", Default: protocol.TwoPhase.String(), Values: protocol.Names(),
		Summary: protocolSummary()},
	{Name: "ask-peers", Default: "on", Values: onOff, Bound: true,
		Summary: "off: a participant in doubt asks only the coordinator"},
	{Name: "votes", Default: "until-no", Values: []string{"until-no", "all"}, Bound: true,
		Summary: "all: the coordinator waits for the other votes even after a no"},
	{Name: "without", Default: safety.Nothing.String(), Values: safety.Names(), Bound: true,
		Summary: "a rule to leave out of its protocol, to watch what goes wrong; set it before the " +
			"first transaction. HELP WITHOUT lists the rules"},
	{Name: "prepare", Default: "parallel", Values: []string{"parallel", "ordered"},
		Summary: "parallel: send PREPARE to all participants at once; ordered: one at a time, in " +
			"key order"},
	{Name: "gc", Default: "off", Values: onOff,
		Summary: "on: garbage-collect versions that no snapshot can read"},
	{Name: "sync", Default: "0s", Summary: "the duration of a log sync"},
	{Name: "latency", Default: "0s", Max: true, Summary: "the network latency of a message"},
	{Name: "checkpoint", Default: "on", Values: onOff,
		Summary: "whether a large log is checkpointed automatically"},
	{Name: "history", Default: "on", Values: onOff, Count: true,
		Summary: "whether the history for CHECK is recorded; n keeps at least the last n " +
			"transactions, also for STATUS"},
	{Name: "vote-timeout", Default: defaults.VoteTimeout.String(),
		Summary: "how long to wait for a reply before giving up on a node; at least 8 times the " +
			"maximum latency"},
	{Name: "inquiry", Default: defaults.Inquiry.String(),
		Summary: "the retransmission interval; doubles, up to 10s, while there is no reply; at " +
			"least " +
			"4 times the maximum latency"},
	{Name: "lock-lease", Default: defaults.LockLease.String(),
		Summary: "how long a contended lock is kept while its holder's coordinator is " +
			"unreachable; " +
			"at least 8 times the maximum latency"},
	{Name: "lock-timeout", Default: "0s", Bound: true,
		Summary: "how long a statement waits for locks before it fails with LOCKED; 0s means no " +
			"limit. Does not apply to COMMIT or to non-locking reads"},
	{Name: "election", Default: defaults.Election.String(),
		Summary: "the Raft election timeout, randomized between one and two times this value; at " +
			"least 4 times the maximum latency. With REPLICAS, vote-timeout is at least 6 times " +
			"this value"},
	{Name: "raft", Default: "thesis", Values: []string{"thesis", "paper"}, Bound: true,
		Summary: "paper: no PreVote and no CheckQuorum, as answer keys assume. An isolated node then " +
			"raises its term, and a leader without a quorum does not step down"},
	{Name: "leader-lease", Default: "0s", Bound: true,
		Summary: "how long a new Raft leader waits, so that a leader can serve reads without a " +
			"quorum for nine tenths of that time; 0s means no leases"},
	{Name: "lock-ttl", Default: defaults.LockTTL.String(), Bound: true,
		Summary: "the age from which another transaction may roll back an undecided Percolator lock"},
	{Name: "timestamps", Default: timestamp.Oracle.String(), Values: timestamp.Names(), Bound: true,
		Summary: "where timestamps come from; set it before the first transaction. oracle: one " +
			"counter; local: the coordinator's clock; hlc: hybrid logical clocks; truetime: clocks " +
			"with commit wait"},
	{Name: "max-offset", Default: defaults.MaxOffset.String(), Bound: true,
		Summary: "the assumed bound on the difference of any two clocks, under hlc and truetime"},
	{Name: "keepalive", Default: "10s",
		Summary: "how long a coordinator keeps the open transaction of a crashed client"},
	{Name: "journal", Default: "on", Values: onOff, Count: true, Bound: true,
		Summary: "whether statements are recorded for BACK and SAVE; n discards the journal " +
			"after n statements, until the next CLUSTER or RESET"},
	{Name: "trace", Default: "10000", Count: true, Bound: true,
		Summary: "how many events TRACE keeps; at least 1000"},
}

func protocolSummary() string {
	var parts []string
	for _, id := range protocol.Selectable() {
		parts = append(parts, id.String()+": "+id.Describe().Summary)
	}
	return "the commit protocol across ranges. " + strings.Join(parts, "; ")
}

// Settings returns the settings in HELP order.
func Settings() []Setting { return append([]Setting(nil), settings...) }

// SettingNames returns the names of the settings.
func SettingNames() []string { return namesOf(settings, func(s Setting) string { return s.Name }) }

// SettingValues returns a setting's keyword values, or nil for a duration.
func SettingValues(name string) []string {
	for _, s := range settings {
		if fold(s.Name, name) {
			return append([]string(nil), s.Values...)
		}
	}
	return nil
}

// Points returns the names of the crash points.
func Points() []string {
	return namesOf(crashpoint.All(), func(p crashpoint.Descriptor) string { return p.Name })
}

// ErrorCode is an error code that a statement can return.
type ErrorCode struct{ Code, Summary string }

var codes = []ErrorCode{
	{errcode.Syntax, "the line cannot be parsed; the message says what was expected, and where"},
	{errcode.Limit, "a key, value, line or number is out of range, or SOURCE or services do not end"},
	{errcode.NoTxn, "the statement requires an open transaction or saga"},
	{errcode.TxnOpen, "BEGIN inside a transaction; SET TRANSACTION after a read or write; PREPARE " +
		"with " +
		"a name in use"},
	{errcode.TxnAborted, "the transaction has failed; end it with ROLLBACK. From COMMIT, it has " +
		"ended: it had failed, or a participant of ENLIST voted no"},
	{errcode.ReadOnly, "a write, LOCK or ENLIST in a read-only transaction"},
	{errcode.NotInteger, "INCR of a value that is not a 64-bit integer, or the sum overflows"},
	{errcode.ConditionFailed, "CPUT found a value other than the expected one"},
	{errcode.Conflict, "the transaction conflicted with another, lost a lock or met VOTE NO, and was aborted; " +
		"retry it. Under protocol none, a part may have committed"},
	{errcode.Deadlock, "the transaction was aborted to end or prevent a deadlock; retry it. " +
		"Under protocol none, a part may have committed"},
	{errcode.Locked, "NOWAIT found a lock, or lock-timeout expired; an open transaction is unchanged, " +
		"except that it fails in the postgres dialect"},
	{errcode.Unavailable, "a required node refused the request or did not reply; " +
		"the statement had no effect, unless the error reports a partial commit, as under protocol none"},
	{errcode.OutcomeUnknown, "the transaction may or may not have committed; " +
		"STATUS shows the outcome later"},
	{errcode.Busy, "the session is waiting, or the range is in use (SPLIT) or being moved"},
	{errcode.NoSuchNode, "the cluster has no node of that name"},
	{errcode.NoSuchSession, "no session of that name has been used"},
	{errcode.NoSuchTxn, "no such transaction or prepared name, or RESOLVE of a transaction that is " +
		"not " +
		"in doubt on that node"},
	{errcode.NoSuchSavepoint, "the transaction has no savepoint of that name; nothing has changed, " +
		"except that it fails in the postgres dialect"},
	{errcode.NoSuchParticipant, "ENLIST of a name that no --participant flag has given"},
	{errcode.NoSuchPoint, "no crash point of that name; HELP POINTS lists them"},
	{errcode.NoSuchMessage, "no such message is in flight; MESSAGES lists them"},
	{errcode.NoSuchLesson, "no such lesson or exercise; LESSON and EXERCISE list them"},
	{errcode.NodeUp, "RECOVER of a node or service that is running"},
	{errcode.NodeDown, "KILL, BEGIN ON, CHECKPOINT or RESOLVE on a node that is down"},
	{errcode.Corrupt, "RECOVER of a node whose log is corrupt before its last record"},
	{errcode.Expectation, "the result does not match EXPECT"},
	{errcode.Invariant, "an INVARIANT is violated"},
	{errcode.Anomaly, "CHECK found an anomaly"},
	{errcode.NotChecked, "a check has missed a part of the run, and gives no verdict"},
	{errcode.Stuck, "a saga cannot be compensated: a compensation has failed, or a step has none"},
	{errcode.IO, "a file cannot be read or written; DASHBOARD without a terminal or a counterexample"},
	{errcode.NoSuchTable, "there is no such table or index; TABLES lists them"},
	{errcode.TableExists, "the name of a new table or index is in use, " +
		"or plain keys exist under its prefix"},
	{errcode.NoSuchColumn, "the table has no such column; TABLES t lists them"},
	{errcode.Type, "a SQL value has the wrong type, or a division by zero or an overflow occurred"},
	{errcode.ForeignKey, "a row references one that does not exist, or a referenced row or table " +
		"would be removed"},
	{errcode.NotNull, "NULL in a column that is NOT NULL or part of the primary key"},
	{errcode.Unique, "two rows would have the same primary key, or the same value in a unique index"},
	{errcode.CheckFailed, "a row would violate a CHECK constraint"},
	{errcode.Reserved, "a write of a key would damage a table; a table is named saga or when, or a schema like a system schema"},
	{errcode.Unsupported, "conclave lacks this SQL feature, or cannot run the statement here: on " +
		"PostgreSQL or etcd (--store), in a data folder (--data), under the current settings, with " +
		"or without ENLIST's participants, or outside an exercise. The message says which"},
}

// Codes returns the error codes in HELP order.
func Codes() []string { return namesOf(codes, func(c ErrorCode) string { return c.Code }) }

// Anomaly is a kind of anomaly that CHECK reports, and its description.
type Anomaly struct{ Name, Summary string }

// Anomalies returns the names of the anomalies.
func Anomalies() (names []string) {
	return namesOf(anomaly.Kinds, func(a anomaly.Kind) string { return a.Name })
}

// namesOf returns the name of each item of a table.
func namesOf[T any](table []T, name func(T) string) []string {
	names := make([]string, len(table))
	for i, item := range table {
		names[i] = name(item)
	}
	return names
}
