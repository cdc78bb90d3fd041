package base

import (
	"slices"
	"strconv"
	"strings"
)

// Facts is the content of a message, log record or trace line as structured data. Fields that do
// not apply are zero. The struct is comparable, so a list is a string of space-separated names.
type Facts struct {
	Request string // the operation that is requested or waiting: PUT, PREPARE
	Key     string
	Value   string // the value read or written
	Who     string // the holders ("T3 T4"), a probe's path, or a node that timed out ("n2")
	Status  string // a state or result: yes, no, committed, aborted, pending, in doubt, ...
	Why     string // the reason for a no vote or an abort
	Text    string // if set, what String returns instead of formatting the fields
	TS      uint64 // the timestamp concerned
	// Count is a number whose meaning the kind of event gives: a count of messages, an LSN, a Raft
	// term, a clock's rate, a duration in nanoseconds, or a second timestamp.
	Count uint64
	Index uint64 // of a Raft entry; of the first that a message carries, or the one it acknowledges
}

// String formats the facts as the trace prints them. Keys and values are not quoted.
func (f *Facts) String() string {
	if f.Text != "" {
		return f.Text
	}
	status := f.Status
	if f.Why != "" {
		status += ": " + f.Why
	}
	ts := ""
	if f.TS != 0 {
		ts = TS(f.TS).String()
	}
	return JoinWords(f.Request, f.Key, f.Value, f.Who, status, ts)
}

// JoinWords joins the non-empty words with spaces.
func JoinWords(words ...string) string {
	return strings.Join(slices.DeleteFunc(words, func(w string) bool { return w == "" }), " ")
}

// ArrowChain turns a space-separated list of names into "T1 → T2 → T3".
func ArrowChain(names string) string { return strings.ReplaceAll(names, " ", " → ") }

// JoinNames returns the names of the items separated by spaces, the list format of Facts.
func JoinNames[T interface{ String() string }](list ...T) string {
	names := make([]string, len(list))
	for i, x := range list {
		names[i] = x.String()
	}
	return strings.Join(names, " ")
}

// ListSeparator separates the lists in a list of lists, such as the sides of a partition.
const ListSeparator = " | "

// SplitTxns is the inverse of JoinNames for transactions. It returns their numbers.
func SplitTxns(names string) (ids []uint64) {
	for name := range strings.FieldsSeq(names) {
		id, _ := strconv.ParseUint(name[1:], 10, 64)
		ids = append(ids, id)
	}
	return ids
}

// Repair is what the trace records of a Raft follower that takes entries that it has missed, or
// that replace its own. It belongs to the first record that the leader's message makes it append.
type Repair struct {
	// Leader has sent the message, in Term.
	Leader NodeID
	Term   uint64
	// LastIndex is the index of the last entry that the message brings.
	LastIndex uint64
	// The follower discards the entries from FirstDiscarded on, which have DiscardedTerms.
	FirstDiscarded uint64
	DiscardedTerms []uint64
	// HasDiverged means that the follower had applied an entry that the leader lacks (rule Z3).
	HasDiverged bool
}
