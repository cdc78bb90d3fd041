package session

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/session/internal/settings"
	"conclave/util/text/phrase"
)

// fakeStore is a scripted Store: each submitted operation follows the next plan. Time advances only
// as the plans say. calls logs the requests.
type fakeStore struct {
	nodes, live []string
	plans       []plan
	calls       []string
	last        uint64 // the last transaction ID
	now         int64
	unblocked   []*fakeTicket // completed by the next Settle
	finished    []Ticket
	settled     func(k Ticket) bool // called by Settle for a ticket that hangs
	awaited     func(k Ticket)
	interrupts  int
}

// plan scripts one operation.
type plan struct {
	result   engine.Result
	wait     *engine.Wait      // it blocks on this
	hangs    bool              // it neither completes nor blocks until it is interrupted
	attempts int               // transactions that an autocommit statement takes; 0 means 1
	fails    bool              // it leaves the transaction failed
	at       time.Duration     // its completion time
	unblocks []*fakeTicket     // tickets that complete in the same Settle, in order
	cancel   error             // returned by Cancel
	onCancel func(*fakeTicket) // called by Cancel
	keep     **fakeTicket      // receives the ticket
}

type fakeTxn struct {
	s     *fakeStore
	id    uint64
	node  string
	state string
	wrote bool
}

type fakeTicket struct {
	s    *fakeStore
	txn  *fakeTxn
	plan plan
	done bool
	at   int64
}

func newFake(plans ...plan) *fakeStore {
	nodes := []string{"n1", "n2", "n3"}
	return &fakeStore{nodes: nodes, live: nodes, plans: plans}
}

func (s *fakeStore) begin(node string) *fakeTxn {
	s.last++
	return &fakeTxn{s: s, id: s.last, node: node, state: "active"}
}

func (s *fakeStore) Begin(o engine.TxnOptions) (Txn, error) {
	s.calls = append(s.calls, fmt.Sprintf("begin %s on %s", o.Isolation, o.Node))
	return s.begin(o.Node), nil
}

func (s *fakeStore) SubmitAuto(o engine.TxnOptions, op engine.Op) Ticket {
	t := s.begin(o.Node)
	k := t.submit(op)
	for i := 1; i < k.plan.attempts; i++ {
		k.txn = s.begin(o.Node)
	}
	return k
}

func (t *fakeTxn) submit(op engine.Op) *fakeTicket {
	s := t.s
	s.calls = append(s.calls, fmt.Sprintf("T%d op %d %s", t.id, op.Kind, op.Key))
	k := &fakeTicket{s: s, txn: t}
	if op.Kind == engine.OpRollback {
		return k
	}
	if len(s.plans) > 0 {
		k.plan, s.plans = s.plans[0], s.plans[1:]
	}
	if k.plan.keep != nil {
		*k.plan.keep = k
	}
	return k
}

func (s *fakeStore) end(k *fakeTicket) {
	k.done, k.at = true, int64(k.plan.at)
	s.now = max(s.now, k.at)
	if k.plan.fails {
		k.txn.state = "failed"
	}
}

func (s *fakeStore) Settle(k Ticket) bool {
	if k != nil {
		if f := k.(*fakeTicket); f.plan.wait == nil && !f.plan.hangs {
			s.end(f)
			s.unblocked = append(s.unblocked, f.plan.unblocks...)
		} else if f.plan.hangs {
			return s.settled(k)
		}
	}
	for _, f := range s.unblocked {
		s.end(f)
		s.finished = append(s.finished, f)
	}
	s.unblocked = nil
	return true
}

func (s *fakeStore) Await(k Ticket) bool {
	if s.awaited != nil {
		s.awaited(k)
	}
	return s.Settle(nil)
}

func (s *fakeStore) Finished() []Ticket {
	list := s.finished
	s.finished = nil
	return list
}

func (s *fakeStore) Interrupt() { s.interrupts++ }

func (s *fakeStore) Status(txn uint64) (engine.StatusView, error) {
	if txn > s.last {
		return engine.StatusView{}, &engine.Error{Kind: engine.ErrNoSuchTxn, Message: "no such"}
	}
	return engine.StatusView{Txn: txn, Outcome: "committed", CommitTS: 7, Phases: -1,
		Records: []engine.NodeRecord{{Node: "n1", Record: "COMMIT"}}}, nil
}

func (s *fakeStore) Now() int64          { return s.now }
func (s *fakeStore) LiveNodes() []string { return s.live }
func (s *fakeStore) NodeNames() []string { return s.nodes }

