package grade

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"conclave/engine/protocol"
	"conclave/engine/protocol/nodename"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/util/text/kvtext"
	"conclave/util/text/lazy"
)

// Three kinds of expectation exist only in rubrics:
//
//	EVENT op=commit txn=$t at=$commit                      the event log has such an event
//	NO EVENT op=write key=bob value!=3 after=$commit       it has none
//	NO ROW state=down ranges!=0                            the last result has no such row
//
// The event patterns of a task form a conjunctive query with negation: the task passes if some
// values of their variables satisfy all of them. A backtracking search looks for such values.

// The keywords of these expectations.
const (
	kindEvent   = "EVENT"
	kindNoEvent = "NO EVENT"
	kindNoRow   = "NO ROW"
)

// maxSteps bounds the search of one task, whose cost can be exponential in its variables.
const maxSteps = 1_000_000

// term is one pair of a pattern.
type term struct {
	column   int
	relation string // "=", "!=", "after" or "before"
	value    string // a constant, or a variable with its $
	// text is the constant of the column value, as the text of a statement. It is nil until forNodes has set it.
	text *statementText
}

// String formats a term of = or != as a rubric has it.
func (t term) String() string {
	value := lang.Quote(t.value)
	if strings.Contains(t.value, "|") {
		value = kvtext.Quoted(t.value)
	}
	return columnNames[t.column] + t.relation + value
}

func (t term) isVariable() bool { return strings.HasPrefix(t.value, "$") }

// holds reports whether the term's column of an event has the term's relation to value. The column statement equals
// both the keyword of an operation and that of its statement.
func (t term) holds(e *event, value string) bool {
	cell := e.cells[t.column]
	if t.relation == "after" || t.relation == "before" {
		at, _ := strconv.Atoi(cell)
		other, err := strconv.Atoi(value)
		if t.relation == "after" {
			return err == nil && at > other
		}
		return err == nil && at < other
	}
	isEqual := t.equals(cell, value)
	if t.column == colStatement && e.keyword != "" {
		isEqual = isEqual || t.equals(e.keyword, value)
	}
	if t.text != nil && e.cells[colOp] == "statement" {
		isEqual = isEqual || t.text.matches(cell)
	}
	return isEqual != (t.relation == "!=")
}

// equals reports whether a cell matches value. A constant that ends in * is a prefix. One such as coins=9 also matches
// a word of the cell, which finds a column of a SQL row.
func (t term) equals(cell, value string) bool {
	switch {
	case t.isVariable():
		return cell == value
	// A kind of message is in capitals, so a constant with other letters is a name such as AppendEntries.
	case t.column == colMessage && value != strings.ToUpper(value):
		cell = protocol.MessageName(cell)
	case slices.Contains(nodeColumns, columnNames[t.column]):
		cell, value = strings.ToLower(cell), strings.ToLower(value)
	}
	if prefix, isPrefix := strings.CutSuffix(value, "*"); isPrefix {
		return strings.HasPrefix(cell, prefix)
	}
	return cell == value || (strings.Contains(value, "=") && slices.Contains(strings.Fields(cell), value))
}

// asksForMessages reports whether the term can only be meant for a message. An alternative without such a term
// sees no messages, so that NO EVENT node=n3 is not about what other nodes send.
func (t term) asksForMessages() bool {
	if t.column == colOp {
		return t.relation == "=" && slices.Contains(messageOps, t.value)
	}
	return t.column == colMessage || t.column == colFrom || t.column == colTo
}

// pattern is an EVENT or NO EVENT. An event matches if it satisfies all terms of one alternative.
type pattern struct {
	isNegated    bool
	alternatives [][]term
}

// hasTerm reports whether a term of some alternative satisfies is.
func (p pattern) hasTerm(is func(term) bool) bool {
	return slices.ContainsFunc(slices.Concat(p.alternatives...), is)
}

