package drive

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/sequence"
	"conclave/explain/txntrace"
	"conclave/explain/why"
	"conclave/repl/lang"
	"conclave/tui/internal/focus"
	"conclave/tui/internal/scene"
)

// inspection compares one scene with what the engine and the sessions report.
type inspection struct {
	*randomRun
	c        *engine.Cluster
	s        *scene.Scene
	prepared []engine.InDoubtView
	records  []engine.RecordView // those on the cards
	keys     map[string]bool     // likewise
	models   map[uint64]txnModel
}

func (run *randomRun) inspect() *inspection {
	c := run.d.Sessions().Cluster()
	run.readTrace()
	run.last = run.d.Scene(run.room)
	run.recordNodes()
	run.isSet.add(reflect.ValueOf(run.last))
	return &inspection{
		randomRun: run,
		c:         c,
		s:         run.last,
		prepared:  c.InDoubt(),
		keys:      map[string]bool{},
		models:    map[uint64]txnModel{},
	}
}

func (run *randomRun) readTrace() {
	c := run.d.Sessions().Cluster()
	if unread := int(c.TraceTotal()) - len(run.trace); unread > 0 {
		run.trace = append(run.trace, c.Trace(unread)...)
	}
}

func (in *inspection) checkScene() {
	in.checkHeader()
	in.checkCards()
	in.checkFocus()
	in.checkReplicas()
	in.checkNetwork()
	in.checkEvents()
	in.checkSessions()
	in.checkResults()
	in.checkNames()
	in.checkWaitGraph()
	in.checkSchedule()
	in.checkPictures()
	in.checkAccount()
	in.checkAlarms()
	in.checkMarks()
	// statusWatch checks shownTimers itself.
	in.equal("the timers", in.s.Step.Timers, in.d.shownTimers())
}

// checkFocus checks that package focus is given all that the step has done.
func (in *inspection) checkFocus() {
	trace := tail(in.trace, 300)
	for i := range trace {
		in.keys[trace[i].Key()] = true
	}
	want := focus.Of(&focus.Step{
		Results:      tail(in.d.recentResults, in.d.numStepResults),
		Caption:      in.s.Caption,
		Trace:        trace,
		From:         in.s.Step.Start,
		Keys:         in.keys,
		Nodes:        in.c.NodeNames(),
		Ranges:       in.c.RangeViews(),
		Unfinished:   in.c.TxnViews(),
		IsReplicated: in.c.Replicas() > 1,
		Digest:       sequence.ReadTail(trace, in.c.Replicas() > 1),
	})
	want.Keys = mapped(want.Keys, literal)
	staysInFocus := want.Txns == nil && in.why(in.s.Step.Subject).account.State == txntrace.InDoubt
	if txn := cmp.Or(in.chosen, onlyIf(staysInFocus, in.s.Step.Subject)); txn != 0 {
		want.Txns = []uint64{txn}
	}
	// A split transaction stays in focus before a reader, which shows its damage.
	isSplit := in.why(in.s.Step.Focus.Txn()).account.State == txntrace.Split
	isReader := want.Txns != nil && len(txntrace.Writers(in.why(want.Txn()).Participants)) == 0
	if isSplit && isReader && in.chosen == 0 {
		unfinished := slices.DeleteFunc(want.Txns, func(txn uint64) bool {
			isOpen := slices.ContainsFunc(in.c.TxnViews(), func(v engine.TxnView) bool { return v.Txn == txn })
			return !isOpen || txn == in.s.Step.Focus.Txn()
		})
		want.Txns = append([]uint64{in.s.Step.Focus.Txn()}, unfinished...)
	}
	in.equal("the focus", in.s.Step.Focus, want)
}

