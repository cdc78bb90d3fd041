package load

import (
	"cmp"
	"container/heap"
	"math/rand/v2"
	"slices"
	"time"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/lang"
)

// Plan holds the parameters of a load.
type Plan struct {
	Workload            string
	Clients, Keys       int
	Retry, Breaker      int // retries per job, and failures that open a circuit breaker; 0 disables
	For, Think, Backoff time.Duration
	Seed                uint64
	Txn                 engine.TxnOptions // isolation level and mode
	Tables              []string          // SQL tables whose key ranges the load must avoid
}

// PlanOf returns the plan of a LOAD statement, with defaults for omitted arguments.
func PlanOf(st lang.Load) Plan {
	return Plan{
		Workload: st.Workload, Clients: cmp.Or(int(st.Clients.V), 8), Keys: cmp.Or(int(st.Keys.V), 100),
		Retry: int(st.Retry.V), Breaker: int(st.Breaker.V), Backoff: st.Backoff.D,
		For: cmp.Or(st.For.D, 10*time.Second), Think: cmp.Or(st.Think.D, 20*time.Millisecond),
	}
}

// Run is a load in progress: many simulated clients that run transactions in virtual time. Its
// times are relative to its start. Results are counted in time slices, one for each column of the
// chart.
type Run struct {
	Report
	cluster *engine.Cluster
	mux     *engine.Multiplexer
	nodes   []string
	keys    *keySpace
	drawJob func(*client, *keySpace)

	clients  []*client     // the measured clients, followed by the loaders
	result   engine.Result // buffer, to avoid an allocation for each operation
	sleepers sleepHeap
	now      time.Duration
	loaded   bool // the initial keys have been written
	ended    bool // no client starts further work

	messages, syncs int64 // the cluster's counters at the last takeCosts
}

// Start begins a load on a cluster. It does not advance time.
func Start(cluster *engine.Cluster, p Plan) *Run {
	r := &Run{
		Report: Report{
			Plan: p, Start: time.Duration(cluster.Now()), Reasons: map[string]int64{},
			slices: []Figures{{To: p.sliceEnd(1)}},
		},
		cluster: cluster, mux: cluster.NewMultiplexer(), nodes: cluster.ActiveNodes(),
		keys: newKeySpace(cluster.RangeViews(), p.Keys, p.Tables), drawJob: workloads[p.Workload],
	}
	r.takeCosts()
	seeds := rand.New(rand.NewPCG(p.Seed, uint64(r.Start)))
	for i := range p.Clients {
		c := r.addClient(i)
		c.random = rand.New(rand.NewPCG(seeds.Uint64(), seeds.Uint64()))
		r.pause(c, time.Duration(c.random.Int64N(int64(p.Think))).Round(tick), (*client).startJob)
	}
	// One more client for each range, a loader, creates the keys that do not exist yet.
	for i := range r.keys.prefixes {
		c := r.addClient(i)
		c.isLoader = true
		c.addStep(r.keys.scanExisting(i))
		c.loop.Start(c)
	}
	return r
}

func (r *Run) addClient(number int) *client {
	c := &client{run: r, number: number, conn: r.mux.Client(len(r.clients)), breaker: breaker{}}
	c.loop.Program = c
	r.clients = append(r.clients, c)
	return c
}

// isLoading reports whether the initial keys are still being written. That work is not measured.
func (r *Run) isLoading() bool {
	if !r.loaded && !slices.ContainsFunc(r.clients[r.Clients:], (*client).isRunning) {
		r.loaded = true
		r.takeCosts()
	}
	return !r.loaded
}

// To runs the load until time t, or to its end. It returns false if the cluster stops at a
// breakpoint.
func (r *Run) To(t time.Duration) bool {
	r.nodes = r.cluster.ActiveNodes() // nodes may have been added or removed
	for t = min(t, r.For); r.Passed < t; {
		if n := len(r.slices); r.Passed >= r.currentSlice().To {
			r.slices = append(r.slices, Figures{From: r.sliceEnd(n), To: r.sliceEnd(n + 1)})
		}
		until := min(t, r.currentSlice().To)
		if !r.runUntil(until) {
			r.Passed = min(r.now, until)
			return false
		}
		r.Passed = until
		if until == r.currentSlice().To {
			r.closeSlice()
		}
	}
	return true
}

