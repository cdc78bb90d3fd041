package session

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/lang/warning"
	"conclave/repl/session/internal/stmt"
	"conclave/util/text/phrase"
)

// Conclave prints the names r1, n1, T1 and m1, which are also valid keys and names of sessions. This
// file says how such a word was understood where the user may have meant the range, the node, the
// transaction or the message.

// checkBareName returns st and the warning on its BareName. If st was typed and
// may select another range than the user meant, a syntax error takes its place. The journal then has that
// error, so a replay need not know what was typed.
func checkBareName(s *Sessions, st lang.Statement, at Place) (_ lang.Statement, m warning.Warning) {
	word := st.BareName.Word
	inner := scheduledBy(st.Node)
	kind, advice := describeName(s, word)
	if kind == "" {
		return st, m
	}
	isLiteral := slices.Contains(s.Keys(word, 1), word)
	readAs := "a key"
	var fix *warning.Fix
	switch inner.(type) {
	case lang.Replicas, lang.Raft, lang.Lead, lang.Move, lang.KillLeader, lang.Split:
		holder := view.RangeOf(s.cluster.RangeViews(), word).Range
		if (kind == kindRange || kind == kindNode) && !isLiteral {
			ambiguity, meant := describeAmbiguity(st, kind, advice, holder)
			isTyped := st.BareName.IsTyped && s.config.Policy == Prompt && at.File == stmt.Interactive
			if !isTyped {
				return st, ambiguity
			}
			return reject(st, &lang.Error{Message: ambiguity.Message, Meant: meant}), m
		}
		readAs = "a key in range " + holder
	case lang.Await, lang.KillClient, lang.RecoverService:
		readAs = "a session"
		isLiteral = s.clients.has(word)
	case lang.CommitPrepared, lang.RollbackPrepared:
		readAs = "a chosen name"
		keyword := lang.Keyword(inner)
		id, _ := phrase.ParseTxn(strings.ToUpper(word))
		howToDecide, decision := decisionAdvice(s, id, keyword)
		advice = cmp.Or(howToDecide, advice)
		fix = warning.Next(decision)
		isLiteral = slices.ContainsFunc(s.cluster.Prepared(), func(p engine.PreparedView) bool { return p.Name == word })
	}
	if !isLiteral && st.Remark == "" {
		m = warning.OtherReading(word, readAs, kind, advice).WithFix(fix)
	}
	return st, m
}

// scheduledBy returns the statement that an AFTER runs, and any other statement itself.
func scheduledBy(st lang.Stmt) lang.Stmt {
	if after, is := st.(lang.After); is {
		return scheduledBy(after.Then)
	}
	return st
}

// describeAmbiguity returns the warning for a statement whose key, in the range holder, is the name of a
// range or a node. kind and advice are from describeName.
func describeAmbiguity(st lang.Statement, kind, advice, holder string) (_ warning.Warning, meant string) {
	word := st.BareName.Word
	spelled := func(argument string) string {
		return strings.TrimSpace(strings.Replace(st.Canonical()+" ", " "+word+" ", " "+argument+" ", 1))
	}
	asKey := spelled(strconv.Quote(word))
	if _, isSplit := scheduledBy(st.Node).(lang.Split); isSplit || kind == kindNode {
		return warning.KeyOrName(word, holder, asKey, kind, advice), ""
	}
	asRange := spelled("RANGE " + word)
	fix := &warning.Fix{Statements: []string{asRange}, Undoes: !isReadOnly(st.Node)}
	return warning.KeyOrRange(word, holder, asKey, asRange).WithFix(fix), asRange
}

// The kinds of names that make the choice of a range ambiguous.
const (
	kindRange = "range"
	kindNode  = "node"
)

// describeName returns the kind of thing that has the name word, and how to see or use that. kind is
// "" if the cluster has no such thing.
func describeName(s *Sessions, word string) (kind, advice string) {
	if s.cluster == nil {
		return "", ""
	}
	name := strings.ToLower(word)
	if node, exists := findNode(s, name); exists {
		return kindNode, "RANGES shows its ranges, and WAL " + node + " its log"
	}
	switch name[0] {
	case 'r':
		if _, exists := findRange(s.cluster, name); exists {
			return kindRange, "RANGES shows its keys and its node"
		}
	case 't':
		id, _ := phrase.ParseTxn(strings.ToUpper(word))
		if owner := s.Owner(id); owner != "" {
			return "transaction", fmt.Sprintf("its session is %s, and WHY %s tells what it did", owner, phrase.Txn(id))
		}
	case 'm':
		isNamed := func(m engine.MessageView) bool { return m.Message == name }
		if slices.ContainsFunc(s.cluster.Messages(), isNamed) {
			return "message", "MESSAGES shows it, and DROP " + name + " drops it"
		}
	}
	return "", ""
}

// findNode returns the name of the node that word means.
func findNode(s *Sessions, word string) (name string, exists bool) {
	name = s.names().Name(s.names().Number(word))
	return name, slices.Contains(s.store.NodeNames(), name)
}

// nodeSessionWarning returns a warning if st begins a transaction in a session that is named after a node,
// and does not run on that node.
func nodeSessionWarning(s *Sessions, c *client, st lang.Stmt) warning.Warning {
	if !strings.EqualFold(c.Name[:1], "n") || s.cluster == nil {
		return warning.Warning{}
	}
	node, exists := findNode(s, strings.Replace(strings.ToLower(c.Name), "node", "n", 1))
	begin, _ := st.(lang.Begin)
	isPlaced := c.Home != "" || begin.HasNode
	begins := lang.RowOf(st).Does.Has(trait.Begins | trait.Transactional)
	if isPlaced || !begins || !exists {
		return warning.Warning{}
	}
	return warning.SessionIsNotNode(c.Name, node)
}

// mistakenKeyWarning returns a warning if the key of st does not exist, and is the name of a session or the
// word RANGE.
func mistakenKeyWarning(s *Sessions, st lang.Stmt) warning.Warning {
	isMissing := func(key string) bool { return s.cluster != nil && !slices.Contains(s.Keys(key, 1), key) }
	var key string
	switch st := st.(type) {
	case lang.History:
		if st.HasKey && s.clients.has(st.Key) && isMissing(st.Key) {
			return warning.OtherReading(st.Key, "a key", "session", "WHY "+st.Key+" tells what it did")
		}
	case lang.Raft:
		key = st.Key
	case lang.Replicas:
		key = st.Key
	case lang.KillLeader:
		key = st.Key
	}
	if key != "" && strings.EqualFold(key, "RANGE") && isMissing(key) {
		return warning.RangeWithoutName(key)
	}
	return warning.Warning{}
}
