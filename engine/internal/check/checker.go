package check

import (
	"slices"
	"sort"
)

// Checker holds a history in the compact form in which it is checked. It needs a third of the
// memory of a History, because keys and transactions are indexes and values are hashes.
//
// The history is added in this order: all transactions (AddTxn); then SetCommitTS, AddInstall,
// Retimestamp and AddDecision; then each range (AddRange), followed by its versions (AddVersion).
type Checker struct {
	filters []Filter
	values  map[installID]string // of the versions that a filter may need
	// chainValues caches values by the position of their version in chains. An element is nil until a
	// filter has needed it.
	chainValues []*string
	// priorTS has, for the keys of a partial history with filters, the timestamp of the version that
	// precedes the chain. A key without an entry counts as absent until then.
	priorTS map[int32]uint64
	// filterBudget is what the current check has left of filterStepBudget.
	filterBudget        int64
	hasUntestedVersions bool

	partial     bool
	dropped     *Dropped // nil unless the history continues one that was checked and cut
	txns        []txn
	periods     []period         // of each transaction
	sparseIndex map[uint64]int32 // by ID, for transactions whose IDs are not consecutive
	ops         []op             // of all transactions, concatenated
	scans       []scan
	results     [][]op // the distinct results of scans
	longResults map[listID][]op
	numResults  int // the total length of the results of all scans

	keyIndex  map[string]int32 // key to index, until the keys are sorted
	keys      []string         // index to key; ascending after buildIndex
	lastFound int32            // index of the key that findKey found last

	installs    []chainEntry
	installKeys []int32 // the key of each element of installs
	decisions   []decision
	nodes       []string // names of the nodes that logged a decision

	writes     []write
	chains     []chainEntry // the version chains of all keys, concatenated
	chainStart []int32      // per key: the start of its chain
	// sorted copies of chains that are not in timestamp order
	sortedChains  map[int32][]chainEntry
	uncommitted   map[versionID]*chainEntry // installed versions of uncommitted transactions
	uncommittedTS map[int32][]uint64        // their timestamps, sorted, per key
	// chain positions of versions that match no recorded write
	unmatched    map[versionID]int32
	lastOwnWrite []int32     // per key: 1 + index of the last write in this pass
	state        []Range     // the final state, without versions
	observation  observation // reused by eachRead

	evaluations
	cancellation
}

// txn is a transaction, with what is known of its outcome.
type txn struct {
	ID, Start, Commit         uint64
	ops, writes               int32 // start offsets; those of the next transaction are the ends
	Level                     Level
	Answer                    Outcome
	committed                 bool
	installed                 bool // on at least one node
	heuristic                 bool // it has a heuristic decision
	commitLogged, abortLogged bool // some node has logged that decision
}

// op is the compact form of an Op.
type op struct {
	Kind   Kind
	none   bool
	key    int32  // for a Scan, the index in scans
	filter int32  // its index in filters, counted from 1; 0 for none
	value  uint64 // a hash
	From   Version
	At     uint64 // for a last write, the lowest At of the writes to its key
}

// write is the last write of a key by a transaction.
type write struct{ op, chainPos int32 } // index in ops, and position in the key's chain

// chainEntry is a version in a key's chain.
type chainEntry struct {
	txn           int32
	lastTombstone int32 // position of the newest tombstone up to this one
	ts            uint64
	tombstone     bool
	installed     bool // false if reported as committed but not yet on any node
	present       bool // present in the final state
}

// versionID identifies a version by its key and its transaction.
type versionID struct{ key, txn int32 }

// Special writers of a version: a transaction from before a partial history, and one that was never
// begun.
const (
	priorWriter   = int32(-1)
	unknownWriter = int32(-2)
)

// decision is the compact form of a Decision. node is an index in nodes.
type decision struct {
	txn, node         int32
	commit, heuristic bool
}

