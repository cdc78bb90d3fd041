package catalog

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"conclave/engine"
	"conclave/sql/schema"
)

// cacheRun has sessions that change the table t at random. It is also their store, and so knows
// what each would read without the cache.
type cacheRun struct {
	*rand.Rand
	catalog  Catalog
	versions []string // the committed descriptors of t, or "" after a DROP
	sessions [3]cacheSession
	writer   *cacheSession // holds the lock on the descriptor
}

type cacheSession struct {
	txn      *Txn   // nil between transactions
	snapshot int    // an index in cacheRun.versions
	visible  string // the descriptor that a GET would return
	outcome  Outcome
}

func (r *cacheRun) Outcome(uint64) Outcome  { return Undecided }
func (r *cacheRun) Newest(string) string    { return r.versions[len(r.versions)-1] }
func (r *cacheRun) Exists(key string) bool  { return r.Newest(key) != "" }
func (r *cacheRun) IsAbandoned(uint64) bool { return false }
func (r *cacheRun) IsDown(string) bool      { return false }

func (r *cacheRun) randomTable() *schema.Table {
	n := r.IntN(5)
	if n == 0 {
		return nil
	}
	return schema.Described("t", fmt.Sprintf("CREATE TABLE t (c%d INT PRIMARY KEY)", n))
}

func descriptorOf(t *schema.Table) string {
	if t == nil {
		return ""
	}
	return t.Descriptor()
}

func (r *cacheRun) begin(s *cacheSession) {
	*s = cacheSession{txn: new(Txn), snapshot: len(r.versions) - 1}
	r.catalog.Renew(s.txn)
	if r.IntN(8) == 0 {
		s.snapshot = r.IntN(len(r.versions))
		s.txn.Options.AsOf = 1
	}
	s.visible = r.versions[s.snapshot]
}

// commit ends the writer's transaction in the store. The catalog learns the outcome in a later step.
func (r *cacheRun) commit(t *testing.T, s *cacheSession) {
	if err := r.catalog.Commit(s.txn); err != nil {
		t.Fatal(err)
	}
	s.outcome = []Outcome{Committed, Committed, Committed, Aborted, Forgotten}[r.IntN(5)]
	if s.outcome == Committed || (s.outcome == Forgotten && r.IntN(2) == 0) {
		r.versions = append(r.versions, s.visible)
	}
	r.writer = nil
}

func (r *cacheRun) step(t *testing.T) {
	s := &r.sessions[r.IntN(len(r.sessions))]
	mayWrite := r.writer == s || (r.writer == nil && s.snapshot == len(r.versions)-1)
	isQuiet := r.writer == nil && len(r.catalog.pending) == 0
	switch {
	case isQuiet && len(r.versions) > 1 && r.IntN(20) == 0:
		r.catalog.Sees(new(Txn), &engine.Op{Kind: engine.OpPut, Key: "t"})
		r.versions = append(r.versions, descriptorOf(r.randomTable()))
	case s.txn == nil:
		r.begin(s)
	case s.outcome != Undecided:
		r.catalog.End(s.txn, s.outcome)
		s.txn = nil
	case mayWrite && r.IntN(2) == 0:
		table := r.randomTable()
		r.catalog.WroteSchema(s.txn, "t", table, r.catalog.Since(s.txn))
		s.visible = descriptorOf(table)
		r.writer = s
	case r.writer == s:
		r.commit(t, s)
	default:
		s.txn = nil
	}
}

func TestCacheAgreesWithStore(t *testing.T) {
	hits := 0
	for seed := range uint64(300) {
		r := &cacheRun{Rand: rand.New(rand.NewPCG(seed, 0)), versions: []string{""}}
		c := &r.catalog
		c.Store = r
		compare := func(what string, got *schema.Table, want string) {
			if descriptorOf(got) != want {
				t.Fatalf("seed %d: %s gives %q, want %q", seed, what, descriptorOf(got), want)
			}
		}
		for range 80 {
			r.step(t)
			compare("Look", c.Look(new(Txn), "t"), r.Newest("t"))
			for _, s := range r.sessions {
				if s.txn == nil || s.outcome != Undecided {
					continue
				}
				compare("ParseSchema", c.ParseSchema("t", s.visible), s.visible)
				if got := c.Cached(s.txn, c.Since(s.txn), "t"); got != nil {
					compare("Cached", got, s.visible)
					hits++
				}
			}
		}
	}
	if hits < 1000 {
		t.Errorf("the cache has answered only %d times", hits)
	}
}

const testDescriptor = "CREATE TABLE t (id INT PRIMARY KEY, n INT)"

// migrate runs a transaction that gives t one descriptor after another.
func migrate(t *testing.T, c *Catalog, outcome Outcome, descriptors ...string) {
	var txn Txn
	for _, descriptor := range descriptors {
		c.WroteSchema(&txn, "t", schema.Described("t", descriptor), c.clock)
	}
	if err := c.Commit(&txn); err != nil {
		t.Fatal(err)
	}
	c.End(&txn, outcome)
}

func TestWhenTheCacheIsUsed(t *testing.T) {
	var c Catalog
	expect := func(when string, want bool) {
		if got := c.Cached(new(Txn), c.clock, "t") != nil; got != want {
			t.Errorf("%s, cached: %v", when, got)
		}
	}
	migrate(t, &c, Committed, "", testDescriptor)
	expect("after two changes in a transaction", true)
	migrate(t, &c, Committed, testDescriptor)
	expect("after one change", true)
	c.Shared = true
	expect("on a shared store", false)
}

func TestWhenRowsMayBeInvalid(t *testing.T) {
	sees := func(kind engine.OpKind, key string) func(*Catalog) {
		return func(c *Catalog) { c.Sees(new(Txn), &engine.Op{Kind: kind, Key: key}) }
	}
	for _, test := range []struct {
		name     string
		event    func(*Catalog)
		areValid bool
	}{
		{"GET of a row", sees(engine.OpGet, "t/1"), true},
		{"PUT of another key", sees(engine.OpPut, "other"), true},
		{"PUT of a row", sees(engine.OpPut, "t/1"), false},
		{"CPUT of a row", sees(engine.OpCPut, "t/1"), false},
		{"INCR of a row", sees(engine.OpIncr, "t/1"), false},
		{"PUT of the descriptor", sees(engine.OpPut, "t"), false},
		{"partial migration", func(c *Catalog) { migrate(t, c, Forgotten, testDescriptor) }, false},
		{"recovered invalid row", func(c *Catalog) { c.RecoverValue("t/1", "junk") }, false},
		{"recovered index entry", func(c *Catalog) { c.RecoverValue("t@i/1/1", "") }, true},
		{"recovered descriptor", func(c *Catalog) { c.RecoverValue("t", testDescriptor) }, true},
		{"prepared write", func(c *Catalog) { c.RecoverPreparedWrite(1, "t/1", "junk") }, false},
		{"shared store", func(c *Catalog) { c.Shared = true }, false},
	} {
		var c Catalog
		migrate(t, &c, Committed, testDescriptor)
		test.event(&c)
		// A later migration need not rewrite the rows.
		c.pending = nil
		migrate(t, &c, Committed, testDescriptor)
		if got := c.HasOnlyValidRows(); got != test.areValid {
			t.Errorf("%s: HasOnlyValidRows is %v", test.name, got)
		}
	}
}
