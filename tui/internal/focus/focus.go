// Package focus decides what a step of the dashboard is about: the transactions, keys and nodes
// that its statements touched or that its caption names. The layout, the cards, the picture and the
// alarms all follow this one decision.
//
// A step is what one key press or one typed line has run. Its caption is the text with which a
// script explains it. The trace lists the cluster's events. Transaction 0 and message 0 stand for
// none.
package focus

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"conclave/engine"
	"conclave/engine/operation"
	"conclave/engine/view"
	"conclave/explain/sequence"
	"conclave/repl/lang"
	"conclave/repl/lang/play"
	"conclave/repl/result"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// Focus is the subject of a step. Each list starts with its most important item.
type Focus struct {
	Session string
	// Txns starts with the transaction of the last statement. The others block it, have sent a
	// message in this step, or are named by the caption.
	Txns   []uint64
	Keys   []string
	Nodes  []string
	Ranges []string // the ranges of Keys
}

// Txn returns the transaction in focus, or 0.
func (f *Focus) Txn() uint64 {
	if len(f.Txns) == 0 {
		return 0
	}
	return f.Txns[0]
}

// IsPartOfTxn reports whether st begins a transaction, runs in one, or ends one.
func IsPartOfTxn(st lang.Stmt) bool {
	return lang.RowOf(st).Does.Has(lang.Begins | lang.Transactional | lang.Ends)
}

// Step is what a step did, and the state of the cluster after it.
type Step struct {
	Results []*result.Result // oldest first
	Caption []string
	Trace   []engine.TraceView // the latest events, without those that the script hides
	Digest  *sequence.Tail     // tells which crashes, restarts and partitions are among them
	From    uint64             // the sequence number of the step's first event
	Nodes   []string
	Ranges  []engine.RangeView
	Keys    map[string]bool // the keys that a word may refer to

	Unfinished   []engine.TxnView // the transactions that have not ended
	IsReplicated bool
}

// Limits on a focus. The least important transactions and keys are left out.
const maxTxns, maxKeys = 4, 8

// Of returns the focus of a step. It adds keys and nodes in order of importance: what the caption
// names comes before what the statements name, and that before what the events have touched.
func Of(s *Step) (f Focus) {
	events := s.Trace
	for len(events) > 0 && events[0].Seq < s.From {
		events = events[1:]
	}
	// After a LOAD, which runs a workload, the latest transaction is only one of thousands.
	if slices.ContainsFunc(s.Results, func(r *result.Result) bool { return r.Load != nil }) {
		events = nil
	} else {
		f.addTxns(s, events)
	}
	for _, line := range s.Caption {
		if isExample := strings.HasPrefix(line, " "); !isExample {
			f.addNames(s, line)
		}
	}
	for _, r := range slices.Backward(s.Results) {
		f.Session = cmp.Or(f.Session, r.Session)
		f.addNames(s, r.Statement)
		for _, p := range r.Pairs[:min(len(r.Pairs), maxKeys)] {
			f.addKey(s, p.Key)
		}
	}
	for _, e := range slices.Backward(events) {
		if e.Txn != 0 {
			f.addKey(s, e.Key())
		}
	}
	// What the transaction in focus has touched in earlier steps is in focus too.
	for _, e := range slices.Backward(s.Trace) {
		if e.Txn != 0 && e.Txn == f.Txn() {
			f.addKey(s, e.Key())
			add(&f.Nodes, e.Node)
		}
	}
	for _, e := range slices.Backward(events) {
		add(&f.Nodes, e.Node)
	}
	f.Txns = f.Txns[:min(len(f.Txns), maxTxns)]
	return f
}

// addTxns adds the transactions of a step: that of its last statement, and those that have sent
// messages. A step with neither a transaction nor a message, such as a caption, keeps the latest
// transaction that is not a plain read (an autocommit GET or SCAN that has succeeded without a
// wait).
func (f *Focus) addTxns(s *Step, events []engine.TraceView) {
	plainReads := findPlainReads(s.Trace)
	checks := checkingReads(s.Results, plainReads)
	// Only the last result that has a transaction counts.
	for _, r := range slices.Backward(s.Results) {
		txn := txnOf(r, events)
		if isCheckingRead := checks[ParseTxn(r.Txn)]; txn == 0 || isCheckingRead {
			continue
		}
		add(&f.Txns, txn)
		if r.WaitsFor != nil {
			add(&f.Txns, r.WaitsFor.Txn)
		}
		// A statement such as WHY T4 is about that transaction alone. By is "" unless another
		// statement has run it.
		if asksAboutTxn := r.Subject != "" && r.By == ""; asksAboutTxn {
			return
		}
		break
	}
	hasMessages := false
	for _, e := range slices.Backward(events) {
		if e.Message == 0 || checks[e.Txn] {
			continue
		}
		// A node that recovers may send itself a message about a transaction that is long over.
		if isLocal := e.Node == e.Peer; !isLocal || !s.isOver(e.Txn) {
			hasMessages = true
			add(&f.Txns, e.Txn)
		}
	}
	// Messages of no transaction, as in an election, leave the focus empty.
	if f.Txns != nil || hasMessages {
		return
	}
	for i := range slices.Backward(s.Trace) {
		if txn := s.Trace[i].Txn; txn != 0 && !plainReads[txn] {
			if !s.isOver(txn) {
				add(&f.Txns, txn)
			}
			return
		}
	}
}