// runUntil runs all events and client wake-ups due until the given time. It returns false at a
// breakpoint.
func (r *Run) runUntil(until time.Duration) bool {
	for {
		for len(r.sleepers) > 0 && r.sleepers[0].wakeAt <= r.now {
			c := heap.Pop(&r.sleepers).(*client)
			c.onWake(c)
		}
		next, wakes := until, len(r.sleepers) > 0 && r.sleepers[0].wakeAt <= until
		if wakes {
			next = r.sleepers[0].wakeAt
		}
		number, now := r.mux.Next(int64(r.Start + next))
		r.now = time.Duration(now) - r.Start
		switch {
		case number >= 0:
			r.clients[number].handleResult()
		case r.cluster.Paused():
			return false
		case !wakes:
			return true
		}
	}
}

// End stops the load, possibly early, and returns its report. A COMMIT in flight is allowed to
// finish. Everything else is rolled back, so no transaction stays open.
func (r *Run) End() *Report {
	r.closeSlice()
	r.currentSlice().To = r.Passed
	r.ended, r.sleepers = true, nil
	for _, c := range r.clients {
		if !c.isCommitting() {
			c.cancel()
		}
	}
	for slices.ContainsFunc(r.clients, (*client).isRunning) {
		// Advance in growing steps, so that a COMMIT that waits for a long timeout takes few.
		if !r.runUntil(r.now + max(tick, (r.now-r.Passed)/8)) {
			break
		}
	}
	for _, c := range r.clients {
		c.cancel()
	}
	for _, c := range r.clients[:r.Clients] {
		if c.inquiries > 0 {
			c.inquire()
		}
	}
	r.addCosts()
	return new(r.Report)
}

// currentSlice returns the current slice.
func (r *Run) currentSlice() *Figures { return &r.slices[len(r.slices)-1] }

// closeSlice completes the current slice. A client counts as blocked if it waits for an in-doubt
// transaction, or for any transaction once its job is a second old: short lock waits are normal.
func (r *Run) closeSlice() {
	r.addCosts()
	s := r.currentSlice()
	s.Blocked = 0
	for _, c := range r.clients[:r.Clients] {
		if c.isBlocked() {
			if w, _ := c.ticket.Waits(); w.Reason == view.WaitInDoubt || r.now-c.began >= time.Second {
				s.Blocked++
			}
		}
	}
}

// addCosts adds the messages and syncs since the last takeCosts to the current slice, unless the
// initial keys are still being written.
func (r *Run) addCosts() {
	if messages, syncs := r.takeCosts(); r.loaded {
		r.currentSlice().Messages += messages
		r.currentSlice().Syncs += syncs
	}
}

// takeCosts returns the number of messages and syncs since the last call.
func (r *Run) takeCosts() (messages, syncs int64) {
	for _, s := range r.cluster.Stats() {
		switch s.Name {
		case view.StatMessages:
			messages, r.messages = s.Value-r.messages, s.Value
		case view.StatSyncs:
			syncs, r.syncs = s.Value-r.syncs, s.Value
		}
	}
	return messages, syncs
}

// pause schedules then to be called for c after d.
func (r *Run) pause(c *client, d time.Duration, then func(*client)) {
	if !r.ended {
		c.wakeAt, c.onWake = r.now+max(d, tick), then
		heap.Push(&r.sleepers, c)
	}
}

// sleepHeap is a min-heap of clients, ordered by wake-up time.
type sleepHeap []*client

func (h sleepHeap) Len() int      { return len(h) }
func (h sleepHeap) Swap(i, j int) { h[i], h[j] = h[j], h[i] }
func (h *sleepHeap) Push(c any)   { *h = append(*h, c.(*client)) }

func (h sleepHeap) Less(i, j int) bool {
	return h[i].wakeAt < h[j].wakeAt || h[i].wakeAt == h[j].wakeAt && h[i].number < h[j].number
}

func (h *sleepHeap) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}
