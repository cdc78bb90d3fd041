package lang

import (
	"strings"

	"conclave/util/text/kvtext"
)

// Logs is LOGS entry ... | .... It has a log for each replica, given by the terms of its entries.
type Logs struct {
	Terms [][]Num
	// Writes has the entries that are written term:key=value. The others are no-ops.
	Writes []StagedWrite
}

// StagedWrite is the write of the entry whose term is Logs.Terms[Log][Entry].
type StagedWrite struct {
	Log, Entry int
	Key, Value string
}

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
		s.readEntry(c)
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

// readEntry adds a term, or term:key=value, to the last log.
func (s *Logs) readEntry(c *cursor) {
	log, t := len(s.Terms)-1, c.peek()
	term, write, isWrite := strings.Cut(t.text, ":")
	if isWrite && (t.isWord() || t.kind == kPair) {
		key, value, hasValue := strings.Cut(write, "=")
		if t.kind == kPair {
			key, value = write, t.extra.value
		} else if !hasValue {
			c.failf(t.pos, "a write of LOGS has the form term:key=value, as in 2:x=1")
			return
		}
		s.Writes = append(s.Writes, StagedWrite{Log: log, Entry: len(s.Terms[log]), Key: key, Value: value})
		*t = token{kind: kWord, text: term, pos: t.pos}
	}
	s.Terms[log] = append(s.Terms[log], c.num(aTerm))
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
	writes := map[[2]int]StagedWrite{}
	for _, write := range s.Writes {
		writes[[2]int{write.Log, write.Entry}] = write
	}
	for i, log := range s.Terms {
		w.emitIf(i > 0, kw("|"))
		for k, term := range log {
			if write, isWrite := writes[[2]int{i, k}]; isWrite {
				w.emit(write.format(term))
			} else {
				w.emit(term.String())
			}
		}
	}
}

// format returns term:key=value, with quotes around a side that would not be read back without them.
func (s StagedWrite) format(term Num) string {
	quote := func(side string) string {
		if strings.ContainsAny(side, ",|=") {
			return kvtext.Quoted(side)
		}
		return quoteInStatement(side)
	}
	return quote(term.String()+":"+s.Key) + "=" + quote(s.Value)
}

func (s Logs) limits(l *limits) {
	for _, write := range s.Writes {
		l.key(write.Key)
		l.value(write.Value)
	}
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