// txnOf returns the transaction that a result is about, or 0.
func txnOf(r *result.Result, events []engine.TraceView) uint64 {
	// Subject is the transaction that STATUS, DIAGRAM or WHY describes. In a result of PLAY, it is
	// an operation of the schedule instead.
	name := r.Subject
	if r.By == play.By {
		name = r.Txn
	}
	if _, isRollback := r.Stmt.(lang.Rollback); isRollback {
		name = lastRolledBack(events)
	}
	if name == "" && IsPartOfTxn(r.Stmt) {
		name = r.Txn
	}
	return ParseTxn(name)
}

// isOver reports whether a transaction should leave the focus: it has finished, and a fault or a
// repair that does not concern it has followed. The screen then shows the caption's subject, or the
// replicas' election. With neither a caption nor replicas it has nothing better to show, so the
// transaction stays.
func (s *Step) isOver(txn uint64) bool {
	isUnfinished := slices.ContainsFunc(s.Unfinished, func(t engine.TxnView) bool {
		return t.Txn == txn
	})
	hasOtherSubject := s.Caption != nil || s.IsReplicated
	// The fault must follow the transaction's last message, and be in Trace.
	searchFrom := s.Trace[0].Seq
	return !isUnfinished && hasOtherSubject && s.Digest.HasFaultAfter(txn, searchFrom)
}

// lastRolledBack returns the name of the transaction that was rolled back last, or "". The result
// of a ROLLBACK does not have it.
func lastRolledBack(events []engine.TraceView) string {
	for i := range slices.Backward(events) {
		e := &events[i]
		if e.EventKind() == engine.TraceReply && e.ReplyType() == view.ReplyRolledBack {
			return phrase.Txn(e.Txn)
		}
	}
	return ""
}

// findPlainReads returns the autocommit reads that have succeeded without a wait.
func findPlainReads(trace []engine.TraceView) map[uint64]bool {
	hasRead, hasDoneMore, plainReads := map[uint64]bool{}, map[uint64]bool{}, map[uint64]bool{}
	for i := range trace {
		e := &trace[i]
		isSubmit := e.EventKind() == engine.TraceSubmit
		switch {
		case isSubmit && operation.Named(e.Statement()).OnlyReads():
			hasRead[e.Txn] = true
			// The transaction is not a plain read until it commits.
			plainReads[e.Txn] = false
		case isSubmit, e.EventKind() == engine.TraceWait:
			hasDoneMore[e.Txn] = true
		case e.EventKind() == engine.TraceReply && e.ReplyType() == view.ReplyCommitted:
			plainReads[e.Txn] = hasRead[e.Txn] && !hasDoneMore[e.Txn]
		}
	}
	return plainReads
}

// checkingReads returns the plain reads that only check the effect of an earlier statement of the
// step: of a commit, a rollback, a repair, or a statement that lets events run. That statement
// keeps the focus.
func checkingReads(results []*result.Result, plainReads map[uint64]bool) map[uint64]bool {
	checks, hasEffect := map[uint64]bool{}, false
	for _, r := range results {
		txn := ParseTxn(r.Txn)
		switch r.Stmt.(type) {
		case lang.Commit, lang.Rollback, lang.Recover, lang.RecoverService, lang.Heal, lang.Run,
			lang.Auto:
			hasEffect = true
		default:
			// A read that has waited began before the effect.
			checks[txn] = hasEffect && plainReads[txn] && !r.Resumed
			isAutocommitWrite := r.Auto.CommitTS != 0 && !plainReads[txn]
			hasEffect = hasEffect || isAutocommitWrite
		}
	}
	return checks
}

// addNames adds the nodes, transactions and keys that text names. The key bob may be written Bob.
func (f *Focus) addNames(s *Step, text string) {
	// Only so many bytes are read. Keys do not count, so that their length decides nothing.
	room := 500
	for word := range kvtext.Words(text[:min(len(text), room+maxKeys*kvtext.MaxKey)]) {
		if key := strings.Trim(word, `"`); s.Keys[key] && !slices.Contains(s.Nodes, key) {
			f.addKey(s, key)
			continue
		}
		f.addNamesInWord(s, word[:min(len(word), room)])
		if room -= len(word) + len(" "); room <= 0 {
			return
		}
	}
}

// addNamesInWord adds the names that punctuation separates, as in "r1(bob),".
func (f *Focus) addNamesInWord(s *Step, text string) {
	for _, word := range strings.FieldsFunc(text, func(r rune) bool {
		return !unicode.In(r, unicode.Letter, unicode.Mark, unicode.Digit) && !strings.ContainsRune("/_-", r)
	}) {
		lower := strings.ToLower(word)
		switch {
		case slices.Contains(s.Nodes, word):
			add(&f.Nodes, word)
		case s.Keys[word]:
			f.addKey(s, word)
		case s.Keys[lower]:
			f.addKey(s, lower)
		default:
			add(&f.Txns, ParseTxn(word))
		}
	}
}

// addKey adds a key, with its range and that range's node.
func (f *Focus) addKey(s *Step, key string) {
	if key != "" && len(f.Keys) < maxKeys {
		r := view.RangeOf(s.Ranges, key)
		add(&f.Keys, key)
		add(&f.Ranges, r.Range)
		add(&f.Nodes, r.Node)
	}
}

// add appends item to a list, unless it is zero or already there.
func add[T comparable](list *[]T, item T) {
	var zero T
	if item != zero && !slices.Contains(*list, item) {
		*list = append(*list, item)
	}
}

// ParseTxn returns the ID in a name such as "T4", and 0 for any other word, such as "4".
func ParseTxn(name string) (id uint64) {
	if strings.HasPrefix(name, "T") {
		id, _ = phrase.ParseTxn(name)
	}
	return id
}
