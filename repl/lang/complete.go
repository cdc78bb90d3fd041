package lang

import (
	"slices"

	"conclave/engine/protocol/nodename"
)

// Next returns the completions that can follow words, the start of a statement. An Offer is a
// keyword, or a class of names such as the keys. Next returns nil if words already contains an
// error.
func Next(words string) (offers []Offer) { return NextFor(words, "") }

// NextFor is Next for a cluster whose nodes have the given names.
func NextFor(words string, names nodename.Table) (offers []Offer) {
	l := lexer{src: words, pos: Pos{1, 1}, atStmtStart: true}
	toks := l.all()
	c := cursor{toks: toks, isCompleting: true, names: names}
	// The statement itself is not needed: parsing records what was wanted at the end.
	c.statement()
	c.end()
	if c.err != nil && c.err.Pos != toks[len(toks)-1].pos {
		return nil
	}
	for _, w := range c.wanted {
		if w.offer != "" && !slices.Contains(offers, w.offer) {
			offers = append(offers, w.offer)
		}
	}
	return offers
}

// all returns the tokens up to and including the end of the line.
func (l *lexer) all() (toks []token) {
	for more := true; more; more = toks[len(toks)-1].kind != kEnd {
		toks = append(toks, token{})
		l.next(&toks[len(toks)-1])
	}
	return toks
}