// checkOverlays checks the full lists of a node's keys and records, of the events and of the
// transactions.
func (in *inspection) checkOverlays() {
	for _, name := range in.c.NodeNames() {
		k := cardInspection{inspection: in}
		limits := engine.SummaryLimits{Keys: 500, Versions: 500, Records: 2000}
		k.node, _ = in.c.Tooling().ReplicaSummary(name, limits)
		keys, hidden := in.d.Keys(name)
		k.equal("all keys", keys, mapped(k.node.Keys, k.wantKey))
		log, before := in.d.Log(name)
		k.equal("the whole log", log, k.wantLog())
		k.equal("the omitted keys and records",
			[]int{hidden, before}, []int{k.node.AllKeys - len(keys), 0})
	}
	events := in.d.Events()
	in.equal("all events", events[in.s.Earlier:], in.s.Events)
	started := in.events(0, func(e *engine.TraceView) bool {
		return e.Txn != 0 && isOneOf(e.Event, "prepare.send", "answer")
	})
	txns := mapped(started, func(e *engine.TraceView) uint64 { return e.Txn })
	in.equal("the transactions", in.d.Txns(), distinct(txns))
}

// equal ends the run unless two values are equal. An empty list or map equals nil.
func (run *randomRun) equal(what string, got, want any) {
	if !reflect.DeepEqual(got, want) && fmt.Sprint(got) != fmt.Sprint(want) {
		run.t.Helper()
		script := strings.Join(run.script, "\n")
		run.t.Fatalf("%s:\n got %+v\nwant %+v\nafter\n%s", what, got, want, script)
	}
}

// events returns the trace events from a sequence number on that match.
func (run *randomRun) events(
	from uint64, matches func(*engine.TraceView) bool,
) (list []*engine.TraceView) {
	for i := int(max(from, 1) - 1); i < len(run.trace); i++ {
		if matches(&run.trace[i]) {
			list = append(list, &run.trace[i])
		}
	}
	return list
}

// recent is like events, but is limited to the tail of the trace that a scene has.
func (in *inspection) recent(
	from uint64, matches func(*engine.TraceView) bool,
) []*engine.TraceView {
	return in.events(max(from, uint64(in.s.Earlier+1)), matches)
}

// why returns the model and the account of a transaction, from which WHY answers.
func (in *inspection) why(txn uint64) txnModel {
	if txn == 0 {
		return txnModel{Txn: txntrace.Read(nil, 0), account: new(why.Account)}
	}
	if in.models[txn].Txn == nil {
		model := txntrace.Of(in.c, txn)
		in.models[txn] = txnModel{Txn: model, account: why.From(model, in.d.namer())}
	}
	return in.models[txn]
}

func (in *inspection) name(txn uint64) string { return onlyIf(txn != 0, in.d.namer().Short(txn)) }

func (in *inspection) unfinished(txn uint64) engine.TxnView {
	return find(in.c.TxnViews(), func(t engine.TxnView) bool { return t.Txn == txn })
}

func (in *inspection) isPrepared(txn uint64) bool {
	return slices.ContainsFunc(in.prepared, func(p engine.InDoubtView) bool { return p.Txn == txn })
}

// inDoubtOn returns the nodes on which a transaction is prepared, and is blocked or cannot reach
// its coordinator.
func (in *inspection) inDoubtOn(txn uint64) []string {
	return where(in.c.NodeNames(), func(node string) bool {
		return slices.ContainsFunc(in.prepared, func(p engine.InDoubtView) bool {
			isHelpless := p.Stage == view.StageBlocked || (!p.Reachable && p.Coordinator != node)
			return p.Txn == txn && p.Node == node && isHelpless
		})
	})
}

func (in *inspection) usesPercolator(txn uint64) bool {
	return slices.ContainsFunc(in.c.PercolatorLocks(), func(l engine.PercolatorLockView) bool {
		return l.Txn == txn
	})
}

func (in *inspection) rangeOf(key string) engine.RangeView {
	return lastOf(where(in.c.RangeViews(), func(r engine.RangeView) bool { return r.From <= key }))
}

func (in *inspection) keysInFocus() []string {
	return mapped(in.s.Step.Focus.Keys, func(shown string) string {
		if key, err := strconv.Unquote(shown); err == nil {
			return key
		}
		return shown
	})
}

