package lang

import "strings"

// Logs is LOGS term ... | .... It has a log for each replica, given by the terms of its entries.
type Logs struct{ Terms [][]Num }

// The limits of LOGS. RAFT lists as many entries.
const (
	maxStagedEntries = 1000
	maxStagedTerm    = 1_000_000
)

var aTerm = &arg{description: "a term (1, 2, ...)", matches: aNumber.matches}

// read also takes commas between the terms, as RAFT prints a log for EXPECT, and a | without white space.
func (s Logs) read(c *cursor) Stmt {
	c.dropCommas()
	c.splitAtPipes()
	s.Terms = [][]Num{nil}
	for c.err == nil {
		last := &s.Terms[len(s.Terms)-1]
		*last = append(*last, c.num(aTerm))
		if c.peek().kind == kPipe {
			c.take()
			s.Terms = append(s.Terms, nil)
		} else if !c.more() {
			break
		} else {
			c.want("|", "")
		}
	}
	return s
}

// splitAtPipes makes a token of each | inside a word.
func (c *cursor) splitAtPipes() {
	var toks []token
	for _, t := range c.toks {
		if t.kind != kWord {
			toks = append(toks, t)
			continue
		}
		for i, piece := range strings.Split(t.text, "|") {
			if i > 0 {
				toks = append(toks, token{kind: kPipe, text: "|", pos: t.pos})
			}
			if piece != "" {
				toks = append(toks, token{kind: kWord, text: piece, pos: t.pos})
			}
		}
	}
	c.toks = toks
}

func (s Logs) write(w *writer) {
	for i, log := range s.Terms {
		w.emitIf(i > 0, kw("|"))
		for _, term := range log {
			w.emit(term.String())
		}
	}
}

func (s Logs) limits(l *limits) {
	for _, log := range s.Terms {
		if len(log) > maxStagedEntries {
			l.failf("a log of LOGS can have at most %d entries, not %d", maxStagedEntries, len(log))
		}
		for _, term := range log {
			if term.In(0, 0) {
				l.failf("terms begin at 1, and so does each log: add 1 to every term")
			}
			l.num("a term", term, 1, maxStagedTerm)
		}
	}
}