func (t *fakeTxn) ID() uint64                 { return t.id }
func (t *fakeTxn) Node() string               { return t.node }
func (t *fakeTxn) StartTS() uint64            { return t.id * 10 }
func (t *fakeTxn) State() string              { return t.state }
func (t *fakeTxn) HasWritten() bool           { return t.wrote }
func (t *fakeTxn) Submit(op engine.Op) Ticket { return t.submit(op) }

func (k *fakeTicket) Done() bool { return k.done }

func (k *fakeTicket) Take(e *engine.Completion) bool {
	*e = engine.Completion{Result: k.plan.result, At: k.at}
	e.Now.Now, e.Now.Resumed = k.s.now, true
	return k.done
}

func (k *fakeTicket) Txn() Txn {
	if k.txn == nil {
		return nil
	}
	return k.txn
}

func (k *fakeTicket) Waits() (engine.Wait, bool) {
	if k.done || k.plan.wait == nil {
		return engine.Wait{}, false
	}
	return *k.plan.wait, true
}

func (k *fakeTicket) Cancel() error {
	k.s.calls = append(k.s.calls, fmt.Sprintf("T%d cancel", k.txn.id))
	if k.plan.onCancel != nil {
		k.plan.onCancel(k)
	}
	return k.plan.cancel
}

// newOnFake returns sessions on a fake store.
func newOnFake(store *fakeStore, config Config) *Sessions {
	s := &Sessions{config: config}
	s.settings = settings.Default()
	s.config.ReadFile = ReadScript
	s.open(store)
	return s
}

// exec runs all lines of text, and returns their results.
func exec(t *testing.T, s *Sessions, text string) []Result {
	t.Helper()
	stmts := parse(t, text)
	var results []Result
	for _, st := range stmts {
		results = append(results, s.Execute(st, Place{File: "-"})...)
	}
	return results
}

func parse(t testing.TB, text string) []lang.Statement {
	t.Helper()
	var stmts []lang.Statement
	for i, line := range strings.Split(text, "\n") {
		more, _ := lang.ParseLine(line, i+1)
		stmts = append(stmts, more...)
	}
	return stmts
}

// formatResult returns a result in the one-line form that the tests compare.
func formatResult(r Result) string {
	var b strings.Builder
	b.WriteString(r.Session)
	if r.Txn != "" {
		b.WriteString(" " + r.Txn)
	}
	fmt.Fprintf(&b, " %s: ", r.Statement)
	if r.Resumed {
		b.WriteString("resumed ")
	}
	b.WriteString(string(r.Status))
	if r.Error != nil {
		b.WriteString(" " + r.Error.Code)
	}
	if w := r.WaitsFor; w != nil {
		fmt.Fprintf(&b, " for %s of %s (%s)", w.Key, phrase.Txn(w.Txn), w.Reason)
	}
	switch {
	case r.HasValue && r.Value.Null:
		b.WriteString(" NIL")
	case r.HasValue:
		fmt.Fprintf(&b, " %q", r.Value.S)
	}
	if r.Pairs != nil {
		fmt.Fprintf(&b, " %q", r.Pairs)
	}
	if r.Outcome != "" {
		b.WriteString(" " + r.Outcome)
	}
	if r.CommitTS != 0 {
		fmt.Fprintf(&b, " @%d", r.CommitTS)
	}
	if r.HasPhases {
		fmt.Fprintf(&b, " phases %d", r.Phases)
	}
	for _, p := range r.Participants {
		fmt.Fprintf(&b, " %s=%s", p.Node, p.Vote)
	}
	if r.Rows != nil {
		fmt.Fprintf(&b, " rows %d", len(r.Rows.Rows))
	}
	for _, n := range r.Notes {
		b.WriteString(" [" + n + "]")
	}
	for _, w := range r.Warnings {
		b.WriteString(" [warning: " + w.Message + "]")
	}
	return b.String()
}

// wantResults compares results with lines in the form of formatResult.
func wantResults(t *testing.T, got []Result, lines ...string) {
	t.Helper()
	for i := 0; i < max(len(got), len(lines)); i++ {
		g, w := "(nothing)", "(nothing)"
		if i < len(got) {
			g = formatResult(got[i])
		}
		if i < len(lines) {
			w = lines[i]
		}
		if g != w {
			t.Errorf("result %d:\n got %s\nwant %s", i+1, g, w)
		}
	}
}

func lockedBy(txn uint64, key string) *engine.Wait {
	return &engine.Wait{Key: key, Txn: txn, Reason: "lock"}
}

func value(v string) engine.Result { return engine.Result{Value: v, Found: true} }

func failing(kind error) engine.Result {
	return engine.Result{Err: &engine.Error{Kind: kind, Message: "it went wrong"}}
}