// checkMarks checks that a session or a replica is marked if and only if the scene before the action
// did not have it, and a card if anything on it is.
func (in *inspection) checkMarks() {
	items, before := markableItems(in.s), in.d.action.before
	var old map[markable]bool
	if before != nil {
		old = markableItems(before)
	}
	for item, isMarked := range items {
		_, isOld := old[item]
		_, hasOldParent := old[markable{parent: item.parent}]
		if item.content != nil && isMarked != (hasOldParent && !isOld) {
			in.equal(fmt.Sprint("the mark of ", item), isMarked, !isMarked)
		}
	}
	hasChanged := in.checkCardMarks()
	for _, n := range in.s.Nodes {
		was := n
		if _, isOld := old[markable{parent: n.Name}]; isOld {
			was = find(before.Nodes, func(old scene.Node) bool { return old.Name == n.Name })
		}
		isSet := was.Clock.Shown &&
			(n.Clock.Offset != was.Clock.Offset || n.Clock.Rate != was.Clock.Rate)
		hasJumped := n.Clock.Jumped > was.Clock.Jumped+100*time.Microsecond
		in.equal("the mark of a clock", n.Clock.Changed, isSet || hasJumped)
		isMarked := hasChanged[n.Name] || n.Clock.Changed || n.State != was.State
		in.equal("the mark of "+n.Name, n.Changed, isMarked)
	}
}

// markable is an item of a Raft group or of the sessions. Without content, it stands for that
// parent, or for a card.
type markable struct {
	parent  string
	content any
}

func markableItems(s *scene.Scene) map[markable]bool {
	items := map[markable]bool{{parent: "sessions"}: false}
	for _, r := range s.Sessions {
		items[markable{"sessions", [...]string{r.Name, r.Txn, r.Statement, r.Answer}}] = r.Changed
	}
	for _, g := range s.Groups {
		items[markable{parent: g.Name}] = false
		for _, r := range g.Copies {
			items[markable{g.Name, [...]any{r.Node, r.Role, r.Term}}] = r.Changed
		}
	}
	for _, n := range s.Nodes {
		items[markable{parent: n.Name}] = false
	}
	return items
}

func withoutMarks[T any](items []T) []T {
	return mapped(items, func(item T) T {
		reflect.ValueOf(&item).Elem().FieldByName("Changed").SetBool(false)
		return item
	})
}

func idOf(name string) uint64 { return focus.ParseTxn(name) }

func literal(data string) string { return lang.Quote(data, "NIL") }

// cut shortens text to n runes, of which the last is then an ellipsis.
func cut(text string, n int) string {
	if runes := []rune(text); len(runes) > n {
		return string(runes[:n-1]) + "…"
	}
	return text
}

// joined joins the parts that are not empty.
func joined(separator string, parts ...string) string {
	return strings.Join(where(parts, func(part string) bool { return part != "" }), separator)
}

// onlyIf returns value, or the zero value if the condition does not hold.
func onlyIf[T any](holds bool, value T) (zero T) {
	if holds {
		return value
	}
	return zero
}

func isOneOf[T comparable](value T, choices ...T) bool { return slices.Contains(choices, value) }

func where[T any](items []T, matches func(T) bool) (list []T) {
	for _, item := range items {
		if matches(item) {
			list = append(list, item)
		}
	}
	return list
}

func mapped[T, U any](items []T, convert func(T) U) (list []U) {
	for _, item := range items {
		list = append(list, convert(item))
	}
	return list
}

// distinct returns the first occurrence of each item.
func distinct[T comparable](items []T) (list []T) {
	for _, item := range items {
		if !slices.Contains(list, item) {
			list = append(list, item)
		}
	}
	return list
}

func head[T any](items []T, n int) []T { return items[:min(n, len(items))] }
func tail[T any](items []T, n int) []T { return items[max(len(items)-n, 0):] }

// lastOf returns the last item, or the zero value.
func lastOf[T any](items []T) (last T) {
	if len(items) > 0 {
		last = items[len(items)-1]
	}
	return last
}
