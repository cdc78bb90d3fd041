package compare

import (
	"errors"
	"slices"
	"strings"
	"time"

	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// replicated is the one name that is no setting.
const replicated = "replicated"

// run is a script under one name.
type run struct {
	name     string
	excluded string // why the script cannot run under that name; "" if it can

	committed, aborted, unknown, blocked int64
	messages, syncs                      int64
	waited                               time.Duration
	anomalies                            []string
	unchecked                            bool             // the script has turned the history off
	unfired                              []engine.ArmView // crashes whose points never came
	answers                              []*answer        // in the order of their statements

	s       *session.Sessions
	times   map[place]int      // how often a statement has run
	waiting map[string]*answer // by session
	began   time.Duration      // when the statement under way did
	open    bool               // what the present cluster does is being counted
}

// play runs a script under a name. It stops early once stop is true.
func play(name string, script Script, config session.Config, stop func() bool) *run {
	r := &run{name: name, times: map[place]int{}, waiting: map[string]*answer{}}
	var err error
	if r.s, err = session.New(r.apart(config)); err != nil {
		r.excluded = err.Error()
		if told := (*engine.Error)(nil); errors.As(err, &told) {
			r.excluded = told.Message
		}
		return r
	}
	defer interruptOn(stop, r.s)()
	first, _ := lang.ParseLine(lang.Under(name), 0)
	for _, st := range slices.Concat(first, script.Stmts) {
		if stop() || r.s.Quit() || r.excluded != "" {
			break
		}
		r.before(st.Node)
		r.s.Stream(st, session.Place{File: script.File}, r.hear)
	}
	for _, c := range r.s.Clients() {
		r.blocked += int64(len(c.Waits))
	}
	r.close()
	r.s = nil // of a long script, one cluster at a time is enough
	return r
}

// apart is the configuration of a cluster like the user's, from which nothing gets out.
func (r *run) apart(c session.Config) session.Config {
	if r.name == replicated {
		c.Replicas = 3
	}
	return session.Config{
		Nodes: c.Nodes, Seed: c.Seed, Splits: c.Splits, ReadFile: c.ReadFile, Lessons: c.Lessons,
		Replicas: c.Replicas, Policy: session.KeepGoing,
		WriteFile: func(string, []byte) error { return nil },
		Sourced:   func(rest []lang.Statement, _ bool) { r.before(rest[0].Node) },
	}
}

// interruptOn passes Ctrl-C on to a statement that takes long, until it is told to leave off.
func interruptOn(stop func() bool, s *session.Sessions) (leaveOff func()) {
	done, tick := make(chan struct{}), time.NewTicker(20*time.Millisecond)
	go func() {
		defer tick.Stop()
		for {
			select {
			case <-done:
				return
			case <-tick.C:
				if stop() {
					s.Interrupt()
				}
			}
		}
	}()
	return func() { close(done) }
}

// before is called for each statement, those of sourced files too. A cluster is counted and judged
// before another one takes its place.
func (r *run) before(st lang.Stmt) {
	r.began = time.Duration(r.s.Cluster().Now())
	switch st.(type) {
	case lang.Cluster, lang.Reset, lang.Back, lang.Lesson:
		r.close()
	default:
		if !r.open {
			r.open = true
			r.count(-1) // after BACK a cluster has a past
		}
	}
}

func (r *run) count(sign int64) {
	for _, stat := range r.s.Cluster().Stats() {
		switch stat.Name {
		case "messages":
			r.messages += sign * stat.Value
		case "syncs":
			r.syncs += sign * stat.Value
		}
	}
}

// close adds up what the present cluster has done.
func (r *run) close() {
	if !r.open {
		return
	}
	r.open = false
	r.count(1)
	c := r.s.Cluster()
	for name := range r.waiting {
		r.waitEnds(name, time.Duration(c.Now()))
	}
	r.unfired = append(r.unfired, c.Armed()...)
	if !c.HasHistory() {
		r.unchecked = true
		return
	}
	for _, a := range c.Check(engine.CheckOwn) {
		if !slices.Contains(r.anomalies, a.Name) {
			r.anomalies = append(r.anomalies, a.Name)
		}
	}
}

// waitEnds takes the statement that a session waits for, or nil.
func (r *run) waitEnds(name string, now time.Duration) *answer {
	a := r.waiting[name]
	if a != nil {
		r.waited += now - a.began
		delete(r.waiting, name)
	}
	return a
}

// hear takes one result.
func (r *run) hear(res *session.Result) {
	ofClient := lang.RowOf(res.Stmt).Does.Has(lang.Begins | lang.Works | lang.Ends)
	switch res.Stmt.(type) {
	case lang.Status, lang.Check:
	case lang.Cluster, lang.Set:
		if r.excludes(res) {
			r.excluded = res.Error.Message
		}
		return
	case lang.Load:
		if res.Load != nil {
			sum := res.Load.Total()
			r.committed += sum.Committed
			r.aborted += sum.Retried + sum.GivenUp
			r.unknown += sum.Unknown
		}
		return
	case lang.Rollback:
		if res.Error != nil && res.Error.Code == "NO_TXN" {
			break // too late: the statement that waits will have its answer
		}
		if a := r.waitEnds(res.Session, res.Time); a != nil {
			a.does = "waits until it is rolled back"
		}
	default:
		if !ofClient {
			return
		}
	}
	var a *answer
	if res.Resumed {
		a = r.waitEnds(res.Session, res.Time)
	}
	if a == nil {
		a = r.asked(res)
	}
	if a.take(res); res.Status == session.Waiting {
		r.waiting[res.Session] = a
	} else if ofClient {
		r.tally(res)
	}
}

// excludes reports whether a CLUSTER or a SET was refused because of the name of the run.
func (r *run) excludes(res *session.Result) bool {
	if res.Error == nil || res.Error.Code != "LIMIT" {
		return false
	}
	st, fresh := res.Stmt.(lang.Cluster)
	switch {
	case !fresh: // the name's own SET, which stands in no line; or the script's, against the copies
		return res.Line == 0 || r.name == replicated && res.Stmt.(lang.Set).Name == "protocol"
	case r.name == replicated:
		return !st.HasReplicas && st.HasNodes && st.Nodes.In(1, 2)
	}
	return st.Replicas.V > 1 && r.name != "two-phase" && r.s.Setting("protocol") == r.name
}

// asked notes a statement at its first result.
func (r *run) asked(res *session.Result) *answer {
	at := place{res.File, res.Line, res.Session, res.Statement}
	r.times[at]++
	a := &answer{turn: turn{at, r.times[at]}, stmt: res.Stmt, began: r.began}
	if res.By != "" || res.Resumed { // it did not begin with the statement under way
		a.began = res.Time
	}
	if res.Status != session.Waiting {
		r.waited += res.Time - a.began
	}
	r.answers = append(r.answers, a)
	return a
}

// tally counts how a COMMIT, or a write outside of a transaction, was answered.
func (r *run) tally(res *session.Result) {
	row := lang.RowOf(res.Stmt)
	alone := res.HasAuto || res.Error != nil && r.s.TxnOf(res.Session) == 0
	switch {
	case row.Word != "COMMIT" && !(alone && row.Does.Has(lang.Alters)):
	case res.Error == nil, res.Outcome == "committed": // also where it breaks an INVARIANT
		r.committed++
	case res.Error.Code == "OUTCOME_UNKNOWN":
		r.unknown++
	case !slices.Contains([]string{"NO_TXN", "BUSY", "LIMIT"}, res.Error.Code): // it was tried
		r.aborted++
	}
}

// check is what CHECK says of the run.
func (r *run) check() string {
	switch {
	case len(r.anomalies) > 0:
		return strings.Join(r.anomalies, ", ")
	case r.unchecked:
		return "no history"
	}
	return "pass"
}