// parsePattern converts an expectation. bound has the variables that the task's earlier
// expectations have given a value, and gains those of this one.
func parsePattern(kind string, expect lang.Expect, bound map[string]bool) (pattern, error) {
	p, before := pattern{isNegated: kind != kindEvent}, maps.Clone(bound)
	for _, alternative := range expect.Alternatives {
		pairs, is := alternative.(lang.ExpectPairs)
		if !is {
			return p, fmt.Errorf("%s takes pairs of column=value", kind)
		}
		var terms []term
		for _, pair := range pairs {
			name, isUnequal := strings.CutSuffix(strings.ToLower(pair.Key), "!")
			t := term{column: slices.Index(columnNames[:], name), relation: "=", value: pair.Value}
			if isUnequal {
				t.relation = "!="
			} else if name == "after" || name == "before" {
				t.column, t.relation = colAt, name
			}
			// Only = can give a variable its value, and after and before take no constant.
			comparesUnbound := t.relation != "=" && t.isVariable() && !before[t.value]
			ordersByConstant := t.relation == name && !t.isVariable()
			switch {
			case kind == kindNoRow && t.isVariable():
				return p, fmt.Errorf("%s takes no variable", kind)
			case kind == kindNoRow:
			case t.column < 0:
				return p, fmt.Errorf("an event has no column %s: use %s, after or before",
					lang.Quote(pair.Key), strings.Join(columnNames[:], ", "))
			case comparesUnbound, ordersByConstant:
				return p, fmt.Errorf("%s=%s needs a variable that an earlier EVENT of the task has set",
					lang.Escape(pair.Key), lang.Quote(t.value))
			case t.isVariable() && !p.isNegated:
				bound[t.value] = true
			}
			terms = append(terms, t)
		}
		p.alternatives = append(p.alternatives, terms)
	}
	return p, nil
}

// spell spells the pattern's constants as the events have them, in place. It returns an error if some alternative can
// match no event.
func (p pattern) spell() (err error) {
	for i, terms := range p.alternatives {
		var problem error
		p.alternatives[i], problem = spellTerms(terms)
		err = cmp.Or(err, problem)
	}
	return err
}

var (
	// quotedOrComment matches the parts of a line in which a bar is no mistake.
	quotedOrComment = lazy.Regexp(`"(?:\\.|[^"\\])*"|'[^']*'|[\s;](?:#|--).*`)
	pairWithBar     = lazy.Regexp(`([^\s=]+)=(\S*\|\S*)`)
)

// checkBars refuses a bar in an unquoted value of a line. Its author has almost always meant alternatives.
func checkBars(line string) error {
	m := pairWithBar().FindStringSubmatch(quotedOrComment().ReplaceAllString(line, " "))
	if m == nil {
		return nil
	}
	column, value := m[1], m[2]
	var alternatives []string
	for word := range strings.FieldsFuncSeq(value, func(r rune) bool { return r == '|' }) {
		if !strings.Contains(word, "=") {
			word = column + "=" + word
		}
		alternatives = append(alternatives, word)
	}
	for len(alternatives) < 2 {
		alternatives = append(alternatives, column+"=other")
	}
	return fmt.Errorf("%s is one value: write each alternative in full, with spaces, as in %s. For a value with a bar, write %s=%s",
		lang.Escape(m[0]), lang.Escape(strings.Join(alternatives, " | ")), lang.Escape(column), kvtext.Quoted(value))
}

// nodeColumns names the columns of an event that can hold a node.
var nodeColumns = []string{"node", "from", "to", "by"}

// forNodes returns the pattern for a cluster whose nodes have the given names, which the text of a statement can have.
func (p pattern) forNodes(names nodename.Table) pattern {
	named := pattern{isNegated: p.isNegated}
	for _, terms := range p.alternatives {
		terms = slices.Clone(terms)
		for i, t := range terms {
			if t.column == colValue && !t.isVariable() {
				terms[i].text = new(newStatementText(t.value, names))
			}
		}
		named.alternatives = append(named.alternatives, terms)
	}
	return named
}

