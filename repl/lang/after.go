package lang

import "slices"

// Statements that schedule other statements.
type (
	// After is AFTER duration statement.
	After struct {
		Delay   Dur
		Session string // the statement's session prefix, or ""
		Then    Stmt
	}
	AfterList  struct{} // AFTER
	AfterClear struct{} // AFTER CLEAR
)

// unschedulable lists the statements that AFTER rejects because they cannot run in the middle of
// another statement.
var unschedulable = []struct {
	why   string
	words []string
}{
	{"advances time itself", []string{"ADVANCE", "RUN", "STEP", "AWAIT", "AUTO", "LOAD", "PLAY"}},
	{"replaces the cluster", []string{"CLUSTER", "RESET", "BACK", "LESSON", "EXERCISE"}},
	{"uses a file", []string{"SOURCE", "IMPORT", "SAVE", "BACKUP", "EXPLORE", "COMPARE"}},
	{"depends on its position in the script",
		[]string{"EXPECT", "PAUSE", "ASK", "DASHBOARD", "QUIT", "SCORE"}},
}

// maxAfterDepth limits the nesting of AFTER.
const maxAfterDepth = 16

// read, write and limits implement customSyntax: they parse, format and check the statement.
func (a After) read(c *cursor) Stmt {
	if !c.more() {
		return AfterList{}
	}
	c.afterDepth++
	if c.afterDepth > maxAfterDepth {
		c.failf(c.peek().pos, "AFTER can be nested at most %d deep", maxAfterDepth)
	}
	a.Delay = c.dur()
	if c.peek().kind == kPrefix {
		a.Session = c.take().text
	}
	if !c.more() {
		// The statement is missing, so record every keyword as a candidate for completion.
		for _, word := range Keywords() {
			c.want("", Offer(word))
		}
	}
	at := c.peek().pos
	a.Then = c.statement()
	word := Keyword(a.Then)
	for _, group := range unschedulable {
		if slices.Contains(group.words, word) {
			c.failf(at, "AFTER cannot run %s, which %s: write it on a line of its own", word, group.why)
		}
	}
	return a
}

func (a After) write(w *writer) {
	w.emit(a.Delay.String())
	w.emitIf(a.Session != "", kw(a.Session+":"))
	w.emit(CanonicalFor(a.Then, w.names))
}

func (a After) limits(l *limits) {
	l.dur("the duration of AFTER", a.Delay, 0)
	if _, isSpread := a.Then.(Spread); isSpread {
		l.failf("AFTER cannot run SPREAD, which replaces the cluster: write it on a line of its own")
	}
	if msg := CheckLimits(a.Then); msg != "" {
		l.failf("%s", msg)
	}
}
