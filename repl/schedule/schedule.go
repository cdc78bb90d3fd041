package schedule

import (
	"fmt"
	"slices"
	"strings"

	"conclave/repl/lang"
	"conclave/util/text/phrase"
)

// Schedule is a schedule to classify. The Kind of a step is 'r' (read), 'w' (write), 'c' (commit) or 'a' (abort).
type Schedule struct {
	written   []lang.Action // the steps as they were given
	steps     []lang.Action // without locks, and with a commit or abort for every transaction
	isPartial bool          // a transaction without a written end is still active
	active    []int         // those transactions, sorted; their commits are added after all other steps
	added     []string      // the commits that New added
	end       map[int]int   // the index of each transaction's commit or abort
	committed []int         // the transactions that commit, sorted
	graph     *graph        // their precedence graph

	// withBegins holds the written steps together with the begin steps, which only Play needs.
	withBegins []lang.Action
}

// New returns the schedule of these steps. A transaction with no commit or abort commits right
// after its last step.
func New(steps []lang.Action) *Schedule { return Of(lang.Schedule{Steps: steps}) }

// Of is like New, but after a final ellipsis such a transaction is still active.
func Of(st lang.Schedule) *Schedule {
	s := complete(st)
	s.graph = s.precedence()
	s.withBegins = st.StepsWithBegins()
	return s
}

// complete returns the schedule with an end for each transaction, and without its graph.
func complete(st lang.Schedule) *Schedule {
	s := &Schedule{written: st.Steps, isPartial: st.IsPartial, end: map[int]int{}}
	steps := withoutLocks(st.Steps)
	last := map[int]int{}
	for i, step := range steps {
		last[step.Txn] = i
	}
	for i, step := range steps {
		s.appendStep(step)
		switch {
		case last[step.Txn] != i, step.Ends():
		case s.isPartial:
			s.active = append(s.active, step.Txn)
		default:
			s.addCommit(step.Txn)
		}
	}
	slices.Sort(s.active)
	for _, txn := range s.active {
		s.addCommit(txn)
	}
	slices.Sort(s.committed)
	return s
}

func (s *Schedule) appendStep(step lang.Action) {
	if step.Ends() {
		s.end[step.Txn] = len(s.steps)
	}
	if step.Kind == 'c' {
		s.committed = append(s.committed, step.Txn)
	}
	s.steps = append(s.steps, step)
}

func (s *Schedule) addCommit(txn int) {
	commit := lang.Action{Kind: 'c', Txn: txn}
	s.appendStep(commit)
	s.added = append(s.added, commit.String())
}

// Assumptions returns a note for each assumption on which the result of Verdicts depends.
func (s *Schedule) Assumptions() (notes []string) {
	hasLocks := slices.ContainsFunc(s.written, lang.Action.IsLocking)
	if hasLocks && slices.ContainsFunc(s.written, isAccess) {
		notes = append(notes, "the rows from serial to strict-2pl ignore the given locks")
	} else if hasLocks {
		notes = append(notes, "with no r or w, S counts as a read, and X as a read and a write")
	}
	if s.active != nil {
		who := phrase.Who(strings.Fields(names(s.active)), "has no c or a, and is", "have no c or a, and are")
		notes = append(notes, who+" taken to be still active")
	} else if s.added != nil {
		notes = append(notes, "a transaction without c or a commits right after its last step"+s.describeAsPartial())
	}
	return notes
}

// describeAsPartial returns a sentence if recoverability depends on the added commits although other ends are
// written, or else "".
func (s *Schedule) describeAsPartial() string {
	if !slices.ContainsFunc(s.written, lang.Action.Ends) {
		return ""
	}
	holds := complete(lang.Schedule{Steps: s.written, IsPartial: true}).recoverable().Holds
	if holds == s.recoverable().Holds {
		return ""
	}
	return `. A final "..." leaves it active instead, and gives recoverable: ` + holds
}

// Verdict says whether a schedule has a property.
type Verdict struct {
	Property string
	Holds    string // "yes", "no" or "unknown"
	Because  string // the witness: a step, an order or a cycle
	Rule     string // the definition of the property
	Reason   string // the explanation, in sentences

	// LinearBecause replaces Because in linear text. It is "" unless Because draws a cycle.
	LinearBecause string
}

// properties lists the properties that Verdicts checks.
var properties = []struct {
	name  string
	check func(*Schedule) Verdict
	rule  string
}{
	{"serial", (*Schedule).serial, "each transaction ends before the next one begins"},
	{"conflict-serializable", (*Schedule).conflictSerializable, "the precedence graph has no cycle"},
	{"view-serializable", (*Schedule).viewSerializable,
		"some serial order has the same reads and final writes"},
	{"recoverable", (*Schedule).recoverable,
		"a transaction commits only after those that it read from"},
	{"cascadeless", (*Schedule).cascadeless, "no transaction reads another's uncommitted write"},
	{"strict", (*Schedule).strict, "no transaction reads or overwrites another's uncommitted write"},
	{"strict-2pl", (*Schedule).strict2PL, "no step waits if every lock is held until commit or abort"},
}

// Verdicts checks the schedule for each property.
func (s *Schedule) Verdicts() (all []Verdict) {
	for _, p := range properties {
		v := p.check(s)
		v.Property, v.Rule = p.name, p.rule
		all = append(all, v)
	}
	return all
}

// yes and no build a verdict from its witness and a formatted explanation.
func yes(because, reason string, args ...any) Verdict {
	return Verdict{Holds: "yes", Because: because, Reason: fmt.Sprintf(reason, args...)}
}

func no(because any, reason string, args ...any) Verdict {
	return Verdict{Holds: "no", Because: fmt.Sprint(because), Reason: fmt.Sprintf(reason, args...)}
}

// endOf returns the commit or abort of a transaction.
func (s *Schedule) endOf(txn int) lang.Action { return s.steps[s.end[txn]] }

// isActive reports whether a transaction is still active after the last written step.
func (s *Schedule) isActive(txn int) bool { return slices.Contains(s.active, txn) }

// describeEnd names the commit or abort of a transaction in a sentence.
func (s *Schedule) describeEnd(txn int) string {
	if s.isActive(txn) {
		return fmt.Sprintf("the end of T%d", txn)
	}
	return s.endOf(txn).String()
}

// isAdded reports whether a step is a commit that New has added.
func (s *Schedule) isAdded(step lang.Action) bool {
	return step.Ends() && slices.Contains(s.added, step.String())
}

func (s *Schedule) commits(txn int) bool { return s.endOf(txn).Kind == 'c' }

// conflict reports whether two steps conflict.
func conflict(a, b lang.Action) bool {
	return a.Txn != b.Txn && a.Item == b.Item && (a.Kind == 'w' || b.Kind == 'w')
}

// initial is the index that represents an item's value before the schedule.
const initial = -1

// lastWrite returns the index of the last write of item that precedes the step at index before, or
// initial if there is none. It considers only the transactions for which include is true.
func (s *Schedule) lastWrite(item string, before int, include func(txn int) bool) int {
	for i, step := range slices.Backward(s.steps[:before]) {
		if step.Kind == 'w' && step.Item == item && include(step.Txn) {
			return i
		}
	}
	return initial
}

// names formats transactions as "T2 T1".
func names(txns []int) string {
	words := make([]string, len(txns))
	for i, t := range txns {
		words[i] = fmt.Sprintf("T%d", t)
	}
	return strings.Join(words, " ")
}

// String returns the steps in textbook notation.
func (s *Schedule) String() string {
	return strings.TrimPrefix(lang.Canonical(lang.Schedule{Steps: s.steps}), "SCHEDULE ")
}
