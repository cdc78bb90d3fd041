package bench

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"conclave/engine"
	"conclave/engine/operation"
)

// config describes a benchmark.
type config struct {
	workload             *workload
	nodes, clients, keys int
	replicas             int
	seed                 uint64
	time                 time.Duration
	store                Store // nil for a simulated cluster
}

// run is a benchmark in progress. The fields that the progress line reads are atomic.
type run struct {
	config
	cluster   *engine.Cluster
	keyNames  []string
	start     time.Time
	stop      atomic.Bool
	committed atomic.Int64
	conflicts atomic.Int64
	settled   atomic.Int64 // commits whose outcome was unknown at first
}

// client is the state of one goroutine that runs transactions.
type client struct {
	*run
	number        int
	keys          []string
	random        *rand.Rand
	zipf          *rand.Zipf
	first, second int // indexes of the current transaction's keys
	readOnly      bool

	latency histogram
	phases  [3]int64
	err     error
}

// outcome holds the measurements of a run.
type outcome struct {
	config
	latency                  histogram
	elapsed                  time.Duration
	phases                   [3]int64 // transactions by number of commit phases
	conflicts                int64
	settled                  int64
	messages, records, syncs int64
}

// newRun creates a cluster and loads all keys. It calls onProgress periodically with the number
// loaded.
func newRun(cfg config, onProgress func(keys int)) (*run, error) {
	r := &run{config: cfg, keyNames: make([]string, cfg.keys)}
	for i := range r.keyNames {
		r.keyNames[i] = fmt.Sprintf("key%013d", i)
	}
	splits := make([]string, 0, cfg.nodes-1)
	for i := 1; i < cfg.nodes; i++ {
		// Each node gets an equal share of the keys; the division rounds up.
		splits = append(splits, r.keyNames[(i*cfg.keys+cfg.nodes-1)/cfg.nodes])
	}
	var err error
	r.cluster, err = engine.New(engine.Options{
		Nodes: cfg.nodes, Seed: cfg.seed, Splits: splits, Replicas: cfg.replicas,
	})
	if err != nil {
		return nil, err
	}
	batch := 1000
	if cfg.store != nil {
		batch = 100 // etcd allows 128 operations per transaction
	}
	for from := 0; from < cfg.keys; from += batch {
		if from%(100*batch) == 0 {
			onProgress(from)
		}
		err = errSettledAsAborted
		for err == errSettledAsAborted {
			err = r.load(r.keyNames[from:min(from+batch, cfg.keys)])
		}
		if err != nil {
			return nil, err
		}
	}
	return r, nil
}

// load gives keys their initial balance, in one transaction.
func (r *run) load(keys []string) error {
	t, err := r.begin(0, engine.TxnOptions{})
	if err != nil {
		return err
	}
	value := valueOf(balance)
	for _, key := range keys {
		if err := t.Put(key, value); err != nil {
			return err
		}
	}
	_, err = r.commit(t)
	return err
}

// measure runs the clients until wait returns, merges their measurements, and checks the balances. It
// returns the measurements also with an error.
func (r *run) measure(wait func()) (*outcome, error) {
	before := r.counters()
	clients := make([]*client, r.clients)
	var all sync.WaitGroup
	r.start = time.Now()
	for i := range clients {
		random := rand.New(rand.NewPCG(r.seed, uint64(i)))
		clients[i] = &client{
			run: r, number: i + 1, keys: r.keyNames, random: random, zipf: newZipf(random, r.config.keys),
		}
		all.Go(clients[i].loop)
	}
	wait()
	r.stop.Store(true)
	all.Wait()
	o := &outcome{
		config: r.config, elapsed: time.Since(r.start), conflicts: r.conflicts.Load(), settled: r.settled.Load(),
	}
	after := r.counters()
	o.messages = after["messages"] - before["messages"]
	o.records = after["records"] - before["records"]
	o.syncs = after["syncs"] - before["syncs"]
	var failure error
	for _, c := range clients {
		failure = cmp.Or(failure, c.err)
		o.latency.merge(&c.latency)
		for i, n := range c.phases {
			o.phases[i] += n
		}
	}
	if err := r.audit(); err != nil {
		return o, errors.Join(failure, fmt.Errorf("the check of the balances has failed: %w", err))
	}
	return o, failure
}

// counters returns the cluster's statistics by name.
func (r *run) counters() map[string]int64 {
	values := map[string]int64{}
	for _, s := range r.cluster.Stats() {
		values[s.Name] = s.Value
	}
	return values
}

// loop runs transactions until the run is stopped or one fails with an error that cannot be
// retried.
func (c *client) loop() {
	for !c.stop.Load() {
		c.pickKeys()
		began := time.Now()
		info, err := c.attempt()
		for ; err == errSettledAsAborted || operation.IsRetryable(err); info, err = c.attempt() {
			if err != errSettledAsAborted {
				c.conflicts.Add(1)
			}
			if c.stop.Load() {
				return
			}
		}
		if err != nil {
			c.err = err
			c.stop.Store(true)
			return
		}
		c.latency.add(time.Since(began))
		c.phases[info.Phases]++
		c.committed.Add(1)
	}
}

// audit reads every key back and checks that the sum of the balances is unchanged.
func (r *run) audit() error {
	t, err := r.begin(0, engine.TxnOptions{ReadOnly: true})
	if err != nil {
		return err
	}
	defer t.Rollback()
	sum, keys := int64(0), 0
	var badValue error
	err = t.Scan("", "", 0, func(key, value string) bool {
		amount, err := balanceOf(value)
		if err != nil {
			badValue = fmt.Errorf("%s holds %q", key, value)
		}
		sum += amount
		keys++
		return badValue == nil
	})
	switch want := int64(r.config.keys) * balance; {
	case err != nil:
		return err
	case badValue != nil:
		return badValue
	case keys != r.config.keys || sum != want:
		return fmt.Errorf("%d keys hold a total of %d; expected %d keys and %d",
			keys, sum, r.config.keys, want)
	}
	return nil
}