// NewChecker returns a Checker with capacity for txns transactions. For partial, see
// History.Partial.
func NewChecker(txns int, partial bool) *Checker {
	return &Checker{
		partial: partial, txns: make([]txn, 0, txns), ops: make([]op, 0, txns),
		sparseIndex: map[uint64]int32{}, keyIndex: map[string]int32{},
		uncommitted: map[versionID]*chainEntry{}, uncommittedTS: map[int32][]uint64{},
		unmatched: map[versionID]int32{}, sortedChains: map[int32][]chainEntry{},
		values: map[installID]string{}, longResults: map[listID][]op{},
	}
}

// AddTxn adds a transaction as its client saw it.
func (c *Checker) AddTxn(t *Txn) {
	if c.isCancelledAfter(1 + len(t.Ops)) {
		return
	}
	c.appendTxn(t)
	ops := UsedOps(t.Ops)
	c.addEvaluatedReads(ops, int32(len(c.filters)))
	// A writer's reads show the values that precede a partial history, which a filter of any later
	// transaction may need; see findPriorVersions.
	isWrite := func(o Op) bool { return o.Kind == Write || o.Kind == Delete }
	keepsPriorValues := c.partial && slices.ContainsFunc(ops, isWrite)
	for i := range ops {
		o := &ops[i]
		v := op{Kind: o.Kind, none: o.None, value: hash(o.Value), From: o.From, At: o.At}
		if o.Filter != nil {
			c.filters = append(c.filters, o.Filter)
			v.filter = int32(len(c.filters))
		}
		if o.Filter != nil || (keepsPriorValues && c.isPrior(o.From)) {
			c.keepValue(o.Key, o.From.TS, o.Value)
		}
		if o.Kind != Scan {
			v.key = c.internKey(o.Key)
			c.ops = append(c.ops, v)
			continue
		}
		v.key = int32(len(c.scans))
		c.addScan(o)
		c.ops = append(c.ops, v)
		for k := 0; c.partial && k < len(o.Found); k++ {
			if f := &o.Found[k]; o.Filter != nil || (keepsPriorValues && c.isPrior(f.Version)) {
				c.keepValue(f.Key, f.TS, f.Value)
			}
		}
	}
}

// isPrior reports whether the writer of a version began before a partial history.
func (c *Checker) isPrior(v Version) bool { return c.partial && v.Txn != 0 && v.Txn < c.txns[0].ID }

func (c *Checker) appendTxn(t *Txn) int32 {
	i := int32(len(c.txns))
	c.txns = append(c.txns, txn{
		ID: t.ID, Start: t.Start, Commit: t.Commit, Level: t.Level, Answer: t.Answer,
		ops: int32(len(c.ops)), writes: int32(len(c.writes)),
	})
	c.periods = append(c.periods, periodOf(t))
	if t.ID != c.txns[0].ID+uint64(i) {
		c.sparseIndex[t.ID] = i
	}
	return i
}

// hash is FNV-1a. Values with equal hashes are treated as equal.
func hash(s string) uint64 {
	h := uint64(14695981039346656037)
	for i := range len(s) {
		h = (h ^ uint64(s[i])) * 1099511628211
	}
	return h
}

// txnIndex returns the index of the transaction with the given ID.
func (c *Checker) txnIndex(id uint64) (t int32, known bool) {
	if len(c.txns) > 0 {
		if i := id - c.txns[0].ID; i < uint64(len(c.txns)) && c.txns[i].ID == id {
			return int32(i), true
		}
	}
	t, known = c.sparseIndex[id]
	return t, known
}

// internKey returns the index of key. Until the keys are sorted, they are numbered by first
// appearance.
func (c *Checker) internKey(key string) int32 {
	k, known := c.keyIndex[key]
	if !known {
		k = int32(len(c.keys))
		c.keyIndex[key] = k
		c.keys = append(c.keys, key)
	}
	return k
}

// SetCommitTS sets a transaction's commit timestamp, regardless of what was reported to its client.
func (c *Checker) SetCommitTS(id, ts uint64) {
	if t, known := c.txnIndex(id); known {
		c.txns[t].Commit = ts
	}
}