// checkNodes returns why an expectation of a rubric could never match, or "". columns are those that are
// known to hold nodes.
func checkNodes(expect lang.Expect, names nodename.Table, columns ...string) (problem string) {
	holdsNodes := func(column string) bool { return slices.Contains(columns, strings.ToLower(column)) }
	return result.CheckNodePairs(expect, names, holdsNodes)
}

// match is an event that satisfies the constant terms of an alternative.
type match struct {
	event *event
	terms []term
}

// goal is a pattern with the events that can match it.
type goal struct {
	isNegated bool
	matches   []match
}

// query is the search of one task.
type query struct {
	goals      []goal
	candidates candidates        // what the task's tables allow for each transaction variable
	values     map[string]string // of the variables that are bound
	steps      int
}

// add adds a pattern, which sees only the given events. It returns why the task's patterns can no longer all
// hold, or "".
func (q *query) add(p pattern, events []*event) (failure string) {
	g := goal{isNegated: p.isNegated}
	for _, terms := range p.alternatives {
		seesMessages := slices.ContainsFunc(terms, term.asksForMessages)
		seesRaftEvents := slices.ContainsFunc(terms, term.namesRaftOp)
		for _, e := range events {
			isMessage := e.cells[colMessage] != ""
			if isMessage != seesMessages || isRaftOp(e.cells[colOp]) != seesRaftEvents {
				continue
			}
			fails := func(t term) bool { return !t.isVariable() && !t.holds(e, t.value) }
			if !slices.ContainsFunc(terms, fails) {
				g.matches = append(g.matches, match{e, terms})
			}
		}
	}
	q.goals, q.values, q.steps = append(q.goals, g), map[string]string{}, 0
	switch {
	case len(g.matches) == 0 && !p.isNegated:
		return "there is no such event"
	case q.solve(q.goals):
		return ""
	case q.steps > maxSteps:
		return "there are too many similar events to check it"
	case p.isNegated:
		return "there is such an event"
	}
	return "no such event fits the expectations above it"
}

// solve reports whether the unbound variables have values with which all goals hold.
func (q *query) solve(goals []goal) bool {
	if len(goals) == 0 {
		return true
	}
	first, rest := goals[0], goals[1:]
	hasTriedUnchanged := false // rest was searched after a match that binds no variable
	for _, m := range first.matches {
		if q.steps++; q.steps > maxSteps {
			return false
		}
		added, fits := q.bind(m)
		isSolved := false
		if fits && !first.isNegated && (len(added) > 0 || !hasTriedUnchanged) {
			hasTriedUnchanged = hasTriedUnchanged || len(added) == 0
			isSolved = q.solve(rest)
		}
		for _, name := range added {
			delete(q.values, name)
		}
		if isSolved {
			return true
		}
		if fits && first.isNegated {
			return false
		}
	}
	return first.isNegated && q.solve(rest)
}

// bind gives the unbound variables of m their values in its event, and returns their names. fits
// reports whether all terms then hold. Different variables stand for different transactions.
func (q *query) bind(m match) (added []string, fits bool) {
	for _, t := range m.terms {
		cell := m.event.cells[t.column]
		value, isBound := q.values[t.value]
		switch {
		case !t.isVariable():
		case isBound && t.holds(m.event, value):
		case !isBound && q.canBind(t, cell):
			q.values[t.value], added = cell, append(added, t.value)
		default:
			return added, false
		}
	}
	return added, true
}

// canBind reports whether the unbound variable of t may take the value cell.
func (q *query) canBind(t term, cell string) bool {
	if t.relation != "=" || cell == "" {
		return false
	}
	if allowed, isLimited := q.candidates[t.value]; isLimited && !slices.Contains(allowed, cell) {
		return false
	}
	namesTxn := t.column == colTxn || t.column == colBy
	return !namesTxn || !q.isTaken(cell)
}

func (q *query) isTaken(value string) bool {
	for _, other := range q.values {
		if other == value {
			return true
		}
	}
	return false
}
