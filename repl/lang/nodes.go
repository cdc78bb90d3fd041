package lang

import (
	"strings"
)

// This file parses nodes as people write them: Paris, n2, 2, node 2, node2 and node-2, and lists of them.

// otherNodes is the field that holds the rest of "node ..." in a form. It is a string, so that the
// statement can be compared with ==.
const otherNodes = "Others"

// Nodes returns the nodes that the statement names, unless Coordinator or All is set.
func (s Kill) Nodes() []NodeID { return nodeList(s.Node, s.Others) }

// Nodes returns the nodes that the statement names, unless All is set.
func (s Recover) Nodes() []NodeID { return nodeList(s.Node, s.Others) }

func nodeList(first NodeID, others string) []NodeID {
	list := []NodeID{first}
	for word := range strings.FieldsSeq(others) {
		id, _ := parseNode(word)
		list = append(list, id)
	}
	return list
}

// ResolveNode returns a Kill or a Recover in place of a KillClient or a RecoverService that names a
// node, as KILL node2 does, unless a session has that name. It returns false for other statements.
func ResolveNode(st Stmt, isSession func(name string) bool) (Stmt, bool) {
	switch st := st.(type) {
	case KillClient:
		if id, isNode := parseNode(st.Session); isNode && !isSession(st.Session) {
			return Kill{Node: id, N: N(1)}, true
		}
	case RecoverService:
		if id, isNode := parseNode(st.Service); isNode && !isSession(st.Service) {
			return Recover{Node: id}, true
		}
	}
	return st, false
}

// parseNode parses a node that is written as one word.
func parseNode(word string) (id NodeID, ok bool) {
	prefix := strings.TrimRight(word, "0123456789")
	n, ok := parseID('n', "n"+word[len(prefix):])
	return NodeID(min(n, uint64(maxNode))), ok && foldIn(prefix, []string{"n", "", "node", "node-"})
}

// normalizeNode reports whether a node is next, and makes it one token such as n2.
func (c *cursor) normalizeNode() bool {
	toks := c.toks
	if toks[0].kind == kWord && foldIn(toks[0].text, []string{"NODE", "NODES"}) {
		toks = toks[1:]
	}
	id, isNode := parseNode(toks[0].text)
	number, isChosen := c.names.Lookup(toks[0].text)
	if (!isNode && !isChosen) || !toks[0].isWord() {
		return false
	}
	if isChosen {
		id, c.hasChosenName = NodeID(number), true
	}
	c.toks = toks
	c.toks[0].text = id.Name("")
	return true
}

// normalizeFirstNode normalizes the first argument if one of rows can start with a node. A sole
// word keeps any other meaning: WAL 2 lists two records, and node2 may be a session. Paris
// cannot be one.
func (c *cursor) normalizeFirstNode(rows []*Row) {
	var takesNode, takesList, hasOtherMeaning bool
	for _, r := range rows {
		if r.syntax == nil {
			continue
		}
		for _, leaf := range r.syntax.first {
			if leaf.isNode() {
				takesNode, takesList = true, leaf.repeated
			} else if len(c.toks) == 2 && leaf.matches(c.peek()) {
				hasOtherMeaning = true
			}
		}
	}
	if takesList && !fold(c.peek().text, "LEADER") { // a key may contain a comma
		c.dropCommas()
	}
	if takesNode && (!hasOtherMeaning || isNodeName(c.peek().text, c.names)) {
		c.normalizeNode()
	}
}

// node consumes a node.
func (c *cursor) node(a *arg) NodeID {
	c.normalizeNode()
	return NodeID(c.id(a))
}

// nodesAfter consumes the rest of a list of nodes, and returns its canonical text.
func (c *cursor) nodesAfter(first NodeID, a *arg) string {
	var names []string
	for seen := map[NodeID]bool{first: true}; c.normalizeNode(); {
		at := c.peek().pos
		node := c.node(a)
		if seen[node] {
			c.failf(at, "%s is listed twice", node.Name(c.names))
		}
		seen[node], names = true, append(names, node.Name(""))
	}
	c.want(a.description, a.offer)
	return strings.Join(names, " ")
}

// dropCommas treats the commas in the remaining bare words as white space.
func (c *cursor) dropCommas() {
	var toks []token
	for _, t := range c.toks {
		toks = append(toks, splitToken(t, ",")...)
	}
	c.toks = toks
}