// AddInstall records that a node made a version durable.
func (c *Checker) AddInstall(v *Install) {
	t, known := c.txnIndex(v.Txn)
	switch {
	case known:
		c.txns[t].installed = true
	case c.partial:
		t = priorWriter
	default:
		t = unknownWriter
	}
	if c.filters != nil {
		c.keepValue(v.Key, v.TS, v.Value)
	}
	if c.installs == nil {
		c.installs, c.installKeys = make([]chainEntry, 0, len(c.txns)), make([]int32, 0,
			len(c.txns))
	}
	c.installs = append(c.installs, chainEntry{txn: t, ts: v.TS, tombstone: v.None,
		installed: true})
	c.installKeys = append(c.installKeys, c.internKey(v.Key))
}

// Retimestamp changes the timestamp of the i-th install.
func (c *Checker) Retimestamp(i int, ts uint64) { c.installs[i].ts = ts }

// AddDecision adds a decision from a node's log.
func (c *Checker) AddDecision(d Decision) {
	t, known := c.txnIndex(d.Txn)
	if !known {
		return
	}
	c.txns[t].heuristic = c.txns[t].heuristic || d.Guess
	if tx := &c.txns[t]; !d.Guess {
		tx.commitLogged, tx.abortLogged = tx.commitLogged || d.Commit, tx.abortLogged || !d.Commit
	}
	node := slices.Index(c.nodes, d.Node)
	if node < 0 {
		node = len(c.nodes)
		c.nodes = append(c.nodes, d.Node)
	}
	c.decisions = append(c.decisions, decision{t, int32(node), d.Commit, d.Guess})
}

// AddRange adds a range of the final state, with any versions that it lists.
func (c *Checker) AddRange(r *Range) {
	c.buildIndex()
	here := *r
	here.Versions, here.InDoubt = nil, slices.Sorted(slices.Values(r.InDoubt))
	c.state = append(c.state, here)
	for i := range r.Versions {
		c.AddVersion(&r.Versions[i])
	}
}

// AddVersion adds a version of the final state.
func (c *Checker) AddVersion(v *Item) {
	t, known := c.txnIndex(v.Txn)
	if !known && c.partial && c.evaluatedReads != nil {
		c.priorVersions = append(c.priorVersions, *v)
	}
	key, keyKnown := c.findKey(v.Key)
	if !known || !keyKnown {
		return
	}
	if l := c.installedVersion(t, key); l != nil && l.ts == v.TS {
		l.present = true
	}
}

// findKey returns the index of key, once the keys are sorted. Lookups in ascending order take
// constant time.
func (c *Checker) findKey(key string) (int32, bool) {
	for i := c.lastFound; i < min(c.lastFound+2, int32(len(c.keys))); i++ {
		if c.keys[i] == key {
			c.lastFound = i
			return i, true
		}
	}
	i, ok := slices.BinarySearch(c.keys, key)
	if ok {
		c.lastFound = int32(i)
	}
	return int32(i), ok
}

// opsOf returns the operations of a transaction, and the index of the first.
func (c *Checker) opsOf(t int32) (ops []op, first int32) {
	first, end := c.txns[t].ops, int32(len(c.ops))
	if int(t)+1 < len(c.txns) {
		end = c.txns[t+1].ops
	}
	return c.ops[first:end], first
}

// writesOf returns a transaction's last write of each key, in key order.
func (c *Checker) writesOf(t int32) []write {
	end := int32(len(c.writes))
	if int(t)+1 < len(c.txns) {
		end = c.txns[t+1].writes
	}
	return c.writes[c.txns[t].writes:end]
}

// lastWrite returns a transaction's last write of key, or nil.
func (c *Checker) lastWrite(t, key int32) *write {
	writes := c.writesOf(t)
	i := sort.Search(len(writes), func(i int) bool { return c.ops[writes[i].op].key >= key })
	if i == len(writes) || c.ops[writes[i].op].key != key {
		return nil
	}
	return &writes[i]
}

// keysIn returns the indexes [from, to) of the keys in r.
func (c *Checker) keysIn(r *Range) (from, to int32) {
	from = int32(sort.SearchStrings(c.keys, r.Lo))
	to = int32(len(c.keys))
	if r.Hi != "" {
		to = max(from, int32(sort.SearchStrings(c.keys, r.Hi)))
	}
	return from, to
}
