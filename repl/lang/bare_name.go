package lang

import (
	"reflect"
	"slices"
	"strings"
)

// bareName returns Statement.BareName for st, whose tokens are toks.
func (p *Parser) bareName(st Stmt, toks []token) *BareName {
	for i := 1; i < len(toks); i++ {
		t := &toks[i]
		isName := isPrintedName(t.text) || isNodeName(t.text, p.names.current)
		if t.kind == kWord && isName && slices.Contains(lookedUp(st), t.text) {
			isQuoted := func(other token) bool { return other.kind == kQuoted && other.text == t.text }
			if !slices.ContainsFunc(toks, isQuoted) { // in LEAD "n1" ON n1, t is the node
				return &BareName{Word: t.text, IsTyped: p.Typed}
			}
		}
	}
	return nil
}

// isPrintedName reports whether word is spelled like r1, n1, T1 or m1.
func isPrintedName(word string) bool {
	return word != "" && strings.IndexByte("rntm", lower(word[0])) >= 0 && isID(word[0])(word)
}

// lookedUp returns the keys, sessions and other names that st looks up. A statement that reads or writes
// data has none, because an application may well have the keys n1 and n2.
func lookedUp(st Stmt) []string {
	switch st := st.(type) {
	case After:
		return lookedUp(st.Then)
	case Versions, History, Split, Replicas, Raft, Lead, Move, KillLeader:
		return []string{reflect.ValueOf(st).FieldByName("Key").String()}
	case Await:
		return []string{st.Session}
	case KillClient:
		return []string{st.Session}
	case RecoverService:
		return []string{st.Service}
	case CommitPrepared:
		return []string{st.Name}
	case RollbackPrepared:
		return []string{st.Name}
	}
	return nil
}
