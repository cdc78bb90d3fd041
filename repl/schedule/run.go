package schedule

import (
	"conclave/repl/lang"
	"conclave/repl/lang/play"
	"conclave/util/text/linear"
	"conclave/util/text/phrase"
)

// Cluster runs the steps. It must be empty, and have one session per transaction.
type Cluster interface {
	// Say runs a statement in a session. It returns its result, and the results of the statements
	// that it unblocked.
	Say(session string, st lang.Stmt) []Answer
	// Check returns the verdict of a CHECK, naming transactions by their sessions.
	Check(st lang.Check) linear.Pieces
}

// Answer is the result of a statement.
type Answer struct {
	Session string
	Text    string
	Waits   bool
}

// runner runs steps on a cluster, in the order that a play.Queue gives.
type runner struct {
	Cluster
	queue play.Queue
	txns  map[string]int // the transactions that have begun, by session
	waits map[int]bool   // by transaction
	rows  [][]string
}

// Play runs the steps on a cluster and describes the results. how describes the cluster's settings.
func (s *Schedule) Play(c Cluster, how string) linear.Pieces {
	r := runner{Cluster: c, txns: map[string]int{}, waits: map[int]bool{}}
	r.queue.Add(s.stepsToRun())
	for r.runNext() {
	}
	var p page
	p.paragraph("", "On conclave (%s) a read sees committed versions and its own writes. "+
		"Each transaction begins at its first step, and writes its name:", how)
	p.table([]string{"step", "statement", "result"}, r.rows, r.rows)
	for _, st := range []lang.Check{{}, {Level: lang.Serializable}} {
		head, found := lang.Canonical(st)+": ", c.Check(st)
		p.add(linear.Picture(phrase.Hang(head, found.Text(), width), head+found.Words()))
		p.endLine()
	}
	// A long answer leaves only these lines on the screen, where they could pass for its verdict.
	if s.graph.cycle != nil {
		p.paragraph("", "These checks apply to conclave's run. "+
			"The schedule as written is not conflict-serializable.")
	}
	return p.Pieces[:len(p.Pieces)-1] // without the last line break
}

// stepsToRun returns the steps that are judged, and the begin steps of their transactions.
func (s *Schedule) stepsToRun() (steps []play.Step) {
	for _, step := range complete(lang.Schedule{Steps: s.withBegins, IsPartial: s.isPartial}).steps {
		if _, isJudged := s.end[step.Txn]; isJudged {
			steps = append(steps, play.Step{Kind: step.Kind, Txn: step.Txn, Item: step.Item})
		}
	}
	return steps
}

// runNext runs or defers the next step, and reports whether there was one.
func (r *runner) runNext() bool {
	next, found := r.queue.Take(func(txn int) bool { return r.waits[txn] })
	if !found {
		return false
	}
	session := next.Session()
	if next.State == play.Deferred {
		r.addRow(next.Step, "deferred: "+session+" waits")
		return true
	}
	if _, hasBegun := r.txns[session]; !hasBegun && next.Kind != play.Begin {
		r.Say(session, lang.Begin{})
	}
	r.txns[session] = next.Txn
	for _, a := range r.Say(session, lang.StatementOfStep(next.Step)) {
		txn := r.txns[a.Session]
		if r.waits[txn] {
			a.Text = "resumed: " + a.Text
		}
		r.addRow(r.queue.Started(txn).Step, a.Text)
		r.waits[txn] = a.Waits
		if !a.Waits {
			r.queue.Succeed(txn) // a victim goes on, to show what its client would see
		}
	}
	return true
}

func (r *runner) addRow(step play.Step, answer string) {
	text := step.Session() + ": " + lang.CanonicalFor(lang.StatementOfStep(step), "")
	r.rows = append(r.rows, []string{step.String(), text, answer})
}
