package lang

import "slices"

// Statements about the replicas of a range. If HasRange is set, Range names it, as in RANGE r1.
// Otherwise it is the range that holds Key. LEAD and KILL LEADER need neither if there is only one range.
type (
	// Replicas is REPLICAS [key | RANGE range].
	Replicas struct {
		HasKey   bool
		Key      string
		HasRange bool
		Range    string
	}
	// Raft is RAFT [key | RANGE range].
	Raft struct {
		HasKey   bool
		Key      string
		HasRange bool
		Range    string
	}
	// Lead is LEAD [key | RANGE range] ON node.
	Lead struct {
		Key      string
		Node     NodeID `is:"live"`
		HasRange bool
		Range    string
	}
	// Move is MOVE {key | RANGE range} [FROM node] TO node.
	Move struct {
		Key      string
		HasFrom  bool
		From     NodeID
		To       NodeID `is:"live"`
		HasRange bool
		Range    string
	}
	// KillLeader is KILL LEADER [key | RANGE range] [AT point [n]].
	KillLeader struct {
		Key      string
		Point    string
		HasN     bool
		N        Num `from:"1" else:"1"`
		HasRange bool
		Range    string
	}
)

// limits checks RANGES, and the latency.
func (s Cluster) limits(l *limits) {
	switch {
	case s.Sites != nil && s.HasNodes:
		l.failf("SITES excludes NODES: there is one node for each site, and %s", s.Names.Name(1))
	case s.Sites != nil && s.HasRanges:
		l.failf("SITES excludes RANGES: each site has its own ranges")
	case s.Sites != nil && s.Split != nil:
		l.failf("SITES excludes SPLIT: the keys of the sites determine the ranges")
	case s.HasRanges && !s.Ranges.In(1, 1):
		l.failf("RANGES must be 1, not %s: without it, each node has one range",
			clipNum(s.Ranges.String()))
	case s.HasRanges && s.Split != nil:
		l.failf("RANGES 1 excludes SPLIT: one range has no boundaries")
	}
	s.Latency.limits(l)
	s.Sites.limits(l)
	s.checkNames(l)
}

// omitsKey reports whether st does without the key that selects its range.
func omitsKey(st Stmt) bool {
	switch st := st.(type) {
	case Lead:
		return st.Key == ""
	case Move:
		return st.HasRange
	case KillLeader:
		return st.Key == ""
	}
	return false
}

// quoteKeyBeforeKeyword makes a key of the first ON in LEAD ON ON n2, and of the first AT in KILL LEADER AT AT
// vote.sent. The key is optional, so that word would otherwise be the keyword. A last AT is a key too.
func (c *cursor) quoteKeyBeforeKeyword() {
	at, keyword := 0, "ON"
	switch c.row.Stmt.(type) {
	case Lead:
	case KillLeader:
		at, keyword = 1, "AT"
	default:
		return
	}
	is := func(i int) bool { return i < len(c.toks) && c.toks[i].kind == kWord && fold(c.toks[i].text, keyword) }
	isLast := keyword == "AT" && at == len(c.toks)-2 && !c.isCompleting
	if is(at) && (is(at+1) || isLast) {
		c.toks = slices.Clone(c.toks)
		c.toks[at].kind = kQuoted
	}
}

// isAtRangeClause reports whether the word RANGE, if it is next, is a keyword. Unless the name of a
// range follows, it is a key.
func (c *cursor) isAtRangeClause() bool {
	if len(c.toks) <= 2 {
		return c.isCompleting
	}
	return isID('r')(c.toks[1].text)
}

// rangeName consumes a range name such as r2.
func (c *cursor) rangeName(k *arg) string {
	t := c.peek()
	name := c.text(k)
	if _, is := parseID('r', name); !is {
		c.failf(t.pos, "expected %s, found %s", k.description, clip(name))
	}
	return lowered(name)
}

// RangeNumber returns the number of the range: 2 for STEP n1 ELECTION r2.
func (s Step) RangeNumber() uint64 {
	n, _ := parseID('r', s.Range)
	return uint64(n)
}
