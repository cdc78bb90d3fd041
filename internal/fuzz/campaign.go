package fuzz

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"conclave/util/text/phrase"
)

// seedResult is the result of running one seed twice.
type seedResult struct {
	seed             uint64
	sim              *simulation
	nondeterministic bool // the second run differed from the first
}

// simulateTwice runs a seed twice, to check that the simulation is deterministic (rule S3 in
// docs/internals/protocol.md).
func (s *scenario) simulateTwice(seed uint64) *seedResult {
	res := &seedResult{seed: seed, sim: s.simulate(seed)}
	if again := s.simulate(seed); again.hash != res.sim.hash {
		res.nondeterministic = true
		// A voided run reports no violations, but nondeterminism must be reported even then.
		res.sim.voided = false
		res.sim.violations = nil
		res.sim.fail("S3", "two runs of one seed have different traces")
	}
	return res
}

// campaign runs many seeds in parallel. It stops at the first failure, when it runs out of seeds or
// time, or when it is interrupted. Its report is the same as that of a sequential run: seeds after
// the first failure are not counted.
type campaign struct {
	next, end uint64
	jobs      int
	only      *scenario // nil means all scenarios
	deadline  <-chan time.Time
	interrupt <-chan os.Signal
	progress  func(line string) // may be nil

	nextToCount uint64                 // the first seed not yet counted in the report
	early       map[uint64]*seedResult // results that arrived before those of smaller seeds
	stats       stats
	covered     coverage
	pairs       featurePairs
	failure     *seedResult // the smallest seed that failed
	interrupted bool
	began       time.Time
	took        time.Duration
}

func newCampaign(from, seeds uint64, jobs int) *campaign {
	return &campaign{
		next: from, end: from + seeds, jobs: jobs, nextToCount: from, early: map[uint64]*seedResult{},
		stats: newStats(), covered: coverage{}, pairs: featurePairs{}, began: time.Now(),
	}
}

// simulate runs a seed in the general scenario and in those of scenariosOf.
func (c *campaign) simulate(seed uint64) *seedResult {
	if c.only != nil {
		return c.only.simulateTwice(seed)
	}
	result := general.simulateTwice(seed)
	for _, s := range scenariosOf(seed) {
		if result.sim.bestViolation() != nil {
			break
		}
		next := s.simulateTwice(seed)
		next.sim.stats.add(&result.sim.stats)
		next.sim.stats.Seeds = 1
		addCounts(next.sim.covered, result.sim.covered)
		if next.sim.pairs == nil {
			next.sim.pairs = result.sim.pairs
		}
		result = next
	}
	return result
}

// scenariosOf returns the scenarios that a seed runs after the general one.
func scenariosOf(seed uint64) []*scenario {
	var roundRobin, extra []*scenario
	for _, s := range scenarios {
		if s.isExtra {
			extra = append(extra, s)
		} else {
			roundRobin = append(roundRobin, s)
		}
	}
	if i := seed % uint64(len(roundRobin)); i > 0 {
		return roundRobin[i : i+1]
	}
	return append(roundRobin[:1], extra...)
}

// events returns the coverage events of the campaign's scenarios.
func (c *campaign) events() []string {
	list := generalEventNames()
	for _, s := range scenarios {
		if c.only == nil || c.only == s {
			list = append(list, s.events...)
		}
	}
	return list
}

func (c *campaign) run() {
	seeds, done := make(chan uint64), make(chan *seedResult)
	var workers sync.WaitGroup
	for range c.jobs {
		workers.Go(func() {
			for seed := range seeds {
				done <- c.simulate(seed)
			}
		})
	}
	go func() {
		workers.Wait()
		close(done)
	}()
	c.dispatch(seeds, done)
	c.took = time.Since(c.began)
}

// dispatch hands seeds to the workers and collects their results until all workers have finished.
func (c *campaign) dispatch(seeds chan uint64, done <-chan *seedResult) {
	tick := time.NewTicker(200 * time.Millisecond)
	defer tick.Stop()
	// offer becomes nil when the campaign stops, which disables its case in the select.
	offer := seeds
	stop := func() {
		if offer != nil {
			close(seeds)
			offer = nil
		}
	}
	for {
		if c.next == c.end {
			stop()
		}
		select {
		case offer <- c.next:
			c.next++
		case res, more := <-done:
			if !more {
				return
			}
			if res.sim.bestViolation() != nil {
				stop()
			}
			c.record(res)
		case <-c.deadline:
			stop()
		case <-c.interrupt:
			c.interrupted = true
			stop()
		case <-tick.C:
			c.showProgress()
		}
	}
}

// record counts a seed's result once all smaller seeds have been counted.
func (c *campaign) record(res *seedResult) {
	c.early[res.seed] = res
	for res = c.early[c.nextToCount]; res != nil && c.failure == nil; res = c.early[c.nextToCount] {
		delete(c.early, c.nextToCount)
		c.nextToCount++
		c.stats.add(&res.sim.stats)
		addCounts(c.covered, res.sim.covered)
		addCounts(c.pairs, res.sim.pairs)
		if res.sim.bestViolation() != nil {
			c.failure = res
		}
	}
}

func (c *campaign) showProgress() {
	if c.progress != nil {
		c.progress(fmt.Sprintf("%s, %d transactions, %s of virtual time, %s", phrase.Count(c.stats.Seeds, "seed"),
			c.stats.Transactions, c.stats.Virtual.Round(time.Minute), c.throughput(time.Since(c.began))))
	}
}

func (c *campaign) throughput(took time.Duration) string {
	second := max(took.Seconds(), 0.001)
	return fmt.Sprintf("%.1f seeds, %.0f statements a second",
		float64(c.stats.Seeds)/second, float64(c.stats.Statements)/second)
}

// summary returns the campaign's statistics. The same seeds give the same text.
func (c *campaign) summary() string {
	var b strings.Builder
	t := &c.stats
	fmt.Fprintf(&b, "%d %s run twice\n", t.Seeds, phrase.Form(t.Seeds, "seed,", "seeds, each"))
	fmt.Fprintf(&b, "%d statements, %.1f hours of virtual time\n", t.Statements, t.Virtual.Hours())
	fmt.Fprintf(&b, "%d transactions: %d committed, %d aborted, %d with unknown outcome\n",
		t.Transactions, t.Committed, t.Aborted, t.Unknown)
	fmt.Fprintf(&b, "\nfaults\n")
	for _, kind := range slices.Sorted(maps.Keys(t.Faults)) {
		fmt.Fprintf(&b, "%9d  %s\n", t.Faults[kind], kind)
	}
	fmt.Fprintf(&b, "\nrare events\n")
	for _, name := range c.events() {
		if n := c.covered[name]; n > 0 {
			fmt.Fprintf(&b, "%9d  %s\n", n, name)
		} else {
			fmt.Fprintf(&b, "not covered  %s\n", name)
		}
	}
	if len(c.pairs) > 0 {
		b.WriteString(c.pairs.summary(c.only != nil))
	}
	return b.String()
}
